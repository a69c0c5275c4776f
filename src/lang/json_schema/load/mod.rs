//! Loads JSON Schemas into a [`JsonSchemaSet`].

mod top_level;
mod recognize;
mod files;
mod parts;
mod directory;
mod set;
mod registered;

use std::path::Path;
use std::sync::Arc;

pub use directory::SchemaFiles;
use files::{VersionFiles, absolute};
pub use files::{is_json_or_yaml, list_files};
pub use recognize::{Recognition, may_be_part, recognize};
pub use registered::{RegisteredText, load_registered};
pub use set::JsonSchemaSet;

use super::read::{SchemaFile, read};
use crate::lang::loader::{DirectoryInput, FileInput, Loader};
use crate::model::Result;

/// Loads a single file and those that it refers to. Fails if any is invalid.
pub fn load_file(loader: &Loader, input: FileInput<'_>) -> Result<JsonSchemaSet> {
    let FileInput {
        version,
        tree,
        path,
        root,
        bytes,
        ..
    } = input;
    // A pipe has no directory, so its references can only be addresses.
    let path = path.filter(|path| !tree.is_pipe(path));
    let directory = tree.at(path.and_then(Path::parent).unwrap_or(Path::new("")));
    let mut files = VersionFiles::new(loader, &directory, root)?;
    let file = match path {
        Some(path) => files.parse(&absolute(tree, path), &bytes)?,
        None => SchemaFile::parse(version.origin.clone(), &bytes)?,
    };
    Ok(JsonSchemaSet::Single(Arc::new(read(&file, &mut files)?)))
}

/// Loads the files of a directory that count. Invalid files are included in the result.
pub fn load_directory(loader: &Loader, directory: &DirectoryInput<'_>) -> Result<JsonSchemaSet> {
    let files = SchemaFiles::load(loader, directory)?;
    Ok(JsonSchemaSet::Directory(Box::new(files)))
}

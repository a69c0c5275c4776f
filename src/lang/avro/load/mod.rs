//! Loads Avro files into an [`AvroSet`].
//!
//! `indexer` reads the files of a repository or directory into an `index`. `imports` finds a
//! schema's dependencies in the index, and `idl` resolves import statements. `external` decides
//! which names are allowed to stay unresolved. `json` recognizes schemas in files with other extensions.

pub mod document;
mod idl;
mod json;
mod index;
mod indexer;
mod dependencies;
mod imports;
mod set;
mod external;

use std::path::{Path, PathBuf};
use std::sync::Arc;

pub use external::Externals;
use imports::AvroImporter;
pub use index::{AvroIndex, ScannedText, is_outside};
pub use indexer::AvroCache;
use indexer::{index_children, index_directory, index_files, index_repository, index_with_others};
pub use json::{AvroInJson, holds_avro, is_json_avro, may_hold_avro};
pub use set::{AvroFiles, AvroSet};

use super::compiler::{AvroForm, AvroNames, AvroOutline};
use super::load::document::{AvroDocument, AvroFile, AvroImports};
use crate::lang::is_schema;
use crate::lang::loader::{
    DirectoryInput, FileInput, FileOptions, Loader, SearchScope, VersionRoot,
};
use crate::model::{Result, Version, extensions};
use crate::vfs::{FileTree, TrackedPath, TreePath, is_file_of_type};

/// Whether a path has an Avro schema, protocol or IDL extension.
pub fn is_avro(path: impl AsRef<Path>) -> bool {
    extensions::OF_AVRO
        .iter()
        .any(|extension| is_file_of_type(path.as_ref(), extension))
}

/// Returns the namespace of the first type that a file defines.
pub fn scan_namespace(path: &Path, text: &[u8]) -> String {
    AvroOutline::new(AvroForm::detect(path, text), text)
        .namespace()
        .to_owned()
}

/// Returns the full names of the types that a file defines at its top level.
pub fn scan_type_names(path: &Path, text: &[u8]) -> Vec<String> {
    AvroOutline::new(AvroForm::detect(path, text), text)
        .names
        .defined
}

/// Returns the digests of a file's schema and of its types.
pub fn scan_digests(path: &Path, text: &[u8]) -> Vec<u8> {
    let outline = AvroOutline::new(AvroForm::detect(path, text), text);
    let shapes = outline.types.values().chain([&outline.whole]);
    shapes
        .flat_map(|shape| shape.digest.to_le_bytes())
        .collect()
}

/// Loads a single file and its dependencies. Fails if the file is invalid.
pub fn load_file(loader: &Loader, file: FileInput<'_>) -> Result<AvroSet> {
    let FileInput {
        version,
        tree,
        path,
        root,
        bytes,
        ..
    } = file;
    let form = AvroForm::detect(path.unwrap_or(Path::new("")), &bytes);

    let document = match path {
        Some(path) if !form.is_collection() => {
            let imports = imports_of_schema(loader, tree, path, root, &bytes)?;
            let mut main = AvroFile::new(tree.editable_target(path)?, bytes);
            main.is_confidential = tree.is_confidential(path, is_schema)?;
            AvroDocument::partial(main, imports)
        }
        Some(path) if !tree.is_pipe(path) => {
            return load_collection(loader, tree, path, root, version);
        }
        // A pipe has no directory to import from.
        _ => AvroDocument::new(
            AvroFile::in_form(form, version.origin.clone(), bytes),
            Vec::new(),
        ),
    };
    document.validate(version)?;
    Ok(AvroSet::Schema(Arc::new(document)))
}

/// Loads a directory. If its files are known to git, they can use types from anywhere in the
/// repository.
pub fn load_directory(loader: &Loader, directory: &DirectoryInput<'_>) -> Result<AvroSet> {
    let DirectoryInput {
        version,
        tree,
        path,
        root,
        ref files,
        scope,
        ..
    } = *directory;
    let json = directory
        .selection
        .map(|selection| selection.avro_in_json.clone());
    let json = json.unwrap_or_default();
    // Git's listing has no `.json` files, so a directory with nothing else is listed like an ignored one.
    let is_in_git = files
        .iter()
        .all(|file| file.path_in_git.is_some() || json.contains(&tree.at(path).join(&file.name)));

    let (index, checked) = match tree.track(path)? {
        Some(located) if is_in_git => (index_repository(loader, &located, &json)?, located.path),
        _ => {
            let place = tree.at(path);
            let mut names: Vec<_> = files.iter().map(|file| Path::new(&file.name)).collect();
            names.extend(json.existing_below(&place));
            (
                index_directory(loader, tree, path, root, &names)?,
                PathBuf::new(),
            )
        }
    };
    let mut set = AvroFiles::new(loader, index, version, checked, Some(scope))?;
    if let Some(selection) = directory.selection {
        set.omitted.clone_from(&selection.omitted);
        set.shared_types.clone_from(&selection.shared_types);
        set.move_candidates.clone_from(&selection.move_candidates);
    }
    Ok(AvroSet::Directory(set))
}

/// Loads a whole repository for a version that is only the `tracked` part of it. If a type has several definitions, the one
/// in that part is used.
pub fn load_repository(
    tracked: &TrackedPath,
    version: &Arc<Version>,
    options: FileOptions,
) -> Result<AvroFiles> {
    let loader = loader_preferring(&tracked.top().join(&tracked.path), options);
    let index = index_repository(&loader, tracked, &AvroInJson::default())?;
    let scope = Some(SearchScope::Repository);
    AvroFiles::new(&loader, index, version, PathBuf::new(), scope)
}

/// Like [`load_repository`] outside git: loads `version` together with the `files` of `top`.
pub fn load_among(
    top: &TreePath,
    files: &[&Path],
    version: &Arc<Version>,
    options: FileOptions,
) -> Result<AvroFiles> {
    let place = top
        .tree
        .at(top.tree.absolute(version.origin.path().as_ref()));
    let mut own_files = vec![place.path.clone()];
    if place.is_dir()? {
        let below = place.tree.files_below(&place.path)?;
        own_files = below
            .iter()
            .map(|file| place.path.join(&file.name))
            .collect();
    }
    own_files.retain(|path| is_avro(path));

    let loader = loader_preferring(&place, options);
    let index = index_with_others(&loader, top, files, &own_files)?;
    let scope = Some(SearchScope::Repository);
    AvroFiles::new(&loader, index, version, PathBuf::new(), scope)
}

fn loader_preferring(place: &TreePath, mut options: FileOptions) -> Loader {
    options.hints.preferred.push(place.location());
    Loader::new(options, place.tree.workspace().clone())
}

fn load_collection(
    loader: &Loader,
    tree: &FileTree,
    path: &Path,
    root: Option<&VersionRoot>,
    version: &Arc<Version>,
) -> Result<AvroSet> {
    let name = Path::new(path.file_name().unwrap_or_default());
    let index = index_files(
        loader,
        tree,
        path.parent().unwrap_or(Path::new("")),
        root,
        &[name],
    )?;
    let files = AvroFiles::new(loader, index, version, name.to_owned(), None)?;
    Ok(AvroSet::Collection(files.parse(name, None)?, files))
}

/// Returns the files that define a plain schema's missing types. Searches the whole repository if
/// the schema is known to git, and otherwise its directory and its `root`.
fn imports_of_schema(
    loader: &Loader,
    tree: &FileTree,
    path: &Path,
    root: Option<&VersionRoot>,
    text: &[u8],
) -> Result<AvroImports> {
    let names = AvroNames::parse(text).unwrap_or_default();
    if names.missing.is_empty() {
        return Ok(AvroImports::default());
    }

    let origin = tree.origin(path);
    if let Some(located) = tree.track(path)? {
        let index = index_repository(loader, &located, &AvroInJson::default())?;
        if index.files.contains_key(&located.path)
            || located.all_files()?.below(&located.path).next().is_some()
        {
            return AvroImporter::new(loader, index)?.imports_of_version(
                &located.path,
                &names,
                &origin,
            );
        }
    }

    let directory = path.parent().unwrap_or(path);
    let name = Path::new(path.file_name().unwrap_or_default());
    AvroImporter::new(loader, index_children(loader, tree, directory, root)?)?
        .imports_of_version(name, &names, &origin)
}

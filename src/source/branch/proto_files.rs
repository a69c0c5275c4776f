//! Lists the Protobuf sources of a project, for those who write its settings.

use std::path::{Path, PathBuf};

use crate::model::Result;
use crate::source::imports::{ImportResolver, LoadContext};
use crate::source::read::directory;
use crate::source::request::Inputs;
use crate::source::system::is_proto;
use crate::source::tree::FileTree;

/// Returns the paths from the working directory to the `.proto` files that a check of it would see.
pub fn proto_files_here() -> Result<Vec<PathBuf>> {
    let here = Path::new(".");
    let inputs = Inputs::default();
    let context = LoadContext::new(&inputs);
    let resolver = ImportResolver::new(&context, &FileTree::Disk, here)?;

    let files = directory::schema_files(&resolver, &FileTree::Disk, here)?;
    let paths = files.into_iter().map(|file| PathBuf::from(file.name));
    Ok(paths.filter(|path| is_proto(path)).collect())
}

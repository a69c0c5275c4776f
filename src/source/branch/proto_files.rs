//! Lists a project's Protobuf sources for use in generating settings.

use std::path::{Path, PathBuf};

use crate::lang::is_schema;
use crate::lang::protobuf::is_proto;
use crate::model::Result;
use crate::source::context::LoadContext;
use crate::source::request::Inputs;
use crate::vfs::FileTree;

/// Returns the `.proto` files that a check of `directory` would include, as relative paths.
pub fn proto_files_in(directory: &Path) -> Result<Vec<PathBuf>> {
    let inputs = Inputs::default();
    let context = LoadContext::new(&inputs)?;
    let files = context
        .loader
        .list(&FileTree::Disk, directory, is_schema)?
        .files;
    let paths = files.into_iter().map(|file| PathBuf::from(file.name));
    Ok(paths.filter(|path| is_proto(path)).collect())
}

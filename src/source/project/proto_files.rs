//! Lists a project's Protobuf sources for use in generating settings.

use std::path::{Path, PathBuf};

use crate::lang::protobuf::is_proto;
use crate::model::Result;
use crate::source::arguments::Inputs;

/// Returns the `.proto` files below `directory`, relative to it. Exclusions are not applied.
pub fn proto_files_in(directory: &Path, inputs: &Inputs) -> Result<Vec<PathBuf>> {
    let files = inputs.workspace().disk().files_below(directory)?;
    let paths = files.into_iter().map(|file| PathBuf::from(file.name));
    Ok(paths.filter(|path| is_proto(path)).collect())
}

//! Lists a project's source files for use in generating settings.

use std::path::{Path, PathBuf};

use crate::lang::Language;
use crate::model::Result;
use crate::source::arguments::Inputs;

/// Returns the files of one `language` below `directory`, relative to it. Exclusions are not applied.
pub fn schema_files_in(
    directory: &Path,
    language: Language,
    inputs: &Inputs,
) -> Result<Vec<PathBuf>> {
    let files = inputs.workspace().disk().files_below(directory)?;
    let paths = files.into_iter().map(|file| PathBuf::from(file.name));
    Ok(paths.filter(|path| language.owns(path)).collect())
}

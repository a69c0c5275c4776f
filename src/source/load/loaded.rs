//! The result of loading a subject.

use std::path::PathBuf;

use crate::history::{AcceptFiles, History};
use crate::model::Diagnostics;

/// Everything loaded for one subject.
#[derive(Debug, Default)]
pub struct Loaded {
    /// One history per job. Can be empty without an error, as when a hook runs in a repository without
    /// schemas.
    pub histories: Vec<History>,
    /// The violations that belong to no job, such as a changed file that no subject checks. They are
    /// wrapped in a history without schemas, so that they pass through the same pipeline as the others.
    pub uncompared_files: History,
    /// The files in `.protoward/` that apply to the histories.
    pub accept_files: AcceptFiles,
    /// Diagnostics not tied to a specific history.
    pub diagnostics: Diagnostics,
    /// A log of loaded and skipped inputs, for `--verbose`.
    pub log: Vec<String>,
    /// Every on-disk path that loading tried to read, including imports.
    pub files: Vec<PathBuf>,
}

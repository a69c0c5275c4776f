//! Lets the subjects of a repository share the scans of its files.
//!
//! A type can move anywhere, so the walk of each subject scans every version of every schema. Most of that time goes to
//! reading them from git.

use std::sync::Arc;

use crate::lang::Language;
use crate::model::{Result, ScannedFile};
use crate::source::context::LoadContext;
use crate::vfs::{Cache, LoggedCommit, TreePath, cached};

#[derive(Clone)]
pub struct Scan {
    pub file: ScannedFile,
    /// The size of the text, which counts toward the limit of each walk.
    pub bytes: u64,
}

/// A file of a tree, or an earlier version of it.
#[derive(Clone, PartialEq, Eq, Hash)]
struct FileKey {
    path: String,
    earlier_blob: Option<String>,
}

/// The commits before `start` that changed a file with one of the `suffixes`.
#[derive(Clone, PartialEq, Eq, Hash)]
struct LogKey {
    start: String,
    suffixes: Vec<String>,
}

/// The scans of the files in one tree, and in the commits before it.
pub struct Scans(Option<Arc<SharedScans>>);

#[derive(Default)]
struct SharedScans {
    files: Cache<FileKey, Scan>,
    logs: Cache<LogKey, Arc<[LoggedCommit]>>,
}

impl Scans {
    /// Without subjects, there is usually one walk. It scans no file twice, so keeping its scans would only take memory.
    pub fn of(context: &LoadContext<'_>, top: &TreePath) -> Self {
        Self(
            context
                .inputs
                .has_subjects
                .then(|| top.fact(SharedScans::default)),
        )
    }

    /// Scans the text that `read` returns for `path`, unless another subject has done so.
    pub fn get(
        &self,
        path: &str,
        earlier_blob: Option<&str>,
        read: impl FnOnce() -> Result<Vec<u8>>,
    ) -> Result<Scan> {
        let scan = || {
            let text = read()?;
            Ok(Scan {
                file: Language::of_schema(path).scan_file(path.as_ref(), &text),
                bytes: text.len() as u64,
            })
        };
        let Some(shared) = &self.0 else {
            return scan();
        };
        let key = FileKey {
            path: path.to_owned(),
            earlier_blob: earlier_blob.map(str::to_owned),
        };
        cached(&shared.files, &key, scan)
    }

    /// Returns the log that `read` returns for the commit `start`, unless another subject has read it.
    pub fn log(
        &self,
        start: &str,
        suffixes: &[&str],
        read: impl FnOnce() -> Result<Vec<LoggedCommit>>,
    ) -> Result<Arc<[LoggedCommit]>> {
        let read = || Ok(read()?.into());
        let Some(shared) = &self.0 else {
            return read();
        };
        let key = LogKey {
            start: start.to_owned(),
            suffixes: suffixes.iter().map(ToString::to_string).collect(),
        };
        cached(&shared.logs, &key, read)
    }
}

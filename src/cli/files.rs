//! Writes files. A file is either replaced completely or stays as it was, and a report never replaces an input.

use std::fs;
use std::io::{self, ErrorKind, Write};
use std::path::{Component, Path, PathBuf, absolute};

use anyhow::{Context, ensure};
use itertools::Itertools;

use super::terminal::print;
use crate::source::is_schema;

/// Fails if two outputs are the same file, or if one of them is an input. A run may have ended before it found all of its inputs, so
/// every existing schema counts as one.
pub fn refuse_overwrite(outputs: &[&Path], inputs: &[PathBuf]) -> anyhow::Result<()> {
    let real = |path: &Path| {
        Some(
            absolute(path)
                .ok()?
                .parent()?
                .canonicalize()
                .ok()?
                .join(path.file_name()?),
        )
    };
    for (at, output) in outputs.iter().enumerate() {
        let is_same =
            |it: &&Path| it == output || real(it).is_some_and(|it| real(output) == Some(it));
        let is_repeated = outputs[..at].iter().any(is_same);
        ensure!(
            !is_repeated,
            "two reports would be written to `{}`",
            output.display()
        );
        // Most outputs do not exist yet.
        let Ok(file) = output.canonicalize() else {
            continue;
        };
        let is_input = is_schema(&file)
            || inputs
                .iter()
                .any(|it| it.canonicalize().is_ok_and(|it| it == file));
        ensure!(
            !is_input,
            "the output would overwrite the input `{}`",
            output.display()
        );
    }
    Ok(())
}

/// Writes a result to a file, or else to standard output.
pub fn write(path: Option<&Path>, text: &str) -> anyhow::Result<()> {
    path.map_or_else(|| print(text), |path| replace(path, text.as_bytes()))
}

/// Writes a file that does not exist yet.
pub fn create(path: &Path, text: &str) -> anyhow::Result<()> {
    let created =
        temporary(path, text.as_bytes()).and_then(|file| Ok(file.persist_noclobber(path)?));
    created
        .map(drop)
        .with_context(|| format!("cannot write {}", path.display()))
}

/// Writes a new version of a file, unless someone else has changed it since it was read.
pub fn update(path: &Path, read: &[u8], text: &[u8]) -> anyhow::Result<()> {
    let is_same = fs::read(path).is_ok_and(|now| now == read);
    ensure!(
        is_same,
        "`{}` was changed while it was checked: try again",
        path.display()
    );
    replace(path, text)
}

fn replace(path: &Path, text: &[u8]) -> anyhow::Result<()> {
    try_to_replace(path, text).with_context(|| format!("cannot write to {}", path.display()))
}

fn try_to_replace(path: &Path, text: &[u8]) -> io::Result<()> {
    let existing = fs::metadata(path).ok();
    // Devices, pipes and names of open files such as `/dev/stdout` can only be written to.
    let is_open_file = path.starts_with("/dev/fd") || path.parent() == Some(Path::new("/dev"));
    if existing
        .as_ref()
        .is_some_and(|it| !it.is_file() || is_open_file)
    {
        return fs::File::options().append(true).open(path)?.write_all(text);
    }
    // Through a new directory, `..` could lead to an input without being noticed.
    let up = Component::ParentDir;
    let is_plain = |it: &&Path| !it.components().skip_while(|it| *it == up).contains(&up);
    path.parent()
        .filter(is_plain)
        .map_or(Ok(()), fs::create_dir_all)?;
    // A symbolic link stays one.
    let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
    let file = temporary(&path, text)?;
    match existing.map(|it| it.permissions()) {
        Some(permissions) if permissions.readonly() => {
            return Err(ErrorKind::PermissionDenied.into());
        }
        Some(permissions) => file.as_file().set_permissions(permissions)?,
        None => {}
    }
    file.persist(path)?;
    Ok(())
}

/// A file with this text next to a path. It is deleted unless it is persisted.
fn temporary(path: &Path, text: &[u8]) -> io::Result<tempfile::NamedTempFile> {
    let directory = Path::new(".").join(path.parent().unwrap_or(path));
    // Unlike other temporary files, it gets the usual permissions.
    let mut file =
        tempfile::Builder::new().make_in(directory, |path| fs::File::create_new(path))?;
    file.as_file_mut().write_all(text)?;
    Ok(file)
}

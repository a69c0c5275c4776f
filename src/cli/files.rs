//! Writes files. A file is either replaced completely or stays as it was, and a report never
//! replaces an input.

use std::fs;
use std::io::{self, ErrorKind, Write};
use std::path::{Component, Path, PathBuf, absolute};

use anyhow::{Context, bail};
use tempfile::NamedTempFile;

use super::terminal::print;
use crate::lang::is_schema;
use crate::vfs::reject_tracked_symlinks;

/// Fails if two outputs are the same file, or if one of them is an input or must not be written.
/// That is checked before the first one is written.
pub fn reject_overwrite(outputs: &[&Path], inputs: &[PathBuf]) -> anyhow::Result<()> {
    for (index, output) in outputs.iter().enumerate() {
        ensure_no_tracked_symlink(output)?;
        let mut earlier_outputs = outputs.iter().take(index);
        if earlier_outputs.any(|earlier| is_same_output(earlier, output)) {
            bail!("two reports would be written to `{}`", output.display());
        }
        if is_input(output, inputs) {
            bail!(
                "the output would overwrite the input `{}`",
                output.display()
            );
        }
    }
    Ok(())
}

/// Whether two paths name the same file, which need not exist yet.
fn is_same_output(one: &Path, other: &Path) -> bool {
    if one == other {
        return true;
    }
    match (with_real_directory(one), with_real_directory(other)) {
        (Some(one), Some(other)) => one == other,
        _ => false,
    }
}

/// The absolute path of a file, with the links to its directory resolved. `None` if the directory
/// does not exist.
fn with_real_directory(path: &Path) -> Option<PathBuf> {
    let absolute_path = absolute(path).ok()?;
    let directory = dunce::canonicalize(absolute_path.parent()?).ok()?;
    Some(directory.join(path.file_name()?))
}

/// Whether writing to `output` would destroy something that the user may have meant as an input.
fn is_input(output: &Path, inputs: &[PathBuf]) -> bool {
    // Most outputs do not exist yet.
    let Ok(output) = dunce::canonicalize(output) else {
        return false;
    };
    // A run may have ended before it found all of its inputs, so every schema counts as one.
    if is_schema(&output) {
        return true;
    }
    inputs
        .iter()
        .filter_map(|input| dunce::canonicalize(input).ok())
        .any(|input| input == output)
}

/// Writes a result to a file, or else to standard output.
pub fn write(path: Option<&Path>, text: &str) -> anyhow::Result<()> {
    match path {
        Some(path) => replace(path, text.as_bytes()),
        None => print(text),
    }
}

/// Writes a file that does not exist yet, and fails if it does.
pub fn create(path: &Path, text: &str) -> anyhow::Result<()> {
    ensure_no_tracked_symlink(path)?;
    try_to_create(path, text.as_bytes()).with_context(|| format!("cannot write {}", path.display()))
}

fn try_to_create(path: &Path, text: &[u8]) -> io::Result<()> {
    if let Some(directory) = path.parent() {
        fs::create_dir_all(directory)?;
    }
    let file = write_temporary_file(path, text)?;
    file.persist_noclobber(path)?;
    Ok(())
}

/// Writes a new version of a file, unless someone else has changed it since it was read.
pub fn update(path: &Path, old_text: &[u8], new_text: &[u8]) -> anyhow::Result<()> {
    let is_unchanged = fs::read(path).is_ok_and(|text| text == old_text);
    if !is_unchanged {
        let path = path.display();
        bail!("`{path}` was changed while it was checked: try again");
    }
    replace(path, new_text)
}

fn replace(path: &Path, text: &[u8]) -> anyhow::Result<()> {
    ensure_no_tracked_symlink(path)?;
    try_to_replace(path, text).with_context(|| format!("cannot write to {}", path.display()))
}

/// Fails if a pull request could have chosen the file that is written, by committing a symlink.
fn ensure_no_tracked_symlink(path: &Path) -> anyhow::Result<()> {
    let Err(error) = reject_tracked_symlinks(path) else {
        return Ok(());
    };
    let help = error.help.map(|help| format!(": {help}"));
    bail!(
        "cannot write to {}: {}{}",
        path.display(),
        error.message,
        help.unwrap_or_default()
    )
}

/// Creates or replaces a file in one step, by renaming a temporary file over it. A device or a pipe
/// cannot be replaced, so the text is appended to it.
fn try_to_replace(path: &Path, text: &[u8]) -> io::Result<()> {
    let existing = fs::metadata(path).ok();
    if let Some(metadata) = &existing
        && is_stream(path, metadata)
    {
        let mut stream = fs::File::options().append(true).open(path)?;
        return stream.write_all(text);
    }

    // Create missing directories, but not for a path like `new/../order.proto`. That path only
    // leads to a file once `new` exists, so `reject_overwrite` could not see that it is an input.
    if let Some(directory) = path.parent()
        && !has_inner_parent_step(directory)
    {
        fs::create_dir_all(directory)?;
    }

    // If the path is a symlink, replace its target, so that the link stays.
    let target = dunce::canonicalize(path).unwrap_or_else(|_| path.to_owned());
    let temporary = write_temporary_file(&target, text)?;

    // Renaming would replace even a read-only file, and would lose the old permissions.
    if let Some(metadata) = existing {
        let permissions = metadata.permissions();
        if permissions.readonly() {
            return Err(ErrorKind::PermissionDenied.into());
        }
        temporary.as_file().set_permissions(permissions)?;
    }

    temporary.persist(target)?;
    Ok(())
}

/// Whether a path can be written to, but not replaced: a device, a pipe, or the name of an open
/// file, such as `/dev/stdout`.
fn is_stream(path: &Path, metadata: &fs::Metadata) -> bool {
    let is_open_file = path.starts_with("/dev/fd") || path.parent() == Some(Path::new("/dev"));
    is_open_file || !metadata.is_file()
}

/// Whether a path has a `..` after another component: `out/../proto` does, `../out` does not.
fn has_inner_parent_step(path: &Path) -> bool {
    path.components()
        .skip_while(|component| *component == Component::ParentDir)
        .any(|component| component == Component::ParentDir)
}

/// Writes a file with a random name next to a path. It is deleted unless it is persisted.
fn write_temporary_file(path: &Path, text: &[u8]) -> io::Result<NamedTempFile> {
    let directory = Path::new(".").join(path.parent().unwrap_or(path));
    // Unlike other temporary files, it gets the usual permissions.
    let mut file =
        tempfile::Builder::new().make_in(directory, |path| fs::File::create_new(path))?;
    file.as_file_mut().write_all(text)?;
    Ok(file)
}

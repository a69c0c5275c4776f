//! File output. Writes are atomic, and a report never overwrites an input.

use std::fs;
use std::io::{self, ErrorKind, Write};
use std::path::{Component, Path, PathBuf, absolute};

use anyhow::{Context, bail};
use tempfile::NamedTempFile;

use super::args::new_workspace;
use super::runner_commands::{Syntax, neutralize};
use super::terminal::print;
use crate::lang::is_schema;

/// Fails if two outputs are the same file, or an output is an input or goes through a tracked
/// symlink. Call this before writing any output.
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

/// Makes `path` absolute and resolves symlinks in its parent directory. Returns `None` if the
/// directory does not exist.
fn with_real_directory(path: &Path) -> Option<PathBuf> {
    let absolute_path = absolute(path).ok()?;
    let directory = dunce::canonicalize(absolute_path.parent()?).ok()?;
    Some(directory.join(path.file_name()?))
}

/// Whether writing to `output` could overwrite an input.
fn is_input(output: &Path, inputs: &[PathBuf]) -> bool {
    // An output file that does not exist yet cannot be an input.
    let Ok(output) = dunce::canonicalize(output) else {
        return false;
    };
    // The run may have stopped before discovering all inputs, so protect every schema file.
    if is_schema(&output) {
        return true;
    }
    inputs
        .iter()
        .filter_map(|input| dunce::canonicalize(input).ok())
        .any(|input| input == output)
}

/// Writes `text` to `path`, or to standard output if `path` is `None`.
pub fn write(path: Option<&Path>, text: &str, syntax: Syntax) -> anyhow::Result<()> {
    match path {
        // The file can be `/dev/stdout`, or a later step can print it.
        Some(path) => replace(path, neutralize(text, syntax).as_bytes()),
        None => print(text, syntax),
    }
}

/// Creates a file, failing if it already exists.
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

/// Replaces a file's contents, failing if it was modified since it was read.
pub fn update(path: &Path, old_text: &[u8], new_text: &[u8]) -> anyhow::Result<()> {
    let is_unchanged = fs::read(path).is_ok_and(|text| text == old_text);
    if !is_unchanged {
        let path = path.display();
        bail!("`{path}` was modified during the check: try again");
    }
    replace(path, new_text)
}

fn replace(path: &Path, text: &[u8]) -> anyhow::Result<()> {
    ensure_no_tracked_symlink(path)?;
    try_to_replace(path, text).with_context(|| format!("cannot write to {}", path.display()))
}

/// Prevents a pull request from redirecting the write by committing a symlink.
fn ensure_no_tracked_symlink(path: &Path) -> anyhow::Result<()> {
    let Err(error) = new_workspace().repositories().reject_tracked_symlinks(path) else {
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

/// Atomically creates or replaces a file by renaming a temporary file over it. Appends to devices
/// and pipes, which cannot be replaced.
fn try_to_replace(path: &Path, text: &[u8]) -> io::Result<()> {
    let existing = fs::metadata(path).ok();
    if let Some(metadata) = &existing
        && is_stream(path, metadata)
    {
        let mut stream = fs::File::options().append(true).open(path)?;
        return stream.write_all(text);
    }

    // Create missing directories, except for a path like `new/../order.proto`. It only resolves
    // once `new` exists, so `reject_overwrite` could not have recognized it as an input.
    if let Some(directory) = path.parent()
        && !has_inner_parent_step(directory)
    {
        fs::create_dir_all(directory)?;
    }

    // Preserve a symlink by replacing its target.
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

/// Writes a temporary file next to `path`. The file is deleted on drop unless persisted.
fn write_temporary_file(path: &Path, text: &[u8]) -> io::Result<NamedTempFile> {
    let directory = Path::new(".").join(path.parent().unwrap_or(path));
    // Use the default permissions rather than `tempfile`'s restrictive ones.
    let mut file =
        tempfile::Builder::new().make_in(directory, |path| fs::File::create_new(path))?;
    file.as_file_mut().write_all(text)?;
    Ok(file)
}

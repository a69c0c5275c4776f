//! `protoward init`: writes a `protoward.toml` with the settings of buf, or else with the defaults. Never overwrites a file.

use std::path::Path;

use anyhow::bail;

use super::files;
use crate::model::Origin;
use crate::output::escape;
use crate::settings::{FILE_NAME, NEW_FILE, Translation};
use crate::source::{Environment, RepoPaths, SettingsFile};
use crate::wording;

/// Returns the text to print.
pub fn run(only_prints: bool) -> anyhow::Result<String> {
    // A new file would also hide the settings in a parent directory.
    if !only_prints
        && let Some(file) = SettingsFile::find(FILE_NAME, false, &Environment::default())?
    {
        let path = file.path.display();
        bail!(
            "`{path}` already applies to this directory; `protoward init --print` shows a new one"
        );
    }
    let translation = Translation::find()?;
    let text = translation
        .as_ref()
        .map_or_else(|| NEW_FILE.to_owned(), Translation::to_toml);
    if only_prints {
        return Ok(text);
    }
    files::create(Path::new(FILE_NAME), &text)?;
    let Translation {
        files, mut notes, ..
    } = translation.unwrap_or_default();
    let paths = RepoPaths::here(&Environment::default());
    let path = paths
        .path(&Origin::from(Path::new(FILE_NAME)))
        .filter(|_| paths.top.is_some());
    let warning = "it only applies in this directory and below, not at the top of the repository";
    notes.extend(
        path.filter(|it| it != FILE_NAME)
            .map(|_| warning.to_owned()),
    );
    let title = match wording::list(files) {
        files if files.is_empty() => format!("wrote {FILE_NAME}, which contains the defaults"),
        files => format!("wrote {FILE_NAME}, translated from {files}"),
    };
    let lines = [title]
        .into_iter()
        .chain(notes.iter().map(|note| format!("note: {note}")));
    Ok(lines
        .map(|line| escape(&line).into_owned() + "\n")
        .collect())
}

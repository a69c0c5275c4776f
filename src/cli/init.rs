//! `protoward init`: writes a `protoward.toml` with the settings of buf, or else with the defaults.
//! Never overwrites a file.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use std::path::Path;

use anyhow::bail;

use super::files;
use crate::model::Origin;
use crate::output::escape;
use crate::settings::{FILE_NAME, NEW_FILE, Translation};
use crate::source::{Environment, Inputs, RepoPaths, SettingsFile};
use crate::wording;

/// The text of a new settings file, for `--print`.
pub fn preview() -> anyhow::Result<String> {
    let translation = Translation::find()?;
    Ok(settings_text(translation.as_ref()))
}

fn settings_text(translation: Option<&Translation>) -> String {
    match translation {
        Some(translation) => translation.to_toml(),
        None => NEW_FILE.to_owned(),
    }
}

/// Writes a new settings file, and returns the text to print.
pub fn run() -> anyhow::Result<String> {
    // A new file would also hide the settings in a parent directory.
    if let Some(path) = SettingsFile::nearest(FILE_NAME, Path::new("."), &Inputs::default())? {
        let path = path.display();
        bail!(
            "`{path}` already applies to this directory; `protoward init --print` shows a new one"
        );
    }
    let translation = Translation::find()?;
    let text = settings_text(translation.as_ref());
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

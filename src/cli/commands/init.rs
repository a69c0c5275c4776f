//! `protoward init`: writes a `protoward.toml` with the settings of buf, or else with the defaults.
//! It never overwrites a file.

use std::path::Path;

use anyhow::bail;

use crate::cli::files;
use crate::output::escape;
use crate::settings::{FILE_NAME, NEW_FILE, Translation};
use crate::source::{Inputs, SettingsFile};
use crate::vfs::{absolute_path, repository_top};
use crate::wording;

const BELOW_THE_TOP: &str =
    "note: it only applies in this directory and below, not at the top of the repository";

/// Returns the text of a new settings file, for `--print`.
pub fn preview() -> anyhow::Result<String> {
    Ok(match Translation::find()? {
        Some(translation) => translation.text,
        None => NEW_FILE.to_owned(),
    })
}

/// Writes a new settings file, and returns the text to print.
pub fn run() -> anyhow::Result<String> {
    // A new file would also hide the settings in a parent directory.
    let here = Path::new(".");
    if let Some(path) = SettingsFile::nearest(FILE_NAME, here, &Inputs::default())? {
        let path = path.display();
        bail!(
            "`{path}` already applies to this directory; `protoward init --print` shows a new one"
        );
    }

    let mut lines = create_file()?;
    let is_below_top = repository_top(here).is_some_and(|top| Some(top) != absolute_path(here));
    if is_below_top {
        lines.push(BELOW_THE_TOP.to_owned());
    }

    // The lines can quote the files of buf.
    let mut text = String::new();
    for line in &lines {
        text += &escape(line);
        text.push('\n');
    }
    Ok(text)
}

/// Creates the settings file in the working directory, and returns lines that say what is in it.
fn create_file() -> anyhow::Result<Vec<String>> {
    let path = Path::new(FILE_NAME);
    let Some(translation) = Translation::find()? else {
        files::create(path, NEW_FILE)?;
        let line = format!("wrote {FILE_NAME}, which contains the defaults");
        return Ok(vec![line]);
    };

    files::create(path, &translation.text)?;
    let sources = wording::list(translation.files.iter().map(|file| file.to_string_lossy()));
    let mut lines = vec![format!("wrote {FILE_NAME}, translated from {sources}")];
    lines.extend(translation.notes);
    Ok(lines)
}

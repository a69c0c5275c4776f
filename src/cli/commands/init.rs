//! `protoward init`: creates a `protoward.toml` from the buf configuration, or with the defaults.
//! Never overwrites a file.

use std::path::Path;

use anyhow::bail;

use crate::cli::files;
use crate::output::{escape, escape_controls};
use crate::settings::{FILE_NAME, NEW_FILE, Translation};
use crate::source::{Inputs, SettingsFile};
use crate::vfs::{absolute_path, repository_top};
use crate::wording;

const BELOW_THE_TOP: &str =
    "note: these settings apply to this directory and below, not to the repository root";

/// How the settings file relates to buf's files.
#[derive(Clone, Copy)]
pub enum Form {
    Extending,
    Standalone,
}

impl Form {
    fn text(self, translation: &Translation) -> &str {
        match self {
            Self::Extending => &translation.extending,
            Self::Standalone => &translation.standalone,
        }
    }
}

/// Returns the text of a new settings file, for `--print`.
pub fn preview(form: Form) -> anyhow::Result<String> {
    Ok(match Translation::find()? {
        Some(translation) => escape_controls(form.text(&translation)),
        None => NEW_FILE.to_owned(),
    })
}

/// Writes a new settings file, and returns the text to print.
pub fn run(form: Form) -> anyhow::Result<String> {
    // Also search parent directories, since a new file would shadow their settings.
    let here = Path::new(".");
    if let Some(path) = SettingsFile::nearest(FILE_NAME, here, &Inputs::default())? {
        let path = path.display();
        bail!("`{path}` already applies to this directory; preview with `protoward init --print`");
    }

    let mut lines = create_file(form)?;
    let is_below_top = repository_top(here).is_some_and(|top| Some(top) != absolute_path(here));
    if is_below_top {
        lines.push(BELOW_THE_TOP.to_owned());
    }

    // Escape the lines, since they can quote buf configuration files.
    let mut text = String::new();
    for line in &lines {
        text += &escape(line);
        text.push('\n');
    }
    Ok(text)
}

/// Creates the settings file in the working directory and returns the status lines to print.
fn create_file(form: Form) -> anyhow::Result<Vec<String>> {
    let path = Path::new(FILE_NAME);
    let Some(translation) = Translation::find()? else {
        files::create(path, NEW_FILE)?;
        let line = format!("wrote {FILE_NAME} with the default settings");
        return Ok(vec![line]);
    };

    files::create(path, form.text(&translation))?;
    let sources = wording::list(translation.files.iter().map(|file| file.to_string_lossy()));
    let mut lines = vec![match form {
        Form::Extending => format!("wrote {FILE_NAME}, which reads {sources}"),
        Form::Standalone => format!("wrote {FILE_NAME}, translated from {sources}"),
    }];
    lines.extend(translation.notes);
    Ok(lines)
}

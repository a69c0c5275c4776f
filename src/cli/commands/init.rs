//! `protoward init`: creates a `protoward.toml` from the buf configuration, or with the defaults.
//! Never overwrites a file.

use std::path::Path;

use anyhow::bail;

use crate::cli::files;
use crate::output::{escape, escape_controls};
use crate::settings::{FILE_NAME, NEW_FILE, Translation, with_histories, with_json_schemas};
use crate::source::json_schemas;
use crate::source::{HistoryPattern, Inputs, SettingsFile, patterns_for};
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
    let translation = Translation::find()?;
    let text = translation
        .as_ref()
        .map_or(NEW_FILE, |translation| form.text(translation));
    Ok(escape_controls(&complete(text, &find_histories()?)?))
}

/// Adds what was found in the project to the `text` of a new settings file.
fn complete(text: &str, histories: &[HistoryPattern]) -> anyhow::Result<String> {
    let files = json_schemas::suggestions(&Inputs::default())?;
    Ok(with_histories(&with_json_schemas(text, &files), histories))
}

fn find_histories() -> anyhow::Result<Vec<HistoryPattern>> {
    Ok(patterns_for(Inputs::default())?)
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
    let patterns = find_histories()?;
    let declared = format!(
        "declared the histories {}",
        wording::list(patterns.iter().map(ToString::to_string))
    );
    let declared = (!patterns.is_empty()).then_some(declared);
    let Some(translation) = Translation::find()? else {
        files::create(path, &complete(NEW_FILE, &patterns)?)?;
        let line = format!("wrote {FILE_NAME} with the default settings");
        return Ok([line].into_iter().chain(declared).collect());
    };

    files::create(path, &complete(form.text(&translation), &patterns)?)?;
    let sources = wording::list(translation.files.iter().map(|file| file.to_string_lossy()));
    let mut lines = vec![match form {
        Form::Extending => format!("wrote {FILE_NAME}, which reads {sources}"),
        Form::Standalone => format!("wrote {FILE_NAME}, translated from {sources}"),
    }];
    lines.extend(declared);
    lines.extend(translation.notes);
    Ok(lines)
}

//! `protoward init`: writes a `protoward.toml` that contains the defaults. Never overwrites a file.

use std::path::Path;

use anyhow::bail;

use super::files;
use crate::settings::{FILE_NAME, NEW_FILE};
use crate::source::{Environment, SettingsFile};

/// Returns the text to print.
pub fn run(only_prints: bool) -> anyhow::Result<String> {
    if only_prints {
        return Ok(NEW_FILE.to_owned());
    }
    // A new file would also hide the settings in a parent directory.
    if let Some(file) = SettingsFile::find(FILE_NAME, false, &Environment::default())? {
        bail!(
            "`{}` already applies to this directory; `protoward init --print` shows the defaults",
            file.path.display()
        );
    }
    files::create(Path::new(FILE_NAME), NEW_FILE)?;
    Ok(format!("wrote {FILE_NAME}, which contains the defaults\n"))
}

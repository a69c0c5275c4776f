//! The settings file, and the changes of a branch that no subject sees.

mod settings_file;
mod changes;

pub use changes::Branch;
pub use settings_file::SettingsFile;

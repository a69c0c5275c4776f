//! Turns `protoward.toml` and the options of a run into the subjects to check.
//!
//! The options, a `[[subject]]` and the top of the file are three layers of the same [`Settings`],
//! in this order of precedence. `layer` defines the keys, `file` reads them from the file, and
//! `subjects` combines the layers.

mod layer;
mod file;
mod subjects;
mod buf;

pub use buf::{BufRule, Translation};
pub use file::{FILE_NAME, NEW_FILE, parse};
pub use layer::{NonBlank, Settings};
pub use subjects::Selection;

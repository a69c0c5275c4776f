//! Turns `protoward.toml` and the options of a run into the subjects to check.
//!
//! The options, a `[[subject]]` and the top of the file are three layers of the same [`Settings`],
//! in this order of precedence. `layer` defines the keys, `file` reads them from the file,
//! `precedence` combines the layers of one subject, and `selection` finds the subjects of a run.
//! `buf` writes a new file from the settings of buf.

mod layer;
mod file;
mod precedence;
mod selection;
mod buf;

pub use buf::{BufRule, Translation};
pub use file::{FILE_NAME, NEW_FILE, parse};
pub use layer::{NonBlank, Settings};
pub use selection::Selection;

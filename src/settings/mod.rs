//! Turns `protoward.toml` and the command line into the subjects to check.
//!
//! The command line, a `[[subject]]` and the file's top level are three layers of [`Settings`], in
//! order of precedence. `layer` defines the keys, `file` parses them, `precedence` merges the
//! layers for one subject, and `selection` picks the subjects for a run. `shares` divides an input
//! that has the files of several subjects. `buf` translates a buf configuration.

mod layer;
mod buf;
mod file;
mod confinement;
mod precedence;
mod selection;
mod shares;

pub use buf::{BufRule, Extended, Translation};
pub use confinement::parse_confined;
pub use file::{FILE_NAME, NEW_FILE, has_extends, parse, with_histories, with_json_schemas};
pub use layer::{NonBlank, Settings};
pub use selection::{Selection, are_same_sources};

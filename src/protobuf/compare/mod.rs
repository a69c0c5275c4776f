//! `can_read(writer, reader)`: can values written with one schema be read with another? (contract, section 2)
//!
//! A comparison is one walk over pairs of messages, starting from the root messages of a topic or from all messages of two
//! sets of files. It does not stop at the first problem: an unsupported construct or an exceeded limit is recorded, and the
//! walk continues.

#![expect(
    clippy::disallowed_names,
    clippy::too_many_arguments,
    clippy::too_many_lines,
    reason = "old style, to be replaced"
)]

mod violation;
mod progress;
mod support;
mod walk;
mod json;
mod services;
mod read;

pub use read::{InJson, can_read, can_read_files, renamed_root};
pub use services::changed_services;
pub use support::Scan;
pub use violation::Violation;
pub use walk::Scope;

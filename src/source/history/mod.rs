//! The result of loading: a [`History`] with one [`Input`] per version.

mod input;
mod versions;
mod accept_files;

pub use accept_files::{AcceptFileList, AcceptFiles};
pub use input::{Content, Input, ProposedSchema, no_sources};
pub use versions::{Baseline, History, NewSchema};

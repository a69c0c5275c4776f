//! What reading yields: a [`History`] of versions, each of which is an [`Input`].

mod input;
mod versions;
mod accept_files;

pub use accept_files::{AcceptFileList, AcceptFiles};
pub use input::{Content, Input, ProposedSchema, no_sources};
pub use versions::{Baseline, History, NewSchema};

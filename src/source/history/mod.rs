//! What reading yields: a [`History`] of versions, each of which is an [`Input`].

mod input;
mod versions;

pub use input::{AvroDirectory, Content, Input, no_sources};
pub use versions::{BranchChanges, History};

//! What reading yields: a [`History`] of versions, each of which is an [`Input`].

mod decisions;
mod input;
mod versions;

pub use decisions::{DecisionList, Decisions};
pub use input::{AvroCollection, AvroDirectory, Content, Input, ProposedSchema, no_sources};
pub use versions::{BranchChanges, History};

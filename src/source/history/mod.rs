//! What reading yields: a [`History`] of versions, each of which is an [`Input`].

mod input;
mod versions;
mod decisions;

pub use decisions::{DecisionList, Decisions};
pub use input::{Content, Input, ProposedSchema, no_sources};
pub use versions::{Baseline, History, NewSchema};

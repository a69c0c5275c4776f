//! Models how Pulsar's registry handles a proposed schema (contract, sections 1 and 8).
//!
//! Besides comparing schemas, the registry decides which versions to compare and in which order,
//! and accepts or rejects some schemas without any comparison.
//!
//! Start with [`SchemaProposal::plan`], which returns a [`RegistryPlan`] listing each comparison
//! and `SchemaRejection`. `client` models existing clients that reconnect.

mod rejection;
mod plan;
mod proposal;
mod client;

pub use client::ReturningClient;
pub use plan::{Action, PlannedStep, RegistryPlan};
pub use proposal::{ExistingVersion, SchemaProposal};
pub use rejection::SchemaRejection;

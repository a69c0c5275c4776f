//! What Pulsar's registry does with a proposed schema (contract, sections 1 and 8).
//!
//! Comparing two schemas is only a part of it. The registry also decides which versions are
//! compared and in which order, and it accepts or rejects some schemas without any comparison.
//!
//! Start with [`SchemaProposal::plan`]. Its result, a [`RegistryPlan`], lists the comparisons and
//! each `SchemaRejection`. `client` knows what is proposed when an existing client connects
//! again.

mod rejection;
mod plan;
mod proposal;
mod client;

pub use client::ReturningClient;
pub use plan::{Action, PlannedStep, RegistryPlan};
pub use proposal::{ExistingVersion, SchemaProposal};
pub use rejection::SchemaRejection;

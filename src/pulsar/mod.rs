//! Everything that knows Pulsar: the schemas that its registry stores, what it does with a new one,
//! and what its broker logs.
//!
//! With the profile `pulsar`, `protoward` must reject exactly what the broker rejects, and for the
//! same reason. The contract, `docs/contributing/contract.md`, describes how the broker decides.
//!
//! A [`StoredSchema`] is one version of a topic's schema. A [`SchemaProposal`] offers a new one to
//! the registry, and its [`RegistryPlan`] lists the comparisons and refusals that follow. The
//! rules are those of `protobuf` and `avro`. `native_checker` and `avro_checker` know which of
//! their claims the broker rejects, and in which order.

pub mod base_64;
pub mod envelope;
mod schema_type;
mod key_value;
mod unreadable;
mod native;
mod stored_schema;
pub mod rules;
mod refusal;
pub mod line;
mod avro_checker;
pub mod native_checker;
mod plan;
mod registry;
mod client;
pub mod notices;

pub use avro_checker::avro_rejection;
pub use client::ReturningClient;
pub use plan::{Action, PlannedStep, RegistryPlan};
pub use refusal::Refusal;
pub use registry::{ExistingVersion, SchemaProposal, compared_version_count};
pub use schema_type::SchemaType;
pub use stored_schema::StoredSchema;
pub use unreadable::Unreadable;

//! Everything that knows Pulsar: the schemas that its registry stores, what it does with a new one,
//! and what its broker logs.
//!
//! With the profile `pulsar`, `protoward` must reject exactly what the broker rejects, and for the
//! same reason. The contract, `docs/contributing/contract.md`, describes how the broker decides.
//!
//! A [`StoredSchema`] is one version of a topic's schema. A [`SchemaProposal`] offers a new one to
//! the `registry`, and its [`RegistryPlan`] lists the comparisons and refusals that follow. The
//! rules for comparisons are those of `protobuf` and `avro`. `native_checker` and `avro_checker`
//! know which of their claims the broker rejects, and in which order, and `line` what it logs.

mod stored;
pub mod rules;
pub mod line;
mod registry;
mod avro_checker;
pub mod native_checker;
pub mod notices;

pub use avro_checker::avro_rejection;
pub use registry::{
    Action, ExistingVersion, PlannedStep, Refusal, RegistryPlan, ReturningClient, SchemaProposal,
    compared_version_count,
};
pub use stored::{SchemaType, StoredSchema, Unreadable, base_64, envelope};

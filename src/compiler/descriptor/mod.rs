//! Descriptors, which hold a single file's declarations before name resolution.
//!
//! Both source files and descriptor sets are converted to descriptors, so the linker handles them
//! identically. Features and default values remain encoded, and are interpreted by [`features`] and
//! [`defaults`].
//!
//! Three terms are used throughout. The *broker* is the Pulsar broker, whose verdicts we reproduce.
//! The *reference runtime* is protobuf-java, which the broker uses to read descriptors. The
//! *contract* is `docs/contributing/contract.md`, which specifies the broker's behavior.

pub mod wire;
pub mod numbers;
pub mod options;
mod types;
pub mod features;
pub mod defaults;
pub mod decode;

pub use types::*;

//! Descriptors: what one file declares, before any name is resolved.
//!
//! Sources are parsed into descriptors, and descriptor sets are decoded into them, so the linker
//! treats both alike. Features and default values stay as they are encoded. [`features`] and
//! [`defaults`] say what they mean.
//!
//! Three terms are used throughout. The *broker* is Pulsar's broker, whose verdicts we reproduce.
//! The *reference runtime* is protobuf-java, the library that the broker reads descriptors with.
//! The *contract* is `docs/contributing/contract.md`, which specifies what the broker does.

pub mod wire;
pub mod numbers;
pub mod options;
mod types;
pub mod features;
pub mod defaults;
pub mod decode;

pub use types::*;

//! Descriptors: what one file declares, before any name is resolved.
//!
//! Sources are parsed into descriptors, and descriptor sets are decoded into them, so the linker
//! treats both alike. Features and default values stay as they are encoded. [`features`] and
//! [`defaults`] say what they mean.

pub mod wire;
pub mod numbers;
pub mod options;
mod types;
pub mod features;
pub mod defaults;
pub mod decode;

pub use types::*;

//! The model of a schema: files with their messages, fields, oneofs, enums and services.
//!
//! Type names are resolved and features are applied, so each field says directly how it is read and written. Nothing here reads
//! files or knows a compatibility rule.

mod error;
mod reserved;
mod pool;
pub mod element;
mod equality;
mod root;

pub use element::{Aspect, DescriptorPath, ElementId, hash_path};
pub use error::LinkError;
pub use pool::*;
pub use reserved::Reserved;

pub use super::descriptor::Kind;
pub use super::descriptor::defaults::DefaultValue;
pub use super::descriptor::features::Unsupported;

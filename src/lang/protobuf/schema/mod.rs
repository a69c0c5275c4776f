//! The model of a schema: files with their messages, fields, oneofs, enums and services.
//!
//! Type names are resolved and features are applied, so each field says directly how it is read and
//! written. Nothing here reads files or knows a compatibility rule.
//!
//! Start with `declarations`. A [`Pool`] owns all of them, and they refer to each other by `ids`.
//! An [`ElementId`] names any one of them, and a [`DescriptorPath`] leads from there back to a
//! position in a file.

mod names;
mod error;
mod reserved;
mod ids;
mod declarations;
mod extended;
mod pool;
mod element;
mod descriptor_path;
mod root;
mod versions;

pub use declarations::*;
pub use descriptor_path::{DescriptorPath, enum_path, hash_path, message_path};
pub use element::{Aspect, ElementId};
pub use error::LinkError;
pub use extended::{ExtendedMessage, ExtensionField, ExtensionLocation};
pub use ids::{EnumId, FileId, MessageId, ServiceId, Target};
pub use names::{is_name, is_short_for, is_word};
pub use pool::{Pool, Schema};
pub use reserved::Reserved;

pub use super::descriptor::defaults::DefaultValue;
pub use super::descriptor::features::Unsupported;
pub use super::descriptor::options::WrittenOptions;
pub use super::descriptor::{FileFormat, Kind, Visibility};

//! The schema model: files and their messages, fields, oneofs, enums and services.
//!
//! Type names and features are already resolved, so each field fully describes how it is read and
//! written. This module does no I/O and contains no compatibility rules.
//!
//! Start with `declarations`. A [`Pool`] owns all declarations, which refer to each other through
//! `ids`. An [`ElementId`] identifies any declaration, and a [`DescriptorPath`] maps it back to a
//! source position.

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
pub use names::{is_name, is_short_for, is_word, possible_full_names, scopes};
pub use pool::{EnumsByValue, Pool, Schema};
pub use reserved::Reserved;
pub use root::strip_package;

pub use super::descriptor::defaults::DefaultValue;
pub use super::descriptor::features::Unsupported;
pub use super::descriptor::options::WrittenOptions;
pub use super::descriptor::{FileFormat, Kind, Visibility};

//! Read-only access to schema registries.
//!
//! Versions come from a running server (`live`) or from responses saved to a file. Either way,
//! `response` parses them and `history` orders them.

mod json;
mod response;
mod history;
#[cfg(feature = "registries")]
mod pulsar;
#[cfg(feature = "registries")]
mod confluent;
#[cfg(feature = "registries")]
mod live;
#[cfg(not(feature = "registries"))]
mod offline;

pub(super) use history::read;
#[cfg(feature = "registries")]
pub use live::expand;
#[cfg(feature = "registries")]
pub(super) use live::fetch;
#[cfg(not(feature = "registries"))]
pub(super) use offline::fetch;
pub(super) use response::ALL_VERSIONS;

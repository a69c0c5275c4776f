//! Reads the versions of a schema from a schema registry, which is never changed.
//!
//! The versions come either from a running server (`live`) or from responses that
//! were saved to a file. In both cases, `response` parses them and `history` puts them in order.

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

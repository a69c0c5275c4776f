//! Read-only clients for schema registries.
//!
//! Versions come from a running server (`live`) or from responses saved to a file. Either way,
//! `response` parses them and `versions` orders them.

#[cfg(feature = "registries")]
mod http;
mod json;
mod response;
mod versions;
#[cfg(feature = "registries")]
mod pulsar;
#[cfg(feature = "registries")]
mod confluent;
#[cfg(feature = "registries")]
mod live;
#[cfg(not(feature = "registries"))]
mod offline;

#[cfg(feature = "registries")]
pub use http::Registries;
#[cfg(feature = "registries")]
pub use live::expand;
#[cfg(feature = "registries")]
pub use live::fetch;
#[cfg(not(feature = "registries"))]
pub use offline::fetch;
pub use response::ALL_VERSIONS;
pub use versions::{names_without_references, read};

use crate::vfs::Environment;

/// The options and variables that say how to reach a live registry.
#[derive(Clone, Copy)]
pub struct Connection<'a> {
    #[cfg(feature = "registries")]
    pub registries: &'a Registries,
    pub environment: &'a Environment,
}

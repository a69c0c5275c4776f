//! The only code that uses the network. Nothing is opened until a source names a registry.
//!
//! Addresses and credentials come from the options and the environment, and never from `protoward.toml`: a pull request can edit that
//! file. No error contains a credential, or more of a server's answer than a short reason.

mod failure;
mod address;
mod tls;
mod server;

use std::fmt;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use address::{Address, CONFLUENT, PULSAR};
pub(super) use failure::{OptionalAnswer, RequestFailure};
pub(super) use server::{Server, encode};

use super::environment::Environment;
use super::locator::Locator;

/// How to reach live registries. Clones share their connections.
#[derive(Clone, Default)]
pub struct Registries {
    /// The address of the registry. By default, it is in `PULSAR_ADMIN_URL` or `SCHEMA_REGISTRY_URL`.
    pub address: Option<String>,
    /// PEM files with a client certificate and its key.
    pub client_cert: Vec<PathBuf>,
    /// How long one request may take. By default, 30 seconds.
    pub timeout: Option<Duration>,
    pub(crate) servers: Arc<[OnceLock<Result<Server, RequestFailure>>; 2]>,
}

impl Registries {
    /// The server that has a topic or subject.
    pub(super) fn server(
        &self,
        locator: &Locator,
        environment: &Environment,
    ) -> Result<&Server, RequestFailure> {
        let [pulsar, confluent] = &*self.servers;
        let (server, api) = if matches!(locator, Locator::Topic(_)) {
            (pulsar, &PULSAR)
        } else {
            (confluent, &CONFLUENT)
        };
        let open = || {
            let address = Address::new(api, self.address.as_deref(), environment)?;
            let timeout = self.timeout.unwrap_or(Duration::from_secs(30));
            Ok(Server::new(
                address,
                tls::config(&self.client_cert)?,
                timeout,
            ))
        };
        server
            .get_or_init(open)
            .as_ref()
            .map_err(RequestFailure::clone)
    }
}

/// Leaves out the address, which may contain a password.
impl fmt::Debug for Registries {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Registries").finish_non_exhaustive()
    }
}

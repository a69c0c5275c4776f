//! Talks to live registries. This is the only code that uses the network, and it opens nothing
//! until a source names a registry.
//!
//! Addresses and credentials come from the options and the environment, and never from
//! `protoward.toml`: a pull request can edit that file. No error contains a credential, or more of
//! a server's answer than a short reason.

mod failure;
mod address;
mod tls;
mod server;

use std::fmt;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use address::{Address, CONFLUENT, PULSAR, RegistryApi};
pub(super) use failure::{OptionalAnswer, RequestFailure};
pub(super) use server::{Server, encode};

use crate::vfs::Environment;

/// How long one request may take, unless the user says otherwise.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(30);

/// How to reach live registries. Clones share their connections.
#[derive(Clone, Default)]
pub struct Registries {
    /// The address of the registry. By default, it is in `PULSAR_ADMIN_URL` or
    /// `SCHEMA_REGISTRY_URL`.
    pub address: Option<String>,
    /// PEM files with a client certificate and its key.
    pub client_cert: Vec<PathBuf>,
    /// How long one request may take. By default, 30 seconds.
    pub timeout: Option<Duration>,
    pub(crate) servers: Arc<OpenServers>,
}

/// The server for each kind of registry, or why it cannot be used. Each is set up when it is first
/// needed.
#[derive(Default)]
pub(crate) struct OpenServers {
    pulsar: OnceLock<Result<Server, RequestFailure>>,
    confluent: OnceLock<Result<Server, RequestFailure>>,
}

impl Registries {
    /// Returns the broker. Fails if its address or the client certificate cannot be used.
    pub(super) fn pulsar(&self, environment: &Environment) -> Result<&Server, RequestFailure> {
        let slot = &self.servers.pulsar;
        let server = slot.get_or_init(|| self.set_up_server(&PULSAR, environment));
        server.as_ref().map_err(RequestFailure::clone)
    }

    /// Does the same for the registry with Confluent's interface.
    pub(super) fn confluent(&self, environment: &Environment) -> Result<&Server, RequestFailure> {
        let slot = &self.servers.confluent;
        let server = slot.get_or_init(|| self.set_up_server(&CONFLUENT, environment));
        server.as_ref().map_err(RequestFailure::clone)
    }

    fn set_up_server(
        &self,
        api: &'static RegistryApi,
        environment: &Environment,
    ) -> Result<Server, RequestFailure> {
        let address = Address::new(api, self.address.as_deref(), environment)?;
        let tls = tls::config(&self.client_cert)?;
        let timeout = self.timeout.unwrap_or(DEFAULT_TIMEOUT);
        Ok(Server::new(address, tls, timeout))
    }
}

/// Leaves out the address, which may contain a password.
impl fmt::Debug for Registries {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Registries").finish_non_exhaustive()
    }
}

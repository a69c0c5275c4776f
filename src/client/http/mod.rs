//! HTTP client for live registries. This is the only code that uses the network, and it connects
//! only when a source names a registry.
//!
//! Addresses and credentials come from options and the environment, never from `protoward.toml`,
//! which a pull request can edit. Errors never contain credentials and quote only a short reason
//! from the response.

mod failure;
mod address;
mod tls;
mod server;

use std::fmt;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use address::{Address, CONFLUENT, PULSAR, RegistryApi};
pub(super) use failure::{DENIED_STATUSES, OptionalAnswer, RequestFailure};
pub(super) use server::{Server, encode};

#[cfg(feature = "cli")]
use crate::registry::Locator;
use crate::vfs::Environment;

/// The default per-request timeout.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(30);

/// Connection settings for live registries. Clones share their connections.
#[derive(Clone, Default)]
pub struct Registries {
    /// The registry address, or several with commas between them. Defaults to `PULSAR_ADMIN_URL` or `SCHEMA_REGISTRY_URL`.
    pub address: Option<String>,
    /// PEM files containing a client certificate and its key.
    pub client_cert: Vec<PathBuf>,
    /// The per-request timeout. Defaults to 30 seconds.
    pub timeout: Option<Duration>,
    pub(crate) servers: Arc<OpenServers>,
}

/// A lazily initialized client, or its setup error, for each kind of registry.
#[derive(Default)]
pub(crate) struct OpenServers {
    pulsar: OnceLock<Result<Server, RequestFailure>>,
    confluent: OnceLock<Result<Server, RequestFailure>>,
}

impl Registries {
    /// Whether an option or a variable says where the registry of `locator` is.
    #[cfg(feature = "cli")]
    pub(crate) fn has_address(&self, locator: &Locator, environment: &Environment) -> bool {
        let api = match locator {
            Locator::Topic(_) => &PULSAR,
            Locator::Subject(_) => &CONFLUENT,
        };
        self.address.is_some() || environment.get(api.address_variable).is_some()
    }

    /// Returns the Pulsar client. Fails if the address or client certificate is invalid.
    pub(super) fn pulsar(&self, environment: &Environment) -> Result<&Server, RequestFailure> {
        let slot = &self.servers.pulsar;
        let server = slot.get_or_init(|| self.set_up_server(&PULSAR, environment));
        server.as_ref().map_err(RequestFailure::clone)
    }

    /// Returns the Confluent client. Fails if the address or client certificate is invalid.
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

/// Omits the registry address from debug output, because it may contain a password.
impl fmt::Debug for Registries {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Registries").finish_non_exhaustive()
    }
}

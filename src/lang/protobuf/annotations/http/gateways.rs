//! Guesses which routes one gateway serves, because no schema says so.
//!
//! `shop.v1` and `shop.v2` are versions of one API, and share a gateway. So do services that name the same host. Other
//! packages do not: in a repository of several products, each can have its own `GET /v1/namespaces`.

use memchr::memmem;

use crate::compiler::schema::{ElementId, Pool};
use crate::lang::copies::version_of;

/// A name for the routes that are served together.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Gateway {
    /// A package without its version.
    Api(String),
    Host(String),
}

impl Gateway {
    /// Returns the gateways that serve the routes of `method`.
    pub(super) fn of_method(pool: &Pool, method: ElementId) -> Vec<Self> {
        let mut gateways = vec![Self::of_package(&pool[pool.file(method)].package)];
        gateways.extend(default_host(pool, method).map(Self::Host));
        gateways
    }

    /// Returns the gateways that may serve a route in the `text` of a file, without parsing it.
    pub fn in_text(text: &[u8], package: &str) -> Vec<Self> {
        if memmem::find(text, b"api.http").is_none() {
            return Vec::new();
        }
        let mut gateways = vec![Self::of_package(package)];
        for start in memmem::find_iter(text, b"default_host") {
            let mut parts = text[start..].split(|byte| matches!(byte, b'"' | b'\''));
            let host = parts.nth(1).map(String::from_utf8_lossy);
            gateways.extend(host.map(|host| Self::Host(host.into_owned())));
        }
        gateways
    }

    fn of_package(package: &str) -> Self {
        let api = version_of(package).and_then(|version| package.strip_suffix(version));
        Self::Api(api.unwrap_or(package).trim_end_matches('.').to_owned())
    }
}

/// Returns the host that the service of `method` names, if any.
pub fn default_host(pool: &Pool, method: ElementId) -> Option<String> {
    let options = pool.options(pool.enclosing(method)?).read();
    let host = options.get("(google.api.default_host)").text()?;
    Some(host.to_owned())
}

//! Resolves a registry's address and splits off the credentials so that errors can safely show the
//! URL.

use std::cmp::Reverse;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use percent_encoding::percent_decode_str;
use ureq::http::Uri;
use ureq::http::uri::Authority;

use super::failure::RequestFailure;
use crate::vfs::Environment;

/// Parameters that differ between registry APIs.
pub struct RegistryApi {
    /// The prefix of every request path.
    path_prefix: &'static str,
    /// The environment variable holding the address.
    pub address_variable: &'static str,
    /// The environment variable holding `user:password`, if supported.
    user_info_variable: Option<&'static str>,
    /// The environment variable holding a bearer token.
    token_variable: &'static str,
    /// Further headers that say whom a token is for, each with the environment variable holding its value.
    header_variables: &'static [(&'static str, &'static str)],
    /// Whether the registry spans several hosts. If so, credentials are forwarded on cross-host
    /// redirects.
    pub is_cluster: bool,
    /// Help text for a possibly incorrect address.
    pub address_help: &'static str,
    /// Help text for a denied request.
    pub credentials_help: &'static str,
}

/// The Pulsar broker's admin API.
pub const PULSAR: RegistryApi = RegistryApi {
    path_prefix: "/admin/v2",
    address_variable: "PULSAR_ADMIN_URL",
    user_info_variable: None,
    token_variable: "PULSAR_TOKEN",
    header_variables: &[],
    // Brokers redirect to the topic's owner, which also needs the token.
    is_cluster: true,
    address_help: "set PULSAR_ADMIN_URL or `--registry` to the broker's web service, \
                   such as https://pulsar.example.com:8443",
    credentials_help: "set PULSAR_TOKEN to a token with read access",
};

/// The Confluent Schema Registry API, also implemented by other registries.
pub const CONFLUENT: RegistryApi = RegistryApi {
    path_prefix: "",
    address_variable: "SCHEMA_REGISTRY_URL",
    user_info_variable: Some("SCHEMA_REGISTRY_USER_INFO"),
    token_variable: "SCHEMA_REGISTRY_TOKEN",
    // Confluent Cloud refuses an OAuth token without these.
    header_variables: &[
        ("target-sr-cluster", "SCHEMA_REGISTRY_LOGICAL_CLUSTER"),
        (
            "confluent-identity-pool-id",
            "SCHEMA_REGISTRY_IDENTITY_POOL_ID",
        ),
    ],
    is_cluster: false,
    address_help: "set SCHEMA_REGISTRY_URL or `--registry` to the registry's address, \
                   such as https://registry.example.com",
    credentials_help: "set SCHEMA_REGISTRY_USER_INFO (`key:secret`) or SCHEMA_REGISTRY_TOKEN to \
                       credentials with read access; an OAuth token for Confluent Cloud also \
                       needs SCHEMA_REGISTRY_LOGICAL_CLUSTER and SCHEMA_REGISTRY_IDENTITY_POOL_ID",
};

/// The addresses of one registry, with the credentials stored separately.
pub struct Address {
    pub api: &'static RegistryApi,
    /// The servers that the user has named, in order. Never empty.
    pub endpoints: Vec<Endpoint>,
    /// Strings to redact from messages.
    secrets: Vec<String>,
}

/// One server of a registry.
pub struct Endpoint {
    /// The prefix of every request URL, such as `https://pulsar.example.com/admin/v2`.
    pub base_url: String,
    /// The names and values of the headers that carry credentials.
    pub credentials: Vec<(&'static str, String)>,
}

impl Address {
    /// Reads the address from `--registry`, falling back to the environment. Errors omit the
    /// address because it may contain a password.
    pub fn new(
        api: &'static RegistryApi,
        registry_option: Option<&str>,
        environment: &Environment,
    ) -> Result<Self, RequestFailure> {
        let variable = |name: &str| environment.get(name).map(str::trim);

        let Some(address) = registry_option.or(variable(api.address_variable)) else {
            let message = "the registry address is not set";
            return Err(RequestFailure::new(message, api.address_help));
        };
        let Some(urls) = RegistryUrl::parse_list(address, api.path_prefix) else {
            let message = "the registry address is not an `http://` or `https://` URL";
            return Err(RequestFailure::new(message, api.address_help));
        };

        let token = variable(api.token_variable);
        let mut endpoints = Vec::new();
        let mut all_secrets = Vec::new();
        for url in urls {
            // Credentials in an address take precedence over the environment, but only for that address.
            let user_info_from_variable = api.user_info_variable.and_then(variable);
            let user_info = url.user_info.as_deref().or(user_info_from_variable);
            all_secrets.extend(secrets(user_info, token));

            let authorization = authorization_header(user_info, token);
            let mut credentials =
                Vec::from_iter(authorization.map(|value| ("authorization", value)));
            for &(header, name) in api.header_variables {
                credentials.extend(variable(name).map(|value| (header, value.to_owned())));
            }
            endpoints.push(Endpoint {
                base_url: url.base,
                credentials,
            });
        }

        // One password can contain another, whose redaction would leave the rest of it visible.
        all_secrets.sort_by_key(|secret| Reverse(secret.len()));
        Ok(Self {
            api,
            endpoints,
            secrets: all_secrets,
        })
    }

    /// Redacts any credentials echoed by the server.
    pub fn redact(&self, text: &str) -> String {
        let mut text = text.to_owned();
        for secret in &self.secrets {
            text = text.replace(secret, "***");
        }
        text
    }
}

/// A parsed address such as `https://user:password@registry.example.com`.
struct RegistryUrl {
    /// The address without credentials, including the API path prefix.
    base: String,
    /// The decoded `user:password`.
    user_info: Option<String>,
}

impl RegistryUrl {
    /// Splits a list such as `https://a:8081, https://b:8081`. Returns `None` unless each item is valid.
    ///
    /// A password or a path can contain a comma, so only a comma before a scheme separates two URLs.
    fn parse_list(list: &str, path_prefix: &str) -> Option<Vec<Self>> {
        let mut urls = Vec::new();
        let mut start = 0;
        for (comma, _) in list.match_indices(',') {
            let rest = list[comma + 1..].trim_start();
            if rest.starts_with("http://") || rest.starts_with("https://") {
                urls.extend(Self::parse(&list[start..comma], path_prefix)?);
                start = comma + 1;
            }
        }
        urls.extend(Self::parse(&list[start..], path_prefix)?);
        Some(urls)
    }

    /// Splits an address, which may already end with `path_prefix`. It can have several hosts, as in Pulsar's
    /// `https://a:8443,b:8443`. Returns `None` unless it is an `http://` or `https://` URL to which a path can be
    /// appended.
    fn parse(address: &str, path_prefix: &str) -> Option<Vec<Self>> {
        let (scheme, rest) = address.trim().trim_end_matches(',').split_once("://")?;
        if !matches!(scheme, "http" | "https") {
            return None;
        }

        // Generated passwords often contain an unescaped `/`, so treat everything up to the last
        // `@` as credentials.
        let (user_info, location) = match rest.rsplit_once('@') {
            Some((user_info, location)) => (Some(percent_decode(user_info)), location),
            None => (None, rest),
        };
        let location = location.trim_end_matches('/').trim_end_matches(path_prefix);
        if location.contains(['?', '#']) {
            return None;
        }

        let (hosts, path) = location.split_at(location.find('/').unwrap_or(location.len()));
        let mut urls = Vec::new();
        for host in hosts.split(',') {
            let base = format!("{scheme}://{}{path}{path_prefix}", host.trim());
            let uri: Uri = base.parse().ok()?;

            // Only a port may follow the host. Otherwise, `https://user:password` would be accepted,
            // and errors would show the password.
            let is_only_host = uri.host() == uri.authority().map(Authority::as_str);
            if !is_only_host && uri.port().is_none() {
                return None;
            }
            let user_info = user_info.clone();
            urls.push(Self { base, user_info });
        }
        Some(urls)
    }
}

fn percent_decode(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

/// Builds the value of the `Authorization` header. `user:password` takes precedence over a token.
fn authorization_header(user_info: Option<&str>, token: Option<&str>) -> Option<String> {
    if let Some(user_info) = user_info {
        return Some(format!("Basic {}", STANDARD.encode(user_info)));
    }
    token.map(|token| format!("Bearer {token}"))
}

/// Returns every form in which a server might echo the credentials.
fn secrets(user_info: Option<&str>, token: Option<&str>) -> Vec<String> {
    let mut secrets = Vec::new();
    if let Some(user_info) = user_info {
        let password = match user_info.split_once(':') {
            Some((_user, password)) => password,
            None => user_info,
        };
        secrets.push(STANDARD.encode(user_info));
        secrets.push(password.to_owned());
    }
    if let Some(token) = token {
        secrets.push(token.to_owned());
    }

    // Drop empty secrets, which would match at every position during redaction.
    secrets.retain(|secret| !secret.is_empty());
    secrets
}

//! Where a registry is, and the credentials for it.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use percent_encoding::percent_decode_str;
use ureq::http::Uri;
use ureq::http::uri::Authority;

use super::failure::RequestFailure;
use crate::source::environment::Environment;

/// What differs between the interfaces of registries.
pub struct Api {
    /// What follows the address in all paths.
    prefix: &'static str,
    /// The variables for the address, for `user:password` (if there is one), and for a token.
    variables: [&'static str; 3],
    /// Whether credentials follow a redirect to another host.
    pub is_cluster: bool,
    /// What to do if the address may be wrong, and if a request is not allowed.
    pub address_help: &'static str,
    pub credentials_help: &'static str,
}

/// A broker redirects to the one that owns a topic, which needs the token too.
pub const PULSAR: Api = Api {
    prefix: "/admin/v2",
    variables: ["PULSAR_ADMIN_URL", "", "PULSAR_TOKEN"],
    is_cluster: true,
    address_help: "set PULSAR_ADMIN_URL or `--registry` to the broker's web service, such as https://pulsar.example.com:8443",
    credentials_help: "set PULSAR_TOKEN to a token that may read this",
};

pub const CONFLUENT: Api = Api {
    prefix: "",
    variables: [
        "SCHEMA_REGISTRY_URL",
        "SCHEMA_REGISTRY_USER_INFO",
        "SCHEMA_REGISTRY_TOKEN",
    ],
    is_cluster: false,
    address_help: "set SCHEMA_REGISTRY_URL or `--registry` to the registry's address, such as https://registry.example.com",
    credentials_help: "set SCHEMA_REGISTRY_USER_INFO (`key:secret`) or SCHEMA_REGISTRY_TOKEN to credentials that may read this",
};

/// An address with its credentials taken out.
pub struct Address {
    pub api: &'static Api,
    /// What all paths start with.
    pub base: String,
    /// The value of the `Authorization` header.
    pub authorization: Option<String>,
    secrets: Vec<String>,
}

impl Address {
    /// The address from the option, or else from the environment. Errors do not repeat it, because it may contain a password.
    pub fn new(
        api: &'static Api,
        option: Option<&str>,
        environment: &Environment,
    ) -> Result<Self, RequestFailure> {
        let [address, user_info, token] = api
            .variables
            .map(|name| environment.get(name).map(str::trim));
        let fail = |message| RequestFailure::new(message, api.address_help);
        let address = option
            .or(address)
            .ok_or_else(|| fail("the address of the registry is not set"))?;
        let (scheme, rest) = address.split_once("://").unwrap_or_default();
        // Generated passwords often contain a `/` that nobody has encoded.
        let (user, host) = rest.rsplit_once('@').unzip();
        let host = host
            .unwrap_or(rest)
            .trim_end_matches('/')
            .trim_end_matches(api.prefix);
        let base = format!("{scheme}://{host}{}", api.prefix);
        // What follows a `:` is a port, and not a password without a host.
        let is_plain =
            |uri: Uri| uri.port().is_some() || uri.host() == uri.authority().map(Authority::as_str);
        let is_valid = !host.contains(['?', '#']) && base.parse().is_ok_and(is_plain);
        if !is_valid || !["http", "https"].contains(&scheme) {
            return Err(fail(
                "the address of the registry is not an `http://` or `https://` URL",
            ));
        }

        let user = user.map(|user| percent_decode_str(user).decode_utf8_lossy());
        let user = user.as_deref().or(user_info);
        let basic = user.map(|user| STANDARD.encode(user));
        let password = user.map(|user| user.split_once(':').map_or(user, |(_, password)| password));
        let secrets = [basic.as_deref(), password, token]
            .into_iter()
            .flatten()
            .filter(|it| !it.is_empty());
        let authorization = basic
            .as_ref()
            .map(|it| format!("Basic {it}"))
            .or(token.map(|it| format!("Bearer {it}")));
        Ok(Self {
            api,
            base,
            secrets: secrets.map(str::to_owned).collect(),
            authorization,
        })
    }

    /// A text from the server without the credentials, which it may repeat.
    pub fn redact(&self, text: &str) -> String {
        self.secrets
            .iter()
            .fold(text.to_owned(), |text, secret| text.replace(secret, "***"))
    }
}

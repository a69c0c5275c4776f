//! Where a registry is, and the credentials for it.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use percent_encoding::percent_decode_str;
use ureq::http::Uri;
use ureq::http::uri::Authority;

use super::failure::Failure;
use crate::source::environment::Environment;

/// The interface of a registry.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Api {
    Pulsar,
    Confluent,
}

/// An address with its credentials taken out.
pub struct Address {
    pub api: Api,
    /// What all paths start with.
    pub base: String,
    /// The value of the `Authorization` header.
    pub authorization: Option<String>,
    secrets: Vec<String>,
}

impl Api {
    /// The variables for the address and for a token.
    fn variables(self) -> [&'static str; 2] {
        match self {
            Self::Pulsar => ["PULSAR_ADMIN_URL", "PULSAR_TOKEN"],
            Self::Confluent => ["SCHEMA_REGISTRY_URL", "SCHEMA_REGISTRY_TOKEN"],
        }
    }

    /// What to do if the address may be wrong.
    pub fn address_help(self) -> String {
        let example = match self {
            Self::Pulsar => "the broker's web service, such as https://pulsar.example.com:8443",
            Self::Confluent => "the registry, such as https://registry.example.com",
        };
        format!("set {} or `--registry` to the address of {example}", self.variables()[0])
    }

    /// What to do if the server refuses a request.
    pub fn credentials_help(self) -> &'static str {
        match self {
            Self::Pulsar => "set PULSAR_TOKEN to a token that may read this",
            Self::Confluent => {
                "set SCHEMA_REGISTRY_USER_INFO (`key:secret`) or SCHEMA_REGISTRY_TOKEN to credentials that may read this"
            }
        }
    }
}

impl Address {
    /// The address from the option, or else from the environment. Errors do not repeat it, because it may contain a password.
    pub fn new(api: Api, option: Option<&str>, environment: &Environment) -> Result<Self, Failure> {
        let variable = |name| environment.get(name).map(str::trim);
        let [address, token] = api.variables().map(variable);
        let fail = |message| Failure::new(message, api.address_help());
        let address = option.or(address).ok_or_else(|| fail("the address of the registry is not set"))?;
        let (scheme, rest) = address.split_once("://").unwrap_or_default();
        // Generated passwords often contain a `/` that nobody has encoded.
        let (user, host) = rest.rsplit_once('@').unzip();
        let base = format!("{scheme}://{}", host.unwrap_or(rest).trim_end_matches('/'));
        let has_port =
            |uri: Uri| uri.port().is_some() || uri.host() == uri.authority().map(Authority::as_str);
        if !["http", "https"].contains(&scheme)
            || base.contains(['?', '#'])
            || !base.parse().is_ok_and(has_port)
        {
            return Err(fail("the address of the registry is not an `http://` or `https://` URL"));
        }

        let user = user.map(|user| percent_decode_str(user).decode_utf8_lossy());
        let user =
            user.as_deref().or(variable("SCHEMA_REGISTRY_USER_INFO").filter(|_| api == Api::Confluent));
        let basic = user.map(|user| STANDARD.encode(user));
        let password = user.map(|user| user.split_once(':').map_or(user, |(_, password)| password));
        let secrets = [basic.as_deref(), password, token].into_iter().flatten().filter(|it| !it.is_empty());
        Ok(Self {
            api,
            base: if api == Api::Pulsar {
                format!("{}/admin/v2", base.trim_end_matches("/admin/v2"))
            } else {
                base
            },
            secrets: secrets.map(str::to_owned).collect(),
            authorization: basic.map(|it| format!("Basic {it}")).or(token.map(|it| format!("Bearer {it}"))),
        })
    }

    /// A text from the server without the credentials, which it may repeat.
    pub fn redact(&self, text: &str) -> String {
        self.secrets.iter().fold(text.to_owned(), |text, secret| text.replace(secret, "***"))
    }
}

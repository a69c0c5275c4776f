//! Pulsar topic names and Confluent subject names.

use std::fmt;
use std::str::FromStr;

use itertools::Itertools;

use crate::model::InvalidValue;

/// A topic or subject in a live registry. A name containing `*` is a pattern.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Locator {
    /// `pulsar:TOPIC`.
    Topic(Topic),
    /// `confluent:SUBJECT`. A subject in a context is written `:.context:name`.
    Subject(String),
}

/// A Pulsar topic, parsed from `orders`, `shop/prod/orders`, or a full name such as
/// `persistent://shop/prod/orders`. A partition name resolves to its topic.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Topic {
    pub(crate) tenant: String,
    pub(crate) namespace: String,
    pub(crate) name: String,
    pub(crate) domain: Domain,
}

/// The kind of a topic, which its full name starts with. Topics that differ only in this share their schemas.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, strum::Display, strum::EnumString,
)]
#[strum(serialize_all = "kebab-case")]
pub enum Domain {
    Persistent,
    NonPersistent,
    /// Since Pulsar 5. A name without a domain can also mean such a topic, which only the broker knows.
    #[strum(serialize = "topic")]
    Scalable,
}

impl Locator {
    /// Whether the name contains a `*` wildcard.
    pub fn is_pattern(&self) -> bool {
        self.name().contains('*')
    }

    /// Returns the name without the registry prefix, such as `shop/prod/orders`.
    pub fn name(&self) -> String {
        match self {
            Self::Topic(topic) => topic.to_string(),
            Self::Subject(name) => name.clone(),
        }
    }

    pub(crate) fn subject(name: &str) -> Result<Self, String> {
        if !is_name(name) {
            return Err("expected a subject name".to_owned());
        }
        Ok(Self::Subject(name.to_owned()))
    }
}

/// Whether `text` is usable as a URL path segment. Servers resolve dot segments even when they are
/// percent-encoded.
pub fn is_name(text: &str) -> bool {
    !matches!(text, "" | "." | "..")
}

const EXPECTED: &str =
    "expected a topic: `orders`, `shop/prod/orders` or `persistent://shop/prod/orders`";

impl FromStr for Topic {
    type Err = InvalidValue;

    fn from_str(text: &str) -> Result<Self, InvalidValue> {
        let expected = || InvalidValue(EXPECTED.to_owned());

        let (domain, path) = text.split_once("://").unwrap_or(("persistent", text));
        let domain = domain.parse().map_err(|_| expected())?;

        let (tenant, namespace, name) = match path.split('/').collect_tuple() {
            Some(parts) => parts,
            None if !text.contains('/') => ("public", "default", text),
            None => return Err(expected()),
        };
        let name = without_partition(name);
        if !is_name(tenant) || !is_name(namespace) || !is_name(name) {
            return Err(expected());
        }

        Ok(Self {
            tenant: tenant.to_owned(),
            namespace: namespace.to_owned(),
            name: name.to_owned(),
            domain,
        })
    }
}

/// Turns `orders-partition-12` into `orders`.
///
/// The broker only takes an index that it would print the same way, as a Java `int`. `orders-partition-01` is a
/// topic with schemas of its own.
fn without_partition(name: &str) -> &str {
    let is_index = |text: &str| {
        text.parse::<i32>()
            .is_ok_and(|index| index >= 0 && index.to_string() == text)
    };
    match name.rsplit_once("-partition-") {
        Some((topic, index)) if is_index(index) => topic,
        _ => name,
    }
}

impl fmt::Display for Topic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.domain != Domain::Persistent {
            write!(f, "{}://", self.domain)?;
        }
        write!(f, "{}/{}/{}", self.tenant, self.namespace, self.name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_plain_index_makes_a_partition() {
        for index in ["0", "10", "2147483647"] {
            assert_eq!(without_partition(&format!("a-partition-{index}")), "a");
        }
        for index in ["", "00", "01", "+1", "-1", "-0", "2147483648"] {
            let name = format!("a-partition-{index}");
            assert_eq!(without_partition(&name), name);
        }
    }

    #[test]
    fn spellings_of_topics() {
        for (text, expected) in [
            ("orders", Some("public/default/orders")),
            (
                "persistent://shop/prod/orders-partition-12",
                Some("shop/prod/orders"),
            ),
            (
                "non-persistent://shop/prod/a-partition-b",
                Some("non-persistent://shop/prod/a-partition-b"),
            ),
            ("topic://shop/prod/a", Some("topic://shop/prod/a")),
            ("shop/*/order*", Some("shop/*/order*")),
            ("", None),
            ("shop/orders", None),
            ("shop/../orders", None),
            ("shop/prod/..-partition-0", None),
            ("persistent://orders", None),
            ("//localhost:6650", None),
            ("https://shop/prod/orders", None),
        ] {
            assert_eq!(
                text.parse::<Topic>()
                    .ok()
                    .map(|topic| topic.to_string())
                    .as_deref(),
                expected,
                "{text}"
            );
        }
    }
}

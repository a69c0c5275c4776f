//! Fetches topics, schemas and policies from Pulsar's admin API.
//!
//! Only `GET` is used. The broker's own compatibility check requires tenant admin rights and
//! reports only the first problem.

use std::collections::BTreeSet;

use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::value::RawValue;
use strum::VariantArray as _;

use super::versions;
use crate::client::http::{OptionalAnswer, RequestFailure, Server, encode};
use crate::history::{History, LoadedVersion, NewSchema};
use crate::model::{Origin, Strategy, Version};
use crate::registry::{Domain, Topic, is_name};
use crate::{parallel, wording};

/// Namespace policies that can set the strategy, in order of precedence.
const NAMESPACE_POLICIES: [&str; 2] = [
    "schemaCompatibilityStrategy",
    "schemaAutoUpdateCompatibilityStrategy",
];

/// HTTP statuses returned when the broker or a proxy denies access to a policy.
const UNREADABLE_POLICY: &[u16] = &[401, 403, 404];

/// The broker response listing all versions of a topic.
#[derive(Deserialize)]
#[serde(
    rename_all = "camelCase",
    expecting = "an object with a list of schemas"
)]
struct TopicSchemas {
    get_schema_responses: Vec<Box<RawValue>>,
}

/// Fetches all versions of a topic, and its strategy unless `chosen_strategy` is set.
///
/// With a `proposed` schema, also fetches every accessible policy.
pub(super) fn fetch_history(
    server: &Server,
    topic: &Topic,
    origin: &Origin,
    chosen_strategy: Option<Strategy>,
    proposed: Option<&LoadedVersion>,
) -> Result<History, RequestFailure> {
    let path = format!("/schemas/{}/schemas", topic.encoded_name());
    let schemas = server.get::<TopicSchemas>(&path)?.get_schema_responses;

    // The broker also returns an empty list for a nonexistent topic.
    if schemas.is_empty() && !is_scalable(server, topic)? && !topic_exists(server, topic)? {
        let similar = similar_topic(server, topic).map(|topic| topic.to_string());
        return Ok(versions::of_unknown_name(
            origin,
            "topic",
            similar.as_deref(),
        ));
    }

    let unnumbered = Version::new(origin.clone(), None);
    let mut history =
        versions::of_topic(&schemas, &unnumbered).map_err(|why| server.unexpected(&path, &why))?;
    history.provenance.why_new = Some(NewSchema::NotRegistered);
    if schemas.is_empty() {
        history
            .notes
            .diagnostics
            .note(format!("`{topic}` has no schema yet"));
    }

    if chosen_strategy.is_none() {
        history.live.strategy = fetch_strategy(server, topic).map_err(|failure| {
            failure.with_help_if_denied("set the topic's strategy with `--strategy`")
        })?;
        if history.live.strategy.is_none() {
            let note = "the broker does not report its default strategy, so FULL is assumed: use \
                        `--strategy` to override it";
            history.notes.diagnostics.note(note);
        }
    } else if proposed.is_some() {
        history.live.strategy = fetch_strategy(server, topic)
            .none_if_status(UNREADABLE_POLICY)?
            .flatten();
    }

    history.live.no_auto_update = proposed.is_some() && is_auto_update_off(server, topic)?;
    Ok(history)
}

/// Whether `topic` is scalable, even if its name does not say so.
///
/// After a migration, the broker still describes the persistent topic and its strategy, but no client reaches it.
fn is_scalable(server: &Server, topic: &Topic) -> Result<bool, RequestFailure> {
    if topic.domain == Domain::NonPersistent {
        return Ok(false);
    }
    let exists = topic_exists(server, &topic.in_domain(Domain::Scalable));
    Ok(exists.none_if_status(UNREADABLE_POLICY)? == Some(true))
}

/// Whether a topic exists, with or without a schema.
fn topic_exists(server: &Server, topic: &Topic) -> Result<bool, RequestFailure> {
    let path = match topic.domain {
        Domain::Scalable => format!("/scalable/{}", topic.encoded_name()),
        Domain::Persistent | Domain::NonPersistent => topic.resource_path("partitions"),
    };
    let metadata: Option<IgnoredAny> = server.get_shared(&path).none_if_status(&[404])?;
    Ok(metadata.is_some())
}

/// Whether the topic's namespace forbids producers from registering new schemas. Returns `false` if
/// the policy is inaccessible.
fn is_auto_update_off(server: &Server, topic: &Topic) -> Result<bool, RequestFailure> {
    let is_allowed: Option<bool> = server
        .get_shared(&topic.namespace_resource_path("isAllowAutoUpdateSchema"))
        .none_if_status(UNREADABLE_POLICY)?
        .flatten();
    Ok(is_allowed == Some(false))
}

/// Fetches a topic's effective strategy, or `None` if neither the topic nor its namespace sets it.
fn fetch_strategy(server: &Server, topic: &Topic) -> Result<Option<Strategy>, RequestFailure> {
    let parse = |path: &str, name: Option<String>| {
        parse_strategy(name.as_deref()).map_err(|why| server.unexpected(path, &why))
    };

    // A scalable topic has no strategy of its own.
    if topic.domain != Domain::Scalable && !is_scalable(server, topic)? {
        // 404 means the topic has a schema but does not exist, and 405 means topic-level policies are
        // disabled. Both fall back to the namespace policies.
        let path = topic.resource_path("schemaCompatibilityStrategy?applied=true");
        let name = server.get(&path).none_if_status(&[404, 405])?.flatten();
        if let Some(strategy) = parse(&path, name)? {
            return Ok(Some(strategy));
        }
    }

    for policy in NAMESPACE_POLICIES {
        let path = topic.namespace_resource_path(policy);
        if let Some(strategy) = parse(&path, server.get_shared(&path)?)? {
            return Ok(Some(strategy));
        }
    }
    Ok(None)
}

/// Parses the strategy in a policy. Returns `None` for an unset policy, which the broker reports as
/// an empty response or `UNDEFINED`.
fn parse_strategy(name: Option<&str>) -> Result<Option<Strategy>, String> {
    let Some(name) = name else {
        return Ok(None);
    };

    // The older policy, `schemaAutoUpdateCompatibilityStrategy`, spells `FULL_TRANSITIVE` as
    // `FullTransitive`, and `ALWAYS_INCOMPATIBLE` as `AutoUpdateDisabled`.
    let wanted = name
        .replace("AutoUpdateDisabled", "AlwaysIncompatible")
        .replace('_', "");
    let strategy = Strategy::VARIANTS.iter().find(|strategy| {
        let known = strategy.to_string().replace('_', "");
        known.eq_ignore_ascii_case(&wanted)
    });

    match strategy {
        Some(Strategy::Undefined) => Ok(None),
        Some(strategy) => Ok(Some(*strategy)),
        None => Err(format!("`{name}` is not a strategy")),
    }
}

/// Lists the topics that match a pattern.
///
/// A `non-persistent://` or `topic://` pattern matches only that kind of topic. Other patterns match all kinds.
pub(super) fn matching_topics(
    server: &Server,
    pattern: &Topic,
) -> Result<BTreeSet<Topic>, RequestFailure> {
    // Topics can only be listed per namespace, so first expand `shop/*/orders-*` to
    // `shop/prod/orders-*`, `shop/test/orders-*` and so on.
    let mut expanded_patterns = Vec::new();
    for tenant in matching_names(server, "/tenants", &pattern.tenant)? {
        for namespace in matching_namespaces(server, &tenant, &pattern.namespace)? {
            expanded_patterns.push(Topic {
                tenant: tenant.clone(),
                namespace,
                ..pattern.clone()
            });
        }
    }

    let listings = parallel::map_requests(expanded_patterns, |expanded| {
        topics_in_namespace(server, &expanded)
    });
    let mut matches = BTreeSet::new();
    for listing in listings {
        for topic in listing? {
            if ![Domain::Persistent, topic.domain].contains(&pattern.domain) {
                continue;
            }
            if wording::matches(&pattern.name, &topic.name) {
                matches.insert(topic);
            }
        }
    }

    // A migrated topic is listed under both of its names.
    for scalable in matches.clone() {
        if scalable.domain == Domain::Scalable {
            matches.remove(&scalable.in_domain(Domain::Persistent));
        }
    }
    Ok(matches)
}

fn matching_namespaces(
    server: &Server,
    tenant: &str,
    pattern: &str,
) -> Result<Vec<String>, RequestFailure> {
    matching_names(server, &format!("/namespaces/{}", encode(tenant)), pattern)
}

/// Lists the tenants or namespaces at `path` that match `pattern`.
fn matching_names(
    server: &Server,
    path: &str,
    pattern: &str,
) -> Result<Vec<String>, RequestFailure> {
    // Few users are allowed to list tenants or namespaces, so only do that to expand a wildcard.
    if !pattern.contains('*') {
        return Ok(vec![pattern.to_owned()]);
    }

    // A namespace is listed with its tenant: `shop/prod`.
    let full_names: Vec<String> = server.get_shared(path)?;
    let matches = full_names
        .iter()
        .filter_map(|full_name| full_name.rsplit('/').next())
        .filter(|name| is_name(name) && wording::matches(pattern, name));
    Ok(matches.map(str::to_owned).collect())
}

/// Lists the topics in the namespace of `topic`. A partitioned topic can appear several times.
fn topics_in_namespace(server: &Server, topic: &Topic) -> Result<Vec<Topic>, RequestFailure> {
    // The broker deletes the partitions of an idle topic, but keeps the topic and its schemas. Only the last
    // two lists then have it.
    let namespace = topic.encoded_namespace();
    let paths = [
        topic.namespace_resource_path("topics?mode=ALL"),
        format!("/persistent/{namespace}/partitioned"),
        format!("/non-persistent/{namespace}/partitioned"),
    ];

    let mut topics = Vec::new();
    for path in paths {
        topics.extend(list_topics(server, &path).map_err(|failure| {
            failure.with_help_if_missing("check the names of the tenant and the namespace")
        })?);
    }

    // This list is missing before Pulsar 5, and if scalable topics are turned off.
    let scalable = list_topics(server, &format!("/scalable/{namespace}"));
    topics.extend(scalable.none_if_status(&[404])?.unwrap_or_default());
    Ok(topics)
}

fn list_topics(server: &Server, path: &str) -> Result<Vec<Topic>, RequestFailure> {
    let names: Vec<String> = server.get_shared(path)?;
    let parse = |name: &String| {
        name.parse()
            .map_err(|_| server.unexpected(path, &format!("`{name}` is not a topic")))
    };
    names.iter().map(parse).collect()
}

/// Suggests a correction for a nonexistent topic: a similar name in the same namespace or, if the
/// namespace does not exist, the same name in a similar namespace.
///
/// Returns `None` if there is no close match or a request fails.
fn similar_topic(server: &Server, topic: &Topic) -> Option<Topic> {
    let listing = topics_in_namespace(server, topic).none_if_status(&[404]);
    if let Some(neighbors) = listing.ok()? {
        let names = neighbors.iter().map(|neighbor| neighbor.name.as_str());
        let name = wording::nearest(&topic.name, names)?;
        let nearest = neighbors.iter().find(|neighbor| neighbor.name == name);
        return nearest.cloned();
    }

    // The status was 404, so the namespace does not exist.
    let namespaces = matching_namespaces(server, &topic.tenant, "*").ok()?;
    let namespace = wording::nearest(&topic.namespace, namespaces.iter().map(String::as_str))?;
    Some(Topic {
        namespace: namespace.to_owned(),
        ..topic.clone()
    })
}

/// Admin API paths.
impl Topic {
    /// Returns `TENANT/NAMESPACE` with each part percent-encoded.
    fn encoded_namespace(&self) -> String {
        format!("{}/{}", encode(&self.tenant), encode(&self.namespace))
    }

    /// Returns `TENANT/NAMESPACE/NAME` with each part percent-encoded.
    fn encoded_name(&self) -> String {
        format!("{}/{}", self.encoded_namespace(), encode(&self.name))
    }

    /// Returns the path of a topic resource, such as `partitions`.
    fn resource_path(&self, resource: &str) -> String {
        format!("/{}/{}/{resource}", self.domain, self.encoded_name())
    }

    fn in_domain(&self, domain: Domain) -> Self {
        Self {
            domain,
            ..self.clone()
        }
    }

    fn namespace_resource_path(&self, resource: &str) -> String {
        format!("/namespaces/{}/{resource}", self.encoded_namespace())
    }
}

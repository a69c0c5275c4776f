//! Pulsar's admin interface. Only `GET` is used: the broker's own check needs a tenant's admin, and names only the first problem.

use std::collections::BTreeSet;

use clap::ValueEnum;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::value::RawValue;

use super::history;
use crate::model::{Origin, Strategy, Version};
use crate::source::http::{OptionalAnswer, RequestFailure, Server, encode};
use crate::source::input::History;
use crate::source::locator::{Topic, is_name};
use crate::{parallel, wording};

type Result<T> = std::result::Result<T, RequestFailure>;

#[derive(Deserialize)]
#[serde(
    rename_all = "camelCase",
    expecting = "an object with a list of schemas"
)]
struct Versions {
    get_schema_responses: Vec<Box<RawValue>>,
}

/// All versions of a topic. `is_check` says whether a new schema is proposed for it.
pub(super) fn fetch(
    server: &Server,
    topic: &Topic,
    origin: &Origin,
    strategy: Option<Strategy>,
    is_check: bool,
) -> Result<History> {
    let path = format!("/schemas/{}/schemas", topic.path());
    let versions = server.get::<Versions>(&path)?.get_schema_responses;
    // The broker also has no schemas for a topic that does not exist.
    let partitions = || {
        server
            .get::<IgnoredAny>(&topic.resource("partitions"))
            .none_if_status(&[404])
    };
    if versions.is_empty() && partitions()?.is_none() {
        return Ok(history::unknown(
            origin,
            "topic",
            similar(server, topic).map(|it| it.to_string()),
        ));
    }
    let file = Version {
        origin: origin.clone(),
        number: None,
    };
    let mut out =
        history::of_topic(&versions, &file).map_err(|why| server.unexpected(&path, &why))?;
    out.may_be_first = true;
    out.notices.extend(
        versions
            .is_empty()
            .then(|| format!("`{topic}` has no schema yet")),
    );
    if strategy.is_none() {
        out.strategy = policy(server, topic)
            .map_err(|it| it.with_help_if_denied("name the topic's strategy with `--strategy`"))?;
        let assumed = "the broker does not tell its default strategy, so FULL is assumed: set `--strategy` if it has another one";
        out.notices
            .extend(out.strategy.is_none().then(|| assumed.to_owned()));
    }
    let auto_update = || {
        server
            .get_shared(&topic.of_namespace("isAllowAutoUpdateSchema"))
            .none_if_status(&[401, 403, 404])
    };
    if is_check && auto_update()? == Some(Some(false)) {
        out.notices
            .push("auto-update is off: upload a new schema before producers use it".to_owned());
    }
    Ok(out)
}

/// The strategy that applies to a topic. If the broker keeps no policies for topics, it only tells that of the namespace.
fn policy(server: &Server, topic: &Topic) -> Result<Option<Strategy>> {
    let own = topic.resource("schemaCompatibilityStrategy?applied=true");
    let of_namespace = [
        "schemaCompatibilityStrategy",
        "schemaAutoUpdateCompatibilityStrategy",
    ];
    let inherited = of_namespace
        .into_iter()
        .map(|name| server.get_shared(&topic.of_namespace(name)));
    for name in [server
        .get(&own)
        .none_if_status(&[404, 405])
        .map(Option::flatten)]
    .into_iter()
    .chain(inherited)
    {
        let Some(name): Option<String> = name? else {
            continue;
        };
        // The older policy has names such as `FullTransitive`.
        let known = name
            .replace("AutoUpdateDisabled", "AlwaysIncompatible")
            .replace('_', "");
        let mut all = Strategy::value_variants().iter();
        match all.find(|it| it.to_string().replace('_', "").eq_ignore_ascii_case(&known)) {
            Some(Strategy::Undefined) => {}
            Some(strategy) => return Ok(Some(*strategy)),
            None => return Err(server.unexpected(&own, &format!("`{name}` is not a strategy"))),
        }
    }
    Ok(None)
}

/// The topics that match a pattern, persistent or not, unless the pattern says that they are not.
pub(super) fn topics(server: &Server, pattern: &Topic) -> Result<BTreeSet<Topic>> {
    let mut namespaces = Vec::new();
    for tenant in matching(server, "/tenants", &pattern.tenant)? {
        let names = matching(
            server,
            &format!("/namespaces/{}", encode(&tenant)),
            &pattern.namespace,
        )?;
        let topic = |namespace| Topic {
            tenant: tenant.clone(),
            namespace,
            ..pattern.clone()
        };
        namespaces.extend(names.into_iter().map(topic));
    }
    let mut found = BTreeSet::new();
    for topics in parallel::map_requests(namespaces, |namespace| neighbors(server, &namespace)) {
        let topics = topics?
            .into_iter()
            .filter(|it| pattern.is_persistent || !it.is_persistent);
        found.extend(topics.filter(|it| wording::matches(&pattern.name, &it.name)));
    }
    Ok(found)
}

/// The tenants or namespaces in a list that match a pattern. Without a `*`, the list is not needed, which few may read.
fn matching(server: &Server, path: &str, pattern: &str) -> Result<Vec<String>> {
    if !pattern.contains('*') {
        return Ok(vec![pattern.to_owned()]);
    }
    let names: Vec<String> = server.get_shared(path)?;
    let names = names.iter().filter_map(|name| name.rsplit('/').next());
    Ok(names
        .filter(|name| is_name(name) && wording::matches(pattern, name))
        .map(str::to_owned)
        .collect())
}

/// The topics in the namespace of a topic, once for each partition.
fn neighbors(server: &Server, topic: &Topic) -> Result<Vec<Topic>> {
    let path = topic.of_namespace("topics?mode=ALL");
    let names: Vec<String> = server.get_shared(&path)?;
    let invalid = |name| server.unexpected(&path, &format!("`{name}` is not a topic"));
    names
        .iter()
        .map(|name| name.parse().map_err(|_| invalid(name)))
        .collect()
}

/// What the user may have meant: a topic in the same namespace or, if that does not exist, the same topic in another one.
fn similar(server: &Server, topic: &Topic) -> Option<Topic> {
    if let Some(all) = neighbors(server, topic).none_if_status(&[404]).ok()? {
        let name = wording::nearest(&topic.name, all.iter().map(|it| &*it.name))?;
        return all.iter().find(|it| it.name == name).cloned();
    }
    let all = matching(
        server,
        &format!("/namespaces/{}", encode(&topic.tenant)),
        "*",
    )
    .ok()?;
    let namespace = wording::nearest(&topic.namespace, all.iter().map(String::as_str))?.to_owned();
    Some(Topic {
        namespace,
        ..topic.clone()
    })
}

impl Topic {
    fn path(&self) -> String {
        [&self.tenant, &self.namespace, &self.name]
            .map(|name| encode(name))
            .join("/")
    }

    fn resource(&self, name: &str) -> String {
        format!(
            "/{}persistent/{}/{name}",
            if self.is_persistent { "" } else { "non-" },
            self.path()
        )
    }

    fn of_namespace(&self, resource: &str) -> String {
        format!(
            "/namespaces/{}/{}/{resource}",
            encode(&self.tenant),
            encode(&self.namespace)
        )
    }
}

//! A request over HTTP no longer reaches its method, or means something else. `HTTP_ROUTE_CHANGED.md` explains it to users.

use foldhash::HashSet;
use itertools::Itertools;

use super::prelude::*;
use crate::protobuf::http::broken_routes;
use crate::wording;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        HTTP_ROUTE_CHANGED,
        Loss,
        "an HTTP request no longer works as it did"
    ),
    find,
};

/// Looks at the methods with other options, and at those whose routes may name a field that is gone.
fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let old = diff.pools.old;
    let has_lost = |it: &&Edited<'_>| {
        !it.new.is_enum() && (!it.removed.is_empty() || it.renamed().next().is_some())
    };
    let lossy: HashSet<Target> = diff
        .edited
        .iter()
        .filter(has_lost)
        .map(|it| old.owner(it.old.id))
        .collect();
    let is_lossy = |id| {
        lossy.contains(&Target::Message(id))
            || old[id].fields.iter().any(|it| lossy.contains(&it.target))
    };
    let is_stale = |at: &&OldNew<ElementId>| {
        old.method(at.old)
            .is_some_and(|it| is_lossy(it.request) || is_lossy(it.response))
    };
    let stale = diff
        .kept
        .iter()
        .take_while(|_| !lossy.is_empty())
        .filter(is_stale);
    diff.altered
        .iter()
        .chain(stale)
        .unique()
        .filter_map(|at| of_method(diff, *at))
        .collect()
}

fn of_method(diff: &Diff<'_>, at: OldNew<ElementId>) -> Option<Hit> {
    let broken = broken_routes(diff.pools, at)?;
    let name = diff.pools.old.full_name(at.old);
    let keep = "keep the old route, as one of `additional_bindings` if you like, and the fields that it names";
    let (what, help) = if broken.is_malformed {
        (
            "changed, but is malformed",
            "correct the route; if that is what this change does, accept it",
        )
    } else {
        (
            if broken.routes.new.is_empty() {
                "was removed"
            } else {
                "changed"
            },
            keep,
        )
    };
    let values = broken.routes.map(|it| wording::join_or_none(it, "; "));
    let description = Description::new(format!("an HTTP route of `{name}` {what}"), help);
    let description = Description {
        consequence: broken.consequence,
        ..description.label_values(values.as_ref().map(|it| wording::cut(it)))
    };
    Some(Hit::new(diff, at, move |_, _| description.clone()).values(values))
}

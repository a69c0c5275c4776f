//! A new or wider route matches all requests of an existing one, or overlapping routes swapped places.
//!
//! See `HTTP_ROUTE_SHADOWED.md` for the user documentation.

use std::cell::LazyCell;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::option_changed;
use super::prelude::*;
use crate::lang::protobuf::annotations::http::{self, Reordering, Shadowing};
use crate::model::is_in_copy_directory;
use crate::wording;
use crate::wording::simple_name;

pub static RULE: Rule = rule!(
    HTTP_ROUTE_SHADOWED,
    Warning | Loss,
    "a route shadows another method's route"
);

/// Reports new or changed routes that shadow another method's route. Methods skipped because there
/// are too many routes are reported as `OPTION_CHANGED`.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    if !violations.wants(&RULE) {
        return;
    }

    let mut with_new_routes = diff.added_methods();
    for (edit, _) in diff.changes_of(Property::option(http::OPTION)) {
        with_new_routes.extend(edit.node.declarations.new);
    }

    let live = diff.matching.live_methods();
    let is_live = HashSet::from_iter(live.new);
    with_new_routes.retain(|&id| {
        is_live.contains(&id) && diff.pools.new.method(id).is_some_and(http::has_route)
    });

    let find_surroundings = violations.options().surroundings;
    let predecessors = LazyCell::new(|| predecessors(diff.matching));
    let predecessor = |method| predecessors.get(&method).copied();
    let found = http::shadowed_routes(
        diff.pools,
        &without_releases(diff.pools.old, live.old),
        &with_new_routes,
        predecessor,
    );

    let mut report = |method, shadowing, pool: &Pool| {
        let node = node_of(predecessor(method), method);
        violations.add(shadowing_violation(diff.pools, node, shadowing, pool));
    };
    for shadowing in found.shadowings {
        report(shadowing.method, shadowing, diff.pools.new);
    }
    if !with_new_routes.is_empty()
        && let Some(surroundings) = find_surroundings()
    {
        let surroundings = surroundings.as_ref().map(Arc::as_ref);
        for (method, shadowing) in shadowings_in(surroundings, diff.pools.new, &with_new_routes) {
            report(method, shadowing, surroundings.new);
        }
    }
    for reordering in http::reordered_routes(diff.pools, &diff.matching.methods) {
        violations.add(reordering_violation(diff.pools, reordering));
    }
    for method in found.unchecked {
        let node = node_of(predecessor(method), method);
        violations.add(unchecked_violation(diff.pools, node));
    }
}

/// Finds the routes in the `surroundings` of the checked `pool` that its `methods` shadow. Returns each
/// with its method in that pool.
fn shadowings_in(
    surroundings: OldNew<&Pool>,
    pool: &Pool,
    methods: &[ElementId],
) -> Vec<(ElementId, Shadowing)> {
    let by_name = surroundings.map(|pool| -> HashMap<_, _> {
        let methods = pool.method_ids();
        methods.map(|id| (pool.full_name(id), id)).collect()
    });
    let originals: HashMap<_, _> = methods
        .iter()
        .filter_map(|&id| Some((*by_name.new.get(&pool.full_name(id))?, id)))
        .collect();

    // The other files can have new routes too. They come first, so that a checked file is the one to repeat them.
    let mut methods: Vec<_> = surroundings.new.method_ids().collect();
    methods.sort_by_key(|id| originals.contains_key(id));
    let predecessor = |id| by_name.old.get(&surroundings.new.full_name(id)).copied();
    let old_methods = without_releases(surroundings.old, surroundings.old.method_ids().collect());
    let found = http::shadowed_routes(surroundings, &old_methods, &methods, predecessor).shadowings;
    let with_method = |shadowing: Shadowing| Some((*originals.get(&shadowing.method)?, shadowing));
    found.into_iter().filter_map(with_method).collect()
}

/// Drops the `methods` of numbered releases, such as `history/v1/` or `releases/1.4/`, whose routes may be long gone. That
/// directory is a live package if it is the end of one, as in `acme.release.v1`, or if the package has its name.
fn without_releases(pool: &Pool, mut methods: Vec<ElementId>) -> Vec<ElementId> {
    methods.retain(|&id| {
        let file = &pool[pool.file(id)];
        let is_release = |(parent, version, next): (&str, &str, &str)| {
            let is_package = file.name.ends_with(next) && simple_name(&file.package) == version;
            is_in_copy_directory(parent)
                && version
                    .trim_start_matches('v')
                    .starts_with(|first: char| first.is_ascii_digit())
                && !is_package
                && !file.package.contains(parent)
        };
        !file.name.split('/').tuple_windows().any(is_release)
    });
    methods
}

/// Maps each matched method to its old version.
fn predecessors(matching: &Matching<'_>) -> HashMap<ElementId, ElementId> {
    let pairs = matching.methods.iter();
    pairs.map(|ids| (ids.new, ids.old)).collect()
}

fn node_of(old: Option<ElementId>, new: ElementId) -> NodePair {
    NodePair {
        declarations: OldNew {
            old,
            new: Some(new),
        },
        containers: OldNew::default(),
    }
}

/// The methods of `shadowing` are in `routed`.
fn shadowing_violation(
    pools: OldNew<&Pool>,
    node: NodePair,
    shadowing: Shadowing,
    routed: &Pool,
) -> ProtobufViolation {
    let change = Change::added(Property::option(http::OPTION), &shadowing.route);
    let hosts = [shadowing.method, shadowing.shadowed_method]
        .map(|method| http::default_host(routed, method));
    let have_other_hosts = matches!(&hosts, [Some(new), Some(old)] if new != old);
    // Whatever the gateway, only one of two identical routes can be reached.
    let is_unreachable = shadowing.is_identical && !have_other_hosts;
    let shadowed = routed.full_name(shadowing.shadowed_method);
    let violation = Violation::about(&RULE, pools, node, vec![change], move |context| {
        describe(context, &shadowing, &shadowed)
    })
    .with_impact(is_unreachable.then_some(Impact::Refused));
    // Use a dedicated deduplication key, because the method may also have lost a route, which is a
    // separate finding.
    violation.with_dedup_key(DedupKey::Rule(RULE.id))
}

fn reordering_violation(pools: OldNew<&Pool>, reordering: Reordering) -> ProtobufViolation {
    let Reordering {
        method,
        route,
        other_method,
        other_route,
    } = reordering;
    let order = OldNew {
        old: "before",
        new: "after",
    }
    .map(|place| format!("{route} {place} {other_route}"));
    let changes = vec![Change::new(Property::option(http::OPTION), order)];

    let violation = Violation::about(
        &RULE,
        pools,
        NodePair::of(method),
        changes,
        move |context| {
            let other = context.pools.new.simple_name(other_method);
            Description::new(
                format!(
                    "{} swapped places with `{other}`, and their routes overlap",
                    context.subject()
                ),
                format!("move `{}` back before `{other}`", context.name()),
            )
            .or("accept the change if your gateway does not choose by order")
            .consequence(format!(
                "a request that matches both {} and {} may reach the other method",
                wording::cut(&route),
                wording::cut(&other_route)
            ))
        },
    );
    violation.with_dedup_key(DedupKey::Rule(RULE.id))
}

fn unchecked_violation(pools: OldNew<&Pool>, node: NodePair) -> ProtobufViolation {
    let rule = &option_changed::RULE;
    Violation::about(rule, pools, node, Vec::new(), describe_unchecked)
}

fn describe(context: &Context<'_, '_>, shadowing: &Shadowing, shadowed: &str) -> Description {
    let element = context.element;
    let route = wording::cut(&shadowing.route);
    let shadowed_route = wording::cut(&shadowing.shadowed_route);
    let request = wording::cut(&shadowing.request);

    if shadowing.is_identical {
        let message = format!("`{element}` has the same route as `{shadowed}`: {shadowed_route}");
        return Description::new(message, "give the route a distinct path")
            .labels("", route)
            .consequence(format!(
                "a gateway that serves both sends {request} to only one of them"
            ));
    }
    Description::new(
        format!("a route of `{element}` matches all requests to `{shadowed}`: {shadowed_route}"),
        "give the route a distinct path",
    )
    .or("accept the change if your gateway prefers the old route")
    .labels("", route)
    .consequence(format!(
        "depending on the gateway, {request} no longer reaches {shadowed}"
    ))
}

fn describe_unchecked(context: &mut Context<'_, '_>) -> Description {
    Description::new(
        format!(
            "`{}` has a new route, but there are too many routes to check for shadowing",
            context.element
        ),
        "check that it does not shadow another method's route, then accept the change",
    )
}

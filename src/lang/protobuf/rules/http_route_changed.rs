//! An HTTP request no longer reaches its method, or is interpreted differently.
//!
//! See `HTTP_ROUTE_CHANGED.md` for the user documentation.

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::prelude::*;
use crate::lang::protobuf::annotations::http::{self, BrokenRoutes};
use crate::lang::protobuf::annotations::options::OptionMeaning;
use crate::model::RuleClass;
use crate::wording;

pub static RULE: Rule = rule!(
    HTTP_ROUTE_CHANGED,
    Loss,
    "an HTTP request is no longer handled the same way"
);

/// Connect serves `GET` only for methods with this `idempotency_level`.
const ALLOWS_GET: &str = "NO_SIDE_EFFECTS";

/// Reports methods that no longer handle an HTTP request the same way, either through a route or
/// through Connect's `GET` support for methods without side effects.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for methods in suspect_methods(diff) {
        if let Some(broken) = http::broken_routes(diff.pools, methods) {
            violations.add(routes_violation(diff.pools, NodePair::of(methods), broken));
        } else if http::gains_body(diff.pools, methods) {
            violations.add(body_violation(diff.pools, NodePair::of(methods)));
        }
    }

    for edit in &diff.other_edits {
        for (change, meaning) in edit.option_changes() {
            if meaning == OptionMeaning::Idempotency && change.texts().old == ALLOWS_GET {
                violations.add(diff.violation(&RULE, edit, change, describe_lost_get));
            }
        }
    }
}

/// Reports the methods that only the `surroundings` of the diff have, and whose routes name a lost field of the
/// `changed` messages. Other edits of those routes are outside the checked path. `is_wanted` gets the new method.
pub fn check_surroundings(
    diff: &Diff<'_>,
    changed: &HashSet<Target>,
    surroundings: OldNew<&Pool>,
    is_wanted: impl Fn(ElementId) -> bool,
) -> Vec<ProtobufViolation> {
    let checked = diff.pools.old;
    let name = |pool: &Pool, target: Target| Some(pool.full_name(ElementId::from_target(target)?));
    let changed: HashSet<_> = changed
        .iter()
        .filter_map(|&target| name(checked, target))
        .collect();
    let is_changed =
        |target| name(surroundings.old, target).is_some_and(|name| changed.contains(&name));
    let compared: HashSet<_> = diff
        .matching
        .methods
        .iter()
        .map(|ids| checked.full_name(ids.old))
        .collect();

    let new_methods = surroundings.new.method_ids();
    let new_methods: HashMap<_, _> = new_methods
        .map(|id| (surroundings.new.full_name(id), id))
        .collect();
    let mut violations = Vec::new();
    for old in surroundings.old.method_ids() {
        let method = surroundings.old.full_name(old);
        if !compared.contains(&method)
            && can_name_field_of(surroundings.old, old, is_changed)
            && let Some(&new) = new_methods.get(&method)
            && is_wanted(new)
            && let methods = (OldNew { old, new })
            && let Some(broken) = http::broken_routes(surroundings, methods)
            && !broken.missing_fields.is_empty()
        {
            violations.push(routes_violation(
                surroundings,
                NodePair::of(methods),
                broken,
            ));
        }
    }
    violations
}

fn routes_violation(
    pools: OldNew<&Pool>,
    node: NodePair,
    broken: BrokenRoutes,
) -> ProtobufViolation {
    let routes = broken.routes.as_ref().map(|routes| {
        if routes.is_empty() {
            return None;
        }
        Some(routes.join("; "))
    });
    let change = Change::optional(Property::option(http::OPTION), routes);
    Violation::about(&RULE, pools, node, vec![change], move |context| {
        describe_routes(context, &broken)
    })
}

/// Warns about a new body that takes no field from the query. Old requests still mean the same.
fn body_violation(pools: OldNew<&Pool>, node: NodePair) -> ProtobufViolation {
    let change = Change::new(
        Property::option(http::OPTION),
        OldNew {
            old: "no body",
            new: "body",
        },
    );
    let mut violation = Violation::about(&RULE, pools, node, vec![change], |context| {
        Description::new(
            format!("an HTTP route of `{}` now has a body", context.element),
            "check that your gateway accepts requests with an empty body",
        )
    });
    violation.class = RuleClass::Warning;
    violation
}

/// Returns the methods that were edited or whose routes may refer to a removed field.
fn suspect_methods(diff: &Diff<'_>) -> Vec<OldNew<ElementId>> {
    let edited = diff.other_edits.iter().filter_map(Edit::kept);
    edited
        .chain(methods_that_lose_fields(diff))
        .filter(|ids| diff.pools.old.method(ids.old).is_some_and(http::has_route))
        .unique()
        .collect()
}

/// Returns the methods with a removed or renamed field in their request or response.
fn methods_that_lose_fields(diff: &Diff<'_>) -> Vec<OldNew<ElementId>> {
    let losing_names = messages_that_lose_names(diff);
    if losing_names.is_empty() {
        return Vec::new();
    }

    let loses_name = |target| losing_names.contains(&target);
    let mut methods = diff.matching.methods.clone();
    methods.retain(|ids| can_name_field_of(diff.pools.old, ids.old, loses_name));
    methods
}

/// Whether a route of `method` can name a field of a message that `counts`.
fn can_name_field_of(pool: &Pool, method: ElementId, counts: impl Fn(Target) -> bool) -> bool {
    let method = pool.method(method).filter(|method| http::has_route(method));
    method.is_some_and(|method| {
        http::types_named_by_routes(pool, method)
            .into_iter()
            .any(counts)
    })
}

/// Returns the old messages in which a field is removed or renamed.
pub fn messages_that_lose_names(diff: &Diff<'_>) -> HashSet<Target> {
    let loses_name = |edit: &Edit| edit.removed().is_some() || edit.has(&Property::Name);
    diff.types
        .iter()
        .filter(|types| !types.members.old.is_enum() && types.edits.iter().any(loses_name))
        .map(|types| types.ids.old)
        .collect()
}

/// Returns the help that makes the old requests work again.
fn how_to_keep(broken: &BrokenRoutes) -> String {
    let OldNew { old, new } = &broken.routes;
    // A route that is still declared can only break because a field that it refers to was removed or renamed.
    let (help, and_fields) = if old.iter().all(|route| new.contains(route)) {
        ("keep the fields that the route refers to", "")
    } else if broken.has_duplicate {
        let help = "keep the old route, and use a new path";
        (help, "; keep the fields that the old route refers to")
    } else {
        let help = "keep the old route, for example in `additional_bindings`";
        (help, ", and the fields that it refers to")
    };

    match &broken.missing_fields[..] {
        [] => help.to_owned(),
        fields => format!("{help}{and_fields}: {}", wording::list(fields)),
    }
}

fn describe_routes(context: &Context<'_, '_>, broken: &BrokenRoutes) -> Description {
    let OldNew { old, new } = &broken.routes;
    let keep = how_to_keep(broken);
    let correct = "fix the new route";
    let subject = format!("an HTTP route of `{}`", context.element);
    let [old_text, new_text] = [old, new].map(|routes| wording::join_or_none(routes, "; "));
    let routes = OldNew::from(wording::cut_alike(&old_text, &new_text));

    let mut description = if broken.is_malformed {
        Description::new(
            format!(
                "{subject} changed, and the new route is malformed: {}",
                routes.new
            ),
            correct,
        )
    } else if broken.routes.new.is_empty() {
        let message = format!("{subject} was removed: {}", routes.old);
        if context.is_route_taken() {
            let accept = "accept the change, if the method that took the route serves old clients";
            Description::new(message, accept).or("move the route back to this method")
        } else {
            Description::new(message, keep)
        }
    } else if old == new {
        Description::new(
            format!("{subject} refers to a changed field: {}", routes.old),
            keep,
        )
    } else {
        Description::new(
            format!("{subject} changed from {} to {}", routes.old, routes.new),
            keep,
        )
    };
    description.consequence = Some(broken.consequence.clone());
    description.label_values(routes)
}

fn describe_lost_get(context: &mut Context<'_, '_>) -> Description {
    let element = context.element;
    Description::new(
        format!("`{element}` no longer has `{ALLOWS_GET}`, so Connect no longer serves GET for it"),
        format!("keep `idempotency_level = {ALLOWS_GET}`"),
    )
    .or("accept the change if no Connect client uses GET")
    .labels("GET and POST", "only POST now")
    .consequence("GET requests fail with status 405")
}

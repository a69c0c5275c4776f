//! A new or wider route matches all requests of an existing one.
//!
//! `HTTP_ROUTE_SHADOWED.md` explains it to users.

use std::cell::LazyCell;

use foldhash::HashMap;

use super::option_changed;
use super::prelude::*;
use crate::protobuf::http::{self, Shadowing};
use crate::wording;

/// The rule.
pub static RULE: Rule = rule!(
    HTTP_ROUTE_SHADOWED,
    Warning,
    "a route matches all requests of another method's route"
);

pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    if !claims.wants(&RULE) {
        return;
    }

    let mut methods = diff.added_methods();
    for (edit, _) in diff.changes_of(Property::option(http::OPTION)) {
        methods.extend(edit.site.declarations.new);
    }

    let predecessors: LazyCell<HashMap<ElementId, ElementId>, _> = LazyCell::new(|| {
        let pairs = diff.matching.methods.iter();
        pairs.map(|ids| (ids.new, ids.old)).collect()
    });
    let predecessor = |method| predecessors.get(&method).copied();
    let site_of = |method| Site {
        declarations: OldNew {
            old: predecessor(method),
            new: Some(method),
        },
        containers: OldNew::default(),
    };

    let found = http::shadowed_routes(diff.pools, &methods, predecessor);
    for shadowing in found.shadowings {
        let site = site_of(shadowing.method);
        let changes = vec![Change::added(
            Property::option(http::OPTION),
            &shadowing.route,
        )];
        let describe = move |context: &mut Context<'_, '_>| describe(context, &shadowing);

        // The method may also lose a route, which is another matter.
        let claim = Claim::about(&RULE, diff.pools, site, changes, describe);
        claims.add(claim.concerning(Concern::Rule(RULE.id)));
    }
    for method in found.unchecked {
        let rule = &option_changed::RULE;
        let claim = Claim::about(
            rule,
            diff.pools,
            site_of(method),
            Vec::new(),
            describe_unchecked,
        );
        claims.add(claim);
    }
}

fn describe(context: &Context<'_, '_>, shadowing: &Shadowing) -> Description {
    let element = context.element;
    let shadowed = context.pools.new.full_name(shadowing.shadowed_method);
    let route = wording::cut(&shadowing.route);
    let shadowed_route = wording::cut(&shadowing.shadowed_route);
    let request = wording::cut(&shadowing.request);

    Description::new(
        format!("a route of `{element}` matches all requests of `{shadowed}`: {shadowed_route}"),
        "give the route a path of its own; if your gateway prefers the old one, accept the change",
    )
    .labels("", route)
    .consequence(format!(
        "depending on the gateway, {request} no longer reaches {shadowed}"
    ))
}

fn describe_unchecked(context: &mut Context<'_, '_>) -> Description {
    Description::new(
        format!(
            "`{}` has a new route, but there are too many to tell whether it shadows one",
            context.element
        ),
        "make sure that it matches no request of another method, and accept the change",
    )
}

//! A request over HTTP no longer reaches its method, or means something else. `HTTP_ROUTE_CHANGED.md` explains it to users.

use foldhash::HashSet;

use super::rule::{Diff, DiffRule, Hit, read_if_changed};
use crate::model::{Description, OldNew, rule};
use crate::protobuf::options::route::{Binding, bindings};
use crate::protobuf::schema::ElementId;
use crate::wording;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(HTTP_ROUTE_CHANGED, Loss, "an HTTP request no longer works as it did"),
    find: |diff| diff.altered.iter().filter_map(|at| find(diff, *at)).collect(),
};

fn find(diff: &Diff<'_>, at: OldNew<ElementId>) -> Option<Hit> {
    let methods = diff.pools.zip(at).map(|(pool, at)| Some((pool, pool.method(at)?))).both()?;
    let options = read_if_changed(methods.map(|(_, method)| &method.options))?;
    let (all, name) = (options.as_ref().map(bindings), diff.pools.old.full_name(at.old));
    let (mut lost, added) = (without(&all.old, &all.new), without(&all.new, &all.old));
    let mut consequence = None;
    lost.retain(|binding| {
        let Binding::Valid(route) = binding else { return true };
        route.first_break(&all.new, methods, &name).map(|it| consequence.get_or_insert(it)).is_some()
    });
    let (what, help) = if added.iter().chain(&lost).any(|it| matches!(it, Binding::Malformed(_))) {
        ("changed, but is malformed", "correct the route; if that is what this change does, accept it")
    } else {
        let what = if added.is_empty() { "was removed" } else { "changed" };
        consequence.as_ref().map(|_| {
            (what, "keep the old route in `additional_bindings`, and give the new one a path of its own")
        })?
    };
    let values = OldNew { old: lost, new: added }.map(|it| wording::or_none(it, "; "));
    let description = Description::new(format!("an HTTP route of `{name}` {what}"), help);
    let description =
        Description { consequence, ..description.compare(values.as_ref().map(|it| wording::cut(it))) };
    Some(Hit::new(diff, at, move |_, _| description.clone()).values(values))
}

/// The bindings that are not among some others.
fn without<'b>(all: &'b [Binding<'b>], others: &[Binding<'_>]) -> Vec<&'b Binding<'b>> {
    let others: HashSet<String> = others.iter().map(Binding::to_string).collect();
    all.iter().filter(|it| !others.contains(&it.to_string())).collect()
}

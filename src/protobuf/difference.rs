//! Turns what walks and diffs find into differences, with what it takes to describe them later.

use std::sync::Arc;

use super::change::{Change, Context, Describe, Site};
use super::compare::Violation;
use super::example::Evidence;
use super::routes::Routes;
use super::rules::{
    DiffRule, Facts, Hit, IN_ROUTES, MAX_VALUE, comparison_limit_exceeded, not_compared, unsupported_feature,
};
use super::schema::{ElementId, Message, MessageId, Pool, Target, simple_name};
use crate::model::{self, Description, Difference, Direction, Edit, OldNew, Role, Rule, Side};
use crate::wording::cut_utf16;

/// How much of a path the broker prints, in UTF-16 units.
const MAX_PATH: usize = 768;

/// Where a difference is, and how to show it.
pub struct Cause {
    /// The declarations.
    pub at: Site,
    /// Puts it into words.
    pub describe: Describe,
    /// What an example needs.
    pub evidence: Option<Evidence>,
    /// Statements that correct it, if they are added to the new message or enum.
    pub fix: Box<[String]>,
}

impl Cause {
    fn new(at: Site, describe: Describe) -> Self {
        Self { at, describe, evidence: None, fix: Box::default() }
    }
}

/// The difference of a rule about an edit.
pub fn of_hit(rule: &'static DiffRule, hit: Hit) -> (Difference, Cause) {
    let Hit { element, edit, at, describe, values, details, fix } = hit;
    let difference = Difference::new(&rule.rule, element);
    (
        Difference { edit: edit.unwrap_or(difference.edit), values, details: details.into(), ..difference },
        Cause { fix: fix.into(), ..Cause::new(at, describe) },
    )
}

/// The difference of a rule about reading.
pub fn of_violation(
    violation: &Violation,
    direction: Direction,
    pools: OldNew<&Arc<Pool>>,
    routes: &Routes<'_>,
) -> (Difference, Cause) {
    let messages = violation.messages.map(|pair| direction.old_new(pair));
    let around = messages.map_or_else(OldNew::default, |pair| pair.map(|id| Some(ElementId::Message(id))));
    let at = direction.old_new(violation.declarations).zip(around).map(|(own, around)| own.or(around));
    let change = Change { pools: pools.map(|pool| &**pool), at };
    let (difference, cause) = match &violation.facts {
        Facts::Change { writer, reader } => {
            let in_route = IN_ROUTES
                .iter()
                .find(|it| **it == violation.rule.rule && routes.use_json_in(violation, direction));
            let own = changed(violation, change, direction.old_new([writer, reader]), in_route);
            match violation.replaced {
                Some(users) => replaced(
                    own,
                    Change { at: direction.old_new(users).map(Some), ..change },
                    violation.omitted,
                ),
                None => own,
            }
        }
        Facts::Unsupported { detail, .. } => {
            let detail = detail.clone();
            // The path starts with the message in the version that uses the construct.
            let renamed = messages.and_then(|it| {
                let member = violation.path.strip_prefix(&*pools.old[it.old].name)?;
                (member.is_empty() || member.starts_with('.'))
                    .then(|| format!("{}{member}", pools.new[it.new].name))
            });
            let element = renamed.unwrap_or_else(|| violation.path.clone());
            undecided(violation, element, at, move |element| unsupported_feature::describe(element, &detail))
        }
        Facts::Limit { .. } => {
            undecided(violation, violation.path.clone(), at, comparison_limit_exceeded::describe)
        }
    };
    let (impact, facts) = (violation.impact, facts(violation, direction));
    let evidence = Evidence::new(violation, direction.writer_reader(pools));
    (Difference { direction: Some(direction), impact, facts, ..difference }, Cause { evidence, ..cause })
}

/// Two declarations that differ. `values` are in the broker's words. `in_route` is the rule with its levels behind an HTTP route.
fn changed(
    violation: &Violation,
    found: Change<'_>,
    values: OldNew<&String>,
    in_route: Option<&'static Rule>,
) -> (Difference, Cause) {
    let rule = violation.rule;
    let change = Change { at: (rule.cause)(&found).map_or(found.at, |cause| cause.map(Some)), ..found };
    let values = (rule.values)(&change).unwrap_or_else(|| values.map(String::clone));
    let difference = Difference::new(in_route.unwrap_or(&rule.rule), change.element());
    let edit = (rule.edit)(&change).unwrap_or(difference.edit);
    let details = details(&change, &values).into();
    let difference = Difference { edit, values: Some(values.clone()), details, ..difference };
    let describe: Describe = Box::new(move |change, context| {
        let own = (rule.describe)(change, values.as_ref().map(String::as_str), context);
        let why = in_route.map_or("", |_| ", and clients of an HTTP route use JSON");
        Description { message: own.message + why, ..own }
    });
    (difference, Cause::new(change.at, describe))
}

/// What tells a change from others with the same values: the whole types of two fields or methods, or the old fields in a oneof.
fn details(change: &Change<'_>, values: &OldNew<String>) -> Vec<String> {
    use ElementId::{Field, Oneof};
    let Change { pools, at } = *change;
    let shared = |(pool, id, at): (&Pool, MessageId, u32), other: &Message| {
        let members = pool[id].oneofs[at as usize].members.iter().map(|it| &pool[id].fields[*it as usize]);
        members
            .filter(|it| other.field(it.number).is_some())
            .map(|it| format!("with field {}", it.number))
            .collect()
    };
    match at.both() {
        Some(OldNew { old: Field(other, ..), new: Oneof(id, at) }) => {
            shared((pools.new, id, at), &pools.old[other])
        }
        Some(OldNew { old: Oneof(id, at), new: Field(other, ..) }) => {
            shared((pools.old, id, at), &pools.new[other])
        }
        _ => {
            let types = pools.zip(change.map().map_or(at, |map| map.map(Some))).map(whole_type).both();
            types
                .iter()
                .filter(|it| it.old != it.new && *it != values)
                .map(|it| format!("{} to {}", it.old, it.new))
                .collect()
        }
    }
}

/// The type of a field, or the request and the response of a method.
fn whole_type((pool, at): (&Pool, Option<ElementId>)) -> Option<String> {
    match at? {
        ElementId::Method(id, at) => {
            let method = &pool[id].methods[at as usize];
            let [request, response] = [method.request, method.response].map(|it| simple_name(&pool[it].name));
            Some(format!("({request}) returns ({response})"))
        }
        field => Some(pool.type_name(pool.file(field), pool.field(field)?)),
    }
}

/// A difference between two types that are not versions of each other. The edit is that of the field or method that uses them.
fn replaced(
    (difference, inner): (Difference, Cause),
    users: Change<'_>,
    omitted: Option<u32>,
) -> (Difference, Cause) {
    let element = users.at.new.map_or_else(String::new, |user| users.pools.new.full_name(user));
    let types = used_types(&users);
    let inside = difference.values.iter().map(|it| format!("{} to {}", it.old, it.new));
    let inside = inside.chain(difference.details).map(|it| format!("{}: {it}", difference.element));
    let others = omitted.map(|hash| format!("others: {hash:08x}"));
    let details = details(&users, &types).into_iter().chain(inside).chain(others).collect();
    let (values, is_undecided) = (Some(types.clone()), difference.is_undecided);
    let describe: Describe = Box::new(move |users, context| {
        if is_undecided {
            (not_compared::RULE.describe)(users, types.as_ref().map(String::as_str), context)
        } else {
            describe_replaced(users, &types, &inner, context)
        }
    });
    (Difference { element, edit: Edit::Type, values, details, ..difference }, Cause::new(users.at, describe))
}

/// The types of two fields, or those of two methods that differ. Simple names are enough if they differ.
fn used_types(users: &Change<'_>) -> OldNew<String> {
    let names = users.pools.zip(users.at).map(|(pool, user)| match user {
        Some(ElementId::Method(id, at)) => {
            let method = &pool[id].methods[at as usize];
            vec![&*pool[method.request].name, &*pool[method.response].name]
        }
        _ => user
            .and_then(|it| pool.target_name(pool.field(it).map_or(Target::Scalar, |it| it.target)))
            .into_iter()
            .collect(),
    });
    let changed: Vec<_> = names.old.iter().zip(&names.new).filter(|(was, is)| was != is).collect();
    match changed[..] {
        [(was, is)] if simple_name(was) == simple_name(is) => {
            OldNew { old: *was, new: *is }.map(str::to_owned)
        }
        [(was, is)] => OldNew { old: *was, new: *is }.map(|name| simple_name(name).to_owned()),
        _ => users.pools.zip(users.at).map(|user| whole_type(user).unwrap_or_default()),
    }
}

fn describe_replaced(
    users: &Change<'_>,
    types: &OldNew<String>,
    inner: &Cause,
    context: &mut Context<'_, '_>,
) -> Description {
    let OldNew { old, new } = types;
    let message = format!("{} changed from `{old}` to `{new}`", users.subject());
    let help = match users.at.new {
        Some(ElementId::Method(..)) => format!("keep `{old}`, and add a new method that uses `{new}`"),
        _ => users.add_field_instead("_v2", context),
    };
    let difference = (inner.describe)(&Change { at: inner.at, ..*users }, context).message;
    Description { difference: Some(difference), ..Description::new(message, help) }
}

/// Something that cannot be compared.
fn undecided(
    violation: &Violation,
    element: String,
    at: Site,
    describe: impl Fn(&str) -> Description + Send + Sync + 'static,
) -> (Difference, Cause) {
    let difference = Difference::new(&violation.rule.rule, element.clone());
    (difference, Cause::new(at, Box::new(move |_, _| describe(&element))))
}

/// The values in the broker's line (contract, section 3).
fn facts(violation: &Violation, direction: Direction) -> model::Facts {
    let path = Some(cut_utf16(&violation.path, MAX_PATH)).filter(|path| !path.is_empty());
    let place = model::Facts { path, field: violation.field, ..model::Facts::default() };
    match violation.facts.clone() {
        Facts::Change { writer, reader } => {
            model::Facts { writer: Some(writer), reader: Some(reader), ..place }
        }
        Facts::Unsupported { side, detail } => {
            let [writer, reader] =
                direction.writer_reader(OldNew { old: Role::Existing, new: Role::Proposed });
            let schema = Some(if side == Side::Writer { writer } else { reader });
            model::Facts {
                schema,
                side: Some(side),
                detail: Some(cut_utf16(&detail.to_string(), MAX_VALUE)),
                ..place
            }
        }
        Facts::Limit { work, limit } => model::Facts { work: Some(work), limit: Some(limit), ..place },
    }
}

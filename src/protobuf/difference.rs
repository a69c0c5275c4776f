//! Turns what walks and diffs find into differences, with what it takes to describe them later.

#![expect(
    clippy::disallowed_names,
    clippy::fn_params_excessive_bools,
    clippy::too_many_lines,
    reason = "old style, to be replaced"
)]

use std::sync::Arc;

use itertools::Itertools;

use super::change::{Change, Describe, Site};
use super::compare::Violation;
use super::example::ProtobufEvidence;
use super::rules::{
    DiffRule, Facts, Hit, MAX_VALUE, ReadRule, comparison_limit_exceeded, not_compared,
    unsupported_feature,
};
use super::schema::{ElementId, Message, Pool};
use crate::model::{
    self, Claim, Concern, Description, Direction, Levels, OldNew, Property, Role, Side,
};
use crate::wording::{cut_utf16, simple_name};

/// The files of both versions.
pub type Pools<'p> = OldNew<&'p Arc<Pool>>;

/// How much of a path the broker prints, in UTF-16 units.
const MAX_PATH: usize = 768;

/// Where a difference is, and how to show it.
pub struct Cause {
    /// The declarations.
    pub at: Site,
    /// Puts it into words.
    pub describe: Describe,
    /// What an example needs.
    pub evidence: Option<ProtobufEvidence>,
    /// Statements that correct it, if they are added to the new message or enum.
    pub fix: Box<[String]>,
}

impl Cause {
    fn new(at: Site, describe: Describe) -> Self {
        Self {
            at,
            describe,
            evidence: None,
            fix: Box::default(),
        }
    }
}

/// The difference of a rule about an edit.
pub fn of_hit(rule: &'static DiffRule, hit: Hit) -> Found {
    let Hit {
        element,
        edit,
        at,
        describe,
        values,
        details,
        fix,
    } = hit;
    let cause = Cause {
        fix: fix.into(),
        ..Cause::new(at, describe)
    };
    let mut claim = Claim::new(&rule.rule, element, changes(values, details), cause);
    claim.concern = edit.unwrap_or(Concern::Rule(rule.rule.id));
    claim
}

fn changes(values: Option<OldNew<String>>, details: Vec<String>) -> Vec<model::Change> {
    let first = values.map(|it| model::Change::new(Property::Content, it));
    let others = details
        .iter()
        .map(|it| model::Change::added(Property::Content, it));
    first.into_iter().chain(others).collect()
}

/// A claim, and where it is.
pub type Found = Claim<Cause>;

/// The difference of a rule about reading. `in_route` says whether it is about JSON that HTTP clients see.
pub fn of_violation(
    violation: &Violation,
    direction: Direction,
    pools: Pools<'_>,
    in_route: bool,
) -> Found {
    let messages = violation.messages.map(|pair| direction.old_new(pair));
    let around = messages.map_or_else(OldNew::default, |pair| {
        pair.map(|id| Some(ElementId::Message(id)))
    });
    let at = direction
        .old_new(violation.declarations)
        .zip(around)
        .map(|(own, around)| own.or(around));
    let change = Change {
        pools: pools.map(|pool| &**pool),
        at,
    };
    let path = &violation.path;
    let undecided = |element: &str, text: Description| {
        let cause = Cause::new(at, Box::new(move |_, _| text.clone()));
        Claim::new(&violation.rule.rule, element.to_owned(), Vec::new(), cause)
    };
    let mut claim = match &violation.facts {
        Facts::Change { writer, reader } => {
            let own = changed(
                violation.rule,
                change,
                direction.old_new([writer, reader]),
                in_route,
            );
            match violation.replaced.map(|users| Change {
                at: direction.old_new(users).into(),
                ..change
            }) {
                Some(users) => replaced(own, users, violation.omitted),
                None => own,
            }
        }
        Facts::Unsupported { detail, .. } => {
            // The path starts with the message in the version that uses the construct.
            let renamed =
                messages
                    .map(|it| change.pools.get(it))
                    .and_then(|OldNew { old, new }| {
                        let member = path.strip_prefix(&*old.name)?;
                        (member.is_empty() || member.starts_with('.'))
                            .then(|| format!("{}{member}", new.name))
                    });
            let element = renamed.as_ref().unwrap_or(path);
            undecided(element, unsupported_feature::describe(element, detail))
        }
        Facts::Limit { .. } => undecided(path, comparison_limit_exceeded::describe(path)),
    };
    let (impact, facts) = (violation.impact, facts(violation, direction));
    let evidence = ProtobufEvidence::new(violation, direction.writer_reader(pools));
    claim.direction = Some(direction);
    claim.impact = impact;
    claim.blames_existing = facts.schema == Some(Role::Existing);
    claim.rejection = Some(Box::new(facts));
    claim.site.evidence = evidence;
    claim
}

/// Two declarations that differ. `values` are in the broker's words.
fn changed(
    rule: &'static ReadRule,
    found: Change<'_>,
    values: OldNew<&String>,
    in_route: bool,
) -> Found {
    let change = Change {
        at: (rule.cause)(&found).map_or(found.at, |cause| cause.map(Some)),
        ..found
    };
    let values = (rule.values)(&change).unwrap_or_else(|| values.map(String::clone));
    let changes = changes(Some(values.clone()), details(&change, &values));
    let describe: Describe = Box::new(move |change, context| {
        let own = (rule.describe)(change, values.as_ref().map(String::as_str), context);
        let why = if in_route {
            ", and clients of an HTTP route use JSON"
        } else {
            ""
        };
        Description {
            message: own.message + why,
            ..own
        }
    });
    let mut claim = Claim::new(
        &rule.rule,
        change.element(),
        changes,
        Cause::new(change.at, describe),
    );
    claim.concern = (rule.edit)(&change).unwrap_or(Concern::Rule(rule.rule.id));
    if in_route {
        claim.levels = Levels::Route;
    }
    claim
}

/// What tells a change from others with the same values: the whole types of two fields or methods, or the old fields in a oneof.
fn details(change: &Change<'_>, values: &OldNew<String>) -> Vec<String> {
    use ElementId::{Field, Oneof};
    let Change { pools, at } = *change;
    let shared = |own: &Message, at: u32, other: &Message| {
        let numbers = own
            .numbers_in(&own.oneofs[at as usize])
            .filter(|it| other.field(*it).is_some());
        numbers.map(|it| format!("with field {it}")).collect()
    };
    match (at.old, at.new) {
        (Some(Field(other, ..)), Some(Oneof(id, at))) => {
            shared(&pools.new[id], at, &pools.old[other])
        }
        (Some(Oneof(id, at)), Some(Field(other, ..))) => {
            shared(&pools.old[id], at, &pools.new[other])
        }
        _ => {
            let types = pools
                .zip(change.map().map_or(at, Site::from))
                .map(whole_type)
                .both();
            types
                .iter()
                .filter(|it| it.old != it.new && *it != values)
                .map(from_to)
                .collect()
        }
    }
}

fn from_to(OldNew { old, new }: &OldNew<String>) -> String {
    format!("{old} to {new}")
}

/// The type of a field, or the request and the response of a method.
fn whole_type((pool, at): (&Pool, Option<ElementId>)) -> Option<String> {
    let Some(method) = pool.method(at?) else {
        return Some(pool.type_name(pool.file(at?), pool.field(at?)?));
    };
    let [request, response] =
        [method.request, method.response].map(|it| simple_name(&pool[it].name));
    Some(format!("({request}) returns ({response})"))
}

/// A difference between two types that are not versions of each other. The edit is that of the field or method that uses them.
fn replaced(difference: Found, users: Change<'_>, omitted: Option<u32>) -> Found {
    let element = users
        .at
        .new
        .map_or_else(String::new, |user| users.pools.new.full_name(user));
    let types = used_types(&users);
    let inner = difference.site;
    let inside = difference
        .changes
        .iter()
        .map(|it| format!("{}: {it}", difference.element));
    let others = omitted.map(|hash| format!("others: {hash:08x}"));
    let details = details(&users, &types)
        .into_iter()
        .chain(inside)
        .chain(others)
        .collect();
    let (values, is_undecided) = (Some(types.clone()), difference.is_undecided);
    let describe: Describe = Box::new(move |users, context| {
        let OldNew { old, new } = &types;
        if is_undecided {
            return (not_compared::RULE.describe)(users, OldNew { old, new }, context);
        }
        let message = format!("{} changed from `{old}` to `{new}`", users.subject());
        let help = match users.at.new {
            Some(ElementId::Method(..)) => {
                format!("keep `{old}`, and add a new method that uses `{new}`")
            }
            _ => users.add_field_instead("_v2", context),
        };
        let difference = (inner.describe)(
            &Change {
                at: inner.at,
                ..*users
            },
            context,
        )
        .message;
        Description {
            difference: Some(difference),
            ..Description::new(message, help)
        }
    });
    Claim {
        element,
        concern: Concern::Property(Property::Type),
        changes: changes(values, details),
        site: Cause::new(users.at, describe),
        ..difference
    }
}

/// The types of two fields, or those of two methods that differ. Simple names are enough if they differ.
fn used_types(users: &Change<'_>) -> OldNew<String> {
    let names =
        users
            .pools
            .zip(users.at)
            .map(|(pool, user)| match user.and_then(|it| pool.method(it)) {
                Some(method) => vec![&*pool[method.request].name, &*pool[method.response].name],
                None => {
                    Vec::from_iter(user.and_then(|it| pool.target_name(pool.field(it)?.target)))
                }
            });
    match names
        .old
        .into_iter()
        .zip(names.new)
        .filter(|(old, new)| old != new)
        .exactly_one()
    {
        Ok((old, new)) if simple_name(old) == simple_name(new) => {
            OldNew { old, new }.map(str::to_owned)
        }
        Ok((old, new)) => OldNew { old, new }.map(|name| simple_name(name).to_owned()),
        Err(_) => users
            .pools
            .zip(users.at)
            .map(|user| whole_type(user).unwrap_or_default()),
    }
}

/// The values in the broker's line (contract, section 3).
fn facts(violation: &Violation, direction: Direction) -> model::BrokerFacts {
    let path = Some(cut_utf16(&violation.path, MAX_PATH)).filter(|path| !path.is_empty());
    let place = model::BrokerFacts {
        path,
        field: violation.field,
        ..model::BrokerFacts::default()
    };
    match violation.facts.clone() {
        Facts::Change { writer, reader } => model::BrokerFacts {
            writer: Some(writer),
            reader: Some(reader),
            ..place
        },
        Facts::Unsupported { side, detail } => {
            let is_existing = (side == Side::Writer) == (direction == Direction::Backward);
            let schema = Some(if is_existing {
                Role::Existing
            } else {
                Role::Proposed
            });
            let detail = Some(cut_utf16(&detail.to_string(), MAX_VALUE));
            model::BrokerFacts {
                schema,
                side: Some(side),
                detail,
                ..place
            }
        }
        Facts::Limit { work, limit } => model::BrokerFacts {
            work: Some(work),
            limit: Some(limit),
            ..place
        },
    }
}

//! Describes a violation as a change from the existing to the proposed schema, with the full name of what changed.

use super::Direction;
use crate::compare::Violation;
use crate::rules::{Change, Facts, NewField, fields, next_number};
use crate::schema::{ElementId, Message, MessageId, Pool, Target, simple_name};

/// Returns the full name of the changed declaration, and the change. If the proposed schema still has the declaration, the name
/// is taken from there. Keys and values of maps have the name of the map field. `pools` are the existing and the proposed one.
pub(super) fn describe(violation: &Violation, direction: Direction, pools: [&Pool; 2]) -> (String, Change) {
    let [existing, proposed] = match &violation.facts {
        Facts::Change { writer, reader } => direction.existing_first([writer.clone(), reader.clone()]),
        Facts::Unsupported { detail, .. } => [String::new(), detail.to_string()],
        Facts::Limit { work, limit } => [limit.to_string(), work.to_string()],
    };
    let mut change = Change {
        element: violation.path.clone(),
        declarations: direction.existing_first(violation.declarations),
        existing,
        proposed,
        number: violation.field,
        ..Change::default()
    };
    let is_in = |side: usize, syntax: &str| {
        change.declarations[side].is_some_and(|it| *pools[side][pools[side].file(it)].dialect == *syntax)
    };
    change.became_proto3 = is_in(0, "proto2") && is_in(1, "proto3");
    let messages = violation.messages.map(|messages| direction.existing_first(messages));
    let mut element = match (&violation.facts, messages) {
        (Facts::Change { .. }, Some(messages)) => describe_member(&mut change, pools, messages),
        (Facts::Change { .. }, None) => match change.declarations {
            [Some(old @ (ElementId::Service(_) | ElementId::Method(..))), _] => pools[0].full_name(old),
            [_, new] => describe_enum(&mut change, pools)
                .unwrap_or_else(|| new.map_or_else(String::new, |root| pools[1].full_name(root))),
        },
        (_, Some([old, new])) => {
            // The path starts with the message in the schema that uses the construct.
            let (was, is) = (&*pools[0][old].name, &*pools[1][new].name);
            let rest = [was, is].into_iter().find_map(|name| violation.path.strip_prefix(name));
            rest.map_or_else(|| violation.path.clone(), |rest| format!("{is}{rest}"))
        }
        (_, None) => violation.path.clone(),
    };
    if let Some(clearer) = (violation.rule.clarify)(&change, pools) {
        element.clone_from(&clearer.element);
        change = clearer;
    }
    if let Some([old, new]) = messages {
        let [was, is] = change.declarations;
        change.declarations = [was.or(Some(ElementId::Message(old))), is.or(Some(ElementId::Message(new)))];
    }
    if let Some(users) = violation.replaced {
        let users = direction.existing_first(users);
        change = Change { declarations: users.map(Some), ..describe_use(violation, change, pools, users) };
        element.clone_from(&change.element);
    }
    (element, change)
}

/// Describes a change to a field, a oneof, an enum or an enum value. `messages` are the ones around it. Returns the full name.
fn describe_member(change: &mut Change, pools: [&Pool; 2], [old, new]: [MessageId; 2]) -> String {
    if let Some(name) = describe_enum(change, pools) {
        return name;
    }
    let [was, is] = change.declarations;
    let names = [member_name(pools[0], was), member_name(pools[1], is)];
    let member = match was {
        Some(ElementId::Oneof(..)) => names[0],
        _ => names[1].or(names[0]),
    };
    let join = |owner: &str| member.map_or_else(|| owner.to_owned(), |member| format!("{owner}.{member}"));
    if let Some([was, is]) = fields(pools, change.declarations)
        && was.name != is.name
    {
        change.old_name = Some(was.name.to_string());
    }
    let map = pools[1].field_of_entry(new);
    change.new_field = new_field(pools, old, map.or(is));
    let map = map.map(|map| pools[1].full_name(map));
    change.element = join(map.as_deref().unwrap_or(&pools[1][new].name));
    map.unwrap_or_else(|| change.element.clone())
}

/// Describes a change to an enum or one of its values. Returns the full name, or `None` for other changes.
fn describe_enum(change: &mut Change, pools: [&Pool; 2]) -> Option<String> {
    let [was, is] = change.declarations;
    let Some(ElementId::Enum(id) | ElementId::EnumValue(id, _)) = is else { return None };
    let owner = &pools[1][id].name;
    let member = member_name(pools[1], is).or_else(|| member_name(pools[0], was));
    change.element = member.map_or_else(|| owner.to_string(), |member| format!("{owner}.{member}"));
    Some(change.element.clone())
}

/// Describes a field or method that now uses a different type. `inner` is the worst difference between the types.
fn describe_use(violation: &Violation, inner: Change, pools: [&Pool; 2], users: [ElementId; 2]) -> Change {
    let mut pairs = pairs_of(pools, users).into_iter();
    // The path of a difference between requests or responses starts with the reader's type.
    let has_path = |name: &str| violation.path.strip_prefix(name).is_some_and(|rest| rest.starts_with('.'));
    let with_path = pairs.clone().find(|(was, is)| has_path(was) || has_path(is));
    let Some((was, is)) = with_path.or_else(|| pairs.next()) else { return inner };
    let rest = inner.element.strip_prefix(is).and_then(|rest| rest.strip_prefix('.'));
    let element = rest.unwrap_or(&inner.element).to_owned();
    let names = [pools[0].full_name(users[0]), pools[1].full_name(users[1])];
    let map = match users[1] {
        ElementId::Field(message, ..) => pools[1].field_of_entry(message),
        _ => None,
    };
    let old_name = simple_name(&names[0]);
    // Types with the same simple name need their full names.
    let shown = |name| if simple_name(was) == simple_name(is) { name } else { simple_name(name) }.to_owned();
    let changed = pairs_of(pools, users).len();
    let signature = |pool: &Pool, user: ElementId| {
        let types: Vec<&str> = used_types(pool, user).into_iter().map(simple_name).collect();
        format!("({}) returns ({})", types[0], types[1])
    };
    // An accepted break names both types of a method.
    let [existing, proposed] = if changed > 1 {
        [signature(pools[0], users[0]), signature(pools[1], users[1])]
    } else {
        [shown(was), shown(is)]
    };
    let is_missing = |side: usize| matches!(inner.declarations[side], Some(ElementId::Message(id)) if pools[side].is_incomplete(id));
    let has_unknown_type = is_missing(0) || is_missing(1);
    let difference = if has_unknown_type {
        "only the names can be compared, because a type cannot be found".to_owned()
    } else {
        (violation.rule.message)(&Change { element, ..inner })
    };
    Change {
        existing,
        proposed,
        old_name: (old_name != simple_name(&names[1])).then(|| old_name.to_owned()),
        difference: Some(difference),
        part: match [0, 1].map(|side| used_types(pools[side], users[side])).each_ref().map(Vec::as_slice) {
            [[was, _], [is, _]] if changed == 1 => Some(if was == is { "response" } else { "request" }),
            _ => None,
        },
        has_unknown_type,
        new_field: match users[0] {
            ElementId::Field(message, ..) => new_field(pools, message, map.or(Some(users[1]))),
            _ => None,
        },
        element: names[1].clone(),
        ..Change::default()
    }
}

/// The pairs of different types that a field or method uses.
fn pairs_of(pools: [&Pool; 2], users: [ElementId; 2]) -> Vec<(&str, &str)> {
    let pairs = used_types(pools[0], users[0]).into_iter().zip(used_types(pools[1], users[1]));
    pairs.filter(|(was, is)| was != is).collect()
}

/// The names of the types that a field or method uses.
fn used_types(pool: &Pool, user: ElementId) -> Vec<&str> {
    match user {
        ElementId::Field(id, at, _) => match pool[id].fields[at as usize].target {
            Target::Message(id) => vec![&*pool[id].name],
            Target::Enum(id) => vec![&*pool[id].name],
            Target::Scalar => Vec::new(),
        },
        ElementId::Method(id, at) => {
            let method = &pool[id].methods[at as usize];
            [method.request, method.response].iter().map(|id| &*pool[*id].name).collect()
        }
        _ => Vec::new(),
    }
}

/// The simple name of a field, a oneof or an enum value.
fn member_name(pool: &Pool, element: Option<ElementId>) -> Option<&str> {
    match element? {
        ElementId::Field(id, at, _) => Some(&pool[id].fields[at as usize].name),
        ElementId::Oneof(id, at) => Some(&pool[id].oneofs[at as usize].name),
        ElementId::EnumValue(id, at) => Some(&pool[id].values[at as usize].name),
        _ => None,
    }
}

/// Suggests a new field: it has the type of a proposed field, and a number that neither version of the message uses.
fn new_field([existing, proposed]: [&Pool; 2], old: MessageId, field: Option<ElementId>) -> Option<NewField> {
    let Some(ElementId::Field(new, at, _)) = field else { return None };
    let old = existing[old].parent.filter(|_| existing[old].map_entry).unwrap_or(old);
    let (was, is) = (&existing[old], &proposed[new]);
    // Extension ranges may contain the next number.
    if is.extensible {
        return None;
    }
    let highest = |it: &Message| it.fields.last().map(|field| field.number).max(it.reserved.highest());
    let number = next_number(highest(was).max(highest(is))?)?;
    let field = &is.fields[at as usize];
    let is_optional = *proposed[is.file].dialect == *"proto2" && !field.map && field.oneof.is_none();
    let label = match field.repeated && !field.map {
        true => "repeated ",
        false if is_optional => "optional ",
        false => "",
    };
    let declared = format!("{label}{}", proposed.type_name(is.file, field));
    Some(NewField { name: field.name.to_string(), declared, old_message: was.name.to_string(), number })
}

//! Notes about fields and methods whose new type lacks fields or values of the old one.

use foldhash::{HashMap, HashSet};

use super::{Note, TYPE_REPLACED};
use crate::compare::{Matches, Start};
use crate::rules::json_form_changed;
use crate::schema::element::Aspect;
use crate::schema::{ElementId, Enum, Field, Message, Pool, Target, simple_name};
use crate::source::FileSet;
use crate::wording;

pub(super) fn notes(old: &Pool, proposed: &FileSet, unmatched: &[(ElementId, [Target; 2])]) -> Vec<Note> {
    let new = &**proposed.pool();
    // Many fields may use the same large messages.
    let mut known: HashMap<[Target; 2], Option<String>> = HashMap::default();
    let note = |(user, pair): (ElementId, [Target; 2])| {
        let change = known.entry(pair).or_insert_with(|| describe([old, new], pair)).as_ref()?;
        let element = new.full_name(user);
        let message = format!("`{element}` changed {change}");
        let help = "keep the old type while other programs rely on it; if the type and its fields were only renamed, binary data is not affected".to_owned();
        Some(Note { location: proposed.locate(user), ..Note::new(TYPE_REPLACED, element, message, help) })
    };
    unmatched.iter().copied().filter_map(note).collect()
}

/// The pairs in which the old type no longer exists, and the new one did not exist before. Each type is in one pair at most.
pub(super) fn renamed(unmatched: &[(ElementId, [Target; 2])], pools: [&Pool; 2]) -> Vec<[Target; 2]> {
    if unmatched.is_empty() {
        return Vec::new();
    }
    let [mut old_names, mut new_names] = pools.map(|pool| {
        pool.messages
            .iter()
            .map(|it| &*it.name)
            .chain(pool.enums.iter().map(|it| &*it.name))
            .collect::<HashSet<_>>()
    });
    let is_renamed = |pair: &[Target; 2]| match *pair {
        [Target::Message(was), Target::Message(is)] => {
            new_names.insert(&pools[0][was].name) && old_names.insert(&pools[1][is].name)
        }
        [Target::Enum(was), Target::Enum(is)] => {
            new_names.insert(&pools[0][was].name) && old_names.insert(&pools[1][is].name)
        }
        _ => false,
    };
    unmatched.iter().map(|(_, pair)| *pair).filter(is_renamed).collect()
}

/// Describes the change from one type to another, unless the new type has everything that the old one had.
fn describe([old, new]: [&Pool; 2], pair: [Target; 2]) -> Option<String> {
    let (was, is, lacking, has_other_form) = match pair {
        [Target::Message(was), Target::Message(is)] if !new.is_incomplete(is) => {
            let has_other_form =
                !old.is_incomplete(was) && json_form_changed::check(&old[was], &new[is]).is_some();
            (&old[was].name, &new[is].name, lacking_fields(&old[was], &new[is]), has_other_form)
        }
        [Target::Enum(was), Target::Enum(is)] => {
            (&old[was].name, &new[is].name, lacking_values(&old[was], &new[is]), false)
        }
        _ => return None,
    };
    let difference = if lacking.is_empty() {
        has_other_form.then(|| "may have a different meaning".to_owned())?
    } else {
        format!("lacks {lacking}")
    };
    (was != is).then(|| format!("from `{was}` to `{is}`, which {difference}"))
}

/// The proposed fields and methods whose type is not matched with the old one, and both types.
pub(super) fn unmatched_types([old, new]: [&Pool; 2], matches: &Matches) -> Vec<(ElementId, [Target; 2])> {
    let mut predecessors = vec![None; new.messages.len()];
    for Start { pair, .. } in matches.starts.iter().filter(|start| start.replaced.is_none()) {
        predecessors[pair[1].0 as usize] = Some(pair[0]);
    }
    let enums: HashSet<_> = matches.enums.iter().collect();
    let is_matched = |pair: [Target; 2]| match pair {
        [Target::Message(was), Target::Message(is)] => predecessors[is.0 as usize] == Some(was),
        [Target::Enum(was), Target::Enum(is)] => enums.contains(&[was, is]),
        _ => true,
    };
    let mut out = Vec::new();
    for Start { pair, replaced } in &matches.starts {
        if let Some([_, method]) = replaced {
            out.push((*method, pair.map(Target::Message)));
            continue;
        }
        for (at, field) in (0..).zip(&new[pair[1]].fields) {
            if let Some(is) = type_of(new, field)
                && let Some(was) = old[pair[0]].field(field.number).and_then(|field| type_of(old, field))
                && !is_matched([was, is])
            {
                out.push((ElementId::Field(pair[1], at, Aspect::Type), [was, is]));
            }
        }
    }
    // The request and the response may be the same.
    out.dedup();
    out
}

/// The message or enum that a field uses. For a map, that of its values.
fn type_of(pool: &Pool, field: &Field) -> Option<Target> {
    match field.target {
        Target::Scalar => None,
        Target::Message(entry) if field.map => Some(pool[entry].field(2)?.target),
        target => Some(target),
    }
}

fn lacking_values(was: &Enum, is: &Enum) -> String {
    let values: HashSet<_> = is.values.iter().map(|it| (it.number, without_prefix(&it.name, is))).collect();
    let lacking = was.values.iter().filter(|it| {
        is.value_named(&it.name).is_none()
            && !is.reserved.has_number(it.number)
            && !values.contains(&(it.number, without_prefix(&it.name, was)))
    });
    first_names(lacking.map(|value| &*value.name))
}

/// The name of a value without that of its enum: `PAID` for `ORDER_STATUS_PAID` in `OrderStatus`.
fn without_prefix<'v>(value: &'v str, enumeration: &Enum) -> &'v str {
    let strip = |rest: &'v str, letter: char| {
        rest.trim_start_matches('_').strip_prefix(|first: char| first.eq_ignore_ascii_case(&letter))
    };
    let mut letters = simple_name(&enumeration.name).chars().filter(|letter| *letter != '_');
    letters.try_fold(value, strip).and_then(|rest| rest.strip_prefix('_')).unwrap_or(value)
}

fn lacking_fields(was: &Message, is: &Message) -> String {
    let is_kept = |field: &Field| {
        is.reserved.has_number(field.number) || is.field(field.number).is_some_and(|it| it.name == field.name)
    };
    first_names(was.fields.iter().filter(|field| !is_kept(field)).map(|field| &*field.name))
}

/// Does not count the other names: a large type may be replaced by many small ones.
fn first_names<'n>(mut names: impl Iterator<Item = &'n str>) -> String {
    let list = wording::list(names.by_ref().take(8));
    if names.next().is_some() { list + ", among others" } else { list }
}

//! Finds the fields and symbols that only one version has, and the defaults that common libraries cannot use.
//!
//! In each pair, the writer comes first and the reader second.

use std::collections::{BTreeMap, HashSet};

use super::problem::{Kind, MAX_PROBLEMS, Member, Problem};
use crate::avro::defaults::{Defaults, Rule};
use crate::avro::schema::{self, AvroSchema, Field, Type};
use crate::model::{Direction, OldNew};

/// The problems in pairs of records and enums. A field that was `found` to be renamed is neither added nor removed.
pub(super) fn problems(
    schemas: [&AvroSchema; 2],
    pairs: &[[&Type; 2]],
    found: &[Problem],
    direction: Direction,
) -> Vec<Problem> {
    let renamed = found.iter().filter(|it| it.kind == Kind::RenamedField);
    let places = |side: usize| {
        renamed
            .clone()
            .map(|it| direction.writer_reader(it.offsets)[side])
            .collect()
    };
    let (renamed, unusable): ([HashSet<_>; 2], _) =
        ([0, 1].map(places), schemas.map(unusable_defaults));
    let mut out = Vec::new();
    // How many fields and symbols only the writer has, and only the reader. Harmless ones must not crowd out the others.
    let mut counts = [0; 2];
    for (types, side) in pairs.iter().flat_map(|types| [(types, 0), (types, 1)]) {
        let owner = direction
            .old_new(*types)
            .new
            .full_name()
            .unwrap_or_default();
        let others: HashSet<&str> = members(types[1 - side]).map(|(name, ..)| name).collect();
        for (name, member, at) in members(types[side]).filter(|(name, ..)| !others.contains(name)) {
            let (mut values, mut places) = (["absent"; 2], types.map(|it| it.at));
            (values[side], places[side]) = ("present", at);
            let is_needed = side == 1 && unusable[1].contains_key(&(types[1].full_name(), name));
            let kind = match direction.old_new([0, 1]).new == side {
                _ if is_needed && out.len() < 3 * MAX_PROBLEMS => Kind::UnusableDefault,
                _ if counts[side] >= MAX_PROBLEMS || renamed[side].contains(&Some(at)) => continue,
                true => Kind::Added(member),
                false => Kind::Removed(member),
            };
            counts[side] += usize::from(!is_needed);
            out.push(kind.at(format!("{owner}.{name}"), values, places, direction));
        }
    }
    let OldNew { old, new } = direction.old_new(unusable);
    let simple = |(record, field): &Key<'_>| {
        format!(
            "{}.{field}",
            schema::split_name(record.unwrap_or_default()).1
        )
    };
    let known: HashSet<_> = old.keys().map(simple).collect();
    let new = new
        .into_iter()
        .filter(|(key, _)| !known.contains(&simple(key)));
    for ((record, name), at) in new.take(MAX_PROBLEMS) {
        let element = format!("{}.{name}", record.unwrap_or_default());
        let problem = Kind::UnneededDefault.at(element, [""; 2], [0; 2], direction);
        out.push(Problem {
            offsets: OldNew {
                old: None,
                new: Some(at),
            },
            ..problem
        });
    }
    out
}

/// The name and the position of each field or symbol.
fn members(owner: &Type) -> impl Iterator<Item = (&str, Member, usize)> {
    let fields = owner
        .kind
        .fields()
        .iter()
        .map(|field| (&*field.name, Member::Field, field.at));
    fields.chain(
        owner
            .kind
            .symbols()
            .iter()
            .map(|symbol| (&**symbol, Member::Symbol, owner.at)),
    )
}

/// The full name of a record, and the name of its field.
type Key<'s> = (Option<&'s str>, &'s str);

/// The positions of the defaults that do not fit their type, or the first member of their union.
fn unusable_defaults(schema: &AvroSchema) -> BTreeMap<Key<'_>, usize> {
    let mut defaults = Defaults::new(schema, Rule::Portable);
    let fields = schema
        .types
        .iter()
        .flat_map(|it| it.kind.fields().iter().map(move |field| (it, field)));
    let unusable = fields.filter_map(
        |(
            record,
            Field {
                name,
                default,
                target,
                ..
            },
        )| {
            let default = default
                .as_ref()
                .filter(|default| !defaults.check(default, *target))?;
            Some(((record.full_name(), &**name), default.at))
        },
    );
    unusable.collect()
}

//! Finds the fields that moved between a type and one that it contains, for all languages.
//!
//! If `Job.stage` becomes `Job.status.stage`, the diff only has a removal and an addition, and each is harmless. But
//! old programs keep using the first field and new ones the second, so the value is lost in both directions.
//!
//! Only neighboring versions are searched. Adding the new field in one version and removing the old one in a later one
//! is the safe way to move it.

use std::hash::Hash;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::model::{Description, OldNew};

/// How many fields can lie between the two types. The deeper the search, the likelier is an unrelated namesake.
const MAX_DEPTH: usize = 3;

/// The maximum number of types to search at each depth.
const MAX_TYPES: usize = 500;

/// A field `F` of a type `T` that only one version has.
pub struct LoneField<F, T> {
    pub member: F,
    /// The name and the type, which a moved field keeps.
    pub signature: [String; 2],
    pub owner: T,
    /// The owner in the other version, unless it was added or removed as a whole.
    pub counterpart: Option<T>,
}

/// Pairs each removed field that moved with the added one. `children` returns the types of a type's fields.
pub fn find<'f, F, T: Copy + Eq + Hash>(
    fields: &'f OldNew<Vec<LoneField<F, T>>>,
    children: &OldNew<impl Fn(T) -> Vec<T>>,
) -> Vec<OldNew<&'f LoneField<F, T>>> {
    let inward = namesakes_inside(&fields.old, &fields.new, &children.new);
    let outward = namesakes_inside(&fields.new, &fields.old, &children.old);
    let moves = inward.map(OldNew::from);
    moves
        .chain(outward.map(|pair| OldNew::from(pair).swapped()))
        .unique_by(|pair| (pair.old.owner, &pair.old.signature))
        .collect()
}

/// Pairs each of the `outer` fields with its namesakes among the `inner` ones, which are from the other version.
fn namesakes_inside<'f, F, T: Copy + Eq + Hash>(
    outer: &'f [LoneField<F, T>],
    inner: &'f [LoneField<F, T>],
    children: &impl Fn(T) -> Vec<T>,
) -> impl Iterator<Item = [&'f LoneField<F, T>; 2]> {
    let mut by_signature: HashMap<_, HashMap<T, _>> = HashMap::default();
    for field in inner {
        let by_owner = by_signature.entry(&field.signature).or_default();
        by_owner.insert(field.owner, field);
    }
    // Many parents can share one type with thousands of fields.
    let mut known: HashMap<T, Vec<T>> = HashMap::default();
    let mut children = move |id| {
        let list = || children(id).into_iter().unique().take(MAX_TYPES).collect();
        known.entry(id).or_insert_with(list).clone()
    };
    outer.iter().flat_map(move |field| {
        let (Some(parent), Some(by_owner)) =
            (field.counterpart, by_signature.get(&field.signature))
        else {
            return Vec::new();
        };
        let owners = types_inside(parent, &mut children).into_iter();
        owners
            .filter_map(|owner| Some([field, *by_owner.get(&owner)?]))
            .collect()
    })
}

/// Returns the other types that `parent` contains, nearest first.
fn types_inside<T: Copy + Eq + Hash>(parent: T, mut children: impl FnMut(T) -> Vec<T>) -> Vec<T> {
    let mut seen = HashSet::from_iter([parent]);
    let mut inside = Vec::new();
    let mut level = vec![parent];
    for _ in 0..MAX_DEPTH {
        let next = level.into_iter().flat_map(&mut children).take(MAX_TYPES);
        level = next.filter(|child| seen.insert(*child)).collect();
        inside.extend(&level);
    }
    inside
}

/// Describes a move between the fields with the full names `old` and `new`.
pub fn describe(old: &str, new: &str) -> Description {
    Description::new(
        format!("field `{old}` moved to `{new}`, so its value is lost"),
        "keep the old field, and have writers set both until all readers use the new one",
    )
    .or("if the two fields are unrelated, accept the change")
    .in_changelog(format!("moved to `{new}`"))
}

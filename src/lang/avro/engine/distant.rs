//! Selects the distant types that a schema can be parsed without.
//!
//! A schema contains all types that it uses. If each of 400 changed records uses the one before it, parsing each with all
//! of them takes quadratic time and memory, only to find the same changes again. So a type is *left out* if it is many
//! files away and gets a comparison of its own. It then stays an unresolved name in both versions of its user.

use std::cell::OnceCell;
use std::collections::{BTreeSet, VecDeque};
use std::path::Path;

use foldhash::{HashMap, HashSet};

use crate::lang::avro::AvroOutline;
use crate::lang::avro::compare::changed_types::{
    AvroDefinition, TypeChanges, VersionedType, is_independent,
};

/// The number of files that a schema follows in a row. Examples need the types near a change, and few real schemas are
/// this deep.
const MAX_DISTANCE: usize = 8;

/// The types of one plan that its schemas may leave out.
#[derive(Default)]
pub(super) struct DistantTypes<'a> {
    /// `None` if all schemas must be whole.
    changes: Option<&'a TypeChanges<'a>>,
    /// The types that the plan compares or validates on their own.
    separate: OnceCell<HashSet<&'a str>>,
}

impl<'a> DistantTypes<'a> {
    pub(super) fn new(changes: &'a TypeChanges<'a>) -> Self {
        Self {
            changes: Some(changes),
            separate: OnceCell::new(),
        }
    }

    /// Returns the sorted names that all `versions` of a type can leave out.
    pub(super) fn of(&self, versions: &[&VersionedType<'_>]) -> Vec<String> {
        let Some(changes) = self.changes else {
            return Vec::new();
        };
        let distant = versions
            .iter()
            .map(|version| version.definition.map(first_distant).unwrap_or_default());
        let in_all = distant.reduce(|one, other| &one & &other);

        let mut names = in_all.unwrap_or_default();
        names.retain(|name| {
            self.separate
                .get_or_init(|| separate(changes))
                .contains(name)
        });
        names.into_iter().map(str::to_owned).collect()
    }
}

fn separate<'a>(changes: &TypeChanges<'a>) -> HashSet<&'a str> {
    let kept = changes
        .paired
        .iter()
        .filter(|pair| is_independent(pair) && pair.old.name == pair.new.name);
    let added = changes
        .added
        .iter()
        .filter(|added| !added.to_source_file().is_test_or_third_party());
    let types = kept.map(|pair| pair.new).chain(added.copied());
    types.filter_map(|avro_type| avro_type.name).collect()
}

/// Returns the types that are just beyond [`MAX_DISTANCE`] from a plain schema. IDL imports whole files, so it has none.
///
/// Whether a default is valid depends on its type at any depth, so none of that is distant. Neither is a type with copies,
/// since each user may resolve it to another one.
fn first_distant(start: AvroDefinition<'_>) -> BTreeSet<&str> {
    const UNLIMITED: usize = usize::MAX;
    let index = start.index;

    let mut steps_left: HashMap<&Path, usize> = HashMap::from_iter([(start.file, MAX_DISTANCE)]);
    let mut pending = VecDeque::from([start.file]);
    let mut distant = Vec::new();
    while let Some(file) = pending.pop_front() {
        let outline = index.outline(file);
        if outline.form.is_collection() {
            return BTreeSet::new();
        }
        let in_defaults = used_by_defaults(outline);

        for name in &outline.names.missing {
            let Some(used) = index.nearest(name, start.file) else {
                continue;
            };
            let left = match steps_left[file] {
                _ if in_defaults.contains(name) => UNLIMITED,
                UNLIMITED => UNLIMITED,
                0 if index.defining(name).len() == 1 => {
                    distant.push((name.as_str(), used));
                    continue;
                }
                left => left.saturating_sub(1),
            };
            if steps_left.get(used).is_none_or(|&known| known < left) {
                steps_left.insert(used, left);
                pending.push_back(used);
            }
        }
    }
    distant.retain(|(_, file)| !steps_left.contains_key(file));
    distant.into_iter().map(|(name, _)| name).collect()
}

/// Returns the types that the defaults of a file depend on, directly or through its inner types.
fn used_by_defaults(outline: &AvroOutline) -> HashSet<&String> {
    let shapes = outline.types.values();
    let mut pending: Vec<_> = shapes.flat_map(|shape| &shape.used_by_defaults).collect();
    let mut used = HashSet::default();
    while let Some(name) = pending.pop() {
        if used.insert(name)
            && let Some(inner) = outline.types.get(name)
        {
            pending.extend(&inner.uses);
        }
    }
    used
}

//! Selects the deeply nested types that a schema can be parsed without.
//!
//! A schema contains all types that it uses. If each of 400 records uses the one before it and gains a field, parsing each
//! with all of them takes quadratic time and memory. So a type is *left out* if it is many files away and gets a comparison of
//! its own. It then stays an unresolved name in both versions of its user.
//!
//! A switch to another type, a reused name and the example of a break all need whole types. So this only applies to a new
//! schema, and to one that gains or loses [optional fields](optional_fields).

use std::cell::OnceCell;
use std::collections::{BTreeSet, VecDeque};
use std::path::Path;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::optional_fields;
use crate::lang::avro::compare::changed_types::{
    AvroDefinition, TypeChanges, VersionedType, VersionedTypePair, is_independent,
};
use crate::lang::avro::compiler::AvroSchema;
use crate::lang::avro::load::AvroFiles;
use crate::lang::avro::readability::leads_to_cycle;
use crate::lang::avro::{AvroOutline, AvroShape};
use crate::model::OldNew;

/// The number of files that a schema follows in a row. Few real schemas are this deep.
const MAX_DEPTH: usize = 8;

/// The types of one plan that its schemas may leave out.
pub(super) struct DeepTypes<'a> {
    changes: &'a TypeChanges<'a>,
    /// `None` for a version whose schemas must be whole.
    files: OldNew<Option<&'a AvroFiles>>,
    /// The types that the plan compares or validates on their own.
    separate: OnceCell<HashSet<&'a str>>,
}

impl<'a> DeepTypes<'a> {
    pub(super) fn new(changes: &'a TypeChanges<'a>, files: OldNew<Option<&'a AvroFiles>>) -> Self {
        Self {
            changes,
            files,
            separate: OnceCell::new(),
        }
    }

    /// Returns the sorted names that both versions of a type can leave out, or `None` if they must be whole.
    pub(super) fn of_changed(&self, types: VersionedTypePair<'_>) -> Option<Vec<String>> {
        let OldNew { old, new } = types
            .map(|version| version.definition.map(first_too_deep))
            .both()?;
        let names = self.only_separate(&old & &new)?;

        let sides = self.files.zip(types);
        let schemas = sides
            .map(|(files, version)| parse_without(files?, version, &names))
            .both()?;
        // A removed and an added field can be a rename, which has an example.
        let OldNew { old, new } = optional_fields::between(schemas.as_ref().map(Arc::as_ref))?;
        (old.is_empty() || new.is_empty()).then_some(names)
    }

    /// Like [`Self::of_changed`], for a type without an old version.
    pub(super) fn of_added(&self, added: &VersionedType<'_>) -> Option<Vec<String>> {
        let names = self.only_separate(first_too_deep(added.definition?))?;
        parse_without(self.files.new?, added, &names)?;
        Some(names)
    }

    fn only_separate(&self, mut names: BTreeSet<&str>) -> Option<Vec<String>> {
        let separate = || self.separate.get_or_init(|| self.find_separate());
        names.retain(|name| separate().contains(name));
        (!names.is_empty()).then(|| names.into_iter().map(str::to_owned).collect())
    }

    fn find_separate(&self) -> HashSet<&'a str> {
        let mut versions = self.files.old.into_iter().chain(self.files.new);
        if !versions.all(is_valid_in_parts) {
            return HashSet::default();
        }
        let kept = self
            .changes
            .paired
            .iter()
            .filter(|pair| is_independent(pair) && pair.old.name == pair.new.name);
        let added = self
            .changes
            .added
            .iter()
            .filter(|added| !added.to_source_file().is_test_or_third_party());
        let types = kept.map(|pair| pair.new).chain(added.copied());
        types.filter_map(|avro_type| avro_type.name).collect()
    }
}

/// Returns `None` if the schema has errors, or is in a confidential file, which needs all of its types.
fn parse_without(
    files: &AvroFiles,
    avro_type: &VersionedType<'_>,
    names: &[String],
) -> Option<Arc<AvroSchema>> {
    let document = files.parse_without(avro_type.definition?.file, avro_type.name, names);
    document.ok()?.schema().ok().cloned()
}

/// Whether a schema of `files` is valid if its parts are. That is not certain if a name has two definitions, if a type is
/// recursive, or if there is an alias, which makes Avro for Java validate all defaults.
fn is_valid_in_parts(files: &AvroFiles) -> bool {
    let outlines = files.index().files.values().map(|file| file.text.outline());
    let types = outlines
        .clone()
        .flat_map(|outline| &outline.types)
        .collect_vec();
    let positions: HashMap<_, _> = types.iter().map(|(name, _)| *name).zip(0..).collect();
    let used = |shape: &AvroShape| {
        shape
            .uses
            .iter()
            .filter_map(|name| positions.get(name).copied())
            .collect()
    };
    let graph = types.iter().map(|(_, shape)| used(shape)).collect_vec();

    positions.len() == types.len()
        && !leads_to_cycle(&graph).contains(&true)
        && !outlines.clone().any(|outline| outline.has_aliases)
}

/// Returns the types that are just beyond [`MAX_DEPTH`] from a plain schema. IDL imports whole files, so it has none.
///
/// Whether a default is valid depends on its type at any depth, so none of that is too deep.
fn first_too_deep(start: AvroDefinition<'_>) -> BTreeSet<&str> {
    const UNLIMITED: usize = usize::MAX;
    let index = start.index;

    let mut steps_left: HashMap<&Path, usize> = HashMap::from_iter([(start.file, MAX_DEPTH)]);
    let mut pending = VecDeque::from([start.file]);
    let mut too_deep = Vec::new();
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
                0 => {
                    too_deep.push((name.as_str(), used));
                    continue;
                }
                left => left - 1,
            };
            if steps_left.get(used).is_none_or(|&known| known < left) {
                steps_left.insert(used, left);
                pending.push_back(used);
            }
        }
    }
    too_deep.retain(|(_, file)| !steps_left.contains_key(file));
    too_deep.into_iter().map(|(name, _)| name).collect()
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

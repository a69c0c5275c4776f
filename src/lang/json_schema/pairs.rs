//! Pairs the files of two directories, and leaves out those that cannot have changed.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use itertools::Itertools;

use super::load::{Recognition, SchemaFiles, is_json_or_yaml};
use super::model::Value;
use super::read::{Document, SchemaFile};
use crate::model::{ErrorKind, InputError, OldNew, Result, file_name, with_slashes};
use crate::vfs::FileTree;

/// Returns something that a schema keeps when it moves.
type Trait = fn(&SchemaFile) -> Option<Value>;

/// From the strongest evidence to the weakest.
const TRAITS: [Trait; 4] = [
    |file| Some(file.top.clone()),
    |file| Some(Value::String(file.id_of(&file.top)?.into())),
    |file| file.title().cloned().map(Value::String),
    untitled_properties,
];

/// A schema that may differ between two versions.
pub struct FilePair<'s> {
    /// The path in the new directory, or else in the old one. `None` for two single files.
    pub name: Option<String>,
    /// `None` in a version that lacks the schema.
    pub versions: OldNew<Option<Schema<'s>>>,
    /// Whether only their names suggest that the two files are one schema, as for `a.json` and `a.yaml`.
    pub is_doubtful: bool,
}

/// One version of a schema. Those in a directory are read late, because all of them together may not fit in memory.
pub enum Schema<'s> {
    Single(&'s Arc<Document>),
    InDirectory(&'s SchemaFiles, String),
}

impl Schema<'_> {
    pub fn read(&self) -> Result<Arc<Document>> {
        match self {
            Self::Single(document) => Ok(Arc::clone(document)),
            Self::InDirectory(files, name) => files.document(name),
        }
    }
}

type Pairs<'s> = BTreeMap<String, FilePair<'s>>;

/// Pairs files by path, then by git's renames, and then by their contents.
pub fn of_directories(directories: OldNew<Option<&SchemaFiles>>) -> Result<Vec<FilePair<'_>>> {
    let both = [directories.old, directories.new].into_iter().flatten();
    let names: BTreeSet<&String> = both.flat_map(|files| files.counted.keys()).collect();

    let mut pairs = Pairs::new();
    for name in names {
        let having = OldNew {
            old: directories.old.filter(|files| has_schema(files, name)),
            new: directories.new.filter(|files| files.has(name)),
        };
        if having.both().is_some_and(|both| is_unchanged(both, name)) {
            continue;
        }
        let pair = FilePair {
            name: Some(name.clone()),
            versions: having.map(|files| Some(Schema::InDirectory(files?, name.clone()))),
            is_doubtful: false,
        };
        pairs.insert(name.clone(), pair);
    }

    if let Some(directories) = directories.both() {
        pair_moved_files(directories, &mut pairs)?;
    }
    Ok(pairs.into_values().collect())
}

/// Returns the version of a `single` file in a directory: its only schema, or the only one with that file's name.
pub fn namesake_in<'s>(directory: &'s SchemaFiles, single: &Document) -> Result<Schema<'s>> {
    let wanted = file_name(single.file().origin.path());
    let names = directory.counted.keys();
    let matching = names.filter(|name| directory.counted.len() == 1 || file_name(name) == wanted);
    let Ok(name) = matching.exactly_one() else {
        let message = format!("none of its JSON Schemas is clearly a version of `{wanted}`");
        let origin = directory.place.origin();
        let error = InputError::new(ErrorKind::NothingToCompare, &origin, message);
        return Err(error.help("pass two files, or two directories"));
    };
    Ok(Schema::InDirectory(directory, name.clone()))
}

/// A file that did not count is still an earlier version if it was a schema, and not if it was an example.
fn has_schema(old: &SchemaFiles, name: &str) -> bool {
    let is_schema = |document: Arc<Document>| Recognition::of(document.file()) > Recognition::No;
    old.counted.contains_key(name) || (old.has(name) && old.document(name).is_ok_and(is_schema))
}

/// This can hold for an invalid schema, too, which must not stop a check while nobody touches it.
fn is_unchanged(directories: OldNew<&SchemaFiles>, name: &str) -> bool {
    let OldNew { old, new } = directories.map(|files| files.parts(name));
    old.len() == new.len() && old.iter().zip(&new).all(|(old, new)| old.is_same(new))
}

/// Gives each added file the deleted one that it came from.
fn pair_moved_files<'s>(directories: OldNew<&'s SchemaFiles>, pairs: &mut Pairs<'s>) -> Result<()> {
    let join = |pairs: &mut Pairs<'s>, OldNew { old, new }: OldNew<String>, is_doubtful| {
        pairs.remove(&old);
        pairs.entry(new).and_modify(|added| {
            added.versions.old = Some(Schema::InDirectory(directories.old, old));
            added.is_doubtful = is_doubtful;
        });
    };

    for names in renamed_in_git(directories, &lone_files(pairs).new)? {
        join(pairs, names, false);
    }
    for trait_of in TRAITS {
        for names in with_same_trait(directories, &lone_files(pairs), trait_of) {
            join(pairs, names, false);
        }
    }
    for names in with_same_stem(&lone_files(pairs)) {
        join(pairs, names, true);
    }
    Ok(())
}

/// Returns the names of the deleted files, and those of the added ones.
fn lone_files(pairs: &Pairs<'_>) -> OldNew<BTreeSet<String>> {
    let mut lone = OldNew::<BTreeSet<String>>::default();
    for (name, pair) in pairs {
        if pair.versions.new.is_none() {
            lone.old.insert(name.clone());
        } else if pair.versions.old.is_none() {
            lone.new.insert(name.clone());
        }
    }
    lone
}

/// The old file need not count, because the change that moves a schema also updates `json-schemas`.
fn renamed_in_git(
    directories: OldNew<&SchemaFiles>,
    added: &BTreeSet<String>,
) -> Result<Vec<OldNew<String>>> {
    if added.is_empty() {
        return Ok(Vec::new());
    }
    let places = directories.map(|files| &files.place);
    let (Some(old_top), Some(new_top)) = (
        places.old.tree.track(&places.old.path)?,
        places.new.tree.track(&places.new.path)?,
    ) else {
        return Ok(Vec::new());
    };

    let extension = |name: &String| {
        let extension = Path::new(name).extension().unwrap_or_default();
        extension.to_string_lossy().into_owned()
    };
    let names = added.iter().chain(directories.old.counted.keys());
    let suffixes = names.map(extension).collect();
    let mut renamed = Vec::new();
    for file in FileTree::renames(places.map(|place| &place.tree), &suffixes)? {
        if let Ok(old) = file.from.strip_prefix(&old_top.path).map(with_slashes)
            && let Ok(new) = file.to.strip_prefix(&new_top.path).map(with_slashes)
            && added.contains(&new)
            && has_schema(directories.old, &old)
            && !directories.new.has(&old)
        {
            renamed.push(OldNew { old, new });
        }
    }
    Ok(renamed)
}

/// Git misses a move that is not staged, and one from JSON to YAML. A trait only counts if no other schema has it, because
/// some generators give every file the same `title` and `$id`.
fn with_same_trait(
    directories: OldNew<&SchemaFiles>,
    lone: &OldNew<BTreeSet<String>>,
    trait_of: Trait,
) -> Vec<OldNew<String>> {
    if lone.old.is_empty() || lone.new.is_empty() {
        return Vec::new();
    }
    let by_trait = directories.map(|files| {
        let files = files.counted.iter();
        files
            .filter_map(|(name, file)| Some((trait_of(file.as_ref()?)?, name.clone())))
            .into_group_map()
    });

    let mut moved = Vec::new();
    for (value, names) in &by_trait.old {
        if let [old] = &names[..]
            && let Some([new]) = by_trait.new.get(value).map(Vec::as_slice)
            && lone.old.contains(old)
            && lone.new.contains(new)
        {
            moved.push(OldNew { old, new }.map(String::clone));
        }
    }
    moved
}

/// Returns the names of the properties, unless a `title` tells the schema from others with the same names.
fn untitled_properties(file: &SchemaFile) -> Option<Value> {
    let properties = file.top.get("properties")?.members();
    let names = properties
        .iter()
        .map(|member| Value::String(member.key.clone()));
    (file.title().is_none() && !properties.is_empty()).then(|| Value::Array(names.collect()))
}

/// Returns the files that only differ in their extensions.
fn with_same_stem(lone: &OldNew<BTreeSet<String>>) -> Vec<OldNew<String>> {
    let stem = |name: &String| Path::new(name).with_extension("");
    let added = lone
        .new
        .iter()
        .filter(|name| is_json_or_yaml(name.as_ref()));
    let mut added: BTreeMap<_, _> = added.map(|name| (stem(name), name)).collect();
    let pair = |old| {
        Some(
            OldNew {
                old,
                new: added.remove(&stem(old))?,
            }
            .map(String::clone),
        )
    };
    lone.old.iter().filter_map(pair).collect()
}

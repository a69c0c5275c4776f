//! Finds the schemas outside the checked path that depend on its types.
//!
//! If `orders/parcel.avsc` has the default `{"weight": 0}` for a field of type `Size`, a check of `common` does not load
//! it. A rename of `weight` could then pass, although `Parcel` no longer parses.
//!
//! The user did not ask to check these files, so one that cannot be read is left out.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::lang::avro::compiler::{AvroForm, AvroOutline, namespace_of};
use crate::lang::avro::load::document::AvroDocument;
use crate::lang::avro::load::{AvroFiles, is_avro, load_among, load_repository};
use crate::lang::engine::EngineOptions;
use crate::lang::loader::FileOptions;
use crate::lang::surroundings::Surroundings;
use crate::model::{OldNew, Result, shared_parts};
use crate::vfs::{MaxSize, TreeIndex};

/// The records elsewhere that use a removed type, or have a default that depends on a changed one.
pub(super) struct OutsideUsers {
    /// Both versions, with their surroundings.
    files: OldNew<AvroFiles>,
    pub(super) records: BTreeSet<Record>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Record {
    /// The path from the top of the surroundings.
    pub(super) file: String,
    pub(super) name: String,
}

/// The old version of a record, and the new one, which may be invalid.
type ParsedRecord = (Arc<AvroDocument>, Result<Arc<AvroDocument>>);

impl OutsideUsers {
    /// Returns `None` if no record outside the versions uses one of the `removed` types, or has a default that depends on one
    /// of the `changed` ones.
    pub(super) fn find<'n>(
        options: &EngineOptions,
        indices: OldNew<usize>,
        changed: impl Iterator<Item = &'n str>,
        removed: &HashSet<String>,
    ) -> Result<Option<Self>> {
        let Some(around) = Surroundings::find(options) else {
            return Ok(None);
        };
        let index = &around.index;
        let mut paths = index.files.files().iter();
        if !paths.any(|path| is_avro(path) && around.contains(path)) {
            return Ok(None);
        }

        let graph = index.top.fact(|| UserGraph::scan(index, options.max_size));
        let mut records = BTreeSet::new();
        for name in changed.unique() {
            let users = graph.with_defaults_that_use(name);
            records.extend(graph.without_nearer_copy(users, name, &around));
        }
        for name in removed {
            // If a record has copies, nothing tells which of them is still built.
            let mut users = graph.users_of(name).to_vec();
            users.retain(|user| graph.files_of(&user.name).len() == 1);
            users.extend(graph.with_defaults_that_use(name));
            records.extend(graph.without_nearer_copy(users, name, &around));
        }
        records.retain(|record| {
            around.has_live_file(&record.file, namespace_of(&record.name))
                && !around.is_checked_in_run(&record.file)
        });
        if records.is_empty() {
            return Ok(None);
        }

        // A commit cannot be combined with files from outside git.
        let is_tracked = |index| options.track(index).is_some();
        if !is_tracked(indices.old) && !index.top.tree.is_disk_or_index() {
            return Ok(None);
        }
        let OldNew { old, new } = indices.map(|index| load_around(options, &around, index));
        let files = OldNew {
            old: old?,
            new: new?,
        };
        Ok(Some(Self { files, records }))
    }

    /// Parses both versions of a `record`, which may have moved. `None` if it is new, was already invalid, or may be
    /// invalid through an edit of its own file.
    pub(super) fn parse(&self, record: &Record) -> Option<ParsedRecord> {
        let OldNew { old, new } = &self.files;
        let (file, name) = (Path::new(&record.file), Some(&*record.name));
        let old_file = old.index().nearest(&record.name, file)?;
        let before = old.parse(old_file, name).ok()?;
        let outline = new.index().files.get(file)?.text.outline();
        let digests = |outline: &AvroOutline| -> HashSet<_> {
            outline.types.values().map(|shape| shape.digest).collect()
        };
        let is_edited = digests(outline) != digests(old.index().outline(old_file));
        let after = new.parse(file, name);
        (after.is_ok() || !is_edited).then_some((before, after))
    }
}

/// Loads the version at `index` with the files that were `around` it. Today's stand in for those of a saved version.
fn load_around(options: &EngineOptions, around: &Surroundings, index: usize) -> Result<AvroFiles> {
    let version = &options.versions[index];
    let file_options = FileOptions {
        import_paths: options.import_paths.clone(),
        max_size: options.max_size,
        ..FileOptions::default()
    };
    if let Some(tracked) = options.track(index) {
        return load_repository(&tracked, version, file_options);
    }
    let names = around.index.files.files().iter();
    let names = names.filter(|path| is_avro(path) && around.contains(path));
    let names = names.map(Path::new).collect_vec();
    load_among(&around.index.top, &names, version, file_options)
}

/// What uses each type of a repository, by its full name.
#[derive(Default)]
struct UserGraph {
    types: HashMap<String, Vec<Record>>,
    defaults: HashMap<String, Vec<Record>>,
    /// The files that define it.
    files: HashMap<String, Vec<String>>,
}

impl UserGraph {
    fn scan(index: &TreeIndex, max_size: MaxSize) -> Self {
        let mut paths = index.files.files().to_vec();
        paths.retain(|path| is_avro(path));
        let top = index.top.for_reading(paths.len());
        let top = top.as_ref().unwrap_or(&index.top);

        let mut graph = Self::default();
        for file in paths {
            let text = top.join(&file).read(max_size).unwrap_or_default();
            let outline = AvroOutline::new(AvroForm::detect(file.as_ref(), &text), &text);
            // A name without a namespace of its own can also mean a type that has none.
            let spellings = |name: &'_ String| {
                [
                    Some(name.clone()),
                    outline.names.unqualified.get(name).cloned(),
                ]
                .into_iter()
                .flatten()
            };
            for (name, shape) in &outline.types {
                let record = Record {
                    file: file.clone(),
                    name: name.clone(),
                };
                graph
                    .files
                    .entry(name.clone())
                    .or_default()
                    .push(file.clone());
                for used in shape.uses.iter().flat_map(spellings) {
                    graph.types.entry(used).or_default().push(record.clone());
                }
                for used in shape.used_by_defaults.iter().flat_map(spellings) {
                    graph.defaults.entry(used).or_default().push(record.clone());
                }
            }
        }
        graph
    }

    /// Drops the `users` of the type `name` that have a copy of it nearby, as in a saved release or a build directory.
    fn without_nearer_copy(
        &self,
        mut users: Vec<Record>,
        name: &str,
        around: &Surroundings,
    ) -> Vec<Record> {
        let copies = self
            .files_of(name)
            .iter()
            .filter(|file| around.contains(file));
        users.retain(|user| {
            let nearness = |other: &Path| shared_parts(other, user.file.as_ref());
            let mut copies = copies.clone();
            copies.all(|copy| nearness(copy.as_ref()) <= nearness(&around.checked))
        });
        users
    }

    fn files_of(&self, name: &str) -> &[String] {
        self.files.get(name).map_or(&[], Vec::as_slice)
    }

    fn users_of(&self, name: &str) -> &[Record] {
        self.types.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns the records with a default that holds the type `name`, at any depth.
    fn with_defaults_that_use(&self, name: &str) -> Vec<Record> {
        let mut records = Vec::new();
        let mut seen = HashSet::default();
        let mut pending = vec![name];
        while let Some(name) = pending.pop() {
            if seen.insert(name) {
                records.extend(self.defaults.get(name).into_iter().flatten().cloned());
                pending.extend(self.users_of(name).iter().map(|user| user.name.as_str()));
            }
        }
        records
    }
}

//! Traces records back through the commits before the baseline, following moves, renames and copies.
//!
//! Old files are parsed without their imports and skipped if invalid.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use itertools::Itertools;

use super::records::{EarlierSchema, ReusedNames, TrackedRecord};
use crate::lang::SavedPast;
use crate::lang::avro::compare::changed_types::keeps_most_fields;
use crate::lang::avro::compiler::{
    AvroForm, AvroOutline, AvroSchema, AvroShape, AvroText, Linking,
};
use crate::lang::avro::load::{is_avro, may_hold_avro, scan_type_names};
use crate::model::{Incomplete, OldNew, Origin, Result, shared_parts};
use crate::vfs::{
    Archive, ArchivedText, BranchTip, ChangedFile, CommitRange, Followed, Originals, Presence,
    ReadPurpose, Repository, Trace,
};
use crate::wording::simple_name;

/// Searches the commits before the baseline, then the saved versions, and then the `releases`. If the search was incomplete, returns the reason.
pub(super) fn search(
    mut archive: Archive,
    releases: &[BranchTip],
    find_saved: impl Fn(&[&str]) -> Result<SavedPast>,
    records: Vec<TrackedRecord<'_>>,
    reused: &mut ReusedNames,
) -> Result<Option<Incomplete>> {
    let mut past = Past {
        reused,
        repository: Arc::clone(archive.repository()),
        originals: Originals::new(scan_type_names),
        unmatched: BTreeMap::new(),
    };
    let mut followed = Vec::new();
    for record in records {
        if let Some(path) = record.origin().and_then(|file| archive.path_of(&file)) {
            past.remember(&record, &path);
            followed.push(Followed::new(record, &path));
        }
    }
    let paths = followed.iter().map(|followed| &*followed.path);
    let saved = find_saved(&paths.unique().collect_vec())?;
    let base = Arc::clone(&archive.base);
    archive.walk(CommitRange::up_to(&base), &mut past, followed)?;
    past.search_saved(&mut archive, &saved)?;
    past.search_releases(&mut archive, releases)?;
    Ok(archive.into_incomplete())
}

struct Past<'a> {
    reused: &'a mut ReusedNames,
    repository: Arc<Repository>,
    originals: Originals,
    /// The records with the new fields that no commit has had so far, by their file and name in the baseline.
    unmatched: BTreeMap<(Origin, &'a str), Unmatched<'a>>,
}

struct Unmatched<'a> {
    record: TrackedRecord<'a>,
    /// The files that have defined the record.
    paths: BTreeSet<String>,
}

impl<'a> Trace for Past<'a> {
    type Declaration = TrackedRecord<'a>;

    fn search_version(
        &mut self,
        text: ArchivedText,
        followed: &mut [Followed<TrackedRecord<'a>>],
        commit: &str,
    ) -> bool {
        let fields = |followed: &Followed<TrackedRecord<'a>>| followed.declaration.fields.clone();
        let later_fields: Vec<_> = followed.iter().map(fields).collect();
        self.check_version(&text, &mut *followed, commit);
        followed.iter().map(fields).ne(later_fields)
    }

    fn find_moves(
        &mut self,
        archive: &mut Archive,
        commits: OldNew<&str>,
        added: &mut [Followed<TrackedRecord<'a>>],
    ) -> Result<()> {
        let removed = removed_types(archive, commits)?;
        let mut by_file: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for followed in added {
            let Some(source) = find_predecessor(&followed.declaration, &followed.path, &removed)
            else {
                self.follow_original(archive, commits, followed)?;
                continue;
            };
            followed.declaration.name.clone_from(&source.name);
            followed.path = source.path.as_str().into();
            followed.presence = Presence::Present;
            by_file
                .entry((&source.path, &source.blob))
                .or_default()
                .push(followed);
        }

        for ((path, blob), moved) in by_file {
            if let Some(text) = archive.read(path, blob, ReadPurpose::Version)? {
                self.check_version(&text, moved, commits.new);
            }
        }
        Ok(())
    }
}

impl<'a> Past<'a> {
    /// Continues with the record that `commits` copied with its file, if there is one. Unrelated examples share names too, so
    /// the copy must have all fields of the original.
    fn follow_original(
        &mut self,
        archive: &mut Archive,
        commits: OldNew<&str>,
        copy: &mut Followed<TrackedRecord<'a>>,
    ) -> Result<()> {
        let record = &copy.declaration;
        let has_original = |text: &ArchivedText| {
            let outline = AvroOutline::new(
                AvroForm::detect(Path::new(&*text.path), &text.bytes),
                &text.bytes,
            );
            let original = outline.types.get(&record.name);
            original.is_some_and(|shape| {
                shape
                    .fields
                    .iter()
                    .all(|field| record.fields.contains(field))
            })
        };
        let namesakes = self.originals.read(archive, commits, &copy.path)?;
        if let Some(text) = namesakes.into_iter().find(has_original) {
            copy.path = Arc::clone(&text.path);
            self.check_version(&text, [copy], commits.new);
        }
        Ok(())
    }

    /// Notes the state of a `record` that is in the file at `path`, for [`Self::search_releases`].
    fn remember(&mut self, record: &TrackedRecord<'a>, path: &str) {
        let Some(origin) = record.origin() else {
            return;
        };
        let name = record.types.old.label();
        let mut paths = self
            .unmatched
            .remove(&(origin.clone(), name))
            .map(|known| known.paths)
            .unwrap_or_default();
        paths.insert(path.to_owned());
        if record.is_pending() {
            let mut record = record.clone();
            name.clone_into(&mut record.name);
            self.unmatched
                .insert((origin, name), Unmatched { record, paths });
        }
    }

    /// Looks for the remaining fields in the `saved` versions of their files.
    fn search_saved(&mut self, archive: &mut Archive, saved: &SavedPast) -> Result<()> {
        let base = Arc::clone(&archive.base);
        for Unmatched { record, paths } in self.unmatched.values_mut() {
            for path in paths.iter().filter_map(|path| saved.get(path)).flatten() {
                if let Some(schema) = archive.read_at(&base, path)?.as_ref().and_then(parse) {
                    self.reused
                        .check(record, &EarlierSchema::new(&schema, format!("in {path}")));
                }
            }
        }
        Ok(())
    }

    /// Looks for the remaining fields in the releases of other branches, such as hotfixes. A record only counts under its own
    /// name: `shop.v2.Order` never reads what a later 1.x release added to `shop.v1.Order`.
    fn search_releases(self, archive: &mut Archive, releases: &[BranchTip]) -> Result<()> {
        let mut by_path: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for Unmatched { record, paths } in self.unmatched.values() {
            for path in paths {
                by_path.entry(path).or_default().push(record);
            }
        }
        let versions = by_path.iter().flat_map(|(path, records)| {
            let distinct = archive.distinct_releases(releases, path).into_iter();
            distinct.map(move |release| (path, records, release))
        });
        for (path, records, release) in versions.collect_vec() {
            let text = archive.read_if_unseen(&release.id, path)?;
            let Some(schema) = text.as_ref().and_then(parse) else {
                continue;
            };
            let earlier = EarlierSchema::new(&schema, format!("in {}", release.name));
            for &record in records {
                if record.has_pending_field_in(&earlier)
                    && archive.is_beside_checked(&release.id)?
                {
                    self.reused.check(&mut record.clone(), &earlier);
                }
            }
        }
        Ok(())
    }

    /// Checks records against their file as it was before `commit`, and updates their presence for the
    /// walk. Does nothing if that file is invalid.
    fn check_version<'f>(
        &mut self,
        text: &ArchivedText,
        records: impl IntoIterator<Item = &'f mut Followed<TrackedRecord<'a>>>,
        commit: &str,
    ) where
        'a: 'f,
    {
        let Some(schema) = parse(text) else {
            return;
        };

        let earlier = EarlierSchema::new(&schema, self.repository.until(commit));
        for followed in records {
            let record = &mut followed.declaration;
            self.reused.check(record, &earlier);
            self.remember(record, &text.path);
            followed.presence = match earlier.find(&record.name) {
                None => Presence::Absent,
                Some(_) if record.is_pending() => Presence::Present,
                Some(_) => Presence::Irrelevant,
            };
        }
    }
}

fn parse(text: &ArchivedText) -> Option<AvroSchema> {
    let bytes = &text.bytes;
    let form = AvroForm::detect(Path::new(&*text.path), bytes);
    AvroSchema::parse_texts(&[AvroText { form, bytes }], Linking::Partial).ok()
}

/// A type that a commit removed from a file.
struct RemovedType {
    path: String,
    blob: Arc<str>,
    name: String,
    shape: AvroShape,
}

fn removed_types(archive: &mut Archive, commits: OldNew<&str>) -> Result<Vec<RemovedType>> {
    let mut removed = Vec::new();
    for ChangedFile { path, ids } in archive.changed_files(commits)?.unwrap_or_default() {
        // A `.json` file may have been renamed to `.avsc`. Reading all edited ones would soon exhaust the search.
        if !(is_avro(&path) || (ids.new.is_none() && may_hold_avro(path.as_ref()))) {
            continue;
        }
        let Some(blob) = ids.old else {
            continue;
        };
        let kept = match &ids.new {
            Some(new_blob) => read_types(archive, &path, new_blob)?,
            None => BTreeMap::new(),
        };
        for (name, shape) in read_types(archive, &path, &blob)? {
            if !kept.contains_key(&name) {
                removed.push(RemovedType {
                    path: path.clone(),
                    blob: Arc::clone(&blob),
                    name,
                    shape,
                });
            }
        }
    }
    Ok(removed)
}

fn read_types(
    archive: &mut Archive,
    path: &str,
    blob: &str,
) -> Result<BTreeMap<String, AvroShape>> {
    let Some(text) = archive.read(path, blob, ReadPurpose::Move)? else {
        return Ok(BTreeMap::new());
    };
    let form = AvroForm::detect(Path::new(path), &text.bytes);
    Ok(AvroOutline::new(form, &text.bytes).types)
}

/// Finds the type that was moved or renamed to become the `record` at `path`.
///
/// A removed type qualifies if the record has its full name or an alias for it, has its simple name in
/// a file of the same name, or keeps most of its fields. For example, `shop.v1.Order` in
/// `v1/order.avsc` can become `shop.v2.Order` in `v2/order.avsc`. Without this, the search would miss
/// the fields that were removed before the move.
fn find_predecessor<'r>(
    record: &TrackedRecord<'_>,
    path: &str,
    removed: &'r [RemovedType],
) -> Option<&'r RemovedType> {
    let path = Path::new(path);
    let has_simple_name = |old: &RemovedType| simple_name(&old.name) == simple_name(&record.name);
    let related = removed.iter().filter(|old| {
        old.name == record.name
            || record.types.old.has_alias(&old.name)
            || (has_simple_name(old) && Path::new(&old.path).file_name() == path.file_name())
            || keeps_most_fields(OldNew {
                old: &old.shape.fields,
                new: &record.fields,
            })
    });
    related.max_by_key(|old| {
        (
            old.name == record.name,
            has_simple_name(old),
            shared_parts(Path::new(&old.path), path),
        )
    })
}

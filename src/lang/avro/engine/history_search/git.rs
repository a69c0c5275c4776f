//! Traces records through the baseline's first-parent history, following moves and renames.
//!
//! Old files are parsed without their imports and skipped if invalid.

use std::collections::BTreeMap;
use std::mem;
use std::path::Path;
use std::rc::Rc;

use itertools::Itertools;

use super::records::{EarlierSchema, ReusedNames, TrackedRecord};
use crate::lang::avro::load::is_avro;
use crate::lang::avro::pairing::keeps_most_fields;
use crate::lang::avro::parse::{AvroForm, AvroOutline, AvroShape, AvroText, Linking};
use crate::lang::avro::schema::AvroSchema;
use crate::model::{Incomplete, OldNew, Origin, Result, shared_parts};
use crate::vfs::{Archive, ChangedFile, LoggedCommit, ReadPurpose, Repository};
use crate::wording::simple_name;

/// Searches the commits before `base`. If the search was incomplete, returns the reason.
pub(super) fn search(
    repository: Rc<Repository>,
    base: &str,
    records: Vec<TrackedRecord<'_>>,
    reused: &mut ReusedNames,
) -> Result<Option<Incomplete>> {
    let mut files = FollowedFiles::new();
    for record in records {
        if let Some(origin) = record.origin().filter(Origin::is_in_git) {
            files
                .entry(origin.path().to_owned())
                .or_default()
                .present
                .push(record);
        }
    }

    let mut walk = Walk {
        archive: Archive::new(repository),
        queries: Vec::new(),
        reused,
    };
    walk.queue(base, files);
    while let Some(query) = walk.queries.pop() {
        walk.run(query)?;
    }
    Ok(walk.archive.into_incomplete())
}

/// The files being traced through history, keyed by path relative to the repository root.
type FollowedFiles<'a> = BTreeMap<String, FollowedFile<'a>>;

#[derive(Default)]
struct FollowedFile<'a> {
    /// Records that exist at the current point in the walk.
    present: Vec<TrackedRecord<'a>>,
    /// Records that do not exist at the current commit. They reappear in older commits if they were
    /// removed and later restored.
    absent: Vec<TrackedRecord<'a>>,
    versions_read: usize,
}

/// One run of `git log`.
struct LogQuery<'a> {
    start: String,
    files: FollowedFiles<'a>,
}

/// A type that a commit removed from a file.
struct RemovedType {
    path: String,
    blob: Rc<str>,
    name: String,
    shape: AvroShape,
}

struct Walk<'a, 'r> {
    archive: Archive,
    queries: Vec<LogQuery<'a>>,
    reused: &'r mut ReusedNames,
}

impl<'a> Walk<'a, '_> {
    fn queue(&mut self, start: &str, files: FollowedFiles<'a>) {
        for chunk in &files.into_iter().chunks(Archive::MAX_PATHS) {
            self.queries.push(LogQuery {
                start: start.to_owned(),
                files: chunk.collect(),
            });
        }
    }

    fn run(&mut self, LogQuery { start, mut files }: LogQuery<'a>) -> Result<()> {
        let paths: Vec<&str> = files.keys().map(String::as_str).collect();
        for commit in self.archive.log(&start, &paths)?.unwrap_or_default() {
            let Some(parent) = &commit.parent else {
                if files.values().any(|file| !file.present.is_empty()) {
                    self.archive.note_end_of_log(&commit)?;
                }
                break;
            };

            let mut added = Vec::new();
            for ChangedFile { path, ids } in &commit.files {
                let Some(file) = files.get_mut(path) else {
                    continue;
                };
                let records = match &ids.old {
                    Some(blob) => self.search_version(file, path, blob, &commit)?,
                    None => mem::take(&mut file.present),
                };
                added.extend(records.into_iter().map(|record| (path.as_str(), record)));
            }
            if !added.is_empty() {
                self.follow_moves(added, &commit, parent, &mut files)?;
            }
        }
        Ok(())
    }

    /// Searches a file as it was before a commit. Removes and returns the records that the commit added.
    fn search_version(
        &mut self,
        file: &mut FollowedFile<'a>,
        path: &str,
        blob: &str,
        commit: &LoggedCommit,
    ) -> Result<Vec<TrackedRecord<'a>>> {
        let Some(schema) = self.read_version(file, path, blob)? else {
            return Ok(Vec::new());
        };
        let earlier = EarlierSchema::new(&schema, format!("until commit {:.7}", commit.id));

        let added = file
            .present
            .extract_if(.., |record| earlier.find(&record.name).is_none())
            .collect();
        let restored = file
            .absent
            .extract_if(.., |record| earlier.find(&record.name).is_some());
        file.present.extend(restored);
        for record in &mut file.present {
            self.reused.check(record, &earlier);
        }
        file.present.retain(TrackedRecord::is_pending);
        Ok(added)
    }

    /// Reads and parses an old version of a file. Returns `None` if that version is not needed, is
    /// unavailable or is invalid.
    fn read_version(
        &mut self,
        file: &mut FollowedFile<'a>,
        path: &str,
        blob: &str,
    ) -> Result<Option<AvroSchema>> {
        if file.present.is_empty() && file.absent.is_empty() {
            return Ok(None);
        }
        if file.versions_read == Archive::MAX_VERSIONS {
            if !file.present.is_empty() {
                self.archive.note_limit();
            }
            return Ok(None);
        }

        file.versions_read += 1;
        let Some(text) = self.archive.read(path, blob, ReadPurpose::Version)? else {
            // If this version of the file is unavailable, so are older versions. Stop following the
            // file.
            *file = FollowedFile::default();
            return Ok(None);
        };
        let bytes = &text.bytes;
        let form = AvroForm::detect(Path::new(path), bytes);
        Ok(AvroSchema::parse_texts(&[AvroText { form, bytes }], Linking::Partial).ok())
    }

    /// For each record that a commit added to a file, continues the search under its previous path
    /// and name.
    fn follow_moves(
        &mut self,
        added: Vec<(&str, TrackedRecord<'a>)>,
        commit: &LoggedCommit,
        parent: &str,
        files: &mut FollowedFiles<'a>,
    ) -> Result<()> {
        let removed = self.removed_types(OldNew {
            old: parent,
            new: &commit.id,
        })?;
        let mut sources: BTreeMap<_, FollowedFile<'a>> = BTreeMap::new();
        for (path, mut record) in added {
            if let Some(source) = find_predecessor(&record, path, &removed) {
                record.name.clone_from(&source.name);
                sources
                    .entry((&source.path, &source.blob))
                    .or_default()
                    .present
                    .push(record);
            } else if let Some(file) = files.get_mut(path) {
                file.absent.push(record);
            }
        }

        let mut moved = FollowedFiles::new();
        for ((path, blob), mut file) in sources {
            self.search_version(&mut file, path, blob, commit)?;
            moved.insert(path.clone(), file);
        }
        self.queue(parent, moved);
        Ok(())
    }

    fn removed_types(&mut self, commits: OldNew<&str>) -> Result<Vec<RemovedType>> {
        let mut removed = Vec::new();
        for ChangedFile { path, ids } in self.archive.changed_files(commits)?.unwrap_or_default() {
            let Some(blob) = ids.old.filter(|_| is_avro(&path)) else {
                continue;
            };
            let kept = match &ids.new {
                Some(new_blob) => self.read_types(&path, new_blob)?,
                None => BTreeMap::new(),
            };
            for (name, shape) in self.read_types(&path, &blob)? {
                if !kept.contains_key(&name) {
                    removed.push(RemovedType {
                        path: path.clone(),
                        blob: Rc::clone(&blob),
                        name,
                        shape,
                    });
                }
            }
        }
        Ok(removed)
    }

    fn read_types(&mut self, path: &str, blob: &str) -> Result<BTreeMap<String, AvroShape>> {
        let Some(text) = self.archive.read(path, blob, ReadPurpose::Move)? else {
            return Ok(BTreeMap::new());
        };
        let form = AvroForm::detect(Path::new(path), &text.bytes);
        Ok(AvroOutline::new(form, &text.bytes).types)
    }
}

/// Finds the type that was moved or renamed to become the `record` at `path`.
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

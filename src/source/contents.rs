//! Lists the schema files in the versions of a plan, so that each can get the settings of its subject.
//!
//! A version that cannot be read has no files here. Loading reports its errors.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashMap;

use super::context::LoadContext;
use super::plan::{Job, PlannedVersion, SubjectPlan, VersionRole, VersionSource};
use crate::lang::avro::is_json_avro;
use crate::lang::{Language, is_schema};
use crate::vfs::{Child, TreePath};
use crate::{parallel, wording};

/// The files of one version, by the names that a [`Share`](crate::model::Share) uses.
#[derive(Default)]
pub struct Contents {
    pub names: Vec<String>,
    /// The package of each of the `names`, if the version is a descriptor set.
    pub packages: HashMap<String, Arc<str>>,
    /// The files that an image marks as imports.
    pub imports: Vec<String>,
    /// The absolute directory that the names are relative to. `None` for a descriptor set or a saved copy, whose
    /// place does not tell where the sources are.
    pub location: Option<PathBuf>,
    /// Whether this is the last version of its history.
    pub is_last: bool,
    /// The version itself, if it is in a history of an audited directory.
    pub entry: Option<TreePath>,
}

impl SubjectPlan {
    /// Returns the locations of each job's versions, if the plan audits the histories in a directory.
    pub fn audited_histories(&self) -> Option<Vec<BTreeSet<PathBuf>>> {
        if self.jobs.is_empty() {
            return None;
        }
        self.jobs.iter().map(entries_of).collect()
    }

    /// Lists the versions of each job, newest first. With `roots`, lists only the files that declare one.
    pub fn contents(&self, roots: &[String]) -> Vec<Contents> {
        let context = LoadContext::with_exclusions(&self.inputs, Arc::default());
        let count = if roots.is_empty() { usize::MAX } else { 1 };
        let versions = self.jobs.iter().flat_map(|job| {
            let versions = job.versions.iter().rev().enumerate().take(count);
            versions.map(move |(age, planned)| (job, age, planned))
        });
        parallel::map(versions.collect(), 2, |(job, age, planned)| {
            let contents = of_sources(&context, planned, roots, age)
                .or_else(|| of_set(&context, planned, roots));
            Contents {
                is_last: age == 0,
                entry: entry_of(job, planned),
                ..contents.unwrap_or_default()
            }
        })
    }
}

fn entries_of(job: &Job) -> Option<BTreeSet<PathBuf>> {
    let entries = job.versions.iter().map(|planned| entry_of(job, planned));
    entries.map(|entry| Some(entry?.location())).collect()
}

fn entry_of(job: &Job, planned: &PlannedVersion) -> Option<TreePath> {
    if job.ordered_by.is_none() || job.proposed().is_some() {
        return None;
    }
    planned.source.place().cloned()
}

/// `age` counts the later versions in the history.
fn of_sources(
    context: &LoadContext<'_>,
    planned: &PlannedVersion,
    roots: &[String],
    age: usize,
) -> Option<Contents> {
    let (directory, mut names) = match &planned.source {
        VersionSource::Directory(place) | VersionSource::Emptied(place) => {
            let files = place.tree.files_below(&place.path).unwrap_or_default();
            let names = files.into_iter().map(|file| file.name);
            (place.clone(), names.collect())
        }
        VersionSource::File(TreePath { tree, path }) if is_schema(path) => {
            (tree.at(path.parent()?), vec![Child::name_of(path)])
        }
        _ => return None,
    };

    let max_size = context.inputs.max_size;
    let declares_root = |name: &String| {
        let path = Path::new(name);
        let text = directory.join(path).read(max_size).unwrap_or_default();
        let types = Language::of_schema(path).scan_type_names(path, &text);
        types.iter().any(|name| is_root(name, roots))
    };
    // Reading the JSON files of every release would take longer than the audit.
    names.retain(|name| {
        is_schema(name.as_ref()) || (age == 0 && is_json_avro(&directory.join(name), max_size))
    });
    names.retain(|name| roots.is_empty() || declares_root(name));

    let is_live = planned.role == VersionRole::Proposed
        || (planned.version.origin.is_in_git() && !planned.is_history_directory);
    Some(Contents {
        names,
        location: is_live.then(|| directory.location()),
        ..Contents::default()
    })
}

fn of_set(
    context: &LoadContext<'_>,
    planned: &PlannedVersion,
    roots: &[String],
) -> Option<Contents> {
    let set = planned.read_set(context)?;
    let pool = set.pool();
    let mut contents = Contents::default();
    for id in pool.file_ids() {
        let messages = pool.top_level_messages(id).map(|id| &*pool[id].name);
        let services = pool.services_of(id).iter().map(|service| &*service.name);
        let is_wanted = if roots.is_empty() {
            set.is_own(id)
        } else {
            messages.chain(services).any(|name| is_root(name, roots))
        };
        if is_wanted {
            let (name, package) = (pool[id].name.to_string(), Arc::clone(&pool[id].package));
            contents.packages.insert(name.clone(), package);
            contents.names.push(name);
        } else if roots.is_empty() {
            contents.imports.push(pool[id].name.to_string());
        }
    }
    Some(contents)
}

/// Whether one of `roots` names the top-level type `name`, or a type inside it.
fn is_root(name: &str, roots: &[String]) -> bool {
    roots.iter().any(|root| {
        let root = root.trim_start_matches('.');
        let rest = root.strip_prefix(name);
        root == wording::simple_name(name)
            || rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    })
}

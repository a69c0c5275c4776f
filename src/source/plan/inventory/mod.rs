//! Says what each file is, once, before anything is planned.
//!
//! A file has a [`SchemaKind`], which is what it holds, and a [`SchemaRole`], which is what it is for. The kinds of the changed files and
//! the histories around them are found at once. A role can take a scan of the repository, so it is found on demand, also for
//! files that did not change.
//!
//! | module | tells |
//! |---|---|
//! | `layout` | which paths are versions of each other: the declared ones, and numbered siblings |
//! | `uploads`, `sets`, `kind` | what a file holds |
//! | `declarations` | which files declare a type |
//! | `role` | whether a file is live, and if not, why |

pub mod layout;
pub mod uploads;
mod sets;
mod declarations;
mod role;
mod kind;

use std::path::{Path, PathBuf};

pub use declarations::{DeclarationIndex, title_of};
use itertools::Itertools;
pub use kind::SchemaKind;
use layout::{Intent, Series, declaration_of};
pub use role::{SavedAs, SavedCopies, SchemaRole, role_by_name};
pub use sets::SetChange;

use super::job::ChangeScope;
use crate::lang::avro::AvroInJson;
use crate::model::{OldNew, Origin, Result};
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::vfs::{FileChange, TreePath, origin_of};

/// The schemas that may have changed in a checked path.
#[derive(Debug)]
pub struct Inventory {
    pub scope: ChangeScope,
    /// Sorted by path. An edited file can turn out to have the same contents.
    pub entries: Vec<ChangedSchema>,
    /// The histories with a changed file, each with the path of its directory. The old side only has those that lost a file.
    pub histories: OldNew<Vec<(PathBuf, Series)>>,
}

/// A changed file that holds a schema in at least one of its two versions.
#[derive(Debug)]
pub struct ChangedSchema {
    /// Relative to the roots of the diff.
    pub path: PathBuf,
    pub origin: Origin,
    pub change: FileChange,
    pub kind: SchemaKind,
}

impl Inventory {
    /// Classifies the changed files in `scope`. `json` has those whose contents already showed that they are Avro.
    pub fn take(context: &LoadContext<'_>, scope: ChangeScope, json: &AvroInJson) -> Self {
        let files = scope.diff.files.below(&scope.checked);
        let entries = files
            .filter_map(|(path, change)| ChangedSchema::new(context, &scope, json, path, change));
        Self {
            entries: entries.collect(),
            scope,
            histories: OldNew::default(),
        }
    }

    /// Whether a schema changed that is not read with the sources, so that "no schema changes" would be false for the path.
    /// A lock is read with them.
    pub fn has_changes_besides_sources(&self) -> bool {
        self.entries.iter().any(|ChangedSchema { path, kind, .. }| {
            !matches!(
                kind,
                SchemaKind::Source(_)
                    | SchemaKind::JsonSchema
                    | SchemaKind::Lock
                    | SchemaKind::Set(SetChange::Redundant)
            ) && *path != self.scope.checked
                && self.scope.diff.differs(path)
        })
    }

    /// Only finds the histories, for the versions of an audit.
    pub fn of_histories(
        context: &LoadContext<'_>,
        scope: ChangeScope,
        intent: Intent,
    ) -> Result<Self> {
        let empty = Self {
            scope,
            entries: Vec::new(),
            histories: OldNew::default(),
        };
        empty.with_histories(context, intent)
    }

    /// Adds the histories that contain a changed file. `intent` applies to the checked directory itself, and all other
    /// directories count as [`Intent::Discovered`].
    pub fn with_histories(self, context: &LoadContext<'_>, intent: Intent) -> Result<Self> {
        let ChangeScope { diff, checked } = &self.scope;
        let intent_for = |directory: &Path| {
            Some(if directory == checked {
                intent
            } else {
                Intent::Discovered
            })
        };
        let around = |root: &TreePath, files: Vec<&Path>| -> Result<Vec<_>> {
            let may_be_version = |file: &&Path| {
                is_input_name(file)
                    || context.inputs.input_type.is_some()
                    || declaration_of(context, &root.join(file)).is_some()
                    || json_schemas::counts(context, &root.join(file))
            };
            let files = files.into_iter().filter(may_be_version);
            let found = Series::around(context, root, files, intent_for).into_iter();
            found
                .filter_ok(|(_, series)| series.is_sequence())
                .collect()
        };

        let changed = diff.files.below(checked).map(|(file, _)| file);
        let new = around(&diff.roots.new, changed.collect())?;

        // A version can have moved here from anywhere.
        let is_searched = |file: &Path| !new.is_empty() || file.starts_with(checked);
        let deleted = diff
            .files
            .all()
            .filter(|&(file, change)| change == FileChange::Deleted && is_searched(file));
        let old = around(&diff.roots.old, deleted.map(|(file, _)| file).collect())?;
        let histories = OldNew { old, new };
        Ok(Self { histories, ..self })
    }
}

impl ChangedSchema {
    /// Whether the check cannot pass unless something accounts for this file. A new file that is no source has nothing to
    /// be compared with, unless a history says so.
    pub fn needs_comparison(&self) -> bool {
        match self.kind {
            SchemaKind::Source(_)
            | SchemaKind::JsonSchema
            | SchemaKind::Set(
                SetChange::InPlace | SetChange::MovedTo(_) | SetChange::Replaces(_),
            ) => true,
            SchemaKind::Upload => self.change == FileChange::Edited,
            // An unreadable set is undecided anyway, and a lock only matters to the files that import from it.
            SchemaKind::Lock
            | SchemaKind::Set(SetChange::Added | SetChange::Redundant | SetChange::Unreadable)
            | SchemaKind::Saved => false,
        }
    }

    /// Returns `None` for a file that holds no schema, or that only repeats another one through a symlink.
    pub fn new(
        context: &LoadContext<'_>,
        scope: &ChangeScope,
        json: &AvroInJson,
        path: &Path,
        change: FileChange,
    ) -> Option<Self> {
        if scope.diff.files.is_mirrored(path) {
            return None;
        }
        Some(Self {
            kind: SchemaKind::of(context, scope, json, path, change)?,
            origin: origin_of(&scope.diff.roots.new.join(path).location()),
            path: path.to_owned(),
            change,
        })
    }
}

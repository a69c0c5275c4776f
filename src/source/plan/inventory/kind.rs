//! Tells what a changed file holds: by its extension if that is enough, and otherwise by its contents.

use std::fmt;
use std::path::Path;

use super::layout::{DeclaredTypes, is_named_like_version};
use super::role::{SchemaRole, role_by_name};
use super::sets::{self, SetChange};
use super::uploads::is_upload_at;
use crate::lang::Language;
use crate::lang::avro::AvroInJson;
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::source::plan::job::ChangeScope;
use crate::vfs::{FileChange, is_lock};

/// What a file holds.
#[derive(Debug)]
pub enum SchemaKind {
    /// Declarations that are read together with the other sources in their directory.
    Source(Language),
    /// A JSON Schema that counts. It is read with the sources, but declares no types.
    JsonSchema,
    /// A request that uploads the schema of one topic or subject.
    Upload,
    /// A descriptor set or an image, and what happened to it.
    Set(SetChange),
    /// A version in any other form, such as a saved response of a registry.
    Saved,
    /// A `buf.lock`, which pins the versions of libraries.
    Lock,
}

impl SchemaKind {
    /// Returns `None` if neither version of the file at `path` holds a schema.
    pub(super) fn of(
        context: &LoadContext<'_>,
        scope: &ChangeScope,
        json: &AvroInJson,
        path: &Path,
        change: FileChange,
    ) -> Option<Self> {
        let diff = &scope.diff;
        let file = match change {
            FileChange::Deleted => diff.roots.old.join(path),
            FileChange::Added | FileChange::Edited => diff.roots.new.join(path),
        };
        let role = role_by_name(context, scope, path);
        let is_declared = matches!(role, Some(SchemaRole::Version(_)));
        // Fixtures can be many and large, and no contents would make them matter.
        let is_opened = is_declared || role.is_none();
        if is_opened && is_upload_at(&file) {
            return Some(Self::Upload);
        }
        if let Some(language) = Language::of(path) {
            return Some(Self::Source(language));
        }
        if is_lock(path) {
            return Some(Self::Lock);
        }
        if json.contains(&file) {
            return Some(Self::Source(Language::Avro));
        }
        if !is_opened {
            return None;
        }
        let sides = [&diff.roots.new, &diff.roots.old].map(|root| root.join(path));
        if sides.iter().any(|side| json_schemas::counts(context, side))
            && sides
                .iter()
                .all(|side| json_schemas::may_count_in(context, side))
        {
            return Some(Self::JsonSchema);
        }
        if let Some(change) = sets::classify(context, diff, path, change) {
            return Some(Self::Set(change));
        }
        let is_version = is_declared || (is_input_name(path) && is_named_like_version(path));
        let has_types = |types: DeclaredTypes| !types.names.is_empty();
        (is_version && DeclaredTypes::scan(context, &file).is_ok_and(has_types))
            .then_some(Self::Saved)
    }
}

impl fmt::Display for SchemaKind {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Source(language) => write!(formatter, "{language} source"),
            Self::JsonSchema => write!(formatter, "{}", Language::JsonSchema),
            Self::Upload => formatter.write_str("request to a registry"),
            Self::Set(SetChange::Unreadable) => formatter.write_str("unreadable descriptor set"),
            Self::Set(_) => formatter.write_str("descriptor set"),
            Self::Lock => formatter.write_str("lock file"),
            Self::Saved => formatter.write_str("saved schema"),
        }
    }
}

//! Inspects staged changes so that a hook only blocks commits that affect schemas.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;

use crate::lang::avro::may_hold_avro;
use crate::lang::json_schema::{is_json_or_yaml, may_be_part};
use crate::lang::{Language, is_schema};
use crate::model::{AcceptFile, OldNew, Origin, Result};
use crate::source::arguments::{InputType, is_input_name};
use crate::source::formats::{is_pointer_to_set, is_request, is_upload};
use crate::source::plan::is_named_like_version;
use crate::vfs::{ChangedPath, Repository, Workspace, is_lock};

/// The staged commit in the current repository.
pub struct NextCommit<'a> {
    repository: Arc<Repository>,
    settings_name: &'a str,
    /// Path arguments, relative to the repository root.
    named: Vec<PathBuf>,
}

impl<'a> NextCommit<'a> {
    /// Returns `None` if the working directory is in no repository, or a `checked` path is in another
    /// repository. `others` are additional inputs, which can be anywhere.
    pub fn find(
        workspace: &Workspace,
        settings_name: &'a str,
        checked: &[&Path],
        others: &[&Path],
    ) -> Result<Option<Self>> {
        let Some(here) = workspace.try_track(Path::new("."))? else {
            return Ok(None);
        };
        let repository = here.repository;
        for path in checked {
            if workspace
                .try_track(path)?
                .is_some_and(|other| other.repository.git_dir != repository.git_dir)
            {
                return Ok(None);
            }
        }

        let named = checked
            .iter()
            .chain(others)
            .filter_map(|path| repository.path_from_top(path))
            .collect();
        Ok(Some(Self {
            repository,
            settings_name,
            named,
        }))
    }

    /// Whether the commit changes a schema, a `buf.lock`, the settings, the accepted breaks or a file named in the
    /// arguments. Any symlink or submodule counts too, because schemas may be behind it.
    pub fn affects_check(&self) -> Result<bool> {
        let changes = self.repository.staged_changes()?;
        Ok(changes.iter().any(|change| {
            self.is_input(change.path.as_ref())
                || change.involves_symlink_or_submodule()
                || self.has_schema_contents(change)
        }))
    }

    /// Returns the inputs with unstaged changes.
    pub fn unstaged_inputs(&self) -> Result<Vec<Origin>> {
        let files = self.repository.unstaged_files()?;
        let inputs = files
            .iter()
            .map(Path::new)
            .filter(|path| self.is_input(path));
        Ok(inputs
            .map(|path| self.repository.origin_on_disk(path))
            .collect())
    }

    /// Returns the files that the staged changes import, but that are only in the working tree. A
    /// missing import does not fail a check, because it may come from a dependency.
    pub fn untracked_imports(&self) -> Result<Vec<Origin>> {
        let files = self.repository.work_tree_files()?;
        let untracked: HashSet<_> = files
            .untracked()
            .filter(|file| is_schema(file.as_ref()))
            .collect();
        if untracked.is_empty() {
            return Ok(Vec::new());
        }

        let index = self.repository.index_files()?;
        let mut imported = BTreeSet::new();
        for change in self.repository.staged_changes()? {
            for import in self.imports_of(&change) {
                // The index is searched by path suffix, so drop the `../` that an Avro IDL import can have.
                imported.extend(index.find(import.trim_start_matches(['.', '/']), &change.path));
            }
        }
        imported.retain(|file| untracked.contains(file));
        let origin = |file: &str| self.repository.origin_on_disk(file.as_ref());
        Ok(imported.into_iter().map(origin).collect())
    }

    /// Returns the imports of a staged file, or none if it is unreadable. The check reports that error.
    fn imports_of(&self, ChangedPath { path, kinds, ids }: &ChangedPath) -> Vec<String> {
        if let (Some(language), Some(_)) = (Language::of(path.as_ref()), kinds.new)
            && let Ok(text) = self.repository.content(&ids.new)
        {
            return language.scan_file(path.as_ref(), &text).imports;
        }
        Vec::new()
    }

    fn is_input(&self, path: &Path) -> bool {
        is_schema(path)
            || is_lock(path)
            || path.ends_with(self.settings_name)
            || path
                .parent()
                .is_some_and(|parent| parent.ends_with(AcceptFile::DIRECTORY))
            || self.named.iter().any(|named| named == path)
    }

    /// Whether the old or new contents of a changed file are a schema. The extension is not enough,
    /// since most `.json`, `.pb` and `.bin` files are not schemas.
    fn has_schema_contents(&self, change: &ChangedPath) -> bool {
        let OldNew { old, new } = change
            .kinds
            .zip(change.ids.as_ref())
            .map(|(kind, id)| kind.and(Some(id)));
        let path = Path::new(&change.path);
        // A version can have any extension, and be a saved response. The settings that would tell are not read yet.
        let is_numbered = is_named_like_version(&path.with_extension(""));
        let is_response =
            |bytes: &[u8]| InputType::detect(bytes, &Origin::Stdin) == Ok(InputType::Registry);
        // Reading all other files would slow down every commit.
        let may_be_json = is_json_or_yaml(path)
            || may_hold_avro(path)
            || path
                .extension()
                .is_none_or(|name| name.to_string_lossy().contains("schema"));
        // Treat an unreadable file as a schema. The check reports the error if it needs the file.
        (is_input_name(path) || may_be_json || is_numbered)
            && old.into_iter().chain(new).any(|id| {
                self.repository.content(id).ok().is_none_or(|bytes| {
                    is_schema_data(&bytes)
                        || may_be_part(&path.into(), &bytes)
                        || is_pointer_to_set(path, &bytes)
                        || (is_numbered && is_response(&bytes))
                })
            })
    }
}

/// Whether `bytes` is clearly a schema. [`InputType::Registry`] is not enough, because detection also returns
/// it for unrelated JSON, such as a `package.json` with a `type` key.
fn is_schema_data(bytes: &[u8]) -> bool {
    is_upload(bytes)
        || is_request(bytes)
        || matches!(
            InputType::detect(bytes, &Origin::Stdin),
            Ok(InputType::Avro | InputType::Native | InputType::DescriptorSet)
        )
}

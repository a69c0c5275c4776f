//! Inspects the staged changes, so that a hook blocks only commits that concern schemas.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::model::{AcceptFile, Origin, Result};
use crate::source::read::is_json_schema;
use crate::source::request::{InputType, is_input_name};
use crate::vfs::{ChangedPath, Environment, Repositories, Repository, has_suffix};

/// The commit that is being prepared in the current repository.
pub struct NextCommit<'a> {
    repository: Rc<Repository>,
    settings_name: &'a str,
    /// The paths on the command line, from the top of the repository.
    named: Vec<PathBuf>,
}

impl<'a> NextCommit<'a> {
    /// Returns `None` unless the working directory and all `checked` paths are in one repository.
    /// `others` are further inputs, which may be anywhere.
    pub fn find(
        environment: &Environment,
        settings_name: &'a str,
        checked: &[&Path],
        others: &[&Path],
    ) -> Result<Option<Self>> {
        let repositories = Repositories::new(environment);
        let Some(here) = repositories.try_locate(Path::new("."))? else {
            return Ok(None);
        };
        let repository = here.repository;
        for path in checked {
            if repositories
                .try_locate(path)?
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

    /// Whether the commit changes a schema, the settings or the accepted breaks.
    pub fn affects_check(&self) -> Result<bool> {
        let changes = self.repository.staged_changes()?;
        Ok(changes.iter().any(|change| {
            self.is_input(change.path.as_ref())
                || change.involves_symlink_or_submodule()
                || self.is_schema_in_json(change)
        }))
    }

    /// Returns the inputs whose contents on disk are not staged.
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

    fn is_input(&self, path: &Path) -> bool {
        (is_input_name(path) && !has_suffix(path, ".json"))
            || path.ends_with(self.settings_name)
            || path
                .parent()
                .is_some_and(|parent| parent.ends_with(AcceptFile::DIRECTORY))
            || self.named.iter().any(|named| named == path)
    }

    /// Most `.json` files are not schemas, so their contents decide.
    fn is_schema_in_json(&self, change: &ChangedPath) -> bool {
        let path = Path::new(&change.path);
        if !has_suffix(path, ".json") {
            return false;
        }
        let id = if change.kinds.new.is_some() {
            &change.ids.new
        } else {
            &change.ids.old
        };
        self.repository.content(id).is_ok_and(|text| {
            is_json_schema(&text)
                || matches!(
                    InputType::detect(&text, &path.into()),
                    Ok(InputType::Avro | InputType::Native)
                )
        })
    }
}

//! What a check reads, as the options and the settings of a subject describe it.

use std::path::{Path, PathBuf};

use super::argument::Source;
use super::input_type::InputType;
use super::locator::Locator;
use crate::model::{ErrorKind, Exclusions, InputError, Result};
#[cfg(feature = "registries")]
use crate::source::http::Registries;
use crate::vfs::{Environment, MaxSize};

/// The schemas of a check, and how to read them.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Inputs {
    /// The schemas to check. Empty for all schemas of the repository.
    pub proposed: Vec<Source>,
    /// The existing versions, oldest first. Empty for the commit that the current branch, push or
    /// release builds on, or if the proposed schemas are in memory and have no earlier version.
    pub against: Vec<Source>,
    /// Whether paths are read from the git index instead of the work tree.
    pub staged: bool,
    /// Whether all subjects of a branch are checked, as opposed to ones that the user named.
    pub(crate) covers_branch: bool,
    /// Patterns for packages and paths that count as if they were only imported.
    pub exclude: Vec<String>,
    /// The `-I` directories, in order.
    pub proto_paths: Vec<PathBuf>,
    /// The type of all inputs. If it is not set, it is detected.
    pub input_type: Option<InputType>,
    /// The size limit of each input.
    pub max_size: MaxSize,
    /// The directory of `protoward.toml`; empty for the working directory. Outside of a repository,
    /// the files below it can be imported.
    pub base: PathBuf,
    /// The directory with the files that `protoward accept` writes. It need not exist.
    pub accept_files: Option<Source>,
    /// The variables of CI systems and hooks.
    pub environment: Environment,
    /// How to reach live registries.
    #[cfg(feature = "registries")]
    pub registries: Registries,
}

impl Inputs {
    /// The topic or subject among the existing versions, if there is one.
    pub(crate) fn live(&self) -> Option<&Locator> {
        self.against.iter().find_map(Source::locator)
    }

    /// Compiles [`Self::exclude`].
    pub(crate) fn exclusions(&self) -> Result<Exclusions> {
        Exclusions::new(&self.exclude).map_err(|error| {
            let message = format!("invalid exclusion: {error}");
            InputError::new(ErrorKind::Usage, &Path::new(".").into(), message)
        })
    }

    /// Whether the next commit is checked. Files that git does not track will not be in it.
    pub(crate) fn is_for_commit(&self) -> bool {
        self.staged || self.environment.is_hook()
    }
}

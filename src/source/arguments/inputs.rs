//! The inputs of a check, as specified by options and subject settings.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::history_pattern::HistoryPattern;
use super::input_type::{InputType, is_input_name};
use super::json_schema_pattern::JsonSchemaPattern;
use super::source::{Source, place_of};
use crate::client::Connection;
#[cfg(feature = "registries")]
use crate::client::Registries;
use crate::lang::Language;
use crate::lang::protobuf::image::Images;
use crate::model::{ErrorKind, Exclusions, InputError, Result, Share, extensions};
use crate::registry::Locator;
use crate::shell::CommandLine;
use crate::vfs::{Environment, FileTypes, MaxSize, Workspace};

/// The files that protoward can read.
pub const FILE_TYPES: FileTypes = FileTypes {
    schema_suffixes: extensions::OF_ALL_LANGUAGES,
    is_input: is_input_name,
    type_names: |path, text| Language::of_schema(path).scan_type_names(path, text),
    fingerprint: |path, text| Language::of_schema(path).scan_fingerprint(path, text),
};

/// The schemas to check and how to read them.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the settings are independent"
)]
pub struct Inputs {
    /// The schemas to check. If empty, all schemas in the repository are checked.
    pub proposed: Vec<Source>,
    /// The existing versions, oldest first. If empty, defaults to the base commit of the current
    /// branch, push or release. In-memory schemas are treated as new instead.
    pub against: Vec<Source>,
    /// Whether to read paths from the git index instead of the working tree.
    pub staged: bool,
    /// How the command line selected these inputs.
    pub(crate) invocation: Invocation,
    /// Whether the settings have a `[[subject]]`, so that a check without a path only covers the subjects.
    pub(crate) has_subjects: bool,
    /// The paths that the settings name as baselines, for any subject. No program is built from them.
    pub(crate) saved_releases: Arc<[PathBuf]>,
    /// The absolute paths that are in no buf module and no subject. A type that moves there is no longer built.
    pub(crate) outside_modules: Arc<[PathBuf]>,
    /// The absolute paths whose schemas this run checks, for any subject.
    pub(crate) checked_in_run: Arc<HashSet<PathBuf>>,
    /// The command-line options that a suggested command must repeat.
    pub(crate) options: Vec<String>,
    /// Whether `against` stands for the contents of a registry. Normally, a directory or glob of versions
    /// ends before the proposed one. A registry can already hold that version and later ones, so all count.
    pub(crate) is_deployment: bool,
    /// Patterns for packages and paths to treat as import-only.
    pub exclude: Vec<String>,
    /// Those of `exclude` that only `extends` adds. A declaration in `histories` outranks them.
    pub(crate) ignored_by_buf: Vec<String>,
    /// The paths that are versions of each other, relative to [`Self::project_directory`].
    pub histories: Vec<HistoryPattern>,
    /// Whether only [`Self::histories`] and a directory in `proposed` or `against` have versions. Otherwise, numbered
    /// files are taken for versions, and so is a new file that declares a type a second time.
    pub only_declared_histories: bool,
    /// The JSON Schemas to check in a directory. With `None`, these are the files whose `$schema` names a draft, unless the
    /// directory has Protobuf or Avro schemas.
    pub json_schemas: Option<Vec<JsonSchemaPattern>>,
    /// Which files of the inputs are this subject's, if they are not simply in its directory.
    pub(crate) share: Arc<Share>,
    /// The `-I` directories, in order.
    pub proto_paths: Vec<PathBuf>,
    /// The format of all inputs. Detected automatically if `None`.
    pub input_type: Option<InputType>,
    /// The size limit of each input.
    pub max_size: MaxSize,
    /// The directory containing `protoward.toml`, or empty for the working directory. Outside a
    /// repository, any file under it can be imported.
    pub project_directory: PathBuf,
    /// The directories that `protoward accept` writes to. They need not exist.
    pub accept_files: Vec<Source>,
    /// Environment variables set by CI systems and hooks.
    pub environment: Environment,
    /// The workspace of the run, if several subjects share it.
    pub(crate) workspace: Option<Workspace>,
    /// Shared by all subjects that are built from one template.
    pub(crate) images: Images,
    /// Connection settings for live registries.
    #[cfg(feature = "registries")]
    pub registries: Registries,
}

/// Facts about the command line that are lost once it is merged with the settings.
#[derive(Clone, Copy, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct Invocation {
    /// Whether it names no path or subject to check, so that the run covers the whole branch.
    pub covers_branch: bool,
    /// Whether `proposed` comes from a `[[subject]]`, and the command line does not name the same paths.
    pub is_proposed_by_settings: bool,
    /// Whether `proposed` has the changed schemas that belong to no `[[subject]]`, so that nobody named it.
    pub is_outside_subjects: bool,
    /// Whether `proposed` has only saved histories, which take the place of the configured baseline.
    pub replaces_baseline: bool,
}

impl Inputs {
    /// Returns the live topic or subject in the baseline, if any.
    pub(crate) fn live(&self) -> Option<&Locator> {
        self.against.iter().find_map(Source::locator)
    }

    pub(crate) fn sources(&self) -> impl Iterator<Item = &Source> {
        self.proposed.iter().chain(&self.against)
    }

    /// Returns a command line to suggest to the user: `arguments`, followed by the options of this run.
    pub(crate) fn suggest(&self, arguments: &[&str]) -> CommandLine {
        CommandLine::protoward(arguments).with(&self.options)
    }

    /// Returns the shared workspace, or else a new one.
    pub(crate) fn workspace(&self) -> Workspace {
        self.workspace.clone().unwrap_or_else(|| {
            let workspace = Workspace::new(&self.environment, FILE_TYPES);
            workspace.repositories().set_checked(self.places());
            workspace
        })
    }

    /// Returns the paths of the sources, or else the working directory, and the directory of the settings.
    pub(crate) fn places(&self) -> Vec<PathBuf> {
        let mut places = self.sources().filter_map(place_of).collect_vec();
        if places.is_empty() {
            places.push(PathBuf::from("."));
        }
        places.push(Path::new(".").join(&self.project_directory));
        places
    }

    pub(crate) fn connection(&self) -> Connection<'_> {
        Connection {
            #[cfg(feature = "registries")]
            registries: &self.registries,
            environment: &self.environment,
        }
    }

    /// Compiles [`Self::exclude`].
    pub(crate) fn exclusions(&self) -> Result<Exclusions> {
        Exclusions::new(&self.exclude, Arc::clone(&self.share)).map_err(|error| {
            let message = format!("invalid exclusion: {error}");
            InputError::new(ErrorKind::Usage, &Path::new(".").into(), message)
        })
    }

    /// Whether the check probably guards a commit: it has `--staged`, or the pre-commit framework runs it.
    pub(crate) fn is_for_commit(&self) -> bool {
        self.staged || self.environment.is_pre_commit()
    }
}

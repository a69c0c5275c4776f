//! Reads schemas. This is the only module that reads files.
//!
//! A command-line argument names one schema or a history of schemas: `order.proto`, `schemas/`, `git:main`. [`load_proposed`]
//! and [`load_history`] turn it into [`Input`]s. An input is either a [`FileSet`], which contains linked `.proto` files or
//! descriptors, or a [`StoredSchema`] from a registry.
//!
//! | file | job |
//! |---|---|
//! | `argument`, `paths` | split arguments and convert paths |
//! | `read`, `git`, `file_tree` | read files from disk and from git |
//! | `file_set`, `stored_schema` | what was read: linked files, or one version of a topic's schema |
//! | `sources` | reads `.proto` files, with the imports that `import_resolver` and `file_index` find |
//! | `unaffected` | finds the files whose old versions need not be read |
//! | `descriptor_set` | reads descriptor sets; `source_info` finds positions in them |
//! | `native`, `response`, `registry` | read native schema data and registry responses |
//! | `avro_index`, `avro_changes` | find the `.avsc` files that another one uses, and those that changed |
//! | `input_type` | detects what a file contains |
//! | `directory` | finds the versions or the sources in a directory |
//! | `load`, `load_git`, `reader` | read what an argument names |
//! | `project` | finds `protoward.toml` and changed files |
//!
//! Each file uses only those that are declared before it, and the types in this one.

mod error;
mod paths;
mod argument;
mod read;
mod file_index;
mod git;
mod file_tree;
mod source_info;
mod file_set;
mod import_resolver;
mod unaffected;
mod sources;
mod descriptor_set;
mod base_64;
mod native;
mod stored_schema;
mod response;
mod registry;
mod input_type;
mod directory;
mod avro_index;
mod avro_changes;
mod reader;
mod load_git;
mod load;
mod project;

use std::path::{Path, PathBuf};
use std::sync::Arc;

pub use argument::{at_revision, is_git_without_path, range_start, revision_of, staged};
pub use avro_index::{AvroIndexes, avro_files};
pub use error::{InputError, Location};
pub use file_set::{BrokenFile, FileSet};
pub use git::{Base, Repositories, all_schemas, is_ci, is_hook, repository_sources, untracked_source};
pub use input_type::InputType;
pub use load::{load_all, load_history, load_history_of, load_proposed};
pub use load_git::{moved_source, prepare_history, with_changed_avro};
pub use paths::{RepoPaths, is_test_or_third_party, repository_top, shared_parts};
pub use project::{Changes, Project, staged_if_tracked, under};
pub use read::{MaxSize, Stdin};
pub use stored_schema::{Fingerprint, SchemaType, StoredSchema, Unreadable};

use crate::schema::Pool;
use argument::split_tree;
use file_set::SourceMap;
use foldhash::HashMap;

/// How arguments are read.
#[derive(Debug, Default)]
pub struct Options<'a> {
    /// The `-I` directories, in order.
    pub proto_paths: Vec<PathBuf>,
    /// Outside of a repository, files in this directory and below it can be imported. Empty for the working directory.
    pub base: PathBuf,
    /// The type of all inputs. If it is not set, it is detected.
    pub input_type: Option<InputType>,
    /// The size limit of each input.
    pub max_size: MaxSize,
    /// What `-` reads.
    pub stdin: Stdin<'a>,
    /// Git repositories that are already open.
    pub repositories: Repositories,
    /// What is already known about `.avsc` files.
    pub avro_indexes: AvroIndexes,
}

/// The proposed schema that a history belongs to.
#[derive(Clone, Copy, Debug, Default)]
pub struct Proposed<'a> {
    /// Its command-line argument. `git:REF` uses the same path.
    pub argument: Option<&'a str>,
    /// Its files, if all of them are compared with a single version. That version may then lack files that no change affects.
    pub files: Option<&'a FileSet>,
    /// Whether it is compared with the history. Otherwise, it only supplies the path.
    pub is_checked: bool,
}

/// One version of a schema.
#[derive(Clone, Debug)]
pub struct Input {
    /// The name shown to the user: the argument, or the path of a version in a directory.
    pub label: String,
    /// The version number, if there is one.
    pub version: Option<u64>,
    /// Files that were skipped.
    pub notes: Vec<String>,
    content: Content,
}

#[derive(Clone, Debug)]
enum Content {
    /// Registry data, which names its root message.
    Stored(StoredSchema),
    /// Sources or descriptors.
    Files(Arc<FileSet>),
}

impl Input {
    /// Whether it was read from a commit or from the index.
    pub fn is_from_git(&self) -> bool {
        argument::split_tree(&self.label).1.starts_with("git:")
    }

    fn new(label: &str, version: Option<u64>, content: Content) -> Self {
        Self { label: label.to_owned(), version, notes: Vec::new(), content }
    }

    /// A schema whose files were deleted.
    pub fn without_files(label: &str) -> Self {
        let files = FileSet::new(Pool::default(), &[], SourceMap::Sources(HashMap::default()));
        Self::new(label, None, Content::Files(Arc::new(files)))
    }

    /// Whether the input names its root message, as registry data does.
    pub fn names_its_root(&self) -> bool {
        matches!(self.content, Content::Stored(_))
    }

    /// The linked files, unless the input is registry data.
    pub fn files(&self) -> Option<&Arc<FileSet>> {
        match &self.content {
            Content::Stored(_) => None,
            Content::Files(files) => Some(files),
        }
    }

    /// The Protobuf declarations. A pair of a key and a value may have two sets, and an Avro schema has none.
    pub fn pools(&self) -> Vec<Arc<Pool>> {
        match &self.content {
            Content::Files(files) => vec![Arc::clone(files.pool())],
            Content::Stored(schema) => {
                let parts = schema.components().into_iter().flatten().chain([schema]);
                parts.filter_map(|part| Some(Arc::clone(part.reconstruct().ok()?.pool()))).collect()
            }
        }
    }

    /// The full names of possible root messages. Registry data has one; files have the top-level messages of all files that no
    /// other file imports.
    pub fn roots(&self) -> Vec<String> {
        match &self.content {
            Content::Stored(schema) => schema.root_name().into_iter().collect(),
            Content::Files(files) => {
                files.roots().into_iter().map(|id| files.pool()[id].name.to_string()).collect()
            }
        }
    }

    /// Leaves out the files of a package and its subpackages, or those at a path. Returns whether there are such files.
    pub fn exclude(&mut self, pattern: &str) -> bool {
        match &mut self.content {
            Content::Files(files) => Arc::get_mut(files).is_some_and(|files| files.exclude(pattern)),
            Content::Stored(_) => false,
        }
    }

    /// The paths of all sources, as shown to the user.
    pub fn paths(&self) -> Vec<&str> {
        match &self.content {
            Content::Files(files) => files.paths(),
            Content::Stored(schema) => schema.avro_files().iter().map(|file| &*file.path).collect(),
        }
    }

    /// The schema of a topic with this root message. Registry data ignores `root`. Other inputs need it unless they have only
    /// one top-level message.
    ///
    /// Fails if a source has errors, or if the root message cannot be chosen. Whether a stored schema is valid is checked by
    /// [`StoredSchema::reconstruct`].
    pub fn topic(&self, root: Option<&str>) -> Result<StoredSchema, InputError> {
        match &self.content {
            Content::Stored(schema) => Ok(schema.clone()),
            Content::Files(files) => {
                let root = files.root(root, &self.label)?;
                files.source_error().map_or(Ok(()), Err)?;
                Ok(StoredSchema::of_files(&self.label, self.version, files, root))
            }
        }
    }
}

/// The versions that an argument names.
#[derive(Debug, Default)]
pub struct Loaded {
    /// Oldest first. The error of a version that cannot be read takes its place, so that an older one does not become the latest.
    pub inputs: Vec<Result<Input, InputError>>,
    /// Names that were skipped, each with the reason.
    pub skipped: Vec<(String, String)>,
    /// Messages that do not affect the result.
    pub notes: Vec<String>,
    /// Errors in files that are not versions.
    pub errors: Vec<InputError>,
    /// Whether a registry deleted all versions before these.
    pub restarts: bool,
    /// Whether there are no versions because the proposed schema is new.
    pub is_new: bool,
}

impl Loaded {
    /// Adds newer versions, or the error of a version.
    fn add(&mut self, newer: Result<Self, InputError>) {
        match newer {
            Ok(newer) => {
                if newer.restarts {
                    self.restarts = true;
                    self.inputs.clear();
                }
                self.inputs.extend(newer.inputs);
                self.skipped.extend(newer.skipped);
                self.notes.extend(newer.notes);
            }
            Err(error) => self.inputs.push(Err(error)),
        }
    }

    /// The only version. Registry responses can contain several, or none.
    fn only(self, argument: &str) -> Result<Input, InputError> {
        let count = self.inputs.len();
        match <[Result<Input, InputError>; 1]>::try_from(self.inputs) {
            Ok([only]) => only,
            Err(_) if count == 0 => Err(InputError::new(
                "no-schema",
                argument,
                "this registry response contains no schema, or only deleted ones",
            )),
            Err(_) => {
                let message = format!("expected one schema, found a registry response with {count}");
                let help = "pass a file with one schema; for a history, use `--against`, `protoward audit` or `protoward matrix`";
                Err(InputError::new("several-schemas", argument, message).help(help))
            }
        }
    }
}

/// A label as shown to the user.
pub fn readable(label: &str) -> &str {
    if label == "-" { "standard input" } else { label }
}

/// A short name for a version: `main`, `v3.proto`, `schemas.json (version 3)`.
pub fn version_name(label: &str, number: Option<u64>) -> String {
    let place = split_tree(label).1;
    if let Some((revision, _)) = place.strip_prefix("git:").and_then(|place| place.split_once(':'))
        && (number.is_none() || !revision.is_empty())
    {
        return if revision.is_empty() { "the git index" } else { revision }.to_owned();
    }
    let place = readable(place.trim_start_matches("git::"));
    let Some(number) = number else { return place.to_owned() };
    let name = place.rsplit('/').next().unwrap_or(place);
    let mut numbers = name.split(|c: char| !c.is_ascii_digit()).filter_map(|digits| digits.parse().ok());
    // In `orders-1.json`, the number may belong to the name of the topic.
    let is_topic = InputType::of_name(Path::new(name)) == Some(InputType::Native)
        && !name.trim_start_matches('v').starts_with(|c: char| c.is_ascii_digit());
    if !is_topic && numbers.any(|found: u64| found == number) {
        name.to_owned()
    } else {
        format!("{place} (version {number})")
    }
}

/// Whether both paths lead to the same existing file.
pub fn is_same_file(one: &Path, other: &str) -> bool {
    matches!((one.canonicalize(), Path::new(other).canonicalize()), (Ok(one), Ok(other)) if one == other)
}

//! Finds and reads schemas. Only this module reads their files, runs git, and asks registries.
//!
//! A [`Source`] names one schema or a history of schemas: `order.proto`, `schemas/`, `git:main`. [`load()`] completes what the user
//! left out, and turns the sources into a [`History`] for each proposed schema.
//!
//! | file | job |
//! |---|---|
//! | `argument`, `locator`, `inputs`, `environment`, `max_size` | what to read, and how |
//! | `input` | what was read |
//! | `disk`, `git/`, `file_tree` | the files on disk, in a commit or in the index |
//! | `http/` | the connections to live registries |
//! | `file_index`, `avro_index` | which file an import or the name of an Avro type means |
//! | `context`, `cache`, `commands` | what is already open or known |
//! | `detect`, `version_name`, `directory`, `registry/`, `imports/` | what a file or directory contains, and which other files it needs |
//! | `reader` | reads a file or directory in any of these formats |
//! | `proposed`, `existing` | read the two sides of a check |
//! | `resolve`, `avro_changes`, `avro_sets` | decide what to check and what to compare it with |
//! | `memory` | the earlier versions of files with new members |
//! | `additions` | reads only the changed files, if that is enough |
//! | `load` | puts these steps together |
//! | `settings_file`, `branch` | `protoward.toml`, its changes, and those of schemas that its subjects leave out |
//! | `rules/` | the rules about whole files |
//!
//! A failed git command or an unreadable directory never looks like a missing file or an empty list, because a check of nothing
//! passes. So even the question whether a file exists returns a `Result`.

pub mod rules;
mod locator;
mod argument;
mod max_size;
mod commands;
mod environment;
mod paths;
mod disk;
mod http;
mod detect;
mod inputs;
mod input;
mod file_index;
mod cache;
mod git;
mod file_tree;
mod avro_index;
mod context;
mod imports;
mod version_name;
mod directory;
mod registry;
mod reader;
mod avro_sets;
mod avro_changes;
mod proposed;
mod existing;
mod resolve;
mod memory;
mod additions;
mod load;
mod settings_file;
mod branch;

pub use argument::Source;
pub use branch::Branch;
pub use detect::InputType;
pub use environment::Environment;
pub use http::Registries;
pub use input::{Content, History, Input};
pub use inputs::Inputs;
pub use load::{Extent, Loaded, load, load_all, load_history};
pub use locator::Locator;
pub use max_size::MaxSize;
pub use paths::{RepoPaths, is_schema, relative_to_here};
pub use registry::expand;
pub use settings_file::SettingsFile;

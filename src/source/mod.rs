//! Resolves arguments to an ordered list of versions, from files, git or a live registry.
//!
//! A [`Source`] names one schema or a history of schemas: `order.proto`, `schemas/`, `git:main`.
//! [`load()`] completes what the user left out, and turns the sources into a [`History`] for each
//! proposed schema. Start there. Each directory only uses those above it:
//!
//! | directory | job |
//! |---|---|
//! | `http` | the connections to live registries |
//! | `request` | what to read, as the user wrote it |
//! | `tracked` | follows a path through git |
//! | `history` | what was read |
//! | `registry` | the answers of registries, live or saved |
//! | `read` | reads a file or directory in any format |
//! | `plan` | decides what is checked, against what, and which files have to be parsed |
//! | `load` | puts these steps together |
//! | `roots` | chooses the root type of each version, if only one is compared |
//! | `branch` | the settings, and what a whole branch has changed |

#[cfg(feature = "registries")]
mod http;
mod request;
mod context;
mod tracked;
mod history;
mod registry;
mod read;
mod plan;
mod load;
mod roots;
mod branch;

pub use branch::{
    Branch, BranchSearch, NextCommit, SettingsFile, SettingsScope, head_commit, place_of,
    proto_files_in,
};
pub use history::{AcceptFiles, Baseline, History, Input};
#[cfg(feature = "registries")]
pub use http::Registries;
pub use load::{Loaded, load, load_accept_files, load_all, load_history};
pub use read::accept_file::text as accept_file_text;
pub use read::are_versions_of_one_schema;
#[cfg(feature = "registries")]
pub use registry::expand;
pub use request::{
    Extent, InputType, Inputs, LoadOptions, Locator, NameResolver, Source, Topic, is_input_name,
};
pub use roots::{ResolvedHistory, RootOptions};

//! Resolves arguments to an ordered list of versions from files, git or a live registry.
//!
//! A [`Source`] names a schema or a history of schemas: `order.proto`, `schemas/`, `git:main`. The
//! entry point is [`load()`], which fills in defaults and builds a [`History`] for each proposed
//! schema. Each module depends only on the modules listed above it:
//!
//! | module | purpose |
//! |---|---|
//! | `http` | HTTP client for live registries |
//! | `request` | the inputs as specified by the user |
//! | `tracked` | follows a path through git history |
//! | `history` | loaded versions |
//! | `registry` | live and saved registry responses |
//! | `read` | reads a file or directory in any format |
//! | `plan` | selects the proposed sources, the baseline and the files to parse |
//! | `load` | runs the steps above |
//! | `roots` | selects each version's root type when comparing a single type |
//! | `branch` | settings files and branch-wide changes |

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

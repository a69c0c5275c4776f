//! Turns arguments into ordered versions from files, git or a live registry.
//!
//! A [`Source`] names a schema or a history of schemas: `order.proto`, `schemas/`, `git:main`. A
//! [`Plan`] decides what to compare, and [`load()`] then reads it. Start at `plan/planner.rs`.
//!
//! | module | purpose |
//! |---|---|
//! | `arguments` | the inputs as specified by the user |
//! | `formats` | detects and parses the format of a file |
//! | `project` | settings files, and the branch or commit being checked |
//! | `plan` | chooses the versions, and accounts for every changed file |
//! | `contents` | lists the files in the versions of a plan |
//! | `earlier_releases` | finds the releases before a saved baseline that is named alone |
//! | `forgotten_against` | recognizes proposed paths that are versions of each other |
//! | `released` | recognizes the saved versions that `--fix` must not edit |
//! | `saved_past` | finds the saved versions of a source file, which can show a reused number |
//! | `skipped_versions` | points to the versions in a directory that a finished plan does not compare |
//! | `load` | reads the versions of a plan |

mod baseline;
mod arguments;
mod context;
pub mod json_schemas;
mod formats;
mod plan;
mod project;
mod contents;
mod earlier_releases;
mod forgotten_against;
mod released;
mod saved_past;
mod skipped_versions;
mod load;

pub use arguments::{
    Extent, FILE_TYPES, HistoryPattern, InputType, Inputs, JsonSchemaPattern, LoadOptions,
    NameResolver, Source, is_input_name, place_of,
};
pub use baseline::{BRANCH_LOOKUP, name_or_head};
pub use contents::Contents;
pub use earlier_releases::earlier_releases;
pub use forgotten_against::are_versions_of_one_schema;
pub use formats::accept_file::text as accept_file_text;
pub use load::{Loaded, load, load_all};
pub use plan::{
    BranchChanges, Plan, SubjectPlan, holds_histories, in_version_order, is_named_like_version,
    is_saved_history, patterns_for,
};
pub use project::{
    Branch, BranchSearch, NextCommit, SettingsFile, SettingsScope, baseline_commits,
    default_baseline_commits, former_directory, head_commit, merged_commits, settings_place,
};
pub use released::is_released;
pub use saved_past::saved_past;

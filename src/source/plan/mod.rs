//! Decides what to compare.
//!
//! The result is a [`Plan`]: for each subject, a list of [`Job`]s, each of which names the versions of one
//! comparison. Planning lists and scans files, but compares no schemas and queries no registry. Start
//! reading at `planner`. `inventory` says what each file is, and the other modules go by that.
//!
//! # Readings
//!
//! Names do not say for certain whether `v1/` and `v2/` are releases, packages or unrelated. The likeliest reading
//! becomes a job. Each other plausible one becomes a [`Rival`] of that job, which can add a failure, but nothing else.
//! A rival about versions that cannot be loaded leaves the check undecided.
//!
//! | the job assumes that | the rival compares | its breaks |
//! |---|---|---|
//! | a new `v2` is a new schema | `v1` with `v2` | fail if they share a simple name, and are otherwise undecided |
//! | a new `order-7/`, `v1-hotfix` or `01-03-25` is a separate copy | it with `order-6/`, `v1` or each other date | are undecided |
//! | a new file that declares a type a second time is a separate copy | it with the other declarations | are undecided |
//! | a new version in a test or vendor directory is unused | it with its predecessor | are shown, and allowed |
//! | `003` follows `002_size` | it with `002_note` | fail |
//! | an edited `v1` is out of use | `v1` with `v2` | fail if the edit adds them |
//! | `--against DIR` is a history | the sources beside that history | are undecided |
//! | `--against DIR` has the sources of a set | the version that the set continues | fail |
//! | the saved baseline is in use as edited | that baseline as the branch found it | fail |
//! | a copy in `sdk/` keeps a type alive | the same versions, with that type renamed | fail |
//!
//! There is no rival for names that contain their version, such as `shop.v2` or `OrderV2`. Loading adds
//! the readings that depend on imports, and on a path that the baseline lacks.

mod job;
mod saved_versions;
mod named_versions;
mod git;
mod inventory;
mod directories;
mod defaults;
mod existing;
mod saved_copies;
mod audits;
mod hidden_directories;
mod inner_versions;
mod version_roots;
mod unedited_baseline;
mod separate_files;
mod json_schema_jobs;
mod planner;
mod claims;
mod outside;
mod status;

pub use directories::entries::{covered_histories, is_exempt, is_saved_history};
pub use git::moves::{movable_names, unless_unfetched};
pub use git::renames::old_paths;
pub use inventory::layout::patterns_for;
pub use inventory::layout::{
    DeclaredTypes, Intent, Series, VersionEntry, VersionName, holds_histories, in_version_order,
    is_named_like_version,
};
pub use inventory::{SavedAs, SavedCopies};
pub use job::{ChangeScope, Job, PlannedVersion, Rival, VersionRole, VersionSource};
pub use named_versions::SchemaPaths;
pub use planner::{BranchChanges, Plan, SubjectPlan};
pub use saved_versions::SavedVersion;

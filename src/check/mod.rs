//! The pipeline from a subject to its report. It reaches languages and registries only through
//! their traits and enums, but it knows that a subject can be a topic on a broker.
//!
//! | stage | module | purpose |
//! |---|---|---|
//! | plan | [`source`](crate::source) | decides what to compare |
//! | load | [`source`](crate::source), `context` | reads the versions, and resolves their roots |
//! | compare | `compare`, `audit` | selects versions, and collects violations from the engines |
//! | evaluate | [`registry`](crate::registry) | adds the verdict of a registry |
//! | select | `old_breaks`, `old_reuse`, `found_versions` | compares with found versions, and leaves out old breaks |
//! | validate | `validate`, `denied_rules`, `guessed_root`, `uncompared`, `coverage` | reports invalid inputs, the parts that could not be compared, and the gaps in the ledger |
//! | doubt | `readings` | adds the breaks of other plausible readings of the inputs |
//! | merge | `merge` | resolves levels, and deduplicates violations |
//! | suppress | `suppress`, `spent_breaks`, `reviewed_content` | decides which breaks are accepted or allowed |
//! | describe | `describe` | builds the findings |
//! | summarize | `summary` | chooses the last line of a passing report |
//!
//! Start at `pipeline`, which runs the stages.

mod subject;
mod allowed_paths;
mod progress;
mod context;
mod compare;
mod merge;
mod violation_key;
mod old_breaks;
mod old_reuse;
mod found_versions;
mod spent_breaks;
mod reviewed_content;
mod suppress;
mod describe;
mod audit;
mod guessed_root;
mod validate;
mod denied_rules;
mod uncompared;
mod coverage;
mod readings;
mod summary;
mod pipeline;
mod root_users;

pub use pipeline::{audit, audit_with_progress, check, execute, plan};
pub use progress::Progress;
pub use root_users::RootUsers;
pub use subject::Subject;

//! The pipeline from a subject to its report. No step edits the result of an earlier one.
//!
//! | step | file | job |
//! |---|---|---|
//! | load | [`source`](crate::source), `timeline` | reads the versions, and finds the root message in each |
//! | select | `select`, `audit` | decides which versions are compared, or rejects the schema without comparing |
//! | compare | `compare`, `pair` | finds the differences between two versions: typed, and without prose |
//! | judge | `judge` | gives each difference a level |
//! | merge | `merge` | makes one change of all differences that describe the same edit; the highest level counts |
//! | describe | `describe`, `accept`, `advice` | makes it a finding: accepts it if the settings do, and puts it into words |
//!
//! `gaps` finds what could not be compared, `admission` whom Pulsar's broker refuses, and `pipeline` runs the steps.

#![expect(
    clippy::disallowed_names,
    clippy::fn_params_excessive_bools,
    clippy::too_many_lines,
    clippy::type_complexity,
    reason = "old style, to be replaced"
)]

mod accept;
mod subject;
mod timeline;
mod judge;
mod select;
mod language;
mod pair;
mod compare;
mod merge;
mod advice;
mod describe;
mod audit;
mod admission;
mod missing_types;
mod gaps;
mod remark;
mod pipeline;

pub use accept::AcceptedBreak;
pub use pipeline::{audit, check};
pub use subject::Subject;

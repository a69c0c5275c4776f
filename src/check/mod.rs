//! The way from a subject to its report. No step edits the result of an earlier one.
//!
//! | step | module | job |
//! |---|---|---|
//! | load | [`source`](crate::source), `timeline` | reads the versions, and finds their roots |
//! | select | `select`, `audit` | decides which versions are compared |
//! | compare | `compare`, `pair` | collects the claims about two versions, without prose |
//! | ask | `registry` | adds what a registry with Confluent's interface refuses |
//! | judge | `judge` | gives each claim a level |
//! | merge | `merge` | groups the claims about one concern; the highest level counts |
//! | describe | `describe` | makes a finding of each group |
//!
//! `gaps` finds what could not be compared, `admission` whom Pulsar's broker refuses, and `remark`
//! what a compatible verdict promises. Start with `pipeline`, which runs the steps.

mod subject;
mod timeline;
mod judge;
mod select;
mod language;
mod pair;
mod compare;
mod registry;
mod merge;
mod describe;
mod audit;
mod admission;
mod gaps;
mod remark;
mod pipeline;

pub(crate) use pipeline::check_on_branch;
pub use pipeline::{audit, check};
pub use subject::Subject;

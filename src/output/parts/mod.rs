//! Building blocks shared by the output formats.
//!
//! Start with `entry`, the common representation of findings, errors and notes. `diagnostic`
//! renders an entry in full, `listing` limits how many are shown, and `summary` summarizes them.
//! The modules before `entry` are utilities: `printer` builds terminal output, `document` builds
//! JSON, and `view` gives checks and audits a common interface.

pub mod printer;
pub mod document;
pub mod words;
pub mod verdict;
pub mod view;
pub mod entry;
pub mod diagnostic;
pub mod listing;
pub mod scope;
pub mod summary;

//! What the formats are made of.
//!
//! Start with `entry`: a finding, an error or a note as all formats see it. `diagnostic` shows
//! one in full, `listing` decides how many are shown, and `summary` sums them up. The files before
//! `entry` are tools: `printer` builds lines for terminals, `document` builds JSON, and `view`
//! gives checks and audits one interface.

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

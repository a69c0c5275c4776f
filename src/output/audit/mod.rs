//! What all formats say about an audit, and its text for people.
//!
//! Start with `timeline`, which prints it. `answer` is what it comes to, `history` who can read
//! whom, and `excerpt` how much of it is shown. `overview` is the table for many topics or
//! subjects.

pub mod history;
pub mod answer;
pub mod excerpt;
pub mod admission;
pub mod overview;
pub mod timeline;

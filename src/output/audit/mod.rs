//! What all formats say about an audit, and its text for people.
//!
//! Start with `text`, which prints it. `history` says what each version changed and who can read
//! whom, `answer` since when all is compatible, and `admission` whom Pulsar's broker rejects.
//! `excerpt` chooses how much of that is shown. `overview` replaces all of it by one table if there
//! are many topics or subjects. `table` and `grid` lay out text for a terminal.

pub mod history;
pub mod answer;
pub mod excerpt;
pub mod rejected_clients;
mod table;
mod grid;
pub mod overview;
pub mod text;

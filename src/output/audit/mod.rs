//! Audit presentation shared by all formats, plus the text output.
//!
//! Start with `text`. `history` builds the timeline and grid, `answer` determines how far back the
//! history is compatible, and `rejected_clients` describes rejections by Pulsar's broker. `excerpt`
//! limits how much is shown. For many topics or subjects, `overview` replaces all of this with a
//! single table. `table` and `grid` handle terminal layout.

pub mod history;
pub mod answer;
pub mod excerpt;
pub mod rejected_clients;
mod table;
mod grid;
pub mod overview;
pub mod text;

//! Presents the findings of a check as a changelog, for `protoward diff`.
//!
//! `item` classifies and describes one finding, `entries` groups the items, and `formats` prints
//! the result.

mod item;
mod entries;
mod formats;

pub use formats::{ChangelogFormat, render};

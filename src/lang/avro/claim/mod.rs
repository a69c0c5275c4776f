//! Turns the problems of readers and the changes of a diff into claims. Start at [`AvroClaimer`].
//!
//! Every kind of problem with reading belongs to one rule, and `problems` says which. `claimer`
//! gives each such claim the changes that cause it, and `leftovers` has the rules for all others.

mod problems;
mod site;
mod unneeded_defaults;
mod displaced_fields;
mod leftovers;
mod claimer;

pub(super) use claimer::AvroClaimer;
pub use site::{AvroSite, limit_exceeded};

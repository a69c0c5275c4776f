//! Resolves a writer's schema against a reader's, and lists what the reader does not get.

mod problem;
mod endless;
mod read;
mod aliases;
mod silent;
mod edits;
mod problems;

pub use problem::{Kind, Member, Problem};
pub use problems::{AvroEncoding, compare};

//! Decides what is checked, what it is compared with, and which files have to be parsed.
//!
//! Start at [`Plan`], in `sources`. `affected` then chooses the Protobuf files to parse, and `avro`
//! the Avro types.

mod followed;
mod sources;
pub mod affected;
pub mod avro;

pub use followed::FollowedPath;
pub use sources::{Plan, Proposal};

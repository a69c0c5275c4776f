//! Makes a history of each Avro type that is compared.
//!
//! [`split()`] starts from versions that were read, and [`in_git`] from a path and its commits.
//! Both hand their versions to `loader`. `protocol` reports what IDL files have changed besides
//! types.

mod protocol;
mod loader;
mod split;
mod followed;

pub(super) use followed::in_git;
pub(super) use loader::AvroTypeHistory;
pub(super) use split::split;

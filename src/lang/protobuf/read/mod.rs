//! Who can read whom: can values that were written with one version be read with the other?
//!
//! This follows the Protobuf specification, in binary and in JSON. Only what the diff lists has to
//! be looked at. Readers know fields by their numbers, so the rules get those with the same number,
//! whether they are versions of each other or not.
//!
//! `fields` applies the rules to two fields, and `messages` to two messages. If a field has another
//! type now, `replaced` compares the two by their structure. `audience` knows who else is affected:
//! the clients of a method, and those of an HTTP route. Start at `reader`, which puts it all
//! together.
//!
//! Pulsar's broker has its own order and its own limits. Its walk is in `pulsar`, and uses the same
//! rules.

mod fields;
mod audience;
mod messages;
mod replaced;
mod reader;

pub use audience::Audience;
pub use fields::compare_fields;
pub use reader::violations;
pub use replaced::{InnerViolations, TypeUser};

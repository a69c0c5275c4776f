//! The words that all other modules share: what is asked (a strategy, a profile), and what is
//! answered (findings, reports).
//!
//! Nothing here knows Protobuf or Avro, reads a file, or prints.

mod old_new;
mod origin;
mod location;
mod error;
mod strategy;
mod broker;
mod writer_reader;
mod profile;
mod rule;
mod change;
mod impact;
mod claim;
mod fix;
mod acceptance;
mod finding;
mod stated;
mod verdict;
mod unseen;
mod matrix;
mod admission;
mod report;

pub use acceptance::{
    Acceptance, AcceptedBreak, AcceptedChange, Decision, ElementKind, Exception, Footprint,
};
pub use admission::{Admission, Rejection};
pub use broker::{
    Broker, BrokerFacts, Checker, Component, Fingerprint, LineForm, Operation, Role, Side, Work,
};
pub use change::{Change, InnerProperty, Property};
pub use claim::{Claim, Concern};
pub(crate) use error::Result;
pub use error::{ErrorKind, InputError};
pub use finding::{Description, Evidence, Example, Finding, Occurrence, Status, UsedBy};
pub use fix::Fix;
pub use impact::Impact;
pub use location::{BYTE_ORDER_MARK, Lines, Location, Position, position, to_u32};
pub use matrix::{Cell, Matrix, Obstacle};
pub use old_new::OldNew;
pub use origin::{Origin, Version};
pub use profile::{Level, Profile};
pub use report::{Calls, Comparison, Outcome, Remark, Report, SchemaSize};
pub(crate) use rule::rule;
pub use rule::{Levels, Rule};
pub use stated::{StatedClaim, StatedSite};
pub use strategy::{Direction, Strategy};
pub use unseen::{Unseen, UnseenCause, UnseenPart};
pub use verdict::Verdict;
pub use writer_reader::WriterReader;

/// Implements `Display` for enums, so that their values are shown as users write them in options.
macro_rules! display_as_value {
    ($($name:ty),*) => {$(
        impl std::fmt::Display for $name {
            fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                match clap::ValueEnum::to_possible_value(self) {
                    Some(value) => formatter.pad(value.get_name()),
                    None => Ok(()),
                }
            }
        }
    )*};
}

display_as_value!(Checker, Level, Operation, Profile, Strategy);

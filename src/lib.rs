//! Finds changes to Protobuf and Avro schemas that break other programs or stored data.
//!
//! A [`Subject`] says what to compare, and how. [`check()`] compares a proposed schema with its
//! earlier versions, and [`audit()`] each version of a history with the others. Both return a
//! [`Report`] with a [`Verdict`], and a [`Finding`] for each edit.
//!
//! ```
//! use protoward::{Profile, Source, Strategy, Subject, Verdict, check};
//!
//! let old = Source::text("v1.proto", "syntax = 'proto3'; message Order { int32 id = 1; }");
//! let new = Source::text("v2.proto", "syntax = 'proto3'; message Order { int64 id = 1; }");
//! let subject = Subject { profile: Some(Profile::Wire), ..Subject::new(new, [old]) };
//!
//! // Old readers cut off large numbers.
//! let report = check(&subject);
//! assert_eq!(report.verdict(), Verdict::Incompatible);
//! let finding = report.findings().next().unwrap();
//! assert_eq!((finding.rule.id, &*finding.element), ("TYPE_CHANGED", "Order.id"));
//!
//! // That does not matter if readers are upgraded first.
//! let report = check(&Subject { strategy: Some(Strategy::Backward), ..subject });
//! assert_eq!(report.verdict(), Verdict::Compatible);
//! ```
//!
//! The README describes the command line, and `ARCHITECTURE.md` the code.

// A module uses only those above it.
mod parallel;
mod wording;
mod model;
mod protobuf;
mod avro;
mod pulsar;
mod confluent;
mod source;
mod rules;
mod check;
mod settings;
mod output;
mod cli;

// The tests that need private items. `fuzz/` runs some of them.
#[cfg(any(test, fuzzing))]
#[path = "../tests/engine/mod.rs"]
pub mod engine;

pub use check::{Subject, audit, check};
#[doc(hidden)]
pub use cli::main;
pub use model::{
    Acceptance, Broker, Change, Checker, ElementKind, Exception, Finding, InnerProperty,
    InputError, Level, Location, Occurrence, Operation, Outcome, Profile, Property, Report, Rule,
    Status, Strategy, Verdict,
};
pub use source::{Inputs, MemoryFiles, Source};

//! Finds changes to Protobuf and Avro schemas that break other programs or stored data.
//!
//! A [`Subject`] says what to compare, and how. [`check()`] compares a proposed schema with its
//! earlier versions, and [`audit()`] each version of a history with the others. They return a
//! [`CheckReport`] or an [`AuditReport`] with a [`Verdict`], and a [`Finding`] for each edit.
//!
//! ```
//! use protoward::{Format, Impact, Source, Strategy, Subject, Verdict, check};
//!
//! let order = "syntax = 'proto3'; import 'money.proto'; message Order { Money total = 1; }";
//! let version = |name: &str, money: &str| {
//!     Source::directory(name, [("order.proto", order), ("money.proto", money)])
//! };
//! let old = version("v1", "syntax = 'proto3'; message Money { int32 cents = 1; }");
//! let new = version("v2", "syntax = 'proto3'; message Money { int64 cents = 1; }");
//!
//! let mut subject = Subject::new(new, [old]);
//! subject.profile = Some("wire".parse()?);
//!
//! // Old readers cut off large numbers.
//! let report = check(&subject);
//! assert_eq!(report.verdict(), Verdict::Incompatible);
//! assert_eq!(report.verdict().to_string(), "incompatible");
//! let finding = report.findings().next().unwrap();
//! assert_eq!((finding.rule.id, &*finding.element), ("TYPE_CHANGED", "Money.cents"));
//! assert_eq!(finding.impact(), Some(Impact::Misread));
//! println!("{}", report.render(Format::Markdown));
//!
//! // That does not matter if readers are upgraded first.
//! subject.strategy = Some(Strategy::Backward);
//! assert_eq!(check(&subject).verdict(), Verdict::Compatible);
//! # Ok::<(), protoward::UnknownName>(())
//! ```
//!
//! Avro schemas work in the same way: [`Source::text`] and [`Source::directory`] tell the language
//! from the names and contents of the files.
//!
//! Always look at the [verdict](CheckReport::verdict). An input that cannot be read has no
//! findings, but an [error](CheckReport::all_errors).
//!
//! # What it touches
//!
//! Only what a subject names is read. With [`Source::text`] and [`Source::directory`], that is
//! nothing but memory. The library does not read `protoward.toml` or environment variables of its
//! own, and writes no file. Large inputs use a pool of threads that is its own.
//!
//! # Features
//!
//! With `default-features = false`, none of these is compiled:
//!
//! - `registries`: live registries as sources, over HTTP and TLS.
//! - `html`: `AuditReport::render_html`.
//! - `cli`: both of them, and the program `protoward`. This is the default.
//!
//! The README describes the command line, and `ARCHITECTURE.md` the code.

#![cfg_attr(
    not(feature = "cli"),
    allow(
        dead_code,
        unused_imports,
        reason = "the modules that the library shares with the program have parts for the latter"
    )
)]

// A module uses only those above it.
mod parallel;
mod wording;
mod base_64;
mod model;
mod vfs;
#[expect(
    unnameable_types,
    reason = "its types only seem reachable, through private methods of `OldNew`"
)]
mod lang;
mod registry;
mod source;
mod rules;
mod check;
#[cfg(feature = "cli")]
mod settings;
mod output;
#[cfg(feature = "cli")]
mod cli;

// The tests that need private items. `fuzz/` runs some of them.
#[cfg(all(feature = "cli", any(test, fuzzing)))]
#[path = "../tests/unit/mod.rs"]
pub mod tests;

pub use check::{Subject, audit, check};
#[cfg(feature = "cli")]
#[doc(hidden)]
pub use cli::main;
pub use model::{
    Acceptance, AllowEntry, AuditReport, AuditResult, Broker, BrokerFacts, Cell, Change,
    ChangeClass, ChangeKind, CheckReport, CheckResult, Checker, Comparison, Component, Description,
    Diagnostic, Diagnostics, Direction, ElementKind, ErrorKind, Example, Finding, Fingerprint, Fix,
    GitBaseline, Impact, Incompatibility, Incomplete, IncompleteCause, InnerProperty, InputError,
    InputLog, InvalidValue, Level, Levels, Location, Matrix, MissingData, Occurrence, OldNew,
    Operation, Origin, Profile, Property, RejectedClients, Rejection, Role, Rule, SchemaSize, Side,
    Status, Strategy, SubjectResult, Summary, UnknownName, UpgradeOrder, UsedBy, Verdict, Version,
    Work, WriterReader,
};
pub use output::{Format, Style, Verbosity};
#[cfg(feature = "registries")]
pub use source::Registries;
pub use source::{InputType, Inputs, Locator, Source, Topic};
pub use vfs::{Environment, GitPath, MaxSize, MemoryFiles, Revision};

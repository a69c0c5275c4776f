//! Finds changes to Protobuf, Avro and JSON schemas that break other programs or stored data.
//!
//! The core is the directional contract of Apache Pulsar's PIP-246: can a reader's schema read the
//! data of a writer's? [`can_read`] answers that for two Protobuf messages, and a [`Strategy`]
//! applies the question to a history. [`pip246`] lists the rules. See also `examples/can_read.rs` and
//! `examples/build_script.rs`.
//!
//! A [`Subject`] holds the schemas and settings. [`check()`] compares a proposed schema with its
//! earlier versions, and [`audit()`] compares all versions of a history. They return a
//! [`CheckReport`] or an [`AuditReport`] with a [`Verdict`] and one [`Finding`] per change.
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
//! // Old readers truncate large numbers.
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
//! Avro schemas work the same way. [`Source::text`] and [`Source::directory`] detect the language
//! from file names and contents.
//!
//! Always check the [verdict](CheckReport::verdict): an unreadable input produces an
//! [error](CheckReport::all_errors) rather than a finding.
//!
//! # Side effects
//!
//! The library only reads the subject's inputs, and [`Source::text`] and [`Source::directory`] are
//! entirely in memory. It does not read `protoward.toml` or any environment variables of its own,
//! and never writes files. Large inputs are processed on a private thread pool.
//!
//! # Features
//!
//! Set `default-features = false` to disable all of these:
//!
//! - `registries`: live registries as sources, over HTTP and TLS.
//! - `html`: `AuditReport::render_html`.
//! - `cli`: both of the above, plus the `protoward` binary. Enabled by default.
//!
//! The README describes the command line, and `ARCHITECTURE.md` the code.

#![cfg_attr(
    not(feature = "cli"),
    allow(
        dead_code,
        unused_imports,
        reason = "shared modules contain items that only the binary uses"
    )
)]

// Each module depends only on the modules listed above it.
mod parallel;
mod shell;
mod wording;
mod base_64;
mod hex_float;
mod model;
#[expect(
    unnameable_types,
    reason = "its types only seem reachable, through private methods of `OldNew`"
)]
mod compiler;
mod vfs;
#[expect(
    unnameable_types,
    reason = "its types only seem reachable, through private methods of `OldNew`"
)]
mod lang;
pub mod pip246;
mod registry;
mod history;
mod client;
mod source;
mod rules;
mod check;
#[cfg(feature = "cli")]
mod settings;
mod output;
#[cfg(feature = "cli")]
mod cli;

// Tests that need private items. Some also serve as fuzz targets in `fuzz/`.
#[cfg(all(feature = "cli", any(test, fuzzing)))]
pub mod tests;

pub use check::{Subject, audit, check};
#[cfg(feature = "cli")]
#[doc(hidden)]
pub use cli::main;
#[cfg(feature = "registries")]
pub use client::Registries;
pub use model::{
    Acceptance, AllowEntry, AuditReport, AuditResult, Broker, Cell, Change, ChangeClass,
    CheckReport, CheckResult, Checker, Description, Diagnostic, Diagnostics, Direction,
    ElementKind, ErrorKind, Example, Finding, Fix, Help, Impact, Incomplete, IncompleteCause,
    InnerProperty, InputError, InputLog, InvalidValue, Level, Location, Matrix, MissingData, Note,
    Occurrence, OldNew, Operation, Origin, Profile, Property, Rule, RuleClass, Status, Strategy,
    SubjectResult, Summary, UnknownName, UpgradeOrder, Verdict, Version,
};
pub use output::Format;
pub use pip246::can_read;
pub use prost_reflect;
pub use registry::{Locator, Topic};
pub use source::{HistoryPattern, InputType, Inputs, JsonSchemaPattern, Source};
pub use vfs::{Environment, GitPath, MaxSize, MemoryFiles, Revision};

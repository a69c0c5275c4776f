//! Types shared by all other modules: check options (strategies, profiles) and results (findings,
//! reports).
//!
//! This module is independent of Protobuf and Avro, and performs no I/O.

mod old_new;
mod origin;
mod location;
mod error;
mod incomplete;
mod options;
mod writer_reader;
mod layout;
mod share;
mod exclusions;
mod scanned;
mod finding;
pub mod rules;
mod level_policy;
mod ledger;
mod report;

pub(crate) use error::Result;
pub use error::{ErrorKind, InputError, InvalidValue};
pub use exclusions::{Exclusions, PathPatterns, SavedCopy, UNSTABLE, is_unstable};
pub use finding::acceptance::{
    AcceptFile, Acceptance, AcceptedBreak, AcceptedChange, AllowEntry, ChangeClass, ElementKind,
    SuppressionKey,
};
pub use finding::cause::Cause;
pub use finding::change::{Change, ChangeKind, InnerProperty, Property};
pub use finding::described::{
    Description, Evidence, Example, ExampleText, Finding, Occurrence, Signature, Status, UsedBy,
    UserKind,
};
pub use finding::file_level::{FileNode, FileViolation};
pub use finding::fix::{Fix, FixEffect};
pub use finding::help::Help;
pub use finding::impact::Impact;
pub use finding::violation::{DedupKey, Violation};
pub use incomplete::{Incomplete, IncompleteCause, MissingData};
pub use layout::{
    INSTALLED_PACKAGES, SourceFile, extensions, file_name, further_copy_directories, is_archived,
    is_downloaded, is_for_tests, is_in_copy_directory, is_in_release, is_named_like_copy,
    is_test_or_third_party, shared_parts,
};
pub use ledger::{Gaps, Ledger, Obligation};
pub use level_policy::LevelPolicy;
pub use location::{BYTE_ORDER_MARK, Lines, Location, Position, position, to_u32, with_lf};
pub use old_new::OldNew;
pub use options::broker::{
    Broker, BrokerFacts, Checker, Component, Fingerprint, LineForm, Operation, Role, Side, Work,
};
pub(crate) use options::choice::parse_by_name;
pub use options::choice::{Choice, UnknownName};
pub use options::profile::{Level, Profile};
pub(crate) use options::rule::rule;
pub use options::rule::{Rule, RuleClass};
pub use options::strategy::{Direction, Strategy};
pub use origin::{Origin, Version, operand, with_slashes};
pub use report::audit::{AuditReport, AuditResult};
pub use report::baseline::GitBaseline;
pub use report::check::{CheckReport, CheckResult, DeclaredNames, MissingInput};
pub use report::diagnostic::{Diagnostic, Diagnostics, Note};
pub use report::input_log::InputLog;
pub use report::matrix::{Cell, CellCause, Matrix};
pub use report::rejected_clients::{ASSUMES_PIP_246, RejectedClients, Rejection};
pub use report::subject::{Comparison, SchemaSize, SubjectResult, Summary, UpgradeOrder};
pub use report::verdict::Verdict;
pub use scanned::{FullName, ScannedExtension, ScannedFile, ScannedType, TypeUse};
pub use share::{OwnHistories, Share, SourcePath};
pub use writer_reader::WriterReader;

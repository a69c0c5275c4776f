//! The compatibility contract of Apache Pulsar's [PIP-246], as its broker implements it.
//!
//! The contract asks one question. [`can_read(writer, reader)`](can_read()): can a program with the
//! reader's schema read every value that the writer's schema declares? A
//! [`Strategy`](crate::Strategy) asks it of a proposed schema and the existing ones:
//!
//! | strategy | requires |
//! |---|---|
//! | `BACKWARD` | `can_read(latest, proposed)` |
//! | `FORWARD` | `can_read(proposed, latest)` |
//! | `FULL` | both |
//! | `…_TRANSITIVE` | the same for every existing schema, not only the latest |
//!
//! # Rules
//!
//! The checker starts at the two root messages, and follows the fields that have the same number.
//! It applies these rules in order. All profiles share the functions in `lang/protobuf/rules/`.
//!
//! | the contract requires that | implemented in `lang/protobuf/rules/` by |
//! |---|---|
//! | the roots have the same full name | `root_message_changed::check` |
//! | a field name keeps its number | `field_number_changed::moved` |
//! | the writer sets each field that the reader requires | `required_field_not_guaranteed::check` |
//! | the writer sets at most one member of the reader's oneof | `oneof_conflict::check` |
//! | both fields are maps, or neither | `map_changed::check` |
//! | both fields are repeated, or neither | `cardinality_changed::check` |
//! | both fields have the same type | `type_changed::check` |
//! | both fields have the same default | `default_changed::check` |
//! | the writer validates UTF-8 if the reader does | `utf8_validation_added::check` |
//! | enum names keep their numbers, and a closed reader knows every value | `enum_value_not_readable::violation`, for each of `unreadable_values` in `compare/impact/enums.rs` |
//!
//! | the answer is undecided if | implemented in this directory by |
//! |---|---|
//! | a schema uses an unsupported feature, such as an extension range | `Scanner::scan_from` in `scan.rs` |
//! | the comparison exceeds its work budget | `WorkBudget::charge` in `budget.rs` |
//!
//! `walk.rs` calls all of these. Its order and costs determine what the broker reports, so
//! `docs/contributing/contract.md` specifies them, and the conformance vectors pin them. The pipeline
//! enters through `roots.rs`, or through `files.rs` if the user names no root.
//!
//! [PIP-246]: https://github.com/apache/pulsar/blob/master/pip/pip-246.md

mod budget;
mod facts;
mod scan;
mod walk;
mod can_read;
mod roots;
mod files;

pub use can_read::{Incompatibility, InvalidSchema, Readability, RootMessage, Undecided, can_read};
pub(crate) use files::compare_files;
pub(crate) use roots::compare_roots;
pub(crate) use scan::Scan;
#[cfg(any(test, fuzzing))]
pub(crate) use walk::{BrokerReading, walk};

/// The page of `protoward explain PIP-246`.
pub(crate) const PAGE: &str = include_str!("PIP-246.md");

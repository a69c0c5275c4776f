//! What Confluent's Schema Registry refuses, as version 8.3.1 does with its default settings.
//!
//! The registry does not ask who can read whom, but has rules of its own: it accepts a renumbered
//! field, and refuses to lose a message that nobody uses. `docs/contributing/confluent-contract.md`
//! lists them. They are in [`protobuf`] and [`avro`], and `answer` reads what a live registry says.
//!
//! Each refusal is a claim of `REGISTRY_REJECTS`. It has the element and the concern that our own
//! rules give to the same edit, so that users get one finding for both.

mod words;
mod answer;
pub mod protobuf;
pub mod avro;

pub use answer::{LiveReason, LiveRefusal, LiveVerdict};

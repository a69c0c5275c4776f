//! PIP-246's `can_read`, for programs that already have descriptors.

use base64::prelude::{BASE64_STANDARD, Engine};
use prost_reflect::MessageDescriptor;
use serde_json::json;

use crate::check::{Subject, check};
use crate::model::{CheckReport, Strategy};
use crate::source::Source;

/// Checks whether a program that uses `reader` can read the data written with `writer`, as Apache
/// Pulsar's PIP-246 defines it.
///
/// The report's [verdict](CheckReport::verdict) is the answer. It is undecided if a message uses a
/// feature that PIP-246 does not cover, such as extension ranges. The two messages must have the same
/// full name. For other rules, or a whole history, pass [`Source::descriptors`] to [`check()`].
pub fn can_read(writer: &MessageDescriptor, reader: &MessageDescriptor) -> CheckReport {
    let mut subject = Subject::new(as_stored("reader", reader), [as_stored("writer", writer)]);
    subject.strategy = Some(Strategy::Backward);
    check(&subject)
}

/// Encodes a message as a Pulsar client would, which also selects the `pulsar` profile.
fn as_stored(name: &str, message: &MessageDescriptor) -> Source {
    let data = json!({
        "fileDescriptorSet": BASE64_STANDARD.encode(message.parent_pool().encode_to_vec()),
        "rootMessageTypeName": message.full_name(),
        "rootFileDescriptorName": message.parent_file().name(),
    });
    Source::text(name, data.to_string())
}

//! The contract's question, for programs that already have descriptors.

use std::sync::Arc;

use itertools::Itertools;
use prost_reflect::MessageDescriptor;

use super::walk::walk;
use crate::compiler::descriptor::FileDescriptor;
use crate::compiler::descriptor::decode::decode_set;
use crate::compiler::schema::{Schema, strip_package};
use crate::compiler::{Declarations, link};
use crate::lang::protobuf::Matching;
use crate::model::{BrokerFacts, Direction, OldNew, Rule};

/// Checks whether a program that uses `reader` can read the data written with `writer`, as
/// [PIP-246](crate::pip246) defines it.
///
/// Like the broker, this returns only the first problem. For all of them, for other rules or for a
/// whole history, use [`check()`](crate::check()). See `examples/can_read.rs`.
pub fn can_read(writer: &RootMessage, reader: &RootMessage) -> Readability {
    let matching = Matching::of_roots(OldNew {
        old: &writer.0,
        new: &reader.0,
    });
    let violations = walk(&matching, Direction::Backward).violations;
    let Some(first) = violations.into_iter().next() else {
        return Readability::Readable;
    };

    let facts: BrokerFacts = *first.pulsar_rejection.unwrap_or_default();
    let path = facts.path.unwrap_or(first.element);
    if first.is_undecided {
        return Readability::Undecided(Undecided {
            rule: first.rule,
            path,
            feature: facts.detail,
        });
    }
    Readability::Incompatible(Incompatibility {
        rule: first.rule,
        path,
        field: facts.field,
        writer: facts.writer.unwrap_or_default(),
        reader: facts.reader.unwrap_or_default(),
    })
}

/// The answer of [`can_read`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub enum Readability {
    /// The reader can read all of the writer's values.
    Readable,
    /// The schemas violate a rule.
    Incompatible(Incompatibility),
    /// The contract has no answer, so the broker rejects the schema.
    Undecided(Undecided),
}

/// The first violated rule, with the values that the broker logs. It truncates long ones.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Incompatibility {
    /// The rule, such as `TYPE_CHANGED`.
    pub rule: &'static Rule,
    /// The root's full name, followed by the reader's field names: `shop.Order.total.cents`.
    pub path: String,
    /// The field number. `None` if the roots have different names.
    pub field: Option<i32>,
    /// What the writer declares, such as `INT64`.
    pub writer: String,
    /// What the reader declares, such as `INT32`.
    pub reader: String,
}

/// Why a comparison has no answer.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Undecided {
    /// `UNSUPPORTED_FEATURE` or `COMPARISON_LIMIT_EXCEEDED`.
    pub rule: &'static Rule,
    /// The message or field at which the checker stopped.
    pub path: String,
    /// The unsupported feature, such as `extension range or MessageSet`.
    pub feature: Option<String>,
}

/// A message with all types that it uses: the schema of a writer or a reader. Cheap to clone.
#[derive(Clone, Debug)]
pub struct RootMessage(Schema);

/// Explains why descriptors do not make a [`RootMessage`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidSchema(String);

impl RootMessage {
    /// Loads the message called `name`, such as `shop.Order`, from an encoded `FileDescriptorSet`,
    /// as written by `protoc --include_imports -o`. Supports proto2, proto3 and Editions.
    /// As in a stored schema, an unambiguous name can omit the package.
    ///
    /// # Errors
    ///
    /// Fails if the set is malformed or lacks the message, or if the message's file or one of its
    /// imports is missing or invalid.
    pub fn decode(descriptor_set: &[u8], name: &str) -> Result<Self, InvalidSchema> {
        let files = decode_set(descriptor_set)
            .map_err(|error| InvalidSchema(format!("not a valid descriptor set: {error}")))?;
        let name = name.trim_start_matches('.');
        let file = declaring_file(&files, name)?;

        let declarations = files.iter().map(Declarations::from_descriptor).collect();
        let (pool, _) = link(declarations, Some(&file.name));
        let root = pool.find_root(&file.name, name).map_err(InvalidSchema)?;
        Ok(Self(Schema::new(Arc::new(pool), root)))
    }
}

impl TryFrom<&MessageDescriptor> for RootMessage {
    type Error = InvalidSchema;

    fn try_from(message: &MessageDescriptor) -> Result<Self, InvalidSchema> {
        Self::decode(&message.parent_pool().encode_to_vec(), message.full_name())
    }
}

/// Finds the file of a message by its full name, or else by its name within the package.
fn declaring_file<'f, 'a>(
    files: &'f [FileDescriptor<'a>],
    name: &str,
) -> Result<&'f FileDescriptor<'a>, InvalidSchema> {
    let encloses = |file: &FileDescriptor<'_>, relative_name: &str| {
        let outermost = relative_name.split('.').next().unwrap_or_default();
        file.messages
            .iter()
            .any(|message| message.name == outermost)
    };
    for file in files {
        if strip_package(name, &file.package).is_some_and(|relative| encloses(file, relative)) {
            return Ok(file);
        }
    }

    match files
        .iter()
        .filter(|file| encloses(file, name))
        .at_most_one()
    {
        Ok(Some(file)) => Ok(file),
        Ok(None) => Err(InvalidSchema(format!("the set has no message `{name}`"))),
        Err(_) => Err(InvalidSchema(format!("`{name}` needs its package"))),
    }
}

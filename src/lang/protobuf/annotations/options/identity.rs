//! Checks whether the options of two declarations compile to the same bytes.
//!
//! This is stricter than `compare`. It also considers options that are explicitly set to their
//! default, and custom options when one version is a source file and the other a descriptor.

use std::collections::{BTreeMap, HashMap};

use itertools::Itertools;

use super::OptionValue;
use super::definitions::{FieldDefinition, OptionDefinitions};
use super::names::OptionPlace;
use super::read::read_as_written;
use crate::compiler::descriptor::options::WrittenOption;
use crate::compiler::schema::{ElementId, File, FileFormat, MessageId, Pool, Schema};
use crate::model::OldNew;

/// A declaration's option values, keyed by field number.
type ValuesByNumber = BTreeMap<u32, Vec<OptionValue>>;

/// What a compiler does with a member of an option that has no presence, and is set to zero.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Zeros {
    Kept,
    /// Like protoc 3.21, which drops `masked` from `(care) = { masked: false }`, but stores
    /// `(care).masked = false`.
    DroppedFromLiterals,
    /// Like protoc 23 and later, and buf.
    Dropped,
}

impl Zeros {
    /// Returns the zeros that the compiler of a `stored` schema can be trusted to drop.
    ///
    /// The only clue is the schema's copy of `descriptor.proto`. A client sends that of its runtime, which can be
    /// newer than its compiler. So this asks for a message from release 27, which no 3.x runtime has.
    fn dropped_by_compiler_of(stored: &Pool) -> Self {
        const RECENT: &str = "google.protobuf.FieldOptions.FeatureSupport";
        let is_compiled = |file: &File| file.format == FileFormat::Descriptor && !file.is_bundled;
        let mut messages = stored.messages.iter();
        match messages.find(|message| &*message.name == RECENT) {
            Some(message) if is_compiled(&stored[message.file]) => Self::Dropped,
            _ => Self::DroppedFromLiterals,
        }
    }

    /// Returns `Kept` or `Dropped` for the option that consists of `parts`.
    fn in_option(self, parts: &[WrittenOption<'_>]) -> Self {
        let is_dropped = |part: &WrittenOption<'_>| match (self, part) {
            (Self::Dropped, WrittenOption::Text { .. }) => true,
            (Self::DroppedFromLiterals, WrittenOption::Text { rest, .. }) => {
                rest.trim_ascii_start().starts_with(b"=")
            }
            // A descriptor is already compiled, so its zeros are among the bytes that the broker compares.
            _ => false,
        };
        if parts.iter().all(is_dropped) {
            Self::Dropped
        } else {
            Self::Kept
        }
    }
}

/// Whether both versions of each declaration set the same options to the same values. The old schema is the
/// stored one.
///
/// Returns `false` if a missing option definition makes this impossible to determine.
pub fn are_identical(schemas: OldNew<&Schema>, declarations: &[OldNew<ElementId>]) -> bool {
    let pools = schemas.map(|schema| &**schema.pool());
    // A file that the root does not import can give another option the same name or number.
    let extensions = schemas.map(|schema| {
        let extended_message = |&id: &MessageId| &*schema.pool()[id].name;
        schema.extensions().into_group_map_by(extended_message)
    });
    let dropped = Zeros::dropped_by_compiler_of(pools.old);

    declarations.iter().all(|&ids| {
        let written = pools.zip(ids).map(|(pool, id)| pool.options(id));
        let have_same_values = |zeros| {
            let old = read_by_number(pools.old, &extensions.old, ids.old, zeros);
            old.is_some() && old == read_by_number(pools.new, &extensions.new, ids.new, zeros)
        };
        written.old == written.new || have_same_values(Zeros::Kept) || have_same_values(dropped)
    })
}

/// Parses a declaration's options, keyed by field number so that source files and descriptors are
/// comparable. Returns `None` if an option is malformed, or is neither known nor one of the `extensions`,
/// which are keyed by the message that they extend.
fn read_by_number(
    pool: &Pool,
    extensions: &HashMap<&str, Vec<MessageId>>,
    declaration: ElementId,
    zeros: Zeros,
) -> Option<ValuesByNumber> {
    let options = pool.options(declaration);
    let Some(target) = options.target() else {
        // The declaration sets no options.
        return Some(ValuesByNumber::new());
    };
    let place = OptionPlace {
        pool,
        declaration,
        target,
    };
    let mut definitions = OptionDefinitions::known(target);
    if let Some(ids) = extensions.get(&*format!("google.protobuf.{}Options", <&str>::from(target)))
    {
        definitions.add_extensions(pool, ids);
    }

    // Several statements or records can each set a part of the same option.
    let mut parts_by_number: BTreeMap<u32, Vec<WrittenOption<'_>>> = BTreeMap::new();
    for option in options.list().iter() {
        let number = match option {
            WrittenOption::Text { name, .. } => number_of(name, place, &definitions)?,
            WrittenOption::Encoded(_) => option.record()?.number,
            // Compilers strip extension range options from descriptors.
            WrittenOption::InRange { .. } => continue,
        };
        parts_by_number.entry(number).or_default().push(option);
    }

    let mut values = ValuesByNumber::new();
    for (number, parts) in parts_by_number {
        let definition = definitions.by_number(number)?;
        let zeros = zeros.in_option(&parts);
        let written = read_as_written(&parts, Some(definition))?.into_iter();
        let kept: Vec<_> = written
            .filter_map(|value| at_runtime(value, definition, zeros))
            .collect();
        if !kept.is_empty() {
            values.insert(number, kept);
        }
    }
    Some(values)
}

/// Strips the parts of an option that compilers do not store: those with [source retention], and possibly
/// `zeros`. Returns `None` if the option itself has source retention. A message is stored even if it is empty.
///
/// [source retention]: https://protobuf.dev/programming-guides/proto3/#option-retention
fn at_runtime(
    value: OptionValue,
    definition: FieldDefinition<'_>,
    zeros: Zeros,
) -> Option<OptionValue> {
    if definition.field.options().read().get("retention").word() == "RETENTION_SOURCE" {
        return None;
    }
    let (OptionValue::Message(fields), Some(message)) = (&value, definition.message()) else {
        return Some(value);
    };

    let mut kept = Vec::new();
    for (name, value) in fields.iter().cloned() {
        let value = match message.by_name(&name) {
            Some(member) => at_runtime(value, member, zeros)
                .filter(|value| !is_implied(value, member, definition, zeros)),
            None => Some(value),
        };
        kept.extend(value.map(|value| (name, value)));
    }
    Some(OptionValue::Message(kept))
}

/// Whether setting a `member` of `parent` to `value` gives the same bytes as leaving it out.
fn is_implied(
    value: &OptionValue,
    member: FieldDefinition<'_>,
    parent: FieldDefinition<'_>,
    zeros: Zeros,
) -> bool {
    // Compilers complete a map entry, so `{ key: "a" }` is stored as `{ key: "a", value: {} }`.
    if parent.field.is_map {
        return member.is_zero(value) || !value.is_set();
    }
    let has_presence = member.field.has_presence || member.field.is_extension();
    zeros == Zeros::Dropped && !has_presence && member.is_zero(value)
}

/// Resolves an option name in a source file to its field number.
fn number_of(name: &str, place: OptionPlace<'_>, options: &OptionDefinitions<'_>) -> Option<u32> {
    let field = match place.resolve(name, options.declared()) {
        Some(extension) => extension,
        None => options.known_by_name(name)?.field,
    };
    Some(field.number.cast_unsigned())
}

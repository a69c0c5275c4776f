//! Turns the reservations that a rule suggests into fixes, and checks with two compilers that the
//! fixed file is still valid.

use foldhash::HashMap;
use prost_reflect::DescriptorPool;
use prost_reflect::prost_types::field_descriptor_proto::Type;
use prost_reflect::prost_types::{
    DescriptorProto, EnumDescriptorProto, EnumOptions, FileDescriptorProto,
};

use super::FileSet;
use super::descriptor::{EnumDescriptor, MessageDescriptor};
use super::matching::Members;
use super::schema::{ElementId, Reserved};
use super::syntax::{self, Insertion, Span};
use crate::model::Fix;

/// Makes the fixes for one version.
#[derive(Default)]
pub struct Fixer {
    /// Where statements go in each message or enum, or `None` if no place was found. This is cached
    /// because a message needs a fix for each removed field, and there may be thousands.
    insertions: HashMap<ElementId, Option<Insertion>>,
}

/// What becomes of a finding once its fix is applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FixEffect {
    /// The finding is gone.
    RemovesFinding,
    /// The finding stays. For example, if removing a field is a breaking change, reserving its
    /// number does not undo that.
    LeavesFinding,
}

impl Fixer {
    /// Returns a fix that reserves some numbers and names in the message or enum `owner`.
    ///
    /// Returns `None` unless `owner` is in a source that the user named. Imports may belong to
    /// others, and a descriptor set has no text to edit.
    pub fn add(
        &mut self,
        files: &FileSet,
        owner: ElementId,
        reserved: &Reserved,
        effect: FixEffect,
    ) -> Option<Fix> {
        let pool = files.pool();
        let declaration = pool.descriptor_path(owner);
        let text = files.texts.get(&declaration.file)?;
        if !files.is_own(pool.file(owner)) {
            return None;
        }

        let insertion = self
            .insertions
            .entry(owner)
            .or_insert_with(|| text.insertion(&declaration.path))
            .as_ref()?;

        let names: Vec<&str> = reserved.names().iter().map(|name| &**name).collect();
        let statements =
            Members::of(pool, pool.owner(owner))?.reserving(reserved.numbers(), &names);

        // Each statement is a part of its own, so that it is written once if two fixes add it.
        let Insertion {
            indentation,
            terminator,
            ..
        } = insertion;
        let mut parts = vec![insertion.leading_space.to_owned()];
        for statement in &statements {
            parts.push(format!("{indentation}{statement}{terminator}"));
        }

        let empty_span = Span {
            start: insertion.offset,
            end: insertion.offset,
        };
        Some(Fix {
            title: format!("add `{}`", statements.join(" ")),
            is_complete: effect == FixEffect::RemovesFinding,
            location: text.location(empty_span),
            offset: insertion.offset as usize,
            parts,
            original: text.parsed_text(),
        })
    }
}

/// Returns the error that an edit causes in a source, or `None` if it causes none.
///
/// Both our parser and protox are asked, but a compiler only counts if it accepts the original.
/// protox accepts no editions, for example.
pub fn objection(original: &[u8], edited: &[u8]) -> Option<String> {
    for compile in [compile_with_our_parser, compile_with_protox] {
        if let Err(error) = compile(edited)
            && compile(original).is_ok()
        {
            return Some(error);
        }
    }
    None
}

/// Checks a source with our parser. The error is the message of the first problem.
fn compile_with_our_parser(source: &[u8]) -> Result<(), String> {
    let parsed = syntax::parse("", source);
    if let Some(error) = parsed.errors.first() {
        return Err(error.message.clone());
    }
    if reserves_a_number_twice(&parsed.file.messages, &parsed.file.enums) {
        return Err("reserved ranges overlap".to_owned());
    }
    Ok(())
}

/// Whether any of these messages and enums, or a type nested in them, reserves a number twice.
///
/// `protoc` rejects that, but our parser and protox do not. It can happen when fixes for different
/// old versions are applied together.
fn reserves_a_number_twice(
    messages: &[MessageDescriptor<'_>],
    enums: &[EnumDescriptor<'_>],
) -> bool {
    for enumeration in enums {
        if has_overlap(enumeration.reserved_ranges.iter().copied()) {
            return true;
        }
    }

    for message in messages {
        // The ranges of a message exclude their end, whereas those of an enum include it.
        let ranges = message.reserved_ranges.iter();
        if has_overlap(ranges.map(|&(first, end)| (first, end - 1))) {
            return true;
        }
        if reserves_a_number_twice(&message.messages, &message.enums) {
            return true;
        }
    }
    false
}

/// Whether any inclusive ranges overlap, so that merging them leaves fewer.
fn has_overlap(ranges: impl ExactSizeIterator<Item = (i32, i32)>) -> bool {
    let range_count = ranges.len();
    let merged = Reserved::from_ranges(ranges);
    merged.numbers().len() < range_count
}

/// Checks a source with protox. The error is the message of the first problem.
///
/// A `reserved` statement can only conflict with names and numbers in its own file. So everything
/// else is stripped before linking, and the imports need not be loaded.
fn compile_with_protox(source: &[u8]) -> Result<(), String> {
    // Unlike `protoc`, protox does not let a reserved name start with an underscore, so such names
    // get a letter in front.
    let source = String::from_utf8_lossy(source).replace("reserved \"_", "reserved \"x_");
    let parsed = protox_parse::parse("fixed.proto", &source).map_err(|error| error.to_string())?;

    let mut file = FileDescriptorProto {
        name: parsed.name,
        syntax: parsed.syntax,
        message_type: parsed.message_type,
        enum_type: parsed.enum_type,
        ..FileDescriptorProto::default()
    };
    for message in &mut file.message_type {
        strip_message(message);
    }
    for enumeration in &mut file.enum_type {
        strip_enum(enumeration);
    }

    DescriptorPool::new()
        .add_file_descriptor_proto(file)
        .map_err(|error| error.to_string())
}

/// Removes everything that may refer to another file from a message and its nested types: options,
/// extensions, and the types of fields. All fields become `bool`.
fn strip_message(message: &mut DescriptorProto) {
    message.options = None;
    message.extension.clear();
    for range in &mut message.extension_range {
        range.options = None;
    }
    for oneof in &mut message.oneof_decl {
        oneof.options = None;
    }

    for field in &mut message.field {
        field.set_type(Type::Bool);
        field.type_name = None;
        field.default_value = None;
        field.options = None;
    }

    for nested in &mut message.nested_type {
        strip_message(nested);
    }
    for enumeration in &mut message.enum_type {
        strip_enum(enumeration);
    }
}

/// Removes the options of an enum and its values, which may refer to another file.
fn strip_enum(enumeration: &mut EnumDescriptorProto) {
    // The removed options may include `allow_alias`, so aliases are always allowed.
    enumeration.options = Some(EnumOptions {
        allow_alias: Some(true),
        ..EnumOptions::default()
    });
    for value in &mut enumeration.value {
        value.options = None;
    }
}

#[cfg(test)]
mod tests {
    use super::{compile_with_our_parser, compile_with_protox};

    /// A source that needs an import for its types and options, and whose message reserves this.
    fn source_reserving(reserved: &str) -> Vec<u8> {
        let enumeration = "enum E { option allow_alias = true; A = 0; B = 0 [(x) = 1]; }";
        let fields = "oneof o { other.T a = 1 [(y) = 2]; } map<string, E> b = 2; optional E c = 3;";
        let message = format!("message M {{ {fields} reserved {reserved}; }}");
        format!("syntax = 'proto3'; import 'a.proto'; {enumeration} {message}").into_bytes()
    }

    #[test]
    fn each_compiler_finds_a_conflict_without_the_imports() {
        for compile in [compile_with_our_parser, compile_with_protox] {
            assert_eq!(compile(&source_reserving("4; reserved \"_id\"")), Ok(()));
            assert!(compile(&source_reserving("2")).is_err());
            assert!(compile(&source_reserving("4 5")).is_err());
        }
    }
}

//! Checks with two compilers that a fixed file is still valid.

use prost_reflect::prost_types::field_descriptor_proto::Type;
use prost_reflect::prost_types::{
    DescriptorProto, EnumDescriptorProto, EnumOptions, FileDescriptorProto, FileDescriptorSet,
};
use protox::Compiler;
use protox::file::{DescriptorSetFileResolver, File};

use crate::compiler;
use crate::compiler::descriptor::{EnumDescriptor, MessageDescriptor};
use crate::compiler::schema::Reserved;

/// The file name passed to protox.
const FILE_NAME: &str = "fixed.proto";

/// Returns the compile error introduced by an edit, if any.
///
/// Runs both our parser and protox, but ignores a compiler that also rejects the original. For
/// example, protox does not support editions.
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

/// Checks `source` with our parser, returning the first error message on failure.
fn compile_with_our_parser(source: &[u8]) -> Result<(), String> {
    let parsed = compiler::parse("", source);
    if let Some(error) = parsed.errors.first() {
        return Err(error.message.clone());
    }
    if reserves_a_number_twice(&parsed.file.messages, &parsed.file.enums) {
        return Err("reserved ranges overlap".to_owned());
    }
    Ok(())
}

/// Whether any of the given types, or their nested types, reserves a number twice.
///
/// `protoc` rejects overlapping ranges, but our parser and protox do not. Overlaps can occur when
/// fixes for different old versions are applied together.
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
        // Message ranges are half-open, whereas enum ranges are inclusive.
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

/// Whether any of the inclusive `ranges` overlap.
fn has_overlap(ranges: impl ExactSizeIterator<Item = (i32, i32)>) -> bool {
    let range_count = ranges.len();
    let merged = Reserved::from_ranges(ranges);
    merged.numbers().len() < range_count
}

/// Checks `source` with protox, returning the first error message on failure.
///
/// A `reserved` statement can only conflict with names and numbers in the same file. Everything
/// else is stripped before compiling, which avoids loading imports.
fn compile_with_protox(source: &[u8]) -> Result<(), String> {
    // Unlike `protoc`, protox rejects reserved names that start with an underscore, so prefix them
    // with a letter.
    let source = String::from_utf8_lossy(source).replace("reserved \"_", "reserved \"x_");
    let parsed = File::from_source(FILE_NAME, &source).map_err(|error| error.to_string())?;
    let parsed = parsed.file_descriptor_proto().clone();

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

    let resolver = DescriptorSetFileResolver::new(FileDescriptorSet { file: vec![file] });
    match Compiler::with_file_resolver(resolver).open_file(FILE_NAME) {
        Ok(_) => Ok(()),
        Err(error) => Err(error.to_string()),
    }
}

/// Recursively strips everything that could refer to another file: options, extensions and field
/// types. All fields become `bool`.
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

/// Strips the options from an enum and its values, since they could refer to another file.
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

    /// Returns a source file that uses imported types and options and reserves `reserved`.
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

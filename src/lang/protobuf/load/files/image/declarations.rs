//! Reduces a file of an image to declarations that prost-reflect can safely load.
//!
//! prost-reflect trusts that descriptors come from a compiler. It panics or overflows the stack on some that do not,
//! and a release build cannot catch that. The reduced file only serves to decode custom options: the image keeps
//! everything, and is validated later like a binary one.

use std::collections::BTreeSet;

use foldhash::HashSet;
use prost_reflect::DescriptorPool;
use prost_reflect::prost_types::field_descriptor_proto::{Label, Type};
use prost_reflect::prost_types::{
    DescriptorProto, EnumDescriptorProto, FieldDescriptorProto, FileDescriptorProto,
};

use crate::wording::simple_name;

/// The extended message and the number of each extension so far.
pub type ExtensionNumbers = HashSet<(String, i32)>;

/// Prepares `file` for `pool`. Fails if it has a malformed map entry.
///
/// No `uninterpreted_option` remains, because prost-reflect parses those without a limit on their depth.
pub fn reduce(
    file: &mut FileDescriptorProto,
    pool: &DescriptorPool,
    taken: &mut ExtensionNumbers,
) -> Result<(), String> {
    // prost-reflect has no Editions, and panics on a syntax that it does not know. In proto2, it keeps every value
    // that the text has.
    file.syntax.take_if(|syntax| syntax != "proto3");
    file.source_code_info = None;
    file.options = None;
    file.service.clear();
    file.enum_type.iter_mut().for_each(reduce_enum);
    drop_conflicts(&mut file.extension, taken);

    let mut fields = Vec::from_iter(&mut file.extension);
    let mut messages = Vec::from_iter(&mut file.message_type);
    while let Some(message) = messages.pop() {
        reduce_message(message)?;
        drop_conflicts(&mut message.extension, taken);
        fields.extend(message.field.iter_mut().chain(&mut message.extension));
        messages.extend(&mut message.nested_type);
    }

    // prost-reflect follows public imports by recursion, even in a cycle. Instead, the file directly imports the
    // files that declare its types. All of them are loaded already, so it cannot import itself.
    let mut imports: BTreeSet<_> = file.dependency.drain(..).collect();
    imports.retain(|name| pool.get_file_by_name(name).is_some());
    for field in fields {
        if let Some(options) = &mut field.options {
            options.uninterpreted_option.clear();
        }
        // With `use_proto_names`, buf spells the group `Range` like that. prost-reflect would only take `range`.
        if field.r#type() == Type::Group && field.json_name() == field.name() {
            field.json_name = Some(simple_name(field.type_name()).to_owned());
        }
        let types = [field.type_name(), field.extendee()].into_iter();
        imports.extend(types.filter_map(|name| declaring_file(pool, name)));
    }
    file.dependency.extend(imports);
    file.public_dependency.clear();
    file.weak_dependency.clear();
    Ok(())
}

fn declaring_file(pool: &DescriptorPool, type_name: &str) -> Option<String> {
    let full_name = type_name.strip_prefix('.')?;
    let file = match pool.get_message_by_name(full_name) {
        Some(message) => message.parent_file(),
        None => pool.get_enum_by_name(full_name)?.parent_file(),
    };
    Some(file.name().to_owned())
}

/// Keeps the first extension with each number. prost-reflect would encode the value of a second one with the type
/// of the first. Compilers write the extended message with its full name, and only that can be compared.
fn drop_conflicts(extensions: &mut Vec<FieldDescriptorProto>, taken: &mut ExtensionNumbers) {
    extensions.retain(|field| {
        field.extendee().starts_with('.')
            && taken.insert((field.extendee().to_owned(), field.number()))
    });
}

fn reduce_message(message: &mut DescriptorProto) -> Result<(), String> {
    if let Some(options) = &mut message.options {
        options.uninterpreted_option.clear();
        if options.map_entry() && !is_key_and_value(&message.field) {
            let name = message.name();
            return Err(format!("the map entry `{name}` has no valid key and value"));
        }
    }
    for oneof in &mut message.oneof_decl {
        oneof.options = None;
    }
    for range in &mut message.extension_range {
        range.options = None;
    }
    message.enum_type.iter_mut().for_each(reduce_enum);
    Ok(())
}

fn is_key_and_value(fields: &[FieldDescriptorProto]) -> bool {
    let singular = |number| {
        let mut fields = fields.iter();
        fields.find(|field| field.number() == number && field.label() != Label::Repeated)
    };
    let (Some(key), Some(_)) = (singular(1), singular(2)) else {
        return false;
    };
    key.type_name().is_empty()
        && !matches!(
            key.r#type(),
            Type::Double | Type::Float | Type::Bytes | Type::Enum | Type::Message | Type::Group
        )
}

fn reduce_enum(declaration: &mut EnumDescriptorProto) {
    if let Some(options) = &mut declaration.options {
        options.uninterpreted_option.clear();
    }
    for value in &mut declaration.value {
        value.options = None;
    }
}

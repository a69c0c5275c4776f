//! Turns the statements that a rule suggests into fixes, and checks with two compilers that the result is still valid.

use foldhash::HashMap;
use prost_reflect::DescriptorPool;
use prost_reflect::prost_types::field_descriptor_proto::Type;
use prost_reflect::prost_types::{
    DescriptorProto, EnumDescriptorProto, EnumOptions, FileDescriptorProto,
};

use super::FileSet;
use super::descriptor::{EnumDescriptor, MessageDescriptor};
use super::schema::{ElementId, Reserved};
use super::syntax::{self, Insertion, ParsedProto, Span};
use crate::model::Fix;

/// Makes the fixes for one version.
#[derive(Default)]
pub struct Fixer {
    /// A large message may have lost thousands of fields.
    places: HashMap<ElementId, Option<Insertion>>,
}

/// What becomes of a finding once its fix is applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FixEffect {
    /// The finding is gone.
    RemovesFinding,
    /// The finding stays. A break is still one after the number of the removed field is reserved.
    LeavesFinding,
}

impl Fixer {
    /// Adds statements to a message or enum. `None` unless it is in a source that the user named: imports may belong to others.
    pub fn add(
        &mut self,
        files: &FileSet,
        owner: ElementId,
        statements: &[String],
        effect: FixEffect,
    ) -> Option<Fix> {
        let path = files.pool().descriptor_path(owner);
        let text = files
            .texts
            .get(&path.file)
            .filter(|_| files.is_own(files.pool().file(owner)))?;
        let place = self
            .places
            .entry(owner)
            .or_insert_with(|| text.insertion(&path.path));
        let Insertion {
            offset: at,
            gap,
            before,
            after,
        } = place.as_ref()?;
        let lines = statements
            .iter()
            .map(|statement| format!("{before}{statement}{after}"));
        Some(Fix {
            title: format!("add `{}`", statements.join(" ")),
            is_complete: effect == FixEffect::RemovesFinding,
            location: text.location(Span {
                start: *at,
                end: *at,
            }),
            offset: *at as usize,
            parts: [(*gap).to_owned()].into_iter().chain(lines).collect(),
            original: text.parsed_text(),
        })
    }
}

/// What our parser or protox says about an edited file, if it accepts the original. protox accepts no editions.
pub fn objection(original: &[u8], edited: &[u8]) -> Option<String> {
    [ours, protox]
        .into_iter()
        .find_map(|compile| compile(edited).filter(|_| compile(original).is_none()))
}

fn ours(text: &[u8]) -> Option<String> {
    let ParsedProto { file, errors, .. } = syntax::parse("", text);
    let overlap =
        || has_overlap(&file.messages, &file.enums).then(|| "reserved ranges overlap".to_owned());
    errors.first().map(|it| it.message.clone()).or_else(overlap)
}

/// Whether a number is reserved twice, which only `protoc` rejects. Fixes for different old versions can lead to that.
fn has_overlap(messages: &[MessageDescriptor<'_>], enums: &[EnumDescriptor<'_>]) -> bool {
    let overlap = |ranges: &[(i32, i32)], past_last: i32| {
        let inclusive = ranges.iter().map(|(first, end)| (*first, end - past_last));
        Reserved::new(inclusive, &[]).numbers().len() < ranges.len()
    };
    enums.iter().any(|it| overlap(&it.reserved_ranges, 0))
        || messages
            .iter()
            .any(|it| overlap(&it.reserved_ranges, 1) || has_overlap(&it.messages, &it.enums))
}

/// Links only the names and numbers of the file. Reservations affect nothing else, so no imports are needed.
fn protox(text: &[u8]) -> Option<String> {
    // Unlike `protoc`, protox does not let a reserved name start with an underscore.
    let text = String::from_utf8_lossy(text).replace("reserved \"_", "reserved \"x_");
    let link = |FileDescriptorProto {
                    name,
                    syntax,
                    mut message_type,
                    mut enum_type,
                    ..
                }| {
        remove_types_and_options(&mut message_type, &mut enum_type);
        let file = FileDescriptorProto {
            name,
            syntax,
            message_type,
            enum_type,
            ..Default::default()
        };
        DescriptorPool::new()
            .add_file_descriptor_proto(file)
            .err()
            .map(|error| error.to_string())
    };
    protox_parse::parse("fixed.proto", &text).map_or_else(|error| Some(error.to_string()), link)
}

fn remove_types_and_options(messages: &mut [DescriptorProto], enums: &mut [EnumDescriptorProto]) {
    for it in enums {
        it.options = Some(EnumOptions {
            allow_alias: Some(true),
            ..EnumOptions::default()
        });
        it.value.iter_mut().for_each(|value| value.options = None);
    }
    for it in messages {
        (it.options, it.extension) = Default::default();
        it.extension_range
            .iter_mut()
            .for_each(|range| range.options = None);
        it.oneof_decl
            .iter_mut()
            .for_each(|oneof| oneof.options = None);
        for field in &mut it.field {
            (field.type_name, field.default_value, field.options) = Default::default();
            field.set_type(Type::Bool);
        }
        remove_types_and_options(&mut it.nested_type, &mut it.enum_type);
    }
}

#[cfg(test)]
mod tests {
    use super::{ours, protox};

    #[test]
    fn each_compiler_finds_a_conflict_without_the_imports() {
        let file = |reserved| {
            let enumeration = "enum E { option allow_alias = true; A = 0; B = 0 [(x) = 1]; }";
            let fields =
                "oneof o { other.T a = 1 [(y) = 2]; } map<string, E> b = 2; optional E c = 3;";
            format!(
                "syntax = 'proto3'; import 'a.proto'; {enumeration} message M {{ {fields} reserved {reserved}; }}"
            )
        };
        for compile in [ours, protox] {
            assert_eq!(compile(file("4; reserved \"_id\"").as_bytes()), None);
            assert!(
                compile(file("2").as_bytes()).is_some()
                    && compile(file("4 5").as_bytes()).is_some()
            );
        }
    }
}

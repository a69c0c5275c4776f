//! Random schemas: one file, `law.proto`, with messages `M0`, `M1`… and enums `E0`, `E1`….

use std::collections::BTreeSet;

use strum::VariantArray as _;

use super::Random;
use crate::compiler::descriptor::{
    EnumDescriptor, EnumValueDescriptor, FieldDescriptor, FileDescriptor, Kind, Label,
    MessageDescriptor, OneofDescriptor,
};
use crate::compiler::schema::Schema;
use crate::tests::schemas::schema;

/// The root message of random files.
pub(crate) const ROOT: &str = "law.M0";

/// The schema of a random or edited file, if the reference runtime can build it.
pub(crate) fn schema_of(file: &FileDescriptor<'_>) -> Option<Schema> {
    schema(std::slice::from_ref(file), &file.name, ROOT)
}

/// A random file that the reference runtime can build.
pub(crate) fn random_file(random: &mut Random) -> FileDescriptor<'static> {
    let syntax = *random.pick(&["proto2", "proto3", "editions"]);
    let (messages, enums) = (1 + random.below(4), 1 + random.below(2));
    FileDescriptor {
        name: "law.proto".into(),
        package: "law".into(),
        syntax: syntax.into(),
        edition: (syntax == "editions").then_some(1000),
        messages: (0..messages)
            .map(|index| message(index, syntax, [messages, enums], random))
            .collect(),
        enums: (0..enums).map(|index| enumeration(index, random)).collect(),
        ..FileDescriptor::default()
    }
}

/// Generates `M{index}`, whose fields can use the first `messages` messages and `enums` enums.
fn message(
    index: usize,
    syntax: &str,
    [messages, enums]: [usize; 2],
    random: &mut Random,
) -> MessageDescriptor<'static> {
    let oneofs = random.below(3);
    let oneof = |index| OneofDescriptor {
        name: format!("o{index}").into(),
        ..OneofDescriptor::default()
    };
    let mut out = MessageDescriptor {
        name: format!("M{index}").into(),
        oneofs: (0..oneofs).map(oneof).collect(),
        ..MessageDescriptor::default()
    };
    let labels = [Label::Optional, Label::Repeated, Label::Required];
    let labels = if syntax == "proto2" {
        &labels[..]
    } else {
        &labels[..2]
    };
    let numbers: BTreeSet<i32> = (0..random.below(8))
        .map(|_| number(1..30, random))
        .collect();
    for number in numbers {
        let mut field = FieldDescriptor {
            label: Some(*random.pick(labels)),
            ..field(number)
        };
        let message = format!(".law.M{}", random.below(messages));
        match random.below(9) {
            0..4 => {
                field.kind = Some(scalar_kind(random));
                if random.below(2) == 0
                    && field.kind != Some(Kind::Bool)
                    && field.label != Some(Label::Repeated)
                {
                    field.default = Some(Box::new("7".into()));
                }
            }
            4..6 => (field.kind, field.type_name) = (Some(Kind::Message), Some(message.into())),
            6..8 => {
                let name = format!(".law.E{}", random.below(enums));
                (field.kind, field.type_name) = (Some(Kind::Enum), Some(name.into()));
            }
            _ => {
                let entry = format!("F{number}Entry");
                (field.kind, field.label) = (Some(Kind::Message), Some(Label::Repeated));
                field.type_name = Some(format!(".law.M{index}.{entry}").into());
                out.messages.push(map_entry(entry, message));
            }
        }
        if field.label == Some(Label::Optional) && oneofs > 0 && random.below(2) == 0 {
            field.oneof_index = i32::try_from(random.below(oneofs)).ok();
        }
        out.fields.push(field);
    }
    out
}

fn scalar_kind(random: &mut Random) -> Kind {
    let mut kinds = Kind::VARIANTS.to_vec();
    kinds.retain(|kind| !kind.is_message() && *kind != Kind::Enum);
    *random.pick(&kinds)
}

fn number(range: std::ops::Range<i32>, random: &mut Random) -> i32 {
    range.start + i32::try_from(random.below(range.len())).expect("a small number")
}

/// The field `f{number}`, an optional string.
fn field(number: i32) -> FieldDescriptor<'static> {
    FieldDescriptor {
        name: format!("f{number}").into(),
        number,
        label: Some(Label::Optional),
        kind: Some(Kind::String),
        ..FieldDescriptor::default()
    }
}

/// The entry of a map from strings to messages.
fn map_entry(name: String, message: String) -> MessageDescriptor<'static> {
    let key = FieldDescriptor {
        name: "key".into(),
        ..field(1)
    };
    let value = FieldDescriptor {
        name: "value".into(),
        kind: Some(Kind::Message),
        type_name: Some(message.into()),
        ..field(2)
    };
    let mut entry = MessageDescriptor {
        name: name.into(),
        fields: vec![key, value],
        ..MessageDescriptor::default()
    };
    entry.map_entry = true;
    entry
}

fn enumeration(index: usize, random: &mut Random) -> EnumDescriptor<'static> {
    let numbers: BTreeSet<i32> = (0..=random.below(5))
        .map(|_| number(-3..12, random))
        .collect();
    let value = |number| EnumValueDescriptor {
        name: format!("E{index}_V{}", number + 10).into(),
        number,
        ..EnumValueDescriptor::default()
    };
    EnumDescriptor {
        name: format!("E{index}").into(),
        values: numbers.into_iter().map(value).collect(),
        ..EnumDescriptor::default()
    }
}

//! Small descriptors for prost-reflect, which contain only the declarations that an example needs.

use std::collections::{BTreeSet, HashSet};

use prost_reflect::prost_types::field_descriptor_proto::Label;
use prost_reflect::prost_types::{
    DescriptorProto, EnumDescriptorProto, EnumValueDescriptorProto, FieldDescriptorProto,
    FieldOptions, FileDescriptorProto, OneofDescriptorProto,
};
use prost_reflect::{DescriptorPool, MessageDescriptor};

use crate::protobuf::schema::{EnumId, Field, Kind, MessageId, Pool, Target};

/// The name of the outermost message.
const ROOT: &str = "Root";

/// How deep messages are described.
pub(super) const MAX_DEPTH: usize = 2;

/// How many fields of a nested message are described.
const MAX_FIELDS: usize = 16;

/// Describes some fields of a message, and the types of their values.
pub(super) fn describe(pool: &Pool, id: MessageId, fields: &[&Field]) -> Option<MessageDescriptor> {
    let file = FileDescriptorProto {
        name: Some("example.proto".to_owned()),
        ..Default::default()
    };
    let mut builder = Builder {
        pool,
        file,
        described: HashSet::new(),
    };
    builder.message(id, fields, 0);
    let mut descriptors = DescriptorPool::new();
    descriptors.add_file_descriptor_proto(builder.file).ok()?;
    descriptors.get_message_by_name(ROOT)
}

/// The fields of a nested message that are described.
pub(super) fn nested_fields(pool: &Pool, id: MessageId) -> Vec<&Field> {
    pool[id].fields.iter().take(MAX_FIELDS).collect()
}

struct Builder<'a> {
    pool: &'a Pool,
    file: FileDescriptorProto,
    /// The names of messages and enums that are already in the file.
    described: HashSet<String>,
}

impl Builder<'_> {
    /// Returns its name.
    fn message(&mut self, id: MessageId, fields: &[&Field], depth: usize) -> String {
        // A nested message of the same type has all fields.
        let name = if depth == 0 {
            ROOT.to_owned()
        } else {
            format!("M{}", id.0)
        };
        if !self.described.insert(name.clone()) {
            return name;
        }
        let oneofs: BTreeSet<u32> = fields.iter().filter_map(|field| field.oneof).collect();
        let mut message = DescriptorProto {
            name: Some(name.clone()),
            ..DescriptorProto::default()
        };
        for field in fields
            .iter()
            .filter(|field| depth < MAX_DEPTH || !field.kind.is_message())
        {
            let oneof_index = (0..)
                .zip(&oneofs)
                .find(|(_, it)| Some(**it) == field.oneof)
                .map(|(at, _)| at);
            message.field.push(FieldDescriptorProto {
                oneof_index,
                ..self.field(field, depth)
            });
        }
        for at in oneofs {
            message.oneof_decl.push(OneofDescriptorProto {
                name: Some(format!("o{at}")),
                options: None,
            });
        }
        self.file.message_type.push(message);
        name
    }

    fn field(&mut self, field: &Field, depth: usize) -> FieldDescriptorProto {
        let type_name = match field.target {
            Target::Scalar => None,
            Target::Message(id) => Some(self.message(id, &nested_fields(self.pool, id), depth + 1)),
            Target::Enum(id) => Some(self.enumeration(id)),
        };
        // prost-reflect checks all strings.
        let kind = if field.kind == Kind::String && !field.utf8_validated {
            Kind::Bytes
        } else {
            field.kind
        };
        let label = if field.repeated {
            Label::Repeated
        } else {
            Label::Optional
        };
        let options = FieldOptions {
            packed: Some(field.packed),
            ..FieldOptions::default()
        };
        FieldDescriptorProto {
            name: Some(format!("f{}", field.number)),
            number: Some(field.number),
            label: Some(label.into()),
            r#type: Some(kind as i32),
            type_name,
            options: field.is_packable().then_some(options),
            ..FieldDescriptorProto::default()
        }
    }

    /// Describes an enum by one value. prost-reflect accepts all numbers, and `Codec` knows which of them a reader accepts.
    fn enumeration(&mut self, id: EnumId) -> String {
        let name = format!("E{}", id.0);
        if self.described.insert(name.clone()) {
            let value = EnumValueDescriptorProto {
                name: Some(format!("{name}_0")),
                number: Some(0),
                options: None,
            };
            let name = Some(name.clone());
            let declared = EnumDescriptorProto {
                name,
                value: vec![value],
                ..EnumDescriptorProto::default()
            };
            self.file.enum_type.push(declared);
        }
        name
    }
}

//! Small descriptors for prost-reflect, which contain only the declarations that an example needs.
//!
//! Their names are made up from ids and numbers: `M7`, `E3`, `f1`. All are declared at the top
//! level of one file.

use std::collections::{BTreeSet, HashSet};

use prost_reflect::prost_types::field_descriptor_proto::Label;
use prost_reflect::prost_types::{
    DescriptorProto, EnumDescriptorProto, EnumValueDescriptorProto, FieldDescriptorProto,
    FieldOptions, FileDescriptorProto, OneofDescriptorProto,
};
use prost_reflect::{DescriptorPool, MessageDescriptor};

use crate::lang::protobuf::schema::{EnumId, Field, Kind, MessageId, Pool, Target};

/// The name of the outermost message.
const ROOT: &str = "Root";

/// The depth of the outermost message. The messages in its fields are one level deeper, and so on.
pub(super) const ROOT_DEPTH: usize = 0;

/// The depth of the innermost messages that are described.
pub(super) const MAX_DEPTH: usize = 2;

/// How many fields of a nested message are described.
const MAX_FIELDS: usize = 16;

/// Describes some fields of the message `id`, and the types of their values. Returns `None` if
/// prost-reflect does not accept the result.
pub(super) fn describe(pool: &Pool, id: MessageId, fields: &[&Field]) -> Option<MessageDescriptor> {
    let file = FileDescriptorProto {
        name: Some("example.proto".to_owned()),
        ..FileDescriptorProto::default()
    };
    let mut builder = ExampleFileBuilder {
        pool,
        file,
        added_names: HashSet::new(),
    };
    builder.add_message(id, fields, ROOT_DEPTH);

    let mut descriptors = DescriptorPool::new();
    descriptors.add_file_descriptor_proto(builder.file).ok()?;
    descriptors.get_message_by_name(ROOT)
}

/// Returns the fields of a nested message that are described.
pub(super) fn nested_fields(pool: &Pool, id: MessageId) -> Vec<&Field> {
    pool[id].fields.iter().take(MAX_FIELDS).collect()
}

/// Collects the messages and enums of an example in a file.
struct ExampleFileBuilder<'a> {
    pool: &'a Pool,
    file: FileDescriptorProto,
    /// The names of the messages and enums that are in the file, or are being added to it.
    added_names: HashSet<String>,
}

impl ExampleFileBuilder<'_> {
    /// Adds a message with `fields` and their types, unless it is already in the file. It is nested
    /// `depth` levels below the root. Returns its name.
    fn add_message(&mut self, id: MessageId, fields: &[&Field], depth: usize) -> String {
        // The root has only the fields that the example is about. A nested message of the same type
        // has the other fields, too, so the two need different names.
        let name = if depth == ROOT_DEPTH {
            ROOT.to_owned()
        } else {
            format!("M{}", id.0)
        };
        let is_new = self.added_names.insert(name.clone());
        if !is_new {
            return name;
        }

        let mut message = DescriptorProto {
            name: Some(name.clone()),
            ..DescriptorProto::default()
        };

        // Only the oneofs of these fields are declared, so they get new indices.
        let oneofs: BTreeSet<u32> = fields.iter().filter_map(|field| field.oneof).collect();
        for oneof in &oneofs {
            message.oneof_decl.push(OneofDescriptorProto {
                name: Some(format!("o{oneof}")),
                options: None,
            });
        }

        for field in fields {
            if field.kind.is_message() && depth >= MAX_DEPTH {
                continue;
            }
            let mut described = self.describe_field(field, depth);
            described.oneof_index = field.oneof.and_then(|oneof| index_in(&oneofs, oneof));
            message.field.push(described);
        }

        self.file.message_type.push(message);
        name
    }

    /// Describes a field of a message at `depth`, and adds its type to the file.
    fn describe_field(&mut self, field: &Field, depth: usize) -> FieldDescriptorProto {
        let type_name = match field.target {
            Target::Scalar => None,
            Target::Message(id) => {
                let fields = nested_fields(self.pool, id);
                Some(self.add_message(id, &fields, depth + 1))
            }
            Target::Enum(id) => Some(self.add_enum(id)),
        };

        // prost-reflect rejects invalid UTF-8 in every string. So a string that real readers do not
        // validate is declared as bytes.
        let kind = match field.kind {
            Kind::String if !field.utf8_validated => Kind::Bytes,
            kind => kind,
        };
        let label = if field.is_repeated {
            Label::Repeated
        } else {
            Label::Optional
        };

        let mut described = FieldDescriptorProto {
            name: Some(format!("f{}", field.number)),
            number: Some(field.number),
            label: Some(label.into()),
            r#type: Some(kind as i32),
            type_name,
            ..FieldDescriptorProto::default()
        };
        if field.is_packable() {
            described.options = Some(FieldOptions {
                packed: Some(field.is_packed),
                ..FieldOptions::default()
            });
        }
        described
    }

    /// Adds an enum, unless it is already in the file. Returns its name.
    ///
    /// It gets a single made-up value, because prost-reflect decodes undeclared numbers anyway.
    /// The real values are looked up in the schema after decoding.
    fn add_enum(&mut self, id: EnumId) -> String {
        let name = format!("E{}", id.0);
        let is_new = self.added_names.insert(name.clone());
        if !is_new {
            return name;
        }

        let zero = EnumValueDescriptorProto {
            name: Some(format!("{name}_0")),
            number: Some(0),
            options: None,
        };
        self.file.enum_type.push(EnumDescriptorProto {
            name: Some(name.clone()),
            value: vec![zero],
            ..EnumDescriptorProto::default()
        });
        name
    }
}

/// Returns the position of `oneof` among the declared `oneofs`.
fn index_in(oneofs: &BTreeSet<u32>, oneof: u32) -> Option<i32> {
    let index = oneofs.iter().position(|declared| *declared == oneof)?;
    i32::try_from(index).ok()
}

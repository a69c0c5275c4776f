//! Builds minimal prost-reflect descriptors containing only the declarations needed for an example.
//!
//! Names are generated from ids and numbers (`M7`, `E3`, `f1`), and all types are declared at the
//! top level of a single file.

use std::collections::{BTreeSet, HashSet};

use prost_reflect::prost_types::field_descriptor_proto::Label;
use prost_reflect::prost_types::{
    DescriptorProto, EnumDescriptorProto, EnumValueDescriptorProto, FieldDescriptorProto,
    FieldOptions, FileDescriptorProto, OneofDescriptorProto,
};
use prost_reflect::{DescriptorPool, MessageDescriptor};

use crate::compiler::schema::{EnumId, Field, Kind, MessageId, Pool, Target};

/// The name of the outermost message.
const ROOT: &str = "Root";

/// The nesting depth of the outermost message.
pub(super) const ROOT_DEPTH: usize = 0;

/// The maximum nesting depth of messages in a descriptor.
pub(super) const MAX_DEPTH: usize = 2;

/// The maximum number of fields included for a nested message.
const MAX_FIELDS: usize = 16;

/// Builds a descriptor for the given `fields` of message `id`, along with their types. Returns
/// `None` if prost-reflect rejects it.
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

/// Returns the fields to include in the descriptor of a nested message.
pub(super) fn nested_fields(pool: &Pool, id: MessageId) -> Vec<&Field> {
    pool[id].fields.iter().take(MAX_FIELDS).collect()
}

/// Collects an example's messages and enums into a file descriptor.
struct ExampleFileBuilder<'a> {
    pool: &'a Pool,
    file: FileDescriptorProto,
    /// The names of the types added so far, including those still being built.
    added_names: HashSet<String>,
}

impl ExampleFileBuilder<'_> {
    /// Adds a message with `fields` and their types, unless already present, and returns its name.
    /// `depth` is its nesting level below the root.
    fn add_message(&mut self, id: MessageId, fields: &[&Field], depth: usize) -> String {
        // The root contains only the example's fields, while a nested message of the same type also
        // contains the others, so the two need different names.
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

        // Only oneofs used by `fields` are declared, so they have to be reindexed.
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

    /// Builds the descriptor for a field of a message at `depth`, and adds the field's type to the
    /// file.
    fn describe_field(&mut self, field: &Field, depth: usize) -> FieldDescriptorProto {
        let type_name = match field.target {
            Target::Scalar => None,
            Target::Message(id) => {
                let fields = nested_fields(self.pool, id);
                Some(self.add_message(id, &fields, depth + 1))
            }
            Target::Enum(id) => Some(self.add_enum(id)),
        };

        // prost-reflect always rejects invalid UTF-8, so unvalidated strings are declared as bytes.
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

    /// Adds an enum, unless already present, and returns its name.
    ///
    /// A single placeholder value is enough, because prost-reflect decodes undeclared numbers
    /// anyway. The real values are looked up in the schema after decoding.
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

fn index_in(oneofs: &BTreeSet<u32>, oneof: u32) -> Option<i32> {
    let index = oneofs.iter().position(|declared| *declared == oneof)?;
    i32::try_from(index).ok()
}

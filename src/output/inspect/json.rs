//! JSON output for `inspect`, documented in `json.schema.json`.

use serde::Serialize;

use super::inspection::{IncomparablePart, InspectedSchema, Inspection};
use crate::compiler::descriptor::Kind;
use crate::compiler::schema::{Enum, Field, File, Message, Oneof, Pool};
use crate::output::json::{error, location, tool};
use crate::output::parts::document::{self, array, object};

/// Returns all inspections as one document. Within a `format_version`, keys are added, but never
/// renamed or removed.
pub fn json(inspections: &[Inspection]) -> String {
    document::to_string(&object! {
        format_version: 1,
        tool: tool(),
        inputs: array(inspections, input_object),
    })
}

fn input_object(inspection: &Inspection) -> impl Serialize {
    let files: Vec<_> = inspection.files().into_iter().map(file_object).collect();
    object! {
        input: inspection.input.argument(),
        files: files,
        candidates: &inspection.candidates,
        schemas: array(&inspection.schemas, schema_object),
        unsupported: &inspection.unsupported,
        errors: array(&inspection.errors, error),
    }
}

fn file_object(file: &File) -> impl Serialize {
    object! {
        name: &*file.name,
        dialect: &*file.dialect,
        package: &*file.package,
        imports: array(&file.imports, |import| object! { path: &*import.path, kind: import.kind }),
    }
}

fn schema_object(schema: &InspectedSchema) -> impl Serialize {
    let InspectedSchema { pool, scan, .. } = schema;
    // The broker only compares root messages, so a whole file has no work limit.
    let budget = if schema.root.is_some() {
        Some(object! { graph: scan.graph, limit: scan.limit() })
    } else {
        None
    };

    object! {
        root: schema.root.map(|id| &*pool[id].name),
        file: &*pool[schema.file].name,
        fingerprint: schema.fingerprint.as_ref().map(ToString::to_string),
        budget: budget,
        unsupported: array(&schema.incomparable, incomparable_object),
        messages: array(&scan.messages, |&id| message_object(&pool[id], pool)),
        enums: array(&schema.enums, |&id| enum_object(&pool[id], pool)),
    }
}

fn incomparable_object(part: &IncomparablePart) -> impl Serialize {
    object! {
        path: &part.path,
        field: part.field,
        detail: &part.detail,
        location: part.location.as_ref().map(location),
    }
}

fn message_object(message: &Message, pool: &Pool) -> impl Serialize {
    object! {
        name: &*message.name,
        file: &*pool[message.file].name,
        map_entry: message.map_entry,
        fields: array(&message.fields, |field| field_object(field, message, pool)),
        oneofs: array(&message.oneofs, |oneof| oneof_object(oneof, message)),
    }
}

/// Serializes a field. Properties that do not apply, such as `packed` for a string, are `null`.
fn field_object(field: &Field, message: &Message, pool: &Pool) -> impl Serialize {
    let presence = if field.is_repeated {
        None
    } else if field.has_presence {
        Some("explicit")
    } else {
        Some("implicit")
    };
    let is_string = field.kind == Kind::String;

    object! {
        number: field.number,
        name: &*field.name,
        r#type: field.kind.name(),
        type_name: pool.target_name(field.target),
        cardinality: if field.is_repeated { "repeated" } else { "singular" },
        required: field.is_required,
        presence: presence,
        packed: field.is_packable().then_some(field.is_packed),
        utf8_validated: is_string.then_some(field.utf8_validated),
        default: field.default_value().map(ToString::to_string),
        map: field.is_map,
        oneof: field.oneof.map(|index| &*message.oneofs[index as usize].name),
    }
}

/// Serializes a oneof, listing its members by field number.
fn oneof_object(oneof: &Oneof, message: &Message) -> impl Serialize {
    object! {
        name: &*oneof.name,
        synthetic: oneof.synthetic,
        members: array(&oneof.members, |&index| message.fields[index as usize].number),
    }
}

fn enum_object(enumeration: &Enum, pool: &Pool) -> impl Serialize {
    object! {
        name: &*enumeration.name,
        file: &*pool[enumeration.file].name,
        openness: if enumeration.closed { "closed" } else { "open" },
        values: array(&enumeration.values, |value| object! {
            number: value.number,
            name: &*value.name,
        }),
    }
}

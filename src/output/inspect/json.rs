//! JSON for `inspect`, as `json.schema.json` documents it.

use serde::Serialize;

use super::inspection::{Inspection, Schema, Unsupported};
use crate::output::document::{self, array, object};
use crate::output::json::{error, location, tool};
use crate::protobuf::schema::{Enum, Field, File, Kind, Message};

/// All inspections in one document. Within a `format_version`, keys are added, but never renamed or removed.
pub fn json(inspections: &[Inspection]) -> String {
    document::to_string(
        &object! { format_version: 1, tool: tool(), inputs: array(inspections, input) },
    )
}

fn input(inspection: &Inspection) -> impl Serialize {
    object! {
        input: inspection.input.argument(),
        files: inspection.files().into_iter().map(file).collect::<Vec<_>>(),
        candidates: &inspection.candidates,
        schemas: array(&inspection.schemas, schema),
        unsupported: &inspection.unsupported,
        errors: array(&inspection.errors, error),
    }
}

fn file(file: &File) -> impl Serialize {
    object! {
        name: &*file.name,
        dialect: &*file.dialect,
        package: &*file.package,
        imports: array(&file.imports, |it| object! { path: &*it.path, kind: it.kind }),
    }
}

fn schema(schema: &Schema) -> impl Serialize {
    let Schema { pool, scan, .. } = schema;
    object! {
        root: schema.root.map(|id| &*pool[id].name),
        file: &*schema.pool[schema.file].name,
        fingerprint: schema.fingerprint.map(|it| it.to_string()),
        budget: schema.root.map(|_| object! { graph: scan.graph, limit: scan.limit() }),
        unsupported: array(&schema.unsupported, unsupported),
        messages: array(&scan.messages, |id| message(&pool[*id], schema)),
        enums: array(&schema.enums, |id| enumeration(&pool[*id], schema)),
    }
}

fn unsupported(
    Unsupported {
        path,
        field,
        detail,
        location: at,
    }: &Unsupported,
) -> impl Serialize {
    object! { path: path, field: field, detail: detail, location: at.as_ref().map(location) }
}

fn message(message: &Message, schema: &Schema) -> impl Serialize {
    let number = |at: &u32| message.fields[*at as usize].number;
    object! {
        name: &*message.name,
        file: &*schema.pool[message.file].name,
        map_entry: message.map_entry,
        fields: array(&message.fields, |it| field(it, message, schema)),
        oneofs: array(&message.oneofs, move |oneof| object! {
            name: &*oneof.name,
            synthetic: oneof.synthetic,
            members: array(&oneof.members, number),
        }),
    }
}

fn field(field: &Field, message: &Message, schema: &Schema) -> impl Serialize {
    let presence = if field.has_presence {
        "explicit"
    } else {
        "implicit"
    };
    object! {
        number: field.number,
        name: &*field.name,
        r#type: field.kind.name(),
        type_name: schema.pool.target_name(field.target),
        cardinality: if field.repeated { "repeated" } else { "singular" },
        required: field.required,
        presence: (!field.repeated).then_some(presence),
        packed: field.is_packable().then_some(field.packed),
        utf8_validated: (field.kind == Kind::String).then_some(field.utf8_validated),
        default: field.default_value().map(ToString::to_string),
        map: field.map,
        oneof: field.oneof.map(|at| &*message.oneofs[at as usize].name),
    }
}

fn enumeration(found: &Enum, schema: &Schema) -> impl Serialize {
    object! {
        name: &*found.name,
        file: &*schema.pool[found.file].name,
        openness: if found.closed { "closed" } else { "open" },
        values: array(&found.values, |it| object! { number: it.number, name: &*it.name }),
    }
}

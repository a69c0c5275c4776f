//! Text for `inspect`: aligned columns, 80 characters wide unless names are longer.

use std::sync::Arc;

use super::inspection::{Inspection, Schema, Unsupported};
use crate::output::entry::Entry;
use crate::output::printer::{BLUE, BOLD, Printer, Style, YELLOW};
use crate::output::{diagnostic, words};
use crate::protobuf::schema::{DefaultValue, Enum, Field, File, FileId, ImportKind, Kind, Message};

/// All schemas, for people. A quiet style shows only what cannot be compared.
pub fn text(inspections: &[Inspection], style: Style) -> String {
    let text = Style {
        width: Some(80),
        ..style
    }
    .render(|out| {
        for inspection in inspections {
            let print = if style.is_quiet() {
                print_problems
            } else {
                print_schemas
            };
            print(out, inspection);
            for reason in &inspection.unsupported {
                out.put(format!("{}: ", inspection.input));
                out.paint(YELLOW, "unsupported").put(": ").line(reason);
            }
        }
    });
    // Every section starts with an empty line.
    text.trim_start_matches('\n').to_owned()
}

/// The text for standard error: what could not be read and, if the style is verbose, how much was read.
pub fn details(inspections: &[Inspection], style: Style) -> String {
    style.render(|out| {
        for inspection in inspections {
            let schemas = &inspection.schemas;
            if style.is_verbose() && !schemas.is_empty() {
                let files = words::count(inspection.files().len(), "file");
                let messages = words::count(
                    schemas.iter().map(|it| it.scan.messages.len()).sum(),
                    "message",
                );
                let enums = words::count(schemas.iter().map(|it| it.enums.len()).sum(), "enum");
                out.line(format!(
                    "read: {}: {files}, {messages}, {enums}",
                    inspection.input
                ));
            }
            inspection
                .errors
                .iter()
                .for_each(|error| diagnostic::print(out, &Entry::from_error(error)));
        }
    })
}

fn print_problems(out: &mut Printer, inspection: &Inspection) {
    for found in inspection
        .schemas
        .iter()
        .flat_map(|schema| &schema.unsupported)
    {
        let place = found
            .location
            .as_ref()
            .map_or_else(|| inspection.input.to_string(), words::position);
        out.line(format!("{place}: {}: {}", path(found), found.detail));
    }
}

fn path(found: &Unsupported) -> String {
    found.field.map_or_else(
        || found.path.clone(),
        |number| format!("{}, field {number}", found.path),
    )
}

fn print_schemas(out: &mut Printer, inspection: &Inspection) {
    let mut last_pool = None;
    for schema in &inspection.schemas {
        let Schema { pool, .. } = schema;
        let title = match schema.root {
            Some(root) => format!("{}: {}", inspection.input, pool[root].name),
            None => format!(
                "{}: all messages of {}",
                inspection.input, pool[schema.file].name
            ),
        };
        section(out).paint(BOLD, title).end_line();
        // All files of a directory have the same candidates and the same list of files.
        if !last_pool
            .replace(pool)
            .is_some_and(|last| Arc::ptr_eq(last, pool))
        {
            match schema.root {
                Some(_) => print_size(out, schema),
                None => print_candidates(out, inspection),
            }
            print_files(out, &pool.files);
        }
        print_unsupported(out, &schema.unsupported);
        schema
            .scan
            .messages
            .iter()
            .for_each(|id| print_message(out, &pool[*id], schema));
        schema
            .enums
            .iter()
            .for_each(|id| print_enum(out, &pool[*id], schema));
    }
}

fn section(out: &mut Printer) -> &mut Printer {
    out.end_line();
    out
}

/// Starts a line with a keyword. What follows is in column 15.
fn key<'a>(out: &'a mut Printer, key: &str) -> &'a mut Printer {
    out.put("  ").paint(BLUE, format!("{key:13}"))
}

fn print_candidates(out: &mut Printer, Inspection { candidates, .. }: &Inspection) {
    let Some(first) = candidates.first() else {
        return key(out, "candidates").line("none: the schema has no messages");
    };
    key(out, "candidates")
        .put(candidates.join(", "))
        .wrap_list(15);
    key(out, "help").line(format!("choose a root message: --root {first}"));
}

fn print_size(out: &mut Printer, schema: &Schema) {
    if let Some(fingerprint) = schema.fingerprint {
        key(out, "fingerprint").line(fingerprint.to_string());
    }
    let (graph, limit) = (schema.scan.graph, schema.scan.limit());
    key(out, "size").line(format!("{graph} work units"));
    key(out, "limit").line(format!(
        "{limit} work units for a comparison with a schema of this size"
    ));
    if graph.saturating_mul(2) >= limit {
        key(out, "").line("too large: reading both schemas already exceeds the limit");
    }
}

fn print_files(out: &mut Printer, files: &[File]) {
    let name = widest(files.iter().map(|file| &file.name), 34);
    let dialect = widest(files.iter().map(|file| &file.dialect), 14);
    section(out)
        .paint(BOLD, if files.len() == 1 { "file" } else { "files" })
        .end_line();
    for file in files {
        let package = if file.package.is_empty() {
            "no package"
        } else {
            &file.package
        };
        out.line(format!(
            "  {:name$}  {:dialect$}  {package}",
            &*file.name, &*file.dialect
        ));
        for (at, import) in file.imports.iter().enumerate() {
            let kind = match import.kind {
                ImportKind::Plain => "",
                ImportKind::Public => " (public)",
                ImportKind::Weak => " (weak)",
                ImportKind::Option => " (only for options)",
            };
            out.line(format!(
                "    {:7} {}{kind}",
                if at == 0 { "imports" } else { "" },
                import.path
            ));
        }
    }
}

fn print_unsupported(out: &mut Printer, unsupported: &[Unsupported]) {
    if !unsupported.is_empty() {
        section(out).paint(YELLOW, "cannot be compared").end_line();
    }
    for found in unsupported {
        out.put("  ").line(path(found));
        out.put("    ").line(&found.detail);
        if let Some(at) = &found.location {
            out.put("    ")
                .paint(BLUE, "--> ")
                .line(words::position(at));
        }
    }
}

/// Prints the line above a message or an enum. It names the file if there are several.
fn print_heading(
    out: &mut Printer,
    what: &str,
    name: &str,
    file: FileId,
    Schema { pool, .. }: &Schema,
) {
    section(out).paint(BLUE, what).put(" ").paint(BOLD, name);
    if pool.files.len() > 1 {
        out.put(" in ").put(&pool[file].name);
    }
    out.end_line();
}

fn print_message(out: &mut Printer, message: &Message, schema: &Schema) {
    let what = if message.map_entry {
        "map entry"
    } else {
        "message"
    };
    print_heading(out, what, &message.name, message.file, schema);
    if message.fields.is_empty() {
        return out.line("  no fields");
    }
    let types: Vec<_> = message
        .fields
        .iter()
        .map(|field| type_of(field, message, schema))
        .collect();
    let number = widest(
        message.fields.iter().map(|field| field.number.to_string()),
        10,
    )
    .max(2);
    let name = widest(message.fields.iter().map(|field| &field.name), 24);
    let kind = widest(&types, 16);
    for (field, type_name) in message.fields.iter().zip(&types) {
        out.put(format!(
            "  {:number$}  {:name$}  {type_name:kind$}  ",
            field.number, &*field.name
        ));
        out.put(facts(field, message).join(", "))
            .wrap_list(number + name + kind + 8);
    }
}

fn print_enum(out: &mut Printer, found: &Enum, schema: &Schema) {
    let what = if found.closed {
        "closed enum"
    } else {
        "open enum"
    };
    print_heading(out, what, &found.name, found.file, schema);
    let values = found
        .values
        .iter()
        .map(|value| format!("{} = {}", value.name, value.number));
    out.put("  ").put(words::commas(values)).wrap_list(2);
}

/// The type of a field. Names in the same package are shown without it.
fn type_of(field: &Field, message: &Message, schema: &Schema) -> String {
    let package = format!("{}.", schema.pool[message.file].package);
    let name = schema
        .pool
        .target_name(field.target)
        .map(|name| name.strip_prefix(&package).unwrap_or(name));
    let kind = field.kind.name();
    match name {
        Some(entry) if field.map => format!("map of {entry}"),
        Some(name) if field.repeated => format!("repeated {kind} {name}"),
        Some(name) => format!("{kind} {name}"),
        None if field.repeated => format!("repeated {kind}"),
        None => kind.to_owned(),
    }
}

fn facts(field: &Field, message: &Message) -> Vec<String> {
    let presence = match field {
        Field { required: true, .. } => "required",
        Field {
            repeated: true,
            packed: true,
            ..
        } => "packed",
        _ if field.is_packable() => "expanded",
        Field { repeated: true, .. } => "",
        Field {
            has_presence: true, ..
        } => "explicit",
        _ => "implicit",
    };
    let utf8 = match field.kind {
        Kind::String if field.utf8_validated => "UTF-8 checked",
        Kind::String => "UTF-8 unchecked",
        _ => "",
    };
    let facts = [presence, utf8].into_iter().filter(|fact| !fact.is_empty());
    let mut facts: Vec<String> = facts.map(str::to_owned).collect();
    // Only defaults that the schema declares.
    let implicit = DefaultValue::zero(field.kind);
    match field.default_value() {
        Some(DefaultValue::String(text)) if !text.is_empty() => {
            facts.push(format!("default \"{text}\""));
        }
        Some(default) if Some(default) != implicit => facts.push(format!("default {default}")),
        _ => {}
    }
    if let Some(oneof) = field.oneof.map(|at| &message.oneofs[at as usize]) {
        let synthetic = if oneof.synthetic { "synthetic " } else { "" };
        facts.push(format!("{synthetic}oneof {}", oneof.name));
    }
    facts
}

/// The width of a column for all texts that have at most `max` characters. Longer ones are not aligned.
fn widest(texts: impl IntoIterator<Item = impl AsRef<str>>, max: usize) -> usize {
    let widths = texts.into_iter().map(|text| text.as_ref().chars().count());
    widths.filter(|width| *width <= max).max().unwrap_or(0)
}

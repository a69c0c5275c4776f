//! Text for `inspect`: aligned columns, 80 characters wide unless names are longer.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

use super::{InspectedSchema, Inspection};
use crate::report::{BLUE, BOLD, Style, YELLOW, words};
use crate::schema::{DefaultValue, Enum, Field, File, ImportKind, Kind, Message};

const WIDTH: usize = 80;

/// Writes all schemas. A quiet style has only what cannot be compared.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write(inspections: &[Inspection], style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    let mut is_first = true;
    for inspection in inspections {
        let mut last_pool = None;
        for schema in &inspection.schemas {
            if !style.quiet {
                if !std::mem::take(&mut is_first) {
                    writeln!(out)?;
                }
                write_title(inspection, schema, style, out)?;
                // All files of a directory have the same list of files and candidates.
                if !last_pool.replace(&schema.pool).is_some_and(|last| Arc::ptr_eq(last, &schema.pool)) {
                    write_summary(inspection, schema, style, out)?;
                    write_files(&schema.pool.files, style, out)?;
                }
            }
            write_unsupported(inspection, schema, style, out)?;
            if !style.quiet {
                for id in &schema.scan.messages {
                    write_message(&schema.pool[*id], schema, style, out)?;
                }
                for id in &schema.enums {
                    write_enum(&schema.pool[*id], schema, style, out)?;
                }
            }
        }
        for reason in &inspection.unsupported {
            let (input, reason) = (words::input(&inspection.input), words::escape_control(reason));
            writeln!(out, "{input}: {}: {reason}", style.paint("unsupported", YELLOW))?;
        }
    }
    Ok(())
}

/// Writes what was read, how much it contains, and what was skipped.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write_details(inspections: &[Inspection], out: &mut dyn io::Write) -> io::Result<()> {
    for inspection in inspections {
        let schemas = &inspection.schemas;
        if !schemas.is_empty() {
            let files = words::count(inspection.files().len(), "file");
            let messages = words::count(schemas.iter().map(|it| it.scan.messages.len()).sum(), "message");
            let enums = words::count(schemas.iter().map(|it| it.enums.len()).sum(), "enum");
            writeln!(out, "read: {}: {files}, {messages}, {enums}", words::input(&inspection.input))?;
        }
        inspection
            .notes
            .iter()
            .try_for_each(|note| writeln!(out, "note: {}", words::escape_control(note)))?;
    }
    Ok(())
}

fn write_title(
    inspection: &Inspection,
    schema: &InspectedSchema,
    style: Style,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    let input = words::input(&inspection.input);
    let title = match schema.root {
        Some((root, _)) => words::escape_control(&schema.pool[root].name),
        None => format!("all messages of {}", words::escape_control(schema.file_name(schema.file))),
    };
    writeln!(out, "{}", style.paint(&format!("{input}: {title}"), BOLD))
}

fn write_summary(
    inspection: &Inspection,
    schema: &InspectedSchema,
    style: Style,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    let mut write_line = |key: &str, items: Vec<String>| {
        write!(out, "  {}", style.paint(&format!("{key:11}"), BLUE))?;
        let lines = wrap(&" ".repeat(15), items);
        writeln!(out, "{}", &lines[13..])
    };
    let Some((_, fingerprint)) = schema.root else {
        let candidates = inspection.candidates.iter().map(|name| words::escape_control(name)).collect();
        return match inspection.candidates.first() {
            None => write_line("candidates", vec!["none: the schema has no messages".to_owned()]),
            Some(first) => {
                write_line("candidates", candidates)?;
                let first = words::escape_control(first);
                write_line("help", vec![format!("choose a root message: --root {first}")])
            }
        };
    };
    if let Some(fingerprint) = fingerprint {
        write_line("fingerprint", vec![fingerprint.to_string()])?;
    }
    let (graph, limit) = (schema.scan.graph, schema.scan.limit());
    write_line("size", vec![format!("{graph} work units")])?;
    write_line("limit", vec![format!("{limit} work units for a comparison with a schema of this size")])?;
    if graph.saturating_mul(2) >= limit {
        write_line("", vec!["too large: reading both schemas already exceeds the limit".to_owned()])?;
    }
    Ok(())
}

fn write_files(files: &[File], style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    let name = widest(files.iter().map(|file| words::escape_control(&file.name)), 34);
    let dialect = widest(files.iter().map(|file| words::escape_control(&file.dialect)), 14);
    writeln!(out, "\n{}", style.paint(if files.len() == 1 { "file" } else { "files" }, BOLD))?;
    for file in files {
        let package = if file.package.is_empty() { "no package" } else { &file.package };
        let [file_name, file_dialect, package] =
            [&*file.name, &*file.dialect, package].map(words::escape_control);
        writeln!(out, "  {file_name:name$}  {file_dialect:dialect$}  {package}")?;
        let mut start = "    imports ";
        for import in &file.imports {
            let kind = match import.kind {
                ImportKind::Plain => "",
                ImportKind::Public => " (public)",
                ImportKind::Weak => " (weak)",
                ImportKind::Option => " (only for options)",
            };
            writeln!(out, "{start}{}{kind}", words::escape_control(&import.path))?;
            start = "            ";
        }
    }
    Ok(())
}

/// Writes what cannot be compared. Quiet output has only these lines, so each of them names its input.
fn write_unsupported(
    inspection: &Inspection,
    schema: &InspectedSchema,
    style: Style,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    if !style.quiet && !schema.unsupported.is_empty() {
        writeln!(out, "\n{}", style.paint("cannot be compared", YELLOW))?;
    }
    for found in &schema.unsupported {
        let field = found.field.map_or_else(String::new, |number| format!(", field {number}"));
        let path = format!("{}{field}", words::escape_control(&found.path));
        let detail = words::escape_control(&found.detail);
        let position = found.location.as_ref().map(words::position);
        if style.quiet {
            let position = position.unwrap_or_else(|| words::input(&inspection.input));
            writeln!(out, "{position}: {path}: {detail}")?;
            continue;
        }
        writeln!(out, "  {path}\n    {detail}")?;
        if let Some(position) = position {
            writeln!(out, "    {} {position}", style.paint("-->", BLUE))?;
        }
    }
    Ok(())
}

/// Writes the line above a message or an enum. It names the file if there are several.
fn write_heading(
    (what, name, file): (&str, &str, &str),
    schema: &InspectedSchema,
    style: Style,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    let name = style.paint(&words::escape_control(name), BOLD);
    let file = match schema.pool.files.len() {
        1 => String::new(),
        _ => format!(" in {}", words::escape_control(file)),
    };
    writeln!(out, "\n{} {name}{file}", style.paint(what, BLUE))
}

fn write_message(
    message: &Message,
    schema: &InspectedSchema,
    style: Style,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    let what = if message.map_entry { "map entry" } else { "message" };
    write_heading((what, &message.name, schema.file_name(message.file)), schema, style, out)?;
    if message.fields.is_empty() {
        return writeln!(out, "  no fields");
    }
    let number = widest(message.fields.iter().map(|field| field.number.to_string()), 10).max(2);
    let name = widest(message.fields.iter().map(|field| words::escape_control(&field.name)), 24);
    let indent = number + name + 6;
    let rows: Vec<(String, Vec<String>)> =
        message.fields.iter().map(|field| (type_of(field, message, schema), facts(field, message))).collect();
    let kind = type_width(&rows, indent);
    for (field, (type_name, facts)) in message.fields.iter().zip(rows) {
        let field_name = words::escape_control(&field.name);
        let line = format!("  {:>number$}  {field_name:name$}  {type_name:kind$}  ", field.number);
        let text = facts.join(", ");
        if text.is_empty() || columns(&line) + columns(&text) <= WIDTH {
            writeln!(out, "{}", format!("{line}{text}").trim_end())?;
        } else {
            writeln!(out, "{}\n{}", line.trim_end(), wrap(&" ".repeat(indent), facts))?;
        }
    }
    Ok(())
}

fn write_enum(
    found: &Enum,
    schema: &InspectedSchema,
    style: Style,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    let what = if found.closed { "closed enum" } else { "open enum" };
    write_heading((what, &found.name, schema.file_name(found.file)), schema, style, out)?;
    let values = found.values.iter();
    let values = values.map(|value| format!("{} = {}", words::escape_control(&value.name), value.number));
    writeln!(out, "{}", wrap("  ", values.collect()))
}

/// Joins items with commas, and breaks lines that are full.
fn wrap(indent: &str, items: Vec<String>) -> String {
    let (mut out, mut width) = (indent.to_owned(), columns(indent));
    let last = items.len().saturating_sub(1);
    for (at, item) in items.into_iter().enumerate() {
        let item = if at == last { item } else { format!("{item},") };
        if at > 0 && width + 1 + columns(&item) > WIDTH {
            out.extend(["\n", indent]);
            width = columns(indent);
        } else if at > 0 {
            out.push(' ');
            width += 1;
        }
        out.push_str(&item);
        width += columns(&item);
    }
    out
}

/// The type of a field. Names in the same package are shown without it.
fn type_of(field: &Field, message: &Message, schema: &InspectedSchema) -> String {
    let package = format!("{}.", schema.pool[message.file].package);
    let name = schema.type_name(field.target);
    let name = name.map(|name| words::escape_control(name.strip_prefix(&package).unwrap_or(name)));
    let kind = field.kind.name();
    match name {
        Some(entry) if field.map => format!("map of {entry}"),
        Some(name) if field.repeated => format!("repeated {kind} {name}"),
        Some(name) => format!("{kind} {name}"),
        None if field.repeated => format!("repeated {kind}"),
        None => kind.to_owned(),
    }
}

/// Chooses the width of the type column so that most facts fit on the same line. `indent` columns come before it.
fn type_width(rows: &[(String, Vec<String>)], indent: usize) -> usize {
    let rows: Vec<_> = rows.iter().map(|(kind, facts)| (columns(kind), columns(&facts.join(", ")))).collect();
    let widths: BTreeSet<usize> = rows.iter().map(|row| row.0).filter(|kind| *kind <= 32).collect();
    let misaligned = |width: usize| {
        let is_misaligned =
            |row: &&(usize, usize)| row.1 > 0 && (row.0 > width || indent + width + 2 + row.1 > WIDTH);
        rows.iter().filter(is_misaligned).count()
    };
    widths.into_iter().min_by_key(|width| misaligned(*width)).unwrap_or(0)
}

fn facts(field: &Field, message: &Message) -> Vec<String> {
    let presence = match field {
        Field { required: true, .. } => "required",
        Field { repeated: true, packed: true, .. } => "packed",
        _ if field.is_packable() => "expanded",
        Field { repeated: true, .. } => "",
        Field { has_presence: true, .. } => "explicit",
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
            facts.push(format!("default \"{}\"", words::escape_control(text)));
        }
        Some(default) if Some(default) != implicit => facts.push(format!("default {default}")),
        _ => {}
    }
    if let Some(oneof) = field.oneof.map(|at| &message.oneofs[at as usize]) {
        let synthetic = if oneof.synthetic { "synthetic " } else { "" };
        facts.push(format!("{synthetic}oneof {}", words::escape_control(&oneof.name)));
    }
    facts
}

/// The width of a column for all texts that have at most `max` characters. Longer ones are not aligned.
fn widest(texts: impl Iterator<Item = String>, max: usize) -> usize {
    texts.map(|text| columns(&text)).filter(|width| *width <= max).max().unwrap_or(0)
}

fn columns(text: &str) -> usize {
    text.chars().count()
}

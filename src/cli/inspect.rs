//! `protoward inspect`: shows what a schema contains, without comparing it.

use super::args::{Inspect, TextOrJson};
use super::history::refuse_useless_root;
use super::output::files_of;
use super::{Streams, Terminal, usage_error};
use crate::exit::Exit;
use crate::report::inspect::{InspectedSchema, Inspection, write, write_details, write_json};
use crate::report::text::write_error;
use crate::source::{Input, InputError, SchemaType, StoredSchema, Unreadable, load_all};

pub(super) fn run(args: &Inspect, streams: &mut Streams<'_>, terminal: Terminal) -> Exit {
    let options = args.inputs.options(streams.stdin);
    let (names, inputs): (Vec<_>, Vec<_>) =
        args.input.iter().flat_map(|name| std::iter::repeat(name).zip(load_all(name, &options))).unzip();
    drop(options);
    let useless = if args.root.is_empty() { Ok(()) } else { refuse_useless_root("--root", &inputs) };
    let files: Vec<String> = inputs.iter().flat_map(files_of).collect();
    if let Err(message) = useless.and_then(|()| args.output.refuse_overwrite(&files)) {
        return usage_error(&message, streams);
    }
    let mut exit = Exit::Compatible;
    let inputs = names.into_iter().zip(inputs);
    let inspections: Vec<_> =
        inputs.map(|(name, input)| inspect(name, input, &args.root, &mut exit)).collect();
    let (mut details, mut result) = (Vec::new(), Vec::new());
    // Writing to memory cannot fail.
    if args.output.verbose {
        let _ = write_details(&inspections, &mut details);
    }
    for error in inspections.iter().flat_map(|inspection| &inspection.errors) {
        let _ = write_error(error, args.output.stderr_style(terminal), &mut details);
    }
    let _ = match args.format {
        TextOrJson::Text => write(&inspections, args.output.style(terminal), &mut result),
        TextOrJson::Json => write_json(&inspections, &mut result),
    };
    args.output.write(&details, &result, exit, streams)
}

/// Collects everything to show about an input. Sets `exit` if the input is unreadable or its schema is invalid.
fn inspect(name: &str, input: Result<Input, InputError>, roots: &[String], exit: &mut Exit) -> Inspection {
    let mut out = Inspection { input: name.to_owned(), ..Inspection::default() };
    let input = match input {
        Ok(input) => input,
        Err(error) => {
            *exit = Exit::Usage;
            out.errors.extend(error.each());
            return out;
        }
    };
    out.input.clone_from(&input.label);
    out.candidates = input.roots();
    out.notes.clone_from(&input.notes);

    let has_one_root = input.names_its_root() || roots.is_empty() && out.candidates.len() == 1;
    let roots: Vec<Option<&str>> = match input.files() {
        Some(files) if !has_one_root && roots.is_empty() => {
            if let Some(error) = files.error() {
                *exit = Exit::Usage;
                out.errors.extend(error.each());
            }
            let files = files.top().into_iter().map(|file| InspectedSchema::of_file(files, file));
            out.schemas.extend(files);
            return out;
        }
        _ if has_one_root || roots.is_empty() => vec![None],
        _ => roots.iter().map(|root| Some(&**root)).collect(),
    };
    let parts = |root| match input.topic(root) {
        Ok(schema) if schema.components().is_some() => {
            schema.components().into_iter().flatten().cloned().map(Ok).collect()
        }
        other => vec![other],
    };
    for schema in roots.into_iter().flat_map(parts) {
        match schema.map(|schema| describe(&schema)) {
            Ok(Ok(schema)) => out.schemas.push(schema),
            Ok(Err(Unreadable { unsupported: true, why })) => out.unsupported.push(why),
            Ok(Err(Unreadable { why, .. })) => {
                if *exit == Exit::Compatible {
                    *exit = Exit::Undecided;
                }
                out.errors.push(InputError {
                    kind: "not-rebuilt",
                    message: format!("not a valid schema: {why}"),
                    help: None,
                    input: input.label.clone(),
                    location: None,
                    more: Vec::new(),
                });
            }
            Err(error) => {
                *exit = Exit::Usage;
                out.errors.extend(error.each());
            }
        }
    }
    out
}

fn describe(schema: &StoredSchema) -> Result<InspectedSchema, Unreadable> {
    let what = match schema.schema_type() {
        found if *found == SchemaType::PROTOBUF_NATIVE => return InspectedSchema::of_topic(schema),
        found if found.is_avro() => "an Avro schema".to_owned(),
        found => format!("a schema of type {found}"),
    };
    Err(Unreadable {
        unsupported: true,
        why: format!("this is {what}, and only Protobuf schemas can be shown"),
    })
}

//! `protoward inspect`: shows what a schema contains, without comparing it.

use anyhow::ensure;

use super::args::{Inspect, TextOrJson};
use super::files;
use super::terminal::{Stream, print_details};
use crate::model::Verdict;
use crate::output::inspect::{self, Inspection};
use crate::source::{Input, Inputs, load_all};

pub fn run(args: &Inspect) -> anyhow::Result<Verdict> {
    let inputs = Inputs {
        proto_paths: args.reading.proto_path.clone(),
        ..args.reading.inputs()
    };
    let loaded: Vec<Input> = args
        .input
        .iter()
        .flat_map(|source| load_all(source, &inputs))
        .collect();
    let is_root_useful =
        args.root.is_empty() || loaded.iter().any(|input| input.stored().is_none());
    ensure!(
        is_root_useful,
        "--root cannot be used: every input specifies its own root message"
    );
    let file = args.output.file.as_deref();
    files::refuse_overwrite(
        file.as_slice(),
        &loaded.iter().flat_map(Input::paths).collect::<Vec<_>>(),
    )?;

    let inspections: Vec<_> = loaded
        .iter()
        .map(|input| Inspection::new(input, &args.root))
        .collect();
    print_details(&inspect::details(
        &inspections,
        args.output.style(Stream::Stderr),
    ));
    let text = match args.format {
        TextOrJson::Text => inspect::text(&inspections, args.output.result_style()),
        TextOrJson::Json => inspect::json(&inspections),
    };
    files::write(file, &text)?;
    Ok(inspections
        .iter()
        .map(|it| it.verdict)
        .max()
        .unwrap_or(Verdict::Compatible))
}

//! `protoward audit`: checks each version in a history against earlier ones.

use super::args::{Audit, HistoryArgs, TextOrJson};
use super::history::{self, History};
use super::{Streams, Terminal, check, unknown_strategy, usage_error};
use crate::exit::Exit;
use crate::history::{Note, Report, Strategy, Versions, audit};
use crate::report;
use crate::source::{Input, InputError};

pub(super) fn run(args: &Audit, streams: &mut Streams<'_>, terminal: Terminal) -> Exit {
    let input = parse_strategy(&args.strategy)
        .and_then(|strategy| Ok((strategy, History::from_args(&args.history, streams.stdin)?)));
    let (strategy, (mut history, log)) = match input {
        Ok(input) => input,
        Err(message) => return usage_error(&message, streams),
    };
    history.add_avro_notes(strategy);
    let HistoryArgs { root, contract, encoding, .. } = &args.history;
    let versions = Versions::of_each(&history.versions, root, *contract, *encoding);
    let audits = versions.iter().map(|versions| audit::audit(versions, strategy));
    let (subjects, steps): (Vec<_>, Vec<_>) = audits.map(|it| (it.subject, it.steps)).unzip();
    let mut report = Report { subjects, log };
    for subject in &mut report.subjects {
        subject.skip_used_numbers(history.versions.iter().flatten().flat_map(Input::pools));
    }
    let first = &mut report.subjects[0];
    first.add_errors(history.errors.iter().flat_map(InputError::each));
    first.notes.extend(history.notes.iter().map(Note::about_run));
    if history.versions.len() < 2 && first.errors.is_empty() {
        let found =
            if history.versions.is_empty() { "the history is empty" } else { "there is only one version" };
        first.notes.push(Note::about_run(format!("nothing to compare: {found}")));
    }
    let mut result = Vec::new();
    // Writing to memory cannot fail.
    let _ = match args.history.format {
        TextOrJson::Text => {
            report::audit::write(&report, &steps, args.history.output.style(terminal), &mut result)
        }
        TextOrJson::Json => report::json::write(&report, &mut result),
    };
    let exit = check::exit(&report);
    history::write(&result, &report.log, &report.errors(), exit, &args.history, streams, terminal)
}

fn parse_strategy(name: &str) -> Result<Strategy, String> {
    let strategy: Strategy = name.parse().map_err(|_| unknown_strategy(name))?;
    if strategy.directions().is_empty() {
        return Err(format!("{} compares nothing: choose another strategy", strategy.name()));
    }
    Ok(strategy)
}

//! The output formats of `check`.

mod github;
mod json;
mod junit;
mod same;
mod sarif;
mod snapshots;

use protoward::compare::{Contract, Encoding};
use protoward::history::strategy::scope;
use protoward::history::topic::TopicCheck;
use protoward::history::{
    AcceptedBreak, Checker, Note, Operation, Report, Strategy, Subject, accept, files, roots,
};
use protoward::report::{self, Format, Style};
use protoward::source::{Input, InputError, Location, Options, load_history, load_proposed};

const PROPOSED: &str = "tests/report/example/order, next.proto";

/// A report in a format.
pub(crate) fn written(format: Format, report: &Report) -> String {
    let mut out = Vec::new();
    let style = Style { color: false, quiet: false, width: None };
    report::write(format, report, style, &mut out).expect("memory");
    String::from_utf8(out).expect("text")
}

/// A comparison of files and one of a topic. They contain breaking changes, an accepted one, an undecided comparison, notes, an
/// unreadable input, and texts with markup.
fn example() -> Report {
    let mut files = check_files();
    files.name = Some("files".to_owned());
    let entry = |element: &str, line| AcceptedBreak {
        rule: "TYPE_CHANGED",
        element: element.to_owned(),
        from: None,
        to: None,
        reason: "no client reads note, 100% \"sure\" <yes>".to_owned(),
        location: location("protoward.toml", line, (1, 8)),
    };
    let accepted = [entry("shop.Order.note", 12), entry("shop.Order.gone", 18)];
    let unused = accept(std::slice::from_mut(&mut files), &accepted);
    files.notes.extend(unused);
    files.notes.push(Note::about_run("version 2 is the latest"));
    let error = InputError {
        kind: "syntax",
        message: "expected `;`, found\n::error::\u{1b}[31m".to_owned(),
        help: Some("end the statement".to_owned()),
        input: "history/v3.proto".to_owned(),
        location: Some(Location { end_line: 10, ..location("history/v3.proto", 9, (3, 1)) }),
        more: Vec::new(),
    };
    let mut topic = check_topic("FULL_TRANSITIVE", None);
    // Both subjects need the input, which is one error.
    files.add_errors([error.clone()]);
    topic.add_errors([error]);
    Report { subjects: vec![files, topic], ..Report::default() }
}

/// A request that the registry refuses, and one with an unknown strategy.
fn refusals() -> Report {
    let refused = check_topic("ALWAYS_INCOMPATIBLE", Some(Operation::Consume));
    Report { subjects: vec![refused, check_topic("HALF", None)], ..Report::default() }
}

fn location(file: &str, line: u32, (column, end_column): (u32, u32)) -> Location {
    Location { file: file.into(), line, column, end_line: line, end_column, text: None }
}

fn inputs() -> (Input, Vec<Input>) {
    let options = Options::default();
    let history = load_history("tests/report/example/history", &options).expect("a history");
    let history = history.inputs.into_iter().collect::<Result<_, _>>().expect("versions");
    (load_proposed(PROPOSED, &options).expect("a schema"), history)
}

fn check_files() -> Subject {
    let (proposed, history) = inputs();
    files::check(
        &proposed,
        &history.iter().collect::<Vec<_>>(),
        Strategy::FullTransitive,
        Contract::Pulsar,
        Encoding::Binary,
    )
}

fn check_topic(strategy: &str, operation: Option<Operation>) -> Subject {
    let (proposed, history) = inputs();
    let history: Vec<&Input> = history.iter().collect();
    let existing = scope(strategy, operation, &history);
    let found = roots::Topic::new(&proposed, existing, Some("shop.Order"));
    let check = TopicCheck {
        strategy,
        proposed: found.proposed.as_ref().expect("a message"),
        existing: &found.existing,
        registered: &[],
        is_first: false,
        operation,
        checker: Checker::Advanced,
        contract: Contract::Pulsar,
        auto_update: true,
    };
    Subject { root: Some("shop.Order".to_owned()), ..check.run() }
}

/// Marks the notes about the schema as denied, as `--deny notes` does.
pub(crate) fn deny_notes(report: &mut Report) {
    let notes = report.subjects.iter_mut().flat_map(|subject| &mut subject.notes);
    notes.for_each(|note| note.is_denied = note.kind.is_some());
}

//! Reports for `matrix`: a grid of which versions can read which others, and the strategies that the history satisfies.

use std::io;

use owo_colors::Style as Color;
use serde::Serialize;

use super::json::{each, error, object, tool};
use super::{BOLD, CYAN, GREEN, RED, Style, YELLOW, words, write_document};
use crate::history::matrix::{Matrix, Pair, Standing};
use crate::history::{Finding, Strategy, Verdict};
use crate::schema::ElementId;
use crate::source::InputError;

/// The sign of each result with its meaning and color. `None` means that a version could not be read.
const SIGNS: [(Option<Verdict>, &str, &str, Color); 4] = [
    (Some(Verdict::Compatible), ".", "can read", GREEN),
    (Some(Verdict::Incompatible), "X", "cannot read", RED),
    (Some(Verdict::Undecided), "?", "undecided", YELLOW),
    (None, "-", "unreadable version", RED),
];

/// Writes text: a grid and the strategies for each root message. A quiet style has only the grids.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write(matrices: &[Matrix], notes: &[String], style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    // If no version could be read, the errors explain why.
    let has_schema = |matrix: &&Matrix| (0..matrix.versions.len()).any(|at| matrix.result(at, at).is_some());
    for (at, matrix) in matrices.iter().filter(has_schema).enumerate() {
        if at > 0 {
            writeln!(out)?;
        }
        if !style.quiet || matrices.len() > 1 {
            if let Some(root) = &matrix.root {
                write!(out, "{}: ", style.paint(&words::escape_control(root), BOLD))?;
            }
            writeln!(out, "rows are writers, columns are readers\n")?;
        }
        let left_out = write_grid(matrix, style, out)?;
        if !style.quiet {
            write_signs(matrix, style, out)?;
            write_strategies(matrix, style, out)?;
        }
        if left_out > 0 {
            let left_out = words::count(left_out, "older version");
            let note = format!("{left_out} left out to fit the terminal; use `--format json` to see all");
            write_note(&note, style, out)?;
        }
    }
    notes.iter().filter(|_| !style.quiet).try_for_each(|note| write_note(note, style, out))
}

fn write_note(note: &str, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    writeln!(out, "{}: {}", style.paint("note", CYAN), words::escape_control(note))
}

/// Writes a row for each writer, and a column for each reader. If the latest versions do not fit next to each other, the oldest
/// ones are left out. Returns how many.
fn write_grid(matrix: &Matrix, style: Style, out: &mut dyn io::Write) -> io::Result<usize> {
    let numbers = numbers(matrix);
    let digits = numbers.iter().map(String::len).max().unwrap_or(0);
    let names = words::versions(matrix.versions.iter());
    let longest = names.iter().map(|name| name.chars().count()).max().unwrap_or(0);
    let margin = digits + 1 + longest + 1;
    let columns = style.width.map_or(numbers.len(), |width| (width.saturating_sub(margin) / 2).max(1));
    let first = numbers.len().saturating_sub(columns);
    // Numbers are written from top to bottom, so that columns stay narrow.
    for line in 0..digits {
        let digit = |number: &String| format!("{number:>digits$}").chars().nth(line).unwrap_or(' ');
        let head: String = numbers[first..].iter().flat_map(|number| [' ', digit(number)]).collect();
        writeln!(out, "{}", style.paint(format!("{:margin$}{head}", "").trim_end(), BOLD))?;
    }
    for writer in first..numbers.len() {
        let number = style.paint(&format!("{:>digits$}", numbers[writer]), BOLD);
        write!(out, "{number} {:longest$} ", names[writer])?;
        for reader in first..numbers.len() {
            let result = matrix.result(writer, reader);
            for (_, sign, _, color) in SIGNS.iter().filter(|(known, ..)| *known == result) {
                write!(out, " {}", style.paint(sign, *color))?;
            }
        }
        writeln!(out)?;
    }
    Ok(first)
}

/// The version numbers, or the positions of the versions if not all of them have a number.
fn numbers(matrix: &Matrix) -> Vec<String> {
    let numbers: Option<Vec<String>> =
        matrix.versions.iter().map(|version| Some(version.number?.to_string())).collect();
    numbers.unwrap_or_else(|| (1..=matrix.versions.len()).map(|place| place.to_string()).collect())
}

/// Explains the signs of a grid.
fn write_signs(matrix: &Matrix, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    let used = SIGNS.iter().filter(|(result, ..)| matrix.has(*result));
    let signs: Vec<String> =
        used.map(|(_, sign, meaning, color)| format!("{} {meaning}", style.paint(sign, *color))).collect();
    let mut findings = matrix.standings.iter().filter_map(|it| it.pair.as_ref()?.finding.as_ref());
    let calls = if findings.any(is_service) { "   (calls that fail count in both directions)" } else { "" };
    writeln!(out, "\n{}{calls}\n", signs.join("   "))
}

fn write_strategies(matrix: &Matrix, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    match &matrix.strictest()[..] {
        [] if matrix.standings.iter().any(|it| it.verdict == Verdict::Undecided) => {
            writeln!(out, "{}", style.paint("cannot tell which strategies are satisfied", YELLOW))?;
        }
        [] => writeln!(out, "{}", style.paint("satisfies no strategy", RED))?,
        strictest => writeln!(out, "{} {}", style.paint("satisfies", GREEN), names(strictest))?,
    }
    let versions = words::versions(matrix.versions.iter());
    let broken =
        matrix.standings.iter().filter_map(|it| Some((it, reason(it, it.pair.as_ref()?, &versions))));
    let mut rest: Vec<(&Standing, String)> = broken.collect();
    // Strategies that are not satisfied for the same reason share a line.
    while let Some((standing, reason)) = rest.first().cloned() {
        let (same, others): (Vec<_>, Vec<_>) = rest.into_iter().partition(|(_, it)| *it == reason);
        rest = others;
        let strategies = names(&same.iter().map(|(it, _)| it.strategy).collect::<Vec<_>>());
        let (word, color) = match standing.verdict {
            Verdict::Incompatible => ("not", RED),
            _ => ("undecided", YELLOW),
        };
        writeln!(out, "{} {strategies}: {reason}", style.paint(word, color))?;
    }
    Ok(())
}

/// Why a history does not satisfy a strategy: which versions are affected, and by which change.
fn reason(standing: &Standing, pair: &Pair, versions: &[String]) -> String {
    let (writer, reader) = (&versions[pair.writer], &versions[pair.reader]);
    let finding = pair.finding.as_ref();
    let versions = match standing.verdict {
        // Whatever the strategy is, services are checked for older clients.
        Verdict::Incompatible if finding.is_some_and(is_service) => {
            let [old, new] = [pair.writer.min(pair.reader), pair.writer.max(pair.reader)];
            format!("{} clients cannot call {}", versions[old], versions[new])
        }
        Verdict::Incompatible if finding.is_some_and(Finding::is_policy) => format!(
            "Pulsar rejects {reader} as a reader of {writer}, but no value is affected (see `--contract wire`)"
        ),
        Verdict::Incompatible => format!("{reader} cannot read data from {writer}"),
        _ => format!("{reader} cannot be compared with {writer}"),
    };
    let change = finding.map(|it| format!("\n  {}", words::escape_control(&it.message())));
    versions + &change.unwrap_or_default()
}

fn is_service(finding: &Finding) -> bool {
    matches!(finding.change.declarations[0], Some(ElementId::Service(_) | ElementId::Method(..)))
}

fn names(strategies: &[Strategy]) -> String {
    strategies.iter().map(|strategy| strategy.name()).collect::<Vec<_>>().join(", ")
}

/// Writes JSON, `format_version` 2. `json.schema.json` documents it.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write_json(
    matrices: &[Matrix],
    notes: &[String],
    errors: &[&InputError],
    out: &mut dyn io::Write,
) -> io::Result<()> {
    let document = object! {
        format_version: 2,
        tool: tool(),
        subjects: each(matrices, json_matrix),
        notes: notes,
        errors: each(errors, |it| error(it)),
    };
    write_document(&document, out)
}

fn json_matrix(matrix: &Matrix) -> impl Serialize {
    let all: Vec<usize> = (0..matrix.versions.len()).collect();
    let is_readable = |writer, reader| matrix.result(writer, reader).and_then(as_bool);
    let row = |writer: &usize| all.iter().map(|reader| is_readable(*writer, *reader)).collect::<Vec<_>>();
    object! {
        root: &matrix.root,
        versions: each(&matrix.versions, |it| object! { version: it.number, input: &it.label }),
        readable: all.iter().map(row).collect::<Vec<_>>(),
        strictest: matrix.strictest().into_iter().map(Strategy::name).collect::<Vec<_>>(),
        strategies: each(&matrix.standings, json_strategy),
    }
}

fn json_strategy(standing: &Standing) -> impl Serialize {
    let pair = standing.pair.as_ref();
    let finding = pair.and_then(|pair| pair.finding.as_ref());
    object! {
        strategy: standing.strategy.name(),
        satisfied: as_bool(standing.verdict),
        writer: pair.map(|pair| pair.writer),
        reader: pair.map(|pair| pair.reader),
        rule: finding.and_then(|finding| Some(finding.rule?.id)),
        message: finding.map(Finding::message),
    }
}

fn as_bool(verdict: Verdict) -> Option<bool> {
    match verdict {
        Verdict::Compatible => Some(true),
        Verdict::Incompatible => Some(false),
        Verdict::Undecided => None,
    }
}

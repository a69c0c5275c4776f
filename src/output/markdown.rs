//! Markdown for reviewers and release notes, as GitHub and GitLab render it. It always fits into a comment.

use itertools::Itertools;

use super::entry::{self, Entry, Kind};
use super::history::{self, History, Sign, Statement, Step};
use super::overview::Table;
use super::printer::escape;
use super::summary::{self, Summary};
use super::{text, words};
use crate::model::{Level, Location, Origin, Report, Verdict};
use crate::source::RepoPaths;
use crate::wording;

/// GitHub takes 65,536 characters. The rest is left to whoever posts the comment.
const MAX_BYTES: usize = 60_000;
/// A wider grid is hard to read.
const MAX_COLUMNS: usize = 25;
/// About how many changes a timeline lists.
const MAX_CHANGES: usize = 200;

pub(super) fn render(report: &Report, paths: &RepoPaths) -> String {
    let headline = format!(
        "### {} protoward: {}\n",
        icon(report.verdict()),
        summary::headline(report)
    );
    let mut page = Page {
        text: headline,
        left_out: 0,
    };
    let mut entries: Vec<_> = entry::errors(report).collect();
    if report.is_overview {
        let Table {
            head,
            rows,
            summary,
        } = Table::of(report);
        page.add("", [prose(&summary)], "");
        page.add(
            &table_head(&head),
            rows.iter()
                .map(|(_, cells)| row(cells.iter().map(|it| prose(it)))),
            "",
        );
    } else {
        page.add(
            "",
            Summary::all(report).map(|(_, it)| prose(&it.to_string()) + "  "),
            "",
        );
        entries.extend(
            entry::distinct_findings(report)
                .into_iter()
                .filter(|it| !it.is_in_timeline()),
        );
    }
    let of = |is_it: fn(Kind) -> bool| entries.iter().filter(move |it| is_it(it.kind));
    let open = of(|it| it.level() >= Level::Warning);
    let head = table_head(&["where", "what happens"]);
    page.add(&head, open.map(|it| finding(it, paths)), "");
    let accepted = of(|it| it == Kind::Accepted).map(|it| finding(it, paths));
    page.add(&format!("#### Accepted\n\n{head}"), accepted, "");

    for outcome in report.outcomes.iter().filter(|_| !report.is_overview) {
        if let Some(history) = History::of(outcome) {
            add_history(&mut page, &history);
        }
        page.add(
            "#### Pulsar\n\n",
            history::admission(outcome).iter().map(statement),
            "",
        );
    }
    let notices = entry::notices(report).map(|it| it.message);
    let quote = |text: &str| format!("> {}  ", prose(text));
    let hints =
        text::hints(report).filter(|_| report.outcomes.iter().all(|it| it.matrix.is_none()));
    page.add("", notices.map(quote).chain(hints.map(|it| quote(&it))), "");

    let count = words::count(of(|it| it == Kind::Info).count(), "harmless change");
    let harmless = of(|it| it == Kind::Info).map(|it| format!("- {}", prose(&it.sentence())));
    page.add(
        &format!("<details><summary>{count}</summary>\n\n"),
        harmless,
        "\n</details>\n",
    );
    let note = format!(
        "\n{} did not fit; `--format json` has all.\n",
        words::count(page.left_out, "more item")
    );
    page.text + if page.left_out == 0 { "" } else { &note }
}

/// The text so far, and how many items had no room.
struct Page {
    text: String,
    left_out: usize,
}

impl Page {
    /// Adds a block with a line for each item, unless there are none. It leaves a third of the room to those that follow.
    fn add(&mut self, start: &str, items: impl IntoIterator<Item = String>, end: &str) {
        let room = MAX_BYTES.saturating_sub(self.text.len() + start.len() + end.len()) * 2 / 3;
        let (mut items, mut lines) = (items.into_iter().peekable(), String::new());
        while let Some(item) = items.next_if(|it| lines.len() + it.len() < room) {
            lines.extend([&item, "\n"]);
        }
        self.left_out += items.count();
        if !lines.is_empty() {
            self.text.extend(["\n", start, &lines, end]);
        }
    }
}

/// A row with the level and the line, and everything else. Full names are too long for more columns.
fn finding(entry: &Entry<'_>, paths: &RepoPaths) -> String {
    let level = format!("{}{}", kind_icon(entry.kind), entry.kind.heading().0);
    let file = entry
        .location
        .map(|at| &at.file)
        .or(entry.input)
        .map(Origin::to_string)
        .unwrap_or_default();
    let name = prose(file.rsplit('/').next().unwrap_or_default());
    let place = match (entry.path(paths), entry.range(), entry.location) {
        (Some(path), Some(Location { line, .. }), _) => {
            let address = paths.address.as_deref().unwrap_or_default();
            format!(
                "[{name}:{line}]({address}{}#L{line})",
                words::encoded(&path)
            )
        }
        (_, _, Some(at)) => format!("{name}:{}", at.line),
        _ => name,
    };
    let title = format!("{} ({})", prose(entry.message), code(&entry.id()));
    let details = entry
        .details()
        .into_iter()
        .map(|(key, text)| format!("<br>**{key}:** {}", prose(&text)));
    row([
        format!("{level}<br>{place}"),
        title + &details.collect::<String>(),
    ])
}

fn add_history(page: &mut Page, history: &History<'_>) {
    let History {
        outcome,
        matrix,
        steps,
    } = history;
    let root = outcome
        .root
        .as_ref()
        .map(|root| format!(" of {}", code(root)))
        .unwrap_or_default();
    let most = (MAX_CHANGES
        / steps
            .iter()
            .filter(|it| !it.entries.is_empty())
            .count()
            .max(1))
    .max(2);
    page.add(
        &format!("#### Timeline{root}\n\n"),
        steps.iter().flat_map(|it| step(it, most)),
        "",
    );

    let first = steps.len().saturating_sub(MAX_COLUMNS);
    let numbers = steps[first..].iter().map(|it| it.number.to_string());
    let head: Vec<_> = ["writer ↓ reader →".to_owned()]
        .into_iter()
        .chain(numbers)
        .collect();
    let rows = steps
        .iter()
        .zip(&matrix.cells)
        .skip(first)
        .map(|(step, cells)| {
            let signs = cells[first..]
                .iter()
                .map(|cell| sign_icon(Sign::of(cell)).to_owned());
            row([format!("**{}** {}", step.number, prose(&step.name))]
                .into_iter()
                .chain(signs))
        });
    let legend = history
        .legend(first)
        .into_iter()
        .map(|it| format!("{} {}", sign_icon(it), it.legend().1));
    let legend = legend
        .chain((first > 0).then(|| words::count(first, "older version") + " not shown"))
        .join(" · ");
    page.add(
        &format!("#### Who can read whom\n\n{}", table_head(&head)),
        rows,
        &format!("\n{legend}\n"),
    );
    page.add(
        "#### Strategies\n\n",
        history.strategies().iter().map(statement),
        "",
    );
}

/// The lines of a version, with at most so many changes.
fn step(
    Step {
        name,
        result,
        entries,
        ..
    }: &Step<'_>,
    most: usize,
) -> impl Iterator<Item = String> {
    let title = format!(
        "- {} **{}**: {}",
        icon(result.verdict),
        prose(name),
        prose(&result.to_string())
    );
    let changes = entries
        .iter()
        .take(most)
        .map(|it| format!("  - {}{}", kind_icon(it.kind), prose(&it.sentence())));
    let others = (entries.len() > most).then(|| format!("  - and {} more", entries.len() - most));
    [title].into_iter().chain(changes).chain(others)
}

fn statement(statement: &Statement) -> String {
    format!(
        "- {} {}",
        icon(statement.verdict),
        prose(&statement.to_string())
    )
}

fn icon(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Compatible => "✅",
        Verdict::Undecided => "❓",
        Verdict::Invalid | Verdict::Incompatible => "❌",
    }
}

fn kind_icon(kind: Kind) -> &'static str {
    match kind {
        Kind::Invalid | Kind::Error => "❌&nbsp;",
        Kind::Undecided => "❓&nbsp;",
        Kind::Warning => "⚠️&nbsp;",
        Kind::Accepted => "☑️&nbsp;",
        Kind::Info | Kind::Notice => "",
    }
}

fn sign_icon(sign: Sign) -> &'static str {
    match sign {
        Sign::Reads => "✅",
        Sign::Policy => "⚠️",
        Sign::Breaks => "❌",
        Sign::Undecided => "❓",
        Sign::Invalid => "➖",
    }
}

fn table_head(cells: &[impl ToString]) -> String {
    format!(
        "{}\n{}|\n",
        row(cells.iter().map(ToString::to_string)),
        "|---".repeat(cells.len())
    )
}

fn row(cells: impl IntoIterator<Item = String>) -> String {
    format!("| {} |", cells.into_iter().join(" | "))
}

/// A sentence that may quote the input. Only its backticks have a meaning.
fn prose(text: &str) -> String {
    let text = wording::shorten(text.to_owned());
    words::spans(&text)
        .map(|(text, is_code)| if is_code { code(text) } else { literal(text) })
        .collect()
}

fn code(text: &str) -> String {
    let text = &wording::shorten(text.to_owned());
    // Between backticks, nothing can be escaped. A URL can also swallow the first one, so the text must be harmless without them.
    let is_safe = !text.is_empty() && !text.contains(['`', '|', '<', '\\', '[', '@', '$']);
    if is_safe {
        format!("`{}`", escape(text))
    } else {
        format!("<code>{}</code>", literal(text))
    }
}

fn literal(text: &str) -> String {
    let mut out = String::new();
    for c in escape(text).chars() {
        match c {
            '<' | '>' | '&' | '|' | '`' => out.extend(format!("&#{};", u32::from(c)).chars()),
            '_' if out.ends_with(char::is_alphanumeric) => out.push(c),
            '\\' | '*' | '_' | '[' | ']' | '~' | '$' | '#' => out.extend(['\\', c]),
            // A zero-width space keeps a name from notifying someone.
            '@' => out += "@&#8203;",
            _ => out.push(c),
        }
    }
    out
}

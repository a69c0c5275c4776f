//! Text for the audit of many topics or subjects: a table with a row for each that has a problem.

use itertools::Itertools;

use super::entry::{self, Kind};
use super::printer::{BOLD, Color, Printer};
use super::{summary, text, words};
use crate::model::{Admission, Outcome, Rejection, Remark, Report, Verdict};

pub(super) fn print(out: &mut Printer, report: &Report) {
    let table = Table::of(report);
    let width = |column: usize| {
        table
            .lines()
            .map(|cells| cells[column].chars().count())
            .max()
            .unwrap_or(0)
    };
    let widths: Vec<usize> = (0..table.head.len()).map(width).collect();
    let mut print_line = |cells: &[String], [first, rest]: [Color; 2]| {
        let padded: Vec<String> = cells
            .iter()
            .zip(&widths)
            .map(|(cell, width)| format!("{cell:width$}"))
            .collect();
        out.paint(first, &padded[0])
            .put("  ")
            .paint(rest, padded[1..].join("  ").trim_end())
            .end_line();
    };
    if !table.rows.is_empty() {
        print_line(&table.head, [BOLD; 2]);
        for (outcome, cells) in &table.rows {
            print_line(cells, [summary::color(outcome.verdict()), Color::new()]);
        }
        out.end_line();
    }
    if !out.style.is_quiet() && !report.outcomes.is_empty() {
        entry::notices(report).for_each(|notice| text::print_aside(out, "note", notice.message));
        out.line(table.summary);
    }
}

/// The outcomes with a problem, those that the broker refuses something of first.
pub(super) struct Table<'a> {
    pub(super) head: Vec<String>,
    pub(super) rows: Vec<(&'a Outcome, Vec<String>)>,
    /// The counts, and the command that shows the details of the first row.
    pub(super) summary: String,
}

impl<'a> Table<'a> {
    pub(super) fn of(report: &'a Report) -> Self {
        let has_topics = report
            .outcomes
            .iter()
            .any(|it| it.admission.is_some() || it.broker.is_some());
        let of_topics = [
            "topic",
            "strategy",
            "versions",
            "consumers refused",
            "new versions",
            "cause",
        ];
        let head = if has_topics {
            &of_topics[..]
        } else {
            &["subject", "strategy", "versions", "cause"]
        };
        let mut outcomes = report
            .outcomes
            .iter()
            .sorted_by_key(|it| State::of(it))
            .collect_vec();
        let counts = outcomes.chunk_by(|one, other| State::of(one) == State::of(other));
        let others = counts
            .filter_map(|all| Some(format!(", {} {}", all.len(), State::of(all[0]).phrase()?)));
        let affected = outcomes
            .iter()
            .filter(|it| State::of(it) == State::Affected)
            .count();
        let all = words::count(outcomes.len(), head[0]);
        let verb = if affected == 1 || outcomes.len() == 1 {
            "is"
        } else {
            "are"
        };
        let counts = format!(
            "{affected} of {all} {verb} affected{}",
            others.collect::<String>()
        );
        outcomes.retain(|it| State::of(it) <= State::Unchecked);
        let first = outcomes.first().map(|it| it.proposed.origin.argument());
        let command = first.and_then(|it| {
            Some(format!(
                ". Details: protoward audit {}",
                shlex::try_quote(&it).ok()?
            ))
        });
        Self {
            head: head.iter().map(|&it| it.to_owned()).collect(),
            summary: counts + &command.unwrap_or_default(),
            rows: outcomes
                .into_iter()
                .map(|it| (it, row(it, has_topics)))
                .collect(),
        }
    }

    fn lines(&self) -> impl Iterator<Item = &[String]> {
        [&*self.head]
            .into_iter()
            .chain(self.rows.iter().map(|(_, cells)| &**cells))
    }
}

/// The first three have a row.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    Affected,
    BrokenEarlier,
    Unchecked,
    AcceptsAll,
    Fine,
}

impl State {
    fn of(outcome: &Outcome) -> Self {
        match outcome.verdict() {
            _ if outcome.rejections().next().is_some() => Self::Affected,
            Verdict::Incompatible if outcome.admission.is_some() => Self::BrokenEarlier,
            Verdict::Incompatible => Self::Affected,
            Verdict::Invalid | Verdict::Undecided => Self::Unchecked,
            Verdict::Compatible if outcome.remark == Some(Remark::RegistryAcceptsAll) => {
                Self::AcceptsAll
            }
            Verdict::Compatible => Self::Fine,
        }
    }

    /// What follows their number in the summary.
    fn phrase(self) -> Option<&'static str> {
        match self {
            Self::BrokenEarlier => Some("only had breaks in the past"),
            Self::Unchecked => Some("could not be checked"),
            Self::AcceptsAll => {
                Some("not compared, because the registry accepts everything (set `--strategy`)")
            }
            Self::Affected | Self::Fine => None,
        }
    }
}

fn row(outcome: &Outcome, has_topics: bool) -> Vec<String> {
    let numbers: Vec<u64> = outcome
        .matrix
        .iter()
        .flat_map(|it| &it.versions)
        .filter_map(|it| it.number)
        .collect();
    let (strategy, versions) = match numbers[..] {
        [] => ("-".to_owned(), "-".to_owned()),
        [only] => (outcome.strategy.to_string(), only.to_string()),
        [first, .., last] => (outcome.strategy.to_string(), format!("{first}-{last}")),
    };
    let mut cells = vec![outcome.name.clone().unwrap_or_default(), strategy, versions];
    let admission = outcome.admission.as_ref().map(
        |Admission {
             refused_consumers: refused,
             blocked,
         }| {
            let blocked = blocked.as_ref().map_or("possible".to_owned(), |it| {
                format!("blocked{}", novelty(it))
            });
            [
                if refused.is_empty() {
                    "none".to_owned()
                } else {
                    consumers(refused.iter())
                },
                blocked,
            ]
        },
    );
    cells.extend(
        admission
            .unwrap_or(["-", "-"].map(str::to_owned))
            .into_iter()
            .filter(|_| has_topics),
    );
    let finding = outcome
        .findings
        .iter()
        .filter(|it| it.fails())
        .min_by_key(|it| Kind::of(it));
    let cause = outcome
        .rejections()
        .next()
        .map(cause)
        .or_else(|| Some(outcome.errors.first()?.message.clone()));
    cells.extend(cause.or_else(|| finding.map(|it| format!("{} at {}", it.rule.id, it.element))));
    cells
}

/// The versions of refused consumers: `0 (not new), 1`, `0, 1, 2 and 9 other versions`.
pub(super) fn consumers<'a>(refused: impl Iterator<Item = &'a Rejection>) -> String {
    const SHOWN: usize = 8;
    let name = |it: &Rejection| {
        it.version
            .number
            .map_or_else(|| it.version.name(), |number| number.to_string())
    };
    let names: Vec<String> = refused.map(|it| name(it) + novelty(it)).collect();
    match names.len() {
        ..=SHOWN => words::commas(names),
        all => words::first_of(names.into_iter().take(SHOWN - 1), all, "version"),
    }
}

/// Marks what a broker also refuses without PIP-246.
pub(super) fn novelty(rejection: &Rejection) -> &'static str {
    if rejection.is_new { "" } else { " (not new)" }
}

/// `TYPE_CHANGED at shop.Order.id`.
pub(super) fn cause(rejection: &Rejection) -> String {
    let Rejection {
        rule,
        element,
        verdict,
        ..
    } = rejection;
    let place = if element == rule.id {
        String::new()
    } else {
        format!(" at {element}")
    };
    format!(
        "{}{place}{}",
        rule.id,
        if *verdict == Verdict::Compatible {
            " (accepted)"
        } else {
            ""
        }
    )
}

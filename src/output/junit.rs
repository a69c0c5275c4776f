//! JUnit's XML: a suite for each outcome, and one for what belongs to none.
//!
//! A breaking change is a failure, an undecided finding or an input error is an error, and an accepted finding is skipped. A suite
//! without any of them has one case that passes. Warnings and notices are its output.

use itertools::Itertools;

use super::entry::{self, Entry, Kind};
use super::printer::{Printer, escape};
use super::summary::Summary;
use crate::model::{InputError, Outcome, Report};
use crate::source::RepoPaths;

pub(super) fn print(out: &mut Printer, report: &Report, paths: &RepoPaths) {
    let mut suites: Vec<_> = Summary::all(report)
        .map(|(outcome, summary)| Suite::of(outcome, &summary, paths))
        .collect();
    if !report.errors.is_empty() || !report.notices.is_empty() {
        suites.push(Suite::new(
            "protoward".to_owned(),
            others(&report.errors, &report.notices),
        ));
    }
    out.line(r#"<?xml version="1.0" encoding="UTF-8"?>"#);
    out.line(format!(
        r#"<testsuites name="protoward" {}>"#,
        counts(&suites)
    ));
    for suite in &suites {
        suite.print(out, paths);
    }
    out.line("</testsuites>");
}

fn others<'a>(errors: &'a [InputError], notices: &'a [String]) -> impl Iterator<Item = Entry<'a>> {
    errors
        .iter()
        .map(Entry::from_error)
        .chain(notices.iter().map(|notice| Entry::from_notice(notice)))
}

struct Suite<'a> {
    name: String,
    /// The file of the case that passes.
    file: Option<String>,
    /// Each with the element that holds its result.
    cases: Vec<(&'static str, Entry<'a>)>,
    /// The lines of `system-out`.
    output: Vec<String>,
}

impl<'a> Suite<'a> {
    fn of(outcome: &'a Outcome, summary: &Summary, paths: &RepoPaths) -> Self {
        let proposed = &outcome.proposed.origin;
        let name = outcome.name.clone().unwrap_or_else(|| proposed.to_string());
        let root = outcome
            .root
            .as_ref()
            .map(|root| format!(": {root}"))
            .unwrap_or_default();
        let entries = entry::findings(outcome).chain(others(&outcome.errors, &outcome.notices));
        let mut suite = Self::new(name + &root, entries);
        suite.file = paths.path(proposed).filter(|path| !path.is_empty());
        suite.output.insert(0, summary.to_string());
        suite
    }

    fn new(name: String, entries: impl Iterator<Item = Entry<'a>>) -> Self {
        let (mut cases, mut output) = (Vec::new(), Vec::new());
        for entry in entries {
            match entry.kind {
                Kind::Error => cases.push(("failure", entry)),
                Kind::Invalid | Kind::Undecided => cases.push(("error", entry)),
                Kind::Accepted => cases.push(("skipped", entry)),
                Kind::Warning | Kind::Notice => {
                    let mut lines = entry.lines();
                    lines[0] = format!("{}: {}", entry.id(), lines[0]);
                    output.push(String::new());
                    output.extend(lines);
                }
                Kind::Info => {}
            }
        }
        Self {
            name,
            file: None,
            cases,
            output,
        }
    }

    fn print(&self, out: &mut Printer, paths: &RepoPaths) {
        let counts = counts(std::slice::from_ref(self));
        out.line(format!(
            r#"  <testsuite name="{}" {counts}>"#,
            xml(&self.name)
        ));
        if self.cases.is_empty() {
            out.put(self.case("compatible", self.file.as_deref()))
                .line("/>");
        }
        for (element, entry) in &self.cases {
            let (id, message) = (entry.id(), xml(entry.message));
            out.put(self.case(
                &format!("{id}: {}", entry.element()),
                entry.path(paths).as_deref(),
            ))
            .line(">");
            if let Some(reason) = entry.accepted() {
                out.line(format!(
                    r#"      <{element} message="accepted: {}"/>"#,
                    xml(reason)
                ));
            } else {
                out.put(format!(
                    r#"      <{element} type="{id}" message="{message}">"#
                ));
                out.raw_line(&format!("{}</{element}>", xml_lines(&entry.lines())));
            }
            out.line("    </testcase>");
        }
        out.raw_line(&format!(
            "    <system-out>{}</system-out>",
            xml_lines(&self.output)
        ));
        out.line("  </testsuite>");
    }

    /// The start of a `testcase` tag.
    fn case(&self, name: &str, file: Option<&str>) -> String {
        let file = file
            .map(|file| format!(r#" file="{}""#, xml(file)))
            .unwrap_or_default();
        format!(
            r#"    <testcase name="{}" classname="{}"{file}"#,
            xml(name),
            xml(&self.name)
        )
    }
}

/// The attributes that count the cases of some suites.
fn counts(suites: &[Suite<'_>]) -> String {
    let tests: usize = suites.iter().map(|suite| suite.cases.len().max(1)).sum();
    let number = |wanted| {
        suites
            .iter()
            .flat_map(|it| &it.cases)
            .filter(|(it, _)| *it == wanted)
            .count()
    };
    let [failures, errors, skipped] = ["failure", "error", "skipped"].map(number);
    format!(r#"tests="{tests}" failures="{failures}" errors="{errors}" skipped="{skipped}""#)
}

/// Encodes a text on one line. The characters that XML 1.0 cannot express are among those that are escaped everywhere.
fn xml(text: &str) -> String {
    escape(text)
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}

fn xml_lines(lines: &[String]) -> String {
    lines.iter().map(|line| xml(line)).join("\n")
}

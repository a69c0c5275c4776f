//! JUnit XML, with one suite per result and another for run-level entries.
//!
//! Breaking changes map to failures, undecided findings and input errors to errors, and accepted
//! findings to skipped tests. A suite with none of these gets a single passing case. Warnings and
//! notes go to `system-out`.

use itertools::Itertools;

use crate::model::Diagnostics;
use crate::output::parts::entry::{self, Entry, Severity};
use crate::output::parts::printer::{Printer, escape};
use crate::output::parts::summary;
use crate::output::parts::verdict::VerdictSentence;
use crate::output::parts::view::{ReportView, ResultView};
use crate::vfs::RepoPaths;

pub fn print(out: &mut Printer, report: ReportView<'_>, paths: &RepoPaths) {
    let mut suites = Vec::new();
    for (result, summary) in summary::for_each_result(report) {
        suites.push(TestSuite::from_result(result, &summary, paths));
    }
    if !report.run_findings().is_empty() || !report.run_diagnostics().is_empty() {
        let mut suite = TestSuite::new("protoward".to_owned());
        for finding in entry::run_findings(report) {
            suite.add(finding);
        }
        suite.add_diagnostics(report.run_diagnostics());
        suites.push(suite);
    }

    let counts = count_attributes(&suites);
    out.line(r#"<?xml version="1.0" encoding="UTF-8"?>"#);
    out.line(format!(r#"<testsuites name="protoward" {counts}>"#));
    for suite in &suites {
        suite.print(out, paths);
    }
    out.line("</testsuites>");
}

/// The content of a `testsuite` element.
struct TestSuite<'a> {
    name: String,
    /// The path of the proposed schema, used for the passing case when `cases` is empty.
    file: Option<String>,
    /// The cases that do not pass.
    cases: Vec<TestCase<'a>>,
    /// The lines of `system-out`.
    output: Vec<String>,
}

/// An entry reported as a failed, errored or skipped test.
struct TestCase<'a> {
    status: TestStatus,
    entry: Entry<'a>,
}

/// The status of a test that did not pass. Its `Display` form is the XML element name.
#[derive(Clone, Copy, PartialEq, Eq, strum::Display)]
#[strum(serialize_all = "lowercase")]
enum TestStatus {
    Failure,
    Error,
    Skipped,
}

impl<'a> TestSuite<'a> {
    fn new(name: String) -> Self {
        Self {
            name,
            file: None,
            cases: Vec::new(),
            output: Vec::new(),
        }
    }

    /// Creates the suite for a result, with the summary as its first line of output.
    fn from_result(result: ResultView<'a>, summary: &VerdictSentence, paths: &RepoPaths) -> Self {
        let proposed = &result.subject().proposed.origin;
        let subject = result
            .subject()
            .name
            .clone()
            .unwrap_or_else(|| proposed.to_string());
        let name = match &result.subject().root {
            Some(root) => format!("{subject}: {root}"),
            None => subject,
        };

        let mut suite = Self::new(name);
        suite.file = paths.path(proposed).filter(|path| !path.is_empty());
        suite.output.push(summary.to_string());

        for finding in entry::findings(result) {
            suite.add(finding);
        }
        suite.add_diagnostics(&result.subject().diagnostics);
        suite
    }

    fn add_diagnostics(&mut self, diagnostics: &'a Diagnostics) {
        for error in diagnostics.errors() {
            self.add(Entry::from_error(error));
        }
        for note in diagnostics.notes() {
            self.add_output(&Entry::from_note(&note));
        }
    }

    /// Adds an entry as a test case or as output, depending on its severity. Harmless changes are
    /// omitted.
    fn add(&mut self, entry: Entry<'a>) {
        match entry.severity {
            Severity::Error => self.add_case(TestStatus::Failure, entry),
            Severity::Invalid | Severity::Undecided => self.add_case(TestStatus::Error, entry),
            Severity::Accepted => self.add_case(TestStatus::Skipped, entry),
            Severity::Warning | Severity::Note => self.add_output(&entry),
            Severity::Info => {}
        }
    }

    fn add_case(&mut self, status: TestStatus, entry: Entry<'a>) {
        self.cases.push(TestCase { status, entry });
    }

    /// Adds an entry to the output, as a paragraph that starts with its id.
    fn add_output(&mut self, entry: &Entry<'_>) {
        let mut lines = entry.lines();
        lines[0] = format!("{}: {}", entry.id(), lines[0]);

        self.output.push(String::new());
        self.output.extend(lines);
    }

    /// Prints the `testsuite` element.
    ///
    /// ```text
    /// <testsuite name="orders" tests="1" failures="0" errors="0" skipped="0">
    ///   <testcase name="compatible" classname="orders" file="order.proto"/>
    ///   <system-out>orders: compatible: …</system-out>
    /// </testsuite>
    /// ```
    fn print(&self, out: &mut Printer, paths: &RepoPaths) {
        let name = escape_xml(&self.name);
        let counts = count_attributes(std::slice::from_ref(self));
        out.line(format!(r#"  <testsuite name="{name}" {counts}>"#));

        if self.cases.is_empty() {
            let attributes = self.case_attributes("compatible", self.file.as_deref());
            out.line(format!("    <testcase {attributes}/>"));
        }
        for case in &self.cases {
            self.print_case(out, case, paths);
        }

        let output = escape_xml_lines(&self.output);
        out.raw_line(&format!("    <system-out>{output}</system-out>"));
        out.line("  </testsuite>");
    }

    /// Prints the `testcase` element of a test that does not pass.
    ///
    /// ```text
    /// <testcase name="TYPE_CHANGED: shop.Order.id" classname="orders" file="order.proto">
    ///   <failure type="TYPE_CHANGED" message="MESSAGE">MESSAGE AND DETAILS</failure>
    /// </testcase>
    /// ```
    fn print_case(&self, out: &mut Printer, case: &TestCase<'_>, paths: &RepoPaths) {
        let TestCase { status, entry } = case;
        let id = entry.id();

        let name = format!("{id}: {}", entry.element());
        let file = entry.annotated_path(paths);
        let attributes = self.case_attributes(&name, file.as_deref());
        out.line(format!("    <testcase {attributes}>"));

        if let Some(reason) = entry.accepted_reason() {
            let reason = escape_xml(&reason);
            out.line(format!(r#"      <{status} message="{reason}"/>"#));
        } else {
            let message = escape_xml(entry.message);
            let text = escape_xml_lines(&entry.lines());
            out.put(format!(
                r#"      <{status} type="{id}" message="{message}">"#
            ));
            out.raw_line(&format!("{text}</{status}>"));
        }

        out.line("    </testcase>");
    }

    /// Returns the attributes of a `testcase` element in this suite.
    fn case_attributes(&self, name: &str, file: Option<&str>) -> String {
        let name = escape_xml(name);
        let class = escape_xml(&self.name);
        match file.map(escape_xml) {
            Some(file) => format!(r#"name="{name}" classname="{class}" file="{file}""#),
            None => format!(r#"name="{name}" classname="{class}""#),
        }
    }
}

/// Returns the test count attributes for `suites`.
fn count_attributes(suites: &[TestSuite<'_>]) -> String {
    // An empty suite is printed with one passing case.
    let tests: usize = suites.iter().map(|suite| suite.cases.len().max(1)).sum();

    let mut failures: usize = 0;
    let mut errors: usize = 0;
    let mut skipped: usize = 0;
    for case in suites.iter().flat_map(|suite| &suite.cases) {
        match case.status {
            TestStatus::Failure => failures += 1,
            TestStatus::Error => errors += 1,
            TestStatus::Skipped => skipped += 1,
        }
    }

    format!(r#"tests="{tests}" failures="{failures}" errors="{errors}" skipped="{skipped}""#)
}

/// Escapes text as a single line for use in an attribute or element.
///
/// Characters that are invalid in XML 1.0 need no special handling, because [`escape`] already
/// replaces them.
fn escape_xml(text: &str) -> String {
    escape(text)
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}

fn escape_xml_lines(lines: &[String]) -> String {
    lines.iter().map(|line| escape_xml(line)).join("\n")
}

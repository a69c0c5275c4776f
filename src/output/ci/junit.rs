//! JUnit XML, with one suite per result and another for run-level entries.
//!
//! Breaking changes map to failures, undecided findings and input errors to errors, and accepted
//! findings to skipped tests. A suite with none of these gets a single passing case. Warnings and
//! notes go to `system-out`.
//!
//! GitLab shows only the first of several cases with the same class and name, so each pair is unique.

use foldhash::HashMap;
use itertools::Itertools;
use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite, XmlString};

use crate::model::{Diagnostics, Property};
use crate::output::parts::entry::{self, Entry, Severity};
use crate::output::parts::printer::escape;
use crate::output::parts::summary;
use crate::output::parts::view::ReportView;
use crate::vfs::RepoPaths;

pub fn render(report: ReportView<'_>, paths: &RepoPaths) -> String {
    let mut document = Report::new("protoward");
    let mut uses = NameUses::default();
    for (result, summary) in summary::for_each_result(report) {
        let subject = result.subject();
        let name = subject
            .name
            .clone()
            .unwrap_or_else(|| subject.proposed.origin.to_string());
        let mut suite = SuiteBuilder::new(
            &[&name].into_iter().chain(&subject.root).join(": "),
            paths,
            &mut uses,
        );
        suite.output.push(summary.to_string());
        suite.add_all(entry::findings(result), &subject.diagnostics);
        document.add_test_suite(suite.finish(paths.path(&subject.proposed.origin)));
    }

    if !report.run_findings().is_empty() || !report.run_diagnostics().is_empty() {
        let mut suite = SuiteBuilder::new("protoward", paths, &mut uses);
        suite.add_all(entry::run_findings(report), report.run_diagnostics());
        document.add_test_suite(suite.finish(None));
    }
    document
        .to_string()
        .expect("writing to a string cannot fail")
}

/// How many cases of the whole report have asked for each class and name.
type NameUses = HashMap<(String, String), usize>;

struct SuiteBuilder<'a> {
    suite: TestSuite,
    /// The lines of `system-out`.
    output: Vec<String>,
    paths: &'a RepoPaths,
    uses: &'a mut NameUses,
}

impl<'a> SuiteBuilder<'a> {
    fn new(name: &str, paths: &'a RepoPaths, uses: &'a mut NameUses) -> Self {
        Self {
            suite: TestSuite::new(&*escape(name)),
            output: Vec::new(),
            paths,
            uses,
        }
    }

    fn add_all<'e>(
        &mut self,
        findings: impl Iterator<Item = Entry<'e>>,
        diagnostics: &'e Diagnostics,
    ) {
        for entry in findings.chain(diagnostics.errors().map(Entry::from_error)) {
            self.add(&entry);
        }
        for note in diagnostics.notes() {
            self.add(&Entry::from_note(&note));
        }
    }

    /// Adds an entry as a test case or as output, depending on its severity.
    fn add(&mut self, entry: &Entry<'_>) {
        let mut status = match entry.severity {
            Severity::Error => TestCaseStatus::non_success(NonSuccessKind::Failure),
            Severity::Invalid | Severity::Undecided => {
                TestCaseStatus::non_success(NonSuccessKind::Error)
            }
            Severity::Accepted | Severity::Allowed => TestCaseStatus::skipped(),
            Severity::Warning | Severity::Note => return self.add_output(entry),
            Severity::Info => return,
        };
        match entry.accepted_reason() {
            Some(reason) => status.set_message(&*escape(&reason)),
            None => status
                .set_type(entry.id())
                .set_message(&*escape(entry.message))
                .set_description(join_lines(&entry.lines())),
        };
        self.add_case(&case_name(entry), status, entry.annotated_path(self.paths));
    }

    fn add_case(&mut self, name: &str, status: TestCaseStatus, file: Option<String>) {
        let mut case = TestCase::new(self.unique_name(name), status);
        case.set_classname(self.suite.name.clone());
        if let Some(file) = file.filter(|file| !file.is_empty()) {
            case.extra
                .insert("file".into(), XmlString::new(escape(&file)));
        }
        self.suite.add_test_case(case);
    }

    /// Numbers a name that is taken: `name #2`. An input can have that name, too.
    fn unique_name(&mut self, name: &str) -> String {
        let mut name = escape(name).into_owned();
        loop {
            let key = (self.suite.name.to_string(), name.clone());
            let count = self.uses.entry(key).or_default();
            *count += 1;
            if *count == 1 {
                return name;
            }
            name = format!("{name} #{count}");
        }
    }

    /// Adds an entry to the output, as a paragraph that starts with its id.
    fn add_output(&mut self, entry: &Entry<'_>) {
        let mut lines = entry.lines();
        lines[0] = format!("{}: {}", entry.id(), lines[0]);

        self.output.push(String::new());
        self.output.extend(lines);
    }

    /// Adds a passing case for `file` if there is no other.
    fn finish(mut self, file: Option<String>) -> TestSuite {
        if self.suite.test_cases.is_empty() {
            self.add_case("compatible", TestCaseStatus::success(), file);
        }
        self.suite.set_system_out(join_lines(&self.output));
        self.suite
    }
}

/// Names a case after its rule and element. One element can have a finding for each option, and for both parts
/// of a `KEY_VALUE` schema. Naming those keeps the name of one stable when the other is fixed.
fn case_name(entry: &Entry<'_>) -> String {
    let mut name = format!("{}: {}", entry.id(), entry.element());
    if let Some(finding) = entry.finding() {
        if let Some(Property::Option(option)) =
            finding.changes.first().map(|change| &change.property)
        {
            name = format!("{name} ({option})");
        }
        if let Some(component) = finding.component {
            name = format!("{name} ({component})");
        }
    }
    name
}

fn join_lines(lines: &[String]) -> String {
    lines.iter().map(|line| escape(line)).join("\n")
}

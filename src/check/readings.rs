//! Adds the breaks that only another [reading](Reading) of the inputs has.

use std::cell::LazyCell;

use foldhash::HashSet;
use itertools::Itertools;

use super::context::CheckContext;
use crate::history::{Evidence, History, LoadedVersion, Premise, Reading};
use crate::lang::{ComparisonResult, removes_type};
use crate::model::rules::not_compared;
use crate::model::{
    Cause, ChangeKind, Diagnostic, Diagnostics, ErrorKind, FileViolation, Finding, InputError,
    Level, OldNew, Origin, SubjectResult, file_name,
};
use crate::shell::CommandLine;
use crate::source::is_input_name;

/// What the readings of a history have found.
#[derive(Default)]
pub struct OtherBreaks {
    /// Each with the notes of its reading, which say what it was compared with.
    findings: Vec<(Finding, Vec<String>)>,
    /// The readings that an error kept from being compared.
    violations: Vec<FileViolation>,
    /// The readings whose breaks only leave the check undecided, each with those breaks.
    doubts: Vec<(FileViolation, Vec<Finding>)>,
}

impl OtherBreaks {
    /// Takes the errors from the `result` of checking a `reading`. A warning is not worth the doubt.
    pub fn add(&mut self, reading: &Reading, result: SubjectResult) {
        let errors = result.diagnostics.errors().collect_vec();
        // Other errors are about the reading itself. For example, a root can be newer than the unedited baseline.
        let error = errors
            .iter()
            .copied()
            .find(|error| matches!(error.kind, ErrorKind::InvalidSchema | ErrorKind::TooLarge));
        let mut findings = result.findings;
        findings.retain(|finding| finding.level == Level::Error);

        let mut notes: Vec<_> = reading.history.notes.diagnostics.notes().collect();

        match &reading.premise {
            Premise::UneditedBaseline => self.violations.extend(error.map(unusable_baseline)),
            // The check of the history itself reports what cannot be compared.
            Premise::EmptyBaseline | Premise::LiveOriginal | Premise::Exempt => {
                findings.retain(|finding| finding.cause.is_none());
            }
            // If the copies are live, a client has only dropped its own, and nothing was removed.
            Premise::StaleCopies => findings
                .retain(|finding| finding.cause.is_none() && finding.kind() != ChangeKind::Removal),
            Premise::Layout(evidence) => {
                let [first, .., last] = &reading.history.versions[..] else {
                    return;
                };
                let versions = OldNew {
                    old: first,
                    new: last,
                }
                .map(|side| &side.version.origin);
                let error = errors.iter().find(|error| !shows_unrelated(error));
                self.violations
                    .extend(error.map(|error| unusable_layout(versions, error)));
                if *evidence == Evidence::Partial {
                    findings.retain(|finding| !removes_type(finding.rule));
                }
                if *evidence != Evidence::Strong {
                    findings.retain(Finding::fails);
                    let doubt = ambiguous_layout(versions, &findings);
                    self.doubts.extend(doubt.map(|doubt| (doubt, findings)));
                    return;
                }
                let OldNew { old, new } = versions;
                notes.push(format!(
                    "`{new}` looks like a later version of `{old}`, so the two were compared; if that is wrong, declare the `histories` in protoward.toml"
                ));
            }
            Premise::RivalImport { help } => {
                findings = self.breaks_with_rival(&reading.history, findings, error, help);
            }
        }
        self.findings
            .extend(findings.into_iter().map(|finding| (finding, notes.clone())));
    }

    /// Returns the `findings` that count if an import means its rival, each with the `help` that rules that out.
    /// Records an `error` that the rival causes.
    fn breaks_with_rival(
        &mut self,
        history: &History,
        mut findings: Vec<Finding>,
        error: Option<&InputError>,
        help: &str,
    ) -> Vec<Finding> {
        // The baseline was built, so a rival with which it does not compile is not the imported file.
        let baseline = history.full_versions().iter().rev().nth(1);
        let is_too_large = error.is_some_and(|error| error.kind == ErrorKind::TooLarge);
        if baseline.is_some_and(|old| old.content.is_err()) && !is_too_large {
            return Vec::new();
        }

        let is_invalid = |finding: &Finding| finding.cause == Some(Cause::InvalidBaseline);
        let has_valid_baseline =
            baseline.is_none_or(LoadedVersion::is_valid) && !findings.iter().any(is_invalid);
        if let Some(error) = error
            && (has_valid_baseline || is_too_large)
        {
            self.violations.push(unusable_rival(error, help));
        }

        findings.retain(|finding| !is_invalid(finding));
        for finding in &mut findings {
            finding.description.help.extend([help.to_owned()]);
        }
        findings
    }

    /// Returns a result for each reading that could not be compared, or whose breaks are in doubt and not among the `known` ones.
    /// After an input error, they would only repeat it.
    pub fn take_gaps(
        &mut self,
        context: &CheckContext<'_>,
        known: &[ComparisonResult],
        diagnostics: &Diagnostics,
    ) -> Vec<ComparisonResult> {
        if diagnostics.has_errors() {
            return Vec::new();
        }
        let errors = LazyCell::new(|| {
            let mut errors = HashSet::default();
            for result in known {
                let violations = result.violations.iter();
                let failing =
                    violations.filter(|each| result.level(context.levels(), each) == Level::Error);
                errors.extend(failing.map(|violation| (violation.rule.id, &*violation.element)));
            }
            errors
        });
        let is_new = |finding: &Finding| !errors.contains(&(finding.rule.id, &*finding.element));
        let doubts = self
            .doubts
            .drain(..)
            .filter(|(_, breaks)| breaks.iter().any(is_new));
        let gaps = self
            .violations
            .drain(..)
            .chain(doubts.map(|(doubt, _)| doubt));
        gaps.map(|gap| ComparisonResult::of_version(context.last(), gap))
            .collect()
    }

    /// Inserts the breaks that `findings` lacks after its errors. Returns whether one of them fails the check.
    pub fn add_to(mut self, findings: &mut Vec<Finding>, diagnostics: &mut Diagnostics) -> bool {
        let errors = findings
            .iter()
            .filter(|finding| finding.level == Level::Error);
        let key = |finding: &Finding| (finding.rule.id, finding.element.clone(), finding.fails());
        let mut known: HashSet<_> = errors.map(key).collect();
        self.findings
            .retain(|(finding, _)| known.insert(key(finding)));

        let (breaks, notes): (Vec<_>, Vec<_>) = self.findings.into_iter().unzip();
        diagnostics.extend(notes.into_iter().flatten().map(Diagnostic::note));
        let fails = breaks.iter().any(Finding::fails);
        let end = findings
            .iter()
            .take_while(|finding| finding.level == Level::Error)
            .count();
        findings.splice(end..end, breaks);
        fails
    }
}

/// Reports the `breaks` that two paths have if they are versions of one schema.
fn ambiguous_layout(
    OldNew { old, new }: OldNew<&Origin>,
    breaks: &[Finding],
) -> Option<FileViolation> {
    let message = format!(
        "`{new}` may be a later version of `{old}`, and would break it: {}",
        breaks.first()?.description.message
    );
    // Without `tree:`, numbered entries in a directory would be read as a history again.
    let baseline = if is_input_name(old.path().as_ref()) {
        old.argument()
    } else {
        format!("tree:{}", old.argument())
    };
    let command = CommandLine::protoward(["check", &new.operand(), "--against", &baseline]);
    // Accepting these breaks must not cover later ones.
    let keys = breaks
        .iter()
        .map(|finding| format!("{} {}", finding.rule.id, finding.element))
        .join("\n");
    let mut violation = not_compared::unclear_layout(new.path(), message);
    violation
        .node
        .description
        .help
        .extend([format!("to see all breaks, run `{command}`")]);
    Some(
        violation
            .with_content([file_name(old.path()).to_owned(), keys].into())
            .in_file(new),
    )
}

/// Whether an `error` means that one of two possible versions lacks the checked schema, so that it cannot break.
fn shows_unrelated(error: &InputError) -> bool {
    use ErrorKind::{NoRoot, NoSchema, NothingToCompare, UnknownRoot, Usage};
    matches!(
        error.kind,
        NoRoot | UnknownRoot | NoSchema | NothingToCompare | Usage
    )
}

fn unusable_layout(OldNew { old, new }: OldNew<&Origin>, error: &InputError) -> FileViolation {
    let message = format!(
        "`{new}` may be a later version of `{old}`, but they were not compared, because `{}` has errors: {}",
        error.file(),
        error.message
    );
    not_compared::unclear_layout(new.path(), message)
        .with_content([file_name(old.path()).to_owned(), error.message.clone()].into())
        .located(error.location.clone())
}

fn unusable_rival(error: &InputError, help: &str) -> FileViolation {
    let file = error.file();
    let message = format!(
        "an import matches several files, and with one that changed, `{file}` has errors: {}",
        error.message
    );
    let repair = "correct the file that changed";
    let mut violation = not_compared::change(Cause::AmbiguousImport, file.path(), message, repair);
    violation.node.description.help.extend([help.to_owned()]);
    violation.located(error.location.clone())
}

fn unusable_baseline(error: &InputError) -> FileViolation {
    let file = error.file();
    let message = format!(
        "this branch changes both the schemas and their saved baseline, but `{file}` has errors: {}",
        error.message
    );
    let help = "review the changes by hand, and accept this";
    not_compared::change(Cause::InvalidBaseline, file.path(), message, help)
        .located(error.location.clone())
}

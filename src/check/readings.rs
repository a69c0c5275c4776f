//! Adds the breaks that only another [reading](Reading) of the inputs has.

use foldhash::HashSet;

use crate::history::{Premise, Reading};
use crate::model::rules::not_compared;
use crate::model::{
    Cause, Diagnostic, Diagnostics, ErrorKind, FileViolation, Finding, InputError, Level,
    SubjectResult,
};

/// What the readings of a history have found.
#[derive(Default)]
pub struct OtherBreaks {
    /// Each with the notes of its reading, which say what it was compared with.
    findings: Vec<(Finding, Vec<String>)>,
    /// The readings in which the proposed version does not compile, although the baseline does.
    pub violations: Vec<FileViolation>,
}

impl OtherBreaks {
    /// Takes the errors from the `result` of checking a `reading`. A warning is not worth the doubt.
    pub fn add(&mut self, reading: &Reading, result: SubjectResult) {
        // The baseline was built, so a rival with which it does not compile is not the imported file.
        let baseline = reading.history.full_versions().iter().rev().nth(1);
        let is_invalid = |finding: &Finding| finding.cause == Some(Cause::InvalidBaseline);
        let help = match &reading.premise {
            Premise::RivalImport { .. } if baseline.is_some_and(|old| old.content.is_err()) => {
                return;
            }
            Premise::RivalImport { help } => Some(help),
            Premise::UneditedBaseline => None,
        };

        let has_invalid_baseline =
            result.findings.iter().any(is_invalid) || baseline.is_some_and(|old| !old.is_valid());
        let mut errors = result.diagnostics.errors();
        if let Some(help) = help
            && !has_invalid_baseline
            && let Some(error) = errors.find(|error| error.kind == ErrorKind::InvalidSchema)
        {
            self.violations.push(does_not_compile(error, help));
        }

        for mut finding in result.findings {
            if finding.level == Level::Error && !is_invalid(&finding) {
                finding.description.help.extend(help.cloned());
                self.findings
                    .push((finding, reading.history.notes.diagnostics.notes().collect()));
            }
        }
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

fn does_not_compile(error: &InputError, help: &str) -> FileViolation {
    let file = error
        .location
        .as_ref()
        .map_or(&error.input, |location| &location.file);
    let message = format!(
        "an import matches several files, and with one that changed, `{file}` has errors: {}",
        error.message
    );
    let mut violation = not_compared::change(
        Cause::AmbiguousImport,
        file.path(),
        message,
        "restore the type",
    );
    violation.node.description.help.extend([help.to_owned()]);
    violation.located(error.location.clone())
}

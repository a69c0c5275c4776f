//! Checks every version of a history against the earlier ones that a strategy selects.

use std::collections::HashSet;

use super::collect::Collector;
use super::strategy::Strategy;
use super::versions::Versions;
use super::{Comparison, Finding, Note, Subject, Verdict, Version};
use crate::parallel;
use crate::source::InputError;

/// The result of checking a whole history.
#[derive(Debug)]
pub struct Audit {
    /// The findings of all versions, each change once.
    pub subject: Subject,
    /// One for each version, oldest first.
    pub steps: Vec<Step>,
}

/// What changed with a version.
#[derive(Debug)]
pub struct Step {
    /// The version.
    pub version: Version,
    /// The worst new finding, or if there is none, the worst result of all comparisons. `None` if the version could not be
    /// read.
    pub verdict: Option<Verdict>,
    /// How many new findings have this verdict.
    pub findings: usize,
    /// The indices of the earlier versions with this verdict, newest first.
    pub affected: Vec<usize>,
}

/// Checks every version as if it were proposed after the earlier ones. A change is reported once, with the version that made
/// it, even if comparisons with later versions find it too.
pub fn audit(versions: &Versions<'_>, strategy: Strategy) -> Audit {
    let count = versions.all.len();
    let is_transitive = strategy.is_transitive();
    let mut checks = parallel::map((0..count).collect(), 3, |earlier| {
        let last = if is_transitive { count } else { count.min(earlier + 2) };
        check_later(versions, earlier, last, strategy).into_iter()
    });
    let mut out = Audit { subject: versions.subject(strategy), steps: Vec::with_capacity(count) };
    for at in 0..count {
        let first = if is_transitive { 0 } else { at.saturating_sub(1) };
        // The newest earlier version comes first, since it describes a change best.
        let earlier = (first..at).rev();
        let found = earlier.filter_map(|earlier| Some((earlier, checks[earlier].next()?))).collect();
        out.add(versions, at, found);
    }
    out
}

/// The result of comparing a version with an earlier one. An audit has very many of them, so they contain only what it needs.
struct Check {
    /// The worst of all findings and comparisons.
    verdict: Verdict,
    /// The worst new finding.
    new: Option<Verdict>,
    comparisons: Vec<Comparison>,
    /// Findings that the comparison with the version before did not have.
    findings: Vec<Finding>,
    notes: Vec<Note>,
    errors: Vec<InputError>,
}

impl Check {
    /// One of the versions could not be read.
    const UNREAD: Self = Self {
        verdict: Verdict::Undecided,
        new: None,
        comparisons: Vec::new(),
        findings: Vec::new(),
        notes: Vec::new(),
        errors: Vec::new(),
    };
}

/// Compares one version with the later ones up to `last`, and keeps the findings that are new with each of them.
fn check_later(versions: &Versions<'_>, earlier: usize, last: usize, strategy: Strategy) -> Vec<Check> {
    let mut known = HashSet::new();
    let check = |later| {
        let Some(subject) = versions.check(later, earlier, strategy) else { return Check::UNREAD };
        let verdict = subject.comparisons.iter().map(|it| it.verdict).fold(subject.verdict(), Verdict::max);
        let Subject { mut comparisons, mut findings, notes, errors, .. } = subject;
        let all = findings.iter().map(Finding::identity).collect();
        findings.retain(|finding| !known.contains(&finding.identity()));
        known = all;
        let new = findings.iter().map(|finding| finding.verdict).max();
        comparisons.shrink_to_fit();
        findings.shrink_to_fit();
        Check { verdict, new, comparisons, findings, notes, errors }
    };
    (earlier + 1..last).map(check).collect()
}

impl Audit {
    /// Adds a version. Each check comes with the index of the earlier version.
    fn add(&mut self, versions: &Versions<'_>, at: usize, checks: Vec<(usize, Check)>) {
        let version = versions.all[at].clone();
        if !versions.is_read(at) {
            self.steps.push(Step { version, verdict: None, findings: 0, affected: Vec::new() });
            return;
        }
        let new = checks.iter().filter_map(|(_, check)| check.new).max();
        let all = checks.iter().map(|(_, check)| check.verdict).max();
        let verdict = new.or(all).unwrap_or(Verdict::Compatible);
        let is_affected =
            |check: &Check| if new.is_some() { check.new == new } else { check.verdict == verdict };
        let affected = checks.iter().filter(|(_, check)| is_affected(check)).map(|(at, _)| *at).collect();
        let mut collector = Collector::new(Subject::new("", ""));
        for (_, check) in checks {
            self.subject.comparisons.extend(check.comparisons);
            self.subject.notes.extend(check.notes);
            self.subject.add_errors(check.errors);
            for finding in check.findings {
                collector.merge(finding.identity(), finding);
            }
        }
        let mut new = collector.finish().findings;
        versions.complete(at, &mut new);
        let findings = new.iter().filter(|finding| finding.verdict == verdict).count();
        self.subject.findings.append(&mut new);
        self.steps.push(Step { version, verdict: Some(verdict), findings, affected });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compare::{Contract, Encoding};
    use crate::history::versions::samples::{history, x};

    /// A line for each version, and one for each finding with the versions that it affects.
    #[track_caller]
    fn check(texts: &[&str], roots: &[String], strategy: Strategy, steps: &[&str], findings: &[&str]) {
        let inputs = history(texts);
        let versions = Versions::of_each(&inputs, roots, Contract::Pulsar, Encoding::Binary);
        let audit = audit(&versions[0], strategy);
        let step = |step: &Step| {
            let verdict = step.verdict.map_or("unread", Verdict::name);
            let affected: Vec<_> = step.affected.iter().map(|at| format!("v{}", at + 1)).collect();
            format!("{verdict} {} {}", step.findings, affected.join(" ")).trim_end().to_owned()
        };
        let finding = |finding: &Finding| {
            let mut versions: Vec<_> = finding
                .occurrences
                .iter()
                .map(|it| {
                    [&it.proposed, &it.existing]
                        .map(|it| it.as_ref().map_or("", |version| &version.label))
                        .join("/")
                })
                .collect();
            versions.dedup();
            format!("{} {}", finding.element, versions.join(" "))
        };
        assert_eq!(audit.steps.iter().map(step).collect::<Vec<_>>(), steps);
        assert_eq!(audit.subject.findings.iter().map(finding).collect::<Vec<_>>(), findings);
    }

    #[test]
    fn a_change_is_reported_with_the_version_that_made_it() {
        let versions = [&*x("int32"), &x("int32"), &x("string"), &x("string")];
        let steps = ["compatible 0", "compatible 0 v1", "incompatible 1 v2 v1", "incompatible 0 v2 v1"];
        for roots in [vec![], vec!["p.M".to_owned()]] {
            check(&versions, &roots, Strategy::FullTransitive, &steps, &["p.M.x v3/v2 v3/v1"]);
        }
        let steps = ["compatible 0", "compatible 0 v1", "incompatible 1 v2", "compatible 0 v3"];
        check(&versions, &[], Strategy::Full, &steps, &["p.M.x v3/v2"]);
    }

    #[test]
    fn another_change_of_the_same_field_is_another_finding() {
        let versions = [&*x("int32"), &x("string"), &x("bool"), &x("string")];
        let steps = ["compatible 0", "incompatible 1 v1", "incompatible 1 v2", "incompatible 1 v3"];
        let findings = ["p.M.x v2/v1", "p.M.x v3/v2", "p.M.x v4/v3"];
        check(&versions, &[], Strategy::FullTransitive, &steps, &findings);
    }

    #[test]
    fn a_version_that_cannot_be_read_leaves_others_undecided() {
        let versions = [&*x("int32"), &x("string"), "message", &x("string"), &x("bool")];
        let steps = ["compatible 0", "incompatible 1 v1", "unread 0", "undecided 0 v3", "incompatible 1 v4"];
        check(&versions, &[], Strategy::Full, &steps, &["p.M.x v2/v1", "p.M.x v5/v4"]);
        let steps =
            ["compatible 0", "incompatible 1 v1", "unread 0", "incompatible 0 v1", "incompatible 1 v4 v2"];
        check(&versions, &[], Strategy::FullTransitive, &steps, &["p.M.x v2/v1", "p.M.x v5/v4 v5/v2"]);
    }
}

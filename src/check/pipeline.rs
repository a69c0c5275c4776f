//! Runs the [stages](super) from a subject to its report.
//!
//! A history is planned and loaded once. A check runs the remaining stages for its last version, and an audit for
//! each version in turn.

use std::cmp::Reverse;
use std::mem;
use std::sync::Arc;

use super::allowed_paths::AllowedPaths;
use super::audit::{Audit, ReportedRejections, accept_command, rejected_clients};
use super::compare::compare;
use super::context::CheckContext;
use super::describe::{Describer, note_on_partial_set};
use super::found_versions::AllComparisons;
use super::merge::{ViolationGroup, merge};
use super::progress::Progress;
use super::readings::OtherBreaks;
use super::subject::Subject;
use super::{coverage, denied_rules, found_versions, old_reuse, summary, uncompared, validate};
use crate::lang::{ComparisonResult, Mode, Rollout};
use crate::model::{
    AuditReport, AuditResult, CheckReport, CheckResult, Comparison, Diagnostic, Diagnostics,
    ErrorKind, Finding, Gaps, InputLog, Level, RejectedClients, SubjectResult, Summary, Verdict,
    Version,
};
use crate::registry::{CheckRequest, Evaluation, RegistryVerdict, SelectedComparisons};
use crate::source::{BranchChanges, Loaded, Plan, SubjectPlan};
use crate::{parallel, source};

/// Maximum findings per version. More would not be useful, and malicious input could exhaust
/// memory.
const MAX_FINDINGS: usize = 20_000;

/// Checks whether a subject's proposed schemas are compatible with their earlier versions.
///
/// Never fails. Inputs that cannot be loaded become errors in the report, and affect its verdict.
pub fn check(subject: &Subject) -> CheckReport {
    let mut subjects = [subject.clone()];
    let plan = plan(&mut subjects, BranchChanges::default(), Mode::Check);
    execute(&plan, 0, &subjects[0])
}

/// Decides what the checks or audits of `subjects` compare, and removes the roots that they
/// [ignore](Subject::ignores_roots) if that can change the plan.
///
/// A plan with roots does not look for a record that moved to another file, and skips the other histories of a
/// directory, so their breaks would pass. Only loading tells whether the roots are ignored, so such files are read
/// twice.
pub fn plan(subjects: &mut [Subject], branch: BranchChanges, mode: Mode) -> Plan {
    let plan_one = |subject: &Subject| match mode {
        Mode::Check => SubjectPlan::for_check(subject.checked_inputs(), subject.load_options()),
        Mode::Audit => SubjectPlan::for_audit(subject.inputs.clone(), subject.load_options()),
    };
    let mut plan = Plan {
        subjects: subjects.iter().map(plan_one).collect(),
        branch,
    };

    for (index, subject) in subjects.iter_mut().enumerate() {
        if !subject.roots.is_empty()
            && plan.subjects[index].has_only_rooted_files()
            && subject.ignores_roots(&source::load(&plan, index, subject.load_options(), mode))
        {
            subject.roots.clear();
            plan.subjects[index] = plan_one(subject);
        }
    }
    plan
}

/// Checks `subject`, which is at `index` in `plan`.
pub fn execute(plan: &Plan, index: usize, subject: &Subject) -> CheckReport {
    let loaded = source::load(plan, index, subject.load_options(), Mode::Check);
    check_loaded(plan, index, subject, loaded)
}

fn check_loaded(plan: &Plan, index: usize, subject: &Subject, mut loaded: Loaded) -> CheckReport {
    let allowed_paths = allowed_paths(subject, &mut loaded.diagnostics);
    if loaded.histories.is_empty() && !loaded.diagnostics.has_errors() {
        loaded
            .diagnostics
            .note("nothing to check: no schemas found");
    }

    let checked = run(
        subject,
        &loaded,
        &allowed_paths,
        Mode::Check,
        |context, describer| {
            let result = check_latest(context, describer, check_readings(context, &allowed_paths));
            (result, Arc::clone(&context.history.changed_files))
        },
    );
    let (subjects, compared): (Vec<_>, Vec<_>) = checked.into_iter().unzip();

    // After an input error, nearly everything is a gap, and the error already stops the check and says why.
    let has_errors = |result: &CheckResult| result.subject.diagnostics.has_errors();
    let mut gaps = Gaps::default();
    let history = &loaded.uncompared_files;
    if !loaded.diagnostics.has_errors() && !subjects.iter().any(has_errors) {
        let compared = compared.iter().flat_map(|files| &**files);
        gaps = coverage::of_files(&plan.subjects[index], compared, &history.notes.violations);
    }

    let mut findings = Vec::new();
    if !history.notes.violations.is_empty()
        || !history.notes.diagnostics.is_empty()
        || !gaps.is_empty()
    {
        let context = CheckContext::new(subject, &loaded, history, None, Mode::Check);
        let mut describer = Describer::new(&context, &allowed_paths);
        let (uncompared, diagnostics) = report_uncompared_files(&context, &mut describer, &gaps);
        drop(describer);
        drop(context);
        findings = uncompared;
        loaded.diagnostics.extend(diagnostics);
    }

    parallel::drop_later(loaded.histories);
    CheckReport {
        accept_arguments: None,
        subjects,
        findings,
        gaps,
        diagnostics: loaded.diagnostics,
        inputs: InputLog {
            lines: loaded.log,
            files: loaded.files,
        },
    }
}

/// Checks each version in `against` as if it were proposed after its predecessors, and builds the
/// compatibility matrix. The subject's proposed schemas are ignored.
///
/// Each change is reported once, for the version that introduced it. Like [`check`], this never
/// fails.
pub fn audit(subject: &Subject) -> AuditReport {
    audit_with_progress(subject, &Progress::default())
}

/// Like [`audit`], but counts the compared pairs of each history in `progress`.
pub fn audit_with_progress(subject: &Subject, progress: &Progress) -> AuditReport {
    let mut subjects = [subject.clone()];
    let plan = plan(&mut subjects, BranchChanges::default(), Mode::Audit);
    let [subject] = &subjects;
    let mut loaded = source::load(&plan, 0, subject.load_options(), Mode::Audit);
    let allowed_paths = allowed_paths(subject, &mut loaded.diagnostics);
    let histories = run(
        subject,
        &loaded,
        &allowed_paths,
        Mode::Audit,
        |context, describer| check_every_version(context, describer, progress),
    );
    parallel::drop_later(loaded.histories);
    AuditReport {
        histories,
        diagnostics: loaded.diagnostics,
        inputs: InputLog {
            lines: loaded.log,
            files: loaded.files,
        },
    }
}

fn allowed_paths(subject: &Subject, diagnostics: &mut Diagnostics) -> AllowedPaths {
    AllowedPaths::new(&subject.allow_entries).unwrap_or_else(|error| {
        diagnostics.push(error);
        AllowedPaths::default()
    })
}

/// Describes the violations that belong to no compared history. `context` is for the placeholder in
/// [`Loaded::uncompared_files`], which has no schemas.
fn report_uncompared_files(
    context: &CheckContext<'_>,
    describer: &mut Describer<'_>,
    gaps: &Gaps,
) -> (Vec<Finding>, Diagnostics) {
    let request = context.request(0);
    let mut diagnostics = denied_rules::enforce(context.history.notes.diagnostics.clone(), context);
    let mut results = uncompared::find(context, &request, None, &mut diagnostics);
    results.extend(coverage::report_gaps(gaps, 0, &diagnostics));
    let findings = findings(context, describer, &request, &results, &mut diagnostics);
    (findings, diagnostics)
}

/// Runs `stages` once for each history and root type.
fn run<R>(
    subject: &Subject,
    loaded: &Loaded,
    allowed_paths: &AllowedPaths,
    mode: Mode,
    stages: impl Fn(&CheckContext<'_>, &mut Describer<'_>) -> R,
) -> Vec<R> {
    let roots = subject.roots_or_none(loaded);
    let mut results = Vec::new();
    for history in &loaded.histories {
        for &root in &roots {
            let history = subject.root_options(root).since_root_exists(history);
            let context = CheckContext::new(subject, loaded, &history, root, mode);
            let mut describer = Describer::new(&context, allowed_paths);
            results.push(stages(&context, &mut describer));
        }
    }
    results
}

/// Checks the other readings of a history.
fn check_readings(context: &CheckContext<'_>, allowed_paths: &AllowedPaths) -> OtherBreaks {
    let mut breaks = OtherBreaks::default();
    for reading in &context.history.readings {
        let roots = context.subject.root_options(context.root.as_deref());
        let history = roots.since_root_exists(&reading.history);
        let context = context.for_reading(&history);
        let mut describer = Describer::new(&context, allowed_paths);
        breaks.add(
            reading,
            check_latest(&context, &mut describer, OtherBreaks::default()).subject,
        );
    }
    breaks
}

/// Checks the last version of a history against the earlier ones.
fn check_latest(
    context: &CheckContext<'_>,
    describer: &mut Describer<'_>,
    mut others: OtherBreaks,
) -> CheckResult {
    let request = context.request(context.last());
    let mut diagnostics = validate::of_check(context, &request);

    let Gathered {
        all,
        mut evaluation,
        gaps,
        reused,
    } = gather(context, &request, &mut diagnostics);
    let mut results = all.results;
    results.extend(others.take_gaps(context, &results, &diagnostics));
    let mut findings = findings(context, describer, &request, &results, &mut diagnostics);
    if others.add_to(&mut findings, &mut diagnostics) {
        evaluation.verdict = evaluation.verdict.max(RegistryVerdict::Unknown);
    }
    let rollout = Rollout::from_results(&results);
    let reused = reused.map(|index| context.version(index));
    diagnostics.extend(notes(context, &findings, reused).map(Diagnostic::note));
    diagnostics.extend(old_reuse::note(context, &results, &findings));
    diagnostics.extend(mem::take(&mut evaluation.diagnostics));
    let diagnostics = denied_rules::enforce(diagnostics, context);

    let summary = summary::for_check(
        context,
        &results,
        &findings,
        &evaluation,
        &gaps,
        &diagnostics,
    );
    let declared = context.declared_names(&findings);
    // A schema that the baseline lacks is not new if it was compared with an earlier commit.
    let is_new = context.history.is_new() && all.comparisons.is_empty();
    let outcome = Outcome {
        comparisons: all.comparisons,
        findings,
        gaps,
        diagnostics,
    };
    CheckResult {
        declared,
        subject: subject_result(context, outcome, evaluation.verdict, summary),
        compared_with: context.history.provenance.compared_with.clone(),
        // An inherited reuse of a number is an old break that the engine itself leaves out.
        omits_old_breaks: all.omits_old_breaks || rollout.inherited_reuse.is_some(),
        has_separate_changes: context.history.provenance.has_separate_changes,
        skipped_registry: context.subject.skipped_registry.clone(),
        is_new,
        unlisted: results.iter().map(|result| result.unlisted).sum(),
        is_topic: context.versions().topic().is_some(),
        missing_imports: validate::missing_imports(context),
        missing_input: evaluation.missing_input,
        forbids_order: rollout.forbids_order(context.options.strategy.directions()),
        broker_line: summary::broker_line(context, &results),
        assumes_pip_246: evaluation.assumes_pip_246,
        rejected_consumer: evaluation.rejected_consumer,
        reused_version: reused.and_then(|version| version.number),
    }
}

/// The results of a check, before they become findings.
struct Gathered {
    all: AllComparisons,
    evaluation: Evaluation,
    gaps: Gaps,
    /// The index of the registered version that equals the proposed one.
    reused: Option<usize>,
}

/// Runs the comparisons of a `request`, and adds a result for whatever could not be compared.
fn gather(
    context: &CheckContext<'_>,
    request: &CheckRequest,
    diagnostics: &mut Diagnostics,
) -> Gathered {
    let (compared, mut evaluation) = compare_and_evaluate(context, request);
    let receipts = compared.results.iter().filter_map(|result| result.existing);
    let gaps = coverage::of_versions(context, request, receipts);
    let mut results = compared.results;
    results.append(&mut evaluation.rejections);
    results.append(&mut evaluation.warnings);

    // Add the comparisons with found versions, if there are any, and drop the old breaks from all
    // comparisons, including those above.
    let mut all = found_versions::compare_all(context, request, results);
    let results = &mut all.results;

    if let Some(oldest) = &all.stopped_at {
        results.push(found_versions::stopped_at(context, oldest));
    }
    results.extend(uncompared::missing_history(context, results));
    let missing_input = evaluation.missing_input.as_ref();
    let uncompared = uncompared::find(context, request, missing_input, diagnostics);
    if evaluation.missing_types.is_empty() {
        results.extend(uncompared);
    } else {
        // A field gets one finding, even if it also switched to its missing type, or an existing version
        // declares that type.
        uncompared::extend_once(results, mem::take(&mut evaluation.missing_types));
        uncompared::extend_once(results, uncompared);
    }
    results.extend(coverage::report_gaps(&gaps, request.proposed, diagnostics));
    Gathered {
        all,
        evaluation,
        gaps,
        reused: compared.reused,
    }
}

/// Compares the proposed version with the existing ones, and applies the registry's rules.
fn compare_and_evaluate(
    context: &CheckContext<'_>,
    request: &CheckRequest,
) -> (SelectedComparisons, Evaluation) {
    // If no existing version could be loaded, the registry's verdict is unknown. Skip the evaluation,
    // which could still report a rejection of the proposed version on its own.
    let existing = &context.history.versions[request.existing.clone()];
    if !existing.is_empty() && existing.iter().all(|loaded| loaded.content.is_err()) {
        let evaluation = RegistryVerdict::Unknown.into();
        return (SelectedComparisons::default(), evaluation);
    }

    let compared = compare(context, request);
    let evaluation = context
        .registry
        .evaluate(context.versions(), request, &compared);
    (compared, evaluation)
}

/// Returns the notes that depend on the outcome of a check. `reused` is the registered version that
/// equals the proposed one, if any.
fn notes(
    context: &CheckContext<'_>,
    findings: &[Finding],
    reused: Option<&Arc<Version>>,
) -> impl Iterator<Item = String> {
    let hint = &context.history.notes.hint;
    let fails = findings.iter().any(Finding::fails);
    let hint = if fails { hint.clone() } else { None };
    let reuse =
        reused.map(|version| format!("already registered as {}, which is reused", version.name()));
    hint.into_iter().chain(reuse)
}

/// Checks each version of a history against its predecessors.
fn check_every_version(
    context: &CheckContext<'_>,
    describer: &mut Describer<'_>,
    progress: &Progress,
) -> AuditResult {
    let has_schema = !context.history.has_no_schema();
    let (audit, mut verdict, mut diagnostics) = compare_every_version(context, progress);

    let mut reported = ReportedRejections::default();
    let mut all_findings = Vec::new();
    let mut gaps = Gaps::default();
    for (proposed, results) in audit.results_by_version.into_iter().enumerate() {
        let request = context.request(proposed);
        let compared = SelectedComparisons {
            results,
            reused: None,
        };
        let evaluation = context
            .registry
            .evaluate(context.versions(), &request, &compared);
        verdict = verdict.max(evaluation.verdict);
        diagnostics.extend(evaluation.diagnostics);

        let receipts = audit.compared_by_version[proposed].iter().copied();
        let own_gaps = coverage::of_versions(context, &request, receipts);
        let mut results = compared.results;
        results.extend(reported.only_new(evaluation.rejections));
        if proposed == context.last() {
            results.extend(uncompared::missing_history(context, &results));
        }
        let uncompared = uncompared::find(context, &request, None, &mut diagnostics);
        results.extend(uncompared);
        results.extend(coverage::report_gaps(&own_gaps, proposed, &diagnostics));
        gaps.append(own_gaps);
        let introduced = findings(context, describer, &request, &results, &mut diagnostics);
        all_findings.extend(introduced);
    }
    all_findings.sort_by_key(|finding| Reverse(finding.level));

    let rejected_clients = rejected_clients(context, audit.matrix.as_ref(), &all_findings);
    if let Some(note) = rejected_clients.as_ref().and_then(RejectedClients::note) {
        diagnostics.note(note);
    }

    let diagnostics = denied_rules::enforce(diagnostics, context);
    let summary = summary::if_registry_accepts_all(context);
    let sources = &context.subject.inputs.against;
    let outcome = Outcome {
        comparisons: audit.comparisons,
        findings: all_findings,
        gaps,
        diagnostics,
    };
    AuditResult {
        accept_command: accept_command(context, &outcome.findings),
        subject: subject_result(context, outcome, verdict, summary),
        sources: sources.iter().map(ToString::to_string).collect(),
        versions: context.options.versions.clone(),
        matrix: if has_schema { audit.matrix } else { None },
        rejected_clients,
    }
}

/// Runs the comparisons of an audit. Also returns the verdict and the diagnostics that it starts with.
fn compare_every_version(
    context: &CheckContext<'_>,
    progress: &Progress,
) -> (Audit, RegistryVerdict, Diagnostics) {
    // Versions without files would all be compatible with each other.
    if validate::all_excluded(context).is_some() {
        return (
            Audit::default(),
            RegistryVerdict::Unknown,
            validate::of_audit(context),
        );
    }
    let audit = Audit::new(context, progress);
    let mut diagnostics = validate::of_audit(context);
    if audit.matrix.is_none() {
        diagnostics.note("history is too large for a compatibility matrix: pass fewer versions");
    }
    (audit, RegistryVerdict::Accepted, diagnostics)
}

/// Merges and describes the violations of one proposed version, up to [`MAX_FINDINGS`].
///
/// Also adds the diagnostics of the `results` to `diagnostics`, and reports there if findings were omitted.
fn findings(
    context: &CheckContext<'_>,
    describer: &mut Describer<'_>,
    request: &CheckRequest,
    results: &[ComparisonResult],
    diagnostics: &mut Diagnostics,
) -> Vec<Finding> {
    diagnostics.extend(results.iter().flat_map(|result| result.diagnostics.clone()));

    let groups = merge(context.levels(), results);
    if groups.iter().any(ViolationGroup::blocks_deployment) {
        diagnostics.note(
            "the registry's rules cannot be waived in a deployment check, so accepted breaks and rule \
             levels do not apply to them",
        );
    }

    let (listed, omitted) = groups.split_at(groups.len().min(MAX_FINDINGS));
    if let Some(worst) = omitted.first() {
        let message = format!("there are {} more findings", omitted.len());
        if worst.level() == Level::Error {
            // An error was omitted from the report, so the check must fail even if all listed
            // findings are accepted.
            diagnostics.push(
                validate::error(context, ErrorKind::TooLarge, &message)
                    .help("check one directory at a time"),
            );
        } else {
            diagnostics.note(message);
        }
    }

    diagnostics.extend(note_on_partial_set(context, listed).map(Diagnostic::note));
    describer.findings(request.proposed, results, listed)
}

/// What the stages have found in a history.
struct Outcome {
    comparisons: Vec<Comparison>,
    findings: Vec<Finding>,
    gaps: Gaps,
    diagnostics: Diagnostics,
}

/// Builds the part of a result that checks and audits share.
fn subject_result(
    context: &CheckContext<'_>,
    outcome: Outcome,
    verdict: RegistryVerdict,
    summary: Option<Summary>,
) -> SubjectResult {
    let Outcome {
        comparisons,
        findings,
        gaps,
        diagnostics,
    } = outcome;
    let history = context.history;
    let registry_strategy = history.live.strategy.unwrap_or(context.options.strategy);

    // One incompatible version proves that the registry rejects the schema. But under a transitive
    // strategy, acceptance is only known if every version was available and fully compared.
    let is_partial = history.is_partial()
        || comparisons
            .iter()
            .any(|comparison| comparison.verdict == Verdict::Undecided);
    let skips_change = findings.iter().any(|finding| finding.cause.is_some());
    let verdict = if skips_change || (registry_strategy.is_transitive() && is_partial) {
        verdict.max(RegistryVerdict::Unknown)
    } else {
        verdict
    };

    let title = history.provenance.title.clone();
    SubjectResult {
        name: title.or_else(|| context.subject.name.clone()),
        proposed: Arc::clone(context.version(context.last())),
        root: context.resolved.root.clone(),
        strategy: context.options.strategy,
        registry_strategy,
        is_strategy_of_registry: context.inherited_strategy().is_some(),
        profile: context.levels().profile,
        broker: context.subject.broker,
        has_broker: context.registry.is_broker(),
        size: context.size(context.last()),
        comparisons,
        findings,
        gaps,
        registry_accepts: verdict.accepts(&context.history.notes.violations, &diagnostics),
        diagnostics,
        summary,
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use strum::VariantArray;

    use super::*;
    use crate::history::LoadedVersion;
    use crate::model::{AllowEntry, Cause, Rule};
    use crate::source::Source;

    /// Returns a subject with a harmless edit, which would pass if it were compared.
    fn subject() -> Subject {
        let version = |name, fields| {
            let text = format!("syntax = 'proto3'; message Pot {{ {fields} }}");
            Source::directory(name, [("pot.proto", text)])
        };
        Subject::new(version("new", "int32 grams = 1;"), [version("old", "")])
    }

    fn gaps(findings: &[Finding]) -> Vec<&str> {
        let gaps = findings
            .iter()
            .filter(|finding| finding.cause == Some(Cause::Overlooked));
        gaps.map(|finding| &*finding.element).collect()
    }

    #[test]
    fn a_changed_file_without_a_job_is_undecided() {
        let mut subjects = [subject()];
        let mut plan = plan(&mut subjects, BranchChanges::default(), Mode::Check);
        assert_eq!(execute(&plan, 0, &subjects[0]).verdict().exit_code(), 0);

        plan.subjects[0].jobs.clear();
        let mut report = execute(&plan, 0, &subjects[0]);
        assert_eq!(report.verdict().exit_code(), 3);
        assert!(matches!(gaps(&report.findings)[..], [file] if file.ends_with("new/pot.proto")));

        // The verdict comes from the ledger, even if its gap is never reported.
        report.findings.clear();
        assert_eq!(report.verdict().exit_code(), 3);
    }

    #[test]
    fn a_changed_file_that_is_loaded_but_not_compared_is_undecided() {
        let mut subjects = [subject()];
        let plan = plan(&mut subjects, BranchChanges::default(), Mode::Check);
        let mut loaded = source::load(&plan, 0, subjects[0].load_options(), Mode::Check);
        let skipped = loaded.histories.remove(0);
        assert!(skipped.versions.iter().all(LoadedVersion::is_valid));

        let report = check_loaded(&plan, 0, &subjects[0], loaded);
        assert_eq!(report.verdict().exit_code(), 3);
        assert!(matches!(gaps(&report.findings)[..], [file] if file.ends_with("new/pot.proto")));
    }

    /// Checks `subject` with a baseline that is dropped without an error.
    fn check_without_baseline(subject: Subject) -> CheckResult {
        let mut subjects = [subject];
        let plan = plan(&mut subjects, BranchChanges::default(), Mode::Check);
        let [subject] = &subjects;
        let mut loaded = source::load(&plan, 0, subject.load_options(), Mode::Check);
        loaded.histories[0].versions[0].content = Err(Vec::new());

        let allowed_paths = allowed_paths(subject, &mut loaded.diagnostics);
        let mut results = run(
            subject,
            &loaded,
            &allowed_paths,
            Mode::Check,
            |context, describer| check_latest(context, describer, OtherBreaks::default()),
        );
        results.remove(0)
    }

    #[test]
    fn a_skipped_version_is_undecided_until_it_is_accepted() {
        let result = check_without_baseline(subject());
        assert_eq!(result.verdict().exit_code(), 3);
        assert_eq!(gaps(&result.subject.findings), ["old"]);
        assert_eq!(result.subject.summary, None);

        let mut subject = subject();
        subject.allow_entries.push(AllowEntry {
            rule: Rule::named("NOT_COMPARED").ok(),
            elements: vec!["old".to_owned()],
            ..AllowEntry::default()
        });
        assert_eq!(check_without_baseline(subject).verdict().exit_code(), 0);
    }

    #[test]
    fn a_scenario_follows_the_help_for_each_cause() {
        let directory =
            Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/scenarios/coverage/help");
        // The published crate has no scenarios, and no input is known to be overlooked.
        let causes = Cause::VARIANTS
            .iter()
            .filter(|&&cause| directory.exists() && cause != Cause::Overlooked);
        for cause in causes {
            let scenario = std::fs::read_to_string(directory.join(format!("{cause}.toml")));
            assert!(
                scenario.is_ok_and(|text| text.contains(&format!("cause\" = \"{cause}\""))),
                "{cause}"
            );
        }
    }
}

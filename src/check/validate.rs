//! Reports the files and versions that were not compared.
//!
//! A check must not pass because it skipped an input. Each skipped input becomes an error if the
//! user can fix it, and a finding otherwise. A note is enough if skipping it cannot hide a break.

use std::sync::Arc;

use foldhash::HashSet;

use super::context::CheckContext;
use crate::history::{Baseline, HistoryGap, HistoryKind, LoadedVersion, guessed_root};
use crate::lang::{ComparisonResult, InvalidFile, Mode};
use crate::model::rules::{
    file_skipped, name_reused, not_compared, number_reused, settings_changed,
};
use crate::model::{
    Cause, Diagnostic, Diagnostics, ErrorKind, FileViolation, IncompleteCause, InputError, Level,
    MissingData, MissingInput, OldNew, Origin, Rule, Version, operand,
};
use crate::registry::CheckRequest;
use crate::shell::CommandLine;
use crate::source::Source;
use crate::vfs::repository_top;

/// Maximum number of file errors reported per audited version.
const MAX_AUDIT_ERRORS: usize = 100;

/// Returns the diagnostics from loading the history and resolving its root. A version before
/// `first_compared` may lack the root, since it is not compared.
pub fn of_history(context: &CheckContext<'_>, first_compared: usize) -> Diagnostics {
    // If no version contains the root, report a single error.
    let has_usable = (context.options.found.len()..context.version_count())
        .any(|index| context.is_usable(index));
    let first_needed = if has_usable {
        first_compared
    } else {
        context.last()
    };

    let mut diagnostics = Diagnostics::default();
    let versions = context.history.versions.iter().enumerate();
    for (index, input) in versions.skip(context.options.found.len()) {
        let errors = if index >= first_needed {
            &context.resolved.errors[index]
        } else {
            input.errors()
        };
        diagnostics.extend(errors.iter().cloned());
    }
    diagnostics.extend(context.history.notes.diagnostics.clone());
    if let Some(topic) = context.versions().topic() {
        diagnostics.extend(topic.notes().into_iter().map(Diagnostic::note));
    }

    let roots = context.subject.root_options(context.root.as_deref());
    if roots.is_redundant(context.history) {
        let error = error(
            context,
            ErrorKind::Usage,
            "every input specifies its own root message",
        );
        diagnostics.push(error.help("remove `--root`, or `root` in the settings"));
    }
    diagnostics.extend(all_excluded(context));
    diagnostics
}

/// Returns the diagnostics for a check that are known before comparing.
pub fn of_check(context: &CheckContext<'_>, request: &CheckRequest) -> Diagnostics {
    let mut diagnostics = of_history(context, request.compared().start);
    match context.history.baseline() {
        // A missing baseline is an error, unless a broker operation is emulated: that is meaningful
        // even for the first version.
        Baseline::Missing if request.broker.operation.is_none() && !diagnostics.has_errors() => {
            let error = error(
                context,
                ErrorKind::NothingToCompare,
                "there is no version to compare with",
            );
            let help = "for a first version, omit `--against` or `against` to compare with git";
            diagnostics.push(error.help(help));
        }
        Baseline::Versions([only])
            if request.strategy.is_transitive() && names_one_commit(context, only) =>
        {
            let name = only.version.name();
            // An input that is compared with another path may be built, and then needs `--against`. Without
            // that option, the `against` of a subject applies, if there is one.
            let remedy = match only.commit {
                Some(_) => "omit `--against` and any `against` setting",
                None => "also check the tracked sources on their own, without any `against`,",
            };
            diagnostics.note(format!(
                "`_TRANSITIVE` has no effect, because only {name} is compared: name all \
                 versions, or {remedy} to compare with the commits before this branch"
            ));
        }
        Baseline::Versions([only])
            if request.strategy.is_transitive() && context.history.is_partial() =>
        {
            diagnostics.note(only.note_on_earlier_versions());
        }
        // The user named several versions, but the default strategy only compares the latest. No other
        // strategy is suggested for a deployment, where the registry's strategy is the one that counts, or
        // for a changelog, which only covers the latest version.
        Baseline::Versions([_, .., latest])
            if context.subject.strategy.is_none()
                && !context.subject.is_deployment()
                && !context.subject.is_changelog
                && !context.subject.inputs.against.is_empty() =>
        {
            diagnostics.note(format!(
                "only {} was compared; for the older versions, add `--strategy {}_TRANSITIVE`",
                latest.version.name(),
                request.strategy
            ));
        }
        _ => {}
    }
    let mut compared = request.compared();
    if let Some((root, remedy)) = guessed_root_and_remedy(context)
        && compared.all(|index| beyond_guessed_root(context, index, request.proposed).is_none())
    {
        diagnostics.note(format!(
            "the topic's message was guessed to be `{root}`; to confirm or correct that, {remedy}"
        ));
    }
    diagnostics
}

/// Returns a topic's root if it was only guessed, and the way to name the real one.
fn guessed_root_and_remedy(context: &CheckContext<'_>) -> Option<(String, String)> {
    let is_topic = context.versions().topic().is_some();
    if !is_topic || context.root.is_some() || context.subject.is_changelog {
        return None;
    }
    let remedy = match &context.subject.name {
        // The option replaces the root of every subject, which would hide the breaks of the other topics.
        Some(name) => format!("set `root` in the subject `{name}`"),
        None => "add `--root MESSAGE`".to_owned(),
    };
    Some((guessed_root(context.history)?, remedy))
}

/// Reports a changed type that a guessed root does not reach, because the topic's real root may.
fn beyond_guessed_root(
    context: &CheckContext<'_>,
    existing: usize,
    proposed: usize,
) -> Option<FileViolation> {
    let (root, remedy) = guessed_root_and_remedy(context)?;
    let indices = OldNew::from([existing, proposed]);
    let changed = context
        .resolved
        .changed_beyond_root(context.history, indices)?;
    let message = format!(
        "`{changed}` changed, but was not compared: the topic's message was guessed to be `{root}`, \
         which does not use it"
    );
    let help =
        format!("{remedy}, with the message that the topic holds, such as `{changed}` or `{root}`");
    Some(not_compared::change(
        Cause::GuessedRoot,
        root,
        message,
        help,
    ))
}

/// Whether `--against` is a single commit, rather than a range, a pattern of tags or a history directory,
/// which can gain versions. `baseline` is its only version, and is unreadable if the revision is unknown.
fn names_one_commit(context: &CheckContext<'_>, baseline: &LoadedVersion) -> bool {
    let is_commit = baseline.commit.is_some()
        || (context.history.provenance.kind == HistoryKind::Commits && baseline.content.is_ok());
    is_commit
        && matches!(&context.subject.inputs.against[..], [Source::Git { revision, .. }] if !revision.is_list())
}

/// Returns the imports that the last version adds for its types, and that were not found.
pub fn missing_imports(context: &CheckContext<'_>) -> Vec<String> {
    let engines = context.versions().engines().all();
    engines
        .flat_map(|engine| engine.new_missing_imports(context.last()))
        .collect()
}

/// Returns the diagnostics for an audit that are known before comparing. Every version is treated
/// as proposed, so the errors in its files are reported, except those in test and vendor files.
pub fn of_audit(context: &CheckContext<'_>) -> Diagnostics {
    let mut diagnostics = of_history(context, 0);
    for index in 0..context.version_count() {
        for engine in context.versions().engines().all() {
            let files = engine.validate(0..0, index).invalid_files.into_iter();
            let errors = files
                .filter(|file| !file.is_test_only)
                .flat_map(|file| file.errors);
            diagnostics.extend(errors.take(MAX_AUDIT_ERRORS));
        }
    }

    if context.version_count() < 2 && !context.history.has_no_schema() && !diagnostics.has_errors()
    {
        let advice = match &context.version(0).origin {
            Origin::Registry(_) | Origin::Stdin => String::new(),
            Origin::Path(path) if repository_top(path.as_ref()).is_none() => format!(
                "; list the earlier ones, as in `{}`",
                CommandLine::protoward(["audit", "OLD", &operand(path)])
            ),
            Origin::Path(path) if repository_top(path.as_ref()) != repository_top(".".as_ref()) => {
                "; for its releases, run `protoward audit 'git:v*'` inside its repository"
                    .to_owned()
            }
            origin => format!(
                "; for its releases, run `{}`",
                CommandLine::protoward(["audit", &origin.at_releases()])
            ),
        };
        diagnostics.note(format!(
            "nothing to compare: there is only one version{advice}"
        ));
    }
    diagnostics
}

/// Returns the violations for what a `request` could not compare, such as a changed submodule or an invalid
/// file in an existing version. The errors in the proposed version's files go to `diagnostics` instead,
/// except those in test and vendor files.
///
/// If `missing_input` is about imports, the check asks for them in a note or finding of its own, so the notes
/// on one-sided imports are left out.
pub fn uncompared(
    context: &CheckContext<'_>,
    request: &CheckRequest,
    missing_input: Option<&MissingInput>,
    diagnostics: &mut Diagnostics,
) -> Vec<ComparisonResult> {
    let proposed = request.proposed;
    // A changelog has no verdict, so it does not ask.
    let asks_for_imports = missing_input.is_some_and(|input| *input != MissingInput::Root)
        && !context.subject.is_changelog;

    let mut results = load_time_results(context, request);
    for existing in request.compared() {
        let blank = blank_files(context, existing, proposed);
        let violations = blank
            .into_iter()
            .chain(beyond_guessed_root(context, existing, proposed));
        let to_result =
            |violation| ComparisonResult::file_level(Some(existing), proposed, violation);
        results.extend(violations.map(to_result));
    }
    for engine in context.versions().engines().all() {
        let validation = engine.validate(request.compared(), proposed);
        results.extend(validation.results);
        if !asks_for_imports {
            diagnostics.extend(validation.one_sided_imports);
        }
        diagnostics.extend(validation.diagnostics);

        for InvalidFile {
            version,
            name,
            errors,
            is_test_only,
        } in validation.invalid_files
        {
            if version != proposed {
                // An error could not be accepted, and would prevent the fix from being merged.
                let skipped = if version + 1 == proposed && !is_test_only {
                    file_skipped::baseline_had_errors(&name, &errors)
                } else {
                    file_skipped::had_errors(&name, &errors[0])
                };
                results.push(ComparisonResult::file_level(
                    Some(version),
                    proposed,
                    skipped,
                ));
            } else if is_test_only {
                // Test files are often invalid on purpose, and vendored files cannot be fixed.
                let skipped = file_skipped::has_errors(&name, &errors[0]);
                results.push(ComparisonResult::of_version(proposed, skipped));
            } else {
                diagnostics.extend(errors);
            }
        }
    }
    results
}

/// Reports the blank files of a saved version, which is what a failed download leaves. All of their types would
/// pass as new. In a commit of the checked path, such a file really was empty.
fn blank_files(context: &CheckContext<'_>, existing: usize, proposed: usize) -> Vec<FileViolation> {
    let [old, new] = [existing, proposed].map(|index| &context.history.versions[index]);
    if old.commit.is_some() {
        return Vec::new();
    }
    let report = |file: &Origin| {
        let message = format!("`{file}` is blank, so nothing was compared with it");
        let help = "restore its contents, or accept this if it was always empty";
        not_compared::change(Cause::InvalidBaseline, file.path(), message, help).in_file(file)
    };
    old.blank_files_unlike(new)
        .into_iter()
        .map(report)
        .collect()
}

/// Appends `more` to `results`, except for the violations of elements that are already undecided.
pub fn extend_once(results: &mut Vec<ComparisonResult>, mut more: Vec<ComparisonResult>) {
    let mut undecided = HashSet::default();
    let violations = results.iter().flat_map(|result| &result.violations);
    for violation in violations.filter(|violation| violation.is_undecided) {
        undecided.insert(violation.element.clone());
        undecided.extend(violation.node.element().old_name);
    }
    for result in &mut more {
        result
            .violations
            .retain(|violation| !undecided.contains(&violation.element));
    }
    results.append(&mut more);
}

/// Reports a change that a transitive strategy could not compare, because the clone lacks its history, or a limit
/// cuts it off.
pub fn missing_history(
    context: &CheckContext<'_>,
    results: &[ComparisonResult],
) -> Option<ComparisonResult> {
    let (cause, problem, help) = match context.history.provenance.gap.as_ref()? {
        HistoryGap::NotFetched(missing) => (
            Cause::MissingHistory,
            "this shallow or partial clone lacks them".to_owned(),
            missing.help(),
        ),
        HistoryGap::TooLong { oldest } => (
            Cause::Limit,
            format!("the history is too long, so those before {oldest} were not compared"),
            "compare with releases instead of commits: `--against 'git:v*'`, or `against = \"git:v*\"` \
             in protoward.toml"
                .to_owned(),
        ),
        HistoryGap::Tolerated => return None,
    };
    let is_changed = |result: &ComparisonResult| {
        // Only the comparison with the latest version reports harmless changes.
        let is_known_unchanged = result.is_latest() && result.is_unchanged();
        result.existing.is_some() && !result.is_identical && !is_known_unchanged
    };
    // If nothing changed, the missing commits cannot hide a new break. But a new schema has no comparison
    // that would show a change, and an audit is about every version.
    let has_changes = results.iter().any(is_changed)
        || context.history.is_new()
        || context.options.mode == Mode::Audit;
    let strategy = context.options.strategy;
    if !strategy.is_transitive() || !has_changes {
        return None;
    }

    let message = format!("{strategy} needs all earlier versions, but {problem}");
    let violation = not_compared::change(cause, strategy.to_string(), message, help);
    Some(ComparisonResult::of_version(context.last(), violation))
}

/// Turns an incomplete check into an error if the user has denied a rule that needs the missing
/// data. Also removes duplicate diagnostics.
pub fn enforce_denied_rules(diagnostics: Diagnostics, context: &CheckContext<'_>) -> Diagnostics {
    let enforce = |diagnostic| {
        let Diagnostic::Incomplete(incomplete) = &diagnostic else {
            return diagnostic;
        };
        // Fetching more history does not lift the search limit, so an error here would block every
        // later addition to the type.
        if incomplete.why == IncompleteCause::SearchLimit {
            return diagnostic;
        }
        let Some(denied) = denied_rule_that_needs(&incomplete.what, context) else {
            return diagnostic;
        };

        let message = format!("{} is denied, but {}", denied.id, incomplete.message());
        error(context, ErrorKind::NoRevision, &message)
            .help(incomplete.help())
            .into()
    };
    diagnostics
        .deduplicated()
        .into_iter()
        .map(enforce)
        .collect()
}

/// Creates an error about the proposed schema.
pub fn error(context: &CheckContext<'_>, kind: ErrorKind, message: &str) -> InputError {
    InputError::new(kind, &context.version(context.last()).origin, message)
}

/// Reports that every file in every version is excluded. This is normal when checking a project
/// whose packages are all unstable, but leaves an audit with no result.
pub fn all_excluded(context: &CheckContext<'_>) -> Option<Diagnostic> {
    if context.subject.inputs.exclude.is_empty() {
        return None;
    }
    let mut excluded = 0;
    for index in context.options.found.len()..context.version_count() {
        excluded += context.size(index).filter(|size| size.files == 0)?.excluded;
    }
    if excluded == 0 {
        return None;
    }

    let proposed = &context.version(context.last()).origin;
    // The other subjects of a shared input still have a result.
    let share = &context.subject.inputs.share;
    if !share.foreign.is_empty() || !share.foreign_directories.is_empty() {
        let name = context.subject.name.as_deref();
        let files = name.map_or("outside the subjects".to_owned(), |name| {
            format!("of `{name}`")
        });
        return Some(Diagnostic::note(format!("all files {files} are excluded")));
    }
    Some(match context.options.mode {
        Mode::Check => Diagnostic::note(format!(
            "all files are excluded, so nothing in `{proposed}` is checked"
        )),
        Mode::Audit => error(
            context,
            ErrorKind::NothingToCompare,
            "all files are excluded",
        )
        .help("fix `--exclude` or `exclude` in the settings, or remove the subject")
        .into(),
    })
}

/// Returns a rule that the user has made an error, but that cannot run without the missing data.
fn denied_rule_that_needs(data: &MissingData, context: &CheckContext<'_>) -> Option<&'static Rule> {
    match data {
        // Only `--deny` counts: a level in the settings would fail every addition in a shallow clone.
        MissingData::EarlierVersions => [&number_reused::RULE, &name_reused::RULE]
            .into_iter()
            .find(|rule| context.subject.denied_rules.contains(rule)),
        MissingData::Settings => [&settings_changed::RULE, &file_skipped::RULE]
            .into_iter()
            .find(|rule| context.levels().level_of(rule) == Some(Level::Error)),
        // All rules still run on the remaining data.
        MissingData::Commits(_)
        | MissingData::Tags
        | MissingData::AcceptedBreaks
        | MissingData::Files(_) => None,
    }
}

/// Returns a result for each load-time violation, such as a changed submodule, that applies to the
/// proposed version.
fn load_time_results(context: &CheckContext<'_>, request: &CheckRequest) -> Vec<ComparisonResult> {
    let mut results = Vec::new();
    for violation in &context.history.notes.violations {
        let named_version = violation.node.existing.as_ref();
        let existing = named_version.and_then(|version| existing_index(context, version));

        let applies = match (existing, context.options.mode) {
            (Some(index), Mode::Check) => request.compared().contains(&index),
            // Attribute each change to the version that introduced it.
            (Some(index), Mode::Audit) => index + 1 == request.proposed,
            (None, _) => applies_without_existing(context, request, violation),
        };
        if applies {
            results.push(ComparisonResult::file_level(
                existing,
                request.proposed,
                violation.clone(),
            ));
        }
    }
    results
}

/// Returns the index of `version`, excluding the last version.
fn existing_index(context: &CheckContext<'_>, version: &Arc<Version>) -> Option<usize> {
    (0..context.last()).find(|&index| context.version(index) == version)
}

/// Whether a violation that is not tied to a loaded existing version applies to the proposed
/// version.
fn applies_without_existing(
    context: &CheckContext<'_>,
    request: &CheckRequest,
    violation: &FileViolation,
) -> bool {
    if request.proposed != context.last() {
        return false;
    }
    match &violation.node.existing {
        // The violation's version was omitted from the history, so it is not the latest. It only
        // matters to audits and transitive strategies.
        Some(version) if version != context.version(request.proposed) => {
            context.options.mode == Mode::Audit || request.strategy.is_transitive()
        }
        _ => true,
    }
}

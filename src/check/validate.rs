//! Collects the errors and notes about a history that are known before comparing it.

use super::context::CheckContext;
use super::guessed_root;
use crate::history::Baseline;
use crate::lang::Mode;
use crate::model::{Diagnostic, Diagnostics, ErrorKind, InputError, Origin, operand};
use crate::registry::CheckRequest;
use crate::shell::CommandLine;
use crate::source::is_named_like_version;
use crate::vfs::{Revision, repository_top};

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
    diagnostics.extend(guessed_root::note(context, request));
    diagnostics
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

    let is_alone = context.version_count() < 2 && context.history.provenance.gap.is_none();
    if is_alone && !context.history.has_no_schema() && !diagnostics.has_errors() {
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
            // A saved version has no releases of its own.
            Origin::Path(path) if is_named_like_version(path.as_ref()) => String::new(),
            _ if is_audit_of_tags(context) => String::new(),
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

fn is_audit_of_tags(context: &CheckContext<'_>) -> bool {
    let mut sources = context.subject.inputs.against.iter();
    sources.any(|source| matches!(source.revision(), Some(Revision::Tags { pattern, .. }) if pattern == "v*"))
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

//! Recognizes the findings that only concern tests and third-party code, from which no program of the team is built.

use crate::check::context::CheckContext;
use crate::check::merge::ViolationGroup;
use crate::history::LoadedVersion;
use crate::lang::ComparisonResult;
use crate::model::{OldNew, SourceFile};
use crate::vfs::buf::is_enforced_by_buf;

/// Whether only files in test and vendor directories declare and use the element.
pub(super) fn affects_only_tests(context: &CheckContext<'_>, group: &ViolationGroup<'_>) -> bool {
    if context.history.provenance.is_exempt {
        return true;
    }
    // If the input contains only test schemas, the user wants them checked.
    if context
        .history
        .versions
        .get(group.main().result.proposed)
        .is_none_or(LoadedVersion::has_only_tests)
    {
        return false;
    }
    group.errors_and_warnings().all(|leveled| {
        let files = leveled.violation.node.affected_files();
        let is_exempt = |file: &SourceFile| {
            file.is_test_or_third_party() && !is_enforced(context, leveled.result, file)
        };
        !files.is_empty() && files.iter().all(is_exempt)
    })
}

fn is_enforced(context: &CheckContext<'_>, result: &ComparisonResult, file: &SourceFile) -> bool {
    if context
        .subject
        .inputs
        .share
        .is_enforced(&file.path, &file.namespace)
    {
        return true;
    }
    let indices = OldNew {
        old: result.existing.unwrap_or(result.proposed),
        new: result.proposed,
    };
    let places = indices.map(|index| {
        let LoadedVersion { version, tree, .. } = context.history.versions.get(index)?;
        Some(tree.as_ref()?.at(version.origin.path()).join(&file.path))
    });
    places
        .both()
        .is_some_and(|places| is_enforced_by_buf(places, &file.namespace))
}

//! Detects changes that restore the latest release, such as reverting an unreleased break.
//!
//! The change still differs from the baseline, so it keeps its level. Only the help is replaced,
//! since following the usual help would reintroduce the break.

use std::path::PathBuf;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::compare::compare;
use super::context::CheckContext;
use super::merge::ViolationGroup;
use super::subject::Subject;
use crate::lang::{AnyViolation, Mode};
use crate::model::{ChangeKind, DedupKey, Level, Origin, Profile};
use crate::source::{self, Source};
use crate::vfs::{GitPath, Repositories, Revision};

/// The maximum number of files to compare with the release. Each is loaded two more times, along
/// with its imports.
const MAX_FILES: usize = 10;

/// The differences between the latest release and some proposed files.
pub struct LatestRelease {
    pub tag: String,
    by_file: HashMap<Origin, Differences>,
}

/// The names of the declarations that differ from the release.
#[derive(Default)]
struct Differences {
    edited: HashSet<String>,
    /// Added, removed or renamed declarations, whose members are also affected.
    replaced: HashSet<String>,
}

impl LatestRelease {
    /// Compares the files that have errors or warnings with the latest release. The result only
    /// improves the help, so a release that cannot be loaded is ignored.
    pub fn compare(context: &CheckContext<'_>, groups: &[ViolationGroup<'_>]) -> Option<Self> {
        if context.options.mode == Mode::Audit
            || context.subject.is_changelog
            || !groups.iter().any(may_restore)
        {
            return None;
        }
        let repositories = Repositories::new(&context.subject.inputs.environment);
        let base = context.history.base.as_ref()?.open(&repositories).ok()?;
        let tag = base.repository.latest_release_without(&base.name).ok()??;

        let locations = groups
            .iter()
            .filter(|group| may_restore(group))
            .filter_map(ViolationGroup::location);
        let mut by_file = HashMap::default();
        for file in locations
            .map(|location| location.file)
            .unique()
            .take(MAX_FILES)
        {
            if let Some(differences) =
                Differences::find(&against_release(context.subject, &file, &tag))
            {
                by_file.insert(file, differences);
            }
        }
        Some(Self { tag, by_file })
    }

    /// Whether the finding's declaration is identical to the released version.
    pub fn is_restored_by(&self, group: &ViolationGroup<'_>) -> bool {
        let location = may_restore(group).then(|| group.location()).flatten();
        let differences = location.and_then(|location| self.by_file.get(&location.file));
        differences.is_some_and(|differences| {
            !names(group.main().violation).any(|name| differences.affect(&name))
        })
    }
}

impl Differences {
    /// Finds the declarations that differ between the release and the proposed file. Returns `None`
    /// if the two could not be compared.
    fn find(subject: &Subject) -> Option<Self> {
        let loaded = source::load(&subject.inputs, subject.load_options());
        // Use audit mode to avoid the git history search that a check performs.
        let context = CheckContext::new(
            subject,
            &loaded,
            loaded.histories.first()?,
            None,
            Mode::Audit,
        );
        let pair = compare(&context, &context.request(context.last()))
            .pairs
            .pop()
            .filter(|pair| !pair.is_incomplete)?;

        let mut differences = Self::default();
        for violation in &pair.violations {
            differences.edited.extend(names(violation));
            if matches!(violation.dedup_key, DedupKey::Identity | DedupKey::Root) {
                differences.replaced.extend(names(violation));
            }
        }
        Some(differences)
    }

    fn affect(&self, name: &str) -> bool {
        let mut parents = name.match_indices('.').map(|(dot, _)| &name[..dot]);
        self.edited.contains(name) || parents.any(|parent| self.replaced.contains(parent))
    }
}

/// Whether `accept` could be the best advice for this finding.
fn may_restore(group: &ViolationGroup<'_>) -> bool {
    let main = group.main().violation;
    let needs_acceptance = match group.level() {
        Level::Error => !group.blocks_deployment() && !main.is_undecided,
        Level::Warning => main.node.fixable().is_none(),
        Level::Info | Level::Off => false,
    };
    needs_acceptance && main.node.language().is_some()
}

fn against_release(checked: &Subject, file: &Origin, tag: &str) -> Subject {
    let in_git = |name: &str, path| Source::Git {
        revision: Revision::Commit(name.to_owned()),
        path,
        is_tree: false,
    };
    let path = PathBuf::from(file.path());

    let mut inputs = checked.inputs.clone();
    inputs.against = vec![in_git(tag, None)];
    inputs.exclude.clear();
    inputs.proposed = vec![match file {
        Origin::Commit { revision, .. } => in_git(revision, Some(GitPath::FromTop(path))),
        _ => Source::Path(path),
    }];
    Subject {
        inputs,
        profile: Some(Profile::Api),
        ..Subject::default()
    }
}

/// Returns the new and the old name of the element.
fn names(violation: &AnyViolation) -> impl Iterator<Item = String> {
    let is_kept = violation
        .changes
        .first()
        .is_none_or(|change| change.kind() == ChangeKind::Other);
    let old_name = violation.node.element().old_name.filter(|_| is_kept);
    std::iter::once(violation.element.clone()).chain(old_name)
}

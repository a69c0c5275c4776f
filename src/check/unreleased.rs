//! Recognizes a change that undoes a break which was merged, but never released.
//!
//! Such a change still differs from the baseline, so it keeps its level. But the usual help would
//! restore the break.

use std::path::PathBuf;

use foldhash::HashSet;
use itertools::Itertools;

use super::compare::compare;
use super::context::CheckContext;
use super::merge::ViolationGroup;
use super::subject::Subject;
use crate::lang::{AnyViolation, Mode};
use crate::model::{Change, Level, OldNew, Origin, Strategy};
use crate::source::{self, Source};
use crate::vfs::{GitPath, Repositories, Revision, Snapshot};

/// Each file is loaded twice more, with its imports.
const MAX_FILES: usize = 10;

/// The breaking changes between the latest release and the baseline.
pub struct UnreleasedBreaks {
    /// The tag of the release.
    pub release: String,
    /// The change that undoes each break, by the name of its element.
    inverses: HashSet<(String, Change)>,
}

impl UnreleasedBreaks {
    /// Compares the files that have errors or warnings with the latest release. The result only
    /// improves the help, so a release that cannot be loaded is ignored.
    pub fn find(context: &CheckContext<'_>, groups: &[ViolationGroup<'_>]) -> Option<Self> {
        let serious = groups
            .iter()
            .filter(|group| group.level() >= Level::Warning)
            .collect_vec();
        if serious.is_empty() || context.options.mode == Mode::Audit || context.subject.is_changelog
        {
            return None;
        }
        let repositories = Repositories::new(&context.subject.inputs.environment);
        let base = context.history.base.as_ref()?.open(&repositories).ok()?;
        let release = base.repository.latest_release_without(&base.name).ok()??;

        let locations = serious
            .iter()
            .filter_map(|group| group.main().violation.node.old_location());
        let files = locations
            .map(|location| location.file)
            .unique()
            .take(MAX_FILES);
        let mut subject = Subject {
            profile: Some(context.levels().profile),
            strategy: Some(Strategy::Full),
            ..Subject::default()
        };
        subject.inputs = context.subject.inputs.clone();
        subject.inputs.staged = false;
        subject.inputs.proposed = files.map(|file| in_commit(&base, &file)).collect();
        subject.inputs.against = vec![Source::Git {
            revision: Revision::Commit(release.clone()),
            path: None,
            is_tree: false,
        }];
        (!subject.inputs.proposed.is_empty()).then(|| Self {
            release,
            inverses: inverses_of_breaks(&subject),
        })
    }

    pub fn is_undone_by(&self, violation: &AnyViolation) -> bool {
        let Some(change) = violation.changes.first() else {
            return false;
        };
        names(violation).any(|name| self.inverses.contains(&(name, change.clone())))
    }
}

fn in_commit(commit: &Snapshot, file: &Origin) -> Source {
    let path = PathBuf::from(file.path());
    Source::Git {
        revision: Revision::Commit(commit.name.to_string()),
        path: Some(
            commit
                .repository
                .path_on_disk(&path)
                .map_or(GitPath::FromTop(path), GitPath::OnDisk),
        ),
        is_tree: false,
    }
}

fn inverses_of_breaks(subject: &Subject) -> HashSet<(String, Change)> {
    let loaded = source::load(&subject.inputs, subject.load_options());
    let mut inverses = HashSet::default();
    for history in &loaded.histories {
        // Unlike a check, an audit does not search the git history.
        let context = CheckContext::new(subject, &loaded, history, None, Mode::Audit);
        let pairs = compare(&context, &context.request(context.last())).pairs;
        for violation in pairs.iter().flat_map(|pair| &pair.violations) {
            if context.levels().level(violation) >= Level::Warning {
                inverses.extend(
                    names(violation).cartesian_product(violation.changes.iter().map(inverse)),
                );
            }
        }
    }
    inverses
}

/// Returns the new and the old name of the element.
fn names(violation: &AnyViolation) -> impl Iterator<Item = String> {
    std::iter::once(violation.element.clone()).chain(violation.node.element().old_name)
}

fn inverse(change: &Change) -> Change {
    let OldNew { old, new } = change.values.clone();
    Change::optional(change.property.clone(), OldNew { old: new, new: old })
}

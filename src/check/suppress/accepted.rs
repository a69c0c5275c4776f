//! Matches findings with the breaks in `.protoward/`.
//!
//! An accepted break covers exactly the changes that someone reviewed, in one copy of a declaration. It must still match
//! when a later release sees the same change under another name or in a saved version.

use std::path::Path;
use std::ptr;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::files::{new_file, old_file};
use crate::check::context::CheckContext;
use crate::check::merge::{LeveledViolation, ViolationGroup};
use crate::check::reviewed_content;
use crate::check::spent_breaks::{AcceptedIn, SpentBreaks};
use crate::check::subject::Subject;
use crate::history::{AcceptFiles, History};
use crate::lang::{AnyViolation, ComparisonResult};
use crate::model::rules::{copy_conflict, not_compared, settings_changed};
use crate::model::{
    AcceptFile, AcceptedBreak, AcceptedChange, Cause, Change, Level, Rule, SuppressionKey,
    file_name, is_in_release,
};
use crate::source::is_named_like_version;
use crate::vfs::{absolute_path, path_from_directory};
use crate::wording;

/// The accepted breaks that can apply to one history.
pub struct AcceptedBreaks<'a> {
    subject: &'a Subject,
    history: &'a History,
    accept_files: &'a AcceptFiles,
    spent: SpentBreaks<'a>,
    /// Lazily built index of accepted breaks for each existing version.
    breaks: HashMap<Option<usize>, BreaksByElement<'a>>,
}

type BreaksByElement<'a> = HashMap<&'a str, Vec<AcceptedIn<'a>>>;

/// The new and the old file of a violation, as an accept file would name them.
struct ViolationFiles<'f> {
    accept_file: &'f AcceptFile,
    /// The directory that the paths are relative to.
    directory: &'f Path,
    paths: Vec<String>,
    /// Those of the `paths` that are in a saved baseline.
    in_baselines: Vec<String>,
}

impl<'a> AcceptedBreaks<'a> {
    pub(super) fn new(context: &'a CheckContext<'a>) -> Self {
        Self {
            subject: context.subject,
            history: context.history,
            accept_files: context.accept_files,
            spent: SpentBreaks::new(context),
            breaks: HashMap::default(),
        }
    }

    /// Returns the key that an accepted break must match.
    pub fn suppression_key(&mut self, group: &ViolationGroup<'_>) -> SuppressionKey {
        if group.level() < Level::Warning {
            return SuppressionKey::default();
        }
        let violations = || std::iter::once(group.main()).chain(group.errors_and_warnings());

        let mut conditions = Vec::new();
        let mut repeats = 0;
        if self.subject.is_for_accept {
            conditions = fields_to_list(group);
            conditions.extend(reviewed_content::of(self.history, group.main()));
            for leveled in violations() {
                let breaks = self.matching_breaks(leveled, group);
                repeats = repeats.max(
                    self.spent
                        .count(leveled, &breaks)
                        .saturating_sub(breaks.len()),
                );
            }
        }
        let changes = violations()
            .flat_map(|leveled| &leveled.violation.changes)
            .chain(&conditions)
            .unique_by(|change| (&change.property, &change.values.new));
        // Copies of a declaration with the same change share one finding.
        let files = violations().filter_map(|leveled| {
            new_file(self.history, leveled).or_else(|| old_file(self.history, leveled))
        });
        SuppressionKey {
            changes: changes.cloned().collect(),
            files: files.unique().collect(),
            repeats,
        }
    }

    /// Returns the accept file that covers one violation in `group`, or one of several that do so together.
    pub(super) fn accept_file_for(
        &mut self,
        leveled: LeveledViolation<'_>,
        group: &ViolationGroup<'_>,
    ) -> Option<&'a AcceptFile> {
        // Explicitly denying `SETTINGS_CHANGED` means that the branch is untrusted, so its accept
        // files cannot suppress that rule. Any other level that is set for the rule has the same effect.
        let rule = leveled.violation.rule;
        if *rule == settings_changed::RULE
            && self.subject.levels.iter().any(|(named, _)| *named == rule)
        {
            return None;
        }

        let breaks = self.matching_breaks(leveled, group);
        let mut covering = breaks.first()?;
        for change in &leveled.violation.changes {
            covering = breaks
                .iter()
                .find(|(_, known)| group.is_covered(change, known))?;
        }
        let applies = unlisted_fields(leveled.violation, &breaks).is_empty()
            && self.spent.count(leveled, &breaks) < breaks.len();
        applies.then_some(covering.0)
    }

    /// Returns the accepted breaks that cover a violation, at least for some of the fields that cause it.
    ///
    /// If two pull requests each switch one field to another type, the next release has one violation
    /// with the changes of both fields. Neither accepted break lists them all.
    fn matching_breaks(
        &mut self,
        leveled: LeveledViolation<'_>,
        group: &ViolationGroup<'_>,
    ) -> Vec<AcceptedIn<'a>> {
        let node = &leveled.violation.node;
        let mut breaks = self.breaks_about(leveled, group);
        // A record that is inlined in 1,000 files has as many violations and accepted breaks. Locating the
        // violation takes system calls, so that happens once for all breaks of an accept file.
        let mut located: Option<ViolationFiles<'_>> = None;
        breaks.retain(|&(accept_file, accepted)| {
            if let Some(file) = &accepted.file {
                located.take_if(|known| !ptr::eq(known.accept_file, accept_file));
                let files = located.get_or_insert_with(|| self.files_of(leveled, accept_file));
                if !self.is_same_copy(leveled, files, file) {
                    return false;
                }
            }
            let mut rules = group.violations().map(|other| other.violation.rule);
            let mut changes = leveled.violation.changes.iter();
            // Stored accept files have a service that only remains in a copy under the rule for copies.
            let is_stored_as_conflict = *accepted.rule == copy_conflict::RULE
                && leveled.violation.cause == Some(Cause::AmbiguousLayout);
            (rules.contains(&accepted.rule) || is_stored_as_conflict)
                && changes.all(|change| {
                    node.can_accept_separately(change) || group.is_covered(change, accepted)
                })
                && (!accepted.names_content()
                    || reviewed_content::of(self.history, leveled)
                        .is_none_or(|content| accepted.covers(&content)))
        });
        breaks
    }

    /// Suggests accepting a violation again, if it is only accepted for other fields that switched.
    pub fn suggest_more_fields(
        &mut self,
        leveled: LeveledViolation<'_>,
        group: &ViolationGroup<'_>,
    ) -> Option<String> {
        let fields = unlisted_fields(leveled.violation, &self.matching_breaks(leveled, group));
        let names = wording::list(fields.iter().filter_map(|field| field.property.element()));
        (!names.is_empty())
            .then(|| format!("run `accept` again: the accepted break does not include {names}"))
    }

    /// Returns the accepted breaks for a violation's element and existing version. Also matches the
    /// old name, since the element can be renamed before the next release.
    fn breaks_about(
        &mut self,
        leveled: LeveledViolation<'_>,
        group: &ViolationGroup<'_>,
    ) -> Vec<AcceptedIn<'a>> {
        let existing = leveled.result.existing;
        let accept_files = self.accept_files.since(self.history, existing);
        if accept_files.is_empty() {
            return Vec::new();
        }
        let breaks = self
            .breaks
            .entry(existing)
            .or_insert_with(|| by_element(accept_files));

        let new_name = group.main().violation.element.as_str();
        let old_name = leveled.violation.node.element().old_name;
        let names = [
            new_name,
            without_directory(leveled.violation.rule, new_name),
        ];
        let names = names.into_iter().chain(old_name.as_deref()).unique();
        let known = names.filter_map(|name| breaks.get(name));
        known.flatten().copied().collect()
    }

    fn files_of<'f>(
        &self,
        leveled: LeveledViolation<'_>,
        accept_file: &'f AcceptFile,
    ) -> ViolationFiles<'f> {
        let directory =
            AcceptFile::directory_around(accept_file.file.parent().unwrap_or(Path::new("")));
        let origins = [
            new_file(self.history, leveled),
            old_file(self.history, leveled),
        ];
        let relative = |origin| path_from_directory(directory, origin);
        let paths = origins.iter().flatten().filter_map(relative).collect_vec();
        ViolationFiles {
            accept_file,
            directory,
            in_baselines: paths
                .iter()
                .filter(|path| is_in_release(path.as_ref(), |_| false))
                .cloned()
                .collect(),
            paths,
        }
    }

    /// Whether a violation is in the `file` that an accepted break names. If several files declare the same
    /// name, accepting a break in one copy must not accept it in the others.
    ///
    /// Also matches the old file, since the declaration can move before the next release. True if the violation has
    /// no path.
    fn is_same_copy(
        &self,
        leveled: LeveledViolation<'_>,
        files: &ViolationFiles<'_>,
        file: &str,
    ) -> bool {
        let ViolationFiles {
            directory, paths, ..
        } = files;
        if paths.is_empty() || paths.iter().any(|path| path == file) {
            return true;
        }

        let ComparisonResult {
            existing, proposed, ..
        } = *leveled.result;
        // A plain check sees the same break again in a baseline that the branch has refreshed, such as `released/a.proto`.
        let is_refreshed_copy = |path: &String| {
            file_name(path) == file_name(file) && !is_in_release(file.as_ref(), |_| false)
        };
        if files.in_baselines.iter().any(is_refreshed_copy)
            || self.is_saved_copy(proposed, directory, paths, file)
        {
            return true;
        }

        // In a history directory, a break that was accepted for `v2/a.proto` shows up again when `v3` is
        // compared with `v1`. So also match a file in any version between the two.
        let since = existing.map_or(proposed, |existing| existing + 1);
        let between = self.history.versions[since..proposed].iter();
        between
            .filter(|version| version.commit.is_none())
            .filter_map(|version| path_from_directory(directory, &version.version.origin))
            .any(|version| Path::new(file).starts_with(version))
    }

    /// Whether one of the `paths` in the version at `index` is where a release saved the `source` file. An entry for
    /// `proto/shop/a.proto` covers `history/v2/shop/a.proto` and `history/v2.proto`, but one for `us/v2/shop/a.proto` does not.
    /// All paths are relative to `directory`.
    fn is_saved_copy(
        &self,
        index: usize,
        directory: &Path,
        paths: &[String],
        source: &str,
    ) -> bool {
        let loaded = &self.history.versions[index];
        let is_in_history = loaded.version.number.is_some() || loaded.version.entry.is_some();
        if !is_in_history {
            return false;
        }
        let Some(place) = loaded.place() else {
            return false;
        };
        let source = Path::new(source);
        // The version was loaded, so this lookup has succeeded before.
        let root = if place.is_dir() == Ok(true) {
            let saved = paths
                .iter()
                .map(Path::new)
                .find(|path| path.file_name() == source.file_name());
            let shared = |saved: &Path| {
                saved
                    .iter()
                    .rev()
                    .zip(source.iter().rev())
                    .take_while(|(ours, theirs)| ours == theirs)
                    .count()
            };
            saved.and_then(|saved| source.ancestors().nth(shared(saved)))
        } else {
            // A schema in another saved response is no source file.
            (!source.to_string_lossy().contains('#')).then_some(source)
        };
        // Two histories can declare the same name, and a break that was accepted for one says nothing about the other.
        let is_other_version = |root: &Path| {
            is_named_like_version(root)
                || source.starts_with(root.join(place.path.file_name().unwrap_or_default()))
        };
        // `b/history` holds the releases of something in `b`.
        let project = place
            .location()
            .ancestors()
            .nth(2)
            .map(Path::to_owned)
            .unwrap_or_default();
        let is_in_project = absolute_path(&directory.join(source))
            .is_some_and(|source| source.starts_with(project));
        is_in_project && root.is_some_and(|root| !is_other_version(root))
    }
}

/// Returns the switched fields to write into an accepted break. A rename has none, because it applies to
/// every field.
fn fields_to_list(group: &ViolationGroup<'_>) -> Vec<Change> {
    let violations = || group.errors_and_warnings().map(|leveled| leveled.violation);
    let has_switch = violations().any(|violation| {
        let mut changes = violation.changes.iter().map(AcceptedChange::of);
        violation.node.is_about_switch() || changes.any(|change| change.names_switch())
    });
    if !has_switch {
        return Vec::new();
    }
    let fields = violations().flat_map(|violation| violation.node.switched_fields());
    fields.map(|field| field.new).collect()
}

/// If all `breaks` are limited to certain fields, returns the switched fields that none of them lists. The
/// old name counts too, since a field or its record can be renamed before the next release.
fn unlisted_fields(violation: &AnyViolation, breaks: &[AcceptedIn<'_>]) -> Vec<Change> {
    let is_limited =
        |accepted: &AcceptedBreak| accepted.changes.iter().any(AcceptedChange::names_switch);
    if breaks.is_empty() || !breaks.iter().all(|(_, known)| is_limited(known)) {
        return Vec::new();
    }

    let is_listed = |change: &Change| breaks.iter().any(|(_, known)| known.covers(change));
    let mut fields = violation.node.switched_fields();
    fields.retain(|field| !is_listed(&field.new) && !is_listed(&field.old));
    fields.into_iter().map(|field| field.new).collect()
}

fn by_element(accept_files: &[Arc<AcceptFile>]) -> BreaksByElement<'_> {
    let mut breaks = BreaksByElement::default();
    for accept_file in accept_files {
        for accepted in &accept_file.breaks {
            let element = match accepted.file {
                Some(_) => without_directory(accepted.rule, &accepted.element),
                None => &accepted.element,
            };
            let known = breaks.entry(element).or_default();
            known.push((accept_file, accepted));
        }
    }
    breaks
}

/// The element of an undecided file is its path from the working directory, and CI runs in another one than the
/// author did. So only its name counts, and the entry's `file` tells it from its namesakes.
fn without_directory<'e>(rule: &Rule, element: &'e str) -> &'e str {
    if *rule == not_compared::RULE {
        file_name(element)
    } else {
        element
    }
}

//! Matches findings with the `[[allow]]` entries of the settings.
//!
//! An entry never ends, so it must match both versions of a declaration. Otherwise, a branch could allow its own break
//! by a rename or a move.

use std::path::Path;

use foldhash::{HashMap, HashSet};

use super::files::new_file;
use crate::check::allowed_paths::AllowedPaths;
use crate::check::context::CheckContext;
use crate::check::merge::{LeveledViolation, ViolationGroup};
use crate::check::subject::Subject;
use crate::history::History;
use crate::lang::AnyViolation;
use crate::model::{
    AllowEntry, ChangeClass, ElementKind, Level, Origin, Rule, SourcePath, SuppressionKey,
    with_slashes,
};
use crate::source::Source;
use crate::vfs::{absolute_path, path_below, path_from_directory, repository_top};
use crate::wording;

/// The allow entries of a subject, as they apply to one history.
pub(super) struct AllowEntries<'a> {
    subject: &'a Subject,
    history: &'a History,
    allowed_paths: &'a AllowedPaths,
    /// The indices of the allow entries that match each file seen so far.
    entries_by_file: HashMap<Origin, HashSet<usize>>,
}

impl<'a> AllowEntries<'a> {
    pub(super) fn new(context: &'a CheckContext<'a>, allowed_paths: &'a AllowedPaths) -> Self {
        Self {
            subject: context.subject,
            history: context.history,
            allowed_paths,
            entries_by_file: HashMap::default(),
        }
    }

    /// Returns the first allow entry that matches `group`.
    pub(super) fn allow_entry_for(
        &mut self,
        group: &ViolationGroup<'_>,
        suppression_key: &SuppressionKey,
    ) -> Option<&'a AllowEntry> {
        let entries = &self.subject.allow_entries;
        if entries.is_empty() {
            return None;
        }

        let main = group.main().violation;
        let old_name = main.node.element().old_name;
        let by_file = self.entries_matching(self.declaring_files(group, suppression_key));
        let by_deleted_file = deleted_files(group).map(|files| self.entries_matching(files));

        for (index, entry) in entries.iter().enumerate() {
            // For an entry with `change = "file-deleted"`, `path` matches the deleted file, wherever its
            // declarations went. An entry for any other class fails `has_class` below.
            let by_path = match &by_deleted_file {
                Some(matching) if !entry.changes.is_empty() => matching,
                _ => &by_file,
            };
            if (entry.paths.is_empty() || by_path.contains(&index))
                && entry.rule.is_none_or(|rule| has_rule(group, rule))
                && has_class(group, &entry.changes)
                && has_name(&main.element, old_name.as_deref(), &entry.elements)
                && has_kind(main, &entry.kinds)
                && has_only_properties(group, &entry.properties)
            {
                return Some(entry);
            }
        }
        None
    }

    /// Returns the files that declare the element, before and after the change. An entry's `path` must
    /// match all of them, or moving a declaration into an allowed directory would allow its break.
    fn declaring_files(
        &self,
        group: &ViolationGroup<'_>,
        suppression_key: &SuppressionKey,
    ) -> Vec<Origin> {
        let mut files = suppression_key.files.clone();
        // A declaration in a descriptor set has no source file, but the set has a name for it.
        let main = group.main();
        let in_set = main
            .violation
            .node
            .new_file()
            .filter(|_| new_file(self.history, main).is_none());
        let has_sources = |file: &Origin| !self.sources_of(file).is_empty();
        if files.is_empty() || in_set.as_ref().is_some_and(has_sources) {
            files.extend(in_set.or_else(|| Some(group.location()?.file)));
        }
        files.extend(
            group
                .errors_and_warnings()
                .filter_map(|leveled| self.file_before_move(leveled)),
        );
        files
    }

    /// Returns the file that would declare the element if it had not moved. `None` if the paths of
    /// the two versions are unrelated, as with `old.proto` and `new.proto`.
    fn file_before_move(&self, leveled: LeveledViolation<'_>) -> Option<Origin> {
        let old = self.history.versions.get(leveled.result.existing?)?;
        let new = self.history.versions.get(leveled.result.proposed)?;
        let file = leveled.violation.node.old_file()?;
        // A commit has the same paths as the new version, and two descriptors only have file names.
        if old.commit.is_some() || !(old.has_source_files() || new.has_source_files()) {
            return Some(file);
        }
        if !old.has_source_files() {
            return (!self.sources_of(&file).is_empty()).then_some(file);
        }

        old.schemas()?
            .directory
            .as_ref()
            .and(new.schemas()?.directory.as_ref())?;
        let name = path_below(
            &absolute_path(old.version.origin.path().as_ref())?,
            file.path().as_ref(),
        )?;
        Some(new.version.origin.join(&name))
    }

    /// Returns the indices of the allow entries whose paths match all of `files`. Empty if `files` is.
    fn entries_matching(&mut self, files: Vec<Origin>) -> HashSet<usize> {
        let mut common: Option<HashSet<usize>> = None;
        for file in files {
            if !self.entries_by_file.contains_key(&file) {
                let entries = self.entries_for(&file);
                self.entries_by_file.insert(file.clone(), entries);
            }
            let entries = &self.entries_by_file[&file];
            common = Some(common.map_or_else(|| entries.clone(), |common| &common & entries));
        }
        common.unwrap_or_default()
    }

    /// Returns the indices of the allow entries that match a path of `file`, or all of its sources.
    fn entries_for(&self, file: &Origin) -> HashSet<usize> {
        let matching = |path: &str| self.allowed_paths.entries_matching(path).collect();
        let sources = self.sources_of(file).iter();
        let by_source = sources.map(|source| matching(&with_slashes(&source.in_project)));
        let common = by_source.reduce(|one: HashSet<usize>, other| &one & &other);

        let mut entries = common.unwrap_or_default();
        for path in self.paths_of(file) {
            entries.extend(matching(&path));
        }
        entries
    }

    /// Returns the sources that a file of a set or of a saved copy stands for.
    fn sources_of(&self, file: &Origin) -> &'a [SourcePath] {
        let path = Path::new(file.path());
        let versions = self.history.versions.iter().rev();
        let directories = versions.filter(|loaded| loaded.has_source_files());
        let names = directories.flat_map(|loaded| path.strip_prefix(loaded.version.origin.path()));
        let share = &self.subject.inputs.share;
        let mut found = names
            .chain([path])
            .map(|name| share.sources_of(&with_slashes(name)));
        found
            .find(|sources| !sources.is_empty())
            .unwrap_or_default()
    }

    /// Returns the paths that settings can use for `file`: relative to the settings directory (or
    /// else the repository root), and relative to each proposed directory, unless `--against` only names
    /// git revisions. In `check new --against old`, `new/a.proto` is also `a.proto`.
    fn paths_of(&self, file: &Origin) -> Vec<String> {
        let inputs = &self.subject.inputs;
        let from_top = || path_from_directory(&repository_top(Path::new("."))?, file);

        let mut paths =
            Vec::from_iter(path_from_directory(&inputs.project_directory, file).or_else(from_top));
        if Source::are_bare_revisions(&inputs.against) {
            return paths;
        }
        for directory in inputs.proposed.iter().filter_map(Source::path) {
            paths.extend(path_from_directory(directory, file));
        }
        paths
    }
}

/// Suggests an `[[allow]]` entry if `group` reports an added enum value, which is a routine change.
pub fn suggest_allow_entry(group: &ViolationGroup<'_>) -> Option<String> {
    let class = group
        .change_class()
        .filter(|class| *class == ChangeClass::EnumValueAdded)?;
    Some(format!(
        "add `[[allow]]` with `change = \"{class}\"` and a `reason` to protoward.toml"
    ))
}

/// Returns the deleted files, if their deletion is what `group` reports.
fn deleted_files(group: &ViolationGroup<'_>) -> Option<Vec<Origin>> {
    if group.change_class() != Some(ChangeClass::FileDeleted) {
        return None;
    }
    let violations = group.errors_and_warnings();
    Some(
        violations
            .filter_map(|leveled| leveled.violation.node.old_file())
            .collect(),
    )
}

/// Whether `patterns` select an element. Wildcards must also match its old name, or renaming a
/// declaration into `drafts.*` would allow its break.
fn has_name(name: &str, old_name: Option<&str>, patterns: &[String]) -> bool {
    let is_matched = |name| any_or_empty(patterns, |pattern| wording::matches(pattern, name));
    patterns.iter().any(|pattern| pattern == name)
        || (is_matched(name) && old_name.is_none_or(is_matched))
}

/// Whether `group` is reported under `rule`. False if it has both a definite and an undecided error, because an entry for
/// one must not allow the other.
fn has_rule(group: &ViolationGroup<'_>, rule: &Rule) -> bool {
    let main = group.main().violation;
    let mut errors = group
        .violations()
        .filter(|leveled| leveled.level == Level::Error);
    main.rule == rule && errors.all(|leveled| leveled.violation.is_undecided == main.is_undecided)
}

fn has_class(group: &ViolationGroup<'_>, classes: &[ChangeClass]) -> bool {
    classes.is_empty()
        || group
            .change_class()
            .is_some_and(|class| classes.contains(&class))
}

/// Whether the violation's element is one of `kinds`. An empty list matches everything.
fn has_kind(violation: &AnyViolation, kinds: &[ElementKind]) -> bool {
    kinds.is_empty()
        || violation
            .node
            .element()
            .kind
            .is_some_and(|kind| kinds.contains(&kind))
}

/// Whether `group` has changes and all changed properties match. An empty list matches everything.
fn has_only_properties(group: &ViolationGroup<'_>, patterns: &[String]) -> bool {
    if patterns.is_empty() {
        return true;
    }
    // The report only lists the changes since one version, but the entry would accept the others too.
    let (listed, existing) = (group.changes(), group.main().result.existing);
    let since_others = group
        .violations()
        .filter(|leveled| leveled.result.existing != existing)
        .flat_map(|leveled| &leveled.violation.changes)
        .filter(|change| !change.is_precondition());
    let mut changes = listed.iter().chain(since_others).peekable();
    changes.peek().is_some()
        && changes.all(|change| {
            let property = change.property.to_string();
            any_or_empty(patterns, |pattern| wording::matches(pattern, &property))
        })
}

/// Whether any pattern matches. An empty list matches everything.
fn any_or_empty(patterns: &[String], matches: impl Fn(&String) -> bool) -> bool {
    patterns.is_empty() || patterns.iter().any(matches)
}

//! Suppresses findings that match an accepted break or `[[allow]]` entry, or that only affect
//! tests.

use std::path::Path;
use std::ptr;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::allowed_paths::AllowedPaths;
use super::context::CheckContext;
use super::merge::{LeveledViolation, ViolationGroup};
use super::reviewed_content;
use super::spent_breaks::{AcceptedIn, SpentBreaks};
use super::subject::Subject;
use crate::history::{AcceptFiles, History, LoadedVersion};
use crate::lang::{AnyViolation, ComparisonResult};
use crate::model::rules::{not_compared, settings_changed};
use crate::model::{
    AcceptFile, Acceptance, AcceptedBreak, AcceptedChange, AllowEntry, Change, ChangeClass,
    ElementKind, Level, Location, OldNew, Origin, Rule, SourceFile, SourcePath, Status,
    SuppressionKey, file_name, with_slashes,
};
use crate::source::{Source, is_named_like_version};
use crate::vfs::buf::is_enforced_by_buf;
use crate::vfs::{absolute_path, path_below, path_from_directory, repository_top};
use crate::wording;

/// The reason shown for findings in test and third-party directories.
const ONLY_FOR_TESTS: &str = "only files in test or third-party directories use it";

/// Finds the suppressions that apply to findings.
pub struct Suppressor<'a> {
    subject: &'a Subject,
    history: &'a History,
    accept_files: &'a AcceptFiles,
    allowed_paths: &'a AllowedPaths,
    /// The indices of the allow entries that match each file seen so far.
    entries_by_file: HashMap<Origin, HashSet<usize>>,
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

/// The result of applying all suppressions to a finding.
pub struct SuppressionStatus<'g> {
    pub status: Status,
    /// The first unaccepted violation, if accept files cover the main violation but not all others.
    pub unaccepted: Option<LeveledViolation<'g>>,
}

impl<'a> Suppressor<'a> {
    pub fn new(context: &'a CheckContext<'a>, allowed_paths: &'a AllowedPaths) -> Self {
        Self {
            subject: context.subject,
            history: context.history,
            accept_files: context.accept_files,
            allowed_paths,
            entries_by_file: HashMap::default(),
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
        let files = violations()
            .filter_map(|leveled| self.new_file(leveled).or_else(|| self.old_file(leveled)));
        SuppressionKey {
            changes: changes.cloned().collect(),
            files: files.unique().collect(),
            repeats,
        }
    }

    fn old_file(&self, leveled: LeveledViolation<'_>) -> Option<Origin> {
        let location = leveled.violation.node.old_location()?;
        self.source_file(leveled.result.existing?, location)
    }

    fn new_file(&self, leveled: LeveledViolation<'_>) -> Option<Origin> {
        let location = leveled.violation.node.new_location()?;
        self.source_file(leveled.result.proposed, location)
    }

    /// Returns the file of `location`, or `None` if the version is a descriptor without sources.
    fn source_file(&self, index: usize, location: Location) -> Option<Origin> {
        self.history
            .versions
            .get(index)
            .is_none_or(LoadedVersion::has_source_files)
            .then_some(location.file)
    }

    /// Whether only files in test and vendor directories declare and use the element.
    fn affects_only_tests(&self, group: &ViolationGroup<'_>) -> bool {
        // If the input contains only test schemas, the user wants them checked.
        if self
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
                file.is_test_or_third_party() && !self.is_enforced(leveled.result, file)
            };
            !files.is_empty() && files.iter().all(is_exempt)
        })
    }

    fn is_enforced(&self, result: &ComparisonResult, file: &SourceFile) -> bool {
        if self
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
            let LoadedVersion { version, tree, .. } = self.history.versions.get(index)?;
            Some(tree.as_ref()?.at(version.origin.path()).join(&file.path))
        });
        places
            .both()
            .is_some_and(|places| is_enforced_by_buf(places, &file.namespace))
    }

    /// Determines whether a finding is suppressed: by accept files in `.protoward/`, by an allow
    /// entry, or because only tests use the declaration.
    pub fn status<'g>(
        &mut self,
        group: &ViolationGroup<'g>,
        suppression_key: &SuppressionKey,
    ) -> SuppressionStatus<'g> {
        let main = group.main();
        let mut suppression = SuppressionStatus {
            status: Status::Open,
            unaccepted: None,
        };
        if group.level() < Level::Warning {
            return suppression;
        }
        if main.violation.is_undecided {
            suppression.status = Status::Undecided;
        }
        if group.blocks_deployment() {
            return suppression;
        }

        // All violations must be accepted, possibly by a different accept file for each existing
        // version. The finding shows the reason given for the newest version.
        if let Some(accept_file) = self.accept_file_for(main, group) {
            let mut violations = group.errors_and_warnings();
            suppression.unaccepted =
                violations.find(|leveled| self.accept_file_for(*leveled, group).is_none());
            if suppression.unaccepted.is_none() {
                return SuppressionStatus::accepted(&accept_file.reason, Some(&accept_file.file));
            }
        }

        // The settings cannot allow changes to themselves.
        if *main.violation.rule == settings_changed::RULE {
            return suppression;
        }
        if let Some(allow_entry) = self.allow_entry_for(group, suppression_key) {
            return SuppressionStatus::accepted(&allow_entry.reason, None);
        }
        if self.affects_only_tests(group) {
            return SuppressionStatus::accepted(ONLY_FOR_TESTS, None);
        }
        suppression
    }

    /// Returns the accept file that covers one violation in `group`, or one of several that do so together.
    fn accept_file_for(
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
            rules.contains(&accepted.rule)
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
        let origins = [self.new_file(leveled), self.old_file(leveled)];
        let relative = |origin| path_from_directory(directory, origin);
        let paths = origins.iter().flatten().filter_map(relative).collect_vec();
        ViolationFiles {
            accept_file,
            directory,
            in_baselines: paths
                .iter()
                .filter(|path| is_in_baseline(path))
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
        let is_refreshed_copy =
            |path: &String| file_name(path) == file_name(file) && !is_in_baseline(file);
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

    /// Returns the first allow entry that matches `group`.
    fn allow_entry_for(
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
            .filter(|_| self.new_file(main).is_none());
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

impl SuppressionStatus<'_> {
    fn accepted(reason: &str, file: Option<&Path>) -> Self {
        let acceptance = Acceptance {
            reason: reason.to_owned(),
            file: file.map(Path::to_owned),
        };
        Self {
            status: Status::Accepted(acceptance),
            unaccepted: None,
        }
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

/// Other names of copies, such as `export`, can be those of live services.
fn is_in_baseline(path: &str) -> bool {
    path.split('/')
        .any(|name| matches!(name, "released" | "baseline"))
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

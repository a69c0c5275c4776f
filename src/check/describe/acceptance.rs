//! Suppresses findings: by accepted breaks, by `[[allow]]` entries, and in test directories.

use std::path::Path;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::super::merge::{ClaimGroup, JudgedClaim};
use crate::check::subject::Subject;
use crate::lang::AnyClaim;
use crate::model::rules::settings_changed;
use crate::model::{
    Acceptance, AcceptedBreak, Decision, ElementKind, Exception, Footprint, Level, Location,
    Origin, PathPatterns, SourceFile, Status,
};
use crate::source::{Input, Source};
use crate::vfs::{path_from_directory, repository_top};
use crate::wording;

/// Why changes in some directories do not count.
const ONLY_FOR_TESTS: &str = "only files in test or third-party directories use it";

/// Returns the files of accepted breaks that apply to an existing version, or to the baseline.
pub type DecisionLookup<'a> = Box<dyn Fn(Option<usize>) -> &'a [Arc<Decision>] + 'a>;

/// Finds the suppressions that apply to findings.
pub struct Acceptor<'a> {
    subject: &'a Subject,
    /// Empty for run-level findings.
    versions: &'a [Input],
    decisions: DecisionLookup<'a>,
    /// The compiled paths of each `[[allow]]` entry.
    allowed_paths: Vec<PathPatterns>,
    /// For each existing version that was asked about, the accepted breaks by their elements.
    breaks: HashMap<Option<usize>, BreaksByElement<'a>>,
}

type BreaksByElement<'a> = HashMap<&'a str, Vec<(&'a Decision, &'a AcceptedBreak)>>;

/// The result of applying all suppressions to a finding.
pub struct Ruling<'g> {
    pub status: Status,
    /// If a decision accepts the main claim but not all others, the first of those.
    pub unaccepted: Option<JudgedClaim<'g>>,
}

impl<'a> Acceptor<'a> {
    pub fn new(subject: &'a Subject, versions: &'a [Input], decisions: DecisionLookup<'a>) -> Self {
        // Settings files reject invalid patterns. One from a program suppresses nothing.
        let allowed_paths = subject
            .exceptions
            .iter()
            .map(|exception| PathPatterns::new(&exception.paths).unwrap_or_default())
            .collect();
        Self {
            subject,
            versions,
            decisions,
            allowed_paths,
            breaks: HashMap::default(),
        }
    }

    /// Returns the key that an accepted break must match.
    pub fn footprint(&self, group: &ClaimGroup<'_>) -> Footprint {
        if group.level() < Level::Warning {
            return Footprint::default();
        }
        let claims = || std::iter::once(group.main()).chain(group.errors_and_warnings());

        let changes = claims()
            .flat_map(|judged| &judged.claim.changes)
            .unique_by(|change| (&change.property, &change.values.new));
        // Copies of a declaration that have the same change are one finding.
        let files =
            claims().filter_map(|judged| self.new_file(judged).or_else(|| self.old_file(judged)));
        Footprint {
            changes: changes.cloned().collect(),
            files: files.unique().collect(),
        }
    }

    fn old_file(&self, judged: JudgedClaim<'_>) -> Option<Origin> {
        let location = judged.claim.site.old_location()?;
        self.source_file(judged.pair.existing?, location)
    }

    fn new_file(&self, judged: JudgedClaim<'_>) -> Option<Origin> {
        let location = judged.claim.site.new_location()?;
        self.source_file(judged.pair.proposed, location)
    }

    /// Returns the file of a location in a version, unless it is only a name in a descriptor.
    fn source_file(&self, index: usize, location: Location) -> Option<Origin> {
        self.versions
            .get(index)
            .is_none_or(Input::has_source_files)
            .then_some(location.file)
    }

    /// Whether only files in test and vendor directories declare and use the element.
    fn affects_only_tests(&self, group: &ClaimGroup<'_>) -> bool {
        // If there are no other schemas, the user wants the tests checked.
        if self
            .versions
            .get(group.main().pair.proposed)
            .is_none_or(Input::has_only_tests)
        {
            return false;
        }
        group.errors_and_warnings().all(|judged| {
            let files = judged.claim.site.affected_files();
            !files.is_empty() && files.iter().all(SourceFile::is_test_or_third_party)
        })
    }

    /// Decides whether the finding for a group is accepted: by decisions in `.protoward/`, by an
    /// exception in the settings, or because only tests use the declaration.
    pub fn status<'g>(&mut self, group: &ClaimGroup<'g>, footprint: &Footprint) -> Ruling<'g> {
        let main = group.main();
        let mut ruling = Ruling {
            status: Status::Open,
            unaccepted: None,
        };
        if group.level() < Level::Warning {
            return ruling;
        }
        if main.claim.is_undecided {
            ruling.status = Status::Undecided;
        }

        // All claims must be accepted, and each existing version may need a decision of its own.
        // The finding shows the reason of the decision about the newest version.
        if let Some(decision) = self.decision_for(main, group) {
            let mut claims = group.errors_and_warnings();
            ruling.unaccepted = claims.find(|judged| self.decision_for(*judged, group).is_none());
            if ruling.unaccepted.is_none() {
                return Ruling::accepted(&decision.reason, Some(&decision.file));
            }
        }

        // The settings cannot accept their own edit.
        if *main.claim.rule == settings_changed::RULE {
            return ruling;
        }
        if let Some(exception) = self.exception_for(group, footprint) {
            return Ruling::accepted(&exception.reason, None);
        }
        if self.affects_only_tests(group) {
            return Ruling::accepted(ONLY_FOR_TESTS, None);
        }
        ruling
    }

    /// Returns the decision that accepts one of the claims of a group.
    fn decision_for(
        &mut self,
        judged: JudgedClaim<'_>,
        group: &ClaimGroup<'_>,
    ) -> Option<&'a Decision> {
        // Whoever denies this rule by name does not trust the branch.
        let rule = judged.claim.rule;
        if *rule == settings_changed::RULE
            && self.subject.levels.iter().any(|(named, _)| *named == rule)
        {
            return None;
        }

        for (decision, accepted) in self.breaks_about(judged, group) {
            let mut rules = group.claims().map(|other| other.claim.rule);
            let mut changes = judged.claim.changes.iter();
            if rules.contains(&accepted.rule)
                && changes.all(|change| accepted.changes.iter().any(|known| known.covers(change)))
                && self.is_same_copy(judged, decision, accepted)
            {
                return Some(decision);
            }
        }
        None
    }

    /// Returns the accepted breaks that apply to the existing version of a claim, and name its
    /// element. Its old name counts, too, because it may be renamed before the next release.
    fn breaks_about(
        &mut self,
        judged: JudgedClaim<'_>,
        group: &ClaimGroup<'_>,
    ) -> Vec<(&'a Decision, &'a AcceptedBreak)> {
        let existing = judged.pair.existing;
        let decisions = (self.decisions)(existing);
        if decisions.is_empty() {
            return Vec::new();
        }
        let breaks = self
            .breaks
            .entry(existing)
            .or_insert_with(|| by_element(decisions));

        let new_name = group.main().claim.element.as_str();
        let old_name = judged.claim.site.element().old_name;
        let names = std::iter::once(new_name).chain(old_name.as_deref()).dedup();
        let known = names.filter_map(|name| breaks.get(name));
        known.flatten().copied().collect()
    }

    /// Whether a claim is in the file that an accepted break names.
    ///
    /// The old file counts, too, because the declaration may be moved before the next release.
    fn is_same_copy(
        &self,
        judged: JudgedClaim<'_>,
        decision: &Decision,
        accepted: &AcceptedBreak,
    ) -> bool {
        let Some(file) = &accepted.file else {
            return true;
        };
        let folder = decision.file.parent().unwrap_or(Path::new(""));
        let directory = Decision::directory_around(folder);

        let origins = self
            .new_file(judged)
            .into_iter()
            .chain(self.old_file(judged));
        let paths: Vec<String> = origins
            .filter_map(|origin| path_from_directory(directory, &origin))
            .collect();
        paths.is_empty() || paths.contains(file)
    }

    /// Returns the first exception whose conditions a group meets.
    fn exception_for(
        &self,
        group: &ClaimGroup<'_>,
        footprint: &Footprint,
    ) -> Option<&'a Exception> {
        let main = group.main().claim;

        let mut exceptions = self.subject.exceptions.iter().zip(&self.allowed_paths);
        let (exception, _) = exceptions.find(|(exception, paths)| {
            exception.rule.is_none_or(|rule| rule == main.rule)
                && meets(&exception.elements, |pattern| {
                    wording::matches(pattern, &main.element)
                })
                && has_kind(main, &exception.kinds)
                && has_only_properties(group, &exception.properties)
                && (exception.paths.is_empty() || self.has_only_paths(group, footprint, paths))
        })?;
        Some(exception)
    }

    /// Whether a group has files, and a pattern matches each of them.
    fn has_only_paths(
        &self,
        group: &ClaimGroup<'_>,
        footprint: &Footprint,
        patterns: &PathPatterns,
    ) -> bool {
        // A declaration in a descriptor has no source, but its position names a file.
        let mut files = footprint.files.clone();
        if files.is_empty() {
            let location = group.location();
            files.extend(location.map(|location| location.file));
        }

        for file in &files {
            if !self
                .paths_of(file)
                .iter()
                .any(|path| patterns.matches(path))
            {
                return false;
            }
        }
        !files.is_empty()
    }

    /// Returns the paths by which the settings can name a file: from their own directory, or else
    /// from the top of its repository, and from each directory that is compared with another one.
    fn paths_of(&self, file: &Origin) -> Vec<String> {
        let inputs = &self.subject.inputs;
        let from_top = || path_from_directory(&repository_top(Path::new("."))?, file);

        let mut paths = Vec::from_iter(path_from_directory(&inputs.base, file).or_else(from_top));
        if Source::are_bare_revisions(&inputs.against) {
            return paths;
        }
        for directory in inputs.proposed.iter().filter_map(Source::path) {
            paths.extend(path_from_directory(directory, file));
        }
        paths
    }
}

impl Ruling<'_> {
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

fn by_element(decisions: &[Arc<Decision>]) -> BreaksByElement<'_> {
    let mut breaks = BreaksByElement::default();
    for decision in decisions {
        for accepted in &decision.breaks {
            let known = breaks.entry(&accepted.element).or_default();
            known.push((decision, accepted));
        }
    }
    breaks
}

/// Whether there are no kinds, or the element of a violation has one of them.
fn has_kind(claim: &AnyClaim, kinds: &[ElementKind]) -> bool {
    kinds.is_empty()
        || claim
            .site
            .element()
            .kind
            .is_some_and(|kind| kinds.contains(&kind))
}

/// Whether a group has changes, and each of them is of a property that a pattern matches.
fn has_only_properties(group: &ClaimGroup<'_>, patterns: &[String]) -> bool {
    if patterns.is_empty() {
        return true;
    }
    let mut changes = group
        .claims()
        .flat_map(|judged| &judged.claim.changes)
        .peekable();
    changes.peek().is_some()
        && changes.all(|change| {
            let property = change.property.to_string();
            meets(patterns, |pattern| wording::matches(pattern, &property))
        })
}

/// Whether a list of patterns is no condition, or one of them matches.
fn meets(patterns: &[String], matches: impl Fn(&String) -> bool) -> bool {
    patterns.is_empty() || patterns.iter().any(matches)
}

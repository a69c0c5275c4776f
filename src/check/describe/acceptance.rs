//! Whether a group of claims counts, or is accepted.

use std::path::Path;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::super::merge::{ClaimGroup, JudgedClaim};
use super::super::pair::AnySite;
use super::super::timeline::Timeline;
use super::{locate, protobuf};
use crate::model::{
    Acceptance, AcceptedBreak, Decision, ElementKind, Exception, Footprint, Level, Location,
    Origin, Status,
};
use crate::protobuf::Usage;
use crate::source::rules::settings_changed;
use crate::source::{Source, path_from_directory, repository_top};
use crate::wording;

/// Why changes in some directories do not count.
const ONLY_FOR_TESTS: &str = "only files in test or third-party directories use it";

/// Finds the decisions and exceptions that accept the findings of a timeline.
pub struct Acceptor<'a> {
    timeline: &'a Timeline<'a>,
    /// For each existing version that was asked about, the accepted breaks by their elements.
    breaks: HashMap<Option<usize>, BreaksByElement<'a>>,
}

type BreaksByElement<'a> = HashMap<&'a str, Vec<(&'a Decision, &'a AcceptedBreak)>>;

/// What the team has said about a group of claims.
pub struct Ruling<'g> {
    pub status: Status,
    /// If a decision accepts the main claim but not all others, the first of those.
    pub unaccepted: Option<JudgedClaim<'g>>,
}

impl<'a> Acceptor<'a> {
    pub fn new(timeline: &'a Timeline<'a>) -> Self {
        Self {
            timeline,
            breaks: HashMap::default(),
        }
    }

    /// Returns what it takes to accept exactly the claims of a group.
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
        let location = locate::in_existing(self.timeline, judged)?;
        self.source_file(judged.pair.existing?, location)
    }

    fn new_file(&self, judged: JudgedClaim<'_>) -> Option<Origin> {
        let location = locate::in_proposed(self.timeline, judged)?;
        self.source_file(judged.pair.proposed, location)
    }

    /// Returns the file of a position in a version, unless it is only a name in a descriptor.
    fn source_file(&self, index: usize, location: Location) -> Option<Origin> {
        let input = &self.timeline.history.versions[index];
        let is_descriptor = match input.files() {
            Some(files) => !files.has_sources() && !files.pool().files.is_empty(),
            None => input.stored().is_some(),
        };
        if is_descriptor {
            return None;
        }
        Some(location.file)
    }

    /// Decides whether the finding for a group is accepted: by decisions in `.protoward/`, by an
    /// exception in the settings, or because only tests use the declaration.
    pub fn rule_on<'g>(
        &mut self,
        group: &ClaimGroup<'g>,
        footprint: &Footprint,
        usage: Option<&Usage>,
    ) -> Ruling<'g> {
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
        if usage.is_some_and(|usage| usage.is_only_for_tests) {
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
        if *rule == settings_changed::RULE && self.timeline.subject.level_of(rule).is_some() {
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
        let decisions = self
            .timeline
            .decisions
            .since(self.timeline.history, existing);
        if decisions.is_empty() {
            return Vec::new();
        }
        let breaks = self
            .breaks
            .entry(existing)
            .or_insert_with(|| by_element(decisions));

        let new_name = group.main().claim.element.as_str();
        let old_name = protobuf::old_name(self.timeline, judged);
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

        let mut exceptions = self.timeline.subject.exceptions.iter();
        exceptions.find(|exception| {
            exception.rule.is_none_or(|rule| rule == main.rule)
                && meets(&exception.elements, |pattern| {
                    wording::matches(pattern, &main.element)
                })
                && has_kind(&main.site, &exception.kinds)
                && has_only_properties(group, &exception.properties)
                && self.has_only_paths(group, footprint, &exception.paths)
        })
    }

    /// Whether there are no patterns, or a group has files, and a pattern matches each of them.
    fn has_only_paths(
        &self,
        group: &ClaimGroup<'_>,
        footprint: &Footprint,
        patterns: &[String],
    ) -> bool {
        if patterns.is_empty() {
            return true;
        }

        // A declaration in a descriptor has no source, but its position names a file.
        let mut files = footprint.files.clone();
        if files.is_empty() {
            let location = locate::group_in_proposed(self.timeline, group);
            files.extend(location.map(|location| location.file));
        }

        for file in &files {
            let paths = self.paths_of(file);
            let mut pairs = patterns.iter().cartesian_product(&paths);
            if !pairs.any(|(pattern, path)| wording::matches_path(pattern, path)) {
                return false;
            }
        }
        !files.is_empty()
    }

    /// Returns the paths by which the settings can name a file: from their own directory, or else
    /// from the top of its repository, and from each directory that is compared with another one.
    fn paths_of(&self, file: &Origin) -> Vec<String> {
        let inputs = &self.timeline.subject.inputs;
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

/// Whether a list of kinds is no condition, or has that of the declaration at a site.
fn has_kind(site: &AnySite, kinds: &[ElementKind]) -> bool {
    match site {
        _ if kinds.is_empty() => true,
        AnySite::Protobuf(site) => site.kind.is_some_and(|kind| kinds.contains(&kind)),
        AnySite::Avro(_) | AnySite::Stated(_) => false,
    }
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

//! Whether a group of claims counts, or is accepted.

use std::cell::OnceCell;
use std::path::Path;

use foldhash::HashMap;
use itertools::Itertools;

use super::super::merge::{ClaimGroup, JudgedClaim};
use super::super::pair::AnySite;
use super::super::timeline::Timeline;
use super::locate;
use crate::model::{
    Acceptance, AcceptedBreak, Decision, ElementKind, Exception, Footprint, Level, Location,
    OldNew, Origin, Rule, Status,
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

    /// Returns what it takes to accept exactly the claims of a group, which is at `location`.
    pub fn footprint(&self, group: &ClaimGroup<'_>, location: Option<&Location>) -> Footprint {
        if group.level() < Level::Warning {
            return Footprint::default();
        }

        let main = group.main();
        let claims = std::iter::once(main).chain(group.errors_and_warnings());
        let changes = claims
            .flat_map(|judged| &judged.claim.changes)
            .unique_by(|change| (&change.property, &change.values.new));

        let old_location = locate::in_existing(self.timeline, main);
        let files = OldNew {
            old: self.source_file(main.pair.existing, old_location.as_ref()),
            new: self.source_file(Some(main.pair.proposed), location),
        };
        Footprint {
            changes: changes.cloned().collect(),
            files,
        }
    }

    /// Returns the file of a position in a version, unless it is only a name in a descriptor.
    fn source_file(&self, index: Option<usize>, location: Option<&Location>) -> Option<Origin> {
        let input = &self.timeline.history.versions[index?];
        let is_descriptor = match input.files() {
            Some(files) => !files.has_sources() && !files.pool().files.is_empty(),
            None => input.stored().is_some(),
        };
        if is_descriptor {
            return None;
        }
        Some(location?.file.clone())
    }

    /// Decides whether the finding for a group counts.
    pub fn rule_on<'g>(
        &mut self,
        group: &ClaimGroup<'g>,
        footprint: &Footprint,
        location: Option<&Location>,
        usage: Option<&Usage>,
    ) -> Ruling<'g> {
        let main = group.main();
        let mut ruling = Ruling {
            status: Status::Open,
            unaccepted: None,
        };
        if group.level() < Level::Warning || !can_be_accepted(main.claim.rule) {
            return ruling;
        }
        if main.claim.is_undecided {
            ruling.status = Status::Undecided;
        }

        // Each version may need a decision of its own. The reason is that for the newest one.
        if let Some(decision) = self.decision_for(main, group, footprint) {
            let mut claims = group.errors_and_warnings();
            ruling.unaccepted =
                claims.find(|judged| self.decision_for(*judged, group, footprint).is_none());
            if ruling.unaccepted.is_none() {
                return Ruling::accepted(&decision.reason, Some(&decision.file));
            }
        }
        if let Some(exception) = self.exception_for(group, footprint, location) {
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
        footprint: &Footprint,
    ) -> Option<&'a Decision> {
        let existing = judged.pair.existing;
        let history = self.timeline.history;
        let breaks = self.breaks.entry(existing).or_insert_with(|| {
            let mut by_element = BreaksByElement::default();
            for decision in history.decisions.since(existing) {
                for accepted in &decision.breaks {
                    let known = by_element.entry(&accepted.element).or_default();
                    known.push((decision, accepted));
                }
            }
            by_element
        });

        for (decision, accepted) in breaks.get(&*group.main().claim.element)? {
            let has_rule = group
                .claims()
                .any(|other| other.claim.rule == accepted.rule);
            let mut changes = judged.claim.changes.iter();
            let has_changes =
                changes.all(|change| accepted.changes.iter().any(|known| known.covers(change)));
            if has_rule && has_changes && is_same_copy(decision, accepted, footprint) {
                return Some(decision);
            }
        }
        None
    }

    /// Returns the first exception whose conditions a group meets.
    fn exception_for(
        &self,
        group: &ClaimGroup<'_>,
        footprint: &Footprint,
        location: Option<&Location>,
    ) -> Option<&'a Exception> {
        let main = group.main().claim;
        let file = location.map(|location| &location.file);
        let paths = OnceCell::new();

        self.timeline.subject.exceptions.iter().find(|exception| {
            let has_path = |pattern: &String| {
                let file = file.or(footprint.files.old.as_ref());
                let paths = paths.get_or_init(|| self.paths_of(file));
                paths
                    .iter()
                    .any(|path| wording::matches_path(pattern, path))
            };
            exception.rule.is_none_or(|rule| rule == main.rule)
                && meets(&exception.elements, |pattern| {
                    wording::matches(pattern, &main.element)
                })
                && has_kind(&main.site, &exception.kinds)
                && has_only_properties(group, &exception.properties)
                && meets(&exception.paths, has_path)
        })
    }

    /// Returns the paths by which the settings can name a file: from their own directory, or else
    /// from the top of its repository, and from each checked directory.
    fn paths_of(&self, file: Option<&Origin>) -> Vec<String> {
        let Some(file) = file else {
            return Vec::new();
        };
        let inputs = &self.timeline.subject.inputs;
        let from_top = || path_from_directory(&repository_top(Path::new("."))?, file);

        let mut paths = Vec::from_iter(path_from_directory(&inputs.base, file).or_else(from_top));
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

/// Whether the findings of a rule can be accepted. An edit of the settings must always be seen.
pub fn can_be_accepted(rule: &Rule) -> bool {
    *rule != settings_changed::RULE
}

/// Whether a finding is in the file that an accepted break names.
///
/// The old file counts, too, because the declaration may be moved before the next release.
fn is_same_copy(decision: &Decision, accepted: &AcceptedBreak, footprint: &Footprint) -> bool {
    let Some(file) = &accepted.file else {
        return true;
    };
    let directory = Decision::directory_around(decision.file.parent().unwrap_or(Path::new("")));
    let OldNew { old, new } = &footprint.files;

    let origins = old.iter().chain(new);
    let paths: Vec<String> = origins
        .filter_map(|origin| path_from_directory(directory, origin))
        .collect();
    paths.is_empty() || paths.contains(file)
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

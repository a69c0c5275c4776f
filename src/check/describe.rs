//! Turns merged changes into findings: decides whether each is accepted, finds its lines, and puts it into words.

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::sync::Arc;

use itertools::Itertools;

use super::accept::{self, AcceptedBreak};
use super::advice::Advice;
use super::merge::{MergedChange, Seen};
use super::pair::{AnyClaim, AnySite, Pair};
use super::timeline::{Mode, Timeline};
use crate::model::{
    Description, Evidence, Finding, Fix, Level, Levels, Location, Occurrence, OldNew, Status,
};
use crate::parallel;
use crate::protobuf::schema::Pool;
use crate::protobuf::{self, FixEffect, Fixer, FreeNumbers, Usage, Users};
use crate::source::Input;

/// Why changes in some directories do not count.
const ONLY_FOR_TESTS: &str = "only files in test or third-party directories use it";

/// Describes the changes in a timeline.
pub struct Describer<'a> {
    /// The timeline.
    pub timeline: &'a Timeline<'a>,
    numbers: FreeNumbers<'a>,
    fixer: Fixer,
}

impl<'a> Describer<'a> {
    /// Starts with a timeline.
    pub fn new(timeline: &'a Timeline<'a>) -> Self {
        let history = timeline.history;
        let remembered = history
            .memory
            .iter()
            .flatten()
            .map(|it| Arc::clone(&it.pool));
        let numbers = FreeNumbers::new(|| {
            history
                .versions
                .iter()
                .flat_map(Input::pools)
                .chain(remembered)
                .collect()
        });
        Self {
            timeline,
            numbers,
            fixer: Fixer::default(),
        }
    }

    /// The findings of one proposed version. For files, they are sorted by position within each level.
    pub fn findings(
        &mut self,
        proposed: usize,
        pairs: &[Pair],
        changes: &[MergedChange<'_>],
    ) -> Vec<Finding> {
        let (timeline, files) = (self.timeline, self.timeline.files(proposed));
        // The first position in a file takes the longest to find.
        let locate = |in_proposed| {
            changes
                .first()
                .and_then(|it| locate(timeline, it.main(), in_proposed))
        };
        let is_large = files.is_some_and(|files| files.pool().messages.len() > 1_000);
        parallel::join_if(is_large, || locate(false), || locate(true));
        let (mut users, advice) = (None, LazyCell::new(|| Advice::new(timeline, pairs)));
        let mut findings = Vec::with_capacity(changes.len());
        for change in changes {
            let Seen { pair, found, .. } = change.main();
            // Who uses an addition does not matter, and those files may not have been read.
            let usage = match (&found.site, files, self.pools(pair)) {
                _ if found.levels == Levels::Info => None,
                (AnySite::Protobuf(cause), Some(files), Some(pools)) => users
                    .get_or_insert_with(|| Users::new(files))
                    .usage(cause.at, &pools.old),
                _ => None,
            };
            let is_in_request = usage.as_ref().is_some_and(|it| it.is_in_request);
            let advice = (change.level == Level::Error)
                .then(|| advice.of(change, is_in_request))
                .flatten();
            findings.push(self.finding(change, usage, advice));
        }
        if files.is_some() {
            findings.sort_by(|one, other| position(one).cmp(&position(other)));
        }
        findings
    }

    fn finding(
        &mut self,
        change: &MergedChange<'_>,
        usage: Option<Usage>,
        advice: Option<String>,
    ) -> Finding {
        let main = change.main();
        let AnyClaim {
            rule,
            element,
            is_undecided,
            ..
        } = main.found;
        let entries: Vec<_> = self
            .timeline
            .subject
            .accepted
            .iter()
            .filter(|it| it.is_about(rule, element))
            .collect();
        let unaccepted = unaccepted(change, &entries);
        let description = self.description(unaccepted.unwrap_or(main));
        let help = self.help(change, description.help)
            + &advice.map_or(String::new(), |it| format!("; or {it}"));
        let with_examples = description.consequence.is_none() && unaccepted.is_none();
        let mut all = [main].into_iter().chain(change.seen.iter().copied());
        let occurrences: Vec<_> = change
            .seen
            .iter()
            .map(|seen| self.occurrence(*seen, with_examples))
            .collect();
        let details = change.details();
        let in_tests = usage
            .as_ref()
            .filter(|it| it.is_only_for_tests)
            .map(|_| ONLY_FOR_TESTS);
        let status = match accept::reason(&entries, &occurrences, &details).or(in_tests) {
            Some(reason) if change.level >= Level::Warning => Status::Accepted(reason.to_owned()),
            _ if *is_undecided => Status::Undecided,
            _ => Status::Open,
        };
        let fix = self
            .fix(change)
            .filter(|it| status == Status::Open || !it.is_complete)
            .map(Box::new);
        // Requests are only affected in the directions of the strategy.
        let is_asked = |it: &Seen<'_>| {
            it.found
                .direction
                .is_none_or(|own| it.pair.directions().contains(&own))
        };
        let with_requests = change.seen.iter().any(is_asked);
        let (used_by, methods) = usage
            .map(|it| {
                (
                    it.used_by,
                    if with_requests {
                        it.methods
                    } else {
                        it.responses
                    },
                )
            })
            .unzip();
        Finding {
            rule,
            level: change.level,
            status,
            element: element.clone(),
            details,
            changes: [main]
                .into_iter()
                .chain(change.all(Level::Info))
                .filter(|it| it.pair.existing == main.pair.existing)
                .flat_map(|it| &it.found.changes)
                .unique()
                .cloned()
                .collect(),
            fix,
            component: main.pair.component,
            location: all.find_map(|seen| locate(self.timeline, seen, true)),
            used_by,
            methods,
            occurrences,
            description: Description {
                help,
                ..description
            },
        }
    }

    /// The fix of any rule that describes the change. The versions in an audit are not meant to be edited.
    fn fix(&mut self, change: &MergedChange<'_>) -> Option<Fix> {
        let (seen, cause) = change
            .all(Level::Info)
            .find_map(|seen| match &seen.found.site {
                AnySite::Protobuf(cause)
                    if !cause.fix.is_empty() && self.timeline.mode == Mode::Check =>
                {
                    Some((seen, cause))
                }
                _ => None,
            })?;
        let files = self.timeline.history.versions[seen.pair.proposed].files()?;
        let effect = if seen.found.rule == change.main().found.rule {
            FixEffect::RemovesFinding
        } else {
            FixEffect::LeavesFinding
        };
        self.fixer.add(files, cause.at.new?, &cause.fix, effect)
    }

    fn description(&mut self, Seen { pair, found, .. }: Seen<'_>) -> Description {
        match &found.site {
            AnySite::Protobuf(cause) => {
                self.pools(pair).map_or_else(Description::default, |pools| {
                    let change = protobuf::Change {
                        pools: pools.as_ref().map(|pool| &**pool),
                        at: cause.at,
                    };
                    let existing = pair.existing.map(|at| &**self.timeline.version(at));
                    let places = Occurrence::places_of(
                        existing,
                        self.timeline.later_version(pair.proposed).as_deref(),
                    );
                    (cause.describe)(
                        &change,
                        &mut protobuf::Context {
                            places,
                            numbers: &mut self.numbers,
                        },
                    )
                })
            }
            AnySite::Avro(problem) => problem.describe(),
            AnySite::Stated(change) => change.description.clone(),
        }
    }

    /// A rule says how to correct the proposed version. That does not help if only earlier versions are at fault.
    fn help(&self, change: &MergedChange<'_>, of_rule: String) -> String {
        let is_in_existing = change.seen.iter().all(|it| it.found.blames_existing);
        let is_recent = change
            .seen
            .iter()
            .any(|it| it.pair.existing.is_none() || it.pair.is_latest());
        match (
            is_in_existing,
            is_recent || matches!(change.main().found.site, AnySite::Stated(_)),
        ) {
            (false, true) => of_rule,
            (true, true) => {
                "an existing version cannot be corrected: accept this, or use a new topic".into()
            }
            (true, false) => {
                "only older versions are affected: use a strategy without `_TRANSITIVE`".into()
            }
            (false, false) => {
                let latest = self
                    .timeline
                    .version(change.main().pair.proposed - 1)
                    .name();
                format!(
                    "{of_rule}; but if {latest} already has this change, accept it instead of undoing it"
                )
            }
        }
    }

    fn occurrence(&self, seen: Seen<'_>, with_example: bool) -> Occurrence {
        let (Seen { pair, found, worst }, timeline) = (seen, self.timeline);
        let evidence = if let AnySite::Protobuf(cause) = &worst.site {
            cause.evidence.clone()
        } else {
            None
        };
        Occurrence {
            existing: pair.existing.map(|at| Arc::clone(timeline.version(at))),
            age: pair.existing.map_or(0, |at| pair.proposed - at - 1),
            proposed: timeline.later_version(pair.proposed),
            direction: found.direction,
            location: locate(timeline, seen, false),
            changes: found.changes.clone(),
            impact: worst.impact,
            evidence: evidence
                .filter(|_| with_example)
                .map(|it| Box::new(it) as Box<dyn Evidence>),
            fingerprint: pair.fingerprint(timeline),
            facts: found.rejection.as_deref().cloned().unwrap_or_default(),
            broker_line: pair.broker_line(timeline, found),
        }
    }

    fn pools(&self, pair: &Pair) -> Option<OldNew<Arc<Pool>>> {
        pair.places()?
            .map(|at| self.timeline.pool(at, pair.component))
            .both()
    }
}

/// If entries accept the details of the main difference, one whose details they lack. That is what the user needs to see.
fn unaccepted<'a>(change: &MergedChange<'a>, entries: &[&AcceptedBreak]) -> Option<Seen<'a>> {
    let is_accepted = |seen: &Seen<'_>| entries.iter().any(|it| it.has_details(&seen.details()));
    change
        .all(Level::Warning)
        .find(|it| !is_accepted(it))
        .filter(|_| is_accepted(&change.main()))
}

/// The position of a difference in the proposed or in the existing version.
fn locate(timeline: &Timeline<'_>, seen: Seen<'_>, in_proposed: bool) -> Option<Location> {
    let Seen { pair, found, .. } = seen;
    let at = if in_proposed {
        pair.proposed
    } else {
        pair.existing?
    };
    let stored = || timeline.stored(at, pair.component);
    match &found.site {
        AnySite::Protobuf(cause) => {
            let element = if in_proposed {
                cause.at.new
            } else {
                cause.at.old
            }?;
            timeline
                .files(at)
                .map_or_else(|| stored()?.locate(element), |files| files.locate(element))
        }
        AnySite::Avro(it) => timeline.avro(at, pair.component)?.locate(if in_proposed {
            it.offsets.new
        } else {
            it.offsets.old
        }?),
        AnySite::Stated(change) => change.location.clone().filter(|_| in_proposed),
    }
}

fn position(finding: &Finding) -> impl Ord {
    (Reverse(finding.level), &finding.location, &finding.element)
}

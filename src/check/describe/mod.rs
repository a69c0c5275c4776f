//! Turns groups of claims into findings: finds their lines, puts them into words, and decides
//! whether they are accepted.
//!
//! This is the slow part of a finding, so it is only done for those that are reported.

mod advice;
mod protobuf;
mod locate;
mod acceptance;

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::sync::Arc;

use acceptance::{Acceptor, Ruling};
use advice::Advice;
use protobuf::{ProtobufDescriber, UsageFinder};

use super::merge::{ClaimGroup, JudgedClaim, ShownClaim};
use super::pair::{AnySite, Pair};
use super::timeline::{Mode, Timeline};
use crate::model::{Description, Finding, Fix, InputError, Level, Occurrence, Status, UsedBy};
use crate::protobuf::{FixEffect, Usage};

/// Makes the findings of a timeline.
pub struct Describer<'a> {
    timeline: &'a Timeline<'a>,
    protobuf: ProtobufDescriber<'a>,
    acceptor: Acceptor<'a>,
}

/// Whether the occurrences of a finding come with example values.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Examples {
    Shown,
    Withheld,
}

impl<'a> Describer<'a> {
    /// Makes a describer. Use one for the whole timeline, so that it suggests no number twice.
    pub fn new(timeline: &'a Timeline<'a>) -> Self {
        Self {
            timeline,
            protobuf: ProtobufDescriber::new(timeline),
            acceptor: Acceptor::new(timeline),
        }
    }

    /// Returns a finding for each group of claims about the version with the index `proposed`.
    ///
    /// If whole files are compared, the findings of each level are sorted by position. Otherwise
    /// they keep the broker's order.
    pub fn findings(
        &mut self,
        proposed: usize,
        pairs: &[Pair],
        groups: &[ClaimGroup<'_>],
    ) -> Vec<Finding> {
        let timeline = self.timeline;
        if let Some(first) = groups.first() {
            locate::warm_up(timeline, first.main());
        }

        let mut usages = UsageFinder::new(timeline, proposed);
        let advice = LazyCell::new(|| Advice::new(timeline, pairs));
        let mut findings = Vec::with_capacity(groups.len());
        for group in groups {
            let usage = usages.find(group.main());
            // Only an error is worth another way out than the rule's help.
            let alternative = match group.level() {
                Level::Error => advice.for_error(group, usage.as_ref()),
                _ => None,
            };
            findings.push(self.finding(group, usage.as_ref(), alternative));
        }

        if timeline.files(proposed).is_some() {
            findings.sort_by(|left, right| position(left).cmp(&position(right)));
        }
        findings
    }

    /// Returns the errors of git that kept findings from having a fix.
    pub fn into_errors(self) -> Vec<InputError> {
        self.protobuf.errors
    }

    /// Makes one finding. `alternative` is another way out than the one that the rule suggests.
    fn finding(
        &mut self,
        group: &ClaimGroup<'_>,
        usage: Option<&Usage>,
        alternative: Option<String>,
    ) -> Finding {
        let timeline = self.timeline;
        let main = group.main();
        let footprint = self.acceptor.footprint(group);
        let Ruling { status, unaccepted } = self.acceptor.rule_on(group, &footprint, usage);

        // If only a part of the finding is accepted, the user needs to see the rest.
        let location = unaccepted
            .and_then(|judged| locate::in_proposed(timeline, judged))
            .or_else(|| locate::group_in_proposed(timeline, group));
        let description = self.description(group, unaccepted.unwrap_or(main), alternative);

        // An example could contradict the words, if they are about another claim or already say
        // what happens.
        let examples = if unaccepted.is_none() && description.consequence.is_none() {
            Examples::Shown
        } else {
            Examples::Withheld
        };
        let mut occurrences = Vec::with_capacity(group.shown.len());
        for shown in &group.shown {
            occurrences.push(self.occurrence(*shown, examples));
        }
        let fix = self.fix(group, &status);

        Finding {
            rule: main.claim.rule,
            level: main.level,
            status,
            element: main.claim.element.clone(),
            package: locate::package(timeline, main),
            component: main.pair.component,
            description,
            changes: group.changes(),
            registry_reasons: group.registry_reasons(),
            footprint,
            fix: fix.map(Box::new),
            location,
            used_by: usage.map(|usage| usage.used_by.clone()),
            methods: usage.map(|usage| affected_methods(group, usage).clone()),
            occurrences,
        }
    }

    /// Puts the `shown` claim of a group into words, with a help that fits the whole group.
    fn description(
        &mut self,
        group: &ClaimGroup<'_>,
        shown: JudgedClaim<'_>,
        alternative: Option<String>,
    ) -> Description {
        let words = self.put_into_words(shown);
        let help = self.help(group, &words.help);
        let help = match alternative {
            Some(alternative) => format!("{help}; or {alternative}"),
            None => help,
        };
        Description { help, ..words }
    }

    fn put_into_words(&mut self, judged: JudgedClaim<'_>) -> Description {
        match &judged.claim.site {
            AnySite::Protobuf(site) => self.protobuf.describe(judged.pair, judged.claim, site),
            AnySite::Avro(site) => site.describe(judged.claim),
            AnySite::Stated(site) => site.description.clone(),
        }
    }

    /// Says what to do. A rule says how to correct the proposed version, which does not help if the
    /// fault is in the past, or if the branch is only behind.
    fn help(&mut self, group: &ClaimGroup<'_>, help_of_rule: &str) -> String {
        let affects_latest = group
            .shown_claims()
            .any(|judged| judged.pair.existing.is_none() || judged.pair.is_latest());

        // If both versions have the fault, it stays when the proposed one is corrected.
        let is_fault_of_existing = group.claims().any(|judged| judged.claim.blames_existing);
        if is_fault_of_existing {
            let help = if affects_latest {
                "an existing version cannot be corrected: accept this, or use a new topic"
            } else {
                "only older versions are affected: use a strategy without `_TRANSITIVE`"
            };
            return help.to_owned();
        }

        let main = group.main();
        let mut claims = group.claims();
        if let Some(existing) = main.pair.existing
            && claims.any(|judged| self.protobuf.may_be_from_other_branch(judged))
        {
            let other = self.timeline.version(existing).name();
            return format!(
                "if {other} added this after the branch left it, merge or rebase; otherwise, \
                 {help_of_rule}"
            );
        }

        // A claim that no comparison made already has a help that fits its version.
        let is_stated = matches!(main.claim.site, AnySite::Stated(_));
        if affects_latest || is_stated {
            return help_of_rule.to_owned();
        }

        // Only older versions are affected, so undoing the change may break the latest one.
        let latest = self.timeline.version(main.pair.proposed - 1).name();
        let mut claims = group.claims();
        let way_out = if claims.any(|judged| judged.claim.is_refused_by_server()) {
            "use a strategy without `_TRANSITIVE`"
        } else {
            "accept it"
        };
        format!(
            "{help_of_rule}; but if {latest} already has this change, {way_out} instead of undoing it"
        )
    }

    /// Says where and how a claim affects one existing version.
    fn occurrence(&self, shown: ShownClaim<'_>, examples: Examples) -> Occurrence {
        let timeline = self.timeline;
        let JudgedClaim { pair, claim, .. } = shown.judged;
        let evidence = match &shown.worst.site {
            AnySite::Protobuf(site) if examples == Examples::Shown => protobuf::evidence(site),
            _ => None,
        };

        Occurrence {
            existing: pair
                .existing
                .map(|index| Arc::clone(timeline.version(index))),
            age: pair.existing.map_or(0, |index| pair.proposed - index - 1),
            proposed: timeline.later_version(pair.proposed),
            direction: claim.direction,
            location: locate::in_existing(timeline, shown.judged),
            changes: claim.changes.clone(),
            impact: shown.worst.impact,
            evidence,
            fingerprint: pair.fingerprint(timeline),
            facts: claim
                .pulsar_rejection
                .as_deref()
                .cloned()
                .unwrap_or_default(),
            broker_line: pair.broker_line(timeline, claim),
        }
    }

    /// Returns the fix of the first claim that has one, even if that claim is hidden: a removed
    /// field should be reserved, whichever rule reports it.
    fn fix(&mut self, group: &ClaimGroup<'_>, status: &Status) -> Option<Fix> {
        // The versions in an audit are not meant to be edited.
        if self.timeline.mode == Mode::Audit {
            return None;
        }

        // What is accepted as it is needs no correction.
        let asks_to_reserve = protobuf::needed_reservations(group.main().claim).is_some();
        if asks_to_reserve && *status != Status::Open {
            return None;
        }

        group
            .claims()
            .filter(|judged| protobuf::needed_reservations(judged.claim).is_some())
            .find_map(|judged| self.protobuf.fix(judged, effect_of_fix(group, judged)))
    }
}

/// Returns what becomes of a finding once one of its claims is corrected. It is only gone if no
/// other error or warning takes its place: in `api`, a removed field fails even if it is reserved.
fn effect_of_fix(group: &ClaimGroup<'_>, corrected: JudgedClaim<'_>) -> FixEffect {
    let reserved = protobuf::needed_reservations(corrected.claim);
    let mut claims = group.errors_and_warnings().chain([group.main()]);
    if claims.all(|judged| protobuf::needed_reservations(judged.claim) == reserved) {
        FixEffect::RemovesFinding
    } else {
        FixEffect::LeavesFinding
    }
}

/// Returns the methods that a finding affects. Responses always are, but requests only in the
/// directions of the strategy.
fn affected_methods<'u>(group: &ClaimGroup<'_>, usage: &'u Usage) -> &'u UsedBy {
    let affects_requests = group
        .shown_claims()
        .any(|judged| judged.claim.is_asked_directly(judged.pair.directions()));
    if affects_requests {
        &usage.methods
    } else {
        &usage.responses
    }
}

/// Returns a key that sorts findings by their level, and then as they are in the files.
fn position(finding: &Finding) -> impl Ord {
    (Reverse(finding.level), &finding.location, &finding.element)
}

//! Builds findings from groups of violations: their locations, messages, fixes and status.
//!
//! This is the slow part of a finding, so it runs only for those that are reported.

mod advice;
mod acceptance;

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::sync::Arc;

pub use acceptance::Acceptor;
use acceptance::Ruling;
use advice::Advice;

use super::merge::{ClaimGroup, JudgedClaim, ShownClaim};
use super::timeline::Timeline;
use crate::lang::{Fixable, Mode, Pair, Usage};
use crate::model::{
    Description, Finding, Fix, FixEffect, Level, Levels, Occurrence, Status, UsedBy,
};
use crate::parallel;

/// With this many messages, it pays to parse both versions for locations in parallel.
const MANY_MESSAGES: usize = 1_000;

/// Builds the findings of one history.
pub struct Describer<'a> {
    timeline: &'a Timeline<'a>,

    acceptor: Acceptor<'a>,
}

/// Whether the occurrences of a finding come with example values.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Examples {
    Shown,
    Withheld,
}

impl<'a> Describer<'a> {
    pub fn new(timeline: &'a Timeline<'a>) -> Self {
        let history = timeline.history;
        let decisions = timeline.decisions;
        let lookup = Box::new(move |existing| decisions.since(history, existing));
        Self {
            timeline,
            acceptor: Acceptor::new(timeline.subject, &history.versions, lookup),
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
        let Some(first) = groups.first() else {
            return Vec::new();
        };
        let size = timeline.size(proposed);
        if size.is_some_and(|size| size.messages > MANY_MESSAGES) {
            // The first location in a file takes the longest, and fills a cache.
            let node = &first.main().claim.site;
            parallel::join(|| node.old_location(), || node.new_location());
        }

        let advice = LazyCell::new(|| Advice::new(timeline, pairs));
        let mut findings = Vec::with_capacity(groups.len());
        for group in groups {
            // The users of a harmless change do not matter, and may not have been parsed.
            let main = group.main().claim;
            let usage = if main.levels == Levels::Info {
                None
            } else {
                main.site.usage()
            };
            // Only an error is worth another way out than the rule's help.
            let alternative = match group.level() {
                Level::Error => advice.for_error(group, usage.as_ref()),
                _ => None,
            };
            findings.push(self.finding(group, usage.as_ref(), alternative));
        }

        if size.is_some() || timeline.history.versions[proposed].is_empty() {
            findings.sort_by(|left, right| position(left).cmp(&position(right)));
        }
        findings
    }

    /// Makes one finding. `alternative` is another way out than the one that the rule suggests.
    fn finding(
        &mut self,
        group: &ClaimGroup<'_>,
        usage: Option<&Usage>,
        alternative: Option<String>,
    ) -> Finding {
        let main = group.main();
        let footprint = self.acceptor.footprint(group);
        let Ruling { status, unaccepted } = self.acceptor.status(group, &footprint);

        // If only a part of the finding is accepted, the user needs to see the rest.
        let location = unaccepted
            .and_then(|judged| judged.claim.site.new_location())
            .or_else(|| group.location());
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
            package: main.claim.site.element().namespace,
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
        &self,
        group: &ClaimGroup<'_>,
        shown: JudgedClaim<'_>,
        alternative: Option<String>,
    ) -> Description {
        let words = shown.claim.site.describe(shown.claim);
        let help = self.help(group, &words.help);
        let help = match alternative {
            Some(alternative) => format!("{help}; or {alternative}"),
            None => help,
        };
        Description { help, ..words }
    }

    /// Says what to do. A rule says how to correct the proposed version, which does not help if the
    /// fault is in the past, or if the branch is only behind.
    fn help(&self, group: &ClaimGroup<'_>, help_of_rule: &str) -> String {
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
            && claims.any(|judged| {
                judged
                    .claim
                    .site
                    .fixable()
                    .is_some_and(Fixable::may_be_from_other_branch)
            })
        {
            let other = self.timeline.version(existing).name();
            return format!(
                "if {other} added this after the branch left it, merge or rebase; otherwise, \
                 {help_of_rule}"
            );
        }

        // A claim that no comparison made already has a help that fits its version.
        if affects_latest || main.claim.site.element().is_file_level {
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
        let evidence = match examples {
            Examples::Shown => shown.worst.site.evidence(),
            Examples::Withheld => None,
        };

        Occurrence {
            existing: pair
                .existing
                .map(|index| Arc::clone(timeline.version(index))),
            age: pair.existing.map_or(0, |index| pair.proposed - index - 1),
            proposed: timeline.options.later_version(pair.proposed),
            direction: claim.direction,
            location: claim.site.old_location(),
            changes: claim.changes.clone(),
            impact: shown.worst.impact,
            evidence,
            fingerprint: timeline.fingerprint(pair),
            facts: claim
                .broker_rejection
                .as_deref()
                .cloned()
                .unwrap_or_default(),
            broker_line: timeline.broker_line(pair, claim),
        }
    }

    /// Returns the fix of the first claim that has one, even if that claim is hidden: a removed
    /// field should be reserved, whichever rule reports it.
    fn fix(&self, group: &ClaimGroup<'_>, status: &Status) -> Option<Fix> {
        // The versions in an audit are not meant to be edited.
        if self.timeline.options.mode == Mode::Audit {
            return None;
        }

        // What is accepted as it is needs no correction.
        if group.main().claim.site.fixable().is_some() && *status != Status::Open {
            return None;
        }

        group
            .claims()
            .filter_map(|judged| judged.claim.site.fixable())
            .find_map(|fixable| fixable.fix(effect_of_fix(group, fixable)))
    }
}

/// A fix removes a finding only if no other error or warning takes its place: in `api`, a removed
/// field fails even if it is reserved.
fn effect_of_fix(group: &ClaimGroup<'_>, fixable: &dyn Fixable) -> FixEffect {
    let mut claims = group.errors_and_warnings().chain([group.main()]);
    if claims.all(|judged| fixable.also_fixes(&*judged.claim.site)) {
        FixEffect::RemovesFinding
    } else {
        FixEffect::LeavesFinding
    }
}

/// Builds a finding that belongs to no history.
pub fn run_level_finding(acceptor: &mut Acceptor<'_>, group: &ClaimGroup<'_>) -> Finding {
    let JudgedClaim { claim, level, .. } = group.main();
    let footprint = acceptor.footprint(group);
    let occurrence = Occurrence {
        changes: claim.changes.clone(),
        ..Occurrence::default()
    };

    Finding {
        rule: claim.rule,
        level,
        status: acceptor.status(group, &footprint).status,
        element: claim.element.clone(),
        package: None,
        component: None,
        description: claim.site.describe(claim),
        changes: group.changes(),
        registry_reasons: Vec::new(),
        footprint,
        fix: None,
        location: group.location(),
        used_by: None,
        methods: None,
        occurrences: vec![occurrence],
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

//! Deduplicates violations, so that each edit becomes one finding.
//!
//! A single edit can show up in several versions, in both directions, through many fields, and
//! under more than one rule. It is reported once, at the highest of those levels.

use std::cmp::Reverse;
use std::collections::hash_map::Entry;
use std::ptr;

use foldhash::HashMap;
use itertools::Itertools;

use crate::lang::{AnyViolation, ComparisonResult, Language};
use crate::model::rules::not_compared;
use crate::model::{
    AcceptedBreak, AcceptedChange, Change, ChangeClass, Component, DedupKey, Level, LevelPolicy,
    Location, RuleClass,
};

/// Groups the violations whose level is not `off`.
///
/// Groups are ordered by [priority](LeveledViolation::priority), which starts with the highest level, and
/// then by discovery order.
pub fn merge<'a>(levels: &LevelPolicy, results: &'a [ComparisonResult]) -> Vec<ViolationGroup<'a>> {
    let mut violations = Vec::new();
    for result in results {
        for violation in &result.violations {
            let level = result.level(levels, violation);
            if level > Level::Off {
                violations.push(LeveledViolation {
                    result,
                    violation,
                    level,
                    blocks_deployment: levels.blocks_deployment(violation, result.directions()),
                });
            }
        }
    }
    violations.sort_by_key(LeveledViolation::priority);

    let mut groups: Vec<ViolationGroup<'_>> = Vec::new();
    let mut index_by_key: HashMap<GroupKey<'_>, usize> = HashMap::default();
    for leveled in violations {
        match index_by_key.entry(GroupKey::new(leveled.result, leveled.violation)) {
            Entry::Occupied(index) => groups[*index.get()].add(leveled),
            Entry::Vacant(slot) => {
                slot.insert(groups.len());
                groups.push(ViolationGroup::new(leveled));
            }
        }
    }
    groups
}

/// Violations with the same key belong to one finding.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct GroupKey<'a> {
    /// The schema language, since Protobuf and Avro files can declare the same name.
    pub language: Option<Language>,
    /// Whether the violation is in the key or the value of a `KEY_VALUE` schema.
    pub component: Option<Component>,
    pub dedup_key: &'a DedupKey,
    /// `None` if the violations are grouped regardless of element.
    pub element: Option<&'a str>,
    /// The file that tells the element from others of that name.
    pub scope: Option<&'a str>,
}

impl<'a> GroupKey<'a> {
    pub fn new(result: &ComparisonResult, violation: &'a AnyViolation) -> Self {
        let (language, element) = match violation.dedup_key {
            DedupKey::Root => (None, None),
            _ => (violation.node.language(), Some(violation.element.as_str())),
        };
        Self {
            language,
            component: result.component,
            dedup_key: &violation.dedup_key,
            element,
            scope: violation.node.scope(),
        }
    }
}

/// A violation with its level and the comparison that produced it.
#[derive(Clone, Copy)]
pub struct LeveledViolation<'a> {
    pub result: &'a ComparisonResult,
    pub violation: &'a AnyViolation,
    /// The level after applying the settings.
    pub level: Level,
    blocks_deployment: bool,
}

impl LeveledViolation<'_> {
    /// Sort key that puts the most important violations first.
    fn priority(&self) -> (Reverse<Level>, bool, RuleClass) {
        // The broker stops at the first break or undecided comparison, so preserve their relative
        // order. `NOT_COMPARED` is our own rule, and ranks below definite errors about data.
        let rank = match self.violation.class {
            RuleClass::Undecided if *self.violation.rule != not_compared::RULE => RuleClass::Break,
            // If a scalar becomes an unknown type, generated code certainly changes. Between two unknown types,
            // even that says little, because they may be one type under a new name.
            RuleClass::Undecided if !switches_type(self.violation) => RuleClass::Info,
            // An edit that is also a break in its own right keeps that rule.
            _ if self.violation.rule.can_show_harm => self.violation.rule.class,
            class => class,
        };
        // Our own rules are more informative than a rejection by a Confluent registry.
        let is_rejection = self.violation.confluent_rejection.is_some();
        (Reverse(self.level), is_rejection, rank)
    }
}

fn switches_type(violation: &AnyViolation) -> bool {
    let mut changes = violation.changes.iter().map(AcceptedChange::of);
    changes.any(|change| change.names_switch())
}

/// A violation that becomes an occurrence of a finding.
#[derive(Clone, Copy)]
pub struct ShownViolation<'a> {
    pub leveled: LeveledViolation<'a>,
    /// The violation with the worst impact among `leveled` and its duplicates.
    pub worst: &'a AnyViolation,
}

impl<'a> ShownViolation<'a> {
    fn new(leveled: LeveledViolation<'a>) -> Self {
        Self {
            leveled,
            worst: leveled.violation,
        }
    }

    /// Whether `other`, from the same comparison, is a duplicate. For example, an enum change shows
    /// up through every field that uses the enum. A violation is no duplicate if it has another direction,
    /// or the same rule with other values.
    fn is_repeated_by(&self, other: &AnyViolation) -> bool {
        let violation = self.leveled.violation;
        let adds_direction = other.direction.is_some() && other.direction != violation.direction;
        let adds_values =
            other.rule == violation.rule && other.changes.first() != violation.changes.first();
        !adds_direction && !adds_values
    }
}

/// The violations that become one finding.
pub struct ViolationGroup<'a> {
    /// The highest-priority violations, in discovery order. Never empty.
    pub shown: Vec<ShownViolation<'a>>,
    /// Duplicates and lower-priority violations.
    hidden: Vec<LeveledViolation<'a>>,
}

impl<'a> ViolationGroup<'a> {
    fn new(first: LeveledViolation<'a>) -> Self {
        Self {
            shown: vec![ShownViolation::new(first)],
            hidden: Vec::new(),
        }
    }

    /// Adds a violation. Violations must be added in priority order.
    fn add(&mut self, next: LeveledViolation<'a>) {
        if next.priority() != self.shown[0].leveled.priority() {
            self.hidden.push(next);
            return;
        }

        // Violations from the same comparison are consecutive.
        let repeated = self
            .shown
            .iter_mut()
            .rev()
            .take_while(|shown| ptr::eq(shown.leveled.result, next.result))
            .find(|shown| shown.is_repeated_by(next.violation));
        let Some(repeated) = repeated else {
            self.shown.push(ShownViolation::new(next));
            return;
        };

        if next.violation.impact > repeated.worst.impact {
            repeated.worst = next.violation;
        }
        self.hidden.push(next);
    }

    pub fn level(&self) -> Level {
        self.shown[0].leveled.level
    }

    /// Whether the finding fails the check regardless of suppressions.
    pub fn blocks_deployment(&self) -> bool {
        self.violations().any(|leveled| leveled.blocks_deployment)
    }

    /// Whether the finding is about the proposed version alone, or about its difference from the latest one.
    pub fn affects_latest(&self) -> bool {
        let mut results = self.shown_violations().map(|leveled| leveled.result);
        results.any(|result| result.existing.is_none() || result.is_latest())
    }

    /// Returns the change class shared by all of the group's errors and warnings, if any. Registry
    /// rejections have no class, so an `[[allow]]` entry for a class never overrides the registry's
    /// verdict.
    pub fn change_class(&self) -> Option<ChangeClass> {
        if self
            .violations()
            .any(|leveled| leveled.violation.is_rejected_by_server())
        {
            return None;
        }
        self.errors_and_warnings()
            .map(|leveled| leveled.violation.node.change_class(leveled.violation))
            .all_equal_value()
            .ok()?
    }

    /// Returns the violations that become occurrences.
    pub fn shown_violations(&self) -> impl Iterator<Item = LeveledViolation<'a>> {
        self.shown.iter().map(|shown| shown.leveled)
    }

    /// Returns all violations, with the hidden ones last.
    pub fn violations(&self) -> impl Iterator<Item = LeveledViolation<'a>> {
        self.shown_violations().chain(self.hidden.iter().copied())
    }

    /// Returns the errors and warnings, which are the only violations that need to be accepted.
    pub fn errors_and_warnings(&self) -> impl Iterator<Item = LeveledViolation<'a>> {
        self.violations()
            .filter(|leveled| leveled.level >= Level::Warning)
    }

    /// Returns the violation against the newest version, which supplies the finding's rule and
    /// message. If some violations have a direction or are rejected by the broker, only the first one's
    /// rule is considered, since that is the rule the broker would report.
    pub fn main(&self) -> LeveledViolation<'a> {
        let rule = self
            .shown_violations()
            .map(|leveled| leveled.violation)
            .find(|violation| violation.direction.is_some() || violation.pulsar_rejection.is_some())
            .map(|violation| violation.rule);
        self.shown_violations()
            .filter(|leveled| rule.is_none_or(|rule| leveled.violation.rule == rule))
            .min_by_key(|leveled| Reverse(leveled.result.existing))
            .unwrap_or(self.shown[0].leveled)
    }

    /// Whether `accepted` covers a `change` in this group. A number may have had another name in each version, and an
    /// accepted break only lists one of them.
    pub fn is_covered(&self, change: &Change, accepted: &AcceptedBreak) -> bool {
        let is_same =
            |other: &&Change| other.property == change.property && other.values == change.values;
        let mut alike = self
            .violations()
            .flat_map(|leveled| &leveled.violation.changes)
            .filter(is_same);
        accepted.covers(change)
            || (change.handover.is_some() && alike.any(|other| accepted.covers(other)))
    }

    /// Returns the main violation's location in the proposed version, falling back to the other
    /// shown violations.
    pub fn location(&self) -> Option<Location> {
        std::iter::once(self.main())
            .chain(self.shown_violations())
            .find_map(|leveled| leveled.violation.node.new_location())
    }

    /// Returns the registry's own names for its rejections, deduplicated.
    pub fn registry_reasons(&self) -> Vec<String> {
        let rejections = self
            .violations()
            .filter_map(|leveled| leveled.violation.confluent_rejection.as_ref());
        rejections
            .filter_map(|rejection| rejection.name.clone())
            .unique()
            .collect()
    }

    /// Returns the deduplicated changes against the main violation's existing version, starting
    /// with the main violation's own.
    ///
    /// A renumbered field is also compared with the field whose number it took. Those differences are left
    /// out, because the field never had the other's type.
    pub fn changes(&self) -> Vec<Change> {
        let main = self.main();
        let other_field = main.violation.node.other_field_name();
        let others = self
            .violations()
            .filter(|leveled| leveled.result.existing == main.result.existing)
            .filter(|leveled| leveled.violation.node.other_field_name() == other_field)
            .flat_map(|leveled| &leveled.violation.changes);
        main.violation
            .changes
            .iter()
            .chain(others)
            .filter(|change| !change.is_precondition())
            .unique()
            .cloned()
            .collect()
    }
}

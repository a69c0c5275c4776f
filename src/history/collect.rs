//! Collects the results of a subject. The same change is one finding, with all versions and directions in which it affects
//! readers.

use std::sync::Arc;

use foldhash::{HashMap, HashMapExt, HashSet, HashSetExt};

use super::element::describe;
use super::{Comparison, Finding, Occurrence, Report, Strategy, Subject, Verdict};
use crate::compare::{Reading, Violation};
use crate::example::Evidence;
use crate::rules::{
    Facts, avro_type_not_readable, avro_union_not_readable, field_number_changed, next_number,
};
use crate::schema::{ElementId, Pool};
use crate::source::{InputError, Location};

/// How many findings a subject lists. More would not be useful, and hostile input could fill the memory. The first finding of
/// each rule is always listed, so the verdict does not depend on this.
const MAX_FINDINGS: usize = 20_000;

/// A subject whose comparisons are still being made.
#[derive(Debug)]
pub(super) struct Collector {
    pub(super) subject: Subject,
    /// The index of each finding in the subject.
    places: HashMap<Identity, usize>,
    /// The rules that already have a finding.
    listed_rules: HashSet<&'static str>,
    /// How many findings were left out.
    omitted: usize,
}

/// What makes two findings the same change.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(super) struct Identity {
    /// `None` if a field or method now uses a different type: all differences between the types are one finding.
    rule: Option<&'static str>,
    component: Option<&'static str>,
    element: String,
}

impl Finding {
    pub(super) fn identity(&self) -> Identity {
        let rule = self.rule.filter(|_| self.change.difference.is_none());
        // One change of an Avro type can break one of these rules in each direction.
        let rule = rule.map(|rule| {
            if *rule == avro_union_not_readable::RULE { avro_type_not_readable::RULE.id } else { rule.id }
        });
        Identity { rule, component: self.component, element: self.element.clone() }
    }
}

/// The existing and the proposed schema, and functions that find the positions of their declarations.
#[derive(Clone, Copy)]
pub(super) struct Schemas<'a> {
    pub(super) pools: [&'a Arc<Pool>; 2],
    pub(super) locate: [&'a dyn Fn(ElementId) -> Option<Location>; 2],
}

impl Collector {
    pub(super) fn new(subject: Subject) -> Self {
        Self { subject, places: HashMap::new(), listed_rules: HashSet::new(), omitted: 0 }
    }

    /// Adds a comparison with its result. `strategy` is the one that the checker was called with.
    pub(super) fn add(
        &mut self,
        mut comparison: Comparison,
        reading: Reading,
        strategy: Strategy,
        schemas: Schemas<'_>,
    ) {
        let worst = reading.violations.iter().map(|violation| violation.rule.verdict).max();
        comparison.verdict = worst.unwrap_or(Verdict::Compatible);
        comparison.work = reading.work;
        for violation in reading.violations {
            self.add_violation(violation, &comparison, strategy, schemas);
        }
        self.subject.comparisons.push(comparison);
    }

    fn add_violation(
        &mut self,
        violation: Violation,
        comparison: &Comparison,
        strategy: Strategy,
        Schemas { pools, locate }: Schemas<'_>,
    ) {
        let Comparison { direction, component, .. } = *comparison;
        let (element, change) = describe(&violation, direction, pools.map(|pool| &**pool));
        let rule = violation.rule;
        let mut finding = Finding { component, ..Finding::new(Some(rule), element, change) };
        let identity = finding.identity();
        let known = self.places.get(&identity).copied();
        let [existing, proposed] = finding.change.declarations;
        if known.is_none_or(|at| self.subject.findings[at].location.is_none()) {
            finding.location = proposed.and_then(locate[1]);
        }
        let writer_first = direction.existing_first(pools);
        if let Some(at) = known {
            // The key and the value of a map may change independently.
            let is_part =
                violation.messages.is_some_and(|pair| pools[1][direction.existing_first(pair)[1]].map_entry);
            let is_same = |it: &&mut Occurrence| !is_part || it.path.as_ref() == Some(&violation.path);
            let known = &mut self.subject.findings[at];
            let occurrences = known.occurrences.iter_mut().rev().take_while(|it| it.is_in(comparison));
            if let Some(same) = occurrences.into_iter().find(is_same) {
                if same.impact < violation.impact {
                    (same.impact, same.evidence) =
                        (violation.impact, Evidence::new(&violation, writer_first));
                }
                known.location = known.location.take().or(finding.location);
                return;
            }
        } else if self.subject.findings.len() >= MAX_FINDINGS && self.listed_rules.contains(rule.id) {
            self.omitted += 1;
            return;
        }
        self.listed_rules.insert(rule.id);
        let evidence = Evidence::new(&violation, writer_first);
        let Violation { path, field, facts, impact, .. } = violation;
        let change = &finding.change;
        finding.occurrences.push(Occurrence {
            existing: Some(comparison.existing.clone()),
            proposed: comparison.proposed.clone(),
            direction: Some(direction),
            fingerprint: comparison.fingerprint,
            path: Some(path),
            field,
            values: matches!(facts, Facts::Change { .. })
                .then(|| [change.existing.clone(), change.proposed.clone()]),
            facts: Some(facts),
            impact,
            evidence,
            location: existing.and_then(locate[0]),
            ..Occurrence::before_comparison(strategy.name())
        });
        self.merge(identity, finding);
    }

    /// Adds a finding, or only its occurrences if the change is already known. The comparison with the newest version describes
    /// the change.
    pub(super) fn merge(&mut self, identity: Identity, mut finding: Finding) {
        let place = *self.places.entry(identity).or_insert(self.subject.findings.len());
        let Some(known) = self.subject.findings.get_mut(place) else {
            return self.subject.findings.push(finding);
        };
        // Versions with numbers may be compared in any order, others are compared from the oldest to the newest.
        let version = |it: &Finding| it.occurrences.last()?.existing.clone();
        let [last, this] = [version(known), version(&finding)];
        if last != this && last.map(|it| it.number) <= this.map(|it| it.number) {
            known.change = finding.change;
        }
        known.location = known.location.take().or(finding.location);
        known.occurrences.append(&mut finding.occurrences);
    }

    /// Adds a finding that was made before a comparison.
    pub(super) fn push(&mut self, finding: Finding) {
        self.subject.findings.push(finding);
    }

    /// The subject with its findings in the order in which they were first made.
    pub(super) fn finish(mut self) -> Subject {
        if self.omitted > 0 {
            // This is an error, so that the check fails even if all listed findings are accepted.
            let message = format!("there are {} more findings", self.omitted);
            let error = InputError::new("too-many-findings", &self.subject.proposed, message);
            self.subject.add_errors([error.help("check one directory at a time to see them")]);
        }
        help_with_renumbered_fields(&mut self.subject.findings);
        separate_numbers(&mut self.subject.findings);
        self.subject
    }
}

/// A field that moved to the number of another one needs its old number, not a new one.
fn help_with_renumbered_fields(findings: &mut [Finding]) {
    let (moved, others): (Vec<_>, Vec<_>) =
        findings.iter_mut().partition(|it| it.rule == Some(&field_number_changed::RULE));
    let moved: HashSet<&str> = moved.iter().map(|it| &*it.element).collect();
    for finding in
        others.into_iter().filter(|it| it.change.old_name.is_some() && moved.contains(&*it.element))
    {
        finding.own_help =
            Some("change this field back to its old number, and reserve the numbers of removed fields");
        finding.change.new_field = None;
    }
}

/// Makes the numbers of suggested fields differ within a message. If several findings are about one field, the highest number counts.
fn separate_numbers<'f>(findings: impl IntoIterator<Item = &'f mut Finding>) {
    let mut fields = Vec::new();
    let mut highest = HashMap::new();
    for Finding { element, location, change, .. } in findings {
        if let (Some((message, name)), Some(field)) = (element.rsplit_once('.'), &mut change.new_field) {
            let key = ((location.as_ref().map(|at| &at.file), message), name);
            let known = highest.entry(key).or_default();
            *known = field.number.max(*known);
            fields.push((key, &mut field.number));
        }
    }
    fields.sort_by_key(|(key, _)| highest[key]);
    let (mut chosen, mut last) = (HashMap::new(), HashMap::new());
    for (key @ (message, _), number) in fields {
        *number = *chosen.entry(key).or_insert_with(|| {
            let last = last.entry(message).or_default();
            *last = highest[&key].max(next_number(*last).unwrap_or_default());
            *last
        });
    }
}

impl Report {
    /// Suggests the same new field for a change in all subjects, with a number that is unused in all of their histories.
    pub fn separate_numbers(&mut self) {
        separate_numbers(self.subjects.iter_mut().flat_map(|subject| &mut subject.findings));
    }
}

impl Subject {
    /// Gives suggested fields numbers that none of these versions has used.
    pub fn skip_used_numbers(&mut self, versions: impl IntoIterator<Item = Arc<Pool>>) {
        let fields = self
            .findings
            .iter_mut()
            .filter_map(|it| Some((it.element.rsplit_once('.')?.0, it.change.new_field.as_mut()?)));
        let fields: Vec<_> = fields.collect();
        if fields.is_empty() {
            return;
        }
        let names = fields.iter().flat_map(|(message, field)| [*message, &*field.old_message]);
        let mut highest: HashMap<String, i32> = names.map(|name| (name.to_owned(), 0)).collect();
        for pool in versions {
            for message in &pool.messages {
                if let (Some(highest), Some(last)) = (highest.get_mut(&*message.name), message.fields.last())
                {
                    *highest = last.number.max(*highest);
                }
            }
        }
        for (message, field) in fields {
            let used = highest[message].max(highest[&field.old_message]);
            field.number = field.number.max(next_number(used).unwrap_or_default());
        }
    }
}

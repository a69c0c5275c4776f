//! Accepted breaks: findings that a team has decided to live with. Reports still list them, with the reason.

use itertools::Itertools;

use crate::model::{Finding, Level, Location, Occurrence, OldNew, Outcome, Rule};
use crate::source::rules::settings_changed;
use crate::wording;

/// An entry of `[[allow]]`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct AcceptedBreak {
    /// The rule. `None` accepts all rules.
    pub rule: Option<&'static Rule>,
    /// The full name of what changed. `*` matches any text.
    pub element: String,
    /// The existing value, such as `int32`. `None` accepts any value.
    pub from: Option<String>,
    /// The proposed value. `None` accepts any value.
    pub to: Option<String>,
    /// The details that the change may have. `None` accepts any.
    pub details: Option<Vec<String>>,
    /// Why the break is accepted.
    pub reason: String,
    /// The position of the entry in the settings.
    pub location: Option<Location>,
}

impl AcceptedBreak {
    /// The entries that accept a finding, and no other change. It takes several if the existing versions differ.
    pub fn of(finding: &Finding, reason: &str) -> Vec<Self> {
        let entry = |values: Option<OldNew<&str>>| Self {
            rule: Some(finding.rule),
            element: finding.element.clone(),
            from: values.map(|it| it.old.to_owned()),
            to: values.map(|it| it.new.to_owned()),
            details: Some(finding.details.clone()).filter(|it| !it.is_empty()),
            reason: reason.to_owned(),
            location: None,
        };
        let entries = values(&finding.occurrences).into_iter().map(entry);
        entries
            .filter(|it| it.is_about(finding.rule, &finding.element))
            .collect()
    }

    /// Whether it is about a rule and an element. Settings cannot accept their own edit.
    pub(crate) fn is_about(&self, rule: &Rule, element: &str) -> bool {
        self.rule.is_none_or(|own| own == rule)
            && wording::matches(&self.element, element)
            && *rule != settings_changed::RULE
    }

    /// Whether it is meant for one break that none of these outcomes has. A pattern is meant for later breaks, too.
    pub(crate) fn is_unused(&self, outcomes: &[&Outcome]) -> bool {
        let mut own = outcomes
            .iter()
            .flat_map(|it| &it.findings)
            .filter(|it| self.is_about(it.rule, &it.element));
        !self.element.contains('*')
            && !own.any(|it| {
                values(&it.occurrences)
                    .iter()
                    .any(|it| self.has_values(*it))
            })
    }

    /// Whether an unused entry is certain to be obsolete. If the element still has a finding, or the profile does not look for the rule,
    /// the entry may be meant for a check with other options.
    pub(crate) fn is_obsolete(&self, outcomes: &[&Outcome]) -> bool {
        let is_looked_for = |rule: &Rule| {
            outcomes
                .iter()
                .all(|it| rule.levels.in_profile(it.profile) > Level::Off)
        };
        let mut findings = outcomes.iter().flat_map(|it| &it.findings);
        // A notice may say that versions are missing, as in a shallow clone.
        let is_certain = outcomes.iter().all(|it| it.notices.is_empty());
        is_certain
            && self.rule.is_some_and(is_looked_for)
            && !findings.any(|it| it.element == self.element)
    }

    /// Whether it accepts a change between these values. It cannot name those of a rule that has none.
    pub(super) fn has_values(&self, values: Option<OldNew<&str>>) -> bool {
        let matches =
            |wanted: &Option<String>, value| wanted.is_none() || wanted.as_deref() == value;
        matches(&self.from, values.map(|it| it.old)) && matches(&self.to, values.map(|it| it.new))
    }

    /// Whether it accepts a change with these details.
    pub(super) fn has_details(&self, details: &[String]) -> bool {
        self.details
            .as_ref()
            .is_none_or(|own| details.iter().all(|it| own.contains(it)))
    }
}

/// Why a change is accepted, given the entries that are about it. They have to accept it in all versions and directions.
pub fn reason<'a>(
    entries: &[&'a AcceptedBreak],
    seen: &[Occurrence],
    details: &[String],
) -> Option<&'a str> {
    let entry = |values| {
        entries
            .iter()
            .find(|it| it.has_values(values) && it.has_details(details))
    };
    let found: Vec<_> = values(seen).into_iter().map(entry).collect::<Option<_>>()?;
    Some(&found.first()?.reason)
}

/// The values of some occurrences, newest first, or only `None` if they have none.
fn values(occurrences: &[Occurrence]) -> Vec<Option<OldNew<&str>>> {
    let newest_first = occurrences.iter().sorted_by_key(|it| it.age);
    let all = newest_first
        .filter_map(|it| Some(it.changes.first()?.texts()))
        .dedup()
        .map(Some)
        .collect_vec();
    if all.is_empty() { vec![None] } else { all }
}

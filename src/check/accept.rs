//! Accepted breaks: findings that a team has decided to live with.
//!
//! Reports still list them, with the reason. An entry can name the values that it accepts, so that
//! it does not hide the next change to the same declaration.

use itertools::Itertools;

use crate::model::{Change, Finding, Level, Location, Occurrence, OldNew, Outcome, Rule};
use crate::source::rules::settings_changed;
use crate::wording;

/// An entry of `[[allow]]`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct AcceptedBreak {
    /// The rule. `None` accepts all rules.
    pub rule: Option<&'static Rule>,
    /// The full name of what changed. `*` matches any text.
    pub element: String,
    /// The existing value in the first change of an occurrence, such as `int32`. `None` accepts any
    /// value.
    pub from: Option<String>,
    /// The proposed value in that change. `None` accepts any value.
    pub to: Option<String>,
    /// The other changes that the errors and warnings of the finding may have, each as a [`Change`]
    /// is displayed. `None` accepts any.
    pub details: Option<Vec<String>>,
    /// Why the break is accepted.
    pub reason: String,
    /// The position of the entry in the settings.
    pub location: Option<Location>,
}

impl AcceptedBreak {
    /// Returns the entries that accept a finding, and no other change. It takes several if the
    /// existing versions differ, and there are none if the finding cannot be accepted.
    pub fn of(finding: &Finding, reason: &str) -> Vec<Self> {
        if !can_be_accepted(finding.rule) {
            return Vec::new();
        }

        let details = if finding.details.is_empty() {
            None
        } else {
            Some(&finding.details)
        };
        values_to_accept(&finding.occurrences)
            .into_iter()
            .map(|values| Self {
                rule: Some(finding.rule),
                element: finding.element.clone(),
                from: values.map(|values| values.old.to_owned()),
                to: values.map(|values| values.new.to_owned()),
                details: details.cloned(),
                reason: reason.to_owned(),
                location: None,
            })
            .collect()
    }

    /// Whether the entry is about a rule and an element, whatever the values are.
    pub(crate) fn is_about(&self, rule: &Rule, element: &str) -> bool {
        self.rule.is_none_or(|accepted| accepted == rule)
            && wording::matches(&self.element, element)
            && can_be_accepted(rule)
    }

    /// Whether the entry is meant for one break, which none of these outcomes has.
    pub(crate) fn is_unused(&self, outcomes: &[&Outcome]) -> bool {
        // A pattern is meant for later breaks, too.
        if self.element.contains('*') {
            return false;
        }
        !findings(outcomes).any(|finding| self.is_used_by(finding))
    }

    /// Whether an unused entry is certain to be obsolete, and not meant for a check with other
    /// options.
    pub(crate) fn is_obsolete(&self, outcomes: &[&Outcome]) -> bool {
        let Some(rule) = self.rule else {
            return false;
        };
        for outcome in outcomes {
            // A notice may say that versions are missing, as in a shallow clone.
            if !outcome.notices.is_empty() {
                return false;
            }
            if rule.levels.in_profile(outcome.profile) == Level::Off {
                return false;
            }
        }
        !findings(outcomes).any(|finding| finding.element == self.element)
    }

    /// Whether the entry accepts a change between these values. If there are none, it must not name
    /// any.
    pub(super) fn has_values(&self, values: Option<OldNew<&str>>) -> bool {
        let Some(OldNew { old, new }) = values else {
            return self.from.is_none() && self.to.is_none();
        };
        self.from.as_ref().is_none_or(|from| from == old)
            && self.to.as_ref().is_none_or(|to| to == new)
    }

    /// Whether the entry accepts all of these details.
    pub(super) fn has_details(&self, details: &[String]) -> bool {
        let Some(accepted) = &self.details else {
            return true;
        };
        details.iter().all(|detail| accepted.contains(detail))
    }

    /// Whether the entry matches a finding in at least one of its occurrences.
    fn is_used_by(&self, finding: &Finding) -> bool {
        self.is_about(finding.rule, &finding.element)
            && values_to_accept(&finding.occurrences)
                .into_iter()
                .any(|values| self.has_values(values))
    }
}

/// Returns why a finding is accepted, given the entries that are about its rule and element.
///
/// Together, they have to accept it in all versions and directions. The reason is that for the
/// newest version.
pub fn reason<'a>(
    entries: &[&'a AcceptedBreak],
    occurrences: &[Occurrence],
    details: &[String],
) -> Option<&'a str> {
    let mut newest_reason = None;
    for values in values_to_accept(occurrences) {
        let entry = entries
            .iter()
            .find(|entry| entry.has_values(values) && entry.has_details(details))?;
        newest_reason.get_or_insert(entry.reason.as_str());
    }
    newest_reason
}

/// Whether an entry can accept the findings of a rule. Settings cannot accept their own edit.
fn can_be_accepted(rule: &Rule) -> bool {
    *rule != settings_changed::RULE
}

/// Returns the values that each need an entry, newest first. If no occurrence has a change, one
/// entry without values is needed.
fn values_to_accept(occurrences: &[Occurrence]) -> Vec<Option<OldNew<&str>>> {
    let values: Vec<_> = occurrences
        .iter()
        .sorted_by_key(|occurrence| occurrence.age)
        .filter_map(|occurrence| occurrence.changes.first())
        .map(Change::texts)
        .dedup()
        .map(Some)
        .collect();
    if values.is_empty() {
        return vec![None];
    }
    values
}

fn findings<'a>(outcomes: &[&'a Outcome]) -> impl Iterator<Item = &'a Finding> {
    outcomes.iter().flat_map(|outcome| &outcome.findings)
}

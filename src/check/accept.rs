//! Accepted breaks: findings that a team has decided to live with. Reports still list them, with the reason.

use crate::model::{Finding, Location, OldNew, Outcome, Rule};
use crate::wording;

/// An entry of `[[allow]]`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct AcceptedBreak {
    /// The rule. `None` accepts all rules.
    pub rule: Option<&'static Rule>,
    /// The full name of what changed. `*` matches any text.
    pub element: String,
    /// The existing value, such as `int32`. `None` accepts any value.
    pub from: Option<String>,
    /// The proposed value. `None` accepts any value.
    pub to: Option<String>,
    /// Why the break is accepted.
    pub reason: String,
    /// The position of the entry in the settings.
    pub location: Option<Location>,
}

impl AcceptedBreak {
    /// Whether it is about a rule and an element.
    pub(crate) fn is_about(&self, rule: &Rule, element: &str) -> bool {
        self.rule.is_none_or(|own| own == rule) && wording::matches(&self.element, element)
    }

    /// Whether it is meant for one break that none of these outcomes has. A pattern is meant for later breaks, too.
    pub(crate) fn is_unused(&self, outcomes: &[&Outcome]) -> bool {
        let matches = |finding: &Finding| {
            self.is_about(finding.rule, &finding.element)
                && finding.occurrences.iter().any(|it| self.has_values(it.values.as_ref()))
        };
        !self.element.contains('*') && !outcomes.iter().flat_map(|outcome| &outcome.findings).any(matches)
    }

    /// Whether it accepts a change between these values. It cannot name those of a rule that has none.
    pub(crate) fn has_values(&self, values: Option<&OldNew<String>>) -> bool {
        let matches = |wanted: &Option<String>, value| wanted.is_none() || wanted.as_ref() == value;
        matches(&self.from, values.map(|it| &it.old)) && matches(&self.to, values.map(|it| &it.new))
    }
}

//! Whether a group of claims counts, or is accepted.

use std::collections::BTreeSet;

use foldhash::HashSet;

use super::super::accept::{self, AcceptedBreak};
use super::super::merge::{ClaimGroup, JudgedClaim};
use super::super::subject::Subject;
use crate::model::{Change, Level, Occurrence, Property, Status};
use crate::protobuf::Usage;

/// Why changes in some directories do not count.
const ONLY_FOR_TESTS: &str = "only files in test or third-party directories use it";

/// A group of claims, and the entries of the settings that are about its rule and element.
pub struct Acceptance<'a> {
    group: &'a ClaimGroup<'a>,
    entries: Vec<&'a AcceptedBreak>,
    /// The changes that the rule, `from` and `to` describe. All others are details.
    leading_changes: HashSet<&'a Change>,
}

impl<'a> Acceptance<'a> {
    /// Looks up the entries for a group.
    pub fn new(subject: &'a Subject, group: &'a ClaimGroup<'a>) -> Self {
        let main = group.main().claim;
        let entries = subject
            .accepted
            .iter()
            .filter(|entry| entry.is_about(main.rule, &main.element))
            .collect();
        let leading_changes = group
            .shown_claims()
            .filter_map(|judged| judged.claim.changes.first())
            .filter(|change| is_implied_by_rule(&change.property))
            .collect();
        Self {
            group,
            entries,
            leading_changes,
        }
    }

    /// Returns the details of all errors and warnings, sorted and each once.
    pub fn details(&self) -> Vec<String> {
        let details: BTreeSet<String> = self
            .group
            .errors_and_warnings()
            .flat_map(|judged| self.details_of(judged))
            .collect();
        details.into_iter().collect()
    }

    /// Decides whether the finding with these occurrences and details counts.
    pub fn status(
        &self,
        occurrences: &[Occurrence],
        details: &[String],
        usage: Option<&Usage>,
    ) -> Status {
        if self.group.level() < Level::Warning {
            return Status::Open;
        }
        if let Some(reason) = accept::reason(&self.entries, occurrences, details) {
            return Status::Accepted(reason.to_owned());
        }
        if usage.is_some_and(|usage| usage.is_only_for_tests) {
            return Status::Accepted(ONLY_FOR_TESTS.to_owned());
        }
        if self.group.main().claim.is_undecided {
            return Status::Undecided;
        }
        Status::Open
    }

    /// Returns a claim whose details no entry has, if an entry has those of the main claim.
    pub fn unaccepted_claim(&self) -> Option<JudgedClaim<'a>> {
        if !self.accepts_details_of(self.group.main()) {
            return None;
        }
        self.group
            .errors_and_warnings()
            .find(|judged| !self.accepts_details_of(*judged))
    }

    fn accepts_details_of(&self, judged: JudgedClaim<'_>) -> bool {
        self.entries
            .iter()
            .any(|entry| entry.has_details(&self.details_of(judged)))
    }

    fn details_of(&self, judged: JudgedClaim<'_>) -> Vec<String> {
        let changes = judged.claim.changes.iter();
        changes
            .filter(|change| !self.leading_changes.contains(change))
            .map(Change::to_string)
            .collect()
    }
}

/// Whether a rule with two values can only mean this property. The same values may be those of
/// another option, or of the response instead of the request.
fn is_implied_by_rule(property: &Property) -> bool {
    !matches!(
        property,
        Property::Option(_) | Property::Request | Property::Response
    )
}

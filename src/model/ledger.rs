//! Keeps account of what a check must compare, so that skipping something cannot end in a pass.
//!
//! One stage records an obligation, and a later one settles it. The inventory requires each changed file, which
//! is settled once a history that has read it is checked. The strategy requires versions, which the engines settle with their results,
//! or on a topic, the broker's algorithm.
//! An obligation is also settled if the user excluded it, or if an undecided finding gives the
//! [cause](super::Cause) for which it was skipped.
//!
//! What stays open is a *gap*. `Verdict::of` starts from the gaps, so a path through the code that forgets a
//! comparison leaves the check undecided.

use std::sync::Arc;

use foldhash::fast::RandomState;
use indexmap::IndexSet;

use super::rules::not_compared;
use super::{Cause, FileViolation, Finding, Origin, Version};

/// Something that a check must compare before it can pass.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Obligation {
    /// A schema file that was added, edited or deleted.
    File(Origin),
    /// An existing version that the strategy selects.
    Version(Arc<Version>),
}

impl Obligation {
    /// Returns the name under which the gap is reported and accepted.
    fn element(&self) -> String {
        match self {
            Self::File(file) => file.path().to_owned(),
            Self::Version(version) => version.name(),
        }
    }

    fn to_violation(&self) -> FileViolation {
        let report = |message| {
            let help = "review its changes by hand, and then accept them";
            not_compared::change(Cause::Overlooked, self.element(), message, help)
        };
        match self {
            Self::File(file) => report(format!(
                "`{file}` changed, but is not part of any comparison"
            ))
            .in_file(file),
            Self::Version(version) => report(format!(
                "the strategy needs {}, but it was not compared",
                version.name()
            )),
        }
    }
}

/// The obligations that are not settled yet. It has no default, because an empty ledger would pass.
#[derive(Debug)]
pub struct Ledger(IndexSet<Obligation, RandomState>);

impl Ledger {
    pub fn requiring(obligations: impl IntoIterator<Item = Obligation>) -> Self {
        Self(obligations.into_iter().collect())
    }

    pub fn requires(&self, obligation: &Obligation) -> bool {
        self.0.contains(obligation)
    }

    pub fn settle(&mut self, obligation: &Obligation) {
        self.0.swap_remove(obligation);
    }

    pub fn close(self) -> Gaps {
        Gaps(Vec::from_iter(self.0))
    }
}

/// The obligations that nothing has settled.
#[derive(Clone, Debug, Default)]
pub struct Gaps(Vec<Obligation>);

impl Gaps {
    pub fn append(&mut self, other: Self) {
        self.0.extend(other.0);
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns a `NOT_COMPARED` violation for each gap.
    pub fn violations(&self) -> impl Iterator<Item = FileViolation> {
        self.0.iter().map(Obligation::to_violation)
    }

    /// Whether there is no gap, apart from those whose finding the user has accepted.
    pub(super) fn are_accepted(&self, findings: &[&Finding]) -> bool {
        self.0.iter().map(Obligation::element).all(|element| {
            findings.iter().any(|finding| {
                finding.cause == Some(Cause::Overlooked)
                    && finding.element == element
                    && finding.accepted().is_some()
            })
        })
    }
}

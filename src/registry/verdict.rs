//! The verdict of a registry on a proposed schema.

use crate::lang::ComparisonResult;
use crate::model::{Diagnostics, FileViolation, MissingInput, Rejection};

/// Whether a registry accepts a proposed schema. Variants are ordered from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RegistryVerdict {
    Accepted,
    /// The schema equals a registered version, and is not checked.
    Reused,
    /// There is no registry, or its rules could not be applied.
    Unknown,
    Rejected,
}

impl RegistryVerdict {
    /// Whether the registry accepts the schema. `None` if unknown, for example after an error, or if
    /// one of the `violations` of the inputs is undecided, such as that about a missing topic.
    pub fn accepts(self, violations: &[FileViolation], diagnostics: &Diagnostics) -> Option<bool> {
        let is_complete =
            !diagnostics.has_errors() && !violations.iter().any(|violation| violation.is_undecided);
        match self {
            Self::Rejected => Some(false),
            Self::Accepted | Self::Reused if is_complete => Some(true),
            _ => None,
        }
    }

    pub(super) fn from_results(results: &[ComparisonResult]) -> Self {
        let mut verdict = Self::Accepted;
        let violations = results.iter().flat_map(|result| {
            result
                .violations
                .iter()
                .map(move |violation| (result, violation))
        });
        // Registries know nothing about methods, or about the direction in which responses travel.
        for (result, violation) in
            violations.filter(|(_, violation)| !violation.node.is_about_calls())
        {
            if violation.is_rejected_by_server()
                && (!violation.is_in_response || violation.is_asked_directly(result.directions()))
            {
                return Self::Rejected;
            }
            if violation.is_undecided {
                verdict = Self::Unknown;
            }
        }
        verdict
    }
}

/// A registry's verdict, with the rejections and warnings behind it.
pub struct Evaluation {
    pub verdict: RegistryVerdict,
    /// Set if the verdict is unknown for lack of an input that the user can supply.
    pub missing_input: Option<MissingInput>,
    /// The undecided violations behind [`MissingInput::Types`].
    pub missing_types: Vec<ComparisonResult>,
    /// The rejections that are not already part of the comparisons.
    pub rejections: Vec<ComparisonResult>,
    /// Breaks that the registry overlooks because it reuses an old version.
    pub warnings: Vec<ComparisonResult>,
    pub diagnostics: Diagnostics,
    /// Set if a producer with the schema is accepted, but a consumer is not.
    pub rejected_consumer: Option<Rejection>,
    /// Whether a live broker rejects the schema only if it has PIP-246.
    pub assumes_pip_246: bool,
}

impl From<RegistryVerdict> for Evaluation {
    fn from(verdict: RegistryVerdict) -> Self {
        Self {
            verdict,
            missing_input: None,
            missing_types: Vec::new(),
            rejections: Vec::new(),
            warnings: Vec::new(),
            diagnostics: Diagnostics::default(),
            rejected_consumer: None,
            assumes_pip_246: false,
        }
    }
}

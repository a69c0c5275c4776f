//! The result of comparing two versions, or of rejecting one.

use std::slice;

use super::node::AnyViolation;
use crate::model::{
    Cell, Component, Diagnostics, Direction, FileViolation, Impact, InputError, Level, LevelPolicy,
    Strategy, Verdict, Work,
};

/// Changes that restrict the upgrade order, even if they pass the check or their rules are
/// disabled.
#[derive(Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct Rollout {
    pub removals: Removals,
    /// One of the inherited reuses, if there are any.
    pub inherited_reuse: Option<InheritedReuse>,
    /// Whether the values of an old field are lost in any order.
    ///
    /// If a Protobuf field changes both its name and its type, another field has probably taken its number,
    /// and no order makes an old `dry_run: true` mean `MODE_LIVE`. An Avro field loses its values if it seems
    /// renamed without an alias.
    pub loses_field_values: bool,
    /// Whether an Avro file that may be a topic's union gained or lost a type. If it is one, readers
    /// fail on the type that they lack.
    pub changes_union: bool,
    /// Whether methods or HTTP routes were added that old servers do not support.
    pub adds_endpoints: bool,
    /// Whether old JSON readers can receive an unknown field or enum value.
    pub adds_json_names: bool,
    /// Whether old readers can receive a new enum value and replace it with a default.
    pub adds_defaulted_values: bool,
    /// Whether a oneof has a new member. Old readers find the oneof empty, and writers cannot set an old
    /// member as well.
    pub extends_oneof: bool,
    /// Whether such a oneof is in a response, where the readers are clients.
    pub extends_oneof_in_response: bool,
}

/// A member that took the number of another one in an earlier version. No later version can undo that, so
/// it does not fail the check, but the oldest data is still misread.
#[derive(Clone)]
pub struct InheritedReuse {
    /// The full name of the field or enum value that has the number now.
    pub element: String,
    pub number: i32,
    /// The simple name of the member that had the number in the existing version.
    pub former_name: String,
}

/// The declarations that were removed, from least to most restrictive.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Removals {
    #[default]
    None,
    /// Only Avro fields without a default. Old readers fail on new data, so readers must go first.
    RequiredAvroFields,
    /// Any other declaration. Old programs may rely on it, so no order is safe: a new server would
    /// ignore the `dry_run` that an old client sends.
    Other,
}

impl Rollout {
    /// Combines the restrictions of several comparisons.
    pub fn from_results(results: &[ComparisonResult]) -> Self {
        results
            .iter()
            .map(|result| result.rollout.clone())
            .fold(Self::default(), Self::join)
    }

    /// Whether no upgrade order is known to be safe under a strategy that checks `directions`.
    pub fn forbids_order(&self, directions: &[Direction]) -> bool {
        let has_unsafe_removal = match self.removals {
            Removals::None => false,
            Removals::RequiredAvroFields => directions != [Direction::Backward],
            Removals::Other => true,
        };
        has_unsafe_removal
            || self.inherited_reuse.is_some()
            || self.loses_field_values
            || self.changes_union
    }

    fn join(self, other: Self) -> Self {
        Self {
            removals: self.removals.max(other.removals),
            inherited_reuse: other.inherited_reuse.or(self.inherited_reuse),
            loses_field_values: self.loses_field_values || other.loses_field_values,
            changes_union: self.changes_union || other.changes_union,
            adds_endpoints: self.adds_endpoints || other.adds_endpoints,
            adds_json_names: self.adds_json_names || other.adds_json_names,
            adds_defaulted_values: self.adds_defaulted_values || other.adds_defaulted_values,
            extends_oneof: self.extends_oneof || other.extends_oneof,
            extends_oneof_in_response: self.extends_oneof_in_response
                || other.extends_oneof_in_response,
        }
    }
}

/// What the violations of a comparison depend on in its proposed version.
pub trait Footprint: Send + Sync {
    /// Whether the violations are the same for the version at `next`, given that they are for the one before it.
    fn holds_for(&self, next: usize) -> bool;
}

/// The violations that were found between two versions.
#[derive(Default)]
pub struct ComparisonResult {
    /// The index of the existing version. `None` if the proposed version is rejected on its own.
    pub existing: Option<usize>,
    /// The index of the proposed version.
    pub proposed: usize,
    /// The `KEY_VALUE` component that was compared, if any.
    pub component: Option<Component>,
    /// The strategy used for the comparison. `None` if the violations did not come from a
    /// comparison.
    pub strategy: Option<Strategy>,
    /// Whether the schemas are identical, making a full comparison unnecessary.
    pub is_identical: bool,
    /// Whether some declarations could not be compared.
    pub is_incomplete: bool,
    pub diagnostics: Diagnostics,
    /// The work units that the broker's checker spends in each direction that it finishes checking.
    pub work: Vec<(Direction, Work)>,
    /// The violations that apply under the strategy, in the broker's order.
    pub violations: Vec<AnyViolation>,
    /// Violations in the direction the strategy does not check. Used only for advice.
    pub opposite: Vec<AnyViolation>,
    /// The number of additions that were counted but not listed.
    pub unlisted: usize,
    pub rollout: Rollout,
    /// Whether rules or options were skipped, so some changes may be unreported.
    pub skips_changes: bool,
    /// Lets an audit reuse this result for later versions. Only set for [`Focus::Violations`](super::Focus::Violations), and
    /// for versions that are single schemas, so [`Self::join`] never has two.
    pub footprint: Option<Box<dyn Footprint>>,
}

impl ComparisonResult {
    /// Creates a result for a violation found outside a comparison.
    pub fn file_level(existing: Option<usize>, proposed: usize, violation: FileViolation) -> Self {
        Self {
            existing,
            proposed,
            violations: vec![violation.into()],
            ..Self::default()
        }
    }

    /// Creates a result for a violation that concerns no existing version.
    pub fn of_version(proposed: usize, violation: FileViolation) -> Self {
        Self::file_level(None, proposed, violation)
    }

    /// Combines the results for the same two versions in two languages.
    #[must_use]
    pub fn join(mut self, other: Self) -> Self {
        self.is_identical &= other.is_identical;
        self.is_incomplete |= other.is_incomplete;
        self.skips_changes |= other.skips_changes;
        self.rollout = self.rollout.join(other.rollout);
        self.unlisted += other.unlisted;
        self.diagnostics.extend(other.diagnostics);
        self.work.extend(other.work);
        self.violations.extend(other.violations);
        self.opposite.extend(other.opposite);
        self
    }

    /// Returns the result for the next existing version, given that it has the same schemas. Returns
    /// `None` if anything was found, because that points into this version.
    pub fn for_next_existing(&self) -> Option<Self> {
        let is_clean = self.is_unchanged() && self.diagnostics.is_empty();
        is_clean.then(|| Self {
            existing: self.existing.map(|index| index + 1),
            diagnostics: Diagnostics::default(),
            work: self.work.clone(),
            violations: Vec::new(),
            opposite: Vec::new(),
            rollout: self.rollout.clone(),
            footprint: None,
            ..*self
        })
    }

    /// Marks the comparison as incomplete because of an error.
    pub fn fail(&mut self, error: InputError) {
        self.is_incomplete = true;
        self.diagnostics.push(error);
    }

    /// Returns the directions that were compared. Empty if the version was rejected without a
    /// comparison.
    pub fn directions(&self) -> &'static [Direction] {
        self.strategy.map_or(&[], Strategy::directions)
    }

    /// Whether the existing version immediately precedes the proposed version.
    pub fn is_latest(&self) -> bool {
        self.existing
            .is_some_and(|existing| existing + 1 == self.proposed)
    }

    /// Whether nothing was skipped and nothing was found, at any level or in any direction.
    pub fn is_unchanged(&self) -> bool {
        self.violations.is_empty()
            && self.opposite.is_empty()
            && self.unlisted == 0
            && !self.is_incomplete
            && !self.skips_changes
    }

    /// Resolves the level of a violation in `violations`.
    pub fn level(&self, levels: &LevelPolicy, violation: &AnyViolation) -> Level {
        levels.level_for(violation, self.directions())
    }

    /// Whether the profile treats any violation as an error, regardless of the settings.
    pub fn has_break(&self, levels: &LevelPolicy) -> bool {
        self.violations
            .iter()
            .any(|violation| levels.is_break(violation, self.directions()))
    }

    /// Returns the compatibility verdict for `direction`, based only on the profile.
    pub fn cell(&self, levels: &LevelPolicy, direction: Direction) -> Cell {
        // If a response's `int32` becomes an `int64`, the new version still reads all old data. That only
        // counts as a backward break because old clients misread the new server.
        let is_about_calls = |violation: &AnyViolation| {
            violation.node.is_about_calls() || !violation.is_asked_directly(&[direction])
        };

        // Pick the violation that best explains the verdict. Prefer violations that are known to be
        // harmful, and then violations about data over those about RPCs.
        let worst = self
            .incompatibilities(levels, direction)
            .min_by_key(|violation| {
                let is_harmless = violation.impact == Some(Impact::None);
                (
                    violation.is_undecided,
                    is_harmless,
                    is_about_calls(violation),
                )
            });
        let verdict = match worst {
            Some(violation) if violation.is_undecided => Verdict::Undecided,
            Some(_) => Verdict::Incompatible,
            None if self.is_incomplete => Verdict::Undecided,
            None => Verdict::Compatible,
        };

        // A failed call says nothing about what happens to the data.
        let is_about_data = worst.is_some_and(|violation| !is_about_calls(violation));
        let known_impact = self
            .violations_about_reading(direction)
            .filter(|violation| !(is_about_data && is_about_calls(violation)))
            .filter_map(|violation| violation.impact)
            .max();
        let impact = match known_impact {
            None if verdict == Verdict::Compatible => Some(Impact::None),
            _ => known_impact,
        };

        Cell {
            verdict,
            impact,
            rule: worst.map(|violation| violation.rule),
            is_about_calls: worst.is_some_and(is_about_calls),
        }
    }

    /// Returns the violations that make `direction` incompatible under the profile.
    pub fn incompatibilities(
        &self,
        levels: &LevelPolicy,
        direction: Direction,
    ) -> impl Iterator<Item = &AnyViolation> {
        self.violations_about_reading(direction)
            .filter(move |violation| levels.is_break(violation, slice::from_ref(&direction)))
    }

    /// Returns the violations that affect the reader in `direction`. For a server, this includes
    /// the responses its clients receive.
    fn violations_about_reading(
        &self,
        direction: Direction,
    ) -> impl Iterator<Item = &AnyViolation> {
        self.violations
            .iter()
            .filter(|violation| violation.direction.is_some() || violation.class.is_about_reading())
            .filter(move |violation| {
                !violation.harms_other_version && violation.counts_for(direction)
            })
    }

    /// Returns the work units that the broker's checker spends in `direction`, if it ran to
    /// completion.
    pub fn work_in(&self, direction: Direction) -> Option<Work> {
        let (_, work) = self.work.iter().find(|(known, _)| *known == direction)?;
        Some(*work)
    }
}

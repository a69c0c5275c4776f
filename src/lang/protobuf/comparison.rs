//! Compares two versions of a schema: matches them, lists what differs, and lets rules handle it.

use super::diff::Diff;
use super::matching::IncompleteMatching;
use super::options::has_uncompared_options;
use super::read::{self, Audience};
use super::rollout;
use super::rules::{self, added};
use super::violation::{Collector, ComparisonRequest, ProtobufViolation, Renames};
use crate::lang::pair::Rollout;
use crate::model::{Direction, Work};

/// The result of a comparison.
#[derive(Default)]
pub struct Compared {
    /// What the rules say. Violations about reading come first, in the order of the directions.
    pub violations: Vec<ProtobufViolation>,
    /// How many declarations were added that no violation is about, because `ADDED` is not wanted.
    pub unlisted_additions: usize,
    /// The restrictions on the upgrade order.
    pub rollout: Rollout,
    /// Whether some options were not compared, because a source and a descriptor name them in
    /// different ways.
    pub skips_options: bool,
    /// Why not all declarations could be matched, if that is so.
    pub incomplete: Option<IncompleteMatching>,
    /// The work that a broker's checker has counted, in each direction in which it has finished.
    pub work: Vec<(Direction, Work)>,
}

impl Compared {
    /// Compares the declarations of a diff, as the Protobuf specification reads them.
    pub fn new(diff: &Diff<'_>, request: ComparisonRequest<'_>) -> Self {
        let mut violations = Collector::new(request);
        for violation in read::violations(diff, &request, Renames::Recognized) {
            violations.add(violation);
        }
        Self::with_reading_violations(diff, violations)
    }

    /// Completes a comparison whose `violations` about reading are already made.
    pub fn with_reading_violations(diff: &Diff<'_>, mut violations: Collector<'_>) -> Self {
        let request = violations.request();
        let audience = Audience::new(diff.matching, &request);
        rules::handle_edits(diff, &|old| audience.reads_as_json(old), &mut violations);

        let additions = diff
            .edits()
            .filter(|edit| added::is_plain_addition(edit, &violations));
        let matching = diff.matching;
        Self {
            unlisted_additions: additions.count(),
            rollout: rollout::from_diff(diff, &audience, request.directions),
            skips_options: has_uncompared_options(matching.pools),
            incomplete: matching.incomplete(),
            work: Vec::new(),
            violations: violations.into_vec(),
        }
    }
}

//! Runs the rules on the diff between two versions of a schema.

use itertools::Itertools;

use super::rollout;
use crate::lang::protobuf::annotations::options::has_uncompared_options;
use crate::lang::protobuf::compare::diff::Diff;
use crate::lang::protobuf::compare::matching::IncompleteMatching;
use crate::lang::protobuf::readability::{self, Audience};
use crate::lang::protobuf::rules::violation::{Collector, ProtobufViolation, Renames, RuleOptions};
use crate::lang::protobuf::rules::{self, added};
use crate::lang::result::Rollout;
use crate::model::{Direction, Work};

/// What the rules found in one diff.
#[derive(Default)]
pub struct RuleResults {
    /// The violations found. Those of the reading rules, which ask whether one version can read the
    /// other's data, come first, ordered by direction.
    pub violations: Vec<ProtobufViolation>,
    /// The number of additions that were [counted](RuleOptions::counts_additions) instead of reported.
    pub unlisted_additions: usize,
    /// The restrictions on the upgrade order.
    pub rollout: Rollout,
    /// Whether any options were skipped because sources and descriptors name them differently.
    pub skips_options: bool,
    /// Set if some declarations could not be matched.
    pub incomplete: Option<IncompleteMatching>,
    /// The amount of work that the broker's checker performed in each direction it completed.
    pub work: Vec<(Direction, Work)>,
}

impl RuleResults {
    /// Checks a diff using the semantics of the Protobuf specification.
    pub fn new(diff: &Diff<'_>, options: RuleOptions<'_>) -> Self {
        let mut violations = Collector::new(options);
        for violation in readability::violations(diff, &options, Renames::Recognized) {
            violations.add(violation);
        }
        Self::with_reading_violations(diff, violations)
    }

    /// Runs the remaining rules on `diff`. `violations` must already contain the results of the
    /// reading rules.
    pub fn with_reading_violations(diff: &Diff<'_>, mut violations: Collector<'_>) -> Self {
        let options = violations.options();
        let audience = Audience::new(diff.matching, &options);
        rules::handle_edits(diff, &|old| audience.reads_as_json(old), &mut violations);

        // Count a field that was added to several copies of a type once, like a finding.
        let additions = diff
            .edits()
            .filter(|edit| options.counts_additions && added::is_plain_addition(edit, &violations))
            .unique_by(|edit| edit.node.element(diff.pools));
        let matching = diff.matching;
        Self {
            unlisted_additions: additions.count(),
            rollout: Rollout {
                inherited_reuse: violations.inherited_reuse.take(),
                ..rollout::from_diff(diff, &audience, options.directions)
            },
            skips_options: has_uncompared_options(matching.pools),
            incomplete: matching.incomplete(),
            work: Vec::new(),
            violations: violations.into_vec(),
        }
    }
}

//! What a reader gets if a field is not declared as the writer declared it.
//!
//! The rules say that something changed; this says how bad that is for a value in the worst case.
//! It follows the wire format, and a test compares it with what another library really reads.
//!
//! `fields` looks at two fields, `enums` at two enums, and `messages` at everything that two
//! messages reach.

mod enums;
mod fields;
mod messages;

use std::cell::OnceCell;
use std::collections::BTreeSet;

use enums::EnumOutcome;
pub use enums::{UnreadableValue, unreadable_values};
use foldhash::{HashMap, HashSet};
pub use messages::set_with_another;

use super::matching::Matching;
use super::schema::{EnumId, MessageId, Pool, Target};
use crate::model::{Direction, Impact, WriterReader};

/// How many fields and enum values are looked at. This protects against hostile input.
const MAX_WORK: usize = 10_000_000;

/// What counts for the impact of a change to a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImpactDepth {
    /// Types that are versions of each other do not. Their changes are findings of their own, so
    /// they do not make another one worse.
    OwnChanges,
    /// Everything that the field reaches. This is for someone who stops at the first problem.
    Everything,
}

/// Finds out what happens to values in one direction, and remembers the results for types.
pub struct Impacts<'a> {
    matching: &'a Matching<'a>,
    direction: Direction,
    depth: ImpactDepth,
    pools: WriterReader<&'a Pool>,
    messages: HashMap<WriterReader<MessageId>, Impact>,
    enums: HashMap<WriterReader<EnumId>, EnumOutcome>,
    /// The numbers of the values of the enums that were needed so far.
    enum_numbers: WriterReader<HashMap<EnumId, BTreeSet<i32>>>,
    /// The reader's enums that a required field uses.
    required_enums: OnceCell<HashSet<EnumId>>,
    /// What is left of [`MAX_WORK`].
    work_left: usize,
}

impl<'a> Impacts<'a> {
    /// Starts with the schemas of a matching.
    pub fn new(matching: &'a Matching<'a>, direction: Direction, depth: ImpactDepth) -> Self {
        Self {
            matching,
            direction,
            depth,
            pools: WriterReader::from_versions(matching.pools, direction),
            messages: HashMap::default(),
            enums: HashMap::default(),
            enum_numbers: WriterReader::default(),
            required_enums: OnceCell::new(),
            work_left: MAX_WORK,
        }
    }

    /// Whether the results are still reliable.
    pub fn is_complete(&self) -> bool {
        self.work_left > 0
    }

    /// Whether the changes between two types are reported on their own.
    fn is_reported_elsewhere(&self, types: WriterReader<Target>) -> bool {
        self.depth == ImpactDepth::OwnChanges
            && self.matching.accounts_for(types.versions(self.direction))
    }

    fn spend(&mut self, work: usize) {
        self.work_left = self.work_left.saturating_sub(work);
    }
}

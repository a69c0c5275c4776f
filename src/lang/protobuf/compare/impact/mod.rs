//! Computes the impact on data when the reader and the writer declare a field differently.
//!
//! Rules detect a change; this module determines its worst-case effect on a value. The analysis
//! follows the wire format and is tested against an independent decoder.
//!
//! `fields` compares two fields, `enums` two enums, and `messages` everything reachable from two
//! messages.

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
use crate::compiler::schema::{EnumId, MessageId, Pool, Target};
use crate::model::{Direction, Impact, WriterReader};

/// The maximum number of fields and enum values to visit. This protects against hostile input.
const MAX_WORK: usize = 10_000_000;

/// Which nested changes contribute to the impact of a field change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImpactDepth {
    /// Ignore changes between two versions of the same type. They are reported separately and
    /// should not make other findings more severe.
    OwnChanges,
    /// Include everything reachable from the field. For callers that stop at the first problem.
    Everything,
}

/// Computes impacts in one direction, caching the result for each pair of types.
pub struct Impacts<'a> {
    matching: &'a Matching<'a>,
    direction: Direction,
    depth: ImpactDepth,
    pools: WriterReader<&'a Pool>,
    messages: HashMap<WriterReader<MessageId>, Impact>,
    enums: HashMap<WriterReader<EnumId>, EnumOutcome>,
    /// The declared numbers of each enum, populated lazily.
    enum_numbers: WriterReader<HashMap<EnumId, BTreeSet<i32>>>,
    /// The reader's enums used by required fields.
    required_enums: OnceCell<HashSet<EnumId>>,
    /// The remaining [`MAX_WORK`] budget.
    work_left: usize,
}

impl<'a> Impacts<'a> {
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

    /// Whether any work budget remains. If not, the results are unreliable.
    pub fn is_complete(&self) -> bool {
        self.work_left > 0
    }

    /// Whether the changes between two types are reported separately.
    fn is_reported_elsewhere(&self, types: WriterReader<Target>) -> bool {
        self.depth == ImpactDepth::OwnChanges
            && self.matching.accounts_for(types.versions(self.direction))
    }

    fn spend(&mut self, work: usize) {
        self.work_left = self.work_left.saturating_sub(work);
    }
}

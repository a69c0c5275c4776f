//! Collects violations and tracks which changes have been handled.

use std::sync::{Arc, OnceLock};

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::node::ProtobufViolation;
use crate::compiler::descriptor::options::Behavior;
use crate::compiler::schema::{ElementId, Pool, Target};
use crate::lang::InheritedReuse;
use crate::lang::protobuf::Diff;
use crate::lang::protobuf::annotations::http::RoutedTypes;
use crate::lang::protobuf::compare::diff::{Earlier, LocatedChange, NodePair};
use crate::lang::protobuf::compare::matching::Member;
use crate::model::{Change, Direction, Impact, OldNew, Property, Rule, RuleClass};

/// The parameters of a comparison.
#[derive(Clone, Copy)]
pub struct RuleOptions<'r> {
    /// The directions that must be compatible. The other direction is checked too, to find out
    /// whether a particular upgrade order would help.
    pub directions: &'r [Direction],
    /// Whether a JSON rule or edit rule is enabled. Binary breaks are always reported.
    pub is_wanted: &'r dyn Fn(&Rule) -> bool,
    /// Whether to count the additions that are not reported.
    pub counts_additions: bool,
    /// Whether the settings make a rule an error.
    pub is_enforced: &'r dyn Fn(&Rule) -> bool,
    /// Returns other versions of the given types of each side, with past versions ordered newest first. Only
    /// called if members or types were added.
    pub earlier: FindEarlierVersions<'r>,
    /// Returns `Some` if a member of the new type took its number after a version between the two had left
    /// it free. To the diff, that looks like a rename.
    pub find_reuse: FindReuse<'r>,
    /// Returns both versions of the checked files with the services outside the checked path, if any bear on them.
    pub surroundings: FindSurroundings<'r>,
    /// The old version's routed types, once they are needed. All comparisons with that version share them.
    pub routed_types: &'r OnceLock<RoutedTypes>,
}

/// Returns whether the JSON rules apply to a type from the old version.
pub type IsJson<'a> = &'a dyn Fn(Target) -> bool;

/// See [`RuleOptions::earlier`].
type FindEarlierVersions<'r> = &'r dyn Fn(OldNew<&[Target]>) -> Vec<Earlier>;

/// See [`RuleOptions::surroundings`].
pub type FindSurroundings<'r> = &'r dyn Fn() -> Option<OldNew<Arc<Pool>>>;

/// See [`RuleOptions::find_reuse`].
type FindReuse<'r> = &'r dyn Fn(OldNew<Target>, Member<'_>) -> Option<Reuse>;

/// How a member came to have the number of another one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Reuse {
    /// The reuse is reported as a violation.
    Break,
    /// A version before the proposed one already took the number. The proposed version cannot undo
    /// that, so a check does not report it. An audit does.
    Inherited,
}

impl RuleOptions<'_> {
    /// Returns both directions, with the requested directions first.
    pub fn asked_directions_first(&self) -> impl Iterator<Item = Direction> {
        let all = self.directions.iter().chain(&Direction::BOTH);
        all.copied().unique()
    }

    /// Returns the types of the old version that clients send. They send nothing in an `OUTPUT_ONLY` field.
    pub fn types_in_requests(&self, diff: &Diff<'_>) -> HashSet<Target> {
        let surroundings = (self.surroundings)().map(|surroundings| surroundings.old);
        let ids = diff.matching.live_methods().old;
        let methods = ids.into_iter().filter_map(|id| diff.pools.old.method(id));
        diff.pools
            .old
            .types_in_requests(methods, surroundings.as_deref(), &|pool, id| {
                let fields = pool[id].fields.iter();
                fields
                    .filter(|field| !field.behaviors.has(Behavior::OutputOnly))
                    .collect()
            })
    }
}

/// How a change was handled, from weakest to strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Treatment {
    /// A rule matched, but the change only affects unchecked readers: the other direction, or JSON.
    Understood,
    /// A rule flagged the change, but that rule is disabled.
    Silenced,
    /// An enabled rule reported the change.
    Reported,
}

/// The treatment of each changed property in one version.
type Treatments = HashMap<(ElementId, Property), Treatment>;

/// The violations of a comparison.
pub struct Collector<'r> {
    options: RuleOptions<'r>,
    wanted: Vec<ProtobufViolation>,
    treatments: OldNew<Treatments>,
    /// The first member with a [`Reuse::Inherited`], which is not a violation.
    pub inherited_reuse: Option<InheritedReuse>,
    /// The new members that were reported with a [`Reuse::Break`].
    pub reusing_members: HashSet<ElementId>,
}

impl<'r> Collector<'r> {
    pub fn new(options: RuleOptions<'r>) -> Self {
        Self {
            options,
            wanted: Vec::new(),
            treatments: OldNew::default(),
            inherited_reuse: None,
            reusing_members: HashSet::default(),
        }
    }

    pub fn options(&self) -> RuleOptions<'r> {
        self.options
    }

    /// Whether `rule` is enabled. Rules only need to call this to skip expensive work.
    pub fn wants(&self, rule: &Rule) -> bool {
        matches!(rule.class, RuleClass::Break | RuleClass::Undecided)
            || (self.options.is_wanted)(rule)
    }

    /// Adds a violation and marks its changes as handled.
    pub fn add(&mut self, violation: ProtobufViolation) {
        self.add_explaining(violation, []);
    }

    /// Adds a violation that is a risk under any strategy, and does `harm` in some directions. Merging keeps the worst
    /// of those that the strategy asks for.
    pub fn add_with_harm(
        &mut self,
        violation: impl Fn() -> ProtobufViolation,
        harm: &[(Direction, Impact)],
    ) {
        for &(direction, impact) in harm {
            self.add(
                violation()
                    .in_direction(direction)
                    .with_impact(Some(impact)),
            );
        }
        self.add(violation());
    }

    /// Adds a violation and also marks the `explained` changes as handled, so that later rules do
    /// not report them. For example, a package rename explains why files moved to a different
    /// directory.
    pub fn add_explaining<'c>(
        &mut self,
        violation: ProtobufViolation,
        explained: impl IntoIterator<Item = LocatedChange<'c>>,
    ) {
        // `wants` only knows the class of the rule.
        let is_raised =
            violation.class != violation.rule.class && violation.class.is_about_reading();
        let is_wanted = is_raised || self.wants(violation.rule);
        let counts =
            violation.direction.is_none() || violation.counts_for_any(self.options.directions);
        let treatment = if is_wanted && counts {
            Treatment::Reported
        } else if counts && !violation.is_about_json() {
            Treatment::Silenced
        } else {
            Treatment::Understood
        };

        for change in &violation.changes {
            self.record(violation.node.location, change, treatment);
        }
        for (node, change) in explained {
            self.record(node, change, treatment);
        }
        if is_wanted {
            self.wanted.push(violation);
        }
    }

    /// Marks a change as handled by a disabled rule, without the cost of building a violation.
    pub fn silence(&mut self, node: NodePair, change: &Change) {
        self.record(node, change, Treatment::Silenced);
    }

    fn record(&mut self, node: NodePair, change: &Change, treatment: Treatment) {
        if let Some(old) = node.declarations.old {
            raise_treatment(&mut self.treatments.old, old, change, treatment);
        }
        if let Some(new) = node.declarations.new {
            raise_treatment(&mut self.treatments.new, new, change, treatment);
        }
    }

    /// Whether the member at `node` took the number of another one, so that its new name is no rename.
    pub fn is_reuse(&self, node: NodePair) -> bool {
        let member = node.declarations.new;
        member.is_some_and(|id| self.reusing_members.contains(&id.whole()))
    }

    /// Whether a reported violation covers this change.
    pub fn reports(&self, node: NodePair, change: &Change) -> bool {
        self.treatment(node, change) == Some(Treatment::Reported)
    }

    /// Whether any rule flagged this change, even a disabled rule.
    pub fn objects_to(&self, node: NodePair, change: &Change) -> bool {
        self.treatment(node, change) >= Some(Treatment::Silenced)
    }

    /// Whether any rule handled this change in any way.
    pub fn understands(&self, node: NodePair, change: &Change) -> bool {
        self.treatment(node, change).is_some()
    }

    fn treatment(&self, node: NodePair, change: &Change) -> Option<Treatment> {
        let sides = self.treatments.as_ref().zip(node.declarations);
        let OldNew { old, new } = sides.map(|(treatments, declaration)| {
            let key = (declaration?.whole(), change.property.clone());
            treatments.get(&key).copied()
        });
        old.max(new)
    }

    /// Returns the violations of enabled rules, in insertion order.
    pub fn into_vec(self) -> Vec<ProtobufViolation> {
        self.wanted
    }
}

/// Records the treatment of a change, keeping the strongest seen so far.
fn raise_treatment(
    treatments: &mut Treatments,
    declaration: ElementId,
    change: &Change,
    treatment: Treatment,
) {
    let key = (declaration.whole(), change.property.clone());
    let known = treatments.entry(key).or_insert(treatment);
    *known = treatment.max(*known);
}

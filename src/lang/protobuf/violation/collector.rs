//! Collects violations, and keeps track of the changes that none of them is about.

use foldhash::HashMap;
use itertools::Itertools;

use super::node::ProtobufViolation;
use crate::lang::protobuf::diff::{Earlier, LocatedChange, NodePair};
use crate::lang::protobuf::schema::{ElementId, Target};
use crate::model::{Change, Direction, Levels, OldNew, Property, Rule};

/// What a comparison is asked.
#[derive(Clone, Copy)]
pub struct ComparisonRequest<'r> {
    /// Who must be able to read. Violations about the other direction are made, too: they show
    /// whether an order of upgrades helps.
    pub directions: &'r [Direction],
    /// Whether a rule about JSON or about an edit is reported. Breaks in binary data always are.
    pub is_wanted: &'r dyn Fn(&Rule) -> bool,
    /// Returns the other versions of some old types, those of the past newest first. It is only
    /// called if there are new members.
    pub earlier: FindEarlierVersions<'r>,
}

/// See [`ComparisonRequest::earlier`].
type FindEarlierVersions<'r> = &'r dyn Fn(&[Target]) -> Vec<Earlier>;

impl ComparisonRequest<'_> {
    /// Returns both directions, starting with those that are asked about.
    pub fn asked_directions_first(&self) -> impl Iterator<Item = Direction> {
        let all = self.directions.iter().chain(&Direction::BOTH);
        all.copied().unique()
    }
}

/// How far rules have dealt with a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Treatment {
    /// A rule knows whom it affects, but the user does not ask about them: they read in the other
    /// direction, or read JSON.
    Understood,
    /// A rule objects to it, but the user does not want to hear that.
    Silenced,
    /// A violation about it counts.
    Reported,
}

/// The treatment of the properties of the declarations of one version.
type Treatments = HashMap<(ElementId, Property), Treatment>;

/// The violations of a comparison.
pub struct Collector<'r> {
    request: ComparisonRequest<'r>,
    wanted: Vec<ProtobufViolation>,
    treatments: OldNew<Treatments>,
}

impl<'r> Collector<'r> {
    /// Starts without violations.
    pub fn new(request: ComparisonRequest<'r>) -> Self {
        Self {
            request,
            wanted: Vec::new(),
            treatments: OldNew::default(),
        }
    }

    /// Returns what the comparison is asked.
    pub fn request(&self) -> ComparisonRequest<'r> {
        self.request
    }

    /// Whether the violations of a rule are reported. A rule need only ask if it has much to do.
    pub fn wants(&self, rule: &Rule) -> bool {
        matches!(rule.levels, Levels::Break | Levels::Undecided) || (self.request.is_wanted)(rule)
    }

    /// Adds a violation, which deals with its changes.
    pub fn add(&mut self, violation: ProtobufViolation) {
        self.add_explaining(violation, []);
    }

    /// Adds a violation that also explains some changes besides its own, so that no later rule
    /// reports them again. For example, a renamed package explains why its files are in another
    /// directory.
    pub fn add_explaining<'c>(
        &mut self,
        violation: ProtobufViolation,
        explained: impl IntoIterator<Item = LocatedChange<'c>>,
    ) {
        let is_wanted = violation.levels == Levels::Route || self.wants(violation.rule);
        let counts =
            violation.direction.is_none() || violation.counts_for_any(self.request.directions);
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

    /// Handles a change for a rule that is not wanted, without the cost of building a violation.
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

    /// Whether a violation that counts is about this change of a declaration.
    pub fn reports(&self, node: NodePair, change: &Change) -> bool {
        self.treatment(node, change) == Some(Treatment::Reported)
    }

    /// Whether a rule objects to this change of a declaration, even one that is turned off.
    pub fn objects_to(&self, node: NodePair, change: &Change) -> bool {
        self.treatment(node, change) >= Some(Treatment::Silenced)
    }

    /// Whether any rule has said something about this change of a declaration.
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

    /// Returns the violations that are wanted, in the order in which they were added.
    pub fn into_vec(self) -> Vec<ProtobufViolation> {
        self.wanted
    }
}

/// Notes how a change of a declaration was treated, unless another rule has gone further.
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

//! Collects claims, and keeps track of the changes that none of them is about.

use foldhash::HashMap;
use itertools::Itertools;

use super::site::ProtobufClaim;
use crate::lang::protobuf::diff::{Earlier, Site, SitedChange};
use crate::lang::protobuf::schema::{ElementId, Target};
use crate::model::{Change, Direction, Levels, OldNew, Property, Rule};

/// What a comparison is asked.
#[derive(Clone, Copy)]
pub struct ComparisonRequest<'r> {
    /// Who must be able to read. Claims about the other direction are made, too: they show whether
    /// an order of upgrades helps.
    pub directions: &'r [Direction],
    /// Whether a rule about JSON or about an edit is reported. Breaks in binary data always are.
    pub is_wanted: &'r dyn Fn(&Rule) -> bool,
    /// Returns the other versions of some old types, those of the past newest first. It is only
    /// called if there are new members.
    pub earlier: RecallTypes<'r>,
}

/// See [`ComparisonRequest::earlier`].
type RecallTypes<'r> = &'r dyn Fn(&[Target]) -> Vec<Earlier>;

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
    /// A claim about it counts.
    Reported,
}

/// The treatment of the properties of the declarations of one version.
type Treatments = HashMap<(ElementId, Property), Treatment>;

/// The claims of a comparison.
pub struct Claims<'r> {
    request: ComparisonRequest<'r>,
    wanted: Vec<ProtobufClaim>,
    treatments: OldNew<Treatments>,
}

impl<'r> Claims<'r> {
    /// Starts without claims.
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

    /// Whether the claims of a rule are reported. A rule need only ask if it has much to do.
    pub fn wants(&self, rule: &Rule) -> bool {
        matches!(rule.levels, Levels::Break | Levels::Undecided) || (self.request.is_wanted)(rule)
    }

    /// Adds a claim, which deals with its changes.
    pub fn add(&mut self, claim: ProtobufClaim) {
        self.add_explaining(claim, []);
    }

    /// Adds a claim that also explains some changes besides its own, so that no later rule reports
    /// them again. For example, a renamed package explains why its files are in another directory.
    pub fn add_explaining<'c>(
        &mut self,
        claim: ProtobufClaim,
        explained: impl IntoIterator<Item = SitedChange<'c>>,
    ) {
        let is_wanted = claim.levels == Levels::Route || self.wants(claim.rule);
        let counts = claim.direction.is_none() || claim.counts_for_any(self.request.directions);
        let treatment = if is_wanted && counts {
            Treatment::Reported
        } else if counts && !claim.is_about_json() {
            Treatment::Silenced
        } else {
            Treatment::Understood
        };

        for change in &claim.changes {
            self.record(claim.site.location, change, treatment);
        }
        for (site, change) in explained {
            self.record(site, change, treatment);
        }
        if is_wanted {
            self.wanted.push(claim);
        }
    }

    fn record(&mut self, site: Site, change: &Change, treatment: Treatment) {
        if let Some(old) = site.declarations.old {
            raise_treatment(&mut self.treatments.old, old, change, treatment);
        }
        if let Some(new) = site.declarations.new {
            raise_treatment(&mut self.treatments.new, new, change, treatment);
        }
    }

    /// Whether a claim that counts is about this change of a declaration.
    pub fn reports(&self, site: Site, change: &Change) -> bool {
        self.treatment(site, change) == Some(Treatment::Reported)
    }

    /// Whether a rule objects to this change of a declaration, even one that is turned off.
    pub fn objects_to(&self, site: Site, change: &Change) -> bool {
        self.treatment(site, change) >= Some(Treatment::Silenced)
    }

    /// Whether any rule has said something about this change of a declaration.
    pub fn understands(&self, site: Site, change: &Change) -> bool {
        self.treatment(site, change).is_some()
    }

    fn treatment(&self, site: Site, change: &Change) -> Option<Treatment> {
        let sides = self.treatments.as_ref().zip(site.declarations);
        let OldNew { old, new } = sides.map(|(treatments, declaration)| {
            let key = (declaration?.whole(), change.property.clone());
            treatments.get(&key).copied()
        });
        old.max(new)
    }

    /// Returns the claims that are wanted, in the order in which they were added.
    pub fn into_vec(self) -> Vec<ProtobufClaim> {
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

//! Deduplicates violations, so that each edit becomes one finding.
//!
//! A single edit is seen in several versions, in two directions, through many fields, and by more
//! than one rule. Users want to hear about it once, at the highest level of all these.

use std::cmp::Reverse;
use std::collections::hash_map::Entry;
use std::ptr;

use foldhash::HashMap;
use itertools::Itertools;

use crate::lang::{AnyClaim, Pair};
use crate::model::{Change, Component, Concern, Level, LevelPolicy, Levels, Location};

/// Groups the claims that are not turned off.
///
/// The groups with the highest level come first. Within a level, they are ordered by the kind of
/// their rule, and then as they were found.
pub fn merge<'a>(levels: &LevelPolicy, pairs: &'a [Pair]) -> Vec<ClaimGroup<'a>> {
    let mut claims = Vec::new();
    for pair in pairs {
        for claim in &pair.claims {
            let level = pair.level(levels, claim);
            if level > Level::Off {
                claims.push(JudgedClaim { pair, claim, level });
            }
        }
    }
    claims.sort_by_key(JudgedClaim::priority);

    let mut groups: Vec<ClaimGroup<'_>> = Vec::new();
    let mut index_by_key: HashMap<GroupKey<'_>, usize> = HashMap::default();
    for judged in claims {
        match index_by_key.entry(GroupKey::new(judged.pair, judged.claim)) {
            Entry::Occupied(index) => groups[*index.get()].add(judged),
            Entry::Vacant(slot) => {
                slot.insert(groups.len());
                groups.push(ClaimGroup::new(judged));
            }
        }
    }
    groups
}

/// Violations with the same key belong to one finding.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct GroupKey<'a> {
    /// The part of a `KEY_VALUE` schema.
    pub component: Option<Component>,
    pub concern: &'a Concern,
    /// Their element, unless they belong together whatever it is.
    pub element: Option<&'a str>,
}

impl<'a> GroupKey<'a> {
    /// Returns the key of one of the claims of a pair.
    pub fn new(pair: &Pair, claim: &'a AnyClaim) -> Self {
        let element = match claim.concern {
            Concern::Root => None,
            _ => Some(claim.element.as_str()),
        };
        Self {
            component: pair.component,
            concern: &claim.concern,
            element,
        }
    }
}

/// A claim with its level, and the comparison that made it.
#[derive(Clone, Copy)]
pub struct JudgedClaim<'a> {
    pub pair: &'a Pair,
    pub claim: &'a AnyClaim,
    /// Its level, with the settings.
    pub level: Level,
}

impl JudgedClaim<'_> {
    /// Returns a key that sorts the claims that matter most to the front.
    fn priority(&self) -> (Reverse<Level>, bool, Levels) {
        // The broker stops at a break or at what it cannot compare, whichever it meets first. So
        // those two keep their order.
        let rank = match self.claim.levels {
            Levels::Undecided => Levels::Break,
            levels => levels,
        };
        // Our own rules say more about an edit than that a registry refuses it.
        let is_refusal = self.claim.registry_refusal.is_some();
        (Reverse(self.level), is_refusal, rank)
    }
}

/// A claim that becomes an occurrence of a finding.
#[derive(Clone, Copy)]
pub struct ShownClaim<'a> {
    pub judged: JudgedClaim<'a>,
    /// The one with the worst impact, of that claim and those that repeat it.
    pub worst: &'a AnyClaim,
}

impl<'a> ShownClaim<'a> {
    fn new(judged: JudgedClaim<'a>) -> Self {
        Self {
            judged,
            worst: judged.claim,
        }
    }

    /// Whether another claim of the same comparison adds nothing for users. For example, the edit
    /// of an enum is seen through each field that uses it.
    fn is_repeated_by(&self, other: &AnyClaim) -> bool {
        let claim = self.judged.claim;
        let adds_direction = other.direction.is_some() && other.direction != claim.direction;
        let adds_values =
            other.rule == claim.rule && other.changes.first() != claim.changes.first();
        !adds_direction && !adds_values
    }
}

/// The claims that become one finding.
pub struct ClaimGroup<'a> {
    /// The claims with the highest priority, in the order in which they were found. There is at
    /// least one.
    pub shown: Vec<ShownClaim<'a>>,
    /// The claims that only repeat one of them, or have a lower priority.
    hidden: Vec<JudgedClaim<'a>>,
}

impl<'a> ClaimGroup<'a> {
    fn new(first: JudgedClaim<'a>) -> Self {
        Self {
            shown: vec![ShownClaim::new(first)],
            hidden: Vec::new(),
        }
    }

    /// Adds a claim. It must not have a higher priority than the earlier ones.
    fn add(&mut self, next: JudgedClaim<'a>) {
        if next.priority() != self.shown[0].judged.priority() {
            self.hidden.push(next);
            return;
        }

        // The claims of one comparison arrive in a row.
        let repeated = self
            .shown
            .iter_mut()
            .rev()
            .take_while(|shown| ptr::eq(shown.judged.pair, next.pair))
            .find(|shown| shown.is_repeated_by(next.claim));
        let Some(repeated) = repeated else {
            self.shown.push(ShownClaim::new(next));
            return;
        };

        if next.claim.impact > repeated.worst.impact {
            repeated.worst = next.claim;
        }
        self.hidden.push(next);
    }

    /// Returns the level of the finding.
    pub fn level(&self) -> Level {
        self.shown[0].judged.level
    }

    /// Returns the claims that become occurrences.
    pub fn shown_claims(&self) -> impl Iterator<Item = JudgedClaim<'a>> {
        self.shown.iter().map(|shown| shown.judged)
    }

    /// Returns all claims, with the hidden ones last.
    pub fn claims(&self) -> impl Iterator<Item = JudgedClaim<'a>> {
        self.shown_claims().chain(self.hidden.iter().copied())
    }

    /// Returns the errors and warnings among all claims. Only those need to be accepted.
    pub fn errors_and_warnings(&self) -> impl Iterator<Item = JudgedClaim<'a>> {
        self.claims()
            .filter(|judged| judged.level >= Level::Warning)
    }

    /// Returns the claim that names the rule and is put into words: the one against the newest
    /// version. If any claim is about reading, it has the rule of the first such claim, which is
    /// the one that the broker would report.
    pub fn main(&self) -> JudgedClaim<'a> {
        let rule = self
            .shown_claims()
            .map(|judged| judged.claim)
            .find(|claim| claim.direction.is_some() || claim.broker_rejection.is_some())
            .map(|claim| claim.rule);
        self.shown_claims()
            .filter(|judged| rule.is_none_or(|rule| judged.claim.rule == rule))
            .min_by_key(|judged| Reverse(judged.pair.existing))
            .unwrap_or(self.shown[0].judged)
    }

    /// Returns the position of the main violation in the proposed version, or else that of another.
    pub fn location(&self) -> Option<Location> {
        std::iter::once(self.main())
            .chain(self.shown_claims())
            .find_map(|judged| judged.claim.site.new_location())
    }

    /// Returns a registry's names for what it refuses, each once.
    pub fn registry_reasons(&self) -> Vec<String> {
        let refusals = self
            .claims()
            .filter_map(|judged| judged.claim.registry_refusal.as_ref());
        refusals
            .filter_map(|refusal| refusal.name.clone())
            .unique()
            .collect()
    }

    /// Returns the changes of all claims against the version of the main claim, starting with its
    /// own, and each once.
    pub fn changes(&self) -> Vec<Change> {
        let main = self.main();
        let others = self
            .claims()
            .filter(|judged| judged.pair.existing == main.pair.existing)
            .flat_map(|judged| &judged.claim.changes);
        main.claim
            .changes
            .iter()
            .chain(others)
            .unique()
            .cloned()
            .collect()
    }
}

//! If a change breaks in one direction only, there is an order of upgrades in which it hurts
//! nobody. This says whom to upgrade first, and how the check passes then.

use foldhash::HashMap;

use crate::check::merge::{ClaimGroup, GroupKey};
use crate::check::timeline::Timeline;
use crate::lang::{AnyClaim, Pair, Usage};
use crate::model::{Direction, Impact, Level, Operation, Profile};

/// The violations of each finding in both directions, whether the strategy selects them or not.
pub struct Advice<'a> {
    timeline: &'a Timeline<'a>,
    /// The claims about reading, and the other errors.
    claims_by_key: HashMap<GroupKey<'a>, Vec<&'a AnyClaim>>,
}

impl<'a> Advice<'a> {
    /// Indexes the claims about one proposed version.
    pub fn new(timeline: &'a Timeline<'a>, pairs: &'a [Pair]) -> Self {
        let mut claims_by_key: HashMap<_, Vec<_>> = HashMap::default();
        for pair in pairs {
            for claim in pair.claims.iter().chain(&pair.opposite) {
                if claim.direction.is_some() || timeline.levels().level(claim) == Level::Error {
                    let key = GroupKey::new(pair, claim);
                    claims_by_key.entry(key).or_default().push(claim);
                }
            }
        }
        Self {
            timeline,
            claims_by_key,
        }
    }

    /// Returns another way out of an error than undoing the change, if there is one. `usage` says
    /// who uses the edited declaration, if that is known.
    pub fn for_error(&self, group: &ClaimGroup<'a>, usage: Option<&Usage>) -> Option<String> {
        // A consumer has no say in the order of upgrades.
        let broker = self.timeline.subject.broker.unwrap_or_default();
        if broker.operation == Some(Operation::Consume) {
            return None;
        }

        let main = group.main();
        let claims = self
            .claims_by_key
            .get(&GroupKey::new(main.pair, main.claim))?;
        let safe = safe_direction(claims)?;
        let is_in_request = usage.is_some_and(|usage| usage.is_in_request);

        // No strategy passes a broken response, because each asks for those in both directions.
        if harmful(claims).any(|claim| claim.is_in_response) {
            if is_in_request {
                return None;
            }
            let first = match safe {
                Direction::Backward => "clients",
                Direction::Forward => "servers",
            };
            return Some(format!("upgrade all {first} first, and accept the change"));
        }

        let who = match safe {
            Direction::Backward if is_in_request => "all servers and other readers first",
            Direction::Backward => "all readers first",
            Direction::Forward if is_in_request => {
                "all clients and other writers first, if no old data is stored"
            }
            Direction::Forward => "all writers first, if no old data is stored",
        };
        let how = self.how_to_pass(claims, safe)?;
        Some(format!("upgrade {who}, and {how}"))
    }

    /// Says what makes the check pass for those who upgrade in the safe order.
    fn how_to_pass(&self, claims: &[&AnyClaim], safe: Direction) -> Option<String> {
        let timeline = self.timeline;
        let strategy = if timeline.options.strategy.is_transitive() {
            format!("{safe}_TRANSITIVE")
        } else {
            safe.to_string()
        };

        // A conservative rule may object even where no value is affected.
        let errors: Vec<_> = claims
            .iter()
            .filter(|claim| claim.counts_for(safe))
            .filter(|claim| timeline.levels().level_for(claim, &[safe]) == Level::Error)
            .collect();
        // The registry would refuse the schema whatever is accepted here.
        if errors.iter().any(|claim| claim.registry_refusal.is_some()) {
            return None;
        }
        if !errors.is_empty() {
            return match timeline.levels().profile {
                Profile::Standard => Some(format!("use `--profile wire --strategy {strategy}`")),
                // So would the broker.
                profile if profile.mirrors_broker() => None,
                _ => Some("accept the change".to_owned()),
            };
        }

        if timeline.history.live.strategy.is_some() {
            return Some(format!("set the strategy in the registry to {strategy}"));
        }
        Some(format!("use `--strategy {strategy}`"))
    }
}

/// Returns the direction in which no value is affected, if values are known to be affected in the
/// other one.
fn safe_direction(claims: &[&AnyClaim]) -> Option<Direction> {
    let broken = harmful(claims).next()?.direction?;
    for claim in harmful(claims) {
        if claim.direction != Some(broken) || claim.impact.is_none() {
            return None;
        }
    }
    Some(broken.opposite())
}

/// Returns the claims that are not known to be harmless. A refusal says nothing about values.
fn harmful<'c>(claims: &[&'c AnyClaim]) -> impl Iterator<Item = &'c AnyClaim> {
    claims
        .iter()
        .copied()
        .filter(|claim| claim.impact != Some(Impact::None) && claim.registry_refusal.is_none())
}

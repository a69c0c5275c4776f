//! If a change breaks in one direction only, there is an order of upgrades in which it hurts
//! nobody. This says whom to upgrade first, and how the check passes then.

use foldhash::HashMap;

use crate::check::context::CheckContext;
use crate::check::merge::{GroupKey, ViolationGroup};
use crate::lang::{AnyViolation, Pair, Usage};
use crate::model::{Direction, Impact, Level, Operation, Profile};

/// The violations of each finding in both directions, whether the strategy selects them or not.
pub struct Advice<'a> {
    context: &'a CheckContext<'a>,
    /// The violations about reading, and the other errors.
    violations_by_key: HashMap<GroupKey<'a>, Vec<&'a AnyViolation>>,
}

impl<'a> Advice<'a> {
    /// Indexes the violations about one proposed version.
    pub fn new(context: &'a CheckContext<'a>, pairs: &'a [Pair]) -> Self {
        let mut violations_by_key: HashMap<_, Vec<_>> = HashMap::default();
        for pair in pairs {
            for violation in pair.violations.iter().chain(&pair.opposite) {
                if violation.direction.is_some()
                    || context.levels().level(violation) == Level::Error
                {
                    let key = GroupKey::new(pair, violation);
                    violations_by_key.entry(key).or_default().push(violation);
                }
            }
        }
        Self {
            context,
            violations_by_key,
        }
    }

    /// Returns another way out of an error than undoing the change, if there is one. `usage` says
    /// who uses the edited declaration, if that is known.
    pub fn for_error(&self, group: &ViolationGroup<'a>, usage: Option<&Usage>) -> Option<String> {
        // A consumer has no say in the order of upgrades.
        let broker = self.context.subject.broker.unwrap_or_default();
        if broker.operation == Some(Operation::Consume) {
            return None;
        }

        let main = group.main();
        let violations = self
            .violations_by_key
            .get(&GroupKey::new(main.pair, main.violation))?;
        let safe = safe_direction(violations)?;
        let is_in_request = usage.is_some_and(|usage| usage.is_in_request);

        // No strategy passes a broken response, because each asks for those in both directions.
        if harmful(violations).any(|violation| violation.is_in_response) {
            if is_in_request || group.blocks_deployment() {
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
        let how = self.how_to_pass(violations, safe)?;
        Some(format!("upgrade {who}, and {how}"))
    }

    /// Says what makes the check pass for those who upgrade in the safe order.
    fn how_to_pass(&self, violations: &[&AnyViolation], safe: Direction) -> Option<String> {
        let context = self.context;
        let strategy = if context.options.strategy.is_transitive() {
            format!("{safe}_TRANSITIVE")
        } else {
            safe.to_string()
        };

        // A conservative rule may object even where no value is affected.
        let errors: Vec<_> = violations
            .iter()
            .filter(|violation| violation.counts_for(safe))
            .filter(|violation| context.levels().level_for(violation, &[safe]) == Level::Error)
            .collect();
        // The registry would reject the schema whatever is accepted here.
        if errors
            .iter()
            .any(|violation| violation.registry_rejection.is_some())
        {
            return None;
        }
        if !errors.is_empty() {
            return match context.levels().profile {
                Profile::Standard => Some(format!("use `--profile wire --strategy {strategy}`")),
                // So would the broker.
                profile if profile.mirrors_broker() => None,
                _ => Some("accept the change".to_owned()),
            };
        }

        if context.inherited_strategy().is_some() {
            return Some(format!("set the strategy in the registry to {strategy}"));
        }
        if context.levels().gates_deployment && context.roots.live.is_some() {
            return Some(format!(
                "set the strategy to {strategy}, both here and in the registry"
            ));
        }
        Some(format!("use `--strategy {strategy}`"))
    }
}

/// Returns the direction in which no value is affected, if values are known to be affected in the
/// other one.
fn safe_direction(violations: &[&AnyViolation]) -> Option<Direction> {
    let broken = harmful(violations).next()?.direction?;
    for violation in harmful(violations) {
        if violation.direction != Some(broken) || violation.impact.is_none() {
            return None;
        }
    }
    Some(broken.opposite())
}

/// Returns the violations that are not known to be harmless. A rejection says nothing about values.
fn harmful<'c>(violations: &[&'c AnyViolation]) -> impl Iterator<Item = &'c AnyViolation> {
    violations.iter().copied().filter(|violation| {
        violation.impact != Some(Impact::None) && violation.registry_rejection.is_none()
    })
}

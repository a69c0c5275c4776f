//! Suggests an upgrade order for a change that breaks in one direction only.
//!
//! All changes of a version are deployed together, so an order is suggested only if no other error
//! breaks it.

use foldhash::HashMap;

use crate::check::context::CheckContext;
use crate::check::merge::{GroupKey, ViolationGroup};
use crate::lang::{AnyViolation, ComparisonResult, Removals, Rollout, Usage};
use crate::model::rules::generated_code_changed;
use crate::model::{ChangeKind, Direction, Impact, Level, LevelPolicy, Operation, Profile};

/// Ends the help for steps that keep data readable, but still fail as `GENERATED_CODE_CHANGED`.
const THEN_ACCEPT: &str = "; then accept the change to generated code";

/// An index of each finding's violations in both directions, regardless of the strategy.
pub struct Advice<'a> {
    context: &'a CheckContext<'a>,
    /// Directional violations, plus all other errors.
    violations_by_key: HashMap<GroupKey<'a>, Vec<&'a AnyViolation>>,
    /// Help text explaining how to make the check pass, such as by changing the strategy, for each
    /// direction that is safe.
    steps: HashMap<Direction, String>,
    /// The directions that are safe for responses when requests flow the opposite way.
    safe_for_responses: Vec<Direction>,
}

impl<'a> Advice<'a> {
    /// Indexes the violations of one proposed version.
    pub fn new(context: &'a CheckContext<'a>, results: &'a [ComparisonResult]) -> Self {
        let mut violations_by_key: HashMap<_, Vec<_>> = HashMap::default();
        for result in results {
            for violation in result.violations.iter().chain(&result.opposite) {
                if violation.direction.is_some()
                    || context.levels().level(violation) == Level::Error
                {
                    let key = GroupKey::new(result, violation);
                    violations_by_key.entry(key).or_default().push(violation);
                }
            }
        }

        let all: Vec<_> = violations_by_key.values().flatten().copied().collect();
        let rollout = Rollout::from_results(results);
        // A removal normally makes every upgrade order unsafe, and so does a number that was reused in an
        // earlier version. The exception is a removal that is among these violations, since the suggested
        // order accounts for it.
        let has_unsafe_removal = (rollout.removals != Removals::None
            || rollout.inherited_reuse.is_some())
            && !all.iter().any(|violation| has_removal(violation));
        let mut steps = HashMap::default();
        let mut safe_for_responses = Vec::new();
        for direction in Direction::BOTH {
            // Readers fail on a type that their Avro union lacks. `Forward` means that clients go first, and
            // they would call endpoints that old servers do not have.
            if has_unsafe_removal
                || rollout.loses_field_values
                || rollout.changes_union
                || (direction == Direction::Forward && rollout.adds_endpoints)
            {
                continue;
            }
            if let Some(step) = how_to_pass(context, &all, direction) {
                steps.insert(direction, step);
            }
            if !breaks_calls(context.levels(), &all, direction) {
                safe_for_responses.push(direction.opposite());
            }
        }
        Self {
            context,
            violations_by_key,
            steps,
            safe_for_responses,
        }
    }

    /// Suggests an alternative to reverting the change, if any. `usage` lists the users of the
    /// changed declaration, if known.
    pub fn for_error(&self, group: &ViolationGroup<'a>, usage: Option<&Usage>) -> Option<String> {
        // A consumer cannot control the upgrade order.
        let broker = self.context.subject.broker.unwrap_or_default();
        if broker.operation == Some(Operation::Consume) {
            return None;
        }

        let main = group.main();
        let violations = self
            .violations_by_key
            .get(&GroupKey::new(main.result, main.violation))?;
        let safe = safe_direction(violations)?;
        let is_in_request = usage.is_some_and(|usage| usage.is_in_request);

        // Every strategy checks responses in both directions, so switching strategies does not
        // help.
        if maybe_harmful(violations).any(|violation| violation.is_in_response) {
            // The advice is to accept the change, which has no effect if it blocks a deployment.
            if group.blocks_deployment() || !self.safe_for_responses.contains(&safe) {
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
        let how = self.steps.get(&safe)?;
        Some(format!("upgrade {who}, and {how}"))
    }
}

/// Returns help text explaining how to make the check pass, assuming that data is only read in the
/// `safe` direction.
fn how_to_pass(
    context: &CheckContext<'_>,
    violations: &[&AnyViolation],
    safe: Direction,
) -> Option<String> {
    let strategy = strategy_for(context, safe);
    let levels = context.levels();
    let errors = errors_in(levels, violations, safe);
    if errors.is_empty() {
        let mut how = how_to_set_strategy(context, &strategy);
        let mut nodes = violations.iter().map(|violation| &violation.node);
        if nodes.any(|node| node.fails_for_generated_code()) {
            how.push_str(THEN_ACCEPT);
        }
        return Some(how);
    }

    // Accepting the break locally does not stop a registry or broker from rejecting it.
    let is_rejected =
        levels.profile.mirrors_broker() || errors.iter().any(|error| error.is_rejected_by_server());
    if is_rejected || maybe_harmful(&errors).next().is_some() {
        return None;
    }

    // The remaining errors do not affect any values, so the `wire` profile may allow them.
    let wire = LevelPolicy {
        profile: Profile::Wire,
        ..levels.clone()
    };
    if levels.profile == Profile::Standard && errors_in(&wire, &errors, safe).is_empty() {
        return Some(format!("use `--profile wire --strategy {strategy}`"));
    }
    Some("accept the change".to_owned())
}

/// Completes the help for an `edit` that only lets new readers read old data, such as adding an Avro
/// alias. Unless the strategy only checks that direction, the user must also change the strategy.
pub fn with_backward_strategy(context: &CheckContext<'_>, edit: String) -> String {
    let mut help = edit;
    if context.options.strategy.directions() != [Direction::Backward] {
        let how = how_to_set_strategy(context, &strategy_for(context, Direction::Backward));
        help = format!("{help}, upgrade all readers first, and {how}");
    }
    // An alias does not bring back the old name in generated code.
    if context.levels().enforces(&generated_code_changed::RULE) {
        help.push_str(THEN_ACCEPT);
    }
    help
}

/// Names the strategy that checks the same versions as the current one, but only in one direction.
fn strategy_for(context: &CheckContext<'_>, direction: Direction) -> String {
    if context.options.strategy.is_transitive() {
        format!("{direction}_TRANSITIVE")
    } else {
        direction.to_string()
    }
}

fn how_to_set_strategy(context: &CheckContext<'_>, strategy: &str) -> String {
    if context.inherited_strategy().is_some() {
        return format!("set the strategy in the registry to {strategy}");
    }
    if context.levels().gates_deployment && context.subject.inputs.live().is_some() {
        return format!("set the strategy to {strategy}, both here and in the registry");
    }
    format!("use `--strategy {strategy}`")
}

/// Returns the violations that fail a check in one direction.
fn errors_in<'v>(
    levels: &LevelPolicy,
    violations: &[&'v AnyViolation],
    direction: Direction,
) -> Vec<&'v AnyViolation> {
    violations
        .iter()
        .copied()
        .filter(|violation| violation.counts_for(direction))
        .filter(|violation| levels.level_for(violation, &[direction]) == Level::Error)
        .collect()
}

/// Whether RPCs still break if one side is upgraded first, so that requests are read in the
/// `requests` direction and responses in the opposite direction.
fn breaks_calls(levels: &LevelPolicy, violations: &[&AnyViolation], requests: Direction) -> bool {
    let errors = errors_in(levels, violations, requests);
    maybe_harmful(&errors)
        .any(|error| error.direction != Some(requests) || !is_only_in_responses(error))
}

fn has_removal(violation: &AnyViolation) -> bool {
    let mut changes = violation.changes.iter();
    changes.any(|change| change.kind() == ChangeKind::Removal)
}

fn is_only_in_responses(violation: &AnyViolation) -> bool {
    violation.is_in_response
        && violation
            .node
            .usage()
            .is_none_or(|usage| !usage.is_in_request)
}

/// Returns the safe direction, if values are known to be affected in exactly one direction.
fn safe_direction(violations: &[&AnyViolation]) -> Option<Direction> {
    let broken = maybe_harmful(violations).next()?.direction?;
    for violation in maybe_harmful(violations) {
        if violation.direction != Some(broken) || violation.impact.is_none() {
            return None;
        }
    }
    Some(broken.opposite())
}

/// Returns the violations not known to be harmless. Skips a Confluent registry's rejections, which do not
/// indicate the impact on values.
fn maybe_harmful<'c>(violations: &[&'c AnyViolation]) -> impl Iterator<Item = &'c AnyViolation> {
    violations.iter().copied().filter(|violation| {
        violation.impact != Some(Impact::None) && violation.confluent_rejection.is_none()
    })
}

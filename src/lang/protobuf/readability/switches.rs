//! Handles fields and methods that switched to another type. The two types are compared structurally, and
//! differences are reported on the field or method, since that is where the edit was made.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::compiler::schema::{Aspect, ElementId, Target};
use crate::lang::protobuf::compare::diff::{NodePair, Switch};
use crate::lang::protobuf::explain::example::ProtobufEvidence;
use crate::lang::protobuf::rules::not_compared;
use crate::lang::protobuf::rules::violation::{Context, FieldPair, ProtobufViolation, Reading};
use crate::model::{Change, Description, Impact, OldNew, Property, Rule, RuleClass};
use crate::wording::simple_name;

/// The field or method that switched to another type.
#[derive(Clone)]
pub struct TypeUser {
    node: NodePair,
    /// The `type`, `request` or `response` change.
    change: Change,
    types: OldNew<Target>,
    /// The combined impact of all differences between the types.
    impact: Impact,
    evidence: Option<ProtobufEvidence>,
}

impl TypeUser {
    /// Creates a `TypeUser` for a field that switched to another type.
    pub fn of_fields(reading: &mut Reading<'_>, pair: &FieldPair<'_>) -> Self {
        let types = reading.versions(pair.fields.map(|field| field.target));
        let change = reading.changes_of(pair, &[Property::Type]).pop();
        let names = reading.matching.pools.type_names(types).unwrap_or_default();
        Self {
            node: reading.node_of(pair, Aspect::Type),
            change: change.unwrap_or_else(|| Change::new(Property::Type, names)),
            types,
            impact: reading.impact_of(pair),
            evidence: reading.evidence(pair),
        }
    }

    /// Creates a `TypeUser` if `switch` applies to a method's request or response.
    pub(super) fn of_method(reading: &mut Reading<'_>, switch: &Switch) -> Option<Self> {
        let declarations = switch.node.declarations.both()?;
        if !matches!(declarations.new, ElementId::Method(..)) {
            return None;
        }

        let messages = switch.types.map(Target::message).both()?;
        Some(Self {
            node: switch.node,
            change: switch.change.clone(),
            types: switch.types,
            impact: reading.impacts.of_message(reading.roles(messages)),
            evidence: None,
        })
    }

    /// Combines one rule's violations inside the two types into a single violation on the field or
    /// method.
    pub fn violation(&self, reading: &Reading<'_>, inner: &InnerViolations) -> ProtobufViolation {
        let mut changes = vec![self.change.clone()];
        changes.extend(inner.changes.iter().cloned());

        // `self.impact` describes a completed comparison of the binary format, so JSON and
        // undecided violations keep their own impact.
        let impact = match inner.rule().class {
            RuleClass::Undecided | RuleClass::Json => inner.worst.impact,
            _ => Some(self.impact),
        };

        // A method has no enclosing message to encode, so reuse the example of the violation found
        // inside its request or response.
        let evidence = match self.node.declarations.new {
            Some(ElementId::Method(..)) => inner.worst.node.evidence.as_deref().cloned(),
            _ => self.evidence.clone(),
        };

        let types = self.types;
        let worst = Arc::clone(&inner.worst);
        let mut violation =
            reading.violation(inner.rule(), self.node, changes, impact, move |context| {
                describe(context, types, &worst)
            });
        violation.cause = inner.worst.cause;
        violation.with_evidence(evidence)
    }
}

/// All violations of one rule between the two types of a switch.
pub struct InnerViolations {
    /// The first violation with the worst impact, used for the description.
    worst: Arc<ProtobufViolation>,
    /// The changes from all violations, so that accepting the switch does not also accept
    /// later changes.
    changes: Vec<Change>,
}

impl InnerViolations {
    pub fn of_one(violation: ProtobufViolation) -> Self {
        Self {
            changes: changes_inside(&violation).collect(),
            worst: Arc::new(violation),
        }
    }

    /// Merges violations of the same rule. Returns `None` if there are none.
    pub(super) fn of_all(violations: Vec<ProtobufViolation>) -> Option<Self> {
        let changes = Change::abridge(violations.iter().flat_map(changes_inside).collect());
        let worst = violations
            .into_iter()
            .min_by_key(|violation| Reverse(violation.impact))?;
        Some(Self {
            worst: Arc::new(worst),
            changes,
        })
    }

    pub(super) fn rule(&self) -> &'static Rule {
        self.worst.rule
    }

    /// Returns the worst impact of any single violation.
    pub(super) fn impact(&self) -> Option<Impact> {
        self.worst.impact
    }
}

fn changes_inside(violation: &ProtobufViolation) -> impl Iterator<Item = Change> {
    let changes = violation.changes.iter();
    changes.map(|change| change.inside(violation.element.clone()))
}

fn describe(
    context: &mut Context<'_, '_>,
    types: OldNew<Target>,
    worst: &ProtobufViolation,
) -> Description {
    if *worst.rule == not_compared::RULE {
        return not_compared::describe_types(context);
    }
    if worst.is_undecided {
        return worst.describe_within(context);
    }

    // Show the types' simple names if they differ, and their full names otherwise.
    let mut names = context.pools.type_names(types).unwrap_or_default();
    if simple_name(names.old) != simple_name(names.new) {
        names = names.map(simple_name);
    }
    let OldNew { old, new } = names;

    let message = format!("{} changed from `{old}` to `{new}`", context.subject());
    // If the latest version already has the new type, and a member was added to it since, that member must
    // move. Restoring the old type would break the latest version.
    let help = match (worst.repair_within(context), context.node.declarations.new) {
        (Some(repair), _) => format!("for `{}`, {repair}", worst.element),
        (None, Some(ElementId::Method(..))) => {
            let advice = format!("keep `{old}` and add a new method that uses `{new}`");
            context.with_deleted_types(vec![types.old], advice)
        }
        (None, _) => context.add_field_instead(),
    };
    Description {
        difference: Some(worst.describe_within(context).message),
        ..Description::new(message, help)
    }
}

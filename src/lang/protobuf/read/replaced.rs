//! A field or method uses another type than before. The two types are compared by their structure,
//! and what differs is handled for the field or method, because that is what was edited.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::lang::protobuf::diff::{NodePair, Replacement};
use crate::lang::protobuf::example::ProtobufEvidence;
use crate::lang::protobuf::rules::not_compared;
use crate::lang::protobuf::schema::{Aspect, ElementId, Target};
use crate::lang::protobuf::violation::{Context, FieldPair, ProtobufViolation, Reading};
use crate::model::{Change, Description, Impact, Levels, OldNew, Property, Rule};
use crate::wording::simple_name;

/// The field or method whose type was replaced.
#[derive(Clone)]
pub struct TypeUser {
    node: NodePair,
    /// Its change of `type`, `request` or `response`.
    change: Change,
    types: OldNew<Target>,
    /// What happens to its values, with all that differs inside the types.
    impact: Impact,
    evidence: Option<ProtobufEvidence>,
}

impl TypeUser {
    /// Returns the user for two fields whose types are not versions of each other.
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

    /// Returns the user for a replacement, if that is the request or the response of a method.
    pub(super) fn of_method(reading: &mut Reading<'_>, replacement: &Replacement) -> Option<Self> {
        let declarations = replacement.node.declarations.both()?;
        if !matches!(declarations.new, ElementId::Method(..)) {
            return None;
        }

        let messages = replacement.types.map(Target::message).both()?;
        Some(Self {
            node: replacement.node,
            change: replacement.change.clone(),
            types: replacement.types,
            impact: reading.impacts.of_message(reading.roles(messages)),
            evidence: None,
        })
    }

    /// Turns what one rule says about the members of the two types into one violation about the
    /// field or method that uses them.
    pub fn violation(&self, reading: &Reading<'_>, inner: &InnerViolations) -> ProtobufViolation {
        let mut changes = vec![self.change.clone()];
        changes.extend(inner.changes.iter().cloned());

        // `self.impact` is about binary data that could be compared.
        let impact = match inner.rule().levels {
            Levels::Undecided | Levels::Json => inner.worst.impact,
            _ => Some(self.impact),
        };

        // A method is not part of a message, so the example is about the field inside.
        let evidence = match self.node.declarations.new {
            Some(ElementId::Method(..)) => inner.worst.node.evidence.as_deref().cloned(),
            _ => self.evidence.clone(),
        };

        let types = self.types;
        let worst = Arc::clone(&inner.worst);
        let violation =
            reading.violation(inner.rule(), self.node, changes, impact, move |context| {
                describe(context, types, &worst)
            });
        violation.with_evidence(evidence)
    }
}

/// All that one rule says about two types that are not versions of each other.
pub struct InnerViolations {
    /// The first of those with the worst impact. It is the one that is described.
    worst: Arc<ProtobufViolation>,
    /// The changes of all. With them, accepting the replacement does not accept further ones.
    changes: Vec<Change>,
}

impl InnerViolations {
    /// Starts with one violation.
    pub fn of_one(violation: ProtobufViolation) -> Self {
        Self {
            changes: changes_inside(&violation).collect(),
            worst: Arc::new(violation),
        }
    }

    /// Sums up violations of one rule. Returns `None` if there are none.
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

    /// Returns the worst impact of a single difference.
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

    // Simple names are enough if they differ.
    let mut names = context.pools.type_names(types).unwrap_or_default();
    if simple_name(names.old) != simple_name(names.new) {
        names = names.map(simple_name);
    }
    let OldNew { old, new } = names;

    let message = format!("{} changed from `{old}` to `{new}`", context.subject());
    let help = match context.node.declarations.new {
        Some(ElementId::Method(..)) => {
            format!("keep `{old}`, and add a new method that uses `{new}`")
        }
        _ => context.add_field_instead(),
    };
    Description {
        difference: Some(worst.describe_within(context).message),
        ..Description::new(message, help)
    }
}

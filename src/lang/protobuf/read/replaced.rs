//! A field or method uses another type than before. The two types are compared by their structure,
//! and what differs is claimed for the field or method, because that is what was edited.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::lang::protobuf::claim::{Context, FieldPair, ProtobufClaim, Reading};
use crate::lang::protobuf::diff::{Replacement, Site};
use crate::lang::protobuf::example::ProtobufEvidence;
use crate::lang::protobuf::rules::not_compared;
use crate::lang::protobuf::schema::{Aspect, ElementId, Target};
use crate::model::{Change, Description, Impact, Levels, OldNew, Property, Rule};
use crate::wording::simple_name;

/// The field or method whose type was replaced.
#[derive(Clone)]
pub struct TypeUser {
    site: Site,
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
            site: reading.site_of(pair, Aspect::Type),
            change: change.unwrap_or_else(|| Change::new(Property::Type, names)),
            types,
            impact: reading.impact_of(pair),
            evidence: reading.evidence(pair),
        }
    }

    /// Returns the user for a replacement, if that is the request or the response of a method.
    pub(super) fn of_method(reading: &mut Reading<'_>, replacement: &Replacement) -> Option<Self> {
        let declarations = replacement.site.declarations.both()?;
        if !matches!(declarations.new, ElementId::Method(..)) {
            return None;
        }

        let messages = replacement.types.map(Target::message).both()?;
        Some(Self {
            site: replacement.site,
            change: replacement.change.clone(),
            types: replacement.types,
            impact: reading.impacts.of_message(reading.roles(messages)),
            evidence: None,
        })
    }

    /// Turns what one rule says about the members of the two types into one claim about the field
    /// or method that uses them.
    pub fn claim(&self, reading: &Reading<'_>, inner: &InnerClaims) -> ProtobufClaim {
        let mut changes = vec![self.change.clone()];
        changes.extend(inner.changes.iter().cloned());

        // `self.impact` is about binary data that could be compared.
        let impact = match inner.rule().levels {
            Levels::Undecided | Levels::Json => inner.worst.impact,
            _ => Some(self.impact),
        };

        // A method is not part of a message, so the example is about the field inside.
        let evidence = match self.site.declarations.new {
            Some(ElementId::Method(..)) => inner.worst.site.evidence.as_deref().cloned(),
            _ => self.evidence.clone(),
        };

        let types = self.types;
        let worst = Arc::clone(&inner.worst);
        let claim = reading.claim(inner.rule(), self.site, changes, impact, move |context| {
            describe(context, types, &worst)
        });
        claim.with_evidence(evidence)
    }
}

/// All that one rule says about two types that are not versions of each other.
pub struct InnerClaims {
    /// The first of those with the worst impact. It is the one that is described.
    worst: Arc<ProtobufClaim>,
    /// The changes of all. With them, accepting the replacement does not accept further ones.
    changes: Vec<Change>,
}

impl InnerClaims {
    /// Starts with one claim.
    pub fn of_one(claim: ProtobufClaim) -> Self {
        Self {
            changes: changes_inside(&claim).collect(),
            worst: Arc::new(claim),
        }
    }

    /// Sums up claims of one rule. Returns `None` if there are none.
    pub(super) fn of_all(claims: Vec<ProtobufClaim>) -> Option<Self> {
        let changes = Change::abridge(claims.iter().flat_map(changes_inside).collect());
        let worst = claims
            .into_iter()
            .min_by_key(|claim| Reverse(claim.impact))?;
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

fn changes_inside(claim: &ProtobufClaim) -> impl Iterator<Item = Change> {
    let changes = claim.changes.iter();
    changes.map(|change| change.inside(claim.element.clone()))
}

fn describe(
    context: &mut Context<'_, '_>,
    types: OldNew<Target>,
    worst: &ProtobufClaim,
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
    let help = match context.site.declarations.new {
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

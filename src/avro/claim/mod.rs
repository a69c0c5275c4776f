//! Turns the problems of readers and the changes of a diff into claims.
//!
//! Every kind of problem with reading belongs to one rule, and this file says which. `claimer`
//! gives each such claim the changes that cause it, and `leftovers` has the rules for all others.

mod site;
mod unneeded_defaults;
mod displaced_fields;
mod leftovers;
mod claimer;

pub(super) use claimer::AvroClaimer;
use site::AvroCause;
pub use site::AvroSite;

use super::resolve::{Problem, ProblemKind};
use super::rules::{
    avro_default_missing, avro_type_not_readable, avro_union_not_readable, avro_value_not_readable,
    avro_values_affected,
};
use super::schema::AvroSchema;
use crate::model::{Claim, Concern, Description, Direction, Impact, OldNew, Property, Rule};
use crate::protobuf::rules::package_renamed;
use crate::wording::shorten;

/// The rule for a kind of problem, and the function that puts such a problem into words.
struct ProblemRule {
    rule: &'static Rule,
    describe: fn(&Problem) -> Description,
}

impl Problem {
    /// Returns the claim of the rule for this kind of problem.
    fn into_claim(self) -> Claim<AvroSite> {
        let Self {
            kind,
            direction,
            offsets,
            ..
        } = self;
        let element = self.element.clone();
        let changes = vec![self.change.clone()];

        let mut claim = AvroCause::Reading(Box::new(self)).claim(element, changes, offsets);
        claim.concern = concern_for(kind, claim.rule);
        claim.direction = Some(direction);
        claim.impact = impact_for(kind);
        claim
    }
}

/// Returns the claim that a schema was not compared completely, in one direction or at all.
pub fn limit_exceeded(schema: &AvroSchema, direction: Option<Direction>) -> Claim<AvroSite> {
    let element = shorten(schema.describe(schema.root));
    let mut claim = AvroCause::LimitExceeded.claim(element, Vec::new(), OldNew::default());
    claim.direction = direction;
    claim
}

/// Returns the rule that reports a kind of problem.
fn rule_for(kind: ProblemKind) -> ProblemRule {
    match kind {
        ProblemKind::Type | ProblemKind::Root | ProblemKind::Unresolvable(_) => ProblemRule {
            rule: &avro_type_not_readable::RULE,
            describe: avro_type_not_readable::describe,
        },
        ProblemKind::UnionMember => ProblemRule {
            rule: &avro_union_not_readable::RULE,
            describe: avro_union_not_readable::describe,
        },
        ProblemKind::MissingDefault | ProblemKind::InvalidDefault => ProblemRule {
            rule: &avro_default_missing::RULE,
            describe: avro_default_missing::describe,
        },
        ProblemKind::UnknownSymbol
        | ProblemKind::Scale
        | ProblemKind::ConfusedMember
        | ProblemKind::RenamedRecord
        | ProblemKind::UnusableDefault => ProblemRule {
            rule: &avro_value_not_readable::RULE,
            describe: avro_value_not_readable::describe,
        },
        ProblemKind::ReplacedSymbol | ProblemKind::RenamedField | ProblemKind::Inexact => {
            ProblemRule {
                rule: &avro_values_affected::RULE,
                describe: avro_values_affected::describe,
            }
        }
        ProblemKind::RenamedNamespace => ProblemRule {
            rule: &package_renamed::RULE,
            describe: describe_renamed_namespace,
        },
    }
}

/// Returns what was done to the element. A check later merges the claims with the same element and
/// the same concern into one finding.
fn concern_for(kind: ProblemKind, rule: &Rule) -> Concern {
    match kind {
        ProblemKind::Type
        | ProblemKind::Root
        | ProblemKind::Unresolvable(_)
        | ProblemKind::UnionMember
        | ProblemKind::Inexact => Concern::Property(Property::Type),
        ProblemKind::Scale | ProblemKind::RenamedNamespace => Concern::Rule(rule.id),
        _ => Concern::Identity,
    }
}

/// Returns what happens to a value in the worst case, if that is known.
fn impact_for(kind: ProblemKind) -> Option<Impact> {
    match kind {
        ProblemKind::RenamedNamespace => None,
        ProblemKind::RenamedField => Some(Impact::Lost),
        ProblemKind::Scale
        | ProblemKind::ConfusedMember
        | ProblemKind::ReplacedSymbol
        | ProblemKind::Inexact => Some(Impact::Misread),
        _ => Some(Impact::Refused),
    }
}

fn describe_renamed_namespace(problem: &Problem) -> Description {
    let namespaces = problem.change.texts();
    package_renamed::describe_names("types", "namespace", namespaces)
}

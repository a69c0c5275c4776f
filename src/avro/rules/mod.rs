//! The rules for Avro, with one file and one page each.
//!
//! Every kind of problem belongs to one of them, or to a rule about edits that Protobuf has, too.
//! This file says which, and turns a problem into the difference that the rest of a check uses.

pub mod avro_default_missing;
pub mod avro_type_not_readable;
pub mod avro_union_not_readable;
pub mod avro_value_not_readable;
pub mod avro_values_affected;

use super::resolve::{AvroMember, Problem, ProblemKind};
use crate::model::{Change, Claim, Concern, Description, Impact, Property, Rule};
use crate::protobuf::rules::{added, enum_value_removed, field_removed, package_renamed};

/// All rules for Avro.
pub static RULES: &[&Rule] = &[
    &avro_type_not_readable::RULE,
    &avro_union_not_readable::RULE,
    &avro_default_missing::RULE,
    &avro_value_not_readable::RULE,
    &avro_values_affected::RULE,
];

/// The rule for a kind of problem, and the function that puts such a problem into words.
struct ProblemRule {
    rule: &'static Rule,
    describe: fn(&Problem) -> Description,
}

impl Problem {
    /// Returns the problem as a claim, which is what profiles and strategies judge.
    pub fn into_claim(self) -> Claim<Self> {
        let rule = rule_for(self.kind).rule;
        let mut claim = Claim::new(rule, self.element.clone(), Vec::new(), self);
        let problem = &claim.site;
        claim.concern = concern_for(problem.kind, rule);

        // An edit such as an added field is the same whichever version reads.
        if !problem.kind.is_edit() {
            claim.direction = Some(problem.direction);
            claim.impact = impact_for(problem.kind);
            claim.changes = vec![Change::new(Property::Type, problem.values.as_ref())];
        }
        claim
    }

    /// Puts the problem into the words of its rule.
    pub fn describe(&self) -> Description {
        let describe = rule_for(self.kind).describe;
        describe(self)
    }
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
        ProblemKind::ReplacedSymbol
        | ProblemKind::RenamedField
        | ProblemKind::Inexact
        | ProblemKind::UnneededDefault => ProblemRule {
            rule: &avro_values_affected::RULE,
            describe: avro_values_affected::describe,
        },
        ProblemKind::RenamedNamespace => ProblemRule {
            rule: &package_renamed::RULE.rule,
            describe: describe_renamed_namespace,
        },
        ProblemKind::Added(_) => ProblemRule {
            rule: &added::RULE.rule,
            describe: describe_added,
        },
        ProblemKind::Removed(AvroMember::Field) => ProblemRule {
            rule: &field_removed::RULE.rule,
            describe: describe_removed,
        },
        ProblemKind::Removed(AvroMember::Symbol) => ProblemRule {
            rule: &enum_value_removed::RULE.rule,
            describe: describe_removed,
        },
    }
}

/// Returns what was done to the element. A check later merges the differences with the same element
/// and the same edit into one finding.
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
    let namespaces = problem.values.as_ref().map(String::as_str);
    package_renamed::describe_names("types", "namespace", namespaces)
}

fn describe_added(problem: &Problem) -> Description {
    added::describe(noun_for(problem.kind), &problem.element)
}

fn describe_removed(problem: &Problem) -> Description {
    field_removed::describe(noun_for(problem.kind), &problem.element)
}

/// Returns the word for what was added or removed: `field` or `symbol`.
fn noun_for(kind: ProblemKind) -> &'static str {
    match kind {
        ProblemKind::Added(member) | ProblemKind::Removed(member) => member.into(),
        _ => "type",
    }
}

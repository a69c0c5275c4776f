//! Maps each kind of problem to its rule and impact.

use crate::lang::avro::readability::{Problem, ProblemKind};
use crate::lang::avro::rules::{
    avro_default_missing, avro_type_not_readable, avro_union_not_readable, avro_value_not_readable,
    avro_values_affected,
};
use crate::model::rules::package_renamed;
use crate::model::{DedupKey, Description, Impact, Property, Rule};

/// The rule that reports a kind of problem, and the function that describes it.
pub(super) struct ProblemRule {
    pub(super) rule: &'static Rule,
    pub(super) describe: fn(&Problem) -> Description,
}

pub(super) fn rule_for(kind: ProblemKind) -> ProblemRule {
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
        | ProblemKind::AliasedField
        | ProblemKind::UnusableDefault => ProblemRule {
            rule: &avro_value_not_readable::RULE,
            describe: avro_value_not_readable::describe,
        },
        ProblemKind::ReplacedSymbol
        | ProblemKind::RenamedField
        | ProblemKind::Inexact
        | ProblemKind::NotUuid => ProblemRule {
            rule: &avro_values_affected::RULE,
            describe: avro_values_affected::describe,
        },
        ProblemKind::RenamedNamespace => ProblemRule {
            rule: &package_renamed::RULE,
            describe: describe_renamed_namespace,
        },
    }
}

/// Returns the deduplication key for a kind of problem. Violations with the same element and key
/// are later merged into one finding.
pub(super) fn dedup_key_for(kind: ProblemKind, rule: &Rule) -> DedupKey {
    match kind {
        ProblemKind::Type
        | ProblemKind::Root
        | ProblemKind::Unresolvable(_)
        | ProblemKind::UnionMember
        | ProblemKind::Inexact => DedupKey::Property(Property::Type),
        ProblemKind::Scale | ProblemKind::NotUuid | ProblemKind::RenamedNamespace => {
            DedupKey::Rule(rule.id)
        }
        _ => DedupKey::Identity,
    }
}

/// Returns the worst-case impact on a value, if known.
pub(super) fn impact_for(kind: ProblemKind) -> Option<Impact> {
    match kind {
        ProblemKind::RenamedNamespace => None,
        ProblemKind::RenamedField | ProblemKind::AliasedField => Some(Impact::Lost),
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

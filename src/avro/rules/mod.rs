//! The rules for Avro: one file and one page each. Every kind of problem belongs to one of them, or to a rule about edits
//! that Protobuf has, too.

pub mod avro_default_missing;
pub mod avro_type_not_readable;
pub mod avro_union_not_readable;
pub mod avro_value_not_readable;
pub mod avro_values_affected;

use super::resolve::{Kind, Member, Problem};
use crate::model::{BrokerFacts, Description, Difference, Edit, Impact, Rule};
use crate::protobuf::rules::{added, enum_value_removed, field_removed, package_renamed};

/// All rules.
pub static RULES: &[&Rule] = &[
    &avro_type_not_readable::RULE,
    &avro_union_not_readable::RULE,
    &avro_default_missing::RULE,
    &avro_value_not_readable::RULE,
    &avro_values_affected::RULE,
];

type Describe = fn(&Problem) -> Description;

impl Problem {
    /// Its rule, and the rule's words for it.
    fn rule(&self) -> (&'static Rule, Describe) {
        use Kind::{ConfusedMember, Inexact, RenamedField, RenamedRecord, ReplacedSymbol, Scale};
        match self.kind {
            Kind::Type | Kind::Root | Kind::Unresolvable(_) => (
                &avro_type_not_readable::RULE,
                avro_type_not_readable::describe,
            ),
            Kind::UnionMember => (
                &avro_union_not_readable::RULE,
                avro_union_not_readable::describe,
            ),
            Kind::MissingDefault | Kind::InvalidDefault => {
                (&avro_default_missing::RULE, avro_default_missing::describe)
            }
            Kind::UnknownSymbol
            | Scale
            | ConfusedMember
            | RenamedRecord
            | Kind::UnusableDefault => (
                &avro_value_not_readable::RULE,
                avro_value_not_readable::describe,
            ),
            ReplacedSymbol | RenamedField | Inexact | Kind::UnneededDefault => {
                (&avro_values_affected::RULE, avro_values_affected::describe)
            }
            Kind::RenamedNamespace => (&package_renamed::RULE.rule, |it| {
                package_renamed::describe_names(
                    "types",
                    "namespace",
                    it.values.as_ref().map(String::as_str),
                )
            }),
            Kind::Added(_) => (&added::RULE.rule, |it| {
                added::describe(it.noun(), &it.element)
            }),
            Kind::Removed(member) => {
                let rule = if member == Member::Field {
                    &field_removed::RULE
                } else {
                    &enum_value_removed::RULE
                };
                (&rule.rule, |it| {
                    field_removed::describe(it.noun(), &it.element)
                })
            }
        }
    }

    fn noun(&self) -> &'static str {
        if let Kind::Added(member) | Kind::Removed(member) = self.kind {
            member.into()
        } else {
            "type"
        }
    }

    /// The problem as a difference.
    pub fn difference(&self) -> Difference {
        let difference = Difference::new(self.rule().0, self.element.clone());
        let edit = match self.kind {
            kind if kind.is_edit() => {
                return Difference {
                    edit: Edit::Identity,
                    ..difference
                };
            }
            Kind::Type | Kind::Root | Kind::Unresolvable(_) | Kind::UnionMember | Kind::Inexact => {
                Edit::Type
            }
            Kind::Scale | Kind::RenamedNamespace => difference.edit,
            _ => Edit::Identity,
        };
        let impact = match self.kind {
            Kind::RenamedNamespace => None,
            Kind::RenamedField => Some(Impact::Lost),
            Kind::Scale | Kind::ConfusedMember | Kind::ReplacedSymbol | Kind::Inexact => {
                Some(Impact::Misread)
            }
            _ => Some(Impact::Refused),
        };
        let [writer, reader] = self.direction.writer_reader(self.values.clone()).map(Some);
        let facts = BrokerFacts {
            path: Some(self.element.clone()),
            writer,
            reader,
            ..BrokerFacts::default()
        };
        let (direction, values) = (Some(self.direction), Some(self.values.clone()));
        Difference {
            edit,
            direction,
            impact,
            values,
            facts,
            ..difference
        }
    }

    /// Puts it into words.
    pub fn describe(&self) -> Description {
        self.rule().1(self)
    }
}

//! Turns the options of a field into [`Constraint`]s.

use itertools::Itertools;
use strum::VariantArray;

use super::message::{MessageRules, cel_source};
use super::typed::typed_checks;
use crate::compiler::schema::{DefaultValue, Field, Pool, Target};
use crate::lang::protobuf::annotations::options::OptionValue;
use crate::lang::protobuf::annotations::validation::constraint::{
    Check, Constraint, Exemption, WrittenRule,
};
use crate::lang::protobuf::annotations::validation::domain::{Domain, ValidatedType};
use crate::lang::protobuf::annotations::validation::family::Family;

/// The maximum number of rules per library and value. Larger sets are treated as a single malformed
/// rule.
const MAX_RULES: usize = 50;

/// All rules for a field.
#[derive(Clone, Debug)]
pub struct FieldRules {
    /// The rules for the field as a whole.
    pub whole: ValueRules,
    /// The rules for list items, or for map keys and values.
    pub parts: Vec<ValueRules>,
    /// The library configured to skip the messages in this field, if any.
    pub skipped_by: Option<Family>,
}

/// The rules for a field as a whole, or for its list items, map keys or map values.
#[derive(Clone, Debug)]
pub struct ValueRules {
    pub part: FieldPart,
    pub value_type: ValidatedType,
    /// Whether an unset value is distinguishable from zero.
    pub has_presence: bool,
    /// The rules from both protovalidate and protoc-gen-validate.
    pub constraints: Vec<Constraint>,
}

impl ValueRules {
    /// Returns a check that requires the value to be populated.
    pub fn presence_check(&self) -> Check {
        if self.has_presence {
            Check::IsSet
        } else {
            Check::IsNotZero
        }
    }
}

/// The part of a field that a rule applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum FieldPart {
    Whole,
    Items,
    Keys,
    Values,
}

impl FieldPart {
    /// The name of the option field that holds the rules for this part of a field, such as `items`.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

impl FieldRules {
    /// Creates an empty rule set for `field`.
    pub fn none(pool: &Pool, field: &Field) -> Self {
        let rules_for = |part, field: &Field| ValueRules {
            part,
            value_type: ValidatedType::of_one_value(pool, field),
            has_presence: false,
            constraints: Vec::new(),
        };

        let mut parts = Vec::new();
        if let Some(entry) = field.map_entry() {
            let names = [FieldPart::Keys, FieldPart::Values];
            for (part, field) in names.into_iter().zip(&pool[entry].fields) {
                parts.push(rules_for(part, field));
            }
        } else if field.is_repeated {
            parts.push(rules_for(FieldPart::Items, field));
        }

        let whole = ValueRules {
            part: FieldPart::Whole,
            value_type: ValidatedType::of_field(pool, field),
            has_presence: field.has_presence,
            constraints: Vec::new(),
        };
        Self {
            whole,
            parts,
            skipped_by: None,
        }
    }

    pub fn read(pool: &Pool, message: &MessageRules<'_>, field: &Field) -> Self {
        let mut rules = Self::none(pool, field);
        let options = field.options().read();
        for &family in Family::VARIANTS {
            if message.is_disabled(family) {
                rules.skipped_by = Some(family);
                continue;
            }
            let reader = RuleReader {
                pool,
                message,
                field,
                family,
            };
            reader.add_to_field(options.get(family.field_option()), &mut rules);
        }
        rules
    }

    /// Iterates over the rules for the whole field and for its items, keys and values.
    pub fn constraints(&self) -> impl Iterator<Item = &Constraint> {
        let of_parts = self.parts.iter().flat_map(|part| &part.constraints);
        self.whole.constraints.iter().chain(of_parts)
    }
}

/// The conditions under which a value's rules are skipped.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ignoring {
    /// Skip only an unset field with presence.
    Normal,
    /// Skip an unset field, or a zero-valued field without presence.
    IfUnpopulated,
    /// Skip an unset or zero-valued field, even if it has presence.
    IfZero,
    Always,
}

/// Parses one library's rules for a field.
struct RuleReader<'a> {
    pool: &'a Pool,
    message: &'a MessageRules<'a>,
    field: &'a Field,
    family: Family,
}

/// A check and its source text, such as `max_len = 10`.
struct NamedCheck {
    text: String,
    check: Check,
}

impl RuleReader<'_> {
    /// Adds the rules in `option` to the field and to its items, keys and values.
    fn add_to_field(&self, option: &OptionValue, rules: &mut FieldRules) {
        if self.skips_messages(option) {
            rules.skipped_by = Some(self.family);
        }
        self.add_to_value(option, &mut rules.whole);
        if self.ignoring(option) == Some(Ignoring::Always) {
            return;
        }

        let of_container = option.get(rules.whole.value_type.rules_name);
        for part in &mut rules.parts {
            let of_part = of_container.get(part.part.name());
            if part.part != FieldPart::Keys && self.skips_messages(of_part) {
                rules.skipped_by = Some(self.family);
            }
            self.add_to_value(of_part, part);
        }
    }

    fn skips_messages(&self, option: &OptionValue) -> bool {
        self.ignoring(option) == Some(Ignoring::Always) || option.get("message").is_on("skip")
    }

    /// Parses `ignore` and its legacy spellings. Returns `None` for unsupported values.
    fn ignoring(&self, option: &OptionValue) -> Option<Ignoring> {
        if option.is_on("skipped") {
            return Some(Ignoring::Always);
        }
        if option.is_on("ignore_empty") {
            return Some(Ignoring::IfUnpopulated);
        }
        // protoc-gen-validate nests `ignore_empty` in the type-specific rules, as in
        // `string.ignore_empty`.
        let mut typed_rules = option.fields().map(|(_, typed)| typed);
        if typed_rules.any(|typed| typed.is_on("ignore_empty")) {
            return Some(Ignoring::IfZero);
        }

        let Some(ignore) = option.all("ignore").last() else {
            return Some(Ignoring::Normal);
        };
        let default = self.field.default_value();
        let is_default_zero = default.is_none() || default == DefaultValue::zero(self.field.kind);
        match ignore.word() {
            "IGNORE_UNSPECIFIED" => Some(Ignoring::Normal),
            "IGNORE_IF_ZERO_VALUE" | "IGNORE_IF_UNPOPULATED" | "IGNORE_EMPTY" => {
                Some(Ignoring::IfUnpopulated)
            }
            "IGNORE_IF_DEFAULT_VALUE" | "IGNORE_DEFAULT" if is_default_zero => {
                Some(Ignoring::IfZero)
            }
            "IGNORE_ALWAYS" => Some(Ignoring::Always),
            _ => None,
        }
    }

    /// Adds a constraint to `rules` for each check in `option`, which applies to the whole field or
    /// to its items, keys or values.
    fn add_to_value(&self, option: &OptionValue, rules: &mut ValueRules) {
        self.recognize_unknown_enum(option, rules);
        if self.is_switched_off(option) {
            return;
        }

        let ignoring = self.effective_ignoring(option, rules.part);
        for NamedCheck { text, check } in self.comparable_checks(option, rules) {
            let written = WrittenRule {
                family: self.family,
                text: match rules.part {
                    FieldPart::Whole => text,
                    part => format!("{}.{text}", part.name()),
                },
            };
            rules.constraints.push(Constraint {
                exemption: exempt_values(&check, ignoring, rules),
                check,
                written: Some(written),
            });
        }
    }

    /// Whether an option disables its rules entirely. A `malformed` option is never considered
    /// disabled.
    fn is_switched_off(&self, option: &OptionValue) -> bool {
        self.ignoring(option) == Some(Ignoring::Always) && !option.get("malformed").is_set()
    }

    /// Returns the effective `ignore` setting, taking message-level rules into account.
    fn effective_ignoring(&self, option: &OptionValue, part: FieldPart) -> Ignoring {
        let written = self.ignoring(option).unwrap_or(Ignoring::Normal);

        // A field listed in a message-level `oneof` rule is only validated when populated.
        let is_in_oneof_rule = part == FieldPart::Whole
            && self.family == Family::Protovalidate
            && self.message.is_in_choice(self.field);
        if written == Ignoring::Normal && is_in_oneof_rule {
            return Ignoring::IfUnpopulated;
        }
        written
    }

    /// Treats a type from a missing import as an enum, rather than a message, if it has enum rules.
    fn recognize_unknown_enum(&self, option: &OptionValue, rules: &mut ValueRules) {
        let Target::Message(id) = rules.value_type.target else {
            return;
        };
        if !self.pool.is_unknown(id) || !option.get("enum").is_set() {
            return;
        }
        rules.value_type = ValidatedType::unknown_enum();
        let file = &self.pool[self.message.declaration.file];
        if file.dialect == "proto3" && self.field.oneof.is_none() {
            rules.has_presence = false;
        }
    }

    /// Like [`Self::checks`], but returns a single malformed rule if there are too many rules or
    /// the `ignore` setting is unsupported.
    fn comparable_checks(&self, option: &OptionValue, rules: &ValueRules) -> Vec<NamedCheck> {
        if self.ignoring(option).is_some() {
            let checks = self.checks(option, rules);
            if checks.len() <= MAX_RULES {
                return checks;
            }
        }
        vec![malformed("rules", &[option])]
    }

    /// Parses both the generic and the type-specific rules.
    fn checks(&self, option: &OptionValue, rules: &ValueRules) -> Vec<NamedCheck> {
        let mut checks = Vec::new();
        for name in field_names(option) {
            let values: Vec<&OptionValue> = option.all(name).collect();
            let is_typed = name == rules.value_type.rules_name
                || name == "message" && rules.value_type.target.message().is_some();
            match name {
                // The ignore settings control when the other rules apply, and are handled by
                // `ignoring`.
                "ignore" | "ignore_empty" | "skipped" => {}
                "required" => checks.extend(self.required(option.get(name), rules)),
                "cel" | "cel_expression" => checks.extend(values.into_iter().map(expression)),
                _ if is_typed => self.add_typed_checks(option.get(name), rules, &mut checks),
                // An extension is a user-defined rule.
                _ if name.starts_with('(') => checks.push(opaque(name, &values)),
                _ => checks.push(malformed(name, &values)),
            }
        }
        checks
    }

    /// Parses type-specific rules, such as the contents of `string { … }`.
    fn add_typed_checks(
        &self,
        typed: &OptionValue,
        rules: &ValueRules,
        checks: &mut Vec<NamedCheck>,
    ) {
        let is_container = matches!(rules.value_type.domain, Domain::List | Domain::Map);
        for name in field_names(typed) {
            let values: Vec<&OptionValue> = typed.all(name).collect();
            match name {
                // The following settings do not reject any value by themselves.
                "example" | "ignore_empty" | "skip" | "strict" => {}
                // Rules for items, keys and values are handled by `add_to_field`.
                "items" | "keys" | "values" if is_container => {}
                "required" => checks.extend(self.required(typed.get(name), rules)),
                _ if name.starts_with('(') => checks.push(opaque(name, &values)),
                _ => match typed_checks(self.pool, rules.value_type, typed, name) {
                    Some(found) => checks.extend(found.into_iter().map(|check| NamedCheck {
                        text: rule_text(name, &values),
                        check,
                    })),
                    None => checks.push(malformed(name, &values)),
                },
            }
        }
    }

    /// Parses `required`. Returns `None` if it has no effect.
    fn required(&self, value: &OptionValue, rules: &ValueRules) -> Option<NamedCheck> {
        match value.word() {
            "true" => {}
            "false" => return None,
            _ => return Some(malformed("required", &[value])),
        }

        if rules.part != FieldPart::Whole {
            // `required` has no effect on a message in a list or map, which is always set. For
            // other item types, its meaning is undefined.
            return match rules.value_type.target {
                Target::Message(_) => None,
                _ => Some(opaque("required", &[value])),
            };
        }
        // protoc-gen-validate only validates the active member of a oneof.
        if self.family == Family::ProtocGenValidate && self.field.oneof.is_some() {
            return None;
        }
        Some(NamedCheck {
            text: rule_text("required", &[value]),
            check: rules.presence_check(),
        })
    }
}

/// Returns the values that `check` skips.
fn exempt_values(check: &Check, ignoring: Ignoring, rules: &ValueRules) -> Exemption {
    let zero = match ignoring {
        Ignoring::Normal => false,
        Ignoring::IfUnpopulated => !rules.has_presence,
        Ignoring::IfZero | Ignoring::Always => true,
    };
    match check {
        Check::IsSet | Check::IsNotZero => Exemption::default(),
        Check::Malformed(_) => Exemption { unset: false, zero },
        _ => Exemption {
            unset: zero || rules.has_presence,
            zero,
        },
    }
}

/// Returns the distinct field names in `message`.
fn field_names(message: &OptionValue) -> impl Iterator<Item = &str> {
    message.fields().map(|(name, _)| name).dedup()
}

/// Formats a rule, such as `max_len = 10` or `in = [1, 2]`.
fn rule_text(name: &str, values: &[&OptionValue]) -> String {
    let joined = values.iter().join(", ");
    if values.len() > 1 || matches!(name, "in" | "not_in") {
        format!("{name} = [{joined}]")
    } else {
        format!("{name} = {joined}")
    }
}

fn malformed(name: &str, values: &[&OptionValue]) -> NamedCheck {
    let text = rule_text(name, values);
    let check = Check::Malformed(text.clone());
    NamedCheck { text, check }
}

fn opaque(name: &str, values: &[&OptionValue]) -> NamedCheck {
    let text = rule_text(name, values);
    let check = Check::Opaque(text.clone());
    NamedCheck { text, check }
}

fn expression(rule: &OptionValue) -> NamedCheck {
    match cel_source(rule) {
        Some(source) => opaque("cel", &[source]),
        None => malformed("cel", &[rule]),
    }
}

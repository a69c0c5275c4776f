//! Parses the validation options on a message and its oneofs.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;
use strum::VariantArray;

use crate::compiler::schema::{Field, Message, Oneof};
use crate::lang::protobuf::annotations::options::OptionValue;
use crate::lang::protobuf::annotations::validation::family::{Family, MESSAGE_RULES};

/// The message-level and oneof rules of a message.
pub struct MessageRules<'p> {
    pub declaration: &'p Message,
    /// The text of the CEL expressions and predefined rules.
    pub expressions: BTreeSet<String>,
    /// The text of unparsable options and rules.
    pub malformed: BTreeSet<String>,
    /// The message's oneofs in declaration order, followed by its `oneof` rules.
    groups: Vec<FieldGroup>,
    /// Maps each field number to the indices of the groups that contain it.
    groups_by_field: HashMap<i32, Vec<usize>>,
    /// The identifiers in the CEL expressions. An expression can only constrain fields that it
    /// mentions.
    mentioned: HashSet<String>,
    /// The libraries disabled for this message, each with the option that disables it.
    disabled: Vec<(Family, &'static str)>,
}

/// A set of mutually exclusive fields: either a oneof or a message-level `oneof` rule, which we
/// call a *choice*.
#[derive(Debug)]
pub struct FieldGroup {
    pub numbers: BTreeSet<i32>,
    /// The option that requires one of the fields to be set, if any.
    pub required_by: Option<&'static str>,
    /// Whether the group's options failed to parse.
    pub is_malformed: bool,
}

impl<'p> MessageRules<'p> {
    /// Reads the options of a message and of its oneofs.
    pub fn read(message: &'p Message) -> Self {
        let mut rules = Self {
            declaration: message,
            expressions: BTreeSet::new(),
            malformed: BTreeSet::new(),
            groups: Vec::new(),
            groups_by_field: HashMap::default(),
            mentioned: HashSet::default(),
            disabled: Vec::new(),
        };

        let options = message.options.read();
        rules.read_switches(&options);
        for oneof in &message.oneofs {
            rules.add_group(rules.read_oneof(oneof));
        }
        if !rules.is_disabled(Family::Protovalidate) {
            rules.read_rules(options.get(MESSAGE_RULES));
        }
        rules
    }

    /// Reads the options that turn validation off.
    fn read_switches(&mut self, options: &OptionValue) {
        for &family in Family::VARIANTS {
            for &option in family.message_options() {
                let value = match family {
                    Family::Protovalidate => options.get(option).get("disabled"),
                    Family::ProtocGenValidate => options.get(option),
                };
                match read_switch(value) {
                    Some(true) => self.disabled.push((family, option)),
                    Some(false) => {}
                    None => {
                        self.malformed.insert(format!("{option} = {value}"));
                    }
                }
            }
        }
    }

    fn read_oneof(&self, oneof: &Oneof) -> FieldGroup {
        let mut group = FieldGroup {
            numbers: self.declaration.numbers_in(oneof).collect(),
            required_by: None,
            is_malformed: false,
        };

        let options = oneof.options.read();
        for &family in Family::VARIANTS {
            if self.is_disabled(family) {
                continue;
            }
            let mut value = options.get(family.oneof_option());
            if family == Family::Protovalidate {
                group.is_malformed |= value.fields().any(|(name, _)| name != "required");
                value = value.get("required");
            }
            match read_switch(value) {
                Some(true) => group.required_by = Some(family.oneof_option()),
                Some(false) => {}
                None => group.is_malformed = true,
            }
        }
        group
    }

    /// Parses the CEL expressions, `oneof` rules and extensions in `(buf.validate.message)`.
    /// Anything else is recorded as malformed.
    fn read_rules(&mut self, option: &OptionValue) {
        // Index the fields by name only if the message has `oneof` rules. No other rule needs the
        // index, and most messages have none.
        let mut numbers_by_name = HashMap::default();
        if option.all("oneof").next().is_some() {
            let fields = self.declaration.fields.iter();
            numbers_by_name.extend(fields.map(|field| (field.name.as_str(), field.number)));
        }

        for (name, rule) in option.fields() {
            if matches!(name, "cel" | "cel_expression")
                && let Some(source) = cel_source(rule).and_then(OptionValue::text)
            {
                let words = source.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
                self.mentioned.extend(words.map(str::to_owned));
                self.expressions.insert(source.to_owned());
            } else if name == "oneof"
                && let Some(choice) = read_choice(rule, &numbers_by_name)
            {
                self.add_group(choice);
            } else if name.starts_with('(') {
                self.expressions.insert(format!("{name} = {rule}"));
            } else if name != "disabled" {
                self.malformed.insert(format!("{name} = {rule}"));
            }
        }
    }

    fn add_group(&mut self, group: FieldGroup) {
        for &number in &group.numbers {
            let groups = self.groups_by_field.entry(number).or_default();
            groups.push(self.groups.len());
        }
        self.groups.push(group);
    }

    pub fn is_disabled(&self, family: Family) -> bool {
        self.disabled_by(family).is_some()
    }

    /// Returns the option that disables `family` for this message, if any.
    pub fn disabled_by(&self, family: Family) -> Option<&'static str> {
        let mut switches = self.disabled.iter();
        let (_, option) = switches.find(|(disabled, _)| *disabled == family)?;
        Some(option)
    }

    /// Returns the message's oneofs, followed by its `oneof` rules.
    pub fn groups(&self) -> &[FieldGroup] {
        &self.groups
    }

    /// The `oneof` rules of the message.
    pub fn choices(&self) -> &[FieldGroup] {
        &self.groups[self.declaration.oneofs.len()..]
    }

    /// Returns the indices into [`Self::groups`] of the groups containing field `number`, in
    /// ascending order.
    pub fn groups_of(&self, number: i32) -> &[usize] {
        self.groups_by_field.get(&number).map_or(&[], Vec::as_slice)
    }

    /// Whether `field` is listed in a message-level `oneof` rule, and is therefore only validated
    /// when set.
    pub fn is_in_choice(&self, field: &Field) -> bool {
        let last = self.groups_of(field.number).last();
        last.is_some_and(|index| *index >= self.declaration.oneofs.len())
    }

    /// Whether an opaque or malformed rule might constrain `field`.
    pub fn may_constrain(&self, field: &Field) -> bool {
        !self.malformed.is_empty() || self.mentioned.contains(field.name.as_str())
    }

    /// If `field` is the only member of a required group, returns the option that requires it.
    pub fn demands(&self, field: &Field) -> Option<&'static str> {
        let indices = self.groups_of(field.number).iter();
        let groups = indices.map(|index| &self.groups[*index]);
        let mut alone = groups.filter(|group| group.numbers.len() == 1);
        alone.find_map(|group| group.required_by)
    }

    /// Formats the field names in a group: `a, b`.
    pub fn names(&self, group: &FieldGroup) -> String {
        let numbers = group.numbers.iter();
        let fields = numbers.filter_map(|number| self.declaration.field(*number));
        fields.map(|field| &field.name).join(", ")
    }
}

/// Parses a boolean that defaults to `false`. Returns `None` if the value is not a boolean.
fn read_switch(value: &OptionValue) -> Option<bool> {
    if value.is_set() {
        value.word().parse().ok()
    } else {
        Some(false)
    }
}

/// Parses a `oneof` rule. Returns `None` if it is malformed or refers to an unknown field.
fn read_choice(rule: &OptionValue, numbers_by_name: &HashMap<&str, i32>) -> Option<FieldGroup> {
    let mut numbers = BTreeSet::new();
    for (name, value) in rule.fields() {
        match name {
            "fields" => {
                let number = numbers_by_name.get(value.text()?)?;
                numbers.insert(*number);
            }
            "required" => {}
            _ => return None,
        }
    }
    if numbers.is_empty() {
        return None;
    }

    let is_required = read_switch(rule.get("required"))?;
    Some(FieldGroup {
        numbers,
        required_by: if is_required {
            Some(MESSAGE_RULES)
        } else {
            None
        },
        is_malformed: false,
    })
}

/// Returns the expression of a `cel` or `cel_expression` rule. The `id` and `message` do not affect
/// validation.
pub(super) fn cel_source(rule: &OptionValue) -> Option<&OptionValue> {
    let source = match rule {
        OptionValue::Message(_) => rule.get("expression"),
        _ => rule,
    };
    source.text()?;
    Some(source)
}

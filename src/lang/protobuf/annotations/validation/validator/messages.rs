//! Compares message-level and oneof rules, which span several fields.

use foldhash::HashMap;
use itertools::Itertools;
use strum::VariantArray;

use super::Validator;
use crate::compiler::schema::{Field, Message, MessageId, Oneof};
use crate::lang::protobuf::annotations::validation::answer::{Answer, Inclusion};
use crate::lang::protobuf::annotations::validation::compare::Naming;
use crate::lang::protobuf::annotations::validation::family::{Family, MESSAGE_RULES};
use crate::lang::protobuf::annotations::validation::read::{FieldGroup, MessageRules};
use crate::lang::protobuf::annotations::validation::{Proof, Strictness};
use crate::lang::text::Undecidable;
use crate::model::{OldNew, to_u32};

impl<'p> Validator<'p> {
    /// Compares a message's own options, including their effect on its fields.
    pub fn message(&mut self, messages: OldNew<MessageId>) -> Strictness {
        let old = self.versions.old.message(messages.old);
        let new = self.versions.new.message(messages.new);

        let mut strictness = Strictness::NotTighter;
        if !new.expressions.is_subset(&old.expressions) || new.malformed != old.malformed {
            strictness.add(Strictness::Undecided);
        }
        for choice in new.choices() {
            strictness.add(self.compare_choice(messages, choice));
        }

        match dropped_off_switch(&old, &new) {
            Some(option) => strictness.add(self.compare_enabled(messages, option)),
            None => strictness.add(self.compare_former_choices(messages)),
        }
        strictness
    }

    /// Checks whether the new message requires a oneof that valid old messages could leave unset.
    /// The oneof itself may be new.
    pub fn oneof(&mut self, messages: OldNew<MessageId>, new_oneof: u32) -> Strictness {
        let new = self.versions.new.message(messages.new);
        let Some(oneof) = new.declaration.oneofs.get(new_oneof as usize) else {
            return Strictness::NotTighter;
        };
        let group = &new.groups()[new_oneof as usize];

        if group.is_malformed {
            if has_same_oneof(&self.versions.old.pool[messages.old], oneof, group) {
                return Strictness::NotTighter;
            }
            return Strictness::Undecided;
        }

        let Some(option) = group.required_by else {
            return Strictness::NotTighter;
        };
        let example = format!("a message without any field of `{}`", oneof.name);
        let inclusion = self.compare_required(messages, group, example);
        Strictness::of(
            inclusion.unwrap_or(Inclusion::Unknown),
            option,
            "required = true",
        )
    }

    /// Compares all members of a message whose validation is no longer disabled by `option`.
    fn compare_enabled(&mut self, messages: OldNew<MessageId>, option: &'static str) -> Strictness {
        let new = &self.versions.new.pool[messages.new];
        let mut strictness = Strictness::NotTighter;
        for field in &new.fields {
            strictness.add(self.compare_member(messages, field));
        }
        for index in 0..to_u32(new.oneofs.len()) {
            strictness.add(self.oneof(messages, index));
        }

        match strictness {
            Strictness::Tighter(proof) => {
                let rule = "disabled = false".to_owned();
                Strictness::Tighter(Proof::new(option, rule, proof.example))
            }
            other => other,
        }
    }

    /// Compares the fields that were removed from a `oneof` rule and are now validated even when
    /// unset.
    fn compare_former_choices(&mut self, messages: OldNew<MessageId>) -> Strictness {
        let old = self.versions.old.message(messages.old);
        let new = self.versions.new.message(messages.new);

        let mut strictness = Strictness::NotTighter;
        for field in &new.declaration.fields {
            if !field.has_presence && old.is_in_choice(field) && !new.is_in_choice(field) {
                strictness.add(self.compare_member(messages, field));
            }
        }
        if let Strictness::Tighter(proof) = &mut strictness {
            proof.option = MESSAGE_RULES;
        }
        strictness
    }

    /// Compares a field of the new message with the old field of the same number, if there is one.
    fn compare_member(&mut self, messages: OldNew<MessageId>, field: &'p Field) -> Strictness {
        let new = self.versions.new.member(messages.new, field);
        let Some(former) = self.versions.old.pool[messages.old].field(field.number) else {
            return self.without_field(&new);
        };
        let old = self.versions.old.member(messages.old, former);

        self.budget.add_field();
        let fields = OldNew { old, new };
        let compared = self.compare_fields(fields.as_ref(), Naming::Member(&field.name));
        compared.unwrap_or(Strictness::Undecided)
    }

    /// Whether a `oneof` rule of the new message requires one of several fields, all of which are new.
    pub fn requires_new_fields(&mut self, messages: OldNew<MessageId>) -> bool {
        let old = &self.versions.old.pool[messages.old];
        let new = self.versions.new.message(messages.new);
        new.choices().iter().any(|choice| {
            choice.required_by.is_some()
                && choice
                    .numbers
                    .iter()
                    .all(|&number| old.field(number).is_none())
        })
    }

    /// Compares a new `oneof` rule with all constraints on the old message.
    fn compare_choice(&mut self, messages: OldNew<MessageId>, choice: &FieldGroup) -> Strictness {
        let names = self.versions.new.message(messages.new).names(choice);
        let rule = format!("oneof = [{names}]");

        self.budget.add_field();
        let inclusion = self.compare_exclusive(messages.old, choice);
        let inclusion = inclusion.unwrap_or(Inclusion::Unknown);
        let mut strictness = Strictness::of(inclusion, MESSAGE_RULES, &rule);

        if choice.required_by.is_some() {
            let example = format!("a message without any of `{names}`");
            let inclusion = self.compare_required(messages, choice, example);
            let inclusion = inclusion.unwrap_or(Inclusion::Unknown);
            let rule = format!("{rule}, required");
            strictness.add(Strictness::of(inclusion, MESSAGE_RULES, &rule));
        }
        strictness
    }

    /// Whether the fields in a new group were already mutually exclusive.
    fn compare_exclusive(
        &mut self,
        old_message: MessageId,
        group: &FieldGroup,
    ) -> Result<Inclusion, Undecidable> {
        let old = self.versions.old.message(old_message);
        let numbers = group.numbers.iter();
        let fields: Vec<&Field> = numbers
            .filter_map(|number| old.declaration.field(*number))
            .collect();

        let mut inclusion = Inclusion::Holds;
        for [one, other] in fields.iter().array_combinations() {
            // Two fields that shared a oneof or `oneof` rule in the old message were never set
            // together.
            let groups = old.groups_of(one.number);
            self.budget.spend(1 + groups.len())?;
            let has_other = |index: &usize| old.groups()[*index].numbers.contains(&other.number);
            if groups.iter().any(has_other) {
                continue;
            }

            if self.can_be_populated(old_message, one)?
                && self.can_be_populated(old_message, other)?
            {
                let example = format!("a message with both `{}` and `{}`", one.name, other.name);
                return Ok(Inclusion::Fails(example));
            }
            inclusion = Inclusion::Unknown;
        }
        Ok(inclusion)
    }

    fn can_be_populated(
        &mut self,
        old_message: MessageId,
        field: &'p Field,
    ) -> Result<bool, Undecidable> {
        let member = self.versions.old.member(old_message, field);
        let rules = member.all_limits(&mut self.budget)?;
        Ok(self.old_values(&rules).can_be_populated())
    }

    /// Whether every valid old message sets at least one field in a new group. `example` describes
    /// the counterexample to return otherwise.
    fn compare_required(
        &mut self,
        messages: OldNew<MessageId>,
        group: &FieldGroup,
        example: String,
    ) -> Result<Inclusion, Undecidable> {
        self.budget.add_field();
        let old = self.versions.old.message(messages.old);
        let new = &self.versions.new.pool[messages.new];

        let mut may_all_be_unset = Answer::Yes;
        let mut loses_presence = false;
        for &number in &group.numbers {
            let Some(old_field) = old.declaration.field(number) else {
                continue;
            };
            let member = self.versions.old.member(messages.old, old_field);
            let rules = member.all_limits(&mut self.budget)?;
            may_all_be_unset = may_all_be_unset.and(self.old_values(&rules).may_be_unset());

            let lacks_presence_now = new.field(number).is_some_and(|field| !field.has_presence);
            loses_presence |= old_field.has_presence && lacks_presence_now;
        }
        may_all_be_unset = may_all_be_unset.and(groups_allow_none_of(&old, group));

        Ok(match may_all_be_unset {
            Answer::Yes => Inclusion::Fails(example),
            // Once a field loses presence, an explicit zero no longer counts as set.
            Answer::No if !loses_presence => Inclusion::Holds,
            _ => Inclusion::Unknown,
        })
    }
}

/// If a library was re-enabled for this message, returns the option that used to disable it.
fn dropped_off_switch(old: &MessageRules<'_>, new: &MessageRules<'_>) -> Option<&'static str> {
    let mut enabled = Family::VARIANTS
        .iter()
        .filter(|family| !new.is_disabled(**family));
    enabled.find_map(|family| old.disabled_by(*family))
}

/// Whether the `old` message's oneofs and `oneof` rules allow every field in `group` to be unset.
fn groups_allow_none_of(old: &MessageRules<'_>, group: &FieldGroup) -> Answer {
    let mut shared_counts: HashMap<usize, usize> = HashMap::default();
    for &number in &group.numbers {
        for &index in old.groups_of(number) {
            *shared_counts.entry(index).or_default() += 1;
        }
    }

    let mut answer = Answer::Yes;
    for (index, shared_count) in shared_counts {
        // If a required old group also contains fields outside `group`, setting one of those fields
        // satisfies it.
        let old_group = &old.groups()[index];
        if old_group.required_by.is_some() && shared_count == old_group.numbers.len() {
            return Answer::No;
        }
        if old_group.is_malformed {
            answer = Answer::Unknown;
        }
    }
    answer
}

/// Whether the old message has a corresponding oneof with the same options and no additional
/// fields.
fn has_same_oneof(old: &Message, oneof: &Oneof, group: &FieldGroup) -> bool {
    let mut members = group.numbers.iter().filter_map(|number| old.field(*number));
    let Some(former) = members.find_map(|field| old.oneofs.get(field.oneof? as usize)) else {
        return false;
    };
    let mut numbers = old.numbers_in(former);
    former.options == oneof.options && numbers.all(|number| group.numbers.contains(&number))
}

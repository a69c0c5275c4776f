//! The questions that can be asked about two versions of a schema.

use std::rc::Rc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;
use strum::VariantArray;

use super::answer::{Answer, Inclusion};
use super::budget::{Budget, Undecidable};
use super::constraint::{Check, Constraint, Exemption};
use super::family::{Family, MESSAGE_RULES};
use super::field::{Naming, OldValues, refuses_unset};
use super::message::{FieldGroup, MessageRules};
use super::read::{FieldRules, presence_check};
use super::typed::defined_values;
use super::{Proof, Strictness, has_rules};
use crate::model::{OldNew, to_u32};
use crate::protobuf::schema::{ElementId, Field, Message, MessageId, Pool, Target};

/// How many bytes of an option are one step of work to read.
const OPTION_BYTES_PER_STEP: usize = 4;

/// Compares the validation of two versions of a schema.
pub struct Validator<'p> {
    versions: OldNew<ValidatedSchema<'p>>,
    budget: Budget,
}

/// One version of a schema, with the rules of the messages that were asked about.
struct ValidatedSchema<'p> {
    pool: &'p Pool,
    messages: HashMap<MessageId, Rc<MessageRules<'p>>>,
}

/// A field, and the rules of its message.
#[derive(Clone)]
struct ValidatedField<'p> {
    pool: &'p Pool,
    message: Rc<MessageRules<'p>>,
    field: &'p Field,
}

impl<'p> ValidatedSchema<'p> {
    fn message(&mut self, id: MessageId) -> Rc<MessageRules<'p>> {
        let read = || Rc::new(MessageRules::read(&self.pool[id]));
        Rc::clone(self.messages.entry(id).or_insert_with(read))
    }

    /// Returns a field, or `None` if the id is that of something else.
    fn field(&mut self, id: ElementId) -> Option<ValidatedField<'p>> {
        let ElementId::Field(message, ..) = id else {
            return None;
        };
        Some(self.member(message, self.pool.field(id)?))
    }

    fn member(&mut self, message: MessageId, field: &'p Field) -> ValidatedField<'p> {
        ValidatedField {
            pool: self.pool,
            message: self.message(message),
            field,
        }
    }
}

impl ValidatedField<'_> {
    /// Reads the rules in the options of the field.
    fn rules(&self, budget: &mut Budget) -> Result<FieldRules, Undecidable> {
        // A field can be read many times, and many fields can use one large enum.
        let option_size = self.field.options().as_written().map_or(0, <[u8]>::len);
        budget.spend(1 + option_size / OPTION_BYTES_PER_STEP)?;
        if let Target::Enum(id) = self.pool.used_type(self.field) {
            budget.spend(self.pool[id].values.len())?;
        }
        Ok(FieldRules::read(self.pool, &self.message, self.field))
    }

    /// Like [`Self::rules`], with all else that limits the values of the field in valid messages.
    fn all_limits(&self, budget: &mut Budget) -> Result<FieldRules, Undecidable> {
        let mut rules = self.rules(budget)?;
        let always = Exemption::default();
        let whole = &mut rules.whole;

        budget.spend(self.message.groups_of(self.field.number).len())?;
        if self.field.must_be_set() || self.message.demands(self.field).is_some() {
            let check = presence_check(whole);
            whole.constraints.push(Constraint::implicit(check, always));
        }
        if self.message.may_constrain(self.field) {
            let rule = Constraint::implicit(Check::OfMessage, always);
            whole.constraints.push(rule);
        }

        for value in rules.parts.iter_mut().chain([&mut rules.whole]) {
            let target = value.value_type.target;
            if matches!(target, Target::Enum(id) if self.pool[id].closed)
                && let Some(check) = defined_values(self.pool, target)
            {
                let if_set = Exemption {
                    unset: true,
                    zero: false,
                };
                value.constraints.push(Constraint::implicit(check, if_set));
            }
        }
        Ok(rules)
    }
}

/// Fields.
impl<'p> Validator<'p> {
    /// Prepares to compare two versions. Nothing is read until it is asked about.
    pub fn new(pools: OldNew<&'p Pool>) -> Self {
        Self {
            versions: pools.map(|pool| ValidatedSchema {
                pool,
                messages: HashMap::default(),
            }),
            budget: Budget::new(),
        }
    }

    /// Compares two versions of a field.
    ///
    /// Its options need not have changed. The same rules can refuse more if its enum has lost
    /// values, if it has lost its presence, or if the rules of its message are different.
    pub fn field(&mut self, fields: OldNew<ElementId>) -> Strictness {
        let fields = OldNew {
            old: self.versions.old.field(fields.old),
            new: self.versions.new.field(fields.new),
        };
        let Some(fields) = fields.both() else {
            return Strictness::NotTighter;
        };

        self.budget.add_field();
        let naming = Naming::Subject(&fields.new.field.name);
        let compared = self.compare_fields(fields.as_ref(), naming);
        compared.unwrap_or(Strictness::Undecided)
    }

    /// Whether the rules of a field that `old_message` lacks refuse old messages.
    pub fn added_field(&mut self, old_message: MessageId, field: ElementId) -> Strictness {
        let Some(field) = self.versions.new.field(field) else {
            return Strictness::NotTighter;
        };

        match self.without_field(&field) {
            // Old messages may have had the field all along.
            Strictness::Tighter(_) if self.versions.old.pool.is_incomplete(old_message) => {
                Strictness::Undecided
            }
            strictness => strictness,
        }
    }

    /// Whether the *old* rules refuse a message without a field that the new version lacks. Such
    /// messages reach old servers from new clients.
    ///
    /// A proof has the rules that refuse it as its old ones, and no new ones.
    pub fn removed_field(&mut self, field: ElementId) -> Strictness {
        let Some(old) = self.versions.old.field(field) else {
            return Strictness::NotTighter;
        };

        let mut strictness = self.without_field(&old);
        if let Some(option) = old.message.demands(old.field) {
            let example = format!("a message without `{}`", old.field.name);
            let proof = Proof::new(option, "required = true".to_owned(), example);
            strictness.add(Strictness::Tighter(proof));
        }
        if old.message.may_constrain(old.field) {
            strictness.add(Strictness::Undecided);
        }

        if let Strictness::Tighter(proof) = &mut strictness {
            proof.rules.old = std::mem::take(&mut proof.rules.new);
        }
        strictness
    }

    /// Whether the options of a field refuse a message without it.
    fn without_field(&mut self, field: &ValidatedField<'p>) -> Strictness {
        if !has_rules(field.field.options()) {
            return Strictness::NotTighter;
        }
        self.budget.add_field();
        match field.rules(&mut self.budget) {
            Ok(rules) => refuses_unset(&rules, &field.field.name, &mut self.budget),
            Err(Undecidable) => Strictness::Undecided,
        }
    }

    fn compare_fields(
        &mut self,
        fields: OldNew<&ValidatedField<'p>>,
        naming: Naming<'_>,
    ) -> Result<Strictness, Undecidable> {
        let old = fields.old.all_limits(&mut self.budget)?;
        let new = fields.new.rules(&mut self.budget)?;
        let mut strictness = self.old_values(&old).compare(&new, naming);

        if let Some(family) = old.skipped_by
            && new.skipped_by.is_none()
            && let Target::Message(inner) = fields.new.pool.used_type(fields.new.field)
        {
            let name = &fields.new.field.name;
            let inclusion = self.compare_unskipped(&old, inner, name);
            let inclusion = inclusion.unwrap_or(Inclusion::Unknown);
            strictness.add(Strictness::of(
                inclusion,
                family.field_option(),
                "skip = false",
            ));
        }
        Ok(strictness)
    }

    fn old_values<'a>(&'a mut self, rules: &'a FieldRules) -> OldValues<'a> {
        OldValues {
            pool: self.versions.old.pool,
            rules,
            budget: &mut self.budget,
        }
    }

    /// Whether the message type of the field `name` refuses anything, now that it is validated.
    fn compare_unskipped(
        &mut self,
        old: &FieldRules,
        inner: MessageId,
        name: &str,
    ) -> Result<Inclusion, Undecidable> {
        let pool = self.versions.new.pool;
        if self.old_values(old).can_be_populated() {
            for field in &pool[inner].fields {
                let member = self.versions.new.member(inner, field);
                let rules = member.rules(&mut self.budget)?;
                let mut anything = OldValues {
                    pool,
                    rules: &FieldRules::none(pool, field),
                    budget: &mut self.budget,
                };
                let path = format!("{name}.{}", field.name);
                if let Strictness::Tighter(proof) = anything.compare(&rules, Naming::Member(&path))
                {
                    return Ok(Inclusion::Fails(proof.example));
                }
            }
        }

        if may_reach_rules(pool, inner, &mut self.budget)? {
            return Ok(Inclusion::Unknown);
        }
        Ok(Inclusion::Holds)
    }
}

/// Whether a message may have rules, or contain a message that does.
fn may_reach_rules(
    pool: &Pool,
    start: MessageId,
    budget: &mut Budget,
) -> Result<bool, Undecidable> {
    let mut seen = HashSet::from_iter([start]);
    let mut pending = vec![start];
    while let Some(id) = pending.pop() {
        let message = &pool[id];
        budget.spend(1 + message.fields.len())?;
        if pool.is_incomplete(id) || has_any_rules(message) {
            return Ok(true);
        }
        for field in &message.fields {
            if let Target::Message(used) = pool.used_type(field)
                && seen.insert(used)
            {
                pending.push(used);
            }
        }
    }
    Ok(false)
}

/// Whether a message, or any of its fields or oneofs, has an option about validation.
fn has_any_rules(message: &Message) -> bool {
    has_rules(&message.options)
        || message
            .fields
            .iter()
            .any(|field| has_rules(field.options()))
        || message.oneofs.iter().any(|oneof| has_rules(&oneof.options))
}

/// Messages and oneofs.
impl<'p> Validator<'p> {
    /// Compares the options of a message itself, including what they mean for its fields.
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

        let mut families = Family::VARIANTS.iter();
        let enabled =
            families.find(|family| old.is_disabled(**family) && !new.is_disabled(**family));
        match enabled.and_then(|family| old.disabled_by(*family)) {
            Some(option) => strictness.add(self.compare_enabled(messages, option)),
            None => strictness.add(self.compare_former_choices(messages)),
        }
        strictness
    }

    /// Whether a oneof of the new message is required, although old messages may have none of its
    /// fields. The oneof itself may be new.
    pub fn oneof(&mut self, messages: OldNew<MessageId>, new_oneof: u32) -> Strictness {
        let new = self.versions.new.message(messages.new);
        let Some(oneof) = new.declaration.oneofs.get(new_oneof as usize) else {
            return Strictness::NotTighter;
        };
        let group = &new.groups()[new_oneof as usize];

        if group.is_malformed {
            let old = &self.versions.old.pool[messages.old];
            let mut members = group.numbers.iter().filter_map(|number| old.field(*number));
            let former = members.find_map(|field| old.oneofs.get(field.oneof? as usize));
            let is_unchanged = former.is_some_and(|former| {
                former.options == oneof.options
                    && old
                        .numbers_in(former)
                        .all(|number| group.numbers.contains(&number))
            });
            if is_unchanged {
                return Strictness::NotTighter;
            }
            return Strictness::Undecided;
        }

        let Some(option) = group.required_by else {
            return Strictness::NotTighter;
        };
        let example = format!("a message without a field of `{}`", oneof.name);
        let inclusion = self.compare_required(messages, group, example);
        Strictness::of(
            inclusion.unwrap_or(Inclusion::Unknown),
            option,
            "required = true",
        )
    }

    /// Compares all members of a message whose `option` no longer turns validation off.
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

    /// Compares the fields that have left their choice, and are now validated even if not set.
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

    /// Compares a `oneof` rule of the new message with all that the old message demands.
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

    /// Whether old messages have at most one of the fields of a new group.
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

    /// Whether old messages have at least one of the fields of a new group. If not, `example` says
    /// so in words.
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
        let mut former_groups: HashMap<usize, usize> = HashMap::default();
        for &number in &group.numbers {
            let Some(field) = old.declaration.field(number) else {
                continue;
            };
            let member = self.versions.old.member(messages.old, field);
            let rules = member.all_limits(&mut self.budget)?;
            may_all_be_unset = may_all_be_unset.and(self.old_values(&rules).may_be_unset());
            loses_presence |=
                field.has_presence && new.field(number).is_some_and(|field| !field.has_presence);
            for &index in old.groups_of(number) {
                *former_groups.entry(index).or_default() += 1;
            }
        }

        // An old group only helps if the new one has all of its fields.
        for (index, shared_count) in former_groups {
            let former = &old.groups()[index];
            if shared_count == former.numbers.len() && former.required_by.is_some() {
                may_all_be_unset = Answer::No;
            } else if former.is_malformed {
                may_all_be_unset = may_all_be_unset.and(Answer::Unknown);
            }
        }

        Ok(match may_all_be_unset {
            Answer::Yes => Inclusion::Fails(example),
            // A field that was set to zero no longer counts as set if it has lost its presence.
            Answer::No if !loses_presence => Inclusion::Holds,
            _ => Inclusion::Unknown,
        })
    }
}

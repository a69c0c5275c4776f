//! Entry points for comparing validation between two schema versions. Fields are handled here, and
//! messages and oneofs in `messages`.

mod messages;

use std::rc::Rc;

use foldhash::{HashMap, HashSet};

use super::answer::Inclusion;
use super::compare::{Naming, OldValues, rejects_unset};
use super::constraint::{Check, Constraint, Exemption};
use super::read::{FieldRules, MessageRules, defined_values};
use super::{Proof, Strictness, has_rules};
use crate::compiler::schema::{ElementId, Field, Message, MessageId, Pool, Target};
use crate::lang::text::{Budget, Undecidable};
use crate::model::OldNew;

/// The number of option bytes that can be parsed for one step of the work budget.
const OPTION_BYTES_PER_STEP: usize = 4;

/// Compares the validation of two versions of a schema.
pub struct Validator<'p> {
    versions: OldNew<ValidatedSchema<'p>>,
    budget: Budget,
}

/// One schema version, with a cache of parsed message rules.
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

    /// Looks up a field. Returns `None` if `id` does not refer to a field.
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
    /// Parses the rules in the field's options.
    fn rules(&self, budget: &mut Budget) -> Result<FieldRules, Undecidable> {
        // Deduct the cost of parsing from the budget, since a field's rules can be parsed
        // repeatedly and many fields can share a large enum.
        let option_size = self.field.options().as_written().map_or(0, <[u8]>::len);
        budget.spend(1 + option_size / OPTION_BYTES_PER_STEP)?;
        if let Target::Enum(id) = self.pool.used_type(self.field) {
            budget.spend(self.pool[id].values.len())?;
        }
        Ok(FieldRules::read(self.pool, &self.message, self.field))
    }

    /// Returns all constraints on the field: its explicit rules, plus those implied by its label,
    /// message and enum.
    fn all_limits(&self, budget: &mut Budget) -> Result<FieldRules, Undecidable> {
        let mut rules = self.rules(budget)?;
        let no_exemption = Exemption::default();
        let whole = &mut rules.whole;

        budget.spend(self.message.groups_of(self.field.number).len())?;
        if self.field.must_be_set() || self.message.demands(self.field).is_some() {
            let check = whole.presence_check();
            whole
                .constraints
                .push(Constraint::implicit(check, no_exemption));
        }
        if self.message.may_constrain(self.field) {
            let rule = Constraint::implicit(Check::OfMessage, no_exemption);
            whole.constraints.push(rule);
        }

        // A closed enum field can only hold declared values.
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

impl<'p> Validator<'p> {
    /// Creates a validator. Options are parsed lazily.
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
    /// Even unchanged options can become stricter if the field's enum lost values, the field lost
    /// presence, or the message-level rules changed.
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

    /// Checks whether the rules on an added field reject instances of `old_message`.
    pub fn added_field(&mut self, old_message: MessageId, field: ElementId) -> Strictness {
        let Some(field) = self.versions.new.field(field) else {
            return Strictness::NotTighter;
        };

        match self.without_field(&field) {
            // The old message's fields are unknown, so it may already have contained the added
            // field.
            Strictness::Tighter(_) if self.versions.old.pool.is_incomplete(old_message) => {
                Strictness::Undecided
            }
            strictness => strictness,
        }
    }

    /// Checks whether the *old* rules reject a message without a removed field, as sent by new
    /// clients to old servers.
    ///
    /// The proof lists the rejecting rules as old rules, and has no new rules.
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

    /// Checks whether a field's options reject a message that omits the field.
    fn without_field(&mut self, field: &ValidatedField<'p>) -> Strictness {
        if !has_rules(field.field.options()) {
            return Strictness::NotTighter;
        }
        self.budget.add_field();
        match field.rules(&mut self.budget) {
            Ok(rules) => rejects_unset(&rules, &field.field.name, &mut self.budget),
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
            let inclusion = self.compare_no_longer_skipped(&old, inner, name);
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

    /// Compares field `name`, whose nested messages were skipped by the `old` rules but are now
    /// validated. `inner` is their type in the new version.
    fn compare_no_longer_skipped(
        &mut self,
        old: &FieldRules,
        inner: MessageId,
        name: &str,
    ) -> Result<Inclusion, Undecidable> {
        if self.old_values(old).can_be_populated()
            && let Some(example) = self.rejected_value_inside(inner, name)?
        {
            return Ok(Inclusion::Fails(example));
        }
        if may_reach_rules(self.versions.new.pool, inner, &mut self.budget)? {
            return Ok(Inclusion::Unknown);
        }
        Ok(Inclusion::Holds)
    }

    /// Returns an example of a value rejected by any field of the new message `inner`. The example
    /// qualifies the field name with `outer_name`.
    fn rejected_value_inside(
        &mut self,
        inner: MessageId,
        outer_name: &str,
    ) -> Result<Option<String>, Undecidable> {
        let pool = self.versions.new.pool;
        for field in &pool[inner].fields {
            let member = self.versions.new.member(inner, field);
            let rules = member.rules(&mut self.budget)?;

            let mut all_values = OldValues {
                pool,
                rules: &FieldRules::none(pool, field),
                budget: &mut self.budget,
            };
            let path = format!("{outer_name}.{}", field.name);
            if let Strictness::Tighter(proof) = all_values.compare(&rules, Naming::Member(&path)) {
                return Ok(Some(proof.example));
            }
        }
        Ok(None)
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

/// Whether a message or any of its fields or oneofs has a validation option.
fn has_any_rules(message: &Message) -> bool {
    has_rules(&message.options)
        || message
            .fields
            .iter()
            .any(|field| has_rules(field.options()))
        || message.oneofs.iter().any(|oneof| has_rules(&oneof.options))
}

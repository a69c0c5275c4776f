//! Compares new fields with earlier fields of the same name.

use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use crate::lang::avro::compare::budget::AvroBudget;
use crate::lang::avro::compare::matching::AvroMatching;
use crate::lang::avro::compiler::{AvroField, AvroSchema, AvroType, FieldKey, TypeId};
use crate::lang::avro::confluent_check::incompatibilities;
use crate::lang::avro::engine::node::SchemaPair;
use crate::lang::avro::readability::{AvroEncoding, AvroReading, ProblemKind};
use crate::lang::avro::rules::avro_value_not_readable;
use crate::lang::avro::rules::violation::AvroNode;
use crate::lang::avro::stack::with_enough_stack;
use crate::lang::node::AnyViolation;
use crate::model::rules::{name_reused, not_compared};
use crate::model::{
    Change, DedupKey, Description, Direction, Impact, Incomplete, IncompleteCause, MissingData,
    OldNew, Origin, Property, Violation,
};

/// A record with new field names.
#[derive(Clone)]
pub(super) struct TrackedRecord<'a> {
    pair: &'a Arc<SchemaPair>,
    pub types: OldNew<&'a AvroType>,
    /// The record's full name in the oldest version seen so far.
    pub name: String,
    /// The record's fields in the oldest version seen so far, sorted.
    pub fields: Vec<FieldKey>,
    /// The new fields whose names have not been found in an earlier version yet.
    pending: HashMap<&'a str, &'a AvroField>,
}

impl<'a> TrackedRecord<'a> {
    pub fn with_new_fields(pair: &'a Arc<SchemaPair>) -> Vec<Self> {
        if pair.describes_other_format() {
            return Vec::new();
        }
        let Some(schemas) = pair.schemas() else {
            return Vec::new();
        };
        let mut budget = AvroBudget::default();
        let matching = AvroMatching::new(schemas, &mut budget);
        if budget.is_exhausted() {
            // The comparison already reported the exceeded limit.
            return Vec::new();
        }

        let mut records = Vec::new();
        for matched in &matching.types {
            let types = schemas.types(matched.ids);
            let old_names = fields_by_name(types.old);
            let mut pending = fields_by_name(types.new);
            pending.retain(|name, _| !old_names.contains_key(name));
            if !pending.is_empty() {
                records.push(Self {
                    pair,
                    types,
                    name: types.old.label().to_owned(),
                    fields: field_keys(types.old),
                    pending,
                });
            }
        }
        records
    }

    /// Whether the search must continue, because some new field name has not been found yet.
    pub fn is_pending(&self) -> bool {
        !self.pending.is_empty()
    }

    /// Whether any record of `schema` has a field of a pending name.
    pub fn may_be_in(&self, schema: &AvroSchema) -> bool {
        let mut fields = schema.types.iter().flat_map(|owner| owner.kind.fields());
        fields.any(|field| self.pending.contains_key(&*field.name))
    }

    pub fn has_pending_field_in(&self, earlier: &EarlierSchema<'_>) -> bool {
        let mut fields = earlier
            .find(&self.name)
            .into_iter()
            .flat_map(|record| record.kind.fields());
        fields.any(|field| self.pending.contains_key(&*field.name))
    }

    /// Returns the file that defines the record in the baseline.
    pub fn origin(&self) -> Option<Origin> {
        Some(self.pair.old.as_ref()?.locate(self.types.old.offset)?.file)
    }

    /// Reports that the new fields may have been used in a past that is `missing`.
    pub fn with_hidden_past(&self, missing: &Incomplete) -> AnyViolation {
        let element = self.types.new.label();
        let names = self.pending.keys().sorted();
        let changes = names
            .map(|name| Change::added(Property::Name, name).inside(format!("{element}.{name}")));
        let description = not_compared::describe_hidden_past(element, missing, &name_reused::RULE);
        let node = AvroNode::described(self.types.map(|record| Some(record.offset)), description);
        let mut violation = Violation::new(
            &not_compared::RULE,
            element.to_owned(),
            changes.collect(),
            node,
        );
        violation.dedup_key = DedupKey::Rule(name_reused::RULE.id);
        self.pair
            .attach(violation.caused_by(not_compared::cause_of_hidden_past(missing)))
    }

    fn violation(
        &self,
        field: &AvroField,
        change: Change,
        direction: Direction,
        when: &str,
    ) -> AnyViolation {
        let element = format!("{}.{}", self.types.new.label(), field.name);
        let old = change.texts().old;
        // A transitive strategy also reports the break. The same key makes the two one finding.
        let (impact, dedup_key) = if change.property == Property::Type {
            (Impact::Refused, DedupKey::Property(Property::Type))
        } else {
            (
                Impact::Misread,
                DedupKey::Rule(avro_value_not_readable::RULE.id),
            )
        };
        let problem = match (direction, impact) {
            (Direction::Backward, Impact::Refused) => "cannot read old values: the name had type",
            (Direction::Backward, _) => "misreads old values: they were written as",
            (Direction::Forward, Impact::Refused) => {
                "has values that older readers cannot read: the name had type"
            }
            (Direction::Forward, _) => "has values that older readers misread: they expect",
        };
        let reuse = format!("{problem} {old} {when}");
        let consequence = match direction {
            Direction::Backward => format!(
                "new readers do not get the values that `{}` had {when}",
                field.name
            ),
            Direction::Forward => {
                "readers that still have the old field do not get the new values".to_owned()
            }
        };
        let description = Description::new(
            format!("new field `{element}` {reuse}"),
            "use a new name, or restore the old type",
        )
        .consequence(consequence)
        .in_changelog(reuse);
        let node = AvroNode::described(OldNew::only_new(field.offset), description);
        let mut violation = Violation::new(&name_reused::RULE, element, vec![change], node);
        violation.dedup_key = dedup_key;
        violation.harms_other_version = true;
        self.pair
            .attach(violation.in_direction(direction).with_impact(Some(impact)))
    }
}

/// Indexes the fields of a record by their names and aliases.
fn fields_by_name(record: &AvroType) -> HashMap<&str, &AvroField> {
    let mut fields = HashMap::default();
    for field in record.kind.fields() {
        fields.insert(&*field.name, field);
        for alias in &field.aliases {
            fields.entry(&**alias).or_insert(field);
        }
    }
    fields
}

fn field_keys(record: &AvroType) -> Vec<FieldKey> {
    record
        .kind
        .member_names()
        .map(FieldKey::new)
        .sorted()
        .collect()
}

/// A schema from before the baseline.
pub(super) struct EarlierSchema<'a> {
    schema: &'a AvroSchema,
    by_name: HashMap<&'a str, TypeId>,
    /// Identifies this version in messages, such as `in v1.avsc` or `until commit 4f2a91c (March 2024)`.
    when: String,
}

impl<'a> EarlierSchema<'a> {
    pub fn new(schema: &'a AvroSchema, when: String) -> Self {
        let defined = schema
            .types
            .iter()
            .enumerate()
            .filter(|(_, avro_type)| !avro_type.is_unresolved());
        Self {
            schema,
            by_name: defined
                .filter_map(|(id, avro_type)| Some((avro_type.full_name()?, id)))
                .collect(),
            when,
        }
    }

    pub fn find(&self, name: &str) -> Option<&'a AvroType> {
        Some(&self.schema.types[*self.by_name.get(name)?])
    }
}

/// Collects the `NAME_REUSED` violations of one search. All comparisons of fields share one budget.
#[derive(Default)]
pub(super) struct ReusedNames {
    pub violations: Vec<AnyViolation>,
    budget: AvroBudget,
    has_reached_limit: bool,
}

impl ReusedNames {
    /// Checks each pending field whose name appears in an earlier version of the record. Such a field is
    /// then no longer pending, so only the last use of its name counts. Also updates `record.fields`.
    pub fn check(&mut self, record: &mut TrackedRecord<'_>, earlier: &EarlierSchema<'_>) {
        let Some(old_record) = earlier.find(&record.name) else {
            return;
        };
        record.fields = field_keys(old_record);

        for old_field in old_record.kind.fields() {
            let Some(field) = record.pending.remove(&*old_field.name) else {
                continue;
            };
            self.has_reached_limit |= self.budget.is_exhausted();
            if self.has_reached_limit {
                return;
            }

            let reader = record.pair.new.schema.rooted_at(field.type_id);
            let writer = earlier.schema.rooted_at(old_field.type_id);
            let reader = reader.unresolved_like(&writer).unwrap_or(reader);
            let writer = writer.unresolved_like(&reader).unwrap_or(writer);
            self.budget.spend_steps(writer.size() + reader.size());

            let types = OldNew {
                old: &writer,
                new: &reader,
            };
            for direction in Direction::BOTH {
                if let Some(change) = self.breaking_change(types, direction) {
                    let violation = record.violation(field, change, direction, &earlier.when);
                    self.violations.push(violation);
                }
            }
        }
    }

    /// Returns the change of type, unit or scale that keeps the reader in `direction` from reading the other
    /// type's values, if any.
    fn breaking_change(
        &mut self,
        types: OldNew<&AvroSchema>,
        direction: Direction,
    ) -> Option<Change> {
        let mismatches = incompatibilities(types, direction);
        self.has_reached_limit |= mismatches.is_none();
        if !mismatches?.is_empty() {
            return Some(types.type_change(types.map(|schema| Some(schema.root))));
        }

        // Avro's own check ignores logical types.
        let mut parts = types.old.types.iter().chain(&types.new.types);
        if parts.all(|part| part.logical_type().is_none()) {
            return None;
        }
        let reading = with_enough_stack(types, || {
            AvroReading::new(types, direction, AvroEncoding::Binary)
        });
        self.has_reached_limit |= reading.as_ref().is_none_or(|reading| reading.is_incomplete);
        let mut problems = reading?.problems.into_iter();
        let misread = problems.find(|problem| problem.kind == ProblemKind::Scale)?;
        Some(misread.change)
    }

    pub fn incomplete(&self) -> Option<Incomplete> {
        self.has_reached_limit.then_some(Incomplete {
            what: MissingData::EarlierVersions,
            why: IncompleteCause::SearchLimit,
        })
    }
}

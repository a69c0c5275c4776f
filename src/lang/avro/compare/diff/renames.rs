//! Tells [`renames`] about the fields that were removed and added without an alias.

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::lang::avro::compare::budget::AvroBudget;
use crate::lang::avro::compare::matching::{AvroMatching, AvroTypePair};
use crate::lang::avro::compiler::{AvroField, AvroKind, AvroSchema, AvroType, Primitive, TypeId};
use crate::lang::json::{JsonMember, JsonValue};
use crate::lang::renames::{self, FieldFacts, RenameCandidate, RenameGuess};
use crate::model::OldNew;

/// A field that exists in only one version of a record.
pub(super) struct UnpairedField {
    /// The field's index in its record.
    pub(super) index: usize,
    /// The nearest preceding field common to both versions, as an index into the field pairs.
    previous_pair: Option<usize>,
}

/// Returns the fields that exist in only one version. `counts` is the total number of fields in
/// each version.
pub(super) fn unpaired_fields(
    pair: &AvroTypePair,
    counts: OldNew<usize>,
) -> OldNew<Vec<UnpairedField>> {
    let mut pair_of_field = counts.map(|count| vec![None; count]);
    for (position, field) in pair.fields.iter().enumerate() {
        pair_of_field.old[field.indices.old] = Some(position);
        pair_of_field.new[field.indices.new] = Some(position);
    }

    pair_of_field.map(|pairs| {
        let mut unpaired = Vec::new();
        let mut previous_pair = None;
        for (index, pair) in pairs.into_iter().enumerate() {
            match pair {
                Some(_) => previous_pair = pair,
                None => unpaired.push(UnpairedField {
                    index,
                    previous_pair,
                }),
            }
        }
        unpaired
    })
}

/// Guesses field renames. Takes type renames into account, since a field and its type can be
/// renamed together.
pub(super) struct AvroRenameGuesser<'a> {
    matching: &'a AvroMatching<'a>,
    /// Maps the old and new full names of each renamed type to its old ID. Each name occurs in only
    /// one version.
    renamed: HashMap<&'a str, TypeId>,
}

impl<'a> AvroRenameGuesser<'a> {
    pub(super) fn new(matching: &'a AvroMatching<'a>) -> Self {
        let mut renamed = HashMap::default();
        for pair in &matching.types {
            if matching.is_rename(pair.ids) {
                let types = matching.schemas.types(pair.ids);
                renamed.insert(types.old.label(), pair.ids.old);
                renamed.insert(types.new.label(), pair.ids.old);
            }
        }
        Self { matching, renamed }
    }

    /// Pairs removed fields with added fields. The positions are indices into the lists of [`unpaired_fields`].
    pub(super) fn guess(
        &self,
        fields: OldNew<&[AvroField]>,
        unpaired: &OldNew<Vec<UnpairedField>>,
        budget: &mut AvroBudget,
    ) -> Vec<RenameGuess> {
        if unpaired.old.is_empty() || unpaired.new.is_empty() {
            return Vec::new();
        }

        let sides = self.matching.schemas.zip(fields).zip(unpaired.as_ref());
        let candidates = sides.map(|((schema, fields), unpaired)| {
            let candidates = unpaired.iter().map(|unpaired| {
                let field = &fields[unpaired.index];
                let family = self.type_family(schema, field.type_id);
                budget.spend_bytes(family.len());
                RenameCandidate::new(&field.name, family, unpaired.previous_pair)
            });
            candidates.collect()
        });
        let lone = sides.map(|((schema, fields), unpaired)| {
            let fields = unpaired.iter().map(|unpaired| &fields[unpaired.index]);
            fields.map(|field| TypedField::new(schema, field)).collect()
        });
        let mut facts = AvroFieldFacts {
            renamed: &self.renamed,
            old_fields: fields.old,
            lone,
            budget,
        };
        renames::guess(candidates, &mut facts)
    }

    fn is_in_both_versions(&self, name: &str) -> bool {
        let used = &self.matching.used;
        used.old.find(name).is_some() && used.new.find(name).is_some()
    }

    /// Returns a key for a type that is stable when a field is widened (`int` to `long`) or made
    /// optional.
    fn type_family(&self, schema: &AvroSchema, id: TypeId) -> String {
        use Primitive::{Double, Float, Int, Long, Null};

        let is_null = |id: TypeId| matches!(schema.types[id].kind, AvroKind::Primitive(Null));
        match &schema.types[id].kind {
            AvroKind::Primitive(Int | Long | Float | Double) => "a number".to_owned(),
            // An optional type is a union of `null` and one other type, in either order.
            kind => match *kind.members() {
                [first, second] if is_null(first) => self.type_family(schema, second),
                [first, second] if is_null(second) => self.type_family(schema, first),
                _ => self.describe(schema, id),
            },
        }
    }

    /// Spells out a type, as in `array<shop.Item>`, so that its two versions get the same text.
    ///
    /// A renamed type therefore appears as its old ID. A type that only one version has appears as its
    /// keyword, as in `array<record>`.
    fn describe(&self, schema: &AvroSchema, id: TypeId) -> String {
        let avro_type = &schema.types[id];
        if let Some(name) = avro_type.full_name() {
            return match self.renamed.get(name) {
                Some(old_id) => old_id.to_string(),
                None if self.is_in_both_versions(name) => name.to_owned(),
                None => avro_type.kind.keyword().to_owned(),
            };
        }
        let mut parts = avro_type
            .kind
            .parts()
            .map(|part| self.describe(schema, part));
        format!("{}<{}>", avro_type.label(), parts.join(","))
    }
}

struct TypedField<'a> {
    field: &'a AvroField,
    named_types: Vec<&'a AvroType>,
}

impl<'a> TypedField<'a> {
    fn new(schema: &'a AvroSchema, field: &'a AvroField) -> Self {
        let named_ids = schema.named_types_in(field.type_id);
        let named_types = named_ids.iter().map(|&id| &schema.types[id]).collect();
        Self { field, named_types }
    }
}

struct AvroFieldFacts<'a> {
    /// See [`AvroRenameGuesser::renamed`].
    renamed: &'a HashMap<&'a str, TypeId>,
    old_fields: &'a [AvroField],
    /// The fields that only one version has.
    lone: OldNew<Vec<TypedField<'a>>>,
    budget: &'a mut AvroBudget,
}

impl FieldFacts for AvroFieldFacts<'_> {
    /// The family of an added or removed record is just `record`. Without this check, a removed field of type
    /// `Address` would be paired with an added field of the unrelated type `Payment`.
    fn have_related_types(&mut self, positions: OldNew<usize>) -> bool {
        let removed = &self.lone.old[positions.old].named_types;
        let added = &self.lone.new[positions.new].named_types;
        removed.iter().zip(added).all(|(old, new)| {
            old.short_name() == new.short_name()
                || self.renamed.contains_key(old.label())
                || keeps_most_members(&old.kind, &new.kind, self.budget)
        })
    }

    fn have_same_doc(&self, positions: OldNew<usize>) -> bool {
        let doc = &self.lone.old[positions.old].field.annotations;
        !doc.is_empty() && *doc == self.lone.new[positions.new].field.annotations
    }

    fn has_own_doc(&self, removed: usize) -> bool {
        has_own_doc(self.lone.old[removed].field, self.old_fields)
    }

    fn has_named_type(&self, removed: usize) -> bool {
        !self.lone.old[removed].named_types.is_empty()
    }
}

/// Whether the new type keeps most of the old type's fields or symbols. A fixed type must keep its
/// size.
fn keeps_most_members(old: &AvroKind, new: &AvroKind, budget: &mut AvroBudget) -> bool {
    if budget.is_exhausted() {
        return false;
    }
    if let Some(size) = old.fixed_size() {
        return new.fixed_size() == Some(size);
    }

    let members: HashSet<_> = old.member_names().collect();
    budget.spend_steps(members.len() + new.member_names().count());
    let kept = new.member_names().filter(|name| members.contains(name));
    2 * kept.count() > members.len()
}

/// Whether the `doc` of `field` says something that no other one of the record's `fields` does.
fn has_own_doc(field: &AvroField, fields: &[AvroField]) -> bool {
    let is_blank = |doc: &JsonMember| matches!(&doc.node.value, JsonValue::String(text) if text.trim().is_empty());
    let mut namesakes = fields
        .iter()
        .filter(|other| other.annotations == field.annotations);
    !field.annotations.iter().all(is_blank) && namesakes.nth(1).is_none()
}

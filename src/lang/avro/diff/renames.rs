//! Guesses which new field replaces which removed one, if no alias says so.
//!
//! To a reader, a renamed field is one that was removed and another that was added, so its values
//! are lost. The evidence is a similar field in the same place: if `id, amount: int` becomes
//! `id, total: long`, then `amount` goes with `total`.

use std::collections::VecDeque;

use foldhash::HashMap;
use itertools::Itertools;

use crate::lang::avro::budget::AvroBudget;
use crate::lang::avro::matching::{AvroMatching, AvroTypePair};
use crate::lang::avro::schema::{AvroField, AvroKind, AvroSchema, Primitive, TypeId};
use crate::model::OldNew;

/// A field that only one version of a record has.
pub(super) struct UnpairedField {
    /// Its index in the record.
    pub(super) index: usize,
    /// The last field before it that both versions have, as an index into the pairs of fields.
    previous_pair: Option<usize>,
}

/// Returns the fields that only one version of a record has. `counts` includes all fields.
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

/// What stays the same about a field if it is renamed.
#[derive(PartialEq, Eq, Hash)]
struct FieldSlot {
    /// Its place in the record. See [`UnpairedField::previous_pair`].
    previous_pair: Option<usize>,
    /// Roughly its type. See [`AvroRenameGuesser::type_family`].
    type_family: String,
}

/// Guesses the renames of fields. It knows which types were renamed, so that a field and its type
/// can be renamed together.
pub(super) struct AvroRenameGuesser<'a> {
    schemas: OldNew<&'a AvroSchema>,
    /// From both full names of a renamed type to its old id. Only one version uses each name.
    renamed: HashMap<&'a str, TypeId>,
}

impl<'a> AvroRenameGuesser<'a> {
    pub(super) fn new(matching: &AvroMatching<'a>) -> Self {
        let mut renamed = HashMap::default();
        for pair in &matching.types {
            if matching.is_rename(pair.ids) {
                let types = matching.schemas.types(pair.ids);
                renamed.insert(types.old.label(), pair.ids.old);
                renamed.insert(types.new.label(), pair.ids.old);
            }
        }
        Self {
            schemas: matching.schemas,
            renamed,
        }
    }

    /// Pairs each removed field of a record with an added one that has the same place and a similar
    /// type. If several qualify, they are paired in order. Returns positions in `unpaired`.
    pub(super) fn guess(
        &self,
        fields: OldNew<&[AvroField]>,
        unpaired: &OldNew<Vec<UnpairedField>>,
        budget: &mut AvroBudget,
    ) -> Vec<OldNew<usize>> {
        if unpaired.old.is_empty() || unpaired.new.is_empty() {
            return Vec::new();
        }

        let mut added_by_slot: HashMap<FieldSlot, VecDeque<usize>> = HashMap::default();
        for (new, added) in unpaired.new.iter().enumerate() {
            let slot = self.slot(self.schemas.new, fields.new, added);
            budget.spend_bytes(slot.type_family.len());
            added_by_slot.entry(slot).or_default().push_back(new);
        }

        let mut guesses = Vec::new();
        for (old, removed) in unpaired.old.iter().enumerate() {
            let slot = self.slot(self.schemas.old, fields.old, removed);
            budget.spend_bytes(slot.type_family.len());
            if let Some(new) = added_by_slot.get_mut(&slot).and_then(VecDeque::pop_front) {
                guesses.push(OldNew { old, new });
            }
        }
        guesses
    }

    /// Returns the slot of one of the `fields` of a record in `schema`.
    fn slot(&self, schema: &AvroSchema, fields: &[AvroField], field: &UnpairedField) -> FieldSlot {
        FieldSlot {
            previous_pair: field.previous_pair,
            type_family: self.type_family(schema, fields[field.index].type_id),
        }
    }

    /// Describes a type in such a way that the text stays the same if a field is widened, as from
    /// `int` to `long`, or becomes optional.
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

    /// Describes a type exactly, but with a number for each renamed type in it.
    fn describe(&self, schema: &AvroSchema, id: TypeId) -> String {
        let avro_type = &schema.types[id];
        if let Some(name) = avro_type.full_name() {
            return match self.renamed.get(name) {
                Some(old_id) => old_id.to_string(),
                None => name.to_owned(),
            };
        }
        let mut parts = avro_type
            .kind
            .parts()
            .map(|part| self.describe(schema, part));
        format!("{}<{}>", avro_type.label(), parts.join(","))
    }
}

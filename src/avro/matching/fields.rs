//! Pairs the fields of two versions of a record: by name, or else by an alias of either field.

use foldhash::HashMap;

use crate::avro::budget::AvroBudget;
use crate::avro::schema::AvroField;
use crate::model::OldNew;

/// Returns the indices of the fields that are versions of each other, in the old order. No field
/// is in more than one pair.
pub(super) fn pair(fields: OldNew<&[AvroField]>, budget: &mut AvroBudget) -> Vec<OldNew<usize>> {
    budget.spend_steps(fields.old.len() + fields.new.len());

    // Most records keep their fields, and need no lookups.
    let names = fields.map(|fields| fields.iter().map(|field| &*field.name));
    if names.old.clone().eq(names.new.clone()) {
        let indices = 0..fields.old.len();
        return indices
            .map(|index| OldNew {
                old: index,
                new: index,
            })
            .collect();
    }

    let mut pairing = FieldPairing {
        unpaired: names.map(|names| names.zip(0..).collect()),
        pairs: Vec::new(),
    };
    for field in fields.old {
        pairing.pair(&field.name, &field.name);
    }
    // If several fields have the same alias, Avro takes the last.
    for field in fields.new.iter().rev() {
        budget.spend_steps(field.aliases.len());
        for alias in &field.aliases {
            pairing.pair(alias, &field.name);
        }
    }
    for field in fields.old {
        budget.spend_steps(field.aliases.len());
        for alias in &field.aliases {
            pairing.pair(&field.name, alias);
        }
    }

    pairing.pairs.sort_unstable_by_key(|indices| indices.old);
    pairing.pairs
}

/// The fields of two records while they are being paired.
struct FieldPairing<'a> {
    /// The indices of the fields that have no counterpart yet, by name.
    unpaired: OldNew<HashMap<&'a str, usize>>,
    pairs: Vec<OldNew<usize>>,
}

impl FieldPairing<'_> {
    /// Pairs the fields with these names, if both exist and have no counterpart yet.
    fn pair(&mut self, old_name: &str, new_name: &str) {
        if let Some(&old) = self.unpaired.old.get(old_name)
            && let Some(new) = self.unpaired.new.remove(new_name)
        {
            self.unpaired.old.remove(old_name);
            self.pairs.push(OldNew { old, new });
        }
    }
}

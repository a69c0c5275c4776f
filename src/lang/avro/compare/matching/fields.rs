//! Pairs the fields of two versions of a record, by name and then by alias.

use foldhash::HashMap;

use crate::lang::avro::compare::budget::AvroBudget;
use crate::lang::avro::compiler::AvroField;
use crate::model::OldNew;

/// Returns the indices of corresponding fields, in their old order.
///
/// Each field is paired at most once. Names take precedence, followed by the new fields' aliases
/// and then the old fields' aliases.
pub(super) fn pair(fields: OldNew<&[AvroField]>, budget: &mut AvroBudget) -> Vec<OldNew<usize>> {
    budget.spend_steps(fields.old.len() + fields.new.len());

    // Fast path: most records keep the same fields.
    if names(fields.old).eq(names(fields.new)) {
        return pair_by_position(fields.old.len());
    }

    let mut pairing = FieldPairing::new(fields);
    for name in names(fields.old) {
        pairing.try_pair(name, name);
    }

    // Iterate in reverse, because Avro picks the last of several fields that share an alias.
    for new_field in fields.new.iter().rev() {
        budget.spend_steps(new_field.aliases.len());
        for old_name in &new_field.aliases {
            pairing.try_pair(old_name, &new_field.name);
        }
    }

    for old_field in fields.old {
        budget.spend_steps(old_field.aliases.len());
        for new_name in &old_field.aliases {
            pairing.try_pair(&old_field.name, new_name);
        }
    }
    pairing.into_pairs_in_old_order()
}

fn names(fields: &[AvroField]) -> impl Iterator<Item = &str> {
    fields.iter().map(|field| &*field.name)
}

fn pair_by_position(count: usize) -> Vec<OldNew<usize>> {
    (0..count).map(|index| [index, index].into()).collect()
}

struct FieldPairing<'a> {
    /// The indices of the unpaired fields, keyed by name.
    unpaired: OldNew<HashMap<&'a str, usize>>,
    pairs: Vec<OldNew<usize>>,
}

impl<'a> FieldPairing<'a> {
    fn new(fields: OldNew<&'a [AvroField]>) -> Self {
        Self {
            unpaired: fields.map(|fields| names(fields).zip(0..).collect()),
            pairs: Vec::new(),
        }
    }

    /// Pairs the named fields if both exist and are still unpaired.
    fn try_pair(&mut self, old_name: &str, new_name: &str) {
        if let Some(&old) = self.unpaired.old.get(old_name)
            && let Some(new) = self.unpaired.new.remove(new_name)
        {
            self.unpaired.old.remove(old_name);
            self.pairs.push(OldNew { old, new });
        }
    }

    fn into_pairs_in_old_order(mut self) -> Vec<OldNew<usize>> {
        self.pairs.sort_unstable_by_key(|indices| indices.old);
        self.pairs
    }
}

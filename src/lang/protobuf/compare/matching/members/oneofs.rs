//! Matches the oneofs of two versions of a message: by name, and then by their fields.

use foldhash::HashMap;

use crate::compiler::schema::Message;
use crate::model::OldNew;

/// Pairs the indices of old and new oneofs, including unmatched ones. Synthetic oneofs for proto3
/// `optional` fields are skipped.
pub fn oneof_pairs(messages: OldNew<&Message>) -> Vec<OldNew<Option<u32>>> {
    let OldNew { old, new } = messages;
    let mut unpaired_old: HashMap<&str, u32> = HashMap::default();
    for (index, oneof) in old.declared_oneofs() {
        unpaired_old.insert(&oneof.name, index);
    }

    let mut pairs: Vec<OldNew<Option<u32>>> = Vec::new();
    for (index, oneof) in new.declared_oneofs() {
        pairs.push(OldNew {
            old: unpaired_old.remove(&*oneof.name),
            new: Some(index),
        });
    }

    // Match renamed oneofs by a shared field.
    for pair in &mut pairs {
        if let (None, Some(index)) = (pair.old, pair.new) {
            let mut numbers = new.numbers_in(&new.oneofs[index as usize]);
            pair.old = numbers.find_map(|number| {
                let former = &old.oneofs[old.field(number)?.oneof? as usize];
                unpaired_old.remove(&*former.name)
            });
        }
    }

    for (index, oneof) in old.declared_oneofs() {
        if unpaired_old.contains_key(&*oneof.name) {
            pairs.push(OldNew::only_old(index));
        }
    }
    pairs
}

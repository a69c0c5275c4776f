//! Recognizes the types that two versions share, without reading them.
//!
//! An audit compares each version with hundreds of others, and most types are the same in any two. So a version hashes
//! each of its types once. If two types have the same *shape*, their diff is empty, and their fields use types of the same
//! names in the same order. The shape leaves out the members of those types, which are compared as pairs of their own.

use std::hash::{BuildHasher, Hash, Hasher, RandomState};
use std::sync::LazyLock;

use crate::compiler::schema::{Enum, Field, FileId, Message, MessageId, Pool, Target};
use crate::model::OldNew;

/// Has a random key, so that no input can be made to collide.
pub static HASHER: LazyLock<RandomState> = LazyLock::new(RandomState::new);

/// The shapes of the messages and enums of one version. Only meaningful within the current process.
#[derive(Debug)]
pub struct Shapes {
    /// `None` for an extended message, whose fields are declared in several files.
    messages: Vec<Option<u64>>,
    enums: Vec<u64>,
    /// The messages and enums that fields use, ordered by message and field.
    uses: Vec<Target>,
    /// For each message, its first index in `uses`. A last entry marks the end.
    first_uses: Vec<usize>,
}

impl Shapes {
    /// `is_own` tells for each file of `pool` whether it belongs to the input.
    pub(super) fn new(pool: &Pool, is_own: &[bool]) -> Self {
        // These decide whether a type has moved.
        let files = pool.files.iter().zip(is_own);
        let places: Vec<_> = files
            .map(|(file, is_own)| HASHER.hash_one((&file.name, &file.package, is_own)))
            .collect();

        let mut messages = Vec::with_capacity(pool.messages.len());
        let (mut uses, mut first_uses) = (Vec::new(), vec![0]);
        for id in pool.message_ids() {
            let mut hasher = HASHER.build_hasher();
            places[pool[id].file.index()].hash(&mut hasher);
            hash_message(pool, id, &mut hasher);
            messages.push((pool.with_extensions(id) == id).then(|| hasher.finish()));

            let types = pool[id].fields.iter().map(|field| pool.used_type(field));
            uses.extend(types.filter(|&target| target != Target::Scalar));
            first_uses.push(uses.len());
        }

        let enums = pool.enums.iter().map(|declared| {
            let without_position = Enum {
                file: FileId::default(),
                parent: None,
                index: 0,
                ..declared.clone()
            };
            HASHER.hash_one((places[declared.file.index()], without_position))
        });
        Self {
            messages,
            enums: enums.collect(),
            uses,
            first_uses,
        }
    }

    fn of(&self, target: Target) -> Option<u64> {
        match target {
            Target::Scalar => None,
            Target::Message(id) => *self.messages.get(id.index())?,
            Target::Enum(id) => Some(self.enums[id.0 as usize]),
        }
    }

    /// Returns the messages and enums that the fields of a message use. For a map, that is the value type.
    pub fn uses(&self, id: MessageId) -> &[Target] {
        &self.uses[self.first_uses[id.index()]..self.first_uses[id.index() + 1]]
    }
}

impl OldNew<&Shapes> {
    /// Whether two types are known to have the same name, file and members.
    pub fn are_same(self, types: OldNew<Target>) -> bool {
        let OldNew { old, new } = self.zip(types).map(|(shapes, target)| shapes.of(target));
        old.is_some() && old == new
    }
}

/// The patterns are exhaustive, so that a new attribute cannot be overlooked.
fn hash_message(pool: &Pool, id: MessageId, hasher: &mut impl Hasher) {
    let Message {
        name,
        fields,
        oneofs,
        message_set,
        map_entry,
        reserved,
        extension_ranges,
        visibility,
        is_deprecated,
        options,
        // The place and the full name stand for these.
        file: _,
        parent: _,
        // The diff does not read these.
        index: _,
        extensible: _,
        map_field: _,
        unsupported_feature: _,
        extensions: _,
    } = &pool[id];
    (name, oneofs, reserved, extension_ranges, options).hash(hasher);
    (message_set, map_entry, visibility, is_deprecated).hash(hasher);

    fields.len().hash(hasher);
    for field in fields {
        hash_field(pool, field, hasher);
        // A descriptor can have an entry that contains itself, so the fields of an entry are not followed.
        if let Some(entry) = field.map_entry() {
            pool[entry].fields.len().hash(hasher);
            for part in &pool[entry].fields {
                hash_field(pool, part, hasher);
            }
        }
    }
}

fn hash_field(pool: &Pool, field: &Field, hasher: &mut impl Hasher) {
    let Field {
        name,
        number,
        kind,
        target,
        is_repeated,
        is_required,
        has_presence,
        is_packed,
        is_map,
        utf8_validated,
        legacy_closed_enum,
        is_deprecated,
        oneof,
        rare,
        behaviors,
        // Declaration order is irrelevant.
        index: _,
    } = field;
    let flags = [
        *is_repeated,
        *is_required,
        *has_presence,
        *is_packed,
        *is_map,
        *utf8_validated,
        *legacy_closed_enum,
        *is_deprecated,
    ];
    (
        name,
        number,
        kind,
        flags.map(u8::from),
        oneof,
        rare,
        behaviors,
    )
        .hash(hasher);
    pool.target_name(*target).hash(hasher);
}

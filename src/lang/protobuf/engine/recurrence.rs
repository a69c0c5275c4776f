//! Tells whether a violation is certain to recur in a later version, without comparing that version.

use super::ProtobufEngine;
use crate::compiler::schema::{ElementId, Field, MessageId, Pool, Target};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::load::files::FileSet;
use crate::model::OldNew;

impl ProtobufEngine {
    /// Whether the reading rules give the same result for two `fields` if the `later` version takes the place of the new one.
    ///
    /// That holds if the later version has their message unchanged, and if nothing outside that message has a say:
    ///
    /// - The message kept its name and file. Whether a renamed one is recognized depends on all other messages.
    /// - One of the fields is a scalar. Otherwise, the contents of their types are compared, too.
    /// - The message uses no closed enum, whose values decide what a reader drops.
    /// - All types are compared, and not only those that a service or the broker's root still uses.
    pub(super) fn reads_alike_in(
        &self,
        indices: OldNew<usize>,
        fields: OldNew<ElementId>,
        later: usize,
    ) -> bool {
        let (Some(files), Some(later_files)) = (self.files_of_both(indices), self.files(later))
        else {
            return false;
        };
        let pools = files.map(|files| &**files.pool());
        let has_scalar = |fields: OldNew<&Field>| {
            fields.old.target == Target::Scalar || fields.new.target == Target::Scalar
        };
        let has_roots =
            self.options.service.is_some() || self.options.levels.profile.mirrors_broker();
        if has_roots || !pools.fields(fields).is_some_and(has_scalar) {
            return false;
        }

        let owners = pools.zip(fields).map(|(pool, id)| pool.owner(id));
        let addresses = pools
            .zip(owners)
            .map(|(pool, owner)| TypeAddress::of(pool, owner));
        let Some(address) = addresses
            .new
            .filter(|new| addresses.old.as_ref() == Some(new))
        else {
            return false;
        };
        let Some(later_owner) = self.find_type(later, &address) else {
            return false;
        };

        later_files.find_shapes();
        let shapes = OldNew::from([files.new, later_files]).map(FileSet::shapes);
        let is_unchanged = shapes
            .both()
            .is_some_and(|shapes| shapes.are_same([owners.new, later_owner].into()));
        let is_compared = !later_files.is_broken(&address.file)
            && !later_files
                .shared_types
                .leaves_out(&*address.file, &address.name);
        let versions = [
            (pools.old, owners.old),
            (pools.new, owners.new),
            (later_files.pool(), later_owner),
        ];
        is_unchanged
            && is_compared
            && versions.into_iter().all(|(pool, owner)| {
                owner
                    .message()
                    .is_some_and(|id| !uses_closed_enum(pool, id))
            })
    }
}

fn uses_closed_enum(pool: &Pool, message: MessageId) -> bool {
    let mut enums = pool[message]
        .fields
        .iter()
        .filter_map(|field| pool.used_type(field).enumeration());
    enums.any(|id| pool[id].closed)
}

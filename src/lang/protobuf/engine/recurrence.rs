//! Tells whether a violation is certain to recur in a later version, without comparing that version.

use super::ProtobufEngine;
use crate::compiler::schema::{ElementId, Field, Pool, Target};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::load::files::FileSet;
use crate::model::{OldNew, is_archived};

impl ProtobufEngine {
    /// Whether the reading rules give the same result for two `fields` if the `later` version takes the place of the new one.
    ///
    /// That holds if the later version has their message unchanged, and if nothing outside that message has a say:
    ///
    /// - The message kept its name, and either kept its file or has no copies. Whether a renamed one is recognized
    ///   depends on all other messages.
    /// - One of the fields is a scalar. Otherwise, the contents of their types are compared, too.
    /// - The message uses no closed enum, whose values decide what a reader drops.
    /// - All types are compared, and not only those that a service or the broker's root still uses.
    pub(super) fn reads_alike_in(
        &self,
        indices: OldNew<usize>,
        fields: OldNew<ElementId>,
        later: usize,
    ) -> bool {
        let has_roots =
            self.options.service.is_some() || self.options.levels.profile.mirrors_broker();
        let Some(files) = self.files_of_both(indices) else {
            return false;
        };
        let pools = files.map(|files| &**files.pool());
        if has_roots || !pools.fields(fields).is_some_and(has_scalar) {
            return false;
        }

        let owners = pools.zip(fields).map(|(pool, id)| pool.owner(id));
        let Some(OldNew { old, new }) = pools
            .zip(owners)
            .map(|(pool, owner)| TypeAddress::of(pool, owner))
            .both()
        else {
            return false;
        };
        let Some((later_pool, later_owner)) = self.find_unchanged(files.new, owners.new, later)
        else {
            return false;
        };
        let is_matched = old == new
            || (old.name == new.name
                && self.is_only_copy(indices.old, &old)
                && self.is_only_copy(later, &new));
        is_matched
            && !uses_closed_enum(pools.old, owners.old)
            && !uses_closed_enum(pools.new, owners.new)
            && !uses_closed_enum(later_pool, later_owner)
    }

    /// Whether a type is checked production code, and its version has no other of that name. Two such types are matched
    /// by their name, whatever their files.
    fn is_only_copy(&self, version: usize, address: &TypeAddress) -> bool {
        let Some(files) = self.files(version) else {
            return false;
        };
        let is_production = |file| files.is_own(file) && !files.is_auxiliary(file);
        self.types_named(version, &address.name).len() == 1
            && files
                .pool()
                .file_named(&address.file)
                .is_some_and(is_production)
            && !is_archived(&*address.file)
            && !files.is_broken(&address.file)
            && !files.shared_types.leaves_out(&*address.file, &address.name)
    }

    /// Finds a type of `files` in the `later` version, if it has the same shape there and takes part in comparisons.
    fn find_unchanged(
        &self,
        files: &FileSet,
        target: Target,
        later: usize,
    ) -> Option<(&Pool, Target)> {
        let later_files = self.files(later)?;
        let address = TypeAddress::of(files.pool(), target)?;
        let later_target = self.find_type(later, &address)?;
        let is_left_out = later_files
            .shared_types
            .leaves_out(&*address.file, &address.name);
        if is_left_out || later_files.is_broken(&address.file) {
            return None;
        }

        later_files.find_shapes();
        let shapes = OldNew::from([files.shapes()?, later_files.shapes()?]);
        let is_same = shapes.are_same([target, later_target].into());
        is_same.then_some((later_files.pool(), later_target))
    }
}

fn has_scalar(fields: OldNew<&Field>) -> bool {
    fields.old.target == Target::Scalar || fields.new.target == Target::Scalar
}

fn uses_closed_enum(pool: &Pool, owner: Target) -> bool {
    let Some(message) = owner.message() else {
        return false;
    };
    let fields = pool[message].fields.iter();
    let mut enums = fields.filter_map(|field| pool.used_type(field).enumeration());
    enums.any(|id| pool[id].closed)
}

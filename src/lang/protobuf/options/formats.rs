//! What cannot be compared between a source and a descriptor.
//!
//! A source names an option and a descriptor numbers it, so only the options that we know have a
//! counterpart. Compilers also leave out of descriptors what only they need.

use foldhash::HashMap;

use super::definitions::OptionDefinitions;
use super::features::{self, DEFAULT_VISIBILITY, ONLY_FOR_COMPILERS};
use super::read::name_of;
use crate::lang::protobuf::schema::{ElementId, FileFormat, FileId, Pool, WrittenOptions};
use crate::model::OldNew;

/// Whether a source is compared with a descriptor, and one of them has options that cannot be
/// compared for that reason.
pub fn has_uncompared_options(pools: OldNew<&Pool>) -> bool {
    if !has_format(pools, FileFormat::Descriptor) || !has_format(pools, FileFormat::Source) {
        return false;
    }
    loses_options(pools.old, pools.new) || loses_options(pools.new, pools.old)
}

/// Whether one of the versions has a file in this format. That of the unknown types does not count.
fn has_format(pools: OldNew<&Pool>, format: FileFormat) -> bool {
    let mut files = pools.old.files.iter().chain(&pools.new.files);
    files.any(|file| file.format == format && !file.name.is_empty())
}

/// Whether the visibility of two versions of a type can be compared. It cannot if a source sets a
/// default for it, and the other version is a descriptor from which that may have been left out.
pub fn is_visibility_comparable(pools: OldNew<&Pool>, types: OldNew<ElementId>) -> bool {
    let files = pools.files(types);
    let (source, descriptor) = match (files.old.format, files.new.format) {
        (FileFormat::Source, FileFormat::Descriptor) => (files.old, files.new),
        (FileFormat::Descriptor, FileFormat::Source) => (files.new, files.old),
        _ => return true,
    };
    !sets_default_visibility(&source.options) || sets_default_visibility(&descriptor.options)
}

fn sets_default_visibility(options: &WrittenOptions) -> bool {
    options.read().get(DEFAULT_VISIBILITY).is_set()
}

/// Whether an option can be compared between a source and a descriptor.
pub(super) fn is_portable(option: &str, definitions: &OptionDefinitions<'_>) -> bool {
    // This one holds the options that a compiler has not turned into fields yet.
    option != "uninterpreted_option" && definitions.known_by_name(option).is_some()
}

/// Whether a file of `pool` has options that are not portable, and its counterpart in `other` has
/// the other format.
fn loses_options(pool: &Pool, other: &Pool) -> bool {
    // A source may import descriptors, but not the other way round.
    let other_files = other.files.iter().filter(|file| !file.is_well_known());
    let formats: HashMap<&str, FileFormat> =
        other_files.map(|file| (&*file.name, file.format)).collect();
    let usual_format = if formats.values().any(|format| *format == FileFormat::Source) {
        FileFormat::Source
    } else {
        FileFormat::Descriptor
    };

    for id in pool.file_ids() {
        let file = &pool[id];
        let other_format = formats.get(&*file.name).unwrap_or(&usual_format);
        if file.format == *other_format || file.is_well_known() {
            continue;
        }
        if !options_in_file(pool, id).all(are_all_portable) {
            return true;
        }
    }
    false
}

/// Returns the options of a file and of all that it declares.
fn options_in_file(pool: &Pool, file: FileId) -> impl Iterator<Item = &WrittenOptions> {
    let declarations = pool.declarations_of(file).into_iter();
    declarations
        .chain([ElementId::File(file)])
        .map(|id| pool.options(id))
}

fn are_all_portable(options: &WrittenOptions) -> bool {
    let Some(target) = options.target() else {
        return true;
    };
    let definitions = OptionDefinitions::known(target);

    let mut has_features = false;
    for option in options.list().iter() {
        let Some(name) = name_of(option, &definitions) else {
            return false;
        };
        if !is_portable(&name, &definitions) {
            return false;
        }
        has_features |= name == features::OPTION;
    }
    if !has_features {
        return true;
    }

    // Only the value of `features` says which ones are set.
    let values = options.read();
    !values.fields().any(|(name, _)| is_unportable_feature(name))
}

fn is_unportable_feature(option: &str) -> bool {
    option.starts_with(features::OPTION)
        && (!features::is_known(option) || ONLY_FOR_COMPILERS.contains(&option))
}

//! Detects options that cannot be compared between a source file and a descriptor.
//!
//! Source files identify options by name and descriptors by number, so only known options can be
//! matched. Compilers also strip compile-time options from descriptors.

use foldhash::HashMap;

use super::definitions::OptionDefinitions;
use super::features::{self, DEFAULT_VISIBILITY, ONLY_FOR_COMPILERS};
use super::read::name_of;
use crate::compiler::schema::{ElementId, FileFormat, FileId, Pool, WrittenOptions};
use crate::model::OldNew;

/// Whether any options are skipped because a source file is compared with a descriptor.
pub fn has_uncompared_options(pools: OldNew<&Pool>) -> bool {
    if !has_format(pools, FileFormat::Descriptor) || !has_format(pools, FileFormat::Source) {
        return false;
    }
    loses_options(pools.old, pools.new) || loses_options(pools.new, pools.old)
}

/// Whether either version contains a file in `format`, ignoring the placeholder file for unknown
/// types.
fn has_format(pools: OldNew<&Pool>, format: FileFormat) -> bool {
    let mut files = pools.old.files.iter().chain(&pools.new.files);
    files.any(|file| file.format == format && !file.name.is_empty())
}

/// Whether the visibility of two versions of a type can be compared. Returns `false` if a source
/// file sets a default visibility that may have been stripped from the other version's descriptor.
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
    // `uninterpreted_option` holds options that the compiler has not resolved yet.
    option != "uninterpreted_option" && definitions.known_by_name(option).is_some()
}

/// Whether any file in `pool` has non-portable options and a different format from its counterpart
/// in `other`.
fn loses_options(pool: &Pool, other: &Pool) -> bool {
    // Treat `other` as source if any of its files is, because a source file can import descriptors
    // but not vice versa.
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

/// Returns the options of a file and all its declarations.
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

    // `features` has to be parsed to find out which features are set.
    let values = options.read();
    !values.fields().any(|(name, _)| is_unportable_feature(name))
}

fn is_unportable_feature(option: &str) -> bool {
    option.starts_with(features::OPTION)
        && (!features::is_known(option) || ONLY_FOR_COMPILERS.contains(&option))
}

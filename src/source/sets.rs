//! Tells descriptor sets from sources, without reading them.
//!
//! Sources get their settings by where they are, but a set can be saved anywhere. The settings are chosen
//! before any input is loaded, and a pipe can only be read once, so only names and file types count here.
//! Planning reports the inputs that cannot be found.

use std::path::Path;

use super::arguments::{InputType, Inputs, Source, place_of};
use super::context::LoadContext;
use crate::lang::is_schema;
use crate::vfs::TreePath;

/// Whether `source` is a pipe, or a file that is not named like a source, on disk or in git.
pub fn may_be_set(inputs: &Inputs, source: &Source) -> bool {
    match (locate(inputs, source), place_of(source)) {
        (Some(place), _) => !is_schema(&place.path) && place.is_dir() == Ok(false),
        // `git:v*:api.binpb` is not in one place.
        (None, Some(path)) => is_set_name(&path),
        (None, None) => *source == Source::Stdin,
    }
}

/// Whether `source` [may be a set](may_be_set), or is a directory that has sets and no sources. A file of another
/// known type, such as an Avro schema in `order.json`, does not count.
pub fn has_only_sets(inputs: &Inputs, source: &Source) -> bool {
    if may_be_set(inputs, source) {
        let by_name = || InputType::of_name(&place_of(source)?);
        let input_type = inputs.input_type.or_else(by_name);
        return matches!(input_type, None | Some(InputType::DescriptorSet));
    }
    let files = locate(inputs, source).and_then(|place| place.tree.files_below(&place.path).ok());
    let names = || files.iter().flatten().map(|file| Path::new(&file.name));
    names().any(is_set_name) && !names().any(is_schema)
}

fn locate(inputs: &Inputs, source: &Source) -> Option<TreePath> {
    let place = LoadContext::new(inputs).ok()?.locate(source).ok()?;
    place.filter(|place| place.exists() == Ok(true))
}

pub(super) fn is_set_name(path: &Path) -> bool {
    InputType::of_name(path) == Some(InputType::DescriptorSet)
}

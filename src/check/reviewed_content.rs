//! Ties an accepted break to the schemas that were reviewed in place of a comparison.
//!
//! If a limit ends a comparison, or the baseline of a file does not compile, every later edit has the very same finding.
//! Accepting it once would accept them all.

use std::path::Path;

use super::merge::LeveledViolation;
use crate::history::History;
use crate::lang::Language;
use crate::model::rules::comparison_limit_exceeded;
use crate::model::{Cause, Change, OldNew, Property, with_slashes};
use crate::vfs::{MaxSize, TreePath};
use crate::wording::short_hash;

/// Returns a hash of the proposed schemas that `leveled` stands for, if it does not say what changed in them.
pub fn of(history: &History, leveled: LeveledViolation<'_>) -> Option<Change> {
    let LeveledViolation {
        violation, result, ..
    } = leveled;
    if !matches!(violation.cause, Some(Cause::InvalidBaseline | Cause::Limit))
        && *violation.rule != comparison_limit_exceeded::RULE
    {
        return None;
    }

    let whole = history.versions.get(result.proposed)?.place()?;
    let existing = result
        .existing
        .map(|index| history.versions[index].version.origin.path());
    // The element is the path of the file in the existing version.
    let inside =
        existing.and_then(|existing| Path::new(&violation.element).strip_prefix(existing).ok());
    // After an error, the hash covers more, so the acceptance only ends sooner.
    let file = inside
        .map(|path| whole.join(path))
        .filter(|file| file.exists() == Ok(true));
    let hash = hash_of(&file.unwrap_or(whole));
    Some(Change::new(Property::Content, OldNew::from([&hash, &hash])))
}

/// Hashes the declarations of a file, or of the schemas in a directory. Comments and formatting do not count.
fn hash_of(place: &TreePath) -> String {
    // Anything that cannot be listed is hashed as one file.
    let files = match place.tree.files_below(&place.path) {
        Ok(files) if place.is_dir() == Ok(true) => {
            files.iter().map(|file| place.join(&file.name)).collect()
        }
        _ => vec![place.clone()],
    };
    let mut hashes = String::new();
    for file in files {
        let text = file.read(MaxSize::default()).unwrap_or_default();
        let declarations = match Language::of(&file.path) {
            Some(_) => Language::scan_tokens(&text),
            None if file.path == place.path => text,
            None => continue,
        };
        hashes += &with_slashes(file.path.strip_prefix(&place.path).unwrap_or(&file.path));
        hashes += &short_hash(declarations);
    }
    short_hash(hashes)
}

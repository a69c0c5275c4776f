//! Recognizes arguments that list the versions of one schema.

use std::path::Path;

use itertools::Itertools;

use super::version_name::{self, VersionName};
use crate::source::arguments::Source;

/// Sorts arguments by version if they look like the expansion of a glob such as `h/*`.
///
/// A shell sorts alphabetically, and so puts `v10` before `v9`. Returns `None` if the arguments are not in
/// alphabetical order, because the user then chose the order, or if they do not form one series.
pub fn in_version_order(sources: &[Source]) -> Option<Vec<Source>> {
    let paths: Vec<&Path> = sources.iter().map(Source::path).collect::<Option<_>>()?;
    if !is_alphabetical(&paths) {
        return None;
    }

    let names = series_names(&paths)?;
    let versions = sources.iter().cloned().zip(names);
    let sorted = versions.sorted_by_cached_key(|(_, name)| name.order());
    Some(sorted.map(|(source, _)| source).collect())
}

/// Whether paths are sorted by bytes or, as in most locales, ignoring case and punctuation.
fn is_alphabetical(paths: &[&Path]) -> bool {
    let collated = |path: &&Path| {
        let lowercase = path.to_string_lossy().to_lowercase();
        lowercase.replace(|c: char| !c.is_alphanumeric(), "")
    };
    paths.is_sorted_by_key(|path| path.as_os_str()) || paths.is_sorted_by_key(collated)
}

/// Parses the first component in which the paths differ. Returns `None` unless those form one series
/// with a clear order.
fn series_names(paths: &[&Path]) -> Option<Vec<VersionName>> {
    let components = |depth| paths.iter().map(move |path| path.iter().nth(depth));
    let depth = (0..paths.first()?.iter().count()).find(|&depth| !components(depth).all_equal())?;

    let mut stems: Vec<_> = components(depth)
        .map(|component| version_name::stem(component?.as_ref()))
        .collect::<Option<_>>()?;
    while let Some(shorter) = without_shared_extension(&stems) {
        stems = shorter;
    }

    let names = stems.iter().map(|stem| VersionName::parse(stem));
    let names: Vec<_> = names.collect::<Option<_>>()?;
    let is_one_series = names.iter().map(|name| &name.prefix).all_equal();
    (is_one_series && version_name::have_clear_order(&stems)).then_some(names)
}

/// Strips an extension that all `names` have, such as `.dsc`, which would hide the version in `api-1.9.0.dsc`.
/// An extension starts with a letter, so `01.03.2024` has none.
fn without_shared_extension<'n>(names: &[&'n str]) -> Option<Vec<&'n str>> {
    let (_, extension) = names.first()?.rsplit_once('.')?;
    if !extension.starts_with(char::is_alphabetic) {
        return None;
    }
    let strip = |name: &&'n str| name.strip_suffix(extension)?.strip_suffix('.');
    names.iter().map(strip).collect()
}

//! Recognizes arguments that list the versions of one schema.

use std::collections::BTreeSet;
use std::path::Path;

use itertools::Itertools;

use super::declared_types::DeclaredTypes;
use super::version_name::{self, VersionName};
use crate::source::arguments::{Inputs, Source};
use crate::source::context::LoadContext;

/// Sorts one series by version if it is in alphabetical order, in which a shell puts `v10` before
/// `v9`. Returns `None` for other arguments, whose order the user chose.
pub fn in_version_order(sources: &[Source]) -> Option<Vec<Source>> {
    let paths: Vec<&Path> = sources.iter().map(Source::path).collect::<Option<_>>()?;
    // Most locales ignore punctuation.
    let collated = |path: &&Path| {
        path.to_string_lossy()
            .to_lowercase()
            .replace(|c: char| !c.is_alphanumeric(), "")
    };
    if !paths.is_sorted_by_key(|path| path.as_os_str()) && !paths.is_sorted_by_key(collated) {
        return None;
    }

    let components = |depth| paths.iter().map(move |path| path.iter().nth(depth));
    let depth = (0..paths.first()?.iter().count()).find(|&depth| !components(depth).all_equal())?;
    let stems: Vec<_> = components(depth)
        .map(|name| version_name::stem(name?.as_ref()))
        .collect::<Option<_>>()?;
    let names: Vec<_> = stems
        .iter()
        .map(|stem| VersionName::parse(stem))
        .collect::<Option<_>>()?;
    if !names.iter().map(|name| &name.prefix).all_equal() || !version_name::have_clear_order(&stems)
    {
        return None;
    }

    let sorted = sources
        .iter()
        .zip(names)
        .sorted_by_cached_key(|(_, name)| name.order());
    Some(sorted.map(|(source, _)| source.clone()).collect())
}

/// Whether there are several proposed paths, each a later version of the one before.
pub fn are_versions_of_one_schema(inputs: &Inputs) -> bool {
    let context = LoadContext::with_exclusions(inputs, std::sync::Arc::default());
    let scan = |source: &Source| DeclaredTypes::scan(&context, &context.locate(source).ok()??).ok();
    let continues = |(old, new): (&Source, &Source)| {
        !overlap(old, new)
            && scan(old)
                .zip(scan(new))
                .is_some_and(|(old, new)| are_alike(&old, &new))
    };
    inputs.proposed.len() > 1 && inputs.proposed.iter().tuple_windows().all(continues)
}

/// Whether one source contains the other on disk.
fn overlap(one: &Source, other: &Source) -> bool {
    let real = |source: &Source| dunce::canonicalize(source.path()?).ok();
    real(one)
        .zip(real(other))
        .is_some_and(|(one, other)| one.starts_with(&other) || other.starts_with(&one))
}

/// Whether two schemas have more in common than a dependency, or a name without a package.
fn are_alike(one: &DeclaredTypes, other: &DeclaredTypes) -> bool {
    let packages = [one, other].map(|types| types.namespaces().collect::<BTreeSet<_>>());
    let has_same_packages = packages[0] == packages[1] && !packages[0].contains("");
    one.overlaps(other)
        && (has_same_packages
            || one.names.is_subset(&other.names)
            || other.names.is_subset(&one.names))
}

//! Recognizes a command line that lists versions without `--against`, so that each would be checked on its own.

use std::collections::BTreeSet;

use itertools::Itertools;

use super::arguments::{Inputs, Source};
use super::context::LoadContext;
use super::plan::DeclaredTypes;

/// Whether there are several proposed paths, and each looks like a version of the one before it, as in
/// `check old.proto new.proto`.
pub fn are_versions_of_one_schema(inputs: &Inputs) -> bool {
    let context = LoadContext::with_exclusions(inputs, std::sync::Arc::default());
    let scan = |source: &Source| DeclaredTypes::scan(&context, &context.locate(source).ok()??).ok();
    let continues = |(old, new): (&Source, &Source)| {
        !are_nested(old, new)
            && scan(old)
                .zip(scan(new))
                .is_some_and(|(old, new)| are_alike(&old, &new))
    };
    inputs.proposed.len() > 1 && inputs.proposed.iter().tuple_windows().all(continues)
}

/// Whether one source contains the other on disk. `api` and `api/order.proto` share types without being
/// versions of each other.
fn are_nested(one: &Source, other: &Source) -> bool {
    let real = |source: &Source| dunce::canonicalize(source.path()?).ok();
    real(one)
        .zip(real(other))
        .is_some_and(|(one, other)| one.starts_with(&other) || other.starts_with(&one))
}

/// Whether two schemas look like versions of each other.
///
/// One shared type is not enough: it may be a common dependency, or a name like `Request` without a
/// package. The schemas must also have the same packages, or one must have all types of the other.
fn are_alike(one: &DeclaredTypes, other: &DeclaredTypes) -> bool {
    let packages = [one, other].map(|types| types.namespaces().collect::<BTreeSet<_>>());
    let has_same_packages = packages[0] == packages[1] && !packages[0].contains("");
    one.overlaps(other)
        && (has_same_packages
            || one.names.is_subset(&other.names)
            || other.names.is_subset(&one.names))
}

//! What the name of a directory says about the files in it. No other module has a list of such names.
//!
//! A name is weak evidence, because a live service can be called `vendor` or `history`. So a declaration outranks it,
//! a break in a test or vendor directory is still shown, and a saved copy also needs a source with one of its types.

use std::ffi::OsStr;
use std::path::Path;

use itertools::Itertools;

const TESTS: [&str; 4] = ["__tests__", "test", "tests", "testdata"];

const THIRD_PARTY: [&str; 2] = ["vendor", "third_party"];

/// Where package managers install libraries.
pub const INSTALLED_PACKAGES: &str = "node_modules";

/// Where builds unpack their libraries.
const DOWNLOADS: [&str; 3] = [INSTALLED_PACKAGES, "target", "build"];

/// How surely the name of a directory means saved copies.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Meaning {
    /// No live service has this name.
    Frozen,
    /// The files there are out of use, although programs may still be built from them.
    Retired,
    /// It is as likely to be the name of a live service.
    Ambiguous,
}

/// Where teams keep releases, exports and retired files.
const SAVED_COPIES: [(&str, Meaning); 18] = [
    ("archive", Meaning::Retired),
    ("attic", Meaning::Retired),
    ("backup", Meaning::Frozen),
    ("baseline", Meaning::Frozen),
    ("deprecated", Meaning::Retired),
    ("dist", Meaning::Ambiguous),
    ("export", Meaning::Ambiguous),
    ("exported", Meaning::Ambiguous),
    ("gen", Meaning::Ambiguous),
    ("generated", Meaning::Ambiguous),
    ("history", Meaning::Ambiguous),
    ("legacy", Meaning::Retired),
    ("release", Meaning::Ambiguous),
    ("released", Meaning::Frozen),
    ("releases", Meaning::Ambiguous),
    ("snapshot", Meaning::Ambiguous),
    ("snapshots", Meaning::Ambiguous),
    ("versions", Meaning::Ambiguous),
];

/// Whether a file is in a test or third-party directory.
///
/// Directories named after a package component are ignored. For example, `shop/test/v1` is just the
/// conventional location of the package `shop.test.v1`.
pub fn is_test_or_third_party(path: &str, package: &str) -> bool {
    // In Maven and Gradle projects, package directories start below `src/test/`.
    if path.starts_with("src/test/") || path.contains("/src/test/") {
        return true;
    }

    let directories = path.rsplit('/').skip(1);
    directories
        .filter(|name| TESTS.contains(name) || THIRD_PARTY.contains(name))
        .any(|directory| !package.split('.').any(|part| part == directory))
}

/// Whether a path is inside a test directory. Test files are often copies of real files, and must
/// not shadow the originals for code outside the tests.
pub fn is_for_tests(path: impl AsRef<Path>) -> bool {
    names(path.as_ref()).any(|name| TESTS.contains(&name))
}

/// Whether a build may have downloaded a file. Outside git, nothing else says that it is not the project's own.
pub fn is_downloaded(path: impl AsRef<Path>) -> bool {
    names(path.as_ref()).any(|name| DOWNLOADS.contains(&name))
}

/// Returns the directories in `path` that are named like a place for saved copies, outermost first.
fn copy_directories(path: &Path) -> impl Iterator<Item = &str> {
    names(path).filter(|name| meaning_of(name).is_some())
}

/// Whether `path` is in a place for saved copies, whatever its source may be.
pub fn is_in_copy_directory(path: impl AsRef<Path>) -> bool {
    copy_directories(path.as_ref()).next().is_some()
}

/// Returns the places for saved copies that only `copy` is in, or `None` if `source` is in one that `copy` is not in.
///
/// Names in both paths cancel out, so `proto/history/a.proto` is live beside `released/history/a.proto`.
pub fn further_copy_directories<'c>(copy: &'c Path, source: &Path) -> Option<Vec<&'c str>> {
    let mut further: Vec<_> = copy_directories(copy).collect();
    for shared in copy_directories(source) {
        further.remove(further.iter().rposition(|name| *name == shared)?);
    }
    Some(further)
}

/// Whether the names of their directories suggest that `copy` was saved or generated from `source`.
pub fn is_named_like_copy(copy: &Path, source: &Path) -> bool {
    further_copy_directories(copy, source).is_some_and(|names| !names.is_empty())
}

/// Whether `path` is in a directory for retired files. Where a type has several copies, any other is more likely in use.
pub fn is_archived(path: impl AsRef<Path>) -> bool {
    names(path.as_ref()).any(|name| meaning_of(name) == Some(Meaning::Retired))
}

/// Whether `path` is in a release beyond doubt: in `released/`, or in a version below a place for copies, like `history/v1/`.
pub fn is_in_release(path: &Path, is_version: impl Fn(&Path) -> bool) -> bool {
    names(path)
        .tuple_windows()
        .any(|(directory, next)| match meaning_of(directory) {
            Some(Meaning::Frozen) => true,
            Some(_) => is_version(next.as_ref()),
            None => false,
        })
}

fn meaning_of(directory: &str) -> Option<Meaning> {
    let (_, meaning) = SAVED_COPIES.iter().find(|(name, _)| *name == directory)?;
    Some(*meaning)
}

fn names(path: &Path) -> impl Iterator<Item = &str> {
    path.iter().filter_map(OsStr::to_str)
}

//! Directories: either a history, with one version per file or subdirectory, or one schema, with all files in it.
//!
//! The version number is at the start of a name, or after a `v`, or at the end: `1.proto`, `v2.proto`,
//! `0003-add-note.binpb`, `order-v10.json`, `v4/`. Other names are skipped with a reason, but a schema file without a
//! number is an error.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::file_tree::FileTree;
use super::{InputError, InputType};
use crate::wording;

/// How deeply the directories of one schema can be nested.
const MAX_DEPTH: usize = 64;

/// How many files and directories are looked at to find the files of one schema.
const MAX_NAMES: usize = 1_000_000;

/// What a directory contains if it is a history.
#[derive(Debug, Default)]
pub(super) struct Versions {
    /// Sorted by number. If several names have the same number, there is an error for them.
    pub(super) paths: Vec<Result<VersionPath, InputError>>,
    /// Names that were skipped, each with the reason.
    pub(super) skipped: Vec<(String, String)>,
    /// Schema files without a number.
    pub(super) errors: Vec<InputError>,
    /// Whether there are only hidden files and documents.
    pub(super) is_empty: bool,
}

/// A version and its path.
#[derive(Debug)]
pub(super) struct VersionPath {
    pub(super) number: u64,
    pub(super) path: PathBuf,
    pub(super) is_dir: bool,
}

/// Lists the versions in a directory. Fails if it contains files, but no version.
pub(super) fn versions(file_tree: &FileTree, directory: &Path, input: &str) -> Result<Versions, InputError> {
    let mut found: BTreeMap<u64, Vec<VersionPath>> = BTreeMap::new();
    let mut out = Versions { is_empty: true, ..Versions::default() };
    let (mut unnumbered, mut too_large) = (Vec::new(), Vec::new());
    for (name, path, is_dir) in file_tree.list(directory, input)? {
        out.is_empty &= is_hidden_or_document(&name);
        let stem = if is_dir { Some(name.as_ref()) } else { Path::new(&name).file_stem() };
        let digits = stem.and_then(|stem| number(stem.to_str()?));
        if let Some(why) = skip_reason(&name, is_dir, digits.is_some()) {
            out.skipped.push((file_tree.shown(&path), why.to_owned()));
            continue;
        }
        match digits.map(str::parse) {
            Some(Ok(number)) => found.entry(number).or_default().push(VersionPath { number, path, is_dir }),
            Some(Err(_)) => too_large.push(name),
            None => unnumbered.push(name),
        }
    }
    let quoted = |names: &[String]| wording::list(names.iter().map(String::as_str));
    if !unnumbered.is_empty() {
        let message = format!("no version number in the name of {}", quoted(&unnumbered));
        let is_source = |name: &String| InputType::of_name(Path::new(name)) == Some(InputType::Proto);
        let help = if !unnumbered.iter().any(is_source) {
            "if the files belong to different topics, pass one at a time".to_owned()
        } else if found.is_empty() {
            format!("for a directory of sources that is one version, use `tree:{input}`")
        } else {
            "move files that the versions share into a subdirectory".to_owned()
        };
        let help = format!("name versions like `1.proto`, `v2.proto` or `0003-add-note.proto`; {help}");
        out.errors.push(InputError::new("no-version-number", input, message).help(help));
    }
    if !too_large.is_empty() {
        let message = format!("the version number is too large in {}", quoted(&too_large));
        out.errors.push(InputError::new("version-number", input, message));
    }
    for (number, paths) in found {
        out.paths.push(match <[VersionPath; 1]>::try_from(paths) {
            Ok([only]) => Ok(only),
            Err(several) => Err(duplicate(number, &several, input)),
        });
    }
    if out.paths.is_empty() && out.errors.is_empty() && !out.is_empty {
        let seen = wording::list(out.skipped.iter().map(|(name, _)| name.as_str()));
        let help = format!(
            "versions are files or directories with a number in their names, such as `1.proto` or `v4/`; for a directory of \
             sources that is one version, use `tree:{input}`"
        );
        let message = format!("no versions in this directory, only {seen}");
        return Err(InputError::new("no-versions", input, message).help(help));
    }
    Ok(out)
}

fn duplicate(number: u64, paths: &[VersionPath], input: &str) -> InputError {
    let name = |version: &VersionPath| Some(version.path.file_name()?.to_string_lossy().into_owned());
    let names: Vec<String> = paths.iter().filter_map(name).collect();
    let list = wording::list(names.iter().map(String::as_str));
    let message = format!("several files for version {number}: {list}");
    InputError::new("duplicate-version", input, message).help("rename or remove all but one")
}

/// Checks that the versions ascend. Registry responses contain version numbers, which can differ from the file names.
pub(super) fn check_order<'a>(
    versions: impl Iterator<Item = (u64, &'a str)>,
    input: &str,
) -> Vec<InputError> {
    let mut last: Option<(u64, &str)> = None;
    let mut errors = Vec::new();
    for (version, label) in versions {
        if let Some((before, other)) = last.filter(|(before, _)| *before >= version) {
            let message =
                format!("`{label}` is version {version}, but comes after version {before}, `{other}`");
            let help = "name each file after the version that it contains, and keep each version once";
            errors.push(InputError::new("version-order", input, message).help(help));
        }
        last = Some((version, label));
    }
    errors
}

/// Whether a history without versions can contain a file with this name.
fn is_hidden_or_document(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let is_document = [".md", ".txt"].iter().any(|ending| lower.ends_with(ending));
    lower.starts_with('.') || is_document || lower == "readme" || lower == "license"
}

/// Why a name in a history is not a version.
fn skip_reason(name: &str, is_dir: bool, has_number: bool) -> Option<&'static str> {
    if name.starts_with('.') {
        Some("a hidden file")
    } else if is_dir {
        (!has_number).then_some("a directory without a number in its name")
    } else if ["~", ".bak", ".swp", ".orig"].iter().any(|ending| name.ends_with(ending)) {
        Some("a backup")
    } else {
        InputType::of_name(Path::new(name)).is_none().then_some("not a schema file")
    }
}

/// The digits in a name that are its version number.
fn number(stem: &str) -> Option<&str> {
    let digits = |text: &str| text.bytes().take_while(u8::is_ascii_digit).count();
    // The `v` in `rev2` is inside a word, so it does not mark a version number.
    let starts_word = |at: usize| !stem[..at].ends_with(|c: char| c.is_alphanumeric());
    let after_v = stem.match_indices(['v', 'V']).filter(|(at, _)| starts_word(*at)).map(|(at, _)| at + 1);
    let trailing = stem.len() - stem.bytes().rev().take_while(u8::is_ascii_digit).count();
    let mut starts = std::iter::once(0).chain(after_v).chain([trailing]);
    starts.find_map(|start| {
        let rest = &stem[start..];
        Some(&rest[..digits(rest)]).filter(|found| !found.is_empty())
    })
}

/// The schema files in a directory that is one schema, and the names that were skipped. The files are either sources or a single
/// file of another type. Hidden files are skipped, and so are links to directories, which could form a cycle.
pub(super) fn schema_files(
    file_tree: &FileTree,
    directory: &Path,
    input: &str,
) -> Result<(Vec<String>, Vec<String>), InputError> {
    let (mut sources, mut others, mut skipped) = (Vec::new(), Vec::new(), Vec::new());
    let mut open = vec![(directory.to_owned(), String::new(), 0)];
    let mut count = 0;
    while let Some((directory, prefix, depth)) = open.pop() {
        let names = file_tree.list(&directory, input)?;
        count += names.len();
        if count > MAX_NAMES {
            let message = format!("contains more than {MAX_NAMES} files and directories");
            return Err(
                InputError::new("too-many-files", input, message).help("check one directory at a time")
            );
        }
        for (name, path, is_dir) in names {
            let import = format!("{prefix}{name}");
            match InputType::of_name(&path) {
                _ if name.starts_with('.') || (is_dir && file_tree.is_link(&path)) => skipped.push(import),
                _ if is_dir && depth < MAX_DEPTH => open.push((path, format!("{import}/"), depth + 1)),
                _ if is_dir => {
                    let message = "contains directories nested more than 64 deep";
                    return Err(InputError::new("too-many-files", input, message));
                }
                // If the real name is not UTF-8, `name` differs from it.
                Some(InputType::Proto) if !path.ends_with(&import) => {
                    return Err(InputError::not_utf8(input, &import));
                }
                Some(InputType::Proto) => sources.push(import),
                Some(_) => others.push(import),
                None => skipped.push(import),
            }
        }
    }
    if sources.is_empty() {
        return match others.len() {
            0 => Err(InputError::new("no-schema", input, "no schema file in this directory")
                .help("expected `.proto` files, or one descriptor set or native schema")),
            1 => Ok((others, skipped)),
            _ => {
                let message =
                    format!("several schema files: {}", wording::list(others.iter().map(String::as_str)));
                Err(InputError::new("several-schemas", input, message)
                    .help("name one of them; if they are numbered versions, pass the directory as a history"))
            }
        };
    }
    skipped.append(&mut others);
    sources.sort();
    skipped.sort();
    Ok((sources, skipped))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_in_names() {
        for (stem, expected) in [
            ("1", Some("1")),
            ("0003-add-note", Some("0003")),
            ("v2", Some("2")),
            ("V2", Some("2")),
            ("order-v10", Some("10")),
            ("order_v2_final3", Some("2")),
            ("order7", Some("7")),
            ("rev2-x", None),
            ("rev2", Some("2")),
            ("vv3x", None),
            ("order.v3", Some("3")),
            ("order", None),
            ("", None),
            ("v", None),
            ("é9", Some("9")),
        ] {
            assert_eq!(number(stem), expected, "{stem}");
        }
    }
}

//! Reads `buf.lock`, which pins each dependency, direct or not, to a commit of buf's registry.
//!
//! The names in a lock become a path in buf's cache, and a pull request can write any name. buf itself follows
//! `buf.build/../..`, so this module is stricter.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use itertools::Itertools;
use memchr::memmem;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_saphyr::{Spanned, UserMessageFormatter};

use super::config::{BufVersion, from_yaml};
use crate::model::{ErrorKind, InputError, Location, Origin, Result, to_u32};
use crate::vfs::file_names::LOCK_FILE;

/// The lists that a lock can have instead of `deps`.
const OTHER_LISTS: [&str; 2] = ["plugins", "policies"];

const COMMIT_DIGITS: usize = 32;

/// One entry of a lock. Its names are in lowercase, and cannot lead out of a directory.
#[derive(Debug)]
pub struct Pin {
    /// As in `buf.build/acme/units`.
    pub module: String,
    pub commit: String,
    pub version: BufVersion,
    /// The path of its lock, from the top of the tree.
    pub lock: PathBuf,
    /// The line of the commit.
    pub location: Location,
}

#[derive(Deserialize)]
#[serde(expecting = "keys such as `version`")]
struct LockFile {
    #[serde(default)]
    version: BufVersion,
    deps: Option<Vec<Spanned<Entry>>>,
    #[serde(flatten)]
    others: BTreeMap<String, Option<IgnoredAny>>,
}

/// Version 2 has a `name`, which older locks split into three keys.
#[derive(Default, Deserialize)]
#[serde(default, expecting = "keys such as `commit`")]
struct Entry {
    name: Option<Spanned<String>>,
    remote: String,
    owner: String,
    repository: String,
    commit: Option<Spanned<String>>,
}

pub fn parse(path: &Path, origin: &Origin, bytes: &[u8]) -> Result<Vec<Pin>> {
    let file = LockSource { path, origin };
    let lock: Option<LockFile> = from_yaml(bytes).map_err(|error| {
        let message = error.render_with_formatter(&UserMessageFormatter);
        damaged(file.locate(error.location()), &message)
    })?;
    let Some(lock) = lock else {
        return Ok(Vec::new());
    };

    // A later version of buf may add keys, but a misspelled `deps` must not read as a lock without pins.
    let mut keys = lock.others.keys();
    if let Some(key) = keys.find(|key| !OTHER_LISTS.contains(&key.as_str()))
        && lock.deps.is_none()
    {
        let message = format!("expected `deps`, but found `{key}`");
        let start = memmem::find(bytes, format!("\n{key}").as_bytes()).map_or(0, |end| end + 1);
        return Err(damaged(
            Location::in_text(origin, bytes, start..start),
            &message,
        ));
    }
    let entries = lock.deps.into_iter().flatten();
    entries
        .map(|entry| to_pin(&file, entry, lock.version))
        .collect()
}

struct LockSource<'a> {
    path: &'a Path,
    origin: &'a Origin,
}

impl LockSource<'_> {
    fn locate(&self, place: Option<serde_saphyr::Location>) -> Location {
        let place = place.map_or([1, 1], |place| [place.line(), place.column()]);
        let [line, column] = place.map(|number| usize::try_from(number).unwrap_or_default());
        Location {
            file: self.origin.clone(),
            line: to_u32(line),
            column: to_u32(column),
            end_line: to_u32(line),
            end_column: to_u32(column),
            text: None,
        }
    }
}

fn to_pin(file: &LockSource<'_>, entry: Spanned<Entry>, version: BufVersion) -> Result<Pin> {
    let (start, entry) = (entry.referenced, entry.value);
    let read = |text: Spanned<String>| (text.value.to_lowercase(), text.referenced);

    let parts = [entry.remote, entry.owner, entry.repository];
    let joined = || (parts.join("/").to_lowercase(), start);
    let (module, place) = entry.name.map_or_else(joined, read);
    let parts = module.split('/').collect_array::<3>();
    if !parts.is_some_and(|parts| parts.into_iter().all(is_plain_name)) {
        let message = "expected the name of a module, such as `buf.build/acme/units`";
        return Err(damaged(file.locate(Some(place)), message));
    }

    let (commit, place) = entry.commit.map_or((String::new(), start), read);
    if commit.len() != COMMIT_DIGITS || !commit.chars().all(|c| c.is_ascii_hexdigit()) {
        let message = format!("expected a `commit` of {COMMIT_DIGITS} hexadecimal digits");
        return Err(damaged(file.locate(Some(place)), &message));
    }
    Ok(Pin {
        module,
        commit,
        version,
        lock: file.path.to_owned(),
        location: file.locate(Some(place)),
    })
}

/// The colon is for a registry with a port.
fn is_plain_name(name: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "._-:".contains(c);
    name.starts_with(|c: char| c.is_ascii_alphanumeric()) && name.chars().all(is_plain)
}

fn damaged(location: Location, problem: &str) -> InputError {
    let message = format!("invalid {LOCK_FILE}: {problem}");
    let error = InputError::new(ErrorKind::InvalidInput, &location.file, message);
    InputError {
        location: Some(location),
        ..error.help("correct that line, or restore the file as buf wrote it")
    }
}

//! Splits a history of directories into one for their Protobuf sources, and one for each Avro schema.

#![expect(
    clippy::disallowed_names,
    clippy::fn_params_excessive_bools,
    clippy::too_many_lines,
    reason = "old style, to be replaced"
)]

use std::collections::VecDeque;
use std::path::Path;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use crate::model::{ErrorKind, Origin, StatedClaim};
use crate::protobuf::rules::{added, message_removed};
use crate::source::history::{Content, History, Input};
use crate::source::read::version_name;
use crate::source::rules::file_skipped;
use crate::wording::simple_name;

/// An Avro schema in one version of a directory.
#[derive(Clone)]
struct AvroSetMember {
    /// The place of that version.
    at: usize,
    /// From the directory.
    path: String,
    /// Its full name, unless it has none or cannot be read.
    name: Option<String>,
    input: Input,
}

impl AvroSetMember {
    fn file(&self) -> (&Path, Option<&str>) {
        (Path::new(&self.path), self.name.as_deref())
    }

    /// Its name, or else its path.
    fn element(&self) -> &str {
        self.name.as_ref().unwrap_or(&self.path)
    }
}

/// The histories of all schemas. In a check, those of Avro schemas that are new, deleted or unchanged are left out.
pub fn split(mut history: History, is_audit: bool) -> Vec<History> {
    if history.versions.iter().all(|it| it.avro.is_empty()) {
        return vec![history];
    }
    let last = history.versions.len() - 1;
    let is_only_avro = |it: &Input| !it.avro.is_empty() && it.fails_with(ErrorKind::NoSchema);
    let (is_one_file, members) = (history.versions[last].names_root(), members(&history));
    // A directory with one schema is a version of it, whatever its name is.
    if history
        .versions
        .iter()
        .all(|it| it.avro.is_empty() || it.avro.len() == 1 && is_only_avro(it))
    {
        for version in &mut history.versions {
            *version = version
                .avro
                .pop()
                .map_or_else(|| version.clone(), |(_, only)| only);
        }
        return vec![history];
    }
    let (mut all, latest) = (Vec::new(), members[last].clone());
    for mut chain in chains(members)
        .into_iter()
        .filter(|chain| !is_one_file || chain[0].at == last)
    {
        if !is_audit && chain.len() == 1 && chain[0].at == last {
            let lower = version_name::lower_versions(
                chain[0].file(),
                latest.iter().map(|it| (it.file(), it)),
            );
            chain.extend(lower.into_iter().rev().cloned());
        }
        let (newest, oldest) = (&chain[0], &chain[chain.len() - 1]);
        let before = |at: usize| Some(Arc::clone(&history.versions[at.checked_sub(1)?].version));
        if newest.at < last && (is_audit || newest.at + 1 == last) {
            let change = removed(newest.element(), &newest.input.version.origin);
            history.changes.push(change.against(before(newest.at + 1)));
        }
        if oldest.at > 0 && !is_one_file && (is_audit || oldest.at == last && chain.len() == 1) {
            let change = new(oldest.element(), &oldest.input.version.origin);
            history.changes.push(change.against(before(oldest.at)));
        }
        let mut versions: Vec<Input> = chain.iter().rev().map(|it| it.input.clone()).collect();
        let is_changed = versions.windows(2).any(|it| !is_same(&it[0], &it[1]));
        let is_wrong = versions.len() == 1 && (is_one_file || newest.input.content.is_err());
        if is_audit && versions.len() > 1
            || newest.at == last && (is_changed || is_wrong || is_one_file)
        {
            // An old version cannot be corrected any more.
            let is_broken = |it: &mut Input| !is_audit && it.fails_with(ErrorKind::InvalidSchema);
            let broken = versions.extract_if(..versions.len() - 1, is_broken);
            let changes = broken
                .map(|it| file_skipped::had_errors(&newest.path, &it.errors()[0]))
                .collect_vec();
            let (may_be_first, compared_with) =
                (!changes.is_empty(), history.compared_with.clone());
            all.push(History {
                versions,
                compared_with,
                may_be_first,
                changes,
                ..History::default()
            });
        }
    }
    for input in &mut history.versions {
        if is_only_avro(input) || input.is_avro() {
            input.clear();
        }
    }
    let has_more = |it: &Input| {
        it.files()
            .is_none_or(|files| !is_one_file && !files.own_files().is_empty())
    };
    let has_remarks = !history.changes.is_empty() || !history.errors.is_empty();
    if all.is_empty() || has_remarks || history.versions.iter().any(has_more) {
        all.insert(0, history);
    }
    all
}

/// An Avro schema that only the new version of a directory has.
pub fn new(name: &str, file: &Origin) -> StatedClaim {
    StatedClaim::stated(&added::RULE, name, added::describe("schema", name)).in_file(file)
}

/// An Avro schema that only the old version of a directory has.
pub fn removed(name: &str, file: &Origin) -> StatedClaim {
    let description = message_removed::describe_removed("schema", name);
    StatedClaim::stated(&message_removed::RULE, name, description).in_file(file)
}

fn is_same(old: &Input, new: &Input) -> bool {
    match (&old.content, &new.content) {
        (Ok(Content::Avro(old)), Ok(Content::Avro(new))) => old.texts() == new.texts(),
        (Ok(Content::Stored(old)), Ok(Content::Stored(new))) => old.is_identical(new),
        (Ok(_), Ok(_)) => false,
        _ => old
            .errors()
            .iter()
            .map(|it| &it.message)
            .eq(new.errors().iter().map(|it| &it.message)),
    }
}

/// The Avro schemas of each version, which is a directory or such a schema itself.
fn members(history: &History) -> Vec<Vec<AvroSetMember>> {
    let of_version = |(at, version): (usize, &Input)| {
        let itself = version.is_avro().then(|| (String::new(), version.clone()));
        let member = |(path, input): (String, Input)| AvroSetMember {
            at,
            path,
            name: input.roots().pop(),
            input,
        };
        version
            .avro
            .iter()
            .cloned()
            .chain(itself)
            .map(member)
            .collect()
    };
    history
        .versions
        .iter()
        .enumerate()
        .map(of_version)
        .collect()
}

/// The versions of each schema, newest first. They have the same full name, or else the same path or simple name.
fn chains(versions: Vec<Vec<AvroSetMember>>) -> Vec<Vec<AvroSetMember>> {
    type Key = fn(&AvroSetMember) -> Option<(&str, &str)>;
    const KEYS: [Key; 4] = [
        |it| Some((it.name.as_deref()?, &it.path)),
        |it| Some((it.name.as_deref()?, "")),
        |it| Some(("", &it.path)),
        |it| Some((simple_name(it.name.as_deref()?), "")),
    ];
    let mut chains: Vec<Vec<AvroSetMember>> = Vec::new();
    for mut members in versions.into_iter().rev() {
        let Some(at) = members.first().map(|it| it.at) else {
            continue;
        };
        for key in KEYS {
            let mut open: HashMap<_, VecDeque<usize>> = HashMap::default();
            let oldest = chains
                .iter()
                .filter_map(|it| it.last())
                .enumerate()
                .filter(|(_, it)| it.at > at);
            for (place, key) in oldest.filter_map(|(place, it)| Some((place, key(it)?))) {
                open.entry(key).or_default().push_back(place);
            }
            let places: Vec<_> = members
                .iter()
                .map(|it| open.get_mut(&key(it)?)?.pop_front())
                .collect();
            for (member, place) in std::mem::take(&mut members).into_iter().zip(places) {
                place
                    .map_or(&mut members, |place| &mut chains[place])
                    .push(member);
            }
        }
        chains.extend(members.into_iter().map(|member| vec![member]));
    }
    chains
}

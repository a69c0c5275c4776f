//! Edits the user's files for `check --fix` and `accept`. Each function says what it did, and
//! returns whether that was anything.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use foldhash::HashSet;
use itertools::Itertools;

use super::files;
use super::terminal::print_details;
use crate::check::AcceptedBreak;
use crate::model::{Fix, Report};
use crate::output::{count, escape};
use crate::{protobuf, settings, wording};

/// Says something at once, because a later step may fail.
pub fn note(text: &str) {
    print_details(&format!("note: {}\n", escape(text)));
}

/// Applies all fixes. A file is left alone if a compiler objects to the result.
pub fn fix_schemas(report: &Report) -> anyhow::Result<bool> {
    // Subjects may share files, and name them differently.
    let mut by_file: BTreeMap<_, Vec<&Fix>> = BTreeMap::new();
    for fix in report
        .findings()
        .filter_map(|finding| finding.fix.as_deref())
    {
        let path = fix.location.file.path();
        let file = fs::canonicalize(path).with_context(|| format!("cannot find {path}"))?;
        by_file.entry(file).or_default().push(fix);
    }

    let mut has_edited = false;
    for fixes in by_file.into_values() {
        has_edited |= fix_file(fixes)?;
    }
    Ok(has_edited)
}

/// Applies fixes that all belong to one file.
fn fix_file(fixes: Vec<&Fix>) -> anyhow::Result<bool> {
    let Some(&first) = fixes.first() else {
        return Ok(false);
    };
    let path = first.location.file.path();
    let edited = apply(&first.original, fixes);

    if let Some(objection) = protobuf::objection(&first.original, &edited) {
        note(&format!(
            "`{path}` was not fixed, because it would no longer compile: {objection}"
        ));
        return Ok(false);
    }

    files::update(Path::new(path), &first.original, &edited)?;
    note(&format!("added `reserved` statements to `{path}`"));
    Ok(true)
}

/// Returns a text with the fixes. If several have the same part at the same place, it is inserted
/// once.
pub fn apply(text: &[u8], mut fixes: Vec<&Fix>) -> Vec<u8> {
    fixes.sort_by_key(|fix| fix.offset);

    let mut edited = Vec::new();
    let mut copied = 0;
    let mut inserted = HashSet::default();
    for fix in fixes {
        edited.extend(text.get(copied..fix.offset).unwrap_or_default());
        copied = fix.offset;

        for part in &fix.parts {
            if inserted.insert((fix.offset, part)) {
                edited.extend(part.as_bytes());
            }
        }
    }
    edited.extend(text.get(copied..).unwrap_or_default());
    edited
}

/// Removes entries from the settings.
pub fn remove_entries(path: &Path, entries: &[&AcceptedBreak]) -> anyhow::Result<bool> {
    edit_settings(path, |text| {
        let (elements, file) = (
            wording::list(entries.iter().map(|it| &it.element).unique()),
            path.display(),
        );
        let done = format!(
            "removed the accepted breaks at {elements} from `{file}`, because they no longer occur"
        );
        Ok((settings::without_entries(text, entries)?, done))
    })
}

/// Adds the entries that a subject lacks, or else the top of the settings.
pub fn add_entries(
    path: &Path,
    subject: Option<&str>,
    mut entries: Vec<AcceptedBreak>,
) -> Result<bool> {
    edit_settings(path, |text| {
        let top = settings::parse(text.as_bytes(), path)?;
        let at = top
            .subject
            .iter()
            .position(|it| it.get_ref().name.as_ref().map(|name| &*name.0) == subject);
        let known = at
            .iter()
            .flat_map(|at| &top.subject[*at].get_ref().accepted)
            .chain(&top.accepted);
        let key = |it: &AcceptedBreak| AcceptedBreak {
            reason: String::new(),
            location: None,
            ..it.clone()
        };
        let mut seen: HashSet<_> = known.map(key).collect();
        entries.retain(|it| seen.insert(key(it)));
        let edited = if entries.is_empty() {
            text.to_owned()
        } else {
            settings::with_entries(text, at, &entries)?
        };
        let place = at
            .and(subject)
            .map(|name| format!("the subject `{name}` in "))
            .unwrap_or_default();
        let breaks = count(entries.len(), "accepted break");
        Ok((
            edited,
            format!("added {breaks} to {place}`{}`", path.display()),
        ))
    })
}

/// `edit` returns the new text, and what it did. The file may not exist yet.
fn edit_settings(path: &Path, edit: impl FnOnce(&str) -> Result<(String, String)>) -> Result<bool> {
    let text = path.exists().then(|| fs::read_to_string(path)).transpose();
    let text = text.with_context(|| format!("cannot read {}", path.display()))?;
    let (edited, done) = edit(text.as_deref().unwrap_or_default())?;
    if edited == text.as_deref().unwrap_or_default() {
        return Ok(false);
    }
    settings::parse(edited.as_bytes(), path)
        .context("the settings were not edited, because they would be invalid")?;
    match &text {
        Some(text) => files::update(path, text.as_bytes(), edited.as_bytes())?,
        None => files::create(path, &edited)?,
    }
    note(&done);
    Ok(true)
}

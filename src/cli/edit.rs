//! Edits the user's files for `check --fix` and `accept`. Each function returns notices that say what it did, or none.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Context, bail};
use foldhash::HashSet;

use super::files;
use crate::check::AcceptedBreak;
use crate::model::{Finding, Fix, Level, Report, Status};
use crate::output::count;
use crate::{settings, wording};

/// Applies all fixes. A file is left alone if a compiler objects to the result.
pub fn fix_schemas(report: &Report) -> anyhow::Result<Vec<String>> {
    // Subjects may share files, and name them differently.
    let mut by_file: BTreeMap<_, Vec<&Fix>> = BTreeMap::new();
    for fix in report.findings().filter_map(|it| it.fix.as_deref()) {
        let path = fix.location.file.path();
        by_file
            .entry(fs::canonicalize(path).with_context(|| format!("cannot find {path}"))?)
            .or_default()
            .push(fix);
    }
    let fix_file = |fixes: Vec<&Fix>| {
        let Fix { file, location, .. } = fixes[0];
        let (path, (edited, added)) = (location.file.path(), apply(file.text(), fixes));
        if let Some(objection) = file.objection(&edited) {
            return Ok(format!("`{path}` was not fixed, because it would no longer compile: {objection}"));
        }
        files::update(Path::new(path), file.text(), &edited)?;
        Ok(format!("added {} to `{path}`", count(added, "`reserved` statement")))
    };
    by_file.into_values().map(fix_file).collect()
}

/// The text with the fixes, and the number of new statements.
fn apply(text: &[u8], mut fixes: Vec<&Fix>) -> (Vec<u8>, usize) {
    fixes.sort_by_key(|fix| fix.offset);
    let (mut edited, mut done, mut seen) = (Vec::new(), 0, HashSet::default());
    for Fix { offset, parts, .. } in fixes {
        edited.extend(text.get(done..*offset).unwrap_or_default());
        edited.extend(parts.iter().filter(|part| seen.insert((offset, *part))).flat_map(|part| part.bytes()));
        done = *offset;
    }
    edited.extend(text.get(done..).unwrap_or_default());
    (edited, seen.iter().filter(|(_, part)| !part.trim().is_empty()).count())
}

/// Removes entries from the settings.
pub fn remove_entries(path: &Path, entries: &[AcceptedBreak]) -> anyhow::Result<Vec<String>> {
    let text = fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))?;
    let edited = settings::without_entries(&text, entries)?;
    if edited == text {
        return Ok(Vec::new());
    }
    settings::parse(edited.as_bytes(), path)?;
    files::update(path, text.as_bytes(), edited.as_bytes())?;
    let elements = wording::list(entries.iter().map(|it| &*it.element));
    Ok(vec![format!(
        "removed from `{}` what no longer occurs: the accepted breaks at {elements}",
        path.display()
    )])
}

/// The findings that `accept` is about: all errors, or else the errors, undecided findings and warnings of some elements.
pub fn chosen<'a>(report: &'a Report, elements: &[String]) -> anyhow::Result<Vec<&'a Finding>> {
    let findings = || report.findings().filter(|it| it.level >= Level::Warning);
    let has_finding = |element: &&String| findings().any(|it| wording::matches(element, &it.element));
    if let Some(unknown) = elements.iter().find(|it| !has_finding(it)) {
        let mut seen = HashSet::default();
        let known = wording::list(findings().map(|it| &*it.element).filter(|it| seen.insert(*it)));
        let others = if known.is_empty() { known } else { format!(", only {known}") };
        bail!("`{unknown}` is no file or subject, and has no error or warning{others}");
    }
    let is_chosen = |it: &&Finding| match elements {
        [] => it.level == Level::Error && it.status == Status::Open,
        _ => it.accepted().is_none() && elements.iter().any(|element| wording::matches(element, &it.element)),
    };
    Ok(findings().filter(is_chosen).collect())
}

/// Adds the entries that the settings lack. The file may not exist yet.
pub fn add_entries(path: &Path, mut entries: Vec<AcceptedBreak>) -> anyhow::Result<Vec<String>> {
    let text = path.exists().then(|| fs::read_to_string(path)).transpose();
    let text = text.with_context(|| format!("cannot read {}", path.display()))?;
    let old = text.as_deref().unwrap_or_default();
    let key = |it: &AcceptedBreak| {
        (it.rule.map(|it| it.id), it.element.clone(), it.from.clone(), it.to.clone(), it.differences.clone())
    };
    let mut seen: HashSet<_> = settings::parse(old.as_bytes(), path)?.accepted.iter().map(key).collect();
    entries.retain(|it| seen.insert(key(it)));
    if entries.is_empty() {
        return Ok(Vec::new());
    }
    let edited = settings::with_entries(old, &entries)?;
    settings::parse(edited.as_bytes(), path)
        .context("nothing was accepted, because the settings would be invalid")?;
    match &text {
        Some(text) => files::update(path, text.as_bytes(), edited.as_bytes())?,
        None => files::create(path, &edited)?,
    }
    Ok(vec![format!("added {} to `{}`", count(entries.len(), "accepted break"), path.display())])
}

//! Edits the user's schemas for `check --fix`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::Context;
use foldhash::HashSet;

use super::files;
use super::terminal::print_note;
use crate::model::{Fix, Report};
use crate::protobuf;

/// Applies all fixes, and returns whether any file was edited. A file is left alone if a compiler
/// objects to the result.
pub fn fix_schemas(report: &Report) -> anyhow::Result<bool> {
    // Subjects may share files, and name them differently.
    let mut by_file: BTreeMap<_, Vec<&Fix>> = BTreeMap::new();
    for finding in report.findings() {
        let Some(fix) = finding.fix.as_deref() else {
            continue;
        };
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

/// Applies fixes that all belong to one file, and returns whether it was edited.
fn fix_file(fixes: Vec<&Fix>) -> anyhow::Result<bool> {
    let Some(&first) = fixes.first() else {
        return Ok(false);
    };
    let path = first.location.file.path();
    let edited = apply(&first.original, fixes);

    if let Some(objection) = protobuf::objection(&first.original, &edited) {
        print_note(&format!(
            "`{path}` was not fixed, because it would no longer compile: {objection}"
        ));
        return Ok(false);
    }

    files::update(Path::new(path), &first.original, &edited)?;
    print_note(&format!("added `reserved` statements to `{path}`"));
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

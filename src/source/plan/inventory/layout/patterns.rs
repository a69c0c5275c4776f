//! Writes the patterns that declare the histories which the names of files suggest.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use itertools::{Itertools, iproduct};

use super::searches::Intent;
use super::series::{Series, possible_versions};
use crate::model::{Result, is_test_or_third_party, with_slashes};
use crate::source::arguments::{HistoryPattern, Inputs};
use crate::source::context::LoadContext;

/// The versions of one history, oldest first.
type VersionPaths = Vec<PathBuf>;

/// Returns patterns for the histories below the directory of the settings, except those in test and vendor directories.
///
/// A declaration ends the guessing, so a pattern must give the same versions in the same order. A history for which none does,
/// such as `7/0/` and `7/1/`, is left out.
pub fn patterns_for(mut inputs: Inputs) -> Result<Vec<HistoryPattern>> {
    inputs.invocation.covers_branch = true;
    let context = LoadContext::new(&inputs)?;
    let top = context.project();
    let mut found = BTreeMap::new();
    for series in Series::below(&context, &top, Intent::Discovered)? {
        let location = series.directory.location();
        let directory = location.strip_prefix(top.location()).unwrap_or(&location);
        let versions = series.paths_from(directory).collect_vec();
        if series.is_history() && !is_test_or_third_party(&with_slashes(&versions[0]), "") {
            found.insert(versions, series.latest().is_dir);
        }
    }
    if found.is_empty() {
        return Ok(Vec::new());
    }

    let files = possible_versions(&top)?;
    let mut patterns = Vec::new();
    let mut declared = BTreeSet::new();
    for (versions, &is_dir) in &found {
        if declared.contains(versions) {
            continue;
        }
        for pattern in candidates(&versions[versions.len() - 1], if is_dir { "/" } else { "" }) {
            let mut histories = histories_of(&pattern, &files);
            // A `*` for the directory may also match a topic that only has its first version yet.
            histories.retain(|history| history.len() > 1);
            let is_worth_star = histories.len() > 1 || !pattern.to_string().contains("*/");
            if is_worth_star
                && histories.contains(versions)
                && histories.iter().all(|each| found.contains_key(each))
            {
                declared.extend(histories);
                patterns.push(pattern);
                break;
            }
        }
    }
    Ok(patterns)
}

/// Returns the patterns that may match a `version`, the most general directory first, and the longest version first.
fn candidates(version: &Path, ending: &str) -> Vec<HistoryPattern> {
    let path = with_slashes(version);
    let (directory, name) = path.split_at(path.rfind('/').map_or(0, |slash| slash + 1));
    let any_directory = directory.trim_end_matches('/').rsplit_once('/');
    let mut directories = Vec::from_iter(any_directory.map(|(outer, _)| format!("{outer}/*/")));
    directories.push(directory.to_owned());

    let extension = name
        .rfind('.')
        .filter(|_| ending.is_empty())
        .map_or("", |dot| &name[dot..]);
    let mut names = Vec::new();
    for (start, _) in name.match_indices(|c: char| c.is_ascii_digit()) {
        let prefix = &name[..start];
        let prefix = prefix.strip_suffix(['v', 'V']).unwrap_or(prefix);
        names.push(format!("{prefix}{{version}}{extension}"));
        let rest = name[start..].trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
        names.push(format!("{prefix}{{version}}{rest}"));
        names.extend(
            rest.get(..1)
                .map(|separator| format!("{prefix}{{version}}{separator}*{extension}")),
        );
    }
    let texts =
        iproduct!(directories, names).map(|(directory, name)| format!("{directory}{name}{ending}"));
    texts
        .unique()
        .filter_map(|text| text.parse().ok())
        .collect()
}

fn histories_of(pattern: &HistoryPattern, files: &[String]) -> BTreeSet<VersionPaths> {
    let matches = files
        .iter()
        .filter_map(|file| pattern.matches(file.as_ref()));
    let by_history =
        matches.into_group_map_by(|found| (found.directory.clone(), found.history.clone()));
    let histories = by_history.into_values().map(|mut versions| {
        versions.sort_by_cached_key(|found| (found.order(), found.entry.clone()));
        versions
            .iter()
            .map(|found| found.directory.join(&found.entry))
            .dedup()
            .collect()
    });
    histories.collect()
}

//! The branch edits the settings. `SETTINGS_CHANGED.md` explains it to users.

use crate::model::{Description, FileChange, Location, Origin, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(SETTINGS_CHANGED, Warning, "the branch edits the settings");

/// The settings file with its text in a commit and now. `None` if it has the same lines: git may convert their endings.
pub fn compare(
    file: &Origin,
    commit: &str,
    old: Option<&[u8]>,
    new: Option<&[u8]>,
) -> Option<FileChange> {
    let [was, is] = [old, new].map(|text| String::from_utf8_lossy(text.unwrap_or_default()));
    if was.lines().eq(is.lines()) {
        return None;
    }
    let same = was
        .lines()
        .zip(is.lines())
        .take_while(|(was, is)| was == is)
        .count();
    let start: usize = is.split_inclusive('\n').take(same).map(str::len).sum();
    let line = is[start..]
        .lines()
        .next()
        .map(|it| Location::in_text(file, is.as_bytes(), start..start + it.len()));
    let verb = old.map_or(
        "added",
        |_| if new.is_some() { "edited" } else { "deleted" },
    );
    let message =
        format!("`{file}` was {verb} since {commit}, and this check already follows that");
    let description = Description::new(
        message,
        "review it together with the schemas: settings can hide a break",
    );
    let change = FileChange::new(&RULE, file.path(), description).in_file(file);
    Some(FileChange {
        location: line.or(change.location),
        ..change
    })
}

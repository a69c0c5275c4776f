//! Writes translated modules as the tables of `protoward.toml`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::HashSet;
use itertools::Itertools;
use toml_edit::{Array, ArrayOfTables, DocumentMut, Item, Table, value};

use super::policy::{Policy, Waiver, WaiverTarget};
use crate::model::rules::file_skipped;
use crate::model::{ChangeClass, Origin, UNSTABLE, with_slashes};
use crate::source::Source;
use crate::vfs::{Environment, RepoPaths};

/// Lists wider than this many characters are written one item per line.
const MAX_LIST_WIDTH: usize = 80;

/// The settings for one module. Paths are relative to the working directory.
pub struct ModuleSubject {
    /// The module directory, also used as the subject name.
    pub path: PathBuf,
    /// The directories to check.
    pub proposed: BTreeSet<PathBuf>,
    /// The files and directories that buf skips.
    pub excluded: BTreeSet<PathBuf>,
    /// The subset of `excluded` that other files can still import.
    pub ignored: BTreeSet<PathBuf>,
    pub ignores_unstable_packages: bool,
    pub policy: Policy,
}

/// Renders the settings for `subjects`. `outside` lists paths with schemas but no module.
pub fn write(
    subjects: &[ModuleSubject],
    outside: &BTreeSet<PathBuf>,
    import_paths: &BTreeSet<PathBuf>,
) -> String {
    let repository = RepoPaths::here(&Environment::default());
    let mut document = DocumentMut::new();
    if !import_paths.is_empty() {
        let paths = import_paths.iter().map(|path| source_text(path));
        document["proto-path"] = value(array(paths.collect()));
    }

    // If all modules share a policy, write it once at the top level.
    let mut policies = subjects.iter().map(|subject| &subject.policy);
    let shared_policy = policies.all_equal_value().ok();
    if let Some(policy) = shared_policy {
        write_policy(&mut document, policy);
    }
    let new_values = change_condition(ChangeClass::EnumValueAdded);
    allow(
        &mut document,
        new_values,
        "buf allows new values in closed enums",
    );
    if !outside.is_empty() {
        let mut conditions = Table::from_iter([("rule", file_skipped::RULE.id)]);
        write_path_condition(&mut conditions, outside);
        allow(&mut document, conditions, "not part of any buf module");
    }

    // Without a `[[subject]]`, the whole repository is checked anyway.
    if let [only] = subjects
        && only.is_whole_repository(&repository)
    {
        write_exclusions(&mut document, only, &repository);
        return document.to_string();
    }

    let mut names = HashSet::default();
    for subject in subjects {
        let mut table = subject_table(subject, &mut names);
        if shared_policy.is_none() {
            write_policy(&mut table, &subject.policy);
        }
        write_exclusions(&mut table, subject, &repository);
        push_table(&mut document, "subject", table);
    }
    document.to_string()
}

impl ModuleSubject {
    /// Whether this subject covers the same files as the default subject.
    fn is_whole_repository(&self, repository: &RepoPaths) -> bool {
        let is_top = |path: &PathBuf| path_from_top(path, repository).is_empty();
        self.proposed.iter().all(is_top)
    }
}

/// Creates a `[[subject]]` table with `name` and `proposed`, and adds the name to `taken`.
fn subject_table(subject: &ModuleSubject, taken: &mut HashSet<String>) -> Table {
    let mut table = Table::from_iter([("name", unique_name(&subject.path, taken))]);
    let directories = subject.proposed.iter().map(|path| source_text(path));
    write_list(&mut table, "proposed", directories);
    table
}

/// Writes the keys `profile` and `rules`, and an `[[allow]]` entry for each waiver.
fn write_policy(table: &mut Table, policy: &Policy) {
    table["profile"] = value(policy.profile.to_string());
    if !policy.levels.is_empty() {
        let levels = policy.levels.iter();
        let levels = levels.map(|(rule, level)| (rule.id, level.to_string()));
        table["rules"] = Item::Table(levels.collect());
    }
    for waiver in &policy.waivers {
        allow(table, conditions_of(waiver), &waiver.reason());
    }
}

/// Returns the keys of the `[[allow]]` entry for a waiver, except its reason.
fn conditions_of(waiver: &Waiver) -> Table {
    let mut entry = match waiver.target {
        WaiverTarget::Rule(rule) => Table::from_iter([("rule", rule.id)]),
        WaiverTarget::Change(class) => change_condition(class),
    };
    write_list(&mut entry, "kind", waiver.kinds.iter().copied());
    write_list(&mut entry, "property", waiver.properties.iter().copied());
    write_path_condition(&mut entry, &waiver.paths);
    entry
}

fn change_condition(class: ChangeClass) -> Table {
    Table::from_iter([("change", class.to_string())])
}

/// Sets the `path` key of an `[[allow]]` entry, unless `paths` is empty.
fn write_path_condition(entry: &mut Table, paths: &BTreeSet<PathBuf>) {
    write_list(entry, "path", paths.iter().map(|path| path_pattern(path)));
}

/// Writes the key `exclude`, and an `[[allow]]` entry for the paths that buf ignores.
fn write_exclusions(table: &mut Table, subject: &ModuleSubject, repository: &RepoPaths) {
    let mut patterns = Vec::new();
    for path in &subject.excluded {
        patterns.push(exclusion_pattern(path, repository));
    }
    if subject.ignores_unstable_packages {
        patterns.push(UNSTABLE.to_owned());
    }
    if !patterns.is_empty() {
        table["exclude"] = value(array(patterns));
    }

    // Unlike buf, we still compare an excluded type if another file uses it.
    if !subject.ignored.is_empty() {
        let mut conditions = Table::new();
        write_path_condition(&mut conditions, &subject.ignored);
        let reason = "buf.yaml ignores it, even where other files use it";
        allow(table, conditions, reason);
    }
}

/// Appends an `[[allow]]` entry.
fn allow(table: &mut Table, mut conditions: Table, reason: &str) {
    conditions["reason"] = value(reason);
    push_table(table, "allow", conditions);
}

/// Appends a table to the array of tables with this key, such as `[[allow]]`.
fn push_table(parent: &mut Table, key: &str, table: Table) {
    let tables = parent.entry(key).or_insert(ArrayOfTables::new().into());
    if let Some(tables) = tables.as_array_of_tables_mut() {
        tables.push(table);
    }
}

/// Sets `key` to a single string or a list. Does nothing if `texts` is empty.
fn write_list(table: &mut Table, key: &str, texts: impl Iterator<Item = impl Into<String>>) {
    let texts: Vec<String> = texts.map_into().collect();
    match texts.as_slice() {
        [] => {}
        [only] => table[key] = value(only),
        _ => table[key] = value(array(texts)),
    }
}

/// Creates a TOML array, with one item per line if it is long.
fn array(texts: Vec<String>) -> Array {
    let mut array = Array::from_iter(texts);
    if array.to_string().len() > MAX_LIST_WIDTH {
        for item in array.iter_mut() {
            item.decor_mut().set_prefix("\n    ");
        }
        array.set_trailing_comma(true);
        array.set_trailing("\n");
    }
    array
}

/// Names a subject after its directory, adding a suffix if needed. In buf v2, several modules can
/// share a directory.
fn unique_name(path: &Path, taken: &mut HashSet<String>) -> String {
    let directory = source_text(path);
    let mut name = directory.clone();
    if taken.contains(&name) {
        name = format!("{directory}-{}", taken.len() + 1);
    }
    while !taken.insert(name.clone()) {
        name.push('+');
    }
    name
}

/// Formats a directory so that it parses as a path, even if it is named like `git:a`.
pub fn source_text(directory: &Path) -> String {
    let text = with_slashes(directory);
    if text.is_empty() {
        return ".".to_owned();
    }
    match text.parse() {
        Ok(Source::Path(_)) if !text.trim().is_empty() => text,
        _ => format!("./{text}"),
    }
}

/// Returns the `exclude` pattern for `path`. It needs a slash, or it would match packages.
fn exclusion_pattern(path: &Path, repository: &RepoPaths) -> String {
    let path = globset::escape(&path_from_top(path, repository));
    if path.is_empty() {
        "./*".to_owned()
    } else if path.contains('/') {
        path
    } else {
        format!("./{path}")
    }
}

/// Returns the pattern for a path in `[[allow]]`.
fn path_pattern(path: &Path) -> String {
    if path.as_os_str().is_empty() {
        return "*".to_owned();
    }
    globset::escape(&source_text(path))
}

/// Returns `path` relative to the repository root, as `exclude` expects. The root itself is empty.
fn path_from_top(path: &Path, repository: &RepoPaths) -> String {
    repository.path(&Origin::from(path)).unwrap_or_default()
}

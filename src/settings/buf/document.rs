//! Writes translated modules as the tables of `protoward.toml`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::HashSet;
use itertools::Itertools;
use toml_edit::{Array, ArrayOfTables, DocumentMut, Item, Table, value};

use super::notes::TranslationNotes;
use super::policy::{Policy, Waiver, WaiverTarget};
use crate::lang::Language;
use crate::model::rules::file_skipped;
use crate::model::{ChangeClass, UNSTABLE, with_slashes};
use crate::source::Source;
use crate::vfs::{absolute_path, relative_to, repository_top};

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

/// The translation of a workspace.
pub struct Document {
    pub subjects: Vec<ModuleSubject>,
    /// The paths that have schemas, but no module.
    pub outside: BTreeSet<PathBuf>,
    pub import_paths: BTreeSet<PathBuf>,
    pub notes: TranslationNotes,
}

/// The absolute directories that the paths and patterns of a settings file are relative to.
pub struct Bases {
    pub directory: PathBuf,
    /// The repository around `directory`, or else that directory.
    pub top: PathBuf,
}

/// The files in a directory that its pattern is for.
#[derive(Clone, Copy)]
enum Files {
    All,
    /// buf only reads these, so skipping a directory there says nothing about its Avro files.
    Protobuf,
}

impl Files {
    /// Narrows the `pattern` for `path`, which can be a file or a directory.
    fn narrow(self, pattern: String, path: &Path) -> String {
        if matches!(self, Self::All) || Language::Protobuf.owns(path) {
            return pattern;
        }
        match pattern.as_str() {
            "*" | "./*" => "**/*.proto".to_owned(),
            _ => pattern + "/**/*.proto",
        }
    }
}

/// Renders a settings file that extends the buf `files`.
pub fn extending(files: &[PathBuf]) -> String {
    let mut document = DocumentMut::new();
    write_list(
        &mut document,
        "extends",
        files.iter().map(|file| with_slashes(file)),
    );
    document.to_string()
}

impl Document {
    /// Renders settings for people to edit, in which the modules share what they can.
    pub fn standalone(&self, bases: &Bases) -> String {
        let mut document = self.with_import_paths(bases);
        let mut policies = self.subjects.iter().map(|subject| &subject.policy);
        let shared_policy = policies.all_equal_value().ok();
        if let Some(policy) = shared_policy {
            write_policy(&mut document, policy, bases);
        }
        allow_new_values(&mut document);
        allow_skipping(
            &mut document,
            self.outside
                .iter()
                .map(|path| bases.path_pattern(path))
                .collect(),
        );

        // Without a `[[subject]]`, the whole repository is checked anyway.
        if let [only] = &self.subjects[..]
            && only
                .proposed
                .iter()
                .all(|path| bases.in_repository(path).is_empty())
        {
            write_exclusions(&mut document, only, Files::All, bases);
            return document.to_string();
        }

        let mut names = HashSet::default();
        for subject in &self.subjects {
            let mut table = subject_table(subject, &mut names, bases);
            if shared_policy.is_none() {
                write_policy(&mut table, &subject.policy, bases);
            }
            write_exclusions(&mut table, subject, Files::All, bases);
            push_table(&mut document, "subject", table);
        }
        document.to_string()
    }

    /// Renders settings that say nothing about other subjects, and skip no Avro files.
    pub fn modules_only(&self, bases: &Bases) -> String {
        let mut document = self.with_import_paths(bases);
        let patterns = self
            .outside
            .iter()
            .map(|path| Files::Protobuf.narrow(bases.path_pattern(path), path));
        allow_skipping(&mut document, patterns.collect());

        let mut names = HashSet::default();
        for subject in &self.subjects {
            let mut table = subject_table(subject, &mut names, bases);
            write_policy(&mut table, &subject.policy, bases);
            allow_new_values(&mut table);
            write_exclusions(&mut table, subject, Files::Protobuf, bases);
            push_table(&mut document, "subject", table);
        }
        document.to_string()
    }

    fn with_import_paths(&self, bases: &Bases) -> DocumentMut {
        let mut document = DocumentMut::new();
        if !self.import_paths.is_empty() {
            let paths = self
                .import_paths
                .iter()
                .map(|path| source_text(&bases.relative(path)));
            document["proto-path"] = value(array(paths.collect()));
        }
        document
    }
}

fn allow_new_values(table: &mut Table) {
    let conditions = change_condition(ChangeClass::EnumValueAdded);
    allow(table, conditions, "buf allows new values in closed enums");
}

fn allow_skipping(table: &mut Table, patterns: Vec<String>) {
    if !patterns.is_empty() {
        let mut conditions = Table::from_iter([("rule", file_skipped::RULE.id)]);
        write_list(&mut conditions, "path", patterns.into_iter());
        allow(table, conditions, "not part of any buf module");
    }
}

/// Creates a `[[subject]]` table with `name` and `proposed`, and adds the name to `taken`.
fn subject_table(subject: &ModuleSubject, taken: &mut HashSet<String>, bases: &Bases) -> Table {
    let mut table =
        Table::from_iter([("name", unique_name(&bases.relative(&subject.path), taken))]);
    let directories = subject
        .proposed
        .iter()
        .map(|path| source_text(&bases.relative(path)));
    write_list(&mut table, "proposed", directories);
    table
}

/// Writes the keys `profile` and `rules`, and an `[[allow]]` entry for each waiver.
fn write_policy(table: &mut Table, policy: &Policy, bases: &Bases) {
    table["profile"] = value(policy.profile.to_string());
    if !policy.levels.is_empty() {
        let levels = policy.levels.iter();
        let levels = levels.map(|(rule, level)| (rule.id, level.to_string()));
        table["rules"] = Item::Table(levels.collect());
    }
    for waiver in &policy.waivers {
        allow(table, conditions_of(waiver, bases), &waiver.reason());
    }
}

/// Returns the keys of the `[[allow]]` entry for a waiver, except its reason.
fn conditions_of(waiver: &Waiver, bases: &Bases) -> Table {
    let mut entry = match waiver.target {
        WaiverTarget::Rule(rule) => Table::from_iter([("rule", rule.id)]),
        WaiverTarget::Change(class) => change_condition(class),
    };
    write_list(&mut entry, "kind", waiver.kinds.iter().copied());
    write_list(&mut entry, "property", waiver.properties.iter().copied());
    let paths = waiver.paths.iter().map(|path| bases.path_pattern(path));
    write_list(&mut entry, "path", paths);
    entry
}

fn change_condition(class: ChangeClass) -> Table {
    Table::from_iter([("change", class.to_string())])
}

/// Writes the key `exclude`, and an `[[allow]]` entry for the paths that buf ignores.
fn write_exclusions(table: &mut Table, subject: &ModuleSubject, files: Files, bases: &Bases) {
    let mut patterns = Vec::new();
    for path in &subject.excluded {
        patterns.push(files.narrow(bases.exclusion_pattern(path), path));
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
        let paths = subject.ignored.iter();
        let patterns = paths.map(|path| files.narrow(bases.path_pattern(path), path));
        write_list(&mut conditions, "path", patterns);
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

/// The methods take paths that are relative to the working directory.
impl Bases {
    pub fn new(directory: &Path) -> Self {
        let directory = absolute(directory);
        let top = repository_top(&directory).unwrap_or_else(|| directory.clone());
        Self { directory, top }
    }

    /// Returns the `exclude` pattern for `path`. It needs a slash, or it would match packages.
    fn exclusion_pattern(&self, path: &Path) -> String {
        let path = globset::escape(&self.in_repository(path));
        if path.is_empty() {
            "./*".to_owned()
        } else if path.contains('/') {
            path
        } else {
            format!("./{path}")
        }
    }

    /// Returns the pattern for a path in `[[allow]]`. Outside the directory, that starts at the top.
    fn path_pattern(&self, path: &Path) -> String {
        let mut relative = self.relative(path);
        if relative.starts_with("..") {
            relative = self.in_repository(path).into();
        }
        if relative.as_os_str().is_empty() {
            return "*".to_owned();
        }
        globset::escape(&source_text(&relative))
    }

    /// Returns `path` relative to the settings. Their own directory is empty.
    fn relative(&self, path: &Path) -> PathBuf {
        let path = absolute(path);
        match path.strip_prefix(&self.directory) {
            Ok(inside) => inside.to_owned(),
            Err(_) => relative_to(&self.directory, &path),
        }
    }

    /// Returns `path` relative to the top, as `exclude` expects. The top itself is empty.
    fn in_repository(&self, path: &Path) -> String {
        let path = absolute(path);
        with_slashes(path.strip_prefix(&self.top).unwrap_or(&path))
    }
}

fn absolute(path: &Path) -> PathBuf {
    absolute_path(&Path::new(".").join(path)).unwrap_or_else(|| path.to_owned())
}

//! Translates `buf.yaml` and `buf.work.yaml` to `protoward.toml`, and says where that is not exact.

#![expect(
    clippy::disallowed_names,
    clippy::fn_params_excessive_bools,
    reason = "old style, to be replaced"
)]

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Component, Path, PathBuf};

use itertools::Itertools;
use serde::Deserialize;
use serde::de::IgnoredAny;
use toml_edit::{Array, ArrayOfTables, DocumentMut, Item, Table, value};

use super::buf_rules::BufRule;
use crate::model::{ErrorKind, InputError, Level, Origin, Profile, Result};
use crate::source::{Environment, RepoPaths, SettingsFile};
use crate::wording::{self, UNSTABLE};

/// The names of buf's files. In one directory, the first one counts.
const NAMES: [&str; 2] = ["buf.work.yaml", "buf.yaml"];

/// The keys that are not translated.
type OtherKeys = BTreeMap<String, Option<IgnoredAny>>;

/// Either file, in any version. A key that is empty counts as missing.
#[derive(Default, Deserialize)]
#[serde(default, expecting = "keys such as `version`")]
struct BufFile {
    version: String,
    directories: Vec<PathBuf>,
    modules: Vec<Module>,
    build: Module,
    breaking: Option<Breaking>,
    #[serde(flatten)]
    others: OtherKeys,
}

#[derive(Default, Deserialize)]
#[serde(default, expecting = "keys such as `path`")]
struct Module {
    path: PathBuf,
    excludes: Vec<PathBuf>,
    breaking: Option<Breaking>,
    #[serde(flatten)]
    others: OtherKeys,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, expecting = "keys such as `use`")]
struct Breaking {
    #[serde(rename = "use")]
    used: Vec<String>,
    except: Vec<String>,
    ignore: Vec<PathBuf>,
    ignore_unstable_packages: bool,
    #[serde(flatten)]
    others: OtherKeys,
}

/// The levels of rules, by their ids.
type RuleLevels = BTreeMap<&'static str, Level>;

/// The settings for one module.
struct ModuleSubject {
    path: PathBuf,
    /// The profile, the levels, and whether unstable packages are left out.
    policy: (Profile, RuleLevels, bool),
    excluded: Vec<PathBuf>,
}

/// The result of a translation.
#[derive(Default)]
pub struct Translation {
    /// The files that were read.
    pub files: Vec<String>,
    /// Where it is not exact. Each is one line.
    pub notes: BTreeSet<String>,
    subjects: Vec<ModuleSubject>,
}

impl Translation {
    /// Translates buf's files in the working directory, or else those below it. `None` if there are none.
    ///
    /// # Errors
    ///
    /// If one cannot be read, or is not valid.
    pub fn find() -> Result<Option<Self>> {
        let mut all = Self::default();
        for file in SettingsFile::below(Path::new(""), &NAMES, 3)? {
            all.add(&file.path, &file.bytes, true)?;
        }
        Ok((!all.files.is_empty()).then_some(all))
    }

    /// Adds the modules of a file.
    pub(crate) fn add(&mut self, path: &Path, bytes: &[u8], may_be_workspace: bool) -> Result<()> {
        let invalid = |why: &str| InputError::new(ErrorKind::Config, &Origin::from(path), why);
        // Aliases can multiply the size of a document.
        let is_alias =
            |it: &&[u8]| b" [,{".contains(&it[0]) && it[1] == b'*' && it[2].is_ascii_graphic();
        let aliases = bytes.windows(3).filter(is_alias);
        if bytes.len() > 64 << 10 || aliases.count() > 12 {
            return Err(invalid("has more than 64 KiB, or more than 12 aliases"));
        }
        let file: BufFile =
            yaml_serde::from_slice(bytes).map_err(|why| invalid(&why.to_string()))?;
        if !["", "v1beta1", "v1", "v2"].contains(&&*file.version) {
            return Err(invalid(
                "the known values of `version` are v1beta1, v1 and v2",
            ));
        }
        let inside = |relative: &Path| {
            let parts = relative.components().filter(|it| *it != Component::CurDir);
            let is_inside = parts.clone().all(|it| matches!(it, Component::Normal(_)));
            let outside = || {
                invalid(&format!(
                    "`{}` is not inside the directory of this file",
                    relative.display()
                ))
            };
            let above = path.parent().into_iter().flat_map(Path::components);
            is_inside
                .then(|| above.chain(parts).collect::<PathBuf>())
                .ok_or_else(outside)
        };
        self.files.push(path.display().to_string());
        self.note_keys(&file.others);
        for directory in file.directories.iter().filter(|_| may_be_workspace) {
            match SettingsFile::below(&inside(directory)?, &NAMES[1..], 0)?.pop() {
                Some(file) => self.add(&file.path, &file.bytes, false)?,
                None => self.add_module(inside(directory)?, &Breaking::default(), Vec::new()),
            }
        }
        let is_one_module =
            file.modules.is_empty() && (file.directories.is_empty() || !may_be_workspace);
        for module in file
            .modules
            .into_iter()
            .chain(is_one_module.then_some(file.build))
        {
            self.note_keys(&module.others);
            let breaking = module
                .breaking
                .or_else(|| file.breaking.clone())
                .unwrap_or_default();
            let excluded = breaking
                .ignore
                .iter()
                .chain(&module.excludes)
                .map(|it| inside(it));
            self.add_module(
                inside(&module.path)?,
                &breaking,
                excluded.collect::<Result<_>>()?,
            );
        }
        Ok(())
    }

    fn add_module(&mut self, path: PathBuf, breaking: &Breaking, mut excluded: Vec<PathBuf>) {
        self.note_keys(&breaking.others);
        for glob in excluded.extract_if(.., |it| it.to_string_lossy().contains('*')) {
            self.note(&format!(
                "`{}` is left out: in buf, `*` matches nothing",
                glob.display()
            ));
        }
        excluded.retain(|it| it.starts_with(&path));
        let is_known =
            |name: &String| BufRule::all().any(|it| it.is_in(std::slice::from_ref(name)));
        for name in breaking
            .used
            .iter()
            .chain(&breaking.except)
            .filter(|it| !is_known(it))
        {
            self.note(&format!(
                "`{name}` is not a rule or category of buf, and is not translated"
            ));
        }
        let used = if breaking.used.iter().any(is_known) {
            &breaking.used
        } else {
            &["FILE".to_owned()][..]
        };
        let has = |category: &str| used.iter().any(|it| it == category);
        let profile = match () {
            () if has("FILE") || has("PACKAGE") || has("CSR") => Profile::Api,
            () if has("WIRE_JSON") => Profile::Json,
            () => Profile::Wire,
        };
        let mut levels = BTreeMap::new();
        if profile != Profile::Api {
            let more = "a method is removed, or a value is lost, as from int32 to int64";
            self.note(&format!("`{profile}` also fails if {more}"));
        } else if !has("FILE") {
            self.note("`api` is like buf's FILE: moving a declaration to another file fails, too");
        }
        if profile != Profile::Api && (has("WIRE") || has("WIRE_JSON")) {
            self.note("NOT_RESERVED asks for the name of a removed field, too; `protoward check --fix` reserves both");
            levels.extend([
                ("NOT_RESERVED", Level::Error),
                ("NUMBER_REUSED", Level::Error),
            ]);
        }
        self.add_levels(&mut levels, profile, [used, &breaking.except]);
        let policy = (profile, levels, breaking.ignore_unstable_packages);
        self.subjects.push(ModuleSubject {
            path,
            policy,
            excluded,
        });
    }

    /// Adds the levels for the single rules in `use` and `except`. The former win.
    fn add_levels(
        &mut self,
        levels: &mut RuleLevels,
        profile: Profile,
        [used, except]: [&[String]; 2],
    ) {
        let (excepted, active): (Vec<_>, Vec<_>) = BufRule::all()
            .filter(|it| it.is_in(used))
            .partition(|it| it.is_in(except));
        let named = active
            .iter()
            .filter(|it| used.iter().any(|name| name == it.id));
        let named = named.flat_map(BufRule::counterparts).collect_vec();
        for BufRule { id, .. } in excepted.iter().filter(|it| it.is_special_case) {
            let help = "`protoward accept` accepts such changes";
            self.note(&format!("`except: {id}` would turn off much more; {help}"));
        }
        for rule in excepted
            .iter()
            .filter(|it| !it.is_special_case)
            .flat_map(BufRule::counterparts)
        {
            let is_shared = active
                .iter()
                .flat_map(BufRule::counterparts)
                .any(|it| it == rule);
            let level = if is_shared {
                Level::Warning
            } else {
                Level::Off
            };
            let (id, before) = (
                rule.id,
                levels
                    .get(rule.id)
                    .copied()
                    .unwrap_or(rule.levels.in_profile(profile)),
            );
            if before > level && !named.contains(&rule) {
                levels.insert(id, level);
                if is_shared {
                    self.note(&format!(
                        "{id} is a warning: it covers rules in `except`, but also others"
                    ));
                }
            }
        }
        for rule in named
            .iter()
            .filter(|it| it.levels.in_profile(profile) != Level::Error)
        {
            levels.insert(rule.id, Level::Error);
            self.note(&format!(
                "{} is an error, and may cover more than the rule in `use`",
                rule.id
            ));
        }
    }

    fn note_keys(&mut self, keys: &OtherKeys) {
        for key in keys
            .keys()
            .filter(|it| !["name", "deps", "lint"].contains(&it.as_str()))
        {
            let help = if key == "ignore_only" {
                ": accept such changes with `[[allow]]`"
            } else {
                ""
            };
            self.note(&format!("`{key}` is not translated{help}"));
        }
    }

    fn note(&mut self, text: &str) {
        self.notes
            .insert(wording::shorten(text.replace(char::is_control, " ")));
    }

    /// The text of `protoward.toml`. Modules need subjects of their own if their rules differ, or if one is inside another.
    pub fn to_toml(&self) -> String {
        let paths = self.subjects.iter().map(|it| &it.path).sorted_unstable();
        let are_nested = paths
            .tuple_windows()
            .any(|(outer, inner)| inner.starts_with(outer));
        let mut document = DocumentMut::new();
        if self.subjects.iter().map(|it| &it.policy).all_equal() && !are_nested {
            fill(&mut document, &self.subjects);
        } else {
            let (mut tables, mut counts) = (ArrayOfTables::new(), BTreeMap::new());
            for subject in &self.subjects {
                let path = subject.path.to_string_lossy().replace('\\', "/");
                let path = if path.is_empty() {
                    ".".to_owned()
                } else {
                    path
                };
                let count = *counts
                    .entry(&subject.path)
                    .and_modify(|it| *it += 1)
                    .or_insert(1);
                let name = if count == 1 {
                    path.clone()
                } else {
                    format!("{path}-{count}")
                };
                let mut table = Table::from_iter([("name", name), ("proposed", path)]);
                fill(&mut table, std::slice::from_ref(subject));
                tables.push(table);
            }
            document["subject"] = Item::ArrayOfTables(tables);
        }
        let notes = self.notes.iter().map(|note| format!("# Note: {note}\n"));
        let title = "# Settings for `protoward`, translated from those of buf. `protoward explain` lists the rules.\n";
        [title.to_owned()]
            .into_iter()
            .chain(notes)
            .chain([format!("\n{document}")])
            .collect()
    }
}

/// Writes the keys for modules with the same policy.
fn fill(table: &mut Table, subjects: &[ModuleSubject]) {
    let Some(ModuleSubject {
        policy: (profile, levels, skips_unstable),
        ..
    }) = subjects.first()
    else {
        return;
    };
    table["profile"] = value(profile.to_string());
    // A pattern is a path if it has a slash, and then starts at the top of the repository.
    let paths = RepoPaths::here(&Environment::default());
    let excluded = subjects
        .iter()
        .flat_map(|it| &it.excluded)
        .filter_map(|it| paths.path(&Origin::from(&**it)));
    let excluded = excluded.map(|it| {
        if it.contains('/') {
            it
        } else {
            format!("./{}", if it.is_empty() { "*" } else { &it })
        }
    });
    let excluded: BTreeSet<_> = excluded
        .chain(skips_unstable.then(|| UNSTABLE.to_owned()))
        .collect();
    if !excluded.is_empty() {
        table["exclude"] = value(Array::from_iter(excluded));
    }
    if !levels.is_empty() {
        table["rules"] = Item::Table(
            levels
                .iter()
                .map(|(id, level)| (*id, level.to_string()))
                .collect(),
        );
    }
}

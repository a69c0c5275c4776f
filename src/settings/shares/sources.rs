//! Finds the sources that the files of a descriptor set or a saved copy were built from.
//!
//! A set knows `proto/shop/order.proto` only as `shop/order.proto`, so any file whose path ends like that is a
//! candidate, unless it declares another package. All paths here are absolute.

use std::cell::{OnceCell, RefCell};
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use foldhash::{HashMap, HashSet};
use itertools::{Itertools, chain};

use crate::compiler::FileHeader;
use crate::lang::{Language, is_schema};
use crate::model::{Result, extensions};
use crate::source::{Contents, Inputs, baseline_commits};
use crate::vfs::{Snapshot, TreePath, trailing_paths};
use crate::wording::simple_name;

/// The sources of each file of an input. A file that matches none has an empty list.
pub type Sources = HashMap<String, Vec<PathBuf>>;

/// The namespace of a file, and the simple names of its types.
type Names = HashSet<String>;

pub struct SourceFinder<'a> {
    inputs: &'a Inputs,
    top: &'a Path,
    /// The paths that the subjects name.
    owned: Vec<&'a Path>,
    /// Where the branch started, if that is known.
    start: OnceCell<Result<Vec<Snapshot>>>,
    /// The schemas in the working tree, and where the branch started.
    current: OnceCell<Result<PathIndex>>,
    /// The schemas that any earlier commit had. This needs the whole log.
    past: OnceCell<Result<PathIndex>>,
    /// Caches [`Self::names_in`] for the working tree.
    names: RefCell<HashMap<PathBuf, Option<Names>>>,
}

/// Paths by their last component.
struct PathIndex(HashMap<OsString, Vec<PathBuf>>);

impl<'a> SourceFinder<'a> {
    pub fn new(inputs: &'a Inputs, top: &'a Path, owned: Vec<&'a Path>) -> Self {
        Self {
            inputs,
            top,
            owned,
            start: OnceCell::new(),
            current: OnceCell::new(),
            past: OnceCell::new(),
            names: RefCell::default(),
        }
    }

    /// Finds the sources of all `versions`, in which each history comes newest first.
    pub fn find(&self, versions: &[Contents]) -> Result<Sources> {
        let baselines = versions.iter().filter(|version| !version.is_last);
        let places = baselines.filter_map(|version| self.location(version));
        let places = places.unique().collect_vec();

        let mut sources = Sources::default();
        for version in versions {
            let names: HashSet<&Path> = version.names.iter().map(Path::new).collect();
            for name in &version.names {
                let located = self.location(version).map(|place| place.join(name));
                // Two arguments can have different files of one name, but two versions cannot.
                if version.is_last || !sources.contains_key(name) {
                    let found = match located {
                        Some(path) if version.is_last || self.is_owned(&path) => vec![path],
                        _ => self.search(name, version, &names, &places)?,
                    };
                    sources.entry(name.clone()).or_default().extend(found);
                }
            }
        }
        Ok(sources)
    }

    /// Returns the directory of a version, if that is in the project.
    pub fn location<'v>(&self, version: &'v Contents) -> Option<&'v Path> {
        let location = version.location.as_deref();
        location.filter(|location| location.starts_with(self.top))
    }

    /// Returns the files of the subjects that have the import path `name` today.
    pub fn in_subjects(&self, name: &str) -> Result<Vec<PathBuf>> {
        let paths = self.current()?.ending_with(name);
        Ok(paths
            .filter(|path| self.is_at_root(path, name))
            .cloned()
            .collect())
    }

    /// Whether `path`, which is in no subject, lies beside a copy of one of the `owned` files. So does
    /// `release/a.proto`, if a subject has `b.proto`, and there is a `release/b.proto`.
    pub fn is_in_copy(&self, path: &Path, name: &str, owned: &[&str]) -> Result<bool> {
        let (current, root) = (self.current()?, import_root(path, name));
        Ok(owned.iter().any(|other| {
            let twin = root.join(other);
            !self.is_owned(&twin) && current.ending_with(other).contains(&twin)
        }))
    }

    /// `names` are those of `version`, and `places` the directories of the baselines that are sources.
    fn search(
        &self,
        name: &str,
        version: &Contents,
        names: &HashSet<&Path>,
        places: &[&Path],
    ) -> Result<Vec<PathBuf>> {
        let mut found = self.current()?.ending_with(name).cloned().collect_vec();
        self.drop_other_packages(&mut found, name, version)?;
        self.drop_unrelated(&mut found, name, version);
        let is_at_root = found.iter().any(|path| self.is_at_root(path, name));
        // If the last version lacks the file, today's only match may be a backup of the deleted source.
        if !is_at_root && (found.is_empty() || !version.is_last) {
            let is_gone = found.is_empty();
            found.extend(self.past()?.ending_with(name).cloned());
            self.drop_other_packages(&mut found, name, version)?;
            self.drop_unrelated(&mut found, name, version);
            if is_gone && !version.is_last {
                found.extend(self.moved_to_subject(name, names)?);
            }
        }

        let is_compared = |path: &Path| places.iter().any(|place| path.starts_with(place));
        if found
            .iter()
            .any(|path| self.is_owned(path) && is_compared(path))
        {
            found.retain(|path| !self.is_owned(path) || is_compared(path));
        }
        // A subject's `drafts/common.proto` is no likelier a source of `common.proto` than a file of no subject.
        // If both stay, the stricter settings count.
        if found.iter().any(|path| self.is_at_root(path, name)) {
            found.retain(|path| {
                self.is_at_root(path, name) || places.contains(&import_root(path, name))
            });
        }
        Ok(found.into_iter().unique().collect())
    }

    /// Drops the namesakes of a set's file, or an excluded `third_party/x/common.proto` would exclude every
    /// `common.proto`. A subject's file with the very import path stays if no other fits, since the set may be from
    /// before its package was renamed.
    fn drop_other_packages(
        &self,
        found: &mut Vec<PathBuf>,
        name: &str,
        version: &Contents,
    ) -> Result<()> {
        let Some(package) = version.packages.get(name) else {
            return Ok(());
        };
        // Most files have one such candidate, which need not be read.
        if matches!(&found[..], [only] if self.is_at_root(only, name)) {
            return Ok(());
        }

        let mut others = Vec::new();
        let mut has_match = false;
        for path in found.iter() {
            match self.declares(path, package)? {
                Some(true) => has_match = true,
                Some(false) => others.push(path.clone()),
                None => {}
            }
        }
        found.retain(|path| !others.contains(path) || (!has_match && self.is_at_root(path, name)));
        Ok(())
    }

    /// Drops the namesakes that share neither a type nor the namespace with a file of an audited history. Many schemas are
    /// called `schema.avsc`.
    fn drop_unrelated(&self, found: &mut Vec<PathBuf>, name: &str, version: &Contents) {
        let saved = version.entry.as_ref().map(|entry| entry.join(name));
        let Some(saved) = saved.and_then(|file| self.names_in(&file)) else {
            return;
        };
        let disk = self.inputs.workspace().disk();
        let mut known = self.names.borrow_mut();
        found.retain(|path| {
            let scan = || self.names_in(&disk.at(path));
            let names = known.entry(path.clone()).or_insert_with(scan);
            names
                .as_ref()
                .is_none_or(|names| !names.is_disjoint(&saved))
        });
    }

    /// Returns `None` if the file is not readable.
    fn names_in(&self, file: &TreePath) -> Option<Names> {
        let text = file.read(self.inputs.max_size).ok()?;
        let language = Language::of_schema(&file.path);
        let types = language.scan_type_names(&file.path, &text);
        let simple = types.iter().map(|name| simple_name(name).to_owned());
        Some(
            simple
                .chain([language.scan_namespace(&file.path, &text)])
                .collect(),
        )
    }

    /// Whether `path` declares `package`, now or where the branch started. Returns `None` if it is readable in neither.
    fn declares(&self, path: &Path, package: &str) -> Result<Option<bool>> {
        let workspace = self.inputs.workspace();
        let from_top = path.strip_prefix(self.top).unwrap_or(path);
        let earlier = self
            .start()?
            .iter()
            .map(|commit| workspace.snapshot(commit).at(from_top));

        let mut declares = None;
        for place in chain([workspace.disk().at(path)], earlier) {
            if let Ok(text) = place.read(self.inputs.max_size) {
                if FileHeader::scan(&text).package == package {
                    return Ok(Some(true));
                }
                declares = Some(false);
            }
        }
        Ok(declares)
    }

    /// Finds `api/shop/a.proto` for `proto/shop/a.proto`, which an old release has from before the subject's
    /// directory moved. If the release has both, one is a copy.
    fn moved_to_subject(&self, name: &str, names: &HashSet<&Path>) -> Result<Vec<PathBuf>> {
        for end in trailing_paths(name).collect_vec().into_iter().rev() {
            let mut paths = self.in_subjects(end)?;
            paths.retain(|path| {
                let mut own_names = path.ancestors().flat_map(|root| path.strip_prefix(root));
                !own_names.any(|name| name.ends_with(end) && names.contains(name))
            });
            if !paths.is_empty() {
                return Ok(paths);
            }
        }
        Ok(Vec::new())
    }

    fn is_owned(&self, path: &Path) -> bool {
        self.owned.iter().any(|owned| path.starts_with(owned))
    }

    /// Whether a subject has `path`, and `name` starts at or above that subject's directory, as import paths usually do.
    fn is_at_root(&self, path: &Path, name: &str) -> bool {
        let root = import_root(path, name);
        let mut around = self.owned.iter().filter(|owned| path.starts_with(owned));
        around.any(|owned| owned.starts_with(root))
    }

    fn start(&self) -> Result<&[Snapshot]> {
        let find = || baseline_commits(self.top, [], self.inputs);
        self.start
            .get_or_init(find)
            .as_deref()
            .map_err(Clone::clone)
    }

    fn current(&self) -> Result<&PathIndex> {
        let list = || {
            let workspace = self.inputs.workspace();
            let mut trees = self
                .start()?
                .iter()
                .map(|commit| workspace.snapshot(commit).at(""))
                .collect_vec();
            // A subject can be in a submodule, or in a directory that git ignores.
            let disk = workspace.disk();
            let directories = self.owned.iter().chain([&self.top]);
            trees.extend(
                directories
                    .filter(|path| path.is_dir())
                    .map(|path| disk.at(path)),
            );

            let mut paths = Vec::new();
            for place in trees {
                let (location, files) = (place.location(), place.tree.files_below(&place.path)?);
                paths.extend(files.iter().map(|file| location.join(&file.name)));
            }
            Ok(PathIndex::new(paths))
        };
        self.current
            .get_or_init(list)
            .as_ref()
            .map_err(Clone::clone)
    }

    fn past(&self) -> Result<&PathIndex> {
        let list = || {
            let mut paths = Vec::new();
            if let Some(project) = self.inputs.workspace().try_track(self.top)?
                && project.commit_id()?.is_some()
            {
                for commit in project
                    .repository
                    .log_of_suffixes("HEAD", extensions::OF_ALL_LANGUAGES)?
                {
                    paths.extend(commit.files.iter().map(|file| self.top.join(&file.path)));
                }
            }
            Ok(PathIndex::new(paths))
        };
        self.past.get_or_init(list).as_ref().map_err(Clone::clone)
    }
}

impl PathIndex {
    fn new(paths: Vec<PathBuf>) -> Self {
        let mut index = HashMap::<_, Vec<_>>::default();
        for path in paths.into_iter().filter(|path| is_schema(path)).unique() {
            let name = path.file_name().unwrap_or_default().to_owned();
            index.entry(name).or_default().push(path);
        }
        Self(index)
    }

    fn ending_with(&self, name: &str) -> impl Iterator<Item = &PathBuf> {
        let namesakes = Path::new(name)
            .file_name()
            .and_then(|last| self.0.get(last));
        namesakes
            .into_iter()
            .flatten()
            .filter(move |path| path.ends_with(name))
    }
}

/// Returns `path` without the `name` that it ends with.
pub fn import_root<'p>(path: &'p Path, name: &str) -> &'p Path {
    let depth = Path::new(name).components().count();
    path.ancestors().nth(depth).unwrap_or(path)
}

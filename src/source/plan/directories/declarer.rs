//! What the search for second declarations needs to know about a file.
//!
//! Generators can give one name to the records of a thousand topics. So each file is read once, however many new files
//! are held against it.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::HashMap;

use crate::lang::Language;
use crate::model::{FullName, Result};
use crate::source::context::LoadContext;
use crate::source::plan::git::moves::{TypeFlow, read_for_scan};
use crate::source::plan::inventory::layout::{
    DeclaredTypes, VersionName, declaration_of, unversioned,
};
use crate::source::plan::inventory::{SchemaRole, role_by_name, title_of};
use crate::source::plan::job::ChangeScope;
use crate::vfs::{TreePath, VersionOrder};

/// A file with types.
pub(super) struct Declarer {
    /// Relative to the roots of the diff.
    pub(super) path: PathBuf,
    pub(super) place: TreePath,
    pub(super) title: String,
    /// The words of the path, without its versions.
    pub(super) words: String,
    /// The versions in the path, outermost first.
    pub(super) versions: Vec<VersionOrder>,
    pub(super) history: HistoryKey,
    pub(super) types: DeclaredTypes,
    pub(super) contents: Contents,
    /// Set if the branch edits or deletes this file of the baseline.
    pub(super) edit: Option<Edit>,
}

/// Equal for the files that only differ in their versions.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum HistoryKey {
    Declared(PathBuf, String),
    /// The words of the path, and the depth of each version in it.
    Numbered(String, Vec<(usize, Numbering)>),
}

/// The year of `2024/order.avsc` is neither earlier nor later than the `v2` of `order_v2.avsc`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Numbering {
    Version,
    Date,
}

/// The declarations of a file, without comments and formatting.
pub(super) struct Contents {
    pub(super) fingerprint: Vec<u8>,
    digests: HashMap<FullName, u64>,
}

pub(super) struct Edit {
    pub(super) contents: Contents,
    pub(super) lost: BTreeSet<String>,
}

impl Declarer {
    pub(super) fn scan(context: &LoadContext<'_>, root: &TreePath, path: &Path) -> Result<Self> {
        let place = root.join(path);
        let types = DeclaredTypes::scan(context, &place)?;
        // The `v1/` of the package `shop.v1` is in every copy.
        let is_package = |name: &OsStr| {
            let mut parts = types.namespaces().flat_map(|package| package.split('.'));
            parts.any(|part| name == part)
        };
        let (mut versions, mut places) = (Vec::new(), Vec::new());
        for (depth, name) in path.iter().enumerate() {
            if let Some(version) = VersionName::of_path(name.as_ref())
                && !is_package(name)
            {
                let numbering = if version.is_dated() {
                    Numbering::Date
                } else {
                    Numbering::Version
                };
                versions.push(version.order());
                places.push((depth, numbering));
            }
        }

        let words = unversioned(path);
        let mut history = HistoryKey::Numbered(words.clone(), places);
        if let Some((_, declared)) = declaration_of(context, &place) {
            versions = vec![declared.order()];
            history = HistoryKey::Declared(declared.directory, declared.history);
        }
        Ok(Self {
            contents: Contents::scan(context, &place)?,
            title: title_of(path),
            path: path.to_owned(),
            place,
            words,
            versions,
            history,
            types,
            edit: None,
        })
    }

    /// Returns how the outermost version counts, if there is one.
    pub(super) fn numbering(&self) -> Option<Numbering> {
        match &self.history {
            HistoryKey::Declared(..) => Some(Numbering::Version),
            HistoryKey::Numbered(_, places) => places.first().map(|(_, numbering)| *numbering),
        }
    }
}

impl Contents {
    fn scan(context: &LoadContext<'_>, file: &TreePath) -> Result<Self> {
        let text = read_for_scan(context, file)?;
        let Some(language) = Language::of(&file.path) else {
            return Ok(Self {
                fingerprint: text,
                digests: HashMap::default(),
            });
        };
        let types = language.scan_file(&file.path, &text).types.into_iter();
        Ok(Self {
            fingerprint: language.scan_fingerprint(&file.path, &text),
            digests: types.map(|each| (each.name.clone(), each.digest)).collect(),
        })
    }

    /// Whether the two share a type, and declare all shared types alike.
    pub(super) fn agree_with(&self, other: &Self) -> bool {
        let ours = self.digests.iter();
        let mut shared = ours.filter_map(|(name, ours)| Some(other.digests.get(name)? == ours));
        shared.next().unwrap_or(false) && shared.all(|is_equal| is_equal)
    }
}

/// The files of a baseline that have been scanned so far.
pub(super) struct OldDeclarers<'a> {
    context: &'a LoadContext<'a>,
    scope: &'a ChangeScope,
    /// `None` for a test, a library or an excluded file.
    known: HashMap<PathBuf, Option<Rc<Declarer>>>,
}

impl<'a> OldDeclarers<'a> {
    pub(super) fn new(context: &'a LoadContext<'a>, scope: &'a ChangeScope) -> Self {
        Self {
            context,
            scope,
            known: HashMap::default(),
        }
    }

    /// Returns the files at `paths`, except for tests, libraries and excluded ones.
    pub(super) fn at(&mut self, paths: Vec<PathBuf>) -> Result<Vec<Rc<Declarer>>> {
        let mut declarers = Vec::new();
        for path in paths {
            if !self.known.contains_key(&path) {
                let declarer = self.scan(&path)?;
                self.known.insert(path.clone(), declarer.map(Rc::new));
            }
            declarers.extend(self.known[&path].clone());
        }
        Ok(declarers)
    }

    fn scan(&self, path: &Path) -> Result<Option<Declarer>> {
        let (context, diff) = (self.context, &self.scope.diff);
        let role = role_by_name(context, self.scope, path);
        if !matches!(role, None | Some(SchemaRole::Version(_))) {
            return Ok(None);
        }
        let mut declarer = Declarer::scan(context, &diff.roots.old, path)?;
        // A file with a new timestamp is listed as changed, too.
        if diff.files.is_deleted(path) || (diff.files.contains(path) && diff.differs(path)) {
            declarer.edit = Some(Edit {
                contents: Contents::scan(context, &diff.roots.new.join(path))?,
                lost: TypeFlow::scan(context, diff, path)?.lost,
            });
        }
        Ok(Some(declarer))
    }
}

//! Tells whether a program may be built from a file, and if not, why.
//!
//! The first of these that applies decides: an exclusion, a declaration in `histories`, a test or vendor directory, numbered
//! siblings, and the signs of a saved copy. Any other file is live.

use std::fmt;
use std::path::{Path, PathBuf};

use foldhash::HashSet;
use itertools::Itertools;

use super::declarations::DeclarationIndex;
use super::layout::{DeclaredTypes, Intent, Series, declaration_of};
use crate::lang::avro::may_hold_avro;
use crate::lang::is_schema;
use crate::model::{
    OldNew, Result, further_copy_directories, is_for_tests, is_in_copy_directory,
    is_test_or_third_party, with_slashes,
};
use crate::source::arguments::HistoryPattern;
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::source::plan::git::moves::{namespace_of, unless_unfetched};
use crate::source::plan::job::ChangeScope;
use crate::vfs::buf::{BufWorkspaces, is_enforced_by_buf};
use crate::vfs::{TreePath, path_below};

/// What a file is for, with the setting or the rule that says so.
#[derive(Debug, PartialEq, Eq)]
pub enum SchemaRole {
    Live,
    /// It is a version, or a part of one. Without a pattern, it has numbered siblings that share a type.
    Version(Option<HistoryPattern>),
    /// It repeats a type of this source, which is relative to the roots of the diff.
    SavedCopy(SavedAs, PathBuf),
    Library,
    Test,
    Excluded,
}

/// What shows that a file was saved from a source, so that no program is built from it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SavedAs {
    /// It is this far below a path that the settings name in `against`.
    Baseline { depth: usize },
    /// It is this far below a version of a history: 1 for `history/v1/oven.proto`, and 0 for `history/v1.proto`.
    Version { depth: usize },
    /// It is in a directory with this name, and the source is not.
    Directory(String),
    /// buf builds the source, and does not build this file.
    Unbuilt,
}

/// Returns the role of the file at `path` if the settings or its directory decide it, which takes no other file.
pub fn role_by_name(
    context: &LoadContext<'_>,
    ChangeScope { diff, checked }: &ChangeScope,
    path: &Path,
) -> Option<SchemaRole> {
    let sides = diff.roots.as_ref().map(|root| root.join(path));
    // The old package counts. Otherwise, a branch could hide a break by changing it to an excluded one.
    let file = if diff.files.is_added(path) {
        &sides.new
    } else {
        &sides.old
    };
    let namespace = || {
        if is_schema(path) || may_hold_avro(path) {
            namespace_of(file, context.inputs.max_size)
        } else {
            String::new()
        }
    };
    let exclusions = context.exclusions();
    if exclusions.excludes_file(path, checked)
        || (exclusions.has_namespaces() && exclusions.excludes_namespace(&namespace()))
    {
        return Some(SchemaRole::Excluded);
    }
    if let Some((pattern, _)) = declaration_of(context, file) {
        return Some(SchemaRole::Version(Some(pattern.clone())));
    }

    let inside = with_slashes(path.strip_prefix(checked).unwrap_or(path));
    let is_exempt = is_test_or_third_party(&inside, "")
        && is_test_or_third_party(&inside, &namespace())
        && !is_enforced_by_buf(sides.clone(), &namespace())
        && !json_schemas::is_declared(context, file);
    let exempt = if is_for_tests(&inside) {
        SchemaRole::Test
    } else {
        SchemaRole::Library
    };
    is_exempt.then_some(exempt)
}

impl SchemaRole {
    /// Returns the role of the file at `path`, which need not have changed. `copies` must know the histories around it.
    pub fn of(
        context: &LoadContext<'_>,
        scope: &ChangeScope,
        copies: &SavedCopies,
        path: &Path,
    ) -> Result<Self> {
        if let Some(role) = role_by_name(context, scope, path) {
            return Ok(role);
        }
        if copies.is_in_history(path) {
            return Ok(Self::Version(None));
        }

        let OldNew { old, new } = &scope.diff.roots;
        let root = if scope.diff.files.is_deleted(path) {
            old
        } else {
            new
        };
        let types = DeclaredTypes::scan(context, &root.join(path))?;
        for root in [old, new] {
            for source in DeclarationIndex::below(context, root).sources_of(&types)? {
                if let Some(saved) = copies.why_saved(path, &source)
                    && source != path
                    && role_by_name(context, scope, &source).is_none()
                {
                    return Ok(Self::SavedCopy(saved, source));
                }
            }
        }
        Ok(Self::Live)
    }
}

/// The places in a repository that hold saved copies. All paths are relative to its top.
pub struct SavedCopies {
    baselines: HashSet<PathBuf>,
    versions: HashSet<PathBuf>,
    workspaces: OldNew<BufWorkspaces>,
}

impl SavedCopies {
    /// Knows no history, until [`Self::find_histories`] has looked for some.
    pub fn new(context: &LoadContext<'_>, roots: &OldNew<TreePath>) -> Self {
        let top = roots.new.location();
        let baselines = context.inputs.saved_releases.iter();
        Self {
            baselines: baselines
                .filter_map(|path| path_below(&top, path))
                .collect(),
            versions: HashSet::default(),
            workspaces: roots.clone().map(BufWorkspaces::below),
        }
    }

    /// Adds the histories at `top` that contain one of the `files`. Finding all of them would mean looking into each `v1/` of a
    /// large repository.
    pub fn find_histories<'f>(
        &mut self,
        context: &LoadContext<'_>,
        top: &TreePath,
        files: impl Iterator<Item = &'f Path>,
    ) -> Result<()> {
        let found = Series::around(context, top, files, |_| Some(Intent::Discovered));
        let (histories, errors): (Vec<_>, Vec<_>) = found.into_iter().partition_result();
        unless_unfetched(top, errors.into_iter().try_for_each(Err))?;
        self.add_histories(&histories);
        Ok(())
    }

    pub fn add_histories<'h>(
        &mut self,
        histories: impl IntoIterator<Item = &'h (PathBuf, Series)>,
    ) {
        for (directory, history) in histories {
            self.versions.extend(history.paths_from(directory));
        }
    }

    /// Returns why `copy` is a saved copy of `source`, given that the two declare the same type.
    ///
    /// A source is in no place for copies that the copy is not in too, so `proto/history/a.proto` is live beside
    /// `released/history/a.proto` and `history/v1/history/a.proto`.
    pub fn why_saved(&self, copy: &Path, source: &Path) -> Option<SavedAs> {
        if let Some(directories) = further_copy_directories(copy, source) {
            if let Some(depth) = copy
                .ancestors()
                .position(|path| self.baselines.contains(path))
            {
                return Some(SavedAs::Baseline { depth });
            }
            if let Some(depth) = self.depth_in_version(copy) {
                return Some(SavedAs::Version { depth });
            }
            if let Some(&name) = directories.first() {
                return Some(SavedAs::Directory(name.to_owned()));
            }
        }
        let was_built = self.workspaces.old.around(source).is_some();
        (was_built && !self.is_built(copy)).then_some(SavedAs::Unbuilt)
    }

    /// Whether the path of a file suggests that it was saved, whatever its source may be.
    pub fn is_marked(&self, file: &Path) -> bool {
        self.depth_in_version(file).is_some() || is_in_copy_directory(file)
    }

    pub fn is_in_history(&self, file: &Path) -> bool {
        file.ancestors().any(|outer| self.versions.contains(outer))
    }

    /// Returns how far `file` is below a version of a history, or a baseline of the settings.
    pub fn depth_in_version(&self, file: &Path) -> Option<usize> {
        let is_version = |path| self.versions.contains(path) || self.baselines.contains(path);
        file.ancestors().position(is_version)
    }

    /// Returns the version of a history that `file` is in, or else `file` itself if it is in a baseline of the settings.
    pub fn version_around<'f>(&self, file: &'f Path) -> Option<&'f Path> {
        let version = file
            .ancestors()
            .find(|outer| self.versions.contains(*outer));
        version.or(self.depth_in_version(file).map(|_| file))
    }

    fn is_built(&self, file: &Path) -> bool {
        let OldNew { old, new } = &self.workspaces;
        old.around(file).or_else(|| new.around(file)).is_some()
    }
}

impl fmt::Display for SchemaRole {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Live => formatter.write_str("live, because nothing says otherwise"),
            Self::Version(Some(pattern)) => {
                write!(formatter, "a version, because `histories` has `{pattern}`")
            }
            Self::Version(None) => {
                formatter.write_str("a version, because it has numbered siblings")
            }
            Self::SavedCopy(saved, source) => {
                write!(
                    formatter,
                    "a saved copy of `{}`, because ",
                    with_slashes(source)
                )?;
                match saved {
                    SavedAs::Baseline { .. } => {
                        formatter.write_str("the settings name it in `against`")
                    }
                    SavedAs::Version { .. } => formatter.write_str("it is in a history"),
                    SavedAs::Directory(name) => write!(formatter, "it is in `{name}/`"),
                    SavedAs::Unbuilt => formatter.write_str("no buf module has it"),
                }
            }
            Self::Library => formatter.write_str("a library, because it is in a vendor directory"),
            Self::Test => formatter.write_str("a test, because it is in a test directory"),
            Self::Excluded => formatter.write_str("not checked, because of `exclude`"),
        }
    }
}

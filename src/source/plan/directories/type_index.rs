//! Looks up the files of a baseline that declare the types of a new file.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::layout::{DeclaredTypes, VersionName, is_lesson, possible_versions, words_of};
use crate::lang::{is_archived, is_schema};
use crate::model::Result;
use crate::parallel;
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::vfs::{Cache, TreePath, VersionOrder, cached};

/// The number of files per parallel scan task.
const FILES_PER_TASK: usize = 32;

/// An input, and the versions in its path.
pub(super) struct ScannedFile {
    /// Relative to the roots of the diff.
    pub(super) path: PathBuf,
    /// An error, as for a file that a partial clone lacks, only matters if the file may be a namesake.
    types: Result<DeclaredTypes>,
    /// Outermost first.
    pub(super) versions: Vec<PathVersion>,
    /// See [`stem_of`].
    pub(super) stem: String,
}

/// A name in a path that has a version.
pub(super) struct PathVersion {
    /// The number of names before it.
    pub(super) depth: usize,
    pub(super) name: VersionName,
    pub(super) order: VersionOrder,
    /// Whether it is a directory like `v1/` for the package `shop.v1`.
    pub(super) is_in_package: bool,
}

impl ScannedFile {
    pub(super) fn new(context: &LoadContext<'_>, root: &TreePath, path: PathBuf) -> Self {
        let types = DeclaredTypes::scan(context, &root.join(&path));
        let namespaces = types.iter().flat_map(DeclaredTypes::namespaces).dedup();
        let parts = namespaces.flat_map(|name| name.split('.')).collect_vec();
        let mut versions = Vec::new();
        for outer in path.ancestors() {
            if let Some(name) = VersionName::of_path(outer)
                && !is_lesson(outer, &name)
            {
                versions.push(PathVersion {
                    depth: outer.iter().count() - 1,
                    is_in_package: parts.iter().any(|part| outer.ends_with(part)),
                    order: name.order(),
                    name,
                });
            }
        }
        versions.reverse();
        Self {
            stem: stem_of(&path),
            path,
            types,
            versions,
        }
    }

    pub(super) fn types(&self) -> Result<&DeclaredTypes> {
        self.types.as_ref().map_err(Clone::clone)
    }
}

/// Joins the [words](words_of) of a file's name, so that `OrderPlaced` equals `order_placed`. `order/v2.avsc` is named
/// after its directory.
fn stem_of(file: &Path) -> String {
    let mut stems = file.ancestors().map(|path| words_of(path).concat());
    stems.find(|stem| !stem.is_empty()).unwrap_or_default()
}

/// What is known about the directories below the root of a baseline. This is a [fact](TreePath::fact) about that root, so
/// that hundreds of subjects share one scan.
#[derive(Default)]
pub(super) struct TypeIndex {
    has_versions: Cache<PathBuf, bool>,
    by_directory: Cache<PathBuf, Arc<DirectoryIndex>>,
}

#[derive(Default)]
struct DirectoryIndex {
    /// By the simple names of their types, or by their stem if those are unknown.
    sources: HashMap<String, Vec<Arc<ScannedFile>>>,
    /// The other inputs, by their stem. Most `.json` files are no schemas, so they are not worth a scan.
    others: HashMap<String, Vec<PathBuf>>,
}

impl TypeIndex {
    /// Returns the files below `root` that may be earlier versions of `new`: the sources with one of its simple names, and
    /// the other inputs with its stem and extension.
    pub(super) fn candidates(
        &self,
        context: &LoadContext<'_>,
        root: &TreePath,
        new: &ScannedFile,
    ) -> Result<Vec<Arc<ScannedFile>>> {
        let Some(directory) = self.search_directory(root, new)? else {
            return Ok(Vec::new());
        };
        let scan = || DirectoryIndex::new(context, root, directory).map(Arc::new);
        let index = cached(&self.by_directory, directory, scan)?;

        let names = new.types()?.simple_names().chain([&*new.stem]);
        let sources = names.filter_map(|name| index.sources.get(name)).flatten();
        let mut files = sources
            .unique_by(|file| Arc::as_ptr(file))
            .cloned()
            .collect_vec();
        for path in index.others.get(&new.stem).into_iter().flatten() {
            if path.extension() == new.path.extension() {
                files.push(Arc::new(ScannedFile::new(context, root, path.clone())));
            }
        }
        Ok(files)
    }

    /// Most new files have no version but that of their package. Their earlier version is then at most as far away as
    /// the outermost numbered entry or archive on their way, which saves a scan of the whole repository.
    fn search_directory<'f>(
        &self,
        root: &TreePath,
        new: &'f ScannedFile,
    ) -> Result<Option<&'f Path>> {
        if new.versions.iter().any(|version| !version.is_in_package) {
            return Ok(Some(Path::new("")));
        }
        let outermost_first = new.path.ancestors().skip(1).collect_vec().into_iter().rev();
        for (depth, directory) in outermost_first.enumerate() {
            let place = root.join(directory);
            if !place.is_dir()? {
                break;
            }
            if new.versions.iter().any(|version| version.depth == depth)
                || cached(&self.has_versions, directory, || has_versions(&place))?
            {
                return Ok(Some(directory));
            }
        }
        Ok(None)
    }
}

fn has_versions(directory: &TreePath) -> Result<bool> {
    Ok(directory.tree.list(&directory.path)?.iter().any(|child| {
        let name = Path::new(&child.name);
        (child.is_dir || is_input_name(name))
            && (is_archived(name) || VersionName::of_path(name).is_some())
    }))
}

impl DirectoryIndex {
    fn new(context: &LoadContext<'_>, root: &TreePath, directory: &Path) -> Result<Self> {
        let listed = possible_versions(&root.join(directory))?.into_iter();
        let (sources, others): (Vec<_>, Vec<_>) = listed
            .map(|name| directory.join(name))
            .partition(|path| is_schema(path));
        let root = root.for_reading(sources.len())?;
        let sources = parallel::map(sources, FILES_PER_TASK, |path| {
            Arc::new(ScannedFile::new(context, &root, path))
        });

        let mut index = Self::default();
        for file in &sources {
            let names = match &file.types {
                Ok(types) => types.simple_names().collect(),
                Err(_) => vec![&*file.stem],
            };
            for name in names {
                let files = index.sources.entry(name.to_owned()).or_default();
                files.push(Arc::clone(file));
            }
        }
        for path in others {
            index.others.entry(stem_of(&path)).or_default().push(path);
        }
        Ok(index)
    }
}

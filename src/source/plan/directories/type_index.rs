//! Looks up the files of a baseline that declare the types of a new file.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashMap;
use itertools::{Itertools, iproduct};

use super::layout::{
    DeclaredTypes, TypeName, VersionName, is_lesson, is_named_like_version, possible_versions,
    schemas_below, words_of,
};
use crate::lang::avro::is_json_avro;
use crate::lang::{is_archived, is_schema};
use crate::model::Result;
use crate::parallel;
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::vfs::{Cache, TreePath, VersionOrder, cached, memoized};

/// The number of files per parallel scan task.
const FILES_PER_TASK: usize = 32;

/// An input, and the versions in its path.
pub(super) struct VersionedFile {
    /// Relative to the roots of the diff.
    pub(super) path: PathBuf,
    /// An error, as for a file that a partial clone lacks, only matters if the file may be a namesake.
    pub(super) types: Result<DeclaredTypes>,
    /// Outermost first.
    pub(super) versions: Vec<PathVersion>,
    /// See [`title_of`].
    pub(super) title: String,
    /// The title without a description: `order` for `order_v2_add_note.avsc`.
    short_title: Option<String>,
}

/// A name in a path that has a version.
pub(super) struct PathVersion {
    /// The number of names before it.
    pub(super) depth: usize,
    pub(super) name: VersionName,
    pub(super) order: VersionOrder,
    /// Whether it is a directory that usually has its number for another reason: `s3/`, or `v1/` for `shop.v1`.
    pub(super) is_doubtful: bool,
}

impl VersionedFile {
    pub(super) fn new(context: &LoadContext<'_>, root: &TreePath, path: PathBuf) -> Self {
        let types = DeclaredTypes::scan(context, &root.join(&path));
        let packages = types.iter().flat_map(DeclaredTypes::namespaces).dedup();
        let parts = packages.flat_map(|name| name.split('.')).collect_vec();
        let mut versions = Vec::new();
        for (depth, label) in path.iter().enumerate() {
            let Some(name) = VersionName::of_path(label.as_ref()) else {
                continue;
            };
            let outer: PathBuf = path.iter().take(depth + 1).collect();
            if !is_lesson(&outer, &name) {
                let is_package = parts.iter().any(|part| label == *part);
                versions.push(PathVersion {
                    depth,
                    is_doubtful: is_package || (name.is_ordinal && outer != path),
                    order: name.order(),
                    name,
                });
            }
        }
        let name = VersionName::of_path(&path).filter(|name| !name.prefix.is_empty());
        Self {
            short_title: name.map(|name| name.family().concat()),
            title: title_of(&path),
            path,
            types,
            versions,
        }
    }

    /// Returns the titles that an earlier version of this file can have.
    pub(super) fn titles(&self) -> impl Iterator<Item = &str> {
        let short = self
            .short_title
            .as_deref()
            .filter(|short| *short != self.title);
        [&*self.title].into_iter().chain(short)
    }
}

/// Joins the [words](words_of) of a file's name, so that `OrderPlaced` equals `order_placed`. `order/v2.avsc` is named
/// after its directory.
fn title_of(file: &Path) -> String {
    let mut titles = file.ancestors().map(|path| words_of(path).concat());
    titles.find(|title| !title.is_empty()).unwrap_or_default()
}

/// The files below the `root` of a baseline, which are scanned on demand.
pub(super) struct TypeIndex<'a> {
    context: &'a LoadContext<'a>,
    root: &'a TreePath,
    shared: Arc<SharedScans>,
    /// The inputs that are no sources. Their types depend on the exclusions of the subject.
    others: Cache<PathBuf, Arc<VersionedFile>>,
}

/// For each title, the fewest versions that an input with it has in its path.
type FewestVersions = HashMap<String, usize>;

/// This is a [fact](TreePath::fact) about the root, so that hundreds of subjects share one scan.
#[derive(Default)]
struct SharedScans {
    has_versions: Cache<PathBuf, bool>,
    has_versions_below: Cache<PathBuf, bool>,
    fewest_versions: Cache<(), Arc<FewestVersions>>,
    by_directory: Cache<PathBuf, Arc<DirectoryIndex>>,
}

type Files = Vec<Arc<VersionedFile>>;

#[derive(Default)]
struct DirectoryIndex {
    by_type: HashMap<TypeName, Files>,
    /// By title and simple name, for a type that changes its package. An unreadable file has an empty name. The title
    /// alone would not do, because a thousand files can be `topic1/v1.proto` to `topic1000/v1.proto`.
    by_simple_name: HashMap<(String, String), Files>,
    /// The inputs that are no sources, by their title. Most `.json` files are no schemas, so they are not worth a scan.
    others: HashMap<String, Vec<PathBuf>>,
}

impl<'a> TypeIndex<'a> {
    pub(super) fn new(context: &'a LoadContext<'a>, root: &'a TreePath) -> Self {
        Self {
            context,
            root,
            shared: root.fact(SharedScans::default),
            others: Cache::default(),
        }
    }

    /// Returns the files that may be earlier versions of `new`: the sources with one of its `types`, also in another
    /// package, and the other inputs with its title.
    pub(super) fn candidates(
        &self,
        new: &VersionedFile,
        types: &DeclaredTypes,
    ) -> Result<Vec<Arc<VersionedFile>>> {
        let Some(directory) = self.search_directory(new)? else {
            return Ok(Vec::new());
        };
        let scan = || self.scan(directory).map(Arc::new);
        let index = cached(&self.shared.by_directory, directory, scan)?;

        let by_type = types
            .names
            .iter()
            .filter_map(|name| index.by_type.get(name));
        let keys = iproduct!(new.titles(), types.simple_names().chain([""]).collect_vec());
        let keys = keys.map(|(title, name)| (title.to_owned(), name.to_owned()));
        let by_simple_name = keys.filter_map(|key| index.by_simple_name.get(&key));
        let sources = by_type.chain(by_simple_name).flatten();
        let distinct = sources.unique_by(|file| Arc::as_ptr(file));
        let mut files = distinct.cloned().collect_vec();
        for path in new
            .titles()
            .filter_map(|title| index.others.get(title))
            .flatten()
        {
            // A set also has the imports of a source file, which would all seem removed.
            if path.extension() == new.path.extension()
                || is_json_avro(&self.root.join(path), self.context.inputs.max_size)
            {
                let scan = || Arc::new(VersionedFile::new(self.context, self.root, path.clone()));
                files.push(memoized(&self.others, path.clone(), scan));
            }
        }
        Ok(files)
    }

    /// Whether an input with the title of `new` has fewer versions in its path. Names are enough to tell, which saves a
    /// scan for most versions of a history.
    pub(super) fn has_fewer_versions(&self, new: &VersionedFile) -> Result<bool> {
        let count = |file: &Path| {
            file.ancestors()
                .filter(|path| is_named_like_version(path))
                .count()
        };
        let fewest = cached(&self.shared.fewest_versions, &(), || {
            let files = possible_versions(self.root)?;
            let paths = files.iter().map(Path::new);
            let counts = paths.map(|file| (title_of(file), count(file)));
            let by_title = counts.into_grouping_map().min();
            Ok(Arc::new(by_title.into_iter().collect()))
        })?;
        let mut counts = new.titles().filter_map(|title| fewest.get(title));
        Ok(counts.any(|&old| old < count(&new.path)))
    }

    /// Most new files have no version, or only a doubtful one. Their earlier version is then at most as far away as the
    /// outermost numbered entry or archive on their way, or below their own directory. That saves a scan of the whole
    /// repository.
    fn search_directory<'f>(&self, new: &'f VersionedFile) -> Result<Option<&'f Path>> {
        if new.versions.iter().any(|version| !version.is_doubtful) {
            return Ok(Some(Path::new("")));
        }
        let outermost_first = new.path.ancestors().skip(1).collect_vec().into_iter().rev();
        for (depth, directory) in outermost_first.enumerate() {
            let place = self.root.join(directory);
            if !place.is_dir()? {
                return Ok(None);
            }
            if new.versions.iter().any(|version| version.depth == depth)
                || cached(&self.shared.has_versions, directory, || {
                    has_versions(&place)
                })?
            {
                return Ok(Some(directory));
            }
        }
        let parent = new.path.parent().unwrap_or(&new.path);
        let search = || has_versions_below(&self.root.join(parent));
        Ok(cached(&self.shared.has_versions_below, parent, search)?.then_some(parent))
    }

    fn scan(&self, directory: &Path) -> Result<DirectoryIndex> {
        let listed = possible_versions(&self.root.join(directory))?.into_iter();
        let (sources, others): (Vec<_>, Vec<_>) = listed
            .map(|name| directory.join(name))
            .partition(|path| is_schema(path));
        let root = self.root.for_reading(sources.len())?;
        let sources = parallel::map(sources, FILES_PER_TASK, |path| {
            Arc::new(VersionedFile::new(self.context, &root, path))
        });

        let mut index = DirectoryIndex::default();
        for file in sources {
            for name in file.types.iter().flat_map(|types| &*types.names) {
                let files = index.by_type.entry(name.clone()).or_default();
                files.push(Arc::clone(&file));
            }
            let names = match &file.types {
                Ok(types) => types.simple_names().collect(),
                Err(_) => vec![""],
            };
            for name in names {
                let key = (file.title.clone(), name.to_owned());
                let files = index.by_simple_name.entry(key).or_default();
                files.push(Arc::clone(&file));
            }
        }
        for path in others {
            index.others.entry(title_of(&path)).or_default().push(path);
        }
        Ok(index)
    }
}

fn has_versions(directory: &TreePath) -> Result<bool> {
    Ok(directory.tree.list(&directory.path)?.iter().any(|child| {
        let name = Path::new(&child.name);
        (child.is_dir || is_input_name(name)) && (is_archived(name) || is_named_like_version(name))
    }))
}

fn has_versions_below(directory: &TreePath) -> Result<bool> {
    let files = schemas_below(directory)?;
    let mut paths = files
        .iter()
        .flat_map(|file| Path::new(&file.name).ancestors());
    Ok(paths.any(is_named_like_version))
}

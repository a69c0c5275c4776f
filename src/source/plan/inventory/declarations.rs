//! Looks up the files of one commit or directory that declare a type.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::layout::{
    DeclaredTypes, TypeName, is_named_like_version, possible_versions, schemas_below, unversioned,
    unversioned_with_suffixes,
};
use crate::lang::is_schema;
use crate::model::{Result, file_name};
use crate::parallel;
use crate::source::context::LoadContext;
use crate::vfs::{Cache, TreePath, cached};

/// The number of files per parallel scan task.
const FILES_PER_TASK: usize = 32;

/// The files below a `root`, which are listed and scanned on first use. All paths are relative to it.
pub struct DeclarationIndex<'a> {
    context: &'a LoadContext<'a>,
    root: &'a TreePath,
    indexes: Arc<Indexes>,
}

type FilesBy<K> = HashMap<K, Vec<PathBuf>>;

/// This is a [fact](TreePath::fact) about the root, so that hundreds of subjects share one scan.
#[derive(Default)]
struct Indexes {
    by_type: Cache<(), Arc<FilesBy<TypeName>>>,
    by_title: Cache<(), Arc<FilesBy<String>>>,
}

impl<'a> DeclarationIndex<'a> {
    pub fn below(context: &'a LoadContext<'a>, root: &'a TreePath) -> Self {
        Self {
            context,
            root,
            indexes: root.fact(Indexes::default),
        }
    }

    /// Returns the sources that declare one of the `types`. A file that cannot be read, as outside a sparse checkout,
    /// declares none.
    pub fn sources_of(&self, types: &DeclaredTypes) -> Result<Vec<PathBuf>> {
        let by_type = cached(&self.indexes.by_type, &(), || self.scan().map(Arc::new))?;
        let files = types.names.iter().filter_map(|name| by_type.get(name));
        Ok(files.flatten().unique().cloned().collect())
    }

    /// Returns the inputs with the [title](title_of) of `file` that its types cannot find: those that are no sources, and those
    /// with fewer versions in their path, which can have another package. This reads none of them.
    pub fn titled_like(&self, file: &Path) -> Result<Vec<PathBuf>> {
        // `None` sorts before every count.
        let rank = |file: &Path| is_schema(file).then(|| count_versions(file));
        let by_title = cached(&self.indexes.by_title, &(), || {
            let mut files = possible_versions(self.root)?
                .into_iter()
                .map(PathBuf::from)
                .collect_vec();
            files.sort_by_cached_key(|file| rank(file));
            let titled = files.into_iter().map(|file| (title_of(&file), file));
            Ok(Arc::new(titled.into_group_map().into_iter().collect()))
        })?;
        let long_title = file_name(&unversioned_with_suffixes(file)).to_owned();
        let titles = [title_of(file), long_title].into_iter().dedup();
        let count = Some(count_versions(file));
        let files = titles.filter_map(|title| by_title.get(&title));
        let earlier = files.flat_map(|files| files.iter().take_while(|old| rank(old) < count));
        Ok(earlier.cloned().collect())
    }

    fn scan(&self) -> Result<FilesBy<TypeName>> {
        let files = schemas_below(self.root)?;
        let root = self.root.for_reading(files.len())?;
        let scanned = parallel::map(files, FILES_PER_TASK, |file| {
            let types = DeclaredTypes::scan(self.context, &root.join(&file.name));
            (PathBuf::from(file.name), types.unwrap_or_default())
        });

        let mut by_type: HashMap<_, Vec<_>> = HashMap::default();
        for (path, types) in scanned {
            for name in &*types.names {
                by_type.entry(name.clone()).or_default().push(path.clone());
            }
        }
        Ok(by_type)
    }
}

/// Returns the words of a file's name without its version, or else those of its directory: `order` for `Order_v2.avsc` and
/// for `order/v2.avsc`.
pub fn title_of(file: &Path) -> String {
    file_name(&unversioned(file)).to_owned()
}

fn count_versions(file: &Path) -> usize {
    let names = file.iter().map(Path::new);
    names.filter(|name| is_named_like_version(name)).count()
}

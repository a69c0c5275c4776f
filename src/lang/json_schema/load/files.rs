//! Finds the files that references name, by path or by `$id`, in the version that is being read.

use std::cmp::Reverse;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashMap;
use memchr::memmem;

use super::recognize::{Recognition, has_only_schemas, recognize};
use crate::lang::json_schema::read::{Files, SchemaFile};
use crate::lang::loader::{Loader, VersionRoot, highest_importable_directory};
use crate::model::{ErrorKind, InputError, Origin, Result, with_lf};
use crate::vfs::{
    FileTree, TreePath, conceal, is_file_of_type, is_in_git_directory, walk_files, without_dots,
};

/// The `$id`s in a directory.
#[derive(Default)]
struct Addresses {
    files: HashMap<String, Vec<TreePath>>,
    /// The error of a file that is too large to read, and so may have any address.
    unread: Option<InputError>,
}

/// Whether a file is named like JSON or YAML.
pub fn is_json_or_yaml(path: &Path) -> bool {
    [".json", ".yaml", ".yml"]
        .iter()
        .any(|suffix| is_file_of_type(path, suffix))
}

/// The files of one version. All of its schemas share them.
pub(super) struct VersionFiles {
    loader: Loader,
    /// The directories that references cannot leave, with absolute paths: the `-I` directories, then the version's own.
    bounds: Vec<TreePath>,
    by_place: HashMap<TreePath, Arc<SchemaFile>>,
    places: HashMap<Origin, TreePath>,
    unparsed: HashMap<Origin, Arc<[u8]>>,
    /// The addresses in each of the `bounds`. They are only listed if a reference needs them.
    addresses: HashMap<usize, Addresses>,
}

impl VersionFiles {
    pub fn new(loader: &Loader, directory: &TreePath, root: Option<&VersionRoot>) -> Result<Self> {
        let tree = &directory.tree;
        let mut bounds = Vec::new();
        for path in &loader.options.import_paths {
            bounds.extend(
                tree.import_directory(path)?
                    .map(|found| absolute(&found.tree, &found.path)),
            );
        }
        bounds.extend(root.map(|root| tree.at(&root.path)));
        let top =
            highest_importable_directory(tree, &tree.absolute(&directory.path), &loader.options);
        bounds.push(tree.at(top));
        Ok(Self {
            loader: loader.clone(),
            bounds,
            by_place: HashMap::default(),
            places: HashMap::default(),
            unparsed: HashMap::default(),
            addresses: HashMap::default(),
        })
    }

    /// Reads the file at an absolute `place`, unless it has been read.
    pub fn open(&mut self, place: &TreePath) -> Result<Arc<SchemaFile>> {
        if let Some(known) = self.by_place.get(place) {
            return Ok(Arc::clone(known));
        }
        let TreePath { tree, path } = place;
        let bytes = tree.read_import(
            &tree.relative(path),
            is_json_or_yaml,
            self.loader.options.max_size,
        )?;
        self.parse(place, &bytes)
    }

    /// Like [`Self::open`], for the `bytes` of that file.
    pub fn parse(&mut self, place: &TreePath, bytes: &[u8]) -> Result<Arc<SchemaFile>> {
        let TreePath { tree, path } = place;
        let origin = tree.editable_target(&tree.relative(path))?;
        let parsed = SchemaFile::parse(origin.clone(), bytes);
        let may_be_quoted = match &parsed {
            Ok(file) => has_only_schemas(file),
            Err(_) => recognize(&origin, bytes, Recognition::Keywords) > Recognition::No,
        };
        if !may_be_quoted && tree.is_confidential(path, |_| false)? {
            return Err(conceal(&origin));
        }

        if parsed.is_err() {
            self.unparsed.insert(origin, with_lf(bytes).into());
        }
        let file = parsed?;
        self.insert(place, &file);
        Ok(file)
    }

    /// Records a file that has been parsed, and recognized as a schema.
    pub fn insert(&mut self, place: &TreePath, file: &Arc<SchemaFile>) {
        self.by_place.insert(place.clone(), Arc::clone(file));
        self.places.insert(file.origin.clone(), place.clone());
    }

    pub fn place_of(&self, file: &SchemaFile) -> Option<&TreePath> {
        self.places.get(&file.origin)
    }

    /// Returns the text of a file that was opened, and has a syntax error.
    pub fn unparsed_text(&self, file: &Origin) -> Option<Arc<[u8]>> {
        self.unparsed.get(file).cloned()
    }

    fn is_within_bounds(&self, TreePath { tree, path }: &TreePath) -> bool {
        let below = |bound: &TreePath| tree.path_below(&bound.path, path);
        let mut bounds = self.bounds.iter().filter(|bound| bound.tree == *tree);
        bounds.any(|bound| below(bound).is_some_and(|inside| !is_in_git_directory(&inside)))
    }

    /// Returns the file with this `$id` that shares the most directories with `from`.
    fn with_address(&mut self, from: Option<&TreePath>, address: &str) -> Result<Option<TreePath>> {
        let start = from.map(TreePath::location).unwrap_or_default();
        for (index, bound) in self.bounds.iter().enumerate() {
            if !self.addresses.contains_key(&index) {
                self.addresses
                    .insert(index, list_addresses(&self.loader, bound)?);
            }
            let matches = self.addresses[&index]
                .files
                .get(address)
                .into_iter()
                .flatten();
            let nearest = matches.min_by_key(|file| {
                let location = file.location();
                let shared = location
                    .iter()
                    .zip(&start)
                    .take_while(|(one, other)| one == other);
                (Reverse(shared.count()), location.iter().count())
            });
            if nearest.is_some() {
                return Ok(nearest.cloned());
            }
        }
        let mut listed = (0..self.bounds.len()).map(|index| &self.addresses[&index]);
        let unread = listed.find_map(|addresses| addresses.unread.clone());
        unread.map_or(Ok(None), Err)
    }
}

impl Files for VersionFiles {
    fn find(
        &mut self,
        from: &SchemaFile,
        path: Option<&str>,
        address: &str,
    ) -> Result<Option<Arc<SchemaFile>>> {
        let place = self.place_of(from).cloned();
        let mut leaves_bounds = false;
        if let (Some(TreePath { tree, path: file }), Some(path)) = (&place, path) {
            // The references of a symlink's target are relative to that target.
            let file = tree.real_path(file)?.unwrap_or_else(|| file.clone());
            let target =
                without_dots(&file.with_file_name("").join(path)).map(|target| tree.at(target));
            match target.filter(|target| self.is_within_bounds(target)) {
                Some(target) if tree.real_file(&target.path)?.is_some() => {
                    return self.open(&target).map(Some);
                }
                Some(_) => {}
                None => leaves_bounds = true,
            }
        }

        match self.with_address(place.as_ref(), address)? {
            Some(found) => self.open(&found).map(Some),
            None if leaves_bounds => {
                let message = format!(
                    "the reference to `{}` leaves the repository or project",
                    path.unwrap_or(address)
                );
                let help = "copy the file into it, or pass the file's directory with `-I`";
                Err(InputError::new(ErrorKind::InvalidSchema, &from.origin, message).help(help))
            }
            None => Ok(None),
        }
    }
}

pub(super) fn absolute(tree: &FileTree, path: &Path) -> TreePath {
    tree.at(tree.absolute(path))
}

/// Lists the files at or below `directory` that match `filter`, relative to it. In a repository, these are not ignored.
pub fn list_files(directory: &TreePath, filter: fn(&Path) -> bool) -> Result<Vec<PathBuf>> {
    if let Some(tracked) = directory.tree.track(&directory.path)? {
        let listing = tracked.all_files()?;
        let files = listing
            .below(&tracked.path)
            .map(Path::new)
            .collect::<Vec<_>>();
        if !files.is_empty() || !directory.is_dir()? {
            let files = files.into_iter().filter(|file| filter(file));
            return Ok(files
                .flat_map(|file| file.strip_prefix(&tracked.path))
                .map(Path::to_owned)
                .collect());
        }
    }
    let files = walk_files(&directory.tree, &directory.path, filter)?;
    Ok(files.into_iter().map(PathBuf::from).collect())
}

fn list_addresses(loader: &Loader, directory: &TreePath) -> Result<Addresses> {
    let names = list_files(directory, is_json_or_yaml)?;
    let readable = directory.for_reading(names.len())?;
    let mut addresses = Addresses::default();
    for name in names {
        let bytes = match readable.join(&name).read(loader.options.max_size) {
            Ok(bytes) => bytes,
            Err(error) if error.kind == ErrorKind::Git => return Err(error),
            Err(error) if error.kind == ErrorKind::TooLarge => {
                addresses.unread.get_or_insert(error);
                continue;
            }
            // Such as a symlink to nothing.
            Err(_) => continue,
        };
        let place = directory.tree.at(directory.path.join(name));
        if let Some(address) = address_of(&place.origin(), &bytes) {
            addresses.files.entry(address).or_default().push(place);
        }
    }
    Ok(addresses)
}

/// A file that cannot be parsed keeps the first `$id` in its text, so that a reference to it shows the syntax error.
fn address_of(origin: &Origin, bytes: &[u8]) -> Option<String> {
    let has = |word: &str| memmem::find(bytes, word.as_bytes()).is_some();
    let keyword = if has("$id") {
        "$id"
    } else if has("id") && has("$schema") {
        "id"
    } else {
        return None;
    };
    if let Ok(file) = SchemaFile::parse(origin.clone(), bytes) {
        return Some(file.address().to_owned());
    }

    let text = String::from_utf8_lossy(bytes);
    let words = text.split(|c: char| c.is_whitespace() || "\"'{},#".contains(c));
    let mut words = words.filter(|word| !matches!(*word, "" | ":"));
    words.find(|word| word.trim_end_matches(':') == keyword)?;
    words.next().map(str::to_owned)
}

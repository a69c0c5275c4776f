//! Scans two directories to find changed files and build their import graph.
//!
//! Imports are resolved with the same [`ImportResolver`] used for loading. An unchanged file is
//! scanned once, and is only read twice if no diff confirms that it is unchanged.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::compiler::{Extends, FileHeader, import_root};
use crate::lang::loader::{Loader, VersionRoot};
use crate::lang::protobuf::SourceText;
use crate::lang::protobuf::annotations::http::Gateway;
use crate::lang::protobuf::load::resolver::{ImportResolver, NamedFile};
use crate::lang::protobuf::load::tree::TreePlace;
use crate::lang::resolution::Resolution;
use crate::model::{Exclusions, OldNew, Origin, Result, is_test_or_third_party, with_lf};
use crate::parallel;
use crate::vfs::buf::BUF_FILES;
use crate::vfs::{DirectoryFile, MaxSize, TreeDiff, TreePath, is_lock};

/// The number of files to scan before resolving their imports and dropping their contents.
const BATCH_SIZE: usize = 512;

/// The number of files per parallel scan task.
const FILES_PER_TASK: usize = 32;

/// The source files in two directories, plus their transitive imports.
pub(super) struct ImportGraph {
    /// The location of the new directory.
    directory: TreePlace,
    pub(super) files: Vec<GraphFile>,
    pub(super) resolutions: OldNew<Vec<Resolution>>,
}

/// The old and new versions of a source file.
#[derive(Default)]
pub(super) struct GraphFile {
    /// The path relative to the directory, or `None` for a file imported from outside it.
    pub(super) name: Option<String>,
    pub(super) places: OldNew<Option<TreePlace>>,
    /// Whether the file was modified, added or deleted.
    pub(super) is_changed: bool,
    /// Whether any import now resolves to a different file.
    pub(super) imports_other_files: bool,
    /// Whether the file is unchanged but unreadable.
    pub(super) is_unscanned: bool,
    /// The size of the larger version, in bytes.
    pub(super) size: u64,
    pub(super) packages: OldNew<Option<String>>,
    /// The gateways that serve the HTTP routes of the new version.
    pub(super) gateways: Vec<Gateway>,
    /// The kind of messages that the file extends. If its versions differ, the kind with the
    /// greater impact is used.
    pub(super) extends: Extends,
    /// The union of both versions' imports.
    pub(super) imports: Vec<ImportedFile>,
}

/// A resolved import.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct ImportedFile {
    /// An index into [`ImportGraph::files`].
    pub(super) index: usize,
    pub(super) is_public: bool,
}

impl ImportGraph {
    /// Whether the latest version of a file in the directories matches `exclusions`.
    pub(super) fn is_excluded(&self, file: &GraphFile, exclusions: &Exclusions) -> bool {
        let package = file.packages.new.as_ref().or(file.packages.old.as_ref());
        let name = file.name.as_ref();

        name.is_some_and(|name| has_excluded_path(name, &self.directory, exclusions))
            || package.is_some_and(|package| exclusions.excludes_namespace(package))
    }

    /// Scans two directories. Returns `None` if either has no source files, or if a link with
    /// unknown contents or a `buf.lock` changed.
    ///
    /// Fails if the files cannot be listed or exceed the input size limit.
    pub(super) fn new(
        loader: &Loader,
        directories: &OldNew<TreePath>,
        roots: OldNew<Option<&VersionRoot>>,
        sources: OldNew<Vec<DirectoryFile>>,
        diff: Option<&TreeDiff>,
    ) -> Result<Option<Self>> {
        if sources.old.is_empty() || sources.new.is_empty() {
            return Ok(None);
        }
        let resolver = |TreePath { tree, path }: &TreePath, root| {
            ImportResolver::for_directory(loader, tree, path, root)
        };
        let mut resolvers = OldNew {
            old: resolver(&directories.old, roots.old)?,
            new: resolver(&directories.new, roots.new)?,
        };
        let new = locate_sources(&mut resolvers.new, &directories.new, &sources.new)?;
        drop(sources.new);
        let old = locate_sources(&mut resolvers.old, &directories.old, &sources.old)?;
        drop(sources.old);

        let mut builder = GraphBuilder {
            resolvers,
            files: Vec::new(),
            indices: OldNew::default(),
        };
        let directory = builder
            .resolvers
            .new
            .place_of_directory(&directories.new.path)?;
        let mut own_files = pair_by_name(OldNew { old, new });
        drop_repeated(&mut own_files, &directory, &loader.options.exclusions);
        builder.files.reserve(own_files.len());
        for (name, places) in own_files {
            builder.add_file(Some(name), places);
        }

        // Determining the impact of such a link requires the imports of every file.
        let git_changes = TreeDiff::of_repository(directories)?;
        if git_changes.iter().any(TreeDiff::changes_unknown_link) {
            return Ok(None);
        }
        let origin = directories.new.tree.origin(&directories.new.path);
        let changes = KnownChanges {
            in_git: git_changes.as_ref(),
            in_directories: diff,
        };
        let changes_buf = git_changes.as_ref().is_none_or(changes_buf_files);
        if changes_buf && builder.changes_dependencies() {
            return Ok(None);
        }
        builder.scan_all(changes, loader.options.max_size, &origin)?;
        if changes_buf {
            builder.find_moved_roots();
        }

        Ok(Some(Self {
            directory,
            files: builder.files,
            resolutions: builder.resolvers.map(|resolver| resolver.resolutions()),
        }))
    }
}

fn changes_buf_files(diff: &TreeDiff) -> bool {
    let is_buf_file =
        |file: &Path| is_lock(file) || BUF_FILES.iter().any(|name| file.ends_with(name));
    diff.files.all().any(|(file, _)| is_buf_file(file))
}

/// Locates a directory's files and registers them with `resolver`.
fn locate_sources(
    resolver: &mut ImportResolver<'_>,
    directory: &TreePath,
    sources: &[DirectoryFile],
) -> Result<Vec<NamedFile>> {
    let files = resolver.named_files(&directory.path, sources)?;
    resolver.prepare_to_read(&files)?;
    Ok(files)
}

/// The old and new locations of the directories' files, by name.
type OwnFiles = BTreeMap<String, OldNew<Option<TreePlace>>>;

fn pair_by_name(sources: OldNew<Vec<NamedFile>>) -> OwnFiles {
    let mut by_name = OwnFiles::new();
    for file in sources.old {
        by_name.entry(file.name).or_default().old = Some(file.place);
    }
    for file in sources.new {
        by_name.entry(file.name).or_default().new = Some(file.place);
    }
    by_name
}

/// Drops the symlinks whose old and new targets are already compared with each other as production files.
/// If many services link to one directory, it is then read only once.
fn drop_repeated(files: &mut OwnFiles, directory: &TreePlace, exclusions: &Exclusions) {
    let is_production = |name: &str| {
        !is_test_or_third_party(name, "") && !has_excluded_path(name, directory, exclusions)
    };
    let (symlinks, regular): (Vec<_>, Vec<_>) = files
        .iter()
        .partition(|(name, places)| is_symlink(name, places, directory));
    if symlinks.is_empty() {
        return;
    }

    let mut compared = HashSet::default();
    for (name, places) in regular {
        if is_production(name) {
            compared.insert(places);
        }
    }
    let mut repeated = Vec::new();
    for (name, places) in symlinks {
        let is_in_both = places.old.is_some() && places.new.is_some();
        if is_in_both && is_production(name) && !compared.insert(places) {
            repeated.push(name.clone());
        }
    }
    for name in repeated {
        files.remove(&name);
    }
}

/// Whether no version of the file `name` in `directory` is stored at that path.
fn is_symlink(name: &str, places: &OldNew<Option<TreePlace>>, directory: &TreePlace) -> bool {
    let mut targets = places.old.iter().chain(&places.new);
    targets.all(|target| target.path_from(directory) != Some(name))
}

fn has_excluded_path(name: &str, directory: &TreePlace, exclusions: &Exclusions) -> bool {
    exclusions.excludes_entry(name, || (*directory.join(name).path).into())
}

/// What is known about the changed files without reading them.
#[derive(Clone, Copy)]
struct KnownChanges<'a> {
    /// By path in the repository.
    in_git: Option<&'a TreeDiff>,
    /// By path in the directories.
    in_directories: Option<&'a TreeDiff>,
}

impl KnownChanges<'_> {
    /// Whether both versions of `file` are known to have the same text.
    fn rule_out(self, file: &GraphFile) -> bool {
        let Some(OldNew { old, new }) = file.places.as_ref().map(Option::as_ref).both() else {
            return false;
        };
        let omits = |diff: Option<&TreeDiff>, path: &str| {
            diff.is_some_and(|diff| !diff.files.contains(path.as_ref()))
        };

        (old == new && new.is_in_input_tree() && omits(self.in_git, &new.path))
            || file
                .name
                .as_ref()
                .is_some_and(|name| omits(self.in_directories, name))
    }
}

struct GraphBuilder<'a> {
    resolvers: OldNew<ImportResolver<'a>>,
    files: Vec<GraphFile>,
    /// Maps each version's file locations to indices in `files`.
    indices: OldNew<HashMap<TreePlace, usize>>,
}

impl GraphBuilder<'_> {
    /// Adds an unscanned file and returns its index.
    fn add_file(&mut self, name: Option<String>, places: OldNew<Option<TreePlace>>) -> usize {
        let index = self.files.len();
        if let Some(place) = &places.old {
            self.indices.old.entry(place.clone()).or_insert(index);
        }
        if let Some(place) = &places.new {
            self.indices.new.entry(place.clone()).or_insert(index);
        }
        self.files.push(GraphFile {
            name,
            places,
            ..GraphFile::default()
        });
        index
    }

    /// Scans all files and their transitive imports. Fails with an error at `origin` if their total
    /// size exceeds `max_size`.
    ///
    /// Any thread can *scan* a file, but only the calling thread can *record* the result, because
    /// recording resolves imports. The two steps are pipelined: one batch is scanned while the
    /// previous batch is recorded.
    fn scan_all(
        &mut self,
        changes: KnownChanges<'_>,
        max_size: MaxSize,
        origin: &Origin,
    ) -> Result<()> {
        let mut recorded_count = 0;
        // Scan results waiting to be recorded, starting at `recorded_count`.
        let mut unrecorded: Vec<FileScan> = Vec::new();
        let mut total_size = 0;

        // `self.files` grows during the loop as new imports are discovered.
        while recorded_count < self.files.len() {
            let scanned_count = recorded_count + unrecorded.len();
            let next_batch = self.files[scanned_count..].iter().take(BATCH_SIZE);
            let texts: Vec<_> = next_batch
                .map(|file| self.texts_of(file, changes))
                .collect();

            let is_worth_a_thread = texts.len() >= FILES_PER_TASK;
            let (new_scans, recorded) = parallel::join_if(
                is_worth_a_thread,
                || parallel::map(texts, FILES_PER_TASK, FileTexts::scan),
                || self.record_batch(recorded_count, &unrecorded),
            );
            recorded?;

            total_size += new_scans.iter().map(|scan| scan.size).sum::<u64>();
            max_size.check(total_size, origin)?;
            recorded_count = scanned_count;
            unrecorded = new_scans;
        }
        Ok(())
    }

    /// Records `scans` for consecutive files, starting at index `first`.
    fn record_batch(&mut self, first: usize, scans: &[FileScan]) -> Result<()> {
        for (offset, scan) in scans.iter().enumerate() {
            self.record(first + offset, scan)?;
        }
        Ok(())
    }

    /// Determines which versions of `file` need to be read.
    fn texts_of(&self, file: &GraphFile, changes: KnownChanges<'_>) -> FileTexts {
        if let Some(place) = &file.places.new
            && changes.rule_out(file)
        {
            return FileTexts::Same(self.resolvers.new.source_text(place).ok());
        }

        let sides = self.resolvers.as_ref().zip(file.places.as_ref());
        FileTexts::Separate(
            sides.map(|(resolver, place)| resolver.source_text(place.as_ref()?).ok()),
        )
    }

    /// Whether the workspaces of the directories pin other commits. If buf's cache lacks them, no import shows that.
    fn changes_dependencies(&self) -> bool {
        let pins = [Age::Old, Age::New].map(|age| {
            let places = self.files.iter().flat_map(|file| age.of(&file.places));
            let all = places.filter_map(|place| age.of(&self.resolvers).dependencies_of(place));
            let workspaces = all.dedup_by(Arc::ptr_eq);
            workspaces.map(|each| each.digest.clone()).collect_vec()
        });
        !pins.iter().all_equal()
    }

    /// Marks the files that stay where they are, but get another import path because the root of their module moves.
    fn find_moved_roots(&mut self) {
        for file in &mut self.files {
            if let Some(places) = file.places.as_ref().map(Option::as_ref).both()
                && places.old.path == places.new.path
            {
                let sides = self.resolvers.as_ref().zip(places);
                let names = sides.map(|(resolver, place)| resolver.name_in_module(place));
                file.is_changed |= names.both().is_some_and(|names| names.old != names.new);
            }
        }
    }

    /// Stores a file's scan result and resolves its imports.
    fn record(&mut self, index: usize, scan: &FileScan) -> Result<()> {
        let places = self.files[index].places.clone();
        let headers = scan.headers.as_ref().map(Option::as_deref);
        let old_imports = self.resolve_imports(Age::Old, places.old.as_ref(), headers.old)?;
        let new_imports = self.resolve_imports(Age::New, places.new.as_ref(), headers.new)?;

        let file = &mut self.files[index];
        file.size = scan.size;
        file.gateways.clone_from(&scan.gateways);
        file.is_changed = scan.is_changed;
        file.is_unscanned = !scan.is_changed && headers.new.is_none();
        file.packages = headers.map(|header| Some(header?.package.clone()));

        let extends =
            headers.map(|header| header.map_or(Extends::Nothing, |header| header.extends));
        file.extends = extends.old.max(extends.new);

        // A change can propagate through the imports of either version.
        file.imports_other_files = old_imports != new_imports;
        file.imports = new_imports;
        if file.imports_other_files {
            file.imports.extend(old_imports);
        }
        Ok(())
    }

    /// Resolves the imports of one version of a file, skipping missing and bundled files.
    fn resolve_imports(
        &mut self,
        age: Age,
        importer: Option<&TreePlace>,
        header: Option<&FileHeader>,
    ) -> Result<Vec<ImportedFile>> {
        let (Some(importer), Some(header)) = (importer, header) else {
            return Ok(Vec::new());
        };
        let root = import_root(&importer.path, &header.package);

        let mut files = Vec::with_capacity(header.imports.len());
        for import in &header.imports {
            let resolver = age.of(&self.resolvers);
            let Some(place) = resolver.find(&import.path, Some(importer), root)? else {
                continue;
            };

            let index = match age.of(&self.indices).get(&place) {
                Some(&index) => index,
                None => self.add_imported_file(&place)?,
            };
            let is_public = import.is_public;
            files.push(ImportedFile { index, is_public });
        }
        Ok(files)
    }

    /// Adds a file from outside the two directories. Its old and new versions are paired by
    /// location.
    fn add_imported_file(&mut self, place: &TreePlace) -> Result<usize> {
        let places = OldNew {
            old: self.resolvers.old.existing_file(place)?,
            new: self.resolvers.new.existing_file(place)?,
        };
        Ok(self.add_file(None, places))
    }
}

#[derive(Clone, Copy)]
pub(super) enum Age {
    Old,
    New,
}

impl Age {
    pub(super) fn of<T>(self, values: &OldNew<T>) -> &T {
        match self {
            Self::Old => &values.old,
            Self::New => &values.new,
        }
    }
}

/// The contents of a file's versions. `None` means missing or unreadable.
enum FileTexts {
    /// Both versions are known to be identical.
    Same(Option<SourceText>),
    /// Both versions must be read and compared.
    Separate(OldNew<Option<SourceText>>),
}

struct FileScan {
    /// The header of each version, or `None` if the file is missing or unreadable in that version.
    headers: OldNew<Option<Arc<FileHeader>>>,
    gateways: Vec<Gateway>,
    is_changed: bool,
    /// The size of the larger version, in bytes.
    size: u64,
}

impl FileTexts {
    fn scan(self) -> FileScan {
        match &self {
            Self::Same(text) => {
                let bytes = text.as_ref().and_then(|text| text.read().ok());
                FileScan::unchanged(bytes.as_deref())
            }
            Self::Separate(texts) => {
                let bytes = texts
                    .as_ref()
                    .map(|text| text.as_ref()?.read().ok().map(with_lf));
                match bytes.as_ref().map(Option::as_deref) {
                    OldNew { old, new } if old.is_some() && old == new => FileScan::unchanged(new),
                    // Read errors are reported later, when the file is loaded.
                    different => FileScan::changed(different),
                }
            }
        }
    }
}

impl FileScan {
    fn unchanged(text: Option<&[u8]>) -> Self {
        let header = text.map(|text| Arc::new(FileHeader::scan(text)));
        Self {
            gateways: gateways_in(text, header.as_deref()),
            headers: OldNew {
                old: header.clone(),
                new: header,
            },
            is_changed: false,
            size: text.unwrap_or_default().len() as u64,
        }
    }

    fn changed(texts: OldNew<Option<&[u8]>>) -> Self {
        let sizes = texts.map(|text| text.unwrap_or_default().len() as u64);
        let headers = texts.map(|text| Some(Arc::new(FileHeader::scan(text?))));
        Self {
            gateways: gateways_in(texts.new, headers.new.as_deref()),
            headers,
            is_changed: true,
            size: sizes.old.max(sizes.new),
        }
    }
}

fn gateways_in(text: Option<&[u8]>, header: Option<&FileHeader>) -> Vec<Gateway> {
    let file = text.zip(header);
    file.map_or_else(Vec::new, |(text, header)| {
        Gateway::in_text(text, &header.package)
    })
}

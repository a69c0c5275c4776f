//! Sorts files topologically by imports, and computes which files are visible to each.

use foldhash::{HashMap, HashMapExt};

use super::declarations::Declarations;
use crate::compiler::descriptor::numbers;
use crate::compiler::schema::{FileId, Import, ImportKind, LinkError};
use crate::model::to_u32;
use crate::wording::INCLUDE_IMPORTS;

/// The maximum number of `import public` edges to follow across all files. Without a limit, long
/// chains would take quadratic time and memory.
const MAX_PUBLIC_IMPORTS: usize = 5_000_000;

/// Sorts files so that each comes after its imports.
///
/// If `root` is given, returns only that file and its transitive imports. If several files share a
/// name, the last one wins. Missing and cyclic imports are recorded as errors on the importing
/// file.
pub(super) fn sort_by_imports(
    mut files: Vec<Declarations>,
    root: Option<&str>,
) -> Vec<Declarations> {
    let mut sorter = ImportSorter::new(&files);
    match root {
        Some(root) => sorter.visit_root(root),
        None => sorter.visit_all(),
    }

    let ImportSorter { order, errors, .. } = sorter;
    for (file, error) in errors {
        files[file].errors.push(error);
    }

    let mut unsorted: Vec<Option<Declarations>> = files.into_iter().map(Some).collect();
    order
        .into_iter()
        .filter_map(|index| unsorted[index].take())
        .collect()
}

/// A depth-first search over imports. Files are identified by their index in `files`.
struct ImportSorter<'f> {
    files: &'f [Declarations],
    by_name: HashMap<&'f str, usize>,
    follows_option_imports: bool,
    states: Vec<SortState>,
    /// The current import chain. The stack is explicit because chains can be too deep for
    /// recursion.
    stack: Vec<ImportCursor>,
    /// The finished files, in dependency order.
    order: Vec<usize>,
    /// The first error in each file.
    errors: HashMap<usize, LinkError>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum SortState {
    Unvisited,
    /// The file is on the stack. Reaching it again indicates a cycle.
    InProgress,
    Done,
}

/// A stack frame: a file and the index of its next import.
#[derive(Clone, Copy)]
struct ImportCursor {
    file: usize,
    import: usize,
}

impl<'f> ImportSorter<'f> {
    fn new(files: &'f [Declarations]) -> Self {
        Self {
            files,
            by_name: files.iter().map(Declarations::name).zip(0..).collect(),
            follows_option_imports: true,
            states: vec![SortState::Unvisited; files.len()],
            stack: Vec::new(),
            order: Vec::with_capacity(files.len()),
            errors: HashMap::new(),
        }
    }

    /// Visits the root file of a topic schema and its imports. Does nothing if the file does not
    /// exist.
    fn visit_root(&mut self, name: &str) {
        // Topic schemas do not include `import option` files.
        self.follows_option_imports = false;
        if let Some(&root) = self.by_name.get(name) {
            self.visit(root);
        }
    }

    /// Visits every file that is not shadowed by a later file with the same name.
    fn visit_all(&mut self) {
        for (index, file) in self.files.iter().enumerate() {
            let is_replaced = self.by_name[file.name()] != index;
            if !is_replaced && self.states[index] == SortState::Unvisited {
                self.visit(index);
            }
        }
    }

    /// Appends `start` to `order`, preceded by any unvisited imports.
    fn visit(&mut self, start: usize) {
        self.enter(start);
        while let Some(top) = self.stack.last_mut() {
            // Advance the cursor first, because `follow` can push a new frame.
            let cursor = *top;
            top.import += 1;

            if let Some(import) = self.import_at(cursor) {
                self.follow(import, cursor);
            } else {
                self.stack.pop();
                self.states[cursor.file] = SortState::Done;
                self.order.push(cursor.file);
            }
        }
    }

    fn enter(&mut self, file: usize) {
        self.states[file] = SortState::InProgress;
        self.stack.push(ImportCursor { file, import: 0 });
    }

    /// Returns the import at `cursor`, or `None` if there are no more to follow.
    fn import_at(&self, cursor: ImportCursor) -> Option<&'f Import> {
        let import = self.files[cursor.file].header.imports.get(cursor.import)?;
        // Option imports come last, so stop at the first one.
        if import.kind == ImportKind::Option && !self.follows_option_imports {
            return None;
        }
        Some(import)
    }

    /// Descends into the imported file if it is unvisited. Records an error on the importing file
    /// if the import is missing or cyclic.
    fn follow(&mut self, import: &Import, cursor: ImportCursor) {
        // The loader has already flagged this import as missing, so link without it.
        if import.is_missing {
            return;
        }

        let problem = match self.by_name.get(&*import.path) {
            None => ImportProblem::NoSuchFile,
            Some(&imported) => match self.states[imported] {
                SortState::Unvisited => return self.enter(imported),
                SortState::Done => return,
                SortState::InProgress if imported == cursor.file => ImportProblem::ImportsItself,
                SortState::InProgress => ImportProblem::ClosesCycle,
            },
        };

        // An `import option` provides no types, so the file can be linked without it.
        if import.kind != ImportKind::Option {
            let error = self.import_error(import, cursor, problem);
            self.errors.entry(cursor.file).or_insert(error);
        }
    }

    /// Creates an error that points at the `import` statement.
    fn import_error(
        &self,
        import: &Import,
        cursor: ImportCursor,
        problem: ImportProblem,
    ) -> LinkError {
        let file = self.files[cursor.file].name();
        let path = [numbers::file::DEPENDENCY, to_u32(cursor.import)];
        let name = &import.path;

        match problem {
            ImportProblem::ImportsItself => LinkError::new(file, &path, "imports itself"),
            ImportProblem::ClosesCycle => {
                let message = format!("imports `{name}`, which imports it in turn");
                LinkError::new(file, &path, message)
            }
            ImportProblem::NoSuchFile => {
                LinkError::new(file, &path, format!("import `{name}` is missing"))
                    .help(INCLUDE_IMPORTS)
            }
        }
    }
}

#[derive(Clone, Copy)]
enum ImportProblem {
    NoSuchFile,
    ImportsItself,
    ClosesCycle,
}

/// The dependencies between topologically sorted files.
pub(super) struct FileDependencies {
    /// Each file's direct imports, excluding `import option`.
    pub(super) imports: Vec<Vec<FileId>>,
    /// The files visible to each file, sorted by ID: its direct imports and their transitive public
    /// imports.
    pub(super) visible: Vec<Vec<FileId>>,
    /// The files whose `visible` list was truncated by [`MAX_PUBLIC_IMPORTS`].
    cut_off: Vec<FileId>,
}

impl FileDependencies {
    /// Builds the graph. `files` must already be sorted by [`sort_by_imports`].
    pub(super) fn build(files: &[Declarations]) -> Self {
        let ids_by_name: HashMap<&str, FileId> = (0..)
            .zip(files)
            .map(|(id, file)| (file.name(), FileId(id)))
            .collect();

        let mut imports = Vec::with_capacity(files.len());
        let mut visible = Vec::with_capacity(files.len());
        let mut search = VisibilitySearch::new(files.len());
        for (id, file) in (0..).map(FileId).zip(files) {
            let direct = DirectImports::find(file, id, &ids_by_name);
            visible.push(search.visible_files(id, &direct.all));
            search.public_imports.push(direct.public);
            imports.push(direct.all);
        }

        Self {
            imports,
            visible,
            cut_off: search.cut_off,
        }
    }

    /// Adds an error to each file that hit the `import public` limit.
    pub(super) fn report_long_chains(&self, files: &mut [Declarations]) {
        for id in &self.cut_off {
            let file = &mut files[id.index()];
            let first_import = [numbers::file::DEPENDENCY, 0];
            let message = "`import public` chains are too long";
            let error = LinkError::new(file.name(), &first_import, message);
            file.errors.push(error.help("import the files directly"));
        }
    }
}

/// A file's resolved direct imports.
#[derive(Default)]
struct DirectImports {
    all: Vec<FileId>,
    public: Vec<FileId>,
}

impl DirectImports {
    /// Resolves the imports of `file`, skipping any that cannot provide types.
    fn find(file: &Declarations, id: FileId, ids_by_name: &HashMap<&str, FileId>) -> Self {
        let mut found = Self::default();
        for import in &file.header.imports {
            if import.is_missing || import.kind == ImportKind::Option {
                continue;
            }
            let Some(&imported) = ids_by_name.get(&*import.path) else {
                continue;
            };
            // Files are sorted after their imports, so an import that is not sorted earlier must be
            // part of a cycle.
            if imported >= id {
                continue;
            }

            found.all.push(imported);
            if import.kind == ImportKind::Public {
                found.public.push(imported);
            }
        }
        found
    }
}

/// Follows `import public` chains, one file at a time.
struct VisibilitySearch {
    /// The public imports of each file processed so far. Files are processed in dependency order.
    public_imports: Vec<Vec<FileId>>,
    /// For each file, the last file whose search reached it. Acts as a visited set that does not
    /// need clearing between searches.
    last_seen_by: Vec<Option<FileId>>,
    /// The number of public imports followed so far.
    steps: usize,
    /// The files whose search was cut short by [`MAX_PUBLIC_IMPORTS`].
    cut_off: Vec<FileId>,
}

impl VisibilitySearch {
    fn new(file_count: usize) -> Self {
        Self {
            public_imports: Vec::with_capacity(file_count),
            last_seen_by: vec![None; file_count],
            steps: 0,
            cut_off: Vec::new(),
        }
    }

    /// Returns `imports` plus their transitive public imports, sorted and deduplicated.
    ///
    /// Once [`MAX_PUBLIC_IMPORTS`] is exceeded, the result is incomplete and `file` is added to
    /// `cut_off`.
    fn visible_files(&mut self, file: FileId, imports: &[FileId]) -> Vec<FileId> {
        let mut visible = Vec::with_capacity(imports.len());
        let mut pending = imports.to_vec();
        while let Some(other) = pending.pop() {
            if self.last_seen_by[other.index()] == Some(file) {
                continue;
            }
            self.last_seen_by[other.index()] = Some(file);
            visible.push(other);

            let public_imports = &self.public_imports[other.index()];
            self.steps += public_imports.len();
            if self.steps > MAX_PUBLIC_IMPORTS && !public_imports.is_empty() {
                self.cut_off.push(file);
                break;
            }
            pending.extend(public_imports);
        }

        visible.sort_unstable();
        visible
    }
}

/// Infers a file's import root from its package: `proto` for `proto/shop/order.proto` in package
/// `shop`. Returns `None` if the directory layout does not match the package.
pub fn import_root<'p>(path: &'p str, package: &str) -> Option<&'p str> {
    let directory = path.rsplit_once('/').map_or("", |(directory, _)| directory);
    if package.is_empty() {
        return Some(directory);
    }

    let root_length = directory.len().checked_sub(package.len())?;
    let (root, package_directory) = directory.split_at_checked(root_length)?;
    let package_as_path = package
        .bytes()
        .map(|byte| if byte == b'.' { b'/' } else { byte });
    if !package_directory.bytes().eq(package_as_path) {
        return None;
    }

    // Match whole path components only, so that `workshop` does not match `shop`.
    if root.is_empty() {
        Some(root)
    } else {
        root.strip_suffix('/')
    }
}

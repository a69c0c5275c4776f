//! Orders files by their imports, and finds out whose names each file can use.

use foldhash::{HashMap, HashMapExt};

use super::declarations::Declarations;
use crate::lang::protobuf::descriptor::numbers;
use crate::lang::protobuf::schema::{FileId, Import, ImportKind, LinkError};
use crate::model::to_u32;

/// How many times an `import public` may be followed, for all files together. Without a limit, long
/// chains of them would take quadratic time and memory.
const MAX_PUBLIC_IMPORTS: usize = 5_000_000;

/// Sorts files so that each one comes after its imports.
///
/// With a `root`, only that file and what it imports, directly or indirectly, are returned. Of
/// several files with the same name, the last one counts. A file gets an error if one of its
/// imports is not there or closes a cycle.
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

/// A depth-first search along imports. It refers to files by their indices in `files`.
struct ImportSorter<'f> {
    files: &'f [Declarations],
    by_name: HashMap<&'f str, usize>,
    /// Whether the files from `import option` are visited, too.
    follows_option_imports: bool,
    states: Vec<SortState>,
    /// The files that are in progress, each importing the next one. Chains of imports can be too
    /// long for recursion.
    stack: Vec<ImportCursor>,
    /// The files that are done, with imports first.
    order: Vec<usize>,
    /// The first error of each file that has one.
    errors: HashMap<usize, LinkError>,
}

/// How far the search has got with a file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SortState {
    Unvisited,
    /// Its imports are being visited. To reach it again means that there is a cycle.
    InProgress,
    Done,
}

/// A file that is in progress, and the index of the import to visit next.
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

    /// Visits the root file of a topic's schema and what it imports. Does nothing if no file has
    /// this name.
    fn visit_root(&mut self, name: &str) {
        // The schema of a topic does not contain the files from `import option`.
        self.follows_option_imports = false;
        if let Some(&root) = self.by_name.get(name) {
            self.visit(root);
        }
    }

    /// Visits every file, except those that a later file with the same name replaces.
    fn visit_all(&mut self) {
        for (index, file) in self.files.iter().enumerate() {
            let is_replaced = self.by_name[file.name()] != index;
            if !is_replaced && self.states[index] == SortState::Unvisited {
                self.visit(index);
            }
        }
    }

    /// Appends a file to the order, after all its imports that are not in it yet.
    fn visit(&mut self, start: usize) {
        self.enter(start);
        while let Some(top) = self.stack.last_mut() {
            // The cursor on the stack moves on first, because `follow` may push another one.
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

    /// Makes a file the next one whose imports are visited.
    fn enter(&mut self, file: usize) {
        self.states[file] = SortState::InProgress;
        self.stack.push(ImportCursor { file, import: 0 });
    }

    /// The import that a cursor points at, or `None` if the file has no more to follow.
    fn import_at(&self, cursor: ImportCursor) -> Option<&'f Import> {
        let import = self.files[cursor.file].header.imports.get(cursor.import)?;
        // Imports for options come last, so the first of them ends the list.
        if import.kind == ImportKind::Option && !self.follows_option_imports {
            return None;
        }
        Some(import)
    }

    /// Enters the imported file, unless it was visited before. If that file does not exist or the
    /// import closes a cycle, the importing file gets an error instead.
    fn follow(&mut self, import: &Import, cursor: ImportCursor) {
        // The code that loaded the files already knows that this import is missing. The file is
        // linked without it.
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

    /// Describes the problem of an import, in an error that points at the `import` statement.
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
                    .help("add the file to the descriptor set: `protoc --include_imports` does")
            }
        }
    }
}

/// Why an import cannot be followed.
#[derive(Clone, Copy)]
enum ImportProblem {
    NoSuchFile,
    ImportsItself,
    ClosesCycle,
}

/// How sorted files depend on each other.
pub(super) struct ImportGraph {
    /// For each file, the files that it imports directly, except with `import option`.
    pub(super) imports: Vec<Vec<FileId>>,
    /// For each file, the other files whose names it can use, in ascending order. These are its
    /// imports and everything that they import publicly.
    pub(super) visible: Vec<Vec<FileId>>,
    /// The files whose list of visible files is incomplete because of [`MAX_PUBLIC_IMPORTS`].
    cut_off: Vec<FileId>,
}

impl ImportGraph {
    /// Follows the imports of files that [`sort_by_imports`] has sorted.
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

    /// Adds an error to each file whose chains of `import public` were not followed to the end.
    pub(super) fn report_long_chains(&self, files: &mut [Declarations]) {
        for id in &self.cut_off {
            let file = &mut files[id.index()];
            let first_import = [numbers::file::DEPENDENCY, 0];
            let message = "the chains of `import public` are too long";
            let error = LinkError::new(file.name(), &first_import, message);
            file.errors.push(error.help("import the files directly"));
        }
    }
}

/// The files that the import statements of one file name.
#[derive(Default)]
struct DirectImports {
    all: Vec<FileId>,
    /// Those of them that are imported with `import public`.
    public: Vec<FileId>,
}

impl DirectImports {
    /// Looks up the imports of `file`, which has the id `id`. Those that cannot provide types are
    /// left out.
    fn find(file: &Declarations, id: FileId, ids_by_name: &HashMap<&str, FileId>) -> Self {
        let mut found = Self::default();
        for import in &file.header.imports {
            if import.is_missing || import.kind == ImportKind::Option {
                continue;
            }
            let Some(&imported) = ids_by_name.get(&*import.path) else {
                continue;
            };
            // Files are sorted with their imports first, so this import closes a cycle.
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

/// Follows chains of `import public`, for one file after the other.
struct VisibilitySearch {
    /// The public imports of each file that was searched so far. Imports are searched before the
    /// files that import them.
    public_imports: Vec<Vec<FileId>>,
    /// For each file, the last file whose search reached it. This serves as the set of visited
    /// files, but need not be cleared between searches.
    last_seen_by: Vec<Option<FileId>>,
    /// How many public imports were followed so far.
    steps: usize,
    /// The files whose search ended early, at [`MAX_PUBLIC_IMPORTS`].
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

    /// Returns the direct `imports` of a file and all files that those import publicly, however
    /// long the chain is. Each occurs once, in ascending order.
    ///
    /// Past [`MAX_PUBLIC_IMPORTS`], the result is incomplete and the file is added to `cut_off`.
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

/// Guesses the directory where the imports of a file start: `proto` for `proto/shop/order.proto`
/// with the package `shop`. Returns `None` if the directories are not named after the package.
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

    // The package has to match whole directories: `workshop` is not named after `shop`.
    if root.is_empty() {
        Some(root)
    } else {
        root.strip_suffix('/')
    }
}

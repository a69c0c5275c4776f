//! Orders files by their imports, and finds out whose names each file can use.

use foldhash::{HashMap, HashMapExt};

use super::declarations::Declarations;
use crate::protobuf::descriptor::numbers;
use crate::protobuf::schema::{FileId, Import, ImportKind, LinkError, to_u32};

/// How often `import public` is followed for all files together. Long chains would take quadratic
/// time and memory.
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

    /// Visits the root file of a topic's schema, if there is a file with this name.
    fn visit_root(&mut self, name: &str) {
        // Such a schema does not contain the files from `import option`.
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
        let import = self.files[cursor.file].file.imports.get(cursor.import)?;
        // Imports for options come last, so the first of them ends the list.
        if import.kind == ImportKind::Option && !self.follows_option_imports {
            return None;
        }
        Some(import)
    }

    /// Enters the file that an import names, unless that file is done. If it is not there or still
    /// in progress, the importing file gets an error instead.
    fn follow(&mut self, import: &Import, cursor: ImportCursor) {
        // Whoever marked the import knows that it is missing, and linking goes on without it.
        if import.is_missing {
            return;
        }

        let imported = self.by_name.get(&*import.path).copied();
        if let Some(imported) = imported {
            match self.states[imported] {
                SortState::Unvisited => return self.enter(imported),
                SortState::Done => return,
                SortState::InProgress => {}
            }
        }

        // No type can come from a file for options, so it need not be there.
        if import.kind != ImportKind::Option {
            let error = self.import_error(import, cursor, imported);
            self.errors.entry(cursor.file).or_insert(error);
        }
    }

    /// Says why an import cannot be followed. `imported` is the file with which it closes a cycle,
    /// or `None` if there is no such file.
    fn import_error(
        &self,
        import: &Import,
        cursor: ImportCursor,
        imported: Option<usize>,
    ) -> LinkError {
        let file = self.files[cursor.file].name();
        let path = [numbers::file::DEPENDENCY, to_u32(cursor.import)];
        let name = &import.path;

        match imported {
            Some(imported) if imported == cursor.file => {
                LinkError::new(file, &path, "imports itself")
            }
            Some(_) => {
                let message = format!("imports `{name}`, which imports it in turn");
                LinkError::new(file, &path, message)
            }
            None => LinkError::new(file, &path, format!("import `{name}` is missing"))
                .help("add the file to the descriptor set: `protoc --include_imports` does"),
        }
    }
}

/// How sorted files depend on each other. Both lists have an item for each file.
pub(super) struct ImportGraph {
    /// The files that it imports directly, except those for options.
    pub(super) imports: Vec<Vec<FileId>>,
    /// The other files whose names it can use, in ascending order. These are its imports and
    /// everything that they import publicly.
    pub(super) visible: Vec<Vec<FileId>>,
}

impl ImportGraph {
    /// Follows the imports of sorted files. A file gets an error if [`MAX_PUBLIC_IMPORTS`] keeps
    /// its list of visible files from being complete.
    pub(super) fn build(files: &mut [Declarations]) -> Self {
        let ids: HashMap<&str, FileId> = (0..)
            .zip(&*files)
            .map(|(id, file)| (file.name(), FileId(id)))
            .collect();

        let mut imports = Vec::with_capacity(files.len());
        let mut visible = Vec::with_capacity(files.len());
        let mut search = VisibilitySearch::new(files.len());
        for (id, file) in (0..).map(FileId).zip(&*files) {
            let direct = DirectImports::find(file, id, &ids);
            visible.push(search.visible_files(id, &direct.all));
            search.public_imports.push(direct.public);
            imports.push(direct.all);
        }

        for id in search.cut_off {
            let file = &mut files[id.index()];
            let first_import = [numbers::file::DEPENDENCY, 0];
            let message = "the chains of `import public` are too long";
            let error = LinkError::new(file.name(), &first_import, message);
            file.errors.push(error.help("import the files directly"));
        }
        Self { imports, visible }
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
    /// Looks up the imports of the file `id` that can give it types. `ids` has all files by name.
    fn find(file: &Declarations, id: FileId, ids: &HashMap<&str, FileId>) -> Self {
        let mut found = Self::default();
        for import in &file.file.imports {
            if import.is_missing || import.kind == ImportKind::Option {
                continue;
            }
            let Some(&imported) = ids.get(&*import.path) else {
                continue;
            };
            // Only in a cycle does an import not come earlier. Such files are not linked.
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
    /// The public imports of each file that has had its turn.
    public_imports: Vec<Vec<FileId>>,
    /// For each file, the last one that was found to see it. Unlike a set, this need not be cleared
    /// between files.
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
    fn visible_files(&mut self, file: FileId, imports: &[FileId]) -> Vec<FileId> {
        let mut visible = Vec::with_capacity(imports.len());
        let mut pending = imports.to_vec();
        while let Some(other) = pending.pop() {
            if self.last_seen_by[other.index()] == Some(file) {
                continue;
            }
            self.last_seen_by[other.index()] = Some(file);
            visible.push(other);

            let passed_on = &self.public_imports[other.index()];
            self.steps += passed_on.len();
            if self.steps > MAX_PUBLIC_IMPORTS && !passed_on.is_empty() {
                self.cut_off.push(file);
                break;
            }
            pending.extend(passed_on);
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

//! The types of a repository at one commit, updated from each commit to its parent.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use ecow::EcoString;
use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::lang::{Language, TypeAddress};
use crate::model::{FullName, ScannedExtension, ScannedFile, ScannedType};

/// The path of a file in the repository.
pub type RepoPath = Arc<str>;

/// Files with the contents that they have in one state of the repository. `None` if that lacks them.
pub type FileStates = BTreeMap<RepoPath, Option<ScannedFile>>;

/// Identifies a declaration within one state of the repository.
pub type DeclarationId = *const ScannedType;

/// A type in one file.
#[derive(Clone)]
pub struct Declaration {
    pub file: RepoPath,
    pub scanned: Arc<ScannedType>,
}

impl Declaration {
    pub fn all_in(file: &RepoPath, scanned: &ScannedFile) -> impl Iterator<Item = Self> {
        scanned.types.iter().map(|scanned| Self {
            file: Arc::clone(file),
            scanned: Arc::clone(scanned),
        })
    }

    pub fn name(&self) -> &FullName {
        &self.scanned.name
    }

    pub fn address(&self) -> TypeAddress {
        TypeAddress {
            file: Arc::clone(&self.file),
            name: self.name().to_string().into(),
        }
    }

    pub fn language(&self) -> Option<Language> {
        Language::of(Path::new(&*self.file))
    }

    pub fn id(&self) -> DeclarationId {
        Arc::as_ptr(&self.scanned)
    }
}

/// The declarations in the files that one commit changed.
#[derive(Default)]
pub struct UndoneCommit {
    /// The declarations as the commit left them.
    pub later: Vec<Declaration>,
    pub earlier: Vec<Declaration>,
    /// Those of `earlier` whose name no later commit has. Only they can be a former name of another type.
    pub retired: Vec<Declaration>,
}

#[derive(Default)]
pub struct RepositoryTypes {
    files: HashMap<RepoPath, ScannedFile>,
    by_simple_name: HashMap<EcoString, Vec<Declaration>>,
    /// The files that have extensions.
    extending: BTreeSet<RepoPath>,
    /// The names in this commit and in all later ones.
    known_names: HashSet<FullName>,
}

impl RepositoryTypes {
    /// Replaces `files` with their earlier states.
    pub fn undo(&mut self, files: FileStates) -> UndoneCommit {
        let mut undone = UndoneCommit::default();
        for (path, earlier) in files {
            self.extending.remove(&path);
            if let Some(later) = self.files.remove(&path) {
                undone.later.extend(Declaration::all_in(&path, &later));
            }
            if let Some(earlier) = earlier {
                undone.earlier.extend(Declaration::all_in(&path, &earlier));
                if !earlier.extensions.is_empty() {
                    self.extending.insert(Arc::clone(&path));
                }
                self.files.insert(path, earlier);
            }
        }

        for later in &undone.later {
            if let Some(namesakes) = self.by_simple_name.get_mut(&later.name().simple) {
                namesakes.retain(|other| other.file != later.file);
            }
        }
        for earlier in &undone.earlier {
            let namesakes = self.by_simple_name.entry(earlier.name().simple.clone());
            namesakes.or_default().push(earlier.clone());
            if !self.known_names.contains(earlier.name()) {
                undone.retired.push(earlier.clone());
            }
        }
        let retired_names = undone.retired.iter().map(Declaration::name);
        self.known_names.extend(retired_names.cloned());
        undone
    }

    pub fn file(&self, path: &str) -> Option<&ScannedFile> {
        self.files.get(path)
    }

    pub fn declarations_in(&self, file: &str) -> impl Iterator<Item = Declaration> {
        let file = self.files.get_key_value(file).into_iter();
        file.flat_map(|(path, scanned)| Declaration::all_in(path, scanned))
    }

    /// Returns all copies of a type.
    pub fn named(&self, name: &FullName) -> impl Iterator<Item = &Declaration> {
        let namesakes = self.by_simple_name.get(&name.simple).into_iter().flatten();
        namesakes.filter(move |declaration| declaration.name() == name)
    }

    pub fn extensions(&self) -> impl Iterator<Item = (&RepoPath, &ScannedExtension)> {
        self.extending.iter().flat_map(|path| {
            let extensions = self.files[path].extensions.iter();
            extensions.map(move |extension| (path, extension))
        })
    }

    /// Returns every type that a `written` name may mean in a file and namespace, or that it may be
    /// nested in. Only loading can tell which of them the file imports.
    pub fn resolve(&self, written: &str, file: &str, namespace: &str) -> Vec<&Declaration> {
        let (written, scope) = match written.strip_prefix('.') {
            Some(full_name) => (full_name, ""),
            None => (written, namespace),
        };

        let mut found = Vec::new();
        let mut start = 0;
        for part in written.split('.') {
            let qualifier = written[..start].trim_end_matches('.');
            let is_in_scope = |declaration: &&Declaration| {
                let omitted = declaration.name().namespace.strip_suffix(qualifier);
                omitted.is_some_and(|omitted| scope.starts_with(omitted.trim_end_matches('.')))
            };
            let namesakes = self.by_simple_name.get(part).into_iter().flatten();
            found.extend(namesakes.filter(is_in_scope));
            start += part.len() + 1;
        }

        if found.iter().any(|declaration| *declaration.file == *file) {
            found.retain(|declaration| *declaration.file == *file);
        }
        found
    }

    /// Returns the types that the fields and methods of `user` may have.
    pub fn used_by(&self, user: &Declaration) -> Vec<&Declaration> {
        let uses = user.scanned.uses.iter();
        uses.flat_map(|used| self.resolve(&used.name, &user.file, &user.name().namespace))
            .collect()
    }

    /// Returns the `start` types, and all that they use.
    pub fn reachable_from<'t>(
        &'t self,
        start: impl Iterator<Item = &'t Declaration>,
    ) -> Vec<&'t Declaration> {
        let mut seen = HashSet::default();
        let mut reached = Vec::new();
        let mut pending = start.collect_vec();
        while let Some(declaration) = pending.pop() {
            if seen.insert(declaration.id()) {
                reached.push(declaration);
                pending.extend(self.used_by(declaration));
            }
        }
        reached
    }

    /// Returns `files`, and all that they may need for loading.
    pub fn with_dependencies(&self, files: &BTreeSet<RepoPath>) -> BTreeSet<RepoPath> {
        let by_name = self.files.keys().into_group_map_by(|path| file_name(path));
        let mut needed = files.clone();
        let mut pending = Vec::from_iter(files);
        while let Some(path) = pending.pop() {
            let file = &self.files[path];
            let imported = file.imports.iter();
            let imported = imported.filter_map(|import| by_name.get(file_name(import)));
            let mut dependencies = imported.flatten().copied().collect_vec();

            // An Avro schema in JSON finds its types without imports.
            if Language::Avro.owns(&**path) {
                for user in Declaration::all_in(path, file) {
                    let used = self.used_by(&user).into_iter();
                    dependencies.extend(used.map(|used| &used.file));
                }
            }
            dependencies.retain(|path| needed.insert(Arc::clone(path)));
            pending.extend(dependencies);
        }
        needed
    }
}

pub fn file_name(path: &str) -> &str {
    path.rsplit_once('/').map_or(path, |(_, name)| name)
}

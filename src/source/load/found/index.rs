//! An index of all types in the repository at one commit.
//!
//! The walk moves the index from each commit to its parent by replacing only the files that the commit
//! changed, so no commit needs a scan of the whole repository.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ecow::EcoString;
use foldhash::fast::RandomState;
use foldhash::{HashMap, HashSet};
use indexmap::IndexMap;
use itertools::Itertools;

use super::commit::{CommitChanges, uses_by_member};
use super::declaration::{Declaration, DeclarationId, RepoPath};
use crate::lang::Language;
use crate::model::{FullName, OldNew, ScannedExtension, ScannedFile, TypeUse, file_name};
use crate::wording::simple_name;

/// The scanned contents of some files in one state of the repository. `None` if a file does not exist
/// there.
pub type FileStates = BTreeMap<RepoPath, Option<ScannedFile>>;

/// A declaration, and one of its [members](crate::model::TypeUse::member).
pub type MemberId = (DeclarationId, u64);

type ByNamespace = IndexMap<Arc<str>, Vec<Declaration>, RandomState>;

#[derive(Default)]
pub struct RepositoryTypes {
    files: HashMap<RepoPath, ScannedFile>,
    /// Hundreds of packages can each have a `Status`, so these are also grouped by namespace.
    by_simple_name: HashMap<EcoString, ByNamespace>,
    /// The files that have extensions.
    extending: BTreeSet<RepoPath>,
    /// The names of the types in this commit and in all later ones.
    known_names: HashSet<FullName>,
}

impl RepositoryTypes {
    pub fn new(files: FileStates) -> Self {
        let mut types = Self::default();
        let declarations = types.replace(files);
        types.remember_names(&declarations.old);
        types
    }

    /// Steps back over a commit, given the `earlier` states of its files.
    pub fn undo(&mut self, earlier: FileStates) -> CommitChanges {
        let declarations = self.replace(earlier);
        let changes = CommitChanges::new(declarations, &self.known_names);
        self.remember_names(&changes.declarations.old);
        changes
    }

    /// Replaces files with their `earlier` states, and returns the declarations in both.
    fn replace(&mut self, earlier: FileStates) -> OldNew<Vec<Declaration>> {
        let mut declarations: OldNew<Vec<_>> = OldNew::default();
        for (path, old) in earlier {
            self.extending.remove(&path);
            if let Some(new) = self.files.remove(&path) {
                declarations.new.extend(Declaration::all_in(&path, &new));
            }
            if let Some(old) = old {
                declarations.old.extend(Declaration::all_in(&path, &old));
                if !old.extensions.is_empty() {
                    self.extending.insert(Arc::clone(&path));
                }
                self.files.insert(path, old);
            }
        }

        for new in &declarations.new {
            self.copies_mut(new.name())
                .retain(|other| other.file != new.file);
        }
        for old in &declarations.old {
            self.copies_mut(old.name()).push(old.clone());
        }
        declarations
    }

    fn copies_mut(&mut self, name: &FullName) -> &mut Vec<Declaration> {
        let namesakes = self.by_simple_name.entry(name.simple.clone()).or_default();
        namesakes.entry(Arc::clone(&name.namespace)).or_default()
    }

    fn remember_names(&mut self, declarations: &[Declaration]) {
        let names = declarations.iter().map(Declaration::name);
        self.known_names.extend(names.cloned());
    }

    /// Maps each type that `commit` renamed to the members that used it. The commit must be the one that was
    /// undone last.
    ///
    /// A type counts as renamed if members in the changed files used it, and all of them switched to a type
    /// that the commit added.
    pub fn users_of_renamed(
        &self,
        commit: &CommitChanges,
    ) -> HashMap<DeclarationId, Vec<MemberId>> {
        let added = commit.declarations.new.iter().map(Declaration::name);
        let added = added.filter(|name| self.named(name).next().is_none());
        let added: HashSet<&str> = added.map(|name| &*name.simple).collect();

        let OldNew { old, new } = uses_by_member(&commit.declarations);
        let mut users: HashMap<_, Vec<_>> = HashMap::default();
        let mut not_renamed = HashSet::default();
        for (key, uses) in &old {
            for &(user, name) in uses {
                let mut new_uses = new.get(key).into_iter().flatten();
                let has_switched = new_uses.any(|&(_, new_name)| {
                    new_name != name && added.contains(simple_name(new_name))
                });
                for used in self.resolve(name, &user.file, &user.name().namespace) {
                    // `Payment.Method` is a use of the nested type, and not of `Payment`.
                    if used.name().simple != simple_name(name) || used.id() == user.id() {
                        continue;
                    }
                    users
                        .entry(used.id())
                        .or_default()
                        .push((user.id(), key.member));
                    if !has_switched {
                        not_renamed.insert(used.id());
                    }
                }
            }
        }
        users.retain(|used, _| !not_renamed.contains(used));
        users
    }

    pub fn file(&self, path: &str) -> Option<&ScannedFile> {
        self.files.get(path)
    }

    pub fn declarations_in(&self, file: &str) -> impl Iterator<Item = Declaration> {
        let file = self.files.get_key_value(file).into_iter();
        file.flat_map(|(path, scanned)| Declaration::all_in(path, scanned))
    }

    /// Returns all copies of a type, that is, its declarations in different files.
    pub fn named(&self, name: &FullName) -> impl Iterator<Item = &Declaration> {
        let namesakes = self.by_simple_name.get(&name.simple);
        let copies = namesakes.and_then(|namesakes| namesakes.get(&name.namespace));
        copies.into_iter().flatten()
    }

    /// Whether `written` names a type that this commit lacks, but a later one has. Only a name with a
    /// leading dot, such as `.shop.Money`, is looked up.
    pub fn is_only_declared_later(&self, written: &str) -> bool {
        let name = written.strip_prefix('.').map(FullName::parse);
        name.is_some_and(|name| {
            self.known_names.contains(&name) && self.named(&name).next().is_none()
        })
    }

    pub fn extensions(&self) -> impl Iterator<Item = (&RepoPath, &ScannedExtension)> {
        self.extending.iter().flat_map(|path| {
            let extensions = self.files[path].extensions.iter();
            extensions.map(move |extension| (path, extension))
        })
    }

    /// Returns every type that the name `written` may refer to in `file` and `namespace`.
    ///
    /// Nested Protobuf types are not indexed, so each part of the name is tried: `Payment.Method` resolves
    /// to `Payment`. A declaration in `file` itself wins. Otherwise all candidates are returned, because
    /// only loading can tell which of them the file imports.
    pub fn resolve(&self, written: &str, file: &str, namespace: &str) -> Vec<&Declaration> {
        let (written, scope) = match written.strip_prefix('.') {
            Some(full_name) => (full_name, ""),
            None => (written, namespace),
        };

        let mut found = Vec::new();
        let mut start = 0;
        for part in written.split('.') {
            let qualifier = written[..start].trim_end_matches('.');
            for (namespace, copies) in self.by_simple_name.get(part).into_iter().flatten() {
                let omitted = strip_last_parts(namespace, qualifier);
                if omitted.is_some_and(|omitted| is_within(scope, omitted)) {
                    found.extend(copies);
                }
            }
            start += part.len() + 1;
        }

        if found.iter().any(|declaration| *declaration.file == *file) {
            found.retain(|declaration| *declaration.file == *file);
        }
        found
    }

    /// Returns the types that the fields and methods of `user` may have.
    pub fn used_by(&self, user: &Declaration) -> Vec<&Declaration> {
        let resolve =
            |named: &TypeUse| self.resolve(&named.name, &user.file, &user.name().namespace);
        user.scanned.uses.iter().flat_map(resolve).collect()
    }

    /// Returns the `start` types and all types that they use, directly or not.
    pub fn reachable_from<'t>(&'t self, start: Vec<&'t Declaration>) -> Vec<&'t Declaration> {
        let mut seen = HashSet::default();
        let mut reached = Vec::new();
        let mut pending = start;
        while let Some(declaration) = pending.pop() {
            if seen.insert(declaration.id()) {
                reached.push(declaration);
                pending.extend(self.used_by(declaration));
            }
        }
        reached
    }

    /// Returns `files` and every file that loading them may need. Imports are matched by file name alone,
    /// so `import "a/money.proto"` selects every `money.proto`.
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
            if Language::of_schema(&**path) == Language::Avro {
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

/// Removes whole trailing `parts` from a namespace. With `auth.v1`, `shop.auth.v1` becomes `shop`, but
/// `oauth.v1` yields `None`.
fn strip_last_parts<'n>(namespace: &'n str, parts: &str) -> Option<&'n str> {
    let rest = namespace.strip_suffix(parts)?;
    if rest.is_empty() || parts.is_empty() {
        return Some(rest);
    }
    rest.strip_suffix('.')
}

/// Whether a namespace is `outer`, or nested in it.
fn is_within(namespace: &str, outer: &str) -> bool {
    let rest = namespace.strip_prefix(outer);
    outer.is_empty() || rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

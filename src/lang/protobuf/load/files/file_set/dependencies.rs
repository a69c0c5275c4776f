//! Relates the `buf.lock` files of two versions.
//!
//! A lock can move, as when a team migrates to version 2, and a repository can have many. So locks are paired through
//! the files that they serve.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::FileSet;
use crate::compiler::import_root;
use crate::compiler::schema::{ElementId, File};
use crate::lang::loader::{AdoptedFile, DependencyHints};
use crate::model::{Location, OldNew};
use crate::vfs::buf::Dependencies;

/// What the locks mean for the files of a set. The maps have the names of files as their keys.
#[derive(Debug, Default)]
pub struct Locks {
    /// The files in the modules of a workspace with a lock. If the input has no files left, the empty name stands for
    /// those that it had.
    pub users: HashMap<Arc<str>, Arc<Dependencies>>,
    pub cached: HashMap<Arc<str>, CachedFile>,
    /// The module and the commit that a buf image records for its imports.
    pub in_image: HashMap<Arc<str>, (String, String)>,
}

/// A file that was read from buf's cache.
#[derive(Debug)]
pub struct CachedFile {
    pub module: String,
    pub import: String,
    /// The line of the lock that selects it.
    pub pin: Location,
}

impl Locks {
    /// Returns the dependencies of each workspace once.
    pub fn workspaces(&self) -> Vec<&Arc<Dependencies>> {
        let all = self.users.values().unique_by(|each| &each.workspace);
        all.sorted_by_key(|each| &each.workspace).collect()
    }
}

impl FileSet {
    /// Returns the old and new dependencies of each workspace in which they differ.
    pub fn changed_locks(files: OldNew<&Self>) -> Vec<OldNew<Arc<Dependencies>>> {
        let OldNew { old, new } = files.map(|files| &files.locks);
        if !files.old.has_sources() || !files.new.has_sources() {
            return Vec::new();
        }
        let of_file = |(name, old)| Some(OldNew::from([old, new.users.get(name)?]));
        let mut pairs = old
            .users
            .iter()
            .filter_map(of_file)
            .unique_by(|pair| pair.map(|side| &side.workspace))
            .sorted_by_key(|pair| [&pair.old.workspace, &pair.new.workspace])
            .map(|pair| pair.map(Arc::clone))
            .collect_vec();

        // Any of the remaining workspaces may have become any other, if all of its files moved.
        let paired: HashSet<_> = pairs
            .iter()
            .flat_map(|pair| [&pair.old, &pair.new].map(Arc::as_ptr))
            .collect();
        let [old, new] = [old, new].map(|locks| {
            let all = locks.workspaces().into_iter();
            let left = all.filter(|each| !paired.contains(&Arc::as_ptr(each)));
            left.cloned().pad_using(1, |_| Arc::default()).collect_vec()
        });
        let left = old.into_iter().cartesian_product(new);
        pairs.extend(left.map(|(old, new)| OldNew { old, new }));
        pairs.retain(|pair| pair.old.digest != pair.new.digest);
        pairs
    }

    /// Like [`Self::changed_locks`], for the imports of an old image that the new sources do not find in the cache.
    pub fn uncached_since_image(
        OldNew { old, new }: OldNew<&Self>,
    ) -> Vec<OldNew<Arc<Dependencies>>> {
        let missing = old
            .locks
            .in_image
            .iter()
            .filter(|(name, _)| !new.texts.contains_key(*name));
        let old = Arc::new(Dependencies::of_image(missing.map(|(_, pin)| pin)));
        let workspaces = new.locks.workspaces().into_iter();
        let lacking = workspaces.filter(|new| !old.modules.is_empty() && new.lacks_any());
        lacking
            .map(|new| OldNew::from([&old, new]).map(Arc::clone))
            .collect()
    }

    /// Returns the files of the old version that the new one probably takes from a module which the cache lacks.
    /// They were not removed, and neither were their types.
    ///
    /// These are the old files of that module or, if the module is new, the deleted packages that are still imported.
    pub fn files_behind_uncached_pins(files: OldNew<&Self>) -> HashSet<&str> {
        let mut behind = HashSet::default();
        for OldNew { old, new } in Self::changed_locks(files) {
            let may_lack_added =
                new.damage.is_some() || new.modules_besides(&old).any(|name| new.lacks(name));
            for (name, CachedFile { module, .. }) in &files.old.locks.cached {
                if new.lacks(module) || (may_lack_added && !new.modules.contains_key(module)) {
                    behind.insert(&**name);
                }
            }

            if may_lack_added {
                behind.extend(Self::deleted_but_imported(files));
            }
        }
        behind.retain(|name| !files.new.texts.contains_key(*name));
        behind
    }

    /// Returns the old files of the packages that only the old version has, although the new one imports them or has no
    /// files left.
    fn deleted_but_imported(OldNew { old, new }: OldNew<&Self>) -> impl Iterator<Item = &str> {
        let missing = new.imports().filter(|import| import.is_missing);
        let missing: HashSet<_> = missing.map(|import| &import.written).collect();
        let lost = old
            .imports()
            .filter(|import| missing.contains(&import.written));
        let mut lost: HashSet<_> = lost.map(|import| &*import.path).collect();
        let files = || old.pool.files.iter();
        lost.extend(
            old.pool
                .imported_by(files().filter(|file| lost.contains(&*file.name))),
        );

        let lost = files().filter(|file| new.own_files.is_empty() || lost.contains(&*file.name));
        let mut packages: HashSet<_> = lost.map(|file| &file.package).collect();
        for file in &new.pool.files {
            packages.remove(&file.package);
        }
        files()
            .filter(move |file| packages.contains(&file.package))
            .map(|file| &*file.name)
    }

    /// Returns the file from buf's cache that declares `element`, if one does.
    pub fn dependency_of(&self, element: ElementId) -> Option<&CachedFile> {
        if self.locks.cached.is_empty() {
            return None;
        }
        let file = &self.pool[self.pool.file(element)];
        self.locks.cached.get(&file.name)
    }

    /// Whether `file` was found in an `-I` directory or by a guess, although buf would take it from a dependency
    /// of `workspace`.
    pub fn is_stand_in(&self, file: &File, workspace: &Dependencies) -> bool {
        let owner = self.locks.users.get(&file.name);
        self.texts.contains_key(&file.name)
            && !self.locks.cached.contains_key(&file.name)
            && owner.is_none_or(|owner| owner.workspace != workspace.workspace)
    }

    /// Adds what a second reading of these versions needs to know about their dependencies.
    pub fn add_dependency_hints(files: OldNew<&Self>, hints: &mut DependencyHints) {
        let OldNew { old, new } = files;
        for locks in Self::changed_locks(files) {
            let mut imported = new
                .imports()
                .filter_map(|import| new.pool.file_named(&import.path));
            if !imported.any(|file| new.is_stand_in(&new.pool[file], &locks.new)) {
                continue;
            }
            let updated = Dependencies::updated(locks.as_ref().map(Arc::as_ref)).into_iter();
            let cached = updated.filter(|name| !locks.old.lacks(name) && !locks.new.lacks(name));
            hints.updated.extend(cached.cloned());
        }

        let mut workspaces = new.locks.workspaces();
        workspaces.retain(|each| each.modules.values().any(|module| module.files.is_some()));
        for dependencies in workspaces {
            let own_files = old.own_files.iter().map(|&id| &old.pool[id]);
            for file in own_files.filter(|file| !new.has_own_file(&file.name)) {
                let in_module = old.names_in_modules.get(&*file.name).map(String::as_str);
                let root = import_root(&file.name, &file.package);
                let in_package = root.map(|root| file.name[root.len()..].trim_start_matches('/'));
                hints
                    .adopted
                    .extend(in_module.or(in_package).map(|import| AdoptedFile {
                        name: file.name.to_string(),
                        import: import.to_owned(),
                        workspace: Arc::clone(&dependencies.workspace),
                    }));
            }
        }
    }

    /// Whether each version has its own text of a [stand-in](Self::is_stand_in), as if the team commits an export.
    pub fn is_updated_copy(OldNew { old, new }: OldNew<&Self>, name: &str) -> bool {
        let has_copy =
            |files: &Self| files.texts.contains_key(name) && !files.locks.cached.contains_key(name);
        has_copy(old) && has_copy(new) && !old.has_same_text(new, name)
    }
}

//! Tells the libraries in a descriptor set from the files that the other version has deleted.
//!
//! A set contains its imports, whereas sources may lack them. Without this, a comparison of the two would report all of
//! `google/api/http.proto` as removed.

use foldhash::HashSet;

use super::FileSet;
use crate::compiler::schema::{File, FileId};
use crate::model::{ErrorKind, InputError, Origin, Result, file_name};
use crate::wording;

impl FileSet {
    /// Returns the [imports that `other` lacks](Self::imports_missing_from), if this set is from `protoc`.
    ///
    /// `protoc --include_imports` copies `google/api/http.proto` into a set, while the sources need not have
    /// that file on disk. The set does not mark the file, so it is only a guess that the file is a library.
    pub fn libraries_missing_from(&self, other: &Self) -> HashSet<&str> {
        if !self.may_include_libraries {
            return HashSet::default();
        }
        self.imports_missing_from(other)
    }

    /// Returns the [imports that `other` lacks](Self::imports_missing_from), if this set is a buf image that
    /// marks them as imports. buf downloads the `deps` of `buf.yaml`, so they are not among the sources.
    pub fn dependencies_missing_from(&self, other: &Self) -> HashSet<&str> {
        if !self.is_buf_image() {
            return HashSet::default();
        }
        // The files that an image does not mark as imports are its own.
        let mut missing = self.imports_missing_from(other);
        missing.retain(|name| !self.has_own_file(name));
        missing
    }

    /// Whether this is a descriptor set that marks its imports.
    pub fn is_buf_image(&self) -> bool {
        !self.has_sources() && !self.may_include_libraries
    }

    /// Whether `other` has the messages of `file` in a file of the same name, but in a package that this set lacks.
    fn is_renamed_in(&self, file: FileId, other: &Self) -> bool {
        let messages = |files: &Self, id: FileId| {
            let names = files
                .pool
                .top_level_messages(id)
                .map(|message| &files.pool[message].name);
            names
                .map(|name| wording::simple_name(name).to_owned())
                .collect::<HashSet<_>>()
        };
        let is_new = |package: &str| {
            self.pool
                .files
                .iter()
                .all(|known| *known.package != *package)
        };
        other.own_files.iter().any(|&id| {
            file_name(&other.pool[id].name) == file_name(&self.pool[file].name)
                && is_new(&other.pool[id].package)
                && !messages(self, file).is_disjoint(&messages(other, id))
        })
    }

    /// Returns the names of the files in this set that `other` imports, directly or not, but lacks.
    fn imports_missing_from(&self, other: &Self) -> HashSet<&str> {
        let missing = self.files_missing_from(other);
        let mut imported = other.imports_outside_drafts(self);
        let direct = missing.iter().filter(|file| imported.contains(&*file.name));
        imported.extend(self.pool.imported_by(direct.copied()));

        let missing = missing.into_iter().map(|file| &*file.name);
        missing.filter(|name| imported.contains(name)).collect()
    }

    /// Returns the files for which `other` has neither the name nor the package.
    ///
    /// A file in a package of `other` does not count: it was deleted, and an import of it was forgotten. The
    /// same goes for a file whose package `other` has renamed.
    fn files_missing_from(&self, other: &Self) -> Vec<&File> {
        let names: HashSet<_> = other.pool.files.iter().map(|file| &file.name).collect();
        let packages: HashSet<_> = other.production_files().map(|file| &file.package).collect();
        let imported: HashSet<_> = other.imports().map(|import| &import.path).collect();

        let mut missing = Vec::new();
        for id in self.pool.file_ids() {
            let file = &self.pool[id];
            if names.contains(&file.name) || packages.contains(&file.package) {
                continue;
            }
            if !(imported.contains(&file.name) && self.is_renamed_in(id, other)) {
                missing.push(file);
            }
        }
        missing
    }

    /// Returns the imported paths, except those of drafts: the excluded files that `set` lacks. Nobody
    /// compiles a draft, so it can import a deleted file.
    fn imports_outside_drafts<'s>(&'s self, set: &'s Self) -> HashSet<&'s str> {
        // The set's `shop/order.proto` can be `proto/shop/order.proto` here. It is not also the copy in
        // `drafts/order.proto`.
        let key = |file: &'s File| (&file.package, file.name.rsplit('/').next());
        let mut unmatched: HashSet<_> = set.pool.files.iter().map(key).collect();
        for file in self.production_files() {
            unmatched.remove(&key(file));
        }
        // If `v1alpha1` becomes `v1alpha2`, its files look like drafts, but keep their libraries.
        let inherited = set
            .pool
            .imported_by(set.excluded.iter().map(|&id| &set.pool[id]));

        let mut imported = HashSet::default();
        for id in self.pool.file_ids() {
            let file = &self.pool[id];
            let is_draft = self.excluded.contains(&id) && !unmatched.contains(&key(file));
            let paths = file.imports.iter().map(|import| &*import.path);
            imported.extend(paths.filter(|path| !is_draft || inherited.contains(path)));
        }
        imported
    }

    /// Fails if this is a descriptor set that leaves out a bundled file which `importers` need. Under
    /// PIP-246, the broker supplies no imports.
    pub fn require_bundled_imports(&self, importers: &[FileId], input: &Origin) -> Result<()> {
        if self.has_sources() {
            return Ok(());
        }
        let imported = self
            .pool
            .imported_by(importers.iter().map(|&id| &self.pool[id]));
        let mut files = self.pool.files.iter();
        let Some(file) = files.rfind(|file| file.is_bundled && imported.contains(&*file.name))
        else {
            return Ok(());
        };
        let message = format!(
            "import `{}` is missing, and Pulsar needs every import",
            file.name
        );
        Err(InputError::new(ErrorKind::InvalidSchema, input, message)
            .help(wording::INCLUDE_IMPORTS))
    }
}

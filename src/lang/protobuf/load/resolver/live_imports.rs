//! Collects the live files that a saved version imports.
//!
//! If `history/v1.proto` was saved without its imports, it gets today's `proto/units/heat.proto`. Both versions
//! then read the same text, so no comparison can find a break in that file.
//!
//! These heuristics only select a note, and never affect how an import resolves. A false note is worse than a
//! missing one, and an unreadable file is no error here.

use std::path::Path;

use super::ImportResolver;
use crate::compiler::FileHeader;
use crate::lang::protobuf::load::files::LiveImports;
use crate::lang::protobuf::load::tree::TreePlace;
use crate::model::{is_test_or_third_party, with_slashes};
use crate::vfs::path_below;

impl ImportResolver<'_> {
    /// Returns what [`Self::record_if_live`] has recorded.
    pub fn live_imports(&self) -> LiveImports {
        let mut imports = LiveImports::new();
        for (file, import) in self.live_imports.borrow().iter() {
            let path = self.trees[file.tree].path_to_read(&file.path);
            imports.insert(with_slashes(&path), import.clone());
        }
        imports
    }

    /// Records the `file` that was [found](Self::find) for an `import`, if the input is a saved version, and the
    /// file is one of the live sources.
    pub fn record_if_live(&self, import: &str, file: &TreePlace, importer: Option<&TreePlace>) {
        let (Some(root), Some(live), Some(importer)) = (&self.root, &self.live_directory, importer)
        else {
            return;
        };
        let mut recorded = self.live_imports.borrow_mut();

        // The root of an `old.proto` at the top of a repository has the live files, too.
        let has_live_files = self.is_file_in_root && live.starts_with(self.location(root));
        let is_own = file.path_from(root).is_some() && !has_live_files;
        // A comparison of directories also resolves the imports of files that only the other version uses.
        let is_used = importer.path_from(root).is_some() || recorded.contains_key(importer);
        if is_own || !is_used || recorded.contains_key(file) {
            return;
        }

        // If only `scale.proto` was saved, today's `heat.proto` still imports today's `scale.proto`. The version
        // only lacks `heat.proto`.
        let has_copy = matches!(self.look_up(&root.join(import)), Ok(Some(_)));
        if !has_copy && self.is_nearest_to(live, import, file) && !self.is_library(import, file) {
            recorded.insert(file.clone(), import.to_owned());
        }
    }

    /// Whether `file` is the first match for `import` in the absolute `directory` and those around it.
    ///
    /// For `proto/kiln`, that is `proto/units/heat.proto`. It is never a file in `deps/` or in a sibling module,
    /// even through a symlink, and not a file that the sources in `directory` replace with their own.
    fn is_nearest_to(&self, directory: &Path, import: &str, file: &TreePlace) -> bool {
        let top = self.location(&TreePlace::top_of(file.tree));
        let Some(directory) = path_below(&top, directory) else {
            return false;
        };
        let in_root = |root| TreePlace::new(file.tree, &with_slashes(root), import);
        let exists = |place: &TreePlace| matches!(self.look_up(place), Ok(Some(_)));
        directory.ancestors().map(in_root).find(exists).as_ref() == Some(file)
    }

    /// Whether versions share `file` on purpose, although it is among the team's sources.
    fn is_library(&self, import: &str, file: &TreePlace) -> bool {
        if import.starts_with("google/") || self.only_defines_options(file) {
            return true;
        }
        let header = self.scan(file, FileHeader::scan).unwrap_or_default();
        let exclusions = &self.loader.options.exclusions;
        is_test_or_third_party(&file.path, &header.package)
            || exclusions.excludes_entry(import, || (*file.path).into())
            || exclusions.excludes_namespace(&header.package)
    }
}

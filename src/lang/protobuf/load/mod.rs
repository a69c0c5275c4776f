//! Loads `.proto` files with their imports.
//!
//! `resolver` finds imported files, `loader` parses and links them, and `affected` selects the
//! files that a change can affect. The result is a [`FileSet`], from `files`.

pub mod files;
mod cache;
mod tree;
mod resolver;
mod loader;
mod affected;

use std::cell::LazyCell;
use std::path::Path;
use std::sync::Arc;

pub use affected::{ChosenFiles, affected_files};
pub use cache::ProtobufCache;
use foldhash::HashMap;
pub use loader::InputSources;
use resolver::NamedFile;
pub use resolver::{ImportResolver, is_import_path};

use super::load::files::{FileSet, SourceText};
use crate::compiler::OPTION_FILES;
use crate::compiler::schema::{Import, ImportKind};
use crate::lang::is_schema;
use crate::lang::loader::{DirectoryInput, FileInput, Loader};
use crate::lang::resolution::Resolution;
use crate::lang::schemas::{Dependency, SetContents};
use crate::model::{InputError, Origin, Result, extensions};
use crate::vfs::is_file_of_type;

pub fn is_proto(path: impl AsRef<Path>) -> bool {
    is_file_of_type(path.as_ref(), extensions::PROTO)
}

/// Loads a single file. Fails if errors prevent comparing it.
pub fn load_file(loader: &Loader, file: FileInput<'_>) -> Result<Arc<FileSet>, Vec<InputError>> {
    let FileInput {
        version,
        tree,
        path,
        root,
        bytes,
        move_candidates,
    } = file;
    let resolver = ImportResolver::for_file(loader, tree, path, root)?;

    let (name, place, text) = if let Some(path) = path {
        let place = resolver.place_of(path)?;
        let mut text = SourceText::new(tree.editable_target(path)?, bytes);
        text.is_confidential = tree.is_confidential(path, is_schema)?;
        (resolver.import_name(&place).to_owned(), Some(place), text)
    } else {
        (
            "stdin.proto".to_owned(),
            None,
            SourceText::new(Origin::Stdin, bytes),
        )
    };

    let texts = HashMap::from_iter([(name.clone(), text)]);
    let move_candidates = match path {
        Some(path) => resolver.move_candidates(path, move_candidates)?,
        None => Vec::new(),
    };
    load_text(
        InputSources::Text { name, place, texts },
        move_candidates,
        &resolver,
        &version.origin,
    )
}

/// Loads source text that is already in memory. Fails if errors prevent comparing it.
pub fn load_text(
    text: InputSources,
    move_candidates: Vec<NamedFile>,
    resolver: &ImportResolver<'_>,
    origin: &Origin,
) -> Result<Arc<FileSet>, Vec<InputError>> {
    let files = loader::load(text, move_candidates, resolver, origin)?;
    match files.fatal_errors() {
        Some(errors) => Err(errors),
        None => Ok(Arc::new(
            files.excluding(&resolver.loader.options.exclusions),
        )),
    }
}

/// Loads a directory, restricted to the affected files if a selection was made.
pub fn load_directory(loader: &Loader, directory: &DirectoryInput<'_>) -> Result<Arc<FileSet>> {
    let mut resolver =
        ImportResolver::for_directory(loader, directory.tree, directory.path, directory.root)?;
    let chosen = directory
        .selection
        .and_then(|selection| selection.affected.as_ref())
        .filter(|chosen| chosen.directory == directory.path);
    let files = match chosen {
        Some(chosen) => chosen.files.clone(),
        None => resolver.named_files(directory.path, directory.files.iter().copied())?,
    };
    resolver.prepare_to_read(&files)?;
    let mut move_candidates = resolver.move_candidates(
        directory.path,
        directory
            .selection
            .map_or(&[], |selection| &selection.move_candidates),
    )?;
    move_candidates.extend(resolver.adopted_files()?);
    let names_in_modules = files
        .iter()
        .chain(&move_candidates)
        .filter_map(|file| Some((file.name.clone(), resolver.name_in_module(&file.place)?)))
        .collect();

    let selection = chosen.map(|chosen| chosen.selection);
    let place = resolver.place_of_directory(directory.path)?;
    let mut files = loader::load(
        InputSources::Files {
            directory: place.clone(),
            files,
            selection,
        },
        move_candidates,
        &resolver,
        &directory.version.origin,
    )?;
    match chosen {
        Some(chosen) => files.resolutions.clone_from(&chosen.resolutions),
        // Files are only chosen for two versions, where sharing would take more time than it saves.
        None => loader.caches.protobuf.share_messages(&mut files),
    }
    files.names_in_modules = names_in_modules;
    if directory.files.is_empty()
        && let Some(dependencies) = resolver.dependencies_above(&place)
    {
        files.locks.users.insert(Arc::default(), dependencies);
    }
    if let Some(selection) = directory.selection {
        files.shared_types.clone_from(&selection.shared_types);
    }
    Ok(Arc::new(files.excluding(&loader.options.exclusions)))
}

impl SetContents for FileSet {
    fn file_origins(&self) -> Vec<&Origin> {
        self.origins().collect()
    }

    fn declared_names(&self) -> Vec<&str> {
        let messages = self.pool().messages.iter();
        messages
            .filter(|message| self.is_own(message.file))
            .map(|message| &*message.name)
            .collect()
    }

    fn namespaces(&self) -> Vec<&str> {
        self.pool()
            .files
            .iter()
            .map(|file| &*file.package)
            .collect()
    }

    fn dependencies(&self) -> Vec<Dependency<'_>> {
        let used_by_production = self.imported_by_production();
        let mut unknown_types = self.pool().unknown_types();
        let lacks_own_types = unknown_types.any(|name| !name.starts_with("google."));
        let mut dependencies = Vec::new();
        for file in &self.pool().files {
            // The file of a custom option such as `(acme.secret)` may be any import that provides no type.
            let has_only_options = LazyCell::new(|| {
                !(file.has_unknown_types && lacks_own_types)
                    && self
                        .text(&file.name)
                        .is_some_and(|text| has_custom_option(&text))
            });
            let is_common_library = |import: &Import| {
                import.written.starts_with("google/")
                    || OPTION_FILES
                        .iter()
                        .any(|known| *known.path == *import.written)
                    || (import.is_missing && import.kind != ImportKind::Public && *has_only_options)
            };
            let is_from_tests =
                file.is_test_or_third_party() && !used_by_production.contains(&*file.name);
            dependencies.extend(file.imports.iter().map(|import| Dependency {
                path: Some(&import.written),
                is_missing: import.is_missing,
                is_common_library: is_common_library(import),
                is_from_tests,
            }));
        }
        dependencies
    }

    fn resolutions(&self) -> Vec<Resolution> {
        self.resolutions.clone()
    }

    fn estimated_bytes(&self) -> u64 {
        const DECLARATION_BYTES: usize = 150;
        let texts: usize = self.texts.values().map(SourceText::kept_bytes).sum();
        (self.pool().declaration_count() * DECLARATION_BYTES + texts) as u64
    }

    fn has_file(&self, file: &str) -> bool {
        self.texts.contains_key(file)
    }

    fn has_errors_in(&self, file: &str) -> bool {
        self.is_broken(file)
    }

    fn fatal_errors(&self) -> Option<Vec<InputError>> {
        // Unread files are identical in both versions, so treat them as valid files that were
        // compared successfully.
        let has_valid_file = self.is_partial()
            || self.excluded_count() > 0
            || self
                .own_files()
                .iter()
                .any(|id| !self.pool()[*id].is_broken);
        if has_valid_file || self.broken().is_empty() {
            return None;
        }
        Some(self.errors())
    }
}

fn has_custom_option(text: &[u8]) -> bool {
    let mut before_parentheses = text.split(|&byte| byte == b'(').map(<[u8]>::trim_ascii_end);
    before_parentheses
        .any(|text| text.ends_with(b"option") || matches!(text.last(), Some(b'[' | b',')))
}

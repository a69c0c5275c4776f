//! Linked files: sources with their imports, or a descriptor set.
//!
//! A [`Pool`] only has declarations. A [`FileSet`] adds what reports need to know about an input:
//! which files it consists of, which of them have errors, where a declaration is in the text, and
//! which message is the root.
//!
//! The files that the input consists of are called its *own* files. All other files are only there
//! because an own file imports them.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::source_info::SourceInfo;
use super::source_text::SourceText;
use crate::lang::protobuf::schema::{
    DescriptorPath, ElementId, File, FileId, LinkError, MessageId, Pool,
};
use crate::model::{
    ErrorKind, Exclusions, InputError, Location, Origin, Result, SourceFile, is_test_or_third_party,
};
use crate::wording;

/// How many errors of one input are reported.
pub const MAX_ERRORS: usize = 100;

/// Linked files. The default has none, like a schema that was deleted.
#[derive(Debug, Default)]
pub struct FileSet {
    pool: Arc<Pool>,
    /// The files that the input consists of, sorted by name.
    own_files: Vec<FileId>,
    /// For each file of the pool, whether it is in `own_files`.
    is_own: Vec<bool>,
    /// The texts of sources by their names in the pool. Built-in files have none.
    pub texts: HashMap<Arc<str>, SourceText>,
    /// The positions of declarations, if this is a descriptor set.
    pub(super) source_info: Option<SourceInfo>,
    /// Files with errors, sorted by name.
    broken: Vec<BrokenFile>,
    /// The own and the imported files that were excluded.
    excluded: HashSet<FileId>,
    /// How many of the excluded files were own files before.
    excluded_own_count: usize,
    /// Whether the input is a directory or a descriptor set. Then the name of each file is its
    /// import path, whereas a single file may have any name.
    pub is_tree: bool,
    /// What turns the name of an own file into its path in the repository: `proto/` if the file
    /// `proto/shop/order.proto` is named `shop/order.proto`.
    pub prefix: String,
    /// How the own files were chosen, if only those that a change can affect were read.
    pub selection: Option<FileSelection>,
}

/// What is known about the files of a directory before any of them is parsed.
#[derive(Clone, Copy, Debug, Default)]
pub struct FileSelection {
    /// How many were edited, added or deleted, without the excluded ones.
    pub changed: usize,
    /// How many are not read, because no change can affect them, without the excluded ones.
    pub unread: usize,
    /// How many are not read, and are excluded anyway.
    pub unread_excluded: usize,
}

/// A file that cannot be compared.
#[derive(Debug)]
pub struct BrokenFile {
    /// Its name in the pool.
    pub name: Arc<str>,
    /// What is wrong with it, in the order of the text.
    pub errors: Vec<InputError>,
}

impl FileSet {
    /// Returns a set without errors or positions. `own_names` are the import paths of the files
    /// that the input consists of.
    pub fn new(pool: impl Into<Arc<Pool>>, own_names: &[Arc<str>]) -> Self {
        let pool = pool.into();
        let own_names: HashSet<&str> = own_names.iter().map(|name| &**name).collect();

        let is_own: Vec<bool> = pool
            .files
            .iter()
            .map(|file| own_names.contains(&*file.name))
            .collect();
        let own_files = pool
            .file_ids()
            .filter(|id| is_own[id.index()])
            .sorted_by_key(|id| &pool[*id].name)
            .collect();

        Self {
            pool,
            own_files,
            is_own,
            ..Self::default()
        }
    }

    /// Returns all files and their declarations.
    pub fn pool(&self) -> &Arc<Pool> {
        &self.pool
    }

    /// Whether a file belongs to the input, rather than being imported from elsewhere.
    pub fn is_own(&self, file: FileId) -> bool {
        self.is_own[file.index()]
    }

    /// Returns the files that the input consists of, sorted by name.
    pub fn own_files(&self) -> &[FileId] {
        &self.own_files
    }

    /// Whether one of the [own files](Self::own_files) has this name.
    pub fn has_own_file(&self, name: &str) -> bool {
        self.own_files
            .binary_search_by_key(&name, |id| &*self.pool[*id].name)
            .is_ok()
    }

    /// Whether the input has more files than were read. The other version has the same ones.
    pub fn is_partial(&self) -> bool {
        let selection = self.selection.unwrap_or_default();
        selection.unread + selection.unread_excluded > 0
    }

    /// Returns how many files of the input were not read, without the excluded ones.
    pub fn unread_count(&self) -> usize {
        self.selection.unwrap_or_default().unread
    }

    /// Returns the names of all files that production files import, directly or not.
    pub fn imported_by_production(&self) -> HashSet<&str> {
        let by_name: HashMap<&str, &File> = self
            .pool
            .files
            .iter()
            .map(|file| (&*file.name, file))
            .collect();
        let own_files = self.own_files.iter().map(|&id| &self.pool[id]);
        let mut pending: Vec<&File> = own_files
            .filter(|file| !file.is_test_or_third_party())
            .collect();

        let mut imported = HashSet::default();
        while let Some(file) = pending.pop() {
            for import in &file.imports {
                if imported.insert(&*import.path) {
                    pending.extend(by_name.get(&*import.path));
                }
            }
        }
        imported
    }

    /// Returns the files that still import a deleted file.
    pub fn importers_of_missing(&self, name: &str) -> impl Iterator<Item = &File> {
        self.pool.files.iter().filter(move |file| {
            let mut missing = file.imports.iter().filter(|import| import.is_missing);
            missing.any(|import| Path::new(name).ends_with(&*import.written))
        })
    }

    /// Returns the own files that no other own file imports. Root messages are usually in them.
    pub fn top_files(&self) -> Vec<FileId> {
        let imported: HashSet<&str> = self
            .own_files
            .iter()
            .flat_map(|id| &self.pool[*id].imports)
            .map(|import| &*import.path)
            .collect();

        let mut top_files: Vec<FileId> = self
            .own_files
            .iter()
            .copied()
            .filter(|id| !imported.contains(&*self.pool[*id].name))
            .collect();

        // If the files import each other in a cycle, each one is imported. Use the last one then.
        if top_files.is_empty()
            && let Some(&last) = self.own_files.last()
        {
            top_files.push(last);
        }
        top_files
    }
}

/// Excluded files.
impl FileSet {
    /// Treats the excluded files as if they were only imported. Those that are excluded by their
    /// name or their path in the repository also lose their errors.
    #[must_use]
    pub fn excluding(mut self, exclusions: &Exclusions) -> Self {
        let prefix = &self.prefix;
        let has_excluded_path = |name: &str| {
            exclusions.has_path(name) || exclusions.has_path(&format!("{prefix}{name}"))
        };
        self.broken.retain(|file| !has_excluded_path(&file.name));

        for id in self.pool.file_ids() {
            let file = &self.pool[id];
            if !has_excluded_path(&file.name) && !exclusions.has_namespace(&file.package) {
                continue;
            }
            self.excluded.insert(id);
            if self.is_own[id.index()] {
                self.is_own[id.index()] = false;
                self.excluded_own_count += 1;
            }
        }
        self.own_files.retain(|id| self.is_own[id.index()]);
        self
    }

    /// Returns how many files of the input were excluded, whether they were read or not.
    pub fn excluded_count(&self) -> usize {
        self.excluded_own_count + self.selection.unwrap_or_default().unread_excluded
    }

    /// Whether an own or imported file was excluded.
    pub fn is_excluded(&self, file: FileId) -> bool {
        self.excluded.contains(&file)
    }
}

/// Files with errors.
impl FileSet {
    /// Adds the errors of the files that could not be parsed or linked. Call this once the texts or
    /// the source info are set, because it looks up the positions of the errors.
    pub fn add_errors(
        &mut self,
        unparsed: Vec<BrokenFile>,
        link_errors: Vec<LinkError>,
        input: &Origin,
    ) {
        let mut errors_by_file: BTreeMap<Arc<str>, Vec<InputError>> = unparsed
            .into_iter()
            .map(|file| (file.name, file.errors))
            .collect();

        for error in link_errors {
            // Once there are more broken files than errors to report, keep only one error for each
            // file. That one is needed: a file without errors would be compared as if it were fine.
            let has_many_files = errors_by_file.len() > MAX_ERRORS;
            let errors = errors_by_file.entry(Arc::clone(&error.file)).or_default();
            if errors.is_empty() || !has_many_files {
                errors.push(self.to_input_error(error, input));
            }
        }

        for (name, mut errors) in errors_by_file {
            errors.sort_by_key(|error| {
                let location = error.location.as_ref()?;
                Some((location.line, location.column))
            });
            self.broken.push(BrokenFile { name, errors });
        }
    }

    /// Converts an error of the linker, and looks up its position. If there is no position, the
    /// message starts with the name of the file instead.
    fn to_input_error(&self, error: LinkError, input: &Origin) -> InputError {
        let LinkError {
            file,
            path,
            mut message,
            help,
        } = error;

        let location = self.locate_path(&DescriptorPath {
            file: Arc::clone(&file),
            path,
            map_field: None,
        });
        if location.is_none() {
            message = format!("{file}: {message}");
        }

        InputError {
            help,
            location,
            ..InputError::new(ErrorKind::InvalidSchema, input, message)
        }
    }

    /// Returns the files that cannot be compared, sorted by name.
    pub fn broken(&self) -> &[BrokenFile] {
        &self.broken
    }

    /// Whether the file with this name has errors.
    pub fn is_broken(&self, name: &str) -> bool {
        self.broken
            .binary_search_by(|file| (*file.name).cmp(name))
            .is_ok()
    }

    /// Returns the errors of all files. After [`MAX_ERRORS`] of them, a last one says how many more
    /// there are.
    pub fn errors(&self) -> Vec<InputError> {
        let mut remaining = self.broken.iter().flat_map(|file| &file.errors);
        let mut errors: Vec<InputError> = remaining.by_ref().take(MAX_ERRORS).cloned().collect();

        if let Some(first_omitted) = remaining.next() {
            let message = format!("and {} more", 1 + remaining.count());
            errors.push(InputError::new(
                first_omitted.kind,
                &first_omitted.input,
                message,
            ));
        }
        errors
    }
}

/// Texts and positions.
impl FileSet {
    /// Whether these are sources, and not a descriptor set.
    pub fn has_sources(&self) -> bool {
        self.source_info.is_none()
    }

    /// Returns the text of a file, or `None` for built-in files and descriptor sets.
    pub fn text(&self, name: &str) -> Option<Cow<'_, [u8]>> {
        self.texts.get(name).map(SourceText::read_again)
    }

    /// Returns the position of a declaration, if it is known.
    pub fn locate(&self, element: ElementId) -> Option<Location> {
        self.locate_path(&self.pool.descriptor_path(element))
    }

    /// Returns the position of a declaration, or of the innermost one around it that has one.
    fn locate_path(&self, wanted: &DescriptorPath) -> Option<Location> {
        match &self.source_info {
            Some(source_info) => source_info.locate(wanted),
            None => self.texts.get(&*wanted.file)?.locate(&wanted.path),
        }
    }

    /// Returns where a source was read, or `None` for built-in files and descriptor sets.
    pub fn origin(&self, file: FileId) -> Option<&Origin> {
        let text = self.texts.get(&*self.pool[file].name)?;
        Some(&text.origin)
    }

    /// Returns the path of [`Self::origin`].
    pub fn path(&self, file: FileId) -> Option<&str> {
        self.origin(file).map(Origin::path)
    }

    /// Returns where all sources were read, in no particular order.
    pub fn origins(&self) -> impl Iterator<Item = &Origin> {
        self.texts.values().map(|text| &text.origin)
    }
}

/// Root messages.
impl FileSet {
    /// Returns the messages that may be the root: the top-level ones of [`Self::top_files`].
    pub fn roots(&self) -> Vec<MessageId> {
        self.top_files()
            .iter()
            .flat_map(|file| self.pool.top_level_messages(*file))
            .collect()
    }

    /// Finds a root message by its full name, or by an alias that the broker accepts, such as
    /// `Order` or `.Order` for `shop.Order`. Without a name, it is the only top-level message.
    ///
    /// # Errors
    ///
    /// If the message does not exist or two own files declare it, or if no name is given and there
    /// is not exactly one message.
    pub fn root(&self, name: Option<&str>, input: &Origin) -> Result<MessageId> {
        let Some(name) = name else {
            return self.only_root(input);
        };
        if let Some(message) = self.message_named(name, input)? {
            return Ok(message);
        }

        // No message has this full name, so try it as an alias.
        for file in self.top_files() {
            if let Some(message) = self.pool.find_root_in(file, name) {
                return Ok(message);
            }
        }
        Err(self.unknown_root_error(name, input))
    }

    /// Finds the message with a full name, but not the entry of a map. One in an own file is
    /// preferred to an imported one. Fails if two own files declare it.
    fn message_named(&self, name: &str, input: &Origin) -> Result<Option<MessageId>> {
        let pool = &*self.pool;
        let candidates: Vec<MessageId> = pool
            .message_ids()
            .filter(|id| *pool[*id].name == *name && !pool[*id].map_entry)
            .collect();
        let in_own_files: Vec<MessageId> = candidates
            .iter()
            .copied()
            .filter(|id| self.is_own(pool[*id].file))
            .collect();

        match in_own_files[..] {
            [] => Ok(candidates.first().copied()),
            [only] => Ok(Some(only)),
            [first, second, ..] => {
                let message = format!(
                    "two files declare `{}`: `{}` and `{}`",
                    wording::cut(name),
                    wording::cut(self.file_name_of(first)),
                    wording::cut(self.file_name_of(second)),
                );
                let help = "pass only one of them";
                Err(InputError::new(ErrorKind::NoRoot, input, message).help(help))
            }
        }
    }

    /// Returns the name of the file that declares a message.
    fn file_name_of(&self, message: MessageId) -> &str {
        let file = self.pool[message].file;
        &self.pool[file].name
    }

    /// Returns the only message that may be the root. Fails if there are several, or none.
    fn only_root(&self, input: &Origin) -> Result<MessageId> {
        match self.roots().as_slice() {
            [only] => Ok(*only),
            [] => Err(InputError::new(
                ErrorKind::NoRoot,
                input,
                "declares no message",
            )),
            several => {
                let names = wording::list(several.iter().map(|id| &*self.pool[*id].name));
                let message = format!("declares several messages: {names}");
                let help = "choose the root message of the topic: `--root NAME`";
                Err(InputError::new(ErrorKind::NoRoot, input, message).help(help))
            }
        }
    }

    /// Returns the error for a root message that does not exist. It suggests a similar name, if
    /// there is one.
    fn unknown_root_error(&self, name: &str, input: &Origin) -> InputError {
        let likely_roots_first = self.roots().into_iter().chain(self.pool.message_ids());
        let known_names = likely_roots_first
            .map(|id| &self.pool[id])
            .filter(|message| !message.map_entry)
            .map(|message| &*message.name);
        let nearest = wording::nearest(name, known_names);

        let message = format!("no file declares a message `{}`", wording::cut(name));
        InputError {
            help: nearest.map(|nearest| format!("did you mean `{nearest}`?")),
            ..InputError::new(ErrorKind::UnknownRoot, input, message)
        }
    }
}

impl File {
    /// Whether the file is in a directory for tests or third-party code.
    pub fn is_test_or_third_party(&self) -> bool {
        is_test_or_third_party(&self.name, &self.package)
    }

    /// Returns the path and the package of the file.
    pub fn to_source_file(&self) -> SourceFile {
        SourceFile::new(&*self.name, &*self.package)
    }
}

//! Linked files: sources with their imports, or a descriptor set. Finds root messages and the positions of declarations.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::schema::{DescriptorPath, ElementId, File, FileId, LinkError, MessageId, Pool};
use super::source_info::SourceInfo;
use super::source_text::SourceText;
use crate::model::{ErrorKind, InputError, Location, Origin, Result};
use crate::wording;

/// How many errors of one input are reported.
pub const MAX_ERRORS: usize = 100;

/// Linked files. The default has none, like a schema that was deleted.
#[derive(Debug, Default)]
pub struct FileSet {
    pool: Arc<Pool>,
    /// The files that the input consists of, sorted by name. The others are only imported.
    own: Vec<FileId>,
    /// For each file of the pool, whether it is in `own`.
    is_own: Vec<bool>,
    /// The texts of sources by their names in the pool. Built-in files have none.
    pub texts: HashMap<Arc<str>, SourceText>,
    /// The positions of declarations, if this is a descriptor set.
    pub(super) source_info: Option<SourceInfo>,
    /// Files with errors, sorted by name.
    broken: Vec<BrokenFile>,
    /// The files that were excluded, and whether each was an own file.
    excluded: HashMap<FileId, bool>,
    /// Whether it is a directory or a descriptor set, in which the names of files say how they are imported.
    pub is_tree: bool,
    /// What the paths of own files have before their names, from the top of the repository.
    pub prefix: String,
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
    /// `own` are the import paths of the files that the input consists of.
    pub fn new(pool: impl Into<Arc<Pool>>, own: &[Arc<str>]) -> Self {
        let pool = pool.into();
        let wanted: HashSet<&str> = own.iter().map(|name| &**name).collect();
        let is_own: Vec<bool> = pool
            .files
            .iter()
            .map(|file| wanted.contains(&*file.name))
            .collect();
        let own = pool
            .file_ids()
            .filter(|id| is_own[id.0 as usize])
            .sorted_by_key(|id| &pool[*id].name)
            .collect();
        Self {
            pool,
            own,
            is_own,
            ..Self::default()
        }
    }

    /// Adds the errors of files that could not be parsed or linked. Their positions must be known by now.
    pub fn add_errors(&mut self, parsed: Vec<BrokenFile>, linked: Vec<LinkError>, input: &Origin) {
        let mut broken: BTreeMap<_, _> = parsed
            .into_iter()
            .map(|file| (file.name, file.errors))
            .collect();
        for error in linked {
            // After many broken files, one error of each is enough. But none may be left out: the others are compared.
            let has_many = broken.len() > MAX_ERRORS;
            let errors = broken.entry(error.file.clone()).or_default();
            if errors.is_empty() || !has_many {
                errors.push(self.link_error(error, input));
            }
        }
        for (name, mut errors) in broken {
            errors.sort_by_key(|error| error.location.as_ref().map(|at| (at.line, at.column)));
            self.broken.push(BrokenFile { name, errors });
        }
    }

    fn link_error(
        &self,
        LinkError {
            file,
            path,
            message,
            help,
        }: LinkError,
        input: &Origin,
    ) -> InputError {
        let location = self.locate_path(&DescriptorPath {
            file: file.clone(),
            path,
            map_field: None,
        });
        let message = if location.is_some() {
            message
        } else {
            format!("{file}: {message}")
        };
        InputError {
            help,
            location,
            ..InputError::new(ErrorKind::InvalidSchema, input, message)
        }
    }

    /// Treats the files of some packages and their subpackages, or those at some paths, as if they were only imported. A pattern
    /// with a `/` is a path, and `*` matches any text.
    pub fn exclude(&mut self, patterns: &[String]) {
        let Self {
            pool,
            own,
            is_own,
            broken,
            prefix,
            excluded,
            ..
        } = self;
        for pattern in patterns {
            let (is_path, matches) = (pattern.contains('/'), wording::exclusion_matcher(pattern));
            let has_path = |name: &str| matches(name) || matches(&format!("{prefix}{name}"));
            let is_it = |file: &File| {
                if is_path {
                    has_path(&file.name)
                } else {
                    matches(&file.package)
                }
            };
            broken.retain(|file| !(is_path && has_path(&file.name)));
            for (id, _) in (0..).zip(&pool.files).filter(|(_, file)| is_it(file)) {
                excluded
                    .entry(FileId(id))
                    .or_insert(std::mem::take(&mut is_own[id as usize]));
            }
        }
        own.retain(|id| is_own[id.0 as usize]);
    }

    /// How many own files were excluded.
    pub fn excluded_count(&self) -> usize {
        self.excluded.values().filter(|was_own| **was_own).count()
    }

    /// Whether an own or imported file was excluded.
    pub fn is_excluded(&self, file: FileId) -> bool {
        self.excluded.contains_key(&file)
    }

    /// The files that cannot be compared.
    pub fn broken(&self) -> &[BrokenFile] {
        &self.broken
    }

    /// Whether the file with this name has errors.
    pub fn is_broken(&self, name: &str) -> bool {
        self.broken
            .binary_search_by(|file| (*file.name).cmp(name))
            .is_ok()
    }

    /// The errors of all files, or the first hundred.
    pub fn errors(&self) -> Vec<InputError> {
        let mut all = self.broken.iter().flat_map(|file| &file.errors);
        let mut errors: Vec<InputError> = all.by_ref().take(MAX_ERRORS).cloned().collect();
        if let Some(next) = all.next() {
            errors.push(InputError::new(
                next.kind,
                &next.input,
                format!("and {} more", 1 + all.count()),
            ));
        }
        errors
    }

    /// Whether these are sources, and not a descriptor set.
    pub fn has_sources(&self) -> bool {
        self.source_info.is_none()
    }

    /// The text of a file. `None` for descriptor sets.
    pub fn text(&self, name: &str) -> Option<Cow<'_, [u8]>> {
        self.texts.get(name).map(SourceText::read_again)
    }

    /// All files and their declarations.
    pub fn pool(&self) -> &Arc<Pool> {
        &self.pool
    }

    /// Whether a file belongs to the input, rather than being imported from elsewhere.
    pub fn is_own(&self, file: FileId) -> bool {
        self.is_own[file.0 as usize]
    }

    /// The files that the input consists of, sorted by name.
    pub fn own_files(&self) -> &[FileId] {
        &self.own
    }

    /// Own files that no other own file imports. Root messages are usually in them.
    pub fn top_files(&self) -> Vec<FileId> {
        let imports = self.own.iter().flat_map(|id| &self.pool[*id].imports);
        let imported: HashSet<&str> = imports.map(|import| &*import.path).collect();
        let top = self
            .own
            .iter()
            .copied()
            .filter(|id| !imported.contains(&*self.pool[*id].name))
            .collect_vec();
        // There are none if all files import each other in a cycle.
        if top.is_empty() {
            self.own.last().copied().into_iter().collect()
        } else {
            top
        }
    }

    /// The position of a declaration, if it is known.
    pub fn locate(&self, part: ElementId) -> Option<Location> {
        self.locate_path(&self.pool.descriptor_path(part))
    }

    /// The position of a declaration, or of the innermost declaration around it that has one.
    fn locate_path(&self, wanted: &DescriptorPath) -> Option<Location> {
        match &self.source_info {
            Some(info) => info.locate(wanted),
            None => self.texts.get(&*wanted.file)?.locate(&wanted.path),
        }
    }

    /// Where a source was read. `None` for built-in files and descriptor sets.
    pub fn origin(&self, file: FileId) -> Option<&Origin> {
        Some(&self.texts.get(&*self.pool[file].name)?.origin)
    }

    /// The path of [`Self::origin`].
    pub fn path(&self, file: FileId) -> Option<&str> {
        self.origin(file).map(Origin::path)
    }

    /// Where all sources were read, in no particular order.
    pub fn origins(&self) -> impl Iterator<Item = &Origin> {
        self.texts.values().map(|text| &text.origin)
    }

    /// The top-level messages that may be the root: those of files that no other file imports.
    pub fn roots(&self) -> Vec<MessageId> {
        self.top_files()
            .iter()
            .flat_map(|file| self.pool.top_level_messages(*file))
            .collect()
    }

    /// Finds a root message by its full name, or by an alias that the broker accepts, such as `Order` or `.Order` for
    /// `shop.Order`. Without a name, it is the only top-level message.
    ///
    /// # Errors
    ///
    /// If the message does not exist, or if no name is given and there are several messages.
    pub fn root(&self, name: Option<&str>, input: &Origin) -> Result<MessageId> {
        let pool = &*self.pool;
        let Some(name) = name else {
            return self.only_root(input);
        };
        let named = pool
            .message_ids()
            .filter(|id| *pool[*id].name == *name && !pool[*id].map_entry)
            .collect_vec();
        let own = named
            .iter()
            .copied()
            .filter(|id| self.is_own(pool[*id].file));
        let file = |id| wording::cut(&pool[pool.file(ElementId::Message(id))].name);
        if let Some([one, other]) = own.clone().map(file).next_array() {
            let message = format!(
                "two files declare `{}`: `{one}` and `{other}`",
                wording::cut(name)
            );
            return Err(
                InputError::new(ErrorKind::NoRoot, input, message).help("pass only one of them")
            );
        }
        let aliased = || {
            self.top_files()
                .iter()
                .find_map(|file| pool.find_root_in(*file, name))
        };
        let found = own.chain(named.first().copied()).next().or_else(aliased);
        found.ok_or_else(|| self.unknown_root(name, input))
    }

    fn only_root(&self, input: &Origin) -> Result<MessageId> {
        let error = |message: &str| InputError::new(ErrorKind::NoRoot, input, message);
        match &self.roots()[..] {
            [only] => Ok(*only),
            [] => Err(error("declares no message")),
            roots => {
                let list = wording::list(roots.iter().map(|id| &*self.pool[*id].name));
                let help = "choose the root message of the topic: `--root NAME`";
                Err(error(&format!("declares several messages: {list}")).help(help))
            }
        }
    }

    fn unknown_root(&self, name: &str, input: &Origin) -> InputError {
        let message = format!("no file declares a message `{}`", wording::cut(name));
        let messages = self
            .roots()
            .into_iter()
            .chain(self.pool.message_ids())
            .map(|id| &self.pool[id]);
        let nearest = wording::nearest(
            name,
            messages.filter(|it| !it.map_entry).map(|it| &*it.name),
        );
        let help = nearest.map(|name| format!("did you mean `{name}`?"));
        InputError {
            help,
            ..InputError::new(ErrorKind::UnknownRoot, input, message)
        }
    }
}

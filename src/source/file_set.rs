//! Linked files: sources with their imports, or a descriptor set. Finds root messages and the positions of declarations.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use foldhash::{HashMap, HashSet};

use super::MaxSize;
use super::error::{InputError, Location, MAX_ERRORS};
use super::read::read_file;
use super::source_info::SourceInfo;
use crate::proto::{Lines, Outline, Span};
use crate::schema::element::DescriptorPath;
use crate::schema::{ElementId, File, FileId, LinkError, MessageId, Pool, Target};
use crate::{parallel, wording};

/// Linked files.
#[derive(Debug)]
pub struct FileSet {
    pool: Arc<Pool>,
    /// The files that the input consists of, sorted by name. The others are only imported.
    own: Vec<FileId>,
    /// For each file of the pool, whether it is in `own`.
    is_own: Vec<bool>,

    source_map: SourceMap,
    /// Files with errors, sorted by name.
    broken: Vec<BrokenFile>,
    /// The files that were excluded, and whether each was an own file.
    excluded: HashMap<FileId, bool>,
    /// The names of own files that were not read, because the proposed schema has the same ones.
    pub(super) skipped: HashSet<Arc<str>>,
    /// What the paths of own files have before their names, from the top of the repository.
    pub(super) prefix: String,
}

/// A file that cannot be compared.
#[derive(Debug)]
pub struct BrokenFile {
    /// Its name in the pool.
    pub name: Arc<str>,
    /// What is wrong with it, in the order of the text.
    pub errors: Vec<InputError>,
}

/// Finds the positions of declarations.
#[derive(Debug)]
pub(super) enum SourceMap {
    /// The texts of sources by import path.
    Sources(HashMap<Arc<str>, SourceText>),
    DescriptorSet(SourceInfo),
}

/// The text of a source. Positions are not stored: the text is parsed again if one is needed.
pub(super) struct SourceText {
    /// The path as shown to the user.
    pub(super) path: Box<str>,
    /// The text, unless it can be read from disk again.
    bytes: Option<Box<[u8]>>,
    /// Where to read it, unless that is `path`.
    on_disk: Option<Box<Path>>,
    /// Boxed, because most texts are never parsed again.
    parsed: OnceLock<Box<(Vec<u8>, Outline, Lines)>>,
}

impl FileSet {
    /// `own` are the import paths of the files that the input consists of.
    pub(super) fn new(pool: Pool, own: &[Arc<str>], source_map: SourceMap) -> Self {
        let wanted: HashSet<&str> = own.iter().map(|name| &**name).collect();
        let mut ids: Vec<FileId> = (0..)
            .zip(&pool.files)
            .filter(|(_, file)| wanted.contains(&*file.name))
            .map(|(at, _)| FileId(at))
            .collect();
        ids.sort_by(|one, other| pool[*one].name.cmp(&pool[*other].name));
        let mut is_own = vec![false; pool.files.len()];
        for id in &ids {
            is_own[id.0 as usize] = true;
        }
        Self {
            own: ids,
            is_own,
            source_map,
            pool: Arc::new(pool),
            broken: Vec::new(),
            excluded: HashMap::default(),
            skipped: HashSet::default(),
            prefix: String::new(),
        }
    }

    /// Adds the errors of files that could not be parsed or linked.
    pub(super) fn add_errors(&mut self, parsed: Vec<BrokenFile>, linked: Vec<LinkError>, input: &str) {
        let mut broken: BTreeMap<Arc<str>, Vec<InputError>> =
            parsed.into_iter().map(|file| (file.name, file.errors)).collect();
        for error in linked {
            // After many broken files, one error of each is enough. But none may be left out: the others are compared.
            let has_many = broken.len() > MAX_ERRORS;
            let errors = broken.entry(error.file.clone()).or_default();
            if errors.is_empty() || !has_many {
                errors.push(link_error(error, &self.source_map, input));
            }
        }
        let file = |(name, mut errors): (Arc<str>, Vec<InputError>)| {
            errors.sort_by_key(|error| error.location.as_ref().map(|at| (at.line, at.column)));
            BrokenFile { name, errors }
        };
        self.broken = broken.into_iter().map(file).collect();
    }

    /// Treats the files of a package and its subpackages, or those at a path, as if they were only imported. `*` in the pattern
    /// matches any text. Returns whether there are such files.
    pub(super) fn exclude(&mut self, pattern: &str) -> bool {
        let Self { pool, own, is_own, broken, prefix, .. } = self;
        let is_path = pattern.contains('/');
        let pattern = pattern.trim_start_matches("./").trim_end_matches('/');
        let patterns = [pattern, &format!("{pattern}{}*", if is_path { '/' } else { '.' })];
        let matches = |text: &str| patterns.iter().any(|pattern| wording::matches(pattern, text));
        let has_path = |name: &str| matches(name) || matches(&format!("{prefix}{name}"));
        let is_it = |file: &File| if is_path { has_path(&file.name) } else { matches(&file.package) };
        let broken_count = broken.extract_if(.., |file| is_path && has_path(&file.name)).count();
        for (id, _) in (0..).zip(&pool.files).filter(|(_, file)| is_it(file)) {
            self.excluded.entry(FileId(id)).or_insert(std::mem::take(&mut is_own[id as usize]));
        }
        own.retain(|id| is_own[id.0 as usize]);

        broken_count > 0 || pool.files.iter().any(is_it)
    }

    /// How many own files were excluded.
    pub fn excluded(&self) -> usize {
        self.excluded.values().filter(|was_own| **was_own).count()
    }

    /// Whether an own or imported file was excluded.
    pub fn is_excluded(&self, file: FileId) -> bool {
        self.excluded.contains_key(&file)
    }

    /// Whether a file was not read, because the proposed schema has the same one.
    pub fn is_skipped(&self, name: &str) -> bool {
        self.skipped.contains(name)
    }

    /// Whether the proposed schema has the same files and declarations.
    pub fn is_identical(&self, proposed: &Self) -> bool {
        if self.skipped.is_empty() {
            return self.pool == proposed.pool;
        }
        // Built-in files are only there if they are imported.
        let count = |it: &Self| {
            let ids = (0..).map(FileId).take(it.pool.files.len());
            ids.filter_map(|id| it.path(id)).count() + it.skipped.len()
        };
        count(self) == count(proposed) && self.pool.is_part_of(&proposed.pool)
    }

    /// Whether the proposed schema has a source with the same name but different text.
    pub fn has_other_text(&self, proposed: &Self) -> bool {
        let [SourceMap::Sources(old), SourceMap::Sources(new)] = [&self.source_map, &proposed.source_map]
        else {
            return false;
        };
        let pairs = old.iter().filter_map(|(name, was)| Some([was, new.get(name)?])).collect();
        let differs = |pair: [&SourceText; 2]| {
            let [was, is] = pair.map(SourceText::read);
            // Git may convert line endings.
            was != is
                && !was.iter().filter(|byte| **byte != b'\r').eq(is.iter().filter(|byte| **byte != b'\r'))
        };
        parallel::map(pairs, 64, differs).contains(&true)
    }

    /// The files that cannot be compared.
    pub fn broken(&self) -> &[BrokenFile] {
        &self.broken
    }

    /// Whether the file with this name has errors.
    pub fn is_broken(&self, name: &str) -> bool {
        self.broken.binary_search_by(|file| (*file.name).cmp(name)).is_ok()
    }

    /// All errors of all files, if there are any.
    pub fn error(&self) -> Option<InputError> {
        InputError::all(self.broken.iter().flat_map(|file| file.errors.iter().cloned()).collect())
    }

    /// All errors, unless the files come from a descriptor set, in which the broker may accept them.
    pub(super) fn source_error(&self) -> Option<InputError> {
        matches!(self.source_map, SourceMap::Sources(_)).then(|| self.error()).flatten()
    }

    /// The text of a file. `None` for descriptor sets.
    pub fn text(&self, name: &str) -> Option<Cow<'_, [u8]>> {
        match &self.source_map {
            SourceMap::Sources(texts) => texts.get(name).map(SourceText::read),
            SourceMap::DescriptorSet(_) => None,
        }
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
    pub fn own(&self) -> &[FileId] {
        &self.own
    }

    /// Own files that no other own file imports. Root messages are usually in them.
    pub fn top(&self) -> Vec<FileId> {
        let imports = self.own.iter().flat_map(|id| &self.pool[*id].imports);
        let imported: HashSet<&str> = imports.map(|import| &*import.path).collect();
        let mut top: Vec<FileId> =
            self.own.iter().copied().filter(|id| !imported.contains(&*self.pool[*id].name)).collect();
        if top.is_empty() {
            // All files import each other in a cycle.
            top.extend(self.own.last());
        }
        top
    }

    /// The position of a declaration, if it is known.
    pub fn locate(&self, part: ElementId) -> Option<Location> {
        self.source_map.locate(&self.pool.descriptor_path(part))
    }

    /// The path of a source as shown to the user.
    pub fn path(&self, file: FileId) -> Option<&str> {
        let SourceMap::Sources(texts) = &self.source_map else { return None };
        Some(&texts.get(&*self.pool[file].name)?.path)
    }

    /// The paths of the sources as shown to the user.
    pub(super) fn paths(&self) -> Vec<&str> {
        match &self.source_map {
            SourceMap::Sources(texts) => texts.values().map(|text| &*text.path).collect(),
            SourceMap::DescriptorSet(_) => Vec::new(),
        }
    }

    /// The top-level messages that may be the root: those of files that no other file imports.
    pub(super) fn roots(&self) -> Vec<MessageId> {
        self.top().iter().flat_map(|file| self.pool.top_level(*file)).collect()
    }

    /// Finds a root message by its full name, or by an alias that the broker accepts, such as `Order` or `.Order` for
    /// `shop.Order`. Without a name, it is the only top-level message.
    ///
    /// # Errors
    ///
    /// If the message does not exist, or if no name is given and there are several messages.
    pub(super) fn root(&self, name: Option<&str>, input: &str) -> Result<MessageId, InputError> {
        let pool = &*self.pool;
        let Some(name) = name else {
            let roots = self.roots();
            return match roots[..] {
                [only] => Ok(only),
                _ => Err(self.no_root(&roots, input)),
            };
        };
        let named: Vec<MessageId> =
            pool.message_ids().filter(|id| *pool[*id].name == *name && !pool[*id].map_entry).collect();
        let own: Vec<MessageId> = named.iter().copied().filter(|id| self.is_own(pool[*id].file)).collect();
        match own[..] {
            [first, second, ..] => {
                let [one, other] = [first, second].map(|id| wording::cut(&pool[pool[id].file].name));
                let message = format!("two files declare `{}`: `{one}` and `{other}`", wording::cut(name));
                return Err(InputError::new("ambiguous-root", input, message).help("pass only one of them"));
            }
            [only] => return Ok(only),
            [] => {}
        }
        let aliased = || self.top().iter().find_map(|file| pool.find_root_in(*file, name));
        named.first().copied().or_else(aliased).ok_or_else(|| self.unknown_root(name, input))
    }

    fn no_root(&self, roots: &[MessageId], input: &str) -> InputError {
        let top = self.top();
        let files = wording::list(top.iter().map(|file| &*self.pool[*file].name));
        let declare = if top.len() == 1 { "declares" } else { "declare" };
        if roots.is_empty() {
            return InputError::new("no-root", input, format!("{files} {declare} no message"));
        }
        let used: HashSet<Target> =
            self.pool.messages.iter().flat_map(|it| &it.fields).map(|it| it.target).collect();
        let unused = roots.iter().find(|id| !used.contains(&Target::Message(**id)));
        let first = &self.pool[*unused.unwrap_or(&roots[0])].name;
        let list = wording::list(roots.iter().map(|id| &*self.pool[*id].name));
        let message = format!("{files} {declare} {} messages: {list}", roots.len());
        InputError::new("no-root", input, message)
            .help(format!("choose the root message of the topic: `--root {first}`"))
    }

    fn unknown_root(&self, name: &str, input: &str) -> InputError {
        let message = format!("no file declares a message `{}`", wording::cut(name));
        let error = InputError::new("unknown-root", input, message);
        if let Some(service) = self.pool.services.iter().find(|service| *service.name == *name) {
            return error.help(format!(
                "it is a service: check its file, `{}`, without `--root`",
                self.pool[service.file].name
            ));
        }
        let roots = self.roots();
        let full_name = |id: &MessageId| &*self.pool[*id].name;
        let all =
            self.pool.message_ids().filter(|id| !self.pool[*id].map_entry).map(|id| &*self.pool[id].name);
        match (wording::nearest(name, roots.iter().map(full_name).chain(all)), &roots[..]) {
            (Some(near), _) => error.help(format!("did you mean `{near}`?")),
            (None, []) => error.help("the input has no messages"),
            (None, roots) => {
                error.help(format!("the messages are {}", wording::list(roots.iter().map(full_name))))
            }
        }
    }
}

impl SourceMap {
    /// The position of a declaration, or of the innermost declaration around it that has one.
    fn locate(&self, wanted: &DescriptorPath) -> Option<Location> {
        match self {
            Self::Sources(texts) => {
                let text = texts.get(&*wanted.file)?;
                text.nearest(&wanted.path).map(|span| text.location(span))
            }
            Self::DescriptorSet(info) => info.locate(wanted),
        }
    }
}

impl SourceText {
    pub(super) fn new(path: String, bytes: Option<Vec<u8>>) -> Self {
        Self { path: path.into(), bytes: bytes.map(Into::into), on_disk: None, parsed: OnceLock::new() }
    }

    /// The text of a file in a commit that is the same on disk.
    pub(super) fn unchanged(path: String, on_disk: PathBuf) -> Self {
        Self { on_disk: Some(on_disk.into()), ..Self::new(path, None) }
    }

    /// Reads the text from disk, unless it is known.
    pub(super) fn try_read(&self, input: &str, max_size: MaxSize) -> Result<Cow<'_, [u8]>, InputError> {
        let path = || self.on_disk.as_deref().unwrap_or(Path::new(&*self.path));
        match &self.bytes {
            Some(bytes) => Ok(Cow::Borrowed(bytes)),
            None => Ok(Cow::Owned(read_file(path(), input, max_size)?)),
        }
    }

    /// The text. It is empty if the file was removed in the meantime.
    fn read(&self) -> Cow<'_, [u8]> {
        self.try_read("", MaxSize::default()).unwrap_or_default()
    }

    fn parsed(&self) -> &(Vec<u8>, Outline, Lines) {
        self.parsed.get_or_init(|| {
            let text = self.read().into_owned();
            let (outline, lines) = (Outline::new(&text), Lines::new(&text));
            Box::new((text, outline, lines))
        })
    }

    /// The span of a path, or of the innermost element around it that has one.
    fn nearest(&self, path: &[i32]) -> Option<Span> {
        let (text, outline, _) = self.parsed();
        outline.nearest(text, path)
    }

    /// The position of a range of bytes.
    pub(super) fn location(&self, span: Span) -> Location {
        let (text, _, lines) = self.parsed();
        Location::in_text(&self.path, text, lines, span)
    }
}

impl fmt::Debug for SourceText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.path.fmt(f)
    }
}

/// Converts a linker error, and adds its position.
fn link_error(error: LinkError, source_map: &SourceMap, input: &str) -> InputError {
    let LinkError { file, path, message, help } = error;
    let location = source_map.locate(&DescriptorPath { file: file.clone(), path, map_field: None });
    let message = if location.is_some() { message } else { format!("{file}: {message}") };
    InputError { help, location, ..InputError::new("link", input, message) }
}

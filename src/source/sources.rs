//! Reads `.proto` sources and everything that they import, and links them.
//!
//! Files are read and parsed in parallel. Only their declarations stay in memory, not their texts.

use std::borrow::Cow;
use std::collections::VecDeque;
use std::sync::Arc;

use foldhash::{HashMap, HashMapExt, HashSet, HashSetExt};

use super::error::{Location, MAX_ERRORS};
use super::file_set::{BrokenFile, FileSet, SourceMap, SourceText};
use super::import_resolver::{ImportResolver, Place};
use super::{InputError, MaxSize};
use crate::parallel;
use crate::proto::{self, Diagnostic, Lines, Span};
use crate::schema::decode::{MAX_DECLARED, TOO_MANY};
use crate::schema::link::import_root;
use crate::schema::{Declarations, link};
use crate::wording;

/// The maximum number of files in one input, including imports.
const MAX_FILES: usize = 40_000;

/// How many files are read and parsed before the limits are checked again.
const BATCH: usize = 512;

/// The sources that an input consists of, each with its name in the [`Pool`](crate::schema::Pool).
pub(super) enum Own {
    /// Files in a repository or on disk, and the names of those to skip unless another one imports them.
    Files(Vec<(String, Place)>, HashSet<Arc<str>>),
    /// A file that was already read.
    File(String, Place, SourceText),
    /// The texts of a registry response or of standard input by import path, and the one to check.
    Texts(String, HashMap<String, SourceText>),
}

impl Own {
    /// What the paths of the files have before their names.
    fn prefix(&self) -> Option<&str> {
        match self {
            Self::Files(files, _) => files.iter().find_map(|(name, place)| place.path.strip_suffix(name)),
            Self::File(name, place, _) => place.path.strip_suffix(name),
            Self::Texts(..) => None,
        }
    }
}

/// Reads sources and everything that they import.
///
/// Missing imports are no errors: if a type is missing, only its name is compared. Fails if none of the own files can be
/// compared. The error then contains all errors of all files.
pub(super) fn load(
    own: Own,
    import_resolver: &ImportResolver<'_>,
    max_size: MaxSize,
    input: &str,
) -> Result<FileSet, InputError> {
    let mut loader = Loader {
        input,
        import_resolver,
        max_size,
        given: HashMap::new(),
        names: HashMap::new(),
        taken: HashSet::new(),
        skipped: HashSet::new(),
        size: 0,
        declared: 0,
        files: Vec::new(),
        texts: HashMap::new(),
        errors: Vec::new(),
    };
    let prefix = own.prefix().unwrap_or_default().to_owned();
    let queue = VecDeque::from(loader.queue(own)?);
    loader.files.reserve(queue.len());
    loader.texts.reserve(queue.len());
    let names: Vec<Arc<str>> = loader.taken.iter().cloned().collect();
    loader.read(queue)?;
    // Linking needs the most memory.
    drop((loader.names, loader.taken));
    import_resolver.forget_files();
    let mut files = link_sources(loader.files, loader.texts, loader.errors, &names, input);
    (files.skipped, files.prefix) = (loader.skipped, prefix);
    if !files.skipped.is_empty() || files.own().iter().any(|file| !files.pool()[*file].is_broken) {
        return Ok(files);
    }
    Err(files
        .error()
        .unwrap_or_else(|| InputError::new("no-schema", input, "has only links out of the repository")))
}

/// A file to read.
struct Unread {
    name: Arc<str>,
    /// `None` if the file is built in.
    text: Option<SourceText>,
    place: Option<Place>,
    /// The file with the first import statement for it, and the position of the statement.
    from: Option<(Arc<str>, Span)>,
}

/// A file that was read and parsed.
struct ParsedFile {
    declarations: Declarations,
    /// The positions of the imports.
    imports: Vec<Span>,
    errors: Vec<InputError>,
    size: usize,
    declared: usize,
}

struct Loader<'s, 'r> {
    input: &'s str,
    import_resolver: &'s ImportResolver<'r>,
    max_size: MaxSize,
    /// The texts of a registry response that were not imported yet.
    given: HashMap<String, SourceText>,
    /// The name of each file that was read or will be.
    names: HashMap<Place, Arc<str>>,
    /// All names, including those of files without a place.
    taken: HashSet<Arc<str>>,
    /// Own files that nothing has needed so far.
    skipped: HashSet<Arc<str>>,
    /// The total size of the files in bytes.
    size: u64,
    /// The total number of declarations.
    declared: usize,
    files: Vec<Declarations>,
    texts: HashMap<Arc<str>, SourceText>,
    /// Files with syntax errors.
    errors: Vec<BrokenFile>,
}

impl Loader<'_, '_> {
    fn queue(&mut self, own: Own) -> Result<Vec<Unread>, InputError> {
        let files = match own {
            Own::Files(files, skipped) => {
                let mut unread = Vec::with_capacity(files.len() - skipped.len());
                self.names.reserve(files.len());
                self.taken.reserve(files.len());
                for (name, place) in files {
                    if let Some(name) = skipped.get(&*name) {
                        self.taken.insert(Arc::clone(name));
                        self.names.insert(place, Arc::clone(name));
                    } else {
                        let text = self.import_resolver.text(&place, self.input)?;
                        unread.push(Unread {
                            name: name.into(),
                            text: Some(text),
                            place: Some(place),
                            from: None,
                        });
                    }
                }
                self.skipped = skipped;
                unread
            }
            Own::File(name, place, text) => {
                vec![Unread { name: name.into(), text: Some(text), place: Some(place), from: None }]
            }
            Own::Texts(name, mut texts) => {
                let text = texts.remove(&name);
                self.given = texts;
                vec![Unread { name: name.into(), text, place: None, from: None }]
            }
        };
        self.taken.extend(files.iter().map(|file| file.name.clone()));
        self.names.extend(files.iter().filter_map(|file| Some((file.place.clone()?, file.name.clone()))));
        Ok(files)
    }

    /// Reads files and their imports. While one batch is parsed, the imports of the previous one are looked up.
    fn read(&mut self, mut queue: VecDeque<Unread>) -> Result<(), InputError> {
        let (max_size, input) = (self.max_size, self.input);
        let mut parsed = Vec::new();
        while !queue.is_empty() || !parsed.is_empty() {
            let batch: Vec<Unread> = queue.drain(..queue.len().min(BATCH)).collect();
            let (next, imported) = parallel::join(
                !batch.is_empty() && !parsed.is_empty(),
                || parallel::map(batch, 8, |file| (parse(&file, max_size, input), file)),
                || self.add_all(parsed),
            );
            imported?.into_iter().rev().for_each(|file| queue.push_front(file));
            parsed = next;
        }
        Ok(())
    }

    /// Returns the imports that are not known yet.
    fn add_all(
        &mut self,
        files: Vec<(Result<ParsedFile, InputError>, Unread)>,
    ) -> Result<Vec<Unread>, InputError> {
        let mut new = Vec::new();
        for (parsed, file) in files {
            let parsed = parsed.map_err(|error| self.cannot_import(error, &file))?;
            self.add(file, parsed, &mut new)?;
        }
        Ok(new)
    }

    fn add(&mut self, file: Unread, parsed: ParsedFile, new: &mut Vec<Unread>) -> Result<(), InputError> {
        if self.taken.len() > MAX_FILES {
            let message = format!("has more than {MAX_FILES} files with its imports");
            return Err(
                InputError::new("too-many-files", self.input, message).help("check one directory at a time")
            );
        }
        self.size += parsed.size as u64;
        if self.size > self.max_size.bytes() {
            let message = format!("is larger than the limit of {} with its imports", self.max_size);
            return Err(InputError { message, ..self.max_size.exceeded(None, self.input) });
        }
        self.declared = self.declared.saturating_add(parsed.declared);
        if self.declared > MAX_DECLARED {
            return Err(too_many(self.input));
        }
        let Unread { name, text, place, .. } = file;
        self.texts.extend(text.map(|text| (Arc::clone(&name), text)));
        if !parsed.errors.is_empty() {
            let mut errors = parsed.errors;
            if self.errors.len() >= MAX_ERRORS {
                errors.truncate(1);
            }
            self.errors.push(BrokenFile { name, errors });
            return Ok(());
        }

        let root = place.as_ref().and_then(|place| import_root(&place.path, parsed.declarations.package()));
        let mut declarations = parsed.declarations;
        for (import, span) in declarations.imports_mut().iter_mut().zip(parsed.imports) {
            import.resolve(self.import(&import.written, (place.as_ref(), root), (&name, span), new)?);
        }
        self.files.push(declarations);
        Ok(())
    }

    /// The name of the file that an import means, or `None` if there is none. A new file is added to `new`.
    fn import(
        &mut self,
        import: &str,
        (place, root): (Option<&Place>, Option<&str>),
        (from, span): (&Arc<str>, Span),
        new: &mut Vec<Unread>,
    ) -> Result<Option<Arc<str>>, InputError> {
        let from = || Some((Arc::clone(from), span));
        if place.is_none() && self.taken.contains(import) {
            return Ok(Some(import.into()));
        }
        if let Some(text) = self.given.remove(import) {
            self.taken.insert(import.into());
            new.push(Unread { name: import.into(), text: Some(text), place: None, from: from() });
            return Ok(Some(import.into()));
        }
        let Some(found) = self.import_resolver.find(import, place, root) else {
            if proto::bundled(import).is_none() {
                return Ok(None);
            }
            if !self.taken.contains(import) {
                self.taken.insert(import.into());
                new.push(Unread { name: import.into(), text: None, place: None, from: from() });
            }
            return Ok(self.taken.get(import).cloned());
        };
        let name = match self.names.get(&found) {
            Some(name) if self.skipped.remove(name) => name.clone(),
            Some(name) => return Ok(Some(name.clone())),
            None => self.add_name(import, &found),
        };
        let text = self.import_resolver.text(&found, self.input)?;
        new.push(Unread { name: name.clone(), text: Some(text), place: Some(found), from: from() });
        Ok(Some(name))
    }

    /// Names an imported file. The same import may mean different files in different directories.
    fn add_name(&mut self, import: &str, file: &Place) -> Arc<str> {
        let numbered = (2..).map(|number| format!("{import} ({number})").into());
        let mut names = [import.into(), file.path.clone()].into_iter().chain(numbered);
        let name = names.find(|name| !self.taken.contains(name)).unwrap_or_default();
        self.taken.insert(name.clone());
        self.names.insert(file.clone(), name.clone());
        name
    }

    /// Reports an unreadable file at the import statement for it.
    fn cannot_import(&self, error: InputError, file: &Unread) -> InputError {
        let Some((from, span)) = &file.from else { return error };
        let message = format!("cannot import `{}`: {}", wording::cut(&file.name), error.message);
        let location = self.texts.get(from).map(|text| text.location(*span));
        InputError { message, location, ..error }
    }
}

/// Links all files. `errors` are those with syntax errors, and `own` the names of those that the input consists of.
fn link_sources(
    mut files: Vec<Declarations>,
    texts: HashMap<Arc<str>, SourceText>,
    errors: Vec<BrokenFile>,
    own: &[Arc<str>],
    input: &str,
) -> FileSet {
    if !errors.is_empty() {
        let broken: HashSet<&str> = errors.iter().map(|it| &*it.name).collect();
        for import in files.iter_mut().flat_map(Declarations::imports_mut) {
            import.is_missing |= broken.contains(&*import.path);
        }
    }
    let (pool, link_errors) = link(files, None);
    let mut files = FileSet::new(pool, own, SourceMap::Sources(texts));
    files.add_errors(errors, link_errors, input);
    files
}

/// Reads and parses one file. A file without a text is built in.
fn parse(file: &Unread, max_size: MaxSize, input: &str) -> Result<ParsedFile, InputError> {
    let (name, text) = (&*file.name, file.text.as_ref());
    let bytes = match text {
        Some(text) => text.try_read(input, max_size)?,
        None => Cow::Borrowed(proto::bundled(name).unwrap_or_default().as_bytes()),
    };
    // Texts without a place come from a registry, perhaps through standard input.
    let parsed =
        if file.place.is_some() { proto::parse(name, &bytes) } else { proto::parse_generated(name, &bytes) };
    if parsed.declared > MAX_DECLARED {
        return Err(too_many(input));
    }
    Ok(ParsedFile {
        declarations: Declarations::of_source(&parsed.file, &file.name),
        imports: parsed.imports,
        errors: syntax_errors(&parsed.errors, &bytes, text.map_or(name, |text| &text.path), input),
        size: bytes.len(),
        declared: parsed.declared,
    })
}

fn too_many(input: &str) -> InputError {
    InputError::new("too-large", input, format!("its files declare {TOO_MANY}"))
        .help("check one directory at a time")
}

fn syntax_errors(errors: &[Diagnostic], bytes: &[u8], path: &str, input: &str) -> Vec<InputError> {
    if errors.is_empty() {
        return Vec::new();
    }
    let lines = Lines::new(bytes);
    let error = |error: &Diagnostic| InputError {
        help: error.help.as_deref().map(|help| wording::shorten(help.to_owned())),
        location: Some(Location::in_text(path, bytes, &lines, error.span)),
        ..InputError::new("syntax", input, &*error.message)
    };
    errors.iter().map(error).collect()
}

//! Reads `.proto` sources and everything that they import, and links them.
//!
//! Files are read and parsed in parallel. Only their declarations stay in memory, not their texts.

use std::borrow::Cow;
use std::cell::LazyCell;
use std::collections::VecDeque;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::resolver::{ImportResolver, NamedFile, TreePlace};
use crate::model::{ErrorKind, InputError, Lines, Origin, Result};
use crate::protobuf::descriptor::decode::{MAX_DECLARED, TOO_MANY, decode_file};
use crate::protobuf::link::{Declarations, import_root, link};
use crate::protobuf::syntax::{self, Diagnostic, ParsedProto, Span};
use crate::protobuf::{BrokenFile, FileSet, MAX_ERRORS, SourceText};
use crate::pulsar::base_64;
use crate::{parallel, wording};

/// The maximum number of files in one input, including imports.
const MAX_FILES: usize = 40_000;

/// How many files are read and parsed before the limits are checked again.
const BATCH: usize = 512;

/// The sources that an input consists of, each with its name in the [`Pool`](crate::protobuf::schema::Pool).
pub enum InputSources {
    /// Files in a repository or on disk.
    Files(Vec<NamedFile>),
    /// One text that was already read, and those that a registry response has for its imports, all by name.
    Text {
        name: String,
        place: Option<TreePlace>,
        texts: HashMap<String, SourceText>,
    },
}

/// Reads sources and everything that they import.
///
/// Missing imports are no errors: if a type is missing, only its name is compared. Fails if none of the own files can be
/// compared. The error then contains all errors of all files.
pub fn load(
    own: InputSources,
    resolver: &ImportResolver<'_>,
    input: &Origin,
) -> Result<Arc<FileSet>, Vec<InputError>> {
    let mut loader = Loader {
        input,
        resolver,
        found: Found::default(),
    };
    let is_tree = matches!(own, InputSources::Files(..));
    let queue = loader.queue(own)?;
    let names = queue.iter().map(|it| Arc::clone(&it.name)).collect_vec();
    loader.read(queue.into())?;
    resolver.forget_files();
    let mut files = loader.found.link(&names, input);
    files.is_tree = is_tree;
    if files
        .own_files()
        .iter()
        .any(|file| !files.pool()[*file].is_broken)
    {
        return Ok(Arc::new(files));
    }
    if files.broken().is_empty() {
        return Err(
            InputError::new(ErrorKind::NoSchema, input, "contains no `.proto` files").into(),
        );
    }
    Err(files.errors())
}

/// A file to read.
struct Unread {
    name: Arc<str>,
    /// `None` if the file is built in.
    text: Option<SourceText>,
    place: Option<TreePlace>,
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
    input: &'s Origin,
    resolver: &'s ImportResolver<'r>,
    found: Found,
}

/// The files that are known so far.
#[derive(Default)]
struct Found {
    /// The texts of a registry response that were not imported yet.
    given: HashMap<String, SourceText>,
    /// The name of each file that was read or will be.
    names: HashMap<TreePlace, Arc<str>>,
    /// All names, including those of files without a place.
    taken: HashSet<Arc<str>>,
    /// What the paths of own files have before their names.
    prefix: Option<String>,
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
    /// Names the own files.
    fn queue(&mut self, own: InputSources) -> Result<Vec<Unread>> {
        let Self {
            found, resolver, ..
        } = self;
        match own {
            InputSources::Files(files) => {
                // Large inputs need less memory if their tables do not grow step by step.
                found.files.reserve(files.len());
                found.texts.reserve(files.len());
                let unread = |NamedFile { name, place }| {
                    Ok(found.add_own(name, Some(resolver.source_text(&place)?), Some(place)))
                };
                files.into_iter().map(unread).collect()
            }
            InputSources::Text {
                name,
                place,
                mut texts,
            } => {
                let text = texts.remove(&name);
                found.given = texts;
                Ok(vec![found.add_own(name, text, place)])
            }
        }
    }

    /// Reads files and their imports. While one batch is parsed, the imports of the previous one are looked up.
    fn read(&mut self, mut queue: VecDeque<Unread>) -> Result<()> {
        let input = self.input;
        let mut parsed = Vec::new();
        while !queue.is_empty() || !parsed.is_empty() {
            let batch: Vec<Unread> = queue.drain(..queue.len().min(BATCH)).collect();
            let (next, imported) = parallel::join_if(
                !batch.is_empty() && !parsed.is_empty(),
                || parallel::map(batch, 8, |file| (parse(&file, input), file)),
                || self.add_all(parsed),
            );
            imported?
                .into_iter()
                .rev()
                .for_each(|file| queue.push_front(file));
            parsed = next;
        }
        Ok(())
    }

    /// Returns the imports that are not known yet.
    fn add_all(&mut self, files: Vec<(Result<ParsedFile>, Unread)>) -> Result<Vec<Unread>> {
        let mut new = Vec::new();
        for (parsed, file) in files {
            let parsed = parsed.map_err(|error| self.cannot_import(error, &file))?;
            self.add(file, parsed, &mut new)?;
        }
        Ok(new)
    }

    fn add(&mut self, file: Unread, parsed: ParsedFile, new: &mut Vec<Unread>) -> Result<()> {
        self.found.size += parsed.size as u64;
        self.found.declared = self.found.declared.saturating_add(parsed.declared);
        self.check_limits()?;
        let Unread {
            name, text, place, ..
        } = file;
        self.found
            .texts
            .extend(text.map(|text| (Arc::clone(&name), text)));
        if !parsed.errors.is_empty() {
            let most = if self.found.errors.len() >= MAX_ERRORS {
                1
            } else {
                MAX_ERRORS
            };
            let errors = parsed.errors.into_iter().take(most).collect();
            self.found.errors.push(BrokenFile { name, errors });
            return Ok(());
        }

        let root = place
            .as_ref()
            .and_then(|place| import_root(&place.path, parsed.declarations.package()));
        let mut declarations = parsed.declarations;
        for (import, span) in declarations.imports_mut().iter_mut().zip(parsed.imports) {
            import.resolve(self.import(
                &import.written,
                (place.as_ref(), root),
                (&name, span),
                new,
            )?);
        }
        self.found.files.push(declarations);
        Ok(())
    }

    fn check_limits(&self) -> Result<()> {
        if self.found.taken.len() > MAX_FILES {
            return Err(too_large(
                self.input,
                format!("has more than {MAX_FILES} files with its imports"),
            ));
        }
        if self.found.declared > MAX_DECLARED {
            return Err(too_large(
                self.input,
                format!("its files declare {TOO_MANY}"),
            ));
        }
        self.resolver
            .context
            .inputs
            .max_size
            .check(self.found.size, self.input)
    }

    /// The name of the file that an import means, or `None` if there is none. A new file is added to `new`.
    fn import(
        &mut self,
        import: &str,
        (place, root): (Option<&TreePlace>, Option<&str>),
        (from, span): (&Arc<str>, Span),
        new: &mut Vec<Unread>,
    ) -> Result<Option<Arc<str>>> {
        let found = &mut self.found;
        if place.is_none() && found.taken.contains(import) {
            return Ok(Some(import.into()));
        }
        let (name, text, place) = if let Some(text) = found.given.remove(import) {
            (import.into(), Some(text), None)
        } else if let Some(file) = self.resolver.find(import, place, root)? {
            if let Some(known) = found.names.get(&file) {
                return Ok(Some(Arc::clone(known)));
            }
            (
                found.unused_name(import, &file),
                Some(self.resolver.source_text(&file)?),
                Some(file),
            )
        } else if syntax::bundled(import).is_none() {
            return Ok(None);
        } else if let Some(known) = found.taken.get(import) {
            return Ok(Some(Arc::clone(known)));
        } else {
            (import.into(), None, None)
        };
        found.add_name(&name, place.as_ref());
        new.push(Unread {
            name: Arc::clone(&name),
            text,
            place,
            from: Some((Arc::clone(from), span)),
        });
        Ok(Some(name))
    }

    /// Reports an unreadable file at the import statement for it.
    fn cannot_import(&self, error: InputError, file: &Unread) -> InputError {
        let Some((from, span)) = &file.from else {
            return error;
        };
        let message = format!(
            "cannot import `{}`: {}",
            wording::cut(&file.name),
            error.message
        );
        let location = self.found.texts.get(from).map(|text| text.location(*span));
        InputError {
            message,
            location,
            ..error
        }
    }
}

impl Found {
    /// A name for an imported file. The same import may mean different files in different directories.
    fn unused_name(&self, import: &str, file: &TreePlace) -> Arc<str> {
        let numbered = (2..).map(|number| format!("{import} ({number})").into());
        let mut names = [import.into(), file.path.clone()]
            .into_iter()
            .chain(numbered);
        names
            .find(|name| !self.taken.contains(name))
            .unwrap_or_default()
    }

    fn add_name(&mut self, name: &Arc<str>, place: Option<&TreePlace>) {
        self.taken.insert(Arc::clone(name));
        self.names
            .extend(place.map(|place| (place.clone(), Arc::clone(name))));
    }

    fn add_own(
        &mut self,
        name: String,
        text: Option<SourceText>,
        place: Option<TreePlace>,
    ) -> Unread {
        self.prefix = self
            .prefix
            .take()
            .or_else(|| Some(place.as_ref()?.path.strip_suffix(&name)?.to_owned()));
        let name = name.into();
        self.add_name(&name, place.as_ref());
        Unread {
            name,
            text,
            place,
            from: None,
        }
    }

    /// Links all files. `own` are the names of those that the input consists of.
    fn link(mut self, own: &[Arc<str>], input: &Origin) -> FileSet {
        // Linking needs the most memory.
        drop((self.names, self.taken));
        let broken: HashSet<&str> = self.errors.iter().map(|it| &*it.name).collect();
        for import in self.files.iter_mut().flat_map(Declarations::imports_mut) {
            import.is_missing |= broken.contains(&*import.path);
        }
        let (pool, link_errors) = link(self.files, None);
        let mut files = FileSet::new(pool, own);
        (files.texts, files.prefix) = (self.texts, self.prefix.unwrap_or_default());
        files.add_errors(self.errors, link_errors, input);
        files
    }
}

/// Reads and parses one file.
fn parse(file: &Unread, input: &Origin) -> Result<ParsedFile> {
    let bytes = match &file.text {
        Some(text) => text.read()?,
        None => Cow::Borrowed(syntax::bundled(&file.name).unwrap_or_default().as_bytes()),
    };
    // Texts without a place come from a registry, perhaps through standard input.
    if let Some(parsed) = file
        .place
        .is_none()
        .then(|| decode(&file.name, &bytes))
        .flatten()
    {
        return Ok(parsed);
    }
    let parse = if file.place.is_some() {
        syntax::parse
    } else {
        syntax::parse_generated
    };
    let parsed = parse(&file.name, &bytes);
    if parsed.declared > MAX_DECLARED {
        return Err(too_large(input, format!("its files declare {TOO_MANY}")));
    }
    let origin = file.text.as_ref().map_or(input, |text| &text.origin);
    let errors = syntax_errors(&parsed.errors, &bytes, origin, input);
    let (
        declarations,
        ParsedProto {
            imports, declared, ..
        },
    ) = (
        Declarations::from_source(&parsed.file, Arc::clone(&file.name)),
        parsed,
    );
    Ok(ParsedFile {
        declarations,
        imports,
        errors,
        size: bytes.len(),
        declared,
    })
}

/// Reads a `FileDescriptorProto` in base64, which Confluent's clients upload instead of a source.
fn decode(name: &Arc<str>, text: &[u8]) -> Option<ParsedFile> {
    let bytes = base_64::decode(text)
        .ok()
        .filter(|bytes| !bytes.is_empty())?;
    let (file, declared) = decode_file(&bytes).ok()?;
    let mut declarations = Declarations::from_renamed_descriptor(&file, Arc::clone(name));
    let imports = vec![Span::default(); declarations.imports_mut().len()];
    Some(ParsedFile {
        declarations,
        imports,
        errors: Vec::new(),
        size: text.len(),
        declared,
    })
}

fn syntax_errors(
    errors: &[Diagnostic],
    bytes: &[u8],
    file: &Origin,
    input: &Origin,
) -> Vec<InputError> {
    let lines = LazyCell::new(|| Lines::new(bytes));
    let error = |error: &Diagnostic| InputError {
        help: error
            .help
            .as_deref()
            .map(|help| wording::shorten(help.to_owned())),
        location: Some(lines.locate(file, bytes, error.span.range())),
        ..InputError::new(ErrorKind::InvalidSchema, input, &*error.message)
    };
    errors.iter().map(error).collect()
}

fn too_large(input: &Origin, message: String) -> InputError {
    InputError::new(ErrorKind::TooLarge, input, message).help("check one directory at a time")
}

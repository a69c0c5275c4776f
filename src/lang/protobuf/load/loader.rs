//! Reads `.proto` sources and everything that they import, and links them.
//!
//! Files are read and parsed in parallel. Only their declarations stay in memory, not their texts.

use std::borrow::Cow;
use std::collections::VecDeque;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::resolver::{ImportResolver, NamedFile};
use super::tree::TreePlace;
use crate::lang::protobuf::descriptor::decode::{MAX_DECLARED, TOO_MANY, decode_file};
use crate::lang::protobuf::link::{Declarations, import_root, link};
use crate::lang::protobuf::syntax::{self, Diagnostic, Span};
use crate::lang::protobuf::{BrokenFile, FileSelection, FileSet, MAX_ERRORS, SourceText};
use crate::model::{ErrorKind, InputError, Lines, Origin, Result};
use crate::vfs::conceal;
use crate::{base_64, parallel, wording};

/// The maximum number of files in one input, including imports.
const MAX_FILES: usize = 40_000;

/// How many files are read and parsed before the limits are checked again.
const BATCH_SIZE: usize = 512;

/// A batch with fewer files is parsed on one thread.
const MIN_PARALLEL_FILES: usize = 8;

/// The input's own files: the sources that it consists of, as opposed to those that it imports.
/// Each has the name that it gets in the [`Pool`](crate::lang::protobuf::schema::Pool).
pub enum InputSources {
    /// Files in a repository or on disk.
    Files {
        files: Vec<NamedFile>,
        /// How they were chosen, unless they are all files of their directory.
        selection: Option<FileSelection>,
    },
    /// One text that was already read.
    Text {
        name: String,
        /// `None` if the text is from standard input or from a registry.
        place: Option<TreePlace>,
        /// The text itself under `name`, and any imported texts that came from the same registry.
        texts: HashMap<String, SourceText>,
    },
}

/// Reads the sources of an input and everything that they import.
///
/// A missing import is no error: if a type is missing, only its name is compared. Errors in some of
/// the files are kept in the result.
pub fn load(
    sources: InputSources,
    resolver: &ImportResolver<'_>,
    input: &Origin,
) -> Result<FileSet> {
    let (is_tree, selection) = match sources {
        InputSources::Files { selection, .. } => (true, selection),
        InputSources::Text { .. } => (false, None),
    };
    let mut loader = ImportLoader {
        input,
        resolver,
        loaded: LoadedFiles::default(),
    };

    let queue = loader.queue_sources(sources)?;
    let own_names: Vec<Arc<str>> = queue.iter().map(|file| Arc::clone(&file.name)).collect();
    loader.read_with_imports(queue.into())?;
    resolver.forget_lookups();

    let mut files = loader.loaded.link(&own_names, input);
    files.is_tree = is_tree;
    files.selection = selection;

    Ok(files)
}

/// Follows the imports of one input until all of its files are read.
struct ImportLoader<'a, 'context> {
    input: &'a Origin,
    resolver: &'a ImportResolver<'context>,
    loaded: LoadedFiles,
}

/// A file that has its name, and is yet to be read.
struct QueuedFile {
    name: Arc<str>,
    /// `None` if the file is bundled with this program, like `google/protobuf/any.proto`.
    text: Option<SourceText>,
    /// `None` if the file is bundled, or comes from a registry or from standard input.
    place: Option<TreePlace>,
    /// The first import statement for it. `None` for the input's own files.
    imported_by: Option<ImportStatement>,
}

/// Where an import statement is.
struct ImportStatement {
    /// The name of the file that contains it.
    file: Arc<str>,
    span: Span,
}

/// A file that was read and parsed.
struct ParsedFile {
    declarations: Declarations,
    /// The position of each import, in the order of the imports in `declarations`.
    import_spans: Vec<Span>,
    syntax_errors: Vec<InputError>,
    /// The size of the text in bytes.
    size: usize,
    /// How many declarations count towards [`MAX_DECLARED`].
    declaration_count: usize,
}

/// What an import statement refers to.
enum ImportTarget {
    /// The file with this name, which was already read or queued.
    Known(Arc<str>),
    /// A file that nothing has imported so far.
    New(QueuedFile),
    /// There is no such file.
    Missing,
}

impl ImportLoader<'_, '_> {
    /// Names the input's own files, and returns them as the first files to read.
    fn queue_sources(&mut self, sources: InputSources) -> Result<Vec<QueuedFile>> {
        match sources {
            InputSources::Files { files, .. } => {
                // Large inputs need less memory if their tables do not grow step by step.
                self.loaded.declarations.reserve(files.len());
                self.loaded.texts.reserve(files.len());

                let mut queue = Vec::with_capacity(files.len());
                for NamedFile { name, place } in files {
                    let text = self.resolver.source_text(&place)?;
                    queue.push(self.loaded.record_own_file(name, Some(text), Some(place)));
                }
                Ok(queue)
            }
            InputSources::Text {
                name,
                place,
                mut texts,
            } => {
                let text = texts.remove(&name);
                self.loaded.registry_texts = texts;
                Ok(vec![self.loaded.record_own_file(name, text, place)])
            }
        }
    }

    /// Reads the queued files and all that they import, in batches. While other threads parse one
    /// batch, this thread looks up the imports of the previous one.
    fn read_with_imports(&mut self, mut queue: VecDeque<QueuedFile>) -> Result<()> {
        let input = self.input;
        let mut previous_batch = Vec::new();
        while !queue.is_empty() || !previous_batch.is_empty() {
            let batch_size = queue.len().min(BATCH_SIZE);
            let batch: Vec<QueuedFile> = queue.drain(..batch_size).collect();

            let is_worth_a_thread = !batch.is_empty() && !previous_batch.is_empty();
            let (parsed_batch, new_imports) = parallel::join_if(
                is_worth_a_thread,
                || parse_batch(batch, input),
                || self.add_batch(previous_batch),
            );

            // The new imports are read next, in the order in which they were found.
            for file in new_imports?.into_iter().rev() {
                queue.push_front(file);
            }
            previous_batch = parsed_batch;
        }
        Ok(())
    }

    /// Adds parsed files to those that are loaded. Returns the files that they import, unless these
    /// are already known. Fails at the first file that could not be read.
    fn add_batch(
        &mut self,
        batch: Vec<(QueuedFile, Result<ParsedFile>)>,
    ) -> Result<Vec<QueuedFile>> {
        let mut new_imports = Vec::new();
        for (file, parsed) in batch {
            let parsed = parsed.map_err(|error| self.point_at_import(error, &file))?;
            self.add_file(file, parsed, &mut new_imports)?;
        }
        Ok(new_imports)
    }

    /// Adds one parsed file, and resolves its imports. Imported files that are not known yet are
    /// pushed to `new_imports`. Of a file with syntax errors, only the text and errors are kept.
    ///
    /// Fails if the input has become too large.
    fn add_file(
        &mut self,
        file: QueuedFile,
        mut parsed: ParsedFile,
        new_imports: &mut Vec<QueuedFile>,
    ) -> Result<()> {
        self.loaded.add_to_totals(&parsed);
        self.check_limits()?;

        let errors = self.errors_to_show(&file, std::mem::take(&mut parsed.syntax_errors))?;
        if let Some(text) = file.text {
            self.loaded.texts.insert(Arc::clone(&file.name), text);
        }
        if !errors.is_empty() {
            self.loaded.add_broken_file(file.name, errors);
            return Ok(());
        }

        self.resolve_imports(&mut parsed, &file.name, file.place.as_ref(), new_imports)?;
        self.loaded.declarations.push(parsed.declarations);
        Ok(())
    }

    /// Returns the syntax errors of a file, unless they would quote a secret. Anything can be
    /// imported, such as `.env`.
    fn errors_to_show(
        &self,
        file: &QueuedFile,
        errors: Vec<InputError>,
    ) -> Result<Vec<InputError>> {
        if !errors.is_empty()
            && let (Some(place), Some(text)) = (&file.place, &file.text)
            && self.resolver.is_confidential(place)?
        {
            return Ok(vec![conceal(&text.origin)]);
        }
        Ok(errors)
    }

    /// Tells each import of a parsed file which file it means. `file_name` and `place` are those of
    /// the parsed file. Imported files that are not known yet are pushed to `new_imports`.
    fn resolve_imports(
        &mut self,
        parsed: &mut ParsedFile,
        file_name: &Arc<str>,
        place: Option<&TreePlace>,
        new_imports: &mut Vec<QueuedFile>,
    ) -> Result<()> {
        let package = parsed.declarations.package();
        let root = place.and_then(|place| import_root(&place.path, package));

        let imports = parsed.declarations.imports_mut();
        for (import, &span) in imports.iter_mut().zip(&parsed.import_spans) {
            match self.find_target(&import.written, place, root)? {
                ImportTarget::Missing => import.resolve(None),
                ImportTarget::Known(name) => import.resolve(Some(name)),
                ImportTarget::New(mut target) => {
                    import.resolve(Some(Arc::clone(&target.name)));
                    target.imported_by = Some(ImportStatement {
                        file: Arc::clone(file_name),
                        span,
                    });
                    new_imports.push(target);
                }
            }
        }
        Ok(())
    }

    /// Finds the file that an import means. A file that is imported for the first time is recorded
    /// under a unique name, and returned as [`ImportTarget::New`] for the caller to queue.
    ///
    /// `importer` is the place of the file with the import statement. It is `None` if that file is
    /// not on disk or in git. For `import_root`, see [`ImportResolver::find`].
    fn find_target(
        &mut self,
        import: &str,
        importer: Option<&TreePlace>,
        import_root: Option<&str>,
    ) -> Result<ImportTarget> {
        let loaded = &mut self.loaded;

        // The meaning of an import can depend on the directory of the importer. If the importer is
        // in no directory, any file that already has this name will do.
        if importer.is_none() && loaded.taken_names.contains(import) {
            return Ok(ImportTarget::Known(import.into()));
        }

        // The texts that came from a registry take precedence.
        if let Some(text) = loaded.registry_texts.remove(import) {
            let file = loaded.record_file(import.into(), Some(text), None);
            return Ok(ImportTarget::New(file));
        }

        // Next are the files on disk or in git.
        if let Some(place) = self.resolver.find(import, importer, import_root)? {
            if let Some(name) = loaded.names_by_place.get(&place) {
                return Ok(ImportTarget::Known(Arc::clone(name)));
            }
            let name = loaded.unused_name(import, &place);
            let text = self.resolver.source_text(&place)?;
            let file = loaded.record_file(name, Some(text), Some(place));
            return Ok(ImportTarget::New(file));
        }

        Ok(loaded.find_bundled(import))
    }

    /// Fails if the files that are known so far are too many or too large, or declare too much.
    fn check_limits(&self) -> Result<()> {
        if self.loaded.taken_names.len() > MAX_FILES {
            let message = format!("has more than {MAX_FILES} files with its imports");
            return Err(too_large(self.input, message));
        }
        if self.loaded.declaration_count > MAX_DECLARED {
            return Err(too_many_declarations(self.input));
        }
        let max_size = self.resolver.loader.options.max_size;
        max_size.check(self.loaded.size, self.input)
    }

    /// Moves the error of an unreadable file to the import statement for it, if there is one.
    fn point_at_import(&self, error: InputError, file: &QueuedFile) -> InputError {
        let Some(statement) = &file.imported_by else {
            return error;
        };

        let name = wording::cut(&file.name);
        let importer_text = self.loaded.texts.get(&statement.file);
        InputError {
            message: format!("cannot import `{name}`: {}", error.message),
            location: importer_text.map(|text| text.location(statement.span)),
            ..error
        }
    }
}

/// The files of an input that are known so far.
#[derive(Default)]
struct LoadedFiles {
    /// The texts of a registry response that were not imported yet.
    registry_texts: HashMap<String, SourceText>,
    /// The name of each file with a place that was read or is queued.
    names_by_place: HashMap<TreePlace, Arc<str>>,
    /// All names, including those of files without a place.
    taken_names: HashSet<Arc<str>>,
    /// What the paths of the input's own files have before their names: `proto/` if the file
    /// `proto/shop/order.proto` is named `shop/order.proto`.
    path_prefix: Option<String>,
    /// The total size of the files in bytes.
    size: u64,
    /// The total number of declarations.
    declaration_count: usize,
    /// What each file without syntax errors declares.
    declarations: Vec<Declarations>,
    /// How to get the text of each file again, by name.
    texts: HashMap<Arc<str>, SourceText>,
    /// The files with syntax errors.
    broken_files: Vec<BrokenFile>,
}

impl LoadedFiles {
    /// Looks for an import among the files that are bundled with this program, and records the file
    /// if it is imported for the first time.
    fn find_bundled(&mut self, import: &str) -> ImportTarget {
        if syntax::bundled(import).is_none() {
            return ImportTarget::Missing;
        }
        if let Some(name) = self.taken_names.get(import) {
            return ImportTarget::Known(Arc::clone(name));
        }

        let text = None;
        let place = None;
        ImportTarget::New(self.record_file(import.into(), text, place))
    }

    /// Like [`Self::record_file`], for one of the input's own files. The first such file whose path
    /// ends with its name also sets [`Self::path_prefix`].
    fn record_own_file(
        &mut self,
        name: String,
        text: Option<SourceText>,
        place: Option<TreePlace>,
    ) -> QueuedFile {
        if self.path_prefix.is_none()
            && let Some(place) = &place
        {
            self.path_prefix = place.path.strip_suffix(&name).map(str::to_owned);
        }
        self.record_file(name.into(), text, place)
    }

    /// Records that a file has this name, and returns the file for the queue.
    fn record_file(
        &mut self,
        name: Arc<str>,
        text: Option<SourceText>,
        place: Option<TreePlace>,
    ) -> QueuedFile {
        self.taken_names.insert(Arc::clone(&name));
        if let Some(place) = &place {
            self.names_by_place.insert(place.clone(), Arc::clone(&name));
        }
        QueuedFile {
            name,
            text,
            place,
            imported_by: None,
        }
    }

    /// Chooses a name for an imported file that no other file has.
    ///
    /// Usually, the name is the import itself. But `import "money.proto"` may mean different files
    /// in different directories. The second such file is named by its path or, if that is taken
    /// too, with a number: `money.proto (2)`.
    fn unused_name(&self, import: &str, place: &TreePlace) -> Arc<str> {
        if !self.taken_names.contains(import) {
            return import.into();
        }
        if !self.taken_names.contains(&place.path) {
            return Arc::clone(&place.path);
        }

        let mut number = 2;
        loop {
            let name = format!("{import} ({number})");
            if !self.taken_names.contains(name.as_str()) {
                return name.into();
            }
            number += 1;
        }
    }

    /// Counts a file towards the limits of the input.
    fn add_to_totals(&mut self, file: &ParsedFile) {
        self.size += file.size as u64;
        self.declaration_count = self
            .declaration_count
            .saturating_add(file.declaration_count);
    }

    /// Records a file with syntax errors. Only [`MAX_ERRORS`] errors can be reported, so once that
    /// many files are broken, each further file keeps only its first error.
    fn add_broken_file(&mut self, name: Arc<str>, errors: Vec<InputError>) {
        let max_errors = if self.broken_files.len() >= MAX_ERRORS {
            1
        } else {
            MAX_ERRORS
        };
        let errors = errors.into_iter().take(max_errors).collect();
        self.broken_files.push(BrokenFile { name, errors });
    }

    /// Links all files. `own_names` are the names of those that the input consists of.
    fn link(mut self, own_names: &[Arc<str>], input: &Origin) -> FileSet {
        // Linking needs the most memory, so what it does not use is freed first.
        drop(self.names_by_place);
        drop(self.taken_names);

        // The linker does not get the files with syntax errors, so imports of them are missing.
        let broken_names: HashSet<&str> =
            self.broken_files.iter().map(|file| &*file.name).collect();
        for file in &mut self.declarations {
            for import in file.imports_mut() {
                if broken_names.contains(&*import.path) {
                    import.is_missing = true;
                }
            }
        }

        let root_file = None;
        let (pool, link_errors) = link(self.declarations, root_file);
        let mut files = FileSet::new(pool, own_names);
        files.texts = self.texts;
        files.prefix = self.path_prefix.unwrap_or_default();
        files.add_errors(self.broken_files, link_errors, input);
        files
    }
}

/// Reads and parses files in parallel, and returns each with its result.
fn parse_batch(batch: Vec<QueuedFile>, input: &Origin) -> Vec<(QueuedFile, Result<ParsedFile>)> {
    parallel::map(batch, MIN_PARALLEL_FILES, |file| {
        let parsed = parse_file(&file, input);
        (file, parsed)
    })
}

/// Reads and parses one file. Syntax errors are part of the result: this only fails if the file
/// cannot be read, or declares too much.
fn parse_file(file: &QueuedFile, input: &Origin) -> Result<ParsedFile> {
    let bytes = if let Some(text) = &file.text {
        text.read()?
    } else {
        let bundled = syntax::bundled(&file.name).unwrap_or_default();
        Cow::Borrowed(bundled.as_bytes())
    };

    // A file on disk or in git is an ordinary source. Any other text may come from a registry,
    // perhaps through standard input. It can then be a descriptor in base64, or a source that the
    // registry has printed from a descriptor.
    let parsed = if file.place.is_some() {
        syntax::parse(&file.name, &bytes)
    } else if let Some(descriptor) = decode_base64_descriptor(&file.name, &bytes) {
        return Ok(descriptor);
    } else {
        syntax::parse_generated(&file.name, &bytes)
    };
    if parsed.declared > MAX_DECLARED {
        return Err(too_many_declarations(input));
    }

    let origin = file.text.as_ref().map_or(input, |text| &text.origin);
    Ok(ParsedFile {
        syntax_errors: locate_syntax_errors(&parsed.errors, &bytes, origin, input),
        declarations: Declarations::from_source(&parsed.file, Arc::clone(&file.name)),
        import_spans: parsed.imports,
        size: bytes.len(),
        declaration_count: parsed.declared,
    })
}

/// Reads a `FileDescriptorProto` in base64, which Confluent's clients upload instead of a source.
/// Returns `None` if the text is anything else.
fn decode_base64_descriptor(name: &Arc<str>, text: &[u8]) -> Option<ParsedFile> {
    let bytes = base_64::decode(text).ok()?;
    if bytes.is_empty() {
        return None;
    }
    let (descriptor, declaration_count) = decode_file(&bytes).ok()?;

    let mut declarations = Declarations::from_renamed_descriptor(&descriptor, Arc::clone(name));
    // A descriptor has no import statements to point at.
    let import_spans = vec![Span::default(); declarations.imports_mut().len()];
    Some(ParsedFile {
        declarations,
        import_spans,
        syntax_errors: Vec::new(),
        size: text.len(),
        declaration_count,
    })
}

/// Turns what the parser reported about the `text` of a `file` into errors of the `input`, each
/// with its line and column.
fn locate_syntax_errors(
    diagnostics: &[Diagnostic],
    text: &[u8],
    file: &Origin,
    input: &Origin,
) -> Vec<InputError> {
    // Most files have no errors, and their lines need not be counted.
    if diagnostics.is_empty() {
        return Vec::new();
    }

    let lines = Lines::new(text);
    let mut errors = Vec::with_capacity(diagnostics.len());
    for diagnostic in diagnostics {
        let help = diagnostic.help.as_deref();
        errors.push(InputError {
            help: help.map(|help| wording::shorten(help.to_owned())),
            location: Some(lines.locate(file, text, diagnostic.span.range())),
            ..InputError::new(ErrorKind::InvalidSchema, input, &*diagnostic.message)
        });
    }
    errors
}

fn too_many_declarations(input: &Origin) -> InputError {
    too_large(input, format!("its files declare {TOO_MANY}"))
}

fn too_large(input: &Origin, message: String) -> InputError {
    InputError::new(ErrorKind::TooLarge, input, message).help("check one directory at a time")
}

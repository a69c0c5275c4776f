//! Reads and links `.proto` files and their transitive imports.
//!
//! Files are read and parsed in parallel. Only declarations are kept in memory, not source text.

use std::borrow::Cow;
use std::collections::VecDeque;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::resolver::{ImportResolver, NamedFile};
use super::tree::TreePlace;
use crate::compiler::descriptor::decode::{MAX_DECLARED, TOO_MANY, decode_file};
use crate::compiler::{self, Declarations, Span, SyntaxError, import_root, link};
use crate::lang::protobuf::{BrokenFile, FileSelection, FileSet, MAX_ERRORS, SourceText};
use crate::model::{ErrorKind, InputError, Lines, Origin, Result};
use crate::vfs::{conceal, lfs_pointer_error};
use crate::{base_64, parallel, wording};

/// The maximum number of files in one input, including imports.
const MAX_FILES: usize = 40_000;

/// The number of files to read and parse between limit checks.
const BATCH_SIZE: usize = 512;

/// The minimum number of files in a batch for it to be parsed in parallel.
const MIN_PARALLEL_FILES: usize = 8;

/// An input's own files, excluding imports, under the names they will have in the
/// [`Pool`](crate::compiler::schema::Pool).
pub enum InputSources {
    /// Files in a repository or on disk.
    Files {
        directory: TreePlace,
        files: Vec<NamedFile>,
        /// The counts of changed and skipped files, or `None` if `files` covers the whole
        /// directory.
        selection: Option<FileSelection>,
    },
    /// A single file that is already in memory.
    Text {
        name: String,
        /// The file's location, or `None` if the text is from standard input or from a registry.
        place: Option<TreePlace>,
        /// The file's text under `name`, plus any imports fetched from the same registry.
        texts: HashMap<String, SourceText>,
    },
}

impl InputSources {
    /// Returns the [`FileSet::prefix`].
    fn path_prefix(&self) -> String {
        match self {
            Self::Files { directory, .. } => directory.join("").path.to_string(),
            Self::Text { name, place, .. } => {
                let prefix = place
                    .as_ref()
                    .and_then(|place| place.path.strip_suffix(name));
                prefix.unwrap_or_default().to_owned()
            }
        }
    }
}

/// Loads an input's source files and their transitive imports.
///
/// Missing imports are not errors. Their types are compared by name only. Errors in individual
/// files are stored in the result.
///
/// The `move_candidates` are loaded like imports.
pub fn load(
    sources: InputSources,
    move_candidates: Vec<NamedFile>,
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
        loaded: LoadedFiles {
            prefix: sources.path_prefix(),
            ..LoadedFiles::default()
        },
    };

    let mut queue = loader.queue_sources(sources)?;
    let own_names: Vec<Arc<str>> = queue.iter().map(|file| Arc::clone(&file.name)).collect();
    for NamedFile { name, place } in move_candidates {
        if !loader.loaded.names_by_place.contains_key(&place)
            && !loader.loaded.taken_names.contains(&*name)
        {
            let text = resolver.source_text(&place)?;
            queue.push(
                loader
                    .loaded
                    .record_file(name.into(), Some(text), Some(place)),
            );
        }
    }
    loader.read_with_imports(queue.into())?;
    resolver.forget_lookups();

    let mut files = loader.loaded.link(&own_names, input, resolver);
    files.is_tree = is_tree;
    files.selection = selection;
    files.resolutions = resolver.resolutions();

    Ok(files)
}

/// Follows the imports of one input until all of its files are read.
struct ImportLoader<'a, 'context> {
    input: &'a Origin,
    resolver: &'a ImportResolver<'context>,
    loaded: LoadedFiles,
}

/// A file that has been assigned a name but not read yet.
struct QueuedFile {
    name: Arc<str>,
    /// The file's text, or `None` for bundled files such as `google/protobuf/any.proto`.
    text: Option<SourceText>,
    /// The file's location, or `None` if it is bundled or comes from a registry or standard input.
    place: Option<TreePlace>,
    /// The first statement that imports the file, or `None` for the input's own files.
    imported_by: Option<ImportStatement>,
}

/// The location of an import statement.
struct ImportStatement {
    /// The name of the importing file.
    file: Arc<str>,
    span: Span,
}

struct ParsedFile {
    declarations: Declarations,
    /// The span of each import in `declarations`, in the same order.
    import_spans: Vec<Span>,
    syntax_errors: Vec<InputError>,
    /// The size of the text in bytes.
    size: usize,
    /// The file's cost toward [`MAX_DECLARED`].
    declaration_count: usize,
}

/// The result of resolving an import.
enum ImportTarget {
    /// The name of a file that is already read or queued.
    Known(Arc<str>),
    /// A file imported for the first time.
    New(QueuedFile),
    Missing,
}

impl ImportLoader<'_, '_> {
    /// Registers the input's own files and returns them as the initial queue.
    fn queue_sources(&mut self, sources: InputSources) -> Result<Vec<QueuedFile>> {
        match sources {
            InputSources::Files { files, .. } => {
                // Preallocate to reduce memory use on large inputs.
                self.loaded.declarations.reserve(files.len());
                self.loaded.texts.reserve(files.len());

                let mut queue = Vec::with_capacity(files.len());
                for NamedFile { name, place } in files {
                    let text = self.resolver.source_text(&place)?;
                    queue.push(
                        self.loaded
                            .record_file(name.into(), Some(text), Some(place)),
                    );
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
                Ok(vec![self.loaded.record_file(name.into(), text, place)])
            }
        }
    }

    /// Reads the queued files and their transitive imports in batches. The calling thread resolves
    /// the imports of one batch while other threads parse the next.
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

            // Read the new imports next, in discovery order.
            for file in new_imports?.into_iter().rev() {
                queue.push_front(file);
            }
            previous_batch = parsed_batch;
        }
        Ok(())
    }

    /// Adds a batch of parsed files and returns their newly discovered imports. Fails on the first
    /// unreadable file.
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

    /// Adds a parsed file and resolves its imports, pushing newly discovered files to
    /// `new_imports`. If the file has syntax errors, only its text and errors are kept.
    ///
    /// Fails if the input exceeds a size limit.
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
        } else {
            parsed.declarations.mark_as_bundled();
        }
        if !errors.is_empty() {
            self.loaded.add_broken_file(file.name, errors);
            return Ok(());
        }

        self.resolve_imports(&mut parsed, &file.name, file.place.as_ref(), new_imports)?;
        self.loaded.declarations.push(parsed.declarations);
        Ok(())
    }

    /// Redacts syntax errors that could leak a secret. An import can name any file, including
    /// `.env`.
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

    /// Resolves each import in `parsed`, pushing newly discovered files to `new_imports`.
    /// `file_name` and `place` identify the importing file.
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
                ImportTarget::Missing => {
                    import.resolve(None);
                    let other_case = self.resolver.find_in_other_case(&import.written);
                    import.other_case = other_case.map(Arc::from);
                }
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

    /// Resolves an import. A newly discovered file is registered under a unique name and returned
    /// as [`ImportTarget::New`] for the caller to queue.
    ///
    /// `importer` is the location of the importing file, or `None` if it is neither on disk nor in
    /// git. See [`ImportResolver::find`] for `import_root`.
    fn find_target(
        &mut self,
        import: &str,
        importer: Option<&TreePlace>,
        import_root: Option<&str>,
    ) -> Result<ImportTarget> {
        let loaded = &mut self.loaded;

        // Import resolution normally depends on the importing file's directory. If that file has no
        // location, reuse any loaded file with a matching name.
        if importer.is_none() && loaded.taken_names.contains(import) {
            return Ok(ImportTarget::Known(import.into()));
        }

        // Files from a registry take precedence.
        if let Some(text) = loaded.registry_texts.remove(import) {
            let file = loaded.record_file(import.into(), Some(text), None);
            return Ok(ImportTarget::New(file));
        }

        // Otherwise, search on disk or in git.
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

    /// Enforces the limits on file count, declaration count and total size.
    fn check_limits(&self) -> Result<()> {
        if self.loaded.taken_names.len() > MAX_FILES {
            let message = format!("has more than {MAX_FILES} files, including imports");
            return Err(too_large(self.input, message));
        }
        if self.loaded.declaration_count > MAX_DECLARED {
            return Err(too_many_declarations(self.input));
        }
        let max_size = self.resolver.loader.options.max_size;
        max_size.check(self.loaded.size, self.input)
    }

    /// Attributes a read error to the statement that imports the file, if any.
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

/// The files discovered so far for an input.
#[derive(Default)]
struct LoadedFiles {
    /// Files from a registry response that have not been imported yet.
    registry_texts: HashMap<String, SourceText>,
    /// The names of read and queued files, keyed by location.
    names_by_place: HashMap<TreePlace, Arc<str>>,
    /// All assigned names, including files with no location.
    taken_names: HashSet<Arc<str>>,
    /// See [`FileSet::prefix`].
    prefix: String,
    /// The total size of the files in bytes.
    size: u64,
    declaration_count: usize,
    /// The declarations of each successfully parsed file.
    declarations: Vec<Declarations>,
    /// Handles for rereading each file, keyed by name.
    texts: HashMap<Arc<str>, SourceText>,
    /// The files with syntax errors.
    broken_files: Vec<BrokenFile>,
}

impl LoadedFiles {
    /// Resolves `import` to a bundled file, registering the file on first use.
    fn find_bundled(&mut self, import: &str) -> ImportTarget {
        if compiler::bundled(import).is_none() {
            return ImportTarget::Missing;
        }
        if let Some(name) = self.taken_names.get(import) {
            return ImportTarget::Known(Arc::clone(name));
        }

        let text = None;
        let place = None;
        ImportTarget::New(self.record_file(import.into(), text, place))
    }

    /// Registers a file under `name` and returns its queue entry.
    fn record_file(
        &mut self,
        name: Arc<str>,
        text: Option<SourceText>,
        place: Option<TreePlace>,
    ) -> QueuedFile {
        self.taken_names.insert(Arc::clone(&name));
        if let Some(place) = &place {
            // A file and the symlinks to it share a location. Imports mean the file itself.
            let imported_name = self.names_by_place.entry(place.clone());
            let imported_name = imported_name.or_insert_with(|| Arc::clone(&name));
            if place.path.strip_prefix(&self.prefix) == Some(&name) {
                *imported_name = Arc::clone(&name);
            }
        }
        QueuedFile {
            name,
            text,
            place,
            imported_by: None,
        }
    }

    /// Picks a unique name for an imported file.
    ///
    /// This is usually the import path. However, `import "money.proto"` can resolve to different
    /// files in different directories. On conflict, falls back to the full path and then to a
    /// numeric suffix, as in `money.proto (2)`.
    fn unused_name(&self, import: &str, place: &TreePlace) -> Arc<str> {
        if !self.taken_names.contains(import) {
            return import.into();
        }
        if !self.taken_names.contains(&place.path) && place.workspace.is_none() {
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

    /// Counts a file toward the input limits.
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

    /// Links all loaded files. `own_names` lists the input's own files.
    fn link(
        mut self,
        own_names: &[Arc<str>],
        input: &Origin,
        resolver: &ImportResolver<'_>,
    ) -> FileSet {
        // Memory use peaks during linking, so free an unneeded table first.
        drop(self.taken_names);

        // Files with syntax errors are not linked, so mark any imports of them as missing.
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
        files.prefix = self.prefix;
        for (place, name) in &self.names_by_place {
            if let Some(cached) = resolver.cached_file(place) {
                files.locks.cached.insert(Arc::clone(name), cached);
            } else if let Some(dependencies) = resolver.dependencies_of(place) {
                files.locks.users.insert(Arc::clone(name), dependencies);
            }
        }

        let link_errors = resolver.pair_with_help(&link_errors, &files, &self.names_by_place);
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

/// Reads and parses a file. Syntax errors are stored in the result. Fails only if the file is
/// unreadable or exceeds the declaration limit.
fn parse_file(file: &QueuedFile, input: &Origin) -> Result<ParsedFile> {
    let bytes = if let Some(text) = &file.text {
        text.read()?
    } else {
        let bundled = compiler::bundled(&file.name).unwrap_or_default();
        Cow::Borrowed(bundled.as_bytes())
    };

    // Files on disk or in git are ordinary source. Anything else might come from a registry,
    // possibly via stdin, and can be a base64 descriptor or source generated from a descriptor.
    let parsed = if file.place.is_some() {
        compiler::parse(&file.name, &bytes)
    } else if let Some(descriptor) = decode_base64_descriptor(&file.name, &bytes) {
        return Ok(descriptor);
    } else {
        compiler::parse_generated(&file.name, &bytes)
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

/// Decodes a base64 `FileDescriptorProto`, which Confluent clients upload instead of source text.
/// Returns `None` for any other input.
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

/// Converts parser diagnostics to input errors with line and column numbers.
fn locate_syntax_errors(
    diagnostics: &[SyntaxError],
    text: &[u8],
    file: &Origin,
    input: &Origin,
) -> Vec<InputError> {
    // Most files have no errors, so avoid building a line index.
    if diagnostics.is_empty() {
        return Vec::new();
    }

    let lines = Lines::new(text);
    if let Some(error) = lfs_pointer_error(text, file, ErrorKind::InvalidSchema) {
        let location = Some(lines.locate(file, text, 0..0));
        return vec![InputError { location, ..error }];
    }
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

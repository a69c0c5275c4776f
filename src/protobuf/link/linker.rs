//! Runs the steps of linking, and moves the declarations of all files into one [`Pool`].
//!
//! A file with errors stays in the pool but is marked as broken. If an import is missing, the types
//! that it may declare are known only by their names.

use std::collections::BTreeMap;
use std::mem;
use std::sync::Arc;

use super::declarations::{Declarations, IdOffset, full_name};
use super::error::MAX_ERRORS_PER_FILE;
use super::imports::{ImportGraph, sort_by_imports};
use super::resolve::TypeResolver;
use super::symbols::{Symbol, SymbolTable};
use super::unknown::UnknownTypes;
use crate::parallel;
use crate::protobuf::descriptor::numbers;
use crate::protobuf::schema::{
    Enum, EnumId, ExtendedMessage, ExtensionField, File, FileId, LinkError, Message, MessageId,
    Pool, Target, enum_path, message_path, to_u32,
};

/// With fewer files than this, starting threads is not worth it.
const MIN_FILES_FOR_THREADS: usize = 64;

/// Links a root file and everything that it imports, or all files if there is no root.
///
/// There always is a pool. The errors of its files are returned beside it, in the order of the
/// files.
pub fn link(files: Vec<Declarations>, root: Option<&str>) -> (Pool, Vec<LinkError>) {
    let mut files = sort_by_imports(files, root);
    let graph = ImportGraph::build(&mut files);
    let offsets = IdOffset::for_files(&files);

    let packages: Vec<Arc<str>> = files.iter().map(|file| file.file.package.clone()).collect();
    let mut symbols = SymbolTable::new(&packages, &graph.visible, count_types(&files));
    for (id, file) in (0..).map(FileId).zip(&mut files) {
        let conflicts = declare_names(&mut symbols, id, file, offsets[id.index()]);
        file.errors.extend(conflicts);
    }

    let unknown_types = UnknownTypes::find(&files, &graph.visible, &symbols);
    let enums = take_enums(&mut files, &offsets);
    let resolver = TypeResolver::new(&files, &offsets, &symbols, &unknown_types, &enums);
    parallel::for_each(&mut files, MIN_FILES_FOR_THREADS, |index, file| {
        resolver.resolve_file(FileId(to_u32(index)), file);
    });

    // Freeing a large table takes a while, so another thread does it.
    let ((), linked) = parallel::join_if(
        files.len() >= MIN_FILES_FOR_THREADS,
        || drop(symbols),
        || build_pool(files, enums, unknown_types, &graph, &offsets),
    );
    linked
}

/// Counts the messages and enums of all files.
fn count_types(files: &[Declarations]) -> usize {
    files
        .iter()
        .map(|file| file.messages.len() + file.enums.len())
        .sum()
}

/// Adds the messages, enums, services and top-level extensions of a file to the table. Returns an
/// error for each name that is already taken.
fn declare_names(
    symbols: &mut SymbolTable<'_>,
    id: FileId,
    file: &Declarations,
    offset: IdOffset,
) -> Vec<LinkError> {
    let mut conflicts = NameConflicts::new(file.name());

    for (message_id, message) in (0..).map(MessageId).zip(&file.messages) {
        let target = offset.target(Target::Message(message_id));
        if !symbols.declare(id, &message.name, Symbol::Type(target)) {
            conflicts.add(&message.name, || message_path(&file.messages, message_id));
        }
    }

    for (enum_id, enumeration) in (0..).map(EnumId).zip(&file.enums) {
        let target = offset.target(Target::Enum(enum_id));
        if !symbols.declare(id, &enumeration.name, Symbol::Type(target)) {
            conflicts.add(&enumeration.name, || enum_path(&file.messages, enumeration));
        }
    }

    for service in &file.services {
        if !symbols.declare(id, &service.name, Symbol::Service) {
            conflicts.add(&service.name, || {
                vec![numbers::file::SERVICE, service.index]
            });
        }
    }

    // The name of an extension inside a message was checked with those of the fields.
    let extensions = file.unresolved_extensions.iter();
    for extension in extensions.filter(|extension| extension.is_top_level()) {
        let name = full_name(&extension.scope, &extension.field.name);
        if !symbols.declare(id, &name, Symbol::Extension) {
            conflicts.add(&name, || extension.path.clone());
        }
    }
    conflicts.errors
}

/// The errors about names in one file that were already taken.
struct NameConflicts<'f> {
    file: &'f str,
    errors: Vec<LinkError>,
}

impl<'f> NameConflicts<'f> {
    fn new(file: &'f str) -> Self {
        Self {
            file,
            errors: Vec::new(),
        }
    }

    /// Adds an error at the name of a declaration, unless there are too many already.
    fn add(&mut self, name: &str, declaration_path: impl FnOnce() -> Vec<u32>) {
        if self.errors.len() >= MAX_ERRORS_PER_FILE {
            return;
        }

        // The name has the same number in the descriptors of all kinds of declarations.
        let mut path = declaration_path();
        path.push(numbers::message::NAME);
        let message = format!("`{name}` is declared twice, or is also the name of a package");
        self.errors.push(LinkError::new(self.file, &path, message));
    }
}

/// Moves the enums out of all files, and returns them as the pool will have them.
///
/// They are moved earlier than the rest, because a field needs the values of its enum.
fn take_enums(files: &mut [Declarations], offsets: &[IdOffset]) -> Vec<Enum> {
    let mut enums = Vec::with_capacity(files.iter().map(|file| file.enums.len()).sum());
    for (id, file) in (0..).map(FileId).zip(files) {
        let offset = offsets[id.index()];
        for mut enumeration in mem::take(&mut file.enums) {
            enumeration.file = id;
            enumeration.parent = enumeration.parent.map(|parent| offset.message(parent));
            enums.push(enumeration);
        }
    }
    enums
}

/// Moves resolved files into a pool. Returns it with the errors of all files.
fn build_pool(
    files: Vec<Declarations>,
    enums: Vec<Enum>,
    unknown_types: UnknownTypes,
    graph: &ImportGraph,
    offsets: &[IdOffset],
) -> (Pool, Vec<LinkError>) {
    let message_count = files.iter().map(|file| file.messages.len()).sum();
    let mut pool = Pool {
        files: Vec::with_capacity(files.len()),
        messages: Vec::with_capacity(message_count),
        enums,
        ..Pool::default()
    };

    let mut errors = Vec::new();
    let mut extensions: BTreeMap<MessageId, Vec<ExtensionField>> = BTreeMap::new();
    for (id, mut file) in (0..).map(FileId).zip(files) {
        move_messages(&mut pool, id, &mut file, offsets[id.index()]);
        move_services(&mut pool, id, &mut file);
        record_errors(&pool, &mut file, &graph.imports[id.index()]);

        for (extended, extension) in file.extensions {
            extensions.entry(extended).or_default().push(extension);
        }
        errors.extend(file.errors);
        pool.files.push(file.file);
    }

    add_unknown_types(&mut pool, unknown_types);
    pool.extended = extend_messages(&pool, extensions);
    (pool, errors)
}

/// Moves the messages of a file to the pool, and tells the entries of its maps about their fields.
fn move_messages(pool: &mut Pool, id: FileId, file: &mut Declarations, offset: IdOffset) {
    for message in &mut file.messages {
        message.file = id;
        message.parent = message.parent.map(|parent| offset.message(parent));
    }
    pool.messages.append(&mut file.messages);

    for map_field in &file.map_fields {
        pool.messages[map_field.entry.index()].map_field = map_field.index;
    }
}

/// Moves the services of a file to the pool.
fn move_services(pool: &mut Pool, id: FileId, file: &mut Declarations) {
    for service in &mut file.services {
        service.file = id;
        // In a file with errors, the types of the methods may not have been resolved.
        if !file.errors.is_empty() {
            service.methods.clear();
        }
    }
    pool.services.append(&mut file.services);
}

/// Marks a file with errors as broken, and records why the reference runtime could not build it.
///
/// An error in one of its `imports`, which are in the pool already, comes before a refused edition,
/// and that comes before the file's first error.
fn record_errors(pool: &Pool, declarations: &mut Declarations, imports: &[FileId]) {
    let file = &mut declarations.file;
    file.is_broken = !declarations.errors.is_empty();

    let imported_error = imports.iter().find_map(|id| pool[*id].error.clone());
    if imported_error.is_some() {
        file.error = imported_error;
    } else if file.error.is_none() {
        file.error = declarations.errors.first().cloned().map(Arc::new);
    }
}

/// Adds an empty message for each unknown type. They belong to a last, broken file without a name.
fn add_unknown_types(pool: &mut Pool, unknown_types: UnknownTypes) {
    let names = unknown_types.into_names();
    if names.len() == 0 {
        return;
    }

    let nameless_file = FileId(to_u32(pool.files.len()));
    pool.files.push(File {
        is_broken: true,
        ..File::default()
    });

    for name in names {
        pool.messages.push(Box::new(Message {
            name: name.into(),
            file: nameless_file,
            ..Message::default()
        }));
    }
}

/// Returns a copy of each extended message that has its extension fields, in the order of the ids.
fn extend_messages(
    pool: &Pool,
    extensions: BTreeMap<MessageId, Vec<ExtensionField>>,
) -> Vec<ExtendedMessage> {
    let mut extended = Vec::with_capacity(extensions.len());
    for (id, mut fields) in extensions {
        // If numbers conflict, the first field wins. That must not depend on the order of imports.
        fields.sort_by_key(|extension| &pool[extension.location.file].name);
        extended.push(ExtendedMessage::new(id, &pool[id], fields));
    }
    extended
}

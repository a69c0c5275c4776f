//! Drives the linking steps and merges all declarations into a single [`Pool`].
//!
//! Files with errors stay in the pool but are marked as broken. Types from missing imports are
//! known only by name.

use std::collections::BTreeMap;
use std::mem;
use std::sync::Arc;

use super::declarations::{Declarations, IdOffset, UnresolvedExtension};
use super::error::MAX_ERRORS_PER_FILE;
use super::imports::{FileDependencies, sort_by_imports};
use super::resolve::TypeResolver;
use super::symbols::{Symbol, SymbolTable};
use super::unknown::UnknownTypes;
use crate::compiler::descriptor::numbers;
use crate::compiler::schema::{
    Enum, EnumId, ExtendedMessage, ExtensionField, File, FileId, LinkError, Message, MessageId,
    Pool, Service, Target, enum_path, message_path,
};
use crate::model::to_u32;
use crate::parallel;

/// The minimum number of files for which parallelism pays off.
const MIN_FILES_FOR_THREADS: usize = 64;

/// Links `root` and its transitive imports, or all files if `root` is `None`.
///
/// Always produces a pool. Files with errors are marked as broken, and their errors are returned in
/// file order.
pub fn link(files: Vec<Declarations>, root: Option<&str>) -> (Pool, Vec<LinkError>) {
    // Sort the files and assign each a range of type IDs.
    let mut files = sort_by_imports(files, root);
    let graph = FileDependencies::build(&files);
    graph.report_long_chains(&mut files);
    let offsets = IdOffset::for_files(&files);

    // Build the symbol table.
    let packages: Vec<Arc<str>> = files
        .iter()
        .map(|file| file.header.package.clone())
        .collect();
    let formats = files.iter().map(|file| file.header.format).collect();
    let mut symbols = SymbolTable::new(&packages, formats, &graph.visible, count_types(&files));
    declare_all_names(&mut symbols, &mut files, &offsets);

    // Resolve type references, using placeholders for types from missing imports.
    let unknown_types = UnknownTypes::find(&mut files, &graph.visible, &symbols);
    let enums = take_enums(&mut files, &offsets);
    let resolver = TypeResolver::new(&files, &offsets, &symbols, &unknown_types, &enums);
    parallel::for_each(&mut files, MIN_FILES_FOR_THREADS, |index, file| {
        resolver.resolve_file(FileId(to_u32(index)), file);
    });

    // Dropping a large symbol table is slow, so do it in parallel.
    let ((), linked) = parallel::join_if(
        files.len() >= MIN_FILES_FOR_THREADS,
        || drop(symbols),
        || build_pool(files, enums, unknown_types, &graph, &offsets),
    );
    linked
}

fn count_types(files: &[Declarations]) -> usize {
    files
        .iter()
        .map(|file| file.messages.len() + file.enums.len())
        .sum()
}

/// Populates the symbol table, recording an error for each name conflict.
fn declare_all_names(
    symbols: &mut SymbolTable<'_>,
    files: &mut [Declarations],
    offsets: &[IdOffset],
) {
    for (id, file) in (0..).map(FileId).zip(files) {
        let conflicts = declare_names(symbols, id, file, offsets[id.index()]);
        let reported = conflicts.iter().take(MAX_ERRORS_PER_FILE);
        let errors: Vec<LinkError> = reported.map(|conflict| conflict.to_error(file)).collect();
        file.errors.extend(errors);
    }
}

/// Adds a file's messages, enums, services and top-level extensions to the symbol table, and
/// returns any conflicts.
fn declare_names<'f>(
    symbols: &mut SymbolTable<'_>,
    id: FileId,
    file: &'f Declarations,
    offset: IdOffset,
) -> Vec<TakenName<'f>> {
    let mut conflicts = Vec::new();

    for (message_id, message) in (0..).map(MessageId).zip(&file.messages) {
        let target = offset.target(Target::Message(message_id));
        if !symbols.declare(id, &message.name, Symbol::Type(target)) {
            conflicts.push(TakenName::Message(message_id));
        }
    }

    for (enum_id, enumeration) in (0..).map(EnumId).zip(&file.enums) {
        let target = offset.target(Target::Enum(enum_id));
        if !symbols.declare(id, &enumeration.name, Symbol::Type(target)) {
            conflicts.push(TakenName::Enum(enumeration));
        }
    }

    for service in &file.services {
        if !symbols.declare(id, &service.name, Symbol::Service) {
            conflicts.push(TakenName::Service(service));
        }
    }

    for extension in &file.unresolved_extensions {
        // Nested extensions were already checked against the other members of their message.
        if extension.parent.is_some() {
            continue;
        }
        if !symbols.declare(id, &extension.full_name(), Symbol::Extension) {
            conflicts.push(TakenName::Extension(extension));
        }
    }
    conflicts
}

/// A declaration whose name was already taken.
enum TakenName<'f> {
    Message(MessageId),
    Enum(&'f Enum),
    Service(&'f Service),
    Extension(&'f UnresolvedExtension),
}

impl TakenName<'_> {
    /// Creates an error that points at the declaration's name.
    fn to_error(&self, file: &Declarations) -> LinkError {
        let (name, mut path) = match *self {
            Self::Message(id) => (
                Arc::clone(&file.messages[id.index()].name),
                message_path(&file.messages, id),
            ),
            Self::Enum(enumeration) => (
                Arc::clone(&enumeration.name),
                enum_path(&file.messages, enumeration),
            ),
            Self::Service(service) => (
                Arc::clone(&service.name),
                vec![numbers::file::SERVICE, service.index],
            ),
            Self::Extension(extension) => (extension.full_name(), extension.path.clone()),
        };

        // `name` has the same field number in every descriptor type.
        path.push(numbers::message::NAME);
        let message = format!("`{name}` is declared twice, or is also the name of a package");
        LinkError::new(file.name(), &path, message)
    }
}

/// Moves the enums of all files into a single list indexed by pool ID.
///
/// This must happen before field resolution, which looks up default values in enums that can belong
/// to other files.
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

/// Moves resolved files into a pool, shifting their message IDs by `offsets`. `files` must be in
/// dependency order. Returns the pool and all errors.
fn build_pool(
    files: Vec<Declarations>,
    enums: Vec<Enum>,
    unknown_types: UnknownTypes,
    graph: &FileDependencies,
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
    let mut extensions_by_message: BTreeMap<MessageId, Vec<ExtensionField>> = BTreeMap::new();
    for (id, mut file) in (0..).map(FileId).zip(files) {
        let offset = offsets[id.index()];
        if !file.errors.is_empty() {
            mark_as_broken(&mut file);
        }
        file.header.error = runtime_error(&pool, &file, &graph.imports[id.index()]);
        errors.extend(file.errors);

        pool.files.push(file.header);
        add_messages(&mut pool, id, file.messages, offset);
        add_services(&mut pool, id, file.services);

        // Point each map entry back at its field.
        for map_field in file.map_fields {
            Arc::make_mut(&mut pool.messages[map_field.entry.index()]).map_field =
                map_field.position;
        }
        for (extended, mut extension) in file.extensions {
            let parent = &mut extension.location.parent;
            *parent = parent.map(|parent| offset.message(parent));
            extensions_by_message
                .entry(extended)
                .or_default()
                .push(extension);
        }
    }

    // Apply extensions last, since they can target an unknown type or a message in any file.
    add_unknown_types(&mut pool, unknown_types);
    pool.isolated = isolate_extensions(&pool, &extensions_by_message);
    pool.extended = extend_messages(&pool, extensions_by_message);
    (pool, errors)
}

/// Marks a file as broken, and removes its methods, whose types may not have been resolved.
fn mark_as_broken(file: &mut Declarations) {
    file.header.is_broken = true;
    for service in &mut file.services {
        service.methods.clear();
    }
}

/// Returns the error that prevents the reference runtime from building `file`, if any. Its
/// `imports` must already be in the pool.
fn runtime_error(pool: &Pool, file: &Declarations, imports: &[FileId]) -> Option<Arc<LinkError>> {
    if let Some(error_in_import) = imports.iter().find_map(|id| pool[*id].error.as_ref()) {
        return Some(Arc::clone(error_in_import));
    }
    if let Some(rejected_edition) = &file.header.error {
        return Some(Arc::clone(rejected_edition));
    }
    file.errors.first().cloned().map(Arc::new)
}

/// Appends a file's messages to the pool, converting their parent IDs to pool IDs.
fn add_messages(
    pool: &mut Pool,
    file: FileId,
    messages: impl IntoIterator<Item = Box<Message>>,
    offset: IdOffset,
) {
    for mut message in messages {
        message.file = file;
        message.parent = message.parent.map(|parent| offset.message(parent));
        pool.messages.push(message.into());
    }
}

fn add_services(pool: &mut Pool, file: FileId, services: Vec<Service>) {
    for mut service in services {
        service.file = file;
        pool.services.push(service);
    }
}

/// Adds an empty placeholder message for each unknown type. Placeholders live in an extra unnamed
/// file that is marked as broken.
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
        pool.messages.push(Arc::new(Message {
            name: name.into(),
            file: nameless_file,
            ..Message::default()
        }));
    }
}

fn isolate_extensions(
    pool: &Pool,
    extensions: &BTreeMap<MessageId, Vec<ExtensionField>>,
) -> Vec<ExtendedMessage> {
    let mut isolated = Vec::new();
    for (&id, fields) in extensions {
        for field in fields {
            isolated.push(ExtendedMessage::isolating(id, &pool[id], field.clone()));
        }
    }
    isolated
}

/// Creates a copy of each extended message that includes its extension fields. The result is sorted
/// by original message ID.
fn extend_messages(
    pool: &Pool,
    extensions: BTreeMap<MessageId, Vec<ExtensionField>>,
) -> Vec<ExtendedMessage> {
    let mut extended = Vec::with_capacity(extensions.len());
    for (id, mut fields) in extensions {
        // If two extensions share a number and name, the first wins. Sort by file name so that the
        // result does not depend on import order.
        fields.sort_by_key(|extension| &pool[extension.location.file].name);
        extended.push(ExtendedMessage::new(id, &pool[id], fields));
    }
    extended
}

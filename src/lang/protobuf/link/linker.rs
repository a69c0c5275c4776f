//! Runs the steps of linking, and moves the declarations of all files into one [`Pool`].
//!
//! A file with errors stays in the pool but is marked as broken. If an import is missing, the types
//! that it may declare are known only by their names.

use std::collections::BTreeMap;
use std::mem;
use std::sync::Arc;

use super::declarations::{Declarations, IdOffset, UnresolvedExtension};
use super::error::MAX_ERRORS_PER_FILE;
use super::imports::{ImportGraph, sort_by_imports};
use super::resolve::TypeResolver;
use super::symbols::{Symbol, SymbolTable};
use super::unknown::UnknownTypes;
use crate::lang::protobuf::descriptor::numbers;
use crate::lang::protobuf::schema::{
    Enum, EnumId, ExtendedMessage, ExtensionField, File, FileId, LinkError, Message, MessageId,
    Pool, Service, Target, enum_path, message_path,
};
use crate::model::to_u32;
use crate::parallel;

/// With fewer files than this, starting threads is not worth it.
const MIN_FILES_FOR_THREADS: usize = 64;

/// Links a root file and everything that it imports, or all files if there is no root.
///
/// Linking never fails as a whole. A file with errors is marked as broken in the pool, and the
/// errors are returned too, in the order of the files.
pub fn link(files: Vec<Declarations>, root: Option<&str>) -> (Pool, Vec<LinkError>) {
    // Put the files in order, and give each a range of ids for its types.
    let mut files = sort_by_imports(files, root);
    let graph = ImportGraph::build(&files);
    graph.report_long_chains(&mut files);
    let offsets = IdOffset::for_files(&files);

    // Enter the names that they declare into one table.
    let packages: Vec<Arc<str>> = files
        .iter()
        .map(|file| file.header.package.clone())
        .collect();
    let mut symbols = SymbolTable::new(&packages, &graph.visible, count_types(&files));
    declare_all_names(&mut symbols, &mut files, &offsets);

    // Look up the names that they use. A type from a missing import gets a stand-in.
    let unknown_types = UnknownTypes::find(&files, &graph.visible, &symbols);
    let enums = take_enums(&mut files, &offsets);
    let resolver = TypeResolver::new(&files, &offsets, &symbols, &unknown_types, &enums);
    parallel::for_each(&mut files, MIN_FILES_FOR_THREADS, |index, file| {
        resolver.resolve_file(FileId(to_u32(index)), file);
    });

    // Freeing a large symbol table takes a while, so another thread does it meanwhile.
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

/// Fills the table. A file gets an error for each of its names that is already taken.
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

/// Adds the messages, enums, services and top-level extensions of a file to the table. Returns
/// those whose names were already taken.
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
        // An extension inside a message was already checked against that message's other members.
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
    /// Returns an error that points at the name of the declaration in its `file`.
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

        // The name has the same number in the descriptors of all kinds of declarations.
        path.push(numbers::message::NAME);
        let message = format!("`{name}` is declared twice, or is also the name of a package");
        LinkError::new(file.name(), &path, message)
    }
}

/// Moves the enums out of all files into one list, where an enum's index is its id in the pool.
///
/// This happens before the fields are resolved, because the default value of an enum field is
/// looked up in its enum, which may belong to another file.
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

/// Moves resolved files into a pool, where the ids of their messages are shifted by the `offsets`.
/// Each file has to come after its imports. Returns the pool with the errors of all files.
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

        // Each entry of a map learns which field it belongs to.
        for map_field in file.map_fields {
            pool.messages[map_field.entry.index()].map_field = map_field.position;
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

    // An extension may extend a message of any file or an unknown type, so extensions come last.
    add_unknown_types(&mut pool, unknown_types);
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

/// Returns why the reference runtime cannot build a file, or `None` if it can. The file's `imports`
/// must be in the pool already.
fn runtime_error(pool: &Pool, file: &Declarations, imports: &[FileId]) -> Option<Arc<LinkError>> {
    if let Some(error_in_import) = imports.iter().find_map(|id| pool[*id].error.as_ref()) {
        return Some(Arc::clone(error_in_import));
    }
    if let Some(rejected_edition) = &file.header.error {
        return Some(Arc::clone(rejected_edition));
    }
    file.errors.first().cloned().map(Arc::new)
}

/// Appends the messages of a file to the pool, and translates the ids of their parents.
fn add_messages(
    pool: &mut Pool,
    file: FileId,
    messages: impl IntoIterator<Item = Box<Message>>,
    offset: IdOffset,
) {
    for mut message in messages {
        message.file = file;
        message.parent = message.parent.map(|parent| offset.message(parent));
        pool.messages.push(message);
    }
}

/// Appends the services of a file to the pool.
fn add_services(pool: &mut Pool, file: FileId, services: Vec<Service>) {
    for mut service in services {
        service.file = file;
        pool.services.push(service);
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

/// Copies each message that is extended, and adds its extension fields to the copy. The copies are
/// sorted by the id of the original.
fn extend_messages(
    pool: &Pool,
    extensions: BTreeMap<MessageId, Vec<ExtensionField>>,
) -> Vec<ExtendedMessage> {
    let mut extended = Vec::with_capacity(extensions.len());
    for (id, mut fields) in extensions {
        // Of two extensions with the same number and name, the first one wins. Sorting by file name
        // keeps the winner independent of the order of imports.
        fields.sort_by_key(|extension| &pool[extension.location.file].name);
        extended.push(ExtendedMessage::new(id, &pool[id], fields));
    }
    extended
}

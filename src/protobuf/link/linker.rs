//! Links files: puts their declarations into one [`Pool`] and resolves the names of types.
//!
//! A file with errors stays in the pool but is marked as broken. If an import is missing, the types that it may declare are
//! known only by their names.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use foldhash::{HashMap, HashMapExt, HashSet};
use strum::VariantArray as _;

use super::declare::{Declarations, Extension, full_name};
use super::fields::FieldType;
use super::imports::{sort, visible_files};
use super::names::{Names, Symbol};
use crate::parallel;
use crate::protobuf::schema::element::{enum_path, index, message_path};
use crate::protobuf::schema::{
    Enum, EnumId, ExtendedMessage, Field, File, FileId, Import, ImportKind, Kind, LinkError,
    Message, MessageId, Pool, Reserved, Target, to_u32,
};
use crate::protobuf::syntax;

type Result<T> = std::result::Result<T, LinkError>;

/// A pool, and the errors of its files.
type Linked = (Pool, Vec<LinkError>);

/// The types that no file declares, by their names as they are written.
type Unknown = BTreeMap<Box<str>, MessageId>;

/// How many errors of one file are reported.
const MAX_ERRORS: usize = 100;

/// The directory where the imports of a file probably start: `proto` for `proto/shop/order.proto` with the package `shop`. `None` if
/// the directories are not named after the package.
pub fn import_root<'p>(path: &'p str, package: &str) -> Option<&'p str> {
    let directory = path.rsplit_once('/').map_or("", |(directory, _)| directory);
    if package.is_empty() {
        return Some(directory);
    }
    let (root, rest) = directory.split_at_checked(directory.len().checked_sub(package.len())?)?;
    if !rest.bytes().eq(package
        .bytes()
        .map(|byte| if byte == b'.' { b'/' } else { byte }))
    {
        return None;
    }
    if root.is_empty() {
        Some(root)
    } else {
        root.strip_suffix('/')
    }
}

/// Links a root file and everything that it imports, or all files if there is no root.
pub fn link(files: Vec<Declarations>, root: Option<&str>) -> Linked {
    /// With fewer files, starting threads is not worth it.
    const MANY: usize = 64;
    let mut files = sort(files, root);
    let (imports, visible) = visible_files(&mut files);
    let packages: Vec<Arc<str>> = files.iter().map(|file| file.file.package.clone()).collect();
    let count = files
        .iter()
        .map(|file| file.messages.len() + file.enums.len())
        .sum();
    let mut names = Names::new(&packages, &visible, count);
    let (mut messages, mut enums) = (0, 0);
    for (at, file) in (0..).zip(&mut files) {
        declare_names(&mut names, at, file, messages, enums);
        messages += to_u32(file.messages.len());
        enums += to_u32(file.enums.len());
    }
    let resolver = Resolver::new(&names, &visible, &mut files);
    parallel::for_each(&mut files, MANY, |at, file| {
        resolver.resolve(to_u32(at), file)
    });
    let Resolver { enums, unknown, .. } = resolver;
    parallel::join_if(
        files.len() >= MANY,
        || drop(names),
        || join(files, enums, unknown, &imports),
    )
    .1
}

/// A file that defines options.
pub struct OptionFile {
    /// The import path.
    pub path: &'static str,
    /// Its package, followed by a dot.
    prefix: &'static str,
}

/// Common imports that define options, and their packages. Repositories often lack them.
pub const OPTION_FILES: [OptionFile; 8] = [
    OptionFile {
        path: "buf/validate/validate.proto",
        prefix: "buf.validate.",
    },
    OptionFile {
        path: "gogoproto/gogo.proto",
        prefix: "gogoproto.",
    },
    OptionFile {
        path: "google/api/annotations.proto",
        prefix: "google.api.",
    },
    OptionFile {
        path: "google/api/client.proto",
        prefix: "google.api.",
    },
    OptionFile {
        path: "google/api/field_behavior.proto",
        prefix: "google.api.",
    },
    OptionFile {
        path: "google/api/resource.proto",
        prefix: "google.api.",
    },
    OptionFile {
        path: "protoc-gen-openapiv2/options/annotations.proto",
        prefix: "grpc.gateway.protoc_gen_openapiv2.options.",
    },
    OptionFile {
        path: "validate/validate.proto",
        prefix: "validate.",
    },
];

/// Whether an import cannot declare any type that a file uses.
fn is_only_for_options(import: &str, file: &Declarations) -> bool {
    OPTION_FILES
        .iter()
        .find(|file| file.path == import)
        .is_some_and(
            |OptionFile {
                 prefix: package, ..
             }| {
                // In a related package, names can be shorter.
                package.split('.').next() != file.package().split('.').next()
                    && !file.used_types().any(|(name, _)| name.contains(package))
            },
        )
}

/// For each file, whether it may use types from a missing import.
fn lack_imports(files: &[Declarations], visible: &[Vec<u32>]) -> Vec<bool> {
    let is_lost = |import: &Import| import.is_missing && import.kind == ImportKind::Public;
    let passes_on: Vec<bool> = files
        .iter()
        .map(|file| file.file.imports.iter().any(is_lost))
        .collect();
    let lacks = |(file, visible): (&Declarations, &Vec<u32>)| {
        let missing = file.file.imports.iter().filter(|import| import.is_missing);
        let missing: HashSet<&str> = missing.map(|import| &*import.path).collect();
        missing
            .iter()
            .any(|import| !is_only_for_options(import, file))
            || visible.iter().any(|other| passes_on[*other as usize])
    };
    files.iter().zip(visible).map(lacks).collect()
}

/// Finds the types that no file declares, in files with missing imports. Their ids follow those of all other messages.
fn unknown_types(files: &[Declarations], lacks_imports: &[bool], names: &Names<'_>) -> Unknown {
    let first = to_u32(files.iter().map(|file| file.messages.len()).sum());
    let is_typo =
        |name: &str| name.starts_with(char::is_lowercase) && nearest_scalar(name).is_some();
    let mut unknown = BTreeSet::new();
    for (at, file) in (0..)
        .zip(files)
        .filter(|(at, _)| lacks_imports[*at as usize])
    {
        let found = file
            .used_types()
            .filter(|(name, scope)| names.resolve(at, name, scope).is_none());
        unknown.extend(
            found
                .filter(|it| !is_typo(it.0))
                .map(|it| it.0.trim_start_matches('.')),
        );
    }
    unknown
        .into_iter()
        .map(Box::from)
        .zip((first..).map(MessageId))
        .collect()
}

/// Declares the names of a file. `messages` and `enums` say how many of them the files before it declare.
fn declare_names(
    names: &mut Names<'_>,
    at: u32,
    file: &mut Declarations,
    messages: u32,
    enums: u32,
) {
    let mut errors = Vec::new();
    let mut declare = |name: &Arc<str>, symbol, path: &dyn Fn() -> Vec<i32>| {
        if !names.declare(at, name, symbol) && errors.len() < MAX_ERRORS {
            let message = format!("`{name}` is declared twice, or is also the name of a package");
            errors.push(LinkError::new(
                &file.file.name,
                [path(), vec![1]].concat(),
                message,
            ));
        }
    };
    for (id, message) in (0..).zip(&file.messages) {
        let symbol = Symbol::Type(Target::Message(MessageId(messages + id)));
        declare(&message.name, symbol, &|| {
            message_path(&file.messages, MessageId(id))
        });
    }
    for (id, it) in (enums..).zip(&file.enums) {
        declare(&it.name, Symbol::Type(Target::Enum(EnumId(id))), &|| {
            enum_path(&file.messages, it)
        });
    }
    for service in &file.services {
        declare(&service.name, Symbol::Service, &|| {
            vec![6, index(service.index)]
        });
    }
    for it in file.extensions.iter().filter(|it| it.path.len() == 2) {
        declare(
            &full_name(&it.scope, &it.field.name),
            Symbol::Extension,
            &|| it.path.clone(),
        );
    }
    file.errors.extend(errors);
}

/// Resolves the names of types in fields, methods and extensions.
struct Resolver<'a> {
    names: &'a Names<'a>,
    unknown: Unknown,
    /// The ids from this one on belong to unknown types.
    first_unknown: MessageId,
    /// Whether each file may use them.
    lacks_imports: Vec<bool>,
    /// The import path and the package of each file.
    files: Vec<[Arc<str>; 2]>,
    /// All enums, which are needed for default values.
    enums: Vec<Enum>,
    /// Whether each message is the entry of a map.
    is_map_entry: Vec<bool>,
    /// The messages that can be extended: their ranges, and whether each is a MessageSet.
    extension_ranges: HashMap<MessageId, (Reserved, bool)>,
    /// The file of each message and enum that only its own file can use.
    local: HashMap<Target, u32>,
}

impl<'a> Resolver<'a> {
    /// Collects what the files need to know about each other.
    fn new(names: &'a Names<'a>, visible: &[Vec<u32>], files: &mut [Declarations]) -> Self {
        let lacks_imports = lack_imports(files, visible);
        let mut resolver = Self {
            names,
            unknown: unknown_types(files, &lacks_imports, names),
            lacks_imports,
            first_unknown: MessageId(0),
            files: files
                .iter()
                .map(|it| [it.file.name.clone(), it.file.package.clone()])
                .collect(),
            enums: Vec::with_capacity(files.iter().map(|file| file.enums.len()).sum()),
            is_map_entry: Vec::with_capacity(files.iter().map(|file| file.messages.len()).sum()),
            extension_ranges: HashMap::new(),
            local: HashMap::new(),
        };
        for (at, file) in (0..).zip(files) {
            let (first, first_enum) = (
                to_u32(resolver.is_map_entry.len()),
                to_u32(resolver.enums.len()),
            );
            let in_pool = |id: MessageId| MessageId(id.0 + first);
            resolver
                .is_map_entry
                .extend(file.messages.iter().map(|message| message.map_entry));
            for it in std::mem::take(&mut file.enums) {
                resolver.enums.push(Enum {
                    file: FileId(at),
                    parent: it.parent.map(in_pool),
                    ..it
                });
            }
            resolver
                .local
                .extend(file.local.iter().map(|target| match target {
                    Target::Message(id) => (Target::Message(in_pool(*id)), at),
                    Target::Enum(id) => (Target::Enum(EnumId(id.0 + first_enum)), at),
                    Target::Scalar => (Target::Scalar, at),
                }));
            for (id, it) in (first..)
                .zip(&file.messages)
                .filter(|(_, it)| it.extensible)
            {
                let ranges = (it.extension_ranges.clone(), it.message_set);
                resolver.extension_ranges.insert(MessageId(id), ranges);
            }
        }
        resolver.first_unknown = MessageId(to_u32(resolver.is_map_entry.len()));
        resolver
            .is_map_entry
            .extend(resolver.unknown.values().map(|_| false));
        resolver
    }

    /// Resolves the names that a file uses.
    fn resolve(&self, at: u32, file: &mut Declarations) {
        let mut errors = Vec::new();
        for (id, place, field_type) in std::mem::take(&mut file.field_types) {
            if errors.len() == MAX_ERRORS {
                break;
            }
            let message = &mut file.messages[id.0 as usize];
            let field = &mut message.fields[place as usize];
            let resolved = self.field(at, &message.name, field, &field_type);
            if let (Target::Message(entry), true) = (field.target, field.map) {
                file.map_fields.push((entry, place));
            }
            if let Err(error) = resolved {
                let element = format!("field `{}.{}`", message.name, field.name);
                let step = vec![2, index(field.index)];
                errors.push(
                    error.inside(&element, &[message_path(&file.messages, id), step].concat()),
                );
            }
        }
        let mut types = std::mem::take(&mut file.method_types).into_iter();
        for service in &mut file.services {
            for (place, method) in (0..).zip(&mut service.methods) {
                let [request, response] = types.next().unwrap_or_default();
                let request = self.message(at, &request, &service.name, 2);
                match request
                    .and_then(|it| Ok((it, self.message(at, &response, &service.name, 3)?)))
                {
                    Ok(types) => (method.request, method.response) = types,
                    Err(error) => {
                        let element = format!("method `{}.{}`", service.name, method.name);
                        errors.push(error.inside(&element, &[6, index(service.index), 2, place]));
                    }
                }
            }
        }
        for extension in std::mem::take(&mut file.extensions) {
            let (element, path) = (
                format!("extension `{}`", extension.field.name),
                extension.path.clone(),
            );
            match self.extension(at, extension) {
                Ok((message, field)) => file.resolved_extensions.push((message, field, path)),
                Err(error) => errors.push(error.inside(&element, &path)),
            }
        }
        // If an import is missing, it probably declares the names.
        if !file
            .errors
            .iter()
            .any(|error| error.path.first() == Some(&3))
        {
            file.errors.extend(errors.into_iter().take(MAX_ERRORS));
        }
    }

    fn field(
        &self,
        file: u32,
        scope: &str,
        field: &mut Field,
        field_type: &FieldType,
    ) -> Result<()> {
        let name = field_type.name.as_deref().unwrap_or_default();
        let target = self.target(file, name, scope, 6)?;
        if matches!(target, Target::Message(id) if self.is_unknown(id)) {
            // It may also be an enum.
            (field.target, field.kind) = (target, Kind::Message);
            field.has_presence |= !field.repeated;
            return Ok(());
        }
        let is_entry = matches!(target, Target::Message(id) if self.is_map_entry[id.0 as usize]);
        let enumeration = if let Target::Enum(id) = target {
            self.enums.get(id.0 as usize)
        } else {
            None
        };
        let done = field_type.complete(field, target, is_entry, enumeration);
        done.map_err(|(part, message)| self.error(file, part, message))
    }

    /// Whether no file declares a message.
    fn is_unknown(&self, id: MessageId) -> bool {
        self.first_unknown <= id
    }

    fn extension(&self, file: u32, extension: Extension) -> Result<(MessageId, Field)> {
        let Extension {
            scope,
            extendee,
            mut field,
            field_type,
            ..
        } = extension;
        let extended = self.message(file, &extendee, &scope, 2)?;
        let ranges = self.extension_ranges.get(&extended);
        if !ranges.is_some_and(|(ranges, _)| ranges.has_number(field.number))
            && !self.is_unknown(extended)
        {
            let text = format!(
                "has number {}, which is in no extension range of `{extendee}`",
                field.number
            );
            return Err(self.error(file, 3, text));
        }
        if let Some(field_type) = field_type {
            self.field(file, &scope, &mut field, &field_type)?;
        }
        field.name = format!("[{}]", full_name(&scope, &field.name)).into();
        if ranges.is_some_and(|(_, is_message_set)| *is_message_set) {
            // A MessageSet encodes its extensions differently, so readers of an ordinary field do not see them. The same is true
            // for groups.
            field.kind = Kind::Group;
        }
        Ok((extended, field))
    }

    /// Finds a message by name. `part` is the number of the descriptor field that contains the name.
    fn message(&self, file: u32, name: &str, scope: &str, part: i32) -> Result<MessageId> {
        let found = self.target(file, name, scope, part)?.message();
        found
            .ok_or_else(|| self.error(file, part, format!("uses `{name}`, which is not a message")))
    }

    fn target(&self, file: u32, name: &str, scope: &str, part: i32) -> Result<Target> {
        let unknown = || {
            let id = self.unknown.get(name.trim_start_matches('.'))?;
            self.lacks_imports[file as usize].then_some(Target::Message(*id))
        };
        let Some(target) = self.names.resolve(file, name, scope).or_else(unknown) else {
            let text = format!("uses `{name}`, which is not declared here or in any imported file");
            return Err(LinkError {
                help: self.help(file, name, scope),
                ..self.error(file, part, text)
            });
        };
        if let Some(owner) = self.local.get(&target).filter(|owner| **owner != file) {
            let text = format!(
                "uses `{name}`, which is `local` in {}",
                self.files[*owner as usize][0]
            );
            return Err(self
                .error(file, part, text)
                .help("remove `local` from its declaration"));
        }
        Ok(target)
    }

    /// Creates an error. The name of the element is put in front of its message later.
    fn error(&self, file: u32, part: i32, message: String) -> LinkError {
        LinkError::new(&self.files[file as usize][0], vec![part], message)
    }

    /// What to do about a name that cannot be resolved: import the file that declares it, or correct a scalar type.
    fn help(&self, from: u32, name: &str, scope: &str) -> Option<String> {
        let declaring = self.names.declaring_file(name, scope);
        let file = declaring.map(|it| self.import_path(from as usize, it as usize).to_owned());
        let import = file
            .or_else(|| syntax::bundled_path_of_type(name))
            .map(|it| format!("add `import \"{it}\";`"));
        import.or_else(|| nearest_scalar(name).map(|kind| format!("did you mean `{kind}`?")))
    }

    /// How a file can import another one. In a repository, the names of files start at its top, but imports may not.
    fn import_path(&self, from: usize, file: usize) -> &str {
        let ([name, _], [from, package]) = (&self.files[file], &self.files[from]);
        let root = import_root(from, package);
        root.and_then(|root| name.strip_prefix(root)?.strip_prefix('/'))
            .unwrap_or(name)
    }
}

/// The scalar type that a misspelt name probably means.
fn nearest_scalar(name: &str) -> Option<String> {
    let name = match name {
        "int" | "integer" => "int32",
        "long" => "int64",
        "boolean" => "bool",
        other => other,
    };
    let scalars = Kind::VARIANTS
        .iter()
        .filter(|kind| !kind.is_message() && **kind != Kind::Enum);
    let scalars = scalars.map(|kind| kind.name().to_ascii_lowercase());
    let nearest = scalars
        .map(|kind| (strsim::osa_distance(&kind, name), kind))
        .min()?;
    (nearest.0 <= name.len() / 3).then_some(nearest.1)
}

/// Puts all declarations into one pool, and marks files with errors as broken.
fn join(
    files: Vec<Declarations>,
    enums: Vec<Enum>,
    unknown: Unknown,
    imports: &[Vec<u32>],
) -> Linked {
    let mut pool = Pool {
        enums,
        files: Vec::with_capacity(files.len()),
        ..Pool::default()
    };
    pool.messages
        .reserve_exact(files.iter().map(|file| file.messages.len()).sum());
    let mut all_errors = Vec::new();
    let mut extensions: BTreeMap<MessageId, Vec<(Field, FileId, Vec<i32>)>> = BTreeMap::new();
    for (at, declared) in (0..).zip(files) {
        let Declarations {
            mut file,
            mut messages,
            mut services,
            errors,
            ..
        } = declared;
        let first = to_u32(pool.messages.len());
        for it in &mut messages {
            (it.file, it.parent) = (FileId(at), it.parent.map(|id| MessageId(id.0 + first)));
        }
        for service in &mut services {
            if !errors.is_empty() {
                // Their types may not have been resolved.
                service.methods.clear();
            }
            service.file = FileId(at);
        }
        pool.messages.extend(messages);
        for (entry, field) in declared.map_fields {
            pool.messages[entry.0 as usize].map_field = field;
        }
        pool.services.extend(services);
        for (message, field, path) in declared.resolved_extensions {
            extensions
                .entry(message)
                .or_default()
                .push((field, FileId(at), path));
        }
        let imported_error = imports[at as usize]
            .iter()
            .find_map(|id| pool.files[*id as usize].error.clone());
        file.is_broken = !errors.is_empty();
        file.error = imported_error
            .or(file.error.take())
            .or(errors.first().cloned().map(Arc::new));
        pool.files.push(file);
        all_errors.extend(errors);
    }
    // Messages that no file declares are in a file without a name.
    let file = FileId(to_u32(pool.files.len()));
    pool.files.extend((!unknown.is_empty()).then(|| File {
        is_broken: true,
        ..File::default()
    }));
    for name in unknown.into_keys() {
        pool.messages.push(Box::new(Message {
            name: name.into(),
            file,
            ..Message::default()
        }));
    }
    // If numbers conflict, the result must not depend on the order of imports.
    for fields in extensions.values_mut() {
        fields.sort_by_key(|(_, file, _)| &pool[*file].name);
    }
    let extended = extensions
        .into_iter()
        .map(|(id, fields)| ExtendedMessage::new(id, &pool[id], fields));
    pool.extended = extended.collect();
    (pool, all_errors)
}

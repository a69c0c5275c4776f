//! Replaces the names of types in fields, methods and extensions with ids.
//!
//! Files are resolved in parallel. A thread changes its own file, so it cannot read the files of
//! other threads. Whatever it needs from them is gathered beforehand in a shared [`TypeResolver`].

use std::mem;
use std::sync::Arc;

use foldhash::{HashMap, HashMapExt};

use super::declarations::{
    Declarations, IdOffset, MapField, TypeReference, UnresolvedExtension, UnresolvedMethod,
    full_name,
};
use super::error::{ElementError, MAX_ERRORS_PER_FILE};
use super::fields::{FieldType, ResolvedType};
use super::imports::import_root;
use super::symbols::SymbolTable;
use super::unknown::{UnknownTypes, nearest_scalar};
use crate::lang::protobuf::descriptor::numbers;
use crate::lang::protobuf::schema::{
    Enum, ExtensionField, ExtensionLocation, Field, FileId, Kind, LinkError, MessageId, Method,
    Reserved, Target, message_path,
};
use crate::lang::protobuf::syntax;

/// What the files need to know about each other. All ids in it are those of the pool.
pub(super) struct TypeResolver<'a> {
    symbols: &'a SymbolTable<'a>,
    unknown_types: &'a UnknownTypes,
    /// All enums, which are needed for default values.
    enums: &'a [Enum],
    files: Vec<FileIdentity>,
    /// For each declared message, whether it is the entry of a map.
    is_map_entry: Vec<bool>,
    /// The messages that can be extended.
    extensible_messages: HashMap<MessageId, ExtensibleMessage>,
    /// The file of each message and enum that is declared as `local`.
    local_types: HashMap<Target, FileId>,
}

/// What errors and their help need to know about a file.
struct FileIdentity {
    name: Arc<str>,
    package: Arc<str>,
}

/// What an extension needs to know about the message that it extends.
struct ExtensibleMessage {
    ranges: Reserved,
    is_message_set: bool,
}

impl<'a> TypeResolver<'a> {
    /// Gathers the facts about all files. `offsets` has an item for each of them.
    pub(super) fn new(
        files: &[Declarations],
        offsets: &[IdOffset],
        symbols: &'a SymbolTable<'a>,
        unknown_types: &'a UnknownTypes,
        enums: &'a [Enum],
    ) -> Self {
        let message_count = files.iter().map(|file| file.messages.len()).sum();
        let mut resolver = Self {
            symbols,
            unknown_types,
            enums,
            files: Vec::with_capacity(files.len()),
            is_map_entry: Vec::with_capacity(message_count),
            extensible_messages: HashMap::new(),
            local_types: HashMap::new(),
        };

        for (id, file) in (0..).map(FileId).zip(files) {
            resolver.add_file(id, file, offsets[id.index()]);
        }
        resolver
    }

    /// Records what other files need to know about the next file and its types.
    fn add_file(&mut self, file_id: FileId, file: &Declarations, offset: IdOffset) {
        self.files.push(FileIdentity {
            name: Arc::clone(&file.header.name),
            package: Arc::clone(&file.header.package),
        });

        for &target in &file.local_types {
            self.local_types.insert(offset.target(target), file_id);
        }

        for (message_id, message) in (0..).map(MessageId).zip(&file.messages) {
            self.is_map_entry.push(message.map_entry);
            if message.extensible {
                let extensible = ExtensibleMessage {
                    ranges: message.extension_ranges.clone(),
                    is_message_set: message.message_set,
                };
                self.extensible_messages
                    .insert(offset.message(message_id), extensible);
            }
        }
    }

    /// Resolves all names of types in a file, which empties its lists of unresolved fields, methods
    /// and extensions. Each name that fails adds an error to the file.
    pub(super) fn resolve_file(&self, file_id: FileId, file: &mut Declarations) {
        let mut errors = self.resolve_fields(file_id, file);
        errors.extend(self.resolve_methods(file_id, file));
        errors.extend(self.resolve_extensions(file_id, file));
        errors.truncate(MAX_ERRORS_PER_FILE);

        // If an import could not be linked, it probably declares the types that were not found.
        // The error about that import is then enough.
        if !file.errors.iter().any(LinkError::is_in_import) {
            file.errors.extend(errors);
        }
    }

    /// Gives the fields of a file's messages their types, and notes which of them are maps. Returns
    /// the errors, and gives up once there are too many.
    fn resolve_fields(&self, file_id: FileId, file: &mut Declarations) -> Vec<LinkError> {
        let mut errors = Vec::new();
        for unresolved in mem::take(&mut file.unresolved_fields) {
            let position = unresolved.position;
            let message = &mut file.messages[unresolved.message.index()];
            let field = &mut message.fields[position as usize];

            match self.resolve_field(file_id, &message.name, field, &unresolved.field_type) {
                Ok(()) => {
                    if let Some(entry) = field.map_entry() {
                        file.map_fields.push(MapField { entry, position });
                    }
                }
                Err(error) => {
                    errors.push(field_error(error, file, unresolved.message, position));
                    if errors.len() == MAX_ERRORS_PER_FILE {
                        break;
                    }
                }
            }
        }
        errors
    }

    /// Looks up the type of a field, and completes the field with it. `scope` is the full name of
    /// the message or package around the field.
    fn resolve_field(
        &self,
        file_id: FileId,
        scope: &str,
        field: &mut Field,
        field_type: &FieldType,
    ) -> Result<(), ElementError> {
        let reference = TypeReference::new(field_type.name(), scope);
        let target = self.look_up_type(file_id, reference, numbers::field::TYPE_NAME)?;

        // A type from a missing import is treated as a message. It may really be an enum, so the
        // checks in `apply_to` are skipped.
        if let Target::Message(id) = target
            && self.unknown_types.contains(id)
        {
            field.target = target;
            field.kind = Kind::Message;
            field.has_presence |= !field.is_repeated;
            field_type.keep_default_as_written(field);
            return Ok(());
        }

        field_type.apply_to(field, self.describe_type(target))
    }

    /// Returns what a field needs to know about a declared message or enum.
    fn describe_type(&self, target: Target) -> ResolvedType<'_> {
        let is_map_entry = target
            .message()
            .is_some_and(|id| self.is_map_entry[id.index()]);
        let enumeration = match target {
            Target::Enum(id) => self.enums.get(id.index()),
            Target::Message(_) | Target::Scalar => None,
        };
        ResolvedType {
            target,
            is_map_entry,
            enumeration,
        }
    }

    /// Gives the methods of a file's services their requests and responses. Returns the errors.
    fn resolve_methods(&self, file_id: FileId, file: &mut Declarations) -> Vec<LinkError> {
        use numbers::file::SERVICE;
        use numbers::service::METHOD;

        let mut errors = Vec::new();
        let mut unresolved_methods = mem::take(&mut file.unresolved_methods).into_iter();
        for service in &mut file.services {
            for (index, method) in (0..).zip(&mut service.methods) {
                // Both lists have the same methods in the same order.
                let type_names = unresolved_methods.next().unwrap_or_default();

                if let Err(error) = self.resolve_method(file_id, &service.name, method, &type_names)
                {
                    let subject = format!("method `{}.{}`", service.name, method.name);
                    let path = [SERVICE, service.index, METHOD, index];
                    errors.push(error.into_link_error(&file.header.name, &path, &subject));
                }
            }
        }
        errors
    }

    /// Looks up the request and the response of a method, and sets them if both are found.
    fn resolve_method(
        &self,
        file_id: FileId,
        service: &str,
        method: &mut Method,
        type_names: &UnresolvedMethod,
    ) -> Result<(), ElementError> {
        let request = TypeReference::new(&type_names.request, service);
        let request = self.look_up_message(file_id, request, numbers::method::INPUT_TYPE)?;

        let response = TypeReference::new(&type_names.response, service);
        let response = self.look_up_message(file_id, response, numbers::method::OUTPUT_TYPE)?;

        method.request = request;
        method.response = response;
        Ok(())
    }

    /// Resolves the extensions of a file, and moves those without an error to
    /// [`Declarations::extensions`]. Returns the errors.
    fn resolve_extensions(&self, file_id: FileId, file: &mut Declarations) -> Vec<LinkError> {
        let mut errors = Vec::new();
        for mut extension in mem::take(&mut file.unresolved_extensions) {
            let result = self.resolve_extension(file_id, &mut extension);
            let UnresolvedExtension {
                field,
                path,
                parent,
                ..
            } = extension;

            match result {
                Ok(extended) => {
                    let location = ExtensionLocation {
                        file: file_id,
                        parent,
                        path,
                    };
                    file.extensions
                        .push((extended, ExtensionField { field, location }));
                }
                Err(error) => {
                    let subject = format!("extension `{}`", field.name);
                    errors.push(error.into_link_error(file.name(), &path, &subject));
                }
            }
        }
        errors
    }

    /// Completes the field of an extension, and returns the message that it extends.
    ///
    /// On success, the field is also renamed to its full name in brackets: `[shop.priority]`.
    fn resolve_extension(
        &self,
        file_id: FileId,
        extension: &mut UnresolvedExtension,
    ) -> Result<MessageId, ElementError> {
        let scope = &*extension.scope;
        let extendee = TypeReference::new(&extension.extendee, scope);
        let message = self.look_up_message(file_id, extendee, numbers::field::EXTENDEE)?;

        let field = &mut extension.field;
        if !self.allows_extension(message, field.number) {
            let problem = format!(
                "has number {}, which is in no extension range of `{}`",
                field.number, extendee.name
            );
            return Err(ElementError::new(numbers::field::NUMBER, problem));
        }

        if let Some(field_type) = &extension.field_type {
            self.resolve_field(file_id, scope, field, field_type)?;
        }
        field.name = format!("[{}]", full_name(scope, &field.name)).into();

        // A MessageSet has its own encoding for extensions, which the reader of an ordinary field
        // does not see. That reader does not see a group either, so they are treated as groups.
        if self.is_message_set(message) {
            field.kind = Kind::Group;
        }
        Ok(message)
    }

    /// Whether a number is in an extension range of a message. For a type from a missing import,
    /// the ranges are not known, so every number is allowed.
    fn allows_extension(&self, message: MessageId, number: i32) -> bool {
        match self.extensible_messages.get(&message) {
            Some(extensible) => extensible.ranges.has_number(number),
            None => self.unknown_types.contains(message),
        }
    }

    fn is_message_set(&self, message: MessageId) -> bool {
        self.extensible_messages
            .get(&message)
            .is_some_and(|extensible| extensible.is_message_set)
    }

    /// Like [`Self::look_up_type`], but also fails if the name is that of an enum.
    fn look_up_message(
        &self,
        file_id: FileId,
        reference: TypeReference<'_>,
        part: u32,
    ) -> Result<MessageId, ElementError> {
        let target = self.look_up_type(file_id, reference, part)?;
        target.message().ok_or_else(|| {
            let problem = format!("uses `{}`, which is not a message", reference.name);
            ElementError::new(part, problem)
        })
    }

    /// Finds the message or enum that a name in a file refers to, which may be an unknown type.
    ///
    /// Fails if there is no such type, or if it is `local` in another file. `part` says where the
    /// error points: it is the number of the field in `descriptor.proto` that holds the name.
    fn look_up_type(
        &self,
        file_id: FileId,
        reference: TypeReference<'_>,
        part: u32,
    ) -> Result<Target, ElementError> {
        let name = reference.name;
        let target = if let Some(declared) = self.symbols.resolve(file_id, reference) {
            declared
        } else if let Some(stand_in) = self.unknown_types.stand_in(file_id, name) {
            Target::Message(stand_in)
        } else {
            let problem =
                format!("uses `{name}`, which is not declared here or in any imported file");
            let help = self.help_for_undeclared(file_id, reference);
            return Err(ElementError::new(part, problem).with_help(help));
        };

        if let Some(&owner) = self.local_types.get(&target)
            && owner != file_id
        {
            let owner_name = &self.files[owner.index()].name;
            let problem = format!("uses `{name}`, which is `local` in {owner_name}");
            let help = "remove `local` from its declaration".to_owned();
            return Err(ElementError::new(part, problem).with_help(Some(help)));
        }
        Ok(target)
    }

    /// Says what to do about a name that cannot be resolved: import the file that declares it, or
    /// correct the spelling of a scalar type. Returns `None` if neither seems to apply.
    fn help_for_undeclared(&self, file_id: FileId, reference: TypeReference<'_>) -> Option<String> {
        let import = match self.symbols.declaring_file(reference) {
            Some(declaring) => Some(self.import_path(file_id, declaring).to_owned()),
            None => syntax::bundled_path_of_type(reference.name),
        };
        if let Some(import) = import {
            return Some(format!("add `import \"{import}\";`"));
        }

        let scalar = nearest_scalar(reference.name)?;
        Some(format!("did you mean `{scalar}`?"))
    }

    /// Returns the path that `importer` has to write to import `dependency`.
    ///
    /// Files are named from the top of the repository, but imports may start further down. For
    /// example, `proto/shop/order.proto` imports `proto/shop/item.proto` as `shop/item.proto`.
    fn import_path(&self, importer: FileId, dependency: FileId) -> &str {
        let importer = &self.files[importer.index()];
        let name = &*self.files[dependency.index()].name;

        if let Some(root) = import_root(&importer.name, &importer.package)
            && let Some(rest) = name.strip_prefix(root)
            && let Some(below_root) = rest.strip_prefix('/')
        {
            return below_root;
        }
        name
    }
}

/// Adds the name and the path of a field to an error in it. `position` is the field's index in the
/// sorted `fields` of its message.
fn field_error(
    error: ElementError,
    file: &Declarations,
    message_id: MessageId,
    position: u32,
) -> LinkError {
    let message = &file.messages[message_id.index()];
    let field = &message.fields[position as usize];

    let subject = format!("field `{}.{}`", message.name, field.name);
    let mut path = message_path(&file.messages, message_id);
    path.extend([numbers::message::FIELD, field.index]);
    error.into_link_error(file.name(), &path, &subject)
}

//! Resolves the type names in fields, methods and extensions to IDs.
//!
//! Files are resolved in parallel. Each thread mutates its own file and cannot read the others, so
//! all cross-file data is gathered up front in a shared [`TypeResolver`].

use std::mem;
use std::sync::Arc;

use foldhash::{HashMap, HashMapExt, HashSet};

use super::declarations::{
    Declarations, IdOffset, MapField, TypeReference, UnresolvedExtension, UnresolvedMethod,
    full_name,
};
use super::error::{ElementError, MAX_ERRORS_PER_FILE};
use super::fields::{FieldType, ResolvedType};
use super::imports::import_root;
use super::symbols::SymbolTable;
use super::unknown::{UnknownTypes, nearest_scalar};
use crate::compiler::bundled::bundled_path_of_type;
use crate::compiler::descriptor::numbers;
use crate::compiler::schema::{
    Enum, ExtensionField, ExtensionLocation, Field, FileId, Kind, LinkError, MessageId, Method,
    Reserved, Target, message_path,
};

/// Read-only data shared by all files during resolution. All IDs are pool IDs.
pub(super) struct TypeResolver<'a> {
    symbols: &'a SymbolTable<'a>,
    unknown_types: &'a UnknownTypes,
    /// The enums of all files, used to resolve default values.
    enums: &'a [Enum],
    files: Vec<FileIdentity>,
    /// Whether each message is a map entry, indexed by message ID.
    is_map_entry: Vec<bool>,
    extensible_messages: HashMap<MessageId, ExtensibleMessage>,
    /// The declaring file of each `local` message and enum.
    local_types: HashMap<Target, FileId>,
}

/// A file's name and package, for use in diagnostics.
struct FileIdentity {
    name: Arc<str>,
    package: Arc<str>,
}

/// The properties of a message that are needed to resolve its extensions.
struct ExtensibleMessage {
    ranges: Reserved,
    is_message_set: bool,
}

impl<'a> TypeResolver<'a> {
    /// Creates a resolver. `offsets` must be parallel to `files`.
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

    /// Resolves every type reference in `file`, draining its unresolved lists and recording an
    /// error for each failure.
    pub(super) fn resolve_file(&self, file_id: FileId, file: &mut Declarations) {
        let mut errors = self.resolve_fields(file_id, file);
        errors.extend(self.resolve_methods(file_id, file));
        errors.extend(self.resolve_extensions(file_id, file));
        errors.truncate(MAX_ERRORS_PER_FILE);

        // If an import failed to link, it probably declares the unresolved types, so skip the
        // cascading errors.
        if !file.errors.iter().any(LinkError::is_in_import) {
            file.errors.extend(errors);
        }
    }

    /// Resolves field types and records which fields are maps. Stops early at the error limit.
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

    /// Resolves a field's type and applies it to the field. `scope` is the full name of the
    /// enclosing message or package.
    fn resolve_field(
        &self,
        file_id: FileId,
        scope: &str,
        field: &mut Field,
        field_type: &FieldType,
    ) -> Result<(), ElementError> {
        let reference = TypeReference::new(field_type.name(), scope);
        let target = self.look_up_type(file_id, reference, numbers::field::TYPE_NAME)?;

        // Treat a type from a missing import as a message. It could actually be an enum, so skip
        // the checks in `apply_to`.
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

    /// Resolves the request and response types of every method in `file`.
    fn resolve_methods(&self, file_id: FileId, file: &mut Declarations) -> Vec<LinkError> {
        use numbers::file::SERVICE;
        use numbers::service::METHOD;

        let mut errors = Vec::new();
        let mut unresolved_methods = mem::take(&mut file.unresolved_methods).into_iter();
        for service in &mut file.services {
            for (index, method) in (0..).zip(&mut service.methods) {
                // `unresolved_methods` lists the methods in the same order as the services declare
                // them.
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

    /// Resolves a method's request and response types. Leaves `method` unchanged unless both
    /// resolve.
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

    /// Resolves a file's extensions, moving the valid ones to [`Declarations::extensions`].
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

    /// Resolves an extension field and returns its extendee.
    ///
    /// On success, also renames the field to its bracketed full name, such as `[shop.priority]`.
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
                "has number {}, which is outside the extension ranges of `{}`",
                field.number, extendee.name
            );
            return Err(ElementError::new(numbers::field::NUMBER, problem));
        }

        if let Some(field_type) = &extension.field_type {
            self.resolve_field(file_id, scope, field, field_type)?;
        }
        field.name = format!("[{}]", full_name(scope, &field.name)).into();

        // MessageSet extensions use a special encoding that a reader expecting an ordinary field
        // skips. The same is true of groups, so model the extensions as groups.
        if self.is_message_set(message) {
            field.kind = Kind::Group;
        }
        Ok(message)
    }

    /// Whether `number` is within one of the message's extension ranges. Always true for types from
    /// missing imports, whose ranges are unknown.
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

    /// Like [`Self::look_up_type`], but rejects enums.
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

    /// Resolves `reference` to a message, enum or unknown type.
    ///
    /// Fails if the type does not exist or is `local` to another file. The error points at `part`,
    /// the number of the `descriptor.proto` field that holds the name.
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
            let help = self.help_for_undeclared(file_id, reference);
            return Err(ElementError::undeclared_type(part, name).with_help(help));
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

    /// Suggests a fix for an unresolved name: either adding an import or correcting a misspelled
    /// scalar type.
    fn help_for_undeclared(&self, file_id: FileId, reference: TypeReference<'_>) -> Option<String> {
        const MAX_FILES: usize = 100;

        // Skip copies of imported files. Beside `shop/item.proto`, an import of `released/shop/item.proto` would
        // only bring back a deleted type.
        let identity = |id: &FileId| {
            let FileIdentity { name, package } = &self.files[id.index()];
            (package, name.rsplit('/').next())
        };
        let visible = &self.symbols.visible_files[file_id.index()];
        let imported: HashSet<_> = visible.iter().take(MAX_FILES).map(identity).collect();
        let mut candidates = self.symbols.declaring_files(reference).take(MAX_FILES);
        let import = match candidates.find(|id| !imported.contains(&identity(id))) {
            Some(declaring) => Some(self.import_path(file_id, declaring).to_owned()),
            None => bundled_path_of_type(reference.name),
        };
        if let Some(import) = import {
            return Some(format!("add `import \"{import}\";`"));
        }

        let scalar = nearest_scalar(reference.name)?;
        Some(format!("did you mean `{scalar}`?"))
    }

    /// Returns the path that `importer` must use to import `dependency`.
    ///
    /// File names are relative to the repository root, but the import root can be a subdirectory.
    /// For example, `proto/shop/order.proto` imports `proto/shop/item.proto` as `shop/item.proto`.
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

/// Attaches a field's name and path to `error`. `position` is an index into the message's sorted
/// `fields`.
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

//! Validates a file's descriptor and collects its [`Declarations`].
//!
//! Validation matches the reference runtime, which is more lenient than `protoc` (contract, section
//! 7). Errors do not stop the traversal. They are stored and reported later by
//! [`link`](super::link).

use std::collections::HashSet;
use std::sync::Arc;

use itertools::Itertools;

use super::declarations::{
    Declarations, UnresolvedExtension, UnresolvedField, UnresolvedMethod, full_name,
};
use super::error::{ElementError, MAX_ERRORS_PER_FILE};
use super::fields::{FieldBuilder, PartialField};
use crate::compiler::descriptor::features::{self, DefaultVisibility, Features, PROTO2};
use crate::compiler::descriptor::{
    EnumDescriptor, EnumValueDescriptor, FieldDescriptor, FileDescriptor, MessageDescriptor,
    OneofDescriptor, ServiceDescriptor, numbers, to_inclusive,
};
use crate::compiler::schema::{
    Enum, EnumId, EnumValue, Field, File, FileFormat, FileId, Import, ImportKind, LinkError,
    Message, MessageId, Method, NestedExtension, Oneof, Reserved, Service, Target, Visibility,
    is_name,
};
use crate::model::to_u32;

/// The field number of `name`, which is the same in every descriptor type.
const NAME: u32 = numbers::message::NAME;

impl Declarations {
    /// Collects the declarations in a decoded descriptor. Errors are deferred until
    /// [`link`](super::link).
    pub fn from_descriptor(file: &FileDescriptor<'_>) -> Self {
        Self::from_renamed_descriptor(file, file.name.as_ref().into())
    }

    /// Like [`Self::from_descriptor`], but overrides the file name.
    pub fn from_renamed_descriptor(file: &FileDescriptor<'_>, name: Arc<str>) -> Self {
        FileCollector::collect(file, name, MemberNames::Unchecked)
    }

    /// Collects the declarations in the parsed source file `name`.
    pub fn from_source(file: &FileDescriptor<'_>, name: Arc<str>) -> Self {
        FileCollector::collect(file, name, MemberNames::CheckedByParser)
    }
}

/// Whether the names of fields, enum values and methods are known to be valid and unique.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MemberNames {
    CheckedByParser,
    Unchecked,
}

/// The package or message that contains a declaration.
struct EnclosingScope {
    /// The full name. Empty at the top level of a file with no package.
    name: Arc<str>,
    /// `None` at the top level.
    message: Option<MessageId>,
    /// The features that declarations in the scope inherit.
    features: Features,
}

/// Traversal state for a single file.
struct FileCollector {
    declarations: Declarations,
    field_builder: FieldBuilder,
    member_names: MemberNames,
    default_visibility: DefaultVisibility,
    /// The `google.protobuf.SourceCodeInfo` path of the current element.
    path: Vec<u32>,
}

impl FileCollector {
    fn collect(
        descriptor: &FileDescriptor<'_>,
        name: Arc<str>,
        member_names: MemberNames,
    ) -> Declarations {
        let edition = features::edition_of(descriptor);
        let header = build_header(descriptor, name);
        let package = EnclosingScope {
            name: Arc::clone(&header.package),
            message: None,
            features: file_features(descriptor, edition),
        };

        let mut collector = Self {
            field_builder: FieldBuilder {
                edition,
                has_imports: !header.imports.is_empty(),
            },
            declarations: empty_declarations(header, descriptor),
            member_names,
            default_visibility: DefaultVisibility::of(descriptor),
            path: Vec::new(),
        };
        collector.add_file(descriptor, &package);

        let mut declarations = collector.declarations;
        declarations.header.has_extensions = !declarations.unresolved_extensions.is_empty();
        declarations
    }

    /// Recursively adds all declarations in `file`.
    fn add_file(&mut self, file: &FileDescriptor<'_>, package: &EnclosingScope) {
        use numbers::file::{ENUM_TYPE, EXTENSION, MESSAGE_TYPE, SERVICE};

        self.check_public_imports(file);

        self.add_each(MESSAGE_TYPE, &file.messages, package, Self::add_message);
        self.add_each(ENUM_TYPE, &file.enums, package, Self::add_enum);
        self.add_each(SERVICE, &file.services, package, Self::add_service);

        // Check top-level extension names here rather than in `add_extension`, because
        // `check_message_members` already covers nested extensions.
        for (index, extension) in (0..).zip(&file.extensions) {
            self.check_name(&[EXTENSION, index, NAME], &extension.name);
        }
        self.add_each(EXTENSION, &file.extensions, package, Self::add_extension);
    }

    /// Calls `add` on each element, with `self.path` pointing at it.
    ///
    /// `list_number` is the list's field number in `descriptor.proto`.
    fn add_each<T>(
        &mut self,
        list_number: u32,
        elements: &[T],
        scope: &EnclosingScope,
        add: fn(&mut Self, &T, &EnclosingScope),
    ) {
        let outer_depth = self.path.len();
        for (index, element) in (0..).zip(elements) {
            self.path.extend([list_number, index]);
            add(self, element, scope);
            self.path.truncate(outer_depth);
        }
    }

    /// The index of the current element in its list.
    fn current_index(&self) -> u32 {
        self.path.last().copied().unwrap_or(0)
    }

    /// Returns a type's explicit visibility, or the default for its nesting level.
    fn visibility(&self, keyword: Option<Visibility>, parent: Option<MessageId>) -> Visibility {
        match (keyword, parent) {
            (Some(visibility), _) => visibility,
            (None, None) => self.default_visibility.top_level,
            (None, Some(_)) => self.default_visibility.nested,
        }
    }

    /// Whether referencing the type from another file is an error. The reference runtime ignores
    /// visibility in descriptors.
    fn is_hidden_from_other_files(&self, keyword: Option<Visibility>) -> bool {
        keyword == Some(Visibility::Local) && self.declarations.header.format == FileFormat::Source
    }

    /// Adds a message, followed by its nested declarations.
    fn add_message(&mut self, descriptor: &MessageDescriptor<'_>, outer: &EnclosingScope) {
        use numbers::message::{ENUM_TYPE, EXTENSION, NESTED_TYPE};

        self.check_name(&[NAME], &descriptor.name);

        let id = MessageId(to_u32(self.declarations.messages.len()));
        let inner = EnclosingScope {
            name: full_name(&outer.name, &descriptor.name),
            message: Some(id),
            features: outer.features.merge(descriptor.features.as_bytes()),
        };
        let message = self.build_message(descriptor, id, outer.message, &inner);
        self.declarations.messages.push(Box::new(message));
        if self.is_hidden_from_other_files(descriptor.visibility) {
            self.declarations.local_types.push(Target::Message(id));
        }
        self.check_message_members(descriptor, &inner.name);

        self.add_each(NESTED_TYPE, &descriptor.messages, &inner, Self::add_message);
        self.add_each(ENUM_TYPE, &descriptor.enums, &inner, Self::add_enum);
        self.add_each(
            EXTENSION,
            &descriptor.extensions,
            &inner,
            Self::add_extension,
        );
    }

    /// Builds and validates the current message, including its fields and oneofs. `scope` is the
    /// message's own scope, not its parent's.
    fn build_message(
        &mut self,
        descriptor: &MessageDescriptor<'_>,
        id: MessageId,
        parent: Option<MessageId>,
        scope: &EnclosingScope,
    ) -> Message {
        let fields = self.build_fields(descriptor, scope);
        self.check_field_numbers(&fields);
        let fields = self.set_aside_unresolved_types(id, fields);

        let oneofs = build_oneofs(descriptor, &fields);
        self.check_oneof_order(&oneofs);

        let reserved_ranges = to_inclusive(&descriptor.reserved_ranges);
        let extension_ranges = to_inclusive(&descriptor.extension_ranges);
        let is_message_set = descriptor.message_set_wire_format;
        let visibility = if descriptor.map_entry {
            Visibility::Exported
        } else {
            self.visibility(descriptor.visibility, parent)
        };
        Message {
            name: Arc::clone(&scope.name),
            visibility,
            parent,
            index: self.current_index(),
            fields,
            oneofs,
            extensible: is_message_set || !descriptor.extension_ranges.is_empty(),
            message_set: is_message_set,
            map_entry: descriptor.map_entry,
            is_deprecated: descriptor.is_deprecated,
            options: descriptor.options.clone(),
            unsupported_feature: features::unsupported(descriptor.features.as_bytes()),
            extensions: nested_extensions(descriptor),
            reserved: Reserved::new(reserved_ranges, &descriptor.reserved_names),
            extension_ranges: Reserved::from_ranges(extension_ranges),
            // The linker fills in `file` and `map_field`.
            file: FileId(0),
            map_field: 0,
        }
    }

    /// Builds the current message's fields, sorted by number. Invalid fields are reported and
    /// skipped.
    fn build_fields(
        &mut self,
        message: &MessageDescriptor<'_>,
        scope: &EnclosingScope,
    ) -> Vec<PartialField> {
        let mut fields = Vec::with_capacity(message.fields.len());
        for (index, field) in (0..).zip(&message.fields) {
            match self
                .field_builder
                .build(field, index, message, scope.features)
            {
                Ok(partial) => fields.push(partial),
                Err(error) => {
                    let subject = format!("field `{}.{}`", scope.name, field.name);
                    let path = self.path_to(&[numbers::message::FIELD, index]);
                    let error = error.into_link_error(self.declarations.name(), &path, &subject);
                    self.add_error(error);
                }
            }
        }
        fields.sort_by_key(|partial| partial.field.number);
        fields
    }

    /// Moves unresolved types to [`Declarations::unresolved_fields`] and returns the fields.
    fn set_aside_unresolved_types(
        &mut self,
        message: MessageId,
        partial_fields: Vec<PartialField>,
    ) -> Vec<Field> {
        let mut fields = Vec::with_capacity(partial_fields.len());
        for (position, partial) in (0..).zip(partial_fields) {
            fields.push(partial.field);
            if let Some(field_type) = partial.unresolved_type {
                self.declarations.unresolved_fields.push(UnresolvedField {
                    message,
                    position,
                    field_type,
                });
            }
        }
        fields
    }

    fn add_enum(&mut self, descriptor: &EnumDescriptor<'_>, scope: &EnclosingScope) {
        let name = full_name(&scope.name, &descriptor.name);
        self.check_name(&[NAME], &descriptor.name);
        if descriptor.values.is_empty() {
            self.report(&[NAME], format!("enum `{name}` has no values"));
        }
        let value_names = descriptor.values.iter().map(|value| &*value.name);
        self.check_members(numbers::enumeration::VALUE, value_names, &name);

        if self.is_hidden_from_other_files(descriptor.visibility) {
            let id = EnumId(to_u32(self.declarations.enums.len()));
            self.declarations.local_types.push(Target::Enum(id));
        }

        let values: Vec<EnumValue> = descriptor.values.iter().map(build_enum_value).collect();
        let encoded_features = descriptor.features.as_bytes();
        let reserved_ranges = descriptor.reserved_ranges.iter().copied();
        let visibility = self.visibility(descriptor.visibility, scope.message);
        self.declarations.enums.push(Enum {
            name,
            visibility,
            parent: scope.message,
            index: self.current_index(),
            by_name: indices_by_name(&values),
            values,
            closed: scope.features.merge(encoded_features).closed,
            reserved: Reserved::new(reserved_ranges, &descriptor.reserved_names),
            unsupported_feature: features::unsupported(encoded_features),
            is_deprecated: descriptor.is_deprecated,
            options: descriptor.options.clone(),
            // The linker fills in the file ID.
            file: FileId(0),
        });
    }

    /// Validates and adds a service, queuing its request and response types for resolution.
    fn add_service(&mut self, descriptor: &ServiceDescriptor<'_>, scope: &EnclosingScope) {
        let name = full_name(&scope.name, &descriptor.name);
        self.check_name(&[NAME], &descriptor.name);
        let method_names = descriptor.methods.iter().map(|method| &*method.name);
        self.check_members(numbers::service::METHOD, method_names, &name);

        let mut methods = Vec::with_capacity(descriptor.methods.len());
        for method in &descriptor.methods {
            self.declarations.unresolved_methods.push(UnresolvedMethod {
                request: method.input.as_ref().into(),
                response: method.output.as_ref().into(),
            });
            methods.push(Method {
                name: method.name.as_ref().into(),
                client_streaming: method.client_streaming,
                server_streaming: method.server_streaming,
                is_deprecated: method.is_deprecated,
                options: method.options.clone(),
                // The request and response types are filled in during name resolution.
                request: MessageId(0),
                response: MessageId(0),
            });
        }

        self.declarations.services.push(Service {
            name,
            index: self.current_index(),
            methods,
            is_deprecated: descriptor.is_deprecated,
            options: descriptor.options.clone(),
            // The linker fills in the file ID.
            file: FileId(0),
        });
    }

    /// Validates an extension field and queues it for resolution.
    fn add_extension(&mut self, descriptor: &FieldDescriptor<'_>, scope: &EnclosingScope) {
        match self.build_extension(descriptor, scope) {
            Ok(extension) => self.declarations.unresolved_extensions.push(extension),
            Err(error) => {
                let subject = format!("extension `{}`", descriptor.name);
                let error = error.into_link_error(self.declarations.name(), &self.path, &subject);
                self.add_error(error);
            }
        }
    }

    fn build_extension(
        &self,
        descriptor: &FieldDescriptor<'_>,
        scope: &EnclosingScope,
    ) -> Result<UnresolvedExtension, ElementError> {
        let Some(extendee) = descriptor.extendee.as_deref() else {
            let problem = "does not specify which message it extends";
            return Err(ElementError::new(numbers::field::EXTENDEE, problem));
        };

        // Apart from its extendee, an extension is an ordinary field, so build it as the first
        // field of an empty message.
        let as_field = FieldDescriptor {
            extendee: None,
            ..descriptor.clone()
        };
        let empty_message = MessageDescriptor::default();
        let index = 0;
        let partial = self
            .field_builder
            .build(&as_field, index, &empty_message, scope.features)?;

        Ok(UnresolvedExtension {
            path: self.path.clone(),
            scope: Arc::clone(&scope.name),
            parent: scope.message,
            extendee: extendee.as_ref().into(),
            field: partial.field,
            field_type: partial.unresolved_type,
        })
    }
}

/// Validation. Errors are reported relative to the current element.
impl FileCollector {
    /// Checks that every public import index is in bounds.
    fn check_public_imports(&mut self, file: &FileDescriptor<'_>) {
        let import_count = i32::try_from(file.dependencies.len()).unwrap_or(i32::MAX);
        let mut public_indices = file.public_dependencies.iter();
        if public_indices.any(|index| !(0..import_count).contains(index)) {
            let message = "a public import does not exist".to_owned();
            self.report(&[numbers::file::PUBLIC_DEPENDENCY], message);
        }
    }

    /// Reports the lowest duplicate field number. `fields` must be sorted by number.
    fn check_field_numbers(&mut self, fields: &[PartialField]) {
        let mut neighbors = fields.iter().map(|partial| &partial.field).tuple_windows();
        let Some((first, second)) = neighbors.find(|(first, second)| first.number == second.number)
        else {
            return;
        };

        let message = format!(
            "`{}` and `{}` both have field number {}",
            first.name, second.name, first.number
        );
        let number_path = [
            numbers::message::FIELD,
            second.index,
            numbers::field::NUMBER,
        ];
        self.report(&number_path, message);
    }

    /// Checks that the synthetic oneofs of proto3 `optional` fields come after all real ones.
    fn check_oneof_order(&mut self, oneofs: &[Oneof]) {
        for (earlier, later) in oneofs.iter().tuple_windows() {
            if earlier.synthetic && !later.synthetic {
                let message = format!(
                    "oneof `{}` comes after the synthetic oneof `{}`",
                    later.name, earlier.name
                );
                self.report(&[numbers::message::ONEOF_DECL], message);
                return;
            }
        }
    }

    /// Checks that the field and extension names in the message `owner` are valid and do not
    /// conflict with each other or with nested types.
    fn check_message_members(&mut self, message: &MessageDescriptor<'_>, owner: &str) {
        use numbers::message::{EXTENSION, FIELD};

        if self.member_names == MemberNames::CheckedByParser {
            return;
        }

        let mut taken = HashSet::new();
        taken.extend(message.messages.iter().map(|nested| &*nested.name));
        taken.extend(message.enums.iter().map(|nested| &*nested.name));

        for (list_number, members) in [(FIELD, &message.fields), (EXTENSION, &message.extensions)] {
            for (index, member) in (0..).zip(members) {
                let name_path = [list_number, index, NAME];
                self.check_name(&name_path, &member.name);
                if !taken.insert(&member.name) {
                    self.report_duplicate(&name_path, &member.name, owner);
                }
            }
        }
    }

    /// Checks that enum value or method names are valid and unique.
    ///
    /// `list_number` is the list's field number in `descriptor.proto`, and `owner` is the name of
    /// the enum or service.
    fn check_members<'n>(
        &mut self,
        list_number: u32,
        names: impl Iterator<Item = &'n str>,
        owner: &str,
    ) {
        if self.member_names == MemberNames::CheckedByParser {
            return;
        }

        let mut taken = HashSet::new();
        for (index, name) in (0..).zip(names) {
            let name_path = [list_number, index, NAME];
            self.check_name(&name_path, name);
            if !taken.insert(name) {
                self.report_duplicate(&name_path, name, owner);
            }
        }
    }

    /// Checks that `name` is a valid identifier. `subpath` is its path relative to the current
    /// element.
    fn check_name(&mut self, subpath: &[u32], name: &str) {
        if !is_name(name) {
            let message =
                format!("{name:?} is not a valid name: use letters, digits and underscores");
            self.report(subpath, message);
        }
    }

    fn report_duplicate(&mut self, subpath: &[u32], name: &str, owner: &str) {
        self.report(
            subpath,
            format!("`{name}` is already declared in `{owner}`"),
        );
    }

    /// Reports an error at `subpath`, relative to the current element.
    fn report(&mut self, subpath: &[u32], message: String) {
        let error = LinkError::new(self.declarations.name(), &self.path_to(subpath), message);
        self.add_error(error);
    }

    fn add_error(&mut self, error: LinkError) {
        if self.declarations.errors.len() < MAX_ERRORS_PER_FILE {
            self.declarations.errors.push(error);
        }
    }

    fn path_to(&self, subpath: &[u32]) -> Vec<u32> {
        [&self.path, subpath].concat()
    }
}

/// Builds the file-level metadata stored in the pool.
fn build_header(descriptor: &FileDescriptor<'_>, name: Arc<str>) -> File {
    let error = features::rejected_edition(descriptor).map(|edition| {
        let message = format!("the reference runtime does not support {edition}");
        Arc::new(LinkError::new(&descriptor.name, &[], message))
    });

    File {
        name,
        package: descriptor.package.as_ref().into(),
        dialect: features::dialect(descriptor).into(),
        edition: features::exact_edition_of(descriptor),
        format: descriptor.format,
        is_deprecated: descriptor.is_deprecated,
        imports: build_imports(descriptor),
        unsupported_syntax: features::unsupported_language(descriptor),
        unsupported_feature: features::unsupported(descriptor.features.as_bytes()),
        error,
        options: descriptor.options.clone(),
        ..File::default()
    }
}

/// Returns the file's regular imports, followed by its option imports.
fn build_imports(file: &FileDescriptor<'_>) -> Vec<Import> {
    let mut imports = Vec::with_capacity(file.dependencies.len() + file.option_dependencies.len());
    for path in &file.dependencies {
        imports.push(Import::new(path, ImportKind::Plain));
    }

    // If a descriptor lists an import as both weak and public, it is public.
    set_import_kind(&mut imports, &file.weak_dependencies, ImportKind::Weak);
    set_import_kind(&mut imports, &file.public_dependencies, ImportKind::Public);

    for path in &file.option_dependencies {
        imports.push(Import::new(path, ImportKind::Option));
    }
    imports
}

/// Sets the kind of the imports at `indices`, ignoring any that are out of bounds.
fn set_import_kind(imports: &mut [Import], indices: &[i32], kind: ImportKind) {
    for &index in indices {
        if let Ok(index) = usize::try_from(index)
            && let Some(import) = imports.get_mut(index)
        {
            import.kind = kind;
        }
    }
}

/// Returns the features that the top-level declarations of a file inherit.
fn file_features(file: &FileDescriptor<'_>, edition: i32) -> Features {
    let mut features = Features::defaults(edition);
    // The option `java_string_check_utf8` only has an effect in proto2 (contract, section 6).
    features.java_utf8_validation = edition == PROTO2 && file.java_string_check_utf8 == Some(true);
    features.merge(file.features.as_bytes())
}

/// Creates empty declarations with the exact capacity the file needs. Letting the vectors grow
/// would waste a lot of memory.
fn empty_declarations(header: File, descriptor: &FileDescriptor<'_>) -> Declarations {
    let messages = &descriptor.messages;
    let message_count = sum_over_nested(messages, |_| 1);
    let nested_enum_count = sum_over_nested(messages, |message| message.enums.len());
    let named_type_count = sum_over_nested(messages, |message| {
        let fields = message.fields.iter();
        fields.filter(|field| field.type_name.is_some()).count()
    });

    Declarations {
        header,
        messages: Vec::with_capacity(message_count),
        enums: Vec::with_capacity(descriptor.enums.len() + nested_enum_count),
        services: Vec::with_capacity(descriptor.services.len()),
        unresolved_fields: Vec::with_capacity(named_type_count),
        ..Declarations::default()
    }
}

/// Sums `count` over `messages` and all their nested messages.
fn sum_over_nested(
    messages: &[MessageDescriptor<'_>],
    count: fn(&MessageDescriptor<'_>) -> usize,
) -> usize {
    messages
        .iter()
        .map(|message| count(message) + sum_over_nested(&message.messages, count))
        .sum()
}

/// Builds a message's oneofs and populates them from `fields`.
fn build_oneofs(message: &MessageDescriptor<'_>, fields: &[Field]) -> Box<[Oneof]> {
    let mut oneofs: Box<[Oneof]> = message.oneofs.iter().map(build_empty_oneof).collect();
    for (position, field) in (0..).zip(fields) {
        let Some(oneof_index) = field.oneof else {
            continue;
        };
        let oneof = &mut oneofs[oneof_index as usize];
        oneof.members.push(position);

        // A oneof is synthetic if its only member is a proto3 `optional` field.
        let descriptor = &message.fields[field.index as usize];
        oneof.synthetic = descriptor.proto3_optional && oneof.members.len() == 1;
    }
    oneofs
}

fn build_empty_oneof(oneof: &OneofDescriptor<'_>) -> Oneof {
    Oneof {
        name: oneof.name.as_ref().into(),
        members: Vec::new(),
        synthetic: false,
        unsupported_feature: features::unsupported(oneof.features.as_bytes()),
        options: oneof.options.clone(),
    }
}

/// Returns the extensions declared inside `message`, sorted by name.
fn nested_extensions(message: &MessageDescriptor<'_>) -> Box<[NestedExtension]> {
    let mut extensions: Box<[NestedExtension]> = message
        .extensions
        .iter()
        .map(|field| NestedExtension {
            name: field.name.as_ref().into(),
            number: field.number,
        })
        .collect();
    extensions.sort();
    extensions
}

fn build_enum_value(value: &EnumValueDescriptor<'_>) -> EnumValue {
    EnumValue {
        name: value.name.as_ref().into(),
        number: value.number,
        is_deprecated: value.is_deprecated,
        options: value.options.clone(),
        unsupported_feature: features::unsupported(value.features.as_bytes()),
    }
}

/// Returns the indices of `values`, sorted by value name.
fn indices_by_name(values: &[EnumValue]) -> Box<[u32]> {
    let mut indices: Box<[u32]> = (0..to_u32(values.len())).collect();
    indices.sort_by_key(|index| &*values[*index as usize].name);
    indices
}

//! The declarations of one file: everything that does not depend on other files. `linker.rs` resolves the names of types
//! later.
//!
//! Accepts what the reference runtime accepts, which is more than `protoc` does (contract, section 7).

use std::borrow::Cow;
use std::collections::HashSet;
use std::sync::Arc;

use itertools::Itertools;

use super::fields::{FieldType, FileFacts};
use crate::protobuf::descriptor::features::{self, Features, PROTO2};
use crate::protobuf::descriptor::{
    EnumDescriptor, FieldDescriptor, FileDescriptor, MessageDescriptor, ServiceDescriptor,
};
use crate::protobuf::schema::element::index;
use crate::protobuf::schema::{
    Enum, EnumId, EnumValue, Field, File, FileId, Import, ImportKind, LinkError, Message,
    MessageId, Method, NestedExtension, Oneof, Reserved, Service, Target, is_name, to_u32,
};

/// What one file declares. The ids of its messages count from the start of the file.
#[derive(Debug, Default)]
pub struct Declarations {
    pub(super) file: File,
    #[expect(clippy::vec_box, reason = "they are moved to the pool")]
    pub(super) messages: Vec<Box<Message>>,
    pub(super) enums: Vec<Enum>,
    pub(super) services: Vec<Service>,
    pub(super) extensions: Vec<Extension>,
    /// Extension fields whose types are resolved, with the extended message and the path of the field.
    pub(super) resolved_extensions: Vec<(MessageId, Field, Vec<i32>)>,
    /// The entry of each map field whose type is resolved, with the index of the field in its message.
    pub(super) map_fields: Vec<(MessageId, u32)>,
    /// The types of fields that have to be resolved, with the index of the field in its message.
    pub(super) field_types: Vec<(MessageId, u32, FieldType)>,
    /// The names of the request and response of each method.
    pub(super) method_types: Vec<[Box<str>; 2]>,
    /// Messages and enums that other files cannot use.
    pub(super) local: Vec<Target>,
    pub(super) errors: Vec<LinkError>,
    facts: FileFacts,
    /// Whether the parser has already checked the names of members.
    is_source: bool,
    /// The element that is being read, as `google.protobuf.SourceCodeInfo` identifies it.
    path: Vec<i32>,
}

/// The package or message that contains a declaration.
struct Scope {
    name: Arc<str>,
    message: Option<MessageId>,
    features: Features,
}

/// An extension field.
#[derive(Debug)]
pub(super) struct Extension {
    pub(super) path: Vec<i32>,
    /// The full name of the package or message that declares it.
    pub(super) scope: Arc<str>,
    pub(super) extendee: Box<str>,
    pub(super) field: Field,
    pub(super) field_type: Option<FieldType>,
}

impl Declarations {
    /// Collects what a file declares. Errors are kept and reported by [`link`](super::link).
    pub fn from_descriptor(file: &FileDescriptor<'_>) -> Self {
        Self::named(file, file.name.as_ref().into(), false)
    }

    /// The same, but the file gets `name` instead of the name in its descriptor.
    pub fn from_renamed_descriptor(file: &FileDescriptor<'_>, name: Arc<str>) -> Self {
        Self::named(file, name, false)
    }

    /// The same for a parsed source, whose members the parser has already checked.
    pub fn from_source(file: &FileDescriptor<'_>, name: Arc<str>) -> Self {
        Self::named(file, name, true)
    }

    fn named(file: &FileDescriptor<'_>, name: Arc<str>, is_source: bool) -> Self {
        let edition = features::edition_of(file);
        let mut features = Features::defaults(edition);
        features.java_utf8_validation =
            edition == PROTO2 && file.java_string_check_utf8 == Some(true);
        let raw = file.features.as_bytes();
        let refused = features::refused_edition(file)
            .map(|it| format!("the reference runtime cannot build its edition, {it}"));
        let error =
            refused.map(|message| Arc::new(LinkError::new(&file.name, Vec::new(), message)));
        let imports = imports(file);
        let facts = FileFacts {
            edition,
            has_imports: !imports.is_empty(),
        };
        let named_types = |it: &MessageDescriptor<'_>| {
            it.fields.iter().filter(|it| it.type_name.is_some()).count()
        };
        let mut declarations = Self {
            file: File {
                name,
                package: file.package.as_ref().into(),
                dialect: features::dialect(file).into(),
                imports,
                language: features::unsupported_language(file),
                features: features::unsupported(raw),
                error,
                options: file.options.clone(),
                ..File::default()
            },
            messages: Vec::with_capacity(count(&file.messages, |_| 1)),
            enums: Vec::with_capacity(
                file.enums.len() + count(&file.messages, |it| it.enums.len()),
            ),
            services: Vec::with_capacity(file.services.len()),
            field_types: Vec::with_capacity(count(&file.messages, named_types)),
            facts,
            is_source,
            ..Self::default()
        };
        declarations.add_file(file, features.merge(raw));
        declarations.file.has_extensions = !declarations.extensions.is_empty();
        Self {
            path: Vec::new(),
            ..declarations
        }
    }

    /// The import path.
    pub(super) fn name(&self) -> &str {
        &self.file.name
    }

    /// The package.
    pub fn package(&self) -> &str {
        &self.file.package
    }

    /// The imports in source order, with those for options last.
    pub fn imports_mut(&mut self) -> &mut [Import] {
        &mut self.file.imports
    }

    /// The names of types that fields, methods and extensions use, each with the name of the scope around it.
    pub(super) fn used_types(&self) -> impl Iterator<Item = (&str, &str)> {
        let fields = self.field_types.iter().map(|(id, _, field_type)| {
            (
                field_type.name.as_deref().unwrap_or_default(),
                &*self.messages[id.0 as usize].name,
            )
        });
        let scopes = self
            .services
            .iter()
            .flat_map(|it| it.methods.iter().map(|_| &*it.name));
        let methods = self.method_types.iter().zip(scopes);
        let methods =
            methods.flat_map(|(types, scope)| types.iter().map(move |name| (&**name, scope)));
        let extensions = self.extensions.iter().flat_map(|it| {
            let field_type = it
                .field_type
                .iter()
                .filter_map(|field_type| field_type.name.as_deref());
            field_type
                .chain([&*it.extendee])
                .map(|name| (name, &*it.scope))
        });
        fields.chain(methods).chain(extensions)
    }

    /// Describes the first construct that the contract does not cover, and where it is.
    pub fn first_unsupported(&self) -> Option<String> {
        let file = &self.file;
        let in_file = [
            ("syntax or edition", file.language.as_ref()),
            ("file options", file.features.as_deref()),
        ];
        let in_file = in_file.into_iter().map(|(place, found)| (place, "", found));
        let in_messages = self.messages.iter().flat_map(|it| {
            let fields = it
                .fields
                .iter()
                .map(|field| (&*it.name, &*field.name, field.features()));
            let oneofs = it
                .oneofs
                .iter()
                .map(|oneof| (&*it.name, &*oneof.name, oneof.features.as_deref()));
            [(&*it.name, "", it.features.as_deref())]
                .into_iter()
                .chain(fields)
                .chain(oneofs)
        });
        let in_enums = self.enums.iter().flat_map(|it| {
            let values = it
                .values
                .iter()
                .map(|value| (&*it.name, &*value.name, value.features.as_deref()));
            [(&*it.name, "", it.features.as_deref())]
                .into_iter()
                .chain(values)
        });
        in_file
            .chain(in_messages)
            .chain(in_enums)
            .find_map(|(place, member, found)| {
                let (found, dot) = (found?, if member.is_empty() { "" } else { "." });
                Some(format!("{}: {place}{dot}{member}: {found}", file.name))
            })
    }

    fn add_file(&mut self, file: &FileDescriptor<'_>, features: Features) {
        let imports = i32::try_from(file.dependencies.len()).unwrap_or(i32::MAX);
        if file
            .public_dependencies
            .iter()
            .any(|at| !(0..imports).contains(at))
        {
            self.error(&[10], "a public import does not exist".to_owned());
        }
        let scope = Scope {
            name: Arc::clone(&self.file.package),
            message: None,
            features,
        };
        self.add_each(4, &file.messages, &scope, Self::add_message);
        self.add_each(5, &file.enums, &scope, Self::add_enum);
        self.add_each(6, &file.services, &scope, Self::add_service);
        for (at, extension) in (0..).zip(&file.extensions) {
            self.check_name(&[7, at, 1], &extension.name);
        }
        self.add_each(7, &file.extensions, &scope, Self::add_extension);
    }

    fn add_message(&mut self, message: &MessageDescriptor<'_>, scope: &Scope) {
        self.check_name(&[1], &message.name);
        let name = full_name(&scope.name, &message.name);
        let id = MessageId(to_u32(self.messages.len()));
        self.local
            .extend(message.is_local.then_some(Target::Message(id)));
        let raw = message.features.as_bytes();
        let inner = Scope {
            name: Arc::clone(&name),
            message: Some(id),
            features: scope.features.merge(raw),
        };
        let fields = self.fields(message, id, &inner);
        let oneofs = self.oneofs(message, &fields);
        let mut extensions: Box<[_]> = message
            .extensions
            .iter()
            .map(|it| NestedExtension {
                name: it.name.as_ref().into(),
                number: it.number,
            })
            .collect();
        extensions.sort();
        let inclusive = |(first, end): &(i32, i32)| (*first, end.saturating_sub(1));
        self.messages.push(Box::new(Message {
            name,
            file: FileId(0),
            parent: scope.message,
            index: self.index(),
            fields,
            oneofs,
            extensible: !message.extension_ranges.is_empty() || message.message_set_wire_format,
            message_set: message.message_set_wire_format,
            map_entry: message.map_entry,
            map_field: 0,
            is_deprecated: message.is_deprecated,
            options: message.options.clone(),
            features: features::unsupported(raw),
            extensions,
            reserved: Reserved::new(
                message.reserved_ranges.iter().map(inclusive),
                &message.reserved_names,
            ),
            extension_ranges: Reserved::new(message.extension_ranges.iter().map(inclusive), &[]),
        }));
        let members = (0..)
            .zip(&message.fields)
            .map(|(at, it)| ([2, at], &*it.name));
        let members = members.chain(
            (0..)
                .zip(&message.extensions)
                .map(|(at, it)| ([6, at], &*it.name)),
        );
        let types = message.messages.iter().map(|it| &*it.name);
        self.check_members(
            members,
            types.chain(message.enums.iter().map(|it| &*it.name)),
            &inner.name,
        );
        self.add_each(3, &message.messages, &inner, Self::add_message);
        self.add_each(4, &message.enums, &inner, Self::add_enum);
        self.add_each(6, &message.extensions, &inner, Self::add_extension);
    }

    /// The fields of a message by ascending number.
    fn fields(
        &mut self,
        message: &MessageDescriptor<'_>,
        id: MessageId,
        scope: &Scope,
    ) -> Vec<Field> {
        let mut fields = Vec::with_capacity(message.fields.len());
        for (at, field) in (0..).zip(&message.fields) {
            match self.facts.field(field, at, message, scope.features) {
                Ok(field) => fields.push(field),
                Err((part, why)) => {
                    self.error(
                        &[2, index(at), part],
                        format!("field `{}.{}` {why}", scope.name, field.name),
                    );
                }
            }
        }
        fields.sort_by_key(|(field, _)| field.number);
        let mut neighbors = fields.iter().map(|(field, _)| field).tuple_windows();
        if let Some((one, other)) = neighbors.find(|(one, other)| one.number == other.number) {
            let text = format!(
                "`{}` and `{}` both have field number {}",
                one.name, other.name, one.number
            );
            self.error(&[2, index(other.index), 3], text);
        }
        let (fields, types): (_, Vec<_>) = fields.into_iter().unzip();
        self.field_types.extend(
            (0..)
                .zip(types)
                .filter_map(|(place, it)| Some((id, place, it?))),
        );
        fields
    }

    fn oneofs(&mut self, message: &MessageDescriptor<'_>, fields: &[Field]) -> Box<[Oneof]> {
        let oneofs = message.oneofs.iter().map(|oneof| Oneof {
            name: oneof.name.as_ref().into(),
            members: Vec::new(),
            synthetic: false,
            features: features::unsupported(oneof.features.as_bytes()),
            options: oneof.options.clone(),
        });
        let mut oneofs: Box<[Oneof]> = oneofs.collect();
        for (at, field) in (0..).zip(fields) {
            if let Some(oneof) = field.oneof {
                let oneof = &mut oneofs[oneof as usize];
                oneof.members.push(at);
                let is_optional = message.fields[field.index as usize].proto3_optional;
                oneof.synthetic = is_optional && oneof.members.len() == 1;
            }
        }
        if let Some(pair) = oneofs
            .windows(2)
            .find(|pair| pair[0].synthetic && !pair[1].synthetic)
        {
            let text = format!(
                "oneof `{}` comes after the synthetic oneof `{}`",
                pair[1].name, pair[0].name
            );
            self.error(&[8], text);
        }
        oneofs
    }

    fn add_enum(&mut self, enumeration: &EnumDescriptor<'_>, scope: &Scope) {
        self.check_name(&[1], &enumeration.name);
        let name = full_name(&scope.name, &enumeration.name);
        if enumeration.values.is_empty() {
            self.error(&[1], format!("enum `{name}` has no values"));
        }
        let members = (0..)
            .zip(&enumeration.values)
            .map(|(at, it)| ([2, at], &*it.name));
        self.check_members(members, std::iter::empty(), &name);
        let values = enumeration.values.iter().map(|value| EnumValue {
            name: value.name.as_ref().into(),
            number: value.number,
            is_deprecated: value.is_deprecated,
            features: features::unsupported(value.features.as_bytes()),
        });
        let values: Vec<EnumValue> = values.collect();
        let mut by_name: Box<[u32]> = (0..).take(values.len()).collect();
        by_name.sort_by_key(|at| &*values[*at as usize].name);
        let id = EnumId(to_u32(self.enums.len()));
        self.local
            .extend(enumeration.is_local.then_some(Target::Enum(id)));
        let raw = enumeration.features.as_bytes();
        self.enums.push(Enum {
            name,
            file: FileId(0),
            parent: scope.message,
            index: self.index(),
            values,
            closed: scope.features.merge(raw).closed,
            reserved: Reserved::new(
                enumeration.reserved_ranges.iter().copied(),
                &enumeration.reserved_names,
            ),
            features: features::unsupported(raw),
            by_name,
            is_deprecated: enumeration.is_deprecated,
        });
    }

    fn add_service(&mut self, service: &ServiceDescriptor<'_>, scope: &Scope) {
        self.check_name(&[1], &service.name);
        let name = full_name(&scope.name, &service.name);
        let members = (0..)
            .zip(&service.methods)
            .map(|(at, it)| ([2, at], &*it.name));
        self.check_members(members, std::iter::empty(), &name);
        let types = service
            .methods
            .iter()
            .map(|it| [it.input.as_ref().into(), it.output.as_ref().into()]);
        self.method_types.extend(types);
        let methods = service.methods.iter().map(|method| Method {
            name: method.name.as_ref().into(),
            // Both are set when their names are resolved.
            request: MessageId(0),
            response: MessageId(0),
            streams: [method.client_streaming, method.server_streaming],
            is_deprecated: method.is_deprecated,
            options: method.options.clone(),
        });
        let (methods, is_deprecated) = (methods.collect(), service.is_deprecated);
        self.services.push(Service {
            name,
            file: FileId(0),
            index: self.index(),
            methods,
            is_deprecated,
        });
    }

    fn add_extension(&mut self, extension: &FieldDescriptor<'_>, scope: &Scope) {
        let name = &extension.name;
        let Some(extendee) = &extension.extendee else {
            return self.error(
                &[2],
                format!("extension `{name}` does not say which message it extends"),
            );
        };
        let field = FieldDescriptor {
            extendee: None,
            ..extension.clone()
        };
        match self
            .facts
            .field(&field, 0, &MessageDescriptor::default(), scope.features)
        {
            Ok((field, field_type)) => {
                let (path, scope) = (self.path.clone(), Arc::clone(&scope.name));
                let extendee = (***extendee).into();
                self.extensions.push(Extension {
                    path,
                    scope,
                    extendee,
                    field,
                    field_type,
                });
            }
            Err((part, why)) => self.error(&[part], format!("extension `{name}` {why}")),
        }
    }

    /// Reads the elements in the field `list` of the current element's descriptor.
    fn add_each<T>(
        &mut self,
        list: i32,
        elements: &[T],
        scope: &Scope,
        add: fn(&mut Self, &T, &Scope),
    ) {
        for (at, element) in (0..).zip(elements) {
            self.path.extend([list, at]);
            add(self, element, scope);
            self.path.truncate(self.path.len() - 2);
        }
    }

    /// The index of the current element in its list.
    fn index(&self) -> u32 {
        self.path.last().map_or(0, |at| at.unsigned_abs())
    }

    /// Reports an error at a part of the current element.
    fn error(&mut self, part: &[i32], message: String) {
        self.errors.push(LinkError::new(
            &self.file.name,
            [&self.path, part].concat(),
            message,
        ));
    }

    fn check_name(&mut self, part: &[i32], name: &str) {
        if !is_name(name) {
            self.error(
                part,
                format!("{name:?} is not a valid name: use letters, digits and underscores"),
            );
        }
    }

    /// Checks the names of fields, enum values or methods. They must differ from each other and from the names of the
    /// types in the same scope.
    fn check_members<'n>(
        &mut self,
        members: impl Iterator<Item = ([i32; 2], &'n str)>,
        types: impl Iterator<Item = &'n str>,
        scope: &str,
    ) {
        if self.is_source {
            return;
        }
        let mut names: HashSet<&str> = types.collect();
        for ([list, at], name) in members {
            self.check_name(&[list, at, 1], name);
            if !names.insert(name) {
                self.error(
                    &[list, at, 1],
                    format!("`{name}` is already declared in `{scope}`"),
                );
            }
        }
    }
}

impl Import {
    /// Sets the name of the file that the import means. Without a file, the import is missing.
    pub fn resolve(&mut self, file: Option<Arc<str>>) {
        match file {
            // Sharing the name saves memory.
            Some(name) if name == self.written => {
                (self.path, self.written) = (Arc::clone(&name), name)
            }
            Some(name) => self.path = name,
            None => self.is_missing = true,
        }
    }
}

/// Adds up a number over messages and their nested messages. Lists that grow by themselves would waste much memory.
fn count(messages: &[MessageDescriptor<'_>], number: fn(&MessageDescriptor<'_>) -> usize) -> usize {
    messages
        .iter()
        .map(|message| number(message) + count(&message.messages, number))
        .sum()
}

/// What a file imports: first the files that are loaded, then those that are only for options.
fn imports(file: &FileDescriptor<'_>) -> Vec<Import> {
    let import = |path: &Cow<'_, str>, kind| {
        let path: Arc<str> = path.as_ref().into();
        Import {
            written: Arc::clone(&path),
            path,
            kind,
            is_missing: false,
        }
    };
    let mut imports: Vec<Import> = file
        .dependencies
        .iter()
        .map(|it| import(it, ImportKind::Plain))
        .collect();
    let weak = file
        .weak_dependencies
        .iter()
        .map(|at| (at, ImportKind::Weak));
    for (at, kind) in weak.chain(
        file.public_dependencies
            .iter()
            .map(|at| (at, ImportKind::Public)),
    ) {
        if let Some(import) = usize::try_from(*at).ok().and_then(|at| imports.get_mut(at)) {
            import.kind = kind;
        }
    }
    imports.extend(
        file.option_dependencies
            .iter()
            .map(|it| import(it, ImportKind::Option)),
    );
    imports
}

pub(super) fn full_name(scope: &str, name: &str) -> Arc<str> {
    if scope.is_empty() {
        name.into()
    } else {
        [scope, ".", name].concat().into()
    }
}

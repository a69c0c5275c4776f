//! An easily edited schema model: flat lists of declarations that refer to each other by index.
//!
//! Types can be renamed or moved without updating references. Validation is left to `protoc`.

use std::ops::RangeInclusive;

use super::options::Options;

/// A set of files and their declarations.
#[derive(Clone, Default)]
pub(super) struct Schema {
    /// Each file can use types from earlier files.
    pub files: Vec<File>,
    pub types: Vec<Type>,
    pub fields: Vec<Field>,
    pub oneofs: Vec<Oneof>,
    pub values: Vec<EnumValue>,
    pub services: Vec<Service>,
    pub methods: Vec<Method>,
    /// Counter for unique names.
    pub name_count: usize,
}

impl Schema {
    /// Returns a unique name, such as `field12`.
    pub fn new_name(&mut self, prefix: &str) -> String {
        self.name_count += 1;
        format!("{prefix}{}", self.name_count)
    }

    pub fn file_of(&self, type_index: usize) -> usize {
        match self.types[type_index].scope {
            Scope::File(file) => file,
            Scope::Message(parent) => self.file_of(parent),
        }
    }

    pub fn file_of_field(&self, field: &Field) -> usize {
        field.extension_file.unwrap_or(self.file_of(field.owner))
    }

    pub fn full_name(&self, type_index: usize) -> String {
        let declared = &self.types[type_index];
        match declared.scope {
            Scope::File(file) => format!("{}.{}", self.files[file].package, declared.name),
            Scope::Message(parent) => format!("{}.{}", self.full_name(parent), declared.name),
        }
    }

    pub fn types_of(&self, kind: TypeKind) -> Vec<usize> {
        indices(&self.types, |declared| {
            declared.kind == kind && !declared.is_removed
        })
    }

    /// Whether `scope` is `message` or nested inside it.
    pub fn is_inside(&self, scope: Scope, message: usize) -> bool {
        match scope {
            Scope::File(_) => false,
            Scope::Message(parent) => {
                parent == message || self.is_inside(self.types[parent].scope, message)
            }
        }
    }
}

pub(super) fn indices<T>(items: &[T], is_wanted: impl Fn(&T) -> bool) -> Vec<usize> {
    (0..items.len())
        .filter(|index| is_wanted(&items[*index]))
        .collect()
}

#[derive(Clone)]
pub(super) struct File {
    pub name: String,
    pub syntax: Syntax,
    pub package: String,
    /// Whether it publicly imports the preceding file.
    pub has_public_import: bool,
    pub options: Options,
}

#[derive(Clone, Copy, PartialEq, strum::VariantArray)]
pub(super) enum Syntax {
    Proto2,
    Proto3,
    Edition2023,
    Edition2024,
}

impl Syntax {
    pub fn is_edition(self) -> bool {
        matches!(self, Self::Edition2023 | Self::Edition2024)
    }
}

/// A message or an enum.
#[derive(Clone)]
pub(super) struct Type {
    pub name: String,
    pub kind: TypeKind,
    pub scope: Scope,
    /// Only emitted in edition 2024.
    pub visibility: Visibility,
    pub reserved: Vec<Reserved>,
    pub extension_range: Option<ExtensionRange>,
    pub options: Options,
    /// A removed type stays in the list, so that the others keep their indices.
    pub is_removed: bool,
}

#[derive(Clone, Copy, PartialEq, strum::VariantArray)]
pub(super) enum TypeKind {
    Message,
    Enum,
}

/// Where a type is declared.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Scope {
    File(usize),
    Message(usize),
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Visibility {
    /// Other files can use a top-level type, but not a nested one.
    Default,
    Local,
    Export,
}

#[derive(Clone)]
pub(super) enum Reserved {
    Numbers(RangeInclusive<usize>),
    Name(String),
}

#[derive(Clone)]
pub(super) struct ExtensionRange {
    pub numbers: RangeInclusive<usize>,
    pub options: Options,
}

/// A field of a message, or an extension.
#[derive(Clone)]
pub(super) struct Field {
    pub name: String,
    /// The containing or extended message.
    pub owner: usize,
    /// The file that declares it, if it is an extension.
    pub extension_file: Option<usize>,
    pub number: usize,
    pub shape: Shape,
    pub value_type: ValueType,
    /// Includes `default` and `json_name`.
    pub options: Options,
}

/// A field's cardinality.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Shape {
    /// A singular field, in the default form for its syntax.
    Plain,
    /// `optional`, if the syntax supports it.
    Optional,
    /// `required`, if the syntax supports it.
    Required,
    Repeated,
    /// A map with keys of this type.
    Map(&'static str),
    /// A member of the oneof with this index.
    InOneof(usize),
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum ValueType {
    Scalar(&'static str),
    /// The message or enum with this index.
    Named(usize),
    /// A group with one field of this type.
    Group(&'static str),
}

/// Only emitted if it has members.
#[derive(Clone)]
pub(super) struct Oneof {
    pub name: String,
    pub owner: usize,
    pub options: Options,
}

#[derive(Clone)]
pub(super) struct EnumValue {
    pub name: String,
    pub owner: usize,
    pub number: usize,
    pub options: Options,
}

#[derive(Clone)]
pub(super) struct Service {
    pub name: String,
    /// `None` if it was removed.
    pub file: Option<usize>,
    pub options: Options,
}

#[derive(Clone)]
pub(super) struct Method {
    pub name: String,
    pub service: usize,
    pub request: Payload,
    pub response: Payload,
    pub options: Options,
}

/// A method's request or response.
#[derive(Clone, Copy)]
pub(super) struct Payload {
    pub message: usize,
    pub is_stream: bool,
}

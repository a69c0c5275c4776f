//! Option definitions: names, numbers and types.
//!
//! The *known* options are the built-in options and those defined by the small schemas in this
//! directory. In source files, any other option is parsed without a definition. In descriptors, a
//! definition is needed for readable output, and the descriptor set often provides it.

use std::sync::LazyLock;

use super::OptionValue;
use crate::compiler::descriptor::options::{OptionTarget, without_parentheses};
use crate::compiler::schema::{Field, Kind, Message, MessageId, Pool, Target};
use crate::compiler::{self, Declarations, MAX_NAME_LENGTH, link};

/// The maximum number of messages, fields or enum values to search for a definition in a user's
/// schema. Anything not found is still compared, by its raw number or spelling.
pub(super) const MAX_SEARCHED: usize = 2_000;

/// The files in `google/protobuf` that define options.
const BUNDLED_FILES: [&str; 7] = [
    "google/protobuf/descriptor.proto",
    "google/protobuf/c_sharp_features.proto",
    "google/protobuf/cpp_features.proto",
    "google/protobuf/cpp_file_options.proto",
    "google/protobuf/go_features.proto",
    "google/protobuf/java_features.proto",
    "google/protobuf/json_enumvalue_options.proto",
];

/// The file names and contents of the schemas for custom options that rules interpret.
const CUSTOM_FILES: [(&str, &str); 4] = [
    (
        "google_longrunning.proto",
        include_str!("google_longrunning.proto"),
    ),
    ("google_api.proto", include_str!("google_api.proto")),
    ("protovalidate.proto", include_str!("protovalidate.proto")),
    (
        "protoc_gen_validate.proto",
        include_str!("protoc_gen_validate.proto"),
    ),
];

/// The definitions of all known options.
static KNOWN: LazyLock<Pool> = LazyLock::new(|| {
    let bundled = BUNDLED_FILES
        .into_iter()
        .filter_map(|path| Some((path, compiler::bundled(path)?)));

    let mut files = Vec::new();
    for (name, text) in bundled.chain(CUSTOM_FILES) {
        let parsed = compiler::parse(name, text.as_bytes());
        files.push(Declarations::from_descriptor(&parsed.file));
    }
    let (pool, _) = link(files, None);
    pool
});

/// Looks up option definitions for one kind of declaration.
pub(super) struct OptionDefinitions<'p> {
    known: Option<MessageDefinition<'static>>,
    /// The options declared by the compared schemas. The first definition of a number wins.
    declared: Vec<MessageDefinition<'p>>,
}

impl<'p> OptionDefinitions<'p> {
    /// Creates a set containing only the known options.
    pub(super) fn known(target: OptionTarget) -> Self {
        let mut messages = KNOWN.message_ids();
        let id = messages.find(|id| is_options_message(&KNOWN[*id], target));
        Self {
            known: id.map(|id| MessageDefinition::new(&KNOWN, id)),
            declared: Vec::new(),
        }
    }

    /// Adds the options that a schema declares.
    pub(super) fn add_declared(&mut self, pool: &'p Pool, target: OptionTarget) {
        self.declared
            .extend(MessageDefinition::of_options(pool, target));
    }

    /// Adds the options that some [isolated extensions](Pool::isolated_extensions) define.
    pub(super) fn add_extensions(&mut self, pool: &'p Pool, ids: &[MessageId]) {
        for &id in ids.iter().take(MAX_SEARCHED) {
            self.declared.push(MessageDefinition::new(pool, id));
        }
    }

    /// Returns the options that were added.
    pub(super) fn declared(&self) -> impl Iterator<Item = &'p Field> {
        self.declared.iter().flat_map(|message| message.fields)
    }

    /// Looks up a known option by name, such as `go_package` or `(google.api.http)`.
    pub(super) fn known_by_name(&self, name: &str) -> Option<FieldDefinition<'static>> {
        self.known?.by_name(name)
    }

    /// Looks up an encoded option by field number.
    pub(super) fn by_number(&self, number: u32) -> Option<FieldDefinition<'p>> {
        let mut messages = self.known.iter().chain(&self.declared);
        messages.find_map(|message| message.by_number(number))
    }
}

/// Whether `message` is the options message for `target`, such as `FieldOptions`.
fn is_options_message(message: &Message, target: OptionTarget) -> bool {
    let Some(name) = message.name.strip_prefix("google.protobuf.") else {
        return false;
    };
    name.strip_suffix("Options") == Some(target.into())
}

/// The type of a message-valued option, or an options message such as `FieldOptions`.
#[derive(Clone, Copy)]
pub(super) struct MessageDefinition<'p> {
    pool: &'p Pool,
    /// Fields and extensions, sorted by number.
    pub(super) fields: &'p [Field],
}

impl<'p> MessageDefinition<'p> {
    fn new(pool: &'p Pool, id: MessageId) -> Self {
        Self {
            pool,
            fields: &pool[pool.with_extensions(id)].fields,
        }
    }

    /// Returns the options message for `target`, if the schema extends it.
    pub(super) fn of_options(pool: &'p Pool, target: OptionTarget) -> Option<Self> {
        let mut extended = pool.extended_messages().take(MAX_SEARCHED);
        let (id, _) = extended.find(|(id, _)| is_options_message(&pool[*id], target))?;
        Some(Self::new(pool, id))
    }

    /// Looks up a field by its name in an [`OptionValue`].
    pub(super) fn by_name(self, name: &str) -> Option<FieldDefinition<'p>> {
        let pool = self.pool;
        let mut definitions = self
            .fields
            .iter()
            .map(|field| FieldDefinition { pool, field });
        definitions.find(|definition| definition.has_name(name))
    }

    /// Looks up a field by number. Returns `None` if several extensions share the number.
    pub(super) fn by_number(self, number: u32) -> Option<FieldDefinition<'p>> {
        let number = number.cast_signed();
        let start = self.fields.partition_point(|field| field.number < number);
        let end = self.fields.partition_point(|field| field.number <= number);
        match &self.fields[start..end] {
            // Ignore fields with very long names, because the name is copied into every decoded
            // value.
            [field] if field.name.len() <= MAX_NAME_LENGTH => Some(FieldDefinition {
                pool: self.pool,
                field,
            }),
            _ => None,
        }
    }
}

/// The definition of an option, or of a field in its value.
#[derive(Clone, Copy)]
pub(super) struct FieldDefinition<'p> {
    pool: &'p Pool,
    pub(super) field: &'p Field,
}

impl<'p> FieldDefinition<'p> {
    /// Returns the name used in an [`OptionValue`]: `get`, or `(google.api.http)` for an extension.
    pub(super) fn name(self) -> String {
        match extension_name(self.field) {
            Some(full_name) => format!("({full_name})"),
            None => self.field.name.to_string(),
        }
    }

    fn has_name(self, name: &str) -> bool {
        match extension_name(self.field) {
            Some(full_name) => without_parentheses(name) == Some(full_name),
            None => self.field.name == name,
        }
    }

    /// Returns the field's type if it is a message.
    pub(super) fn message(self) -> Option<MessageDefinition<'p>> {
        let id = self.field.target.message()?;
        Some(MessageDefinition::new(self.pool, id))
    }

    /// Whether `value` equals the field's default.
    pub(super) fn is_default(self, value: &OptionValue) -> bool {
        let Some(default) = self.field.default_value().map(ToString::to_string) else {
            return false;
        };
        if self.field.kind == Kind::String {
            return value.text() == Some(&default);
        }
        value.word() == self.usual_spelling(&default).unwrap_or(default)
    }

    /// Whether `value` is the zero of this scalar field, such as `false`, `""` or the first enum value.
    pub(super) fn is_zero(self, value: &OptionValue) -> bool {
        !self.field.is_repeated && (self.is_default(value) || value.text() == Some(""))
    }

    /// Returns the canonical spelling of a value of this field, such as the name for an enum
    /// number. Returns `None` if `word` is invalid or has no alternative spelling.
    pub(super) fn usual_spelling(self, word: &str) -> Option<String> {
        if let Target::Enum(id) = self.field.target {
            let number: i32 = word.parse().ok()?;
            let mut values = self.pool[id].values.iter().take(MAX_SEARCHED);
            let name = &values.find(|value| value.number == number)?.name;
            // An enum value's name is copied into every option value that uses it, so a huge name
            // could exhaust memory.
            if name.len() > MAX_NAME_LENGTH {
                return None;
            }
            return Some(name.to_string());
        }

        match (self.field.kind, word) {
            (Kind::Bool, "1" | "t" | "True") => Some(true.to_string()),
            (Kind::Bool, "0" | "f" | "False") => Some(false.to_string()),
            (Kind::Float, _) => Some(word.parse::<f32>().ok()?.to_string()),
            (Kind::Double, _) => Some(word.parse::<f64>().ok()?.to_string()),
            _ => None,
        }
    }
}

/// Returns the full name of an extension, or `None` for an ordinary field.
pub(super) fn extension_name(field: &Field) -> Option<&str> {
    field.name.strip_prefix('[')?.strip_suffix(']')
}

/// Returns the name of an encoded field, falling back to its number, such as `(50001)`.
pub(super) fn name_of_encoded(number: u32, definition: Option<FieldDefinition<'_>>) -> String {
    match definition {
        Some(definition) => definition.name(),
        None => format!("({number})"),
    }
}

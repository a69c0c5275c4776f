//! The definitions of options: their names, numbers and types.
//!
//! We *know* the built-in options, and those whose small schemas are next to this file. Any other
//! option of a source is read without a definition. That of a descriptor needs one to be legible,
//! and the descriptor set often has it.

use std::sync::LazyLock;

use super::OptionValue;
use crate::lang::protobuf::descriptor::options::{OptionTarget, without_parentheses};
use crate::lang::protobuf::link::{Declarations, link};
use crate::lang::protobuf::schema::{Field, Kind, Message, MessageId, Pool, Target};
use crate::lang::protobuf::syntax::{self, MAX_NAME_LENGTH};

/// How many messages, fields or enum values of a user's schema are searched for a definition. What
/// is not found keeps its number or its spelling, and is still compared.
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

/// The names and texts of the schemas of the custom options that rules understand.
const CUSTOM_FILES: [(&str, &str); 3] = [
    ("google_api.proto", include_str!("google_api.proto")),
    ("protovalidate.proto", include_str!("protovalidate.proto")),
    (
        "protoc_gen_validate.proto",
        include_str!("protoc_gen_validate.proto"),
    ),
];

/// The definitions of all options that we know.
static KNOWN: LazyLock<Pool> = LazyLock::new(|| {
    let bundled = BUNDLED_FILES
        .into_iter()
        .filter_map(|path| Some((path, syntax::bundled(path)?)));

    let mut files = Vec::new();
    for (name, text) in bundled.chain(CUSTOM_FILES) {
        let parsed = syntax::parse(name, text.as_bytes());
        files.push(Declarations::from_descriptor(&parsed.file));
    }
    let (pool, _) = link(files, None);
    pool
});

/// Finds the definitions of the options of one kind of declaration.
pub(super) struct OptionDefinitions<'p> {
    /// The options that we know.
    known: Option<MessageDefinition<'static>>,
    /// The options that the compared schemas declare. The first one that has a number counts.
    declared: Vec<MessageDefinition<'p>>,
}

impl<'p> OptionDefinitions<'p> {
    /// Starts with the options that we know.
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

    /// Finds an option that we know by its name, such as `go_package` or `(google.api.http)`.
    pub(super) fn known_by_name(&self, name: &str) -> Option<FieldDefinition<'static>> {
        self.known?.by_name(name)
    }

    /// Finds the option of a descriptor by its number.
    pub(super) fn by_number(&self, number: u32) -> Option<FieldDefinition<'p>> {
        let mut messages = self.known.iter().chain(&self.declared);
        messages.find_map(|message| message.by_number(number))
    }
}

/// Whether a message is the one for the options of `target`, such as `FieldOptions`.
fn is_options_message(message: &Message, target: OptionTarget) -> bool {
    let Some(name) = message.name.strip_prefix("google.protobuf.") else {
        return false;
    };
    name.strip_suffix("Options") == Some(target.into())
}

/// The type of an option that is a message, or the message whose fields are the options.
#[derive(Clone, Copy)]
pub(super) struct MessageDefinition<'p> {
    pool: &'p Pool,
    /// Its fields and extensions, sorted by number.
    pub(super) fields: &'p [Field],
}

impl<'p> MessageDefinition<'p> {
    fn new(pool: &'p Pool, id: MessageId) -> Self {
        Self {
            pool,
            fields: &pool[pool.with_extensions(id)].fields,
        }
    }

    /// Returns the message for the options of `target`, if a schema declares such options.
    pub(super) fn of_options(pool: &'p Pool, target: OptionTarget) -> Option<Self> {
        let mut extended = pool.extended_messages().take(MAX_SEARCHED);
        let (id, _) = extended.find(|(id, _)| is_options_message(&pool[*id], target))?;
        Some(Self::new(pool, id))
    }

    /// Finds a field by the name that it has in an [`OptionValue`].
    pub(super) fn by_name(self, name: &str) -> Option<FieldDefinition<'p>> {
        let pool = self.pool;
        let mut definitions = self
            .fields
            .iter()
            .map(|field| FieldDefinition { pool, field });
        definitions.find(|definition| definition.has_name(name))
    }

    /// Finds a field by its number, unless unrelated extensions share that.
    pub(super) fn by_number(self, number: u32) -> Option<FieldDefinition<'p>> {
        let number = number.cast_signed();
        let start = self.fields.partition_point(|field| field.number < number);
        let end = self.fields.partition_point(|field| field.number <= number);
        match &self.fields[start..end] {
            // Each value gets a copy of the name.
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
    /// The name that it has in an [`OptionValue`]: `get`, or `(google.api.http)` for an extension.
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

    /// The type of its values, if they are messages.
    pub(super) fn message(self) -> Option<MessageDefinition<'p>> {
        let id = self.field.target.message()?;
        Some(MessageDefinition::new(self.pool, id))
    }

    /// Whether a value only spells out what the field has anyway.
    pub(super) fn is_default(self, value: &OptionValue) -> bool {
        let Some(default) = self.field.default_value().map(ToString::to_string) else {
            return false;
        };
        if self.field.kind == Kind::String {
            return value.text() == Some(&default);
        }
        value.word() == self.usual_spelling(&default).unwrap_or(default)
    }

    /// Returns the usual spelling of a word that is a value of this field, such as the name of an
    /// enum value for its number. `None` if there is no other spelling, or the word is invalid.
    pub(super) fn usual_spelling(self, word: &str) -> Option<String> {
        if let Target::Enum(id) = self.field.target {
            let number: i32 = word.parse().ok()?;
            let mut values = self.pool[id].values.iter().take(MAX_SEARCHED);
            let name = &values.find(|value| value.number == number)?.name;
            // Each value gets a copy of the name, so a huge one could exhaust the memory.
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

/// Returns the name of an encoded field. Without a definition, that is its number: `(50001)`.
pub(super) fn name_of_encoded(number: u32, definition: Option<FieldDefinition<'_>>) -> String {
    match definition {
        Some(definition) => definition.name(),
        None => format!("({number})"),
    }
}

//! Linked files and their declarations, which refer to each other by index.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use ecow::EcoString;
use foldhash::HashSet;
use itertools::Itertools;

use super::error::LinkError;
use super::reserved::Reserved;
use crate::protobuf::descriptor::defaults::DefaultValue;
use crate::protobuf::descriptor::features::Unsupported;
use crate::protobuf::descriptor::options::{Behaviors, KeptOptions};
use crate::protobuf::descriptor::{Kind, default_json_name};

/// The schema of a topic: a root message and everything that it uses.
#[derive(Clone, Debug)]
pub struct Schema {
    pool: Arc<Pool>,
    root: MessageId,
}

impl Schema {
    /// A schema whose values are messages of the type `root`.
    pub fn new(pool: Arc<Pool>, root: MessageId) -> Self {
        Self { pool, root }
    }

    /// The root message.
    pub fn root(&self) -> MessageId {
        self.root
    }

    /// The full name of the root message.
    pub fn root_name(&self) -> &str {
        &self.pool[self.root].name
    }

    /// The root file and everything that it imports.
    pub fn pool(&self) -> &Arc<Pool> {
        &self.pool
    }
}

/// Linked files. An id is an index into one of these lists, and `pool[id]` is the element.
#[derive(Debug, Default, PartialEq)]
pub struct Pool {
    /// Files. Imports come before the files that import them.
    pub files: Vec<File>,
    /// Messages. Nested messages come after the message that contains them.
    #[expect(clippy::vec_box, reason = "linking need not copy them")]
    pub messages: Vec<Box<Message>>,
    /// Enums.
    pub enums: Vec<Enum>,
    /// Services.
    pub services: Vec<Service>,
    /// The messages that have extension fields.
    pub(in crate::protobuf) extended: Vec<ExtendedMessage>,
}

/// A message with its extension fields among its own. The ids of such messages follow those of [`Pool::messages`].
#[derive(Debug, PartialEq)]
pub struct ExtendedMessage {
    /// Extension fields have names such as `[shop.priority]`.
    message: Message,
    /// The message without extension fields.
    original: MessageId,
    /// The file of each extension field and its path there, by field number.
    pub(super) paths: BTreeMap<i32, (FileId, Vec<i32>)>,
}

impl ExtendedMessage {
    /// Adds extension fields. Of several fields with the same number, the first one counts.
    pub fn new(
        original: MessageId,
        message: &Message,
        extensions: Vec<(Field, FileId, Vec<i32>)>,
    ) -> Self {
        let (mut extended, mut paths) = (message.clone(), BTreeMap::new());
        for (field, file, path) in extensions {
            if message.position(field.number).is_none() && !paths.contains_key(&field.number) {
                paths.insert(field.number, (file, path));
                extended.fields.push(field);
            }
        }
        extended.fields.sort_by_key(|field| field.number);
        for (at, oneof) in message.oneofs.iter().enumerate() {
            extended.oneofs[at].members = message
                .numbers_in(oneof)
                .filter_map(|it| extended.position(it))
                .map(to_u32)
                .collect();
        }
        Self {
            message: extended,
            original,
            paths,
        }
    }
}

impl Pool {
    /// The file with this import path.
    pub fn file_named(&self, name: &str) -> Option<FileId> {
        (0..)
            .zip(&self.files)
            .find(|(_, file)| *file.name == *name)
            .map(|(at, _)| FileId(at))
    }

    /// The number of messages, fields, enum values and methods.
    pub fn declaration_count(&self) -> usize {
        let messages = self.messages.iter().map(|it| 1 + it.fields.len());
        let values = self.enums.iter().map(|it| it.values.len());
        messages
            .chain(values)
            .chain(self.services.iter().map(|it| it.methods.len()))
            .sum()
    }

    /// The ids of all messages.
    pub fn message_ids(&self) -> impl DoubleEndedIterator<Item = MessageId> + use<> {
        (0..to_u32(self.messages.len())).map(MessageId)
    }

    /// The same message with its extension fields, if it has any.
    pub fn with_extensions(&self, id: MessageId) -> MessageId {
        let extended = self.extended.binary_search_by_key(&id, |it| it.original);
        extended.map_or(id, |at| MessageId(to_u32(self.messages.len() + at)))
    }

    /// The opposite of [`Self::with_extensions`].
    pub fn without_extensions(&self, id: MessageId) -> MessageId {
        self.extended(id).map_or(id, |it| it.original)
    }

    /// Finds a message that [`Self::with_extensions`] returned.
    pub(super) fn extended(&self, id: MessageId) -> Option<&ExtendedMessage> {
        self.extended
            .get((id.0 as usize).checked_sub(self.messages.len())?)
    }

    /// Whether only the name of a message is known, because its file is missing or has errors.
    pub fn is_incomplete(&self, id: MessageId) -> bool {
        self[self[id].file].is_broken
    }

    /// Whether no file declares a message.
    pub fn is_unknown(&self, id: MessageId) -> bool {
        self[self[id].file].name.is_empty()
    }

    /// The messages that have extension fields, each with the files that declare these.
    pub fn extended_messages(
        &self,
    ) -> impl Iterator<Item = (MessageId, impl Iterator<Item = FileId>)> {
        self.extended
            .iter()
            .map(|it| (it.original, it.paths.values().map(|(file, _)| *file)))
    }

    /// The names of types that no available file declares.
    pub fn unknown_types(&self) -> impl Iterator<Item = &str> {
        let unknown = self
            .messages
            .iter()
            .rev()
            .take_while(|message| self[message.file].name.is_empty());
        unknown.map(|message| &*message.name)
    }

    /// The top-level messages of a file in declaration order.
    pub fn top_level_messages(&self, file: FileId) -> impl Iterator<Item = MessageId> + '_ {
        self.messages_of(file)
            .filter(|id| self[*id].parent.is_none())
    }

    /// The messages of a file, including nested ones.
    pub fn messages_of(&self, file: FileId) -> impl Iterator<Item = MessageId> + use<> {
        in_file(&self.messages, file, |it| it.file).map(|at| MessageId(to_u32(at)))
    }

    /// The enums of a file, including nested ones.
    pub fn enums_of(&self, file: FileId) -> &[Enum] {
        &self.enums[in_file(&self.enums, file, |it| it.file)]
    }

    /// The services of a file.
    pub fn services_of(&self, file: FileId) -> &[Service] {
        &self.services[in_file(&self.services, file, |it| it.file)]
    }

    /// The ids of all files.
    pub fn file_ids(&self) -> impl Iterator<Item = FileId> + use<> {
        (0..to_u32(self.files.len())).map(FileId)
    }

    /// The methods of all services.
    pub fn methods(&self) -> impl Iterator<Item = &Method> {
        self.services.iter().flat_map(|it| &it.methods)
    }

    /// The message or enum that a field uses. For a map, that of its values.
    pub fn used_type(&self, field: &Field) -> Target {
        let entry = field.target.message().filter(|_| field.map);
        entry.map_or(field.target, |id| {
            self[id]
                .field(2)
                .map_or(Target::Scalar, |value| value.target)
        })
    }

    /// The types that some messages reach, including themselves, but without the entries of maps.
    pub fn reachable_types(&self, starts: impl IntoIterator<Item = MessageId>) -> Vec<Target> {
        let mut seen = HashSet::from_iter([Target::Scalar]);
        let mut found = starts
            .into_iter()
            .map(Target::Message)
            .filter(|it| seen.insert(*it))
            .collect_vec();
        let mut next = 0;
        while let Some(current) = found.get(next) {
            let fields = current.message().map_or(&[][..], |id| &self[id].fields);
            found.extend(
                fields
                    .iter()
                    .map(|it| self.used_type(it))
                    .filter(|it| seen.insert(*it)),
            );
            next += 1;
        }
        found
    }

    /// The full names of all messages and enums.
    pub fn type_names(&self) -> impl Iterator<Item = &str> {
        self.messages
            .iter()
            .map(|it| &*it.name)
            .chain(self.enums.iter().map(|it| &*it.name))
    }

    /// All messages and enums, except the entries of maps.
    pub fn types(&self) -> impl Iterator<Item = Target> {
        let messages = self
            .message_ids()
            .filter(|id| !self[*id].map_entry)
            .map(Target::Message);
        messages.chain((0..to_u32(self.enums.len())).map(|id| Target::Enum(EnumId(id))))
    }
}

/// A `.proto` file.
#[derive(Debug, Default, PartialEq)]
pub struct File {
    /// The import path.
    pub name: Arc<str>,
    /// The package, or an empty string.
    pub package: Arc<str>,
    /// The usual name of its syntax or edition: `proto2`, `proto3`, `edition 2023`.
    pub dialect: EcoString,
    /// Imports in source order, except that every `import option` comes last.
    pub imports: Vec<Import>,
    /// The syntax or edition, if the contract does not cover it.
    pub language: Option<Unsupported>,
    /// A feature of the file that the contract does not cover.
    pub features: Option<Box<Unsupported>>,
    /// Whether it declares extension fields.
    pub has_extensions: bool,
    /// Whether the file has errors. Its messages are incomplete, so only their names are compared.
    pub is_broken: bool,
    /// Why the reference runtime cannot build the file or one of its imports. It also rejects some editions that
    /// `protoward` can read.
    pub error: Option<Arc<LinkError>>,
    /// The options that rules look at.
    pub options: KeptOptions,
}

impl File {
    /// Whether it comes with Protobuf. Compilers and repositories have other versions of these files than `protoward`.
    pub fn is_well_known(&self) -> bool {
        let mut directories = self.name.match_indices("google/protobuf/");
        &*self.package == "google.protobuf"
            || (&*self.package == "pb" || self.package.starts_with("google.protobuf."))
                && directories.any(|(at, _)| at == 0 || self.name[..at].ends_with('/'))
    }
}

/// An import of a file.
#[derive(Debug, PartialEq)]
pub struct Import {
    /// The name of the imported file.
    pub path: Arc<str>,
    /// The path in the import statement.
    pub written: Arc<str>,
    /// The keyword after `import`, if there is one.
    pub kind: ImportKind,
    /// Whether the file was not found or has syntax errors. Types that it may declare are known only by their names.
    pub is_missing: bool,
}

/// How a file imports another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ImportKind {
    /// `import`.
    Plain,
    /// `import public`: files that import this one can use the names, too.
    Public,
    /// `import weak`, which is treated like a plain import.
    Weak,
    /// `import option` (Edition 2024): only options may use the file, so it is never loaded.
    Option,
}

/// A message.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Message {
    /// The full name, such as `shop.Order`.
    pub name: Arc<str>,
    /// The file that declares it.
    pub file: FileId,
    /// The message that contains its declaration.
    pub parent: Option<MessageId>,
    /// Its index among the messages of its parent or file.
    pub index: u32,
    /// Fields by ascending number.
    pub fields: Vec<Field>,
    /// Oneofs in declaration order, including synthetic ones.
    pub oneofs: Box<[Oneof]>,
    /// Whether it declares extension ranges or uses the MessageSet wire format.
    pub extensible: bool,
    /// Whether it uses the MessageSet wire format.
    #[expect(
        clippy::struct_field_names,
        reason = "MessageSet is the name of the format"
    )]
    pub message_set: bool,
    /// Whether it is the entry of a map field.
    pub map_entry: bool,
    /// If it is the entry of a map field: the index of this field in `fields` of the parent.
    pub(in crate::protobuf) map_field: u32,
    /// A feature of the message that the contract does not cover.
    pub features: Option<Box<Unsupported>>,
    /// Names and numbers of the extension fields that are declared inside the message, by name.
    pub extensions: Box<[NestedExtension]>,
    /// Numbers and names that fields must not use.
    pub reserved: Reserved,
    /// The numbers that are left to extensions.
    pub extension_ranges: Reserved,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The options that rules look at.
    pub options: KeptOptions,
}

impl Message {
    /// The index in `fields` of the field with this number.
    pub fn position(&self, number: i32) -> Option<usize> {
        self.fields.binary_search_by_key(&number, |f| f.number).ok()
    }

    /// The field with this number.
    pub fn field(&self, number: i32) -> Option<&Field> {
        self.position(number).map(|at| &self.fields[at])
    }

    /// The numbers of the fields in one of its oneofs.
    pub fn numbers_in(&self, oneof: &Oneof) -> impl Iterator<Item = i32> {
        oneof
            .members
            .iter()
            .map(|at| self.fields[*at as usize].number)
    }

    /// Indices in `oneofs`, ordered by the smallest field number. Empty oneofs come last.
    pub fn oneofs_by_member(&self) -> Vec<u32> {
        let first = |at: &u32| {
            self.oneofs[*at as usize]
                .members
                .first()
                .copied()
                .unwrap_or(u32::MAX)
        };
        (0..).take(self.oneofs.len()).sorted_by_key(first).collect()
    }
}

/// An extension field that is declared inside a message. It may extend any message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct NestedExtension {
    /// The simple name.
    pub name: Box<str>,
    /// The field number.
    pub number: i32,
}

/// A field.
#[derive(Clone, Debug, PartialEq)]
pub struct Field {
    /// The simple name.
    pub name: EcoString,
    /// The field number.
    pub number: i32,
    /// The type. All messages with the delimited encoding are [`Kind::Group`].
    pub kind: Kind,
    /// The message or enum that the field uses, if any.
    pub target: Target,
    /// Whether it is repeated. This includes maps.
    pub repeated: bool,
    /// Whether a message without this field is invalid.
    pub required: bool,
    /// Whether readers can distinguish an unset field from one that is set to its default value. Repeated fields never
    /// have presence.
    pub has_presence: bool,
    /// Whether writers put all values of a repeated field into one record. Readers accept both encodings.
    pub packed: bool,
    /// Whether it is a map.
    pub map: bool,
    /// Whether readers reject strings that are not valid UTF-8.
    pub utf8_validated: bool,
    /// Whether the Java runtime treats the field's enum as closed.
    pub legacy_closed_enum: bool,
    /// The index of its oneof in the message.
    pub oneof: Option<u32>,
    /// Its index among the fields of the message in declaration order.
    pub index: u32,
    /// `None` if all of it is unset, as in most fields.
    pub(in crate::protobuf) rare: Option<Box<RareFacts>>,
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The option `google.api.field_behavior`.
    pub behaviors: Behaviors,
}

/// What few fields have. Fields take up most of the memory, so this is stored separately.
#[derive(Clone, Debug, Default, PartialEq)]
pub(in crate::protobuf) struct RareFacts {
    /// The name in JSON, unless it follows from the name of the field.
    pub json_name: Option<Box<str>>,
    /// The default value, unless it is zero or empty.
    pub default: Option<DefaultValue>,
    pub features: Option<Box<Unsupported>>,
    pub options: KeptOptions,
}

impl Field {
    /// The value that readers see if a singular scalar or enum field is not set.
    pub fn default_value(&self) -> Option<&DefaultValue> {
        let own = self.rare.as_ref().and_then(|rare| rare.default.as_ref());
        own.or_else(|| DefaultValue::zero(self.kind).filter(|_| !self.repeated))
    }

    /// A feature of the field that the contract does not cover.
    pub fn features(&self) -> Option<&Unsupported> {
        self.rare.as_ref()?.features.as_deref()
    }

    /// The options that rules look at.
    pub fn options(&self) -> &KeptOptions {
        self.rare
            .as_ref()
            .map_or(&KeptOptions::NONE, |rare| &rare.options)
    }

    /// Whether it has options or behaviors that rules look at.
    pub fn has_rules(&self) -> bool {
        self.options().target().is_some() || self.behaviors != Behaviors::default()
    }

    /// Whether a message without this field cannot be parsed. Lists may be empty.
    pub fn must_be_set(&self) -> bool {
        self.required && !self.repeated
    }

    /// The name in JSON. Readers also accept [`Self::name`].
    pub fn json_name(&self) -> Cow<'_, str> {
        let own = self
            .rare
            .as_ref()
            .and_then(|rare| rare.json_name.as_deref());
        own.map_or_else(|| default_json_name(&self.name).collect(), Cow::Borrowed)
    }

    /// Whether another field has the same name, also in JSON.
    pub fn is_named_like(&self, other: &Self) -> bool {
        let [own, others] = [self, other].map(|it| it.rare.as_ref()?.json_name.as_ref());
        self.name == other.name && own == others
    }

    /// Whether several values may be written as one block of bytes.
    pub fn is_packable(&self) -> bool {
        self.repeated && self.kind.is_packable()
    }
}

/// The message or enum that a field uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Target {
    /// Neither: the field has a scalar type.
    Scalar,
    /// A message or group.
    Message(MessageId),
    /// An enum.
    Enum(EnumId),
}

impl Target {
    /// The message, if it is one.
    pub fn message(self) -> Option<MessageId> {
        if let Self::Message(id) = self {
            Some(id)
        } else {
            None
        }
    }
}

/// A oneof.
#[derive(Clone, Debug, PartialEq)]
pub struct Oneof {
    /// The simple name.
    pub name: EcoString,
    /// The indices of its fields in the message.
    pub members: Vec<u32>,
    /// Whether the compiler generated it for a proto3 `optional` field, its only member.
    pub synthetic: bool,
    /// A feature of the oneof that the contract does not cover.
    pub features: Option<Box<Unsupported>>,
    /// The options that rules look at.
    pub options: KeptOptions,
}

/// An enum.
#[derive(Debug, PartialEq)]
pub struct Enum {
    /// The full name.
    pub name: Arc<str>,
    /// The file that declares it.
    pub file: FileId,
    /// The message that contains its declaration.
    pub parent: Option<MessageId>,
    /// Its index among the enums of its parent or file.
    pub index: u32,
    /// Values in declaration order, including aliases.
    pub values: Vec<EnumValue>,
    /// Whether readers accept only the declared numbers.
    pub closed: bool,
    /// Numbers and names that values must not use.
    pub reserved: Reserved,
    /// A feature of the enum that the contract does not cover.
    pub features: Option<Box<Unsupported>>,
    /// Indices in `values`, ordered by name.
    pub(in crate::protobuf) by_name: Box<[u32]>,
    /// The option `deprecated`.
    pub is_deprecated: bool,
}

impl Enum {
    /// The first value with this name.
    pub fn value_named(&self, name: &str) -> Option<&EnumValue> {
        let value = |at: &u32| &self.values[*at as usize];
        let first = self.by_name.partition_point(|at| *value(at).name < *name);
        self.by_name
            .get(first)
            .map(value)
            .filter(|value| *value.name == *name)
    }
}

/// A value of an enum.
#[derive(Debug, PartialEq)]
pub struct EnumValue {
    /// The simple name.
    pub name: EcoString,
    /// The number. Aliases share one.
    pub number: i32,
    /// A feature of the value that the contract does not cover.
    pub features: Option<Box<Unsupported>>,
    /// The option `deprecated`.
    pub is_deprecated: bool,
}

/// A service.
#[derive(Debug, PartialEq)]
pub struct Service {
    /// The full name.
    pub name: Arc<str>,
    /// The file that declares it.
    pub file: FileId,
    /// Its index among the services of the file.
    pub index: u32,
    /// Methods in declaration order.
    pub methods: Vec<Method>,
    /// The option `deprecated`.
    pub is_deprecated: bool,
}

/// A method of a service.
#[derive(Debug, PartialEq)]
pub struct Method {
    /// The simple name.
    pub name: EcoString,
    /// The type of its requests.
    pub request: MessageId,
    /// The type of its responses.
    pub response: MessageId,
    /// Whether there is a stream of requests, and a stream of responses.
    pub streams: [bool; 2],
    /// The option `deprecated`.
    pub is_deprecated: bool,
    /// The options that rules look at.
    pub options: KeptOptions,
}

/// Defines the type of an id, and `pool[id]`.
macro_rules! define_id {
    ($id:ident, $element:ident, $list:ident $(+ $others:ident)?, $doc:literal) => {
        #[doc = $doc]
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
        pub struct $id(pub u32);

        impl std::ops::Index<$id> for Pool {
            type Output = $element;
            fn index(&self, id: $id) -> &$element {
                let at = id.0 as usize;
                $(if let Some(other) = at.checked_sub(self.$list.len()) {
                    return &self.$others[other].message;
                })?
                &self.$list[at]
            }
        }
    };
}

define_id!(
    FileId,
    File,
    files,
    "The index of a file in [`Pool::files`]."
);
// Ids past the end of the list are those of messages with their extension fields.
define_id!(
    MessageId,
    Message,
    messages + extended,
    "The index of a message in [`Pool::messages`]."
);
define_id!(
    EnumId,
    Enum,
    enums,
    "The index of an enum in [`Pool::enums`]."
);
define_id!(
    ServiceId,
    Service,
    services,
    "The index of a service in [`Pool::services`]."
);

/// The indices of the declarations of a file.
fn in_file<T>(all: &[T], file: FileId, file_of: fn(&T) -> FileId) -> std::ops::Range<usize> {
    all.partition_point(|it| file_of(it) < file)..all.partition_point(|it| file_of(it) <= file)
}

/// The last part of a full name.
pub fn simple_name(name: &str) -> &str {
    name.bytes()
        .rposition(|byte| byte == b'.')
        .map_or(name, |dot| &name[dot + 1..])
}

/// Whether a name is the end of a full name, or all of it: `type.Date` may mean `google.type.Date`.
pub fn is_short_for(name: &str, full_name: &str) -> bool {
    full_name
        .strip_suffix(name)
        .is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
}

/// Whether a byte may be part of a name. A table is faster than comparisons, whose results are hard to predict.
pub fn is_word(byte: u8) -> bool {
    static TABLE: [bool; 256] = {
        let (mut table, mut byte) = ([false; 256], 0u8);
        while byte.is_ascii() {
            table[byte as usize] = byte.is_ascii_alphanumeric() || byte == b'_';
            byte += 1;
        }
        table
    };
    TABLE[usize::from(byte)]
}

/// Whether a text can be the simple name of a declaration.
pub fn is_name(text: &str) -> bool {
    text.bytes().all(is_word) && text.starts_with(|it: char| !it.is_ascii_digit())
}

/// Converts a length or index. The limits on input are far below the maximum.
pub fn to_u32(length: usize) -> u32 {
    u32::try_from(length).unwrap_or(u32::MAX)
}

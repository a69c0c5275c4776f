//! The pool that owns linked files and their declarations.

use std::ops::{Index, Range};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::declarations::{Enum, Field, File, Import, Message, Method, Service};
use super::extended::{ExtendedMessage, ExtensionLocation};
use super::ids::{EnumId, FileId, MessageId, ServiceId, Target};
use crate::model::to_u32;

/// The field number of `value` in a map entry.
const MAP_VALUE_NUMBER: i32 = 2;

/// Maps the [scoped name](Enum::scoped_value_names) of each enum value to its enum.
pub type EnumsByValue = HashMap<String, EnumId>;

/// A topic's schema: a root message and its dependencies.
#[derive(Clone, Debug)]
pub struct Schema {
    pool: Arc<Pool>,
    root: MessageId,
}

impl Schema {
    /// Creates a schema for messages of type `root`.
    pub fn new(pool: Arc<Pool>, root: MessageId) -> Self {
        Self { pool, root }
    }

    pub fn root(&self) -> MessageId {
        self.root
    }

    /// The full name of the root message.
    pub fn root_name(&self) -> &str {
        &self.pool[self.root].name
    }

    /// The pool that declares the root. If it was loaded from a directory, it has more than [`Self::files`].
    pub fn pool(&self) -> &Arc<Pool> {
        &self.pool
    }

    /// Returns the root's file and its transitive imports, which is what a client sends to a broker.
    pub fn files(&self) -> impl Iterator<Item = FileId> {
        let root_file = &self.pool[self.pool[self.root].file];
        let mut names = self.pool.imported_by([root_file]);
        names.insert(&root_file.name);
        let ids = self.pool.file_ids();
        ids.filter(move |&id| names.contains(&*self.pool[id].name))
    }

    /// Returns the imports of [`Self::files`] that were not found.
    pub fn missing_imports(&self) -> impl Iterator<Item = &Import> {
        let imports = self.files().flat_map(|id| &self.pool[id].imports);
        imports.filter(|import| import.is_missing)
    }

    /// Returns the [isolated extensions](Pool::isolated_extensions) that [`Self::files`] declare. The pool also
    /// merges those of other files into its messages, but a client does not send them.
    pub fn extensions(&self) -> impl Iterator<Item = MessageId> {
        let files: HashSet<FileId> = self.files().collect();
        self.pool.isolated_extensions().filter(move |&id| {
            let location = self.pool.extension_location(id, 0);
            location.is_some_and(|location| files.contains(&location.file))
        })
    }
}

/// A set of linked files. Use `pool[id]` to look up an element.
///
/// Messages, enums and services are sorted by file. A type that might come from a missing import is
/// represented by an empty placeholder message. These *unknown types* belong to a final, unnamed
/// file.
#[derive(Debug, Default, PartialEq)]
pub struct Pool {
    /// All files, ordered so that each file comes after its imports.
    pub files: Vec<File>,
    /// All messages, ordered so that nested messages come after their parent. The versions of a history share those that are
    /// equal.
    pub messages: Vec<Arc<Message>>,
    pub enums: Vec<Enum>,
    pub services: Vec<Service>,
    /// A copy of each extended message, with its extension fields. Sorted by the original's id.
    pub extended: Vec<ExtendedMessage>,
    /// For each declared extension field, a copy of the extended message whose only member is that field.
    ///
    /// Several files can declare the same extension, but `extended` keeps only one declaration. These copies
    /// let each declaration be compared on its own. Their ids follow those of `extended`.
    pub isolated: Vec<ExtendedMessage>,
}

impl Pool {
    pub fn file_ids(&self) -> impl Iterator<Item = FileId> + use<> {
        (0..to_u32(self.files.len())).map(FileId)
    }

    pub fn message_ids(&self) -> impl DoubleEndedIterator<Item = MessageId> + use<> {
        (0..to_u32(self.messages.len())).map(MessageId)
    }

    /// All messages and enums, except map entries.
    pub fn types(&self) -> impl Iterator<Item = Target> {
        let messages = self.message_ids().filter(|id| !self[*id].map_entry);
        let enums = (0..to_u32(self.enums.len())).map(EnumId);
        messages.map(Target::Message).chain(enums.map(Target::Enum))
    }

    /// The full names of all messages and enums.
    pub fn type_names(&self) -> impl Iterator<Item = &str> {
        let messages = self.messages.iter().map(|message| &*message.name);
        let enums = self.enums.iter().map(|enumeration| &*enumeration.name);
        messages.chain(enums)
    }

    /// The fields whose type is `target`, each with the message that declares it. For a map, the value
    /// type counts.
    pub fn fields_using(&self, target: Target) -> impl Iterator<Item = (&Message, &Field)> {
        let messages = self.messages.iter().filter(|message| !message.map_entry);
        messages
            .flat_map(|message| message.fields.iter().map(move |field| (&**message, field)))
            .filter(move |(_, field)| self.used_type(field) == target)
    }

    /// The methods of all services.
    pub fn methods(&self) -> impl Iterator<Item = &Method> {
        self.services.iter().flat_map(|service| &service.methods)
    }

    /// Counts the messages, fields, enum values and methods.
    pub fn declaration_count(&self) -> usize {
        let mut count = self.messages.len();
        for message in &self.messages {
            count += message.fields.len();
        }
        for enumeration in &self.enums {
            count += enumeration.values.len();
        }
        for service in &self.services {
            count += service.methods.len();
        }
        count
    }

    /// Finds the file with this import path.
    pub fn file_named(&self, name: &str) -> Option<FileId> {
        self.file_ids().find(|id| *self[*id].name == *name)
    }

    /// Returns the names of all files that `importers` import, directly or not.
    pub fn imported_by<'p>(
        &'p self,
        importers: impl IntoIterator<Item = &'p File>,
    ) -> HashSet<&'p str> {
        let by_name: HashMap<&str, &File> =
            self.files.iter().map(|file| (&*file.name, file)).collect();
        let mut pending = Vec::from_iter(importers);

        let mut imported = HashSet::default();
        while let Some(file) = pending.pop() {
            for import in &file.imports {
                if imported.insert(&*import.path) {
                    pending.extend(by_name.get(&*import.path));
                }
            }
        }
        imported
    }

    /// The messages of a file, including nested ones.
    pub fn messages_of(&self, file: FileId) -> impl Iterator<Item = MessageId> + use<> {
        let indices = range_of_file(&self.messages, file, |message| message.file);
        indices.map(|index| MessageId(to_u32(index)))
    }

    /// The top-level messages of a file in declaration order.
    pub fn top_level_messages(&self, file: FileId) -> impl Iterator<Item = MessageId> + '_ {
        self.messages_of(file)
            .filter(|id| self[*id].parent.is_none())
    }

    /// The enums of a file, including nested ones.
    pub fn enums_of(&self, file: FileId) -> &[Enum] {
        let indices = range_of_file(&self.enums, file, |enumeration| enumeration.file);
        &self.enums[indices]
    }

    pub fn services_of(&self, file: FileId) -> &[Service] {
        let indices = range_of_file(&self.services, file, |service| service.file);
        &self.services[indices]
    }

    pub(super) fn enum_ids_of(&self, file: FileId) -> impl Iterator<Item = EnumId> + use<> {
        let indices = range_of_file(&self.enums, file, |enumeration| enumeration.file);
        indices.map(|index| EnumId(to_u32(index)))
    }

    pub(super) fn service_ids_of(&self, file: FileId) -> impl Iterator<Item = ServiceId> + use<> {
        let indices = range_of_file(&self.services, file, |service| service.file);
        indices.map(|index| ServiceId(to_u32(index)))
    }

    /// Whether only the name of a message is known, because its file is missing or has errors.
    pub fn is_incomplete(&self, id: MessageId) -> bool {
        let file = self[id].file;
        self[file].is_broken
    }

    /// Whether a message is a placeholder for a type not declared in any available file.
    pub fn is_unknown(&self, id: MessageId) -> bool {
        let file = self[id].file;
        self[file].name.is_empty()
    }

    /// Like [`Self::is_unknown`], for the type of a field.
    pub fn is_unknown_type(&self, target: Target) -> bool {
        target.message().is_some_and(|id| self.is_unknown(id))
    }

    /// The names of types not declared in any available file.
    pub fn unknown_types(&self) -> impl Iterator<Item = &str> {
        // Placeholders are at the end of the message list.
        self.message_ids()
            .rev()
            .take_while(|id| self.is_unknown(*id))
            .map(|id| &*self[id].name)
    }

    /// The message or enum that a field uses. For a map, this is the value type.
    pub fn used_type(&self, field: &Field) -> Target {
        let Some(entry) = field.map_entry() else {
            return field.target;
        };
        match self[entry].field(MAP_VALUE_NUMBER) {
            Some(value) => value.target,
            None => Target::Scalar,
        }
    }

    /// Returns the enums used by at least one field.
    pub fn enums_of_fields(&self) -> HashSet<EnumId> {
        let messages = self.message_ids().map(|id| &self[self.with_extensions(id)]);
        let fields = messages.flat_map(|message| &message.fields);
        fields
            .filter_map(|field| field.target.enumeration())
            .collect()
    }

    pub fn enums_by_value(&self) -> EnumsByValue {
        let ids = self.types().filter_map(Target::enumeration);
        ids.flat_map(|id| self[id].scoped_value_names().map(move |name| (name, id)))
            .collect()
    }

    /// Returns the types that are reachable from a request of the `methods`, or of any in the `surroundings`, which include
    /// this pool. The search only enters the `fields_of` each message.
    pub fn types_in_requests<'m>(
        &self,
        methods: impl Iterator<Item = &'m Method>,
        surroundings: Option<&Self>,
        fields_of: &impl Fn(&Self, MessageId) -> Vec<&Field>,
    ) -> HashSet<Target> {
        let mut starts: Vec<_> = methods.map(|method| method.request).collect();
        if let Some(surroundings) = surroundings {
            let types = surroundings
                .types_in_requests(surroundings.methods(), None, fields_of)
                .into_iter();
            let names: HashSet<_> = types
                .filter_map(|used| surroundings.target_name(used))
                .collect();
            starts.extend(
                self.message_ids()
                    .filter(|&id| names.contains(&*self[id].name)),
            );
        }
        let fields_of = |id| fields_of(self, id);
        HashSet::from_iter(self.search_types(starts, usize::MAX, fields_of))
    }

    /// Returns the types that are named like the `types` of the `other` pool, and all that are reachable from them.
    pub fn reachable_from_namesakes(&self, other: &Self, types: &HashSet<Target>) -> Vec<Target> {
        let names: HashSet<_> = types.iter().map(|&used| other.target_name(used)).collect();
        let mut namesakes: Vec<_> = self.types().collect();
        namesakes.retain(|&target| names.contains(&self.target_name(target)));
        let messages = namesakes.iter().filter_map(|target| target.message());
        let reachable = self.reachable_types(messages);
        namesakes.extend(reachable);
        namesakes
    }

    /// Returns `starts` and all messages and enums reachable from them, in breadth-first order. Map
    /// entries are skipped in favor of their value type.
    pub fn reachable_types(&self, starts: impl IntoIterator<Item = MessageId>) -> Vec<Target> {
        self.nearest_types(starts, usize::MAX)
    }

    /// Like [`Self::reachable_types`], but also follows extension fields.
    pub fn reachable_with_extensions(
        &self,
        starts: impl IntoIterator<Item = MessageId>,
    ) -> Vec<Target> {
        let fields_of = |id| &self[self.with_extensions(id)].fields;
        self.search_types(starts, usize::MAX, fields_of)
    }

    /// Like [`Self::reachable_types`], but stops searching once it has `limit` types. The result can be
    /// longer, because the fields of a message are always visited together.
    pub fn nearest_types(
        &self,
        starts: impl IntoIterator<Item = MessageId>,
        limit: usize,
    ) -> Vec<Target> {
        self.search_types(starts, limit, |id| &self[id].fields)
    }

    fn search_types<'p, F: IntoIterator<Item = &'p Field>>(
        &self,
        starts: impl IntoIterator<Item = MessageId>,
        limit: usize,
        fields_of: impl Fn(MessageId) -> F,
    ) -> Vec<Target> {
        let mut seen = HashSet::default();
        let mut reached = Vec::new();
        for start in starts.into_iter().map(Target::Message) {
            if seen.insert(start) {
                reached.push(start);
            }
        }

        // `reached` doubles as the queue for the breadth-first search.
        let mut next = 0;
        while let Some(&current) = reached.get(next)
            && reached.len() < limit
        {
            next += 1;
            let Target::Message(message) = current else {
                continue;
            };
            for field in fields_of(message) {
                let used = self.used_type(field);
                if used != Target::Scalar && seen.insert(used) {
                    reached.push(used);
                }
            }
        }
        reached
    }
}

/// Extension support.
impl Pool {
    /// Returns the id of the copy of a message that includes its extension fields. If the message
    /// is not extended, `id` itself is returned.
    pub fn with_extensions(&self, id: MessageId) -> MessageId {
        let found = self
            .extended
            .binary_search_by_key(&id, |extended| extended.original_id);
        match found {
            Ok(index) => MessageId(to_u32(self.messages.len() + index)),
            Err(_) => id,
        }
    }

    /// Returns the id of the message as declared. The inverse of [`Self::with_extensions`].
    pub fn without_extensions(&self, id: MessageId) -> MessageId {
        match self.extended_message(id) {
            Some(extended) => extended.original_id,
            None => id,
        }
    }

    /// Returns each extended message and the files that declare its extensions.
    pub fn extended_messages(
        &self,
    ) -> impl Iterator<Item = (MessageId, impl Iterator<Item = FileId>)> {
        self.extended.iter().map(|extended| {
            let files = extended.locations.values().map(|location| location.file);
            (extended.original_id, files)
        })
    }

    /// Returns the ids of the messages in [`Self::isolated`]. Each has one extension as its only field.
    pub fn isolated_extensions(&self) -> impl Iterator<Item = MessageId> {
        let start = self.messages.len() + self.extended.len();
        (to_u32(start)..to_u32(start + self.isolated.len())).map(MessageId)
    }

    /// Whether `id` is one of the [`Self::isolated_extensions`].
    pub fn is_isolated(&self, id: MessageId) -> bool {
        id.index() >= self.messages.len() + self.extended.len()
    }

    /// Returns the location of the field at `index`, if it is an extension.
    pub(super) fn extension_location(
        &self,
        message: MessageId,
        index: u32,
    ) -> Option<&ExtensionLocation> {
        self.extended_message(message)?.locations.get(&index)
    }

    /// Looks up the copy of a message that includes its extensions. Returns `None` if `id` refers
    /// to an ordinary message.
    fn extended_message(&self, id: MessageId) -> Option<&ExtendedMessage> {
        let index = id.index().checked_sub(self.messages.len())?;
        self.extended
            .get(index)
            .or_else(|| self.isolated.get(index - self.extended.len()))
    }
}

/// Returns the index range of the declarations in `file`. The list must be sorted by file.
fn range_of_file<T>(declarations: &[T], file: FileId, file_of: fn(&T) -> FileId) -> Range<usize> {
    let start = declarations.partition_point(|declaration| file_of(declaration) < file);
    let end = declarations.partition_point(|declaration| file_of(declaration) <= file);
    start..end
}

impl Index<FileId> for Pool {
    type Output = File;

    fn index(&self, id: FileId) -> &File {
        &self.files[id.index()]
    }
}

impl Index<MessageId> for Pool {
    type Output = Message;

    fn index(&self, id: MessageId) -> &Message {
        match self.extended_message(id) {
            None => &self.messages[id.index()],
            Some(extended) => &extended.message,
        }
    }
}

impl Index<EnumId> for Pool {
    type Output = Enum;

    fn index(&self, id: EnumId) -> &Enum {
        &self.enums[id.index()]
    }
}

impl Index<ServiceId> for Pool {
    type Output = Service;

    fn index(&self, id: ServiceId) -> &Service {
        &self.services[id.index()]
    }
}

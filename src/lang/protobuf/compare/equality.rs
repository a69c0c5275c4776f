//! Structural equality for separately linked schemas.
//!
//! `==` is unsuitable because the same declaration can have different ids in different pools, so
//! this module compares type references by name.

use std::hash::{BuildHasher, RandomState};
use std::sync::LazyLock;

use foldhash::{HashMap, HashSet};

use crate::compiler::descriptor::Visibility;
use crate::compiler::schema::{
    ElementId, Enum, EnumValue, Field, File, FileId, Import, Message, MessageId, Method, Pool,
    Schema, Target, WrittenOptions,
};
use crate::lang::protobuf::FileSet;
use crate::lang::protobuf::annotations::options;
use crate::model::{OldNew, file_name};
use crate::vfs::memoized;

impl Schema {
    /// Whether both schemas have the same root and the same declarations, including imports.
    ///
    /// All options are compared, including file options. Type visibility is ignored, as are file
    /// names, which depend on where the compiler was run. Returns `false` if either schema uses a
    /// type or option from a missing import.
    pub fn is_same(&self, other: &Self) -> bool {
        let pools = PoolComparison {
            left_pool: self.pool(),
            right_pool: other.pool(),
        };
        self.root_name() == other.root_name()
            && !self.has_unknown_types()
            && !other.has_unknown_types()
            && pools.is_same_with_imports(self.root_file(), other.root_file())
    }

    fn root_file(&self) -> FileId {
        self.pool()[self.root()].file
    }

    fn has_unknown_types(&self) -> bool {
        self.pool().unknown_types().next().is_some()
    }
}

/// The number of used types that a digest covers.
const MAX_DIGESTED_TYPES: usize = 32;

/// Has a random key, so that no input can be made to collide.
static HASHER: LazyLock<RandomState> = LazyLock::new(RandomState::new);

/// Hashes a type, service or isolated extension and the nearest types that it uses, or the base name
/// and options of a file. Only meaningful within the current process.
pub fn digest(files: &FileSet, id: ElementId) -> u64 {
    memoized(&files.digests, id, || hash_with_used_types(files, id))
}

fn hash_with_used_types(files: &FileSet, id: ElementId) -> u64 {
    let pool = files.pool();
    let starts = match id {
        ElementId::Message(message) | ElementId::Field(message, ..) => vec![message],
        ElementId::Service(service) => pool[service]
            .methods
            .iter()
            .flat_map(|method| [method.request, method.response])
            .collect(),
        _ => Vec::new(),
    };
    let used = pool
        .nearest_types(starts, MAX_DIGESTED_TYPES)
        .into_iter()
        .take(MAX_DIGESTED_TYPES)
        .filter_map(ElementId::from_target)
        .filter(|used| *used != id);
    let hash = |id| memoized(&files.declaration_hashes, id, || hash_declaration(pool, id));
    HASHER.hash_one(used.chain([id]).map(hash).collect::<Vec<_>>())
}

/// Hashes a declaration independently of its pool. A derived `Hash` cannot forget a new attribute.
fn hash_declaration(pool: &Pool, id: ElementId) -> u64 {
    match id {
        ElementId::Message(id) | ElementId::Field(id, ..) => {
            let message = &pool[pool.with_extensions(id)];
            let fields = message.fields.iter().map(Field::options);
            let options: Vec<_> = fields
                .chain(message.oneofs.iter().map(|oneof| &oneof.options))
                .chain([&message.options])
                .collect();
            HASHER.hash_one((MessageWithoutIds::new(pool, id), options))
        }
        ElementId::Enum(id) => HASHER.hash_one(Enum {
            file: FileId::default(),
            parent: None,
            ..pool[id].clone()
        }),
        ElementId::Service(id) => {
            let methods = pool[id].methods.iter().map(|method| {
                let types = [method.request, method.response].map(|message| &pool[message].name);
                (
                    types,
                    Method {
                        request: MessageId(0),
                        response: MessageId(0),
                        ..method.clone()
                    },
                )
            });
            HASHER.hash_one((methods.collect::<Vec<_>>(), &pool[id].options))
        }
        _ => {
            let file = &pool[pool.file(id)];
            HASHER.hash_one((file_name(&file.name), &file.options))
        }
    }
}

/// Compares declarations across two pools. Each method takes an item from the left pool and its
/// counterpart from the right.
struct PoolComparison<'p> {
    left_pool: &'p Pool,
    right_pool: &'p Pool,
}

impl PoolComparison<'_> {
    /// Whether two files and their transitive imports are equal. Imports are paired by position.
    fn is_same_with_imports(&self, left_root: FileId, right_root: FileId) -> bool {
        let left_files = file_ids_by_name(self.left_pool);
        let right_files = file_ids_by_name(self.right_pool);

        let mut seen = HashSet::default();
        let mut pending = vec![(left_root, right_root)];
        while let Some((left_id, right_id)) = pending.pop() {
            let left = &self.left_pool[left_id];
            let right = &self.right_pool[right_id];
            if left.may_differ_by_compiler(right) {
                continue;
            }
            if !seen.insert((left_id, right_id)) {
                continue;
            }
            if !has_same_header(left, right) || !self.has_same_declarations(left_id, right_id) {
                return false;
            }

            for (left_import, right_import) in left.imports.iter().zip(&right.imports) {
                if let Some(&left_imported) = left_files.get(&*left_import.path)
                    && let Some(&right_imported) = right_files.get(&*right_import.path)
                {
                    pending.push((left_imported, right_imported));
                }
            }
        }
        true
    }

    /// Whether two files declare the same messages, enums and services, in the same order.
    fn has_same_declarations(&self, left_file: FileId, right_file: FileId) -> bool {
        self.has_same_messages(left_file, right_file)
            && self.has_same_enums(left_file, right_file)
            && self.has_same_services(left_file, right_file)
            && self.has_same_options(left_file, right_file)
    }

    /// Whether two files and their declarations set the same options. The declarations must already
    /// be known to match.
    fn has_same_options(&self, left_file: FileId, right_file: FileId) -> bool {
        let pools = OldNew {
            old: self.left_pool,
            new: self.right_pool,
        };
        let are_identical =
            |&old: &ElementId, &new: &ElementId| options::are_identical(pools, OldNew { old, new });

        let left_declarations = self.left_pool.declarations_of(left_file);
        let right_declarations = self.right_pool.declarations_of(right_file);
        are_identical(&ElementId::File(left_file), &ElementId::File(right_file))
            && is_same_list(&left_declarations, &right_declarations, are_identical)
    }

    fn has_same_messages(&self, left_file: FileId, right_file: FileId) -> bool {
        let left_messages = self.left_pool.messages_of(left_file);
        let right_messages = self.right_pool.messages_of(right_file);
        Iterator::eq(
            left_messages.map(|id| MessageWithoutIds::new(self.left_pool, id)),
            right_messages.map(|id| MessageWithoutIds::new(self.right_pool, id)),
        )
    }

    fn has_same_enums(&self, left_file: FileId, right_file: FileId) -> bool {
        let left_enums = self.left_pool.enums_of(left_file);
        let right_enums = self.right_pool.enums_of(right_file);
        is_same_list(left_enums, right_enums, is_same_enum)
    }

    fn has_same_services(&self, left_file: FileId, right_file: FileId) -> bool {
        let left_services = self.left_pool.services_of(left_file);
        let right_services = self.right_pool.services_of(right_file);
        is_same_list(left_services, right_services, |left, right| {
            left.name == right.name
                && self.has_same_methods(&left.methods, &right.methods)
                && left.is_deprecated == right.is_deprecated
        })
    }

    fn has_same_methods(&self, left_methods: &[Method], right_methods: &[Method]) -> bool {
        is_same_list(left_methods, right_methods, |left, right| {
            left.name == right.name
                && self.left_pool[left.request].name == self.right_pool[right.request].name
                && self.left_pool[left.response].name == self.right_pool[right.response].name
                && left.client_streaming == right.client_streaming
                && left.server_streaming == right.server_streaming
                && left.is_deprecated == right.is_deprecated
        })
    }
}

/// A copy of a message and its extension fields that can be compared across pools with `==`.
#[derive(PartialEq, Hash)]
struct MessageWithoutIds<'p> {
    /// The full name of the message or enum that each field uses.
    target_names: Vec<Option<&'p str>>,
    /// The message, with all ids, its visibility and all options reset.
    message: Message,
}

impl<'p> MessageWithoutIds<'p> {
    fn new(pool: &'p Pool, id: MessageId) -> Self {
        let mut message = pool[pool.with_extensions(id)].clone();
        message.file = FileId::default();
        message.parent = None;
        message.visibility = Visibility::default();
        message.options = WrittenOptions::NONE;
        for oneof in &mut message.oneofs {
            oneof.options = WrittenOptions::NONE;
        }

        let mut target_names = Vec::with_capacity(message.fields.len());
        for field in &mut message.fields {
            target_names.push(pool.target_name(field.target));
            field.target = Target::Scalar;
            field.rare.get_or_insert_default().options = WrittenOptions::NONE;
        }
        Self {
            target_names,
            message,
        }
    }
}

fn file_ids_by_name(pool: &Pool) -> HashMap<&str, FileId> {
    pool.file_ids().map(|id| (&*pool[id].name, id)).collect()
}

/// Whether two files have the same file-level attributes.
fn has_same_header(left: &File, right: &File) -> bool {
    left.dialect == right.dialect
        && left.package == right.package
        && left.is_deprecated == right.is_deprecated
        && left.unsupported_feature == right.unsupported_feature
        && left.has_extensions == right.has_extensions
        && is_same_list(&left.imports, &right.imports, is_same_import)
}

fn is_same_import(left: &Import, right: &Import) -> bool {
    left.written == right.written && left.kind == right.kind
}

fn is_same_enum(left: &Enum, right: &Enum) -> bool {
    left.name == right.name
        && is_same_list(&left.values, &right.values, is_same_enum_value)
        && left.closed == right.closed
        && left.reserved == right.reserved
        && left.unsupported_feature == right.unsupported_feature
        && left.is_deprecated == right.is_deprecated
}

fn is_same_enum_value(left: &EnumValue, right: &EnumValue) -> bool {
    left.name == right.name
        && left.number == right.number
        && left.unsupported_feature == right.unsupported_feature
        && left.is_deprecated == right.is_deprecated
}

/// Whether two lists have the same length, and `is_same` holds for the items at each position.
fn is_same_list<T>(left: &[T], right: &[T], is_same: impl Fn(&T, &T) -> bool) -> bool {
    let mut pairs = left.iter().zip(right);
    left.len() == right.len() && pairs.all(|(left, right)| is_same(left, right))
}

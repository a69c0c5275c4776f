//! Structural equality for separately linked schemas.
//!
//! `==` is unsuitable because the same declaration can have different ids in different pools, so
//! this module compares type references by name.

use std::hash::BuildHasher;
use std::iter::{once, zip};

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::compiler::descriptor::{Kind, Visibility};
use crate::compiler::schema::{
    Aspect, ElementId, Enum, EnumValue, Field, File, FileId, Import, Message, MessageId, Method,
    Pool, Schema, Target, WrittenOptions,
};
use crate::lang::protobuf::FileSet;
use crate::lang::protobuf::annotations::options;
use crate::lang::protobuf::load::files::HASHER;
use crate::model::{OldNew, file_name};
use crate::vfs::memoized;
use crate::wording::simple_name;

type ExtensionsByFile = HashMap<FileId, Vec<ElementId>>;

impl Schema {
    /// Whether this stored schema and `other` have the same root and the same declarations, including imports.
    ///
    /// All options are compared, including file options. Type visibility and the order of extensions are
    /// ignored, as are file names, which depend on where the compiler was run. Returns `false` if one of the
    /// [files](Self::files) uses a type or option from a missing import. The other files of a pool make no
    /// difference.
    pub fn is_same(&self, other: &Self) -> bool {
        // The result is only exact because of this guard: pairing gives unknown types the benefit of the doubt.
        if self.has_unknown_types() || other.has_unknown_types() {
            return false;
        }

        // Pairing skips a missing import, but that can extend a message that both schemas have.
        if self.count_non_option_extensions() != other.count_non_option_extensions() {
            return false;
        }

        let schemas = OldNew::from([self, other]);
        pair_declarations(schemas).is_some_and(|pairs| options::are_identical(schemas, &pairs))
    }

    /// Whether [`Self::is_same`] could hold if all imports were found. Options are ignored, and a type
    /// from a missing import matches any type with the same simple name.
    pub fn may_be_same(&self, other: &Self) -> bool {
        pair_declarations([self, other].into()).is_some()
    }

    fn count_non_option_extensions(&self) -> usize {
        let extended_files = self
            .extensions()
            .map(|id| &self.pool()[self.pool()[id].file]);
        extended_files.filter(|file| !file.is_well_known()).count()
    }

    fn has_unknown_types(&self) -> bool {
        self.files().any(|id| self.pool()[id].has_unknown_types)
    }
}

/// Returns the name of an old type that the new version edits or deletes, and that the message with the name in
/// `roots` does not reach. Options do not count.
pub fn changed_beyond_root<'f>(files: OldNew<&'f FileSet>, roots: OldNew<&str>) -> Option<&'f str> {
    let pools = files.map(|files| &**files.pool());
    let reached = pools.zip(roots).map(|(pool, root)| {
        let starts = pool.message_ids().filter(|&id| *pool[id].name == *root);
        HashSet::from_iter(pool.reachable_types(starts))
    });
    let new_types = pools
        .new
        .types()
        .map(|new| (pools.new.target_name(new), new));
    let new_types: HashMap<_, _> = new_types.collect();

    let changed = pools.old.types().find(|&old| {
        let Some(file) = ElementId::from_target(old).map(|id| pools.old.file(id)) else {
            return false;
        };
        let is_foreign = pools.old[file].is_well_known()
            || pools.old[file].is_test_or_third_party()
            || files.old.is_excluded(file);
        match new_types.get(&pools.old.target_name(old)) {
            _ if is_foreign => false,
            Some(&new) => !reached.new.contains(&new) && !is_same_type(pools, OldNew { old, new }),
            None => !reached.old.contains(&old) && files.old.is_own(file),
        }
    });
    pools.old.target_name(changed?)
}

/// Whether two types have the same members, wherever they are in their files.
fn is_same_type(pools: OldNew<&Pool>, types: OldNew<Target>) -> bool {
    match (types.old, types.new) {
        (Target::Enum(old), Target::Enum(new)) => is_same_enum(&pools.old[old], &pools.new[new]),
        (Target::Message(old), Target::Message(new)) => is_same_list(
            &pools.old[old].fields,
            &pools.new[new].fields,
            |old, new| {
                let entries =
                    OldNew { old, new }.map(|field| field.map_entry().map(Target::Message));
                may_be_same_field(pools, OldNew { old, new })
                    && entries
                        .both()
                        .is_none_or(|entries| is_same_type(pools, entries))
            },
        ),
        _ => false,
    }
}

/// The number of used types that a digest covers.
const MAX_DIGESTED_TYPES: usize = 32;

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
            let id = pool.with_extensions(id);
            let message = &pool[id];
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

/// Pairs the files and declarations of two schemas by position, starting from the root's file and following
/// the imports that both resolve. Returns `None` if a pair is known to differ in anything but its options.
fn pair_declarations(schemas: OldNew<&Schema>) -> Option<Vec<OldNew<ElementId>>> {
    if schemas.old.root_name() != schemas.new.root_name() {
        return None;
    }
    let pools = schemas.map(|schema| &**schema.pool());
    let files = pools.map(file_ids_by_name);
    let extensions = schemas.map(extensions_by_file);

    let mut pairs = Vec::new();
    let mut seen = HashSet::default();
    let mut pending = vec![schemas.map(|schema| schema.pool()[schema.root()].file)];
    while let Some(ids) = pending.pop() {
        let OldNew { old, new } = pools.get(ids);
        if old.may_differ_by_compiler(new) || !seen.insert(ids) {
            continue;
        }

        let old_declarations = declarations_of(pools.old, ids.old, &extensions.old);
        let new_declarations = declarations_of(pools.new, ids.new, &extensions.new);
        let may_match = |&old: &_, &new: &_| may_be_same_declaration(pools, OldNew { old, new });
        if !is_same_list(&old_declarations, &new_declarations, may_match) {
            return None;
        }
        pairs.extend(zip(old_declarations, new_declarations).map(|(old, new)| OldNew { old, new }));

        for (old, new) in zip(&old.imports, &new.imports) {
            let imported = OldNew {
                old: files.old.get(&*old.path).copied(),
                new: files.new.get(&*new.path).copied(),
            };
            pending.extend(imported.both());
        }
    }
    Some(pairs)
}

fn file_ids_by_name(pool: &Pool) -> HashMap<&str, FileId> {
    pool.file_ids().map(|id| (&*pool[id].name, id)).collect()
}

/// Returns the extension fields that each file of `schema` declares, sorted by name.
fn extensions_by_file(schema: &Schema) -> ExtensionsByFile {
    let pool = schema.pool();
    let extensions = schema.extensions();
    let mut by_file = ExtensionsByFile::default();
    for id in extensions.sorted_by_key(|&id| &pool[id].fields[0].name) {
        let field = ElementId::Field(id, 0, Aspect::Whole);
        by_file.entry(pool.file(field)).or_default().push(field);
    }
    by_file
}

/// Returns a file, followed by its declarations.
///
/// An extension field belongs to the file that declares it. The pool also lists it in the extended message,
/// but that can be in `descriptor.proto`, which is not compared, and can hold a stale copy from another file.
fn declarations_of(pool: &Pool, file: FileId, extensions: &ExtensionsByFile) -> Vec<ElementId> {
    let mut declarations = pool.declarations_of(file);
    declarations.retain(|&id| !pool.field(id).is_some_and(Field::is_extension));
    declarations.extend(extensions.get(&file).into_iter().flatten());
    once(ElementId::File(file)).chain(declarations).collect()
}

/// Whether two declarations can be equal, apart from their options. Fields and methods are compared on their
/// own, and not with their parents.
fn may_be_same_declaration(pools: OldNew<&Pool>, ids: OldNew<ElementId>) -> bool {
    if let Some(fields) = pools.fields(ids) {
        // Position alone does not tell which message an extension belongs to.
        let owners = pools.zip(ids).map(|(pool, id)| pool.owner(id));
        return may_be_same_field(pools, fields) && may_be_same_type(pools, owners);
    }
    if let Some(methods) = pools.methods(ids) {
        return may_be_same_method(pools, methods);
    }

    let without_fields = |pool, id| Message {
        fields: Vec::new(),
        ..MessageWithoutIds::new(pool, id).message
    };
    match (ids.old, ids.new) {
        (ElementId::File(old), ElementId::File(new)) => {
            has_same_header(&pools.old[old], &pools.new[new])
        }
        (ElementId::Message(old), ElementId::Message(new)) => {
            without_fields(pools.old, old) == without_fields(pools.new, new)
        }
        (ElementId::Enum(old), ElementId::Enum(new)) => {
            is_same_enum(&pools.old[old], &pools.new[new])
        }
        (ElementId::Service(old), ElementId::Service(new)) => {
            let (old, new) = (&pools.old[old], &pools.new[new]);
            old.name == new.name && old.is_deprecated == new.is_deprecated
        }
        // These were compared with their message or enum.
        (ElementId::Oneof(..), ElementId::Oneof(..))
        | (ElementId::EnumValue(..), ElementId::EnumValue(..)) => true,
        _ => false,
    }
}

fn may_be_same_field(pools: OldNew<&Pool>, fields: OldNew<&Field>) -> bool {
    let targets = fields.map(|field| field.target);
    let fields = fields.map(|field| {
        let mut field = field.clone();
        field.target = Target::Scalar;
        let rare = field.rare_mut();
        rare.options = WrittenOptions::NONE;
        // An unknown type is linked as a message. If it is really an enum, these properties differ from the
        // other side's although the sources are the same.
        if pools.has_unknown(targets) {
            rare.default = None;
            rare.unresolved_default = None;
            field.kind = Kind::Message;
            field.has_presence = false;
            field.is_packed = false;
        }
        field
    });
    fields.old == fields.new && may_be_same_type(pools, targets)
}

fn may_be_same_method(pools: OldNew<&Pool>, methods: OldNew<&Method>) -> bool {
    let OldNew { old, new } = methods;
    old.name == new.name
        && may_be_same_type(pools, methods.map(|method| Target::Message(method.request)))
        && may_be_same_type(
            pools,
            methods.map(|method| Target::Message(method.response)),
        )
        && old.client_streaming == new.client_streaming
        && old.server_streaming == new.server_streaming
        && old.is_deprecated == new.is_deprecated
}

/// Compares types by name. An unknown type is only named as written: `Clay` can stand for `clays.Clay`.
fn may_be_same_type(pools: OldNew<&Pool>, targets: OldNew<Target>) -> bool {
    let mut names = pools
        .zip(targets)
        .map(|(pool, target)| pool.target_name(target));
    if pools.has_unknown(targets) {
        names = names.map(|name| name.map(simple_name));
    }
    names.old == names.new
}

/// A copy of a message that can be compared across pools with `==`.
#[derive(PartialEq, Hash)]
struct MessageWithoutIds<'p> {
    /// The full name of the message or enum that each field uses.
    target_names: Vec<Option<&'p str>>,
    /// The message, with all ids, its visibility and all options reset.
    message: Message,
}

impl<'p> MessageWithoutIds<'p> {
    fn new(pool: &'p Pool, id: MessageId) -> Self {
        let mut message = pool[id].clone();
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
            field.rare_mut().options = WrittenOptions::NONE;
        }
        Self {
            target_names,
            message,
        }
    }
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

//! Summarizes a schema file without loading its dependencies.
//!
//! A repository can contain thousands of schemas, few of which change. Outlines are enough to find
//! the changed types, regardless of where they are defined or how they are formatted.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, DefaultHasher, Hash, Hasher, RandomState};
use std::mem;
use std::sync::{Arc, LazyLock};

use foldhash::quality::FixedState;
use itertools::Itertools;

use super::form::{AvroForm, AvroImport, AvroText};
use super::header::{AvroHeader, AvroProtocol};
use super::link::UnlinkedSchema;
use super::names::AvroNames;
use super::parser;
use crate::lang::avro::compiler::schema::{
    AvroField, AvroKind, AvroSchema, AvroType, TypeId, namespace_of,
};
use crate::lang::json::{JsonMember, JsonValue};
use crate::model::{FullName, ScannedFile, ScannedType, TypeUse, with_lf};
use crate::wording::simple_name;

/// The hash key for all digests. It is random to prevent crafted collisions.
static DIGEST_KEY: LazyLock<RandomState> = LazyLock::new(RandomState::new);

/// A summary of the types that a file defines and uses.
#[derive(Debug)]
pub struct AvroOutline {
    pub form: AvroForm,
    pub imports: Vec<AvroImport>,
    /// `None` unless the file is a valid collection.
    pub header: Option<Box<AvroHeader>>,
    pub names: AvroNames,
    /// Whether the top level is a named type or a union of named types.
    pub is_named: bool,
    /// Whether the top level is a union, even one with a single member.
    pub is_union: bool,
    /// See [`AvroSchema::has_aliases`].
    pub has_aliases: bool,
    /// The shape of the top level. For a collection, the digest also covers the imports.
    pub whole: AvroShape,
    /// All named types defined in the file, including nested types, keyed by full name.
    pub types: BTreeMap<String, AvroShape>,
}

/// A summary of a type, in which other named types appear only by name.
#[derive(Debug)]
pub struct AvroShape {
    /// A hash of the type's definition. Only meaningful within the current process.
    pub digest: u64,
    /// The full names of the types that this type contains or refers to.
    pub uses: Vec<String>,
    /// The `uses` that a field's default depends on: `Size` for `Size size = {"weight": 0}`, but nothing for
    /// a default of `null` or `[]`.
    pub used_by_defaults: Box<[String]>,
    /// The type's aliases, as full names.
    pub aliases: Box<[Box<str>]>,
    /// The fields of a record, sorted. Empty for other types.
    pub fields: Box<[FieldKey]>,
    /// A hash of the symbols, or of the names and types of the fields. A rename does not change it.
    pub members_digest: u64,
}

/// A short hash of a field name. It is only used to detect renames, which tolerates collisions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FieldKey(u32);

impl FieldKey {
    pub fn new(name: &str) -> Self {
        Self((FixedState::default().hash_one(name) >> 32) as u32)
    }
}

impl AvroShape {
    fn of_definition(schema: &AvroSchema, id: TypeId) -> Self {
        let mut builder = ShapeBuilder::new(schema);
        builder.add_definition(id);

        let mut shape = builder.finish();
        let fields = schema.types[id].kind.fields().iter();
        shape.fields = fields.map(|field| FieldKey::new(&field.name)).collect();
        shape.fields.sort_unstable();
        shape.members_digest = members_digest(schema, &schema.types[id].kind);
        shape.used_by_defaults = used_by_defaults(schema, &schema.types[id].kind);
        if let Some(declared) = &schema.types[id].name {
            shape.aliases.clone_from(&declared.aliases);
        }
        shape
    }

    /// Returns the shape of the root type. The digest covers `imports`.
    fn of_top_level(schema: &AvroSchema, imports: &[AvroImport]) -> Self {
        let mut builder = ShapeBuilder::new(schema);
        builder.add_use(schema.root);
        for import in imports {
            builder.add(&import.path);
        }
        builder.finish()
    }
}

impl AvroOutline {
    /// Outlines a file. An invalid file gets no names and a digest of its raw bytes.
    pub fn new(form: AvroForm, bytes: &[u8]) -> Self {
        let Ok(unlinked) = parser::parse_unlinked(&[AvroText { form, bytes }]) else {
            return Self::without_names(form, DIGEST_KEY.hash_one(with_lf(bytes)));
        };
        let names = AvroNames::of(&unlinked);
        let schema = &unlinked.schema;

        let mut types = BTreeMap::new();
        for (name, &id) in &unlinked.definitions {
            types.insert(name.to_string(), AvroShape::of_definition(schema, id));
        }

        Self {
            form,
            is_named: has_only_named_types_at_top(&unlinked, &names),
            is_union: schema.is_union(),
            has_aliases: schema.has_aliases(),
            whole: AvroShape::of_top_level(schema, &unlinked.imports),
            types,
            names,
            imports: unlinked.imports,
            header: unlinked.header.map(Box::new),
        }
    }

    /// Creates the outline for an unreadable file. The file may have changed, so its digest is
    /// unique.
    pub fn unreadable(form: AvroForm) -> Self {
        Self::without_names(form, RandomState::new().hash_one(()))
    }

    /// Returns the namespace of the protocol or first type, or an empty string if there is neither.
    pub fn namespace(&self) -> &str {
        let protocol = self.protocol().map(|protocol| &protocol.name);
        let name = protocol
            .or(self.names.defined.first())
            .or(self.types.keys().next());
        name.map_or("", |name| namespace_of(name))
    }

    pub fn has_schema_statement(&self) -> bool {
        matches!(self.header.as_deref(), Some(AvroHeader::Schema { .. }))
    }

    /// Returns `None` unless the file is a valid protocol.
    pub fn protocol(&self) -> Option<&AvroProtocol> {
        self.header.as_ref()?.protocol()
    }

    /// Whether the file's main schema is exactly the type `name`.
    pub fn stands_for(&self, name: &str) -> bool {
        self.is_named && self.whole.uses == [name]
    }

    fn without_names(form: AvroForm, digest: u64) -> Self {
        Self {
            form,
            imports: Vec::new(),
            header: None,
            names: AvroNames::default(),
            is_named: false,
            is_union: false,
            has_aliases: false,
            whole: AvroShape {
                digest,
                uses: Vec::new(),
                used_by_defaults: Box::default(),
                aliases: Box::default(),
                fields: Box::default(),
                members_digest: 0,
            },
            types: BTreeMap::new(),
        }
    }
}

/// Like [`AvroOutline::new`], but returns the summary that all languages share.
pub fn scan_file(form: AvroForm, bytes: &[u8]) -> ScannedFile {
    let Ok(unlinked) = parser::parse_unlinked(&[AvroText { form, bytes }]) else {
        return ScannedFile::invalid();
    };
    let schema = &unlinked.schema;

    let mut ids = unlinked
        .definitions
        .values()
        .copied()
        .sorted()
        .collect_vec();
    let is_one_schema = matches!(unlinked.header, None | Some(AvroHeader::Schema { .. }));
    if is_one_schema && schema.types[schema.root].name.is_none() {
        ids.push(schema.root);
    }
    let imports = unlinked.imports.iter().map(|import| import.path.clone());
    ScannedFile {
        imports: imports.collect(),
        types: ids.into_iter().map(|id| scan_type(schema, id)).collect(),
        ..ScannedFile::default()
    }
}

fn scan_type(schema: &AvroSchema, id: TypeId) -> Arc<ScannedType> {
    let AvroType { name, kind, .. } = &schema.types[id];
    let mut definition = ShapeBuilder {
        ignores_docs: true,
        ..ShapeBuilder::new(schema)
    };
    definition.add_definition(id);

    let fields = kind.fields().iter();
    let mut members = fields
        .map(|field| (&*field.name, field.type_id))
        .collect_vec();
    if name.is_none() {
        members.push(("", id));
    }
    let mut uses = Vec::new();
    for (member, type_id) in members {
        let mut member_type = ShapeBuilder::new(schema);
        member_type.add_use(type_id);
        uses.extend(member_type.uses.iter().map(|name| TypeUse {
            member: DIGEST_KEY.hash_one(member),
            name: format!(".{name}").into(),
        }));
    }

    let aliases = name.iter().flat_map(|name| &name.aliases);
    Arc::new(ScannedType {
        name: FullName::parse(name.as_ref().map_or("", |name| &name.full)),
        digest: definition.hasher.finish(),
        uses,
        aliases: aliases.map(|alias| FullName::parse(alias)).collect(),
    })
}

/// Computes [`AvroShape::used_by_defaults`].
fn used_by_defaults(schema: &AvroSchema, kind: &AvroKind) -> Box<[String]> {
    let mut builder = ShapeBuilder::new(schema);
    for field in kind.fields() {
        // The value of a record is an object, and that of an enum or a `fixed` is a string.
        match field.default.as_ref().map(|default| &default.value) {
            Some(JsonValue::Object(_) | JsonValue::String(_)) => builder.add_use(field.type_id),
            Some(JsonValue::Array(items)) if !items.is_empty() => builder.add_use(field.type_id),
            _ => {}
        }
    }
    builder.finish().uses.into()
}

fn members_digest(schema: &AvroSchema, kind: &AvroKind) -> u64 {
    let mut hasher = DIGEST_KEY.build_hasher();
    kind.symbols().hash(&mut hasher);
    for field in kind.fields() {
        (&field.name, field.default.is_some()).hash(&mut hasher);
        hash_without_namespaces(schema, field.type_id, &mut hasher);
    }
    hasher.finish()
}

fn hash_without_namespaces(schema: &AvroSchema, id: TypeId, hasher: &mut DefaultHasher) {
    let avro_type = &schema.types[id];
    let inner = match (&avro_type.kind, avro_type.full_name()) {
        (AvroKind::Reference(name), _) => return simple_name(name).hash(hasher),
        (_, Some(name)) => return simple_name(name).hash(hasher),
        (AvroKind::Array(item) | AvroKind::Map(item), _) => std::slice::from_ref(item),
        (kind, _) => kind.members(),
    };
    avro_type.kind.keyword().hash(hasher);
    for &id in inner {
        hash_without_namespaces(schema, id, hasher);
    }
}

/// Computes [`AvroOutline::is_named`].
fn has_only_named_types_at_top(unlinked: &UnlinkedSchema, names: &AvroNames) -> bool {
    let root = &unlinked.schema.types[unlinked.schema.root];
    match &unlinked.header {
        // A `schema` statement can name a type that is only defined later, or in an import.
        Some(AvroHeader::Schema { .. }) => {
            root.name.is_some() || matches!(root.kind, AvroKind::Reference(_))
        }
        // Other collections can only declare named types.
        Some(AvroHeader::Empty | AvroHeader::Protocol(_)) => true,
        // A plain JSON schema. Treat a non-union type as a single-member union.
        None => {
            let member_count = root.kind.members().len().max(1);
            names.defined.iter().unique().count() == member_count
        }
    }
}

/// Builds an [`AvroShape`]. Recursion is bounded by the JSON nesting limit.
struct ShapeBuilder<'a> {
    schema: &'a AvroSchema,
    hasher: DefaultHasher,
    uses: Vec<&'a str>,
    ignores_docs: bool,
}

impl<'a> ShapeBuilder<'a> {
    fn new(schema: &'a AvroSchema) -> Self {
        Self {
            schema,
            hasher: DIGEST_KEY.build_hasher(),
            uses: Vec::new(),
            ignores_docs: false,
        }
    }

    fn finish(self) -> AvroShape {
        AvroShape {
            digest: self.hasher.finish(),
            uses: self.uses.into_iter().unique().map(str::to_owned).collect(),
            used_by_defaults: Box::default(),
            aliases: Box::default(),
            fields: Box::default(),
            members_digest: 0,
        }
    }

    /// Adds the name of a type or, if it has none, its definition.
    fn add_use(&mut self, id: TypeId) {
        let avro_type = &self.schema.types[id];
        let name = match &avro_type.kind {
            AvroKind::Reference(name) => Some(&**name),
            _ => avro_type.full_name(),
        };

        self.add(name);
        match name {
            Some(name) => self.uses.push(name),
            None => self.add_definition(id),
        }
    }

    fn add_definition(&mut self, id: TypeId) {
        // Destructure without `..`, so that a new attribute is a compile error until the digest
        // covers it.
        let AvroType {
            offset: _,
            properties,
            annotations,
            is_error,
            name,
            kind,
        } = &self.schema.types[id];

        self.add(name.as_ref().map(|name| (&name.full, &name.aliases)));
        self.add(is_error);
        self.add_members(properties);
        self.add_docs(annotations);

        self.add(kind.keyword());
        self.add(kind.fixed_size());
        self.add(kind.symbols());
        self.add(kind.default_symbol());
        self.add(kind.parts().count());
        for field in kind.fields() {
            self.add_field(field);
        }
        for part in kind.parts() {
            self.add_use(part);
        }
    }

    /// Hashes everything about a field except its type, which is hashed with the record's other
    /// child types.
    fn add_field(&mut self, field: &AvroField) {
        let AvroField {
            offset: _,
            type_id: _,
            name,
            aliases,
            default,
            order,
            properties,
            annotations,
        } = field;

        self.add(name);
        self.add(aliases);
        self.add(default.as_ref().map(|default| default.value.to_string()));
        self.add(mem::discriminant(order));
        self.add_members(properties);
        self.add_docs(annotations);
    }

    fn add_docs(&mut self, annotations: &[JsonMember]) {
        if !self.ignores_docs {
            self.add_members(annotations);
        }
    }

    fn add_members(&mut self, members: &[JsonMember]) {
        self.add(members.iter().join(","));
    }

    fn add(&mut self, value: impl Hash) {
        value.hash(&mut self.hasher);
    }
}

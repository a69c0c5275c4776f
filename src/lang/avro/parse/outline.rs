//! Summarizes the text of a schema, without the other texts that it needs.
//!
//! A repository can have thousands of schemas, of which few change. Their outlines are enough to
//! tell which types did, wherever these are defined and however they are formatted.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, DefaultHasher, Hash, Hasher, RandomState};
use std::mem;
use std::sync::LazyLock;

use foldhash::quality::FixedState;
use itertools::Itertools;

use super::form::{AvroForm, AvroImport, AvroText};
use super::header::{AvroHeader, AvroProtocol};
use super::link::UnlinkedSchema;
use super::names::AvroNames;
use super::parser;
use crate::lang::avro::json::JsonMember;
use crate::lang::avro::schema::{AvroField, AvroKind, AvroSchema, AvroType, TypeId, namespace_of};

/// The key of all digests. It is random, so that nobody can craft a change that keeps its digest.
static DIGEST_KEY: LazyLock<RandomState> = LazyLock::new(RandomState::new);

/// What the text of a schema defines and uses.
#[derive(Debug)]
pub struct AvroOutline {
    /// How it is written.
    pub form: AvroForm,
    /// The files that it imports.
    pub imports: Vec<AvroImport>,
    /// What it says besides its types, if it is a collection without errors.
    pub header: Option<Box<AvroHeader>>,
    /// The names that connect it with other texts.
    pub names: AvroNames,
    /// Whether its top level only defines named types: one, or a union of them.
    pub is_named: bool,
    /// Whether its top level is a union, even of only one type.
    pub is_union: bool,
    /// Its top level. In a collection, the digest also differs if the imports do.
    pub whole: AvroShape,
    /// All named types that it defines, including nested ones, by their full names.
    pub types: BTreeMap<String, AvroShape>,
}

/// A type, down to the names of the named types in it.
#[derive(Debug)]
pub struct AvroShape {
    /// Differs if anything about the type does. It only has a meaning within this process.
    pub digest: u64,
    /// The full names of the types in it, whether it defines them or refers to them.
    pub uses: Vec<String>,
    /// The other full names under which it is read.
    pub aliases: Box<[Box<str>]>,
    /// The fields of a record, sorted. Empty for other types.
    pub fields: Box<[FieldKey]>,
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
    /// Returns the shape of a named type that the text defines.
    fn of_definition(schema: &AvroSchema, id: TypeId) -> Self {
        let mut builder = ShapeBuilder::new(schema);
        builder.add_definition(id);

        let mut shape = builder.finish();
        let fields = schema.types[id].kind.fields().iter();
        shape.fields = fields.map(|field| FieldKey::new(&field.name)).collect();
        shape.fields.sort_unstable();
        if let Some(declared) = &schema.types[id].name {
            shape.aliases.clone_from(&declared.aliases);
        }
        shape
    }

    /// Returns the shape of the type at the top level. Its digest includes the `imports`.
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
    /// Outlines a text. One that is no schema has no names, and the digest of its bytes.
    pub fn new(form: AvroForm, bytes: &[u8]) -> Self {
        let Ok(unlinked) = parser::parse_unlinked(&[AvroText { form, bytes }]) else {
            return Self::without_names(form, DIGEST_KEY.hash_one(bytes));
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
            whole: AvroShape::of_top_level(schema, &unlinked.imports),
            types,
            names,
            imports: unlinked.imports,
            header: unlinked.header.map(Box::new),
        }
    }

    /// Stands for a text that cannot be read. It may have changed, so it is like no other.
    pub fn unreadable(form: AvroForm) -> Self {
        Self::without_names(form, RandomState::new().hash_one(()))
    }

    /// Returns the namespace of its protocol or of its first type. Empty if it has neither.
    pub fn namespace(&self) -> &str {
        let protocol = self.protocol().map(|protocol| &protocol.name);
        let name = protocol
            .or(self.names.defined.first())
            .or(self.types.keys().next());
        name.map_or("", |name| namespace_of(name))
    }

    /// Whether it is IDL with a `schema` statement.
    pub fn has_schema_statement(&self) -> bool {
        matches!(self.header.as_deref(), Some(AvroHeader::Schema { .. }))
    }

    /// Returns its protocol, if it is one without errors.
    pub fn protocol(&self) -> Option<&AvroProtocol> {
        self.header.as_ref()?.protocol()
    }

    /// Whether the text stands for this named type, and no other.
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
            whole: AvroShape {
                digest,
                uses: Vec::new(),
                aliases: Box::default(),
                fields: Box::default(),
            },
            types: BTreeMap::new(),
        }
    }
}

/// Returns [`AvroOutline::is_named`] for a text that defines and lacks these `names`.
fn has_only_named_types_at_top(unlinked: &UnlinkedSchema, names: &AvroNames) -> bool {
    let root = &unlinked.schema.types[unlinked.schema.root];
    match &unlinked.header {
        // A `schema` statement can name a type that is only defined later, or in an import.
        Some(AvroHeader::Schema { .. }) => {
            root.name.is_some() || matches!(root.kind, AvroKind::Reference(_))
        }
        // Other collections can declare nothing but named types.
        Some(AvroHeader::Empty | AvroHeader::Protocol(_)) => true,
        // It is the JSON of one schema. A type that is no union counts as a union with one member.
        None => {
            let member_count = root.kind.members().len().max(1);
            names.defined.iter().unique().count() == member_count
        }
    }
}

/// Collects an [`AvroShape`]. It recurses no deeper than the JSON is nested, which is limited.
struct ShapeBuilder<'a> {
    schema: &'a AvroSchema,
    hasher: DefaultHasher,
    uses: Vec<&'a str>,
}

impl<'a> ShapeBuilder<'a> {
    fn new(schema: &'a AvroSchema) -> Self {
        Self {
            schema,
            hasher: DIGEST_KEY.build_hasher(),
            uses: Vec::new(),
        }
    }

    fn finish(self) -> AvroShape {
        AvroShape {
            digest: self.hasher.finish(),
            uses: self.uses.into_iter().unique().map(str::to_owned).collect(),
            aliases: Box::default(),
            fields: Box::default(),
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
        // There is no `..`, so that a new attribute does not compile until it is part of the
        // digest.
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
        self.add_members(annotations);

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

    /// Adds all of a field but its type, which is one of the parts of its record.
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
        self.add_members(annotations);
    }

    fn add_members(&mut self, members: &[JsonMember]) {
        self.add(members.iter().join(","));
    }

    fn add(&mut self, value: impl Hash) {
        value.hash(&mut self.hasher);
    }
}

//! Implements [`Node`] for Avro declarations.
//!
//! A rule only records names and offsets. [`EngineNode`] adds the [`SchemaPair`] that they refer to, so
//! that locations, advice and fixes can be computed later, for reported violations only.

use std::any::Any;
use std::iter;
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use crate::lang::Language;
use crate::lang::avro::compiler::{AvroKind, AvroSchema, AvroType, TypeId, namespace_of};
use crate::lang::avro::explain::advice::{AvroAdvice, also_restore};
use crate::lang::avro::explain::example::ExampleSource;
use crate::lang::avro::explain::fix::{MissingDefault, reorder_union};
use crate::lang::avro::explain::users::TypeUsers;
use crate::lang::avro::load::document::AvroDocument;
use crate::lang::avro::readability::AvroEncoding;
use crate::lang::avro::rules::violation::AvroNode;
use crate::lang::node::{AnyViolation, Element, Fixable, Node, Usage};
use crate::model::{
    Change, Description, ElementKind, Evidence, Fix, FixEffect, Location, OldNew, Origin,
    Signature, SourceFile, UsedBy, UserKind, Violation,
};
use crate::wording::simple_name;

/// A valid schema that is compared on its own.
#[derive(Clone)]
pub struct TopLevelSchema {
    pub schema: Arc<AvroSchema>,
    pub encoding: AvroEncoding,
    /// Whether the data is actually in a different format, as on a legacy PROTOBUF topic. If so,
    /// only read compatibility rules apply.
    pub describes_other_format: bool,
    /// The schema's source files. `None` for data stored in a registry, which has no source lines.
    pub document: Option<Arc<AvroDocument>>,
    /// The file that defines the schema. `None` if the version consists of just this schema.
    pub file: Option<SourceFile>,
}

impl TopLevelSchema {
    /// Returns `None` if the document is invalid.
    pub(super) fn new(document: &Arc<AvroDocument>, file: Option<SourceFile>) -> Option<Self> {
        Some(Self {
            schema: Arc::clone(document.schema().ok()?),
            encoding: AvroEncoding::Binary,
            describes_other_format: false,
            document: Some(Arc::clone(document)),
            file,
        })
    }

    /// Drops definitions that are unresolved in `other`, so that those types are compared by name.
    pub(super) fn unresolved_like(mut self, other: Option<&Self>) -> Self {
        if let Some(schema) = other.and_then(|other| self.schema.unresolved_like(&other.schema)) {
            self.schema = Arc::new(schema);
        }
        self
    }

    /// Returns the path of the file that declares a type.
    fn file_of(&self, full_name: &str) -> Option<&str> {
        let declared = self.schema.find_type(full_name)?;
        let (file, _) = self.document.as_ref()?.file_at(declared.offset)?;
        Some(file.origin.path())
    }

    fn field_type(&self, full_name: &str) -> Option<String> {
        let (owner, name) = full_name.rsplit_once('.')?;
        let mut fields = self.schema.find_type(owner)?.kind.fields().iter();
        let field = fields.find(|field| *field.name == *name)?;
        Some(self.schema.describe(field.type_id))
    }

    pub(super) fn locate(&self, offset: usize) -> Option<Location> {
        self.document.as_ref()?.locate(offset)
    }
}

/// A proposed schema, and its earlier version if it has one.
pub struct SchemaPair {
    pub old: Option<TopLevelSchema>,
    pub new: TopLevelSchema,
    /// The users of each type in the proposed version. `None` if that version is a single schema.
    pub(super) users: Option<Arc<TypeUsers>>,
    /// The full names of the excluded types in the proposed version.
    pub(super) excluded: Arc<HashSet<String>>,
}

impl SchemaPair {
    /// Returns both schemas, or `None` if there is no earlier version.
    pub fn schemas(&self) -> Option<OldNew<&AvroSchema>> {
        Some(OldNew {
            old: &self.old.as_ref()?.schema,
            new: &self.new.schema,
        })
    }

    /// Attaches a violation to these schemas, without example values.
    pub fn attach(self: &Arc<Self>, violation: Violation<AvroNode>) -> AnyViolation {
        self.attach_with_details(violation, None, None)
    }

    /// Returns the data needed to build example values for `violations`. Examples are only
    /// available for Avro's binary encoding, since other encodings are read differently.
    pub(super) fn example_source(
        &self,
        violations: &[Violation<AvroNode>],
    ) -> Option<Arc<ExampleSource>> {
        let old = self.old.as_ref()?;
        if old.encoding != AvroEncoding::Binary || self.describes_other_format() {
            return None;
        }
        let schemas = OldNew {
            old: Arc::clone(&old.schema),
            new: Arc::clone(&self.new.schema),
        };
        let problems = violations
            .iter()
            .filter_map(|violation| violation.node.problem());
        Some(Arc::new(ExampleSource::new(schemas, problems.count())))
    }

    pub(super) fn attach_with_details(
        self: &Arc<Self>,
        violation: Violation<AvroNode>,
        examples: Option<Arc<ExampleSource>>,
        latest: Option<Arc<AvroSchema>>,
    ) -> AnyViolation {
        let element = violation.element.clone();
        violation
            .map_node(|node| EngineNode {
                pair: Arc::clone(self),
                examples,
                latest,
                element,
                node,
            })
            .into()
    }

    /// Returns the types that one schema uses, and that the other version may declare too.
    pub(super) fn shared_types(&self) -> HashSet<&str> {
        let documents = self.both().filter_map(|side| side.document.as_deref());
        let Some((new, old)) = documents.collect_tuple() else {
            return HashSet::default();
        };
        old.types_shared_with(new)
            .into_iter()
            .chain(new.types_shared_with(old))
            .collect()
    }

    pub(super) fn describes_other_format(&self) -> bool {
        self.both().any(|version| version.describes_other_format)
    }

    fn both(&self) -> impl Iterator<Item = &TopLevelSchema> {
        std::iter::once(&self.new).chain(&self.old)
    }

    fn find_type(&self, name: &str) -> Option<&AvroType> {
        self.both()
            .find_map(|version| version.schema.find_type(name))
    }

    /// If the old type `name` was deleted, returns the names of the types that it used. Returns `None`
    /// if the new version still has the type, or has its name as an alias.
    fn uses_if_deleted(&self, name: &str) -> Option<Vec<&str>> {
        let mut new_types = self.new.schema.types.iter();
        if self.users.as_ref().is_some_and(|users| users.defines(name))
            || new_types.any(|new| new.full_name() == Some(name) || new.has_alias(name))
        {
            return None;
        }
        let schema = &self.old.as_ref()?.schema;
        let deleted = schema.find_type(name).filter(|old| !old.is_unresolved())?;
        Some(names_in(schema, deleted.kind.parts()))
    }
}

fn names_in(schema: &AvroSchema, types: impl Iterator<Item = TypeId>) -> Vec<&str> {
    let named = types.flat_map(|id| schema.named_types_in(id));
    named.map(|id| schema.types[id].label()).collect()
}

struct EngineNode {
    pair: Arc<SchemaPair>,
    examples: Option<Arc<ExampleSource>>,
    /// The schema in the latest existing version, if the comparison is with an older version.
    latest: Option<Arc<AvroSchema>>,
    element: String,
    node: AvroNode,
}

impl EngineNode {
    fn missing_default(&self) -> Option<MissingDefault<'_>> {
        let new = &self.pair.new;
        MissingDefault::new(self.node.problem()?, &new.schema, new.document.as_deref())
    }

    fn advice(&self) -> Option<AvroAdvice<'_>> {
        Some(AvroAdvice {
            problem: self.node.problem()?,
            rename: self.node.rename.as_deref(),
            schemas: self.pair.schemas()?,
            latest: self.latest.as_deref(),
            encoding: self.pair.old.as_ref()?.encoding,
        })
    }

    fn describe_with_advice(&self, violation: &AnyViolation) -> Description {
        let description = self.node.describe(violation);
        let Some(advice) = self.advice() else {
            return description;
        };

        let add_default = || self.missing_default()?.help(advice.latest_field());
        // The rename is only a guess, so offer help for both a new field and a renamed one.
        if advice.may_be_new_field()
            && let Some(undo) = advice.help()
            && self.missing_default().is_some()
        {
            let add_default = add_default().unwrap_or_else(|| description.help.first().to_owned());
            return description
                .with_only_help(format!("if it is a new field, {add_default}"))
                .or(undo);
        }

        let new = &self.pair.new;
        let reorder = || reorder_union(advice.problem, &new.schema, new.document.as_deref());
        if let Some(help) = advice.help().or_else(add_default).or_else(reorder) {
            return description.with_only_help(help);
        }
        if advice.drops_unresolved_name() {
            // A misspelled `strng` looks just like a type from a library.
            return description.or("if the old name was a typo, accept the change");
        }
        description
    }

    /// Returns the names that the old declaration uses, if the help asks to restore or keep it.
    fn restored_uses(&self) -> Option<Vec<&str>> {
        let restores = self
            .advice()
            .is_some_and(|advice| advice.restores_old_type());
        if !restores && !self.node.is_removed_field() {
            return None;
        }

        let schema = &self.pair.old.as_ref()?.schema;
        let offset = self.node.offsets.old?;
        let mut fields = schema.types.iter().flat_map(|owner| owner.kind.fields());
        if let Some(field) = fields.find(|field| field.offset == offset) {
            return Some(names_in(schema, iter::once(field.type_id)));
        }
        let declared = schema.types.iter().find(|old| old.offset == offset)?;
        Some(names_in(schema, declared.kind.parts()))
    }

    /// Returns the old version of the type that is or contains the element. If no type has its
    /// name, returns the root.
    fn old_owner(&self) -> Option<&AvroType> {
        let schema = &self.pair.old.as_ref()?.schema;
        let names = [Some(&*self.element), Some(namespace_of(&self.element))];
        let same = schema
            .types
            .iter()
            .find(|old| names.contains(&old.full_name()));
        Some(same.unwrap_or(&schema.types[schema.root]))
    }

    /// Returns the name that the type `new` has in the `old` schema. Tries its full name, its aliases,
    /// the old root if `new` is the root, and a type with the same simple name. Falls back to the
    /// simple name.
    fn name_in<'s>(&self, old: &'s AvroSchema, new: &'s AvroType) -> &'s str {
        let aliases = new.name.iter().flat_map(|name| &name.aliases);
        let mut names = iter::once(new.label()).chain(aliases.map(|alias| &**alias));
        let old_names = || old.types.iter().filter_map(AvroType::full_name);
        let simple = simple_name(new.label());

        let is_root = self.pair.new.schema.name() == new.full_name();
        names
            .find(|name| old_names().contains(name))
            .or_else(|| if is_root { old.name() } else { None })
            .or_else(|| old_names().find(|name| simple_name(name) == simple))
            .unwrap_or(simple)
    }

    /// Returns the element's old name, if the namespace of its `owner` changed.
    fn name_in_old_namespace(&self, owner: &AvroType) -> Option<String> {
        let old = namespace_of(self.old_owner()?.full_name()?);
        let new = namespace_of(owner.full_name()?);
        if old == new {
            return None;
        }
        let rest = self.element.strip_prefix(new)?;
        Some(format!("{old}{rest}"))
    }
}

impl Fixable for EngineNode {
    fn fix(&self, effect: FixEffect) -> Option<Fix> {
        self.missing_default()?.fix(effect)
    }

    fn also_fixes(&self, other: &dyn Node) -> bool {
        let other = (other as &dyn Any).downcast_ref::<Self>();
        // The fix also resolves a registry's rejection of the same element, which has no `Problem`
        // attached.
        other.is_some_and(|other| {
            other.element == self.element
                && (other.fixable().is_some() || other.node.problem().is_none())
        })
    }

    fn may_be_from_other_branch(&self) -> bool {
        false
    }
}

impl Node for EngineNode {
    fn language(&self) -> Option<Language> {
        Some(Language::Avro)
    }

    fn describe(&self, violation: &AnyViolation) -> Description {
        let description = self.describe_with_advice(violation);
        let Some(uses) = self.restored_uses() else {
            return description;
        };
        also_restore(description, uses, |name| self.pair.uses_if_deleted(name))
    }

    fn backward_repair(&self) -> Option<String> {
        self.advice()?.backward_repair()
    }

    fn only_needs_upgrade_order(&self) -> bool {
        self.advice()
            .is_some_and(|advice| advice.adds_default_symbol())
    }

    fn fails_for_generated_code(&self) -> bool {
        self.node.fails_for_generated_code
    }

    fn is_about_switch(&self) -> bool {
        self.node.switch.iter().any(|switch| !switch.is_rename)
    }

    fn switched_fields(&self) -> Vec<OldNew<Change>> {
        match (&self.node.switch, self.pair.schemas()) {
            (Some(switch), Some(schemas)) => switch.changes(schemas),
            _ => Vec::new(),
        }
    }

    fn can_accept_separately(&self, change: &Change) -> bool {
        change.property.element().is_some()
    }

    fn evidence(&self) -> Option<Box<dyn Evidence>> {
        self.examples.as_ref()?.evidence(self.node.problem()?)
    }

    fn fixable(&self) -> Option<&dyn Fixable> {
        // If the field may have been renamed, a default would replace its stored values with `null`.
        if self.missing_default()?.accepts_null() && self.node.rename.is_none() {
            Some(self)
        } else {
            None
        }
    }

    fn element(&self) -> Element {
        let itself = self.pair.find_type(&self.element);
        let Some(owner) = itself.or_else(|| self.pair.find_type(namespace_of(&self.element)))
        else {
            return Element::default();
        };

        let is_enum = matches!(owner.kind, AvroKind::Enum { .. });
        let kind = match (itself, is_enum) {
            (Some(_), true) => ElementKind::Enum,
            (Some(_), false) => ElementKind::Message,
            (None, true) => ElementKind::Value,
            (None, false) => ElementKind::Field,
        };
        let name = self.pair.new.file.as_ref().and(owner.full_name());
        Element {
            kind: Some(kind),
            namespace: name.map(|name| namespace_of(name).into()),
            old_name: self.name_in_old_namespace(owner),
            is_file_level: false,
        }
    }

    /// Names the element by its file and type in the old version, with one more name per alias of a
    /// field.
    ///
    /// Also names the element as the new version has it. If `v3` is inserted between `v2` and `v4`, the
    /// old file of a break in `v4` changes from `v2` to `v3`, and so may a versioned namespace. The new
    /// file stays `v4`, so the break is still recognized as an old break.
    fn stable_names(&self, violation: &AnyViolation) -> Vec<String> {
        let itself = self.pair.find_type(&self.element);
        let owner = itself.or_else(|| self.pair.find_type(namespace_of(&self.element)));
        let (Some(old), Some(owner)) = (&self.pair.old, owner) else {
            return vec![violation.element.clone()];
        };

        // Copies of a type only differ in their file. Use the file that declares the type, because the
        // type is also compared as part of each schema that uses it.
        let new_file = self.pair.new.file_of(owner.label()).unwrap_or_default();
        let mut names = vec![format!("{new_file} {}", self.element)];

        let owner_name = self.name_in(&old.schema, owner);
        let file = old.file_of(owner_name).unwrap_or_default();
        if itself.is_some() {
            names.push(format!("{file} {owner_name}"));
            return names;
        }

        let member = simple_name(&self.element);
        names.push(format!("{file} {owner_name} {member}"));
        for field in owner
            .kind
            .fields()
            .iter()
            .filter(|field| *field.name == *member)
        {
            for alias in &field.aliases {
                names.push(format!("{file} {owner_name} {alias}"));
            }
        }
        names
    }

    fn signature(&self) -> Option<Signature> {
        let noun = match self.element().kind? {
            ElementKind::Field => "field",
            ElementKind::Value => "symbol",
            _ => self.pair.find_type(&self.element)?.kind.keyword(),
        };
        Some(Signature {
            payloads: Vec::new(),
            noun,
            had_other_name: self.node.rename.is_some(),
            field_type: self.pair.new.field_type(&self.element),
        })
    }

    fn usage(&self) -> Option<Usage> {
        let users = self.pair.users.as_ref()?;
        let names = [&*self.element, namespace_of(&self.element)];
        let owner = names
            .into_iter()
            .find(|name| self.pair.find_type(name).is_some())?;
        let offset = self.pair.new.schema.find_type(owner)?.offset;
        Some(Usage {
            used_by: users.of(owner, &self.pair.new.locate(offset)?.file)?,
            methods: UsedBy::none(UserKind::Method),
            responses: UsedBy::none(UserKind::Method),
            is_in_request: false,
        })
    }

    fn checked_user(&self) -> Option<String> {
        let is_excluded = |name: &str| self.pair.excluded.contains(name);
        let root = self.pair.new.schema.name()?;
        let is_in_excluded = is_excluded(&self.element) || is_excluded(namespace_of(&self.element));
        (is_in_excluded && !is_excluded(root)).then(|| root.to_owned())
    }

    fn old_location(&self) -> Option<Location> {
        self.pair.old.as_ref()?.locate(self.node.offsets.old?)
    }

    fn old_file(&self) -> Option<Origin> {
        let old = self.pair.old.as_ref()?;
        let offset = self
            .node
            .offsets
            .old
            .or_else(|| Some(self.old_owner()?.offset))?;
        Some(old.locate(offset)?.file)
    }

    fn new_location(&self) -> Option<Location> {
        self.pair.new.locate(self.node.offsets.new?)
    }

    /// Lists only this schema's files, because every schema that uses a test type reports the
    /// violation separately.
    fn affected_files(&self) -> Vec<SourceFile> {
        let files: Option<_> = self
            .pair
            .both()
            .map(|version| version.file.clone())
            .collect();
        files.unwrap_or_default()
    }
}

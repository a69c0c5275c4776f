//! Help that depends on more than the rule: on the aliases of the proposed schema, and on the latest
//! version if the break is with an earlier one.

use std::collections::BTreeSet;
use std::iter;

use foldhash::HashSet;
use itertools::Itertools;

use crate::lang::avro::compare::diff::AvroFieldRename;
use crate::lang::avro::compiler::{AvroDeclaration, AvroField, AvroSchema, AvroType, namespace_of};
use crate::lang::avro::readability::{AvroEncoding, Problem, ProblemKind};
use crate::model::{Description, Direction, OldNew, Property, WriterReader};
use crate::wording::{list, simple_name};

/// A read problem, with all that decides how to repair it.
pub(in crate::lang::avro) struct AvroAdvice<'a> {
    pub problem: &'a Problem,
    pub rename: Option<&'a AvroFieldRename>,
    pub schemas: OldNew<&'a AvroSchema>,
    /// The version before the new one, unless that is the old one.
    pub latest: Option<&'a AvroSchema>,
    pub encoding: AvroEncoding,
}

impl<'a> AvroAdvice<'a> {
    /// Returns a replacement for the rule's help, if that would not work.
    pub fn help(&self) -> Option<String> {
        if self.needs_earlier_name() {
            return self.add_alias();
        }
        if let Some(rename) = self.rename {
            return Some(self.undo_rename(rename));
        }

        let is_backward = self.problem.direction == Direction::Backward;
        let is_top_level = self.problem.is_top_level();
        match self.problem.kind {
            ProblemKind::ConfusedMember if is_backward => None,
            ProblemKind::Type
            | ProblemKind::UnionMember
            | ProblemKind::Scale
            | ProblemKind::ConfusedMember
                if is_top_level =>
            {
                Some("restore the type".to_owned())
            }
            ProblemKind::RenamedRecord if self.changes_several_names() => {
                Some("restore the union as it was".to_owned())
            }
            ProblemKind::RenamedRecord if self.is_switch() || self.renamed_type().is_none() => {
                let OldNew { old, new } = self.problem.change.texts();
                let add_field = format!(", and add a new field of type `{new}` with a default");
                let rest = if is_top_level { "" } else { &add_field };
                Some(format!("keep using `{old}`{rest}"))
            }
            ProblemKind::UnknownSymbol if is_backward => {
                let dropped = self.latest_owner()?.kind.default_symbol()?;
                let symbols = self.owner()?.kind.symbols();
                let is_valid = symbols.iter().any(|symbol| **symbol == *dropped);
                is_valid.then(|| format!("restore the enum's default `{dropped}`"))
            }
            ProblemKind::UnknownSymbol if self.adds_default_symbol() => {
                Some("add the symbol in a version of its own".to_owned())
            }
            // Readers cannot have a symbol as their default before it exists.
            ProblemKind::UnknownSymbol if self.is_only_neutral_symbol() => {
                Some("add the symbol as the enum's `default`, in a version of its own".to_owned())
            }
            ProblemKind::MissingDefault if !is_backward => {
                let field = self
                    .latest_field()
                    .filter(|field| field.default.is_some())?;
                Some(format!(
                    "restore `{}`, and keep it as long as this version has readers",
                    field.name
                ))
            }
            ProblemKind::Type | ProblemKind::UnionMember | ProblemKind::Scale => {
                let name = simple_name(&self.problem.element);
                self.is_added()
                    .then(|| format!("use a new name instead of `{name}`"))
            }
            _ => None,
        }
    }

    /// Whether the help asks for a field, a union member or a type as the old version has it.
    pub fn restores_old_type(&self) -> bool {
        if self.needs_earlier_name() {
            return false;
        }
        if let Some(rename) = self.rename {
            return rename.old_type.is_some();
        }
        match self.problem.kind {
            ProblemKind::Type | ProblemKind::UnionMember => !self.is_added(),
            ProblemKind::Root => true,
            ProblemKind::ConfusedMember => self.problem.direction == Direction::Backward,
            ProblemKind::MissingDefault | ProblemKind::UnusableDefault => {
                self.problem.direction == Direction::Forward
            }
            _ => false,
        }
    }

    fn is_switch(&self) -> bool {
        self.problem.change.property == Property::UsedType
    }

    /// Whether the latest version has the record, but not the field.
    fn is_added(&self) -> bool {
        self.latest_owner().is_some() && self.latest_field().is_none()
    }

    /// Suggests an alias as an alternative to the help. Only new readers use it.
    pub fn backward_repair(&self) -> Option<String> {
        if self.needs_earlier_name() {
            return None;
        }
        self.add_alias()
    }

    /// Whether a guessed rename would also pass as a removal and an addition with a default.
    pub fn may_be_new_field(&self) -> bool {
        self.rename
            .is_some_and(|rename| !rename.has_alias() && self.have_defaults(rename).old)
    }

    /// Whether old readers fail on the very symbol that the enum now has as its default.
    pub fn adds_default_symbol(&self) -> bool {
        let default = self.owner().and_then(|owner| owner.kind.default_symbol());
        self.problem.kind == ProblemKind::UnknownSymbol
            && default == Some(simple_name(&self.problem.element))
    }

    /// Whether the element is the one placeholder of its enum, such as `UNKNOWN`, or `GLAZE_UNSPECIFIED` in
    /// `Glaze`. In an enum of errors, `HOST_UNKNOWN` is an ordinary symbol.
    fn is_only_neutral_symbol(&self) -> bool {
        let element = &self.problem.element;
        let normalize = |name: &str| name.replace('_', "").to_ascii_uppercase();
        let prefix = normalize(simple_name(namespace_of(element)));
        let is_neutral = |symbol: &&str| {
            ["UNKNOWN", "UNSPECIFIED"].contains(&normalize(symbol).trim_start_matches(&prefix))
        };
        let symbols = self.owner().map_or(&[][..], |owner| owner.kind.symbols());
        let neutral = symbols.iter().map(|symbol| &**symbol).filter(is_neutral);
        neutral.eq([simple_name(element)])
    }

    /// Whether the field no longer uses a name that had no definition.
    pub fn drops_unresolved_name(&self) -> bool {
        let names = self.changed_names().unwrap_or_default().old.into_iter();
        let mut dropped = names.filter_map(|name| self.schemas.old.find_type(name));
        dropped.any(AvroType::is_unresolved)
    }

    /// Returns the field as the latest version has it.
    pub fn latest_field(&self) -> Option<&'a AvroField> {
        find_field(self.latest_owner()?, simple_name(&self.problem.element))
    }

    /// Whether new readers lack a name that the latest version has already given up. Restoring it
    /// would break that version.
    fn needs_earlier_name(&self) -> bool {
        let Some(latest) = self.latest else {
            return false;
        };
        let is_gone = match (self.rename, self.renamed_type()) {
            (Some(rename), _) => self
                .latest_owner()
                .is_some_and(|record| find_field(record, &rename.names.old).is_none()),
            (None, Some(types)) => latest.find_type(types.old.label()).is_none(),
            (None, None) => false,
        };
        is_gone && self.problem.direction == Direction::Backward && self.add_alias().is_some()
    }

    /// Suggests the old name as an alias, unless it already is one or would not help.
    fn add_alias(&self) -> Option<String> {
        // JSON readers ignore aliases.
        if self.encoding == AvroEncoding::Json {
            return None;
        }
        let Some(rename) = self.rename else {
            let edit = add_type_alias(self.renamed_type()?)?;
            if self.is_switch() {
                return Some(format!("if both mean the same, {edit}"));
            }
            return Some(format!("if the type was only renamed, {edit}"));
        };
        if rename.old_type.is_some() {
            return None;
        }

        // The aliases of a field only apply if its record is known by its old full name.
        let fields = self.schemas.zip(rename.fields);
        let records = fields.map(|(schema, field)| match field {
            AvroDeclaration::Field { record, .. } => Some(&schema.types[record]),
            _ => None,
        });
        let records = records
            .both()
            .filter(|&records| !self.may_be_split(records))?;
        let for_record = add_type_alias(records);
        if rename.has_alias() {
            return for_record;
        }

        let OldNew { old, new } = &rename.names;
        let for_field =
            format!("if `{new}` means the same, add `\"{old}\"` to the field's `aliases`");
        Some(iter::once(for_field).chain(for_record).join(", and "))
    }

    /// Returns the one type that disappeared where the problem is, and the one that appeared.
    fn renamed_type(&self) -> Option<OldNew<&'a AvroType>> {
        use ProblemKind::{RenamedRecord, Root, Type, UnionMember};
        if !matches!(self.problem.kind, RenamedRecord | Type | Root | UnionMember) {
            return None;
        }

        let sides = self.schemas.zip(self.changed_names()?);
        let types = sides.map(|(schema, names)| schema.find_type(names.iter().exactly_one().ok()?));
        let types = types.both()?;
        let is_same_kind = types.old.kind.keyword() == types.new.kind.keyword();
        (is_same_kind && !self.may_be_split(types)).then_some(types)
    }

    /// Whether a union lost or gained several names. Readers pair its records by their fields, so an alias
    /// could make them read a stored `Cancelled` as `TripConfirmed`.
    fn changes_several_names(&self) -> bool {
        self.changed_names()
            .is_some_and(|names| names.old.len() > 1 || names.new.len() > 1)
    }

    /// Whether another new type may have taken over some uses of the old one. Only one of them can
    /// have its name, or an alias for it.
    fn may_be_split(&self, types: OldNew<&AvroType>) -> bool {
        let uses = self.schemas.zip(types).map(|(schema, used)| {
            let parts = schema.types.iter().flat_map(|user| user.kind.parts());
            parts
                .filter(|&id| schema.types[id].label() == used.label())
                .count()
        });
        if uses.old <= uses.new || types.old.label() == types.new.label() {
            return false;
        }

        let old_names: HashSet<_> = self.schemas.old.types.iter().map(AvroType::label).collect();
        self.schemas.new.types.iter().any(|other| {
            other.kind.keyword() == types.new.kind.keyword()
                && other.label() != types.new.label()
                && !old_names.contains(other.label())
        })
    }

    /// Returns the names in the type of the problem's field, or else of the root, that only one version has.
    fn changed_names(&self) -> Option<OldNew<Vec<&'a str>>> {
        let direction = self.problem.direction;
        let schemas = WriterReader::from_versions(self.schemas, direction);
        let ids = match self.problem.trigger?.field {
            Some(field) => field.types(schemas).both()?,
            None => schemas.map(|schema| schema.root),
        };

        let types = schemas.zip(ids).versions(direction);
        let sides = types.zip(self.schemas.swapped());
        Some(sides.map(|((schema, id), other)| {
            let known: HashSet<_> = other.types.iter().filter_map(AvroType::full_name).collect();
            let ids = schema.named_types_in(id).into_iter();
            let names = ids.map(|id| schema.types[id].label());
            names.filter(|name| !known.contains(name)).collect()
        }))
    }

    /// Without an alias, the rename is a guess, and the new field may have another meaning.
    fn undo_rename(&self, rename: &AvroFieldRename) -> String {
        let OldNew { old, new } = &rename.names;
        if let Some(old_type) = &rename.old_type {
            if rename.has_alias() {
                return format!("restore the field `{old}` as it was, in place of `{new}`");
            }
            return format!(
                "restore `{old}` of type {old_type}, and keep `{new}` next to it, with a default"
            );
        }

        let restore = format!("restore the name `{old}`");
        let has_default = self.have_defaults(rename);
        // If only the old field has a default, the caller already covers the other case, in a line that
        // starts with "if it is a new field".
        if rename.has_alias() || (has_default.old && !has_default.new) {
            return restore;
        }
        let advice = format!("if it was renamed, {restore}; otherwise keep `{old}`");
        if has_default.new {
            return advice;
        }
        format!("{advice}, and give `{new}` a default")
    }

    fn have_defaults(&self, rename: &AvroFieldRename) -> OldNew<bool> {
        let fields = self.schemas.zip(rename.fields);
        let defaults = fields.map(|(schema, id)| schema.field(id)?.default.as_ref());
        defaults.map(|default| default.is_some())
    }

    /// Returns the record or enum that declares the element in the new version.
    fn owner(&self) -> Option<&'a AvroType> {
        self.schemas
            .new
            .find_type(namespace_of(&self.problem.element))
    }

    fn latest_owner(&self) -> Option<&'a AvroType> {
        let owner = self.owner()?;
        let mut named = self
            .latest?
            .types
            .iter()
            .filter(|other| other.name.is_some());
        named.find(|other| other.label() == owner.label() || owner.has_alias(other.label()))
    }
}

/// Extends help that restores a declaration with the deleted types that it needs, directly or not.
/// `uses_if_deleted` returns the names that a type uses, or `None` if it still exists.
pub(in crate::lang::avro) fn also_restore<'n>(
    mut description: Description,
    mut pending: Vec<&'n str>,
    uses_if_deleted: impl Fn(&str) -> Option<Vec<&'n str>>,
) -> Description {
    // Each name costs a search, in every finding.
    const MAX_NAMES: usize = 100;

    let mut seen = HashSet::default();
    let mut deleted = BTreeSet::new();
    while let Some(name) = pending.pop()
        && seen.len() < MAX_NAMES
    {
        if seen.insert(name)
            && let Some(uses) = uses_if_deleted(name)
        {
            deleted.insert(name);
            pending.extend(uses);
        }
    }
    let types = match deleted.len() {
        0 => return description,
        1..=3 => list(deleted),
        _ => "its types".to_owned(),
    };
    let action = format!("{}; also restore {types}", description.help.first());
    description.help.replace_first(action);
    description
}

/// Returns more help for a removed type with this full `name`. If a record was renamed with its file and keeps few
/// of its fields, only an alias tells that from a removal.
///
/// The usual text omits the name, so that a report prints it once for many removals.
pub(in crate::lang::avro) fn alias_if_renamed(name: &str) -> String {
    // An alias without a dot would be in the namespace of the new type.
    let alias = if namespace_of(name).is_empty() {
        &format!("`\".{name}\"`")
    } else {
        "its old full name"
    };
    format!(
        "if it was renamed, add {alias} to the `aliases` of the new type, so that the two are compared"
    )
}

/// Returns `None` if the new type is already known by the old name.
fn add_type_alias(types: OldNew<&AvroType>) -> Option<String> {
    let OldNew { old, new } = types.map(AvroType::label);
    if old == new || types.new.has_alias(old) {
        return None;
    }

    // An alias without a dot is in the namespace of its type.
    // https://avro.apache.org/docs/1.12.0/specification/#aliases
    let is_ambiguous = namespace_of(old).is_empty() && !namespace_of(new).is_empty();
    let dot = if is_ambiguous { "." } else { "" };
    Some(format!("add `\"{dot}{old}\"` to the `aliases` of `{new}`"))
}

fn find_field<'s>(record: &'s AvroType, name: &str) -> Option<&'s AvroField> {
    let mut fields = record.kind.fields().iter();
    fields.find(|field| *field.name == *name)
}

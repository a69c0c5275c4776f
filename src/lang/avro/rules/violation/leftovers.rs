//! Chooses the rule for a change that affects no reader in the requested directions.
//!
//! Changes known to be harmless are `EDITED`. Any other attribute could matter to programs that use
//! the schema, so it is `OPTION_CHANGED`.

use itertools::Itertools;

use super::node::AvroCause;
use crate::lang::avro::compare::diff::AvroEdit;
use crate::lang::avro::compiler::{
    AvroDeclaration, AvroField, AvroSchema, DefaultChecker, DefaultCriterion,
};
use crate::model::{Change, OldNew, Property};

/// Attributes that affect neither a value nor its meaning. This includes the order of `symbols`,
/// because readers match symbols by name.
const HARMLESS_ATTRIBUTES: [&str; 5] = [
    "aliases",
    "avro.java.string",
    "connect.doc",
    "doc",
    "symbols",
];

/// Classifies unhandled changes.
pub(super) struct AvroLeftovers<'a> {
    schemas: OldNew<&'a AvroSchema>,
    old_defaults: DefaultChecker<'a>,
    /// Checks old defaults against the new types.
    restored_defaults: DefaultChecker<'a>,
}

impl<'a> AvroLeftovers<'a> {
    pub(super) fn new(schemas: OldNew<&'a AvroSchema>) -> Self {
        Self {
            schemas,
            old_defaults: DefaultChecker::new(schemas.old, DefaultCriterion::Strict),
            restored_defaults: DefaultChecker::new(schemas.new, DefaultCriterion::Portable),
        }
    }

    pub(super) fn cause(&mut self, edit: &AvroEdit, change: &Change) -> AvroCause {
        match (edit.declarations.old, edit.declarations.new) {
            (None, Some(AvroDeclaration::Symbol)) => AvroCause::SymbolAdded,
            (None, Some(added)) => AvroCause::Added(noun(self.schemas.new, added)),
            (Some(AvroDeclaration::Field { record, index }), None) => AvroCause::FieldRemoved {
                is_required: self.schemas.old.types[record].kind.fields()[index]
                    .default
                    .is_none(),
            },
            (Some(AvroDeclaration::Symbol), None) => AvroCause::SymbolRemoved,
            (Some(unused), None) => AvroCause::TypeUnused(noun(self.schemas.old, unused)),
            _ if self.is_harmless(edit, change) => AvroCause::Edited,
            (_, declaration) => match (&change.property, declaration) {
                (Property::FieldOrder, _) => AvroCause::FieldsReordered,
                // The help for these two is to restore the default, so that must be valid.
                (Property::Default, Some(AvroDeclaration::Type(id)))
                    if self.schemas.new.types[id]
                        .kind
                        .member_names()
                        .contains(&change.texts().old) =>
                {
                    AvroCause::EnumDefaultChanged
                }
                (Property::Default, _) if self.allows_old_default(edit) => {
                    AvroCause::FieldDefaultChanged
                }
                (Property::Option(key), _)
                    if self.field_lost(edit, key) && change.values.new.is_some() =>
                {
                    AvroCause::AttributeMovedToType
                }
                _ => AvroCause::OptionChanged,
            },
        }
    }

    fn allows_old_default(&mut self, edit: &AvroEdit) -> bool {
        edit.fields(self.schemas)
            .is_some_and(|OldNew { old, new }| {
                let is_valid = |default| self.restored_defaults.is_valid(default, new.type_id);
                old.default.as_ref().is_some_and(is_valid)
            })
    }

    /// Whether only the old version has the attribute `key` on the field itself.
    fn field_lost(&self, edit: &AvroEdit, key: &str) -> bool {
        let has_key = |field: &AvroField| field.properties.iter().any(|member| *member.key == *key);
        edit.fields(self.schemas)
            .is_some_and(|OldNew { old, new }| has_key(old) && !has_key(new))
    }

    /// Returns whether a change to an existing declaration is known to be harmless.
    fn is_harmless(&mut self, edit: &AvroEdit, change: &Change) -> bool {
        match &change.property {
            // Schema resolution has already shown that readers handle this name or type change.
            Property::Name | Property::Package | Property::Type | Property::UsedType => true,
            Property::Default => change.values.old.is_none() || self.keeps_meaning_of_default(edit),
            Property::Option(name) => HARMLESS_ATTRIBUTES.contains(&&**name),
            _ => false,
        }
    }

    /// Returns whether a changed default is harmless: the old default was invalid, or both are the
    /// same number.
    ///
    /// Any other change to a default also passes schema resolution. However, it affects the field's
    /// value in data that predates the field, and in records built without setting it.
    fn keeps_meaning_of_default(&mut self, edit: &AvroEdit) -> bool {
        let Some(fields) = edit.fields(self.schemas) else {
            return false;
        };
        if self.old_defaults.has_invalid_default(fields.old) {
            return true;
        }

        let defaults = fields.map(|field| Some(&field.default.as_ref()?.value));
        defaults
            .both()
            .is_some_and(|values| values.old.is_same_number(values.new))
    }
}

/// Returns the noun for a declaration, such as `field` or `record`.
fn noun(schema: &AvroSchema, declaration: AvroDeclaration) -> &'static str {
    match declaration {
        AvroDeclaration::Schema => "schema",
        AvroDeclaration::Type(id) if schema.types[id].is_unresolved() => "type",
        AvroDeclaration::Type(id) => schema.types[id].kind.keyword(),
        AvroDeclaration::Field { .. } => "field",
        AvroDeclaration::Symbol => "symbol",
    }
}

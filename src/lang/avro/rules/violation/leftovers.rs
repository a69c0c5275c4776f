//! Chooses the rule for a change that affects no reader in the requested directions.
//!
//! Changes known to be harmless are `EDITED`. Any other attribute could matter to programs that use
//! the schema, so it is `OPTION_CHANGED`.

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
}

impl<'a> AvroLeftovers<'a> {
    pub(super) fn new(schemas: OldNew<&'a AvroSchema>) -> Self {
        Self {
            schemas,
            old_defaults: DefaultChecker::new(schemas.old, DefaultCriterion::Strict),
        }
    }

    pub(super) fn cause(&mut self, edit: &AvroEdit, change: &Change) -> AvroCause {
        match (edit.declarations.old, edit.declarations.new) {
            (None, Some(AvroDeclaration::Symbol)) => AvroCause::SymbolAdded,
            (None, Some(added)) => AvroCause::Added(noun(self.schemas.new, added)),
            (Some(AvroDeclaration::Field { .. }), None) => AvroCause::FieldRemoved,
            (Some(AvroDeclaration::Symbol), None) => AvroCause::SymbolRemoved,
            (Some(unused), None) => AvroCause::TypeUnused(noun(self.schemas.old, unused)),
            _ if self.is_harmless(edit, change) => AvroCause::Edited,
            (_, declaration) => match (&change.property, declaration) {
                (Property::FieldOrder, _) => AvroCause::FieldsReordered,
                (Property::Default, Some(AvroDeclaration::Type(_))) => {
                    AvroCause::EnumDefaultChanged
                }
                (Property::Default, _) => AvroCause::FieldDefaultChanged,
                _ => AvroCause::OptionChanged,
            },
        }
    }

    /// Returns whether a change to an existing declaration is known to be harmless.
    fn is_harmless(&mut self, edit: &AvroEdit, change: &Change) -> bool {
        match &change.property {
            // Schema resolution has already shown that readers handle this name or type change.
            Property::Name | Property::Package | Property::Type => true,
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
        let declarations = self.schemas.zip(edit.declarations);
        let fields = declarations.map(|(schema, declaration)| field(schema, declaration?));
        let Some(fields) = fields.both() else {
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

fn field(schema: &AvroSchema, declaration: AvroDeclaration) -> Option<&AvroField> {
    let AvroDeclaration::Field { record, index } = declaration else {
        return None;
    };
    schema.types[record].kind.fields().get(index)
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

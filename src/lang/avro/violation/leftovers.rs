//! Chooses the rule for a change that affects no reader in the directions that were asked about.
//!
//! What is known to hurt nobody is `EDITED`. Of any other attribute, we cannot know what it means
//! to the programs that use the schema, so it is `OPTION_CHANGED`.

use super::node::AvroCause;
use crate::lang::avro::diff::AvroEdit;
use crate::lang::avro::schema::{
    AvroDeclaration, AvroField, AvroSchema, DefaultChecker, DefaultCriterion,
};
use crate::model::{Change, OldNew, Property};

/// The attributes that change neither a value nor its meaning. Readers find a symbol by its name,
/// so the order of `symbols` is one of them.
const HARMLESS_ATTRIBUTES: [&str; 5] = [
    "aliases",
    "avro.java.string",
    "connect.doc",
    "doc",
    "symbols",
];

/// Knows what the changes between two schemas are reported as.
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

    /// Returns what one of the changes of an edit is reported as.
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

    /// Returns whether a change of a declaration that both versions have is known to hurt nobody.
    fn is_harmless(&mut self, edit: &AvroEdit, change: &Change) -> bool {
        match &change.property {
            // Resolution has shown that readers cope with these.
            Property::Name | Property::Package | Property::Type => true,
            Property::Default => change.values.old.is_none() || self.keeps_meaning_of_default(edit),
            Property::Option(name) => HARMLESS_ATTRIBUTES.contains(&&**name),
            _ => false,
        }
    }

    /// Returns whether the edit of a default takes no value away from readers: it was not valid
    /// before, or it is the same number.
    ///
    /// Otherwise, resolution accepts it all the same. But data from before the field was added now
    /// has another value or none, and so do the records that programs build without setting it.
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

/// Returns the field that a declaration is, if it is one.
fn field(schema: &AvroSchema, declaration: AvroDeclaration) -> Option<&AvroField> {
    let AvroDeclaration::Field { record, index } = declaration else {
        return None;
    };
    schema.types[record].kind.fields().get(index)
}

/// Returns the word for a declaration, such as `field` or `record`.
fn noun(schema: &AvroSchema, declaration: AvroDeclaration) -> &'static str {
    match declaration {
        AvroDeclaration::Schema => "schema",
        AvroDeclaration::Type(id) if schema.types[id].is_unresolved() => "type",
        AvroDeclaration::Type(id) => schema.types[id].kind.keyword(),
        AvroDeclaration::Field { .. } => "field",
        AvroDeclaration::Symbol => "symbol",
    }
}

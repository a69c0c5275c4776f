//! Determines the type, cardinality, presence and default value of fields (contract, section 6).
//!
//! Many of these depend on the field's type, which can be declared in another file. Fields are
//! therefore built in two phases: [`FieldBuilder::build`] uses only the descriptor, and
//! [`FieldType::apply_to`] completes the field once its type is resolved.

use std::sync::Arc;

use ecow::EcoString;

use super::error::ElementError;
use crate::compiler::descriptor::features::{self, EDITION_2023, Features};
use crate::compiler::descriptor::{FieldDescriptor, Kind, Label, MessageDescriptor, numbers};
use crate::compiler::schema::{DefaultValue, Enum, Field, RareFacts, Target};

/// Builds the fields of one file.
#[derive(Debug)]
pub(super) struct FieldBuilder {
    /// The edition whose defaults apply.
    pub(super) edition: i32,
    pub(super) has_imports: bool,
}

/// A field whose type might not be resolved yet.
pub(super) struct PartialField {
    pub(super) field: Field,
    /// The named type to resolve, or `None` if the field is already complete.
    pub(super) unresolved_type: Option<FieldType>,
}

impl FieldBuilder {
    /// Validates a field descriptor and builds the parts that do not depend on other declarations.
    ///
    /// `index` is the field's declaration index in `message`.
    pub(super) fn build(
        &self,
        descriptor: &FieldDescriptor<'_>,
        index: u32,
        message: &MessageDescriptor<'_>,
        message_features: Features,
    ) -> Result<PartialField, ElementError> {
        check_field(descriptor, message)?;

        let oneof = descriptor.oneof_index.map(i32::cast_unsigned);
        let inherited = match oneof {
            Some(oneof) => {
                message_features.merge(message.oneofs[oneof as usize].features.as_bytes())
            }
            None => message_features,
        };
        let features = self.effective_features(descriptor, inherited);
        let is_repeated = descriptor.label == Some(Label::Repeated);
        // Java always validates the strings in maps, so its options say nothing about them.
        let validates_strings =
            features.utf8_validation || (features.java_utf8_validation && !message.map_entry);

        let mut field = Field {
            name: descriptor.name.as_ref().into(),
            number: descriptor.number,
            is_repeated,
            is_required: features.required,
            // Oneof members always have presence, even in synthetic oneofs.
            has_presence: !is_repeated && (features.explicit || oneof.is_some()),
            utf8_validated: descriptor.kind == Some(Kind::String) && validates_strings,
            // The reference runtime ignores `legacy_closed_enum` in files without imports.
            legacy_closed_enum: features.java_legacy_closed_enum && self.has_imports,
            oneof,
            index,
            is_deprecated: descriptor.is_deprecated,
            behaviors: descriptor.behaviors,
            rare: rare_facts(descriptor),
            // The type-dependent properties are placeholders until `FieldType::apply_to` sets them.
            kind: Kind::Message,
            target: Target::Scalar,
            is_packed: false,
            is_map: false,
        };

        let field_type = FieldType::new(descriptor, message, features);
        let unresolved_type = if field_type.name.is_some() {
            Some(field_type)
        } else {
            // A scalar type needs no lookup, so the field can be completed right away.
            field_type.apply_to(&mut field, ResolvedType::SCALAR)?;
            None
        };
        Ok(PartialField {
            field,
            unresolved_type,
        })
    }

    /// Resolves a field's features. Explicit features override those implied by its label and
    /// options, which in turn override inherited features.
    fn effective_features(&self, field: &FieldDescriptor<'_>, inherited: Features) -> Features {
        let mut features = inherited;

        // proto2 and proto3 use labels and options in place of features.
        if self.edition < EDITION_2023 {
            if field.label == Some(Label::Required) {
                features.required = true;
                features.explicit = true;
            }
            if field.proto3_optional {
                features.explicit = true;
            }
            if let Some(packed) = field.packed {
                features.packed = packed;
            }
        }
        features.merge(field.features.as_bytes())
    }
}

/// Runs the type-independent checks: the number must be positive, the extendee unset and the oneof
/// index in bounds.
fn check_field(
    field: &FieldDescriptor<'_>,
    message: &MessageDescriptor<'_>,
) -> Result<(), ElementError> {
    if field.number <= 0 {
        let problem = format!("has number {}, but numbers start at 1", field.number);
        return Err(ElementError::new(numbers::field::NUMBER, problem));
    }

    if field.extendee.is_some() {
        let problem = "has an extendee but is not an extension";
        return Err(ElementError::new(numbers::field::EXTENDEE, problem));
    }

    let oneof_count = message.oneofs.len();
    if let Some(oneof) = field.oneof_index
        && oneof.cast_unsigned() as usize >= oneof_count
    {
        let problem = format!("has oneof index {oneof}, but the oneof count is {oneof_count}");
        return Err(ElementError::new(numbers::field::ONEOF_INDEX, problem));
    }
    Ok(())
}

/// Collects a field's JSON name, unsupported feature and options, or returns `None` if all are
/// absent. The default value is added once the type is resolved.
fn rare_facts(field: &FieldDescriptor<'_>) -> Option<Arc<RareFacts>> {
    // Fast path: this runs for every field, and very few set features.
    let unsupported_feature = match field.features.as_bytes() {
        [] => None,
        encoded => features::unsupported(encoded),
    };
    if field.json_name.is_none() && unsupported_feature.is_none() && field.options.is_empty() {
        return None;
    }

    let json_name = field.json_name.as_deref().map(|name| name.as_ref().into());
    Some(Arc::new(RareFacts {
        json_name,
        default: None,
        unresolved_default: None,
        unsupported_feature,
        options: field.options.clone(),
    }))
}

/// The type information from a field descriptor, retained until the type name is resolved.
#[derive(Debug)]
pub(super) struct FieldType {
    /// The message or enum name, as written.
    name: Option<Box<str>>,
    /// The declared kind. Can be unset, because source files do not distinguish message names from
    /// enum names.
    kind: Option<Kind>,
    packed_option: Option<bool>,
    /// The default value as text. Boxed because it is rarely set.
    default: Option<Box<EcoString>>,
    features: Features,
    /// Whether the field is the key or value of a map.
    in_map_entry: bool,
}

/// The result of resolving a field's type name.
#[derive(Clone, Copy)]
pub(super) struct ResolvedType<'e> {
    pub(super) target: Target,
    pub(super) is_map_entry: bool,
    /// The declaration of the target, if it is an enum.
    pub(super) enumeration: Option<&'e Enum>,
}

impl ResolvedType<'_> {
    const SCALAR: Self = Self {
        target: Target::Scalar,
        is_map_entry: false,
        enumeration: None,
    };
}

impl FieldType {
    fn new(
        field: &FieldDescriptor<'_>,
        message: &MessageDescriptor<'_>,
        features: Features,
    ) -> Self {
        let default = field.default.as_deref();
        Self {
            name: field.type_name.as_deref().map(Box::from),
            kind: field.kind,
            packed_option: field.packed,
            default: default.map(|text| Box::new(text.as_ref().into())),
            features,
            in_map_entry: message.map_entry,
        }
    }

    /// Returns the message or enum name as written, or an empty string for scalars.
    pub(super) fn name(&self) -> &str {
        self.name.as_deref().unwrap_or_default()
    }

    /// Stores the unparsed default value, if any, for a field whose type comes from a missing
    /// import.
    pub(super) fn keep_default_as_written(&self, field: &mut Field) {
        if let Some(text) = &self.default {
            field.rare_mut().unresolved_default = Some(text.clone());
        }
    }

    /// Fills in the type-dependent properties of `field`.
    ///
    /// Fails without modifying `field` if the type is inconsistent with the rest of the descriptor.
    pub(super) fn apply_to(
        &self,
        field: &mut Field,
        resolved: ResolvedType<'_>,
    ) -> Result<(), ElementError> {
        let kind = self.resolve_kind(resolved.target)?;
        let is_packable = field.is_repeated && kind.is_packable();
        if self.packed_option == Some(true) && !is_packable {
            let problem = "is packed, but only repeated numbers, bools and enums can be";
            return Err(ElementError::new(numbers::field::OPTIONS, problem));
        }

        let default = match &self.default {
            Some(text) => Some(parse_default(text, field, kind, resolved.enumeration)?),
            None => implicit_default(field, resolved.enumeration),
        };
        // Zero defaults are implicit, which avoids allocating `rare` for most fields.
        if default.is_some() && default.as_ref() != DefaultValue::zero(kind) {
            field.rare_mut().default = default;
        }

        // The delimited encoding turns a message into a group, except in a map.
        let belongs_to_map = resolved.is_map_entry || self.in_map_entry;
        let is_delimited = kind == Kind::Message && self.features.delimited && !belongs_to_map;
        field.kind = if is_delimited { Kind::Group } else { kind };

        field.target = resolved.target;
        field.is_packed = is_packable && self.features.packed;
        field.is_map = field.is_repeated && resolved.is_map_entry && kind == Kind::Message;
        if kind.is_message() && !field.is_repeated {
            field.has_presence = true;
        }
        Ok(())
    }

    /// Infers the field's kind from the resolved `target`. If the descriptor specifies a kind, the
    /// two must agree.
    fn resolve_kind(&self, target: Target) -> Result<Kind, ElementError> {
        let Some(kind) = self.kind else {
            return match target {
                Target::Message(_) => Ok(Kind::Message),
                Target::Enum(_) => Ok(Kind::Enum),
                Target::Scalar => {
                    let problem = "has neither a type nor a type name";
                    Err(ElementError::new(numbers::field::TYPE, problem))
                }
            };
        };

        let agrees = match target {
            Target::Message(_) => kind.is_message(),
            Target::Enum(_) => kind == Kind::Enum,
            Target::Scalar => !kind.is_message() && kind != Kind::Enum,
        };
        if agrees {
            Ok(kind)
        } else {
            Err(self.mismatch_error(kind, target))
        }
    }

    /// Creates the error for a declared `kind` that conflicts with the resolved `target`.
    fn mismatch_error(&self, kind: Kind, target: Target) -> ElementError {
        if target == Target::Scalar {
            let problem = format!("has type {} but no type name", kind.name());
            return ElementError::new(numbers::field::TYPE, problem);
        }

        let name = self.name();
        let problem = match kind {
            Kind::Enum => format!("has type `{name}`, which is not an enum"),
            Kind::Message | Kind::Group => format!("has type `{name}`, which is not a message"),
            scalar => format!("has type {}, but also type name `{name}`", scalar.name()),
        };
        ElementError::new(numbers::field::TYPE_NAME, problem)
    }
}

/// Parses an explicit default value. `enumeration` must be set for enum fields.
fn parse_default(
    text: &str,
    field: &Field,
    kind: Kind,
    enumeration: Option<&Enum>,
) -> Result<DefaultValue, ElementError> {
    if field.is_repeated {
        let problem = "is repeated and cannot have a default value";
        return Err(ElementError::new(numbers::field::DEFAULT_VALUE, problem));
    }
    if kind.is_message() {
        let problem = "is a message and cannot have a default value";
        return Err(ElementError::new(numbers::field::DEFAULT_VALUE, problem));
    }

    if let Some(enumeration) = enumeration {
        let Some(value) = enumeration.value_named(text) else {
            let name = &enumeration.name;
            let problem = format!("has default value `{text}`, which `{name}` does not declare");
            return Err(ElementError::new(numbers::field::DEFAULT_VALUE, problem));
        };
        return Ok(DefaultValue::Enum(value.number));
    }

    DefaultValue::parse(kind, text).ok_or_else(|| {
        let kind = kind.name();
        let problem = format!("has default value {text:?}, which is not a valid {kind}");
        ElementError::new(numbers::field::DEFAULT_VALUE, problem)
    })
}

/// Returns the implicit default of a singular enum field, which is the enum's first value. Returns
/// `None` for all other fields.
fn implicit_default(field: &Field, enumeration: Option<&Enum>) -> Option<DefaultValue> {
    if field.is_repeated {
        return None;
    }
    let first = enumeration?.values.first()?;
    Some(DefaultValue::Enum(first.number))
}

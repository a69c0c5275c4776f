//! Determines the type, cardinality, presence and default value of fields (contract, section 6).
//!
//! An error has two parts: the number of the faulty field of `google.protobuf.FieldDescriptorProto`, and a text that
//! continues the sentence "field `name` …".

use ecow::EcoString;

use crate::protobuf::descriptor::features::{self, EDITION_2023, Features};
use crate::protobuf::descriptor::{FieldDescriptor, Kind, Label, MessageDescriptor};
use crate::protobuf::schema::{DefaultValue, Enum, EnumValue, Field, RareFacts, Target};

/// Everything that determines the type of a field. If the type has a name, this is kept until the name is resolved.
#[derive(Debug)]
pub(super) struct FieldType {
    pub(super) name: Option<Box<str>>,
    kind: Option<Kind>,
    packed_option: Option<bool>,
    /// Boxed, because it is rare.
    default: Option<Box<EcoString>>,
    features: Features,
    /// Whether the field is the key or value of a map.
    in_map_entry: bool,
}

/// What the fields of a file need to know about it.
#[derive(Debug, Default)]
pub(super) struct FileFacts {
    /// The edition whose defaults apply.
    pub(super) edition: i32,
    pub(super) has_imports: bool,
}

/// An error has the number of the wrong part of the field's descriptor, and the rest of a sentence about the field.
type Result<T> = std::result::Result<T, (i32, String)>;

impl FileFacts {
    /// Returns the field, and its type if that still has to be resolved. `at` is the field's index in the message.
    pub(super) fn field(
        &self,
        field: &FieldDescriptor<'_>,
        at: u32,
        message: &MessageDescriptor<'_>,
        features: Features,
    ) -> Result<(Field, Option<FieldType>)> {
        if field.number <= 0 {
            return Err((
                3,
                format!("has number {}, but numbers start at 1", field.number),
            ));
        }
        if field.extendee.is_some() {
            return Err((
                2,
                "is not an extension, but names a message that it extends".to_owned(),
            ));
        }
        let oneofs = message.oneofs.len();
        let oneof = field.oneof_index.map(i32::cast_unsigned);
        if let Some(at) = field
            .oneof_index
            .filter(|at| at.cast_unsigned() as usize >= oneofs)
        {
            return Err((
                9,
                format!("is in oneof number {at}, but the message has {oneofs}"),
            ));
        }
        let of_oneof = oneof.map_or(&[][..], |at| {
            message.oneofs[at as usize].features.as_bytes()
        });
        let features = self.features_of(field, features.merge(of_oneof));
        let repeated = field.label == Some(Label::Repeated);
        let is_rare = field.json_name.is_some()
            || !field.features.as_bytes().is_empty()
            || field.options.target().is_some();
        let rare = is_rare.then(|| RareFacts {
            json_name: field
                .json_name
                .as_ref()
                .map(|name| name.as_ref().as_ref().into()),
            default: None,
            features: features::unsupported(field.features.as_bytes()),
            options: field.options.clone(),
        });
        let mut out = Field {
            name: field.name.as_ref().into(),
            number: field.number,
            kind: Kind::Message,
            target: Target::Scalar,
            repeated,
            required: features.required,
            // Members of a oneof, even of a synthetic one, always have presence.
            has_presence: !repeated && (features.explicit || oneof.is_some()),
            packed: false,
            map: false,
            utf8_validated: field.kind == Some(Kind::String)
                && (message.map_entry || features.utf8_validation || features.java_utf8_validation),
            // The runtime ignores the feature in files without imports.
            legacy_closed_enum: features.java_legacy_closed_enum && self.has_imports,
            oneof,
            index: at,
            is_deprecated: field.is_deprecated,
            behaviors: field.behaviors,
            rare: rare
                .filter(|it| it.options.target().is_some() || *it != RareFacts::default())
                .map(Box::new),
        };
        let field_type = FieldType::of(field, features, message.map_entry);
        if field_type.name.is_some() {
            return Ok((out, Some(field_type)));
        }
        field_type.complete(&mut out, Target::Scalar, false, None)?;
        Ok((out, None))
    }

    /// Applies the features that the label and the options imply, and then the field's own.
    fn features_of(&self, field: &FieldDescriptor<'_>, mut features: Features) -> Features {
        if self.edition < EDITION_2023 {
            features.required |= field.label == Some(Label::Required);
            features.explicit |= field.label == Some(Label::Required) || field.proto3_optional;
            features.packed = field.packed.unwrap_or(features.packed);
        }
        features.merge(field.features.as_bytes())
    }
}

impl FieldType {
    pub(super) fn of(field: &FieldDescriptor<'_>, features: Features, in_map_entry: bool) -> Self {
        Self {
            name: field.type_name.as_ref().map(|name| name.as_ref().into()),
            kind: field.kind,
            packed_option: field.packed,
            default: field
                .default
                .as_ref()
                .map(|text| Box::new(text.as_ref().as_ref().into())),
            features,
            in_map_entry,
        }
    }

    /// Adds everything that depends on the type to a field. `is_entry` says whether the type is a map entry, and
    /// `enumeration` is set if it is an enum.
    pub(super) fn complete(
        &self,
        field: &mut Field,
        target: Target,
        is_entry: bool,
        enumeration: Option<&Enum>,
    ) -> Result<()> {
        let kind = self.kind(target)?;
        if self.packed_option == Some(true) && !(field.repeated && kind.is_packable()) {
            return Err((
                8,
                "is packed, but only repeated numbers, bools and enums can be".to_owned(),
            ));
        }
        let default = self.default(kind, field.repeated, enumeration)?;
        if let Some(default) = default.filter(|it| Some(it) != DefaultValue::zero(kind)) {
            field.rare.get_or_insert_default().default = Some(default);
        }
        field.target = target;
        let is_delimited =
            kind == Kind::Message && self.features.delimited && !is_entry && !self.in_map_entry;
        field.kind = if is_delimited { Kind::Group } else { kind };
        field.has_presence |= !field.repeated && kind.is_message();
        field.packed = field.repeated && kind.is_packable() && self.features.packed;
        field.map = field.repeated && is_entry && kind == Kind::Message;
        Ok(())
    }

    /// Determines the type from its name and its number, which have to agree.
    fn kind(&self, target: Target) -> Result<Kind> {
        let name = self.name.as_deref().unwrap_or_default();
        match (self.kind, target) {
            (None, Target::Scalar) => Err((5, "has neither a type nor a type name".to_owned())),
            (None, Target::Message(_)) => Ok(Kind::Message),
            (None | Some(Kind::Enum), Target::Enum(_)) => Ok(Kind::Enum),
            (Some(kind), Target::Message(_)) if kind.is_message() => Ok(kind),
            (Some(kind), Target::Scalar) if kind.is_message() || kind == Kind::Enum => {
                Err((5, format!("has type {} but no type name", kind.name())))
            }
            (Some(kind), Target::Scalar) => Ok(kind),
            (Some(Kind::Enum), _) => Err((6, format!("has type `{name}`, which is not an enum"))),
            (Some(kind), _) if kind.is_message() => {
                Err((6, format!("has type `{name}`, which is not a message")))
            }
            (Some(kind), _) => Err((
                6,
                format!("has type {}, but also type name `{name}`", kind.name()),
            )),
        }
    }

    /// The default value that the field declares, or else the first value of its enum.
    fn default(
        &self,
        kind: Kind,
        repeated: bool,
        target: Option<&Enum>,
    ) -> Result<Option<DefaultValue>> {
        let of_value = |value: &EnumValue| DefaultValue::Enum(value.number);
        let Some(text) = &self.default else {
            return Ok(target
                .filter(|_| !repeated)
                .and_then(|it| it.values.first())
                .map(of_value));
        };
        let value = match target {
            _ if repeated => Err("is repeated and cannot have a default value".to_owned()),
            _ if kind.is_message() => {
                Err("is a message and cannot have a default value".to_owned())
            }
            Some(target) => target.value_named(text).map(of_value).ok_or_else(|| {
                format!(
                    "has default value `{text}`, which `{}` does not declare",
                    target.name
                )
            }),
            None => DefaultValue::parse(kind, text).ok_or_else(|| {
                format!(
                    "has default value {text:?}, which is not a valid {}",
                    kind.name()
                )
            }),
        };
        value.map(Some).map_err(|why| (7, why))
    }
}

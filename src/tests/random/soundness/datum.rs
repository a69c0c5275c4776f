//! Values in messages.

use crate::compiler::descriptor::Kind;
use crate::tests::reference::defaults::DefaultValue;
use crate::tests::reference::facts::Field;

/// A message: the numbers and values of the fields that are present.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Values(pub(super) Vec<(i32, Vec<Datum>)>);

/// A value. Integers, bools and enums are numbers, and strings are bytes.
#[derive(Clone, Debug)]
pub(super) enum Datum {
    Number(i128),
    Float(f64),
    Bytes(Vec<u8>),
    Message(Values),
}

/// All NaNs are equal. 0.0 and −0.0 differ.
impl PartialEq for Datum {
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Number(left), Self::Number(right)) => left == right,
            (Self::Float(left), Self::Float(right)) => {
                left.to_bits() == right.to_bits() || left.is_nan() && right.is_nan()
            }
            (Self::Bytes(left), Self::Bytes(right)) => left == right,
            (Self::Message(left), Self::Message(right)) => left == right,
            _ => false,
        }
    }
}

impl Values {
    pub(super) fn get(&self, number: i32) -> &[Datum] {
        self.0
            .iter()
            .find(|(other, _)| *other == number)
            .map_or(&[], |(_, values)| values)
    }
}

/// The default of a singular field. Messages have none.
pub(super) fn default(field: &Field) -> Option<Datum> {
    let DefaultValue { contents, shown } = field.default.as_ref()?;
    let bits = || shown.parse::<i64>().unwrap_or_default();
    Some(match field.kind {
        Kind::Float | Kind::Double => Datum::Float(match &**shown {
            "Infinity" => f64::INFINITY,
            "-Infinity" => f64::NEG_INFINITY,
            digits if field.kind == Kind::Float => digits.parse::<f32>().ok()?.into(),
            digits => digits.parse().ok()?,
        }),
        Kind::Bool => Datum::Number((shown == "true").into()),
        Kind::String | Kind::Bytes => Datum::Bytes(contents.clone()),
        Kind::Uint64 | Kind::Fixed64 => Datum::Number(bits().cast_unsigned().into()),
        Kind::Uint32 | Kind::Fixed32 => {
            Datum::Number(shown.parse::<i32>().ok()?.cast_unsigned().into())
        }
        _ => Datum::Number(bits().into()),
    })
}

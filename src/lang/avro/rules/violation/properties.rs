//! Describes the Avro property changes that shared rules report.

use crate::model::{Change, Description};
use crate::wording;

pub(super) fn describe_field_order(element: &str, change: &Change) -> Description {
    let message = format!(
        "the fields of `{element}` were reordered, which changes its generated constructor"
    );
    let help = format!("restore the order: {}", wording::cut(change.texts().old));
    Description::new(message, help)
}

pub(super) fn describe_field_default(element: &str, change: &Change) -> Description {
    describe_default(element, change, "data without the field")
}

pub(super) fn describe_enum_default(element: &str, change: &Change) -> Description {
    describe_default(element, change, "an unknown symbol")
}

/// Describes a changed default. `input` names the data for which readers use the default.
fn describe_default(element: &str, change: &Change, input: &str) -> Description {
    let effect = match &change.values.new {
        Some(new) => format!("is now read as `{}`", wording::cut(new)),
        None => "can no longer be read".to_owned(),
    };
    let help = format!("keep the default `{}`", wording::cut(change.texts().old));
    let edit = Description::of_change(element, change, "").message;
    Description::new(format!("{edit}, so {input} {effect}"), help)
}

//! The edits of a `.proto` file that the registry rejects: its names for them, and our words.

use crate::model::{Change, Description, Direction, OldNew};
use crate::registry::confluent::words::describe_edit;

/// Why the registry rejects an edit. Each variant is named as the registry does it.
///
/// The names fit the direction BACKWARD. For FORWARD, the registry exchanges the versions, so that
/// a new message counts as a removed one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub(super) enum ConfluentReason {
    /// The file has another package.
    PackageChanged,
    /// The file lacks a message, whether that was used or not.
    MessageRemoved,
    /// A field changes between scalar, message and map.
    FieldKindChanged,
    /// A scalar leaves its family.
    FieldScalarKindChanged,
    /// The message type of a field has another name.
    FieldNamedTypeChanged,
    /// A number, a bool or an enum has another written label.
    FieldNumericLabelChanged,
    RequiredFieldAdded,
    RequiredFieldRemoved,
    /// A oneof that keeps its name loses a number.
    OneofFieldRemoved,
    MultipleFieldsMovedToOneof,
    /// A field joins one that was in a oneof before.
    FieldMovedToExistingOneof,
}

impl ConfluentReason {
    /// Puts the rejection of a `change` to an `element` into words.
    pub(super) fn describe(
        self,
        element: &str,
        change: &Change,
        direction: Direction,
    ) -> Description {
        use Direction::{Backward, Forward};

        let values = change.texts();
        let OldNew { old, new } = values;
        match (self, direction) {
            (Self::PackageChanged, _) => describe_edit(
                &format!("the package changed from `{old}` to `{new}`"),
                "keep the package, or use a new subject",
            ),
            (Self::MessageRemoved, Backward) => describe_edit(
                &format!("message `{element}` is gone from its file"),
                "keep the message where it is and under its name, even if nothing uses it",
            ),
            (Self::MessageRemoved, Forward) => describe_edit(
                &format!("the strategy includes FORWARD, and message `{element}` is new"),
                "declare the message in a new file that this one imports, or use BACKWARD",
            ),
            (
                Self::FieldKindChanged
                | Self::FieldScalarKindChanged
                | Self::FieldNamedTypeChanged
                | Self::FieldNumericLabelChanged,
                _,
            ) => describe_edit(
                &format!("`{element}` changed from {old} to {new}"),
                "keep the field as it was, and add a new one",
            )
            .label_values(values),
            (Self::RequiredFieldAdded, Backward) | (Self::RequiredFieldRemoved, Forward) => {
                describe_edit(
                    &format!("`{element}` is a required field now"),
                    "do not make it required",
                )
            }
            (Self::RequiredFieldRemoved, Backward) | (Self::RequiredFieldAdded, Forward) => {
                describe_edit(
                    &format!("the required field `{element}` is gone"),
                    "keep the field as it was",
                )
            }
            (Self::OneofFieldRemoved, Backward) => describe_edit(
                &format!("a oneof loses the number of `{element}`"),
                "keep the field in the oneof and with its number; reserving that does not help",
            ),
            (Self::OneofFieldRemoved, Forward) => describe_edit(
                &format!("the strategy includes FORWARD, and a oneof gains `{element}`"),
                "keep the oneof as it was, or use BACKWARD",
            ),
            (Self::MultipleFieldsMovedToOneof | Self::FieldMovedToExistingOneof, Backward) => {
                describe_edit(
                    &format!("existing fields moved into oneof `{element}`"),
                    "keep existing fields outside the oneof, and add new ones to it",
                )
            }
            (Self::MultipleFieldsMovedToOneof | Self::FieldMovedToExistingOneof, Forward) => {
                describe_edit(
                    &format!("fields moved out of oneof `{element}`"),
                    "keep the fields in the oneof, and add new ones outside",
                )
            }
        }
    }
}

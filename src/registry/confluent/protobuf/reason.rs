//! The registry's reasons for rejecting a `.proto` edit, and our messages for them.

use crate::model::{Change, Description, Direction, OldNew};
use crate::registry::confluent::words::describe_edit;

/// Why the registry rejects an edit. Variants use the registry's names.
///
/// The names assume BACKWARD. For FORWARD, the registry swaps the versions, so an added message is
/// reported as removed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub(super) enum ConfluentReason {
    PackageChanged,
    /// Applies even if the message was unused.
    MessageRemoved,
    /// A field changed between scalar, message and map.
    FieldKindChanged,
    /// A scalar changed to a type in a different family.
    FieldScalarKindChanged,
    /// A field's message type has a different name.
    FieldNamedTypeChanged,
    /// The explicit label of a number, bool or enum field changed.
    FieldNumericLabelChanged,
    RequiredFieldAdded,
    RequiredFieldRemoved,
    /// A field number was removed from a oneof that kept its name.
    OneofFieldRemoved,
    MultipleFieldsMovedToOneof,
    /// A field moved into a oneof alongside a field that was already in a oneof.
    FieldMovedToExistingOneof,
}

impl ConfluentReason {
    /// Describes the rejection of `change` to `element`.
    #[expect(clippy::too_many_lines, reason = "a table with one arm per reason")]
    ///
    /// `subject` is the quoted `element`, with the name of the field that had its number before.
    pub(super) fn describe(
        self,
        element: &str,
        subject: &str,
        change: &Change,
        direction: Direction,
    ) -> Description {
        use Direction::{Backward, Forward};

        let values = change.texts();
        let OldNew { old, new } = values;
        match (self, direction) {
            (Self::PackageChanged, _) => describe_edit(
                &format!("the package changed from `{old}` to `{new}`"),
                "keep the package",
            )
            .or("use a new subject"),
            (Self::MessageRemoved, Backward) => describe_edit(
                &format!("message `{element}` was removed from its file"),
                "keep the message's name and location, even if it is unused",
            ),
            (Self::MessageRemoved, Forward) => describe_edit(
                &format!("message `{element}` was added under a strategy that includes FORWARD"),
                "declare the message in a new file and import it",
            )
            .or("use BACKWARD"),
            (
                Self::FieldKindChanged
                | Self::FieldScalarKindChanged
                | Self::FieldNamedTypeChanged
                | Self::FieldNumericLabelChanged,
                _,
            ) => describe_edit(
                &format!("{subject} changed from {old} to {new}"),
                "keep the field as it was, and add a new one",
            )
            .label_values(values),
            (Self::RequiredFieldAdded, Backward) | (Self::RequiredFieldRemoved, Forward) => {
                describe_edit(
                    &format!("`{element}` is now a required field"),
                    "do not make it required",
                )
            }
            (Self::RequiredFieldRemoved, Backward) | (Self::RequiredFieldAdded, Forward) => {
                describe_edit(
                    &format!("required field `{element}` was removed"),
                    "keep the field as it was",
                )
            }
            (Self::OneofFieldRemoved, Backward) => describe_edit(
                &format!("the field number of `{element}` was removed from its oneof"),
                "keep the field and its number in the oneof; reserving the number does not help",
            ),
            (Self::OneofFieldRemoved, Forward) => describe_edit(
                &format!("`{element}` joined a oneof under a strategy that includes FORWARD"),
                "keep the oneof as it was",
            )
            .or("use BACKWARD"),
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

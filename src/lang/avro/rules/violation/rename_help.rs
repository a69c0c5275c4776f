//! Help text for a renamed field.
//!
//! A rename can cause several violations. They share one suggestion that resolves all of them.

use crate::lang::avro::compare::diff::AvroFieldRename;
use crate::lang::avro::readability::AvroEncoding;
use crate::model::Description;

#[derive(Clone, Debug)]
pub(super) enum RenameHelp {
    Restore(String),
    RestoreOrAddAlias(String),
    RevertNameAndType { name: String, old_type: String },
}

impl RenameHelp {
    pub(super) fn new(rename: &AvroFieldRename, encoding: AvroEncoding) -> Self {
        let name = rename.names.old.clone();
        match rename.old_type.clone() {
            Some(old_type) => Self::RevertNameAndType { name, old_type },
            // JSON readers ignore aliases.
            None if rename.has_alias() || encoding == AvroEncoding::Json => Self::Restore(name),
            None => Self::RestoreOrAddAlias(name),
        }
    }

    /// Overrides the rule's help text.
    pub(super) fn apply(&self, mut description: Description) -> Description {
        description.alternatives.clear();
        description.help = match self {
            Self::Restore(name) | Self::RestoreOrAddAlias(name) => {
                format!("restore the name `{name}`")
            }
            Self::RevertNameAndType { name, old_type } => {
                format!("restore the name `{name}` and the type {old_type}")
            }
        };
        match self {
Self::RestoreOrAddAlias(name) => description.or(format!("add `\"{name}\"` to the field's `aliases`, upgrade all readers first, and use `--strategy BACKWARD`")),
_ => description,
}
    }
}

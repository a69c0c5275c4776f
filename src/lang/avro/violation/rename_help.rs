//! The help for a renamed field.
//!
//! A rename can cause several violations. They share one help, which resolves all of them.

use std::fmt;

use crate::lang::avro::diff::AvroFieldRename;
use crate::lang::avro::resolve::AvroEncoding;

#[derive(Clone, Debug)]
pub(super) enum RenameHelp {
    RestoreName(String),
    RestoreNameOrAddAlias(String),
    RestoreNameAndType { name: String, old_type: String },
}

impl RenameHelp {
    pub(super) fn new(rename: &AvroFieldRename, encoding: AvroEncoding) -> Self {
        let name = rename.names.old.clone();
        match rename.old_type.clone() {
            Some(old_type) => Self::RestoreNameAndType { name, old_type },
            // JSON readers ignore aliases.
            None if rename.has_alias() || encoding == AvroEncoding::Json => Self::RestoreName(name),
            None => Self::RestoreNameOrAddAlias(name),
        }
    }
}

impl fmt::Display for RenameHelp {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::RestoreName(name) => write!(formatter, "restore the name `{name}`"),
            Self::RestoreNameOrAddAlias(name) => write!(
                formatter,
                "restore the name `{name}`; or add `[\"{name}\"]` as the field's `aliases`, \
                 upgrade all readers first, and use `--strategy BACKWARD`"
            ),
            Self::RestoreNameAndType { name, old_type } => write!(
                formatter,
                "restore the name `{name}` and the type {old_type}"
            ),
        }
    }
}

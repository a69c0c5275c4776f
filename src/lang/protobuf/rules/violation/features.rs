//! Advice for declarations that changed only because their file did, as in a move to an edition.
//!
//! The defaults are listed in <https://protobuf.dev/editions/features/>.

use super::context::Context;
use crate::compiler::descriptor::options::OptionValue;
use crate::compiler::schema::{File, WrittenOptions};

/// A behavior that declarations inherit from their file.
#[derive(Clone, Copy, strum::Display)]
#[strum(serialize_all = "snake_case")]
pub enum Feature {
    FieldPresence,
    EnumType,
    Utf8Validation,
    MessageEncoding,
}

impl Feature {
    pub(super) fn written_in(self, options: &WrittenOptions) -> Option<String> {
        match options.read().get(&format!("features.{self}")) {
            OptionValue::Word(value) => Some(value.clone()),
            _ => None,
        }
    }

    fn value_in(self, file: &File) -> String {
        let default = match (self, &*file.dialect) {
            (Self::FieldPresence, "proto3") => "IMPLICIT",
            (Self::FieldPresence, _) => "EXPLICIT",
            (Self::EnumType, "proto2") => "CLOSED",
            (Self::EnumType, _) => "OPEN",
            (Self::Utf8Validation, "proto2") => "NONE",
            (Self::Utf8Validation, _) => "VERIFY",
            (Self::MessageEncoding, _) => "LENGTH_PREFIXED",
        };
        self.written_in(&file.options)
            .unwrap_or_else(|| default.to_owned())
    }
}

impl Context<'_, '_> {
    /// Suggests how to give `feature` its old `value` again. Returns `None` unless the cause is the
    /// file's syntax, edition or options.
    pub fn restore_feature(&self, feature: Feature, value: &str) -> Option<String> {
        let ids = self.node.declarations.both()?;
        let files = self.pools.files(ids);
        let inherited = files.map(|file| feature.value_in(file));
        let has_same_defaults =
            files.old.dialect == files.new.dialect && inherited.old == inherited.new;
        let is_overridden = feature
            .written_in(self.pools.new.options(ids.new))
            .is_some();
        if has_same_defaults || is_overridden || inherited.new == value {
            return None;
        }

        // An option of that file would also change the declarations that it already had.
        let joins_other_file = files.old.name != files.new.name
            && self.pools.old.file_named(&files.new.name).is_some();
        let name = self.name();
        let setting = format!("features.{feature} = {value}");
        let edit = match (&*files.new.dialect, value) {
            ("proto3", "EXPLICIT") => format!("mark `{name}` as `optional`"),
            ("proto2", "LEGACY_REQUIRED") => format!("mark `{name}` as `required`"),
            ("proto2" | "proto3", _) => format!("stay on {}", files.old.dialect),
            _ if inherited.old != value || joins_other_file => match feature {
                Feature::EnumType => format!("add `option {setting};` to `{name}`"),
                _ => format!("add `[{setting}]` to `{name}`"),
            },
            _ if feature.written_in(&files.new.options).is_some() => {
                format!("change the file's option to `{setting}`")
            }
            (_, "IMPLICIT") if self.had_optional_fields() => format!(
                "add `option {setting};`, and `[features.{feature} = EXPLICIT]` \
                 on the fields that were `optional`,"
            ),
            _ => format!("add `option {setting};`"),
        };
        Some(format!("{edit} to keep the old behavior"))
    }

    /// Whether the old file has proto3 `optional` fields, which would also inherit a file option.
    fn had_optional_fields(&self) -> bool {
        let pool = self.pools.old;
        self.node.declarations.old.is_some_and(|id| {
            let messages = pool.messages_of(pool.file(id));
            messages
                .flat_map(|message| &pool[message].oneofs)
                .any(|oneof| oneof.synthetic)
        })
    }
}

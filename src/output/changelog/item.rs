//! Classifies a finding, and describes it without repeating the name of its element.

use itertools::Itertools;

use crate::lang::protobuf::rules::map_changed;
use crate::model::rules::file_skipped;
use crate::model::{
    Change, ChangeKind, DeclaredNames, Finding, Level, OldNew, Property, RuleClass, Status,
};

/// The maximum length of a value in a description. Longer values, such as documentation, appear
/// only in JSON output.
const MAX_VALUE_LENGTH: usize = 80;

/// The sections of a changelog, in order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, strum::Display, serde::Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Section {
    Breaking,
    #[strum(to_string = "Not compared")]
    NotCompared,
    Removed,
    Added,
    Deprecated,
    Other,
}

/// A finding, along with the names declared in the two compared versions.
#[derive(Clone, Copy)]
pub struct Item<'a> {
    pub finding: &'a Finding,
    pub declared: &'a OldNew<DeclaredNames>,
}

impl<'a> Item<'a> {
    pub fn kind(self) -> ChangeKind {
        self.finding.kind()
    }

    pub fn noun(self) -> &'static str {
        self.finding
            .signature
            .as_ref()
            .map_or("schema", |signature| signature.noun)
    }

    pub fn reason(self) -> Option<&'a str> {
        Some(&self.finding.accepted()?.reason)
    }

    /// Returns the package, if it was added or removed together with the element.
    pub fn whole_package(self) -> Option<&'a str> {
        let package = self
            .finding
            .package
            .as_deref()
            .filter(|name| !name.is_empty())?;
        let OldNew { old, new } = self
            .declared
            .as_ref()
            .map(|names| names.packages.contains(package));
        match (self.kind(), old, new) {
            (ChangeKind::Addition, false, true) | (ChangeKind::Removal, true, false) => {
                Some(package)
            }
            _ => None,
        }
    }

    pub fn section(self) -> Section {
        let finding = self.finding;
        if finding.status == Status::Undecided
            || finding.rule.class == RuleClass::Undecided
            || *finding.rule == file_skipped::RULE
        {
            return Section::NotCompared;
        }
        if finding.level == Level::Error {
            return Section::Breaking;
        }
        match self.kind() {
            ChangeKind::Addition => Section::Added,
            ChangeKind::Removal => Section::Removed,
            ChangeKind::Other if finding.changes.iter().any(is_deprecation) => Section::Deprecated,
            ChangeKind::Other => Section::Other,
        }
    }

    /// Returns a description with code in backticks. Empty if the section title is sufficient.
    pub fn describe(self) -> String {
        let finding = self.finding;
        match self.section() {
            _ if finding.description.changelog_text.is_some() => self.message(),
            Section::Deprecated => String::new(),
            Section::Removed => self.declaration(),
            Section::Added if finding.level == Level::Info => self.declaration(),
            Section::Added => format!(
                "{} (warning: {})",
                self.declaration(),
                finding.description.message
            ),
            Section::Breaking if self.kind() == ChangeKind::Removal => {
                format!("{} removed", self.declaration())
            }
            Section::Breaking | Section::Other if self.is_plain_edit() => self.list_changes(),
            _ => self.message(),
        }
    }

    /// Whether the declaration has the same name in both versions, and the changed values speak for themselves.
    fn is_plain_edit(self) -> bool {
        let Finding {
            changes,
            level,
            signature,
            ..
        } = self.finding;
        let had_other_name = signature.iter().any(|signature| signature.had_other_name);
        if self.kind() != ChangeKind::Other || had_other_name || changes.iter().any(changes_name) {
            return false;
        }
        changes.first().is_some_and(|first| match first.property {
            Property::Content | Property::Inside(_) | Property::Oneof | Property::UnionMember => {
                false
            }
            Property::Option(_) | Property::Reserved => *level == Level::Info,
            Property::File if first.values.old.is_none() => false,
            _ => first.values.old != first.values.new,
        })
    }

    /// Lists the changed properties of the declaration itself.
    fn list_changes(self) -> String {
        let changes = self.finding.changes.iter();
        let listed = changes.filter(|change| match change.property {
            Property::Inside(_) => false,
            // A map is only `repeated` in its descriptor.
            Property::Label => *self.finding.rule != map_changed::RULE,
            _ => true,
        });
        listed.map(describe_change).join("; ")
    }

    /// Returns the finding's message, with what the report of a check shows beside it.
    fn message(self) -> String {
        let Finding {
            changes,
            description,
            element,
            rule,
            ..
        } = self.finding;
        let text = description.changelog_text.as_ref();
        let message = text.unwrap_or(&description.message);
        if let Some(Property::Option(_)) = changes.first().map(|first| &first.property)
            && let Some(consequence) = &description.consequence
            && rule.class.is_about_reading()
        {
            return format!("{message}: {consequence}");
        }

        // The message leaves out the field of a union, and if several types or packages became one, all but the first.
        let is_about_use = changes.first().is_some_and(|first| {
            matches!(first.property, Property::UnionMember | Property::UsedType)
        });
        let first_old = changes.first().and_then(|first| first.values.old.as_ref());
        let named = || description.mentioned.iter().chain(first_old);
        let mut parts = vec![message.clone()];
        for change in changes {
            let (words, name) = match (change.property.element(), &change.values.old) {
                (Some(field), _) if is_about_use => ("this changes", field),
                (_, Some(old)) if changes_name(change) && change.texts().new == element => {
                    ("also in place of", &**old)
                }
                _ => continue,
            };
            // The name is empty for types that had no package.
            if !name.is_empty() && named().all(|known| known != name) {
                parts.push(format!("{words} `{name}`"));
            }
        }
        parts.iter().unique().join("; ")
    }

    /// Describes an added or removed declaration: "method", or "field 7, `string`".
    fn declaration(self) -> String {
        let mut text = self.noun().to_owned();
        if let Some(Change {
            property: Property::Number,
            values,
            ..
        }) = self.finding.changes.first()
            && let Some(number) = values.new.as_ref().or(values.old.as_ref())
        {
            text = format!("{text} {number}");
        }
        if let Some(signature) = &self.finding.signature
            && let Some(field_type) = &signature.field_type
        {
            text = format!("{text}, `{field_type}`");
        }
        text
    }
}

fn changes_name(change: &Change) -> bool {
    use Property::{Name, Package, Parent, UsedType};
    matches!(change.property, Name | Package | Parent | UsedType)
}

fn is_deprecation(change: &Change) -> bool {
    let is_set = change
        .values
        .new
        .as_deref()
        .is_some_and(|value| value != "false");
    match &change.property {
        Property::Deprecated => is_set,
        // Avro has no built-in deprecation, but this attribute is a common convention.
        Property::Option(name) => is_set && &**name == "deprecated",
        _ => false,
    }
}

fn describe_change(change: &Change) -> String {
    let property = match &change.property {
        Property::Option(name) => format!("`{name}`"),
        other => other.to_string(),
    };
    let OldNew { old, new } = &change.values;
    let is_short = old
        .iter()
        .chain(new)
        .all(|value| value.len() <= MAX_VALUE_LENGTH && !value.contains('`'));

    if let Some(summary) = &change.union_summary {
        return format!("union {summary}");
    }
    match (old, new) {
        (Some(old), Some(new)) if is_short || !matches!(change.property, Property::Option(_)) => {
            format!("{property} changed from `{old}` to `{new}`")
        }
        (Some(_), Some(_)) => format!("{property} changed"),
        (None, Some(new)) if is_short => format!("{property} set to `{new}`"),
        (None, _) => format!("{property} added"),
        (Some(_), None) => format!("{property} removed"),
    }
}

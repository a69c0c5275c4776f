//! Classifies a finding, and describes it without repeating the name of its element.

use itertools::Itertools;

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

    /// Whether the finding only means that a schema started or stopped using a type that both
    /// versions declare. The field that refers to the type has its own finding.
    pub fn is_change_of_use(self) -> bool {
        let OldNew { old, new } = self.declared;
        let element = &self.finding.element;
        self.kind() != ChangeKind::Other
            && self.finding.rule.class == RuleClass::Info
            && old.types.contains(element)
            && new.types.contains(element)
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
            Section::Breaking | Section::Other if self.kind() == ChangeKind::Other => {
                self.describe_edit()
            }
            _ => finding.description.message.clone(),
        }
    }

    /// Describes the old and new values, falling back to the rule's message when the values alone
    /// do not explain the problem.
    fn describe_edit(self) -> String {
        let Finding {
            changes,
            description,
            rule,
            ..
        } = self.finding;
        let change = match &changes[..] {
            [] => return description.message.clone(),
            [json, name]
                if json.property == Property::JsonName && name.property == Property::Name =>
            {
                name
            }
            [first, ..] => first,
        };

        match (&change.property, &description.consequence) {
            (Property::Option(_), Some(consequence)) if rule.class.is_about_reading() => {
                format!("{}: {consequence}", description.message)
            }
            (Property::Content | Property::Inside(_), _) => description.message.clone(),
            _ if self.finding.level == Level::Info => {
                changes.iter().map(describe_change).join("; ")
            }
            (Property::Option(_) | Property::Oneof | Property::Reserved, _) => {
                description.message.clone()
            }
            _ if change.values.old == change.values.new => description.message.clone(),
            _ => describe_change(change),
        }
    }

    /// Describes an added or removed declaration: "method", or "field 7, `string`".
    fn declaration(self) -> String {
        let mut text = self.noun().to_owned();
        if let Some(Change {
            property: Property::Number,
            values,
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

    if change.property == Property::Type
        && let Some(members) = change.describe_union()
    {
        return format!("union {members}");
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

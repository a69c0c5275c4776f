//! The rules of `buf breaking`, and which of our findings stand for them.
//!
//! The table is `rules.txt`. Each line has a rule of buf, its categories in version 2, and its
//! counterparts:
//!
//! ```text
//! RPC_NO_DELETE        | FILE PACKAGE | METHOD_REMOVED
//! FILE_SAME_GO_PACKAGE | FILE PACKAGE | GENERATED_CODE_CHANGED:file:go_package
//! ```
//!
//! Most of our rules are wider than those of buf. So a counterpart can go on with kinds of
//! declarations, and then with properties. Rules of buf that fail for the same change must spell
//! its counterpart in the same way.

use itertools::Itertools;
use serde::Deserialize;

use crate::model::Rule;
use crate::wording;

/// The deprecated rules of buf, each with a rule that it now stands for.
const REPLACEMENTS: [(&str, &str); 5] = [
    ("FIELD_SAME_CTYPE", "FIELD_SAME_CPP_STRING_TYPE"),
    ("FIELD_SAME_LABEL", "FIELD_SAME_CARDINALITY"),
    ("FIELD_SAME_LABEL", "FIELD_WIRE_COMPATIBLE_CARDINALITY"),
    ("FIELD_SAME_LABEL", "FIELD_WIRE_JSON_COMPATIBLE_CARDINALITY"),
    (
        "FILE_SAME_JAVA_STRING_CHECK_UTF8",
        "FIELD_SAME_JAVA_UTF8_VALIDATION",
    ),
];

/// The `version` of a `buf.yaml`, which decides what its categories contain.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub enum BufVersion {
    /// The oldest one, which buf also assumes if a file names none.
    #[default]
    V1Beta1,
    V1,
    V2,
}

impl TryFrom<String> for BufVersion {
    type Error = &'static str;

    fn try_from(name: String) -> Result<Self, Self::Error> {
        match name.as_str() {
            "v1beta1" => Ok(Self::V1Beta1),
            "v1" => Ok(Self::V1),
            "v2" => Ok(Self::V2),
            _ => Err("the known values of `version` are v1beta1, v1 and v2"),
        }
    }
}

/// A rule of buf.
#[derive(Clone, Copy, Debug)]
pub struct BufRule {
    /// Its name, such as `RPC_NO_DELETE`.
    pub id: &'static str,
    /// The categories that contain it, such as `FILE`, separated by spaces.
    categories: &'static str,
    /// Its counterparts, separated by spaces.
    counterparts: &'static str,
}

impl BufRule {
    /// Returns all rules of buf.
    pub fn all() -> impl Iterator<Item = Self> {
        include_str!("rules.txt").lines().filter_map(Self::parse)
    }

    /// Parses a line of the table. A comment has no columns, so the result is `None`.
    fn parse(line: &'static str) -> Option<Self> {
        let mut columns = line.split('|').map(str::trim);
        Some(Self {
            id: columns.next()?,
            categories: columns.next()?,
            counterparts: columns.next()?,
        })
    }

    /// Returns the rules that a version has, with their categories in it. Deprecated rules have no
    /// categories, and are left out.
    pub(super) fn in_version(version: BufVersion) -> impl Iterator<Item = Self> {
        let rules = Self::all().map(move |rule| Self {
            categories: rule.categories_in(version),
            ..rule
        });
        rules.filter(|rule| !rule.categories.is_empty())
    }

    /// Returns the categories that contain the rule in a version. The table has those of version 2.
    fn categories_in(self, version: BufVersion) -> &'static str {
        use BufVersion::{V1, V1Beta1};

        match (version, self.id) {
            (
                V1Beta1 | V1,
                "ENUM_VALUE_SAME_JSON_NAME"
                | "EXTENSION_NO_DELETE"
                | "FIELD_SAME_DEFAULT"
                | "PACKAGE_EXTENSION_NO_DELETE",
            )
            | (V1Beta1, "FIELD_WIRE_COMPATIBLE_TYPE" | "FIELD_WIRE_JSON_COMPATIBLE_TYPE") => "",
            (V1Beta1, "FIELD_SAME_CARDINALITY" | "FIELD_SAME_TYPE") => {
                "FILE PACKAGE WIRE_JSON WIRE"
            }
            (V1Beta1, "FILE_SAME_PACKAGE") => "FILE",
            _ => self.categories,
        }
    }

    /// Returns the rule with this name. Case does not matter.
    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|rule| wording::is_same_name(rule.id, name))
    }

    /// Whether a name in `buf.yaml` means just this rule, or is a former name of it.
    pub(super) fn has_name(&self, name: &str) -> bool {
        name == self.id || REPLACEMENTS.contains(&(name, self.id))
    }

    /// Whether a name in `buf.yaml` means this rule or one of its categories.
    pub(super) fn is_meant_by(&self, name: &str) -> bool {
        self.has_name(name) || self.categories.split_whitespace().contains(name)
    }

    /// Returns our findings for the changes that it fails, the closest ones first.
    pub(super) fn counterparts(&self) -> impl Iterator<Item = Counterpart> + use<> {
        self.counterparts
            .split_whitespace()
            .filter_map(Counterpart::parse)
    }

    /// Returns our rules for the changes that it fails, the closest one first.
    pub fn our_rules(&self) -> impl Iterator<Item = &'static Rule> + use<> {
        let counterparts = self.counterparts();
        counterparts.map(|counterpart| counterpart.rule).unique()
    }
}

/// Some or all findings of one of our rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Counterpart {
    pub rule: &'static Rule,
    /// The values of `kind` in `[[allow]]`, separated by commas.
    kinds: &'static str,
    /// The values of `property` in `[[allow]]`, separated by commas.
    properties: &'static str,
}

impl Counterpart {
    fn parse(text: &'static str) -> Option<Self> {
        let mut parts = text.split(':');
        Some(Self {
            rule: Rule::named(parts.next()?).ok()?,
            kinds: parts.next().unwrap_or_default(),
            properties: parts.next().unwrap_or_default(),
        })
    }

    /// Returns the kinds of declarations that the findings are about. If there are none, the
    /// findings can be about any kind.
    pub fn kinds(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.kinds.split_terminator(',')
    }

    /// Returns patterns for the properties that the findings change. If there are none, the
    /// findings can change any property.
    pub fn properties(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.properties.split_terminator(',')
    }
}

#[cfg(test)]
mod tests {
    use super::{BufRule, Counterpart};
    use crate::model::ElementKind;

    #[test]
    fn all_counterparts_exist() {
        assert!(BufRule::all().count() > 60);
        for rule in BufRule::all() {
            for text in rule.counterparts.split_whitespace() {
                let counterpart = Counterpart::parse(text).expect(text);
                for kind in counterpart.kinds() {
                    assert!(kind.parse::<ElementKind>().is_ok(), "{text}");
                }
            }
        }
    }
}

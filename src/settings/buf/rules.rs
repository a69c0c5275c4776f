//! Maps the rules of `buf breaking` to our findings.
//!
//! Each line of `rules.txt` lists a buf rule, its v2 categories, and its counterparts:
//!
//! ```text
//! RPC_NO_DELETE        | FILE PACKAGE | METHOD_REMOVED
//! FILE_SAME_GO_PACKAGE | FILE PACKAGE | GENERATED_CODE_CHANGED:file:go_package
//! ```
//!
//! Most of our rules are broader than buf's, so a counterpart can be narrowed with
//! `RULE:kinds:properties`. If several buf rules detect the same change, they must spell its
//! counterpart identically.

use itertools::Itertools;

use crate::model::Rule;
use crate::vfs::buf::BufVersion;
use crate::wording;

/// Deprecated buf rules and their replacements.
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

/// A `buf breaking` rule.
#[derive(Clone, Copy, Debug)]
pub struct BufRule {
    /// For example, `RPC_NO_DELETE`.
    pub id: &'static str,
    /// Space-separated categories, such as `FILE PACKAGE`.
    categories: &'static str,
    /// Space-separated counterparts.
    counterparts: &'static str,
}

impl BufRule {
    pub fn all() -> impl Iterator<Item = Self> {
        include_str!("rules.txt").lines().filter_map(Self::parse)
    }

    /// Parses a line of `rules.txt`. Returns `None` for comments, which have no columns.
    fn parse(line: &'static str) -> Option<Self> {
        let mut columns = line.split('|').map(str::trim);
        Some(Self {
            id: columns.next()?,
            categories: columns.next()?,
            counterparts: columns.next()?,
        })
    }

    /// Returns the rules and their categories in `version`. Omits deprecated rules, which have no
    /// categories.
    pub(super) fn in_version(version: BufVersion) -> impl Iterator<Item = Self> {
        let rules = Self::all().map(move |rule| Self {
            categories: rule.categories_in(version),
            ..rule
        });
        rules.filter(|rule| !rule.categories.is_empty())
    }

    /// Returns the rule's categories in `version`. `rules.txt` only lists them for v2.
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

    /// Looks up a rule by name, ignoring case.
    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|rule| wording::is_same_name(rule.id, name))
    }

    /// Whether `name` is this rule's ID or a deprecated alias.
    pub(super) fn has_name(&self, name: &str) -> bool {
        name == self.id || REPLACEMENTS.contains(&(name, self.id))
    }

    /// Whether `name` refers to this rule or one of its categories.
    pub(super) fn is_meant_by(&self, name: &str) -> bool {
        self.has_name(name) || self.categories.split_whitespace().contains(name)
    }

    /// Returns this rule's counterparts, closest match first.
    pub(super) fn counterparts(&self) -> impl Iterator<Item = Counterpart> + use<> {
        self.counterparts
            .split_whitespace()
            .filter_map(Counterpart::parse)
    }

    /// Returns our rules that detect the same changes, closest match first.
    pub fn our_rules(&self) -> impl Iterator<Item = &'static Rule> + use<> {
        let counterparts = self.counterparts();
        counterparts.map(|counterpart| counterpart.rule).unique()
    }
}

/// One of our rules, optionally narrowed to certain declaration kinds and properties.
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

    /// Returns the declaration kinds to match. An empty list matches any kind.
    pub fn kinds(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.kinds.split_terminator(',')
    }

    /// Returns the property patterns to match. An empty list matches any property.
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

//! The rules of `buf breaking`, and our counterparts, for teams that come from buf.
//!
//! The table is `buf_rules.txt`. Each line has a rule of buf, its categories, and our rules for the
//! same changes:
//!
//! ```text
//! FIELD_NO_DELETE     | CSR FILE PACKAGE | FIELD_REMOVED NOT_RESERVED
//! EXTENSION_NO_DELETE | FILE             | part of FIELD_REMOVED
//! ```

use crate::model::Rule;
use crate::wording;

/// A rule of buf.
#[derive(Clone, Copy, Debug)]
pub struct BufRule {
    /// Its name, such as `RPC_NO_DELETE`.
    pub id: &'static str,
    /// The categories that contain it, such as `FILE`, separated by spaces.
    categories: &'static str,
    /// The ids of our rules for the same changes, separated by spaces.
    counterpart_ids: &'static str,
    /// Whether it is only a small part of our counterpart. An exception for it must then not turn
    /// off our whole rule.
    pub is_special_case: bool,
}

impl BufRule {
    /// Returns all rules of buf.
    pub fn all() -> impl Iterator<Item = Self> {
        include_str!("buf_rules.txt")
            .lines()
            .filter_map(Self::parse)
    }

    /// Parses a line of the table. A comment has no columns, so the result is `None`.
    fn parse(line: &'static str) -> Option<Self> {
        let mut columns = line.split('|').map(str::trim);
        let id = columns.next()?;
        let categories = columns.next()?;
        let counterparts = columns.next()?;

        let wider_rules = counterparts.strip_prefix("part of ");
        Some(Self {
            id,
            categories,
            counterpart_ids: wider_rules.unwrap_or(counterparts),
            is_special_case: wider_rules.is_some(),
        })
    }

    /// Returns the rule with this name. Case does not matter.
    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|rule| wording::is_same_name(rule.id, name))
    }

    /// Whether a list in `buf.yaml` names this rule or one of its categories.
    pub fn is_in(&self, names: &[String]) -> bool {
        names
            .iter()
            .any(|name| name == self.id || self.has_category(name))
    }

    fn has_category(&self, name: &str) -> bool {
        self.categories
            .split_whitespace()
            .any(|category| category == name)
    }

    /// Returns our rules for the same changes, the closest one first.
    pub fn counterparts(&self) -> impl Iterator<Item = &'static Rule> + use<> {
        self.counterpart_ids
            .split_whitespace()
            .filter_map(|id| Rule::named(id).ok())
    }
}

#[cfg(test)]
mod tests {
    use super::{BufRule, Rule};

    #[test]
    fn all_counterparts_exist() {
        assert!(BufRule::all().count() > 60);
        for rule in BufRule::all() {
            for id in rule.counterpart_ids.split_whitespace() {
                assert!(Rule::named(id).is_ok(), "{}: {id}", rule.id);
            }
        }
    }
}

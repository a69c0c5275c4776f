//! The rules of `buf breaking`, and our counterparts. The table is `buf_rules.txt`.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use crate::model::Rule;
use crate::wording;

/// A rule of buf.
#[derive(Clone, Copy, Debug)]
pub struct BufRule {
    /// Its name, such as `RPC_NO_DELETE`.
    pub id: &'static str,
    categories: &'static str,
    counterparts: &'static str,
}

impl BufRule {
    /// All of them.
    pub fn all() -> impl Iterator<Item = Self> {
        include_str!("buf_rules.txt").lines().filter_map(|line| {
            let mut columns = line.split('|').map(str::trim);
            Some(Self {
                id: columns.next()?,
                categories: columns.next()?,
                counterparts: columns.next()?,
            })
        })
    }

    /// The one with this name. Case does not matter.
    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|it| wording::is_same_name(it.id, name))
    }

    /// Whether one of the names is its own, or that of one of its categories.
    pub fn is_in(&self, names: &[String]) -> bool {
        let mut own = self.categories.split_whitespace().chain([self.id]);
        own.any(|own| names.iter().any(|it| it == own))
    }

    /// Whether it is only a small part of our counterpart, which an exception for it must therefore not turn off.
    pub fn is_special_case(&self) -> bool {
        self.counterparts.starts_with("part of ")
    }

    /// Our rules for the same changes, the closest one first.
    pub fn counterparts(&self) -> impl Iterator<Item = &'static Rule> + use<> {
        let ids = self
            .counterparts
            .trim_start_matches("part of ")
            .split_whitespace();
        ids.filter_map(|id| Rule::named(id).ok())
    }
}

#[cfg(test)]
mod tests {
    use super::BufRule;

    #[test]
    fn all_counterparts_exist() {
        assert!(BufRule::all().count() > 60);
        for rule in BufRule::all() {
            assert_eq!(
                rule.counterparts().count(),
                rule.counterparts
                    .trim_start_matches("part of ")
                    .split_whitespace()
                    .count(),
                "{}",
                rule.id
            );
        }
    }
}

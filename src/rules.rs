//! The list of all rules.
//!
//! Each rule has a source file and a page in the `rules` directory of its language, its registry
//! or `model`.

use crate::lang::Language;
use crate::model::rules::FILE_RULES;
use crate::model::{Rule, UnknownName};
use crate::registry::pulsar;
use crate::wording;

/// Returns all rules, Protobuf rules first.
pub fn all() -> impl Iterator<Item = &'static Rule> {
    Language::all()
        .flat_map(Language::rules)
        .copied()
        .chain(pulsar::rules::RULES.iter().copied())
        .chain(FILE_RULES.iter().copied())
}

impl Rule {
    /// Returns all rules.
    pub fn all() -> impl Iterator<Item = &'static Self> {
        all()
    }

    /// Looks up a rule by ID, ignoring case and treating `-` as `_`.
    ///
    /// # Errors
    ///
    /// Fails if the rule does not exist. The error suggests a similar ID if possible.
    pub fn named(name: &str) -> Result<&'static Self, UnknownName> {
        if let Some(rule) = all().find(|rule| wording::is_same_name(rule.id, name)) {
            return Ok(rule);
        }

        let help = match wording::nearest(name, all().map(|rule| rule.id)) {
            Some(nearest) => format!("did you mean `{nearest}`?"),
            None => "`protoward explain` lists all rules".to_owned(),
        };
        let name = wording::cut(name);
        Err(UnknownName(format!("unknown rule `{name}`; {help}")))
    }
}

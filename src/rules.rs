//! The list of all rules, for looking one up by its name and for listing them.
//!
//! Each rule is a file and a page in the `rules` folder of `protobuf`, `avro`, `pulsar` or
//! `source`. This is the first module that may use all four.

use crate::model::{Rule, UnknownName};
use crate::{avro, protobuf, pulsar, source, wording};

/// Returns all rules, starting with those for Protobuf.
pub fn all() -> impl Iterator<Item = &'static Rule> {
    protobuf::rules::RULES
        .iter()
        .copied()
        .chain(avro::rules::RULES.iter().copied())
        .chain(pulsar::rules::RULES.iter().copied())
        .chain(source::rules::RULES.iter().copied())
}

impl Rule {
    /// Returns all rules.
    pub fn all() -> impl Iterator<Item = &'static Self> {
        all()
    }

    /// Returns the rule with this id. Case does not matter, and `-` is the same as `_`.
    ///
    /// # Errors
    ///
    /// Fails if there is no such rule. The message suggests one with a similar id, if there is any.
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

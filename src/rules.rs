//! The list of all rules. Each is a file and a page in the `rules` folder of `protobuf`, `avro`, `pulsar` or `source`.

use crate::model::Rule;
use crate::protobuf::rules::{DIFF_RULES, READ_RULES};
use crate::{avro, pulsar, source, wording};

/// All rules.
pub fn all() -> impl Iterator<Item = &'static Rule> {
    let protobuf = READ_RULES
        .iter()
        .map(|it| &it.rule)
        .chain(DIFF_RULES.iter().map(|it| &it.rule));
    let others = [
        avro::rules::RULES,
        pulsar::rules::RULES,
        source::rules::RULES,
    ];
    protobuf.chain(others.into_iter().flatten().copied())
}

impl Rule {
    /// The rule with this id. Case does not matter, and `-` is the same as `_`.
    ///
    /// # Errors
    ///
    /// If there is none. The message suggests one.
    pub fn named(name: &str) -> Result<&'static Self, String> {
        all()
            .find(|rule| wording::is_same_name(rule.id, name))
            .ok_or_else(|| {
                let help = match wording::nearest(name, all().map(|rule| rule.id)) {
                    Some(nearest) => format!("did you mean `{nearest}`?"),
                    None => "`protoward explain` lists all rules".to_owned(),
                };
                format!("unknown rule `{}`; {help}", wording::cut(name))
            })
    }
}

//! `protoward explain`: the list of rules, or a page. A rule of buf leads to the page of its counterpart.

use crate::model::Rule;
use crate::output::{Style, explain};
use crate::settings::BufRule;
use crate::wording;

/// A rule of ours, or one of buf.
#[derive(Clone, Copy, Debug)]
pub enum Topic {
    Own(&'static Rule),
    Buf(BufRule),
}

impl Topic {
    /// The rule with this name.
    pub fn named(name: &str) -> Result<Self, String> {
        BufRule::named(name)
            .map_or_else(|| Rule::named(name).map(Self::Own), |it| Ok(Self::Buf(it)))
    }
}

/// Returns the text to print.
pub fn run(topic: Option<Topic>, style: Style) -> String {
    match topic {
        None => explain::list(style),
        Some(Topic::Own(rule)) => explain::page(rule, style),
        Some(Topic::Buf(rule)) => match rule.counterparts().next() {
            None => format!(
                "buf's `{}` has no counterpart: such changes are not reported.\n",
                rule.id
            ),
            Some(closest) => {
                let all = wording::list(rule.counterparts().map(|it| it.id));
                format!(
                    "buf's `{}` corresponds to {all}.\n\n{}",
                    rule.id,
                    explain::page(closest, style)
                )
            }
        },
    }
}

//! `protoward explain`: the list of rules, or a page. A rule of buf leads to the page of its
//! counterpart.

use crate::cli::args::RuleToExplain;
use crate::output::{Style, explain};
use crate::settings::BufRule;
use crate::wording;

/// Returns the text to print: the page of a rule, or else the list of all rules.
pub fn run(rule: Option<RuleToExplain>, style: Style) -> String {
    match rule {
        None => explain::list(style),
        Some(RuleToExplain::Ours(rule)) => explain::page(rule, style),
        Some(RuleToExplain::Buf(rule)) => explain_buf_rule(rule, style),
    }
}

/// Names our counterparts of one of buf's rules, and shows the page of the closest one.
fn explain_buf_rule(rule: BufRule, style: Style) -> String {
    let id = rule.id;
    let Some(closest) = rule.our_rules().next() else {
        return format!("buf's `{id}` has no counterpart: such changes are not reported.\n");
    };

    let counterparts = wording::list(rule.our_rules().map(|ours| ours.id));
    let page = explain::page(closest, style);
    format!("buf's `{id}` corresponds to {counterparts}.\n\n{page}")
}

#![doc = include_str!("service_removed.md")]

use super::{Change, Rule};

/// The rule.
pub static RULE: Rule = Rule {
    id: "SERVICE_REMOVED",
    summary: "a service was removed, or its full name changed",
    page: include_str!("service_removed.md"),
    consequence: Some(|_, _| "old clients get the error UNIMPLEMENTED".to_owned()),
    labels,
    message,
    help,
    ..Rule::DEFAULT
};

fn labels(change: &Change) -> [String; 2] {
    if change.proposed == "absent" {
        return [String::new(), format!("without `{}` now", change.name())];
    }
    super::labels(&format!("`{}`", change.element), &format!("`{}`", change.proposed))
}

fn message(change: &Change) -> String {
    let Change { element, proposed, .. } = change;
    if let Some([removed, _]) = &change.copies {
        return format!("service `{element}` was removed from `{removed}`");
    }
    match &**proposed {
        "absent" => format!("service `{element}` was removed"),
        _ => format!("service `{element}` was renamed to `{proposed}`"),
    }
}

fn help(change: &Change) -> String {
    if let Some([removed, kept]) = &change.copies {
        return format!("`{kept}` has a copy; if that is what the server uses, add `--exclude ./{removed}`");
    }
    match &*change.proposed {
        _ if change.was_removed => {
            "older versions have it: restore it, or accept the change (`-v` shows how)".to_owned()
        }
        "absent" => "keep it, marked as deprecated, until no client calls it any more".to_owned(),
        now => format!("keep it alongside `{now}` until no client calls it any more"),
    }
}

//! The details shown below a finding's message: its impact on values, and the affected versions,
//! messages and methods.

use itertools::Itertools;

use super::{Severity, impact};
use crate::model::{Finding, Profile, SubjectResult, UsedBy};
use crate::output::parts::words::{self, Detail};
use crate::wording;

/// The maximum number of older versions, or of copies, listed by name.
const MAX_NAMED: usize = 3;

/// Returns a finding's details in display order, excluding the help.
pub(super) fn finding_details(subject: Option<&SubjectResult>, finding: &Finding) -> Vec<Detail> {
    let mut details = Vec::new();

    if let Some(difference) = &finding.description.difference {
        details.push(Detail::new("difference", difference));
    }
    if let Some(reason) = finding.accepted() {
        let keyword = Severity::from_finding(finding).word();
        details.push(Detail::new(keyword, reason.to_string()));
    }
    details.extend(essential_details(subject, finding));
    if let Some(reasons) = registry_reasons(finding) {
        details.push(Detail::new("registry", format!("rejected as {reasons}")));
    }

    if let Some(versions) = list_older_versions(finding) {
        details.push(Detail::new("also affects", versions));
    }
    if let Some(messages) = list_users(finding.used_by.as_ref()) {
        details.push(Detail::new("used by", messages));
    }
    if let Some(methods) = list_users(finding.methods.as_ref()) {
        details.push(Detail::new("methods", methods));
    }

    // The broker's field path starts at a root message. It already names the key or value
    // component, so don't repeat that.
    if subject.is_some_and(|subject| subject.root.is_some())
        && let Some(path) = broker_path(finding)
    {
        details.push(Detail::new("path", path));
    } else if let Some(component) = finding.component {
        details.push(Detail::new("component", component.to_string()));
    }
    details
}

/// Returns a finding's impact, its copies and, if its file is excluded, the reason for reporting it.
pub(super) fn essential_details(subject: Option<&SubjectResult>, finding: &Finding) -> Vec<Detail> {
    let profile = subject.map_or(Profile::default(), |subject| subject.profile);
    let mut details = impact::describe(finding, profile);
    if !finding.copies.is_empty() {
        let names = finding
            .copies
            .iter()
            .take(MAX_NAMED)
            .map(ToString::to_string);
        details.push(Detail::new(
            "also in",
            words::abridged_list(names, finding.copies.len(), "file"),
        ));
    }
    if let Some(user) = &finding.checked_user {
        let reason = format!("excluded, but reported because `{user}` uses it");
        details.push(Detail::new("note", reason));
    }
    details
}

/// Lists the registry's reason codes, if any.
pub(super) fn registry_reasons(finding: &Finding) -> Option<String> {
    if finding.registry_reasons.is_empty() {
        return None;
    }
    Some(wording::join_with_and(&finding.registry_reasons))
}

/// Lists the affected versions other than the newest, if any: `v9.proto, v8.proto, v7.proto and 6
/// other versions`.
fn list_older_versions(finding: &Finding) -> Option<String> {
    let newest = finding.newest().existing.as_ref();
    let older: Vec<_> = finding
        .occurrences
        .iter()
        .sorted_by_key(|occurrence| occurrence.age)
        .filter_map(|occurrence| occurrence.existing.as_ref())
        .unique()
        .filter(|version| Some(*version) != newest)
        .collect();
    if older.is_empty() {
        return None;
    }

    let names = older.iter().take(MAX_NAMED).map(|version| version.name());
    Some(words::abridged_list(names, older.len(), "version"))
}

/// Returns an abridged list of the messages or methods that use a declaration, if any.
fn list_users(users: Option<&UsedBy>) -> Option<String> {
    let users = users?;
    if users.count == 0 {
        return None;
    }

    // If the names do not all fit, reserve one item for the trailing `5 other messages`.
    let max_items = users.kind.max_shown();
    let limit = if users.count > max_items {
        max_items - 1
    } else {
        max_items
    };
    let names = users.first.iter().take(limit).cloned();
    Some(words::abridged_list(names, users.count, users.kind.noun()))
}

/// Returns the path to search for in the broker's log: `shop.Order.id, field 1 (key)`. Returns
/// `None` unless the broker rejects the change and logs a path.
fn broker_path(finding: &Finding) -> Option<String> {
    let facts = &finding.occurrences.first()?.facts;

    let mut path = facts.path.clone()?;
    if let Some(number) = facts.field {
        path = format!("{path}, field {number}");
    }
    if let Some(component) = finding.component {
        path = format!("{path} ({component})");
    }
    Some(path)
}

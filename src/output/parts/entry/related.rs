//! Groups the findings that come from one edit, so that text output shows one snippet for them.

use foldhash::HashMap;
use itertools::Itertools;

use super::{Entry, EntrySource, Severity};
use crate::model::{ChangeKind, Finding, Origin};
use crate::output::parts::view::ResultView;
use crate::output::parts::words::Detail;
use crate::wording;

/// A relationship between two findings that shows they come from the same edit.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Relation<'a> {
    SameDeclaration(&'a str, Option<&'a Origin>),
    TypeOfRemovedCall(&'a str),
    InRemovedPackage(&'a str),
}

/// The most severe finding for an edit, along with its related findings.
pub struct EditGroup<'a> {
    main: Entry<'a>,
    related: Vec<Entry<'a>>,
}

impl EditGroup<'_> {
    pub fn entry(&self) -> Entry<'_> {
        Entry {
            related: &self.related,
            ..self.main
        }
    }
}

/// Groups open errors and warnings. The groups keep the order of their main findings.
pub fn group_by_edit<'a>(entries: &[Entry<'a>]) -> Vec<EditGroup<'a>> {
    let mut groups: Vec<Option<EditGroup<'a>>> = entries.iter().map(|_| None).collect();
    let mut leaders = HashMap::default();
    let by_priority = entries
        .iter()
        .enumerate()
        .sorted_by_key(|(_, entry)| (entry.severity, !is_about_reading(entry)));
    for (index, &entry) in by_priority {
        let leader: Option<usize> =
            followed(&entry).find_map(|relation| leaders.get(&relation).copied());
        if let Some(group) = leader.and_then(|leader| groups[leader].as_mut()) {
            group.related.push(entry);
            continue;
        }
        for relation in relations(&entry) {
            leaders.entry(relation).or_insert(index);
        }
        groups[index] = Some(EditGroup {
            main: entry,
            related: Vec::new(),
        });
    }
    groups.into_iter().flatten().collect()
}

fn is_about_reading(entry: &Entry<'_>) -> bool {
    entry
        .finding()
        .is_some_and(|finding| finding.rule.class.is_about_reading())
}

/// Returns the keys under which other findings can join this entry's group.
fn relations<'a>(entry: &Entry<'a>) -> Vec<Relation<'a>> {
    let (
        Severity::Error | Severity::Warning,
        EntrySource::Finding(Some(ResultView::Check(result)), finding),
    ) = (entry.severity, entry.source)
    else {
        return Vec::new();
    };

    let mut relations = Vec::new();
    // Don't group findings in a `KEY_VALUE` schema by name, because its key and value can declare
    // the same names.
    if finding.component.is_none() {
        relations.push(Relation::SameDeclaration(&finding.element, entry.file()));
    }
    if finding.kind() == ChangeKind::Removal {
        relations.push(Relation::TypeOfRemovedCall(&finding.element));
        relations.extend(
            finding
                .used_types
                .iter()
                .map(|name| Relation::TypeOfRemovedCall(name)),
        );
        let package = finding
            .package
            .as_deref()
            .filter(|name| !result.declared.new.packages.contains(*name));
        relations.extend(package.map(Relation::InRemovedPackage));
    }
    relations
}

/// Returns the keys under which this entry can join another group. Removed methods and services
/// keep their own entries.
fn followed<'a>(entry: &Entry<'a>) -> impl Iterator<Item = Relation<'a>> {
    let stands_alone = is_about_reading(entry);
    relations(entry)
        .into_iter()
        .filter(move |relation| !stands_alone || matches!(relation, Relation::SameDeclaration(..)))
}

/// Returns a line for each related finding about the same declaration, and one for all types that
/// were removed with it.
pub(super) fn details(main: &Finding, related: &[Entry<'_>]) -> Vec<Detail> {
    let (same, removed): (Vec<&Entry<'_>>, Vec<_>) = related
        .iter()
        .partition(|entry| entry.element() == main.element);
    let mut details = Vec::new();
    for entry in same {
        details.push(Detail::new(
            "also",
            format!("{}: {}", entry.heading(), entry.sentence()),
        ));
    }
    if !removed.is_empty() {
        let names = wording::list(removed.iter().map(|entry| entry.element()).unique());
        let headings = removed
            .iter()
            .map(|entry| entry.heading())
            .unique()
            .join(", ");
        details.push(Detail::new("also removed", format!("{names} ({headings})")));
    }
    details
}

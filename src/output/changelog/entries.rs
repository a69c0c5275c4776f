//! Groups findings into the entries of a changelog.

use std::cmp::Reverse;
use std::sync::LazyLock;

use foldhash::HashSet;
use itertools::Itertools;

use super::item::{Item, Section};
use crate::model::rules::file_skipped;
use crate::model::{Change, ChangeKind, CheckReport, DeclaredNames, Level, OldNew, Property};
use crate::output::parts::printer::Verbosity;
use crate::output::parts::words::count;

/// The minimum number of declarations with a change to the same option for them to share one
/// changelog entry.
const MIN_OPTION_GROUP: usize = 4;

/// One line of a changelog.
pub struct ChangelogLine<'a> {
    pub section: Section,
    /// The name of a declaration, a package or an option.
    pub name: String,
    /// The description of the change, with code in backticks. May be empty.
    pub description: String,
    pub items: Vec<Item<'a>>,
}

impl<'a> ChangelogLine<'a> {
    fn single(item: Item<'a>) -> Self {
        Self::new(&item.finding.scoped_element(), item.describe(), vec![item])
    }

    fn new(name: &str, description: String, items: Vec<Item<'a>>) -> Self {
        let section = items
            .iter()
            .map(|item| item.section())
            .min()
            .unwrap_or(Section::Other);
        Self {
            section,
            name: name.to_owned(),
            description,
            items,
        }
    }

    pub fn level(&self) -> Level {
        self.items
            .iter()
            .map(|item| item.finding.level)
            .max()
            .unwrap_or(Level::Info)
    }

    pub fn is_in_accept_file(&self) -> bool {
        let mut items = self.items.iter();
        items.any(|item| item.finding.is_in_accept_file())
    }

    /// Returns the acceptance reasons if every finding at the highest level is accepted.
    pub fn accepted(&self) -> Option<String> {
        let level = self.level();
        let worst = self.items.iter().filter(|item| item.finding.level == level);
        let reasons: Option<Vec<_>> = worst.map(|item| item.reason()).collect();
        Some(reasons?.into_iter().unique().join("; "))
    }
}

/// The declarations of a file that was not compared.
static NO_NAMES: LazyLock<OldNew<DeclaredNames>> = LazyLock::new(OldNew::default);

/// Key for grouping findings into one changelog entry.
#[derive(PartialEq, Eq, Hash)]
enum LineKey<'a> {
    Package {
        name: &'a str,
        verb: &'static str,
    },
    Option {
        name: &'a str,
        verb: &'static str,
        level: Level,
        reason: Option<&'a str>,
    },
    Ungrouped,
}

/// Returns the entries of all subjects, sorted by section, level and name.
pub fn entries(report: &CheckReport, verbosity: Verbosity) -> Vec<ChangelogLine<'_>> {
    let mut items = unique_items(report);
    if verbosity != Verbosity::Verbose {
        drop_payloads(&mut items);
    }
    let edited = edited_packages(&items);
    let groups = items.into_iter().into_group_map_by(|item| match verbosity {
        Verbosity::Verbose => LineKey::Ungrouped,
        _ => group_key(*item, &edited),
    });

    let mut entries = Vec::new();
    for (key, items) in groups {
        match key {
            LineKey::Package { name, verb } => {
                let description = format!("package {verb} ({})", count_nouns(&items));
                entries.push(ChangelogLine::new(name, description, items));
            }
            LineKey::Option { name, verb, .. } if items.len() >= MIN_OPTION_GROUP => {
                let description = format!("{verb} {}", count_nouns(&items));
                entries.push(ChangelogLine::new(name, description, items));
            }
            _ => entries.extend(items.into_iter().map(ChangelogLine::single)),
        }
    }
    entries.sort_by_cached_key(|entry| {
        (
            entry.section,
            Reverse(entry.level()),
            entry.name.clone(),
            entry.description.clone(),
            entry.accepted(),
        )
    });
    entries
}

/// Deduplicates changes, keeping the highest level. Duplicates arise when subjects or schemas share
/// a type.
fn unique_items(report: &CheckReport) -> Vec<Item<'_>> {
    let mut items = Vec::new();
    for result in &report.subjects {
        let declared = &result.declared;
        items.extend(
            result
                .subject
                .findings
                .iter()
                .map(|finding| Item { finding, declared }),
        );
    }
    for finding in &report.findings {
        if *finding.rule == file_skipped::RULE {
            let declared = &NO_NAMES;
            items.push(Item { finding, declared });
        }
    }
    items.sort_by_key(|item| {
        (
            Reverse(item.finding.level),
            item.finding.signature.is_none(),
        )
    });

    let mut seen = HashSet::default();
    items.retain(|item| {
        let finding = item.finding;
        let edit = (item.kind() == ChangeKind::Other).then(|| (&finding.changes, item.describe()));
        seen.insert((&finding.scope, &finding.element, item.kind(), edit))
    });
    items
}

/// Drops the requests and responses that were added with their method, unless a whole package counts them.
fn drop_payloads(items: &mut Vec<Item<'_>>) {
    let is_addition =
        |item: &Item<'_>| item.kind() == ChangeKind::Addition && item.whole_package().is_none();
    let signatures = items
        .iter()
        .copied()
        .filter(is_addition)
        .filter_map(|item| item.finding.signature.as_ref());
    let payloads: HashSet<_> = signatures
        .flat_map(|signature| &signature.payloads)
        .collect();
    items.retain(|item| {
        !(is_addition(item)
            && item.finding.level == Level::Info
            && payloads.contains(&item.finding.element))
    });
}

/// Returns the packages that were edited rather than added or removed outright, including both
/// names of a renamed package.
fn edited_packages<'a>(items: &[Item<'a>]) -> HashSet<&'a str> {
    let mut packages = changed_values(items, &Property::Package);
    for item in items {
        if item.whole_package().is_none() {
            packages.extend(item.finding.package.as_deref());
        }
    }
    packages
}

/// Returns the old and new values from all edits of a property.
fn changed_values<'a>(items: &[Item<'a>], property: &Property) -> HashSet<&'a str> {
    let mut found = HashSet::default();
    for change in items.iter().flat_map(|item| &item.finding.changes) {
        if change.property == *property
            && let (Some(old), Some(new)) = (&change.values.old, &change.values.new)
        {
            found.extend([old.as_str(), new.as_str()]);
        }
    }
    found
}

fn group_key<'a>(item: Item<'a>, edited_packages: &HashSet<&str>) -> LineKey<'a> {
    if let Some(name) = item.whole_package()
        && !edited_packages.contains(name)
    {
        let verb = if item.kind() == ChangeKind::Addition {
            "added"
        } else {
            "removed"
        };
        return LineKey::Package { name, verb };
    }

    let finding = item.finding;
    let [
        Change {
            property: Property::Option(name),
            values,
            ..
        },
    ] = &finding.changes[..]
    else {
        return LineKey::Ungrouped;
    };
    // Don't group these findings, because users need to see each broken route and deprecated field
    // by name.
    if finding.rule.class.is_about_reading() || item.section() == Section::Deprecated {
        return LineKey::Ungrouped;
    }
    let verb = match (&values.old, &values.new) {
        (None, _) => "added to",
        (_, None) => "removed from",
        _ => "changed on",
    };
    LineKey::Option {
        name,
        verb,
        level: finding.level,
        reason: item.reason(),
    }
}

/// Counts the declarations of each kind, such as `2 services, 26 messages`.
fn count_nouns(items: &[Item<'_>]) -> String {
    let counts = items.iter().counts_by(|item| item.noun());
    counts
        .into_iter()
        .sorted()
        .rev()
        .map(|(noun, number)| count(number, noun))
        .join(", ")
}

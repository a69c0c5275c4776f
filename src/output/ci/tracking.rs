//! Fingerprints that let tools such as code scanning track an entry across runs.
//!
//! They do not depend on line numbers or on the wording of a finding.

use foldhash::HashMap;
use sha2::{Digest as _, Sha256};

use crate::model::Finding;
use crate::model::Fingerprint;
use crate::output::parts::entry::{self, Entry, EntrySource, Severity};
use crate::output::parts::view::ReportView;

/// An entry with a fingerprint that is unique within the run.
pub struct TrackedEntry<'a> {
    pub entry: Entry<'a>,
    pub fingerprint: String,
}

/// Fingerprints all findings except compatible changes, followed by the input errors and `notes`.
pub fn tracked_entries<'a>(report: ReportView<'a>, notes: &'a [String]) -> Vec<TrackedEntry<'a>> {
    let entries = entry::all_findings(report)
        .filter(|entry| entry.severity != Severity::Info)
        .chain(entry::errors(report))
        .chain(entry::notes(notes));

    let mut uses_by_key: HashMap<String, usize> = HashMap::default();
    let mut tracked = Vec::new();
    for entry in entries {
        // Keys are not unique, so also hash the number of earlier entries with the same key.
        let key = tracking_key(&entry);
        let earlier_uses = uses_by_key.entry(key.clone()).or_default();
        let digest = Sha256::digest(format!("{key}\0{earlier_uses}"));
        *earlier_uses += 1;

        let fingerprint = Fingerprint(digest.into()).to_string();
        tracked.push(TrackedEntry { entry, fingerprint });
    }
    tracked
}

/// Returns the entry's subject, root message, component, rule and element, joined with NUL. Missing
/// values become empty strings.
fn tracking_key(entry: &Entry<'_>) -> String {
    let mut subject = "";
    let mut root = "";
    let mut component = String::new();
    if let EntrySource::Finding(Some(result), finding) = entry.source {
        subject = result.subject().name.as_deref().unwrap_or_default();
        root = result.subject().root.as_deref().unwrap_or_default();
        if let Some(key_or_value) = finding.component {
            component = key_or_value.to_string();
        }
    }

    let element = entry
        .finding()
        .map_or_else(|| entry.element(), Finding::scoped_element);
    [subject, root, &component, &entry.id(), &element].join("\0")
}

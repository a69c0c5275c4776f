//! The entries of a report, for formats that list them: findings, inputs that could not be read, and notes.

use std::collections::HashMap;
use std::hash::Hash;

use sha2::{Digest as _, Sha256};

use super::explain::REFUSED;
use super::words;
use crate::history::{Direction, Finding, Note, Report, Subject, Verdict};
use crate::source::{Fingerprint, InputError, Location};

/// One thing to report about a subject.
#[derive(Clone, Copy)]
pub(super) struct Entry<'a> {
    pub(super) subject: &'a Subject,
    pub(super) what: What<'a>,
    pub(super) level: Level,
}

#[derive(Clone, Copy)]
pub(super) enum What<'a> {
    Finding(&'a Finding),
    Error(&'a InputError),
    Note(&'a Note),
}

/// How serious an entry is, most serious first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
    Error,
    Warning,
    Notice,
}

/// The entries of all subjects. An input that several subjects could not read is one entry.
pub(super) fn all<'a>(report: &'a Report) -> Vec<Entry<'a>> {
    let mut errors: Vec<&InputError> = Vec::new();
    let entries = report.subjects.iter().flat_map(of);
    let is_new = |entry: &Entry<'a>| {
        let What::Error(error) = entry.what else { return true };
        let is_new = !errors.iter().any(|known| known.is_same(error));
        errors.extend(is_new.then_some(error));
        is_new
    };
    entries.filter(is_new).collect()
}

/// The entries of each subject, for people. If several subjects have the same entry, the one in which it affects the most versions
/// keeps it, or else the first.
pub(super) fn without_repeats(report: &Report) -> Vec<Vec<Entry<'_>>> {
    let subjects = || report.subjects.iter().enumerate();
    let mut owners = HashMap::new();
    for (at, entry) in subjects().flat_map(|(at, subject)| of(subject).map(move |entry| (at, entry))) {
        let versions = if let What::Finding(finding) = entry.what { finding.occurrences.len() } else { 0 };
        let owner = owners.entry(duplicate_key(&entry)).or_insert((versions, at));
        if versions > owner.0 {
            *owner = (versions, at);
        }
    }
    subjects()
        .map(|(at, subject)| of(subject).filter(|it| owners[&duplicate_key(it)].1 == at).collect())
        .collect()
}

/// What two entries have in common if they say the same.
fn duplicate_key(entry: &Entry<'_>) -> impl Eq + Hash + use<> {
    let place = entry.location().map_or_else(|| entry.input().to_owned(), words::position);
    let Subject { name, root, .. } = entry.subject;
    let topic = (!matches!(entry.what, What::Error(_)))
        .then(|| (root.clone(), name.clone().filter(|_| entry.subject.asks_broker())));
    let has = |direction| matches!(entry.what, What::Finding(it) if it.occurrences.iter().any(|it| it.direction == Some(direction)));
    let title = match entry.what {
        // Its wording depends on the history.
        What::Note(note) if note.reuses_number() => entry.element().to_owned(),
        _ => entry.title(),
    };
    (place, topic, [Direction::Backward, Direction::Forward].map(has), entry.word(), title)
}

/// The entries of one subject.
pub(super) fn of(subject: &Subject) -> impl Iterator<Item = Entry<'_>> {
    let entry = move |what, level| Entry { subject, what, level };
    let findings = subject.findings.iter().map(move |finding| entry(What::Finding(finding), level(finding)));
    let errors = subject.errors.iter().map(move |error| entry(What::Error(error), Level::Error));
    let note_level = |note: &Note| if note.is_denied { Level::Error } else { Level::Notice };
    let notes = subject.notes.iter().map(move |note| entry(What::Note(note), note_level(note)));
    findings.chain(errors).chain(notes)
}

fn level(finding: &Finding) -> Level {
    match finding.verdict {
        _ if finding.allowed.is_some() => Level::Notice,
        Verdict::Undecided => Level::Warning,
        _ => Level::Error,
    }
}

impl<'a> Entry<'a> {
    /// The rule or the kind of note, if it has one.
    pub(super) fn rule(&self) -> Option<&'static str> {
        match self.what {
            What::Finding(finding) => finding.rule.map(|rule| rule.id),
            What::Error(_) => None,
            What::Note(note) => note.kind,
        }
    }

    /// The word before the entry in text output.
    pub(super) fn word(&self) -> &'static str {
        match (self.what, self.level) {
            (_, Level::Error) => "error",
            (_, Level::Warning) => "undecided",
            (What::Finding(_), Level::Notice) => "accepted",
            (_, Level::Notice) => "note",
        }
    }

    /// The rule or the kind of note. Entries without one have the id of their kind.
    pub(super) fn id(&self) -> &'static str {
        self.rule().unwrap_or(match self.what {
            What::Finding(_) => REFUSED.id,
            What::Error(error) => error.kind,
            What::Note(_) => "note",
        })
    }

    /// One sentence without a period.
    pub(super) fn title(&self) -> String {
        words::escape_control(&match self.what {
            What::Finding(finding) => finding.message(),
            What::Error(error) => error.message.clone(),
            What::Note(note) => note.message.clone(),
        })
    }

    /// Whether it is a note that belongs to no file.
    pub(super) fn is_about_run(&self) -> bool {
        matches!(self.what, What::Note(Note { element: None, location: None, .. }))
    }

    /// Why a finding is accepted.
    pub(super) fn accepted(&self) -> Option<String> {
        match self.what {
            What::Finding(finding) => finding.allowed.as_deref().map(words::escape_control),
            What::Error(_) | What::Note(_) => None,
        }
    }

    /// The changed declaration, or the input that could not be read.
    pub(super) fn element(&self) -> &'a str {
        match self.what {
            What::Finding(finding) => &finding.element,
            What::Error(error) => &error.input,
            What::Note(note) => note.element.as_deref().unwrap_or(&self.subject.proposed),
        }
    }

    /// The input that the entry is about.
    pub(super) fn input(&self) -> &'a str {
        match self.what {
            What::Error(error) => &error.input,
            What::Finding(_) | What::Note(_) => &self.subject.proposed,
        }
    }

    /// What to do about it.
    pub(super) fn help(&self) -> Option<String> {
        let help = match self.what {
            What::Finding(finding) => finding.help().filter(|_| finding.allowed.is_none()),
            What::Error(error) => error.help.clone(),
            What::Note(note) => note.help.clone(),
        };
        help.map(|help| words::escape_control(&help))
    }

    /// The title, and a line `key: text` for everything else.
    pub(super) fn lines(&self) -> Vec<String> {
        let mut lines = vec![self.title()];
        match self.what {
            What::Finding(finding) => {
                let details = words::details(self.subject, finding).into_iter();
                lines.extend(details.map(|(key, text)| format!("{key}: {text}")));
                lines.extend(
                    finding.newest().location.as_ref().map(|at| format!("existing: {}", words::position(at))),
                );
            }
            What::Error(error) if self.path().is_none() => {
                lines.push(format!("input: {}", words::input(&error.input)));
            }
            What::Error(_) | What::Note(_) => {}
        }
        lines.extend(self.help().map(|help| format!("help: {help}")));
        lines
    }

    /// The position in the proposed schema, or in the input that could not be read.
    pub(super) fn location(&self) -> Option<&'a Location> {
        match self.what {
            What::Finding(finding) => finding.location.as_ref(),
            What::Error(error) => error.location.as_ref(),
            What::Note(note) => note.location.as_ref(),
        }
    }

    /// The position, if it is in a file of the work tree.
    pub(super) fn file_location(&self) -> Option<&'a Location> {
        self.location().filter(|at| repository_path(&at.file, self.subject).is_some())
    }

    /// The path of the file below the top of the repository: the one with the position, the old one if it was deleted, or the
    /// input. `None` for standard input and commits.
    pub(super) fn path(&self) -> Option<String> {
        if let What::Finding(finding) = self.what
            && let Some(deleted) = finding.deleted()
        {
            let in_commit = deleted.file.strip_prefix("git:").and_then(|file| Some(file.split_once(':')?.1));
            return in_commit.map(str::to_owned).or_else(|| repository_path(&deleted.file, self.subject));
        }
        let path = repository_path(self.file_location().map_or(self.input(), |at| &at.file), self.subject);
        path.filter(|path| !path.is_empty())
    }

    /// Identifies the entry in every run. Does not depend on line numbers and wording.
    fn key(&self) -> String {
        let Subject { name, root, .. } = self.subject;
        let component = match self.what {
            What::Finding(finding) => finding.component,
            What::Error(_) | What::Note(_) => None,
        };
        let [name, root] = [name, root].map(|text| text.as_deref().unwrap_or_default());
        [name, root, component.unwrap_or_default(), self.id(), self.element()].join("\0")
    }
}

/// A fingerprint for each entry, in hexadecimal. Entries with the same key are numbered.
pub(super) fn fingerprints(entries: &[Entry<'_>]) -> Vec<String> {
    let mut seen: HashMap<String, usize> = HashMap::new();
    let fingerprint = |entry: &Entry<'_>| {
        let key = entry.key();
        let again = seen.entry(key.clone()).or_default();
        let hash = Sha256::digest(format!("{key}\0{again}"));
        *again += 1;
        Fingerprint(hash.into()).to_string()
    };
    entries.iter().map(fingerprint).collect()
}

/// The path of an input's file below the top of the repository. `None` for standard input and commits. A staged file is the
/// file in the work tree.
pub(super) fn repository_path(label: &str, subject: &Subject) -> Option<String> {
    let label = label.strip_prefix("tree:").unwrap_or(label);
    if label.is_empty() || label == "-" || label.starts_with("standard input#") {
        return None;
    }
    let label = match label.strip_prefix("git::") {
        Some(staged) if !staged.starts_with(['.', '/']) => return Some(staged.to_owned()),
        Some(staged) => staged,
        None if label.starts_with("git:") => return None,
        None => label,
    };
    Some(subject.repo_paths.from_top(label))
}

#[cfg(test)]
mod tests {
    use super::{Subject, repository_path};

    #[test]
    fn only_files_have_paths() {
        let subject = Subject::new("a.proto", "FULL");
        for (label, path) in [
            ("./proto/a.proto", Some("proto/a.proto")),
            ("tree:proto", Some("proto")),
            ("git::proto/a.proto", Some("proto/a.proto")),
            ("git::./a.proto", Some("a.proto")),
            ("-", None),
            ("", None),
            ("git:main:a.proto", None),
            ("tree:git:main:proto", None),
            ("standard input#a.proto", None),
        ] {
            assert_eq!(repository_path(label, &subject).as_deref(), path, "{label}");
        }
    }
}

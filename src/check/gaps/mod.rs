//! What was not compared although it should have been.
//!
//! A check must not pass because it could not look. So each gap becomes an error if the user can
//! correct it, and otherwise a finding. A notice is enough where nothing can be hidden.

mod missing_types;

use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::pair::{Gap, Omission, Pair};
use super::select::Question;
use super::timeline::{Mode, Timeline, TimelineSchema};
use crate::model::{
    ErrorKind, InputError, Level, OldNew, Rule, StatedClaim, Unseen, UnseenPart, Version,
};
use crate::protobuf::rules::{name_reused, number_reused};
use crate::protobuf::schema::File;
use crate::protobuf::syntax::FileHeader;
use crate::protobuf::{BrokenFile, FileSet, is_test_or_third_party};
use crate::pulsar::notices;
use crate::source::Input;
use crate::source::rules::{file_skipped, settings_changed};

const SKIPPED_OPTIONS: &str = "between a source and a descriptor, only the options that protoward \
                               knows are compared, and there are others: \
                               to compare all, use two of the same kind";

/// Collects the errors and notices of a timeline.
pub struct Gaps<'a> {
    /// The versions.
    pub timeline: &'a Timeline<'a>,
    /// The errors so far. The same one may be there several times.
    pub errors: Vec<InputError>,
    /// The notices so far. The same one may be there several times.
    pub notices: Vec<String>,
}

/// What is known before anything is compared.
impl<'a> Gaps<'a> {
    /// Starts with what reading the versions found. Only those from the index `first_compared` on
    /// need the root message.
    pub fn new(timeline: &'a Timeline<'a>, first_compared: usize) -> Self {
        let mut gaps = Self {
            timeline,
            errors: reading_errors(timeline, first_compared),
            notices: timeline.history.observations.notices.clone(),
        };
        gaps.notices.extend(registry_notices(timeline));
        for unseen in &timeline.history.observations.unseen {
            gaps.add_unseen(unseen);
        }

        let has_own_root = |input: &Input| input.names_root() && !input.is_avro_collection();
        if timeline.root.is_some() && timeline.history.versions.iter().all(has_own_root) {
            gaps.fail(
                ErrorKind::Usage,
                "every input specifies its own root message",
                "leave out `--root`, or `root` in the settings",
            );
        }
        if excludes_everything(timeline) {
            gaps.add_all_excluded();
        }
        gaps
    }

    /// Says that no file is left. That is normal for a check of a project whose packages are all
    /// still unstable, but an audit would have no answer.
    fn add_all_excluded(&mut self) {
        let proposed = &self.timeline.version(self.timeline.last()).origin;
        match self.timeline.mode {
            Mode::Check => self.notices.push(format!(
                "all files are excluded, so nothing in `{proposed}` is checked"
            )),
            Mode::Audit => self.fail(
                ErrorKind::NothingToCompare,
                "all files are excluded",
                "correct `--exclude` or `exclude` in the settings, or remove the subject",
            ),
        }
    }

    /// Says that something was not seen. That is an error if the user relies on a rule that needs
    /// it.
    fn add_unseen(&mut self, unseen: &Unseen) {
        let subject = self.timeline.subject;
        let mut needing = rules_that_need(&unseen.what).into_iter();
        let Some(denied) = needing.find(|rule| subject.level_of(rule) == Some(Level::Error)) else {
            self.notices.push(unseen.to_string());
            return;
        };

        let message = format!("{} is denied, but {}", denied.id, unseen.message());
        self.fail(ErrorKind::NoRevision, &message, &unseen.help());
    }

    /// Adds why a check has fewer versions to compare than the user expects.
    pub fn add_check(&mut self, question: &Question) {
        let history = self.timeline.history;

        // A registry has an answer for a first version, too.
        let needs_existing =
            !history.observations.explains_missing_versions && question.broker.operation.is_none();
        if needs_existing && question.existing.is_empty() && self.errors.is_empty() {
            self.fail(
                ErrorKind::NothingToCompare,
                "there is no version to compare with",
                "for a first version, leave out `--against` or `against` to compare with git",
            );
        }

        let has_only_base_commit =
            history.baseline.description.is_some() && history.versions.len() == 2;
        if question.strategy.is_transitive() && has_only_base_commit {
            let name = self.timeline.version(0).name();
            self.notices.push(format!(
                "`_TRANSITIVE` has no effect, because only {name} is compared: name more versions \
                 with `--against`"
            ));
        }
    }

    /// Adds an error about the proposed schema.
    pub fn fail(&mut self, kind: ErrorKind, message: &str, help: &str) {
        let proposed = &self.timeline.version(self.timeline.last()).origin;
        let error = InputError::new(kind, proposed, message).help(help);
        self.errors.push(error);
    }
}

/// What the comparisons leave out.
impl Gaps<'_> {
    /// Adds the errors that the comparisons of a proposed version show. Returns further pairs, for
    /// the claims that no comparison makes.
    pub fn add_comparisons(&mut self, question: &Question, pairs: &[Pair]) -> Vec<Pair> {
        let timeline = self.timeline;
        let mut stated = changes_around_schemas(timeline, question);
        stated.extend(missing_types(timeline, question));

        // With a root message, errors in sources were found when the version was read.
        if let Some(new) = timeline.files(question.proposed) {
            stated.extend(self.add_broken_existing_files(question, new));
            stated.extend(self.add_broken_proposed_files(question, new));
        }

        for pair in pairs {
            if let (Some(gap), Some(existing)) = (pair.gap, pair.existing) {
                self.add_gap(gap, timeline.version(existing));
            }
            if pair.omission == Some(Omission::Options) {
                self.notices.push(SKIPPED_OPTIONS.to_owned());
            }
        }
        stated
    }

    /// Adds the errors of existing descriptors, and returns a pair for each existing source whose
    /// errors were corrected.
    ///
    /// Nobody can have used such a source. If it were an error, too, its correction could never be
    /// merged.
    fn add_broken_existing_files(&mut self, question: &Question, new: &FileSet) -> Vec<Pair> {
        let mut corrected = Vec::new();
        for index in question.compared() {
            let Some(old) = self.timeline.files(index) else {
                continue;
            };
            if !old.has_sources() {
                self.errors.extend(old.errors());
                continue;
            }

            for file in old.broken() {
                if !new.is_broken(&file.name) && !has_same_text(file, OldNew { old, new }) {
                    let claim = file_skipped::had_errors(&file.name, &file.errors[0]);
                    corrected.push(Pair::stated(Some(index), question.proposed, claim));
                }
            }
        }
        corrected
    }

    /// Adds the errors of the proposed files. A source that is equally broken in an existing
    /// version has not changed, so it is left out.
    ///
    /// Tests often need invalid files, and those of third parties cannot be corrected. For each of
    /// these that nothing else uses, a pair is returned instead.
    fn add_broken_proposed_files(&mut self, question: &Question, new: &FileSet) -> Vec<Pair> {
        let timeline = self.timeline;
        let skippable = skippable_files(new);
        let mut skipped = Vec::new();
        for file in new.broken() {
            let was_equally_broken = question
                .compared()
                .filter_map(|index| timeline.files(index))
                .any(|old| old.is_broken(&file.name) && has_same_text(file, OldNew { old, new }));
            if new.has_sources() && was_equally_broken {
                continue;
            }

            if skippable.contains(&*file.name) {
                let claim = file_skipped::has_errors(&file.name, &file.errors[0]);
                skipped.push(Pair::stated(None, question.proposed, claim));
            } else {
                self.errors.extend_from_slice(&file.errors);
            }
        }
        skipped
    }

    /// Adds the error for a comparison with an `existing` version that says less than it should.
    fn add_gap(&mut self, gap: Gap, existing: &Version) {
        match gap {
            Gap::TooManyNames => self.fail(
                ErrorKind::TooLarge,
                "too many moved or renamed declarations have the same name, so some were not \
                 compared",
                "check one directory at a time",
            ),
            Gap::NothingInCommon => {
                let name = existing.name();
                self.fail(
                    ErrorKind::NothingToCompare,
                    &format!("the schema has no message or service in common with {name}"),
                    "name an older version of it; if its message was renamed, add \
                     `--root NEW_NAME --profile wire`",
                );
            }
            // The file itself is reported.
            Gap::BrokenFile => {}
        }
    }
}

/// Returns the rules that can find nothing without some part of a repository.
fn rules_that_need(part: &UnseenPart) -> Vec<&'static Rule> {
    match part {
        UnseenPart::EarlierVersions => vec![&number_reused::RULE, &name_reused::RULE],
        UnseenPart::Settings => vec![&settings_changed::RULE, &file_skipped::RULE],
        // All rules still look at the rest.
        UnseenPart::Commits(_)
        | UnseenPart::Tags
        | UnseenPart::Decisions
        | UnseenPart::Files(_) => Vec::new(),
    }
}

/// Returns why versions could not be read. For those before the index `first_compared`, it does not
/// count that they lack the root message.
fn reading_errors(timeline: &Timeline<'_>, first_compared: usize) -> Vec<InputError> {
    // If no version has the root message, that is only one mistake.
    let first_needed = if timeline.schemas.iter().any(Result::is_ok) {
        first_compared
    } else {
        timeline.last()
    };

    let mut errors = Vec::new();
    for (index, input) in timeline.history.versions.iter().enumerate() {
        errors.extend_from_slice(match &timeline.schemas[index] {
            Err(schema_errors) if index >= first_needed => schema_errors,
            _ => input.errors(),
        });
    }
    errors.extend_from_slice(&timeline.history.observations.errors);
    errors
}

/// Returns what a registry overlooks in these versions, or is going to object to.
fn registry_notices(timeline: &Timeline<'_>) -> Vec<String> {
    // Only a comparison finds an invalid default, and a first version has none.
    if let [Ok(TimelineSchema::Avro(only))] = timeline.schemas[..]
        && let Some(why) = only.invalid_default()
    {
        return vec![notices::invalid_default(timeline.version(0), &why)];
    }

    let stored: Vec<_> = (0..timeline.schemas.len())
        .map(|index| timeline.stored(index, None))
        .collect();
    notices::about_topic(&stored)
}

/// Whether there are files, but the user's exclusions leave none of them in any version.
fn excludes_everything(timeline: &Timeline<'_>) -> bool {
    let has_only_files = timeline.all_files().count() == timeline.schemas.len();
    if !has_only_files || timeline.all_files().any(|files| files.unread_count() > 0) {
        return false;
    }
    timeline
        .all_files()
        .all(|files| files.own_files().is_empty())
        && timeline.all_files().any(|files| files.excluded_count() > 0)
}

/// Returns the names of the broken sources that nothing depends on: they are in a directory for
/// tests or third-party code, and no other file imports them, directly or not.
pub fn skippable_files(files: &FileSet) -> HashSet<&str> {
    let mut skippable = HashSet::default();
    for file in files.broken() {
        if let Some(text) = files.text(&file.name)
            && is_test_or_third_party(&file.name, &FileHeader::scan(&text).package)
        {
            skippable.insert(&*file.name);
        }
    }
    if skippable.is_empty() {
        return skippable;
    }

    // Follow the imports of the files that matter, and keep only what they never reach.
    let pool = files.pool();
    let mut unreached: HashMap<&str, &File> =
        pool.files.iter().map(|file| (&*file.name, file)).collect();
    let own_files = files.own_files().iter().map(|&id| &pool[id]);
    let mut pending: Vec<&File> = own_files
        .filter(|file| !file.is_test_or_third_party())
        .collect();

    while let Some(file) = pending.pop() {
        for import in &file.imports {
            skippable.remove(&*import.path);
            pending.extend(unreached.remove(&*import.path));
        }
    }
    skippable
}

fn has_same_text(file: &BrokenFile, files: OldNew<&FileSet>) -> bool {
    files.old.text(&file.name) == files.new.text(&file.name)
}

/// Returns a pair for each type that the proposed files use, and only a compared version declares.
fn missing_types(timeline: &Timeline<'_>, question: &Question) -> Vec<Pair> {
    let inputs = &timeline.history.versions;
    let Some(new) = inputs[question.proposed].files() else {
        return Vec::new();
    };
    if new.pool().unknown_types().next().is_none() {
        return Vec::new();
    }

    let mut pairs = Vec::new();
    for index in question.compared() {
        let Some(old) = inputs[index].declarations() else {
            continue;
        };
        for claim in missing_types::find(timeline.version(index), OldNew { old: &old, new }) {
            pairs.push(Pair::stated(Some(index), question.proposed, claim));
        }
    }
    pairs
}

/// Returns a pair for each claim that was made while the versions were read, such as one about a
/// submodule, if it concerns the proposed version.
fn changes_around_schemas(timeline: &Timeline<'_>, question: &Question) -> Vec<Pair> {
    let mut pairs = Vec::new();
    for claim in &timeline.history.observations.changes {
        let named_version = claim.site.existing.as_ref();
        let existing = named_version.and_then(|version| existing_index(timeline, version));

        let counts = match (existing, timeline.mode) {
            (Some(index), Mode::Check) => question.compared().contains(&index),
            // Each change belongs to the version that made it.
            (Some(index), Mode::Audit) => index + 1 == question.proposed,
            (None, _) => counts_without_existing(timeline, question, claim),
        };
        if counts {
            pairs.push(Pair::stated(existing, question.proposed, claim.clone()));
        }
    }
    pairs
}

/// Finds a version among those before the last one.
fn existing_index(timeline: &Timeline<'_>, version: &Arc<Version>) -> Option<usize> {
    (0..timeline.last()).find(|&index| timeline.version(index) == version)
}

/// Whether a claim that is about none of the existing versions concerns the proposed one.
fn counts_without_existing(
    timeline: &Timeline<'_>,
    question: &Question,
    claim: &StatedClaim,
) -> bool {
    if question.proposed != timeline.last() {
        return false;
    }
    match &claim.site.existing {
        // This version was left out of the history, which never happens to the latest one.
        Some(version) if version != timeline.version(question.proposed) => {
            timeline.mode == Mode::Audit || question.strategy.is_transitive()
        }
        _ => true,
    }
}

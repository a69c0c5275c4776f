//! What was not compared although it should have been. That is an error if the user can correct it, and otherwise a finding.

use super::missing_types;
use super::pair::{Gap, Pair};
use super::select::Question;
use super::timeline::{Mode, Timeline};
use crate::model::{ErrorKind, InputError, OldNew};
use crate::protobuf::{BrokenFile, FileSet};
use crate::pulsar::StoredSchema;
use crate::source::rules::file_skipped;

/// The errors and notices of a timeline.
pub struct Gaps<'a> {
    /// The versions.
    pub timeline: &'a Timeline<'a>,
    /// The errors.
    pub errors: Vec<InputError>,
    /// The notices.
    pub notices: Vec<String>,
}

impl<'a> Gaps<'a> {
    /// What reading the versions found. Only those from `first_compared` on need the root message.
    pub fn new(timeline: &'a Timeline<'a>, first_compared: usize) -> Self {
        let history = timeline.history;
        // If no version has the root message, that is one mistake.
        let first = if timeline.schemas.iter().any(Result::is_ok) {
            first_compared
        } else {
            timeline.last()
        };
        let of_version = |at: usize| match &timeline.schemas[at] {
            Err(errors) if at >= first => errors,
            _ => history.versions[at].errors(),
        };
        let errors = (0..history.versions.len())
            .flat_map(of_version)
            .chain(&history.errors)
            .cloned()
            .collect();
        let mut gaps = Self {
            timeline,
            errors,
            notices: history.notices.clone(),
        };
        if timeline.root.is_some()
            && history
                .versions
                .iter()
                .all(crate::source::Input::names_root)
        {
            let help = "leave out `--root`, or `root` in the settings";
            gaps.fail(
                ErrorKind::Usage,
                "every input specifies its own root message",
                help,
            );
        }
        let [latest, proposed] =
            [1, 0].map(|back| timeline.stored(timeline.last().checked_sub(back)?, None));
        gaps.notices
            .extend(legacy(latest.or(proposed)).or_else(|| other_components(latest?, proposed?)));
        gaps.notices.extend(invalid_default(timeline));
        let files = || (0..=timeline.last()).map(|at| timeline.files(at));
        let is_empty =
            history.unread == 0 && files().all(|it| it.is_some_and(|it| it.own_files().is_empty()));
        if is_empty && files().flatten().any(|it| it.excluded_count() > 0) {
            let help = "correct `--exclude` or `exclude` in the settings, or remove the subject";
            gaps.fail(ErrorKind::NothingToCompare, "all files are excluded", help);
        }
        gaps
    }

    /// Adds why a check has less to compare than the user expects.
    pub fn add_check(&mut self, question: &Question) {
        let history = self.timeline.history;
        let is_first = question.existing.is_empty() && self.errors.is_empty();
        if is_first && !history.may_be_first && question.broker.operation.is_none() {
            let help =
                "for a first version, leave out `--against` or `against` to compare with git";
            self.fail(
                ErrorKind::NothingToCompare,
                "there is no version to compare with",
                help,
            );
        }
        if question.strategy.is_transitive()
            && history.compared_with.is_some()
            && history.versions.len() == 2
        {
            let name = self.timeline.version(0).name();
            self.notices.push(format!(
                "`_TRANSITIVE` has no effect: `--against` names only {name}"
            ));
        }
    }

    /// Adds the errors that the comparisons of a proposed version show. Returns the changes that they do not find.
    pub fn add_comparisons(&mut self, question: &Question, pairs: &[Pair]) -> Vec<Pair> {
        let (timeline, proposed) = (self.timeline, question.proposed);
        let files = |at: usize| Some(&**timeline.history.versions[at].files()?);
        let mut changes = self.file_changes(question);
        let Some(new) = files(proposed) else {
            return changes;
        };
        let existing: Vec<_> = question
            .compared()
            .filter_map(|at| Some((at, files(at)?)))
            .collect();
        let is_unchanged =
            |file: &BrokenFile, old: &FileSet| old.text(&file.name) == new.text(&file.name);
        for at in question
            .compared()
            .filter(|_| new.pool().unknown_types().next().is_some())
        {
            let Some(old) = timeline.history.versions[at].declarations() else {
                continue;
            };
            let found =
                missing_types::find(timeline.version(at), OldNew { old: &old, new }).into_iter();
            changes.extend(found.map(|change| Pair::stated(Some(at), proposed, change)));
        }
        for &(at, old) in &existing {
            if timeline.files(proposed).is_some() && old.has_sources() {
                // Nobody can have used these files, and otherwise their correction could never be merged.
                let corrected = old
                    .broken()
                    .iter()
                    .filter(|it| !new.is_broken(&it.name) && !is_unchanged(it, old));
                let found =
                    corrected.map(|file| file_skipped::had_errors(&file.name, &file.errors[0]));
                changes.extend(found.map(|change| Pair::stated(Some(at), proposed, change)));
            } else if timeline.files(proposed).is_some() {
                self.errors.extend(old.errors());
            }
        }
        // A source that is equally broken in an existing version has not changed.
        let is_known = |it: &BrokenFile| {
            existing
                .iter()
                .any(|(_, old)| old.is_broken(&it.name) && is_unchanged(it, old))
        };
        let broken = timeline
            .files(proposed)
            .into_iter()
            .flat_map(FileSet::broken);
        let broken = broken.filter(|file| !(new.has_sources() && is_known(file)));
        self.errors
            .extend(broken.flat_map(|file| file.errors.iter().cloned()));
        for (gap, old) in pairs.iter().filter_map(|pair| pair.gap.zip(pair.existing)) {
            self.add_gap(gap, &timeline.version(old).name());
        }
        changes
    }

    /// The changes around the schemas that concern a proposed version.
    fn file_changes(&self, question: &Question) -> Vec<Pair> {
        let (timeline, proposed) = (self.timeline, question.proposed);
        let changes = timeline.history.changes.iter().filter_map(|change| {
            let place = |version| (0..=timeline.last()).find(|at| timeline.version(*at) == version);
            let existing = change
                .site
                .existing
                .as_ref()
                .and_then(place)
                .filter(|at| *at < timeline.last());
            // A version that was left out is never the latest one.
            let is_recent = change
                .site
                .existing
                .as_ref()
                .is_none_or(|it| it == timeline.version(proposed));
            let counts = match existing {
                Some(at) if timeline.mode == Mode::Audit => at + 1 == proposed,
                Some(at) => question.compared().contains(&at),
                None => {
                    proposed == timeline.last()
                        && (is_recent
                            || timeline.mode == Mode::Audit
                            || question.strategy.is_transitive())
                }
            };
            counts.then(|| Pair::stated(existing, proposed, change.clone()))
        });
        changes.collect()
    }

    fn add_gap(&mut self, gap: Gap, old: &str) {
        match gap {
            Gap::TooManyNames => {
                let message = "too many moved or renamed declarations have the same name, so some were not compared";
                self.fail(
                    ErrorKind::TooLarge,
                    message,
                    "check one directory at a time",
                );
            }
            Gap::NothingInCommon => {
                let message = format!("the schema has no message or service in common with {old}");
                let help = "name an older version of it; if its message was renamed, add `--root NEW_NAME --profile wire`";
                self.fail(ErrorKind::NothingToCompare, &message, help);
            }
            Gap::BrokenFile => {}
        }
    }

    /// Adds an error about the proposed schema.
    pub fn fail(&mut self, kind: ErrorKind, message: &str, help: &str) {
        let proposed = &self.timeline.version(self.timeline.last()).origin;
        self.errors
            .push(InputError::new(kind, proposed, message).help(help));
    }
}

fn legacy(schema: Option<&StoredSchema>) -> Option<String> {
    let notice = "a legacy PROTOBUF schema describes Protobuf data in Avro's terms, and by default, brokers accept any change to \
                  it; to find out what happens to values, compare the `.proto` files";
    schema?
        .parts()
        .iter()
        .any(|part| part.schema.schema_type().is_legacy())
        .then(|| notice.to_owned())
}

/// The broker does not notice new types of key and value if the bytes stay the same.
fn other_components(latest: &StoredSchema, proposed: &StoredSchema) -> Option<String> {
    let types = |it: &StoredSchema| {
        let parts = it.components()?;
        Some(format!(
            "{} / {}",
            parts.key.schema_type(),
            parts.value.schema_type()
        ))
    };
    let (was, is) = (types(latest)?, types(proposed)?);
    (was != is).then(|| {
        format!("the types of key and value changed from {was} to {is}, so readers may fail")
    })
}

/// Pulsar refuses to register any schema if a version that it stores has an invalid default. Nor does a comparison
/// find one in a first version.
fn invalid_default(timeline: &Timeline<'_>) -> Option<String> {
    (0..=timeline.last()).rev().find_map(|at| {
        let schema = timeline
            .stored(at, None)
            .filter(|it| timeline.last() == 0 || it.data().is_some())?;
        let error = (schema.schema_type().is_avro() && schema.avro().is_ok())
            .then(|| schema.parse_avro_strictly().err());
        let (name, why) = (schema.version.name(), error??.why);
        Some(format!(
            "because of {name}, a registry may refuse to register schemas: {why}"
        ))
    })
}

//! What was not compared although it should have been. If that could hide a break in the proposed version, it is an error, and
//! otherwise a notice.

use super::missing_types::{self, Files};
use super::pair::{Gap, Pair};
use super::select::Question;
use super::timeline::Timeline;
use crate::model::{ErrorKind, InputError};
use crate::protobuf::{BrokenFile, FileSet};
use crate::pulsar::{self, StoredSchema};
use crate::wording;

/// The errors and notices of a timeline.
pub struct Gaps<'a> {
    timeline: &'a Timeline<'a>,
    /// The errors.
    pub errors: Vec<InputError>,
    /// The notices.
    pub notices: Vec<String>,
    /// Whether files or versions were left out, because they had errors that cannot be corrected any more.
    pub skips_files: bool,
}

impl<'a> Gaps<'a> {
    /// What reading the versions found. Only those from `first_compared` on need the root message.
    pub fn new(timeline: &'a Timeline<'a>, first_compared: usize) -> Self {
        let history = timeline.history;
        // If no version has the root message, that is one mistake.
        let first = if timeline.schemas.iter().any(Result::is_ok) { first_compared } else { timeline.last() };
        let of_version = |at: usize| match &timeline.schemas[at] {
            Err(errors) if at >= first => errors,
            _ => history.versions[at].errors(),
        };
        let errors =
            (0..history.versions.len()).flat_map(of_version).chain(&history.errors).cloned().collect();
        let mut gaps =
            Self { timeline, errors, notices: history.notices.clone(), skips_files: history.is_incomplete };
        if timeline.root.is_some() && history.versions.iter().all(|input| input.stored().is_some()) {
            let help = "leave out `--root`, or `root` in the settings";
            gaps.fail(ErrorKind::Usage, "every input specifies its own root message", help);
        }
        let [latest, proposed] = [1, 0].map(|back| timeline.stored(timeline.last().checked_sub(back)?, None));
        gaps.notices.extend(legacy(latest.or(proposed)).or_else(|| other_components(latest?, proposed?)));
        gaps.notices.extend(invalid_default(timeline));
        let files = || (0..=timeline.last()).map(|at| timeline.files(at));
        if files().flatten().any(|it| it.excluded() > 0)
            && files().all(|it| it.is_some_and(|it| it.own().is_empty()))
        {
            let help = "correct the pattern for `--exclude`";
            gaps.fail(ErrorKind::NothingToCompare, "all files are excluded", help);
        }
        gaps
    }

    /// Adds why a check has less to compare than the user expects.
    pub fn add_check(&mut self, question: &Question) {
        let history = self.timeline.history;
        let is_first = question.existing.is_empty() && self.errors.is_empty();
        if is_first && !history.may_be_first && question.broker.operation.is_none() {
            let help = "for a first version, leave out `--against` or `against` to compare with git";
            self.fail(ErrorKind::NothingToCompare, "there is no version to compare with", help);
        }
        if let [only, _] = &history.versions[..]
            && question.strategy.is_transitive()
            && history.compared_with.is_some()
        {
            let name = only.version.name();
            self.notices.push(format!("`_TRANSITIVE` has no effect: `--against` names only {name}"));
        }
    }

    /// Adds what the comparisons of a proposed version left out.
    pub fn add_comparisons(&mut self, question: &Question, pairs: &[Pair]) {
        let versions = &self.timeline.history.versions;
        let with_files = |at: usize| Some((&*versions[at].version, &**versions[at].files()?));
        let Some(proposed) = with_files(question.proposed) else { return };
        let existing: Vec<_> = question.compared().filter_map(with_files).collect();
        if self.timeline.files(question.proposed).is_some() {
            self.add_broken_files(&existing, proposed.1);
        }
        for (gap, old) in pairs.iter().filter_map(|pair| Some((pair.gap?, &versions[pair.existing?].version)))
        {
            self.add_gap(gap, &old.name());
        }
        let (errors, names) = missing_types::find(&existing, proposed);
        self.errors.extend(errors);
        if !names.is_empty() && !pairs.iter().all(|pair| pair.is_identical) {
            let names = wording::list(names.into_iter());
            let help = "add their directory: `-I DIR`";
            self.notices.push(format!("cannot find {names}, so only names are compared; {help}"));
        }
    }

    fn add_gap(&mut self, gap: Gap, old: &str) {
        match gap {
            Gap::TooManyNames => {
                let message =
                    "too many moved or renamed declarations have the same name, so some were not compared";
                self.fail(ErrorKind::TooLarge, message, "check one directory at a time");
            }
            Gap::NothingInCommon => {
                let message = format!("the schema has no message or service in common with {old}");
                let help = "name an older version of it; if its message was renamed, add `--root NEW_NAME --profile wire`";
                self.fail(ErrorKind::NothingToCompare, &message, help);
            }
            Gap::BrokenFile => {}
        }
    }

    /// A source that is equally broken in an existing version, or that was corrected, only needs a notice: nobody can use it there.
    fn add_broken_files(&mut self, existing: &[Files<'_>], proposed: &FileSet) {
        let is_unchanged = |file: &&BrokenFile| {
            let text = proposed.text(&file.name);
            let is_same = |old: &FileSet| old.is_broken(&file.name) && old.text(&file.name) == text;
            proposed.has_sources() && existing.iter().any(|(_, old)| is_same(old))
        };
        let (unchanged, changed): (Vec<_>, Vec<_>) = proposed.broken().iter().partition(is_unchanged);
        self.errors.extend(changed.into_iter().flat_map(|file| file.errors.iter().cloned()));
        self.notices.extend(skipped(&unchanged, "both versions"));
        for (version, old) in existing {
            if old.has_sources() {
                let corrected: Vec<_> =
                    old.broken().iter().filter(|file| !proposed.is_broken(&file.name)).collect();
                self.skips_files |= !corrected.is_empty();
                self.notices.extend(skipped(&corrected, &version.name()));
            } else {
                self.errors.extend(old.errors());
            }
        }
    }

    /// Adds an error about the proposed schema.
    pub fn fail(&mut self, kind: ErrorKind, message: &str, help: &str) {
        let proposed = &self.timeline.version(self.timeline.last()).origin;
        self.errors.push(InputError::new(kind, proposed, message).help(help));
    }
}

fn skipped(files: &[&BrokenFile], versions: &str) -> Option<String> {
    let first = files.first()?.errors.first()?;
    let names = wording::list(files.iter().map(|file| &*file.name));
    Some(format!("not compared, because of errors in {versions}: {names} ({first})"))
}

fn legacy(schema: Option<&StoredSchema>) -> Option<String> {
    let notice = "a legacy PROTOBUF schema describes Protobuf data in Avro's terms, and by default, brokers accept any change to \
                  it; to find out what happens to values, compare the `.proto` files";
    pulsar::parts(schema?).iter().any(|(_, part)| part.schema_type().is_legacy()).then(|| notice.to_owned())
}

/// The broker does not notice new types of key and value if the bytes stay the same.
fn other_components(latest: &StoredSchema, proposed: &StoredSchema) -> Option<String> {
    let types = |it: &StoredSchema| {
        Some(it.components()?.each_ref().map(|part| part.schema_type().name()).join(" / "))
    };
    let (was, is) = (types(latest)?, types(proposed)?);
    (was != is).then(|| format!("the types of key and value changed from {was} to {is}, so readers may fail"))
}

/// A check ignores defaults that no reader needs, but a registration does not. Pulsar also looks at the versions that it stores.
fn invalid_default(timeline: &Timeline<'_>) -> Option<String> {
    (0..=timeline.last()).rev().find_map(|at| {
        let schema = timeline.stored(at, None).filter(|it| at == timeline.last() || it.data().is_some())?;
        let why = (schema.schema_type().is_avro() && schema.avro().is_ok())
            .then(|| schema.parse_avro(true).err())??
            .why;
        Some(format!(
            "because of {}, a registry may refuse to register schemas: {why}",
            schema.version.name()
        ))
    })
}

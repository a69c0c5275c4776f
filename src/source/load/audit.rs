//! Loads versions of which none is proposed, for `audit` and `inspect`.

use std::mem;
use std::sync::Arc;

use super::existing::ExistingReader;
use super::loaded::Loaded;
use super::{avro, decisions};
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::source::history::{Baseline, History, Input, Observations, RawHistory};
use crate::source::imports::LoadContext;
use crate::source::plan::avro::AvroInterest;
use crate::source::read::proposed;
use crate::source::request::{Demand, Inputs, Source};

/// Loads the versions in [`Inputs::against`] for an audit. There, `git:REF` means the whole
/// repository.
pub fn load_history(inputs: &Inputs, demand: Demand<'_>) -> Loaded {
    let context = LoadContext::new(inputs);
    let mut raw = ExistingReader::without_proposed(&context, demand.strategy).read(&inputs.against);

    // A topic without a schema is no mistake, and its audit says so.
    if let [only @ Source::Registry(_)] = &inputs.against[..]
        && raw.versions.is_empty()
    {
        raw.versions.push(Input::empty(only.origin()));
    }

    let mut loaded = Loaded::new(inputs);
    loaded.log = mem::take(&mut raw.log);
    loaded.record_files(&raw.versions);
    if raw.versions.is_empty() {
        loaded.errors = why_no_versions(inputs, raw.observations);
        return loaded;
    }
    for input in &raw.versions {
        loaded.versions.push(Arc::clone(&input.version));
    }

    match audited_histories(&context, demand, raw) {
        Ok(histories) => loaded.histories = histories,
        Err(error) => loaded.errors.push(error),
    }
    if let Err(error) = decisions::load(&context, demand.find_rule, &mut loaded, None) {
        loaded.errors.push(error);
    }
    loaded
}

/// Makes a history of the versions of an audit, or several if they contain many Avro types.
fn audited_histories(
    context: &LoadContext<'_>,
    demand: Demand<'_>,
    raw: RawHistory,
) -> Result<Vec<History>> {
    refuse_several_topics(&raw.versions)?;
    let history = History {
        versions: raw.versions,
        directories: Vec::new(),
        observations: raw.observations,
        baseline: Baseline {
            repository: raw.repository,
            commit: raw.base,
            ..Baseline::default()
        },
        live: raw.live,
    };
    avro::split(context, demand, history, AvroInterest::History)
}

/// Loads one schema, or all versions in the response of a registry. Returns at least one.
pub fn load_all(source: &Source, inputs: &Inputs) -> Vec<Input> {
    let history = proposed::read(&LoadContext::new(inputs), source, None);
    if history.versions.is_empty() {
        return vec![history.into_only(&source.origin())];
    }
    history.versions
}

/// Returns the errors of a history without versions. There is at least one.
fn why_no_versions(inputs: &Inputs, observations: Observations) -> Vec<InputError> {
    if !observations.errors.is_empty() {
        return observations.errors;
    }

    let origin = inputs.against.first().map_or(Origin::Stdin, Source::origin);
    let message = "there is no version to audit";
    let mut error = InputError::new(ErrorKind::NothingToCompare, &origin, message);
    error.help = observations.notices.into_iter().next();
    vec![error]
}

/// Fails if the versions are from several topics, each of which starts with version 0.
fn refuse_several_topics(versions: &[Input]) -> Result<()> {
    let mut firsts = versions
        .iter()
        .filter(|input| input.names_root() && input.version.number == Some(0))
        .map(|input| &input.version.origin);
    let (Some(one), Some(other)) = (firsts.next(), firsts.next()) else {
        return Ok(());
    };

    let message = format!("`{one}` and `{other}` both contain a version 0");
    Err(InputError::new(ErrorKind::Usage, other, message).help("name one topic at a time"))
}

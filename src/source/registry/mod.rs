//! Schema registries: their responses in files, and the servers themselves, which are never changed.

mod response;
mod history;
mod pulsar;
mod confluent;

pub(super) use history::read;

use super::argument::Source;
use super::context::Context;
use super::input::{History, Input};
use super::inputs::Inputs;
use super::locator::Locator;
use crate::model::{ErrorKind, InputError, Result, Strategy};

/// Asks a live registry for the versions of a topic or subject, and for its strategy unless there is one. With a proposed schema, only
/// the versions that the strategy needs are fetched.
pub(super) fn fetch(
    context: &Context<'_>,
    locator: &Locator,
    strategy: Option<Strategy>,
    proposed: Option<&Input>,
) -> Result<History> {
    let (inputs, origin) = (context.inputs, &locator.origin());
    if locator.is_pattern() && proposed.is_some() {
        let error = InputError::new(ErrorKind::Usage, origin, "only `audit` takes a pattern");
        return Err(error.help("name one topic or subject"));
    }
    let server = inputs
        .registries
        .server(locator, &inputs.environment)
        .map_err(|it| it.into_input_error(origin))?;
    match locator {
        Locator::Topic(topic) => pulsar::fetch(server, topic, origin, strategy, proposed.is_some())
            .map_err(|it| it.into_input_error(origin)),
        Locator::Subject(name) => confluent::Subject {
            context,
            server,
            name,
            origin,
        }
        .fetch(strategy, proposed),
    }
}

/// The topics or subjects that a pattern matches, in the order of their names. Any other name stands for itself.
///
/// # Errors
///
/// If the registry cannot list them, or if there are none.
pub fn expand(locator: &Locator, inputs: &Inputs) -> Result<Vec<Source>> {
    if !locator.is_pattern() {
        return Ok(vec![Source::Registry(locator.clone())]);
    }
    let origin = &locator.origin();
    let server = inputs
        .registries
        .server(locator, &inputs.environment)
        .map_err(|it| it.into_input_error(origin))?;
    let found = match locator {
        Locator::Topic(it) => {
            pulsar::topics(server, it).map(|all| all.into_iter().map(Locator::Topic).collect())
        }
        Locator::Subject(it) => confluent::subjects(server, it)
            .map(|all| all.into_iter().map(Locator::Subject).collect()),
    };
    let found: Vec<Locator> = found.map_err(|it| it.into_input_error(origin))?;
    if found.is_empty() {
        let error = InputError::new(
            ErrorKind::NotFound,
            origin,
            "nothing in the registry matches this",
        );
        return Err(error.help("check its spelling, and the address of the registry"));
    }
    Ok(found.into_iter().map(Source::Registry).collect())
}

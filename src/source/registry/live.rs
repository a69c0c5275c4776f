//! Hands a topic or subject to the code for its kind of registry.

use super::confluent::{self, ConfluentSubject};
use super::pulsar;
use crate::model::{ErrorKind, InputError, Origin, Result, Strategy};
use crate::source::context::LoadContext;
use crate::source::history::{History, ProposedSchema};
use crate::source::http::{RequestFailure, Server};
use crate::source::request::{Inputs, Locator, Source};

/// Asks a live registry for the versions of a topic or subject.
///
/// Without a `strategy`, the registry is also asked which strategy it applies. With a `proposed`
/// schema, only those versions of a subject are fetched that the strategy compares it with.
pub fn fetch(
    context: &LoadContext<'_>,
    locator: &Locator,
    strategy: Option<Strategy>,
    proposed: Option<ProposedSchema<'_>>,
) -> Result<History> {
    let origin = &locator.origin();
    if locator.is_pattern() && proposed.is_some() {
        let error = InputError::new(ErrorKind::Usage, origin, "only `audit` takes a pattern");
        return Err(error.help("name one topic or subject"));
    }

    let server = server_for(locator, context.inputs, origin)?;
    match locator {
        Locator::Topic(topic) => {
            let proposed = proposed.map(|proposed| proposed.input);
            pulsar::fetch_history(server, topic, origin, strategy, proposed)
                .map_err(|failure| failure.into_input_error(origin))
        }
        Locator::Subject(name) => {
            let subject = ConfluentSubject {
                context,
                server,
                name,
                origin,
            };
            subject.fetch_history(strategy, proposed)
        }
    }
}

/// Returns the topics or subjects that a pattern matches, in the order of their names. A name that
/// is no pattern stands for itself, and the registry is not asked.
///
/// # Errors
///
/// If the registry cannot list them, or if there are none.
pub fn expand(locator: &Locator, inputs: &Inputs) -> Result<Vec<Source>> {
    if !locator.is_pattern() {
        return Ok(vec![Source::Registry(locator.clone())]);
    }

    let origin = &locator.origin();
    let server = server_for(locator, inputs, origin)?;
    let matches =
        list_matches(server, locator).map_err(|failure| failure.into_input_error(origin))?;
    if matches.is_empty() {
        let message = "nothing in the registry matches this";
        let error = InputError::new(ErrorKind::NotFound, origin, message);
        return Err(error.help("check its spelling, and the address of the registry"));
    }
    Ok(matches.into_iter().map(Source::Registry).collect())
}

/// Asks a registry for its topics or subjects that match a pattern.
fn list_matches(server: &Server, pattern: &Locator) -> Result<Vec<Locator>, RequestFailure> {
    match pattern {
        Locator::Topic(pattern) => {
            let topics = pulsar::matching_topics(server, pattern)?;
            Ok(topics.into_iter().map(Locator::Topic).collect())
        }
        Locator::Subject(pattern) => {
            let subjects = confluent::matching_subjects(server, pattern)?;
            Ok(subjects.into_iter().map(Locator::Subject).collect())
        }
    }
}

/// Returns the server that has a topic or subject. Fails if its address or the certificates for it
/// are missing or invalid.
fn server_for<'a>(locator: &Locator, inputs: &'a Inputs, origin: &Origin) -> Result<&'a Server> {
    let server = match locator {
        Locator::Topic(_) => inputs.registries.pulsar(&inputs.environment),
        Locator::Subject(_) => inputs.registries.confluent(&inputs.environment),
    };
    server.map_err(|failure| failure.into_input_error(origin))
}

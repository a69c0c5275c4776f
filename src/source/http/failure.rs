//! Says why a registry gave no usable answer.
//!
//! A failure keeps the HTTP status, because callers expect some statuses: 404 can mean that a topic
//! has no schema yet. Only a failure that the caller does not handle becomes an [`InputError`].

use crate::model::{ErrorKind, InputError, Origin};

/// The HTTP statuses with which a server says that the credentials do not allow a request.
pub(super) const DENIED_STATUSES: [u16; 2] = [401, 403];

/// A request that failed, or could not be made.
#[derive(Clone, Debug)]
pub struct RequestFailure {
    /// The HTTP status, if the server answered with an error.
    pub status: Option<u16>,
    /// The `error_code` in an answer of Confluent's interface.
    pub code: Option<u64>,
    /// What happened, with the server's reason.
    pub why: String,
    /// What was requested, without credentials.
    pub(super) url: Option<String>,
    /// What the user can do about it.
    pub(super) help: String,
}

impl RequestFailure {
    /// Creates a failure that is not about a particular request.
    pub fn new(why: impl Into<String>, help: impl Into<String>) -> Self {
        Self {
            status: None,
            code: None,
            why: why.into(),
            url: None,
            help: help.into(),
        }
    }

    /// Replaces the help.
    pub(super) fn with_help(mut self, help: &str) -> Self {
        help.clone_into(&mut self.help);
        self
    }

    /// If the server has denied the request, puts `help` before the advice to use other
    /// credentials. Any other failure stays as it is.
    pub fn with_help_if_denied(mut self, help: &str) -> Self {
        if self.has_status(&DENIED_STATUSES) {
            self.help = format!("{help}, or {}", self.help);
        }
        self
    }

    /// Turns this into an error of `input`, the source that needed the answer.
    pub fn into_input_error(self, input: &Origin) -> InputError {
        let message = match self.url {
            Some(url) => format!("cannot read {url}: {}", self.why),
            None => self.why,
        };
        InputError::new(ErrorKind::Registry, input, message).help(self.help)
    }

    fn has_status(&self, statuses: &[u16]) -> bool {
        self.status.is_some_and(|status| statuses.contains(&status))
    }
}

/// The result of a request that may ask for something that does not exist.
pub trait OptionalAnswer<T> {
    /// Returns `None` instead of a failure if the server answered with one of these statuses.
    fn none_if_status(self, statuses: &[u16]) -> Result<Option<T>, RequestFailure>;
}

impl<T> OptionalAnswer<T> for Result<T, RequestFailure> {
    fn none_if_status(self, statuses: &[u16]) -> Result<Option<T>, RequestFailure> {
        match self {
            Ok(answer) => Ok(Some(answer)),
            Err(failure) if failure.has_status(statuses) => Ok(None),
            Err(failure) => Err(failure),
        }
    }
}

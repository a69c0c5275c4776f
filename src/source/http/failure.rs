//! Why a registry gave no usable answer.

use crate::model::{ErrorKind, InputError, Origin};

/// A request that failed, or could not be made.
#[derive(Clone, Debug)]
pub struct RequestFailure {
    /// The HTTP status, if the server answered with an error.
    pub status: Option<u16>,
    /// The `error_code` in an answer of Confluent's interface.
    pub code: Option<u64>,
    /// What happened, with the server's reason.
    pub why: String,
    pub(super) url: Option<String>,
    pub(super) help: String,
}

impl RequestFailure {
    pub fn new(why: impl Into<String>, help: impl Into<String>) -> Self {
        Self {
            status: None,
            code: None,
            why: why.into(),
            url: None,
            help: help.into(),
        }
    }

    pub(super) fn help(self, help: &str) -> Self {
        Self {
            help: help.to_owned(),
            ..self
        }
    }

    /// Says what else helps if the credentials do not allow the request.
    pub fn with_help_if_denied(self, help: &str) -> Self {
        let is_denied = matches!(self.status, Some(401 | 403));
        if is_denied {
            Self {
                help: format!("{help}, or {}", self.help),
                ..self
            }
        } else {
            self
        }
    }

    /// The error of the source that needed the answer.
    pub fn into_input_error(self, input: &Origin) -> InputError {
        let request = self
            .url
            .map(|url| format!("cannot read {url}: "))
            .unwrap_or_default();
        InputError::new(ErrorKind::Registry, input, request + &self.why).help(self.help)
    }
}

/// For requests that may ask for something that does not exist.
pub trait OptionalAnswer<T> {
    /// `None` if the server answered with one of these statuses.
    fn none_if_status(self, statuses: &[u16]) -> Result<Option<T>, RequestFailure>;
}

impl<T> OptionalAnswer<T> for Result<T, RequestFailure> {
    fn none_if_status(self, statuses: &[u16]) -> Result<Option<T>, RequestFailure> {
        match self {
            Err(RequestFailure {
                status: Some(status),
                ..
            }) if statuses.contains(&status) => Ok(None),
            answer => answer.map(Some),
        }
    }
}

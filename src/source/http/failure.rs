//! Why a registry gave no usable answer.

use crate::model::{ErrorKind, InputError, Origin};

/// A request that failed, or could not be made.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The HTTP status, if the server answered with an error.
    pub status: Option<u16>,
    /// The `error_code` in an answer of Confluent's interface.
    pub code: Option<u64>,
    /// What happened, with the server's reason.
    pub why: String,
    pub(super) url: Option<String>,
    pub(super) help: String,
}

impl Failure {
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
    pub fn if_denied(self, help: &str) -> Self {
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
    pub fn at(self, input: &Origin) -> InputError {
        let request = self
            .url
            .map(|url| format!("cannot read {url}: "))
            .unwrap_or_default();
        InputError::new(ErrorKind::Registry, input, request + &self.why).help(self.help)
    }
}

/// For requests that may ask for something that does not exist.
pub trait Optional<T> {
    /// `None` if the server answered with one of these statuses.
    fn unless(self, statuses: &[u16]) -> Result<Option<T>, Failure>;
}

impl<T> Optional<T> for Result<T, Failure> {
    fn unless(self, statuses: &[u16]) -> Result<Option<T>, Failure> {
        match self {
            Err(Failure {
                status: Some(status),
                ..
            }) if statuses.contains(&status) => Ok(None),
            answer => answer.map(Some),
        }
    }
}

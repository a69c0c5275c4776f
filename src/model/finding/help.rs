//! What to do about a finding.
//!
//! Some help is too slow to determine for the many findings whose help a report leaves out, so it can be
//! deferred until it is read. The fields are private, so that every reader sees the deferred actions, too.

use std::fmt;
use std::sync::{Arc, LazyLock};

type Deferred<T> = LazyLock<T, Box<dyn FnOnce() -> T + Send>>;

/// A suggested action and its alternatives. It is displayed as one sentence, which joins them with "; or".
#[derive(Clone, Debug, Default)]
pub struct Help {
    /// The actions that precede the `known` ones. Never set in a report from the public API.
    deferred: Option<Arc<Deferred<Self>>>,
    known: Vec<String>,
}

impl Help {
    pub(crate) fn new(action: impl Into<String>) -> Self {
        Self {
            deferred: None,
            known: vec![action.into()],
        }
    }

    /// Creates help that calls `determine` when it is first read, which can then be slow.
    pub(crate) fn deferred(determine: impl FnOnce() -> Self + Send + 'static) -> Self {
        Self {
            deferred: Some(Arc::new(LazyLock::new(Box::new(determine)))),
            known: Vec::new(),
        }
    }

    /// Appends `actions`, without determining deferred help.
    pub(crate) fn extend(&mut self, actions: impl IntoIterator<Item = String>) {
        self.known.extend(actions);
    }

    /// Replaces the suggested action, and keeps its alternatives. This determines deferred help.
    pub(crate) fn replace_first(&mut self, action: String) {
        let mut help = Self::new(action);
        help.extend(self.actions().into_iter().skip(1).map(str::to_owned));
        *self = help;
    }

    /// Returns the suggested action, which is empty if there is none.
    pub(crate) fn first(&self) -> &str {
        self.actions().first().copied().unwrap_or_default()
    }

    /// Returns the suggested action, followed by its alternatives. Any one of them is enough. If there is
    /// nothing to do, the list or its only action is empty.
    pub fn actions(&self) -> Vec<&str> {
        let deferred = self.deferred.iter().flat_map(|help| help.actions());
        deferred
            .chain(self.known.iter().map(String::as_str))
            .collect()
    }
}

impl fmt::Display for Help {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.actions().join("; or "))
    }
}

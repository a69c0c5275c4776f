//! Which clients of an existing topic Pulsar's broker rejects once it applies PIP-246, the proposal
//! that adds a strict checker for native Protobuf schemas.
//!
//! Before PIP-246, brokers only compare the names of root messages. So a topic may have versions
//! that the stricter checker would never have accepted, and clients that still use them.

use std::sync::Arc;

use super::verdict::Verdict;
use crate::model::{Rule, Version};

/// The clients and schemas that the broker rejects on one topic.
///
/// A producer with a registered version is never rejected, because that version is reused.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct RejectedClients {
    /// The versions with which a consumer cannot connect, oldest first.
    pub rejected_consumers: Vec<Rejection>,
    /// Set if even the latest version would be rejected as a new schema, as happens when a client
    /// encodes it in other bytes. Then no schema that resembles it can be registered.
    pub blocked: Option<Rejection>,
}

/// The first reason for which the broker rejects a version.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Rejection {
    /// The version that is rejected.
    pub version: Arc<Version>,
    /// The rule that it breaks.
    pub rule: &'static Rule,
    /// The declaration that it is about, as in a finding.
    pub element: String,
    /// The line that the broker logs.
    pub broker_line: String,
    /// Whether the rejection is new with PIP-246: the older root-name checker accepts the version.
    pub is_new: bool,
    /// What it means for the audit. It is compatible if the settings accept or lower the break.
    pub verdict: Verdict,
}

impl Rejection {
    /// Says why the version is rejected: `TYPE_CHANGED at shop.Order.id`.
    pub fn cause(&self) -> String {
        let rule = self.rule.id;
        if self.element == rule {
            return rule.to_owned();
        }
        format!("{rule} at {}", self.element)
    }

    /// Says who rejects the version: any broker, or only one with the strict checker.
    pub fn broker_name(&self) -> &'static str {
        if self.is_new {
            "the broker with PIP-246"
        } else {
            "the broker"
        }
    }
}

impl RejectedClients {
    /// Returns a note if a broker with its default settings would reject fewer clients.
    pub(crate) fn note(&self) -> Option<&'static str> {
        self.assumes_pip_246().then_some(ASSUMES_PIP_246)
    }

    /// Returns the rejected consumers, and then the latest version if that is blocked.
    pub fn rejections(&self) -> impl Iterator<Item = &Rejection> {
        self.rejected_consumers.iter().chain(&self.blocked)
    }

    /// Whether anything is rejected that a broker without PIP-246 accepts.
    pub fn assumes_pip_246(&self) -> bool {
        self.rejections().any(|rejection| rejection.is_new)
    }
}

/// The note for an answer that a broker with its default settings would not give.
pub const ASSUMES_PIP_246: &str = "this assumes a broker with PIP-246, which is not on by default: \
                                   without it, only the names of root messages are compared";

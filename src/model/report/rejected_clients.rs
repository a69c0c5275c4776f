//! Clients of an existing topic that Pulsar's broker rejects under PIP-246, the proposal that adds
//! a strict checker for native Protobuf schemas.
//!
//! Without PIP-246, brokers compare only root message names. A topic can therefore contain versions
//! that the strict checker would never have accepted, and clients may still use them.

use std::sync::Arc;

use super::verdict::Verdict;
use crate::model::{Rule, Version};

/// The clients and schemas that the broker rejects on one topic.
///
/// A producer with a registered version is never rejected, because that version is reused.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct RejectedClients {
    /// The versions that consumers cannot connect with, oldest first.
    pub rejected_consumers: Vec<Rejection>,
    /// Set if the broker would reject even the latest version, were it proposed as a new schema. This
    /// affects a producer that serializes the schema differently, and any small edit of the schema.
    pub blocked: Option<Rejection>,
}

/// The broker's first reason for rejecting a version.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Rejection {
    /// The rejected version.
    pub version: Arc<Version>,
    /// The violated rule.
    pub rule: &'static Rule,
    /// The full name of the declaration, as in a finding.
    pub element: String,
    /// The line that the broker logs.
    pub broker_line: String,
    /// Whether the rejection is new with PIP-246: the older root-name checker accepts the version.
    pub needs_pip_246: bool,
    /// The effect on the audit's verdict. This is [`Verdict::Compatible`] if the user has accepted the
    /// break or lowered its level.
    pub verdict: Verdict,
    /// Whether an accept file has a break of the element.
    pub(crate) is_accepted: bool,
}

impl Rejection {
    /// Returns the reason for the rejection: `TYPE_CHANGED at shop.Order.id`.
    pub fn cause(&self) -> String {
        let rule = self.rule.id;
        if self.element == rule {
            return rule.to_owned();
        }
        format!("{rule} at {}", self.element)
    }

    /// Describes the broker that rejects the version, mentioning PIP-246 if only the strict checker
    /// does.
    pub fn broker_name(&self) -> &'static str {
        if self.needs_pip_246 {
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

    /// Returns the rejections of consumers, followed by the rejection in `blocked`, if any.
    pub fn rejections(&self) -> impl Iterator<Item = &Rejection> {
        self.rejected_consumers.iter().chain(&self.blocked)
    }

    /// Whether any rejection occurs only with PIP-246.
    pub fn assumes_pip_246(&self) -> bool {
        self.rejections().any(|rejection| rejection.needs_pip_246)
    }
}

/// The note shown when a broker with default settings would give a different result.
pub const ASSUMES_PIP_246: &str = "this assumes a broker with PIP-246, which is not on by default: \
                                   without it, only the names of root messages are compared";

//! What a live registry says about a proposed schema.
//!
//! Its reasons are meant for logs. Each is one line that looks like JSON, but is none:
//!
//! ```text
//! {errorType:"ONEOF_FIELD_REMOVED", description:"The new schema is missing a oneof field at path
//! '#/Order/pay/4' in the old schema"}
//! ```
//!
//! Other registries with the same interface use other words, or none at all.

use std::sync::LazyLock;

use itertools::Itertools;
use regex_lite::Regex;

use super::words::{INVALID_SCHEMA, describe_live};
use crate::model::FileViolation;
use crate::registry::pulsar::rules::registry_rejects;
use crate::wording;

/// How many reasons of one answer are reported.
const MAX_REASONS: usize = 1_000;

/// How the messages start that only repeat the old schema and the settings.
const CONTEXT_STARTS: [&str; 3] = ["{oldSchema", "{validateFields", "{compatibility"];

/// Finds the name of a reason. Before version 7.4, its key was `type`.
static NAME: LazyLock<Option<Regex>> =
    LazyLock::new(|| Regex::new(r#"(?:errorType:|type[:=])\s*["']?([A-Z][A-Z_]+)"#).ok());

/// Finds the sentence of a reason, in which quotes are not escaped.
static SENTENCE: LazyLock<Option<Regex>> = LazyLock::new(|| {
    Regex::new(r#"description:\s*["'](.*?)["'](?:, additionalInfo:.*)?\}?$"#).ok()
});

/// Finds the path of a Protobuf declaration.
static PATH: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(r"'#/([\w./]+)'").ok());

/// Whether a live registry would take the proposed schema.
#[derive(Clone, Debug)]
pub enum LiveResponse {
    /// It is compatible.
    Accepted,
    /// It is not compatible, but equals the version with this number, so nobody checks that.
    Registered(u64),
    /// It is rejected.
    Rejected(LiveRejection),
}

/// A schema that a live registry rejects.
#[derive(Clone, Debug)]
pub struct LiveRejection {
    /// The name of the subject.
    pub subject: String,
    /// Why. Some registries do not say.
    pub reasons: Vec<LiveReason>,
}

impl LiveRejection {
    /// Makes a violation about the whole subject, for those of the `reasons` that name no
    /// declaration.
    pub fn violation_about_subject(&self, reasons: &[&LiveReason]) -> FileViolation {
        let sentences = reasons.iter().map(|reason| match &reason.name {
            Some(name) => format!("{} ({name})", reason.sentence),
            None => reason.sentence.clone(),
        });
        let why = if reasons.is_empty() {
            "it gives no reason; removed fields and messages are common ones".to_owned()
        } else {
            wording::shorten(sentences.format("; ").to_string())
        };

        let description = describe_live(&format!("this schema for `{}`", self.subject), &why);
        FileViolation::file_level(&registry_rejects::RULE, &self.subject, description)
            .rejected_as(None)
    }
}

/// One of the reasons that a live registry gives.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LiveReason {
    /// The registry's name for it, such as `MESSAGE_REMOVED`.
    pub name: Option<String>,
    /// The names and the field number that lead to a Protobuf declaration: `Order/pay/4`.
    pub path: Option<String>,
    /// The reason in the registry's words.
    pub sentence: String,
}

impl LiveReason {
    /// Parses the messages of a rejection, each of which has one line of a limited length.
    pub fn parse_all(messages: impl Iterator<Item = String>) -> Vec<Self> {
        messages
            .filter(|message| !is_context(message))
            .map(|message| Self::parse(&message))
            .unique()
            .take(MAX_REASONS)
            .collect()
    }

    /// Makes the reason of a registry that cannot parse the schema, and says `why`.
    pub fn invalid_schema(why: String) -> Self {
        Self {
            name: Some(INVALID_SCHEMA.to_owned()),
            path: None,
            sentence: why,
        }
    }

    fn parse(message: &str) -> Self {
        Self {
            name: find(NAME.as_ref(), message),
            path: find(PATH.as_ref(), message),
            sentence: find(SENTENCE.as_ref(), message).unwrap_or_else(|| message.to_owned()),
        }
    }
}

fn is_context(message: &str) -> bool {
    let mut starts = CONTEXT_STARTS.iter();
    starts.any(|start| message.starts_with(start))
}

/// Returns the first group of a pattern, if that matches.
fn find(pattern: Option<&Regex>, message: &str) -> Option<String> {
    let groups = pattern?.captures(message)?;
    Some(groups.get(1)?.as_str().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reasons_are_taken_apart() {
        let messages = [
            r#"{errorType:"MESSAGE_REMOVED", description:"It lacks a message at path '#/A/B' now"}"#,
            "{errorType:'TYPE_MISMATCH', description:'The type (path '/fields/0/type') differs', \
             additionalInfo:'reader type: INT not compatible with writer type: STRING'}",
            "Found incompatible change: Difference{fullPath='#/A/2', type=FIELD_KIND_CHANGED}",
            "Incompatible modification",
            "{oldSchemaVersion: 2}",
            "{oldSchema: 'message A {}'}",
            "{validateFields: 'false', compatibility: 'BACKWARD'}",
        ];
        let reasons = LiveReason::parse_all(messages.into_iter().map(str::to_owned));

        let parts: Vec<_> = reasons
            .iter()
            .map(|reason| (reason.name.as_deref(), reason.path.as_deref()))
            .collect();
        let expected = [
            (Some("MESSAGE_REMOVED"), Some("A/B")),
            (Some("TYPE_MISMATCH"), None),
            (Some("FIELD_KIND_CHANGED"), Some("A/2")),
            (None, None),
        ];
        assert_eq!(parts, expected);
        assert_eq!(
            reasons[0].sentence,
            "It lacks a message at path '#/A/B' now"
        );
        assert_eq!(
            reasons[1].sentence,
            "The type (path '/fields/0/type') differs"
        );
        assert_eq!(reasons[3].sentence, "Incompatible modification");
    }
}

//! Keeps CI runners from obeying text that comes from the checkout.
//!
//! Runners scan a job's log for commands. GitHub Actions, Azure Pipelines and TeamCity recognize
//! `##[`, `##vso[` and `##teamcity[` anywhere in a line, and GitHub also `::` at its start. Wrapping
//! and concatenation can form these markers, so they are removed from the finished output.

use std::borrow::Cow;

use crate::output::changelog::ChangelogFormat;
use crate::output::{AuditFormat, Format};

/// The syntax of an output, which determines how a marker is escaped.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Syntax {
    /// Has no escapes, so a space breaks up the marker.
    Text,
    /// Like `Text`, but each line starts with a command or a prefix of our own.
    Annotations,
    Json,
    Toml,
    /// XML or HTML.
    Markup,
}

impl Syntax {
    /// Returns the replacement for the first character of a marker.
    fn escape(self, c: char) -> String {
        match self {
            Self::Text | Self::Annotations => format!("{c} "),
            Self::Json | Self::Toml => format!("\\u{:04x}", u32::from(c)),
            Self::Markup => format!("&#{};", u32::from(c)),
        }
    }
}

impl From<Format> for Syntax {
    fn from(format: Format) -> Self {
        match format {
            Format::Text | Format::Short | Format::Markdown | Format::Broker => Self::Text,
            Format::Github => Self::Annotations,
            Format::Json | Format::Gitlab | Format::Sarif => Self::Json,
            Format::Junit => Self::Markup,
        }
    }
}

impl From<AuditFormat> for Syntax {
    fn from(format: AuditFormat) -> Self {
        match format {
            AuditFormat::Text | AuditFormat::Short | AuditFormat::Markdown => Self::Text,
            AuditFormat::Json => Self::Json,
            AuditFormat::Html => Self::Markup,
        }
    }
}

impl From<ChangelogFormat> for Syntax {
    fn from(format: ChangelogFormat) -> Self {
        match format {
            ChangelogFormat::Text | ChangelogFormat::Markdown => Self::Text,
            ChangelogFormat::Json => Self::Json,
        }
    }
}

/// Escapes every marker in `output`.
pub fn neutralize(output: &str, syntax: Syntax) -> Cow<'_, str> {
    let mut safe = String::new();
    let mut copied = 0;
    for offset in memchr::memchr2_iter(b'#', b':', output.as_bytes()) {
        let (before, rest) = output.split_at(offset);
        let first = if is_inline_marker(rest) {
            '#'
        } else if syntax != Syntax::Annotations && is_line_marker(before, rest) {
            ':'
        } else {
            continue;
        };
        safe += &output[copied..offset];
        safe += &syntax.escape(first);
        copied = offset + 1;
    }

    if safe.is_empty() {
        return Cow::Borrowed(output);
    }
    Cow::Owned(safe + &output[copied..])
}

/// Whether `text` starts with `##[` or `##NAME[`.
fn is_inline_marker(text: &str) -> bool {
    let Some(name) = text.strip_prefix("##") else {
        return false;
    };
    name.trim_start_matches(char::is_alphabetic)
        .starts_with('[')
}

/// Whether `text` starts with `::`, and only indentation precedes it on its line.
fn is_line_marker(before: &str, text: &str) -> bool {
    // Our snippets introduce a second file with `::: `, which names no command.
    if !text.starts_with("::") || text.starts_with("::: ") {
        return false;
    }
    let content = before.trim_end();
    content.is_empty() || before[content.len()..].contains(['\n', '\r'])
}

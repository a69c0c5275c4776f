//! Markdown helpers for icons, tables and escaping.

use itertools::Itertools;

use crate::model::Verdict;
use crate::output::parts::entry::Severity;
use crate::output::parts::printer::escape;
use crate::output::parts::words;
use crate::wording;

/// Two trailing spaces force a line break.
pub(super) const LINE_BREAK: &str = "  ";

pub(super) fn verdict_icon(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Compatible => "✅",
        Verdict::Undecided => "❓",
        Verdict::Invalid | Verdict::Incompatible => "❌",
    }
}

/// Returns the severity's icon followed by a non-breaking space, or an empty string if it has no
/// icon.
pub(super) fn severity_prefix(severity: Severity) -> &'static str {
    match severity {
        Severity::Invalid | Severity::Error => "❌&nbsp;",
        Severity::Undecided => "❓&nbsp;",
        Severity::Warning => "⚠️&nbsp;",
        Severity::Accepted | Severity::Allowed => "☑️&nbsp;",
        Severity::Info | Severity::Note => "",
    }
}

/// Returns a table's header and delimiter rows.
pub(super) fn table_head(titles: &[impl ToString]) -> String {
    let row = table_row(titles.iter().map(ToString::to_string));
    let rule = "|---".repeat(titles.len());
    format!("{row}\n{rule}|\n")
}

/// Returns a table row with no trailing newline. The cells must already be Markdown.
pub(super) fn table_row(cells: impl IntoIterator<Item = String>) -> String {
    format!("| {} |", cells.into_iter().join(" | "))
}

/// Like [`table_row`], but escapes the cells, which can contain untrusted input.
pub(super) fn prose_row(cells: &[String]) -> String {
    table_row(cells.iter().map(|cell| prose(cell)))
}

/// Escapes an untrusted sentence as Markdown, preserving only its code spans. Very long sentences
/// are truncated.
pub(super) fn prose(sentence: &str) -> String {
    let sentence = wording::shorten(sentence.to_owned());

    let mut markdown = String::new();
    for span in words::split_at_backticks(&sentence) {
        // A URL or a closing backtick would absorb the opening backtick, and turn all later code spans inside out.
        let last_word = markdown.rsplit(' ').next().unwrap_or_default();
        if !span.is_code {
            markdown += &escape_words(span.text);
        } else if may_have_url(last_word) || last_word.ends_with('`') {
            markdown += &html_code(span.text);
        } else {
            markdown += &code(span.text);
        }
    }
    markdown
}

/// Like [`prose`], but avoids HTML where possible, because the output is edited by hand. Not safe
/// in tables.
#[cfg(feature = "cli")]
pub fn plain_prose(sentence: &str) -> String {
    let sentence = wording::shorten(sentence.to_owned());
    let mut markdown = String::new();
    let spans = words::split_at_backticks(&sentence).filter(|span| !span.text.is_empty());
    for span in spans {
        // Use backticks only at the start or after a space. Elsewhere, a preceding URL could absorb
        // the opening backtick.
        let part = if !span.is_code {
            escape_words(span.text)
        } else if markdown.is_empty() || markdown.ends_with(' ') {
            format!("`{}`", escape(span.text))
        } else {
            html_code(span.text)
        };
        markdown += &part;
    }
    markdown
}

/// Formats arbitrary text as inline code, truncating it if it is very long.
pub(super) fn code(text: &str) -> String {
    let text = wording::shorten(text.to_owned());

    // Markdown has no escapes inside code spans, and a preceding URL can swallow the opening
    // backtick, exposing the text as markup. Use backticks only if the text has no special
    // characters.
    let is_safe = !text.is_empty() && !text.contains(['`', '|', '<', '\\', '[', '@', '$']);
    if is_safe {
        format!("`{}`", escape(&text))
    } else {
        html_code(&text)
    }
}

fn html_code(text: &str) -> String {
    format!("<code>{}</code>", escape_markup(text))
}

/// Escapes each word on its own, so that a plain URL stays a link, as in the reason for an accepted break.
fn escape_words(text: &str) -> String {
    text.split_inclusive(' ').map(escape_markup).collect()
}

/// Escapes text so that it cannot be interpreted as Markdown, HTML or a user mention.
fn escape_markup(text: &str) -> String {
    let mut escaped = String::new();
    for c in escape(text).chars() {
        match c {
            '<' | '>' | '&' | '|' | '`' => {
                let entity = format!("&#{};", u32::from(c));
                escaped.push_str(&entity);
            }
            // After a letter or digit, as in `order_id`, an underscore cannot start emphasis.
            '_' if escaped.ends_with(char::is_alphanumeric) => escaped.push(c),
            '\\' | '*' | '_' | '[' | ']' | '~' | '$' | '#' => {
                escaped.push('\\');
                escaped.push(c);
            }
            // Insert a zero-width space so that `@name` doesn't mention a user.
            '@' => escaped.push_str("@&#8203;"),
            _ => escaped.push(c),
        }
    }

    // GitHub does not decode the escapes in what it takes for a URL. In a suggested command, the doubled backslash
    // of `'\''` would end the quoting, and a shell would run what follows the `;` of an entity. Escaping `.` and
    // `:` keeps GitHub from seeing a URL. A URL without escapes is shown as it is, so it can stay a link.
    if escaped != text && may_have_url(text) {
        return escaped.replace('.', r"\.").replace(':', r"\:");
    }
    escaped
}

/// Whether GitHub could [make a link](https://github.github.com/gfm/#autolinks-extension-) of a part of `text`.
fn may_have_url(text: &str) -> bool {
    text.contains("://") || text.to_lowercase().contains("www.")
}

//! The syntax of Markdown: icons, tables, and text that is safe to show.

use itertools::Itertools;

use crate::model::Verdict;
use crate::output::parts::entry::Severity;
use crate::output::parts::printer::escape;
use crate::output::parts::words;
use crate::wording;

/// Two spaces at the end of a line keep it from being joined with the next one.
pub(super) const LINE_BREAK: &str = "  ";

pub(super) fn verdict_icon(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Compatible => "✅",
        Verdict::Undecided => "❓",
        Verdict::Invalid | Verdict::Incompatible => "❌",
    }
}

/// Returns the icon of a severity with a non-breaking space after it, or nothing if it has none.
pub(super) fn severity_prefix(severity: Severity) -> &'static str {
    match severity {
        Severity::Invalid | Severity::Error => "❌&nbsp;",
        Severity::Undecided => "❓&nbsp;",
        Severity::Warning => "⚠️&nbsp;",
        Severity::Accepted => "☑️&nbsp;",
        Severity::Info | Severity::Note => "",
    }
}

/// Returns the first two lines of a table: the titles, and the rule below them.
pub(super) fn table_head(titles: &[impl ToString]) -> String {
    let row = table_row(titles.iter().map(ToString::to_string));
    let rule = "|---".repeat(titles.len());
    format!("{row}\n{rule}|\n")
}

/// Returns a row of a table, without a newline. The cells must be Markdown already.
pub(super) fn table_row(cells: impl IntoIterator<Item = String>) -> String {
    format!("| {} |", cells.into_iter().join(" | "))
}

/// Like [`table_row`], for cells that are sentences and may quote the input.
pub(super) fn prose_row(cells: &[String]) -> String {
    table_row(cells.iter().map(|cell| prose(cell)))
}

/// Converts a sentence that may quote the input to Markdown, and shortens it if it is very long.
/// Only its backticks keep their meaning.
pub(super) fn prose(sentence: &str) -> String {
    let sentence = wording::shorten(sentence.to_owned());

    let mut markdown = String::new();
    for span in words::split_at_backticks(&sentence) {
        if span.is_code {
            markdown += &code(span.text);
        } else {
            markdown += &escape_markup(span.text);
        }
    }
    markdown
}

/// Like [`prose`], but avoids HTML where possible, because people edit the result. Not for tables.
#[cfg(feature = "cli")]
pub fn plain_prose(sentence: &str) -> String {
    let sentence = wording::shorten(sentence.to_owned());
    let mut markdown = String::new();
    let spans = words::split_at_backticks(&sentence).filter(|span| !span.text.is_empty());
    for span in spans {
        // After a space, a URL cannot swallow the opening backtick.
        let part = if !span.is_code {
            escape_markup(span.text)
        } else if markdown.is_empty() || markdown.ends_with(' ') {
            format!("`{}`", escape(span.text))
        } else {
            format!("<code>{}</code>", escape_markup(span.text))
        };
        markdown += &part;
    }
    markdown
}

/// Converts any text to inline code, and shortens it if it is very long.
pub(super) fn code(text: &str) -> String {
    let text = wording::shorten(text.to_owned());

    // Markdown has no escapes between backticks. Also, a URL just before the opening backtick can
    // take it for a part of the address, and the text is then read as markup. So backticks are only
    // used for a text that has no dangerous characters.
    let is_safe = !text.is_empty() && !text.contains(['`', '|', '<', '\\', '[', '@', '$']);
    if is_safe {
        format!("`{}`", escape(&text))
    } else {
        format!("<code>{}</code>", escape_markup(&text))
    }
}

/// Escapes a text, so that none of it is read as Markdown, as HTML or as a mention of a user.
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
            // A zero-width space keeps a name from notifying someone.
            '@' => escaped.push_str("@&#8203;"),
            _ => escaped.push(c),
        }
    }
    escaped
}

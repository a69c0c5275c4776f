//! One finding, note or error: what happened, where, and what to do.

use std::io;

use annotate_snippets::renderer::{AnsiColor, Style as SnippetStyle};
use annotate_snippets::{AnnotationKind, Element, Level, Origin, Padding, Renderer, Snippet};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use crate::history::{Finding, Subject};
use crate::report::entries::{self, Entry, What};
use crate::report::{Style, words};
use crate::rules::Verdict;
use crate::source::{InputError, Location};

/// Writes an entry and an empty line, or just one line if there is nothing but the title.
pub(super) fn write_entry(entry: &Entry<'_>, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    let level = match entry.level {
        entries::Level::Error => Level::ERROR,
        entries::Level::Warning => Level::WARNING,
        entries::Level::Notice => Level::NOTE,
    };
    let mut diagnostic = Diagnostic::new(entry.word(), level, entry.rule(), entry.title());
    match entry.what {
        What::Finding(finding) => {
            add_locations(entry.subject, finding, &mut diagnostic);
            for (key, text) in words::details(entry.subject, finding) {
                diagnostic.line(key, text);
            }
        }
        What::Note(note) => {
            if note.location.is_none() && note.help.is_none() {
                return diagnostic.write(style, out);
            }
            match &note.location {
                Some(location) if note.is_denied => diagnostic.place(location, None),
                Some(location) => diagnostic.name(words::position(location)),
                None => {}
            }
        }
        What::Error(error) => return write_error(error, style, out),
    }
    if let Some(help) = entry.help() {
        diagnostic.line("help", help);
    }
    diagnostic.write(style, out)?;
    writeln!(out)
}

/// Adds the edited line, and the same line in the newest existing version. For undecided comparisons, one line is enough.
fn add_locations(subject: &Subject, finding: &Finding, diagnostic: &mut Diagnostic) {
    let [existing, proposed] = finding.labels().map(|label| words::escape_control(&label));
    let label = |text: String| (!text.is_empty()).then_some(text);
    let newest = finding.newest();
    match (&finding.location, &newest.existing) {
        (Some(location), _) => diagnostic.place(location, label(proposed)),
        // An existing version that cannot be read.
        (None, Some(version)) if finding.rule.is_some() && newest.direction.is_none() => {
            return diagnostic.name(words::input(&version.label));
        }
        (None, _) if finding.deleted().is_some() => {}
        (None, _) => {
            let later = newest.proposed.as_ref().map(words::version);
            diagnostic.name(later.unwrap_or_else(|| words::input(&subject.proposed)));
        }
    }
    if finding.location.is_some() && finding.verdict == Verdict::Undecided {
        return;
    }
    match (&newest.location, &newest.existing) {
        (Some(location), Some(version)) => {
            let existing = label(existing)
                .map(|text| format!("{text} {}", words::in_version(version).unwrap_or("before".to_owned())));
            diagnostic.place(location, existing);
        }
        // Registry data has no positions.
        (None, Some(version)) => diagnostic.name(words::version(version)),
        (_, None) => {}
    }
}

/// Writes an input that could not be read, and an empty line.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write_error(error: &InputError, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    let mut diagnostic = Diagnostic::new("error", Level::ERROR, None, words::escape_control(&error.message));
    match &error.location {
        Some(location) => diagnostic.place(location, None),
        None => diagnostic.name(words::input(&error.input)),
    }
    if let Some(help) = &error.help {
        diagnostic.line("help", words::escape_control(help));
    }
    diagnostic.write(style, out)?;
    writeln!(out)
}

/// A title, locations, and lines with more about them.
struct Diagnostic {
    word: &'static str,
    level: Level<'static>,
    id: Option<&'static str>,
    title: String,
    places: Vec<Element<'static>>,
    /// The digits of the highest line number; 0 without source lines.
    digits: usize,
    lines: Vec<(&'static str, String)>,
}

impl Diagnostic {
    /// `word[id]: title`.
    fn new(word: &'static str, level: Level<'static>, id: Option<&'static str>, title: String) -> Self {
        let level = level.with_name(word);
        Self { word, level, id, title, places: Vec::new(), digits: 0, lines: Vec::new() }
    }

    /// Adds a location with its line, if that is known, and a label beside it. The first location is the main one.
    fn place(&mut self, place: &Location, label: Option<String>) {
        let kind = if self.places.is_empty() { AnnotationKind::Primary } else { AnnotationKind::Context };
        if place.text.is_some() {
            self.digits = self.digits.max(place.line.max(1).to_string().len());
        }
        self.add(snippet(place, kind, label));
    }

    /// Adds an input without a line.
    fn name(&mut self, name: String) {
        self.add(Origin::path(name).into());
    }

    fn add(&mut self, element: Element<'static>) {
        if !self.places.is_empty() && matches!(element, Element::Origin(_)) {
            self.places.push(Padding.into());
        }
        self.places.push(element);
    }

    /// Adds a line `= key: text`.
    fn line(&mut self, key: &'static str, text: String) {
        self.lines.push((key, text));
    }

    /// Writes the diagnostic.
    fn write(self, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
        let margin = self.digits.max(1);
        let heading = self.word.len() + self.id.map_or(0, |id| id.len() + 2) + ": ".len();
        let title = wrapped(&self.title, style.width, heading);
        let titles = title.lines().count();
        let mut heading = self.level.primary_title(title);
        if let Some(id) = self.id {
            heading = heading.id(id);
        }
        // The renderer adds an empty line after source lines only.
        let is_bare = matches!(self.places.last(), Some(Element::Origin(_)));
        let gap = (is_bare && !self.lines.is_empty()).then_some(Padding);
        let lines = self.lines.into_iter().map(|(key, text)| {
            let indent = margin + " = ".len() + key.len() + ": ".len();
            Level::NOTE.with_name(key).message(wrapped(&text, style.width, indent))
        });
        let group = heading.elements(self.places).elements(gap).elements(lines);
        let rendered = renderer(style).render(&[group]);
        // Without line numbers, the renderer would put arrows into the first column.
        let indent = if self.digits == 0 { " " } else { "" };
        for (at, line) in rendered.lines().enumerate() {
            writeln!(out, "{}{}", if at < titles { "" } else { indent }, line.trim_end())?;
        }
        Ok(())
    }
}

/// Breaks a text into lines of a width. The first line starts after `indent` columns, and the renderer indents the others.
fn wrapped(text: &str, width: Option<usize>, indent: usize) -> String {
    /// Narrower lines are harder to read than lines that the terminal breaks.
    const MIN_WIDTH: usize = 24;
    let Some(room) = width.map(|width| width.saturating_sub(indent)).filter(|room| *room >= MIN_WIDTH) else {
        return text.to_owned();
    };
    let (mut out, mut column) = (String::with_capacity(text.len() + 8), 0);
    for (at, word) in text.split(' ').enumerate() {
        let length = word.width();
        if at > 0 && column + 1 + length > room {
            out.push('\n');
            column = 0;
        } else if at > 0 {
            out.push(' ');
            column += 1;
        }
        column = push_word(&mut out, word, column, room);
    }
    out
}

/// Adds a word, in pieces if it is longer than a line. Returns the column after it.
fn push_word(out: &mut String, word: &str, mut column: usize, room: usize) -> usize {
    for c in word.chars() {
        let width = c.width().unwrap_or(0);
        if column + width > room {
            out.push('\n');
            column = 0;
        }
        out.push(c);
        column += width;
    }
    column
}

/// The line with the range marked and labeled, or just the position if the line is not known.
fn snippet(place: &Location, kind: AnnotationKind, label: Option<String>) -> Element<'static> {
    let file = words::file(place);
    let Some(text) = &place.text else {
        let position = Origin::path(file).line(as_index(place.line));
        return position.char_column(as_index(place.column)).into();
    };
    let (line, start, end) = marked(place, text);
    let mark = kind.span(start..end).label(label);
    Snippet::source(line).path(file).line_start(as_index(place.line).max(1)).annotation(mark).into()
}

/// The visible form of a line, and the range of bytes to mark. Impossible locations are cut to the line.
fn marked(place: &Location, text: &str) -> (String, usize, usize) {
    /// The most characters that are shown after the start of the range.
    const MAX_AFTER: usize = 400;
    let text = text.trim_start_matches('\u{feff}').trim_end();
    let first = as_index(place.column).saturating_sub(1);
    let line: String = text.chars().take(first.saturating_add(MAX_AFTER)).map(visible).collect();
    let byte = |column: usize| line.char_indices().nth(column).map_or(line.len(), |(at, _)| at);
    let start = byte(first);
    let end = if place.end_line == place.line {
        byte(as_index(place.end_column).saturating_sub(1)).max(start)
    } else {
        line.len()
    };
    (line, start, end)
}

/// Replaces a character by one that is visible, so that columns do not change.
fn visible(c: char) -> char {
    match c {
        '\t' => c,
        '\u{7f}' => '\u{2421}',
        '\0'..='\u{1f}' => char::from_u32(0x2400 + u32::from(c)).unwrap_or('\u{fffd}'),
        _ if words::is_control(c) => '\u{fffd}',
        _ => c,
    }
}

fn as_index(number: u32) -> usize {
    usize::try_from(number).unwrap_or(usize::MAX)
}

/// Draws titles and snippets in the colors of the other text.
fn renderer(style: Style) -> Renderer {
    /// Long source lines are cut around the marked range, however wide the terminal is.
    const MAX_WIDTH: usize = 200;
    let plain = Renderer::plain().term_width(style.width.map_or(140, |width| width.min(MAX_WIDTH)));
    if !style.color {
        return plain;
    }
    let bold = |color: AnsiColor| color.on_default().bold();
    plain
        .error(bold(AnsiColor::Red))
        .warning(bold(AnsiColor::Yellow))
        .note(bold(AnsiColor::Cyan))
        .info(AnsiColor::Cyan.on_default())
        .line_num(bold(AnsiColor::Blue))
        .context(bold(AnsiColor::Blue))
        .emphasis(SnippetStyle::new().bold())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_wrapped() {
        let text = "keep the field and add another one";
        assert_eq!(wrapped(text, None, 5), text);
        assert_eq!(wrapped(text, Some(20), 5), text, "too narrow");
        assert_eq!(wrapped(text, Some(30), 5), "keep the field and add\nanother one");
        assert_eq!(wrapped(text, Some(39), 5), text);
        assert_eq!(wrapped("a 品品品品品品品品品品品品品", Some(29), 5), "a\n品品品品品品品品品品品品\n品");
        assert_eq!(wrapped("", Some(80), 5), "");
    }
}

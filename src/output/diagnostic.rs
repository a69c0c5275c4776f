//! One finding or error in full, as rustc would show it: what happened, the lines of both versions, and what to do.

use annotate_snippets::{
    AnnotationKind, Element, Level, Origin, Padding, Renderer, Snippet, Title,
};

use super::entry::{Entry, Kind};
use super::printer::{self, BLUE, BOLD, CYAN, Color, Printer, Style, escape};
use crate::model::{Finding, Location};

/// Something that a diagnostic points at.
enum Place<'a> {
    /// A range, and the label beside it.
    Range(&'a Location, String),
    /// An input without positions, such as the data of a registry.
    Input(String),
}

impl Place<'_> {
    /// The number of its line, if that is shown.
    fn shown_line(&self) -> Option<u32> {
        if let Self::Range(at, _) = self {
            at.text.as_ref().map(|_| at.line)
        } else {
            None
        }
    }
}

/// Prints an entry and an empty line.
pub(super) fn print(out: &mut Printer, entry: &Entry<'_>) {
    let (word, color) = entry.kind.heading();
    let rule = entry.finding().map(|finding| finding.rule.id);
    let (places, details) = (places(entry), entry.details());
    let last_line = places.iter().filter_map(Place::shown_line).max();
    let margin = last_line.map_or(1, |line| line.to_string().len());

    // The renderer indents the further lines of a text as far as the first one.
    let room =
        |indent| printer::wrapping(out.style.width.map(|width| width.saturating_sub(indent)));
    let wrap = |text: &str, indent: usize| textwrap::fill(&escape(text), room(indent));
    let title = wrap(
        entry.message,
        word.len() + rule.map_or(0, |id| id.len() + "[]".len()) + ": ".len(),
    );
    let title_lines = title.lines().count();
    let title = rule
        .into_iter()
        .fold(Level::ERROR.with_name(word).primary_title(title), Title::id);

    // It also draws a gap around source lines, but not around a mere name.
    let mut elements = Vec::new();
    for (at, place) in places.iter().enumerate() {
        if at > 0 && place.shown_line().is_none() {
            elements.push(Padding.into());
        }
        let kind = if at == 0 {
            AnnotationKind::Primary
        } else {
            AnnotationKind::Context
        };
        elements.push(element(place, kind));
    }
    if !details.is_empty() && places.last().and_then(Place::shown_line).is_none() {
        elements.push(Padding.into());
    }
    for (key, text) in details {
        let indent = margin + " = ".len() + key.len() + ": ".len();
        elements.push(
            Level::NOTE
                .with_name(key)
                .message(wrap(&text, indent))
                .into(),
        );
    }

    let rendered = renderer(out.style, color).render(&[title.elements(elements)]);
    for (at, line) in rendered.lines().enumerate() {
        // Without line numbers, arrows would be in the first column.
        let indent = if last_line.is_none() && at >= title_lines {
            " "
        } else {
            ""
        };
        out.put(indent).raw_line(line);
    }
    out.end_line();
}

/// The edited line, and the same line in the newest existing version.
fn places<'a>(entry: &Entry<'a>) -> Vec<Place<'a>> {
    let label = entry
        .finding()
        .map(|it| it.description.labels.new.clone())
        .unwrap_or_default();
    let new = match entry.location {
        Some(_) if entry.is_deleted() => None,
        Some(location) => Some(Place::Range(location, label)),
        None => entry.input.map(|input| Place::Input(input.to_string())),
    };
    // What cannot be compared is the same in both versions, or only in one.
    let is_enough = entry.kind == Kind::Undecided && matches!(new, Some(Place::Range(..)));
    let old = entry.finding().filter(|_| !is_enough).and_then(old_place);
    new.into_iter().chain(old).collect()
}

fn old_place(finding: &Finding) -> Option<Place<'_>> {
    let newest = finding.newest();
    let version = newest.existing.as_ref()?;
    let Some(location) = &newest.location else {
        return Some(Place::Input(version.name()));
    };
    let label = match finding.description.labels.old.as_str() {
        "" => String::new(),
        label => format!("{label} {}", version.place().as_deref().unwrap_or("before")),
    };
    Some(Place::Range(location, label))
}

fn element(place: &Place<'_>, kind: AnnotationKind) -> Element<'static> {
    let (at, label) = match place {
        Place::Range(at, label) => (at, label),
        Place::Input(name) => return Origin::path(escape(name).into_owned()).into(),
    };
    let file = escape(&at.file.to_string()).into_owned();
    let Some(text) = &at.text else {
        return Origin::path(file)
            .line(at.line as usize)
            .char_column(at.column as usize)
            .into();
    };
    let (line, range) = marked(at, text);
    let mark = kind
        .span(range)
        .label((!label.is_empty()).then(|| escape(label).into_owned()));
    Snippet::source(line)
        .path(file)
        .line_start(at.line.max(1) as usize)
        .annotation(mark)
        .into()
}

/// The visible form of a line, and the bytes to mark. A descriptor set can claim any columns, so they are cut to the line.
fn marked(at: &Location, text: &str) -> (String, std::ops::Range<usize>) {
    /// The most characters that are shown after the start of the range.
    const MAX_AFTER: usize = 400;
    let [first, end] = [at.column, at.end_column].map(|column| column.saturating_sub(1) as usize);
    let text = text.trim_start_matches('\u{feff}').trim_end();
    let line: String = text
        .chars()
        .take(first.saturating_add(MAX_AFTER))
        .map(visible)
        .collect();
    let byte = |column: usize| {
        line.char_indices()
            .nth(column)
            .map_or(line.len(), |(at, _)| at)
    };
    let range = byte(first)..if at.end_line == at.line {
        byte(end.max(first))
    } else {
        line.len()
    };
    (line, range)
}

/// Replaces a control character by a single visible one, so that columns do not change.
fn visible(c: char) -> char {
    match c {
        '\t' => c,
        '\u{7f}' => '\u{2421}',
        '\0'..='\u{1f}' => {
            char::from_u32(0x2400 + u32::from(c)).unwrap_or(char::REPLACEMENT_CHARACTER)
        }
        _ if printer::is_control(c) => char::REPLACEMENT_CHARACTER,
        _ => c,
    }
}

/// Draws the title and the main mark in `color`.
fn renderer(style: Style, color: Color) -> Renderer {
    /// Long source lines are cut around the marked range, however wide the terminal is.
    const MAX_WIDTH: usize = 200;
    let plain = Renderer::plain().term_width(style.width.map_or(140, |width| width.min(MAX_WIDTH)));
    let colored = plain
        .clone()
        .error(color)
        .note(CYAN)
        .line_num(BLUE)
        .context(BLUE)
        .emphasis(BOLD);
    if style.color { colored } else { plain }
}

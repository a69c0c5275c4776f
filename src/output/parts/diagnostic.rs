//! One finding or error in full, as rustc would show it: what happened, the lines of both
//! versions, and what to do.

use std::ops::Range;

use annotate_snippets::renderer::{self, AnsiColor};
use annotate_snippets::{AnnotationKind, Element, Level, Origin, Padding, Renderer, Snippet};

use super::entry::{Entry, Severity};
use super::printer::{self, Color, Printer, Style, escape};
use super::words::Detail;
use crate::model::{Finding, Location};

/// The width to which source lines are cut if the width of the terminal is not known.
const DEFAULT_SOURCE_WIDTH: usize = 140;
/// Long source lines are cut around the marked range, however wide the terminal is.
const MAX_SOURCE_WIDTH: usize = 200;
/// The most characters of a source line that are shown after the start of the marked range.
const MAX_CHARS_AFTER_MARK: usize = 400;

/// Prints an entry in full, followed by an empty line.
///
/// ```text
/// error[TYPE_CHANGED]: `shop.Order.id` changed from string to int64
///  --> order.proto:7:3
///   |
/// 7 |   int64 id = 1;
///   |   ^^^^^ int64 now
///   |
///  ::: main:order.proto:7:3
///   |
/// 7 |   string id = 1;
///   |   ------ string on main
///   |
///   = lost: {"id": "abc"} written on main reads as {} here
///   = help: keep `id`, and add a new field, for example `int64 id_int64 = 7;`
/// ```
pub fn print(out: &mut Printer, entry: &Entry<'_>) {
    let targets = targets_to_show(entry);
    let highest_line_number = targets
        .iter()
        .filter_map(DiagnosticTarget::shown_line)
        .max();
    let gutter_width = highest_line_number.map_or(1, |number| number.to_string().len());

    let heading_width = entry.heading().len() + ": ".len();
    let message = wrap(entry.message, heading_width, out.style);
    let title_height = message.lines().count();
    let mut title = Level::ERROR
        .with_name(entry.severity.word())
        .primary_title(message);
    if let Some(finding) = entry.finding() {
        title = title.id(finding.rule.id);
    }

    let body = body_elements(&targets, entry.details(), gutter_width, out.style);
    let renderer = renderer(out.style, entry.severity.color());
    let drawing = renderer.render(&[title.elements(body)]);

    for (index, line) in drawing.lines().enumerate() {
        // If no source line is shown, the renderer leaves no room for line numbers, and `-->`
        // would start in the first column. So indent everything below the title.
        if highest_line_number.is_none() && index >= title_height {
            out.put(" ");
        }
        out.raw_line(line);
    }
    out.end_line();
}

/// Escapes a text that starts after `indent` columns, and breaks it into lines that fit beside
/// them. The renderer indents the further lines as far as the first one.
fn wrap(text: &str, indent: usize, style: Style) -> String {
    let room = style.width.map(|width| width.saturating_sub(indent));
    textwrap::fill(&escape(text), printer::wrap_options(room))
}

/// Returns what stands below the title: each source line or input that the diagnostic points at,
/// and then a note such as `= help: …` for each detail.
///
/// `gutter_width` is the number of columns that line numbers take.
fn body_elements(
    targets: &[DiagnosticTarget<'_>],
    details: Vec<Detail>,
    gutter_width: usize,
    style: Style,
) -> Vec<Element<'static>> {
    let mut elements = Vec::new();

    for (index, target) in targets.iter().enumerate() {
        let is_first = index == 0;
        let kind = if is_first {
            AnnotationKind::Primary
        } else {
            AnnotationKind::Context
        };

        // The renderer puts an empty line around a source line, but not around a target that only
        // names a file. Keep such a target apart from the one before it.
        let is_name_only = target.shown_line().is_none();
        if is_name_only && !is_first {
            elements.push(Padding.into());
        }
        elements.push(target.to_element(kind));
    }

    // The notes start after an empty line. If a source line precedes them, it is there already.
    let ends_with_source_line = targets
        .last()
        .is_some_and(|target| target.shown_line().is_some());
    if !details.is_empty() && !ends_with_source_line {
        elements.push(Padding.into());
    }
    for Detail { keyword, text } in details {
        let indent = gutter_width + " = ".len() + keyword.len() + ": ".len();
        let text = wrap(&text, indent, style);
        elements.push(Level::NOTE.with_name(keyword).message(text).into());
    }
    elements
}

/// Returns a renderer that draws the title and the main mark in `color`, if the style has colors.
fn renderer(style: Style, color: Color) -> Renderer {
    let width = match style.width {
        Some(width) => width.min(MAX_SOURCE_WIDTH),
        None => DEFAULT_SOURCE_WIDTH,
    };
    let plain = Renderer::plain().term_width(width);
    if !style.color {
        return plain;
    }

    plain
        .error(snippet_style(color))
        .note(snippet_style(Color::Cyan))
        .line_num(snippet_style(Color::Blue))
        .context(snippet_style(Color::Blue))
        .emphasis(snippet_style(Color::Bold))
}

/// Translates a color for `annotate_snippets`, which paints the diagnostics itself.
fn snippet_style(color: Color) -> renderer::Style {
    let hue = match color {
        Color::Red => Some(AnsiColor::Red),
        Color::Magenta => Some(AnsiColor::Magenta),
        Color::Yellow => Some(AnsiColor::Yellow),
        Color::Green => Some(AnsiColor::Green),
        Color::Cyan | Color::Code => Some(AnsiColor::Cyan),
        Color::Blue => Some(AnsiColor::Blue),
        Color::Plain | Color::Bold | Color::Dim => None,
    };
    renderer::Style::new().bold().fg_color(hue.map(Into::into))
}

/// Something that a diagnostic points at.
enum DiagnosticTarget<'a> {
    /// A range in a file, and the label beside it, which may be empty.
    Range {
        location: &'a Location,
        label: String,
    },
    /// An input without positions, such as the data of a registry.
    Input { name: String },
}

impl DiagnosticTarget<'_> {
    /// Returns the number of the source line that is shown, or `None` if the target is shown
    /// without source text.
    fn shown_line(&self) -> Option<u32> {
        match self {
            Self::Range { location, .. } if location.text.is_some() => Some(location.line),
            _ => None,
        }
    }

    /// Returns the source line with its mark or, if the line is not known, only where it is.
    fn to_element(&self, kind: AnnotationKind) -> Element<'static> {
        match self {
            Self::Range { location, label } => range_element(location, label, kind),
            Self::Input { name } => Origin::path(escape(name).into_owned()).into(),
        }
    }
}

/// Returns what an entry points at: the edited line and, for a finding, the same line in the newest
/// existing version.
fn targets_to_show<'a>(entry: &Entry<'a>) -> Vec<DiagnosticTarget<'a>> {
    let mut targets = Vec::new();

    if let Some(target) = proposed_target(entry) {
        let has_position = matches!(target, DiagnosticTarget::Range { .. });
        targets.push(target);

        // An undecided finding is about a declaration that is the same in both versions, or that
        // only one version has. A second position would add nothing.
        if has_position && entry.severity == Severity::Undecided {
            return targets;
        }
    }

    if let Some(target) = entry.finding().and_then(existing_target) {
        targets.push(target);
    }
    targets
}

/// Returns the target in the proposed schema, or in the input with an error. A note has none, and
/// neither has a finding in a deleted file.
fn proposed_target<'a>(entry: &Entry<'a>) -> Option<DiagnosticTarget<'a>> {
    if entry.is_in_deleted_file() {
        return None;
    }
    let Some(location) = entry.location else {
        let name = entry.input?.to_string();
        return Some(DiagnosticTarget::Input { name });
    };

    let label = match entry.finding() {
        Some(finding) => finding.description.labels.new.clone(),
        None => String::new(),
    };
    Some(DiagnosticTarget::Range { location, label })
}

/// Returns the target in the newest existing version, or `None` if the finding names no version.
fn existing_target(finding: &Finding) -> Option<DiagnosticTarget<'_>> {
    let newest = finding.newest();
    let version = newest.existing.as_ref()?;
    let Some(location) = &newest.location else {
        let name = version.name();
        return Some(DiagnosticTarget::Input { name });
    };

    // Say which version the label is about: `string` becomes `string on main`, or `string before`.
    let mut label = finding.description.labels.old.clone();
    if !label.is_empty() {
        label += " ";
        label += version.place().as_deref().unwrap_or("before");
    }
    Some(DiagnosticTarget::Range { location, label })
}

/// Returns the source line of a location, marked and labeled. If the text of the line is not
/// known, it returns only the position.
fn range_element(location: &Location, label: &str, kind: AnnotationKind) -> Element<'static> {
    let file = escape(&location.file.to_string()).into_owned();
    let Some(text) = &location.text else {
        return Origin::path(file)
            .line(location.line as usize)
            .char_column(location.column as usize)
            .into();
    };

    let line = visible_line(text, location);
    let mut mark = kind.span(marked_bytes(&line, location));
    if !label.is_empty() {
        mark = mark.label(escape(label).into_owned());
    }

    Snippet::source(line)
        .path(file)
        .line_start(location.line.max(1) as usize)
        .annotation(mark)
        .into()
}

/// Returns a source line as it is shown: without a byte order mark and control characters, and cut
/// if it goes on far beyond the location.
fn visible_line(text: &str, location: &Location) -> String {
    let max_chars = char_index(location.column).saturating_add(MAX_CHARS_AFTER_MARK);
    text.trim_start_matches('\u{feff}')
        .trim_end()
        .chars()
        .take(max_chars)
        .map(visible_char)
        .collect()
}

/// Returns the bytes of `line` that a location covers.
///
/// The columns may come from a descriptor set, which can contain any numbers. So the range is cut
/// to fit the line.
fn marked_bytes(line: &str, location: &Location) -> Range<usize> {
    let start = byte_offset(line, location.column);
    if location.end_line != location.line {
        return start..line.len();
    }
    let end = byte_offset(line, location.end_column.max(location.column));
    start..end
}

/// Returns the offset of the character in a column, or the length of the line if it is shorter.
fn byte_offset(line: &str, column: u32) -> usize {
    match line.char_indices().nth(char_index(column)) {
        Some((offset, _)) => offset,
        None => line.len(),
    }
}

/// Converts a column, which counts from 1, to the index of its character.
fn char_index(column: u32) -> usize {
    column.saturating_sub(1) as usize
}

/// Replaces a control character by a single visible one, so that columns do not change.
fn visible_char(c: char) -> char {
    /// Unicode has pictures such as `␀` for the ASCII control characters, in their order.
    const FIRST_CONTROL_PICTURE: u32 = 0x2400;
    const DELETE_PICTURE: char = '\u{2421}';

    match c {
        '\t' => c,
        '\u{7f}' => DELETE_PICTURE,
        '\0'..='\u{1f}' => char::from_u32(FIRST_CONTROL_PICTURE + u32::from(c))
            .unwrap_or(char::REPLACEMENT_CHARACTER),
        _ if printer::is_control(c) => char::REPLACEMENT_CHARACTER,
        _ => c,
    }
}

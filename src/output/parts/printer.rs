//! Builds lines of text with colors.
//!
//! Names and messages quote the input, which may be hostile. The [`Printer`] escapes what it is
//! given, so no input can control a terminal or forge a line.

use std::borrow::Cow;

use textwrap::core::Word;
use textwrap::{Options, WordSeparator, WordSplitter};

/// How a part of a text stands out. These colors are readable on light and dark terminals.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Color {
    Plain,
    Bold,
    Dim,
    Red,
    Magenta,
    Yellow,
    Green,
    Cyan,
    Blue,
    /// For code in prose. Unlike the other colors, it is not bold.
    Code,
}

impl Color {
    fn style(self) -> owo_colors::Style {
        let plain = owo_colors::Style::new();
        match self {
            Self::Plain => plain,
            Self::Bold => plain.bold(),
            Self::Dim => plain.dimmed(),
            Self::Red => plain.bold().red(),
            Self::Magenta => plain.bold().magenta(),
            Self::Yellow => plain.bold().yellow(),
            Self::Green => plain.bold().green(),
            Self::Cyan => plain.bold().cyan(),
            Self::Blue => plain.bold().blue(),
            Self::Code => plain.cyan(),
        }
    }
}

/// How far the further lines of a wrapped sentence are indented, unless they line up with a text.
pub const HANGING_INDENT: usize = 2;

/// How much detail the text formats show.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Verbosity {
    /// Only what fails the check.
    Quiet,
    /// Also warnings, accepted findings, notices and a summary.
    #[default]
    Normal,
    /// Also compatible changes, and what was read and compared.
    Verbose,
}

/// How text for people looks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Style {
    /// Whether it has colors.
    pub color: bool,
    /// How much it says.
    pub verbosity: Verbosity,
    /// The columns of the terminal. `None` for lines of any length.
    pub width: Option<usize>,
}

impl Style {
    pub(crate) fn is_quiet(self) -> bool {
        self.verbosity == Verbosity::Quiet
    }

    pub(crate) fn is_verbose(self) -> bool {
        self.verbosity == Verbosity::Verbose
    }

    /// Calls `print` with a new printer in this style, and returns what it printed.
    pub(crate) fn render(self, print: impl FnOnce(&mut Printer)) -> String {
        let mut out = Printer {
            style: self,
            text: String::new(),
        };
        print(&mut out);
        out.text
    }
}

/// Collects text, line by line.
///
/// [`Self::put`] and [`Self::paint`] add to the current line, and the other methods end it.
pub struct Printer {
    pub style: Style,
    text: String,
}

impl Printer {
    /// Adds a text to the current line, with its control characters escaped.
    pub fn put(&mut self, text: impl AsRef<str>) -> &mut Self {
        self.text += &escape(text.as_ref());
        self
    }

    /// Like [`Self::put`], but in the given color if the style has colors.
    pub fn paint(&mut self, color: Color, text: impl AsRef<str>) -> &mut Self {
        if !self.style.color {
            return self.put(text);
        }

        self.text += &color.style().style(escape(text.as_ref())).to_string();
        self
    }

    /// Adds a text like [`Self::put`], and ends the line.
    pub fn line(&mut self, text: impl AsRef<str>) {
        self.put(text).end_line();
    }

    /// Adds a text that is already escaped and has its own colors, and ends the line. Whitespace
    /// at the end of the text is dropped.
    pub fn raw_line(&mut self, text: &str) {
        self.text += text.trim_end();
        self.end_line();
    }

    /// Ends the line. At the start of a line, this prints an empty one.
    pub fn end_line(&mut self) {
        self.text.push('\n');
    }

    /// Ends the line, and prints an empty one.
    pub fn end_paragraph(&mut self) {
        self.text += "\n\n";
    }

    /// Ends the line, and breaks it between words to fit the width. The new lines start after
    /// `indent` columns.
    pub fn wrap(&mut self, indent: usize) {
        self.wrap_at(WordSeparator::AsciiSpace, indent);
    }

    /// Like [`Self::wrap`], but breaks only after commas.
    pub fn wrap_list(&mut self, indent: usize) {
        let after_commas =
            WordSeparator::Custom(|line| Box::new(line.split_inclusive(", ").map(Word::from)));
        self.wrap_at(after_commas, indent);
    }

    /// Replaces the current line by lines that fit the width, broken where `separator` allows it,
    /// and ends the last one.
    fn wrap_at(&mut self, separator: WordSeparator, indent: usize) {
        let line_start = self.text.rfind('\n').map_or(0, |newline| newline + 1);
        let line = self.text.split_off(line_start);

        let indent = " ".repeat(indent);
        let options = wrap_options(self.style.width)
            .word_separator(separator)
            .subsequent_indent(&indent);
        self.raw_line(&textwrap::fill(&line, options));
    }
}

/// Returns the options with which all prose is wrapped to `width` columns.
///
/// Names, paths and options are never split, so that they can be copied.
pub fn wrap_options<'a>(width: Option<usize>) -> Options<'a> {
    /// Narrower lines are harder to read than lines that the terminal breaks.
    const MIN_WIDTH: usize = 24;

    let width = match width {
        Some(width) if width >= MIN_WIDTH => width,
        _ => usize::MAX,
    };
    Options::new(width)
        .break_words(false)
        .word_splitter(WordSplitter::NoHyphenation)
}

/// Returns a text on one line, in which control characters are written as in Rust: `\n`, `\u{1b}`.
pub fn escape(text: &str) -> Cow<'_, str> {
    if !text.contains(is_control) {
        return Cow::Borrowed(text);
    }

    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        if is_control(c) {
            escaped.extend(c.escape_default());
        } else {
            escaped.push(c);
        }
    }
    Cow::Owned(escaped)
}

/// Returns whether a character controls a terminal or the direction of text, is invisible, or ends
/// a line.
pub fn is_control(c: char) -> bool {
    c.is_control()
        || matches!(
            c,
            // The zero-width space and the byte order mark.
            '\u{200b}' | '\u{feff}'
            // Marks for the direction of text.
            | '\u{61c}' | '\u{200e}' | '\u{200f}'
            // Separators of lines and paragraphs, and embeddings and overrides of the direction.
            | '\u{2028}'..='\u{202e}'
            // The word joiner, invisible operators, and isolates of the direction.
            | '\u{2060}'..='\u{2069}'
            // Noncharacters, which XML cannot express.
            | '\u{fffe}' | '\u{ffff}'
        )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn input_cannot_control_the_terminal() {
        let text =
            Style::default().render(|out| out.paint(Color::Red, "a\u{1b}[2J").line("\nb\u{202e}"));
        assert_eq!(text, "a\\u{1b}[2J\\nb\\u{202e}\n");
    }

    #[test]
    fn colors_take_no_room_and_options_stay_whole() {
        let style = Style {
            color: true,
            width: Some(30),
            ..Style::default()
        };
        let text = style.render(|out| {
            out.paint(Color::Cyan, "help")
                .put(": keep the field, or add --no-config")
                .wrap(6);
        });
        assert_eq!(
            text,
            "\u{1b}[36;1mhelp\u{1b}[0m: keep the field, or add\n      --no-config\n"
        );
    }
}

//! The error for an input that cannot be read, and positions in files.

use std::fmt;
use std::path::{Path, PathBuf};

use crate::proto::{Lines, Position, Span};
use crate::wording;

/// Why an input cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InputError {
    /// A stable name for scripts, such as `missing-file` or `syntax`.
    pub kind: &'static str,
    /// What happened. Lowercase, without a period.
    pub message: String,
    /// What to do about it.
    pub help: Option<String>,
    /// The argument or file that cannot be read.
    pub input: String,
    /// The position in a file.
    pub location: Option<Location>,
    /// Other errors of the same input. These contain no others.
    pub more: Vec<InputError>,
}

/// A range in a file. Lines and columns start at 1; columns count characters.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names explain the fields")]
pub struct Location {
    pub file: Box<str>,
    pub line: u32,
    pub column: u32,
    pub end_line: u32,
    pub end_column: u32,
    /// The text of the first line, if it is known.
    pub text: Option<Box<str>>,
}

/// How many errors of one input are reported.
pub(super) const MAX_ERRORS: usize = 100;

impl InputError {
    pub(crate) fn new(kind: &'static str, input: &str, message: impl Into<String>) -> Self {
        Self {
            kind,
            message: wording::shorten(message.into()),
            help: None,
            input: input.to_owned(),
            location: None,
            more: Vec::new(),
        }
    }

    /// Combines the errors of one input. `None` if there are none.
    pub(crate) fn all(errors: Vec<Self>) -> Option<Self> {
        let count = errors.len();
        let mut errors = errors.into_iter();
        let first = errors.next()?;
        let mut more: Vec<Self> = errors.take(MAX_ERRORS - 1).collect();
        if count > MAX_ERRORS {
            let rest = format!("and {} more", count - MAX_ERRORS);
            more.push(Self { kind: first.kind, ..Self::new("", &first.input, rest) });
        }
        Some(Self { more, ..first })
    }

    /// Splits the errors of one input.
    pub fn each(&self) -> impl Iterator<Item = Self> {
        let first = Self { more: Vec::new(), ..self.clone() };
        std::iter::once(first).chain(self.more.iter().cloned())
    }

    /// Whether both errors have the same cause. A mistake on the command line leads to an error for every input.
    pub fn is_same(&self, other: &Self) -> bool {
        let has_same_cause = match self.kind {
            "missing-proto-path" | "unknown-root" => self.message == other.message,
            // The inputs may differ, but the user has to name the same message.
            "no-root" => self.help.is_some() && self.help == other.help,
            _ => false,
        };
        self == other || self.kind == other.kind && has_same_cause
    }

    pub(crate) fn help(mut self, help: impl Into<String>) -> Self {
        self.help = Some(wording::shorten(help.into()));
        self
    }

    /// The error for a source that no other file could import.
    pub(super) fn not_utf8(input: &str, path: &str) -> Self {
        let message = format!("`{path}` cannot be imported, because its name is not UTF-8");
        Self::new("not-utf8", input, message).help("rename it")
    }

    /// Describes an error in reading a path.
    pub(super) fn from_io(error: &std::io::Error, input: &str, path: &Path) -> Self {
        use std::io::ErrorKind;
        match error.kind() {
            ErrorKind::NotFound => Self::missing(input, path),
            ErrorKind::PermissionDenied => Self::new("permission-denied", input, "permission denied"),
            ErrorKind::IsADirectory => Self::new("is-a-directory", input, "is a directory"),
            _ => Self::new("unreadable", input, format!("cannot be read: {error}")),
        }
    }

    fn missing(input: &str, path: &Path) -> Self {
        let directory = match path.parent() {
            Some(parent) if !parent.as_os_str().is_empty() => parent,
            _ => Path::new("."),
        };
        if path.is_symlink() {
            return Self::new("missing-file", input, "is a broken symbolic link");
        }
        let shown = path.to_string_lossy();
        if shown.contains(char::REPLACEMENT_CHARACTER) {
            return Self::not_utf8(input, &shown);
        }
        let missing = Self::new("missing-file", input, "no such file");
        if shown.contains("://") {
            return missing
                .help("protoward works offline: download the schemas first, for example with `curl -f`");
        }
        if !directory.is_dir() {
            return missing.help(format!("the directory `{}` does not exist", directory.display()));
        }
        let entries = std::fs::read_dir(directory).into_iter().flatten().flatten();
        let mut others: Vec<PathBuf> = entries.map(|entry| PathBuf::from(entry.file_name())).collect();
        // The order in the directory must not decide which of two similar names is suggested.
        others.sort();
        // Compares names without their extensions, which are usually the same.
        let stem =
            |path: &Path| path.file_stem().map(|s| s.to_string_lossy().into_owned()).unwrap_or_default();
        let stems: Vec<String> = others.iter().map(|name| stem(name)).collect();
        let near = wording::nearest(&stem(path), stems.iter().map(String::as_str));
        match near.and_then(|near| stems.iter().position(|s| s == near)) {
            Some(at) => {
                missing.help(format!("did you mean `{}`?", path.with_file_name(&others[at]).display()))
            }
            None => missing,
        }
    }
}

impl fmt::Display for InputError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.location {
            Some(at) => write!(f, "{}:{}:{}: {}", at.file, at.line, at.column, self.message),
            None => write!(f, "{}: {}", self.input, self.message),
        }
    }
}

impl std::error::Error for InputError {}

impl Location {
    /// The position of a range of bytes in a text.
    pub(crate) fn in_text(file: &str, text: &[u8], lines: &Lines, span: Span) -> Self {
        let [start, end] = [span.start, span.end].map(|at| lines.position(text, at));
        Self { text: line_at(text, span.start), ..Self::between(file, start, end) }
    }

    /// A range between two positions, without its text.
    fn between(file: &str, start: Position, end: Position) -> Self {
        let number = |n: usize| u32::try_from(n).unwrap_or(u32::MAX);
        Self {
            file: file.into(),
            line: number(start.line),
            column: number(start.column),
            end_line: number(end.line),
            end_column: number(end.column),
            text: None,
        }
    }
}

/// The line that contains a byte. `None` if it is very long, because each error in it would copy it.
fn line_at(text: &[u8], at: u32) -> Option<Box<str>> {
    const LONGEST: usize = 4096;
    let (before, after) = text.split_at(text.len().min(at as usize));
    let (before, after) =
        (&before[before.len().saturating_sub(LONGEST + 1)..], &after[..after.len().min(LONGEST + 1)]);
    let before = before.rsplit(|byte| *byte == b'\n').next().unwrap_or_default();
    let after = after.split(|byte| *byte == b'\n' || *byte == b'\r').next().unwrap_or_default();
    let is_short = before.len() + after.len() <= LONGEST;
    is_short.then(|| String::from_utf8_lossy(&[before, after].concat()).into())
}

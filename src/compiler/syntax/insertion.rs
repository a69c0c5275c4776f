//! Chooses where to insert `reserved` statements in a message or enum, and detects the surrounding
//! whitespace so that `--fix` matches the file's formatting.

use super::lexer::{Lexer, Token, TokenKind};
use super::span::Span;

/// The number of leading bytes sampled to detect a file's indentation.
const INDENTATION_SAMPLE_SIZE: usize = 16 * 1024;

/// An insertion point. Each new statement is written between `indentation` and `terminator`.
#[derive(Clone, Debug)]
pub struct Insertion {
    /// The byte offset in the source.
    pub offset: u32,
    /// A space if needed to separate the first statement from the preceding token, otherwise empty.
    pub leading_space: &'static str,
    pub indentation: String,
    /// The line break or space after each statement.
    pub terminator: &'static str,
}

impl Insertion {
    /// Finds the insertion point in a declaration, given the span of the declaration or its name.
    /// Returns `None` if it has no body.
    ///
    /// New statements go below the last `reserved` statement if it ends its line, and at the end of
    /// the body otherwise. This never separates a comment from its statement.
    pub fn new(text: &[u8], declaration: Span) -> Option<Self> {
        let body = DeclarationBody::find(text, declaration.start)?;

        if let Some(end_of_reserved) = body.end_of_reserved
            && let Some(next_line) = start_of_next_line(text, end_of_reserved)
        {
            return Self::on_new_lines(text, &body, next_line);
        }

        match start_of_line(text, body.closing_brace) {
            Some(line_of_brace) => Self::on_new_lines(text, &body, line_of_brace),
            // Something precedes the brace on its line, as in `message M { int32 a = 1; }`.
            None => Some(Self::before_brace(text, body.closing_brace)),
        }
    }

    /// Puts each statement on its own line. `offset` must be the start of a line in `body`.
    fn on_new_lines(text: &[u8], body: &DeclarationBody, offset: u32) -> Option<Self> {
        let line_break = if text[..offset as usize].ends_with(b"\r\n") {
            "\r\n"
        } else {
            "\n"
        };
        Some(Self {
            offset,
            leading_space: "",
            indentation: String::from_utf8(body.statement_indentation(text)).ok()?,
            terminator: line_break,
        })
    }

    /// Puts the statements on the line of the closing brace, as in `message M { reserved 1; }`.
    fn before_brace(text: &[u8], closing_brace: u32) -> Self {
        let follows_space = text[closing_brace as usize - 1].is_ascii_whitespace();
        Self {
            offset: closing_brace,
            leading_space: if follows_space { "" } else { " " },
            indentation: String::new(),
            terminator: " ",
        }
    }
}

/// Byte offsets of interest within a declaration's braces, relative to the start of the file.
struct DeclarationBody {
    first_statement: Option<u32>,
    /// The end of the last `reserved` statement, if there is one.
    end_of_reserved: Option<u32>,
    closing_brace: u32,
}

impl DeclarationBody {
    /// Scans the first body after `start`. Returns `None` if the body is unterminated.
    fn find(text: &[u8], start: u32) -> Option<Self> {
        let mut scanner = BraceScanner {
            lexer: Lexer::starting_at(text, start as usize),
            depth: 0,
        };
        scanner.enter_body()?;

        let mut first_statement = None;
        let mut end_of_reserved = None;
        let mut is_in_reserved = false;
        loop {
            let token = scanner.next_token()?;
            if token.is(b'}') && scanner.depth == 0 {
                return Some(Self {
                    first_statement,
                    end_of_reserved,
                    closing_brace: token.span.start,
                });
            }
            first_statement.get_or_insert(token.span.start);

            // Deeper `reserved` statements belong to nested declarations.
            if scanner.depth == 1 && &text[token.span.range()] == b"reserved" {
                is_in_reserved = true;
            } else if is_in_reserved && token.is(b';') {
                is_in_reserved = false;
                end_of_reserved = Some(token.span.end);
            }
        }
    }

    /// Returns the indentation for a new statement. Matches the first statement if it starts a
    /// line, and otherwise indents one level past the closing brace.
    fn statement_indentation(&self, text: &[u8]) -> Vec<u8> {
        if let Some(start) = self.first_statement
            && let Some(indentation) = indentation_before(text, start)
        {
            return indentation.to_vec();
        }

        let brace_indentation = indentation_before(text, self.closing_brace).unwrap_or_default();
        [brace_indentation, indentation_unit(text)].concat()
    }
}

/// A lexer that tracks brace depth.
struct BraceScanner<'a> {
    lexer: Lexer<'a>,
    /// The number of unclosed braces, including the last token read.
    depth: i32,
}

impl BraceScanner<'_> {
    /// Reads the next token. Returns `None` at the end of the source.
    fn next_token(&mut self) -> Option<Token> {
        let token = self.lexer.next_token();
        match token.kind {
            TokenKind::End => return None,
            TokenKind::Symbol(b'{') => self.depth += 1,
            TokenKind::Symbol(b'}') => self.depth -= 1,
            _ => {}
        }
        Some(token)
    }

    /// Consumes tokens up to and including the opening brace of a declaration's body.
    ///
    /// This is not always the first brace, because a group can have options before its body: `group
    /// Address = 3 [(rules) = { … }] { … }`.
    fn enter_body(&mut self) -> Option<()> {
        let mut is_in_options = false;
        loop {
            match self.next_token()?.kind {
                TokenKind::Symbol(b'[') if self.depth == 0 => is_in_options = true,
                TokenKind::Symbol(b']') if self.depth == 0 => is_in_options = false,
                TokenKind::Symbol(b'{') if !is_in_options => return Some(()),
                _ => {}
            }
        }
    }
}

/// Returns the start of the next line, if the rest of the line after `offset` is blank.
fn start_of_next_line(text: &[u8], offset: u32) -> Option<u32> {
    let rest = &text[offset as usize..];
    let space_length = rest.iter().position(|byte| !b" \t\r".contains(byte))?;
    if rest[space_length] != b'\n' {
        return None;
    }
    u32::try_from(offset as usize + space_length + 1).ok()
}

/// Returns the start of the line containing `offset`, if the line is blank up to `offset`.
fn start_of_line(text: &[u8], offset: u32) -> Option<u32> {
    let indentation = indentation_before(text, offset)?;
    u32::try_from(offset as usize - indentation.len()).ok()
}

/// Returns the leading whitespace of the line, if the line is blank up to `offset`.
fn indentation_before(text: &[u8], offset: u32) -> Option<&[u8]> {
    let before = &text[..offset as usize];
    let last_other = before.iter().rposition(|byte| !b" \t".contains(byte))?;
    if before[last_other] != b'\n' {
        return None;
    }
    Some(&before[last_other + 1..])
}

/// Infers the file's indentation unit from its first indented statement. Defaults to two spaces if
/// the sample contains none.
fn indentation_unit(text: &[u8]) -> &[u8] {
    let sample = &text[..text.len().min(INDENTATION_SAMPLE_SIZE)];

    for line in sample.split_inclusive(|&byte| byte == b'\n') {
        let content = line.trim_ascii_start();
        let indentation = &line[..line.len() - content.len()];
        if !indentation.is_empty() && content.trim_ascii_end().ends_with(b";") {
            return indentation;
        }
    }
    b"  "
}

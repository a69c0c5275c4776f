//! Finds the place for new `reserved` statements in a message or enum, and the white space that the
//! file has there, so that what `--fix` writes looks like the rest of the file.

use super::lexer::{Lexer, Token, TokenKind};
use super::span::Span;

/// How many bytes at the start of a file are searched for an example of its indentation.
const INDENTATION_SAMPLE_SIZE: usize = 16 * 1024;

/// Where new statements go. Each one stands between `indentation` and `terminator`.
#[derive(Clone, Debug)]
pub struct Insertion {
    /// The position in the source, in bytes.
    pub offset: u32,
    /// A space if the first statement would otherwise touch the token before it, or else nothing.
    pub leading_space: &'static str,
    /// The indentation of each statement.
    pub indentation: String,
    /// The line break or space after each statement.
    pub terminator: &'static str,
}

impl Insertion {
    /// Finds the place in a declaration, given its span or that of its name. Returns `None` if it
    /// has no body.
    ///
    /// The place is below the last `reserved` statement, if nothing follows that on its line.
    /// Otherwise it is the end of the body. This never separates a comment from its statement.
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

    /// Gives each statement a line of its own. `offset` is the start of a line in `body`.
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

/// Positions between the braces of a declaration, in bytes from the start of the source.
struct DeclarationBody {
    /// The start of the first statement, if there is one.
    first_statement: Option<u32>,
    /// The end of the last `reserved` statement, if there is one.
    end_of_reserved: Option<u32>,
    closing_brace: u32,
}

impl DeclarationBody {
    /// Scans the first body after the offset `start`. Returns `None` if the source ends before the
    /// body does.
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

    /// Returns the indentation for a new statement: that of the first statement if it starts a
    /// line, or else one level more than the closing brace has.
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

/// Reads tokens, and counts the braces among them.
struct BraceScanner<'a> {
    lexer: Lexer<'a>,
    /// How many braces are open after the last token.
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

    /// Reads up to and including the brace that opens the body of a declaration.
    ///
    /// That is not always the first brace, because a group can have options before its body:
    /// `group Address = 3 [(rules) = { … }] { … }`.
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

/// Returns the start of the line below `offset`, if only white space follows on its own line.
fn start_of_next_line(text: &[u8], offset: u32) -> Option<u32> {
    let rest = &text[offset as usize..];
    let space_length = rest.iter().position(|byte| !b" \t\r".contains(byte))?;
    if rest[space_length] != b'\n' {
        return None;
    }
    u32::try_from(offset as usize + space_length + 1).ok()
}

/// Returns the start of the line of `offset`, if only white space comes before it on that line.
fn start_of_line(text: &[u8], offset: u32) -> Option<u32> {
    let indentation = indentation_before(text, offset)?;
    u32::try_from(offset as usize - indentation.len()).ok()
}

/// Returns the white space before `offset`, if nothing else comes before it on its line.
fn indentation_before(text: &[u8], offset: u32) -> Option<&[u8]> {
    let before = &text[..offset as usize];
    let last_other = before.iter().rposition(|byte| !b" \t".contains(byte))?;
    if before[last_other] != b'\n' {
        return None;
    }
    Some(&before[last_other + 1..])
}

/// Guesses one level of a file's indentation: that of the first indented statement near its start,
/// or else two spaces.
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

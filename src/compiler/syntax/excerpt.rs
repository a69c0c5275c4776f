//! Checks whether selected types are unchanged between two versions of a file, without parsing
//! either version.

use std::sync::LazyLock;

use foldhash::HashSet;
use memchr::memmem::Finder;

use super::lexer::{Lexer, TokenKind};

static EXTEND: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new("extend"));

/// Source text with unrelated messages, enums and services removed. If two valid files have equal
/// excerpts, the selected types have the same members and reservations in both.
#[derive(Debug, PartialEq, Eq)]
pub struct Excerpt(Vec<u8>);

impl Excerpt {
    /// Keeps the top-level declarations listed in `names`, plus any declaration that might extend
    /// them.
    pub fn scan(text: &[u8], names: &HashSet<&[u8]>) -> Self {
        let mut kept = Vec::new();
        let mut lexer = Lexer::new(text);
        loop {
            let first = lexer.next_token();
            if first.kind == TokenKind::End {
                return Self(kept);
            }
            if first.is(b';') {
                continue;
            }

            let keyword = &text[first.span.range()];
            let is_unrelated = matches!(keyword, b"message" | b"enum" | b"service")
                && !names.contains(&text[lexer.next_token().span.range()]);
            let statement = &text[first.span.range().start..skip_statement(&mut lexer)];
            if !is_unrelated || EXTEND.find(statement).is_some() {
                kept.extend_from_slice(statement);
            }
        }
    }
}

/// Skips past the next `;` or block, and returns the offset of its end.
fn skip_statement(lexer: &mut Lexer<'_>) -> usize {
    let mut depth = 0usize;
    loop {
        let token = if depth == 0 {
            lexer.next_token()
        } else {
            lexer.next_brace()
        };
        match token.kind {
            TokenKind::Symbol(b'{') => depth += 1,
            TokenKind::Symbol(b'}') if depth > 1 => depth -= 1,
            TokenKind::Symbol(b'}' | b';') | TokenKind::End => return token.span.range().end,
            _ => {}
        }
    }
}

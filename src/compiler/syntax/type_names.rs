//! Lists the types in a file without parsing it, which works even if the file has syntax errors.

use super::header::FileHeader;
use super::lexer::{Lexer, TokenKind};
use super::value::MAX_NAME_LENGTH;

/// Returns the full names of the top-level messages, enums and services.
pub fn scan_type_names(text: &[u8]) -> Vec<String> {
    let mut prefix = FileHeader::scan(text).package;
    if prefix.len() > MAX_NAME_LENGTH {
        return Vec::new();
    }
    if !prefix.is_empty() {
        prefix.push('.');
    }

    let mut names = Vec::new();
    let mut lexer = Lexer::new(text);
    let mut depth = 0usize;
    loop {
        let token = lexer.next_token();
        match &text[token.span.range()] {
            _ if token.kind == TokenKind::End => return names,
            b"{" => depth += 1,
            b"}" => depth = depth.saturating_sub(1),
            b"message" | b"enum" | b"service"
                if depth == 0 && lexer.peek_token().kind == TokenKind::Word =>
            {
                let name = String::from_utf8_lossy(&text[lexer.next_token().span.range()]);
                names.push(format!("{prefix}{name}"));
            }
            _ => {}
        }
    }
}

/// Returns the simple names of the extension fields, and possibly of other fields after them.
pub fn scan_extension_names(text: &[u8]) -> Vec<String> {
    let mut names = Vec::new();
    let mut lexer = Lexer::new(text);
    let mut is_inside = false;
    loop {
        let token = lexer.next_token();
        match &text[token.span.range()] {
            _ if token.kind == TokenKind::End => return names,
            b"extend" => is_inside = true,
            b"message" | b"enum" | b"service" => is_inside = false,
            name if is_inside && &text[lexer.peek_token().span.range()] == b"=" => {
                names.push(String::from_utf8_lossy(name).into_owned());
            }
            _ => {}
        }
    }
}

/// Returns the tokens of a file, one per line.
pub fn scan_tokens(text: &[u8]) -> Vec<u8> {
    let mut tokens = Vec::new();
    let mut lexer = Lexer::new(text);
    loop {
        let token = lexer.next_token();
        if token.kind == TokenKind::End {
            return tokens;
        }
        tokens.extend(&text[token.span.range()]);
        tokens.push(b'\n');
    }
}

//! Lists the types in a file without parsing it, which works even if the file has syntax errors.

use super::lexer::{Lexer, TokenKind};
use super::scan::scan_file;
use super::value::MAX_NAME_LENGTH;

/// Returns the full names of the top-level messages, enums and services.
pub fn scan_type_names(text: &[u8]) -> Vec<String> {
    let types = scan_file(text).types;
    let names = types.iter().map(|scanned| &scanned.name);
    names
        .filter(|name| name.namespace.len() <= MAX_NAME_LENGTH)
        .map(ToString::to_string)
        .collect()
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

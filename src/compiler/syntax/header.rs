//! Extracts a file's package, imports and `extend` statements without a full parse.
//!
//! The scan uses the lexer, so it handles comments and strings exactly like the parser. It is much
//! faster because it stops after the last relevant keyword, which is usually near the top of the
//! file.

use std::sync::LazyLock;

use memchr::memmem::Finder;
use memchr::memrchr;

use super::lexer::{Lexer, Token, TokenKind, string_value};
use crate::compiler::schema::is_word;

static KEYWORDS: LazyLock<[Finder<'static>; 3]> =
    LazyLock::new(|| ["package", "import", "extend"].map(Finder::new));

/// A file's relationships to other files. Best effort if the file has syntax errors.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FileHeader {
    /// The package, or an empty string.
    pub package: String,
    /// The imports, in source order.
    pub imports: Vec<HeaderImport>,
    pub extends: Extends,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeaderImport {
    /// The path as written.
    pub path: String,
    pub is_public: bool,
}

/// The targets of a file's `extend` statements, ordered by increasing impact.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Extends {
    #[default]
    Nothing,
    /// The file only extends messages in `google.protobuf`, which is how custom options are
    /// defined.
    Options,
    /// The file extends at least one message outside `google.protobuf`.
    Messages,
}

impl FileHeader {
    /// Scans for `package`, `import` and `extend` statements. Stops after the last occurrence of
    /// these keywords, so most of the file is never tokenized.
    pub fn scan(text: &[u8]) -> Self {
        let Some(last_keyword) = last_possible_keyword(text) else {
            return Self::default();
        };

        let mut header = Self::default();
        let mut lexer = Lexer::new(text);
        let mut depth = 0usize;
        let mut starts_statement = true;
        loop {
            let token = lexer.next_token();
            if token.kind == TokenKind::End || token.span.range().start > last_keyword {
                return header;
            }

            match &text[token.span.range()] {
                b"{" => depth += 1,
                b"}" => depth = depth.saturating_sub(1),
                b"package" if starts_statement && depth == 0 && header.package.is_empty() => {
                    header.package = read_name(&mut lexer);
                }
                b"import" if starts_statement && depth == 0 => {
                    header.imports.push(read_import(&mut lexer));
                }
                b"extend" if starts_statement => {
                    header.extends = header.extends.max(read_extended(&mut lexer));
                }
                _ => {}
            }
            starts_statement = matches!(token.kind, TokenKind::Symbol(b';' | b'{' | b'}'));
        }
    }
}

/// Returns the offset of the last keyword that is not obviously part of a comment or a longer word.
fn last_possible_keyword(text: &[u8]) -> Option<usize> {
    let mut last = None;
    for keyword in &*KEYWORDS {
        for start in keyword.find_iter(text) {
            let following = text.get(start + keyword.needle().len());
            let is_whole_word = !following.copied().is_some_and(is_word);
            if is_whole_word && !is_in_line_comment(text, start) {
                last = last.max(Some(start));
            }
        }
    }
    last
}

/// Whether the line containing `offset` starts with `//` and cannot close a block comment before
/// `offset`.
fn is_in_line_comment(text: &[u8], offset: usize) -> bool {
    /// The maximum number of bytes to search backward for the start of the line. For longer lines,
    /// it is faster to fall back to the lexer.
    const MAX_COLUMN: usize = 200;

    let nearby = &text[offset.saturating_sub(MAX_COLUMN)..offset];
    let Some(line_break) = memrchr(b'\n', nearby) else {
        return false;
    };
    let line = nearby[line_break..].trim_ascii_start();
    line.starts_with(b"//") && !line.contains(&b'*')
}

/// Reads a name such as `.shop.Order`, which may contain white space and comments.
fn read_name(lexer: &mut Lexer<'_>) -> String {
    let is_part = |token: Token| token.kind == TokenKind::Word || token.is(b'.');

    let mut name = String::new();
    while is_part(lexer.peek_token()) {
        let token = lexer.next_token();
        name.push_str(&String::from_utf8_lossy(&lexer.text[token.span.range()]));
    }
    name
}

/// Reads the rest of an `import` statement, concatenating adjacent strings.
fn read_import(lexer: &mut Lexer<'_>) -> HeaderImport {
    let modifier = read_name(lexer);

    let mut path = Vec::new();
    while lexer.peek_token().kind == TokenKind::String {
        let token = lexer.next_token();
        path.extend_from_slice(&string_value(&lexer.text[token.span.range()]));
    }
    HeaderImport {
        path: String::from_utf8_lossy(&path).into_owned(),
        is_public: modifier == "public",
    }
}

/// Reads and classifies the type name after `extend`.
fn read_extended(lexer: &mut Lexer<'_>) -> Extends {
    let name = read_name(lexer);
    if name.trim_start_matches('.').starts_with("google.protobuf.") {
        Extends::Options
    } else {
        Extends::Messages
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compiler::syntax::parse;

    #[test]
    fn the_scan_agrees_with_the_parser() {
        for text in [
            "",
            "\u{feff}package shop . /* v0 */ v1; import 'a.proto';",
            "import \"a\" /* or */ \"b.proto\"; import\"\\x63.proto\";",
            "message M { optional int32 import = 1; } import weak 'late.proto'; package late;",
            "// import 'comment.proto';\n/* import 'block.proto'; */ import 'a.proto';",
            "/*\n// */ import 'after.proto';",
            "option a = '//'; import 'a.proto'; option b = \"import 'string.proto';\";",
            "option (a) = { import: 'value.proto' package: b }; package c;",
            "message package { optional package import = 1; }",
        ] {
            let parsed = parse("a.proto", text.as_bytes());
            assert!(parsed.errors.is_empty(), "{text}");

            let header = FileHeader::scan(text.as_bytes());
            let imports: Vec<&str> = header.imports.iter().map(|import| &*import.path).collect();
            assert_eq!(header.package, parsed.file.package, "{text}");
            assert_eq!(imports, parsed.file.dependencies, "{text}");
        }
    }

    #[test]
    fn extensions_are_found_at_any_depth() {
        for (text, expected) in [
            ("// extend M {}\nmessage extended {}", Extends::Nothing),
            ("extend .google.protobuf.FileOptions {}", Extends::Options),
            ("message A { message B { extend M {} } }", Extends::Messages),
        ] {
            assert_eq!(
                FileHeader::scan(text.as_bytes()).extends,
                expected,
                "{text}"
            );
        }
    }
}

//! File-level statements: `syntax`, `edition`, `package` and `import`.

use std::borrow::Cow;
use std::cell::LazyCell;
use std::mem;

use super::options::ElementOptions;
use crate::compiler::descriptor::features::{
    EDITION_2023, EDITION_2024, EDITION_2026, PROTO2, PROTO3,
};
use crate::compiler::descriptor::options::OptionTarget;
use crate::compiler::descriptor::{FileDescriptor, FileFormat, Visibility};
use crate::compiler::syntax::lexer::{MAX_ERRORS, TokenKind};
use crate::compiler::syntax::parser::{DescriptorList, Parser, descriptor_index};
use crate::compiler::syntax::span::{Span, Spans, SyntaxError};
use crate::compiler::syntax::tag;
use crate::wording;

/// Top-level keywords, used for "did you mean" suggestions.
const KEYWORDS: [&str; 9] = [
    "message", "enum", "service", "extend", "import", "package", "option", "syntax", "edition",
];

/// The longest package name that `protoc` accepts, in bytes.
const MAX_PACKAGE_LENGTH: usize = 511;

#[derive(Clone, Debug)]
pub struct ParsedProto<'a> {
    /// The descriptor. It is incomplete if there are errors.
    pub file: FileDescriptor<'a>,
    /// The span of each import, with `import option` statements last.
    pub imports: Vec<Span>,
    /// The errors, in source order.
    pub errors: Vec<SyntaxError>,
    /// The number of declarations, such as messages and fields, plus the extra cost of long names.
    pub declared: usize,
}

impl<'a> Parser<'a> {
    /// Parses and checks the whole source. `name` is its import path.
    pub fn parse_file(&mut self, name: &'a str) -> ParsedProto<'a> {
        let mut file = FileDescriptor {
            name: name.into(),
            format: FileFormat::Source,
            ..FileDescriptor::default()
        };
        let mut options = ElementOptions::new(OptionTarget::File);
        let reached_end = self.parse_file_content(&mut file, &mut options).is_some();

        file.java_string_check_utf8 = options.java_string_check_utf8;
        file.features = options.features;
        file.is_deprecated = options.is_deprecated;
        file.options = options.written;

        // Long names are expensive to link, so they count toward the limit on declarations.
        self.count_declarations(file.cost_of_long_names());

        // Check names and numbers only if the whole file parsed. Skip the checks when recording
        // spans, because that is a second pass over a file that was already checked.
        let is_complete = reached_end && !self.lexer.is_closed;
        let records_spans = self.spans.is_some();
        if is_complete && !records_spans {
            self.check_file(&file);
        }

        ParsedProto {
            file,
            imports: [&self.import_spans[..], &self.option_import_spans[..]].concat(),
            errors: self.take_errors(),
            declared: self.declared,
        }
    }

    /// Parses all statements, up to the end of the source or the first syntax error.
    ///
    /// ```text
    /// file = [ syntax | edition ] { top_level_statement }
    /// ```
    fn parse_file_content(
        &mut self,
        file: &mut FileDescriptor<'a>,
        options: &mut ElementOptions,
    ) -> Option<()> {
        if matches!(self.peek_word(), b"syntax" | b"edition") {
            self.parse_syntax_statement(file)?;
        }
        while self.token.kind != TokenKind::End {
            self.parse_top_level_statement(file, options)?;
        }
        Some(())
    }

    /// Parses `syntax = "proto3";` or `edition = "2024";`.
    fn parse_syntax_statement(&mut self, file: &mut FileDescriptor<'a>) -> Option<()> {
        let start = self.token.span;
        self.edition = self.parse_edition()?;
        self.has_syntax = true;

        match self.edition {
            PROTO2 => {}
            PROTO3 => file.syntax = Cow::Borrowed("proto3"),
            edition => {
                file.syntax = Cow::Borrowed("editions");
                file.edition = Some(edition);
            }
        }
        self.expect_semicolon()?;

        let part = match file.edition {
            Some(_) => tag::file::EDITION,
            None => tag::file::SYNTAX,
        };
        self.record_span(&[part], self.span_from(start));
        Some(())
    }

    /// Parses `syntax = "…"` or `edition = "…"` into a `google.protobuf.Edition` value.
    fn parse_edition(&mut self) -> Option<i32> {
        let keyword = self.parse_name("`syntax`")?;
        self.expect(b'=', "`=`")?;
        let value_start = self.token.span;
        let value = self.parse_string("a string")?;

        match (&*keyword, &*value) {
            ("syntax", "proto2") => Some(PROTO2),
            ("syntax", "proto3") => Some(PROTO3),
            ("edition", "2023") => Some(EDITION_2023),
            ("edition", "2024") => Some(EDITION_2024),
            ("edition", "2026") => Some(EDITION_2026),
            _ => {
                let message = format!("unknown {keyword} \"{value}\"");
                let help =
                    "write `syntax = \"proto2\";`, `syntax = \"proto3\";` or `edition = \"2024\";`";
                self.fail(self.span_from(value_start), message, help)
            }
        }
    }

    /// Parses a top-level statement into `file` or `options`.
    ///
    /// ```text
    /// top_level_statement = message | enum | service | extend | import | package | option | ";"
    /// ```
    fn parse_top_level_statement(
        &mut self,
        file: &mut FileDescriptor<'a>,
        options: &mut ElementOptions,
    ) -> Option<()> {
        self.parse_visibility()?;

        let mut messages = DescriptorList::new(&mut file.messages, tag::file::MESSAGES);
        match self.peek_word() {
            b"message" => self.parse_message(&mut messages),
            b"enum" => {
                let mut enums = DescriptorList::new(&mut file.enums, tag::file::ENUMS);
                self.parse_enum(&mut enums)
            }
            b"service" => self.parse_service(file),
            b"extend" => {
                let mut extensions =
                    DescriptorList::new(&mut file.extensions, tag::file::EXTENSIONS);
                self.parse_extend(&mut extensions, &mut messages)
            }
            b"import" => self.parse_import(file),
            b"package" => self.parse_package(file),
            b"option" => self.parse_option_statement(options),
            _ if self.eat(b';') => Some(()),
            _ => self.fail_unknown_statement(),
        }
    }

    /// Fails on an unexpected top-level token, suggesting a likely fix.
    fn fail_unknown_statement(&mut self) -> Option<()> {
        let span = self.token.span;
        if self.token.is(b'}') {
            return self.fail(span, "unexpected `}`", "remove it, or add the missing `{`");
        }

        let word = String::from_utf8_lossy(self.peek_word());
        if word == "syntax" || word == "edition" {
            let message = format!("`{word}` must be the first statement");
            return self.fail(span, message, "move it to the start of the file");
        }

        let help = match wording::nearest(&word, KEYWORDS.into_iter()) {
            Some(keyword) => &format!("did you mean `{keyword}`?"),
            None => "start with `message`, `enum`, `service`, `import` or `option`",
        };
        self.fail(span, "expected a top-level statement", help)
    }

    /// Parses `package shop.v1;`, and sets the package of `file`.
    fn parse_package(&mut self, file: &mut FileDescriptor<'a>) -> Option<()> {
        let start = self.token.span;
        self.skip_keyword(b"package");

        let name_start = self.token.span;
        if self.token.is(b'.') {
            let message = "package names cannot start with a dot";
            return self.fail(name_start, message, "remove the dot");
        }
        let name = self.parse_full_name("a package name")?;
        let name_span = self.span_from(name_start);
        self.expect_semicolon()?;

        if !file.package.is_empty() {
            let message = format!("the package is already `{}`", file.package);
            self.report_and_continue(start.to(name_span), message, "remove this statement");
        } else if name.len() > MAX_PACKAGE_LENGTH {
            let message = format!("package names cannot exceed {MAX_PACKAGE_LENGTH} bytes");
            self.report_and_continue(name_span, message, "choose a shorter name");
        } else {
            // The parser keeps its own copy of the package name for resolving custom option names.
            self.package.clone_from(&name);
            file.package = name;
        }

        self.record_span(&[tag::file::PACKAGE], name_span);
        Some(())
    }

    /// Parses an import, and adds it to `file`.
    ///
    /// ```text
    /// import = "import" [ "public" | "weak" | "option" ] string ";"
    /// ```
    fn parse_import(&mut self, file: &mut FileDescriptor<'a>) -> Option<()> {
        self.skip_keyword(b"import");

        let modifier = self.peek_word();
        if modifier == b"option" && self.edition < EDITION_2024 {
            let message = "`import option` requires edition 2024";
            self.report_and_continue(self.token.span, message, "write `import`");
        }
        if matches!(modifier, b"public" | b"weak" | b"option") {
            self.advance();
        }

        let path_start = self.token.span;
        let path = self.parse_string("a quoted file path")?;
        let path_span = self.span_from(path_start);
        self.expect_semicolon()?;
        if !is_valid_import_path(&path) {
            let help = "use a path relative to an import directory, with single forward slashes";
            self.report_and_continue(path_span, format!("invalid import path \"{path}\""), help);
        }

        // Descriptors keep option imports in a separate list.
        if modifier == b"option" {
            let index = descriptor_index(file.option_dependencies.len());
            file.option_dependencies.push(path);
            self.record_span(&[tag::file::OPTION_IMPORTS, index], path_span);
            self.option_import_spans.push(path_span);
            return Some(());
        }

        let index = descriptor_index(file.dependencies.len());
        file.dependencies.push(path);
        match modifier {
            b"public" => file.public_dependencies.push(index),
            b"weak" => file.weak_dependencies.push(index),
            _ => {}
        }
        self.record_span(&[tag::file::IMPORTS, index], path_span);
        self.import_spans.push(path_span);
        Some(())
    }

    /// Parses an optional `export` or `local` modifier on a message or enum. Before edition 2024,
    /// both are ordinary identifiers.
    pub(super) fn parse_visibility(&mut self) -> Option<()> {
        if self.edition < EDITION_2024 {
            return Some(());
        }
        self.next_visibility = match self.peek_word() {
            b"export" => Some(Visibility::Exported),
            b"local" => Some(Visibility::Local),
            _ => return Some(()),
        };
        self.advance();

        if !matches!(self.peek_word(), b"message" | b"enum") {
            let help = "if this is a type name, qualify it with a leading dot";
            return self.fail(self.token.span, "expected `message` or `enum`", help);
        }
        Some(())
    }

    /// Returns up to [`MAX_ERRORS`] errors, in source order.
    fn take_errors(&mut self) -> Vec<SyntaxError> {
        let mut errors = mem::take(&mut self.lexer.errors);

        // Resolving spans requires a second parse, which most files never need.
        let spans = LazyCell::new(|| spans(self.lexer.text));
        for error in self.deferred_errors.drain(..) {
            errors.push(error.locate(&spans));
        }

        errors.sort_by_key(|error| error.span.start);
        // Later errors at the same span are a consequence of the first.
        errors.dedup_by_key(|error| error.span);
        errors.truncate(MAX_ERRORS);
        errors
    }
}

/// Whether a path is relative, has only single forward slashes, and contains no `.` or `..`.
fn is_valid_import_path(path: &str) -> bool {
    !path.contains('\\') && !path.split('/').any(|part| matches!(part, "" | "." | ".."))
}

/// Computes the span of every element in `text`. The result is incomplete if there are syntax
/// errors.
pub fn spans(text: &[u8]) -> Spans {
    let mut parser = Parser::recording_spans(text);
    parser.parse_file("");
    parser.into_spans()
}

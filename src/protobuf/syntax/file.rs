//! The statements of a file: syntax or edition, package and imports.

use std::borrow::Cow;
use std::cell::LazyCell;

use super::lexer::{MAX_ERRORS, TokenKind};
use super::options::Options;
use super::parser::{Parser, index, lossy};
use super::span::{Diagnostic, Span, Spans};
use crate::protobuf::descriptor::FileDescriptor;
use crate::protobuf::descriptor::features::{
    EDITION_2023, EDITION_2024, EDITION_2026, PROTO2, PROTO3,
};
use crate::protobuf::descriptor::options::OptionTarget;
use crate::wording;

const KEYWORDS: [&str; 9] = [
    "message", "enum", "service", "extend", "import", "package", "option", "syntax", "edition",
];

/// The longest package name that `protoc` accepts, in bytes.
const MAX_PACKAGE: usize = 511;

/// A parsed source.
#[derive(Clone, Debug)]
pub struct ParsedProto<'a> {
    /// The descriptor. It is incomplete if there are errors.
    pub file: FileDescriptor<'a>,
    /// The position of each import. Those with `import option` come last.
    pub imports: Vec<Span>,
    /// What is wrong with the file, in source order.
    pub errors: Vec<Diagnostic>,
    /// How many elements the file declares, such as messages and fields. Long names count more than once.
    pub declared: usize,
}

impl<'a> Parser<'a> {
    /// Reads the whole source.
    pub(super) fn file(mut self, name: &'a str) -> (ParsedProto<'a>, Option<Spans>) {
        let mut file = FileDescriptor {
            name: name.into(),
            ..FileDescriptor::default()
        };
        let mut options = Options::of(OptionTarget::File);
        let mut read = self.syntax(&mut file);
        while read.is_some() && self.token.kind != TokenKind::End {
            read = self.top_level(&mut file, &mut options);
        }
        file.java_string_check_utf8 = options.flag;
        (file.features, file.options) = (options.features, options.kept);
        self.declare(file.cost_of_long_names());
        // Names and numbers are only checked if everything could be read.
        if self.spans.is_none() && read.is_some() && !self.lexer.is_closed {
            self.check_file(&file);
        }
        let errors = self.errors();
        (
            ParsedProto {
                file,
                imports: self.imports.concat(),
                errors,
                declared: self.declared,
            },
            self.spans,
        )
    }

    /// All errors in source order.
    fn errors(&mut self) -> Vec<Diagnostic> {
        let mut errors = std::mem::take(&mut self.lexer.errors);
        let spans = LazyCell::new(|| spans(self.lexer.text));
        for (paths, error) in self.errors_by_path.drain(..) {
            let span = paths
                .iter()
                .filter_map(|path| spans.nearest(path))
                .max()
                .unwrap_or_default();
            errors.push(Diagnostic { span, ..error });
        }
        errors.sort_by_key(|error| error.span.start);
        // If several errors are at the same position, the first one caused the others.
        errors.dedup_by_key(|error| error.span);
        errors.truncate(MAX_ERRORS);
        errors
    }

    /// Reads `syntax = "…";` or `edition = "…";`, if the file starts with one.
    fn syntax(&mut self, file: &mut FileDescriptor<'a>) -> Option<()> {
        let start = self.token.span;
        if !matches!(self.word(), b"syntax" | b"edition") {
            return Some(());
        }
        (self.edition, self.has_syntax) = (self.version()?, true);
        match self.edition {
            PROTO2 => {}
            PROTO3 => file.syntax = Cow::Borrowed("proto3"),
            edition => (file.syntax, file.edition) = (Cow::Borrowed("editions"), Some(edition)),
        }
        self.semicolon()?;
        self.mark(
            &[if file.edition.is_some() { 14 } else { 12 }],
            start.to(self.last),
        );
        Some(())
    }

    /// Reads `syntax = "…"` or `edition = "…"`, and returns the number of the edition.
    fn version(&mut self) -> Option<i32> {
        let keyword = self.name("`syntax`")?;
        self.symbol(b'=', "`=`")?;
        let (value, span) = self.string("a string")?;
        match (&*keyword, &*lossy(value)) {
            ("syntax", "proto2") => Some(PROTO2),
            ("syntax", "proto3") => Some(PROTO3),
            ("edition", "2023") => Some(EDITION_2023),
            ("edition", "2024") => Some(EDITION_2024),
            ("edition", "2026") => Some(EDITION_2026),
            (_, value) => {
                let help =
                    "write `syntax = \"proto2\";`, `syntax = \"proto3\";` or `edition = \"2024\";`";
                self.error(span, format!("unknown {keyword} \"{value}\""), help)
            }
        }
    }

    fn top_level(&mut self, file: &mut FileDescriptor<'a>, options: &mut Options) -> Option<()> {
        self.visibility()?;
        let span = self.token.span;
        match self.word() {
            b"message" => self.message(&mut file.messages, 4),
            b"enum" => self.enumeration(&mut file.enums, 5),
            b"service" => self.service(file),
            b"extend" => self.extend((&mut file.extensions, 7), (&mut file.messages, 4)),
            b"import" => self.import(file),
            b"package" => self.package(file),
            b"option" => self.option_statement(b"java_string_check_utf8", options),
            _ if self.take(b';') => Some(()),
            _ if self.token.is(b'}') => {
                self.error(span, "unexpected `}`", "remove it, or add the missing `{`")
            }
            word @ (b"syntax" | b"edition") => {
                let message = format!(
                    "`{}` has to be the first statement",
                    String::from_utf8_lossy(word)
                );
                self.error(span, message, "move it to the start of the file")
            }
            word => {
                let keyword =
                    wording::nearest(&String::from_utf8_lossy(word), KEYWORDS.into_iter());
                let others =
                    "files contain `message`, `enum`, `service`, `import` and `option`".to_owned();
                let help = keyword.map_or(others, |it| format!("did you mean `{it}`?"));
                self.error(span, "expected a top-level statement", &help)
            }
        }
    }

    fn package(&mut self, file: &mut FileDescriptor<'a>) -> Option<()> {
        let start = self.token.span;
        self.next();
        if self.token.is(b'.') {
            return self.error(
                self.token.span,
                "package names do not start with a dot",
                "remove the dot",
            );
        }
        let (name, span) = self.full_name("a package name")?;
        self.semicolon()?;
        if !file.package.is_empty() {
            let message = format!("the package is already `{}`", file.package);
            self.report(start.to(span), message, "remove this statement");
        } else if name.len() > MAX_PACKAGE {
            let message = format!("package names have at most {MAX_PACKAGE} bytes");
            self.report(span, message, "choose a shorter name");
        } else {
            (self.package, file.package) = (name.clone(), name);
        }
        self.mark(&[2], span);
        Some(())
    }

    fn import(&mut self, file: &mut FileDescriptor<'a>) -> Option<()> {
        self.next();
        let kind = self.word();
        if kind == b"option" && self.edition < EDITION_2024 {
            self.report(
                self.token.span,
                "`import option` needs edition 2024",
                "write `import`",
            );
        }
        if matches!(kind, b"public" | b"weak" | b"option") {
            self.next();
        }
        let (path, span) = self.string("the path of a file in quotes")?;
        self.semicolon()?;
        let path = lossy(path);
        if path.contains('\\') || path.split('/').any(|part| matches!(part, "" | "." | "..")) {
            let help = "write the path from an import directory, with single forward slashes";
            self.report(span, format!("invalid import path \"{path}\""), help);
        }
        let at = index(file.dependencies.len());
        match kind {
            b"public" => file.public_dependencies.push(at),
            b"weak" => file.weak_dependencies.push(at),
            _ => {}
        }
        let (list, number) = match kind {
            b"option" => (&mut file.option_dependencies, 15),
            _ => (&mut file.dependencies, 3),
        };
        list.push(path);
        self.mark(&[number, index(list.len() - 1)], span);
        self.imports[usize::from(kind == b"option")].push(span);
        Some(())
    }

    /// Reads `export` or `local` before a message or enum.
    pub(super) fn visibility(&mut self) -> Option<()> {
        if self.edition < EDITION_2024 || !matches!(self.word(), b"export" | b"local") {
            return Some(());
        }
        self.is_local = self.word() == b"local";
        self.next();
        if matches!(self.word(), b"message" | b"enum") {
            return Some(());
        }
        let help = "if this is the name of a type, start it with a dot";
        self.error(self.token.span, "expected `message` or `enum`", help)
    }
}

/// Finds the spans of all elements. If the file has errors, some are missing.
pub fn spans(text: &[u8]) -> Spans {
    Parser::new(text, Some(Spans::default()))
        .file("")
        .1
        .unwrap_or_default()
}

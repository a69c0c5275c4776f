//! Services and their methods.

use std::borrow::Cow;

use super::options::ElementOptions;
use crate::compiler::descriptor::options::OptionTarget;
use crate::compiler::descriptor::{FileDescriptor, MethodDescriptor, ServiceDescriptor};
use crate::compiler::syntax::parser::Parser;
use crate::compiler::syntax::tag;

/// The request or the response of a method.
struct MethodPayload<'a> {
    /// The message name, as written.
    type_name: Cow<'a, str>,
    is_stream: bool,
}

impl<'a> Parser<'a> {
    /// Parses a service, and adds it to `file`.
    ///
    /// ```text
    /// service = "service" name "{" { option | method | ";" } "}"
    /// ```
    pub(super) fn parse_service(&mut self, file: &mut FileDescriptor<'a>) -> Option<()> {
        let start = self.token.span;
        let index = file.services.len();
        let name = self.begin_declaration("a service name", tag::file::SERVICES, index)?;

        let mut methods = Vec::new();
        let mut options = ElementOptions::new(OptionTarget::Service);
        self.parse_block(|parser| match parser.peek_word() {
            b"option" => parser.parse_option_statement(&mut options),
            b"rpc" => parser.parse_method(&mut methods),
            _ if parser.eat(b';') => Some(()),
            _ => parser.fail_expected("`rpc` or `option`"),
        })?;
        self.end_declaration(start);

        file.services.push(ServiceDescriptor {
            name,
            methods,
            is_deprecated: options.is_deprecated,
            options: options.written,
        });
        Some(())
    }

    /// Parses a method in one of these forms, and adds it to `methods`.
    ///
    /// ```proto
    /// rpc GetOrder(Request) returns (Order);
    /// rpc WatchOrders(Request) returns (stream Order) { option deprecated = true; }
    /// ```
    fn parse_method(&mut self, methods: &mut Vec<MethodDescriptor<'a>>) -> Option<()> {
        let start = self.token.span;
        let name = self.begin_declaration("a method name", tag::service::METHODS, methods.len())?;

        let request = self.parse_method_payload(tag::method::INPUT)?;
        if !self.eat_word(b"returns") {
            let help = "write `rpc Name(Request) returns (Response);`";
            return self.fail(self.token.span, "expected `returns`", help);
        }
        let response = self.parse_method_payload(tag::method::OUTPUT)?;

        let mut options = ElementOptions::new(OptionTarget::Method);
        if self.token.is(b'{') {
            self.parse_block(|parser| match parser.peek_word() {
                b"option" => parser.parse_option_statement(&mut options),
                _ if parser.eat(b';') => Some(()),
                _ => parser.fail_expected("`option`"),
            })?;
        } else {
            self.expect_semicolon()?;
        }
        self.end_declaration(start);

        methods.push(MethodDescriptor {
            name,
            input: request.type_name,
            output: response.type_name,
            client_streaming: request.is_stream,
            server_streaming: response.is_stream,
            is_deprecated: options.is_deprecated,
            options: options.written,
        });
        Some(())
    }

    /// Parses `(Order)` or `(stream Order)`. The span of the name is recorded under `payload_tag`.
    fn parse_method_payload(&mut self, payload_tag: i32) -> Option<MethodPayload<'a>> {
        self.expect(b'(', "`(`")?;
        let is_stream = self.eat_word(b"stream");

        let name_start = self.token.span;
        let type_name = self.parse_message_type()?;
        self.record_span(&[payload_tag], self.span_from(name_start));

        self.expect(b')', "`)`")?;
        Some(MethodPayload {
            type_name,
            is_stream,
        })
    }
}

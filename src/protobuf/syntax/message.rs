//! Messages, enums and services.
//!
//! `list` is always the number of the descriptor field that the declaration is added to. It is part of the declaration's
//! path.

use std::borrow::Cow;
use std::collections::HashSet;

use super::field::{MAX_NUMBER, Messages, Parent};
use super::lexer::TokenKind;
use super::options::Options;
use super::parser::{Parser, index, lossy};
use crate::protobuf::descriptor::features::EDITION_2023;
use crate::protobuf::descriptor::options::OptionTarget;
use crate::protobuf::descriptor::{
    EnumDescriptor, EnumValueDescriptor, FieldDescriptor, FileDescriptor, MessageDescriptor,
    MethodDescriptor, OneofDescriptor, ServiceDescriptor,
};

/// How deep messages may nest in `protoc`.
const MAX_DEPTH: u32 = 31;

/// The extensions of a file or message, and the number of this list in its descriptor.
type Fields<'m, 'a> = (&'m mut Vec<FieldDescriptor<'a>>, i32);
type Ranges = Vec<(i32, i32)>;

impl<'a> Parser<'a> {
    /// Reads `message Name { … }`.
    pub(super) fn message(
        &mut self,
        messages: &mut Vec<MessageDescriptor<'a>>,
        list: i32,
    ) -> Option<()> {
        let (name, start) = self.begin("a message name", list, messages.len())?;
        let is_local = std::mem::take(&mut self.is_local);
        let message = MessageDescriptor {
            name,
            is_local,
            ..MessageDescriptor::default()
        };
        if self.skips_messages {
            self.skip_block();
        }
        messages.push(if self.skips_messages {
            message
        } else {
            self.body(message)?
        });
        self.end(start);
        Some(())
    }

    /// Reads `{ … }` of a message or group.
    pub(super) fn body(
        &mut self,
        mut message: MessageDescriptor<'a>,
    ) -> Option<MessageDescriptor<'a>> {
        if self.depth >= MAX_DEPTH {
            let help = "move the inner messages out";
            return self.error(
                self.token.span,
                "messages are nested more than 31 levels deep",
                help,
            );
        }
        self.depth += 1;
        let mut options = Options::of(OptionTarget::Message);
        self.block(|parser| parser.statement(&mut message, &mut options))?;
        self.depth -= 1;
        (message.message_set_wire_format, message.options) =
            (options.flag == Some(true), options.kept);
        (message.features, message.is_deprecated) = (options.features, options.is_deprecated);
        message.fields.shrink_to_fit();
        exclude_range_ends(&mut message);
        let declared = message.oneofs.len();
        add_synthetic_oneofs(&mut message);
        self.declare(message.oneofs.len() - declared);
        Some(message)
    }

    fn statement(
        &mut self,
        message: &mut MessageDescriptor<'a>,
        options: &mut Options,
    ) -> Option<()> {
        self.visibility()?;
        match self.word() {
            b"message" => self.message(&mut message.messages, 3),
            b"enum" => self.enumeration(&mut message.enums, 4),
            b"extensions" => self.extensions(message),
            b"reserved" => self.reserved(
                &mut message.reserved_ranges,
                &mut message.reserved_names,
                [9, 10],
            ),
            b"extend" => self.extend((&mut message.extensions, 6), (&mut message.messages, 3)),
            b"option" => {
                self.next();
                let (mut entry, is_entry) = (Options::default(), self.word() == b"map_entry");
                if self.allows_entries && self.depth > 1 && is_entry {
                    self.option(b"map_entry", &mut entry)?;
                    message.map_entry = entry.flag == Some(true);
                } else {
                    self.option(b"message_set_wire_format", options)?;
                }
                self.semicolon()
            }
            b"oneof" => self.oneof(message),
            _ if self.take(b';') => Some(()),
            _ => self.message_field(message, None),
        }
    }

    fn message_field(
        &mut self,
        message: &mut MessageDescriptor<'a>,
        oneof_index: Option<i32>,
    ) -> Option<()> {
        self.enter(2, message.fields.len());
        let parent = if oneof_index.is_some() {
            Parent::Oneof
        } else {
            Parent::Message
        };
        let field = self.field(parent, (&mut message.messages, 3))?;
        message.fields.push(FieldDescriptor {
            oneof_index,
            ..field
        });
        self.leave();
        Some(())
    }

    fn oneof(&mut self, message: &mut MessageDescriptor<'a>) -> Option<()> {
        let at = message.oneofs.len();
        let (name, start) = self.begin("a oneof name", 8, at)?;
        // The fields belong to the message.
        self.leave();
        let mut options = Options::of(OptionTarget::Oneof);
        self.block(|parser| match parser.word() {
            b"option" => parser.option_statement(b"", &mut options),
            _ => parser.message_field(message, Some(index(at))),
        })?;
        self.mark(&[8, index(at)], start.to(self.last));
        message.oneofs.push(OneofDescriptor {
            name,
            features: options.features,
            options: options.kept,
        });
        Some(())
    }

    /// Reads `extend Name { … }`. Groups add a message to `messages`.
    pub(super) fn extend(
        &mut self,
        extensions: Fields<'_, 'a>,
        messages: Messages<'_, 'a>,
    ) -> Option<()> {
        let ((extensions, list), (messages, nested)) = (extensions, messages);
        self.next();
        let (name, span) = self.message_name()?;
        self.block(|parser| {
            parser.enter(list, extensions.len());
            parser.mark(&[2], span);
            let field = parser.field(Parent::Extend, (messages, nested))?;
            parser.leave();
            extensions.push(FieldDescriptor {
                extendee: Some(Box::new(name.clone())),
                ..field
            });
            Some(())
        })
    }

    fn extensions(&mut self, message: &mut MessageDescriptor<'a>) -> Option<()> {
        self.next();
        self.list(|parser| parser.range(&mut message.extension_ranges, 5, 1))?;
        self.option_list()?;
        self.semicolon()
    }

    /// Reads `reserved 2, 4 to 6;` or `reserved "a", "b";`. `lists` are the numbers of the lists for ranges and names.
    fn reserved(
        &mut self,
        ranges: &mut Ranges,
        names: &mut Vec<Cow<'a, str>>,
        lists: [i32; 2],
    ) -> Option<()> {
        self.next();
        if matches!(self.token.kind, TokenKind::Text | TokenKind::Word) {
            self.list(|parser| parser.reserved_name(names, lists[1]))?;
        } else {
            // Enum values may be negative, but field numbers may not.
            let smallest = if lists[0] == 4 { i32::MIN } else { 1 };
            self.list(|parser| parser.range(ranges, lists[0], smallest))?;
        }
        self.semicolon()
    }

    /// Reads `2`, `4 to 6` or `8 to max`. Ranges include their ends, and `max` is [`i32::MAX`].
    fn range(&mut self, ranges: &mut Ranges, list: i32, smallest: i32) -> Option<()> {
        let start = self.token.span;
        let first = self.integer("a number or a range")?;
        let last = match self.take_word(b"to") {
            false => first,
            true if self.take_word(b"max") => i32::MAX,
            true => self.integer("a number or `max`")?,
        };
        let span = start.to(self.last);
        if first < smallest {
            self.report(span, "field numbers start at 1", "choose a larger number");
        } else if last < first {
            self.report(
                span,
                "the range ends before it starts",
                "write the smaller number first",
            );
        }
        self.mark(&[list, index(ranges.len())], span);
        ranges.push((first, last));
        Some(())
    }

    /// Reads a reserved name: an identifier in editions, a string in proto2 and proto3.
    fn reserved_name(&mut self, names: &mut Vec<Cow<'a, str>>, list: i32) -> Option<()> {
        let are_identifiers = self.edition >= EDITION_2023;
        let start = self.token.span;
        let name = match self.token.kind {
            TokenKind::Text if are_identifiers => {
                return self.error(start, "expected a name without quotes", "remove the quotes");
            }
            TokenKind::Text => lossy(self.string("a string")?.0),
            _ if are_identifiers => self.name("a name")?,
            _ => return self.error(start, "expected a string", "put the name in quotes"),
        };
        self.mark(&[list, index(names.len())], start.to(self.last));
        names.push(name);
        Some(())
    }

    /// Reads `enum Name { … }`.
    pub(super) fn enumeration(
        &mut self,
        enums: &mut Vec<EnumDescriptor<'a>>,
        list: i32,
    ) -> Option<()> {
        let (name, start) = self.begin("an enum name", list, enums.len())?;
        let is_local = std::mem::take(&mut self.is_local);
        let mut declared = EnumDescriptor {
            name,
            is_local,
            ..EnumDescriptor::default()
        };
        let mut options = Options::default();
        let EnumDescriptor {
            values,
            reserved_ranges,
            reserved_names,
            ..
        } = &mut declared;
        self.block(|parser| match parser.word() {
            b"option" => parser.option_statement(b"allow_alias", &mut options),
            b"reserved" => parser.reserved(reserved_ranges, reserved_names, [4, 5]),
            _ if parser.take(b';') => Some(()),
            _ => parser
                .enum_value(values.len())
                .map(|value| values.push(value)),
        })?;
        declared.allow_alias = options.flag == Some(true);
        (declared.features, declared.is_deprecated) = (options.features, options.is_deprecated);
        self.end(start);
        enums.push(declared);
        Some(())
    }

    /// Reads `NAME = 1 [option = …];`, the value with this index.
    fn enum_value(&mut self, at: usize) -> Option<EnumValueDescriptor<'a>> {
        let (start, name) = (self.token.span, self.name("a value name")?);
        self.enter(2, at);
        self.mark(&[1], start);
        self.symbol(b'=', "`=` and a number")?;
        let (sign, number) = (self.token.span, self.integer("a number")?);
        self.mark(&[2], sign.to(self.last));
        let Options {
            features,
            is_deprecated,
            ..
        } = self.option_list()?;
        self.semicolon()?;
        self.end(start);
        Some(EnumValueDescriptor {
            name,
            number,
            features,
            is_deprecated,
        })
    }

    /// Reads `service Name { … }`.
    pub(super) fn service(&mut self, file: &mut FileDescriptor<'a>) -> Option<()> {
        let (name, start) = self.begin("a service name", 6, file.services.len())?;
        let (mut methods, mut options) = (Vec::new(), Options::default());
        self.block(|parser| match parser.word() {
            b"option" => parser.option_statement(b"", &mut options),
            b"rpc" => parser
                .method(methods.len())
                .map(|method| methods.push(method)),
            _ if parser.take(b';') => Some(()),
            _ => parser.expected("`rpc` or `option`"),
        })?;
        self.end(start);
        file.services.push(ServiceDescriptor {
            name,
            methods,
            is_deprecated: options.is_deprecated,
        });
        Some(())
    }

    /// Reads `rpc Name(Request) returns (Response);`, the method with this index.
    fn method(&mut self, at: usize) -> Option<MethodDescriptor<'a>> {
        let (name, start) = self.begin("a method name", 2, at)?;
        let (input, sends_stream) = self.method_type(2)?;
        if !self.take_word(b"returns") {
            let help = "write `rpc Name(Request) returns (Response);`";
            return self.error(self.token.span, "expected `returns`", help);
        }
        let (output, receives_stream) = self.method_type(3)?;
        let mut options = Options::of(OptionTarget::Method);
        if self.token.is(b'{') {
            self.block(|parser| match parser.word() {
                b"option" => parser.option_statement(b"", &mut options),
                _ if parser.take(b';') => Some(()),
                _ => parser.expected("`option`"),
            })?;
        } else {
            self.semicolon()?;
        }
        self.end(start);
        Some(MethodDescriptor {
            name,
            input,
            output,
            client_streaming: sends_stream,
            server_streaming: receives_stream,
            is_deprecated: options.is_deprecated,
            options: options.kept,
        })
    }

    /// Reads `(Name)` or `(stream Name)`. Also returns whether this is a stream.
    fn method_type(&mut self, part: i32) -> Option<(Cow<'a, str>, bool)> {
        self.symbol(b'(', "`(`")?;
        let is_stream = self.take_word(b"stream");
        let (name, span) = self.message_name()?;
        self.mark(&[part], span);
        self.symbol(b')', "`)`")?;
        Some((name, is_stream))
    }
}

/// Makes ranges exclude their ends, as in descriptors. This has to wait for the end of the message: `max` is larger in a
/// MessageSet, and only then is it known whether this is one.
fn exclude_range_ends(message: &mut MessageDescriptor<'_>) {
    let max = if message.message_set_wire_format {
        i32::MAX
    } else {
        MAX_NUMBER + 1
    };
    for range in message
        .extension_ranges
        .iter_mut()
        .chain(&mut message.reserved_ranges)
    {
        range.1 = if range.1 == i32::MAX {
            max
        } else {
            range.1 + 1
        };
    }
}

/// Adds the oneofs that `protoc` generates for `optional` fields in proto3, after the declared ones.
fn add_synthetic_oneofs(message: &mut MessageDescriptor<'_>) {
    if !message.fields.iter().any(|field| field.proto3_optional) {
        return;
    }
    let names = message.fields.iter().map(|field| &field.name);
    let names = names.chain(message.oneofs.iter().map(|oneof| &oneof.name));
    // Only these names can clash with a generated one.
    let mut used: HashSet<Cow<'_, str>> = names
        .filter(|name| name.starts_with(['_', 'X']))
        .cloned()
        .collect();
    for field in message
        .fields
        .iter_mut()
        .filter(|field| field.proto3_optional)
    {
        let underscore = if field.name.starts_with('_') { "" } else { "_" };
        let mut name = [underscore, &field.name].concat();
        while used.contains(&*name) {
            name.insert(0, 'X');
        }
        used.insert(name.clone().into());
        field.oneof_index = Some(index(message.oneofs.len()));
        message.oneofs.push(OneofDescriptor {
            name: name.into(),
            ..OneofDescriptor::default()
        });
    }
}

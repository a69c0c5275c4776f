//! Messages, `oneof` blocks and `extend` blocks.

use std::borrow::Cow;
use std::collections::HashSet;

use super::field::FieldParent;
use super::options::ElementOptions;
use super::reserved::RANGE_TO_MAX;
use crate::compiler::descriptor::options::OptionTarget;
use crate::compiler::descriptor::{FieldDescriptor, MessageDescriptor, OneofDescriptor};
use crate::compiler::schema::MAX_FIELD_NUMBER;
use crate::compiler::syntax::parser::{DescriptorList, ParseMode, Parser, descriptor_index};
use crate::compiler::syntax::tag;

/// The maximum message nesting depth in `protoc`.
const MAX_DEPTH: u32 = 31;

impl<'a> Parser<'a> {
    /// Parses `message Order { … }`, and adds it to `messages`.
    pub fn parse_message(
        &mut self,
        messages: &mut DescriptorList<'_, MessageDescriptor<'a>>,
    ) -> Option<()> {
        let start = self.token.span;
        let name = self.begin_declaration("a message name", messages.tag, messages.items.len())?;
        let mut message = MessageDescriptor {
            name,
            visibility: self.next_visibility.take(),
            ..MessageDescriptor::default()
        };

        if self.mode == ParseMode::Outline {
            self.skip_block();
        } else {
            self.parse_message_body(&mut message)?;
        }

        messages.items.push(message);
        self.end_declaration(start);
        Some(())
    }

    /// Parses the `{ … }` of a message or group into `message`, and completes its descriptor.
    pub(super) fn parse_message_body(&mut self, message: &mut MessageDescriptor<'a>) -> Option<()> {
        if self.depth >= MAX_DEPTH {
            let error = format!("messages are nested more than {MAX_DEPTH} levels deep");
            return self.fail(self.token.span, error, "move the inner messages out");
        }

        let mut options = ElementOptions::new(OptionTarget::Message);
        self.depth += 1;
        self.parse_block(|parser| parser.parse_message_statement(message, &mut options))?;
        self.depth -= 1;

        message.message_set_wire_format = options.message_set_wire_format;
        message.options = options.written;
        message.features = options.features;
        message.is_deprecated = options.is_deprecated;
        message.fields.shrink_to_fit();
        make_range_ends_exclusive(message);

        let written_oneof_count = message.oneofs.len();
        add_synthetic_oneofs(message);
        self.count_declarations(message.oneofs.len() - written_oneof_count);
        Some(())
    }

    /// Parses one statement in a message, and adds it to `message` or to its `options`.
    ///
    /// ```text
    /// statement = message | enum | extensions | reserved | extend | option | oneof | field | ";"
    /// ```
    fn parse_message_statement(
        &mut self,
        message: &mut MessageDescriptor<'a>,
        options: &mut ElementOptions,
    ) -> Option<()> {
        self.parse_visibility()?;

        let mut nested = DescriptorList::new(&mut message.messages, tag::message::MESSAGES);
        match self.peek_word() {
            b"message" => self.parse_message(&mut nested),
            b"enum" => {
                let mut enums = DescriptorList::new(&mut message.enums, tag::message::ENUMS);
                self.parse_enum(&mut enums)
            }
            b"extensions" => self.parse_extension_ranges(message, &mut options.written),
            b"reserved" => self.parse_reserved_in_message(message),
            b"extend" => {
                let mut extensions =
                    DescriptorList::new(&mut message.extensions, tag::message::EXTENSIONS);
                self.parse_extend(&mut extensions, &mut nested)
            }
            b"option" => self.parse_message_option(message, options),
            b"oneof" => self.parse_oneof(message),
            _ if self.eat(b';') => Some(()),
            _ => self.parse_message_field(message, FieldParent::Message),
        }
    }

    /// Parses `option name = value;` in a message.
    ///
    /// `option map_entry = true;` is an error in handwritten files. However, a registry that
    /// generates source from a descriptor can emit map entries as nested messages with this option.
    fn parse_message_option(
        &mut self,
        message: &mut MessageDescriptor<'a>,
        options: &mut ElementOptions,
    ) -> Option<()> {
        self.skip_keyword(b"option");

        let is_nested = self.depth > 1;
        let may_be_map_entry = self.mode == ParseMode::Generated && is_nested;
        if may_be_map_entry && self.peek_word() == b"map_entry" {
            message.map_entry = self.parse_boolean_option()?;
        } else {
            self.parse_option(options)?;
        }
        self.expect_semicolon()
    }

    /// Parses a regular or oneof field and adds it to `message`.
    fn parse_message_field(
        &mut self,
        message: &mut MessageDescriptor<'a>,
        parent: FieldParent,
    ) -> Option<()> {
        let mut nested = DescriptorList::new(&mut message.messages, tag::message::MESSAGES);

        self.enter_element(tag::message::FIELDS, message.fields.len());
        let mut field = self.parse_field(parent, &mut nested)?;
        self.leave_element();
        self.count_declarations(1);

        if let FieldParent::Oneof { index } = parent {
            field.oneof_index = Some(index);
        }
        message.fields.push(field);
        Some(())
    }

    /// Parses a oneof, and adds it and its fields to `message`.
    ///
    /// ```text
    /// oneof = "oneof" name "{" { option | field } "}"
    /// ```
    fn parse_oneof(&mut self, message: &mut MessageDescriptor<'a>) -> Option<()> {
        let start = self.token.span;
        let index = message.oneofs.len();
        let name = self.begin_declaration("a oneof name", tag::message::ONEOFS, index)?;
        // In a descriptor, oneof fields are children of the message, so their paths omit the oneof.
        self.leave_element();
        self.count_declarations(1);

        let index = descriptor_index(index);
        let mut options = ElementOptions::new(OptionTarget::Oneof);
        self.parse_block(|parser| match parser.peek_word() {
            b"option" => parser.parse_option_statement(&mut options),
            _ => parser.parse_message_field(message, FieldParent::Oneof { index }),
        })?;
        self.record_span(&[tag::message::ONEOFS, index], self.span_from(start));

        message.oneofs.push(OneofDescriptor {
            name,
            features: options.features,
            options: options.written,
        });
        Some(())
    }

    /// Parses an `extend` block, and adds its fields to `extensions`. A group also adds its message
    /// to `messages`.
    ///
    /// ```text
    /// extend = "extend" full_name "{" { field } "}"
    /// ```
    pub(super) fn parse_extend(
        &mut self,
        extensions: &mut DescriptorList<'_, FieldDescriptor<'a>>,
        messages: &mut DescriptorList<'_, MessageDescriptor<'a>>,
    ) -> Option<()> {
        self.skip_keyword(b"extend");
        let extendee_start = self.token.span;
        let extendee = self.parse_message_type()?;
        let extendee_span = self.span_from(extendee_start);

        // Descriptors do not represent the `extend` block itself. Each field records its own
        // extendee.
        self.parse_block(|parser| {
            parser.enter_element(extensions.tag, extensions.items.len());
            parser.record_span(&[tag::field::EXTENDEE], extendee_span);
            let mut field = parser.parse_field(FieldParent::Extend, messages)?;
            parser.leave_element();
            parser.count_declarations(1);

            field.extendee = Some(Box::new(extendee.clone()));
            extensions.items.push(field);
            Some(())
        })
    }
}

/// Converts a message's ranges to the half-open form used in descriptors: `4 to 6` becomes `(4,
/// 7)`.
///
/// This must run after the whole body is parsed, because the value of `max` depends on whether the
/// message is a MessageSet.
fn make_range_ends_exclusive(message: &mut MessageDescriptor<'_>) {
    let end_for_max = if message.message_set_wire_format {
        i32::MAX
    } else {
        MAX_FIELD_NUMBER + 1
    };

    let extension_ranges = message.extension_ranges.iter_mut();
    for (_, end) in extension_ranges.chain(&mut message.reserved_ranges) {
        if *end == RANGE_TO_MAX {
            *end = end_for_max;
        } else {
            *end += 1;
        }
    }
}

/// Appends the synthetic oneofs that `protoc` generates for proto3 `optional` fields.
///
/// The oneof for `price` is named `_price`. If that conflicts with a field or oneof, it becomes
/// `X_price`, then `XX_price`, and so on.
fn add_synthetic_oneofs(message: &mut MessageDescriptor<'_>) {
    if !message.fields.iter().any(|field| field.proto3_optional) {
        return;
    }

    let field_names = message.fields.iter().map(|field| &field.name);
    let oneof_names = message.oneofs.iter().map(|oneof| &oneof.name);
    // Only names starting with `_` or `X` can conflict with a generated name.
    let mut used_names: HashSet<Cow<'_, str>> = field_names
        .chain(oneof_names)
        .filter(|name| name.starts_with(['_', 'X']))
        .cloned()
        .collect();

    for field in &mut message.fields {
        if !field.proto3_optional {
            continue;
        }

        let prefix = if field.name.starts_with('_') { "" } else { "_" };
        let mut name = [prefix, &field.name].concat();
        while used_names.contains(name.as_str()) {
            name.insert(0, 'X');
        }
        used_names.insert(name.clone().into());

        field.oneof_index = Some(descriptor_index(message.oneofs.len()));
        message.oneofs.push(OneofDescriptor {
            name: name.into(),
            ..OneofDescriptor::default()
        });
    }
}

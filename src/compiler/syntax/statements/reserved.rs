//! `reserved` and `extensions` statements.

use std::borrow::Cow;

use crate::compiler::descriptor::features::EDITION_2023;
use crate::compiler::descriptor::options::{OptionTarget, WrittenOptions};
use crate::compiler::descriptor::{EnumDescriptor, MessageDescriptor};
use crate::compiler::schema::MIN_FIELD_NUMBER;
use crate::compiler::syntax::lexer::TokenKind;
use crate::compiler::syntax::parser::{DescriptorList, Parser, descriptor_index};
use crate::compiler::syntax::tag;

/// The sentinel for `max` in a range such as `8 to max`.
pub(super) const RANGE_TO_MAX: i32 = i32::MAX;

impl<'a> Parser<'a> {
    /// Parses `extensions 100 to 199, 500 to max [name = value];`, storing any options in
    /// `message_options`.
    pub(super) fn parse_extension_ranges(
        &mut self,
        message: &mut MessageDescriptor<'a>,
        message_options: &mut WrittenOptions,
    ) -> Option<()> {
        self.skip_keyword(b"extensions");
        let earlier_count = message.extension_ranges.len();

        let ranges = &mut message.extension_ranges;
        let mut ranges = DescriptorList::new(ranges, tag::message::EXTENSION_RANGES);
        self.parse_list(|parser| parser.parse_range(&mut ranges, MIN_FIELD_NUMBER))?;

        let options = self.parse_option_list(OptionTarget::ExtensionRange)?;
        message_options.add_in_ranges(&message.extension_ranges[earlier_count..], &options.written);
        self.expect_semicolon()
    }

    pub(super) fn parse_reserved_in_message(
        &mut self,
        message: &mut MessageDescriptor<'a>,
    ) -> Option<()> {
        self.parse_reserved(
            DescriptorList::new(&mut message.reserved_ranges, tag::message::RESERVED_RANGES),
            DescriptorList::new(&mut message.reserved_names, tag::message::RESERVED_NAMES),
            MIN_FIELD_NUMBER,
        )
    }

    /// Parses a `reserved` statement in an enum, where negative numbers are allowed.
    pub(super) fn parse_reserved_in_enum(
        &mut self,
        enumeration: &mut EnumDescriptor<'a>,
    ) -> Option<()> {
        let ranges = &mut enumeration.reserved_ranges;
        let names = &mut enumeration.reserved_names;
        self.parse_reserved(
            DescriptorList::new(ranges, tag::enumeration::RESERVED_RANGES),
            DescriptorList::new(names, tag::enumeration::RESERVED_NAMES),
            i32::MIN,
        )
    }

    /// Parses `reserved 2, 4 to 6;` into `ranges`, or `reserved "a", "b";` into `names`.
    fn parse_reserved(
        &mut self,
        mut ranges: DescriptorList<'_, (i32, i32)>,
        mut names: DescriptorList<'_, Cow<'a, str>>,
        min_number: i32,
    ) -> Option<()> {
        self.skip_keyword(b"reserved");

        if matches!(self.token.kind, TokenKind::String | TokenKind::Word) {
            self.parse_list(|parser| parser.parse_reserved_name(&mut names))?;
        } else {
            self.parse_list(|parser| parser.parse_range(&mut ranges, min_number))?;
        }
        self.expect_semicolon()
    }

    /// Parses `2`, `4 to 6` or `8 to max`, and appends the inclusive range to `ranges`.
    ///
    /// The lower bound `min_number` only constrains field numbers, since enum values can be any
    /// `i32`.
    fn parse_range(
        &mut self,
        ranges: &mut DescriptorList<'_, (i32, i32)>,
        min_number: i32,
    ) -> Option<()> {
        let start = self.token.span;
        let first = self.parse_integer("a number or a range")?;
        let last = if !self.eat_word(b"to") {
            first
        } else if self.eat_word(b"max") {
            RANGE_TO_MAX
        } else {
            self.parse_integer("a number or `max`")?
        };
        let span = self.span_from(start);

        if first < min_number {
            self.report_and_continue(span, "field numbers start at 1", "choose a larger number");
        } else if last < first {
            let help = "write the smaller number first";
            self.report_and_continue(span, "the range ends before it starts", help);
        }

        let index = descriptor_index(ranges.items.len());
        self.record_span(&[ranges.tag, index], span);
        ranges.items.push((first, last));
        Some(())
    }

    /// Parses a reserved name into `names`: `price` in editions, or `"price"` in proto2 and proto3.
    fn parse_reserved_name(&mut self, names: &mut DescriptorList<'_, Cow<'a, str>>) -> Option<()> {
        let start = self.token.span;
        let has_quotes = self.token.kind == TokenKind::String;

        let name = if self.edition >= EDITION_2023 {
            if has_quotes {
                return self.fail(start, "expected a name without quotes", "remove the quotes");
            }
            self.parse_name("a name")?
        } else {
            if !has_quotes {
                return self.fail(start, "expected a string", "put the name in quotes");
            }
            self.parse_string("a string")?
        };

        let index = descriptor_index(names.items.len());
        self.record_span(&[names.tag, index], self.span_from(start));
        names.items.push(name);
        Some(())
    }
}

//! Enums and their values.

use super::options::ElementOptions;
use crate::compiler::descriptor::options::OptionTarget;
use crate::compiler::descriptor::{EnumDescriptor, EnumValueDescriptor};
use crate::compiler::syntax::parser::{DescriptorList, Parser};
use crate::compiler::syntax::tag;

impl<'a> Parser<'a> {
    /// Parses an enum, and adds it to `enums`.
    ///
    /// ```text
    /// enum = "enum" name "{" { option | reserved | enum_value | ";" } "}"
    /// ```
    pub(super) fn parse_enum(
        &mut self,
        enums: &mut DescriptorList<'_, EnumDescriptor<'a>>,
    ) -> Option<()> {
        let start = self.token.span;
        let name = self.begin_declaration("an enum name", enums.tag, enums.items.len())?;
        let mut enumeration = EnumDescriptor {
            name,
            visibility: self.next_visibility.take(),
            ..EnumDescriptor::default()
        };

        let mut options = ElementOptions::new(OptionTarget::Enum);
        self.parse_block(|parser| match parser.peek_word() {
            b"option" => parser.parse_option_statement(&mut options),
            b"reserved" => parser.parse_reserved_in_enum(&mut enumeration),
            _ if parser.eat(b';') => Some(()),
            _ => parser.parse_enum_value(&mut enumeration.values),
        })?;
        self.end_declaration(start);

        enumeration.allow_alias = options.allow_alias;
        enumeration.features = options.features;
        enumeration.is_deprecated = options.is_deprecated;
        enumeration.options = options.written;
        enums.items.push(enumeration);
        Some(())
    }

    /// Parses `SHIPPED = 2 [deprecated = true];`, and adds it to `values`.
    fn parse_enum_value(&mut self, values: &mut Vec<EnumValueDescriptor<'a>>) -> Option<()> {
        let start = self.token.span;
        let name = self.parse_name("a value name")?;
        self.enter_element(tag::enumeration::VALUES, values.len());
        self.record_span(&[tag::NAME], start);

        self.expect(b'=', "`=` and a number")?;
        let number_start = self.token.span;
        let number = self.parse_integer("a number")?;
        self.record_span(&[tag::enum_value::NUMBER], self.span_from(number_start));

        let options = self.parse_option_list(OptionTarget::EnumValue)?;
        self.expect_semicolon()?;
        self.end_declaration(start);

        values.push(EnumValueDescriptor {
            name,
            number,
            features: options.features,
            is_deprecated: options.is_deprecated,
            options: options.written,
        });
        Some(())
    }
}

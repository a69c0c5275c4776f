//! Checks a whole file for duplicate and reserved names and numbers, and for open enums without a zero value.
//!
//! Everything that depends on other files is checked when the schema is linked.

use std::borrow::Cow;
use std::hash::BuildHasher as _;

use foldhash::fast::FixedState;

use super::field::MAX_NUMBER;
use super::lexer::MAX_ERRORS;
use super::parser::{Parser, index};
use super::span::{Diagnostic, Span};
use crate::protobuf::descriptor::features::Features;
use crate::protobuf::descriptor::{
    EnumDescriptor, FieldDescriptor, FileDescriptor, MessageDescriptor,
};

impl Parser<'_> {
    pub(super) fn check_file(&mut self, file: &FileDescriptor<'_>) {
        let features = Features::defaults(self.edition).merge(file.features.as_bytes());
        let services = (0..).zip(&file.services);
        let names = services
            .clone()
            .map(|(at, service)| (&*service.name, [6, at, 1, 0, 0]))
            .collect();
        self.check_scope(
            names,
            &file.messages,
            &file.enums,
            &file.extensions,
            [4, 5, 7],
            features,
        );
        for (at, service) in services {
            let methods = (0..).zip(&service.methods);
            self.check_names(
                methods
                    .map(|(method, it)| (&*it.name, [6, at, 2, method, 1]))
                    .collect(),
            );
        }
    }

    /// Checks the declarations in a file or message. `names` are the other names in the same scope. `lists` are the numbers
    /// of the descriptor fields that contain the messages, enums and extensions.
    fn check_scope<'n>(
        &mut self,
        mut names: Vec<(&'n str, [i32; 5])>,
        messages: &'n [MessageDescriptor<'_>],
        enums: &'n [EnumDescriptor<'_>],
        extensions: &'n [FieldDescriptor<'_>],
        lists: [i32; 3],
        features: Features,
    ) {
        names.extend(
            (0..)
                .zip(messages)
                .map(|(at, it)| (&*it.name, [lists[0], at, 1, 0, 0])),
        );
        names.extend(
            (0..)
                .zip(extensions)
                .map(|(at, it)| (&*it.name, [lists[2], at, 1, 0, 0])),
        );
        for (at, declared) in (0..).zip(enums) {
            names.push((&declared.name, [lists[1], at, 1, 0, 0]));
            // As in C++, enum values are in the same scope as their enum.
            let values = (0..).zip(&declared.values);
            names.extend(values.map(|(value, it)| (&*it.name, [lists[1], at, 2, value, 1])));
            self.path.extend([lists[1], at]);
            self.check_enum(declared, features);
            self.path.truncate(self.path.len() - 2);
        }
        self.check_names(names);
        for (at, message) in (0..).zip(messages) {
            self.path.extend([lists[0], at]);
            self.check_message(message, features);
            self.path.truncate(self.path.len() - 2);
        }
    }

    fn check_message(&mut self, message: &MessageDescriptor<'_>, features: Features) {
        let is_too_large = |range: &(i32, i32)| range.1 > MAX_NUMBER + 1;
        if !message.message_set_wire_format
            && let Some(at) = message.extension_ranges.iter().position(is_too_large)
        {
            self.report_at(
                &[5, index(at)],
                "extension numbers go up to 536870911",
                "write `to max`",
            );
        }
        // These ranges do not include their ends.
        let reserved = message
            .reserved_ranges
            .iter()
            .map(|range| (range.0, range.1 - 1, "reserved"));
        let extensions = message.extension_ranges.iter();
        let extensions = extensions.map(|range| (range.0, range.1 - 1, "reserved for extensions"));
        let fields = message
            .fields
            .iter()
            .map(|field| (&*field.name, field.number));
        let help = Some("choose another number");
        self.check_members(
            fields,
            3,
            reserved.chain(extensions),
            &message.reserved_names,
            help,
        );
        let fields = (0..)
            .zip(&message.fields)
            .map(|(at, it)| (&*it.name, [2, at, 1, 0, 0]));
        let oneofs = (0..)
            .zip(&message.oneofs)
            .map(|(at, it)| (&*it.name, [8, at, 1, 0, 0]));
        let (names, features) = (
            fields.chain(oneofs).collect(),
            features.merge(message.features.as_bytes()),
        );
        self.check_scope(
            names,
            &message.messages,
            &message.enums,
            &message.extensions,
            [3, 4, 6],
            features,
        );
    }

    fn check_enum(&mut self, declared: &EnumDescriptor<'_>, features: Features) {
        match declared.values.first() {
            None => self.report_at(
                &[1],
                "the enum has no values",
                "add a value such as `UNSPECIFIED = 0;`",
            ),
            Some(first)
                if first.number != 0 && !features.merge(declared.features.as_bytes()).closed =>
            {
                // This is the value of fields that are not set.
                let message = "the first value of an open enum must be 0";
                self.report_at(
                    &[2, 0, 2],
                    message,
                    "start with a value such as `UNSPECIFIED = 0;`",
                );
            }
            Some(_) => {}
        }
        let reserved = declared
            .reserved_ranges
            .iter()
            .map(|range| (range.0, range.1, "reserved"));
        let values = declared
            .values
            .iter()
            .map(|value| (&*value.name, value.number));
        let help = "choose another number, or add `option allow_alias = true;`";
        let help = (!declared.allow_alias).then_some(help);
        self.check_members(values, 2, reserved, &declared.reserved_names, help);
    }

    /// Reports duplicate numbers of fields or enum values, and the use of reserved numbers and names.
    ///
    /// `number` is the descriptor field that contains the number. `ranges` include their ends, and say what the numbers are
    /// reserved for. `help` is the help text for duplicate numbers, or `None` if they are allowed.
    fn check_members<'m>(
        &mut self,
        members: impl Iterator<Item = (&'m str, i32)> + Clone,
        number: i32,
        ranges: impl Iterator<Item = (i32, i32, &'static str)>,
        names: &[Cow<'_, str>],
        help: Option<&'static str>,
    ) {
        let mut ranges: Vec<_> = ranges.collect();
        if ranges.is_empty() && names.is_empty() && members.clone().is_sorted_by(|a, b| a.1 < b.1) {
            return;
        }
        let mut members: Vec<(i32, i32, &str)> = (0..)
            .zip(members)
            .map(|(at, (name, number))| (number, at, name))
            .collect();
        members.sort_unstable();
        if let Some(help) = help {
            for pair in members.windows(2).filter(|pair| pair[0].0 == pair[1].0) {
                let message = format!("number {} is already used by `{}`", pair[0].0, pair[0].2);
                self.report_at(&[2, pair[1].1, number], message, help);
            }
        }
        ranges.sort_unstable();
        let mut names: Vec<&str> = names.iter().map(|name| &**name).collect();
        names.sort_unstable();
        let mut ranges = ranges.into_iter().peekable();
        // The range that ends last, of those that start at or before the member's number.
        let mut longest = None;
        for (value, at, name) in members {
            while let Some((_, end, what)) = ranges.next_if(|range| range.0 <= value) {
                longest = longest.max(Some((end, what)));
            }
            if let Some((_, what)) = longest.filter(|(end, _)| value <= *end) {
                let message = format!("number {value} is {what}");
                self.report_at(
                    &[2, at, number],
                    message,
                    "choose a number that was never used",
                );
            }
            if names.binary_search(&name).is_ok() {
                let message = format!("the name `{name}` is reserved");
                self.report_at(&[2, at, 1], message, "choose a name that was never used");
            }
        }
    }

    /// Reports names that are declared twice in a scope. Each name comes with its path inside the current element, padded
    /// with zeros.
    fn check_names(&mut self, mut names: Vec<(&str, [i32; 5])>) {
        if have_different_hashes(names.iter().map(|(name, _)| *name)) {
            return;
        }
        names.sort_unstable_by_key(|&(name, path)| (name.len(), name, path));
        for pair in names.windows(2).filter(|pair| pair[0].0 == pair[1].0) {
            let [(name, first), (_, second)] = [pair[0], pair[1]];
            let is_enum_value = |path: [i32; 5]| path[4] == 1 && path[0] != 6;
            let help = if is_enum_value(first) || is_enum_value(second) {
                "enum values are in the same scope as their enum; start the name with that of the enum"
            } else {
                "choose another name"
            };
            self.report_at_last_of(
                [&first, &second],
                format!("`{name}` is already declared here"),
                help,
            );
        }
    }

    /// Reports an error at a part of the current element.
    fn report_at(&mut self, part: &[i32], message: impl Into<String>, help: &str) {
        self.report_at_last_of([part, part], message, help);
    }

    /// Reports an error at one of two parts of the current element: the one that comes later in the source.
    fn report_at_last_of(&mut self, parts: [&[i32]; 2], message: impl Into<String>, help: &str) {
        if self.errors_by_path.len() < MAX_ERRORS {
            let paths = parts.map(|part| [&self.path, part].concat());
            self.errors_by_path
                .push((paths, Diagnostic::new(Span::default(), message, help)));
        }
    }
}

/// Shows quickly that a few names differ. If this fails, they may still be different.
fn have_different_hashes<'n>(mut names: impl Iterator<Item = &'n str>) -> bool {
    let mut seen = [0u64; 64];
    names.all(|name| {
        let hash = FixedState::default().hash_one(name);
        let (word, bit) = (&mut seen[(hash >> 58) as usize], 1 << (hash % 64));
        let is_new = *word & bit == 0;
        *word |= bit;
        is_new
    })
}

#[cfg(test)]
mod tests {
    use crate::protobuf::syntax::parse;

    #[test]
    fn errors_point_at_the_later_element() {
        for (text, message, at) in [
            (
                "message M { int32 a = 1; int32 b = 1; }",
                "number 1 is already used by `a`",
                "1",
            ),
            (
                "message M { reserved 2 to 4, 9; int32 a = 3; }",
                "number 3 is reserved",
                "3",
            ),
            (
                "message M { reserved 1 to 9, 2; int32 a = 3; }",
                "number 3 is reserved",
                "3",
            ),
            (
                "message M { reserved \"a\"; int32 a = 3; }",
                "the name `a` is reserved",
                "a",
            ),
            (
                "message M { int32 a = 1; int32 a = 2; }",
                "`a` is already declared here",
                "a",
            ),
            (
                "message M {} service M {}",
                "`M` is already declared here",
                "M",
            ),
            (
                "enum E { A = 0; } enum F { A = 0; }",
                "`A` is already declared here",
                "A",
            ),
            (
                "enum E { A = 0; B = 0; }",
                "number 0 is already used by `A`",
                "0",
            ),
            (
                "enum E { A = 1; }",
                "the first value of an open enum must be 0",
                "1",
            ),
        ] {
            let text = format!("syntax = \"proto3\"; {text}");
            let errors = parse("m.proto", text.as_bytes()).errors;
            assert_eq!(errors.len(), 1, "{text}: {errors:?}");
            assert_eq!(errors[0].message, message);
            assert_eq!(
                text.rfind(at),
                Some(errors[0].span.start as usize),
                "{text}: {message}"
            );
        }
    }

    #[test]
    fn enums_may_have_aliases_and_closed_ones_may_start_anywhere() {
        let text = "edition = \"2023\"; option features.enum_type = CLOSED; message M { enum E { option allow_alias = true; A = 1; B = 1; } }";
        assert_eq!(parse("m.proto", text.as_bytes()).errors, []);
    }
}

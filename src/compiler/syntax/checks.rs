//! File-level checks for duplicate or reserved names and numbers, and for open enums without a zero
//! value.
//!
//! The checks run on the finished descriptor, which has no spans. Each error records a descriptor
//! path that is resolved to a span later. Checks that involve other files happen during linking.

use std::borrow::Cow;
use std::hash::BuildHasher as _;

use foldhash::fast::FixedState;
use itertools::Itertools;

use super::lexer::MAX_ERRORS;
use super::parser::{Parser, descriptor_index};
use super::span::{DeferredError, Span, SyntaxError};
use super::tag;
use crate::compiler::descriptor::features::Features;
use crate::compiler::descriptor::{
    EnumDescriptor, FieldDescriptor, FileDescriptor, MessageDescriptor, to_inclusive,
};
use crate::compiler::schema::MAX_FIELD_NUMBER;

/// Traversal and name checks.
impl Parser<'_> {
    /// Checks every declaration in a fully parsed file.
    pub(super) fn check_file(&mut self, file: &FileDescriptor<'_>) {
        let features = Features::defaults(self.edition).merge(file.features.as_bytes());

        let mut service_names = Vec::with_capacity(file.services.len());
        for (index, service) in (0..).zip(&file.services) {
            service_names.push(NameInScope::new(&service.name, tag::file::SERVICES, index));
        }
        self.check_scope(&DeclarationScope::of_file(file), service_names, features);

        for (service_index, service) in (0..).zip(&file.services) {
            let mut method_names = Vec::with_capacity(service.methods.len());
            for (index, method) in (0..).zip(&service.methods) {
                method_names.push(NameInScope::of_method(&method.name, service_index, index));
            }
            self.check_duplicate_names(method_names);
        }
    }

    /// Checks a file or message for duplicate names, and recurses into its enums and messages,
    /// which inherit `features`.
    ///
    /// The caller seeds `names` with declarations not covered by `scope`: a file's services, or a
    /// message's fields and oneofs.
    fn check_scope<'a>(
        &mut self,
        scope: &DeclarationScope<'a>,
        mut names: Vec<NameInScope<'a>>,
        features: Features,
    ) {
        scope.add_names_to(&mut names);

        for (index, enumeration) in scope.enums.iter().enumerate() {
            self.enter_element(scope.enums_tag, index);
            self.check_enum(enumeration, features);
            self.leave_element();
        }

        self.check_duplicate_names(names);

        for (index, message) in scope.messages.iter().enumerate() {
            self.enter_element(scope.messages_tag, index);
            self.check_message(message, features);
            self.leave_element();
        }
    }

    /// Recursively checks `message`, which must be the current element.
    fn check_message(&mut self, message: &MessageDescriptor<'_>, inherited: Features) {
        self.check_extension_ranges(message);

        let fields = message.fields.iter();
        let members = fields.map(|field| (&*field.name, field.number));
        self.check_members(members, NumberingRules::of_message(message));

        let mut names = Vec::with_capacity(message.fields.len() + message.oneofs.len());
        for (index, field) in (0..).zip(&message.fields) {
            names.push(NameInScope::new(&field.name, tag::message::FIELDS, index));
        }
        for (index, oneof) in (0..).zip(&message.oneofs) {
            names.push(NameInScope::new(&oneof.name, tag::message::ONEOFS, index));
        }
        let features = inherited.merge(message.features.as_bytes());
        self.check_scope(&DeclarationScope::of_message(message), names, features);
    }

    /// Reports the first extension range that exceeds the maximum field number. A MessageSet is
    /// exempt.
    fn check_extension_ranges(&mut self, message: &MessageDescriptor<'_>) {
        if message.message_set_wire_format {
            return;
        }

        // The end of an extension range is exclusive.
        let mut ranges = message.extension_ranges.iter();
        if let Some(index) = ranges.position(|&(_, end)| end > MAX_FIELD_NUMBER + 1) {
            let part = [tag::message::EXTENSION_RANGES, descriptor_index(index)];
            let error = "extension numbers cannot exceed 536870911";
            self.report_at(&part, error, "write `to max`");
        }
    }

    /// Checks the values of `enumeration`, which must be the current element.
    fn check_enum(&mut self, enumeration: &EnumDescriptor<'_>, inherited: Features) {
        let Some(first_value) = enumeration.values.first() else {
            let help = "add a value such as `UNSPECIFIED = 0;`";
            self.report_at(&[tag::NAME], "the enum has no values", help);
            return;
        };

        // An unset field defaults to the first value of its enum.
        if first_value.number != 0 {
            let features = inherited.merge(enumeration.features.as_bytes());
            if !features.closed {
                let part = [tag::enumeration::VALUES, 0, tag::enum_value::NUMBER];
                let help = "start with a value such as `UNSPECIFIED = 0;`";
                self.report_at(&part, "the first value of an open enum must be 0", help);
            }
        }

        let values = enumeration.values.iter();
        let members = values.map(|value| (&*value.name, value.number));
        self.check_members(members, NumberingRules::of_enum(enumeration));
    }

    fn check_duplicate_names(&mut self, mut names: Vec<NameInScope<'_>>) {
        if are_certainly_distinct(&names) {
            return;
        }

        // Sort by length first, which is cheap to compare. The order only needs to make equal names
        // adjacent.
        names.sort_unstable_by_key(|declared| (declared.name.len(), declared.name, declared.path));
        for (first, second) in names.iter().tuple_windows() {
            if first.name != second.name {
                continue;
            }

            let message = format!("`{}` is already declared here", first.name);
            let help = if first.is_enum_value || second.is_enum_value {
                "enum values are in the same scope as their enum; \
                 prefix the value with the enum's name"
            } else {
                "choose a different name"
            };
            self.report_at_later_of(&first.path, &second.path, message, help);
        }
    }
}

/// Checks on the current element's *members*: message fields or enum values.
impl Parser<'_> {
    /// Reports duplicate numbers and uses of reserved numbers or names. `members` yields `(name,
    /// number)` in declaration order.
    fn check_members<'a>(
        &mut self,
        members: impl Iterator<Item = (&'a str, i32)> + Clone,
        rules: NumberingRules<'_>,
    ) {
        // Fast path: usually nothing is reserved and the numbers are strictly increasing.
        let reserves_nothing = rules.reserved_ranges.is_empty() && rules.reserved_names.is_empty();
        let numbers = members.clone().map(|(_, number)| number);
        if reserves_nothing && numbers.is_sorted_by(|previous, next| previous < next) {
            return;
        }

        let mut by_number: Vec<_> = (0..)
            .zip(members)
            .map(|(index, (name, number))| NumberedMember {
                number,
                index,
                name,
            })
            .collect();
        by_number.sort_unstable();

        self.check_duplicate_numbers(&by_number, &rules);
        self.check_reservations(&by_number, rules);
    }

    /// Reports members that reuse a number. `members` must be sorted by number.
    fn check_duplicate_numbers(&mut self, members: &[NumberedMember<'_>], rules: &NumberingRules) {
        let Some(help) = rules.duplicate_number_help else {
            return;
        };

        for (earlier, member) in members.iter().tuple_windows() {
            if earlier.number == member.number {
                let NumberedMember { number, name, .. } = earlier;
                let message = format!("number {number} is already used by `{name}`");
                let part = [rules.members_tag, member.index, rules.number_tag];
                self.report_at(&part, message, help);
            }
        }
    }

    /// Reports members whose number or name is reserved. `members` must be sorted by number, which
    /// allows a single pass over the members and ranges.
    fn check_reservations(&mut self, members: &[NumberedMember<'_>], rules: NumberingRules<'_>) {
        let mut reserved_names: Vec<&str> = rules.reserved_names.iter().map(Cow::as_ref).collect();
        reserved_names.sort_unstable();

        let mut ranges = rules.reserved_ranges;
        ranges.sort_unstable_by_key(|range| range.first);
        let mut ranges = ranges.into_iter().peekable();

        // Ranges can overlap: `reserved 1 to 9, 2;` still reserves 3. Track the highest end of any
        // range that starts at or before the member's number.
        let mut furthest_end: Option<ForbiddenRangeEnd> = None;
        for member in members {
            while let Some(range) = ranges.next_if(|range| range.first <= member.number) {
                furthest_end = furthest_end.max(Some(range.end()));
            }

            if let Some(end) = furthest_end
                && member.number <= end.last
            {
                let message = format!("number {} is {}", member.number, end.purpose);
                let part = [rules.members_tag, member.index, rules.number_tag];
                self.report_at(&part, message, "choose a number that was never used");
            }

            if reserved_names.binary_search(&member.name).is_ok() {
                let message = format!("the name `{}` is reserved", member.name);
                let part = [rules.members_tag, member.index, tag::NAME];
                self.report_at(&part, message, "choose a name that was never used");
            }
        }
    }
}

/// Errors.
impl Parser<'_> {
    /// Reports an error at `part`, a path relative to the current element, such as `[tag::NAME]`.
    fn report_at(&mut self, part: &[i32], message: impl Into<String>, help: &str) {
        self.report_at_later_of(part, part, message, help);
    }

    /// Reports an error at whichever of `part` and `other_part` appears later in the source.
    fn report_at_later_of(
        &mut self,
        part: &[i32],
        other_part: &[i32],
        message: impl Into<String>,
        help: &str,
    ) {
        if self.deferred_errors.len() < MAX_ERRORS {
            self.deferred_errors.push(DeferredError {
                path: [&self.path, part].concat(),
                other_path: [&self.path, other_part].concat(),
                diagnostic: SyntaxError::new(Span::default(), message, help),
            });
        }
    }
}

/// The declaration lists common to files and messages, with their descriptor tags.
struct DeclarationScope<'a> {
    messages: &'a [MessageDescriptor<'a>],
    messages_tag: i32,
    enums: &'a [EnumDescriptor<'a>],
    enums_tag: i32,
    extensions: &'a [FieldDescriptor<'a>],
    extensions_tag: i32,
}

impl<'a> DeclarationScope<'a> {
    fn of_file(file: &'a FileDescriptor<'a>) -> Self {
        Self {
            messages: &file.messages,
            messages_tag: tag::file::MESSAGES,
            enums: &file.enums,
            enums_tag: tag::file::ENUMS,
            extensions: &file.extensions,
            extensions_tag: tag::file::EXTENSIONS,
        }
    }

    fn of_message(message: &'a MessageDescriptor<'a>) -> Self {
        Self {
            messages: &message.messages,
            messages_tag: tag::message::MESSAGES,
            enums: &message.enums,
            enums_tag: tag::message::ENUMS,
            extensions: &message.extensions,
            extensions_tag: tag::message::EXTENSIONS,
        }
    }

    /// Adds the names of the messages, extensions, enums and enum values to `names`.
    fn add_names_to(&self, names: &mut Vec<NameInScope<'a>>) {
        names.reserve(self.messages.len() + self.extensions.len());
        for (index, message) in (0..).zip(self.messages) {
            names.push(NameInScope::new(&message.name, self.messages_tag, index));
        }
        for (index, field) in (0..).zip(self.extensions) {
            names.push(NameInScope::new(&field.name, self.extensions_tag, index));
        }

        for (index, enumeration) in (0..).zip(self.enums) {
            names.reserve(1 + enumeration.values.len());
            names.push(NameInScope::new(&enumeration.name, self.enums_tag, index));

            // As in C++, enum values are in the same scope as their enum.
            for (value_index, value) in (0..).zip(&enumeration.values) {
                let values_tag = tag::enumeration::VALUES;
                names.push(NameInScope {
                    name: &value.name,
                    path: [self.enums_tag, index, values_tag, value_index, tag::NAME],
                    is_enum_value: true,
                });
            }
        }
    }
}

/// A name that has to be unique in its scope.
struct NameInScope<'a> {
    name: &'a str,
    /// The path from the current element to the name. Shorter paths are padded with zeros, which
    /// [`super::span::Spans::nearest`] ignores.
    path: [i32; 5],
    is_enum_value: bool,
}

impl<'a> NameInScope<'a> {
    /// Creates the entry for the current element's child at `index` in the list `list_tag`.
    fn new(name: &'a str, list_tag: i32, index: i32) -> Self {
        Self {
            name,
            path: [list_tag, index, tag::NAME, 0, 0],
            is_enum_value: false,
        }
    }

    /// Creates the entry for a method. The current element must be the file.
    fn of_method(name: &'a str, service_index: i32, method_index: i32) -> Self {
        Self {
            name,
            path: [
                tag::file::SERVICES,
                service_index,
                tag::service::METHODS,
                method_index,
                tag::NAME,
            ],
            is_enum_value: false,
        }
    }
}

/// Cheaply rules out duplicates without sorting. A result of `false` is inconclusive.
///
/// Each name is hashed to one of 4096 bits. If there are no collisions, all names are distinct.
fn are_certainly_distinct(names: &[NameInScope<'_>]) -> bool {
    let mut seen = [0u64; 64];

    for declared in names {
        let hash = FixedState::default().hash_one(declared.name);
        // The top six bits of the hash select a word in `seen`, and the bottom six select a bit in
        // that word.
        let word = &mut seen[(hash >> 58) as usize];
        let bit = 1 << (hash % 64);

        if *word & bit != 0 {
            return false;
        }
        *word |= bit;
    }
    true
}

/// A field or enum value, ordered by number and then by declaration order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct NumberedMember<'a> {
    number: i32,
    /// The index within the parent message or enum.
    index: i32,
    name: &'a str,
}

/// Constraints on the member numbers and names of a message or enum, plus the tags needed to locate
/// errors.
struct NumberingRules<'a> {
    members_tag: i32,
    number_tag: i32,
    reserved_ranges: Vec<ForbiddenRange>,
    reserved_names: &'a [Cow<'a, str>],
    /// The help text for a duplicate number, or `None` if duplicates are allowed. The error points at the
    /// second member, but after a merge conflict, that can be the one which is already in use.
    duplicate_number_help: Option<&'static str>,
}

impl<'a> NumberingRules<'a> {
    /// Returns the rules for a message's fields. Extension ranges are treated as reserved.
    fn of_message(message: &'a MessageDescriptor<'a>) -> Self {
        let mut reserved_ranges = Vec::new();
        for (first, last) in to_inclusive(&message.reserved_ranges) {
            reserved_ranges.push(ForbiddenRange {
                first,
                last,
                purpose: "reserved",
            });
        }
        for (first, last) in to_inclusive(&message.extension_ranges) {
            reserved_ranges.push(ForbiddenRange {
                first,
                last,
                purpose: "reserved for extensions",
            });
        }

        Self {
            members_tag: tag::message::FIELDS,
            number_tag: tag::field::NUMBER,
            reserved_ranges,
            reserved_names: &message.reserved_names,
            duplicate_number_help: Some("renumber whichever of the two fields is new"),
        }
    }

    fn of_enum(enumeration: &'a EnumDescriptor<'a>) -> Self {
        let mut reserved_ranges = Vec::new();
        for &(first, last) in &enumeration.reserved_ranges {
            reserved_ranges.push(ForbiddenRange {
                first,
                last,
                purpose: "reserved",
            });
        }

        let duplicate_number_help = if enumeration.allow_alias {
            None
        } else {
            Some("renumber whichever of the two values is new, or add `option allow_alias = true;`")
        };

        Self {
            members_tag: tag::enumeration::VALUES,
            number_tag: tag::enum_value::NUMBER,
            reserved_ranges,
            reserved_names: &enumeration.reserved_names,
            duplicate_number_help,
        }
    }
}

/// An inclusive range of numbers that members cannot use.
struct ForbiddenRange {
    first: i32,
    last: i32,
    /// Completes the error message "number 7 is …".
    purpose: &'static str,
}

impl ForbiddenRange {
    fn end(&self) -> ForbiddenRangeEnd {
        ForbiddenRangeEnd {
            last: self.last,
            purpose: self.purpose,
        }
    }
}

/// The upper bound of a [`ForbiddenRange`], ordered by `last`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct ForbiddenRangeEnd {
    last: i32,
    purpose: &'static str,
}

#[cfg(test)]
mod tests {
    use crate::compiler::syntax::parse;

    #[test]
    fn errors_point_at_the_later_element() {
        for (text, message, culprit) in [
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
                text.rfind(culprit),
                Some(errors[0].span.start as usize),
                "{text}: {message}"
            );
        }
    }

    #[test]
    fn enums_may_have_aliases_and_closed_ones_may_start_anywhere() {
        let text = "edition = \"2023\"; option features.enum_type = CLOSED; \
                    message M { enum E { option allow_alias = true; A = 1; B = 1; } }";
        assert_eq!(parse("m.proto", text.as_bytes()).errors, []);
    }
}

//! The numbers and names used or reserved by the types in a source file.
//!
//! Fixes need nothing else from an earlier version of a file, so it is not linked and its imports
//! are not loaded.

use foldhash::HashMap;

use crate::compiler;
use crate::compiler::descriptor::{EnumDescriptor, MessageDescriptor, to_inclusive};
use crate::compiler::schema::{ElementId, Pool, Reserved};

/// The numbers and names taken in a file, message or enum, and in its nested types.
#[derive(Default)]
pub struct TakenMembers {
    taken: Reserved,
    /// Directly nested types, keyed by simple name.
    nested: HashMap<String, Self>,
}

impl TakenMembers {
    /// Parses as much of `source` as possible, ignoring errors.
    pub fn parse(source: &[u8]) -> Self {
        let file = compiler::parse("", source).file;
        Self {
            taken: Reserved::default(),
            nested: by_name(&file.messages, &file.enums),
        }
    }

    /// Returns the numbers and names taken by the type with the same package-relative name as
    /// `declaration`. A member resolves to its enclosing type.
    pub fn of_type(&self, pool: &Pool, declaration: ElementId) -> Option<&Reserved> {
        let full_name = pool.target_name(pool.owner(declaration))?;
        let package = &*pool[pool.file(declaration)].package;
        let name_in_file = full_name.strip_prefix(package)?.trim_start_matches('.');

        let mut scope = self;
        for part in name_in_file.split('.') {
            scope = scope.nested.get(part)?;
        }
        Some(&scope.taken)
    }

    fn of_message(message: &MessageDescriptor<'_>) -> Self {
        let mut names = message.reserved_names.clone();
        let mut ranges: Vec<_> = to_inclusive(&message.reserved_ranges).collect();
        for field in &message.fields {
            names.push(field.name.clone());
            ranges.push((field.number, field.number));
        }

        Self {
            taken: Reserved::new(ranges.into_iter(), &names),
            nested: by_name(&message.messages, &message.enums),
        }
    }

    fn of_enum(enumeration: &EnumDescriptor<'_>) -> Self {
        let mut names = enumeration.reserved_names.clone();
        let mut ranges = enumeration.reserved_ranges.clone();
        for value in &enumeration.values {
            names.push(value.name.clone());
            ranges.push((value.number, value.number));
        }

        Self {
            taken: Reserved::new(ranges.into_iter(), &names),
            nested: HashMap::default(),
        }
    }
}

fn by_name(
    messages: &[MessageDescriptor<'_>],
    enums: &[EnumDescriptor<'_>],
) -> HashMap<String, TakenMembers> {
    let mut types = HashMap::default();
    for message in messages {
        types.insert(message.name.to_string(), TakenMembers::of_message(message));
    }
    for enumeration in enums {
        types.insert(
            enumeration.name.to_string(),
            TakenMembers::of_enum(enumeration),
        );
    }
    types
}

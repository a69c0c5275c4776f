//! Sections 2.3 and 2.4: applies the rules to pairs of messages, in the order in which they are found.

use super::budget::Budget;
use super::facts::{Enum, Field, Message, Side};
use super::{Finding, cut};
use crate::compiler::descriptor::Kind;

struct Walk<'s> {
    writer: &'s Side,
    reader: &'s Side,
    budget: &'s mut Budget,
    findings: &'s mut Vec<Finding>,
    /// The messages of the writer and the reader, and the first path to this pair. Finished pairs are kept.
    pairs: Vec<(String, String, String)>,
    enum_pairs: Vec<(String, String)>,
}

pub(super) fn walk(writer: &Side, reader: &Side, budget: &mut Budget, findings: &mut Vec<Finding>) {
    budget.charge(1, &reader.root, findings);
    let pairs = vec![(
        writer.root.clone(),
        reader.root.clone(),
        reader.root.clone(),
    )];
    let mut walk = Walk {
        writer,
        reader,
        budget,
        findings,
        pairs,
        enum_pairs: Vec::new(),
    };
    let mut next = 0;
    while let Some((writer, reader, path)) = walk.pairs.get(next).cloned() {
        walk.pair(
            walk.writer.message(&writer),
            walk.reader.message(&reader),
            &path,
        );
        next += 1;
    }
}

impl Walk<'_> {
    fn pair(&mut self, writer: &Message, reader: &Message, path: &str) {
        self.charge(3 * reader.fields.len(), path);
        for read in &reader.fields {
            self.number(writer, read, path);
        }
        for read in &reader.fields {
            self.required(writer, read, path);
        }
        self.oneofs(writer, reader, path);
        for read in &reader.fields {
            if let Some(written) = writer
                .fields
                .iter()
                .find(|field| field.number == read.number)
            {
                self.field(written, read, &format!("{path}.{}", read.name));
            }
        }
    }

    fn number(&mut self, writer: &Message, read: &Field, path: &str) {
        let fields = writer
            .fields
            .iter()
            .map(|field| (&field.name, field.number));
        let extensions = writer
            .extensions
            .iter()
            .map(|(name, number)| (name, *number));
        let named = fields
            .chain(extensions)
            .find(|(name, _)| **name == read.name);
        if let Some((_, number)) = named.filter(|(_, number)| *number != read.number) {
            let path = format!("{path}.{}", read.name);
            self.change(
                "FIELD_NUMBER_CHANGED",
                &path,
                read.number,
                &number.to_string(),
                &read.number.to_string(),
            );
        }
    }

    fn required(&mut self, writer: &Message, read: &Field, path: &str) {
        let written = writer
            .fields
            .iter()
            .find(|field| field.number == read.number);
        if read.required && !written.is_some_and(|field| field.required) {
            let written = if written.is_some() {
                "optional"
            } else {
                "absent"
            };
            let path = format!("{path}.{}", read.name);
            self.change(
                "REQUIRED_FIELD_NOT_GUARANTEED",
                &path,
                read.number,
                written,
                "required",
            );
        }
    }

    fn oneofs(&mut self, writer: &Message, reader: &Message, path: &str) {
        let mut ordered: Vec<_> = reader.oneofs.iter().collect();
        ordered.sort_by_key(|oneof| oneof.members.first().copied().unwrap_or(i32::MAX));
        ordered.sort_by_key(|oneof| oneof.members.is_empty());
        for oneof in ordered {
            self.charge(1, path);
            if oneof.synthetic {
                continue;
            }
            self.charge(2 * oneof.members.len(), path);
            let written = oneof.members.iter();
            let written = written
                .filter_map(|number| writer.fields.iter().find(|field| field.number == *number));
            let written: Vec<(i32, Option<usize>)> = written
                .map(|field| {
                    (
                        field.number,
                        field.oneof.filter(|index| !writer.oneofs[*index].synthetic),
                    )
                })
                .collect();
            let [(number, first), others @ ..] = &written[..] else {
                continue;
            };
            let offender = match first {
                _ if others.is_empty() => None,
                None => Some(*number),
                Some(_) => others
                    .iter()
                    .find(|(_, other)| other != first)
                    .map(|(number, _)| *number),
            };
            if let Some(number) = offender {
                let path = format!("{path}.{}", oneof.name);
                self.change(
                    "ONEOF_CONFLICT",
                    &path,
                    number,
                    "independent groups",
                    "oneof",
                );
            }
        }
    }

    fn field(&mut self, written: &Field, read: &Field, path: &str) {
        let number = read.number;
        let is_map_changed = written.map != read.map;
        if is_map_changed {
            self.change(
                "MAP_CHANGED",
                path,
                number,
                &written.map.to_string(),
                &read.map.to_string(),
            );
        } else {
            self.values(written, read, path);
        }
        // The broker stops at the first finding. Continue with the findings that would remain once
        // it is fixed.
        let (Some(old), Some(new)) = (&written.target, &read.target) else {
            return;
        };
        let enums = [written, read].map(|field| field.kind == Kind::Enum);
        if enums == [true; 2] {
            return self.enums(old, new, number, path);
        }
        let has_same_type = !is_map_changed && written.kind == read.kind;
        let is_plain =
            || !self.writer.message(old).map_entry && !self.reader.message(new).map_entry;
        let is_compared = enums == [false; 2] && (has_same_type || (old == new && is_plain()));
        if is_compared
            && !self
                .pairs
                .iter()
                .any(|(writer, reader, _)| (writer, reader) == (old, new))
        {
            self.charge(1, path);
            self.pairs.push((old.clone(), new.clone(), path.to_owned()));
        }
    }

    fn values(&mut self, written: &Field, read: &Field, path: &str) {
        let number = read.number;
        if written.repeated != read.repeated {
            let word = |repeated| if repeated { "repeated" } else { "singular" };
            self.change(
                "CARDINALITY_CHANGED",
                path,
                number,
                word(written.repeated),
                word(read.repeated),
            );
        }
        let has_same_type = written.kind == read.kind;
        if !has_same_type {
            self.change(
                "TYPE_CHANGED",
                path,
                number,
                kind(written.kind),
                kind(read.kind),
            );
        }
        let has_enum = [written, read]
            .iter()
            .any(|field| kind(field.kind) == "ENUM");
        let parsed = |shown: &str| {
            if has_enum {
                return None;
            }
            cut(shown, 64).parse().ok().map(f64::to_bits)
        };
        if let (Some(old), Some(new)) = (&written.default, &read.default)
            && if has_same_type {
                old.contents != new.contents
            } else {
                parsed(&old.shown)
                    .zip(parsed(&new.shown))
                    .is_some_and(|(old, new)| old != new)
            }
        {
            let (old, new) = (cut(&old.shown, 64), cut(&new.shown, 64));
            self.change("DEFAULT_CHANGED", path, number, &old, &new);
        }
        if has_same_type && read.utf8 && !written.utf8 {
            self.change(
                "UTF8_VALIDATION_ADDED",
                path,
                number,
                "unchecked",
                "checked",
            );
        }
    }

    /// Compares each pair of enums once.
    fn enums(&mut self, old: &str, new: &str, number: i32, path: &str) {
        if self
            .enum_pairs
            .iter()
            .any(|(writer, reader)| writer == old && reader == new)
        {
            return;
        }
        self.enum_pairs.push((old.to_owned(), new.to_owned()));
        let (writer, reader) = (self.writer.enumeration(old), self.reader.enumeration(new));
        self.charge(1 + 2 * writer.values.len() + 2 * reader.values.len(), path);
        for (written, read) in enum_conflicts(writer, reader) {
            self.change("ENUM_VALUE_NOT_READABLE", path, number, &written, &read);
        }
    }

    fn charge(&mut self, amount: usize, path: &str) {
        self.budget.charge(amount, path, self.findings);
    }

    fn change(&mut self, rule: &'static str, path: &str, number: i32, writer: &str, reader: &str) {
        self.findings
            .push(Finding::change(rule, path, Some(number), writer, reader));
    }
}

/// Section 2.4. The broker reports only the first.
fn enum_conflicts(writer: &Enum, reader: &Enum) -> Vec<(String, String)> {
    let mut out = Vec::new();
    for read in &reader.values {
        let name = &read.name;
        if let Some(written) = writer.values.iter().find(|value| value.name == *name)
            && written.number != read.number
        {
            out.push((
                format!("{name}={}", written.number),
                format!("{name}={}", read.number),
            ));
        }
    }
    if !writer.closed && reader.closed {
        out.push(("open".to_owned(), "closed".to_owned()));
    }
    if writer.closed && reader.closed {
        let mut missing: Vec<i32> = writer.values.iter().map(|value| value.number).collect();
        missing.retain(|number| !reader.values.iter().any(|value| value.number == *number));
        missing.sort_unstable();
        missing.dedup();
        out.extend(
            missing
                .iter()
                .map(|number| (number.to_string(), "absent".to_owned())),
        );
    }
    out
}

/// The type names from section 3.
fn kind(kind: Kind) -> &'static str {
    match kind {
        Kind::Double => "DOUBLE",
        Kind::Float => "FLOAT",
        Kind::Int64 => "INT64",
        Kind::Uint64 => "UINT64",
        Kind::Int32 => "INT32",
        Kind::Fixed64 => "FIXED64",
        Kind::Fixed32 => "FIXED32",
        Kind::Bool => "BOOL",
        Kind::String => "STRING",
        Kind::Group => "GROUP",
        Kind::Message => "MESSAGE",
        Kind::Bytes => "BYTES",
        Kind::Uint32 => "UINT32",
        Kind::Enum => "ENUM",
        Kind::Sfixed32 => "SFIXED32",
        Kind::Sfixed64 => "SFIXED64",
        Kind::Sint32 => "SINT32",
        Kind::Sint64 => "SINT64",
    }
}

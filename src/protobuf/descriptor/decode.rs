//! Decodes `google.protobuf.FileDescriptorSet` into the structs of `types.rs`.
//!
//! Reads what protobuf-java reads: a message field that occurs twice is merged, a known field with another wire type is
//! ignored, and an unknown enum value counts as missing.

use std::borrow::Cow;

use itertools::Itertools;

use super::features::{EDITIONS, JAVA};
use super::options::{Behavior, Behaviors, KEPT, KeptOptions, OptionTarget, WrittenOption};
use super::types::{
    EncodedFeatures, EnumDescriptor, EnumValueDescriptor, FieldDescriptor, FileDescriptor, Kind,
    Label, MessageDescriptor, MethodDescriptor, OneofDescriptor, ServiceDescriptor,
};
use super::wire::{WireError, WireReader, WireValue, to_int32};

type Result<T> = std::result::Result<T, WireError>;

/// How many files, messages, fields and other elements a schema may declare, with everything that it imports.
pub const MAX_DECLARED: usize = 2_000_000;

/// The error for schemas that declare more.
pub const TOO_MANY: &str =
    "more than 2000000 messages, fields and values (long names count several times)";

/// Reads all files of an encoded `FileDescriptorSet`, in order.
///
/// # Errors
///
/// If the bytes are not an encoded set, or if it declares more than [`MAX_DECLARED`] elements. The position in the
/// error counts from the start of the message that contains it.
pub fn decode_set(bytes: &[u8]) -> Result<Vec<FileDescriptor<'_>>> {
    let (mut files, mut left) = (Vec::new(), MAX_DECLARED);
    let mut reader = Reader {
        fields: WireReader::new(bytes),
        left: &mut left,
    };
    while let Some((number, value)) = reader.fields.next()? {
        if let (1, WireValue::Bytes(b)) = (number, value) {
            let file = file(reader.nested(b)?)?;
            reader.declare(file.cost_of_long_names())?;
            reader.push(&mut files, number, file)?;
        }
    }
    Ok(files)
}

/// Reads an encoded `FileDescriptorProto`, and counts what it declares.
///
/// # Errors
///
/// As for [`decode_set`].
pub fn decode_file(bytes: &[u8]) -> Result<(FileDescriptor<'_>, usize)> {
    let mut left = MAX_DECLARED;
    let file = file(Reader {
        fields: WireReader::new(bytes),
        left: &mut left,
    })?;
    let declared = (MAX_DECLARED - left).saturating_add(file.cost_of_long_names());
    Ok((file, declared))
}

/// The fields of one message.
struct Reader<'a, 'l> {
    fields: WireReader<'a>,
    /// How many more elements the set may declare.
    left: &'l mut usize,
}

/// Decodes one type of message.
type Decode<'a, T> = fn(Reader<'a, '_>) -> Result<T>;

/// Boolean options by their numbers, and where their values go.
type Flags<'f> = [(u32, &'f mut Option<bool>)];

impl<'a> Reader<'a, '_> {
    fn nested(&mut self, bytes: &'a [u8]) -> Result<Reader<'a, '_>> {
        Ok(Reader {
            fields: self.fields.nested(bytes)?,
            left: self.left,
        })
    }

    fn declare(&mut self, count: usize) -> Result<()> {
        let too_many = WireError {
            what: TOO_MANY,
            at: self.fields.position(),
        };
        *self.left = self.left.checked_sub(count).ok_or(too_many)?;
        Ok(())
    }

    /// Adds an element to the list for the field `number`. The first call counts all elements of the list, and reserves
    /// memory only if they are within the limit: two bytes of input can take up hundreds of bytes in memory.
    fn push<T>(&mut self, list: &mut Vec<T>, number: u32, element: T) -> Result<()> {
        if list.is_empty() {
            let count = 1 + self
                .fields
                .clone()
                .well_formed()
                .filter(|(other, _)| *other == number)
                .count();
            self.declare(count)?;
            list.reserve_exact(count);
        }
        list.push(element);
        Ok(())
    }

    /// Like [`Self::push`], for an encoded message.
    fn add<T>(
        &mut self,
        list: &mut Vec<T>,
        number: u32,
        b: &'a [u8],
        decode: Decode<'a, T>,
    ) -> Result<()> {
        let element = decode(self.nested(b)?)?;
        self.push(list, number, element)
    }

    /// Reads an options message. Its feature set is in the field `wanted`.
    fn options(
        &self,
        b: &'a [u8],
        wanted: u32,
        features: &mut EncodedFeatures,
        flags: &mut Flags<'_>,
    ) -> Result<()> {
        let mut options = self.fields.nested(b)?;
        while let Some((number, value)) = options.next()? {
            if let (true, WireValue::Bytes(b)) = (number == wanted, value) {
                check_features(options.nested(b)?, false)?;
                features.extend(b);
            } else if let WireValue::Varint(v) = value
                && let Some((_, flag)) = flags.iter_mut().find(|flag| flag.0 == number)
            {
                **flag = Some(v != 0);
            }
        }
        Ok(())
    }
}

/// A feature set has to be well-formed, and so do the Java features in it.
fn check_features(mut fields: WireReader<'_>, is_java: bool) -> Result<()> {
    while let Some(field) = fields.next()? {
        if let (false, (JAVA, WireValue::Bytes(b))) = (is_java, field) {
            check_features(fields.nested(b)?, true)?;
        }
    }
    Ok(())
}

fn file<'a>(mut reader: Reader<'a, '_>) -> Result<FileDescriptor<'a>> {
    let mut file = FileDescriptor::default();
    while let Some((number, value)) = reader.fields.next()? {
        match (number, value) {
            (1, WireValue::Bytes(b)) => file.name = text(b),
            (2, WireValue::Bytes(b)) => file.package = text(b),
            (3, WireValue::Bytes(b)) => reader.push(&mut file.dependencies, number, text(b))?,
            (4, WireValue::Bytes(b)) => reader.add(&mut file.messages, number, b, message)?,
            (5, WireValue::Bytes(b)) => reader.add(&mut file.enums, number, b, enumeration)?,
            (6, WireValue::Bytes(b)) => reader.add(&mut file.services, number, b, service)?,
            (7, WireValue::Bytes(b)) => reader.add(&mut file.extensions, number, b, field)?,
            (8, WireValue::Bytes(b)) => {
                reader.options(
                    b,
                    50,
                    &mut file.features,
                    &mut [(27, &mut file.java_string_check_utf8)],
                )?;
                keep(b, OptionTarget::File, &mut file.options);
            }
            (10, value) => add_numbers(&mut file.public_dependencies, value)?,
            (11, value) => add_numbers(&mut file.weak_dependencies, value)?,
            (12, WireValue::Bytes(b)) => file.syntax = text(b),
            (14, WireValue::Varint(v)) if EDITIONS.iter().any(|it| it.0 == to_int32(v)) => {
                file.edition = Some(to_int32(v))
            }
            (15, WireValue::Bytes(b)) => {
                reader.push(&mut file.option_dependencies, number, text(b))?
            }
            _ => {}
        }
    }
    Ok(file)
}

fn message<'a>(mut reader: Reader<'a, '_>) -> Result<MessageDescriptor<'a>> {
    let (mut out, mut is_set, mut is_entry) = (MessageDescriptor::default(), None, None);
    while let Some((number, value)) = reader.fields.next()? {
        let WireValue::Bytes(b) = value else { continue };
        match number {
            1 => out.name = text(b),
            2 => reader.add(&mut out.fields, number, b, field)?,
            3 => reader.add(&mut out.messages, number, b, message)?,
            4 => reader.add(&mut out.enums, number, b, enumeration)?,
            5 => reader.add(&mut out.extension_ranges, number, b, range)?,
            6 => reader.add(&mut out.extensions, number, b, field)?,
            7 => {
                reader.options(
                    b,
                    12,
                    &mut out.features,
                    &mut [(1, &mut is_set), (7, &mut is_entry)],
                )?;
                keep(b, OptionTarget::Message, &mut out.options);
                out.is_deprecated |= is_deprecated(b, 3);
            }
            8 => reader.add(&mut out.oneofs, number, b, oneof)?,
            9 => reader.add(&mut out.reserved_ranges, number, b, range)?,
            10 => reader.push(&mut out.reserved_names, number, text(b))?,
            _ => {}
        }
    }
    out.message_set_wire_format = is_set == Some(true);
    out.map_entry = is_entry == Some(true);
    // Compilers repeat the features of a map field on its key and value.
    out.fields
        .iter_mut()
        .filter(|_| out.map_entry)
        .for_each(|it| it.options = KeptOptions::NONE);
    Ok(out)
}

fn range(mut reader: Reader<'_, '_>) -> Result<(i32, i32)> {
    let mut ends = [0; 2];
    while let Some(found) = reader.fields.next()? {
        if let (number @ (1 | 2), WireValue::Varint(v)) = found {
            ends[number as usize - 1] = to_int32(v);
        }
    }
    Ok(ends.into())
}

fn field<'a>(mut reader: Reader<'a, '_>) -> Result<FieldDescriptor<'a>> {
    let (mut out, mut json_name) = (FieldDescriptor::default(), None);
    let variant = |v: u64| to_int32(v).cast_unsigned() as usize;
    while let Some(found) = reader.fields.next()? {
        match found {
            (1, WireValue::Bytes(b)) => out.name = text(b),
            (2, WireValue::Bytes(b)) => out.extendee = Some(Box::new(text(b))),
            (3, WireValue::Varint(v)) => out.number = to_int32(v),
            (4, WireValue::Varint(v)) => out.label = Label::from_repr(variant(v)).or(out.label),
            (5, WireValue::Varint(v)) => out.kind = Kind::from_repr(variant(v)).or(out.kind),
            (6, WireValue::Bytes(b)) => out.type_name = Some(text(b)),
            (7, WireValue::Bytes(b)) => out.default = Some(Box::new(text(b))),
            (8, WireValue::Bytes(b)) => {
                reader.options(b, 21, &mut out.features, &mut [(2, &mut out.packed)])?;
                keep(b, OptionTarget::Field, &mut out.options);
                add_behaviors(b, &mut out.behaviors);
                out.is_deprecated |= is_deprecated(b, 3);
            }
            (9, WireValue::Varint(v)) => out.oneof_index = Some(to_int32(v)),
            (10, WireValue::Bytes(b)) => json_name = Some(text(b)),
            (17, WireValue::Varint(v)) => out.proto3_optional = v != 0,
            _ => {}
        }
    }
    out.set_json_name(json_name);
    Ok(out)
}

fn oneof<'a>(mut reader: Reader<'a, '_>) -> Result<OneofDescriptor<'a>> {
    let mut oneof = OneofDescriptor::default();
    while let Some(found) = reader.fields.next()? {
        match found {
            (1, WireValue::Bytes(b)) => oneof.name = text(b),
            (2, WireValue::Bytes(b)) => {
                reader.options(b, 1, &mut oneof.features, &mut [])?;
                keep(b, OptionTarget::Oneof, &mut oneof.options);
            }
            _ => {}
        }
    }
    Ok(oneof)
}

fn enumeration<'a>(mut reader: Reader<'a, '_>) -> Result<EnumDescriptor<'a>> {
    let (mut out, mut allow_alias) = (EnumDescriptor::default(), None);
    while let Some((number, value)) = reader.fields.next()? {
        let WireValue::Bytes(b) = value else { continue };
        match number {
            1 => out.name = text(b),
            2 => reader.add(&mut out.values, number, b, enum_value)?,
            3 => {
                reader.options(b, 7, &mut out.features, &mut [(2, &mut allow_alias)])?;
                out.is_deprecated |= is_deprecated(b, 3);
            }
            4 => reader.add(&mut out.reserved_ranges, number, b, range)?,
            5 => reader.push(&mut out.reserved_names, number, text(b))?,
            _ => {}
        }
    }
    Ok(EnumDescriptor {
        allow_alias: allow_alias == Some(true),
        ..out
    })
}

fn enum_value<'a>(mut reader: Reader<'a, '_>) -> Result<EnumValueDescriptor<'a>> {
    let mut value = EnumValueDescriptor::default();
    while let Some(found) = reader.fields.next()? {
        match found {
            (1, WireValue::Bytes(b)) => value.name = text(b),
            (2, WireValue::Varint(v)) => value.number = to_int32(v),
            (3, WireValue::Bytes(b)) => {
                reader.options(b, 2, &mut value.features, &mut [])?;
                value.is_deprecated |= is_deprecated(b, 1);
            }
            _ => {}
        }
    }
    Ok(value)
}

fn service<'a>(mut reader: Reader<'a, '_>) -> Result<ServiceDescriptor<'a>> {
    let mut service = ServiceDescriptor::default();
    while let Some(found) = reader.fields.next()? {
        match found {
            (1, WireValue::Bytes(b)) => service.name = text(b),
            (2, WireValue::Bytes(b)) => reader.add(&mut service.methods, 2, b, method)?,
            (3, WireValue::Bytes(b)) => service.is_deprecated |= is_deprecated(b, 33),
            _ => {}
        }
    }
    Ok(service)
}

fn method<'a>(mut reader: Reader<'a, '_>) -> Result<MethodDescriptor<'a>> {
    let mut method = MethodDescriptor::default();
    while let Some(found) = reader.fields.next()? {
        match found {
            (1, WireValue::Bytes(b)) => method.name = text(b),
            (2, WireValue::Bytes(b)) => method.input = text(b),
            (3, WireValue::Bytes(b)) => method.output = text(b),
            (4, WireValue::Bytes(b)) => {
                method.is_deprecated |= is_deprecated(b, 33);
                keep(b, OptionTarget::Method, &mut method.options);
            }
            (5, WireValue::Varint(v)) => method.client_streaming = v != 0,
            (6, WireValue::Varint(v)) => method.server_streaming = v != 0,
            _ => {}
        }
    }
    Ok(method)
}

/// Adds those of the encoded options that rules look at.
fn keep(encoded: &[u8], place: OptionTarget, options: &mut KeptOptions) {
    let (mut fields, mut start) = (WireReader::new(encoded), 0);
    while let Ok(Some((number, _))) = fields.next() {
        if let Some((index, _)) = (0..)
            .zip(&KEPT)
            .find(|(_, it)| (it.target, it.number) == (place, number))
        {
            options.add(
                index,
                WrittenOption::Encoded(&encoded[start..fields.position()]),
            );
        }
        start = fields.position();
    }
}

fn add_behaviors(options: &[u8], behaviors: &mut Behaviors) {
    let records = WireReader::new(options)
        .well_formed()
        .filter(|(number, _)| *number == Behaviors::OPTION_NUMBER);
    for number in records.flat_map(|(_, value)| value.numbers().map_while(Result::ok)) {
        if let Some(behavior) = Behavior::from_repr(number.cast_unsigned() as usize) {
            behaviors.add(behavior);
        }
    }
}

/// Whether encoded options set `deprecated`, which has this number in them.
fn is_deprecated(options: &[u8], number: u32) -> bool {
    WireReader::new(options)
        .well_formed()
        .any(|option| option == (number, WireValue::Varint(1)))
}

fn text(bytes: &[u8]) -> Cow<'_, str> {
    String::from_utf8_lossy(bytes)
}

fn add_numbers(list: &mut Vec<i32>, value: WireValue<'_>) -> Result<()> {
    value
        .numbers()
        .process_results(|numbers| list.extend(numbers))
}

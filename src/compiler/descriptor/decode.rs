//! Decodes a `google.protobuf.FileDescriptorSet` into the structs in `types.rs`.
//!
//! Decoding matches protobuf-java: duplicate message fields are merged, fields with an unexpected
//! wire type are ignored, and unknown enum values are treated as unset.

use std::borrow::Cow;

use super::features::{JAVA, is_known_edition};
use super::numbers::{
    enum_options, enum_value, enum_value_options, enumeration, field, field_options, file,
    file_options, message, message_options, method, method_options, oneof, oneof_options, range,
    service, service_options, set, symbol_visibility,
};
use super::options::{Behaviors, OptionTarget, WrittenOption, WrittenOptions};
use super::types::{
    EncodedFeatures, EnumDescriptor, EnumValueDescriptor, FieldDescriptor, FileDescriptor, Kind,
    Label, MessageDescriptor, MethodDescriptor, OneofDescriptor, ServiceDescriptor, Visibility,
};
use super::wire::WireValue::{self, Bytes, Varint};
use super::wire::{WireError, WireReader, WireRecord, bytes_fields, to_int32};

/// The maximum number of files, messages, fields and other declarations in a schema, including its
/// imports.
pub const MAX_DECLARED: usize = 2_000_000;

/// The error for schemas that declare more than [`MAX_DECLARED`] elements.
pub const TOO_MANY: &str =
    "more than 2000000 messages, fields and values (long names count several times)";

/// The limit for encoded descriptors, in which two bytes declare an element that takes up to a kilobyte to check.
/// googleapis has about 550,000.
const MAX_ENCODED: usize = 900_000;

/// The error for descriptors that exceed [`MAX_ENCODED`].
pub const TOO_MANY_ENCODED: &str =
    "more than 900000 messages, fields, values and options (long names count several times)";

/// Decodes all files in a `FileDescriptorSet`, in order.
///
/// # Errors
///
/// Fails if the input is malformed or declares more than [`MAX_ENCODED`] elements. Error offsets
/// are relative to the enclosing message.
pub fn decode_set(bytes: &[u8]) -> Result<Vec<FileDescriptor<'_>>, WireError> {
    let mut budget = MAX_ENCODED;
    let mut decoder = DescriptorDecoder::new(bytes, &mut budget);

    let mut files = Vec::new();
    while let Some(WireRecord { number, value }) = decoder.wire.next_record()? {
        if let (set::FILE, Bytes(bytes)) = (number, value) {
            let file = read_file(decoder.nested(bytes)?)?;
            decoder.spend(file.cost_of_long_names())?;
            decoder.push(&mut files, number, file)?;
        }
    }
    Ok(files)
}

/// Decodes a single `FileDescriptorProto`, and returns it with its cost toward [`MAX_DECLARED`].
///
/// # Errors
///
/// See [`decode_set`].
pub fn decode_file(bytes: &[u8]) -> Result<(FileDescriptor<'_>, usize), WireError> {
    let mut budget = MAX_ENCODED;
    let file = read_file(DescriptorDecoder::new(bytes, &mut budget))?;

    let spent = MAX_ENCODED - budget;
    let declared = spent.saturating_add(file.cost_of_long_names());
    Ok((file, declared))
}

/// Decodes one `descriptor.proto` message while enforcing the declaration limit.
struct DescriptorDecoder<'a, 'budget> {
    wire: WireReader<'a>,
    /// The remaining declaration budget, shared with nested decoders.
    budget: &'budget mut usize,
}

impl<'a, 'budget> DescriptorDecoder<'a, 'budget> {
    fn new(bytes: &'a [u8], budget: &'budget mut usize) -> Self {
        Self {
            wire: WireReader::new(bytes),
            budget,
        }
    }

    fn nested(&mut self, bytes: &'a [u8]) -> Result<DescriptorDecoder<'a, '_>, WireError> {
        Ok(DescriptorDecoder {
            wire: self.wire.nested(bytes)?,
            budget: self.budget,
        })
    }

    /// Deducts `count` from the budget, failing if it would be exceeded.
    fn spend(&mut self, count: usize) -> Result<(), WireError> {
        if count > *self.budget {
            return Err(self.wire.error(TOO_MANY_ENCODED));
        }
        *self.budget -= count;
        Ok(())
    }

    /// Appends `element` to `list`, which holds the values of the repeated field `number`.
    ///
    /// The first call charges all of the field's elements to the budget up front, and fails if they
    /// exceed it.
    fn push<T>(&mut self, list: &mut Vec<T>, number: u32, element: T) -> Result<(), WireError> {
        // Two bytes of input can expand to hundreds of bytes in memory, so check the declaration
        // limit before allocating the list.
        if list.is_empty() {
            let later_records = self.wire.clone().well_formed_records();
            let count = 1 + later_records.filter(|later| later.number == number).count();
            self.spend(count)?;
            list.reserve_exact(count);
        }

        list.push(element);
        Ok(())
    }

    /// Adds the numbers in one record of a repeated `int32` field to `list`.
    fn push_int32s(&mut self, list: &mut Vec<i32>, value: WireValue<'_>) -> Result<(), WireError> {
        for number in value.int32_values() {
            self.spend(1)?;
            list.push(number?);
        }
        Ok(())
    }

    /// Returns a reader for the options in `bytes`. Four of them take about as much memory as a declaration.
    fn options(&mut self, bytes: &'a [u8]) -> Result<WireReader<'a>, WireError> {
        self.spend(
            WireReader::new(bytes)
                .well_formed_records()
                .count()
                .div_ceil(4),
        )?;
        self.wire.nested(bytes)
    }

    /// Decodes the nested message in `bytes` using `read`, and passes the result to [`Self::push`].
    fn read_and_push<T>(
        &mut self,
        list: &mut Vec<T>,
        number: u32,
        bytes: &'a [u8],
        read: fn(DescriptorDecoder<'a, '_>) -> Result<T, WireError>,
    ) -> Result<(), WireError> {
        let element = read(self.nested(bytes)?)?;
        self.push(list, number, element)
    }
}

fn read_file<'a>(mut decoder: DescriptorDecoder<'a, '_>) -> Result<FileDescriptor<'a>, WireError> {
    let mut file = FileDescriptor::default();
    while let Some(WireRecord { number, value }) = decoder.wire.next_record()? {
        match (number, value) {
            (file::NAME, Bytes(bytes)) => file.name = text(bytes),
            (file::PACKAGE, Bytes(bytes)) => file.package = text(bytes),
            (file::SYNTAX, Bytes(bytes)) => file.syntax = text(bytes),
            (file::EDITION, Varint(edition)) if is_known_edition(to_int32(edition)) => {
                file.edition = Some(to_int32(edition));
            }
            (file::OPTIONS, Bytes(bytes)) => {
                read_file_options(decoder.options(bytes)?, &mut file)?;
            }

            // Imports.
            (file::DEPENDENCY, Bytes(bytes)) => {
                decoder.push(&mut file.dependencies, number, text(bytes))?;
            }
            (file::OPTION_DEPENDENCY, Bytes(bytes)) => {
                decoder.push(&mut file.option_dependencies, number, text(bytes))?;
            }
            (file::PUBLIC_DEPENDENCY, _) => {
                decoder.push_int32s(&mut file.public_dependencies, value)?;
            }
            (file::WEAK_DEPENDENCY, _) => {
                decoder.push_int32s(&mut file.weak_dependencies, value)?;
            }

            // Declarations.
            (file::MESSAGE_TYPE, Bytes(bytes)) => {
                decoder.read_and_push(&mut file.messages, number, bytes, read_message)?;
            }
            (file::ENUM_TYPE, Bytes(bytes)) => {
                decoder.read_and_push(&mut file.enums, number, bytes, read_enum)?;
            }
            (file::SERVICE, Bytes(bytes)) => {
                decoder.read_and_push(&mut file.services, number, bytes, read_service)?;
            }
            (file::EXTENSION, Bytes(bytes)) => {
                decoder.read_and_push(&mut file.extensions, number, bytes, read_field)?;
            }
            _ => {}
        }
    }
    Ok(file)
}

fn read_message<'a>(
    mut decoder: DescriptorDecoder<'a, '_>,
) -> Result<MessageDescriptor<'a>, WireError> {
    let mut message = MessageDescriptor::default();
    while let Some(WireRecord { number, value }) = decoder.wire.next_record()? {
        if let (message::VISIBILITY, Varint(keyword)) = (number, value) {
            message.visibility = visibility(keyword);
        }
        let Bytes(bytes) = value else { continue };
        match number {
            message::NAME => message.name = text(bytes),
            message::OPTIONS => read_message_options(decoder.options(bytes)?, &mut message)?,
            message::FIELD => {
                decoder.read_and_push(&mut message.fields, number, bytes, read_field)?;
            }
            message::ONEOF_DECL => {
                decoder.read_and_push(&mut message.oneofs, number, bytes, read_oneof)?;
            }
            message::NESTED_TYPE => {
                decoder.read_and_push(&mut message.messages, number, bytes, read_message)?;
            }
            message::ENUM_TYPE => {
                decoder.read_and_push(&mut message.enums, number, bytes, read_enum)?;
            }
            message::EXTENSION => {
                decoder.read_and_push(&mut message.extensions, number, bytes, read_field)?;
            }
            message::EXTENSION_RANGE => {
                decoder.read_and_push(&mut message.extension_ranges, number, bytes, read_range)?;
                for options in bytes_fields(bytes, range::OPTIONS) {
                    decoder.options(options)?;
                }
                keep_options_of_last_range(bytes, &mut message);
            }
            message::RESERVED_RANGE => {
                decoder.read_and_push(&mut message.reserved_ranges, number, bytes, read_range)?;
            }
            message::RESERVED_NAME => {
                decoder.push(&mut message.reserved_names, number, text(bytes))?;
            }
            _ => {}
        }
    }

    // Compilers copy a map field's features to the key and value of its entry message. Discard
    // them, since the user did not write them.
    if message.map_entry {
        for field in &mut message.fields {
            field.options = WrittenOptions::NONE;
        }
    }
    Ok(message)
}

/// Reads a reserved or extension range as `(start, end)`.
fn read_range(mut decoder: DescriptorDecoder<'_, '_>) -> Result<(i32, i32), WireError> {
    let mut start = 0;
    let mut end = 0;
    while let Some(record) = decoder.wire.next_record()? {
        match (record.number, record.value) {
            (range::START, Varint(number)) => start = to_int32(number),
            (range::END, Varint(number)) => end = to_int32(number),
            _ => {}
        }
    }
    Ok((start, end))
}

/// Reads a `FieldDescriptorProto`, which describes a field or an extension.
fn read_field<'a>(
    mut decoder: DescriptorDecoder<'a, '_>,
) -> Result<FieldDescriptor<'a>, WireError> {
    let mut field = FieldDescriptor::default();
    let mut json_name = None;
    while let Some(record) = decoder.wire.next_record()? {
        match (record.number, record.value) {
            (field::NAME, Bytes(bytes)) => field.name = text(bytes),
            (field::JSON_NAME, Bytes(bytes)) => json_name = Some(text(bytes)),
            (field::NUMBER, Varint(number)) => field.number = to_int32(number),
            (field::TYPE_NAME, Bytes(bytes)) => field.type_name = Some(text(bytes)),
            (field::EXTENDEE, Bytes(bytes)) => field.extendee = Some(Box::new(text(bytes))),
            (field::DEFAULT_VALUE, Bytes(bytes)) => field.default = Some(Box::new(text(bytes))),
            (field::ONEOF_INDEX, Varint(index)) => field.oneof_index = Some(to_int32(index)),
            (field::PROTO3_OPTIONAL, Varint(flag)) => field.proto3_optional = flag != 0,
            (field::OPTIONS, Bytes(bytes)) => {
                read_field_options(decoder.options(bytes)?, &mut field)?;
            }

            // An unknown enum value is treated as unset and does not overwrite an earlier value.
            (field::LABEL, Varint(label)) => {
                field.label = Label::from_repr(discriminant(to_int32(label))).or(field.label);
            }
            (field::TYPE, Varint(kind)) => {
                field.kind = Kind::from_repr(discriminant(to_int32(kind))).or(field.kind);
            }
            _ => {}
        }
    }

    // The JSON name depends on `name` and `extendee`, and records can appear in any order.
    field.set_json_name(json_name);
    Ok(field)
}

fn read_oneof<'a>(
    mut decoder: DescriptorDecoder<'a, '_>,
) -> Result<OneofDescriptor<'a>, WireError> {
    let mut oneof = OneofDescriptor::default();
    while let Some(record) = decoder.wire.next_record()? {
        match (record.number, record.value) {
            (oneof::NAME, Bytes(bytes)) => oneof.name = text(bytes),
            (oneof::OPTIONS, Bytes(bytes)) => {
                read_oneof_options(decoder.options(bytes)?, &mut oneof)?;
            }
            _ => {}
        }
    }
    Ok(oneof)
}

fn read_enum<'a>(mut decoder: DescriptorDecoder<'a, '_>) -> Result<EnumDescriptor<'a>, WireError> {
    let mut enumeration = EnumDescriptor::default();
    while let Some(WireRecord { number, value }) = decoder.wire.next_record()? {
        if let (enumeration::VISIBILITY, Varint(keyword)) = (number, value) {
            enumeration.visibility = visibility(keyword);
        }
        let Bytes(bytes) = value else { continue };
        match number {
            enumeration::NAME => enumeration.name = text(bytes),
            enumeration::OPTIONS => {
                read_enum_options(decoder.options(bytes)?, &mut enumeration)?;
            }
            enumeration::VALUE => {
                decoder.read_and_push(&mut enumeration.values, number, bytes, read_enum_value)?;
            }
            enumeration::RESERVED_RANGE => {
                decoder.read_and_push(
                    &mut enumeration.reserved_ranges,
                    number,
                    bytes,
                    read_range,
                )?;
            }
            enumeration::RESERVED_NAME => {
                decoder.push(&mut enumeration.reserved_names, number, text(bytes))?;
            }
            _ => {}
        }
    }
    Ok(enumeration)
}

fn read_enum_value<'a>(
    mut decoder: DescriptorDecoder<'a, '_>,
) -> Result<EnumValueDescriptor<'a>, WireError> {
    let mut value = EnumValueDescriptor::default();
    while let Some(record) = decoder.wire.next_record()? {
        match (record.number, record.value) {
            (enum_value::NAME, Bytes(bytes)) => value.name = text(bytes),
            (enum_value::NUMBER, Varint(number)) => value.number = to_int32(number),
            (enum_value::OPTIONS, Bytes(bytes)) => {
                read_enum_value_options(decoder.options(bytes)?, &mut value)?;
            }
            _ => {}
        }
    }
    Ok(value)
}

fn read_service<'a>(
    mut decoder: DescriptorDecoder<'a, '_>,
) -> Result<ServiceDescriptor<'a>, WireError> {
    let mut service = ServiceDescriptor::default();
    while let Some(WireRecord { number, value }) = decoder.wire.next_record()? {
        let Bytes(bytes) = value else { continue };
        match number {
            service::NAME => service.name = text(bytes),
            service::METHOD => {
                decoder.read_and_push(&mut service.methods, number, bytes, read_method)?;
            }
            service::OPTIONS => {
                read_service_options(decoder.options(bytes)?.whole_message(), &mut service);
            }
            _ => {}
        }
    }
    Ok(service)
}

fn read_method<'a>(
    mut decoder: DescriptorDecoder<'a, '_>,
) -> Result<MethodDescriptor<'a>, WireError> {
    let mut method = MethodDescriptor::default();
    while let Some(record) = decoder.wire.next_record()? {
        match (record.number, record.value) {
            (method::NAME, Bytes(bytes)) => method.name = text(bytes),
            (method::INPUT_TYPE, Bytes(bytes)) => method.input = text(bytes),
            (method::OUTPUT_TYPE, Bytes(bytes)) => method.output = text(bytes),
            (method::CLIENT_STREAMING, Varint(flag)) => method.client_streaming = flag != 0,
            (method::SERVER_STREAMING, Varint(flag)) => method.server_streaming = flag != 0,
            (method::OPTIONS, Bytes(bytes)) => {
                read_method_options(decoder.options(bytes)?.whole_message(), &mut method);
            }
            _ => {}
        }
    }
    Ok(method)
}

/// Merges an encoded `FileOptions` message into `file`.
fn read_file_options(
    mut options: WireReader<'_>,
    file: &mut FileDescriptor<'_>,
) -> Result<(), WireError> {
    while let Some(option) = options.next_record()? {
        match (option.number, option.value) {
            (file_options::JAVA_STRING_CHECK_UTF8, Varint(flag)) => {
                file.java_string_check_utf8 = Some(flag != 0);
            }
            (file_options::DEPRECATED, Varint(flag)) => file.is_deprecated = flag != 0,
            (file_options::FEATURES, Bytes(bytes)) => {
                read_features(options.nested(bytes)?, &mut file.features)?;
            }
            _ => {}
        }
    }

    keep_options(
        options.whole_message(),
        OptionTarget::File,
        &mut file.options,
    );
    Ok(())
}

/// Merges an encoded `MessageOptions` message into `message`.
fn read_message_options(
    mut options: WireReader<'_>,
    message: &mut MessageDescriptor<'_>,
) -> Result<(), WireError> {
    while let Some(option) = options.next_record()? {
        match (option.number, option.value) {
            (message_options::MESSAGE_SET_WIRE_FORMAT, Varint(flag)) => {
                message.message_set_wire_format = flag != 0;
            }
            (message_options::MAP_ENTRY, Varint(flag)) => message.map_entry = flag != 0,
            (message_options::DEPRECATED, Varint(flag)) => message.is_deprecated = flag != 0,
            (message_options::FEATURES, Bytes(bytes)) => {
                read_features(options.nested(bytes)?, &mut message.features)?;
            }
            _ => {}
        }
    }

    keep_options(
        options.whole_message(),
        OptionTarget::Message,
        &mut message.options,
    );
    Ok(())
}

/// Merges an encoded `FieldOptions` message into `field`.
fn read_field_options(
    mut options: WireReader<'_>,
    field: &mut FieldDescriptor<'_>,
) -> Result<(), WireError> {
    while let Some(option) = options.next_record()? {
        match (option.number, option.value) {
            (field_options::PACKED, Varint(flag)) => field.packed = Some(flag != 0),
            (field_options::DEPRECATED, Varint(flag)) => field.is_deprecated = flag != 0,
            (field_options::FEATURES, Bytes(bytes)) => {
                read_features(options.nested(bytes)?, &mut field.features)?;
            }
            (Behaviors::OPTION_NUMBER, value) => {
                // The result can be ignored, because `keep_options` preserves the raw option if it
                // contains an unknown field behavior.
                add_behaviors(value, &mut field.behaviors);
            }
            _ => {}
        }
    }

    keep_options(
        options.whole_message(),
        OptionTarget::Field,
        &mut field.options,
    );
    Ok(())
}

/// Merges an encoded `OneofOptions` message into `oneof`.
fn read_oneof_options(
    mut options: WireReader<'_>,
    oneof: &mut OneofDescriptor<'_>,
) -> Result<(), WireError> {
    while let Some(option) = options.next_record()? {
        if let (oneof_options::FEATURES, Bytes(bytes)) = (option.number, option.value) {
            read_features(options.nested(bytes)?, &mut oneof.features)?;
        }
    }

    keep_options(
        options.whole_message(),
        OptionTarget::Oneof,
        &mut oneof.options,
    );
    Ok(())
}

/// Merges an encoded `EnumOptions` message into `enumeration`.
fn read_enum_options(
    mut options: WireReader<'_>,
    enumeration: &mut EnumDescriptor<'_>,
) -> Result<(), WireError> {
    while let Some(option) = options.next_record()? {
        match (option.number, option.value) {
            (enum_options::ALLOW_ALIAS, Varint(flag)) => enumeration.allow_alias = flag != 0,
            (enum_options::DEPRECATED, Varint(flag)) => enumeration.is_deprecated = flag != 0,
            (enum_options::FEATURES, Bytes(bytes)) => {
                read_features(options.nested(bytes)?, &mut enumeration.features)?;
            }
            _ => {}
        }
    }

    keep_options(
        options.whole_message(),
        OptionTarget::Enum,
        &mut enumeration.options,
    );
    Ok(())
}

/// Merges an encoded `EnumValueOptions` message into `value`.
fn read_enum_value_options(
    mut options: WireReader<'_>,
    value: &mut EnumValueDescriptor<'_>,
) -> Result<(), WireError> {
    while let Some(option) = options.next_record()? {
        match (option.number, option.value) {
            (enum_value_options::DEPRECATED, Varint(flag)) => value.is_deprecated = flag != 0,
            (enum_value_options::FEATURES, Bytes(bytes)) => {
                read_features(options.nested(bytes)?, &mut value.features)?;
            }
            _ => {}
        }
    }

    keep_options(
        options.whole_message(),
        OptionTarget::EnumValue,
        &mut value.options,
    );
    Ok(())
}

/// Merges an encoded `ServiceOptions` message into `service`, tolerating malformed input.
fn read_service_options(options: &[u8], service: &mut ServiceDescriptor<'_>) {
    for option in WireReader::new(options).well_formed_records() {
        if let (service_options::DEPRECATED, Varint(flag)) = (option.number, option.value) {
            service.is_deprecated = flag != 0;
        }
    }
    keep_options(options, OptionTarget::Service, &mut service.options);
}

/// Merges an encoded `MethodOptions` message into `method`, tolerating malformed input.
fn read_method_options(options: &[u8], method: &mut MethodDescriptor<'_>) {
    for option in WireReader::new(options).well_formed_records() {
        if let (method_options::DEPRECATED, Varint(flag)) = (option.number, option.value) {
            method.is_deprecated = flag != 0;
        }
    }
    keep_options(options, OptionTarget::Method, &mut method.options);
}

/// Stores the options of `encoded_range`, which must be the extension range most recently added to
/// `message`.
fn keep_options_of_last_range(encoded_range: &[u8], message: &mut MessageDescriptor<'_>) {
    let mut options = WrittenOptions::NONE;
    for encoded in bytes_fields(encoded_range, range::OPTIONS) {
        keep_options(encoded, OptionTarget::ExtensionRange, &mut options);
    }
    if let Some(&range) = message.extension_ranges.last() {
        message.options.add_in_ranges(&[range], &options);
    }
}

/// Appends a raw `FeatureSet` to `features`. Fails if the set or its Java features are malformed.
fn read_features(
    mut feature_set: WireReader<'_>,
    features: &mut EncodedFeatures,
) -> Result<(), WireError> {
    while let Some(feature) = feature_set.next_record()? {
        if let (JAVA, Bytes(bytes)) = (feature.number, feature.value) {
            check_well_formed(feature_set.nested(bytes)?)?;
        }
    }

    features.extend(feature_set.whole_message());
    Ok(())
}

fn check_well_formed(mut message: WireReader<'_>) -> Result<(), WireError> {
    while !message.is_at_end() {
        message.next_record()?;
    }
    Ok(())
}

/// Copies each encoded option to `kept`, including its tag, unless it has a dedicated descriptor
/// field. Malformed trailing data is stored as a single option.
fn keep_options(encoded: &[u8], target: OptionTarget, kept: &mut WrittenOptions) {
    let mut options = WireReader::new(encoded);
    while !options.is_at_end() {
        let start = options.position();
        let Ok(Some(record)) = options.next_record() else {
            kept.add(target, WrittenOption::Encoded(&encoded[start..]));
            return;
        };
        if !is_attribute(target, record) {
            kept.add(
                target,
                WrittenOption::Encoded(&encoded[start..options.position()]),
            );
        }
    }
}

/// Whether the option is fully represented by a dedicated descriptor field, such as
/// `is_deprecated`.
fn is_attribute(target: OptionTarget, option: WireRecord<'_>) -> bool {
    if target == OptionTarget::Field && option.number == Behaviors::OPTION_NUMBER {
        return add_behaviors(option.value, &mut Behaviors::default());
    }

    let flags: &[u32] = match target {
        OptionTarget::File => &[file_options::DEPRECATED],
        OptionTarget::Message => &[
            message_options::DEPRECATED,
            message_options::MAP_ENTRY,
            message_options::MESSAGE_SET_WIRE_FORMAT,
        ],
        OptionTarget::Field => &[field_options::DEPRECATED, field_options::PACKED],
        OptionTarget::Enum => &[enum_options::DEPRECATED],
        OptionTarget::EnumValue => &[enum_value_options::DEPRECATED],
        OptionTarget::Service => &[service_options::DEPRECATED],
        OptionTarget::Method => &[method_options::DEPRECATED],
        OptionTarget::Oneof | OptionTarget::ExtensionRange => &[],
    };
    matches!(option.value, Varint(_)) && flags.contains(&option.number)
}

/// Adds the behaviors from a possibly packed `google.api.field_behavior` value. Returns `true` if
/// all of them were recognized.
fn add_behaviors(value: WireValue<'_>, behaviors: &mut Behaviors) -> bool {
    let mut are_all_known = matches!(value, Varint(_) | Bytes(_));
    for number in value.int32_values() {
        let Ok(number) = number else { return false };
        are_all_known &= behaviors.add_by_number(number);
    }
    are_all_known
}

/// Converts a value of `google.protobuf.SymbolVisibility`.
fn visibility(varint: u64) -> Option<Visibility> {
    match to_int32(varint) {
        symbol_visibility::LOCAL => Some(Visibility::Local),
        symbol_visibility::EXPORT => Some(Visibility::Exported),
        _ => None,
    }
}

/// Converts an enum number for `from_repr`. Negative numbers wrap around and match no variant.
fn discriminant(number: i32) -> usize {
    number.cast_unsigned() as usize
}

/// Decodes a string. Invalid UTF-8 becomes U+FFFD.
fn text(bytes: &[u8]) -> Cow<'_, str> {
    String::from_utf8_lossy(bytes)
}

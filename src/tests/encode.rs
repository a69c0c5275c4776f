//! Encodes descriptors as a `google.protobuf.FileDescriptorSet`.
//!
//! The library only decodes descriptors. Tests need the opposite, to turn generated schemas into
//! inputs and to check round trips.

use std::borrow::Cow;

use strum::VariantArray as _;

use crate::compiler::descriptor::decode::decode_set;
use crate::compiler::descriptor::numbers::{
    enum_options, enum_value, enum_value_options, enumeration, field, field_options, file,
    file_options, message, message_options, method, method_options, oneof, oneof_options, range,
    service, service_options, set, symbol_visibility,
};
use crate::compiler::descriptor::options::{Behavior, Behaviors, WrittenOption, WrittenOptions};
use crate::compiler::descriptor::{
    EncodedFeatures, EnumDescriptor, EnumValueDescriptor, FieldDescriptor, FileDescriptor,
    MessageDescriptor, MethodDescriptor, OneofDescriptor, ServiceDescriptor, Visibility,
};

/// Encodes files as a set, in the given order.
pub(crate) fn encode_set<'f, 'a: 'f>(
    files: impl IntoIterator<Item = &'f FileDescriptor<'a>>,
) -> Vec<u8> {
    let mut out = Writer::default();
    out.messages(set::FILE, files, encode_file);
    out.encoded
}

/// Removes and returns a file's written options. Equal descriptors can encode them differently, so
/// tests compare them separately or ignore them.
pub(crate) fn take_options(file: &mut FileDescriptor<'_>) -> Vec<WrittenOptions> {
    let mut places = vec![&mut file.options];
    let mut fields: Vec<_> = file.extensions.iter_mut().collect();
    let mut enums: Vec<_> = file.enums.iter_mut().collect();

    let mut messages: Vec<_> = file.messages.iter_mut().collect();
    while let Some(message) = messages.pop() {
        places.push(&mut message.options);
        places.extend(message.oneofs.iter_mut().map(|oneof| &mut oneof.options));
        fields.extend(message.fields.iter_mut().chain(&mut message.extensions));
        enums.extend(&mut message.enums);
        messages.extend(&mut message.messages);
    }

    places.extend(fields.into_iter().map(|field| &mut field.options));
    for enumeration in enums {
        places.push(&mut enumeration.options);
        places.extend(
            enumeration
                .values
                .iter_mut()
                .map(|value| &mut value.options),
        );
    }
    for service in &mut file.services {
        places.push(&mut service.options);
        places.extend(service.methods.iter_mut().map(|method| &mut method.options));
    }
    places.into_iter().map(std::mem::take).collect()
}

/// Asserts that `files` round-trip, ignoring their written options.
pub(crate) fn assert_read_back(mut files: Vec<FileDescriptor<'_>>) {
    let encoded = encode_set(&files);
    let mut decoded = decode_set(&encoded).expect("encoded descriptors can be decoded");
    for file in &mut files {
        take_options(file);
    }
    for file in &mut decoded {
        take_options(file);
    }
    assert_eq!(decoded, files, "encoded descriptors read back");
}

fn encode_file(file: &FileDescriptor<'_>, out: &mut Writer) {
    out.text(file::NAME, &file.name);
    out.text_unless_empty(file::PACKAGE, &file.package);
    out.texts(file::DEPENDENCY, &file.dependencies);

    out.messages(file::MESSAGE_TYPE, &file.messages, encode_message);
    out.messages(file::ENUM_TYPE, &file.enums, encode_enum);
    out.messages(file::SERVICE, &file.services, encode_service);
    out.messages(file::EXTENSION, &file.extensions, encode_field);

    out.options(file::OPTIONS, |out| {
        if file.is_deprecated {
            out.set_true(file_options::DEPRECATED);
        }
        out.optional_int(
            file_options::JAVA_STRING_CHECK_UTF8,
            file.java_string_check_utf8.map(i32::from),
        );
        out.kept_options_and_features(&file.options, file_options::FEATURES, &file.features);
    });

    out.ints(file::PUBLIC_DEPENDENCY, &file.public_dependencies);
    out.ints(file::WEAK_DEPENDENCY, &file.weak_dependencies);
    out.text_unless_empty(file::SYNTAX, &file.syntax);
    out.optional_int(file::EDITION, file.edition);
    out.texts(file::OPTION_DEPENDENCY, &file.option_dependencies);
}

fn encode_message(message: &MessageDescriptor<'_>, out: &mut Writer) {
    out.text(message::NAME, &message.name);
    out.messages(message::FIELD, &message.fields, encode_field);
    out.messages(message::NESTED_TYPE, &message.messages, encode_message);
    out.messages(message::ENUM_TYPE, &message.enums, encode_enum);
    out.ranges(message::EXTENSION_RANGE, &message.extension_ranges);
    out.messages(message::EXTENSION, &message.extensions, encode_field);

    out.options(message::OPTIONS, |out| {
        if message.message_set_wire_format {
            out.set_true(message_options::MESSAGE_SET_WIRE_FORMAT);
        }
        if message.is_deprecated {
            out.set_true(message_options::DEPRECATED);
        }
        if message.map_entry {
            out.set_true(message_options::MAP_ENTRY);
        }
        out.kept_options_and_features(
            &message.options,
            message_options::FEATURES,
            &message.features,
        );
    });

    out.messages(message::ONEOF_DECL, &message.oneofs, encode_oneof);
    out.ranges(message::RESERVED_RANGE, &message.reserved_ranges);
    out.texts(message::RESERVED_NAME, &message.reserved_names);
    out.visibility(message::VISIBILITY, message.visibility);
}

fn encode_field(field: &FieldDescriptor<'_>, out: &mut Writer) {
    out.text(field::NAME, &field.name);
    out.optional_text(field::EXTENDEE, field.extendee.as_deref());
    out.int(field::NUMBER, field.number);
    out.optional_int(field::LABEL, field.label.map(|label| label as i32));
    out.optional_int(field::TYPE, field.kind.map(|kind| kind as i32));
    out.optional_text(field::TYPE_NAME, field.type_name.as_ref());
    out.optional_text(field::DEFAULT_VALUE, field.default.as_deref());

    out.options(field::OPTIONS, |out| {
        out.optional_int(field_options::PACKED, field.packed.map(i32::from));
        if field.is_deprecated {
            out.set_true(field_options::DEPRECATED);
        }
        out.kept_options_and_features(&field.options, field_options::FEATURES, &field.features);
        for &behavior in Behavior::VARIANTS {
            if field.behaviors.has(behavior) {
                out.int(Behaviors::OPTION_NUMBER, behavior as i32);
            }
        }
    });

    out.optional_text(field::JSON_NAME, field.json_name.as_deref());
    out.optional_int(field::ONEOF_INDEX, field.oneof_index);
    if field.proto3_optional {
        out.set_true(field::PROTO3_OPTIONAL);
    }
}

fn encode_oneof(oneof: &OneofDescriptor<'_>, out: &mut Writer) {
    out.text(oneof::NAME, &oneof.name);
    out.options(oneof::OPTIONS, |out| {
        out.kept_options_and_features(&oneof.options, oneof_options::FEATURES, &oneof.features);
    });
}

fn encode_enum(enumeration: &EnumDescriptor<'_>, out: &mut Writer) {
    out.text(enumeration::NAME, &enumeration.name);
    out.messages(enumeration::VALUE, &enumeration.values, encode_enum_value);

    out.options(enumeration::OPTIONS, |out| {
        if enumeration.allow_alias {
            out.set_true(enum_options::ALLOW_ALIAS);
        }
        if enumeration.is_deprecated {
            out.set_true(enum_options::DEPRECATED);
        }
        out.kept_options_and_features(
            &enumeration.options,
            enum_options::FEATURES,
            &enumeration.features,
        );
    });

    out.ranges(enumeration::RESERVED_RANGE, &enumeration.reserved_ranges);
    out.texts(enumeration::RESERVED_NAME, &enumeration.reserved_names);
    out.visibility(enumeration::VISIBILITY, enumeration.visibility);
}

fn encode_enum_value(value: &EnumValueDescriptor<'_>, out: &mut Writer) {
    out.text(enum_value::NAME, &value.name);
    out.int(enum_value::NUMBER, value.number);

    out.options(enum_value::OPTIONS, |out| {
        if value.is_deprecated {
            out.set_true(enum_value_options::DEPRECATED);
        }
        out.kept_options_and_features(
            &value.options,
            enum_value_options::FEATURES,
            &value.features,
        );
    });
}

fn encode_service(service: &ServiceDescriptor<'_>, out: &mut Writer) {
    out.text(service::NAME, &service.name);
    out.messages(service::METHOD, &service.methods, encode_method);

    out.options(service::OPTIONS, |out| {
        if service.is_deprecated {
            out.set_true(service_options::DEPRECATED);
        }
        out.kept_options(&service.options);
    });
}

fn encode_method(method: &MethodDescriptor<'_>, out: &mut Writer) {
    out.text(method::NAME, &method.name);
    out.text(method::INPUT_TYPE, &method.input);
    out.text(method::OUTPUT_TYPE, &method.output);

    out.options(method::OPTIONS, |out| {
        if method.is_deprecated {
            out.set_true(method_options::DEPRECATED);
        }
        out.kept_options(&method.options);
    });

    if method.client_streaming {
        out.set_true(method::CLIENT_STREAMING);
    }
    if method.server_streaming {
        out.set_true(method::SERVER_STREAMING);
    }
}

/// Builds one message in the wire format. Most methods append a field with the given `number`.
#[derive(Default)]
struct Writer {
    encoded: Vec<u8>,
}

impl Writer {
    /// The wire type of integers, bools and enums.
    const VARINT: u32 = 0;
    /// The wire type of strings, bytes and messages.
    const LENGTH_DELIMITED: u32 = 2;

    /// Writes a repeated message field, calling `encode` for each item.
    fn messages<T>(
        &mut self,
        number: u32,
        items: impl IntoIterator<Item = T>,
        encode: impl Fn(T, &mut Self),
    ) {
        for item in items {
            let mut message = Self::default();
            encode(item, &mut message);
            self.bytes(number, &message.encoded);
        }
    }

    fn ranges(&mut self, number: u32, ranges: &[(i32, i32)]) {
        self.messages(number, ranges, |&(start, end), out| {
            out.int(range::START, start);
            out.int(range::END, end);
        });
    }

    fn visibility(&mut self, number: u32, keyword: Option<Visibility>) {
        match keyword {
            Some(Visibility::Exported) => self.int(number, symbol_visibility::EXPORT),
            Some(Visibility::Local) => self.int(number, symbol_visibility::LOCAL),
            None => {}
        }
    }

    /// Writes the options of a declaration as a message, unless `encode` writes none.
    fn options(&mut self, number: u32, encode: impl FnOnce(&mut Self)) {
        let mut options = Self::default();
        encode(&mut options);
        self.bytes_unless_empty(number, &options.encoded);
    }

    /// Copies options read from a descriptor in their original encoding.
    fn kept_options(&mut self, options: &WrittenOptions) {
        for option in options.list().iter() {
            if let WrittenOption::Encoded(bytes) = option {
                self.encoded.extend(bytes);
            }
        }
    }

    /// Writes the kept options, and then the features, unless they are among those options.
    fn kept_options_and_features(
        &mut self,
        options: &WrittenOptions,
        features_number: u32,
        features: &EncodedFeatures,
    ) {
        self.kept_options(options);

        let has_features = options
            .list()
            .iter()
            .filter_map(WrittenOption::record)
            .any(|record| record.number == features_number);
        if !has_features {
            self.bytes_unless_empty(features_number, features.as_bytes());
        }
    }

    fn text(&mut self, number: u32, text: &str) {
        self.bytes(number, text.as_bytes());
    }

    fn text_unless_empty(&mut self, number: u32, text: &str) {
        self.bytes_unless_empty(number, text.as_bytes());
    }

    fn optional_text(&mut self, number: u32, text: Option<&Cow<'_, str>>) {
        if let Some(text) = text {
            self.text(number, text);
        }
    }

    fn texts(&mut self, number: u32, texts: &[Cow<'_, str>]) {
        for text in texts {
            self.text(number, text);
        }
    }

    fn bytes(&mut self, number: u32, bytes: &[u8]) {
        self.tag(number, Self::LENGTH_DELIMITED);
        self.varint(bytes.len() as u64);
        self.encoded.extend_from_slice(bytes);
    }

    fn bytes_unless_empty(&mut self, number: u32, bytes: &[u8]) {
        if !bytes.is_empty() {
            self.bytes(number, bytes);
        }
    }

    fn int(&mut self, number: u32, value: i32) {
        self.tag(number, Self::VARINT);
        // A negative int32 is sign-extended to 64 bits.
        self.varint(i64::from(value).cast_unsigned());
    }

    fn optional_int(&mut self, number: u32, value: Option<i32>) {
        if let Some(value) = value {
            self.int(number, value);
        }
    }

    /// Writes an unpacked repeated integer field.
    fn ints(&mut self, number: u32, values: &[i32]) {
        for &value in values {
            self.int(number, value);
        }
    }

    fn set_true(&mut self, number: u32) {
        self.int(number, 1);
    }

    fn tag(&mut self, number: u32, wire_type: u32) {
        self.varint(u64::from(number << 3 | wire_type));
    }

    fn varint(&mut self, mut value: u64) {
        loop {
            let [low_byte, ..] = value.to_le_bytes();
            value >>= 7;
            if value == 0 {
                self.encoded.push(low_byte & 0x7f);
                return;
            }
            self.encoded.push(low_byte | 0x80);
        }
    }
}

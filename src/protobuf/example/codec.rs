//! Writes and reads messages with one of the two schemas.

use std::borrow::Cow;
use std::collections::BTreeSet;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use itertools::Itertools;
use prost_reflect::prost::encoding;
use prost_reflect::{DynamicMessage, MessageDescriptor, ReflectMessage as _, Value};
use serde_json::Value as Json;

use super::content::{Content, Keys};
use super::descriptor::{MAX_DEPTH, describe, nested_fields};
use super::evidence::ProtobufEvidence;
use crate::protobuf::descriptor::WireType;
use crate::protobuf::descriptor::wire::{self, WireReader};
use crate::protobuf::schema::{Field, Kind, MessageId, Pool, Target};

/// One of the two schemas, reduced to what matters.
pub(super) struct Codec<'a> {
    pool: &'a Pool,
    pub(super) root: MessageId,
    descriptor: MessageDescriptor,
    /// The fields of the root message that matter.
    fields: Vec<&'a Field>,
    /// The field is a map on both sides.
    is_map: bool,
}

impl<'a> Codec<'a> {
    pub(super) fn new(evidence: &'a ProtobufEvidence, side: usize) -> Option<Self> {
        let numbers = BTreeSet::from(evidence.fields);
        let fields = |side: usize| {
            let message = &evidence.pools[side][evidence.messages[side]];
            numbers
                .iter()
                .filter_map(|number| message.field(*number))
                .collect::<Vec<_>>()
        };
        let (pool, root, own) = (
            &*evidence.pools[side],
            evidence.messages[side],
            fields(side),
        );
        let is_map = [0, 1]
            .iter()
            .all(|side| fields(*side).iter().any(|field| field.map));
        Some(Self {
            pool,
            root,
            descriptor: describe(pool, root, &own)?,
            fields: own,
            is_map,
        })
    }

    /// The fields of a message. In the root message, only some matter.
    fn fields_of(&self, id: MessageId, descriptor: &MessageDescriptor) -> Vec<&'a Field> {
        if *descriptor == self.descriptor {
            self.fields.clone()
        } else {
            nested_fields(self.pool, id)
        }
    }

    /// A few messages to try, simple ones first.
    pub(super) fn messages(&self, evidence: &ProtobufEvidence) -> Vec<DynamicMessage> {
        let fields = evidence
            .fields
            .iter()
            .filter_map(|number| self.fields.iter().find(|it| it.number == *number));
        let values = fields.map(|it| {
            (
                number(it),
                self.values(it, &self.descriptor, &evidence.values, 0),
            )
        });
        let (values, mut all, mut together) = (values.collect_vec(), Vec::new(), Vec::new());
        for (at, (number, values)) in values.iter().enumerate() {
            all.extend(
                values
                    .iter()
                    .map(|value| message(&self.descriptor, &[(*number, Some(value))])),
            );
            // Different values show which one the reader gets.
            together.push((*number, values.get(at).or(values.first())));
        }
        all.extend([
            message(&self.descriptor, &together),
            message(&self.descriptor, &[]),
        ]);
        all.into_iter()
            .filter(|message| self.is_complete(message))
            .collect()
    }

    /// Values of a field, or lists of them. For an enum, those in `first` come first.
    fn values(
        &self,
        field: &Field,
        owner: &MessageDescriptor,
        first: &[i32],
        depth: usize,
    ) -> Vec<Value> {
        let Some(kind) = owner.get_field(number(field)).map(|it| it.kind()) else {
            return Vec::new();
        };
        let single = match (field.target, kind.as_message()) {
            (Target::Message(id), Some(inner)) if depth < MAX_DEPTH => {
                self.nested(id, inner, depth + 1)
            }
            (Target::Enum(id), _) => {
                let declared = self.pool[id].values.iter().map(|value| value.number);
                let unknown = [99, 500, -1].into_iter().filter(|_| !self.pool[id].closed);
                let first = first
                    .iter()
                    .copied()
                    .filter(|it| declared.clone().contains(it));
                let others = declared
                    .clone()
                    .take(8)
                    .skip(1)
                    .chain(unknown)
                    .chain(declared.clone().next());
                first.chain(others).map(Value::EnumNumber).collect()
            }
            _ => scalars(field),
        };
        if !field.repeated {
            return single;
        }
        let lists = single.iter().map(|value| vec![value.clone()]);
        let two = single.get(..2).filter(|_| !field.map).map(<[_]>::to_vec);
        let same = single
            .first()
            .filter(|_| !field.map)
            .map(|value| vec![value.clone(), value.clone()]);
        lists.chain(two).chain(same).map(Value::List).collect()
    }

    /// Messages with one value each, or entries of a map with a key and a value.
    fn nested(&self, id: MessageId, descriptor: &MessageDescriptor, depth: usize) -> Vec<Value> {
        let values_of = |field| (number(field), self.values(field, descriptor, &[], depth));
        let values = nested_fields(self.pool, id)
            .into_iter()
            .map(values_of)
            .collect_vec();
        let message = |parts: &[(u32, Option<&Value>)]| Value::Message(message(descriptor, parts));
        if let ([(key, keys), (value, values)], true) = (&values[..], self.pool[id].map_entry) {
            let with_first_key = values.iter().map(|it| [keys.first(), Some(it)]);
            let with_first_value = keys.iter().skip(1).map(|it| [Some(it), values.first()]);
            let entries = with_first_key.chain(with_first_value);
            return entries
                .map(|[k, v]| message(&[(*key, k), (*value, v)]))
                .collect();
        }
        let nth = |at: usize| {
            values
                .iter()
                .filter_map(move |(number, all)| Some((*number, Some(all.get(at)?))))
        };
        let all: Vec<_> = nth(0).collect();
        (0..4)
            .flat_map(nth)
            .map(|part| message(&[part]))
            .chain([message(&all)])
            .collect()
    }

    /// What the reader gets, or `None` if it cannot parse the bytes.
    pub(super) fn read(&self, bytes: &[u8]) -> Option<DynamicMessage> {
        let bytes = self.known_records(&self.fields, bytes)?;
        let message = DynamicMessage::decode(self.descriptor.clone(), &bytes[..]).ok()?;
        self.is_complete(&message).then_some(message)
    }

    /// Whether all required fields are set.
    fn is_complete(&self, message: &DynamicMessage) -> bool {
        let is_set = |field: &&Field| {
            get(message, field)
                .and_then(|it| self.value_content(field, &it, Keys::Numbers))
                .is_some()
        };
        self.fields
            .iter()
            .filter(|field| field.must_be_set())
            .all(is_set)
    }

    /// Leaves out records of another wire type. Runtimes treat them as unknown fields, but prost refuses the message.
    fn known_records(&self, fields: &[&Field], bytes: &[u8]) -> Option<Vec<u8>> {
        let (mut records, mut out, mut start) = (WireReader::new(bytes), Vec::new(), 0);
        while let Some((number, value)) = records.next().ok()? {
            let record = &bytes[start..records.position()];
            start = records.position();
            let field = fields
                .iter()
                .find(|field| field.number.cast_unsigned() == number);
            let Some(field) = field.filter(|field| is_accepted(field, value)) else {
                continue;
            };
            let known = |id, inner| self.known_records(&nested_fields(self.pool, id), inner);
            match (value, field.target) {
                (wire::WireValue::Bytes(inner), Target::Message(id)) => {
                    encoding::bytes::encode(number, &known(id, inner)?, &mut out);
                }
                (wire::WireValue::Group(inner), Target::Message(id)) => {
                    let tag = record.iter().position(|byte| *byte < 0x80)? + 1;
                    out.extend(
                        [
                            &record[..tag],
                            &known(id, inner)?,
                            &record[tag + inner.len()..],
                        ]
                        .concat(),
                    );
                }
                _ => out.extend(record),
            }
        }
        Some(out)
    }

    pub(super) fn content(&self, message: &DynamicMessage, id: MessageId, keys: Keys) -> Content {
        let fields = self
            .fields_of(id, &message.descriptor())
            .into_iter()
            .filter_map(|field| {
                let key = if keys == Keys::Names {
                    field.name.to_string()
                } else {
                    field.number.to_string()
                };
                // An entry of a map always has a key and a value.
                // Handwritten entries may contain themselves.
                let is_entry =
                    matches!(field.target, Target::Message(inner) if self.pool[inner].map_entry);
                let is_always_set = self.pool[id].map_entry && self.is_map && !is_entry;
                let value = if is_always_set {
                    message.get_field_by_number(number(field))
                } else {
                    get(message, field)
                }?;
                let items = value.as_list().unwrap_or(std::slice::from_ref(&value));
                let values = items
                    .iter()
                    .filter_map(|item| self.value_content(field, item, keys))
                    .collect_vec();
                let values = if field.map {
                    last_of_each_key(values)
                } else {
                    values
                };
                (!values.is_empty()).then_some((key, values))
            });
        Content::Message(fields.collect())
    }

    fn value_content(&self, field: &Field, value: &Value, keys: Keys) -> Option<Content> {
        Some(match (value, field.target) {
            (Value::Message(message), Target::Message(id)) => self.content(message, id, keys),
            (Value::EnumNumber(number), Target::Enum(id)) => {
                let found = &self.pool[id];
                let known = found.values.iter().find(|value| value.number == *number);
                match (known, keys) {
                    (None, _) if found.closed => return None,
                    (None, Keys::Names) => return None,
                    (Some(value), Keys::Names) => Content::Name(value.name.to_string()),
                    _ => Content::Number((*number).into()),
                }
            }
            (Value::Bytes(bytes), _) => Content::Bytes(bytes.to_vec()),
            (Value::String(text), _) => Content::Bytes(text.clone().into_bytes()),
            (Value::Bool(value), _) => Content::Number((*value).into()),
            (Value::I32(value), _) => Content::Number((*value).into()),
            (Value::I64(value), _) => Content::Number((*value).into()),
            (Value::U32(value), _) => Content::Number((*value).into()),
            (Value::U64(value), _) => Content::Number((*value).into()),
            (Value::F32(value), _) => Content::Float(f64::from(*value).to_bits()),
            (Value::F64(value), _) => Content::Float(value.to_bits()),
            _ => return None,
        })
    }

    /// A message in JSON, with numbers of 64 bits as numbers.
    pub(super) fn json(&self, message: &DynamicMessage, id: MessageId) -> Json {
        let member = |field: &Field| {
            Some((
                field.name.to_string(),
                self.value(field, &*get(message, field)?)?,
            ))
        };
        Json::Object(
            self.fields_of(id, &message.descriptor())
                .into_iter()
                .filter_map(member)
                .collect(),
        )
    }

    /// A value in JSON; `None` if a closed enum does not contain it.
    fn value(&self, field: &Field, value: &Value) -> Option<Json> {
        let content = |keys| self.value_content(field, value, keys);
        Some(match (value, field.target) {
            (Value::List(entries), Target::Message(id)) if field.map => Json::Object(
                entries
                    .iter()
                    .filter_map(|entry| self.entry(id, entry.as_message()?))
                    .collect(),
            ),
            (Value::List(items), _) => {
                let items: Vec<Json> = items
                    .iter()
                    .filter_map(|item| self.value(field, item))
                    .collect();
                return (!items.is_empty()).then_some(Json::Array(items));
            }
            (Value::Message(message), Target::Message(id)) => self.json(message, id),
            (Value::Bytes(it), _) if field.kind == Kind::String => {
                Json::from(String::from_utf8_lossy(it))
            }
            (Value::Bytes(bytes), _) => Json::from(BASE64_STANDARD.encode(bytes)),
            (Value::String(text), _) => Json::from(&**text),
            (Value::Bool(value), _) => Json::from(*value),
            // With as few digits as possible.
            (Value::F32(value), _) => {
                Json::from(value.to_string().parse::<f64>().unwrap_or_default())
            }
            (Value::F64(value), _) => Json::from(*value),
            _ => match content(Keys::Names).or_else(|| content(Keys::Numbers))? {
                Content::Name(name) => Json::from(name),
                Content::Number(number) => Json::Number(serde_json::Number::from_i128(number)?),
                _ => return None,
            },
        })
    }

    /// An entry of a map. A missing key or value is the default.
    fn entry(&self, id: MessageId, entry: &DynamicMessage) -> Option<(String, Json)> {
        let [key, value] = &self.pool[id].fields[..] else {
            return None;
        };
        let [key, value] =
            [key, value].map(|it| self.value(it, &*entry.get_field_by_number(number(it))?));
        key.map(|it| it.as_str().map_or_else(|| it.to_string(), str::to_owned))
            .zip(value)
    }
}

/// A message with values by field number.
fn message(descriptor: &MessageDescriptor, values: &[(u32, Option<&Value>)]) -> DynamicMessage {
    let mut message = DynamicMessage::new(descriptor.clone());
    for (number, value) in values
        .iter()
        .filter_map(|(number, value)| Some((*number, (*value)?)))
    {
        message.set_field_by_number(number, value.clone());
    }
    message
}

/// The value of a field, if it is set.
fn get<'m>(message: &'m DynamicMessage, field: &Field) -> Option<Cow<'m, Value>> {
    message
        .has_field_by_number(number(field))
        .then(|| message.get_field_by_number(number(field)))?
}

fn number(field: &Field) -> u32 {
    field.number.cast_unsigned()
}

/// Entries of a map. Of several with the same key, the last one counts.
fn last_of_each_key(entries: Vec<Content>) -> Vec<Content> {
    let key = |entry: &Content| match entry {
        Content::Message(fields) => format!("{:?}", fields.first()),
        _ => String::new(),
    };
    entries
        .into_iter()
        .rev()
        .unique_by(key)
        .collect_vec()
        .into_iter()
        .rev()
        .collect()
}

fn is_accepted(field: &Field, value: wire::WireValue<'_>) -> bool {
    let sent = match value {
        wire::WireValue::Varint(_) => WireType::Varint,
        wire::WireValue::Fixed64(_) => WireType::Fixed64,
        wire::WireValue::Bytes(_) => WireType::Length,
        wire::WireValue::Group(_) => WireType::Group,
        wire::WireValue::Fixed32(_) => WireType::Fixed32,
    };
    sent == field.kind.wire_type() || sent == WireType::Length && field.is_packable()
}

/// Values of a scalar type, simple ones first, then those that other types cannot represent.
fn scalars(field: &Field) -> Vec<Value> {
    match field.kind {
        Kind::Double => [1.5, -1.5].map(Value::F64).into(),
        Kind::Float => [1.5, -1.5].map(Value::F32).into(),
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => [500, -1, 4_294_967_301, 4_294_967_297]
            .map(Value::I64)
            .into(),
        Kind::Uint64 | Kind::Fixed64 => [500, 4_294_967_301, 4_294_967_297, u64::MAX]
            .map(Value::U64)
            .into(),
        Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => [500, -1].map(Value::I32).into(),
        Kind::Uint32 | Kind::Fixed32 => [500, 3_000_000_000].map(Value::U32).into(),
        Kind::Bool => vec![Value::Bool(true)],
        Kind::String if field.utf8_validated => ["abc", "xyz", "é"]
            .map(|text| Value::String(text.to_owned()))
            .into(),
        // Not declared as a string, see `Builder::field`.
        Kind::String => ["abc", "xyz"].map(|text| Value::Bytes(text.into())).into(),
        Kind::Bytes => [&b"abc"[..], b"\xff"]
            .map(|it| Value::Bytes(it.to_vec().into()))
            .into(),
        Kind::Group | Kind::Message | Kind::Enum => Vec::new(),
    }
}

//! Reads options from sources and descriptors, with the help of the small schemas next to this file.

use std::sync::LazyLock;

use crate::protobuf::descriptor::options::{OptionValue, WrittenOption, WrittenOptions};
use crate::protobuf::descriptor::wire::WireValue::{Bytes, Fixed32, Fixed64, Group, Varint};
use crate::protobuf::descriptor::wire::{WireReader, WireRecord, to_int32};
use crate::protobuf::link::{Declarations, link};
use crate::protobuf::schema::{Field, Kind, MessageId, Pool, Target};
use crate::protobuf::syntax;

/// The definitions of all options that are kept.
static SCHEMA: LazyLock<Pool> = LazyLock::new(|| {
    let bundled = ["descriptor", "cpp_features", "go_features", "java_features"];
    let bundled = bundled.map(|name| format!("google/protobuf/{name}.proto"));
    let files = bundled
        .iter()
        .filter_map(|path| Some((&**path, syntax::bundled(path)?)))
        .chain([
            ("google_api.proto", include_str!("google_api.proto")),
            ("protovalidate.proto", include_str!("protovalidate.proto")),
            (
                "protoc_gen_validate.proto",
                include_str!("protoc_gen_validate.proto"),
            ),
        ]);
    let files = files.map(|(name, text)| {
        Declarations::from_descriptor(&syntax::parse(name, text.as_bytes()).file)
    });
    link(files.collect(), None).0
});

impl WrittenOptions {
    /// A message with the options by name, except those that have their default value. Of the features, it has those of languages:
    /// `features.(pb.go).api_level`. An option that cannot be read is a message with the field `malformed`.
    pub fn read(&self) -> OptionValue {
        let Some(place) = self.target() else {
            return OptionValue::Message(Vec::new());
        };
        let name = format!("google.protobuf.{}Options", <&str>::from(place));
        let message = SCHEMA.message_ids().find(|id| *SCHEMA[*id].name == name);
        let all = self.list().iter().flat_map(|written| {
            let (name, read, bytes) = match written {
                WrittenOption::Text { name, rest } => {
                    (name.to_owned(), syntax::option_value(name, rest), rest)
                }
                WrittenOption::Encoded(bytes) => {
                    let number = written.record().map_or(0, |it| it.number);
                    let name = fields(message).find(|it| it.number.unsigned_abs() == number);
                    let name = name
                        .map_or("", |it| &it.name)
                        .replace('[', "(")
                        .replace(']', ")");
                    (name, decode(WireReader::new(bytes), message), bytes)
                }
                WrittenOption::InRange { .. } => return Vec::new(),
            };
            read.unwrap_or_else(|| {
                vec![(
                    name.to_owned(),
                    malformed(OptionValue::Text(bytes.to_vec())),
                )]
            })
        });
        let mut all = normalize(all.collect(), message);
        let features = all
            .iter()
            .position(|(name, _)| name == "features")
            .map(|at| all.remove(at).1);
        all.retain(|(name, it)| {
            it.is_set() && !named(message, name).is_some_and(|field| is_default(it, field))
        });
        for (language, own) in features
            .iter()
            .flat_map(OptionValue::fields)
            .filter(|it| it.0.starts_with("(pb."))
        {
            all.extend(
                own.fields()
                    .map(|(name, it)| (format!("features.{language}.{name}"), it.clone())),
            );
        }
        all.sort_by(|one, other| one.0.cmp(&other.0));
        OptionValue::Message(all)
    }
}

fn malformed(value: OptionValue) -> OptionValue {
    OptionValue::Message(vec![("malformed".to_owned(), value)])
}

/// The fields of a message, if it is known, with their names in a [`OptionValue`].
fn fields(message: Option<MessageId>) -> impl Iterator<Item = &'static Field> {
    message
        .into_iter()
        .flat_map(|id| &SCHEMA[SCHEMA.with_extensions(id)].fields)
}

fn named(message: Option<MessageId>, name: &str) -> Option<&'static Field> {
    fields(message).find(|it| it.name.trim_matches(['[', ']']) == name.trim_matches(['(', ')']))
}

fn is_default(value: &OptionValue, field: &Field) -> bool {
    let Some(default) = field.default_value().map(ToString::to_string) else {
        return false;
    };
    value.text() == Some(&default)
        || field.kind != Kind::String && spell(&default, field).unwrap_or(default) == value.word()
}

/// Reads encoded fields. Unknown ones are named by their numbers.
fn decode(
    mut encoded: WireReader<'_>,
    message: Option<MessageId>,
) -> Option<Vec<(String, OptionValue)>> {
    let mut all = Vec::new();
    while let Some(WireRecord { number, value }) = encoded.next_record().ok()? {
        let field = fields(message).find(|it| it.number.unsigned_abs() == number);
        let value = match (value, field.map(|it| it.kind)) {
            (Bytes(it), Some(Kind::Message)) => {
                OptionValue::Message(decode(encoded.nested(it).ok()?, field?.target.message())?)
            }
            (Bytes(bytes) | Group(bytes), _) => OptionValue::Text(bytes.to_vec()),
            (Varint(bits) | Fixed32(bits) | Fixed64(bits), kind) => OptionValue::Word(match kind {
                Some(Kind::Float) => f32::from_bits(to_int32(bits).cast_unsigned()).to_string(),
                Some(Kind::Double) => f64::from_bits(bits).to_string(),
                Some(Kind::Sint32 | Kind::Sint64) => zigzag(bits).to_string(),
                Some(Kind::Int64 | Kind::Sfixed64) => bits.cast_signed().to_string(),
                Some(Kind::Int32 | Kind::Sfixed32 | Kind::Enum) => to_int32(bits).to_string(),
                _ => bits.to_string(),
            }),
        };
        let name = field.map_or(format!("({number})"), |it| {
            it.name.as_str().replace('[', "(").replace(']', ")")
        });
        all.push((name, value));
    }
    Some(all)
}

fn zigzag(bits: u64) -> i64 {
    (bits >> 1 ^ (bits & 1).wrapping_neg()).cast_signed()
}

/// Sorts fields by name, merges the parts of a message, and spells all values alike.
fn normalize(
    mut all: Vec<(String, OptionValue)>,
    message: Option<MessageId>,
) -> Vec<(String, OptionValue)> {
    all.sort_by(|one, other| one.0.cmp(&other.0));
    all.dedup_by(|(name, next), (known, value)| match (next, value) {
        (OptionValue::Message(next), OptionValue::Message(fields))
            if name == known && named(message, name).is_some_and(|it| !it.is_repeated) =>
        {
            fields.append(next);
            true
        }
        _ => false,
    });
    for (name, value) in &mut all {
        let field = named(message, name);
        let inner = field.and_then(|it| it.target.message());
        match value {
            OptionValue::Message(fields) => *fields = normalize(std::mem::take(fields), inner),
            _ if inner.is_some() => *value = malformed(value.clone()),
            OptionValue::Word(word) => {
                *word = field
                    .and_then(|it| spell(word, it))
                    .unwrap_or_else(|| word.clone());
            }
            OptionValue::Text(_) => {}
        }
    }
    all
}

/// The usual spelling of a word for a field. `None` if it has none, or is not a valid value.
fn spell(word: &str, field: &Field) -> Option<String> {
    match (field.kind, field.target) {
        (Kind::Bool, _) if matches!(word, "1" | "t" | "True") => Some(true.to_string()),
        (Kind::Bool, _) if matches!(word, "0" | "f" | "False") => Some(false.to_string()),
        (Kind::Float, _) => word.parse::<f32>().ok().map(|it| it.to_string()),
        (Kind::Double, _) => word.parse::<f64>().ok().map(|it| it.to_string()),
        (_, Target::Enum(id)) => Some(
            SCHEMA[id]
                .values
                .iter()
                .find(|it| word.parse() == Ok(it.number))?
                .name
                .to_string(),
        ),
        _ => None,
    }
}

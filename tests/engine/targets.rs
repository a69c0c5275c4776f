//! One function per fuzz target, for libFuzzer and for the tests here. A target panics if the program is wrong, whatever the
//! input. An invalid input is not a reason to panic.

use std::path::Path;

use clap::ValueEnum;

use super::encode::encode_set;
use super::reference::compare::compare_sets;
use super::written;
use crate::model::{Direction, Levels, OldNew};
use crate::output::{self, Format, Style};
use crate::protobuf::compare::can_read;
use crate::protobuf::descriptor::decode::decode_set;
use crate::protobuf::schema::{ElementId, MessageId, Schema};
use crate::protobuf::syntax::{self, Span};
use crate::source::{self, Input, InputType};
use crate::{Profile, Report, Source, Strategy, Subject, audit, avro, check, settings};

/// A target and its name.
pub(crate) type Target = (&'static str, fn(&[u8]));

/// All targets.
pub(crate) const TARGETS: [Target; 8] = [
    ("native", native),
    ("descriptor_set", descriptor_set),
    ("proto", source),
    ("registry", registry),
    ("key_value", key_value),
    ("avro", avro_schemas),
    ("config", settings),
    ("differential", differential),
];

/// Native schema data: the JSON envelope as it is stored.
pub(crate) fn native(bytes: &[u8]) {
    history(bytes, Some(InputType::Native));
}

/// An encoded descriptor set.
pub(crate) fn descriptor_set(bytes: &[u8]) {
    if let Ok(files) = decode_set(bytes) {
        assert_eq!(decode_set(&encode_set(&files)).as_ref(), Ok(&files), "encoded descriptors read back");
    }
    history(bytes, Some(InputType::DescriptorSet));
}

/// The text of a source.
pub(crate) fn source(text: &[u8]) {
    let inside = |span: Span| span.start <= span.end && span.end as usize <= text.len();
    for error in syntax::parse("fuzz.proto", text).errors {
        assert!(inside(error.span), "{error:?}");
        crate::model::position(text, error.span.start);
    }
    assert!(syntax::spans(text).iter().all(inside));
    history(text, Some(InputType::Proto));
}

/// A registry's response, also without the hint that it is one.
pub(crate) fn registry(bytes: &[u8]) {
    history(bytes, Some(InputType::Registry));
    history(bytes, None);
}

/// Two `KEY_VALUE` schemas with a zero byte between them. The bits of the first byte choose the types of their components.
pub(crate) fn key_value(bytes: &[u8]) {
    let Some((bits, rest)) = bytes.split_first() else { return };
    let mut texts = rest.splitn(2, |byte| *byte == 0).map(String::from_utf8_lossy);
    let (old, new) = (texts.next().unwrap_or_default(), texts.next().unwrap_or_default());
    let types = |bits: u8| ["PROTOBUF_NATIVE", "BYTES", "EXTERNAL", "AVRO"][usize::from(bits & 3)];
    let response = |version: u64, data: &str, bits: u8| {
        let properties =
            serde_json::json!({"key.schema.type": types(bits), "value.schema.type": types(bits >> 2)});
        serde_json::json!({"version": version, "type": "KEY_VALUE", "data": data, "properties": properties})
    };
    let responses = serde_json::json!([response(1, &old, *bits), response(2, &new, bits >> 4)]);
    history(responses.to_string().as_bytes(), Some(InputType::Registry));
}

/// Two Avro schemas with a zero byte between them.
pub(crate) fn avro_schemas(bytes: &[u8]) {
    let mut texts = bytes.splitn(2, |byte| *byte == 0).map(String::from_utf8_lossy);
    let schemas = [texts.next(), texts.next()]
        .map(|text| avro::Schema::parse_all(&[text.unwrap_or_default().as_bytes()], false));
    for schema in schemas.iter().flatten() {
        assert!(schema.equals(schema), "{bytes:?}");
    }
    if let [Ok(old), Ok(new)] = &schemas {
        for (direction, is_json) in
            [Direction::Backward, Direction::Forward].into_iter().flat_map(|it| [(it, false), (it, true)])
        {
            avro::compare(OldNew { old, new }, direction, is_json);
        }
    }
    history(bytes, Some(InputType::Avro));
}

/// Two descriptor sets, which `can_read` and the reference compare.
pub(crate) fn differential(bytes: &[u8]) {
    compare_sets(bytes);
}

/// `protoward.toml`.
pub(crate) fn settings(bytes: &[u8]) {
    match settings::parse(bytes, Path::new("protoward.toml")) {
        Ok(config) => {
            let mut names: Vec<_> =
                config.subject.iter().map(|it| it.get_ref().name.as_ref().map(|name| &name.0)).collect();
            names.sort();
            names.dedup();
            assert_eq!(names.len(), config.subject.len(), "names are unique");
        }
        Err(error) => assert!(!error.message.is_empty()),
    }
}

/// Reads bytes as a history, inspects each version, checks them as files and as a topic, and writes every format.
fn history(bytes: &[u8], input_type: Option<InputType>) {
    let source = Source::text("fuzz", bytes);
    let mut subject = Subject {
        strategy: Some(Strategy::FullTransitive),
        explained_versions: 8,
        ..Subject::new(source.clone(), [source.clone()])
    };
    subject.inputs.input_type = input_type;
    let inputs = source::load_all(&source, &subject.inputs);
    inputs.iter().take(8).for_each(inspect);
    let roots = inputs.last().into_iter().flat_map(Input::roots).take(1).collect();
    let subjects = [Subject { profile: Some(Profile::Api), ..subject.clone() }, Subject { roots, ..subject }];
    // Only an audit compares the versions in a registry response with each other.
    let report: Report = subjects.iter().map(if inputs.len() > 1 { audit } else { check }).collect();
    if inputs.len() > 1 {
        for format in output::AuditFormat::value_variants() {
            output::audit(&report, *format, Style::default(), &source::RepoPaths::default());
        }
    }
    for format in Format::value_variants() {
        // SARIF contains the pages of all rules, which takes longer than everything else.
        if *format != Format::Sarif || report.findings().next().is_some() {
            written(*format, &report);
        }
    }
}

fn inspect(input: &Input) {
    if let Some(files) = input.files() {
        for message in (0..).take(files.pool().messages.len().min(8)) {
            let _ = files.locate(ElementId::Message(MessageId(message)));
        }
    }
    for root in input.roots().iter().take(4) {
        if let Ok(topic) = input.topic(Some(root)) {
            topic.reconstruct().iter().for_each(reads_itself);
        }
    }
}

/// A schema reads itself, if the contract covers it and it is within the work limit.
fn reads_itself(schema: &Schema) {
    for violation in can_read(schema, schema).violations {
        assert_eq!(violation.rule.rule.levels, Levels::Undecided, "{violation:?}");
    }
}

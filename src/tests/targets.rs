//! Fuzz targets, shared by libFuzzer and the unit tests. A panic always indicates a bug, even on
//! invalid input.

pub(crate) mod live;
pub(crate) mod options;

use std::path::Path;

use strum::VariantArray as _;

use super::encode::assert_read_back;
use super::reference::compare::compare_sets;
use super::render;
use super::schemas::can_read;
use crate::cli::edit::apply;
use crate::compiler::descriptor::decode::decode_set;
use crate::compiler::schema::{ElementId, MessageId, Schema};
use crate::compiler::{self, Span};
use crate::history::LoadedVersion;
use crate::lang::avro;
use crate::lang::protobuf::objection;
use crate::model::{Direction, OldNew, Origin, Property, RuleClass};
use crate::output::{self, AuditLayout, Format, ReportView, Style};
use crate::source::{self, InputType};
use crate::{
    AuditReport, CheckReport, Finding, Profile, Source, Status, Strategy, Subject, Verdict, audit,
    check, settings,
};

/// A target and its name.
pub(crate) type Target = (&'static str, fn(&[u8]));

pub(crate) const TARGETS: [Target; 16] = [
    ("native", native),
    ("descriptor_set", descriptor_set),
    ("image", descriptor_set),
    ("proto", source),
    ("registry", registry),
    ("key_value", key_value),
    ("avro", avro_schemas),
    ("avro_idl", avro_idl),
    ("json_schema", json_schemas),
    ("config", settings),
    ("differential", differential),
    ("routes", |bytes| _ = options::routes(bytes)),
    ("validation", |bytes| _ = options::validation(bytes)),
    ("fix", |bytes| _ = fix(bytes)),
    ("buf_yaml", |bytes| _ = buf_yaml(bytes)),
    ("live_registry", |bytes| _ = live::live_registry(bytes)),
];

/// Native schema data: the JSON envelope as it is stored.
pub(crate) fn native(bytes: &[u8]) {
    history(bytes, Some(InputType::Native));
}

/// An encoded descriptor set.
pub(crate) fn descriptor_set(bytes: &[u8]) {
    if let Ok(files) = decode_set(bytes) {
        assert_read_back(files);
    }
    history(bytes, Some(InputType::DescriptorSet));
}

/// `.proto` source text.
pub(crate) fn source(text: &[u8]) {
    let inside = |span: Span| span.start <= span.end && span.end as usize <= text.len();
    for error in compiler::parse("fuzz.proto", text).errors {
        assert!(inside(error.span), "{error:?}");
        crate::model::position(text, error.span.start);
    }
    assert!(compiler::spans(text).iter().all(inside));
    history(text, Some(InputType::Proto));
}

/// A registry response, with and without an explicit input type.
pub(crate) fn registry(bytes: &[u8]) {
    history(bytes, Some(InputType::Registry));
    history(bytes, None);
}

/// Two NUL-separated `KEY_VALUE` schemas. The bits of the first byte select their component types.
pub(crate) fn key_value(bytes: &[u8]) {
    let Some((bits, rest)) = bytes.split_first() else {
        return;
    };
    let mut texts = rest
        .splitn(2, |byte| *byte == 0)
        .map(String::from_utf8_lossy);
    let (old, new) = (
        texts.next().unwrap_or_default(),
        texts.next().unwrap_or_default(),
    );
    let types = |bits: u8| ["PROTOBUF_NATIVE", "BYTES", "EXTERNAL", "AVRO"][usize::from(bits & 3)];
    let response = |version: u64, data: &str, bits: u8| {
        let properties = serde_json::json!({"key.schema.type": types(bits), "value.schema.type": types(bits >> 2)});
        serde_json::json!({"version": version, "type": "KEY_VALUE", "data": data, "properties": properties})
    };
    let responses = serde_json::json!([response(1, &old, *bits), response(2, &new, bits >> 4)]);
    history(responses.to_string().as_bytes(), Some(InputType::Registry));
}

/// Two NUL-separated versions of a JSON Schema, each in JSON or YAML.
pub(crate) fn json_schemas(bytes: &[u8]) {
    let mut texts = bytes.splitn(2, |byte| *byte == 0);
    let [old, new] = ["old", "new"].map(|name| Source::text(name, texts.next().unwrap_or(bytes)));
    let mut subject = Subject::new(new, [old]);
    subject.inputs.input_type = Some(InputType::JsonSchema);
    write_all(&[check(&subject)].into_iter().collect());
}

/// Two NUL-separated Avro schemas.
pub(crate) fn avro_schemas(bytes: &[u8]) {
    let mut texts = bytes
        .splitn(2, |byte| *byte == 0)
        .map(String::from_utf8_lossy);
    let schemas = [texts.next(), texts.next()]
        .map(|text| avro::AvroSchema::parse_all(&[text.unwrap_or_default().as_bytes()]));
    for schema in schemas.iter().flatten() {
        assert!(schema.equals(schema), "{bytes:?}");
    }
    if let [Ok(old), Ok(new)] = &schemas {
        for encoding in [avro::AvroEncoding::Binary, avro::AvroEncoding::Json] {
            let request = avro::AvroOptions {
                directions: &Direction::BOTH,
                encoding,
                is_in_both_versions: &|_| false,
                is_enforced: &|_| true,
            };
            avro::compare(OldNew { old, new }, &request);
        }
    }
    history(bytes, Some(InputType::Avro));
}

/// Three NUL-separated IDL files: two versions, and a file that they can import.
pub(crate) fn avro_idl(bytes: &[u8]) {
    let mut texts = bytes.splitn(3, |byte| *byte == 0);
    let old = texts.next().unwrap_or_default();
    let new = texts.next().unwrap_or(old);
    let imported = texts.next().unwrap_or_default();

    let file = avro::AvroFile::in_form(avro::AvroForm::Idl, Origin::Stdin, new.to_vec());
    let document = avro::AvroDocument::new(file, Vec::new());
    match document.schema() {
        Ok(schema) => {
            let json = schema.to_json().into_bytes();
            let written = avro::AvroSchema::parse_all(&[&json]);
            // From inside a namespace, JSON cannot always refer to a type in the null namespace.
            if let Ok(written) = written {
                assert_eq!(written.name(), schema.name(), "{bytes:?}");
            }
            let json = serde_json::from_slice::<serde::de::IgnoredAny>(&json);
            assert!(json.is_ok(), "{bytes:?}");
        }
        Err(error) => assert!(document.locate(error.offset).is_some(), "{bytes:?}"),
    }

    let version = |name, text| Source::directory(name, [("a.avdl", text), ("b.avdl", imported)]);
    write_all(&check(&Subject::new(
        version("new", new),
        [version("old", old)],
    )));
}

/// Two descriptor sets, which `can_read` and the reference compare.
pub(crate) fn differential(bytes: &[u8]) {
    compare_sets(bytes);
}

/// `protoward.toml`.
pub(crate) fn settings(bytes: &[u8]) {
    match settings::parse(
        bytes,
        Path::new("protoward.toml"),
        &crate::source::Inputs::default(),
    ) {
        Ok(config) => {
            let mut names: Vec<_> = config
                .subject
                .iter()
                .map(|subject| subject.get_ref().name.as_ref().map(|name| &name.0))
                .collect();
            names.sort();
            names.dedup();
            assert_eq!(names.len(), config.subject.len(), "names are unique");
        }
        Err(error) => assert!(!error.message.is_empty()),
    }
}

/// `buf.yaml`, in the working directory and below it. Returns whether it can be translated.
pub(crate) fn buf_yaml(bytes: &[u8]) -> bool {
    ["buf.yaml", "proto/buf.yaml"].into_iter().all(|path| {
        let text = match settings::Translation::of_text(Path::new(path), bytes) {
            Ok(translation) => translation.standalone,
            Err(error) => {
                assert!(!error.message.is_empty());
                return false;
            }
        };
        if let Err(error) = settings::parse(
            text.as_bytes(),
            Path::new("protoward.toml"),
            &crate::source::Inputs::default(),
        ) {
            panic!("{error} in\n{text}");
        }
        true
    })
}

/// Two NUL-separated sources. Fixes the second, and returns whether there was anything to fix.
pub(crate) fn fix(bytes: &[u8]) -> bool {
    let [old, new] = bytes.splitn(2, |byte| *byte == 0).collect::<Vec<_>>()[..] else {
        return false;
    };
    let report = check_texts(old, new);
    let insertions: Vec<_> = report
        .findings()
        .filter_map(|finding| finding.fix.as_deref())
        .collect();
    if insertions.is_empty() {
        return false;
    }
    let fixed = apply(new, insertions);
    let text = String::from_utf8_lossy(&fixed);
    let mut rest = fixed.iter();
    assert!(
        new.iter().all(|byte| rest.any(|kept| kept == byte)),
        "a fix only inserts:\n{text}"
    );
    // protox rejects the large field numbers of a MessageSet, so `--fix` skips these files.
    if !text.contains("message_set_wire_format") {
        assert_eq!(objection(new, &fixed), None, "{text}");
    }

    let edits = check_texts(new, &fixed);
    assert!(
        edits.verdict() != Verdict::Invalid,
        "it no longer compiles:\n{text}\n{edits:#?}"
    );
    assert!(
        edits
            .findings()
            .all(|finding| finding.status == Status::Undecided || only_reserves(finding)),
        "a fix only reserves:\n{text}\n{edits:#?}"
    );
    let again = check_texts(old, &fixed);
    assert!(
        again.findings().all(|finding| finding.fix.is_none()),
        "there is more to fix:\n{text}\n{again:#?}"
    );
    true
}

/// Checks two sources with the strictest profile.
fn check_texts(old: impl AsRef<[u8]>, new: impl AsRef<[u8]>) -> CheckReport {
    let mut subject = Subject::new(
        Source::text("fuzz.proto", new.as_ref()),
        [Source::text("fuzz.proto", old.as_ref())],
    );
    subject.profile = Some(Profile::Api);
    subject.inputs.input_type = Some(InputType::Proto);
    check(&subject)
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
    let roots = inputs
        .last()
        .into_iter()
        .flat_map(LoadedVersion::roots)
        .take(1)
        .collect();
    let subjects = [
        Subject {
            profile: Some(Profile::Api),
            ..subject.clone()
        },
        Subject { roots, ..subject },
    ];
    // Only an audit compares the versions in a registry response with each other.
    if inputs.len() > 1 {
        write_audits(&subjects.iter().map(audit).collect());
    } else {
        write_all(&subjects.iter().map(check).collect());
    }
}

fn write_audits(report: &AuditReport) {
    let paths = crate::vfs::RepoPaths::default();
    for layout in [AuditLayout::Detailed, AuditLayout::Overview] {
        for format in output::AuditFormat::VARIANTS {
            output::render_audit(report, layout, *format, Style::default(), &paths);
        }
        render(Format::Text, ReportView::Audit(report, layout));
    }
}

fn write_all(report: &CheckReport) {
    for format in Format::VARIANTS {
        // SARIF embeds every rule page, which would dominate the run time.
        if *format != Format::Sarif || report.findings().next().is_some() {
            render(*format, ReportView::Check(report));
        }
    }
}

fn inspect(input: &LoadedVersion) {
    if let Some(files) = input.protobuf_files() {
        for message in (0..).take(files.pool().messages.len().min(8)) {
            let _ = files.locate(ElementId::Message(MessageId(message)));
        }
    }
    for root in input.roots().iter().take(4) {
        if let Ok(topic) = input.to_stored_schema(Some(root)) {
            topic.reconstruct().iter().for_each(reads_itself);
        }
    }
}

/// Asserts that a schema can read itself, unless it is unsupported or exceeds the work limit.
fn reads_itself(schema: &Schema) {
    for violation in can_read(schema, schema).violations {
        assert_eq!(
            violation.class,
            RuleClass::Undecided,
            "{:?}",
            violation.pulsar_rejection
        );
    }
}

fn only_reserves(finding: &Finding) -> bool {
    let mut changes = finding.changes.iter();
    finding.rule.id == "EDITED" && changes.all(|change| change.property == Property::Reserved)
}

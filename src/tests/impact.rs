//! Checks predicted impacts against real messages, using an independent Protobuf library.

use std::sync::Arc;

use super::schemas::{link_root, worst_impact};
use crate::compiler;
use crate::compiler::schema::{MessageId, Pool, Schema};
use crate::lang::protobuf::{MatchBy, PooledMessage, ProtobufEvidence};
use crate::model::Impact;

const TYPES: [&str; 19] = [
    "int32", "int64", "uint32", "uint64", "sint32", "sint64", "bool", "fixed32", "fixed64",
    "sfixed32", "sfixed64", "float", "double", "string", "bytes", "Open", "Closed", "Bits",
    "Inner",
];

/// Each type as a singular, packed and unpacked field, plus a few special cases.
fn declarations() -> Vec<String> {
    let unpacked = |kind: &str| {
        format!("repeated {kind} f = 1 [features.repeated_field_encoding = EXPANDED];")
    };
    let mut out: Vec<String> = TYPES
        .iter()
        .flat_map(|it| [format!("{it} f = 1;"), format!("repeated {it} f = 1;")])
        .collect();
    out.extend(["int32", "fixed64", "float", "bool", "Closed"].map(unpacked));
    out.extend(
        [
            "int32, string",
            "string, int32",
            "string, Closed",
            "string, Inner",
        ]
        .map(|it| format!("map<{it}> f = 1;")),
    );
    out.extend(
        [
            "int32", "int64", "uint32", "bool", "string", "Open", "Closed", "Bits", "Inner",
        ]
        .map(|it| format!("{it} f = 1 [features.field_presence = LEGACY_REQUIRED];")),
    );
    out.push("string f = 1 [features.utf8_validation = NONE];".to_owned());
    out.push("Inner f = 1 [features.message_encoding = DELIMITED];".to_owned());
    out.push("Other f = 1;".to_owned());
    out
}

fn schema(declaration: &str) -> Arc<Pool> {
    let text = format!(
        "edition = \"2023\";
        message M {{ {declaration} }}
        message Inner {{ int32 a = 1; string b = 2; }}
        message Other {{ string a = 1; int64 b = 2; }}
        enum Open {{ O0 = 0; O1 = 1; O7 = 7; }}
        enum Closed {{ option features.enum_type = CLOSED; C0 = 0; C1 = 1; C5 = 5; }}
        enum Bits {{ option features.enum_type = CLOSED; B0 = 0; B1 = 1; B2 = -1; }}"
    );
    Arc::new(
        link_root(
            &[compiler::parse("a.proto", text.as_bytes()).file],
            "a.proto",
        )
        .expect("a valid source"),
    )
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn no_message_shows_more_than_the_impact() {
    let all: Vec<_> = declarations()
        .into_iter()
        .map(|text| (schema(&text), text))
        .collect();
    let (mut wrong, mut shown, mut count) = (Vec::new(), 0, 0);
    for (writer, old) in &all {
        for (reader, new) in &all {
            let pair = [MessageId(0); 2];
            let [written, read] =
                [writer, reader].map(|pool| Schema::new(Arc::clone(pool), pair[0]));
            let impact = worst_impact(&written, &read).expect("a known impact");
            let evidence = ProtobufEvidence {
                writer: PooledMessage {
                    pool: Arc::clone(writer),
                    id: pair[0],
                },
                reader: PooledMessage {
                    pool: Arc::clone(reader),
                    id: pair[1],
                },
                field_numbers: [1; 2],
                enum_numbers: Vec::new(),
                match_by: MatchBy::Number,
            };
            let find = |wanted| Some((wanted, evidence.example_showing(wanted)?));
            let worst = [Impact::Refused, Impact::Misread, Impact::Lost]
                .into_iter()
                .find_map(find);
            let seen = worst.as_ref().map_or(Impact::None, |(impact, _)| *impact);
            if seen > impact {
                wrong.push(format!("{old} -> {new}: {impact:?}, but {worst:?}"));
            }
            shown += usize::from(seen == impact);
            count += 1;
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    // For some map changes, the small sample of messages misses the worst case.
    assert!(
        shown * 100 > count * 95,
        "only {shown} of {count} pairs show the impact"
    );
}

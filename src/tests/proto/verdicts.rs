//! Sources with one construct each: `protoc` and our parser accept the same ones and report errors on the same line.

use super::{Sources, micro_directory};
use crate::compiler::{ParsedProto, parse};
use crate::model::position;

/// Errors that depend on other declarations. The linker reports these.
const LEFT_TO_THE_LINKER: [&str; 6] = [
    "enum_default_num.proto",
    "field_type_scalar_kw_caps.proto",
    "msg_default.proto",
    "num_ext_big.proto",
    "stream_pkg.proto",
    "type_optional_dot.proto",
];

/// Errors that do not affect how data is read. We accept these sources.
const LEFT_TO_PROTOC: [&str; 16] = [
    "ext_p3.proto",
    "ext_required.proto",
    "extend_empty.proto",
    "field_option_kw_e.proto",
    "import_dup.proto",
    "import_option_middle.proto",
    "import_weak_e4.proto",
    "json_ext.proto",
    "json_nul.proto",
    "json_twice.proto",
    "label_opt_ext_p3.proto",
    "map_dot_type.proto",
    "map_type_e.proto",
    "oneof_empty.proto",
    "opt_no_paren.proto",
    "opt_uninterp.proto",
];

#[test]
fn micro_sources_are_accepted_or_rejected_like_in_protoc() {
    let verdicts =
        std::fs::read_to_string(micro_directory().join("verdicts.tsv")).expect("verdicts");
    let mut wrong = Vec::new();
    for line in verdicts.lines() {
        let fields: Vec<_> = line.split('\t').collect();
        let (name, verdict, place) = (fields[0], fields[1], fields.get(2).copied().unwrap_or(""));
        let sources = Sources::load(&micro_directory(), name);
        let mut errors = sources.errors();
        errors.extend(
            sources
                .missing
                .iter()
                .map(|missing| format!("{name}:0:0: no file {missing}")),
        );
        let line = place.split(':').next().filter(|line| !line.is_empty());
        let is_left = LEFT_TO_THE_LINKER.contains(&name) || LEFT_TO_PROTOC.contains(&name);
        let good = match verdict {
            "refuse" if !is_left => errors.first().is_some_and(|first| {
                line.is_none_or(|line| first.starts_with(&format!("{name}:{line}:")))
            }),
            _ => errors.is_empty(),
        };
        if !good {
            wrong.push(format!("{line:?} {verdict} {name} {place}: {errors:?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert_eq!(verdicts.lines().count(), 256);
}

/// The lines with errors.
fn lines(text: &[u8], parsed: &ParsedProto<'_>) -> Vec<usize> {
    parsed
        .errors
        .iter()
        .map(|error| position(text, error.span.start).line)
        .collect()
}

#[test]
fn a_syntax_error_ends_a_file_and_other_errors_are_reported_together() {
    let text = b"syntax = \"proto3\";\nmessage A {\n  int32 a = ;\n  int32 b 2;\n  enum E { X = 0 }\n  string c = 3;\n}\nservice S { rpc }\n";
    assert_eq!(lines(text, &parse("a.proto", text)), [3]);
    let text = b"syntax = \"proto3\";\nmessage A {\n  reserved 4;\n  int32 a = 1;\n  int32 b = 1;\n  required int32 c = 2;\n  int32 a = 3;\n  int32 d = 4;\n}\nenum E { X = 1; }\n";
    assert_eq!(lines(text, &parse("a.proto", text)), [5, 6, 7, 8, 10]);
}

//! Each common syntax error is reported once, at the right location.

use crate::compiler::parse;
use crate::model::position;

/// Substituted for `$` in the examples. Errors must not cascade into this message.
const MESSAGE: &str = "message M {\n  int32 a = 1;\n  int32 b = 2;\n  string c = 3;\n}\n";

/// The errors of a source with their positions.
fn errors(text: &[u8]) -> Vec<String> {
    let errors = parse("m.proto", text).errors.into_iter();
    let errors = errors.map(|error| (position(text, error.span.start), error.message));
    errors
        .map(|(start, message)| format!("{}:{}: {message}", start.line, start.column))
        .collect()
}

fn check(start: &str, examples: &[(&str, &str)]) {
    let mut wrong = Vec::new();
    for (text, error) in examples {
        let text = format!("{start}{text}").replace('$', MESSAGE);
        let errors = errors(text.as_bytes());
        if errors != [*error] {
            wrong.push(format!("{text}\nexpected: {error}\nfound: {errors:#?}\n"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// The error for input that does not start like a Protobuf source.
const UNKNOWN: &str = "1:1: expected a top-level statement";

/// Sources with an invalid first statement, and their expected errors.
const IN_THE_FIRST_STATEMENT: &[(&str, &str)] = &[
    ("$", "2:3: proto2 fields need a label"),
    (
        "syntax = \"proto3\"\n\n$",
        "3:1: expected `;`, found `message`",
    ),
    (
        "edition = \"2023\"\n$",
        "2:1: expected `;`, found `message`",
    ),
    (
        "syntax = \"proto3\" package a;\n$",
        "1:19: expected `;`, found `package`",
    ),
    (
        "edition = \"2023\" package a;\n$",
        "1:18: expected `;`, found `package`",
    ),
    (
        "syntax = proto3;\n$",
        "1:10: expected a string, found `proto3`",
    ),
    ("syntax = \"proto3;\n$", "1:10: unterminated string"),
    (
        "syntax = “proto3”;\n$",
        "1:10: non-ASCII characters are only allowed in strings and comments",
    ),
    ("syntax: \"proto3\";\n$", "1:7: expected `=`, found `:`"),
    ("syntax = \"proto4\";\n$", "1:10: unknown syntax \"proto4\""),
    (
        "edition = 2023;\n$",
        "1:11: expected a string, found `2023`",
    ),
    (
        "edition = \"2023\";\nmessage A {\n  \
         string a = [features = { field_presence: EXPLICIT }, default = \"b\"];\n}\n$",
        "3:14: expected the field number, found `[`",
    ),
    ("edition = \"2022\";\n$", "1:11: unknown edition \"2022\""),
    ("Syntax = \"proto3\";\n$", UNKNOWN),
    (
        "package a;\nsyntax = \"proto3\";\n$",
        "2:1: `syntax` must be the first statement",
    ),
    (
        "# Orders: don't rename them\nsyntax = \"proto3\";\n$",
        UNKNOWN,
    ),
    ("```proto\nsyntax = \"proto3\";\n$```\n", UNKNOWN),
    (
        "--- a/m.proto\n+++ b/m.proto\n+syntax = \"proto3\";\n+$",
        UNKNOWN,
    ),
    (
        "{{.Header}}\nsyntax = \"proto3\";\n$",
        "1:1: unexpected `{{`",
    ),
    ("{% set a = 1 %}\nsyntax = \"proto3\";\n$", UNKNOWN),
    ("{\n  \"a\": 1,\n  \"b\": [{\"c\": \"d\"}]\n}\n", UNKNOWN),
    ("[\n  {\"a\": 1},\n  {\"a\": 2}\n]\n", UNKNOWN),
    (
        "<html>\n<body style=\"a: b; c: d;\">It isn't here;</body>\n</html>\n",
        UNKNOWN,
    ),
    (
        "<<<<<<< HEAD\nsyntax = \"proto3\";\n=======\nsyntax = \"proto2\";\n>>>>>>> main\n$",
        "1:1: unresolved merge conflict",
    ),
];

#[test]
fn in_the_first_statement() {
    check("", IN_THE_FIRST_STATEMENT);
}

/// Snippets appended to `syntax = "proto3";`, and their expected errors.
const IN_A_PROTO3_SOURCE: &[(&str, &str)] = &[
    (
        "message A {\n  int32 a = 1;\n",
        "4:1: expected `}`, found the end of the file",
    ),
    (
        "message A {\n  int32 a = 1;\n$",
        "9:1: expected `}`, found the end of the file",
    ),
    (
        "message A {\n  enum B {\n    C = 0;\n    D = 1;\n  int32 a = 1;\n  int32 b = 2;\n}\n$",
        "6:9: expected `=` and a number, found `a`",
    ),
    (
        "service A {\n  rpc B(M)\n      returns (M) {\n    option (a) = {\n      b: 1\n    };\n  \
         rpc C(M) returns (M);\n}\n$",
        "8:3: expected `option`, found `rpc`",
    ),
    (
        "message A\n  int32 a = 1;\n  int32 b = 2;\n}\n$",
        "3:3: expected `{`, found `int32`",
    ),
    (
        "message A {\n  message B {\n    int32 a = 1;\n}\n$",
        "11:1: expected `}`, found the end of the file",
    ),
    (
        "message A {\nenum B {\nC = 0;\n}\n}\nmessage D {\n  M a = 1;\n$",
        "14:1: expected `}`, found the end of the file",
    ),
    ("message A {}\n}\n$", "3:1: unexpected `}`"),
    (
        "message A {\n  M a = 1; }\n  M b = 2;\n  M c = 3;\n}\n$",
        "4:3: expected a top-level statement",
    ),
    (
        "mesage A {\n  int32 a = 1;\n}\n$",
        "2:1: expected a top-level statement",
    ),
    (
        "message A {\n  int32 a = 1\n  int32 b = 2;\n}\n$",
        "4:3: expected `;`, found `int32`",
    ),
    (
        "message A { int32 a = 1 int32 b = 2; }\n$",
        "2:25: expected `;`, found `int32`",
    ),
    (
        "message A {\n  int32 a = 1f;\n}\n$",
        "3:13: expected a space after the number",
    ),
    (
        "message A {\n  int32 größe = 1;\n}\n$",
        "3:11: non-ASCII characters are only allowed in strings and comments",
    ),
    (
        "message A {\n  int32 a\x08= 1;\n}\n$",
        "3:10: control characters are only allowed in strings and comments",
    ),
    ("/* Orders\n$", "2:1: unterminated block comment"),
    (
        "message A {\n  int32 a = 1; /* old\n}\n$",
        "3:16: unterminated block comment",
    ),
    (
        "/* Orders\n$/* Items */\n$",
        "8:1: `/*` inside a block comment",
    ),
    (
        "import \"a.proto;\nimport \"b.proto\";\n$",
        "2:8: unterminated string",
    ),
    (
        "option java_package = \"C:\\dir\\path\";\n$",
        "2:26: unknown escape sequence",
    ),
    (
        "import “a.proto”;\n$",
        "2:8: non-ASCII characters are only allowed in strings and comments",
    ),
    ("option java_package = \"a;\n$", "2:23: unterminated string"),
    (
        "message A {\n  int32 a = 1 [json_name = \"b];\n}\n$",
        "3:28: unterminated string",
    ),
    (
        "message A {\n  reserved \"a, \"b\";\n}\n$",
        "3:17: expected `;`, found `b`",
    ),
    (
        "message A {\n  option allow_alias = true;\n}\n$",
        "3:10: `allow_alias` only applies to enums",
    ),
    (
        "message A {\n  M m = 1;\n  option map_entry = true;\n}\n$",
        "4:10: `map_entry` cannot be set: declare a map field instead",
    ),
    (
        "package {{.Package}};\n{{range .Messages}}\n$\n{{end}}\n",
        "2:9: unexpected `{{`",
    ),
    (
        "$\n{\n  \"a\": 1,\n  \"b\": {\"c\": \"d\"}\n}\nmessage N {}\n",
        "8:1: expected a top-level statement",
    ),
];

#[test]
fn in_a_proto3_source() {
    check("syntax = \"proto3\";\n", IN_A_PROTO3_SOURCE);
}

#[test]
fn in_features() {
    let many = format!(
        "option features = {{ [pb.cpp] {{ a: [{}] }} }};\n$",
        "1,".repeat(100_000)
    );
    check(
        "edition = \"2023\";\n",
        &[
            (
                "option features.field_presence IMPLICIT;\n$",
                "2:32: expected `=`, found `IMPLICIT`",
            ),
            (
                "option features { field_presence: IMPLICIT };\n$",
                "2:17: expected `=`, found `{`",
            ),
            (
                "option features.field_presence = [IMPLICIT];\n$",
                "2:34: expected a value, found `[`",
            ),
            (
                "option features.presence = IMPLICIT;\n$",
                "2:8: unknown feature `presence`",
            ),
            (&many, "2:8: invalid `features` option"),
        ],
    );
}

#[test]
fn merge_conflicts() {
    const MESSAGE: &str = "unresolved merge conflict";
    for text in [
        "message A {\n<<<<<<< HEAD\n  int32 a = 1;\n=======\n  int32 a = 1;\n>>>>>>> main\n}\n",
        "message A {\n  int32 a = 1;\n=======\n  int32 a = 1;\n>>>>>>> main\n}\n",
        "option (a) = {\n<<<<<<< HEAD\n  b: 1\n=======\n  b: 2\n>>>>>>> main\n};\n",
        "message A {\n  B b = 1 [\n<<<<<<< HEAD\n    c = 1\n=======\n    c = 2\n>>>>>>> main\n  ];\n}\n",
    ] {
        let errors = errors(format!("syntax = \"proto3\";\n{text}").as_bytes());
        assert!(
            errors.len() == 1 && errors[0].ends_with(MESSAGE),
            "{text}{errors:?}"
        );
    }
}

#[test]
fn in_binary_files() {
    let start = b"syntax = \"proto3\"; // ";
    assert_eq!(
        errors(&[start, &b"\x01\0"[..]].concat()),
        ["1:24: not a Protobuf source: it contains binary data"]
    );
    let mut state = 1u32;
    for length in 50..1_000 {
        let random = std::iter::repeat_with(|| {
            state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            state.to_be_bytes()[0]
        });
        let random: Vec<u8> = random.take(length).collect();
        assert_eq!(errors(&random).len(), 1, "{random:?}");
        // NUL is never allowed, other bytes only in strings and comments.
        let random: Vec<u8> = random.into_iter().filter(|byte| *byte != 0).collect();
        assert!(matches!(errors(&random).len(), 1 | 2), "{random:?}");
    }
}

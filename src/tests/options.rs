//! Pairs of options, and the changes between them. The descriptors come from `protoc`.

use std::process::Command;

use crate::compiler;
use crate::compiler::descriptor::decode::decode_set;
use crate::compiler::descriptor::options::{OptionTarget, WrittenOption};
use crate::compiler::schema::{ElementId, Pool, Schema, Visibility};
use crate::compiler::{Declarations, link};
use crate::lang::protobuf::annotations::options::{
    OptionMeaning, changes, has_uncompared_options, is_visibility_comparable, meaning,
};
use crate::model::OldNew;

/// The name of the file that each test compares.
const FILE: &str = "a.proto";

/// The common header of files read by both our parser and `protoc`.
const HEADER: &str = r#"
    edition = "2024";
    package p;
    import "google/protobuf/descriptor.proto";
    import "google/protobuf/go_features.proto";
    message Rule { sint32 level = 1; repeated float shares = 2; Rule inner = 3; Role role = 4; }
    enum Role { GUEST = 0; OWNER = 1; }
    extend google.protobuf.MessageOptions { Rule rule = 50001; }
    extend google.protobuf.ServiceOptions { repeated string scopes = 50001; }
    extend google.protobuf.ExtensionRangeOptions { int32 size = 50001; }
"#;

/// The old text, the new text, and the expected changes.
type OptionCase<'a> = (&'a str, &'a str, &'a [&'a str]);

/// Loads source text, either directly or through `protoc`.
type ReadPool = fn(&str) -> Pool;

fn source(text: &str) -> Pool {
    let parsed = compiler::parse(FILE, text.as_bytes());
    assert_eq!(parsed.errors, [], "{text}");

    let mut files = vec![Declarations::from_source(&parsed.file, FILE.into())];
    for path in &parsed.file.dependencies {
        let imported = compiler::parse(path, compiler::bundled(path).expect("bundled").as_bytes());
        files.push(Declarations::from_descriptor(&imported.file));
    }
    link_without_errors(files)
}

fn descriptor(text: &str) -> Pool {
    let directory = tempfile::tempdir().expect("a folder");
    std::fs::write(directory.path().join(FILE), text).expect("written");
    let output = Command::new(protoc_bin_vendored::protoc_bin_path().expect("protoc"))
        .current_dir(directory.path())
        .args(["--include_imports", "-oset", FILE, "-I.", "-I"])
        .arg(protoc_bin_vendored::include_path().expect("includes"))
        .output()
        .expect("protoc runs");
    assert!(output.status.success(), "{output:?}");

    let set = std::fs::read(directory.path().join("set")).expect("a set");
    let files = decode_set(&set).expect("well formed");
    link_without_errors(files.iter().map(Declarations::from_descriptor).collect())
}

fn link_without_errors(files: Vec<Declarations>) -> Pool {
    let (pool, errors) = link(files, Some(FILE));
    assert_eq!(errors, []);
    pool
}

/// Returns the compared file and all its declarations.
fn elements(pool: &Pool) -> Vec<ElementId> {
    let file = pool.file_named(FILE).expect("the file");
    [vec![ElementId::File(file)], pool.declarations_of(file)].concat()
}

/// Prints the changes of all declarations. Both versions must have them in the same order.
fn all_changes(old: &Pool, new: &Pool) -> Vec<String> {
    let pools = OldNew { old, new };
    let pairs = elements(old).into_iter().zip(elements(new));
    let found = pairs.flat_map(|(old, new)| changes(pools, OldNew { old, new }));
    found.map(|change| change.to_string()).collect()
}

/// Checks each case, substituting its text for `$` in `template`.
fn check(template: &str, read: OldNew<ReadPool>, cases: &[OptionCase<'_>]) {
    for &(old, new, expected) in cases {
        let old_pool = (read.old)(&template.replace('$', old));
        let new_pool = (read.new)(&template.replace('$', new));
        assert_eq!(
            all_changes(&old_pool, &new_pool),
            expected,
            "{old} to {new}"
        );
    }
}

const SOURCES: OldNew<ReadPool> = OldNew {
    old: source,
    new: source,
};
const DESCRIPTORS: OldNew<ReadPool> = OldNew {
    old: descriptor,
    new: descriptor,
};
const MIXED: OldNew<ReadPool> = OldNew {
    old: descriptor,
    new: source,
};

#[test]
fn options_of_a_field() {
    let template = "edition = '2024'; package acme.shop; message M { int32 f = 1 [$]; }";
    #[rustfmt::skip]
    let cases: &[OptionCase<'_>] = &[
        ("(a) = {b: 'x', c: 1}", "(a) = { c: 0x1 /* why */ b: \"\\x78\"; }", &[]),
        ("(a).b.c = 1, (a).b.d = 2", "(a) = {b <d: 2 c: 1>}", &[]),
        ("(a) = {b {c: 1}}, (a).b.d = 2", "(a) = {b {d: 2 c: 1}}", &[]),
        ("(a) = {b: [1, 2], c: []}", "(a).b = 1, (a).b = 2", &[]),
        ("(a) = 1.0, (b) = 'x' 'y'", "(b) = 'xy', (a) = 100e-2", &[]),
        ("(a) = {[x.com/p.M] {b: True}}", "(a) = { [x.com/p.M]: { b: true } }", &[]),
        ("(a).b = 1, (shop.a).c = 2", "(.acme.shop.a) = {b: 1 c: 2}", &[]),
        ("deprecated = true", "ctype = STRING, lazy = false, json_name = 'g'", &[]),
        ("(google.api.field_behavior) = UNORDERED_LIST", "features.field_presence = IMPLICIT", &[]),
        ("(a) = 1, (a) = 2", "(a) = 2, (a) = 1", &["(a): [1, 2] to [2, 1]"]),
        ("(a) = {b {c: 1} b {d: 2}}", "(a).b.c = 1, (a).b.d = 2",
         &["(a): {b: {c: 1}, b: {d: 2}} to {b: {c: 1, d: 2}}"]),
        ("(a) = 9007199254740992", "(a) = 9007199254740993",
         &["(a): 9007199254740992 to 9007199254740993"]),
        ("(a) = 1", "(other.a) = 1", &["(a): 1 to absent", "(other.a): absent to 1"]),
        ("(a) = false", "(b) = {}", &["(a): false to absent", "(b): absent to {}"]),
        ("debug_redact = true", "debug_redact = false", &["debug_redact: true to absent"]),
        ("(a) = {b:'x'}", "(a) = {b:-'x'}", &[r#"(a): {b: "x"} to {malformed: "= {b:-'x'}"}"#]),
        ("(google.api.field_behavior) = OPTIONAL", "(google.api.field_behavior) = NEWER",
         &["(google.api.field_behavior): absent to NEWER"]),
    ];
    check(template, SOURCES, cases);
}

#[test]
fn names_of_custom_options() {
    let extensions = "import 'google/protobuf/descriptor.proto'; package p; \
        extend google.protobuf.MessageOptions { optional int32 a = 5000; } \
        message M { extend google.protobuf.MessageOptions { optional int32 a = 5001; }";
    let inner = format!("{extensions} message N {{ option (a) = 1; }} }}");
    let outer = format!("{extensions} message N {{ option (p.a) = 1; }} }}");
    #[rustfmt::skip]
    let cases: &[OptionCase<'_>] = &[
        ("package p; option (p.a) = 1;", "package q; option (.q.a) = 1;", &[]),
        ("package p; option (p.a) = 1;", "package q; option (a) = 1;", &[]),
        ("package p; option (a) = 1;", "package q; option (p.a) = 1;", &[]),
        ("package p.x; option (p.y.a) = 1;", "package q.x; option (q.y.a) = 1;", &[]),
        ("package p; option (a) = 1;", "package q; option (q.a) = 2;", &["(q.a): 1 to 2"]),
        (&inner, &outer, &["(a): 1 to absent", "(p.a): absent to 1"]),
    ];
    check("$", SOURCES, cases);
}

/// Changes to known options, which are reported identically in all formats.
#[rustfmt::skip]
const KNOWN_CASES: &[OptionCase<'_>] = &[
    ("option go_package = 'a';", "option go_package = 'b';", &["go_package: a to b"]),
    ("option deprecated = true;", "option optimize_for = SPEED;", &[]),
    ("", "option features.(pb.go).api_level = API_OPAQUE;", &[]),
    ("", "option features.field_presence = IMPLICIT;",
     &["features.field_presence: EXPLICIT to IMPLICIT"]),
    ("option features.(pb.go).api_level = API_OPEN; message M {}",
     "option features.(pb.go).api_level = API_OPEN; \
      message M { option features.(pb.go).api_level = API_OPEN; }", &[]),
    ("message M { option features.json_format = LEGACY_BEST_EFFORT; }", "message M {}",
     &["features.json_format: LEGACY_BEST_EFFORT to ALLOW"]),
    ("enum E { A = 0; B = 1; }",
     "enum E { option allow_alias = true; option features.enum_type = CLOSED; \
      A = 0 [debug_redact = true]; B = 0; }",
     &["allow_alias: absent to true", "debug_redact: absent to true"]),
    ("service S { rpc R(Rule) returns (Rule) { option idempotency_level = IDEMPOTENT; } }",
     "service S { rpc R(Rule) returns (Rule); }", &["idempotency_level: IDEMPOTENT to absent"]),
];

/// Changes that are only detected if both versions have the same format.
#[rustfmt::skip]
const CUSTOM_CASES: &[OptionCase<'_>] = &[
    ("message M { option (p.rule) = {level: -1 shares: [0.5, 2] inner {role: OWNER}}; }",
     "message M { option (p.rule).inner.role = GUEST; }",
     &["(p.rule): {inner: {role: OWNER}, level: -1, shares: 0.5, shares: 2} \
        to {inner: {role: GUEST}}"]),
    ("service S { option (p.scopes) = 'a'; }",
     "service S { option (p.scopes) = 'a'; option (p.scopes) = 'b'; }",
     &[r#"(p.scopes): "a" to ["a", "b"]"#]),
    ("message M { extensions 10 to 20 [(p.size) = 1]; extensions 30 [(p.size) = 3]; }",
     "message M { extensions 30 [(p.size) = 3]; extensions 10 to 25 [(p.size) = 2]; }",
     &["extensions.(p.size): from 10: 1 to from 10: 2"]),
];

#[test]
fn sources_and_descriptors_agree() {
    let template = format!("{HEADER} $");
    for formats in [SOURCES, DESCRIPTORS, MIXED] {
        check(&template, formats, KNOWN_CASES);
    }
    for formats in [SOURCES, DESCRIPTORS] {
        check(&template, formats, CUSTOM_CASES);
    }
}

#[test]
fn what_a_source_and_a_descriptor_cannot_compare_is_said() {
    let left_out = "option features.enforce_naming_style = STYLE_LEGACY;";
    for text in CUSTOM_CASES.iter().map(|(old, ..)| *old).chain([left_out]) {
        let text = format!("{HEADER} {text}");
        let (old, new) = (&descriptor(&text), &source(&text));
        assert_eq!(all_changes(old, new), [""; 0], "{text}");
        assert!(has_uncompared_options(OldNew { old, new }), "{text}");
        assert!(!has_uncompared_options(OldNew { old: new, new }), "{text}");
    }

    for (_, text, _) in KNOWN_CASES {
        let text = format!("{HEADER} {text}");
        let (old, new) = (descriptor(&text), source(&text));
        assert!(
            !has_uncompared_options(OldNew {
                old: &old,
                new: &new
            }),
            "{text}"
        );
        assert!(schema(old).is_same(&schema(new)), "{text}");
    }
}

#[test]
fn a_source_is_only_the_same_as_a_descriptor_with_all_its_options() {
    for (old, new, changes) in CUSTOM_CASES {
        let (old, new) = (format!("{HEADER} {old}"), format!("{HEADER} {new}"));
        let stored = schema(descriptor(&old));
        assert!(stored.is_same(&schema(source(&old))), "{old}");

        // Descriptors omit extension range options.
        if !changes.is_empty() && !new.contains("extensions") {
            assert!(!stored.is_same(&schema(source(&new))), "{new}");
        }
    }
}

/// Values of an option, some of which compile to the same bytes.
const ZERO_CASES: &[&str] = &[
    "",
    "(secret) = false",
    "(care) = {}",
    "(care).masked = false",
    "(care) = { masked: false, tier: LOW, salt: '', rate: 0.0 }",
    "(care) = { masked: true }",
    "(care) = { masked: true, tier: 0 }",
    "(care) = { rate: -0.0 }",
    "(care) = { days: 0 }",
    "(care) = { choice: 0 }",
    "(care) = { steps: [0] }",
    "(care) = { names: [''] }",
    "(care) = { inner: {} }",
    "(care) = { inner: { masked: false } }",
    "(care) = { limits: {} }",
    "(care) = { limits: { key: 'a' } }",
    "(care) = { parts: { key: 'a' } }",
    "(care) = { parts: { key: 'a', value: { masked: false } } }",
    "(care) = { limits: { key: '', value: 0 }, masked: false }",
    "(care) = { hint: 'for compilers' }",
];

#[test]
fn a_source_is_the_same_as_a_descriptor_if_it_compiles_to_it() {
    let text = |option: &&str| {
        let statement = match *option {
            "" => String::new(),
            option => format!("option {option};"),
        };
        format!(
            "syntax = 'proto3';
            import 'google/protobuf/descriptor.proto';
            message M {{ {statement} }}
            enum Tier {{ LOW = 0; HIGH = 1; }}
            message Care {{
              bool masked = 1; Tier tier = 2; bytes salt = 3; double rate = 4; optional int32 days = 5;
              oneof one {{ int32 choice = 6; }} repeated int32 steps = 7; repeated string names = 8;
              Care inner = 9; map<string, int32> limits = 10; map<string, Care> parts = 11;
              string hint = 12 [retention = RETENTION_SOURCE];
            }}
            extend google.protobuf.MessageOptions {{ Care care = 50001; bool secret = 50002; }}"
        )
    };
    let texts: Vec<String> = ZERO_CASES.iter().map(text).collect();
    let stored: Vec<Schema> = texts.iter().map(|text| schema(descriptor(text))).collect();

    for (new, new_text) in texts.iter().enumerate() {
        let proposed = schema(source(new_text));
        for (old, registered) in stored.iter().enumerate() {
            let has_same_bytes = registered.pool() == stored[new].pool();
            let cases = [ZERO_CASES[old], ZERO_CASES[new]];
            assert_eq!(registered.is_same(&proposed), has_same_bytes, "{cases:?}");
        }
    }
}

/// Makes the first message of the compared file the root.
fn schema(pool: Pool) -> Schema {
    let file = pool.file_named(FILE).expect("the file");
    let root = pool.messages_of(file).next().expect("a message");
    Schema::new(pool.into(), root)
}

#[test]
fn encoded_options_without_a_definition_are_compared_as_bytes() {
    let with_option = |record: &[u8]| {
        let mut pool = descriptor("syntax = 'proto3'; service S {}");
        let options = &mut pool.services[0].options;
        options.add(OptionTarget::Service, WrittenOption::Encoded(record));
        pool
    };

    // Field 1000 changes from a number to a truncated string.
    assert_eq!(
        all_changes(
            &with_option(b"\xc0\x3e\x01"),
            &with_option(b"\xc2\x3e\x02a")
        ),
        [
            "(1000): 1 to absent",
            r#"(malformed): absent to {malformed: "\xc2>\x02a"}"#
        ]
    );
}

#[test]
fn huge_options_are_cut_and_still_differ() {
    let long = format!("b: [{}]", "1,".repeat(200_000));
    let deep = format!("{}{}", "b {".repeat(1_000), "}".repeat(1_000));
    for start in [long, deep] {
        let pools = OldNew { old: 1, new: 2 }
            .map(|end| source(&format!("option (a) = {{ {start} c: {end} }};")));
        let found = changes(pools.as_ref(), pools.as_ref().map(|pool| elements(pool)[0]));

        let OldNew { old, new } = found[0].texts();
        assert!(old != new && new.len() < 1_100, "{new}");
    }
}

#[test]
fn visibility_follows_the_keyword_and_the_default() {
    use Visibility::{Exported, Local};

    let types = "message A { message B {} export message C {} } local message D {}";
    let visibilities = |pool: &Pool| -> Vec<Visibility> {
        pool.messages
            .iter()
            .map(|message| message.visibility)
            .collect()
    };

    let text = format!("edition = '2024'; {types}");
    for pool in [source(&text), descriptor(&text)] {
        assert_eq!(visibilities(&pool), [Exported, Local, Exported, Local]);
    }

    let text = format!("{text} option features.default_symbol_visibility = LOCAL_ALL;");
    let pools = OldNew {
        old: &descriptor(&text),
        new: &source(&text),
    };
    assert_eq!(visibilities(pools.new), [Local, Local, Exported, Local]);
    assert!(!is_visibility_comparable(
        pools,
        pools.map(|pool| elements(pool)[1])
    ));
}

#[test]
fn meanings() {
    use OptionMeaning::{GeneratedCode, Harmless, Resolved, Unknown, Validation};

    for (option, expected) in [
        ("go_package", GeneratedCode("Go code")),
        (
            "features.(pb.cpp).legacy_closed_enum",
            GeneratedCode("C++ code"),
        ),
        ("features.(pb.java).utf8_validation", Resolved),
        ("(gnostic.openapi.v3.property)", Harmless),
        ("(buf.validate.field)", Validation),
        ("(go_type)", Unknown),
        ("debug_redact", Unknown),
    ] {
        assert_eq!(meaning(option), expected, "{option}");
    }
}

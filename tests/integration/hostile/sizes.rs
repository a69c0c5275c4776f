//! Large inputs, and small inputs that use a lot of memory.

use std::fs;

use super::{SMALL, descriptor_set, field};
use crate::support::scratch::Scratch;

/// Runs `inspect` with a memory limit. The program crashes if it needs more.
#[cfg(target_os = "linux")]
fn inspect_within(scratch: &Scratch, mib: u64, input: &str) -> super::Output {
    let limited = format!("ulimit -v {} && exec \"$0\" inspect \"$1\"", mib << 10);
    let mut shell = scratch.command("sh", ".");
    shell.args(["-c", &limited, env!("CARGO_BIN_EXE_protoward"), input]);

    let output = shell.output().expect("a shell");
    super::Output {
        exit: output.status.code(),
        text: String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned(),
    }
}

/// A message with many fields on one line.
fn fields(count: usize, field: impl Fn(usize) -> String) -> String {
    let numbers = (1..=count).map(|number| {
        if number < 19_000 {
            number
        } else {
            number + 1_000
        }
    });
    format!(
        "syntax = \"proto3\"; package a; message M {{{}}}\n",
        numbers.map(field).collect::<String>()
    )
}

#[test]
fn max_input_size() {
    let scratch = Scratch::new();
    scratch.write("small.proto", SMALL);
    scratch.write("large.proto", &format!("{SMALL}{}", "\n".repeat(2_000)));
    for command in ["check", "audit", "inspect"] {
        let more: &[&str] = if command == "check" {
            &["--against", "small.proto"]
        } else {
            &[]
        };
        let run = |size| {
            scratch.run_safely(
                &[&[command, "large.proto"], more, &["--max-input-size", size]].concat(),
            )
        };
        run("1K").exits_with(2, &["limit of 1K", "--max-input-size"]);
        run("2K").exits_with(2, &["limit of 2K"]);
        run("2057").exits_with(0, &[]);
        run("1G").exits_with(0, &[]);
        run("3G").exits_with(2, &["expected a number of bytes from 1 to 2G"]);
        run("many").exits_with(2, &["expected a number of bytes from 1 to 2G"]);
    }
}

#[test]
fn max_input_size_includes_imports() {
    let scratch = Scratch::new();
    for name in ["a", "b", "c"] {
        scratch.write(
            &format!("{name}.proto"),
            &format!("syntax = \"proto3\";{}\n", " ".repeat(700)),
        );
    }
    let imports = "import \"a.proto\";\nimport \"b.proto\";\nimport \"c.proto\";\n";
    scratch.write(
        "m.proto",
        &SMALL.replace("package", &format!("\n{imports}package")),
    );
    let run = |arg, size| scratch.run_safely(&["inspect", arg, "--max-input-size", size]);
    let error = "limit of 2K";
    run("m.proto", "2K").exits_with(2, &[error, "m.proto"]);
    run("tree:.", "2K").exits_with(2, &[error]);
    run("m.proto", "4K").exits_with(0, &[]);
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn declarations_are_counted_before_they_are_stored() {
    let scratch = Scratch::new();
    for tag in [0x1a, 0x22, 0x2a, 0x32, 0x3a] {
        scratch.write_bytes("a.binpb", descriptor_set(&[tag, 0].repeat(2_000_000)));
        scratch
            .inspect("a.binpb")
            .rejects("more than 900000 messages");
    }
    scratch.write_bytes("a.binpb", [0x0a, 0].repeat(2_000_001));
    scratch
        .inspect("a.binpb")
        .rejects("more than 900000 messages");
    // The limit includes the program itself, whose debug build has about 60 MiB.
    #[cfg(target_os = "linux")]
    inspect_within(&scratch, 80, "a.binpb").rejects("more than 900000 messages");
}

#[test]
fn long_names_of_packages_and_outer_messages() {
    let scratch = Scratch::new();
    let rejected = "long names count several times";
    let package = "a.".repeat(250_000) + "a";
    let file = [
        field(1, b"a.proto"),
        field(2, package.as_bytes()),
        field(4, &field(1, b"M")),
    ]
    .concat();
    scratch.write_bytes("a.binpb", field(1, &file));
    scratch.inspect("a.binpb").rejects(rejected);
    let nested = (0..20_000)
        .map(|at| format!("message N{at} {{}}\n"))
        .collect::<Vec<_>>()
        .concat();
    let text = format!(
        "syntax = \"proto3\"; message {} {{\n{nested}}}\n",
        "n".repeat(1_000_000)
    );
    scratch.write("a.proto", &text);
    scratch.inspect("a.proto").rejects(rejected);
    scratch.write("b.proto", &text.replace(&nested, "int32 x = 1;"));
    scratch.inspect("b.proto").exits_with(2, &[rejected]);
    scratch.write(
        "c.proto",
        &text
            .replace(&nested, "int32 x = 1;")
            .replace(&"n".repeat(900_000), ""),
    );
    scratch.inspect("c.proto").exits_with(0, &[]);
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn the_program_works_without_threads() {
    let scratch = Scratch::new();
    let fields = fields(3_000, |at| format!("int32 field_{at} = {at};"));
    scratch.write("history/1.proto", &fields);
    scratch.write(
        "new.proto",
        &fields.replace("int32 field_7 ", "string field_7 "),
    );
    let subject = |name: &str| {
        format!("[[subject]]\nname = \"{name}\"\nproposed = \"new.proto\"\nagainst = \"history\"\n")
    };
    scratch.write("protoward.toml", &(subject("one") + &subject("two")));
    // No machine has enough memory for this stack size, so no thread can be started.
    let without =
        |args: &[&str]| scratch.run(".", args, &[("RUST_MIN_STACK", "4611686018427387904")]);
    let args = ["check", "new.proto", "--against", "history", "--no-config"];
    without(&args).exits_with(1, &["`a.M.field_7`"]);
    without(&["check"]).exits_with(1, &["one: 1 breaking change", "two: 1 breaking change"]);
    for at in 2..=5 {
        scratch.write(
            &format!("history/{at}.proto"),
            &fields.replace("field_9 ", &format!("field_9{at}x ")),
        );
    }
    for args in [
        &["audit", "history", "--strategy", "FULL_TRANSITIVE"][..],
        &["audit", "history"],
    ] {
        let output = without(args);
        assert!(!output.text.contains("Usage"), "{}", output.text);
        assert_eq!(output.text, scratch.run(".", args, &[]).text);
    }
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn too_many_declarations_in_a_source() {
    let scratch = Scratch::new();
    let values = |count| {
        format!(
            "syntax = \"proto3\"; enum E {{ A = 0; {} }}",
            "A=0;".repeat(count)
        )
    };
    scratch.write("a.proto", &values(2_000_001));
    scratch
        .inspect("a.proto")
        .rejects("more than 2000000 messages, fields and values");
    #[cfg(target_os = "linux")]
    inspect_within(&scratch, 2_000, "a.proto").rejects("more than 2000000 messages");
}

#[test]
fn many_declarations() {
    check_declarations(2_000);
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn very_many_declarations_take_linear_time() {
    check_declarations(100_000);
}

/// Checks sources with `many` declarations of each kind.
fn check_declarations(many: usize) {
    let scratch = Scratch::new();
    let all = |part: &dyn Fn(usize) -> String| (0..many).map(part).collect::<Vec<_>>().concat();
    let methods = all(&|number| format!("rpc R{number}(M) returns (M);"));
    let values = all(&|number| format!("V{number} = {number};"));
    let messages = all(&|number| format!("message N{number} {{}}"));
    for text in [
        fields(many, |number| format!("int32 f{number} = {number};")),
        fields(many, |number| {
            format!("oneof o{number} {{ N f{number} = {number}; }}")
        }) + "message N {}",
        fields(many / 4, |number| {
            format!("map<int32, M> f{number} = {number};")
        }),
        format!("{SMALL} service S {{{methods}}}"),
        format!("{SMALL} enum E {{{values}}}"),
        format!("{SMALL}{messages}"),
        format!(
            "{SMALL} message R {{ reserved {}; }}",
            (1..many)
                .map(|number| format!("{}", number * 2))
                .collect::<Vec<_>>()
                .join(",")
        ),
    ] {
        scratch.write("a.proto", &text);
        scratch
            .run_safely(&[
                "check",
                "a.proto",
                "--against",
                "a.proto",
                "--profile",
                "pulsar",
                "--root",
                "a.M",
            ])
            .exits_with(0, &["no schema changes"]);
    }
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn many_findings_in_one_line() {
    let scratch = Scratch::new();
    let of = |kind: &'static str| {
        fields(1_500, move |at| {
            format!("{kind} {}{at} = {at};", "a".repeat(1_000))
        })
    };
    scratch.write("1.proto", &of("int32"));
    scratch.write("2.proto", &of("string"));
    for format in ["text", "github", "sarif"] {
        let output = scratch.run_safely(&[
            "check",
            "2.proto",
            "--against",
            "1.proto",
            "--format",
            format,
        ]);
        assert_eq!(output.exit, Some(1));
        assert!(output.text.contains("TYPE_CHANGED"), "{format}");
    }
}

#[test]
fn errors_about_long_names_are_short() {
    let scratch = Scratch::new();
    let long = "a".repeat(300_000);
    let native = |root: &str| {
        format!(
            "{{\"fileDescriptorSet\":\"\",\"rootMessageTypeName\":\"{root}\",\"rootFileDescriptorName\":\"a\"}}"
        )
    };
    for (file, text) in [
        ("a.proto", format!("{SMALL} message X {{ {long} a = 1; }}")),
        (
            "a.proto",
            format!("{SMALL} message {long} {{}} message {long} {{}}"),
        ),
        ("a.proto", format!("{SMALL} {long}")),
        ("a.json", format!("[\"{long}\"]")),
        ("a.json", format!("{{\"type\":\"{long}\",\"data\":\"\"}}")),
        (
            "a.json",
            format!("{{\"schemaType\":\"{long}\",\"schema\":\"\"}}"),
        ),
        ("a.json", native(&long)),
        ("a.json", format!("\"{long}\"")),
        ("a.binpb", format!("\n\u{3}{long}")),
    ] {
        scratch.write(file, &text);
        let output = scratch.inspect(file);
        assert!(matches!(output.exit, Some(2 | 3)), "{:?}", output.exit);
        assert!(
            output.text.len() < 10_000,
            "{} bytes of {}…",
            output.text.len(),
            &output.text[..300]
        );
        fs::remove_file(scratch.path.join(file)).expect("a file");
    }
}

#[test]
fn invalid_base64_and_arrays() {
    check_invalid_data(10_000);
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn long_invalid_base64_and_arrays() {
    check_invalid_data(1_000_000);
}

/// Inspects native data with millions or thousands of invalid characters or numbers.
fn check_invalid_data(many: usize) {
    let scratch = Scratch::new();
    let native = |set: &str| {
        format!(
            "{{\"fileDescriptorSet\":{set},\"rootMessageTypeName\":\"a\",\"rootFileDescriptorName\":\"a\"}}"
        )
    };
    for set in [
        format!("\"{}\"", "A".repeat(8 * many)),
        format!("\"{}\"", "\\u0041".repeat(many)),
        format!("\"{}\"", "=".repeat(4 * many)),
        format!("\"{}\"", "AAA= \\n".repeat(many / 2)),
        format!("[{}1]", "-1,".repeat(2 * many)),
        format!("[{}", "1,".repeat(2 * many)),
    ] {
        scratch.write("a.json", &native(&set));
        let output = scratch.inspect("a.json");
        assert!(
            matches!(output.exit, Some(2 | 3)) && output.text.len() < 2_000,
            "{}",
            output.text
        );
    }
    scratch.write(
        "a.json",
        &format!("[{}1]", r#"{"schema":"","version":1},"#.repeat(200_000)),
    );
    scratch
        .inspect("a.json")
        .rejects("more than 100000 versions");
}

#[test]
fn invalid_locations_take_linear_time() {
    let scratch = Scratch::new();
    // Locations of the message whose spans have two numbers instead of three or four. The last one is valid.
    let nowhere = field(1, b"\x0a\x02\x04\x00\x12\x02\x05\x05").repeat(200_000);
    let somewhere = field(1, b"\x0a\x02\x04\x00\x12\x03\x06\x00\x09");
    let fields = |kind: u8| {
        let all = (1..=3_000).map(|at: u16| {
            let [low, high] = [at % 128, at / 128].map(|digit| digit.to_le_bytes()[0]);
            let number = [0x18, low | 0x80, high];
            field(
                2,
                &[
                    &field(1, format!("f{at}").as_bytes())[..],
                    &number,
                    &[0x20, 1, 0x28, kind],
                ]
                .concat(),
            )
        });
        all.collect::<Vec<_>>().concat()
    };
    for (name, kind) in [("old.binpb", 5), ("new.binpb", 17)] {
        let info = field(9, &[&nowhere[..], &somewhere].concat());
        let file = [
            field(1, b"a.proto"),
            field(4, &[field(1, b"M"), fields(kind)].concat()),
            info,
        ]
        .concat();
        scratch.write_bytes(name, field(1, &file));
    }
    let output = scratch.run_safely(&[
        "check",
        "new.binpb",
        "--against",
        "old.binpb",
        "--strategy",
        "BACKWARD",
    ]);
    output.exits_with(1, &["a.proto:7:1", "2988 more", "3000 breaking changes"]);
}

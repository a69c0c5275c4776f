//! In a large repository, a change that only adds things is checked without reading all files. That must not change the report.

use std::fmt::Write as _;
use std::fs;

use serde_json::Value;

use crate::support::random::{Random, repeat};
use crate::support::scratch::Scratch;

/// How many files can import each other.
const FILES: usize = 12;

/// What a file looks like follows from these numbers. A change replaces one of them.
type Choices = [usize; 10];

fn path(at: usize, choices: &Choices) -> String {
    let directory = ["a", "a", "b", "a/c", "tests"][choices[0] % 5];
    format!("repo/{directory}/f{}.proto", name(at, choices))
}

/// Some files are copies of others.
fn name(at: usize, choices: &Choices) -> usize {
    if choices[1].is_multiple_of(5) {
        at / 2
    } else {
        at
    }
}

fn text(at: usize, choices: &Choices) -> String {
    let [
        _,
        _,
        package,
        import,
        usage,
        scalar,
        value,
        extra,
        comment,
        _,
    ] = *choices;
    let own = name(at, choices);
    let package = if package.is_multiple_of(12) {
        9
    } else {
        own % 4
    };
    let mut out = format!("syntax = 'proto2'; package p{package}; // {comment}\n");
    let mut field = String::new();
    if import % 3 > 0 {
        let other = import / 3
            % if import.is_multiple_of(11) {
                FILES
            } else {
                own.max(1)
            };
        let public = if usage.is_multiple_of(7) {
            "public"
        } else {
            ""
        };
        let _ = writeln!(out, "import {public} 'f{other}.proto';");
        field = format!(
            "optional p{}.{}{other} other = 2;",
            other % 4,
            ["M", "E"][usage % 2]
        );
        if usage.is_multiple_of(5) {
            let _ = writeln!(
                out,
                "extend p{}.M{other} {{ optional int{} x{own} = 100; }}",
                other % 4,
                [32, 64][scalar % 2]
            );
        }
    }
    let scalar = ["int32", "int64", "string"][scalar % 3];
    let _ = writeln!(
        out,
        "message M{own} {{ optional {scalar} a = 1; {field} extensions 100; }}"
    );
    let _ = writeln!(out, "enum E{own} {{ A{own} = {}; B{own} = 5; }}", value % 2);
    let _ = match extra % 12 {
        0 => writeln!(out, "message {{"),
        1..=3 => writeln!(
            out,
            "service S{own} {{ rpc Get(M{own}) returns (M{own}); }}"
        ),
        4..=6 => writeln!(out, "message Shared {{ optional {scalar} a = 1; }}"),
        7 => writeln!(
            out,
            "import 'google/protobuf/any.proto'; message U{own} {{ optional google.protobuf.Any a = 1; }}"
        ),
        8 => writeln!(
            out,
            "import 'missing.proto'; message U{own} {{ optional p1.M1 a = 1; }}"
        ),
        _ => Ok(()),
    };
    out
}

fn write(scratch: &Scratch, files: &[Choices]) {
    for (at, choices) in files
        .iter()
        .enumerate()
        .filter(|(_, choices)| choices[9] % 6 > 0)
    {
        scratch.write(&path(at, choices), &text(at, choices));
    }
}

fn large_repository() -> Scratch {
    let scratch = Scratch::with_repository();
    for at in 0..200 {
        scratch.write(
            &format!("repo/a/more/{at}.proto"),
            &format!("message More{at} {{}}"),
        );
    }
    scratch
}

#[test]
fn extensions_affect_files_that_do_not_import_them() {
    let scratch = large_repository();
    scratch.commit(&[("broken.proto", "service S { rpc Get(X) returns (X); }")]);
    scratch
        .check("repo", &[])
        .exits_with(0, &["no declaration has changed"]);
    let import = "import 'google/protobuf/descriptor.proto';";
    let extension = |kind| {
        format!("{import} extend google.protobuf.FileOptions {{ optional {kind} e = 5000; }}")
    };
    let user =
        format!("{import} message U {{ optional google.protobuf.FileDescriptorProto file = 1; }}");
    scratch.commit(&[("e.proto", &extension("int32")), ("u.proto", &user)]);
    scratch.write("repo/e.proto", &extension("string"));
    scratch
        .check("repo", &["--profile=wire"])
        .exits_with(1, &["from int32 to string"]);
}

#[test]
fn a_built_in_import_does_not_hide_a_repaired_file() {
    let scratch = large_repository();
    let user =
        "import 'google/protobuf/any.proto'; message U { optional google.protobuf.Any a = 1; }";
    scratch.commit(&[("u.proto", user), ("broken.proto", "message {")]);
    scratch.write("repo/broken.proto", "message Repaired {}");
    compare_with_reading_all(&scratch, &[".", "--format=json", "--against", "git:HEAD"]);
}

#[test]
fn skipping_unaffected_files_changes_nothing() {
    let scratch = large_repository();
    let mut files = [[0; 10]; FILES];
    let mut change = |random: &mut Random, count: usize| {
        for (at, choices) in files.iter().enumerate() {
            let _ = fs::remove_file(scratch.path.join(path(at, choices)));
        }
        for _ in 0..count {
            files[random.below(FILES)][random.below(10)] = random.below(1 << 20);
        }
        write(&scratch, &files);
        scratch.git("repo", &["add", "."]);
    };
    repeat(40, |random| {
        change(random, 2_000);
        scratch.commit(&[]);
        let count = 1 + random.below(4);
        change(random, count);
        let options: [&[&str]; 5] = [
            &["."],
            &["a"],
            &[".", "--staged"],
            &[".", "--exclude=p0"],
            &[".", "-Ia"],
        ];
        let profile = random.pick(&["--profile=wire", "--profile=pulsar"]);
        let args = [
            *random.pick(&options),
            &[profile, "--format=json", "--against", "git:HEAD"],
        ]
        .concat();
        compare_with_reading_all(&scratch, &args);
    });
}

/// Whether some proposed files were not read.
fn compare_with_reading_all(scratch: &Scratch, args: &[&str]) -> bool {
    let run = |more: &[&str]| {
        let text = scratch.check("repo", &[args, more].concat()).text;
        let (json, errors) = text.split_once("\n}\n").expect(&text);
        let mut report: Value = serde_json::from_str(&format!("{json}}}")).expect(&text);
        report["stderr"] = errors.into();
        report
    };
    // With two versions, all files are read. Only the latest one is compared.
    let (mut report, complete) = (run(&[]), run(&["git:HEAD"]));
    let (subject, all) = (&mut report["subjects"][0], &complete["subjects"][0]);
    assert!(
        all["unread"] == 0 && complete.to_string().contains("\"existing\""),
        "{complete:#}"
    );
    let has_unread = subject["unread"] != 0;
    // What a file declares, and so whether it is excluded, is only known if it is read.
    for count in ["unread", "files", "excluded", "messages", "services"]
        .iter()
        .filter(|_| has_unread)
    {
        subject[count] = all[count].clone();
    }
    assert!(
        report == complete,
        "{report:#}\nwith all files:\n{complete:#}"
    );
    has_unread
}

/// What can be added to a file, and after which comment. `#` is the number of the file. Some of it breaks other files.
const ADDITIONS: [(&str, &str); 14] = [
    ("/*fields*/", "optional string note = 5;"),
    ("/*fields*/", "optional Shared more = 6;"),
    ("/*fields*/", "optional int32 old = 7 [deprecated = true];"),
    ("/*fields*/", "message Shared { optional string a = 1; }"),
    ("/*fields*/", "message Inner {}"),
    ("/*values*/", "C# = 6;"),
    ("/*methods*/", "rpc Put(M#) returns (M#);"),
    ("/*types*/", "message New# {}"),
    ("/*types*/", "message Shared { optional string a = 1; }"),
    ("/*types*/", "enum Shared { SHARED# = 0; }"),
    ("/*types*/", "message p {}"),
    ("/*types*/", "message M0 {}"),
    ("/*types*/", "import public 'other.proto';"),
    ("/*types*/", "import public 'f0.proto';"),
];

/// A file that uses the types of an earlier one, and `p.Shared` by a name that other types can hide.
fn importing(at: usize, random: &mut Random) -> String {
    let syntax = if at < FILES / 2 { "proto3" } else { "proto2" };
    let (other, public) = (random.below(at.max(1)), random.pick(&["", "public"]));
    let shared = random.pick(&["Shared", "p.Shared", ".p.Shared"]);
    let (import, fields) = match at {
        0 => (String::new(), String::new()),
        _ => (
            format!("import {public} 'f{other}.proto';"),
            format!("optional M{other} m = 2; optional E{other} e = 3;"),
        ),
    };
    format!(
        "syntax = '{syntax}'; package p.q; import 'shared.proto'; {import} /*types*/
        message M{at} {{ optional {shared} shared = 1; {fields} /*fields*/ }}
        enum E{at} {{ A{at} = 0; /*values*/ }}
        service S{at} {{ rpc Get(M{at}) returns (M{at}); /*methods*/ }}"
    )
}

#[test]
fn reading_only_files_with_additions_changes_nothing() {
    let scratch = large_repository();
    let shared =
        |package, kind| format!("package {package}; message Shared {{ optional {kind} a = 1; }}");
    scratch.commit(&[
        ("shared.proto", &shared("p", "int32")),
        ("other.proto", &shared("p.q", "bytes")),
    ]);
    let (mut partial, mut complete) = (0, 0);
    repeat(60, |random| {
        let mut files: Vec<String> = (0..FILES).map(|at| importing(at, random)).collect();
        let write = |files: &[String]| {
            for (at, text) in files.iter().enumerate() {
                scratch.write(&format!("repo/f{at}.proto"), text);
            }
            scratch.git("repo", &["add", "."]);
        };
        write(&files);
        scratch.commit(&[]);
        for _ in 0..=random.below(2) {
            let (at, (place, text)) = (random.below(FILES), random.pick(&ADDITIONS));
            files[at] = files[at].replace(place, &text.replace('#', &at.to_string()));
        }
        write(&files);
        let option = random.pick(&[
            "--staged",
            "--profile=wire",
            "--profile=api",
            "--strategy=BACKWARD",
        ]);
        let args = [".", option, "--format=json", "--against", "git:HEAD"];
        *if compare_with_reading_all(&scratch, &args) {
            &mut partial
        } else {
            &mut complete
        } += 1;
    });
    assert!(
        partial >= 10 && complete >= 5,
        "{partial} partial and {complete} complete readings"
    );
}

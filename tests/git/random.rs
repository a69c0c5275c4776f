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

fn path(index: usize, choices: &Choices) -> String {
    let directory = ["a", "a", "b", "a/c", "tests"][choices[0] % 5];
    format!("repo/{directory}/f{}.proto", name(index, choices))
}

/// Some files are copies of others.
fn name(index: usize, choices: &Choices) -> usize {
    if choices[1].is_multiple_of(5) {
        index / 2
    } else {
        index
    }
}

fn text(index: usize, choices: &Choices) -> String {
    let [_, _, package, _, _, scalar, value, extra, comment, _] = *choices;
    let id = name(index, choices);
    let package = if package.is_multiple_of(12) {
        9
    } else {
        id % 4
    };

    let mut out = format!("syntax = 'proto2'; package p{package}; // {comment}\n");
    let field = write_import(&mut out, id, choices).unwrap_or_default();

    let scalar = ["int32", "int64", "string"][scalar % 3];
    let _ = writeln!(
        out,
        "message M{id} {{ optional {scalar} a = 1; {field} extensions 100; }}"
    );
    let _ = writeln!(out, "enum E{id} {{ A{id} = {}; B{id} = 5; }}", value % 2);
    let _ = match extra % 12 {
        0 => writeln!(out, "message {{"),
        1..=3 => writeln!(out, "service S{id} {{ rpc Get(M{id}) returns (M{id}); }}"),
        4..=6 => writeln!(out, "message Shared {{ optional {scalar} a = 1; }}"),
        7 => writeln!(
            out,
            "import 'google/protobuf/any.proto'; \
             message U{id} {{ optional google.protobuf.Any a = 1; }}"
        ),
        8 => writeln!(
            out,
            "import 'missing.proto'; message U{id} {{ optional p1.M1 a = 1; }}"
        ),
        _ => Ok(()),
    };
    out
}

/// Writes the import of another file, and sometimes an extension of its message. Returns a field
/// that uses one of its types, or `None` if the choices ask for no import.
fn write_import(out: &mut String, id: usize, choices: &Choices) -> Option<String> {
    let [_, _, _, import, usage, scalar, ..] = *choices;
    if import.is_multiple_of(3) {
        return None;
    }

    let candidates = if import.is_multiple_of(11) {
        FILES
    } else {
        id.max(1)
    };
    let other = import / 3 % candidates;
    let public = if usage.is_multiple_of(7) {
        "public"
    } else {
        ""
    };
    let _ = writeln!(out, "import {public} 'f{other}.proto';");

    let package = other % 4;
    if usage.is_multiple_of(5) {
        let bits = [32, 64][scalar % 2];
        let _ = writeln!(
            out,
            "extend p{package}.M{other} {{ optional int{bits} x{id} = 100; }}"
        );
    }

    let prefix = ["M", "E"][usage % 2];
    Some(format!("optional p{package}.{prefix}{other} other = 2;"))
}

fn write(scratch: &Scratch, files: &[Choices]) {
    for (index, choices) in files
        .iter()
        .enumerate()
        .filter(|(_, choices)| choices[9] % 6 > 0)
    {
        scratch.write(&path(index, choices), &text(index, choices));
    }
}

fn large_repository() -> Scratch {
    let scratch = Scratch::with_repository();
    for index in 0..200 {
        scratch.write(
            &format!("repo/a/more/{index}.proto"),
            &format!("message More{index} {{}}"),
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
        for (index, choices) in files.iter().enumerate() {
            let _ = fs::remove_file(scratch.path.join(path(index, choices)));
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
fn importing(index: usize, random: &mut Random) -> String {
    let syntax = if index < FILES / 2 {
        "proto3"
    } else {
        "proto2"
    };
    let (other, public) = (random.below(index.max(1)), random.pick(&["", "public"]));
    let shared = random.pick(&["Shared", "p.Shared", ".p.Shared"]);
    let (import, fields) = match index {
        0 => (String::new(), String::new()),
        _ => (
            format!("import {public} 'f{other}.proto';"),
            format!("optional M{other} m = 2; optional E{other} e = 3;"),
        ),
    };
    format!(
        "syntax = '{syntax}'; package p.q; import 'shared.proto'; {import} /*types*/
        message M{index} {{ optional {shared} shared = 1; {fields} /*fields*/ }}
        enum E{index} {{ A{index} = 0; /*values*/ }}
        service S{index} {{ rpc Get(M{index}) returns (M{index}); /*methods*/ }}"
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
        let mut files: Vec<String> = (0..FILES).map(|index| importing(index, random)).collect();
        let write = |files: &[String]| {
            for (index, text) in files.iter().enumerate() {
                scratch.write(&format!("repo/f{index}.proto"), text);
            }
            scratch.git("repo", &["add", "."]);
        };
        write(&files);
        scratch.commit(&[]);
        for _ in 0..=random.below(2) {
            let (index, (place, text)) = (random.below(FILES), random.pick(&ADDITIONS));
            files[index] = files[index].replace(place, &text.replace('#', &index.to_string()));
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

//! In a large repository, the old versions of unaffected files are not read. That must not change the report.

use std::fmt::Write as _;
use std::fs;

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
    if choices[1].is_multiple_of(5) { at / 2 } else { at }
}

fn text(at: usize, choices: &Choices) -> String {
    let [_, _, package, import, usage, scalar, value, extra, comment, _] = *choices;
    let own = name(at, choices);
    let package = if package.is_multiple_of(12) { 9 } else { own % 4 };
    let mut out = format!("syntax = 'proto2'; package p{package}; // {comment}\n");
    let mut field = String::new();
    if import % 3 > 0 {
        let other = import / 3 % if import.is_multiple_of(11) { FILES } else { own.max(1) };
        let public = if usage.is_multiple_of(7) { "public" } else { "" };
        let _ = writeln!(out, "import {public} 'f{other}.proto';");
        field = format!("optional p{}.{}{other} other = 2;", other % 4, ["M", "E"][usage % 2]);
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
    let _ = writeln!(out, "message M{own} {{ optional {scalar} a = 1; {field} extensions 100; }}");
    let _ = writeln!(out, "enum E{own} {{ A{own} = {}; B{own} = 5; }}", value % 2);
    let _ = match extra % 12 {
        0 => writeln!(out, "message {{"),
        1..=3 => writeln!(out, "service S{own} {{ rpc Get(M{own}) returns (M{own}); }}"),
        4..=6 => writeln!(out, "message Shared {{ optional {scalar} a = 1; }}"),
        7 => writeln!(
            out,
            "import 'google/protobuf/any.proto'; message U{own} {{ optional google.protobuf.Any a = 1; }}"
        ),
        8 => writeln!(out, "import 'missing.proto'; message U{own} {{ optional p1.M1 a = 1; }}"),
        _ => Ok(()),
    };
    out
}

fn write(scratch: &Scratch, files: &[Choices]) {
    for (at, choices) in files.iter().enumerate().filter(|(_, choices)| choices[9] % 6 > 0) {
        scratch.write(&path(at, choices), &text(at, choices));
    }
}

fn large_repository() -> Scratch {
    let scratch = Scratch::with_repository();
    for at in 0..200 {
        scratch.write(&format!("repo/a/more/{at}.proto"), &format!("message More{at} {{}}"));
    }
    scratch
}

#[test]
fn extensions_affect_files_that_do_not_import_them() {
    let scratch = large_repository();
    scratch.commit(&[("broken.proto", "service S { rpc Get(X) returns (X); }")]);
    scratch.check("repo", &[]).is(0, &["no declaration has changed"]);
    let import = "import 'google/protobuf/descriptor.proto';";
    let extension =
        |kind| format!("{import} extend google.protobuf.FileOptions {{ optional {kind} e = 5000; }}");
    let user = format!("{import} message U {{ optional google.protobuf.FileDescriptorProto file = 1; }}");
    scratch.commit(&[("e.proto", &extension("int32")), ("u.proto", &user)]);
    scratch.write("repo/e.proto", &extension("string"));
    scratch.check("repo", &["--profile=wire"]).is(1, &["from int32 to string"]);
}

#[test]
fn skipping_unaffected_files_changes_nothing() {
    let scratch = large_repository();
    let mut files = [[0; 10]; FILES];
    let mut change = |random: &mut Random, count: usize| {
        for (at, choices) in files.iter().enumerate() {
            let _ = fs::remove_file(scratch.0.join(path(at, choices)));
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
        let options: [&[&str]; 5] =
            [&["."], &["a"], &[".", "--staged"], &[".", "--exclude=p0"], &[".", "-Ia"]];
        let profile = random.pick(&["--profile=wire", "--profile=pulsar"]);
        let args = [*random.pick(&options), &[profile, "--format=json", "--against", "git:HEAD"]].concat();
        // With two versions, all files are read. Only the latest one is compared.
        let complete = scratch.check("repo", &[&args[..], &["git:HEAD"]].concat());
        assert!(complete.text.contains("\"existing\""), "{}", complete.text);
        let text = scratch.check("repo", &args).text;
        assert!(text == complete.text, "{text}\nwith all files:\n{}", complete.text);
    });
}

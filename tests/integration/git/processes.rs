//! Counts git processes, and makes each of them fail in turn.

use std::os::unix::fs::PermissionsExt;
use std::{env, fs};

use super::record_source;
use crate::support::random::is_small_sample;
use crate::support::scratch::{Output, Scratch};

/// Logs each command, and runs `$FAULT` instead of `$VICTIM`.
const WRAPPER: &str = r#"#!/bin/sh
PATH=${PATH#*:}
printf '%s\n' "$*" >> "$LOG"
if [ "$*" = "$VICTIM" ]; then eval "$FAULT"; fi
exec git "$@"
"#;

const FAULTS: [&str; 3] = [
    "echo 'fatal: injected' >&2; exit 128",
    "kill -9 $$",
    r#"git "$@" < /dev/null | head -c 30; kill -9 $$"#,
];

/// Creates a branch that replaces the `old` files with the `new` ones.
fn branch(old: &[(&str, &str)], new: &[(&str, &str)]) -> Scratch {
    let scratch = Scratch::with_repository();
    scratch.write("bin/git", WRAPPER);
    fs::set_permissions(
        scratch.path.join("bin/git"),
        fs::Permissions::from_mode(0o755),
    )
    .expect("a script");

    scratch.commit(old);
    scratch.git("repo", &["checkout", "-qb", "topic"]);
    scratch.git("repo", &["rm", "-qr", "."]);
    scratch.commit(new);
    scratch
}

/// Runs a check, and also returns its git commands.
fn check(scratch: &Scratch, args: &[&str], victim: &str, fault: &str) -> (Output, Vec<String>) {
    let top = scratch.path.display();
    let path = format!("{top}/bin:{}", env::var("PATH").expect("a path"));
    let log = format!("{top}/log");
    scratch.write("log", "");

    let output = scratch.check_with(
        "repo",
        args,
        &[
            ("PATH", &path),
            ("LOG", &log),
            ("VICTIM", victim),
            ("FAULT", fault),
        ],
    );
    let commands = fs::read_to_string(log).expect("a log");
    assert!(!commands.is_empty(), "the wrapper did not run");
    (output, commands.lines().map(str::to_owned).collect())
}

#[test]
fn one_break_needs_few_commands() {
    let scratch = branch(
        &[("a.proto", &record_source("int32"))],
        &[("a.proto", &record_source("string"))],
    );
    let (output, commands) = check(&scratch, &[], "", "");
    output.exits_with(1, &["TYPE_CHANGED"]);
    assert!(commands.len() <= 12, "{commands:#?}");
}

#[test]
fn moves_and_hotfixes_need_no_commands_of_their_own() {
    let record =
        |fields: &str| format!("syntax = 'proto3'; message Rec {{ int32 a = 1; {fields} }}");
    let scratch = branch(
        &[("a.proto", &record("bool b = 2;"))],
        &[("a.proto", &record(""))],
    );
    let mut path = "a.proto".to_owned();
    for minor in 0..10 {
        let moved = format!("{}/a.proto", "x".repeat(minor + 1));
        scratch.git("repo", &["rm", "-q", &path]);
        scratch.commit(&[(&moved, &record(""))]);
        scratch.git("repo", &["tag", &format!("v1.{minor}.0")]);
        scratch.commit(&[("notes.txt", &moved)]);
        scratch.git("repo", &["tag", &format!("v1.{minor}.0-1")]);
        path = moved;
    }
    scratch.git("repo", &["branch", "-f", "main"]);
    scratch.commit(&[(&path, &record("string c = 2;"))]);

    let (output, commands) = check(&scratch, &[], "", "");
    output.exits_with(1, &["NUMBER_REUSED"]);
    // A git before 2.36 refuses the first `cat-file`.
    assert!(commands.len() <= 11, "{commands:#?}");
}

#[test]
fn a_failing_command_never_hides_a_break() {
    let [old, new] = &["int32", "string"].map(record_source);
    let [old_avro, new_avro] = &["int", "string"].map(|field_type| format!(r#"{{"type": "record", "name": "R", "fields": [{{"name": "a", "type": "{field_type}"}}]}}"#));
    let branches = [
        branch(&[("api/a.proto", old)], &[("api/a.proto", new)]),
        branch(&[("idl/a.proto", old)], &[("api/a.proto", new)]),
        branch(&[("idl/a.avsc", old_avro)], &[("api/a.avsc", new_avro)]),
        branch(
            &[("api/v1.proto", old)],
            &[("api/v1.proto", old), ("api/v2.proto", new)],
        ),
    ];

    for scratch in &branches {
        scratch.git("repo", &["tag", "v1", "main"]);
        for args in [&[][..], &["api"], &["git:topic", "--against", "v*"]] {
            let (output, commands) = check(scratch, args, "", "");
            output.exits_with(1, &[]);
            let step = if is_small_sample() { 7 } else { 1 };
            for (victim, fault) in itertools::iproduct!(&commands, FAULTS).step_by(step) {
                let (output, _) = check(scratch, args, victim, fault);
                assert!(
                    matches!(output.exit, Some(1..=3)),
                    "{args:?}, `{fault}` for `{victim}`:\n{}",
                    output.text
                );
            }
        }
    }
}

const HEAT: &str = "syntax = 'proto3'; package units; message Heat { int32 degrees = 1; }";
const KILN: &str =
    "syntax = 'proto3'; import 'units/heat.proto'; message Kiln { units.Heat heat = 1; }";

/// Creates a branch that breaks an import of two subjects, whose saved versions have the given `copies` of it.
fn branch_with_saved_versions(copies: &[&str]) -> Scratch {
    let settings = "subject = [
        { name = 'one', proposed = 'one/kiln.proto', against = 'saved/one' },
        { name = 'two', proposed = 'two/kiln.proto', against = 'saved/two' },
    ]";
    let kilns = [
        "one/kiln.proto",
        "two/kiln.proto",
        "saved/one/v1/kiln.proto",
        "saved/two/v1/kiln.proto",
    ];
    let mut files = Vec::from_iter(kilns.map(|path| (path, KILN)));
    files.extend(copies.iter().map(|&path| (path, HEAT)));
    files.push(("protoward.toml", settings));

    let broken = HEAT.replace("int32", "string");
    let with_heat = |text| [&files[..], &[("units/heat.proto", text)]].concat();
    branch(&with_heat(HEAT), &with_heat(&broken))
}

#[test]
fn one_log_serves_all_saved_versions_that_lack_an_import() {
    let logs = |scratch: &Scratch| {
        let (output, commands) = check(scratch, &["one", "two"], "", "");
        output.exits_with(1, &["TYPE_CHANGED"]);
        commands
            .iter()
            .filter(|command| command.contains("--topo-order"))
            .count()
    };
    let complete = [
        "saved/one/v1/units/heat.proto",
        "saved/two/v1/units/heat.proto",
    ];
    assert_eq!(logs(&branch_with_saved_versions(&complete)), 0);
    assert_eq!(logs(&branch_with_saved_versions(&[])), 1);
}

#[test]
fn a_failing_command_never_hides_a_break_in_an_unsaved_import() {
    let scratch = branch_with_saved_versions(&[]);
    let (_, commands) = check(&scratch, &["one"], "", "");
    for victim in &commands {
        let (output, _) = check(&scratch, &["one"], victim, FAULTS[0]);
        assert!(
            matches!(output.exit, Some(1..=3)),
            "`{victim}`:\n{}",
            output.text
        );
    }
}

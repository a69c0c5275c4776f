//! No text from the checkout reaches a log as a command for the CI runner.

use crate::support::scratch::Scratch;

const ATTACK: &str = "::error::forged ##[error]a ###vso[task.complete]b ##teamcity[c]";

/// Puts commands into file, branch and tag names, comments, values, imports, settings and reasons.
fn hostile_checkout() -> Scratch {
    let scratch = Scratch::with_repository();
    let quoted = format!("\"{ATTACK}\\n{ATTACK}\u{202e}\"");
    let commit = |proto_type: &str, avro_type: &str| {
        let proto = format!(
            "syntax = 'proto2'; import '{ATTACK}';\n\
             message M {{ optional {proto_type} a = 1 [json_name = '{ATTACK}']; // {ATTACK}\n\
             optional {proto_type} b = 2; optional {proto_type} c = 3;\n\
             optional string d = 4 [default = '{proto_type} {ATTACK}']; }}\n"
        );
        let avro = format!(
            r#"{{"type": "record", "name": "R", "fields": [{{"name": "a", "type": "{avro_type}", "doc": {quoted}, {quoted}: "{avro_type}"}}]}}"#
        );
        scratch.commit(&[
            (&format!("{ATTACK}.proto"), &proto),
            (&format!(" \n{ATTACK}\u{202e}\x1b.avsc"), &avro),
        ]);
    };
    commit("int32", "int");
    scratch.git("repo", &["tag", "v1+##vso\u{202e}"]);
    scratch.git("repo", &["checkout", "-qb", "##vso"]);
    commit("string", "string");

    scratch.commit(&[
        ("protoward.toml", &format!("# {ATTACK}\n[[allow]]\nelement = 'M.b'\nreason = {quoted}\n[[subject]]\nname = {quoted}\n")),
        (&format!(".protoward/{ATTACK}.toml"), &format!(
            "reason = {quoted}\n[[break]]\nrule = 'TYPE_CHANGED'\nelement = 'M.c'\n\
             changes = [{{ property = 'type', to = 'string' }}]\n")),
        (&format!("{ATTACK}/invalid.proto"), ATTACK),
        ("invalid.toml", &format!("{quoted} = 1")),
        ("buf.yaml", &format!("version: v1\nbreaking:\n  ignore: [{quoted}]\n")),
    ]);
    scratch.git("repo", &["tag", "v2"]);
    scratch
}

/// Runs the program, asserts that its output has no command, and returns the output.
#[track_caller]
fn run(scratch: &Scratch, args: &[&str]) -> String {
    let text = scratch.run("repo", args, &[]).text;
    for marker in ["##[", "##vso[", "##teamcity[", "\u{202e}", "\x1b", "\r"] {
        assert!(
            !text.contains(marker),
            "{args:?} prints {marker:?}:\n{text}"
        );
    }
    for line in text.lines() {
        assert!(
            !line.trim_start().starts_with("::error::"),
            "{args:?}: {line}"
        );
    }
    text
}

#[test]
fn no_command_or_format_prints_runner_commands() {
    let scratch = hostile_checkout();
    let file = format!("./{ATTACK}.proto");
    let check_formats = "text short markdown json github gitlab sarif junit broker";
    let commands: [(&[&str], &str); 7] = [
        (&["check"], check_formats.trim_end_matches(" broker")),
        (
            &["check", &file, "--profile", "pulsar", "--root", "M"],
            check_formats,
        ),
        (&["check", "--config", "invalid.toml"], check_formats),
        (&["diff"], "text markdown json"),
        (&["audit", "git:v*"], "text short markdown json html"),
        (&["inspect", &file], "text json"),
        (&["accept", "--fix", "--reason", ATTACK], "text"),
    ];
    for (command, formats) in commands {
        for format in formats.split(' ') {
            let args = [command, &["-v", "--format", format]].concat();
            assert!(run(&scratch, &args).contains("forged"), "{args:?}");
        }
    }

    run(&scratch, &["check", "--report", "short=/dev/stdout"]);
    run(&scratch, &["check", &format!("--{ATTACK}\n{ATTACK}")]);
    run(&scratch, &["explain", "##[error]"]);
    run(&scratch, &["init", "--print"]);
    scratch.git("repo", &["rm", "-q", "protoward.toml"]);
    run(&scratch, &["init"]);
}

#[test]
fn json_and_xml_decode_to_the_original_text() {
    let scratch = hostile_checkout();
    let json = scratch.check("repo", &["--format", "json"]).json();
    assert!(json.to_string().contains(ATTACK));

    let output = run(&scratch, &["check", "--format", "junit"]);
    let xml = output.split_inclusive("</testsuites>").next().expect("XML");
    let document = roxmltree::Document::parse(xml).expect("valid XML");
    let mut texts = document.descendants().filter_map(|node| node.text());
    assert!(texts.any(|text| text.contains(ATTACK)));
}

//! A suggested command or argument can be pasted into a shell, whatever the names in it.
//!
//! The tests paste what the program prints into `sh`, and into fish if it is installed, where stubs record their arguments.

use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::{env, fs};

use pulldown_cmark::{Event, Options, Parser};

use super::SMALL;
use crate::support::scratch::Scratch;

/// Names that a shell, a program or Markdown would interpret. No paste may run `pwned`.
const NAMES: [&str; 9] = [
    r"a\';pwned;#\\",
    "old schemas",
    "it's;pwned;#",
    "$(pwned)\"\\*",
    "a`pwned`",
    "a`;pwned;'",
    "--output=x",
    "a www.b.c';pwned #",
    "é|pwned&",
];

/// Names that git also allows for a branch.
const REVISIONS: [&str; 3] = ["it's;pwned;#", "$(pwned)", "a`pwned`"];

const UPLOAD: &str = r#"{"type": "AVRO", "schema": "\"string\"", "properties": {}}"#;

/// A repository with one commit, and a shell in which all programs are stubs.
struct Shell(Scratch);

impl Shell {
    fn new() -> Self {
        let scratch = Scratch::with_repository();
        scratch.commit(&[("new/a.proto", SMALL)]);
        for program in ["protoward", "git", "pwned"] {
            let stub = format!("#!/bin/sh\nprintf '%s\\n' \"$@\" > \"$CALLS/{program}\"\n");
            scratch.write(&format!("stubs/{program}"), &stub);
            let file = scratch.path.join("stubs").join(program);
            fs::set_permissions(file, fs::Permissions::from_mode(0o755)).expect("a stub");
        }
        Self(scratch)
    }

    /// Runs the real program, and returns its output.
    fn protoward(&self, args: &[&str]) -> String {
        self.0.run("repo", args, &[]).text
    }

    /// Writes the directories `one` and `two`, in which the upload `file` differs. Returns its two paths.
    fn change_upload(&self, file: &str) -> [String; 2] {
        [("one", "STRING"), ("two", "INT32")].map(|(directory, kind)| {
            let upload = format!(r#"{{"type": "{kind}", "schema": "", "properties": {{}}}}"#);
            self.0.write(&format!("repo/{directory}/{file}"), &upload);
            self.0
                .write(&format!("repo/{directory}/a.proto"), "message A {}");
            format!("{directory}/{file}")
        })
    }

    /// Pastes a line into each shell, and returns the arguments that `program` gets, if it runs.
    #[track_caller]
    fn paste(&self, line: &str, program: &str) -> Option<Vec<String>> {
        let arguments = self.paste_into(Path::new("/bin/sh"), line, program);
        let path = env::var_os("PATH").unwrap_or_default();
        let mut candidates = env::split_paths(&path).map(|directory| directory.join("fish"));
        if let Some(fish) = candidates.find(|fish| fish.is_file()) {
            assert_eq!(self.paste_into(&fish, line, program), arguments, "{line}");
        }
        arguments
    }

    #[track_caller]
    fn paste_into(&self, shell: &Path, line: &str, program: &str) -> Option<Vec<String>> {
        let calls = tempfile::tempdir().expect("a directory");
        let mut shell = self.0.command(shell.to_str().expect("UTF-8"), "repo");
        shell
            .env("PATH", self.0.path.join("stubs"))
            .env("CALLS", calls.path());
        shell.args(["-c", line]).output().expect("it runs");

        assert!(!calls.path().join("pwned").exists(), "ran a name: {line}");
        let arguments = fs::read_to_string(calls.path().join(program)).ok()?;
        Some(arguments.lines().map(str::to_owned).collect())
    }

    /// Asserts the arguments of the command that `text` suggests after the words `lead`.
    #[track_caller]
    fn assert_command(&self, text: &str, lead: &str, expected: &[&str]) {
        let arguments = self.paste(code_after(text, lead), expected[0]);
        assert_eq!(arguments.expect(text), expected[1..], "{text}");
    }

    /// Asserts the arguments that `text` suggests after the words `lead`.
    #[track_caller]
    fn assert_arguments(&self, text: &str, lead: &str, expected: &[&str]) {
        let line = format!("protoward {}", code_after(text, lead));
        assert_eq!(self.paste(&line, "protoward").expect(text), expected);
    }
}

/// Returns the code span that follows `lead`.
#[track_caller]
fn code_after<'a>(text: &'a str, lead: &str) -> &'a str {
    let (_, rest) = text.split_once(&format!("{lead} `")).expect(text);
    rest.split(['`', '\n']).next().unwrap_or_default()
}

/// Returns the argument that a command must have for `path`.
fn operand(path: &str) -> String {
    let prefix = if path.starts_with('-') { "./" } else { "" };
    format!("{prefix}{path}")
}

/// Returns what a browser shows for `markdown`, with backticks around code.
fn render(markdown: &str) -> String {
    let mut shown = String::new();
    for event in Parser::new_ext(markdown, Options::ENABLE_TABLES) {
        match event {
            Event::Text(text) => shown += &text,
            Event::Code(code) => shown.extend(["`", &code, "`"]),
            Event::InlineHtml(tag) if tag.ends_with("code>") => shown.push('`'),
            _ => shown.push('\n'),
        }
    }
    shown
}

/// Returns the strings in a JSON report, one per line.
fn strings(json: &serde_json::Value) -> String {
    match json {
        serde_json::Value::String(text) => format!("{text}\n"),
        serde_json::Value::Array(items) => items.iter().map(strings).collect(),
        serde_json::Value::Object(members) => members.values().map(strings).collect(),
        _ => String::new(),
    }
}

#[test]
fn the_command_for_a_changed_file_is_the_same_in_each_format() {
    for name in NAMES {
        let shell = Shell::new();
        let [old, new] = shell.change_upload(&format!("{name}.json"));

        let report = |format| {
            shell
                .0
                .check("repo", &["two", "--against", "one", "--format", format])
        };
        let markdown = report("markdown").text;
        let expected = ["protoward", "check", &new, "--against", &old];
        for text in [
            report("text").text,
            report("github").text,
            strings(&report("json").json()),
            render(&markdown),
        ] {
            shell.assert_command(&text, "check it with", &expected);
        }
    }
}

/// GitHub does not decode the escapes in a URL. Our renderer finds no URLs, so this reads the Markdown itself.
#[test]
fn no_part_of_a_command_is_a_url_in_markdown() {
    let shell = Shell::new();
    for name in ["www.b.c/@pwned", "a www.b.c';pwned #", "http://b.c/@pwned"] {
        shell.change_upload(&format!("a {name}.json"));

        let text = shell.protoward(&["check", "two", "--against", "one", "--format", "markdown"]);
        let (_, rest) = text.rsplit_once("check it with <code>").expect(&text);
        let (command, _) = rest.split_once("</code>").expect(&text);
        shell.0.git("repo", &["clean", "-qfd"]);
        assert!(command.contains("pwned"), "{command}");
        assert!(
            !command.contains("www.") && !command.contains("http://"),
            "{command}"
        );
    }
}

#[test]
fn no_name_absorbs_a_backtick_in_markdown() {
    let shell = Shell::new();
    shell.0.git("repo", &["remote", "add", "origin", "."]);
    for end in ["` www.b.c/`x y", "``x y"] {
        let against = format!("git:&#39;;pwned;&#39;~{end}");
        let text = shell.protoward(&["check", "--against", &against, "--format", "markdown"]);
        assert!(text.contains("<code>x y</code>"), "{text}");
        assert!(
            shell
                .paste(code_after(&render(&text), "branch with"), "git")
                .is_some()
        );
    }
}

#[test]
fn no_source_in_the_settings_becomes_an_option() {
    let shell = Shell::new();
    let check_subject = |keys: &str| {
        shell.0.write(
            "repo/protoward.toml",
            &format!("[[subject]]\nname = 's'\n{keys}"),
        );
        shell.protoward(&["check"])
    };

    for name in NAMES {
        let file = format!("{name}.proto");
        let text = check_subject(&format!("proposed = 'new'\nagainst = [{file:?}, 'new']"));
        let expected = ["protoward", "check", "new", "--against", &operand(&file)];
        shell.assert_command(&text, "as in", &expected);
    }

    let text = check_subject("proposed = '--output=x#format=json'");
    shell.assert_arguments(&text, "write", &["./--output=x"]);

    let text = check_subject("proposed = 'git:main...--output=x'");
    shell.assert_arguments(&text, "with", &["--against", "git:main...--output=x"]);
}

#[test]
fn no_element_becomes_an_option() {
    for name in NAMES {
        let shell = Shell::new();
        // The warning about a deleted upload has the file as its element.
        let file = format!("{name}.json");
        shell.0.commit(&[(&file, UPLOAD)]);
        shell.0.git("repo", &["checkout", "-qb", "topic"]);
        fs::remove_file(shell.0.path.join("repo").join(&file)).expect("an upload");

        let text = shell.protoward(&["accept", "--reason", "x"]);
        let expected = ["protoward", "accept", &operand(&file), "--reason", "TEXT"];
        shell.assert_command(&text, "as in", &expected);

        let text = shell.protoward(&expected[1..]);
        assert!(text.contains("accepted 1 break"), "{text}");
    }
}

#[test]
fn suggested_paths_are_quoted() {
    let shell = Shell::new();
    for name in NAMES {
        let directory = format!("./{name}");
        let file = format!("{directory}/first.proto");
        let copy = format!("{directory}/second.proto");
        shell.0.commit(&[(&file, SMALL), (&copy, SMALL)]);

        let text = shell.protoward(&["check", "new/a.proto", "--against", &directory]);
        shell.assert_arguments(&text, "use", &[&format!("tree:{directory}")]);

        let text = shell.protoward(&["diff", &file]);
        shell.assert_command(&text, "run", &["protoward", "diff", &file, "NEW"]);
        shell.assert_command(&text, ", or", &["protoward", "diff", "HEAD", &file]);
    }
}

#[test]
fn suggested_revisions_are_quoted() {
    for name in REVISIONS {
        let shell = Shell::new();
        let in_git = format!("git:{name}");
        shell.0.git("repo", &["branch", name]);
        shell.0.commit(&[("later.binpb", "")]);

        let text = shell.protoward(&["check", &in_git]);
        shell.assert_arguments(&text, "commit:", &["--against", &format!("{in_git}~1")]);

        let text = shell.protoward(&["check", "later.binpb", "--against", &in_git]);
        let old_path = format!("{in_git}:OLD-PATH");
        shell.assert_arguments(&text, "old path:", &["--against", &old_path]);

        let text = shell.protoward(&["check", &format!("git:main...{name}")]);
        shell.assert_arguments(&text, "replace it with", &[name]);

        let buf_input = format!(".git#tag={name},subdir=a b");
        let text = shell.protoward(&["check", "--against", &buf_input]);
        shell.assert_arguments(&text, "write", &[&in_git]);
        shell.assert_arguments(&text, ", or", &[&format!("{in_git}:a b")]);

        shell.0.write(&format!("repo/{name}/a.proto"), SMALL);
        let text = shell.protoward(&["check", "new", "--against", name]);
        shell.assert_arguments(&text, "write", &[&format!("./{name}")]);
        shell.assert_arguments(&text, " or", &[&in_git]);
    }
}

#[test]
fn no_branch_becomes_an_option_of_git() {
    let shell = Shell::new();
    shell.0.git("repo", &["remote", "add", "origin", "."]);
    let against = "git:origin/--upload-pack=pwned;";
    let output = shell.0.check("repo", &["new", "--against", against]);
    output
        .exits_with(2, &["unknown revision"])
        .lacks("git fetch");
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs paths of over 1,024 bytes")]
fn a_command_that_is_too_long_is_left_out() {
    let shell = Shell::new();

    // The place of the gap depends on the wording, so the quote takes many places.
    let start = format!("{0}/{0}", "a".repeat(199));
    let end = format!("{}/{}/;pwned;: #.json", "b".repeat(200), "c".repeat(150));
    for length in (100..200).step_by(20) {
        let file = format!("{start}/{}'/{end}", "a".repeat(length));
        shell.change_upload(&file);
        let text =
            render(&shell.protoward(&["check", "two", "--against", "one", "--format", "markdown"]));
        assert!(text.contains("check it with …\n"), "{text}");
        shell.0.git("repo", &["clean", "-qfd"]);
    }
}

#[test]
fn an_annotation_does_not_end_inside_a_command() {
    let shell = Shell::new();
    // Each backtick takes 20 characters in a command.
    shell.change_upload(&format!("{}.json", "`".repeat(200)));
    let text = shell.protoward(&["check", "two", "--against", "one", "--format", "github"]);
    assert!(text.contains("check it with ...\n"), "{text}");
}

//! `protoward explain` and `protoward --version`.

use std::process::{Output, Stdio};

use crate::rule_pages::rules;
use crate::support;

fn protoward(args: &[&str]) -> Output {
    support::protoward()
        .args(args)
        .output()
        .expect("the program starts")
}

#[test]
fn rule_names_are_case_insensitive() {
    for rule in rules() {
        for name in [rule.id.to_owned(), rule.id.to_lowercase().replace('_', "-")] {
            let output = protoward(&["explain", &name]);
            assert_eq!(output.status.code(), Some(0), "{name}");
            assert!(
                output.stdout.starts_with(rule.page.as_bytes()),
                "{name}: a pipe gets the Markdown"
            );
        }
    }
}

#[test]
fn the_list_has_one_line_for_each_page() {
    let text = String::from_utf8(protoward(&["explain"]).stdout).expect("text");
    let entries = text
        .lines()
        .filter_map(|line| line.strip_prefix("  ")?.split_once(' '));
    let mut entries: Vec<_> = entries
        .map(|(id, summary)| (id, summary.trim_start()))
        .collect();
    entries.sort_unstable();
    assert_eq!(
        entries,
        rules()
            .iter()
            .map(|rule| (rule.id, rule.summary))
            .collect::<Vec<_>>()
    );
}

#[test]
fn a_closed_pipe_is_not_an_error() {
    for args in [
        &["explain"][..],
        &["explain", "TYPE_CHANGED"],
        &["man", "check"],
        &["--version"],
    ] {
        let (reader, writer) = std::io::pipe().expect("a pipe");
        drop(reader);
        let mut command = support::protoward();
        let child = command
            .args(args)
            .stdout(writer)
            .stderr(Stdio::piped())
            .spawn();
        drop(command);
        let ended = child
            .expect("the program starts")
            .wait_with_output()
            .expect("the program ends");
        assert_eq!(
            (ended.status.code(), ended.stderr.len()),
            (Some(0), 0),
            "{args:?}"
        );
    }
}

#[test]
fn version_lists_the_contract_and_the_languages() {
    let short = protoward(&["-V"]).stdout;
    assert_eq!(
        String::from_utf8(short).expect("text"),
        format!("protoward {}\n", env!("CARGO_PKG_VERSION"))
    );
    let long = String::from_utf8(protoward(&["--version"]).stdout).expect("text");
    assert!(long.starts_with(&format!("protoward {}\n", env!("CARGO_PKG_VERSION"))));
    for word in ["PIP-246", "protoc", "proto2", "proto3", "2023", "2024"] {
        assert!(long.contains(word), "{word}");
    }
}

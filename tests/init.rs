//! `protoward init`.

use std::fs;

use protoward::config::{FILE_NAME, NEW_FILE, parse};

use crate::support::scratch::Scratch;

const NOTE: &str = "syntax = \"proto3\";\npackage shop;\nmessage Note { string text = 1; }\n";

#[test]
fn the_new_file_contains_the_defaults() {
    let scratch = Scratch::with_repository();
    scratch.commit(&[("note.proto", NOTE)]);
    scratch.write("repo/note.proto", &NOTE.replace("string", "bytes"));
    let before = scratch.check("repo", &[]);
    before.is(1, &["`shop.Note.text` changed from string to bytes"]);
    scratch.run("repo", &["init"], &[]).is(0, &["wrote protoward.toml"]);
    assert_eq!(scratch.check("repo", &[]).text, before.text);
}

#[test]
fn the_examples_in_comments_are_valid() {
    let is_setting = |line: &&str| line.contains(" = ") || line.starts_with(['[', ' ', ']']);
    let uncommented: Vec<&str> =
        NEW_FILE.lines().map(|line| line.strip_prefix("# ").filter(is_setting).unwrap_or(line)).collect();
    let text = uncommented.join("\n");
    let config = parse(text.as_bytes(), FILE_NAME).unwrap_or_else(|errors| panic!("{errors:#?}\n{text}"));
    assert_eq!((config.allow.len(), config.subjects.len()), (1, 2));
    assert!(NEW_FILE.lines().all(|line| line.len() <= 80), "a line is too long");
}

#[test]
fn an_existing_file_stays_as_it_is() {
    let scratch = Scratch::new();
    scratch.run(".", &["init", "--print"], &[]).is(0, &[NEW_FILE]);
    assert!(!scratch.0.join(FILE_NAME).exists());
    scratch.write(FILE_NAME, "# mine\n");
    scratch.run(".", &["init"], &[]).is(2, &["error: protoward.toml already exists"]);
    assert_eq!(fs::read_to_string(scratch.0.join(FILE_NAME)).expect("a file"), "# mine\n");

    // A new file would hide the settings above it.
    fs::create_dir(scratch.0.join("sub")).expect("a directory");
    scratch.run("sub", &["init"], &[]).is(2, &["`../protoward.toml` already applies to this directory"]);
    assert!(!scratch.0.join("sub").join(FILE_NAME).exists());
}

#[test]
#[cfg(unix)]
fn a_dangling_link_is_an_existing_file() {
    let scratch = Scratch::new();
    std::os::unix::fs::symlink("gone", scratch.0.join(FILE_NAME)).expect("a link");
    scratch.run(".", &["init"], &[]).is(2, &["protoward.toml"]);
    assert!(!scratch.0.join("gone").exists());
}

//! The languages that the broker supports.

use crate::compiler::descriptor::FileDescriptor;
use crate::compiler::descriptor::features::{dialect, unsupported_language};

/// The languages that PIP-246 covers.
const COVERED: [&str; 4] = ["proto2", "proto3", "edition 2023", "edition 2024"];

#[test]
fn covered_languages_are_those_of_the_contract() {
    let syntaxes = ["proto2", "proto3", "editions", "proto4"];
    let editions = [None]
        .into_iter()
        .chain([0, 1, 900, 998, 999, 1000, 1001, 1002, 9999, i32::MAX].map(Some));
    let files = editions.flat_map(|edition| {
        syntaxes.map(|syntax| FileDescriptor {
            syntax: syntax.into(),
            edition,
            ..FileDescriptor::default()
        })
    });
    let covered: Vec<String> = files
        .filter(|file| unsupported_language(file).is_none())
        .map(|file| dialect(&file))
        .collect();
    assert_eq!(covered, COVERED);
}

//! Checks that `cargo test` can reuse the output of `cargo build`.
#![cfg(target_os = "linux")]

use std::collections::BTreeSet;
use std::process::Command;

/// Lists the dependencies of the given kinds with their features, one per line.
fn cargo_tree(edges: &str) -> String {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "--frozen", "--prefix=none", "--no-dedupe"])
        .args(["--edges", edges, "--format={p} {f}"])
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .output()
        .expect("cargo runs");

    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{errors}");
    String::from_utf8(output.stdout).expect("text")
}

/// Otherwise, `cargo test` would recompile those crates and ours after `cargo build`.
#[test]
fn dev_dependencies_enable_no_additional_features() {
    let for_build = cargo_tree("normal,build");
    let for_tests = cargo_tree("normal,build,dev");

    let for_build: BTreeSet<&str> = for_build.lines().collect();
    let for_tests: BTreeSet<&str> = for_tests.lines().collect();
    let rebuilt = &for_build - &for_tests;
    assert!(rebuilt.is_empty(), "tests add features to {rebuilt:#?}");
}

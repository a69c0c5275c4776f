//! The dependencies of the program. `cargo deny check` finds more problems, but it is not always installed.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

/// Licenses that are compatible with ours. `deny.toml` also allows those of packages that only tests use.
const LICENSES: [&str; 14] = [
    "(MIT OR Apache-2.0) AND Unicode-3.0",
    "Apache-2.0",
    "Apache-2.0 / MIT",
    "Apache-2.0 AND ISC",
    "Apache-2.0 OR BSL-1.0",
    "Apache-2.0 OR ISC OR MIT",
    "Apache-2.0 OR MIT",
    "Apache-2.0 WITH LLVM-exception OR Apache-2.0 OR MIT",
    "BSD-3-Clause",
    "ISC",
    "MIT",
    "MIT OR Apache-2.0",
    "Unlicense OR MIT",
    "Zlib",
];

/// Lists the dependencies of the given kinds, one per line.
fn cargo_tree(edges: &str, format: &str) -> String {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "--frozen", "--prefix=none", "--no-dedupe"])
        .args(["--edges", edges, "--format", format])
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .output()
        .expect("cargo runs");

    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{errors}");
    String::from_utf8(output.stdout).expect("text")
}

/// Otherwise, `cargo test` would recompile those crates and ours after `cargo build`.
#[test]
#[cfg(target_os = "linux")]
fn dev_dependencies_enable_no_additional_features() {
    let for_build = cargo_tree("normal,build", "{p} {f}");
    let for_tests = cargo_tree("normal,build,dev", "{p} {f}");

    let for_build: BTreeSet<&str> = for_build.lines().collect();
    let for_tests: BTreeSet<&str> = for_tests.lines().collect();
    let rebuilt = &for_build - &for_tests;
    assert!(rebuilt.is_empty(), "tests add features to {rebuilt:#?}");
}

#[test]
fn licenses_are_compatible_and_versions_are_unique() {
    let text = cargo_tree("normal,build", "{p}|{l}");
    let mut versions: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for line in text.lines() {
        let (package, license) = line.split_once('|').expect("a package and its license");
        assert!(
            LICENSES.contains(&license),
            "the license of {package}: {license}"
        );
        versions
            .entry(package.split(' ').next().unwrap_or_default())
            .or_default()
            .insert(package);
    }
    assert!(versions.len() > 20, "only {} packages", versions.len());
    // Macros of prost-reflect use an older version at build time.
    versions.remove("syn");
    // protox brings an older one for its diagnostics, which we do not print.
    versions.remove("unicode-width");
    versions.retain(|_, packages| packages.len() > 1);
    assert!(versions.is_empty(), "several versions: {versions:?}");
}

#[test]
fn all_packages_come_from_crates_io() {
    let sources = include_str!("../../Cargo.lock")
        .lines()
        .filter(|line| line.starts_with("source = "));
    let others: Vec<&str> = sources
        .filter(|line| !line.contains("github.com/rust-lang/crates.io-index"))
        .collect();
    assert_eq!(others, [""; 0]);
}

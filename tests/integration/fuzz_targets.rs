//! Checks the package in `fuzz/`. The published crate cannot contain it, so no unit test may read it.

use std::fs;
use std::path::Path;

/// The list of targets is private, so their seeds stand in for it. A unit test checks that each has some.
#[test]
fn every_target_with_seeds_is_a_libfuzzer_target() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let read = |path: &str| fs::read_to_string(root.join("fuzz").join(path)).expect(path);
    let manifest = read("Cargo.toml");

    for entry in fs::read_dir(root.join("tests/data/fuzz")).expect("seeds") {
        let entry = entry.expect("an entry");
        if entry.path().is_dir() {
            let name = entry.file_name().display().to_string();
            let source = read(&format!("fuzz_targets/{name}.rs"));
            assert!(source.contains(&format!("\"{name}\"")), "{name}");
            assert!(manifest.contains(&format!("name = \"{name}\"")), "{name}");
        }
    }
}

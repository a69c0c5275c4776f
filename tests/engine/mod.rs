//! The tests that need private items of the library, such as the parser, the linker and the walk. `src/lib.rs` includes them.

#![expect(clippy::panic, reason = "tests fail by panicking")]
#![cfg_attr(
    not(test),
    allow(
        dead_code,
        unfulfilled_lint_expectations,
        reason = "fuzzing needs only a part"
    )
)]

// The fuzz targets, and what they need.
mod encode;
mod schemas;
mod reference;
mod targets;

#[cfg(test)]
mod avro;
#[cfg(test)]
mod conformance;
#[cfg(test)]
mod impact;
#[cfg(test)]
mod languages;
#[cfg(test)]
mod proto;
#[cfg(test)]
mod random;
#[cfg(test)]
#[path = "../support/snapshot.rs"]
pub(crate) mod snapshot;
#[cfg(test)]
mod terminal;

use crate::output::{self, Format, Style};
use crate::source::RepoPaths;

/// Runs a fuzz target with an input.
///
/// # Panics
///
/// If the input reveals a bug.
pub fn fuzz(name: &str, bytes: &[u8]) {
    let (_, target) = targets::TARGETS
        .into_iter()
        .find(|(known, _)| *known == name)
        .expect("a target");
    target(bytes);
}

/// A report in a format, followed by what goes to standard error.
fn written(format: Format, report: &crate::Report) -> [String; 2] {
    let style = Style::default();
    [
        output::render_check(report, format, style, &RepoPaths::default()),
        output::render_details(report, format, output::Destination::Stdout, style),
    ]
}

/// `target/tmp`. Cargo names it only for tests outside of the library.
#[cfg(test)]
fn temporary_folder() -> std::path::PathBuf {
    let program = std::env::current_exe().expect("the path of the tests");
    let folder = program
        .ancestors()
        .nth(3)
        .expect("target/PROFILE/deps")
        .join("tmp");
    std::fs::create_dir_all(&folder).expect("a folder");
    folder
}

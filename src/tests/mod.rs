//! The tests that need private items of the library, such as the parser, the linker and the walk.
//!
//! `src/lib.rs` includes this module, both for `cargo test` and for `cargo fuzz`.

#![expect(clippy::panic, reason = "tests fail by panicking")]
#![cfg_attr(
    not(test),
    allow(
        dead_code,
        unfulfilled_lint_expectations,
        reason = "fuzzing needs only a part"
    )
)]

// The fuzz targets and their dependencies.
mod encode;
mod schemas;
mod reference;
mod targets;

#[cfg(test)]
mod avro;
#[cfg(test)]
mod conformance;
#[cfg(test)]
mod help;
#[cfg(test)]
mod impact;
#[cfg(test)]
mod languages;
#[cfg(test)]
mod options;
#[cfg(test)]
mod proto;
#[cfg(test)]
mod random;
#[cfg(test)]
pub(crate) mod snapshot;
#[cfg(test)]
mod terminal;

use crate::output::{self, Destination, Format, ReportView, Style};
use crate::vfs::RepoPaths;

/// Runs the fuzz target with this name on one input.
///
/// # Panics
///
/// If the input reveals a bug, or if there is no such target.
pub fn fuzz(name: &str, bytes: &[u8]) {
    let (_, target) = targets::TARGETS
        .into_iter()
        .find(|(known, _)| *known == name)
        .expect("a target");
    target(bytes);
}

/// The output of `check` for a report.
struct Rendered {
    stdout: String,
    stderr: String,
}

/// Renders a report in a format, without colors or wrapped lines.
fn render(format: Format, report: ReportView<'_>) -> Rendered {
    let style = Style::default();
    Rendered {
        stdout: output::render(report, format, style, &RepoPaths::default()),
        stderr: output::render_details(report, format, Destination::Stdout, style),
    }
}

/// Creates `target/tmp` if it is missing, and returns its path.
#[cfg(test)]
fn temporary_directory() -> std::path::PathBuf {
    // Cargo only sets `CARGO_TARGET_TMPDIR` for integration tests, so derive the path from the test
    // binary's, `target/PROFILE/deps/NAME`.
    let program = std::env::current_exe().expect("the path of the tests");
    let target = program.ancestors().nth(3).expect("target/PROFILE/deps");

    let directory = target.join("tmp");
    std::fs::create_dir_all(&directory).expect("a folder");
    directory
}

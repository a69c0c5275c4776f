//! Baseline selection, and which files are read from the baseline.
//!
//! Other git tests are in `tests/data/scenarios`.

mod base;
#[cfg(unix)]
mod processes;

use crate::support::scratch::Scratch;

/// Returns a source declaring `ci.Rec` with one field of `field_type`.
fn record_source(field_type: &str) -> String {
    format!("syntax = \"proto3\";\npackage ci;\nmessage Rec {{\n  {field_type} a = 1;\n}}\n")
}

//! The choice of the commit to compare with, and of the files to read from it.
//!
//! Other tests with git are in `tests/data/scenarios`.

mod base;

use crate::support::scratch::Scratch;

/// A source with the message `ci.Rec`, whose only field has this type.
fn record_source(field_type: &str) -> String {
    format!("syntax = \"proto3\";\npackage ci;\nmessage Rec {{\n  {field_type} a = 1;\n}}\n")
}

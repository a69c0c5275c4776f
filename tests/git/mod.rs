//! The choice of the commit to compare with, and of the files to read from it. Other tests with git are in `tests/scenarios`.

mod base;
mod random;

use crate::support::scratch::Scratch;

/// A source with one message, which has one field of a type.
fn rec(field: &str) -> String {
    format!("syntax = \"proto3\";\npackage ci;\nmessage Rec {{\n  {field} a = 1;\n}}\n")
}

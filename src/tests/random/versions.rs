//! Scans versions of a file one after another, and compares that with scanning each by itself.

use super::{repeat, sample};
use crate::compiler::{VersionScanner, scan_file};

/// Some of these hide a `}` at the start of a line, or change the meaning of what follows them.
const PIECES: [&str; 14] = [
    "syntax = 'proto3';\n",
    "package shop;\n",
    "message Order {\n  Item item = 1;\n}\n",
    "message Order {\n  message Item {\n}\n  Item item = 1;\n}\n",
    "// An item.\nmessage Item {\n  string sku = 1;\n}",
    "enum Size {\n  SMALL = 0;\n}\n",
    "message Empty {}\n",
    "service Shop {\n  rpc Buy(Order) returns (Item);\n}\n",
    "extend Order {\n  Size size = 100;\n}\n",
    "message Open {\n",
    "\n}",
    "/*",
    "*/",
    "message Bad {\n  string text = 1 [default = \"\\q\"];\n}\n",
];

#[test]
fn earlier_versions_do_not_change_a_scan() {
    repeat(sample(5_000), |random| {
        let mut scanner = VersionScanner::default();
        let mut pieces = Vec::new();
        for _ in 0..20 {
            if !pieces.is_empty() && random.below(3) == 0 {
                pieces.remove(random.below(pieces.len()));
            } else {
                pieces.insert(random.below(pieces.len() + 1), *random.pick(&PIECES));
            }

            let text = pieces.concat();
            let scans = [scanner.scan(text.as_bytes()), scan_file(text.as_bytes())];
            let [after_others, alone] = scans.map(|file| format!("{file:?}"));
            assert_eq!(after_others, alone, "{text}");
        }
    });
}

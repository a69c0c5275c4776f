//! Snapshots of the example in each format.

use super::{FORMATS, example, example_directory};
use crate::support::snapshot::snapshot;

#[test]
fn formats_match_their_snapshots() {
    let reports = example();
    for format in FORMATS {
        let mut text = match format {
            "broker" => example_directory().transcript("topic --format broker --quiet"),
            _ => reports.text(format).to_owned(),
        };
        // The rule list changes independently and is tested separately.
        if format == "sarif" {
            let mut log = reports.json(format);
            log["runs"][0]["tool"]["driver"]["rules"] = "[RULES]".into();
            for result in log["runs"][0]["results"].as_array_mut().expect("results") {
                result["ruleIndex"] = "[INDEX]".into();
            }
            text = format!("{log:#}\n");
        }
        let extension = match format {
            "json" | "gitlab" | "sarif" => "json",
            "junit" => "xml",
            "markdown" => "md",
            _ => "txt",
        };
        let text = text.replace(
            &format!("\"{}\"", env!("CARGO_PKG_VERSION")),
            "\"[VERSION]\"",
        );
        snapshot(
            &format!("tests/snapshots/formats/{format}.{extension}"),
            &text,
        );
    }
}

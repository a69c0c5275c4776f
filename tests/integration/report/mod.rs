//! The output formats of `check`.
//!
//! Most of these tests run the program once with a `--report` for each format, and then examine
//! one format, or compare several.

mod github;
mod junit;
mod random;
mod same;
mod sarif;
mod snapshots;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::support::scratch::Scratch;

pub(crate) const FORMATS: [&str; 9] = [
    "text", "short", "json", "markdown", "github", "gitlab", "sarif", "junit", "broker",
];

/// The files in `tests/data/report/`.
const EXAMPLE_FILES: [&str; 5] = [
    "protoward.toml",
    "order, next.proto",
    "broken.proto",
    "history/v1.proto",
    "history/v2.proto",
];

/// The results of one run in all formats but `broker`, which would change the profile.
struct Reports {
    exit: i32,
    /// Reports by format name.
    texts: BTreeMap<&'static str, String>,
}

impl Reports {
    /// Runs `protoward check` in `directory` with space-separated `args`.
    fn from_check(directory: &Scratch, args: &str) -> Self {
        let formats: Vec<&str> = FORMATS
            .into_iter()
            .filter(|format| *format != "broker")
            .collect();
        let report_options: Vec<String> = formats
            .iter()
            .map(|format| format!("--report={format}={format}.out"))
            .collect();

        let mut args: Vec<&str> = args.split_whitespace().collect();
        args.extend(report_options.iter().map(String::as_str));
        let output = directory.check(".", &args);

        let mut texts = BTreeMap::new();
        for format in formats {
            let path = directory.path.join(format!("{format}.out"));
            texts.insert(format, fs::read_to_string(&path).expect(&output.text));
            // Prevent a later run from passing on stale reports.
            fs::remove_file(path).expect("a file");
        }

        Self {
            exit: output.exit.expect("an exit code"),
            texts,
        }
    }

    fn text(&self, format: &str) -> &str {
        &self.texts[format]
    }

    /// Parses a JSON-based report.
    fn json(&self, format: &str) -> Value {
        serde_json::from_str(self.text(format)).expect("JSON")
    }

    /// All `findings`, `input_errors` or `notes` in the JSON report: per subject first, then run-level.
    fn all(&self, key: &str) -> Vec<Value> {
        let report = self.json("json");

        let mut items = Vec::new();
        if key != "findings" {
            for subject in list(&report["subjects"]) {
                items.extend_from_slice(list(&subject[key]));
            }
        }
        items.extend_from_slice(list(&report[key]));
        items
    }
}

/// The items of a JSON array, or an empty slice for other values.
fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// Creates a repository with a copy of `tests/data/report/`.
///
/// Its subjects cover breaking changes, an accepted break, an undecided comparison, a warning, a
/// note, an unreadable input, and text containing markup.
fn example_directory() -> Scratch {
    let directory = Scratch::new();
    directory.git(".", &["init", "-q"]);

    let original = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/report");
    for file in EXAMPLE_FILES {
        let text = fs::read_to_string(original.join(file)).expect("a file");
        directory.write(file, &text);
    }
    directory
}

/// The reports for all example subjects.
fn example() -> Reports {
    Reports::from_check(&example_directory(), "")
}

/// The example reports, plus runs with denied warnings, rejections, no findings, and no subject.
fn cases() -> [Reports; 6] {
    let command_lines = [
        "",
        "files --deny warnings",
        "topic --strategy ALWAYS_INCOMPATIBLE --as consume",
        "topic --strategy UNDEFINED",
        "history/v2.proto --against history/v2.proto --no-config",
        "--config missing.toml",
    ];

    let directory = example_directory();
    command_lines.map(|args| Reports::from_check(&directory, args))
}

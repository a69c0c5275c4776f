//! The output formats of `check`.

mod github;
mod json;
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

/// The names of all formats.
pub(crate) const FORMATS: [&str; 9] = [
    "text", "short", "json", "markdown", "github", "gitlab", "sarif", "junit", "broker",
];

/// The results of one run in all formats but `broker`, which would change the profile.
struct Reports {
    exit: i32,
    texts: BTreeMap<&'static str, String>,
}

impl Reports {
    fn of(folder: &Scratch, args: &str) -> Self {
        let formats = FORMATS.into_iter().filter(|format| *format != "broker");
        let reports: Vec<_> = formats
            .clone()
            .map(|format| format!("--report={format}={format}.out"))
            .collect();
        let args: Vec<&str> = args
            .split_whitespace()
            .chain(reports.iter().map(String::as_str))
            .collect();
        let output = folder.check(".", &args);
        let take = |format| {
            let path = folder.path.join(format!("{format}.out"));
            let text = fs::read_to_string(&path).expect(&output.text);
            fs::remove_file(path).expect("a file");
            (format, text)
        };
        Self {
            exit: output.exit.expect("an exit code"),
            texts: formats.map(take).collect(),
        }
    }

    fn text(&self, format: &str) -> &str {
        &self.texts[format]
    }

    fn json(&self, format: &str) -> Value {
        serde_json::from_str(self.text(format)).expect("JSON")
    }

    /// The findings, errors or notices in JSON, of all subjects and of none.
    fn all(&self, key: &str) -> Vec<Value> {
        let json = self.json("json");
        list(&json["subjects"])
            .iter()
            .chain([&json])
            .flat_map(|it| list(&it[key]))
            .cloned()
            .collect()
    }
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// A repository with a copy of `example/`. Its subjects have breaking changes, an accepted one, an undecided comparison, a warning,
/// a notice, an unreadable input, and texts with markup.
fn example_folder() -> Scratch {
    let folder = Scratch::new();
    folder.git(".", &["init", "-q"]);
    for file in [
        "protoward.toml",
        "order, next.proto",
        "broken.proto",
        "history/v1.proto",
        "history/v2.proto",
    ] {
        let path = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("tests/report/example")
            .join(file);
        folder.write(file, &fs::read_to_string(path).expect("a file"));
    }
    folder
}

fn example() -> Reports {
    Reports::of(&example_folder(), "")
}

/// The example, and runs with denied warnings, refusals, no findings, and no subject.
fn cases() -> [Reports; 6] {
    let folder = example_folder();
    [
        "",
        "files --deny warnings",
        "topic --strategy ALWAYS_INCOMPATIBLE --as consume",
        "topic --strategy UNDEFINED",
        "history/v2.proto --against history/v2.proto --no-config",
        "--config missing.toml",
    ]
    .map(|args| Reports::of(&folder, args))
}

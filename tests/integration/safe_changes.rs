//! Checks every cell of the tables in `docs/safe-changes.md` against the program. The schemas for
//! each row are in `tests/data/safe-changes.toml`.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use crate::support::scratch::{Output, Scratch};

const PAGE: &str = include_str!("../../docs/safe-changes.md");

/// The cases of each edit in one language.
type Edits = BTreeMap<String, Vec<Case>>;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    /// From oldest to newest.
    versions: Vec<String>,
}

/// A verdict in one of the page's tables.
struct Cell {
    /// The heading above the table.
    language: &'static str,
    edit: &'static str,
    /// The rule that the edit links to.
    rule: Option<String>,
    strategy: &'static str,
    verdict: &'static str,
}

fn cases() -> BTreeMap<String, Edits> {
    toml::from_str(include_str!("../data/safe-changes.toml")).expect("valid cases")
}

fn cells() -> Vec<Cell> {
    let split = |row: &'static str| row.trim_matches('|').split('|').map(str::trim);

    let mut cells = Vec::new();
    for section in PAGE.split("\n## ") {
        let language = section.lines().next().expect("a heading");
        let mut rows = section.lines().filter(|line| line.starts_with('|'));
        let Some(header) = rows.next() else {
            continue;
        };

        for row in rows.skip(1) {
            assert_eq!(split(row).count(), split(header).count(), "{row}");
            let label = split(row).next().expect("an edit");
            let (edit, rule) = match label.split_once("](reference/rules.md#") {
                Some((edit, anchor)) => (&edit[1..], Some(anchor.trim_end_matches(')'))),
                None => (label, None),
            };
            for (strategy, verdict) in split(header).zip(split(row)).skip(1) {
                cells.push(Cell {
                    language,
                    edit,
                    rule: rule.map(str::to_uppercase),
                    strategy: strategy.trim_matches('`'),
                    verdict,
                });
            }
        }
    }
    cells
}

impl Case {
    /// Checks the last version against the others.
    fn check(&self, language: &str, options: &[&str]) -> Output {
        let scratch = Scratch::new();
        let mut names = Vec::new();
        for (index, version) in self.versions.iter().enumerate() {
            let (extension, text) = match language {
                "Protobuf" if version.starts_with("syntax") => ("proto", version.clone()),
                "Protobuf" => ("proto", format!("syntax = 'proto3'; {version}")),
                "Avro" if version.starts_with('{') => ("avsc", version.clone()),
                "Avro" => (
                    "avsc",
                    format!(r#"{{"type": "record", "name": "Order", "fields": {version}}}"#),
                ),
                "JSON Schema" => ("json", format!(r#"{{"type": "object", {version}}}"#)),
                _ => panic!("unknown language {language}"),
            };
            let name = format!("v{}.{extension}", index + 1);
            scratch.write(&name, &text);
            names.push(name);
        }

        let (proposed, existing) = names.split_last().expect("versions");
        let mut args = vec![proposed.as_str(), "--against"];
        args.extend(existing.iter().map(String::as_str));
        args.extend(["--format", "short", "-v"]);
        args.extend(options);
        scratch.check(".", &args)
    }
}

/// The page's word for the result of a check.
fn verdict(output: &Output) -> &'static str {
    match output.exit {
        Some(0) if output.text.contains(" warning[") => "warns",
        Some(0) if output.text.contains(" info[") => "safe",
        Some(1) => "fails",
        _ => panic!("no change was judged:\n{}", output.text),
    }
}

#[test]
fn the_page_and_the_cases_have_the_same_edits() {
    let on_page: BTreeSet<_> = cells()
        .iter()
        .map(|cell| (cell.language, cell.edit))
        .collect();

    let cases = cases();
    let mut with_cases = BTreeSet::new();
    for (language, edits) in &cases {
        with_cases.extend(edits.keys().map(|edit| (language.as_str(), edit.as_str())));
    }
    assert_eq!(on_page, with_cases);
}

#[test]
fn every_cell_is_the_verdict_of_the_program() {
    let cases = cases();
    for cell in cells() {
        for case in &cases[cell.language][cell.edit] {
            let output = case.check(cell.language, &["--strategy", cell.strategy]);
            let context = format!("{}, {}:\n{}", cell.edit, cell.strategy, output.text);
            assert_eq!(verdict(&output), cell.verdict, "{context}");

            // In one direction alone, the edit may be harmless and have another rule.
            if let (Some(rule), "FULL") = (&cell.rule, cell.strategy) {
                assert!(output.text.contains(&format!("[{rule}]")), "{context}");
            }
        }
    }
}

#[test]
fn the_paragraph_about_json_is_true() {
    let cases = cases();
    for (edit, expected) in [
        ("Rename a field", "fails"),
        ("Remove a field, and reserve its number", "warns"),
    ] {
        for case in &cases["Protobuf"][edit] {
            let output = case.check("Protobuf", &["--profile", "json"]);
            assert_eq!(verdict(&output), expected, "{edit}:\n{}", output.text);
        }
    }
}

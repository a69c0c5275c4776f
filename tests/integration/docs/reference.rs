//! The reference is complete. The rule and JSON pages are generated, and the other pages must
//! mention every option and setting.

use std::collections::{BTreeSet, VecDeque};
use std::fmt::Write as _;
use std::fs;

use serde_json::Value;

use super::{Page, files, pages, root};
use crate::support::snapshot::snapshot;
use crate::support::{self};

/// Everything above this marker is handwritten.
const GENERATED: &str = "<!-- The rest is generated: UPDATE=1 cargo test docs -->\n";

pub(super) fn generate(path: &str, text: &str) {
    let page = Page::read(path);
    let (start, _) = page
        .text
        .split_once(GENERATED)
        .expect("the line after which the page is generated");
    snapshot(path, &format!("{start}{GENERATED}\n{}\n", text.trim_end()));
}

pub(super) fn protoward(args: &[&str]) -> String {
    let output = support::protoward().args(args).output().expect("it runs");
    assert!(output.status.success(), "{args:?}");
    String::from_utf8(output.stdout).expect("text")
}

#[test]
fn the_page_of_rules_has_what_explain_says() {
    let mut index = String::from(
        "| rule | `wire` | `standard` | `json` | `api` | `pulsar` | `confluent` |\n\
         |---|---|---|---|---|---|---|\n",
    );
    let (mut exceptions, mut sections) = (Vec::new(), String::new());
    for line in protoward(&["explain"]).lines() {
        let Some((id, summary)) = line.strip_prefix("  ").and_then(|it| it.split_once(' ')) else {
            continue;
        };
        let page = protoward(&["explain", id]);
        let (page, levels) = page
            .split_once("## Level in each profile")
            .expect("the levels");
        write!(
            index,
            "| [`{id}`](#{})<br>{} |",
            id.to_lowercase(),
            summary.trim()
        )
        .expect("memory");
        let levels: Vec<_> = levels
            .lines()
            .filter_map(|line| line.strip_prefix("- ")?.split_once(": "))
            .collect();
        assert_eq!(levels.len(), 6, "the table needs a column for each profile");
        for (_, level) in &levels {
            let (level, exception) = with_exception(level);
            write!(index, " {level}{} |", footnote(exception, &mut exceptions)).expect("memory");
        }
        index.push('\n');

        let (_, default) = levels
            .iter()
            .find(|(profile, _)| *profile == "`standard`")
            .expect("the default profile");
        let text = section(page);
        writeln!(sections, "## {id}\n\n**Default level:** {default}.\n{text}").expect("memory");
    }
    let mut notes = String::new();
    for (number, exception) in (1..).zip(exceptions) {
        writeln!(notes, "{number}. But {exception}.").expect("memory");
    }
    generate(
        "docs/reference/rules.md",
        &format!("{index}\n{notes}\n{}", sections.replace("\n\n\n", "\n\n")),
    );
}

#[test]
fn the_page_of_rules_is_short() {
    let page = Page::read("docs/reference/rules.md");
    let words = page.text.split_whitespace().count();
    assert!(
        words <= 12_000,
        "the rules have {words} words: move details to tests/data/rules/"
    );
}

/// Splits a level such as `error, but info if …` into a word for the table, and its footnote.
fn with_exception(level: &str) -> (&str, Option<&str>) {
    if level == "error if a value or a call is harmed, and otherwise warning" {
        let exception = "a warning unless a value or a call is harmed";
        return ("error", Some(exception));
    }
    level
        .split_once(", but ")
        .map_or((level, None), |(level, but)| (level, Some(but)))
}

/// Returns a footnote marker, registering the footnote if it is new.
fn footnote(text: Option<&str>, footnotes: &mut Vec<String>) -> String {
    let Some(text) = text else {
        return String::new();
    };
    let index = footnotes
        .iter()
        .position(|known| known == text)
        .unwrap_or_else(|| {
            footnotes.push(text.to_owned());
            footnotes.len() - 1
        });
    format!("<sup>{}</sup>", index + 1)
}

/// Returns a rule page without its title. Headings become bold text to keep them out of the table
/// of contents, and the schemas of an example become a diff.
fn section(page: &str) -> String {
    let mut out = String::new();
    let mut previous: Option<Vec<&str>> = None;
    let mut lines = page.lines().skip(1);
    while let Some(line) = lines.next() {
        match line.split_once(' ') {
            Some(("##", title)) => out.extend(["**", title, "**\n"]),
            Some(("```proto" | "```avro", _)) => {
                let schema: Vec<&str> = lines.by_ref().take_while(|line| *line != "```").collect();
                if let Some(old) = &previous {
                    if out.ends_with("```\n\n") {
                        out.push_str("A later version:\n\n");
                    }
                    out.push_str(&diff(old, &schema));
                }
                previous = Some(schema);
            }
            // The test of the rule pages runs these, in a directory of their own.
            None if line == "```console" => out.push_str("```text\n"),
            _ => out.extend([line, "\n"]),
        }
    }
    out
}

/// Returns a `diff` block with one hunk. Unchanged lines above the declarations are left out.
fn diff(old: &[&str], new: &[&str]) -> String {
    let is_same = |(old, new): &(&&str, &&str)| old == new;
    let start = old.iter().zip(new).take_while(is_same).count();
    let (before, old, new) = (&old[..start], &old[start..], &new[start..]);
    let from_end = old.iter().rev().zip(new.iter().rev());
    let end = from_end.take_while(is_same).count();
    let (removed, after) = old.split_at(old.len() - end);
    let added = &new[..new.len() - end];

    let header = ["syntax = \"proto3\"", "package ", "import "];
    let mut out = String::from("```diff\n");
    for (sign, lines) in [(" ", before), ("-", removed), ("+", added), (" ", after)] {
        for line in lines {
            if sign != " " || !header.iter().any(|word| line.starts_with(word)) {
                out.extend([sign, line, "\n"]);
            }
        }
    }
    out + "```\n"
}

#[test]
fn the_page_about_json_has_what_its_schema_says() {
    let schema: Value =
        serde_json::from_str(include_str!("../../../src/output/json.schema.json")).expect("JSON");
    let mut waiting = VecDeque::from([("report", &schema)]);
    let (mut seen, mut out) = (BTreeSet::new(), String::new());
    while let Some((name, object)) = waiting.pop_front() {
        if !seen.insert(name) {
            continue;
        }
        writeln!(out, "## {name}\n\n| key | value | meaning |\n|---|---|---|").expect("memory");
        for (key, value) in object["properties"].as_object().expect("keys") {
            let kind = kind(&schema, key, value, &mut waiting);
            let meaning = value["description"].as_str().expect("a description");
            writeln!(
                out,
                "| `{key}` | {kind} | {} |",
                meaning.replace('[', "\\[")
            )
            .expect("memory");
        }
        out.push('\n');
    }
    generate("docs/reference/json.md", &out);
}

/// Describes a value's type. Objects are linked, and queued in `waiting` for their own table.
fn kind<'s>(
    schema: &'s Value,
    name: &'s str,
    value: &'s Value,
    waiting: &mut VecDeque<(&'s str, &'s Value)>,
) -> String {
    if let Some(name) = value["$ref"]
        .as_str()
        .and_then(|reference| reference.strip_prefix("#/$defs/"))
    {
        return kind(schema, name, &schema["$defs"][name], waiting);
    }
    let alternatives: Vec<String> = if let Some(values) = value["enum"].as_array() {
        values
            .iter()
            .map(|value| match value.as_str() {
                Some(text) => format!("`{text}`"),
                None => value.to_string(),
            })
            .collect()
    } else if let Some(kinds) = value["anyOf"].as_array().or(value["oneOf"].as_array()) {
        kinds
            .iter()
            .map(|alternative| kind(schema, name, alternative, waiting))
            .collect()
    } else if let Some(constant) = value.get("const") {
        vec![format!("`{constant}`")]
    } else if value.get("type").is_none() {
        vec!["any".to_owned()]
    } else {
        let types = value["type"]
            .as_array()
            .map_or(std::slice::from_ref(&value["type"]), Vec::as_slice);
        let describe = |type_name: &Value| match type_name.as_str().expect("a type") {
            "array" => format!("list of {}", kind(schema, name, &value["items"], waiting)),
            "object" if value.get("properties").is_some() => {
                waiting.push_back((name, value));
                format!("[{name}](#{name})")
            }
            other => other.to_owned(),
        };
        types.iter().map(describe).collect()
    };
    alternatives.join(", ")
}

#[test]
fn every_option_and_setting_is_in_the_reference() {
    let reference = pages()
        .into_iter()
        .filter(|page| page.path.starts_with("docs/reference"));
    let by_hand: String = reference
        .map(|page| page.text)
        .filter(|text| !text.contains(GENERATED))
        .collect();
    let mut names = BTreeSet::new();
    for command in [
        "check", "accept", "diff", "audit", "inspect", "init", "explain",
    ] {
        let help = protoward(&[command, "--help"]);
        let words = help.split(|it: char| !it.is_ascii_lowercase() && it != '-');
        names.extend(
            words
                .filter(|word| word.starts_with("--") && *word != "--")
                .map(str::to_owned),
        );
    }
    let schema: Value =
        serde_json::from_str(include_str!("../../../docs/protoward.schema.json")).expect("JSON");
    for table in [
        &schema,
        &schema["properties"]["subject"]["items"],
        &schema["definitions"]["Allow"],
    ] {
        names.extend(
            table["properties"]
                .as_object()
                .expect("keys")
                .keys()
                .cloned(),
        );
    }
    assert!(names.len() > 40, "{names:?}");
    names.retain(|name| {
        ![format!("`{name}`"), format!("`{name} ")]
            .iter()
            .any(|it| by_hand.contains(it))
    });
    assert!(names.is_empty(), "not in docs/reference: {names:?}");
}

/// The variants of an enum in `src/model/`, in kebab case, as JSON reports have them.
fn variants(name: &str) -> Vec<String> {
    let start = format!("pub enum {name} {{");
    let source = files(&root().join("src/model"))
        .iter()
        .filter_map(|file| fs::read_to_string(file).ok())
        .find(|text| text.contains(&start))
        .expect("the enum");

    let mut variants = Vec::new();
    let body = source.lines().skip_while(|line| *line != start).skip(1);
    for line in body.take_while(|line| *line != "}").map(str::trim) {
        if line.starts_with("//") {
            continue;
        }
        let mut id = String::new();
        for letter in line.trim_end_matches(',').chars() {
            if letter.is_uppercase() && !id.is_empty() {
                id.push('-');
            }
            id.push(letter.to_ascii_lowercase());
        }
        variants.push(id);
    }
    variants
}

#[test]
fn troubleshooting_has_each_cause_of_exit_codes_2_and_3() {
    let page = Page::read("docs/troubleshooting.md").text;
    let (errors, undecided) = page.split_once("## Exit code 3").expect("the heading");
    for (name, section) in [("ErrorKind", errors), ("Cause", undecided)] {
        let mut ids = variants(name);
        assert!(ids.len() > 10, "{ids:?}");
        ids.retain(|id| !section.contains(&format!("`{id}`")));
        assert!(ids.is_empty(), "not in docs/troubleshooting.md: {ids:?}");
    }
}

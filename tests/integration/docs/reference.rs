//! The reference is complete. The rule and JSON pages are generated, and the other pages must
//! mention every option and setting.

use std::collections::{BTreeSet, VecDeque};
use std::fmt::Write as _;

use serde_json::Value;

use super::{Page, pages};
use crate::support::snapshot::snapshot;
use crate::support::{self};

/// Everything above this marker is handwritten.
const GENERATED: &str = "<!-- The rest is generated: UPDATE=1 cargo test docs -->\n";

fn generate(path: &str, text: &str) {
    let page = Page::read(path);
    let (start, _) = page
        .text
        .split_once(GENERATED)
        .expect("the line after which the page is generated");
    snapshot(path, &format!("{start}{GENERATED}\n{}\n", text.trim_end()));
}

fn protoward(args: &[&str]) -> String {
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
    let (mut allow_entries, mut sections) = (Vec::new(), String::new());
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
        let mut all = Vec::new();
        for (profile, level) in levels
            .lines()
            .filter_map(|line| line.strip_prefix("- ")?.split_once(": "))
        {
            let (level, allow_entry) = with_exception(level);
            write!(
                index,
                " {level}{} |",
                footnote(allow_entry, &mut allow_entries)
            )
            .expect("memory");
            let allow_entry = allow_entry.map_or(String::new(), |it| format!(" (but {it})"));
            all.push((format!("{level}{allow_entry}"), profile));
        }
        assert_eq!(all.len(), 6, "the table needs a column for each profile");
        index.push('\n');
        writeln!(
            sections,
            "## {id}\n\n**Level** {}.\n{}",
            by_level(&all),
            section(page)
        )
        .expect("memory");
    }
    let mut notes = String::new();
    for (number, allow_entry) in (1..).zip(allow_entries) {
        writeln!(notes, "{number}. But {allow_entry}.").expect("memory");
    }
    generate(
        "docs/reference/rules.md",
        &format!("{index}\n{notes}\n{}", sections.replace("\n\n\n", "\n\n")),
    );
}

/// Lists the profiles, grouped by level.
fn by_level(levels: &[(String, &str)]) -> String {
    let mut groups: Vec<(&str, Vec<&str>)> = Vec::new();
    for (level, profile) in levels {
        match groups.iter_mut().find(|(known, _)| known == level) {
            Some((_, profiles)) => profiles.push(profile),
            None => groups.push((level, vec![profile])),
        }
    }
    let describe =
        |(level, profiles): &(&str, Vec<&str>)| format!("in {}: {level}", profiles.join(", "));
    groups.iter().map(describe).collect::<Vec<_>>().join("; ")
}

/// Splits `error, but info if …`.
fn with_exception(level: &str) -> (&str, Option<&str>) {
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
/// of contents.
fn section(page: &str) -> String {
    let mut out = String::new();
    for line in page.lines().skip(1) {
        let line = match line.split_once(' ') {
            Some(("##", title)) => format!("**{title}**"),
            Some(("```proto", role)) => format!("```proto\n// {}", caption(role)),
            Some(("```avro", role)) => format!("```json\n// {}", caption(role)),
            // These examples need files and brokers that the page does not provide.
            None if line == "```console" => "```text".to_owned(),
            _ => line.to_owned(),
        };
        out.extend([&line, "\n"]);
    }
    out
}

fn caption(role: &str) -> &str {
    if role == "version" {
        "earlier version"
    } else {
        role
    }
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

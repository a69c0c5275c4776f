//! Checks the structure and examples of every rule page in `src/**/rules/`, and the rule's further
//! examples in `tests/data/rules/`.
//!
//! Each rule's example output is a snapshot in `tests/snapshots/rules/`, the only place that pins
//! its wording. Rules are discovered automatically, so a new rule only needs those two files and
//! `UPDATE=1 cargo test rule_pages`.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};

use protoward::{
    CheckReport, Finding, Impact, Level, Profile, Rule, Source, Strategy, Subject, check,
};

use crate::support::page::{Block, Page, Section};
use crate::support::scratch::Scratch;
use crate::support::snapshot::snapshot;

/// All rules with a source file or page. Each must be registered.
pub(crate) fn rules() -> Vec<&'static Rule> {
    let list = |directory: &Path| {
        fs::read_dir(directory)
            .into_iter()
            .flatten()
            .map(|entry| entry.expect("a file").path())
    };
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let modules = ["", "lang", "registry"]
        .into_iter()
        .flat_map(|parent| list(&src.join(parent)));
    let mut rules = BTreeSet::new();
    for file in modules.flat_map(|module| list(&module.join("rules"))) {
        let name = file
            .file_stem()
            .and_then(|name| name.to_str())
            .expect("a name");
        if !["mod", "violation"].contains(&name) {
            let rule = Rule::named(name).unwrap_or_else(|why| panic!("{}: {why}", file.display()));
            let code = file.with_file_name(format!("{}.rs", rule.id.to_lowercase()));
            assert!(code.exists(), "{} is missing", code.display());
            rules.insert(rule);
        }
    }
    assert!(rules.len() > 30, "only {} rules were found", rules.len());
    rules.into_iter().collect()
}

fn is_warning_or_info(rule: &Rule) -> bool {
    matches!(
        rule.class.in_profile(Profile::Standard),
        Level::Warning | Level::Info
    )
}

/// The title of the section whose examples trigger `rule`.
fn reported(rule: &Rule) -> &'static str {
    if is_warning_or_info(rule) {
        "Reported"
    } else {
        "Breaks"
    }
}

/// The roles of an example's schemas.
#[derive(Clone, Copy, PartialEq)]
enum Shape {
    /// A writer and a reader, checked in one direction.
    Pair,
    /// Existing versions and a proposed schema.
    History,
}

/// An example from a rule page.
struct Example {
    /// File names and contents, with the proposed schema last.
    files: Vec<(String, String)>,
    shape: Shape,
    /// The documented effect on a value.
    consequence: String,
    profile: Option<Profile>,
    root: Option<String>,
}

fn data_directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/rules")
}

/// The examples of `rule` that are not on its page.
fn further_examples(rule: &Rule) -> Page {
    let file = data_directory().join(format!("{}.md", rule.id));
    let text = fs::read_to_string(&file).unwrap_or_else(|why| panic!("{}: {why}", file.display()));
    Page::parse(text.leak())
}

/// The code blocks under `title`: first those of the page, and then those of the further examples.
fn blocks(rule: &Rule, title: &str) -> Vec<Block> {
    [Page::parse(rule.page), further_examples(rule)]
        .into_iter()
        .flat_map(|page| page.sections)
        .filter(|section| section.title == title)
        .flat_map(|section| section.blocks)
        .collect()
}

fn examples(rule: &'static Rule, title: &str) -> Vec<Example> {
    let (mut examples, mut files, mut parts) = (Vec::<Example>::new(), Vec::new(), Vec::new());
    for block in blocks(rule, title) {
        let Some((language, part)) = block.tag.split_once(' ') else {
            if let (Some(example), "text") = (examples.last_mut(), block.tag) {
                example.consequence = block.text;
            }
            continue;
        };
        let name = if part == "version" {
            format!("v{}", files.len() + 1)
        } else {
            part.to_owned()
        };
        files.push((
            format!(
                "{name}.{}",
                if language == "avro" { "avsc" } else { language }
            ),
            block.text,
        ));
        match (&parts[..], part) {
            ([], "writer") | ([] | ["version", ..], "version") => parts.push(part),
            (["writer"], "reader") | (["version", ..], "proposed") => {
                let shape = if part == "reader" {
                    Shape::Pair
                } else {
                    Shape::History
                };
                examples.push(Example::new(rule, std::mem::take(&mut files), shape));
                parts.clear();
            }
            _ => panic!("{}: {part} after {parts:?}", rule.id),
        }
    }
    assert!(files.is_empty(), "{}: an example does not end", rule.id);
    examples
}

impl Example {
    fn new(rule: &Rule, files: Vec<(String, String)>, shape: Shape) -> Self {
        let profile = match rule.class.in_profile(Profile::Standard) {
            Level::Off => Some(Profile::Json),
            _ => matches!(rule.id, "UNSUPPORTED_FEATURE" | "ROOT_MESSAGE_CHANGED")
                .then_some(Profile::Pulsar),
        };
        let root = (rule.id == "ROOT_MESSAGE_CHANGED").then(|| first_message(&files[1].1));
        Self {
            files,
            shape,
            consequence: String::new(),
            profile,
            root,
        }
    }

    fn check(&self) -> CheckReport {
        let mut sources: Vec<_> = self
            .files
            .iter()
            .map(|(name, text)| Source::text(name, &**text))
            .collect();
        let mut subject = Subject::new(sources.pop().expect("a proposed schema"), sources);
        subject.strategy = (self.shape == Shape::Pair).then_some(Strategy::Backward);
        subject.profile = self.profile;
        subject.roots = self.root.iter().cloned().collect();
        let report = check(&subject);
        assert!(
            report.all_errors().next().is_none(),
            "{:?}",
            report.all_errors().collect::<Vec<_>>()
        );
        report
    }

    /// Returns the `check` arguments and output. Disables other warning and info rules, so that
    /// adding a rule does not change existing snapshots.
    fn transcript(&self, rule: &Rule, options: &str) -> (String, String) {
        let directory = Scratch::new();
        self.files
            .iter()
            .for_each(|(name, text)| directory.write(name, text));
        let others = rules()
            .into_iter()
            .filter(|other| is_warning_or_info(other) && *other != rule);
        let off: Vec<_> = others
            .map(|other| format!("{} = 'off'\n", other.id))
            .collect();
        directory.write("protoward.toml", &format!("[rules]\n{}", off.concat()));
        let mut names: Vec<&str> = self.files.iter().map(|(name, _)| &**name).collect();
        let mut args = format!(
            "{} --against {}",
            names.pop().expect("a proposed schema"),
            names.join(" ")
        );
        args.extend(self.profile.map(|profile| format!(" --profile {profile}")));
        args.extend((rule.class.in_profile(Profile::Standard) == Level::Info).then_some(" -v"));
        args.extend(self.root.as_ref().map(|root| format!(" --root {root}")));
        let text = directory.transcript(&format!("{args} {options}"));
        (args, text)
    }
}

/// The full name of the first message in a source.
fn first_message(text: &str) -> String {
    let word = |before: &str| {
        text.split(before)
            .nth(1)
            .and_then(|rest| rest.split([' ', ';', '{']).next())
    };
    format!(
        "{}.{}",
        word("package ").expect("a package"),
        word("message ").expect("a message")
    )
}

fn ids(report: &CheckReport, is_wanted: fn(&Finding) -> bool) -> BTreeSet<&'static str> {
    report
        .findings()
        .filter(|finding| is_wanted(finding))
        .map(|finding| finding.rule.id)
        .collect()
}

#[test]
fn pages_have_the_same_sections() {
    for rule in rules() {
        let page = Page::parse(rule.page);
        assert_eq!(page.title, rule.id);
        assert!(
            page.lead.ends_with('.'),
            "{}: the page starts with a sentence",
            rule.id
        );
        assert_eq!(
            titles(&page),
            ["Why it matters", reported(rule), "How to change it safely"],
            "{}",
            rule.id
        );
        assert_examples_are_checked(rule, &page);

        // A rule that does not depend on the schemas alone shows a command line instead.
        let tags = || page.sections[1].blocks.iter().map(|block| block.tag);
        let has_command = tags().any(|tag| tag == "console");
        for title in [reported(rule), "Safe"] {
            assert_eq!(
                examples(rule, title).is_empty(),
                has_command,
                "{}: the examples under {title}",
                rule.id
            );
        }

        let last_blocks = ["console", " reader", " proposed"];
        let ends_example = |tag: &&str| last_blocks.iter().any(|end| tag.ends_with(end));
        assert_eq!(
            tags().filter(ends_example).count(),
            1,
            "{}: a page has one example, and the others are in tests/data/rules/",
            rule.id
        );
    }
}

#[test]
fn further_examples_have_known_sections() {
    for rule in rules() {
        let page = further_examples(rule);
        assert_eq!(page.title, rule.id);

        let titles = titles(&page);
        let known = [reported(rule), "Safe", "Details", "In other tools"];
        assert!(
            titles.contains(&"Safe") && titles.iter().all(|title| known.contains(title)),
            "{}: {titles:?}",
            rule.id
        );
        assert_examples_are_checked(rule, &page);
    }

    let files = fs::read_dir(data_directory()).expect("a directory");
    assert_eq!(
        files.count(),
        rules().len() + 1,
        "apart from the README, each file must belong to a rule"
    );
}

fn titles(page: &Page) -> Vec<&str> {
    page.sections.iter().map(|section| section.title).collect()
}

/// Rustdoc would compile untagged code as Rust, and examples in other sections would not be checked.
fn assert_examples_are_checked(rule: &Rule, page: &Page) {
    assert!(
        !page.sections.iter().any(Section::is_empty),
        "{}: a section is empty",
        rule.id
    );
    for section in &page.sections {
        let has_examples = [reported(rule), "Safe"].contains(&section.title);
        for tag in section.blocks.iter().map(|block| block.tag) {
            let is_example = tag == "console"
                || ["proto ", "avro ", "json "]
                    .iter()
                    .any(|start| tag.starts_with(start));
            assert!(
                ["text", "toml"].contains(&tag) || (has_examples && is_example),
                "{}: a block tagged {tag:?} under {}",
                rule.id,
                section.title
            );
        }
    }
}

/// A rule's `console` blocks are one shell session. Commands start with `$ `, and continue after `> `.
#[cfg(unix)]
#[test]
fn commands_have_the_output_that_they_show() {
    let order = "syntax = \"proto3\"; package shop; message Order { int32 id = 1; }";
    for rule in rules() {
        let (mut script, mut expected) = (String::new(), String::new());
        for title in [reported(rule), "Safe"] {
            let blocks = blocks(rule, title);
            let sessions = blocks.iter().filter(|block| block.tag == "console");
            for line in sessions.flat_map(|block| block.text.split_inclusive('\n')) {
                match line.split_at_checked(2) {
                    Some(("$ " | "> ", command)) => script.push_str(command),
                    _ => expected.push_str(line),
                }
            }
        }
        if script.is_empty() {
            continue;
        }

        let directory = Scratch::new();
        directory.write("order.proto", order);
        directory.write("order-1.proto", order);
        directory.write("order-2.proto", &order.replace('}', "string note = 2; }"));
        let output = directory
            .command("sh", ".")
            .env("PROGRAM", env!("CARGO_BIN_EXE_protoward"))
            .arg("-c")
            .arg(format!("protoward() {{ \"$PROGRAM\" \"$@\"; }}\n{script}"))
            .output()
            .expect("a shell");
        let errors = String::from_utf8_lossy(&output.stderr);
        let printed = String::from_utf8_lossy(&output.stdout);
        assert_eq!(printed, expected, "{}: {errors}", rule.id);
    }
}

#[test]
fn examples_are_reported_by_their_rule_and_break_no_other() {
    for rule in rules() {
        for example in examples(rule, reported(rule)) {
            let report = example.check();
            assert!(
                ids(&report, |_| true).contains(rule.id),
                "{}: {:?}",
                rule.id,
                example.files
            );
            let shows_harm = |finding: &Finding| finding.impact() > Some(Impact::None);
            let is_error = !is_warning_or_info(rule) || ids(&report, shows_harm).contains(rule.id);
            let errors = is_error.then_some(rule.id).into_iter().collect();
            assert_eq!(
                ids(&report, Finding::fails),
                errors,
                "{}: {:?}",
                rule.id,
                example.files
            );
        }
    }
}

#[test]
fn safe_examples_are_compatible() {
    for rule in rules() {
        for example in examples(rule, "Safe") {
            let [.., (_, latest), (_, proposed)] = &example.files[..] else {
                panic!("too few schemas")
            };
            assert_ne!(
                latest, proposed,
                "{}: the example compares a schema with itself",
                rule.id
            );
            let report = example.check();
            assert_eq!(
                ids(&report, Finding::fails),
                BTreeSet::new(),
                "{}: {proposed}",
                rule.id
            );
            assert!(
                !ids(&report, |_| true).contains(rule.id),
                "{}: {proposed}",
                rule.id
            );
        }
    }
}

/// Each breaking example is followed by its effect on a value, worded as in reports but without
/// version names.
#[test]
fn breaking_examples_show_what_happens_to_a_value() {
    let shorten = |line: &str| {
        let line = &line
            .replace(" (BACKWARD)", "")
            .replace(" (FORWARD)", "")
            .replace(" (BACKWARD, FORWARD)", "");
        let line = regex_lite::Regex::new(r" written in writer\.\w+( reads)?")
            .expect("a pattern")
            .replace(line, |found: &regex_lite::Captures<'_>| {
                if found.get(1).is_some() {
                    " is read"
                } else {
                    ""
                }
            });
        let line = line.strip_suffix(" here").unwrap_or(&line);
        // Defaults need both names.
        match line.split_once(" in writer.proto and ") {
            Some((written, read)) => {
                format!("{written} for the writer and {read} for the reader\n")
            }
            None => format!("{line}\n"),
        }
    };
    let mut wrong = Vec::new();
    for rule in rules().into_iter().filter(|rule| !is_warning_or_info(rule)) {
        for example in examples(rule, "Breaks") {
            let (_, text) = example.transcript(rule, "--strategy BACKWARD");
            let lines = text
                .lines()
                .filter_map(|line| line.trim_start().strip_prefix("= "));
            let is_impact = |line: &&str| {
                ["lost", "misread", "refused", "policy"]
                    .iter()
                    .any(|impact| line.starts_with(impact))
            };
            let said: String = lines.filter(is_impact).map(shorten).collect();
            if said != example.consequence {
                wrong.push(format!(
                    "{}\n  page: {}  report: {said}",
                    rule.id, example.consequence
                ));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn examples_match_the_snapshot_of_their_rule() {
    for rule in rules() {
        let mut out = String::new();
        for mut example in examples(rule, reported(rule)) {
            let (args, text) = example.transcript(rule, "");
            writeln!(out, "$ protoward check {args}\n{text}").expect("memory");
            // Also test the reverse edit, unless it is harmless, like adding a service.
            example.files.reverse();
            let example = Example::new(rule, example.files, example.shape);
            let (args, text) = example.transcript(rule, "");
            if example.shape == Shape::Pair && text.contains(rule.id) {
                writeln!(out, "$ protoward check {args}\n{text}").expect("memory");
            }
        }
        if !out.is_empty() {
            snapshot(
                &format!("tests/snapshots/rules/{}.txt", rule.id.to_lowercase()),
                &out,
            );
        }
    }
}

#[test]
fn rules_without_examples_match_their_snapshot() {
    let directory = Scratch::new();
    let order = "syntax = \"proto3\";\npackage shop;\nmessage Order { int32 id = 1; }\n";
    directory.write("order.proto", order);
    directory.write("next.proto", &order.replace("int32", "int64"));
    directory.write(
        "order.avsc",
        r#"{"type": "record", "name": "shop.Order", "fields": []}"#,
    );
    directory.write(
        "history/v1.json",
        r#"{"fileDescriptorSet":"CgE","rootMessageTypeName":"A","rootFileDescriptorName":"a"}"#,
    );
    let wide = |more: &str| {
        let fields = (1..=14_285)
            .map(|number| format!("optional int32 f{number} = {number};\n"))
            .collect::<Vec<_>>()
            .concat();
        format!("syntax = \"proto2\";\npackage load;\nmessage Wide {{\n{fields}{more}}}\n")
    };
    directory.write("wide.proto", &wide(""));
    directory.write("wider.proto", &wide("optional int32 more = 15000;\n"));
    let mut out = String::new();
    for args in [
        "next.proto --against order.proto --profile pulsar --root shop.Order --strategy ALWAYS_INCOMPATIBLE",
        "next.proto --against order.proto --profile pulsar --root shop.Order --strategy UNDEFINED",
        "order.proto --against history",
        "history/v1.json --against order.proto",
        "wider.proto --against wide.proto --profile pulsar --root load.Wide",
        "order.avsc --against order.proto --profile pulsar",
    ] {
        writeln!(
            out,
            "$ protoward check {args}\n{}",
            directory.transcript(args)
        )
        .expect("memory");
    }
    snapshot("tests/snapshots/rules/others.txt", &out);
}

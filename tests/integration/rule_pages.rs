//! Checks the structure and examples of every rule page in `src/**/rules/`.
//!
//! Each rule's example output is a snapshot in `tests/snapshots/rules/`, the only place that pins
//! its wording. Rules are discovered automatically, so a new rule only needs a page and `UPDATE=1
//! cargo test rule_pages`.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use protoward::{
    CheckReport, Finding, Impact, Level, Profile, Rule, Source, Strategy, Subject, check,
};

use crate::support::page::{Page, Section};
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

fn examples(rule: &'static Rule, title: &str) -> Vec<Example> {
    let section = Page::parse(rule.page)
        .sections
        .into_iter()
        .find(|section| section.title == title)
        .expect(title);
    let (mut examples, mut files, mut parts) = (Vec::<Example>::new(), Vec::new(), Vec::new());
    for block in section.blocks {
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
        let titles: Vec<&str> = page.sections.iter().map(|section| section.title).collect();
        let titles = titles.strip_suffix(&["In other tools"]).unwrap_or(&titles);
        assert_eq!(
            titles,
            [
                "Why it matters",
                reported(rule),
                "Safe",
                "How to change it safely"
            ],
            "{}",
            rule.id
        );
        assert!(
            !page.sections.iter().any(Section::is_empty),
            "{}: a section is empty",
            rule.id
        );
        // Rustdoc would compile untagged code as Rust, and examples in other sections would not be checked.
        for section in &page.sections {
            let has_examples = [reported(rule), "Safe"].contains(&section.title);
            for tag in section.blocks.iter().map(|block| block.tag) {
                let is_schema = tag.starts_with("proto ") || tag.starts_with("avro ");
                let is_known =
                    ["text", "console", "toml"].contains(&tag) || (has_examples && is_schema);
                assert!(
                    is_known,
                    "{}: a block tagged {tag:?} under {}",
                    rule.id, section.title
                );
            }
        }
        // A rule that does not depend on the schemas alone shows a command line instead.
        let has_command = page.sections[1]
            .blocks
            .iter()
            .any(|block| block.tag == "console");
        for title in [reported(rule), "Safe"] {
            assert_eq!(
                examples(rule, title).is_empty(),
                has_command,
                "{}: the examples under {title}",
                rule.id
            );
        }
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

//! What a changelog calls added, removed or renamed agrees with the names that the two versions declare.
//!
//! The schemas draw on few names, so that types resemble each other, and fields switch between them.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use regex_lite::Regex;
use serde_json::{Value, json};

use crate::support::random::{Random, repeat, sample};
use crate::support::scratch::Scratch;

/// A type only uses later ones, so that there are no cycles.
const TYPES: [&str; 6] = ["Cart", "Crate", "Sack", "Bag", "Box", "Tin"];
const FIELDS: [&str; 3] = ["load", "seal", "lid"];

/// Maps each type to its fields.
type Version = BTreeMap<&'static str, Fields>;

/// Maps each field to the types that it can hold. Without any, it is a string.
type Fields = BTreeMap<&'static str, BTreeSet<&'static str>>;

#[test]
fn statements_about_random_protobuf_changes_are_true() {
    check_random_changes(write_protobuf);
}

#[test]
fn statements_about_random_avro_changes_are_true() {
    check_random_changes(write_avro);
}

fn check_random_changes(write: fn(&Scratch, &str, &Version)) {
    let mut verbs = BTreeSet::new();
    repeat(sample(500).max(60), |random| {
        let old = edited(&Version::new(), 12, random);
        let new = edited(&old, 3, random);
        let scratch = Scratch::new();
        write(&scratch, "old", &old);
        write(&scratch, "new", &new);
        let run = |args: &[&str]| {
            scratch
                .run(".", &[args, &["-v", "--format=json"]].concat(), &[])
                .json()
        };
        let names = Names {
            old: names(&old),
            new: names(&new),
        };

        for finding in list(&run(&["check", "new", "--against=old"])["findings"]) {
            verbs.extend(names.check_sentence(text(&finding["message"])));
            names.check_changes(finding);
        }
        names.check_changelog(list(&run(&["diff", "old", "new"])["entries"]));
    });
    assert_eq!(verbs, ["added", "removed", "renamed"].into());
}

/// The full names of the types and fields of two versions.
#[derive(Debug)]
struct Names {
    old: BTreeSet<String>,
    new: BTreeSet<String>,
}

impl Names {
    /// Returns the verbs whose claims were checked.
    fn check_sentence(&self, sentence: &str) -> Vec<&'static str> {
        let claims = [
            ("added", r"`(?<new>mill[\w.]+)` was added$"),
            ("added", r"new field `(?<new>mill[\w.]+)`"),
            ("removed", r"^\w+ `(?<old>mill[\w.]+)` was removed"),
            (
                "renamed",
                r"`(?<old>mill[\w.]+)` was (removed or )?renamed to `(?<new>mill[\w.]+)`",
            ),
        ];
        let mut verbs = Vec::new();
        for (verb, pattern) in claims {
            if let Some(found) = Regex::new(pattern).expect("a pattern").captures(sentence) {
                let [old, new] = ["old", "new"].map(|side| Some(found.name(side)?.as_str()));
                self.check(old, new, sentence);
                verbs.push(verb);
            }
        }
        verbs
    }

    fn check_changes(&self, finding: &Value) {
        for change in list(&finding["changes"])
            .iter()
            .filter(|change| change["property"] == "name")
        {
            let [old, new] =
                ["from", "to"].map(|side| change[side].as_str().filter(|name| is_type(name)));
            self.check(old, new, &finding.to_string());
        }
    }

    fn check_changelog(&self, entries: &[Value]) {
        let mut lines = Vec::new();
        for entry in entries {
            let (name, description) = (text(&entry["name"]), text(&entry["description"]));
            let line = format!("`{name}` {description}");
            match text(&entry["section"]) {
                "added" => self.check(None, Some(name), &line),
                "removed" => self.check(Some(name), None, &line),
                _ => {}
            }
            self.check_sentence(description);
            if description.starts_with("type changed") && self.old.contains(parent(name)) {
                assert!(self.old.contains(name), "{line}, in {self:?}");
            }
            lines.push(line);
        }

        for name in self
            .old
            .symmetric_difference(&self.new)
            .filter(|name| is_type(name))
        {
            assert!(
                lines.iter().any(|line| line.contains(name)),
                "no {name} in {lines:#?}"
            );
        }
    }

    /// Asserts that the name `old` is gone, and that `new` is new. A removed field has its type's new name,
    /// which the old version may lack.
    fn check(&self, old: Option<&str>, new: Option<&str>, statement: &str) {
        let is_gone = |name| {
            !self.new.contains(name)
                && (self.old.contains(name) || !is_type(name) && !self.old.contains(parent(name)))
        };
        let is_new = |name| self.new.contains(name) && !self.old.contains(name);
        assert!(
            old.is_none_or(is_gone) && new.is_none_or(is_new),
            "{statement}, in {self:?}"
        );
    }
}

fn parent(name: &str) -> &str {
    name.rsplit_once('.').unwrap_or_default().0
}

fn is_type(name: &str) -> bool {
    parent(name) == "mill"
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}

fn list(value: &Value) -> &[Value] {
    value.as_array().expect("a list")
}

fn names(version: &Version) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for (name, fields) in version {
        names.insert(format!("mill.{name}"));
        names.extend(fields.keys().map(|field| format!("mill.{name}.{field}")));
    }
    names
}

/// Applies `count` random edits, each of which removes or renames a type, or removes or sets a field.
fn edited(version: &Version, count: usize, random: &mut Random) -> Version {
    let mut version = version.clone();
    for _ in 0..count {
        let (name, other, field) = (
            *random.pick(&TYPES),
            *random.pick(&TYPES),
            *random.pick(&FIELDS),
        );
        let mut fields = version.remove(name).unwrap_or_default();
        match random.below(8) {
            0 => continue,
            1 | 2 => {
                version.insert(other, fields);
                for types in version.values_mut().flat_map(Fields::values_mut) {
                    let was_used = types.remove(name);
                    types.extend(was_used.then_some(other));
                }
                continue;
            }
            3 => fields.remove(field),
            _ => fields.insert(field, (0..3).map(|_| *random.pick(&TYPES)).collect()),
        };
        version.insert(name, fields);
    }

    version.entry(TYPES[0]).or_default();
    let declared = version.keys().copied().collect_vec();
    let rank = |name: &str| TYPES.iter().position(|other| *other == name);
    for (name, fields) in &mut version {
        for types in fields.values_mut() {
            types.retain(|used| declared.contains(used) && rank(used) > rank(name));
        }
    }
    version
}

/// Numbers the fields in order, so that an inserted field takes another one's number.
fn write_protobuf(scratch: &Scratch, directory: &str, version: &Version) {
    let mut lines = vec!["syntax = 'proto3'; package mill;".to_owned()];
    for (name, fields) in version {
        let mut fields = fields.iter().zip(1..).map(|((field, types), number)| {
            format!("{} {field} = {number};", types.first().unwrap_or(&"string"))
        });
        lines.push(format!("message {name} {{ {} }}", fields.join(" ")));
    }
    scratch.write(&format!("{directory}/mill.proto"), &lines.join("\n"));
}

fn write_avro(scratch: &Scratch, directory: &str, version: &Version) {
    for (name, fields) in version {
        let fields = fields.iter().map(|(field, types)| match types.len() {
            0 => json!({ "name": field, "type": "string" }),
            1 => json!({ "name": field, "type": types.first() }),
            _ => json!({ "name": field, "type": types }),
        });
        let record = json!({ "type": "record", "name": format!("mill.{name}"), "fields": fields.collect_vec() });
        scratch.write(&format!("{directory}/{name}.avsc"), &record.to_string());
    }
}

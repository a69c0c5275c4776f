//! A transitive check of a history in git has the findings of loading every version in full.
//!
//! The generator knows which types are the same. So the oracle gets each version with the types under
//! their final names, and needs to recognize neither moves nor renames.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use protoward::{Direction, Source, Subject};
use serde_json::{Value, json};

use crate::support::only_subject;
use crate::support::random::{Random, repeat, sample};
use crate::support::scratch::Scratch;

const TYPE_COUNT: usize = 8;
const COMMIT_COUNT: usize = 14;

/// A type only uses those of lower layers, so that imports have no cycles.
const TYPES_PER_LAYER: usize = 2;

#[test]
fn protobuf_histories_have_the_findings_of_a_full_load() {
    compare_with_oracle(Language::Protobuf);
}

#[test]
fn avro_histories_have_the_findings_of_a_full_load() {
    compare_with_oracle(Language::Avro);
}

fn compare_with_oracle(language: Language) {
    let mut needed_history = 0;
    repeat(sample(100), |random| {
        let scratch = Scratch::with_repository();
        let versions = commit_history(&scratch, language, random);
        let [earlier @ .., baseline, proposed] = &versions[..] else {
            panic!("too few versions");
        };

        let plain = failing_elements(&scratch, "FULL");
        let mut expected = plain.clone();
        for version in earlier {
            let [old, all] = [baseline, proposed].map(|new| breaks(version, new, proposed));
            expected.extend(all.difference(&old).map(|found| found.element.clone()));
        }
        needed_history += usize::from(expected != plain);

        let path = scratch.path.display();
        assert_eq!(
            failing_elements(&scratch, "FULL_TRANSITIVE"),
            expected,
            "in {path}"
        );

        for major in 1..=2 {
            let commit = format!("main~{}", 1 + random.below(COMMIT_COUNT - 1));
            scratch.git("repo", &["tag", &format!("v{major}.0.0"), &commit]);
        }
        assert_eq!(
            failing_elements(&scratch, "FULL_TRANSITIVE"),
            expected,
            "with tags, in {path}"
        );
    });
    assert!(
        needed_history > sample(15),
        "only {needed_history} cases needed the history"
    );
}

/// Commits random versions to `main`, and one more to a branch. Returns them, oldest first.
fn commit_history(scratch: &Scratch, language: Language, random: &mut Random) -> Vec<Project> {
    let mut project = Project::new(language, random);
    let mut versions = Vec::new();
    let mut commits = String::new();
    for _ in 0..COMMIT_COUNT {
        commits += &commit("main", &project.files());
        versions.push(project.clone());

        if random.below(8) == 0 {
            // The next commit repairs the file.
            let mut files = project.files();
            let paths: Vec<_> = files.keys().cloned().collect();
            let broken = files.entry(random.pick(&paths).clone()).or_default();
            *broken += random.pick::<&str>(&["{", "= ;"]);
            commits += &commit("main", &files);
        } else if random.below(2) == 0 {
            project.rearrange(random);
            continue;
        }
        project.edit_fields(random);
    }
    commits += &commit("main", &project.files());
    versions.push(project.clone());

    if random.below(3) == 0 {
        project.move_or_restore(random);
    }
    project.edit_fields(random);
    commits += "reset refs/heads/topic\nfrom refs/heads/main\n";
    commits += &commit("topic", &project.files());
    versions.push(project);

    scratch.import(&commits);
    scratch.git("repo", &["checkout", "-qf", "topic"]);
    versions
}

/// Spells a commit with exactly these `files` for `git fast-import`.
fn commit(branch: &str, files: &BTreeMap<String, String>) -> String {
    let mut text = format!("commit refs/heads/{branch}\n");
    text += "committer a <a@example.invalid> 0 +0000\ndata 0\ndeleteall\n";
    for (path, contents) in files {
        _ = writeln!(
            text,
            "M 644 inline {path}\ndata {}\n{contents}",
            contents.len()
        );
    }
    text
}

fn failing_elements(scratch: &Scratch, strategy: &str) -> BTreeSet<String> {
    let output = scratch.check("repo", &["--strategy", strategy, "--format", "json"]);
    let subject = only_subject(&output.json());
    assert_eq!(subject["input_errors"], json!([]));

    let findings = subject["findings"].as_array().into_iter().flatten();
    let errors = findings.filter(|finding| finding["level"] == "error");
    errors
        .filter_map(|finding| Some(finding["element"].as_str()?.to_owned()))
        .collect()
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Break {
    element: String,
    rule: &'static str,
    is_backward: bool,
}

/// Compares two versions in full, with the names and files that the types have in the `last` one.
fn breaks(old: &Project, new: &Project, last: &Project) -> BTreeSet<Break> {
    let [old, new] = [old, new].map(|version| {
        let files = version.arranged_like(last).files();
        Source::directory("schemas", files)
    });
    let report = protoward::check(&Subject::new(new, [old]));
    assert_eq!(report.all_errors().count(), 0);

    let mut breaks = BTreeSet::new();
    for finding in report.findings().filter(|finding| finding.fails()) {
        breaks.extend(finding.occurrences.iter().map(|occurrence| Break {
            element: finding.element.clone(),
            rule: finding.rule.id,
            is_backward: occurrence.direction == Some(Direction::Backward),
        }));
    }
    breaks
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Language {
    Protobuf,
    Avro,
}

#[derive(Clone)]
struct Project {
    language: Language,
    package: String,
    types: Vec<Type>,
}

#[derive(Clone)]
struct Type {
    name: String,
    directory: &'static str,
    is_present: bool,
    /// By number.
    fields: BTreeMap<usize, FieldType>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum FieldType {
    Scalar(&'static str),
    /// An index into [`Project::types`].
    Named(usize),
}

impl Project {
    fn new(language: Language, random: &mut Random) -> Self {
        let new_type = |index| Type {
            name: format!("T{index}"),
            directory: "a",
            is_present: true,
            fields: BTreeMap::new(),
        };
        let mut project = Self {
            language,
            package: "shop".to_owned(),
            types: (0..TYPE_COUNT).map(new_type).collect(),
        };
        for _ in 0..TYPE_COUNT {
            project.edit_fields(random);
        }
        project
    }

    /// Adds, retypes or removes a few fields.
    fn edit_fields(&mut self, random: &mut Random) {
        for _ in 0..=random.below(4) {
            let index = random.below(TYPE_COUNT);
            let lower = 0..index - index % TYPES_PER_LAYER;
            let usable: Vec<_> = lower.filter(|&used| self.types[used].is_present).collect();

            let number = 1 + random.below(3);
            let fields = &mut self.types[index].fields;
            if fields.contains_key(&number) && random.below(3) > 0 {
                fields.remove(&number);
            } else if !usable.is_empty() && random.below(2) == 0 {
                fields.insert(number, FieldType::Named(*random.pick(&usable)));
            } else {
                fields.insert(
                    number,
                    FieldType::Scalar(random.pick::<&str>(&["string", "double"])),
                );
            }
        }
    }

    /// Changes the names or the files of types, or deletes one.
    fn rearrange(&mut self, random: &mut Random) {
        let index = random.below(TYPE_COUNT);
        let is_used = self.present().any(|(_, user)| {
            let mut fields = user.fields.values();
            fields.any(|field| *field == FieldType::Named(index))
        });
        let are_all_present = self.present().count() == TYPE_COUNT;
        // Avro's readers look at names, so the oracle could not do without the former ones.
        let is_protobuf = self.language == Language::Protobuf;

        match random.below(6) {
            0 if are_all_present && is_protobuf => self.package += ".next",
            1 if is_used && is_protobuf => self.types[index].name += "x",
            1..4 if !is_used && self.present().count() > 2 => self.types[index].is_present = false,
            _ => self.move_or_restore(random),
        }
    }

    fn move_or_restore(&mut self, random: &mut Random) {
        let absent = self.types.iter().position(|known| !known.is_present);
        let index = absent.unwrap_or_else(|| random.below(TYPE_COUNT));
        self.types[index].is_present = true;
        self.types[index].directory = random.pick::<&str>(&["a", "b", "c"]);
    }

    fn arranged_like(&self, other: &Self) -> Self {
        let mut arranged = other.clone();
        for (arranged, source) in arranged.types.iter_mut().zip(&self.types) {
            arranged.is_present = source.is_present;
            arranged.fields.clone_from(&source.fields);
        }
        arranged
    }

    fn present(&self) -> impl Iterator<Item = (usize, &Type)> {
        let types = self.types.iter().enumerate();
        types.filter(|(_, known)| known.is_present)
    }

    fn files(&self) -> BTreeMap<String, String> {
        let mut files = BTreeMap::new();
        for (index, _) in self.present() {
            let text = match self.language {
                Language::Protobuf => self.proto_file(&self.path(index)),
                Language::Avro => self.avro_record(index).to_string(),
            };
            files.insert(self.path(index), text);
        }
        files
    }

    fn path(&self, index: usize) -> String {
        let directory = self.types[index].directory;
        match self.language {
            Language::Protobuf => format!("{directory}/layer{}.proto", index / TYPES_PER_LAYER),
            Language::Avro => format!("{directory}/t{index}.avsc"),
        }
    }

    fn type_name(&self, field_type: FieldType) -> &str {
        match field_type {
            FieldType::Scalar(keyword) => keyword,
            FieldType::Named(index) => &self.types[index].name,
        }
    }

    fn proto_file(&self, path: &str) -> String {
        let mut imports = BTreeSet::new();
        let mut messages = String::new();
        for (index, message) in self
            .present()
            .filter(|(index, _)| self.path(*index) == path)
        {
            _ = writeln!(messages, "message {} {{", message.name);
            for (number, &field_type) in &message.fields {
                let type_name = self.type_name(field_type);
                _ = writeln!(messages, "  {type_name} f{index}_{number} = {number};");
                if let FieldType::Named(used) = field_type {
                    imports.insert(format!("import \"{}\";\n", self.path(used)));
                }
            }
            messages += "}\n";
        }
        let imports = String::from_iter(imports);
        format!(
            "syntax = \"proto3\";\npackage {};\n{imports}{messages}",
            self.package
        )
    }

    /// The first field has no default, so that adding or removing it is a break.
    fn avro_record(&self, index: usize) -> Value {
        let mut fields = Vec::new();
        for (number, &field_type) in &self.types[index].fields {
            let name = format!("f{index}_{number}");
            let type_name = self.type_name(field_type);
            fields.push(match number {
                1 => json!({"name": name, "type": type_name}),
                _ => json!({"name": name, "type": ["null", type_name], "default": null}),
            });
        }
        let name = &self.types[index].name;
        json!({"type": "record", "namespace": self.package, "name": name, "fields": fields})
    }
}

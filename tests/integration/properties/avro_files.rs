//! Avro findings do not depend on how types are split across files, whether checking in git,
//! comparing directories or auditing.

use std::collections::BTreeSet;
use std::fs;

use itertools::Itertools;
use serde_json::{Value, json};

use crate::support::random::{Random, repeat, sample};
use crate::support::scratch::Scratch;

const RECORD_COUNT: usize = 6;

const CASES: usize = 100;

/// A record, named after its index: `shop.R3`.
#[derive(Clone)]
struct Record {
    scalar: &'static str,
    has_new_field: bool,
    /// The index of an earlier record that it contains.
    uses: Option<usize>,
}

impl Record {
    fn schema(&self, index: usize) -> Value {
        let mut fields = vec![json!({"name": "id", "type": self.scalar})];
        if let Some(used) = self.uses {
            fields.push(json!({"name": "part", "type": format!("shop.R{used}")}));
        }
        if self.has_new_field {
            fields.push(json!({"name": "note", "type": "string"}));
        }
        json!({"type": "record", "name": format!("shop.R{index}"), "fields": fields})
    }

    fn edit(&mut self, random: &mut Random) {
        match random.below(3) {
            0 => self.scalar = "string",
            1 => self.scalar = "long",
            _ => self.has_new_field = true,
        }
    }
}

/// Replaces the files in `directory`. `layout` gives each record's file path.
fn write(scratch: &Scratch, directory: &str, records: &[Record], layout: &[String]) {
    let _ = fs::remove_dir_all(scratch.path.join(directory));
    for path in layout {
        let mut schemas = Vec::new();
        for (index, record) in records.iter().enumerate() {
            if layout[index] == *path {
                schemas.push(record.schema(index));
            }
        }
        let text = match &schemas[..] {
            [only] => only.to_string(),
            _ => Value::from(schemas).to_string(),
        };
        scratch.write(&format!("{directory}/{path}"), &text);
    }
}

fn random_layout(random: &mut Random) -> Vec<String> {
    let mut layout = Vec::new();
    for _ in 0..RECORD_COUNT {
        let directory = random.pick(&["", "common/"]);
        layout.push(format!("{directory}f{}.avsc", random.below(3)));
    }
    layout
}

/// Whether a file has a single record in both layouts, but not the same. Such a file is the schema of a topic, so the
/// two records are compared.
fn replaces_top_level_record(old: &[String], new: &[String]) -> bool {
    let only_record = |layout: &[String], path: &String| {
        layout
            .iter()
            .positions(|other| other == path)
            .exactly_one()
            .ok()
    };
    old.iter().any(|path| {
        only_record(old, path)
            .zip(only_record(new, path))
            .is_some_and(|(old, new)| old != new)
    })
}

/// Returns the level, rule and element of each finding.
fn findings(scratch: &Scratch, args: &[&str]) -> BTreeSet<String> {
    let output = scratch.run(".", &[args, &["--format=json"]].concat(), &[]);
    let report = output.json();
    let text = output.text;
    assert_eq!(report["summary"]["input_errors"], 0, "{text}");

    let mut found = BTreeSet::new();
    for finding in report["findings"].as_array().expect(&text) {
        let parts = ["level", "rule", "element"].map(|key| finding[key].to_string());
        found.insert(parts.join(" "));
    }
    found
}

#[test]
fn the_files_of_avro_types_do_not_matter() {
    let scratch = Scratch::with_repository();
    scratch.commit(&[]);
    let one_file_each: Vec<String> = (0..RECORD_COUNT)
        .map(|index| format!("r{index}.avsc"))
        .collect();

    repeat(sample(CASES), |random| {
        let mut old = Vec::new();
        for index in 0..RECORD_COUNT {
            let is_user = index > 0 && random.below(2) == 0;
            old.push(Record {
                scalar: "int",
                has_new_field: false,
                uses: is_user.then(|| random.below(index)),
            });
        }
        let mut new = old.clone();
        for _ in 0..=random.below(2) {
            new[random.below(RECORD_COUNT)].edit(random);
        }

        write(&scratch, "old", &old, &one_file_each);
        write(&scratch, "new", &new, &one_file_each);
        let expected = findings(&scratch, &["check", "new", "--against", "tree:old"]);
        assert!(!expected.is_empty());

        let old_layout = random_layout(random);
        let mut new_layout = random_layout(random);
        while replaces_top_level_record(&old_layout, &new_layout) {
            new_layout = random_layout(random);
        }
        write(&scratch, "old", &old, &old_layout);
        write(&scratch, "new", &new, &new_layout);
        write(&scratch, "repo/avro", &old, &old_layout);
        scratch.commit(&[]);
        write(&scratch, "repo/avro", &new, &new_layout);

        for args in [
            &["check", "new", "--against", "tree:old"][..],
            &["check", "repo", "--against", "git:HEAD"],
            &["audit", "tree:old", "tree:new"],
        ] {
            assert_eq!(findings(&scratch, args), expected, "{args:?}");
        }
    });
}

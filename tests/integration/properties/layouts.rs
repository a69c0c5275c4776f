//! The names of directories decide neither which versions a command sees, nor which copies it compares.

use serde_json::Value;

use crate::support::random::{repeat, sample};
use crate::support::scratch::Scratch;

/// Ways to name version `#` of the schema `@`.
const LAYOUTS: [&str; 7] = [
    "@-v#.proto",
    "@#.proto",
    "@_1.#.proto",
    "@-2024-03-#.proto",
    "@/v#.proto",
    "deep/@/#-edit.proto",
    "@/version#/a.proto",
];

#[test]
fn all_commands_see_the_same_versions() {
    repeat(sample(30), |random| {
        let scratch = Scratch::new();
        scratch.write("h/other.proto", "message Other {}");
        let mut histories = Vec::new();
        for name in &["item", "order", "user"][..=random.below(3)] {
            let layout = random.pick(&LAYOUTS).replace('@', name);
            let mut number = 0;
            let mut versions = Vec::new();
            for _ in 0..2 + random.below(4) {
                number += 1 + random.below(5);
                let file = format!("h/{}", layout.replace('#', &number.to_string()));
                scratch.write(&file, &format!("message {name} {{}}"));
                versions.push(file.trim_end_matches("/a.proto").to_owned());
            }

            scratch.write("next.proto", &format!("message {name} {{}}"));
            let against = &subjects(&scratch, &["check", "next.proto", "--against", "h"])[0];
            assert_eq!(column(&against["comparisons"], "existing"), versions);
            histories.push(versions);
        }
        histories.sort();

        for command in ["check", "audit"] {
            let mut seen: Vec<_> = subjects(&scratch, &[command, "h"])
                .iter()
                .map(|subject| {
                    let mut versions = column(&subject["comparisons"], "existing");
                    versions.dedup();
                    versions.push(
                        subject["proposed"]
                            .as_str()
                            .expect("a valid report")
                            .to_owned(),
                    );
                    versions
                })
                .collect();
            seen.sort();
            assert_eq!(seen, histories, "{command}");
        }
    });
}

#[test]
fn the_order_of_directories_changes_no_verdict() {
    repeat(sample(40), |random| {
        let (extension, template) = *random.pick(&[
            ("proto", "message A { optional % a = 1; }"),
            (
                "avsc",
                r#"{"type": "record", "name": "A", "fields": [{"name": "a", "type": "%"}]}"#,
            ),
        ]);
        let kinds = [Some("float"), Some("string"), None];
        let copies: Vec<_> = (0..4)
            .map(|_| [*random.pick(&kinds), *random.pick(&kinds)])
            .collect();

        let outcomes = [
            ["a", "b", "c", "d"],
            ["d", "c", "b", "a"],
            ["c", "a", "d", "b"],
        ]
        .map(|directories| {
            let scratch = Scratch::new();
            for (index, side) in ["old", "new"].into_iter().enumerate() {
                scratch.write(&format!("{side}/kept.proto"), "message Kept {}");
                for (directory, copy) in directories.iter().zip(&copies) {
                    if let Some(kind) = copy[index] {
                        scratch.write(
                            &format!("{side}/{directory}/a.{extension}"),
                            &template.replace('%', kind),
                        );
                    }
                }
            }
            let report = scratch
                .check(".", &["new", "--against=old", "--format=json"])
                .json();
            (
                report["verdict"].clone(),
                report.to_string().contains("COPY_CONFLICT"),
            )
        });
        assert!(
            outcomes.iter().all(|outcome| *outcome == outcomes[0]),
            "{extension}: {copies:?}"
        );
    });
}

fn subjects(scratch: &Scratch, args: &[&str]) -> Vec<Value> {
    let report = scratch
        .run(
            ".",
            &[args, &["--strategy=BACKWARD_TRANSITIVE", "--format=json"]].concat(),
            &[],
        )
        .json();
    report["subjects"]
        .as_array()
        .expect("a valid report")
        .clone()
}

fn column(rows: &Value, key: &str) -> Vec<String> {
    rows.as_array()
        .expect("a valid report")
        .iter()
        .map(|row| row[key].as_str().expect("a valid report").to_owned())
        .collect()
}

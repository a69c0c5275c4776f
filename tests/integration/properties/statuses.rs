//! Each changed schema file has exactly one status, across subjects, exclusions, moves and history
//! directories.

use crate::support::random::{Random, repeat, sample};
use crate::support::scratch::Scratch;

const DIRECTORIES: [&str; 6] = [
    "api",
    "api/history",
    "api/drafts",
    "events",
    "other",
    "vendor",
];
const STEMS: [&str; 4] = ["v1", "v2", "v3", "order"];

const SETTINGS: [&str; 4] = [
    "",
    "exclude = ['**/drafts/']",
    "[[subject]]\nname = 'one'\nproposed = 'api'\nexclude = ['**/drafts/']",
    "[[subject]]\nname = 'one'\nproposed = 'api'\n\
     [[subject]]\nname = 'two'\nproposed = ['events', 'api/history']",
];

/// Writes or overwrites some schemas. Those in one directory declare the same type.
fn write_schemas(scratch: &Scratch, random: &mut Random, count: usize) {
    for _ in 0..count {
        let directory = random.pick(&DIRECTORIES);
        let package = directory.replace('/', ".");
        let field_type = random.pick(&["string", "float", "double"]);
        let (extension, text) = match random.below(3) {
            0 => (
                "avsc",
                format!(
                    r#"{{"type": "record", "name": "{package}.R", "fields": [{{"name": "a", "type": "{field_type}"}}]}}"#
                ),
            ),
            _ => (
                "proto",
                format!(
                    "syntax = 'proto3'; package {package}; message M {{ {field_type} a = 1; }}"
                ),
            ),
        };
        scratch.write(
            &format!("repo/{directory}/{}.{extension}", random.pick(&STEMS)),
            &text,
        );
    }
}

fn delete_or_move_one(scratch: &Scratch, random: &mut Random) {
    let files = scratch.git("repo", &["ls-files", "*.proto", "*.avsc"]);
    let file = *random.pick(&files.lines().collect::<Vec<_>>());
    let text = scratch.git("repo", &["show", &format!(":{file}")]);
    scratch.git("repo", &["rm", "-qf", file]);
    if random.below(2) == 0 {
        let (_, name) = file.rsplit_once('/').expect("a directory");
        scratch.write(&format!("repo/{}/{name}", random.pick(&DIRECTORIES)), &text);
    }
}

#[test]
fn each_changed_file_has_one_status() {
    repeat(sample(200), |random| {
        let scratch = Scratch::with_repository();
        let settings = *random.pick(&SETTINGS);
        write_schemas(&scratch, random, 20);
        scratch.commit(&[("protoward.toml", settings)]);

        scratch.git("repo", &["checkout", "-qb", "topic"]);
        for _ in 0..random.below(3) {
            delete_or_move_one(&scratch, random);
        }
        let count = random.below(5);
        write_schemas(&scratch, random, count);
        scratch.commit(&[]);

        let args = *random.pick(&[&["-v"][..], &["-v", "api"], &["-v", "--against", "main"]]);
        let text = scratch.check("repo", args).text;
        let mut statuses: Vec<_> = text
            .lines()
            .filter_map(|line| line.strip_prefix("changed: ")?.split_once(": "))
            .collect();
        statuses.sort_unstable();

        let changed = scratch.git("repo", &["diff", "--no-renames", "--name-only", "main"]);
        assert!(
            statuses.iter().map(|(file, _)| *file).eq(changed.lines()),
            "{changed}\n{text}"
        );
        for (file, status) in statuses {
            let is_excluded = file.contains("drafts") && settings.contains("drafts");
            assert_eq!(
                status.starts_with("excluded ("),
                is_excluded,
                "{file}:\n{text}"
            );
            assert!(
                !status.starts_with("not part of any comparison"),
                "{file}:\n{text}"
            );
        }
    });
}

//! One table of policy tests, run for each language, in git and between directories.

use crate::support::scratch::Scratch;

/// A single-field type in its own file.
#[derive(Clone, Copy)]
struct Type {
    /// The path without an extension. Its last component is the name of the type.
    path: &'static str,
    namespace: &'static str,
    field: Field,
}

#[derive(Clone, Copy)]
enum Field {
    Number,
    /// Changes from a number to a string.
    Breaks,
    /// Has a syntax error in the new version.
    BecomesInvalid,
    /// The file exists only in the old version.
    Deleted,
    /// The file exists only in the new version, where the field is a string.
    Added,
    Uses(&'static Type),
}

const fn declare(path: &'static str, namespace: &'static str, field: Field) -> Type {
    Type {
        path,
        namespace,
        field,
    }
}

const STABLE: Type = declare("api/Order", "shop", Field::Number);
const BROKEN: Type = declare("api/gen/Idea", "drafts.v1alpha1", Field::Breaks);
const FIXTURE: Type = declare("testdata/Sample", "demo", Field::Breaks);
const VENDORED: Type = declare("vendor/Money", "money", Field::Breaks);
const USES_BROKEN: Type = declare("api/Plan", "shop", Field::Uses(&BROKEN));
const USES_VENDORED: Type = declare("api/Bill", "shop", Field::Uses(&VENDORED));
const TEST_USER: Type = declare("test/Case", "cases", Field::Uses(&VENDORED));
const TEST_PACKAGE: Type = declare("lab/test/Probe", "lab.test", Field::Breaks);
const MAVEN_FIXTURE: Type = declare("src/test/schemas/Probe", "lab.test", Field::Breaks);
const INVALID: Type = declare("api/Cart", "shop", Field::BecomesInvalid);
const INVALID_FIXTURE: Type = declare("testdata/Bad", "demo", Field::BecomesInvalid);
const DELETED: Type = declare("api/Fax", "old", Field::Deleted);
const MOVED: Type = declare("drafts/Fax", "old", Field::Added);
const DELETED_FIXTURE: Type = declare("testdata/Fax", "old", Field::Deleted);

/// The types, options, expected exit code, and expected output substring.
type Case = (&'static [Type], &'static str, i32, &'static str);

#[rustfmt::skip]
const CASES: &[Case] = &[
    (&[STABLE], "", 0, "no schema changes"),
    (&[STABLE, BROKEN], "", 1, "1 breaking change"),
    (&[USES_BROKEN, BROKEN], "", 1, "1 breaking change"),
    (&[STABLE, BROKEN], "--exclude drafts", 0, "1 excluded file"),
    (&[STABLE, BROKEN], "--exclude draft", 1, "Idea.id"),
    (&[STABLE, BROKEN], "--exclude @unstable", 0, "1 excluded file"),
    (&[STABLE, BROKEN], "--exclude **/gen/", 0, "1 excluded file"),
    (&[STABLE, BROKEN], "--exclude api/*.*", 1, "Idea.id"),
    (&[STABLE, BROKEN], "--exclude api/[", 2, "invalid exclusion"),
    (&[BROKEN], "--exclude drafts", 0, "all files are excluded"),
    (&[USES_BROKEN, BROKEN], "--exclude drafts", 1, "Idea.id"),
    (&[USES_BROKEN, BROKEN], "--exclude api/gen/", 1, "Idea.id"),
    (&[STABLE, FIXTURE], "", 0, "1 allowed break"),
    (&[FIXTURE], "", 1, "Sample.id"),
    (&[STABLE, FIXTURE], "--exclude shop", 1, "Sample.id"),
    (&[STABLE, TEST_PACKAGE], "", 1, "Probe.id"),
    (&[STABLE, MAVEN_FIXTURE], "", 0, "1 allowed break"),
    (&[STABLE, TEST_USER, VENDORED], "", 0, "1 allowed break"),
    (&[USES_VENDORED, TEST_USER, VENDORED], "", 1, "1 breaking change"),
    (&[STABLE, INVALID], "", 2, "api/Cart"),
    (&[STABLE, INVALID_FIXTURE], "", 0, "FILE_SKIPPED"),
    (&[STABLE, DELETED], "--profile api", 1, "MESSAGE_REMOVED"),
    (&[STABLE, DELETED], "--profile api --exclude old", 0, "no schema changes"),
    (&[STABLE, DELETED, MOVED], "--exclude drafts/", 1, "Fax.id"),
    (&[STABLE, DELETED_FIXTURE], "--profile api", 0, "allowed"),
];

#[derive(Clone, Copy, PartialEq)]
enum Version {
    Old,
    New,
}

impl Type {
    fn name(&self) -> &str {
        self.path.rsplit('/').next().unwrap_or_default()
    }

    /// Returns `None` if the file does not exist in `version`.
    fn text(&self, extension: &str, version: Version) -> Option<String> {
        let mut import = String::new();
        let field_type = match (self.field, version) {
            (Field::Deleted, Version::New) | (Field::Added, Version::Old) => return None,
            (Field::BecomesInvalid, Version::New) => return Some("invalid\n".to_owned()),
            (Field::Breaks | Field::Added, Version::New) => "string".to_owned(),
            (Field::Uses(used), _) => {
                import = format!("import '{}.proto';", used.path);
                format!("{}.{}", used.namespace, used.name())
            }
            _ => "double".to_owned(),
        };

        let (namespace, name) = (self.namespace, self.name());
        Some(match extension {
            "proto" => format!(
                "syntax = 'proto3'; package {namespace}; {import}
                 message {name} {{ {field_type} id = 1; }}\n"
            ),
            _ => format!(
                r#"{{"type": "record", "name": "{namespace}.{name}",
                    "fields": [{{"name": "id", "type": "{field_type}"}}]}}"#
            ),
        })
    }
}

fn write(scratch: &Scratch, directory: &str, types: &[Type], extension: &str, version: Version) {
    for declared in types {
        if let Some(text) = declared.text(extension, version) {
            scratch.write(&format!("{directory}/{}.{extension}", declared.path), &text);
        }
    }
}

fn run_cases(extension: &str) {
    for &(types, options, exit, expected) in CASES {
        let scratch = Scratch::with_repository();
        write(&scratch, "old", types, extension, Version::Old);
        write(&scratch, "new", types, extension, Version::New);
        write(&scratch, "repo", types, extension, Version::Old);
        scratch.commit(&[]);
        scratch.git("repo", &["rm", "-rq", "."]);
        write(&scratch, "repo", types, extension, Version::New);

        let options: Vec<&str> = options.split_whitespace().collect();
        scratch
            .check("repo", &options)
            .exits_with(exit, &[expected]);
        let between_directories = [&["new", "--against", "tree:old"], &options[..]].concat();
        scratch
            .check(".", &between_directories)
            .exits_with(exit, &[expected]);
    }
}

#[test]
fn protobuf() {
    run_cases("proto");
}

#[test]
fn avro() {
    run_cases("avsc");
}

//! Enforces module layering, and restricts which modules can read files or spawn processes.

mod order;
mod tree;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// The modules that may use certain crates or parts of the standard library.
const LIMITED: [(&str, &[&str]); 19] = [
    ("ureq", &["client/http"]),
    ("rustls", &["client/http"]),
    ("std::net", &[]),
    ("anyhow", &["cli"]),
    ("clap_complete", &["cli"]),
    ("clap_mangen", &["cli"]),
    ("indicatif", &["cli"]),
    ("tempfile", &["cli"]),
    ("ExitCode", &["cli", "main.rs"]),
    ("toml::from_str", &["settings"]),
    ("toml_edit", &["settings", "source/formats/accept_file.rs"]),
    (
        "serde_saphyr",
        &[
            "vfs/buf",
            "lang/protobuf/load/files/image",
            "lang/json_schema/read/syntax.rs",
        ],
    ),
    ("protox", &["lang/protobuf/explain/fix/verify.rs"]),
    ("askama", &["output/html"]),
    ("annotate_snippets", &["output"]),
    ("std::fs", &["vfs", "cli"]),
    ("std::env", &["vfs", "cli"]),
    ("std::process", &["vfs", "cli/mod.rs", "main.rs"]),
    ("process::Command", &["vfs"]),
];

/// APIs that read the environment or write files.
const ONLY_IN_CLI: [&str; 12] = [
    "env::var",
    "env::args",
    "env::{",
    "fs::write",
    "fs::create_dir",
    "fs::remove_",
    "fs::rename",
    "fs::copy",
    "fs::set_permissions",
    "File::create",
    "File::options",
    "OpenOptions",
];

#[test]
fn files_processes_and_some_crates_are_used_in_few_modules() {
    for (file, code) in code_by_file() {
        for (path, modules) in LIMITED {
            let is_allowed = modules
                .iter()
                .any(|module| Path::new(&file).starts_with(module));
            assert!(
                is_allowed || !names(&code, path),
                "src/{file} uses `{path}`"
            );
        }
    }
}

#[test]
fn only_the_command_line_reads_variables_and_writes_files() {
    for (file, code) in code_by_file() {
        if file.starts_with("cli/") {
            continue;
        }
        for name in ONLY_IN_CLI {
            assert!(!code.contains(name), "src/{file} uses `{name}`");
        }
    }
}

#[test]
fn one_file_parses_the_syntax_of_sources() {
    let mut files = Vec::new();
    for (file, code) in code_by_file() {
        if code.contains(r#""git:""#) || code.contains(r#""tree:""#) {
            files.push(file);
        }
    }
    assert_eq!(files, ["source/arguments/source.rs"]);
}

#[test]
fn one_module_knows_extensions_and_the_names_of_directories() {
    let extensions = [".proto", ".avsc", ".avdl", ".avpr", "avsc", "avdl", "avpr"];
    let directories = ["vendor", "testdata", "node_modules", "archive", "released"];
    for (file, code) in code_by_file() {
        for name in extensions.iter().chain(&directories) {
            assert!(
                file.starts_with("model/layout/") || !code.contains(&format!("\"{name}\"")),
                "src/{file} spells `{name}`"
            );
        }
    }
}

#[test]
fn languages_and_registries_stay_behind_their_boundaries() {
    let all = [
        "protobuf",
        "is_proto",
        "avro",
        "avsc",
        "json_schema",
        "jsonschema",
        "pulsar",
        "confluent",
    ];
    // The only exception: every violation has these two fields, which record the registries that reject it.
    let rejections = ["pulsar_rejection", "confluent_rejection"];
    let forbidden: [(&str, &[&str]); 6] = [
        ("output/", &["json_schema", "jsonschema"]),
        ("lang/json_schema/", &["protobuf", "avro"]),
        ("check/", &all),
        ("vfs/", &all),
        ("lang/avro/", &["protobuf", "json_schema"]),
        ("lang/protobuf/", &["avro", "json_schema"]),
    ];

    for (file, code) in code_by_file() {
        let code = code.to_lowercase();
        let words = code.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
        let words: BTreeSet<_> = words.filter(|word| !rejections.contains(word)).collect();
        for (_, names) in forbidden
            .iter()
            .filter(|(prefix, _)| file.starts_with(prefix))
        {
            for name in *names {
                let word = words.iter().find(|word| word.contains(name));
                assert_eq!(word, None, "src/{file} names `{name}`");
            }
        }
    }
}

/// The contents of all source files except tests, keyed by path relative to `src/`.
fn source_files() -> BTreeMap<String, String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");

    let mut files = BTreeMap::new();
    let mut directories = vec![root.clone()];
    while let Some(directory) = directories.pop() {
        for entry in fs::read_dir(directory).expect("a folder") {
            let path = entry.expect("an entry").path();
            if path == root.join("tests") || path == root.join("settings/layer/schema.rs") {
                continue;
            }
            if path.is_dir() {
                directories.push(path);
            } else if path.extension() == Some("rs".as_ref()) {
                let relative = path.strip_prefix(&root).expect("a path in src/");
                let name = relative.to_string_lossy().replace('\\', "/");
                files.insert(name, fs::read_to_string(&path).expect("text"));
            }
        }
    }
    files
}

/// Like [`source_files`], without tests and comments.
fn code_by_file() -> BTreeMap<String, String> {
    let mut files = source_files();
    for text in files.values_mut() {
        let code_lines: Vec<&str> = before(text, "#[cfg(test)]\nmod tests")
            .lines()
            .map(|line| before(line, "//"))
            .collect();
        *text = code_lines.join("\n");
    }
    files
}

/// Whether `code` mentions a path such as `std::fs`, including as `std::{fs, io}`.
fn names(code: &str, path: &str) -> bool {
    if contains_whole(code, path) {
        return true;
    }
    let Some((root, leaf)) = path.split_once("::") else {
        return false;
    };
    code.split(&format!("{root}::{{"))
        .skip(1)
        .any(|rest| contains_whole(before(rest, ";"), leaf))
}

/// Whether `name` occurs as a whole word.
fn contains_whole(code: &str, name: &str) -> bool {
    code.match_indices(name).any(|(start, _)| {
        let end = start + name.len();
        !code[..start].ends_with(is_word) && !code[end..].starts_with(is_word)
    })
}

/// The text up to the first `end`, or all of it.
fn before<'a>(text: &'a str, end: &str) -> &'a str {
    text.split_once(end).map_or(text, |(start, _)| start)
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

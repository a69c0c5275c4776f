//! The module structure: each module uses only the ones above it in `lib.rs`, and few modules read
//! files or start processes.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// The modules that may use certain crates or parts of the standard library.
const LIMITED: [(&str, &[&str]); 19] = [
    ("ureq", &["source/http"]),
    ("rustls", &["source/http"]),
    ("std::net", &[]),
    ("anyhow", &["cli"]),
    ("clap_complete", &["cli"]),
    ("clap_mangen", &["cli"]),
    ("indicatif", &["cli"]),
    ("tempfile", &["cli"]),
    ("ExitCode", &["cli", "main.rs"]),
    ("toml::from_str", &["settings"]),
    ("toml_edit", &["settings", "source/read/decision.rs"]),
    ("yaml_serde", &["settings/buf/workspace.rs"]),
    ("protox_parse", &["protobuf/fix.rs"]),
    ("askama", &["output/html"]),
    ("annotate_snippets", &["output"]),
    ("std::fs", &["source", "cli"]),
    ("std::env", &["source", "cli"]),
    ("std::process", &["source", "cli/mod.rs", "main.rs"]),
    ("process::Command", &["source"]),
];

/// What reads environment variables or writes files.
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
fn modules_use_only_the_ones_above_them() {
    let mut order = declared_modules(&code(&src().join("lib.rs")));
    order.retain(|module| module != "engine");
    assert!(
        order.len() > 10 && order.ends_with(&["cli".to_owned()]),
        "{order:?}"
    );
    let place = |name: &str| order.iter().position(|module| module == name);
    let mut count = 0;
    for (file, text) in sources() {
        let module = file
            .split('/')
            .next()
            .unwrap_or_default()
            .trim_end_matches(".rs");
        let Some(position) = place(module) else {
            continue;
        };
        for used in used_modules(&text, "crate::") {
            if let Some(other) = place(&used) {
                assert!(
                    other <= position,
                    "src/{file} uses `{used}`, which comes later in lib.rs"
                );
                count += 1;
            }
        }
    }
    assert!(count > 20, "only {count} uses were found");
}

#[test]
fn files_use_only_the_ones_above_them() {
    for module in ["model", "source", "check", "settings", "output", "cli"] {
        check_order_in(module);
    }
}

fn check_order_in(parent: &str) {
    let root = code(&src().join(parent).join("mod.rs"));
    let order = declared_modules(&root);
    // `pub use module::{One, Other};`
    let exports: Vec<(&str, &str)> = root
        .split("pub use ")
        .skip(1)
        .filter_map(|rest| rest.split(';').next()?.split_once("::"))
        .flat_map(|(module, names)| names.split(|c| !is_word(c)).map(move |name| (name, module)))
        .filter(|(name, _)| !name.is_empty())
        .collect();
    let place = |name: &str| {
        let module = exports
            .iter()
            .find(|export| export.0 == name)
            .map_or(name, |export| export.1);
        order.iter().position(|known| known == module)
    };
    let mut count = 0;
    for (file, text) in sources() {
        let Some(path) = file
            .strip_prefix(&format!("{parent}/"))
            .filter(|path| *path != "mod.rs")
        else {
            continue;
        };
        let module = path
            .split('/')
            .next()
            .unwrap_or_default()
            .trim_end_matches(".rs");
        let position = place(module).expect("a module");
        let is_inner = path.contains('/') && !path.ends_with("/mod.rs");
        let relative = if is_inner {
            "super::super::"
        } else {
            "super::"
        };
        let mut uses = used_modules(&text, relative);
        uses.extend(used_modules(&text, &format!("crate::{parent}::")));
        for used in uses {
            if let Some(other) = place(&used) {
                assert!(
                    other <= position,
                    "src/{file} uses `{used}`, which comes later in {parent}/mod.rs"
                );
                count += 1;
            }
        }
    }
    assert!(count > 0, "no uses were found in {parent}");
}

#[test]
fn files_processes_and_some_crates_are_used_in_few_modules() {
    for (path, modules) in LIMITED {
        for (file, _) in sources().iter().filter(|(_, text)| names(text, path)) {
            let may = modules
                .iter()
                .any(|module| file == module || file.starts_with(&format!("{module}/")));
            assert!(may, "src/{file} uses `{path}`");
        }
    }
}

#[test]
fn only_the_command_line_reads_variables_and_writes_files() {
    for (file, text) in sources()
        .iter()
        .filter(|(file, _)| !file.starts_with("cli/"))
    {
        for name in ONLY_IN_CLI {
            assert!(!text.contains(name), "src/{file} uses `{name}`");
        }
    }
}

#[test]
fn one_file_parses_the_syntax_of_sources() {
    let parses = |text: &str| {
        ["\"git:\"", "\"tree:\""]
            .iter()
            .any(|prefix| text.contains(prefix))
    };
    let files: Vec<_> = sources()
        .into_iter()
        .filter(|(_, text)| parses(text))
        .map(|(file, _)| file)
        .collect();
    assert_eq!(files, ["source/request/argument.rs"]);
}

#[test]
fn no_two_types_have_the_same_name() {
    let mut files_by_name = BTreeMap::new();
    for (file, text) in sources() {
        for name in text.lines().filter_map(declared_type) {
            if let Some(other) = files_by_name.insert(name.to_owned(), file.clone()) {
                panic!("src/{other} and src/{file} both declare `{name}`");
            }
        }
    }
    let count = files_by_name.len();
    assert!(count > 300, "only {count} types were found");
}

/// The name of the type or trait that a line declares at the top level of its file.
fn declared_type(line: &str) -> Option<&str> {
    let declaration = match line.split_once(' ')? {
        (visibility, rest) if visibility.starts_with("pub") => rest,
        _ => line,
    };
    match declaration.split_once(' ')? {
        ("struct" | "enum" | "trait" | "type", rest) => rest.split(|c| !is_word(c)).next(),
        _ => None,
    }
}

fn src() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src")
}

/// The paths and contents of all source files, without tests and comments.
fn sources() -> Vec<(String, String)> {
    fn add(folder: &Path, out: &mut Vec<(String, String)>) {
        for entry in fs::read_dir(folder).expect("a folder") {
            let path = entry.expect("an entry").path();
            if path.is_dir() {
                add(&path, out);
            } else if path.extension().is_some_and(|end| end == "rs") {
                let name = path
                    .strip_prefix(src())
                    .expect("inside")
                    .to_string_lossy()
                    .replace('\\', "/");
                out.push((name, code(&path)));
            }
        }
    }
    let mut out = Vec::new();
    add(&src(), &mut out);
    out
}

fn code(path: &Path) -> String {
    let text = fs::read_to_string(path).expect("a source file");
    let text = text
        .split("#[cfg(test)]\nmod tests")
        .next()
        .unwrap_or_default();
    let lines = text
        .lines()
        .map(|line| line.split("//").next().unwrap_or_default());
    lines.flat_map(|line| [line, "\n"]).collect()
}

/// The modules that a file declares, in order.
fn declared_modules(text: &str) -> Vec<String> {
    let declared = |line: &str| {
        Some(
            line.trim_start_matches("pub ")
                .strip_prefix("mod ")?
                .to_owned(),
        )
    };
    text.lines()
        .filter_map(declared)
        .map(|name| name.trim_end_matches(';').to_owned())
        .collect()
}

/// The module in every `crate::module` or `crate::{one, other}`, or after another root.
fn used_modules(text: &str, root: &str) -> Vec<String> {
    let mut out = Vec::new();
    for rest in text.split(root).skip(1) {
        let end = rest.find(|c: char| !is_word(c)).unwrap_or(rest.len());
        if end > 0 {
            out.push(rest[..end].to_owned());
        } else if let Some((group, _)) = rest
            .strip_prefix('{')
            .and_then(|rest| rest.split_once("};"))
        {
            out.extend(
                group
                    .split([',', ':', '{', '}', ' ', '\n'])
                    .map(str::to_owned),
            );
        }
    }
    out
}

/// Whether a path such as `std::fs` occurs, also as `std::{fs, io}`.
fn names(text: &str, path: &str) -> bool {
    let is_whole = text.match_indices(path).any(|(start, _)| {
        let before = text[..start].chars().next_back().is_some_and(is_word);
        let after = text[start + path.len()..]
            .chars()
            .next()
            .is_some_and(is_word);
        !before && !after
    });
    let is_grouped = path.split_once("::").is_some_and(|(root, leaf)| {
        text.split(&format!("{root}::{{")).skip(1).any(|rest| {
            let group = rest.split(';').next().unwrap_or_default();
            group.split(|c| !is_word(c)).any(|word| word == leaf)
        })
    });
    is_whole || is_grouped
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

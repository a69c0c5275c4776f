//! Tests of our parser for `.proto` sources, most of which compare it with `protoc`.

pub(crate) mod differential;
pub(crate) mod generate;
mod errors;
mod places;
mod verdicts;

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use crate::compiler::{ParsedProto, bundled, parse};
use crate::model::position;

/// The directory of single-construct sources and `protoc`'s verdicts on them.
fn micro_directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/proto/micro")
}

/// A source and its transitive imports.
#[derive(Default)]
struct Sources {
    /// Imports come before the files that import them.
    files: Vec<SourceFile>,
    /// The names of the files that were not found.
    missing: Vec<String>,
    /// The names that were looked up, so that each file is loaded once, even in an import cycle.
    seen: HashSet<String>,
}

struct SourceFile {
    /// The import path.
    name: String,
    text: Vec<u8>,
}

impl Sources {
    /// Loads a file and its imports from `directory` or the well-known files.
    fn load(directory: &Path, name: &str) -> Self {
        let mut sources = Self::default();
        sources.add_with_imports(directory, name);
        sources
    }

    fn add_with_imports(&mut self, directory: &Path, name: &str) {
        if !self.seen.insert(name.to_owned()) {
            return;
        }
        let Some(text) = read_source(directory, name) else {
            self.missing.push(name.to_owned());
            return;
        };

        let file = parse(name, &text).file;
        for import in file.dependencies.iter().chain(&file.option_dependencies) {
            self.add_with_imports(directory, import);
        }

        self.files.push(SourceFile {
            name: name.to_owned(),
            text,
        });
    }

    fn parse(&self) -> Vec<ParsedProto<'_>> {
        self.files
            .iter()
            .map(|file| parse(&file.name, &file.text))
            .collect()
    }

    /// All errors, formatted as `a.proto:3:14: message`.
    fn errors(&self) -> Vec<String> {
        let mut errors = Vec::new();
        for SourceFile { name, text } in &self.files {
            for error in parse(name, text).errors {
                let start = position(text, error.span.start);
                errors.push(format!(
                    "{name}:{}:{}: {}",
                    start.line, start.column, error.message
                ));
            }
        }
        errors
    }
}

/// Reads `name` from `directory`, falling back to the well-known files.
fn read_source(directory: &Path, name: &str) -> Option<Vec<u8>> {
    match std::fs::read(directory.join(name)) {
        Ok(text) => Some(text),
        Err(_) => bundled(name).map(|text| text.as_bytes().to_vec()),
    }
}

//! Compares the parser with `protoc`.

pub(crate) mod differential;
pub(crate) mod generate;
mod mistakes;
mod places;
mod verdicts;

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use crate::model::position;
use crate::protobuf::syntax::{ParsedProto, bundled, parse};

/// Sources with one construct each, and the results of `protoc`.
fn micro() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/engine/proto/micro")
}

/// Sources. Imports come before the files that import them.
#[derive(Default)]
struct Sources {
    files: Vec<(String, Vec<u8>)>,
    missing: Vec<String>,
    seen: HashSet<String>,
}

impl Sources {
    /// Loads a file and its imports from a directory or from the well-known files.
    fn load(folder: &Path, name: &str) -> Self {
        let mut sources = Self::default();
        sources.add(name, &|name| std::fs::read(folder.join(name)).ok());
        sources
    }

    fn add(&mut self, name: &str, find: &dyn Fn(&str) -> Option<Vec<u8>>) {
        if !self.seen.insert(name.to_owned()) {
            return;
        }
        let Some(text) = find(name).or_else(|| bundled(name).map(|text| text.as_bytes().to_vec()))
        else {
            self.missing.push(name.to_owned());
            return;
        };
        let file = parse(name, &text).file;
        for import in file.dependencies.iter().chain(&file.option_dependencies) {
            self.add(import, find);
        }
        self.files.push((name.to_owned(), text));
    }

    fn parse(&self) -> Vec<ParsedProto<'_>> {
        self.files
            .iter()
            .map(|(name, text)| parse(name, text))
            .collect()
    }

    /// All errors in the files, in the format of a compiler.
    fn errors(&self) -> Vec<String> {
        let mut out = Vec::new();
        for (name, text) in &self.files {
            for error in parse(name, text).errors {
                let at = position(text, error.span.start);
                out.push(format!(
                    "{name}:{}:{}: {}",
                    at.line, at.column, error.message
                ));
            }
        }
        out
    }
}

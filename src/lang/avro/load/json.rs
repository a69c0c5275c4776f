//! Recognizes Avro schemas in `.json` and `.avro` files, whose names say nothing about their contents.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use memchr::memmem;

use crate::lang::avro::compiler::{AvroForm, AvroSchema, AvroText, AvroType, Linking};
use crate::lang::json::{self, JsonNode, JsonValue};
use crate::vfs::{MaxSize, TreeDiff, TreePath, is_file_of_type};
use crate::wording::simple_name;

/// Only the definition of a named type needs one of these keys.
const DEFINITION_KEYS: [&str; 3] = ["\"fields\"", "\"symbols\"", "\"size\""];

/// Types of similar formats. Avro would take them for the names of types in other files.
const FOREIGN_TYPES: [&str; 5] = ["integer", "number", "object", "bool", "timestamp"];

/// The `.json` and `.avro` files that are Avro in at least one of two versions, by
/// [location](TreePath::location). Both versions of such a file are read as schemas, so that an edit which makes
/// it invalid is an error.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct AvroInJson(BTreeSet<PathBuf>);

impl AvroInJson {
    /// Reads those of `files` that may be Avro. They are relative to the roots of `diff`.
    ///
    /// A lower size limit does not apply yet. A schema that exceeds it must be an error, and not just another file.
    pub fn among<'a>(
        files: impl Iterator<Item = &'a Path>,
        diff: &TreeDiff,
        max_size: MaxSize,
    ) -> Self {
        let max_size = max_size.max(MaxSize::default());
        let mut locations = BTreeSet::new();
        for file in files.filter(|file| may_hold_avro(file)) {
            let sides = [&diff.roots.new, &diff.roots.old].map(|root| root.join(file));
            if sides.iter().any(|side| is_json_avro(side, max_size)) {
                locations.extend(sides.iter().flat_map(TreePath::locations));
            }
        }
        Self(locations)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn contains(&self, file: &TreePath) -> bool {
        !self.is_empty() && self.0.contains(&file.location())
    }

    /// Returns the files at or below `place`, relative to it. They may exist only in the other version.
    pub fn below(&self, place: &TreePath) -> impl Iterator<Item = &Path> {
        let top = place.location();
        self.0
            .iter()
            .filter_map(move |file| file.strip_prefix(&top).ok())
    }

    /// Like [`Self::below`], but only returns the files that this version has.
    /// One that cannot be looked up was not read in this version either.
    pub fn existing_below(&self, place: &TreePath) -> impl Iterator<Item = &Path> {
        self.below(place)
            .filter(|file| place.join(file).exists() == Ok(true))
    }
}

pub fn may_hold_avro(path: &Path) -> bool {
    is_file_of_type(path, ".json") || is_file_of_type(path, ".avro")
}

/// An unreadable file does not count, because a partial clone lacks many unrelated `.json` files.
pub fn is_json_avro(file: &TreePath, max_size: MaxSize) -> bool {
    may_hold_avro(&file.path) && file.read(max_size).is_ok_and(|text| holds_avro(&text))
}

/// Whether `bytes` are a schema or a protocol in JSON that declares a named type. Without one, many other files
/// would qualify, such as the JSON Schema `{"type": "string"}`.
pub fn holds_avro(bytes: &[u8]) -> bool {
    let has_key = |key: &&str| memmem::find(bytes, key.as_bytes()).is_some();
    if !DEFINITION_KEYS.iter().any(has_key) {
        return false;
    }
    let form = AvroForm::detect(Path::new(""), bytes);
    let Ok(schema) = AvroSchema::parse_texts(&[AvroText { form, bytes }], Linking::Partial) else {
        return false;
    };
    let is_declared = |named: &AvroType| named.name.is_some() && !named.is_unresolved();
    let is_foreign = |name| FOREIGN_TYPES.contains(&simple_name(name));
    if !schema.types.iter().any(is_declared) || schema.unresolved_names().any(is_foreign) {
        return false;
    }
    match json::parse(&String::from_utf8_lossy(bytes), 0).map(|top| top.value) {
        Ok(JsonValue::Array(members)) => !members.iter().any(is_column),
        Ok(_) => true,
        Err(_) => false,
    }
}

/// Whether a member of what parses as a union is a column of a table. A data warehouse lists them as
/// `[{"name": "id", "type": "string"}, {"name": "trip", "type": "record", "mode": "NULLABLE", "fields": […]}]`.
fn is_column(JsonNode { value, .. }: &JsonNode) -> bool {
    let has = |key: &&str| value.get(key.trim_matches('"')).is_some();
    has(&"mode") || (has(&"name") && !DEFINITION_KEYS.iter().any(has))
}

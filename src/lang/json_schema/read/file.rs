//! One parsed file, and the draft that it follows.

use std::sync::{Arc, OnceLock};

use super::address::split_fragment;
use super::syntax::Syntax;
use crate::lang::json::JsonError;
use crate::lang::json_schema::model::Value;
use crate::model::{ErrorKind, InputError, Lines, Location, Origin, Result};
use crate::vfs::is_file_of_type;

/// What the `$schema` of every draft contains.
pub const SPECIFICATION: &str = "json-schema.org/";

/// A version of the specification.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Draft {
    Three,
    Four,
    Six,
    Seven,
    Of2019,
    Of2020,
}

impl Draft {
    /// Returns the draft that a schema's `$schema` names. People write it with either scheme, and with or without `#`.
    pub fn of(schema: &Value) -> Option<Self> {
        let (_, name) = schema.get("$schema")?.as_str()?.split_once(SPECIFICATION)?;
        match name.rsplit_once('/')?.0 {
            "draft-03" => Some(Self::Three),
            "draft-04" => Some(Self::Four),
            "draft-06" => Some(Self::Six),
            "draft-07" | "draft/7" => Some(Self::Seven),
            "draft/2019-09" => Some(Self::Of2019),
            "draft/2020-12" => Some(Self::Of2020),
            _ => None,
        }
    }
}

/// A file in JSON or YAML.
#[derive(Debug)]
pub struct SchemaFile {
    pub origin: Origin,
    pub top: Value,
    /// Without a known draft, the keywords of all drafts apply.
    pub draft: Option<Draft>,
    text: String,
    lines: OnceLock<Lines>,
}

impl SchemaFile {
    pub fn parse(origin: Origin, bytes: &[u8]) -> Result<Arc<Self>> {
        let (text, _, has_errors) = encoding_rs::UTF_8.decode(bytes);
        let mut file = Self {
            origin,
            top: Value::Null,
            draft: None,
            text: text.into_owned(),
            lines: OnceLock::new(),
        };
        if has_errors {
            let offset = file
                .text
                .find(char::REPLACEMENT_CHARACTER)
                .unwrap_or_default();
            return Err(file
                .error(offset, "the file is not UTF-8")
                .help("save it as UTF-8"));
        }

        // YAML can start like JSON. But a typo in JSON is often valid YAML, with another meaning.
        let has_type = |suffix| is_file_of_type(file.origin.path().as_ref(), suffix);
        let syntax = if has_type(".yaml") || has_type(".yml") {
            Syntax::Yaml
        } else if has_type(".json") {
            Syntax::Json
        } else {
            Syntax::of(&file.text)
        };
        match syntax.parse(&file.text) {
            Ok(top) => file.top = top,
            Err(JsonError { offset, message }) => return Err(file.error(offset, message)),
        }
        file.draft = Draft::of(&file.top);
        Ok(Arc::new(file))
    }

    /// Whether the file's draft has a keyword that the drafts from `first` to `last` have.
    pub fn follows(&self, first: Draft, last: Draft) -> bool {
        self.draft
            .is_none_or(|draft| (first..=last).contains(&draft))
    }

    /// Whether a `$ref` makes the keywords beside it meaningless.
    pub fn ignores_beside_references(&self) -> bool {
        self.draft.is_some_and(|draft| draft <= Draft::Seven)
    }

    /// Returns the `$id` of one of the file's schemas, which draft 4 calls `id`.
    pub fn id_of<'v>(&self, schema: &'v Value) -> Option<&'v str> {
        let old = schema
            .get("id")
            .filter(|_| self.follows(Draft::Four, Draft::Four));
        Some(schema.get("$id").or(old)?.as_str()?)
    }

    /// Returns the address that the file gives itself, or an empty one.
    pub fn address(&self) -> &str {
        split_fragment(self.id_of(&self.top).unwrap_or_default()).0
    }

    pub fn title(&self) -> Option<&Arc<str>> {
        self.top.get("title")?.as_str()
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the schema as JSON, in its own words if it is not YAML. A registry tells a new version by its text.
    pub fn to_json(&self) -> String {
        match serde_json::from_str::<serde::de::IgnoredAny>(&self.text) {
            Ok(_) => self.text.clone(),
            Err(_) => self.top.to_string(),
        }
    }

    /// Locates the key that starts at `offset`.
    pub fn locate(&self, offset: usize) -> Location {
        let rest = self.text.get(offset..).unwrap_or_default();
        let length = match rest.strip_prefix('"') {
            Some(quoted) => quoted
                .split(['"', '\r', '\n'])
                .next()
                .map(|key| key.len() + 2),
            None => rest.find([':', '\r', '\n']),
        };
        let end = offset + length.unwrap_or(rest.len());
        let text = self.text.as_bytes();
        let lines = self.lines.get_or_init(|| Lines::new(text));
        lines.locate(&self.origin, text, offset..end)
    }

    pub fn error(&self, offset: usize, message: impl Into<String>) -> InputError {
        InputError {
            location: Some(self.locate(offset)),
            ..InputError::new(ErrorKind::InvalidSchema, &self.origin, message)
        }
    }
}

//! Takes a schema's JSON objects apart.

use crate::avro::json::{Json, Members, Result, Value, error, find};

/// A JSON object whose members are taken out one by one.
pub(super) struct Object {
    pub(super) at: usize,
    pub(super) members: Members,
}

impl Object {
    pub(super) fn take(&mut self, key: &str) -> Option<Json> {
        let found = &mut self.members[find(&self.members, key)?].1;
        Some(Json {
            at: found.at,
            value: std::mem::replace(&mut found.value, Value::Null),
        })
    }

    pub(super) fn require(&mut self, key: &str) -> Result<Json> {
        self.take(key)
            .map_or_else(|| error(self.at, format!("`{key}` is missing")), Ok)
    }

    /// A string, and where it is.
    pub(super) fn string(&mut self, key: &str) -> Result<(Box<str>, usize)> {
        match self.require(key)? {
            Json {
                value: Value::String(text),
                at,
            } => Ok((text, at)),
            Json { at, .. } => error(at, format!("`{key}` is not a string")),
        }
    }

    pub(super) fn array(&mut self, key: &str) -> Result<Box<[Json]>> {
        match self.require(key)? {
            Json {
                value: Value::Array(items),
                ..
            } => Ok(items),
            Json { at, .. } => error(at, format!("`{key}` is not an array")),
        }
    }

    pub(super) fn has(&self, key: &str) -> bool {
        find(&self.members, key).is_some()
    }

    pub(super) fn aliases(&mut self) -> Result<Box<[Box<str>]>> {
        let text = |json: Json| match json.value {
            Value::String(text) => Ok(text),
            _ => error(json.at, "an alias is a string"),
        };
        let aliases = if self.has("aliases") {
            self.array("aliases")?
        } else {
            Box::default()
        };
        aliases.into_iter().map(text).collect()
    }

    pub(super) fn properties(self, known: &[&str]) -> Members {
        self.members
            .into_iter()
            .filter(|(key, _)| !known.contains(&&**key))
            .collect()
    }
}

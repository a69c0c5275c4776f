//! Types whose definitions are unavailable, and which are compared by name.

use foldhash::HashSet;

use super::types::{AvroKind, AvroSchema, AvroType, DeclaredName};

impl AvroType {
    pub fn unresolved(full_name: &str, offset: usize) -> Self {
        Self {
            offset,
            properties: Box::default(),
            annotations: Box::default(),
            is_error: false,
            name: Some(DeclaredName {
                full: full_name.into(),
                aliases: Box::default(),
            }),
            kind: AvroKind::Reference(full_name.into()),
        }
    }

    /// Whether linking found no definition. Unlike a placeholder, an unresolved reference has a
    /// `name`.
    pub fn is_unresolved(&self) -> bool {
        matches!(self.kind, AvroKind::Reference(_)) && self.name.is_some()
    }
}

impl AvroSchema {
    pub fn unresolved_names(&self) -> impl Iterator<Item = &str> {
        self.types
            .iter()
            .filter(|avro_type| avro_type.is_unresolved())
            .map(AvroType::label)
    }

    /// Returns a copy without the definitions that are unresolved in `other`, or `None` if it has no
    /// such definition.
    pub fn unresolved_like(&self, other: &Self) -> Option<Self> {
        let mut names: HashSet<_> = other.unresolved_names().collect();
        for name in self.unresolved_names() {
            names.remove(name);
        }
        if names.is_empty() {
            return None;
        }

        let mut schema = self.clone();
        for avro_type in &mut schema.types {
            if let Some(name) = avro_type.full_name()
                && names.contains(name)
            {
                *avro_type = AvroType::unresolved(name, avro_type.offset);
            }
        }
        Some(schema)
    }
}

//! A summary of a schema file that is cheap to compute, and the same in all languages.
//!
//! It is enough to follow types through thousands of commits, and to tell which of them changed.

use std::fmt;
use std::sync::Arc;

use ecow::EcoString;

/// What a file declares and depends on. A best effort if the file is invalid.
#[derive(Clone, Debug, Default)]
pub struct ScannedFile {
    /// The imported paths, as written.
    pub imports: Vec<String>,
    /// The types that can move to another file: Protobuf's top-level messages, enums and services,
    /// and all of Avro's named types. An Avro schema without a name is listed with an empty one.
    pub types: Vec<Arc<ScannedType>>,
    pub extensions: Vec<ScannedExtension>,
    /// Whether a syntax error may hide some types. The scan does not notice every error.
    pub has_errors: bool,
}

impl ScannedFile {
    pub fn invalid() -> Self {
        Self {
            has_errors: true,
            ..Self::default()
        }
    }
}

#[derive(Debug)]
pub struct ScannedType {
    pub name: FullName,
    /// A hash of the declaration without its comments and formatting. Only meaningful within the
    /// current process.
    pub digest: u64,
    pub uses: Vec<TypeUse>,
    pub aliases: Vec<FullName>,
}

/// A Protobuf `extend` statement.
#[derive(Clone, Debug)]
pub struct ScannedExtension {
    /// The name of the extended message, as written.
    pub extended: EcoString,
    /// The top-level statement around it. That has an empty name if it is the extension itself.
    pub statement: Arc<ScannedType>,
}

/// A reference to a named type from a field or a method.
#[derive(Clone, Debug)]
pub struct TypeUse {
    /// A hash that identifies the field or method within its type, in every version.
    pub member: u64,
    /// The name as Protobuf writes it: relative to the user's namespace, unless it starts with a dot.
    pub name: EcoString,
}

/// A full name. The types of a file can share their namespace, which may be long.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FullName {
    /// The package or namespace. May be empty.
    pub namespace: Arc<str>,
    pub simple: EcoString,
}

impl FullName {
    pub fn parse(full_name: &str) -> Self {
        let (namespace, simple) = full_name.rsplit_once('.').unwrap_or(("", full_name));
        Self {
            namespace: namespace.into(),
            simple: simple.into(),
        }
    }
}

impl fmt::Display for FullName {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &*self.namespace {
            "" => formatter.write_str(&self.simple),
            namespace => write!(formatter, "{namespace}.{}", self.simple),
        }
    }
}

//! What a check or an audit needs from its inputs. That decides how much of them is read, and what
//! counts as one schema.

use crate::model::{Rule, Strategy, UnknownName};

/// The part of a question that loading depends on.
#[derive(Clone, Copy)]
pub struct Demand<'a> {
    /// What is compared.
    pub extent: Extent,
    /// The types that the user named.
    pub roots: &'a [String],
    /// Without a strategy, a live registry is asked for its own.
    pub strategy: Option<Strategy>,
    /// What a union of named types in an `.avsc` file means.
    pub unions: UnionFiles,
    /// Finds the rules that decisions name. Only the caller knows all of them.
    pub find_rule: RuleLookup,
}

/// Returns the rule with an id, or an error if there is none.
pub type RuleLookup = fn(&str) -> Result<&'static Rule, UnknownName>;

/// What a check compares. That decides which files have to be read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Extent {
    /// Only root messages, with everything that they reach.
    Roots,
    /// All declarations that a change can affect. A deleted schema counts as one without files.
    Files,
}

/// What an `.avsc` file means if it is a union of named types, and the user has not named it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum UnionFiles {
    /// It only lists some types, as for a code generator.
    AreLists,
    /// It is a schema, as it is for a registry.
    AreSchemas,
}

//! Options for loading.

use crate::model::{Profile, Rule, Strategy, UnknownName};

/// The settings of a subject that affect loading.
#[derive(Clone, Copy)]
pub struct LoadOptions<'a> {
    /// What is compared.
    pub extent: Extent,
    /// The types that the user named.
    pub roots: &'a [String],
    /// Without a strategy, a live registry is asked for its own.
    pub strategy: Option<Strategy>,
    /// The profile that the user has set.
    pub profile: Option<Profile>,
    /// Finds the rules that accept files name. Only the caller knows all of them.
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

//! The settings that loading needs. A subject is defined in `check/`, which this module cannot depend on.

use crate::model::{Profile, Rule, Strategy, UnknownName};

/// The settings of a subject that affect loading.
#[derive(Clone, Copy)]
pub struct LoadOptions<'a> {
    /// How much of each schema to compare.
    pub extent: Extent,
    /// The root types specified by the user.
    pub roots: &'a [String],
    /// The configured strategy. If `None`, it is fetched from the live registry.
    pub strategy: Option<Strategy>,
    /// The explicitly configured profile.
    pub profile: Option<Profile>,
    /// The options in use that only make sense with the versions of a registry, such as `--as`. The text is
    /// ready for the error that reports a baseline of another kind.
    pub options_for_registry: Option<&'static str>,
    /// Whether the proposed source is a version that the user names, as in `diff OLD NEW`. It is then read
    /// even if it is excluded.
    pub names_both_versions: bool,
    /// Whether the differences are only listed, so that a comparison need not be able to fail.
    pub is_changelog: bool,
    /// Resolves rule IDs in accept files. Supplied by the caller, which has the full rule list.
    pub find_rule: RuleLookup,
}

impl LoadOptions<'_> {
    pub fn is_transitive(self) -> bool {
        self.strategy.is_some_and(Strategy::is_transitive)
    }
}

/// Looks up a rule by ID.
pub type RuleLookup = fn(&str) -> Result<&'static Rule, UnknownName>;

/// The scope of a comparison, which determines the files to read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Extent {
    /// Only root messages and the types reachable from them.
    Roots,
    /// All declarations that a change can affect. A deleted schema is treated as empty.
    Files,
}

//! The reasons for which a change can go uncompared.

/// Why something was not compared. JSON reports have these names, and each has a scenario in
/// `tests/data/scenarios/coverage/help/` that follows its help.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum Cause {
    /// A gap in the ledger that no stage has explained.
    Overlooked,
    /// A type comes from an import that was not found.
    MissingImport,
    /// A type or import is still in use, but what defined it is gone.
    LostDefinition,
    /// A file was deleted, and an import of it now finds a copy.
    DeletedImport,
    /// An import matches several files, and the check cannot be finished with one that changed.
    AmbiguousImport,
    /// Two paths may be versions of one schema, and would then have a break.
    AmbiguousLayout,
    /// A saved version lacks an import, and git cannot show how that was when the version was saved.
    UnsavedImport,
    /// The old version of a changed file has errors, is blank, or cannot be read.
    InvalidBaseline,
    /// In CI, the named baseline is the checked commit, and the build has no other.
    NoBaseline,
    /// A message changed that the guessed root of a topic does not reach.
    GuessedRoot,
    /// A file changed in a hidden directory, which a comparison of two directories skips.
    HiddenDirectory,
    /// A file for `pulsar-admin schemas upload` changed between two directories, or while it moved.
    PulsarUpload,
    /// The clone lacks commits or files that the comparison needs.
    MissingHistory,
    /// A limit ended the comparisons.
    Limit,
    /// `buf.lock` changed, and buf's cache lacks a commit.
    Dependency,
    Submodule,
    Symlink,
    /// A registry or a saved response lacks a subject or reference, or has one that cannot be read.
    Registry,
    /// A type was removed, and a new one may be its successor.
    PossibleRename,
    /// No rule can judge this kind of change, such as that to a message of an Avro protocol.
    NoRule,
}

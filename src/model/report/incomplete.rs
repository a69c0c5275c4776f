//! What a check could not look at, although that may have changed its result.
//!
//! That is no error, because most clones in CI lack something. But it is always said, and the
//! summary then promises no order of upgrades.

use std::fmt;

/// Something that was not seen, and why.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Incomplete {
    /// What is missing.
    pub what: MissingData,
    /// Why it is.
    pub why: IncompleteCause,
}

/// What a check may be unable to look at.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum MissingData {
    /// Some commits of a range, which is written like `v1..main`.
    Commits(String),
    /// Some tags that match a pattern.
    Tags,
    /// The versions before the compared one, which show whether a number or a name was used before.
    EarlierVersions,
    /// The commit that the branch builds on, which shows whether it edits the settings.
    Settings,
    /// The same commit, which shows which accepted breaks are new.
    AcceptedBreaks,
    /// This many unchanged files, which may use the changed ones.
    Files(usize),
}

/// Why something cannot be looked at.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum IncompleteCause {
    /// The clone lacks older commits or other branches. This command gets them.
    ShallowClone(String),
    /// The clone lacks the contents of files. This command gets them.
    PartialClone(String),
    /// The clone has not fetched the target branch. This command gets it.
    MissingBranch(String),
    /// The history has more versions or bytes than a search reads.
    SearchLimit,
}

impl Incomplete {
    pub(crate) fn in_partial_clone(what: MissingData) -> Self {
        let why = IncompleteCause::PartialClone("git fetch --refetch --no-filter".to_owned());
        Self { what, why }
    }

    /// Says what was not seen and why. Lowercase, without a period.
    pub fn message(&self) -> String {
        let subject = match self.why {
            IncompleteCause::ShallowClone(_) => "this shallow clone",
            IncompleteCause::PartialClone(_) => "this partial clone",
            IncompleteCause::MissingBranch(_) => "this clone without the target branch",
            IncompleteCause::SearchLimit => "the history search stopped at its limit, so it",
        };
        match &self.what {
            MissingData::Commits(range) => format!("{subject} may lack commits of `git:{range}`"),
            MissingData::Tags => format!("{subject} may lack tags"),
            MissingData::EarlierVersions => {
                format!("{subject} cannot show whether new numbers and names were used before")
            }
            MissingData::Settings => {
                format!("{subject} cannot show whether the branch edits the settings")
            }
            MissingData::AcceptedBreaks => {
                format!("{subject} cannot show which accepted breaks are new")
            }
            MissingData::Files(count) => {
                format!("{subject} lacks {count} of the files that may use the changed ones")
            }
        }
    }

    /// Says how to get it.
    pub fn help(&self) -> String {
        match &self.why {
            IncompleteCause::ShallowClone(command)
            | IncompleteCause::PartialClone(command)
            | IncompleteCause::MissingBranch(command) => format!("fetch the rest with `{command}`"),
            IncompleteCause::SearchLimit => "review older commits with `git log -p`".to_owned(),
        }
    }
}

/// Shows the message and the help as one sentence.
impl fmt::Display for Incomplete {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {}", self.message(), self.help())
    }
}

//! Data that was unavailable to a check and might have changed its result.
//!
//! Most CI clones are incomplete, so this is only a note, and the summary then omits the upgrade order. If the data could
//! show a reused number or name, the result is undecided instead.

use std::fmt;

/// A record of unavailable data and its cause.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Incomplete {
    /// The missing data.
    pub what: MissingData,
    /// Why the data is missing.
    pub why: IncompleteCause,
}

/// The kinds of data that can be unavailable to a check.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum MissingData {
    /// Some commits in a range such as `v1..main`.
    Commits(String),
    /// Some tags that match a pattern.
    Tags,
    /// Versions older than the baseline, needed to detect reused numbers and names.
    EarlierVersions,
    /// The branch's base commit, needed to detect edits to the settings.
    Settings,
    /// The branch's base commit, needed to identify newly accepted breaks.
    AcceptedBreaks,
    /// The given number of unchanged files, which might depend on changed files.
    Files(usize),
}

/// The reason data is unavailable.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum IncompleteCause {
    /// The clone is missing older commits or other branches. Holds the command that fetches them.
    ShallowClone(String),
    /// The clone is missing file contents. Holds the command that fetches them.
    PartialClone(String),
    /// The target branch has not been fetched. Holds the command that fetches it.
    MissingBranch(String),
    /// The target branch or the tags may date from an earlier CI build. Holds the command that updates them.
    ReusedClone(String),
    /// The history exceeds a limit of the search, such as that on versions or bytes.
    SearchLimit,
}

impl Incomplete {
    /// Describes the missing data and its cause, in lowercase and without a trailing period.
    pub fn message(&self) -> String {
        let subject = match self.why {
            IncompleteCause::ShallowClone(_) => "this shallow clone",
            IncompleteCause::PartialClone(_) => "this partial clone",
            IncompleteCause::MissingBranch(_) => "this clone without the target branch",
            IncompleteCause::ReusedClone(_) => "this clone, which may be outdated,",
            IncompleteCause::SearchLimit => "the history search stopped at its limit, so it",
        };
        match &self.what {
            MissingData::Commits(range) => {
                format!("{subject} may be missing commits in `git:{range}`")
            }
            MissingData::Tags => format!("{subject} may be missing tags"),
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
                format!("{subject} is missing {count} of the files that may use changed files")
            }
        }
    }

    /// Suggests how to obtain the missing data.
    pub fn help(&self) -> String {
        self.why.help()
    }
}

impl IncompleteCause {
    /// Says how to get the missing data.
    pub fn help(&self) -> String {
        match self {
            Self::ShallowClone(command)
            | Self::PartialClone(command)
            | Self::MissingBranch(command) => format!("fetch the rest with `{command}`"),
            Self::ReusedClone(command) => {
                format!("just before the check, update it with `{command}`")
            }
            Self::SearchLimit => "review older commits with `git log -p`".to_owned(),
        }
    }
}

/// Formats the message and help as one sentence.
impl fmt::Display for Incomplete {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {}", self.message(), self.help())
    }
}

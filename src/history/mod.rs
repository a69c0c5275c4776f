//! The result of loading: a [`History`] with one [`LoadedVersion`] per version.
//!
//! `roots` chooses between comparing whole files and a single root type.

mod version;
mod sequence;
mod accept_files;
mod roots;

pub use accept_files::{AcceptFileList, AcceptFiles};
pub use roots::{ResolvedHistory, RootOptions};
pub use sequence::{
    Baseline, FormerState, History, HistoryBeforeBranch, HistoryGap, HistoryKind, NewSchema, Notes,
    Provenance,
};
pub use version::{Content, LoadedVersion, ProposedSchema, no_sources};

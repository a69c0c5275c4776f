//! The result of loading: a [`History`] with one [`LoadedVersion`] per version. `source` builds histories,
//! and `check` compares their versions.
//!
//! `version` and `sequence` define these two types. `roots` chooses between comparing whole files and a
//! single root type, and `accept_files` selects the accepted breaks that apply to each comparison.

mod version;
mod sequence;
mod accept_files;
mod roots;

pub use accept_files::{AcceptFileList, AcceptFiles};
pub use roots::{ResolvedHistory, RootOptions, guessed_root};
pub use sequence::{
    Baseline, Evidence, FormerState, History, HistoryBeforeBranch, HistoryGap, HistoryKind,
    NewSchema, Notes, Premise, Provenance, Reading,
};
pub use version::{Content, LoadedVersion, ProposedSchema, no_sources};

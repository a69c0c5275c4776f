//! Remembers the numbered entries of a directory that turned out to be no history.
//!
//! The services `shard1/` to `shard200/` are named like versions, so the plan of each subject asks whether they are. Only
//! a scan of all of them can tell, which must not be repeated 200 times.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use foldhash::HashMap;

use crate::model::Exclusions;
use crate::parallel::lock;
use crate::source::arguments::InputType;
use crate::source::context::LoadContext;
use crate::vfs::MaxSize;

/// How the user referred to a directory. The more explicit the reference, the less evidence is needed to
/// treat the entries as a history.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Intent {
    /// The directory was found while searching a checked path.
    Discovered,
    /// The directory is an argument of `check`. Entries with bare names, such as `v1.proto` and
    /// `v2.proto`, form a history even if they share no type, unless their types are named like `OrderV2`.
    Named,
    /// The directory is an argument of `audit` or `--against`, so even `ch07/` is a version.
    Versions,
}

/// The settings that affect which histories a search of a directory finds.
#[derive(PartialEq)]
pub(super) struct SeriesSearch {
    intent: Intent,
    input_type: Option<InputType>,
    max_size: MaxSize,
    import_paths: Vec<PathBuf>,
    exclusions: Arc<Exclusions>,
}

impl SeriesSearch {
    pub(super) fn new(context: &LoadContext<'_>, intent: Intent) -> Self {
        Self {
            intent,
            input_type: context.inputs.input_type,
            max_size: context.inputs.max_size,
            import_paths: context.inputs.proto_paths.clone(),
            exclusions: Arc::clone(context.exclusions()),
        }
    }
}

/// The searches of a directory that found nothing for a prefix. This is a [fact](crate::vfs::TreePath::fact) about it.
#[derive(Default)]
pub(super) struct FruitlessSearches(Mutex<HashMap<String, Vec<SeriesSearch>>>);

impl FruitlessSearches {
    pub(super) fn covers(&self, prefixes: &[&str], search: &SeriesSearch) -> bool {
        let by_prefix = lock(&self.0);
        let mut known = prefixes.iter().map(|prefix| by_prefix.get(*prefix));
        known.all(|known| known.is_some_and(|known| known.contains(search)))
    }

    pub(super) fn insert(&self, prefix: String, search: SeriesSearch) {
        let mut by_prefix = lock(&self.0);
        let known = by_prefix.entry(prefix).or_default();
        if !known.contains(&search) {
            known.push(search);
        }
    }
}

//! Remembers the numbered entries of a directory that turned out to be no history.
//!
//! The services `shard1/` to `shard200/` are named like versions, so the plan of each subject asks whether they are. Only
//! a scan of all of them can tell, which must not be repeated 200 times.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use foldhash::HashMap;

use super::series::Intent;
use crate::model::Exclusions;
use crate::parallel::lock;
use crate::source::arguments::InputType;
use crate::source::context::LoadContext;
use crate::vfs::MaxSize;

/// A search of one directory for the histories with one prefix, with all settings that affect its result.
#[derive(PartialEq)]
pub(super) struct SeriesSearch {
    prefix: String,
    intent: Intent,
    input_type: Option<InputType>,
    max_size: MaxSize,
    import_paths: Vec<PathBuf>,
    exclusions: Arc<Exclusions>,
}

impl SeriesSearch {
    pub(super) fn new(context: &LoadContext<'_>, prefix: &str, intent: Intent) -> Self {
        Self {
            prefix: prefix.to_owned(),
            intent,
            input_type: context.inputs.input_type,
            max_size: context.inputs.max_size,
            import_paths: context.inputs.proto_paths.clone(),
            exclusions: Arc::clone(context.exclusions()),
        }
    }
}

/// The searches of a directory that found nothing. This is a [fact](crate::vfs::TreePath::fact) about it.
#[derive(Default)]
pub(super) struct FruitlessSearches(Mutex<HashMap<String, Vec<SeriesSearch>>>);

impl FruitlessSearches {
    pub(super) fn contains(&self, search: &SeriesSearch) -> bool {
        let by_prefix = lock(&self.0);
        by_prefix
            .get(&search.prefix)
            .is_some_and(|known| known.contains(search))
    }

    pub(super) fn insert(&self, search: SeriesSearch) {
        let mut by_prefix = lock(&self.0);
        let known = by_prefix.entry(search.prefix.clone()).or_default();
        if !known.contains(&search) {
            known.push(search);
        }
    }
}

//! Finds the top-level records that use a type, since those records serve as topic schemas.

use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, OnceLock};

use foldhash::{HashMap, HashSet};

use crate::lang::avro::load::{AvroFiles, AvroIndex};
use crate::model::{UsedBy, UserKind};

/// The maximum number of references to follow, across all findings.
const MAX_STEPS: usize = 10_000_000;

type UsersByType = HashMap<String, Vec<Arc<str>>>;

/// Reverse dependencies of every type in one version, keyed by full name.
pub struct TypeUsers {
    index: Arc<AvroIndex>,
    /// The direct users of each type, built lazily from the file outlines.
    direct: OnceLock<UsersByType>,
    steps: AtomicUsize,
}

impl TypeUsers {
    pub fn new(files: &AvroFiles) -> Arc<Self> {
        Arc::new(Self {
            index: Arc::clone(files.index()),
            direct: OnceLock::new(),
            steps: AtomicUsize::new(0),
        })
    }

    /// Returns the direct and indirect users of a type, outermost records first. Returns `None`
    /// after [`MAX_STEPS`].
    pub fn of(&self, name: &str) -> Option<UsedBy> {
        let direct = self.direct.get_or_init(|| direct_users(&self.index));
        let mut seen = HashSet::from_iter([name]);
        let mut pending = vec![name];
        while let Some(used) = pending.pop() {
            for user in direct.get(used).into_iter().flatten() {
                if self.steps.fetch_add(1, Relaxed) > MAX_STEPS {
                    return None;
                }
                if seen.insert(user) {
                    pending.push(user);
                }
            }
        }

        let mut users = Vec::from_iter(seen);
        users.retain(|&user| user != name && self.is_top_level(user));
        users.sort_by_cached_key(|&user| (direct.contains_key(user), user));
        let kind = UserKind::Record;
        Some(UsedBy {
            kind,
            count: users.len(),
            first: users
                .into_iter()
                .take(kind.max_shown())
                .map(str::to_owned)
                .collect(),
        })
    }

    fn is_top_level(&self, name: &str) -> bool {
        self.index.defining(name).iter().any(|file| {
            let outline = self.index.outline(file);
            outline.form.is_collection() || outline.is_union || outline.stands_for(name)
        })
    }
}

fn direct_users(index: &AvroIndex) -> UsersByType {
    let mut users: HashMap<_, Vec<_>> = HashMap::default();
    for entry in index.files.values() {
        for (name, shape) in &entry.text.outline().types {
            let name: Arc<str> = name.as_str().into();
            for used in &shape.uses {
                users
                    .entry(used.clone())
                    .or_default()
                    .push(Arc::clone(&name));
            }
        }
    }
    users
}

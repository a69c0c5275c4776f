//! Finds the top-level records that use a type, since those records serve as topic schemas.

use std::cell::LazyCell;
use std::path::Path;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, OnceLock};

use foldhash::{HashMap, HashSet};

use crate::lang::avro::load::document::TypeIndex;
use crate::lang::avro::load::{AvroFiles, AvroIndex};
use crate::model::{Origin, UsedBy, UserKind};

/// The maximum number of references to follow, across all findings.
const MAX_STEPS: usize = 10_000_000;

type UsersByType = HashMap<String, Vec<Arc<str>>>;

/// Reverse dependencies of every type in one version, keyed by full name.
pub struct TypeUsers {
    index: Arc<AvroIndex>,
    /// The direct users of each type, built lazily from the file outlines.
    direct: OnceLock<UsersByType>,
    /// The types that the messages of protocols return or throw, directly or not.
    returned: OnceLock<HashSet<String>>,
    steps: AtomicUsize,
}

impl TypeUsers {
    pub fn new(files: &AvroFiles) -> Arc<Self> {
        Arc::new(Self {
            index: Arc::clone(files.index()),
            direct: OnceLock::new(),
            returned: OnceLock::new(),
            steps: AtomicUsize::new(0),
        })
    }

    pub fn defines(&self, name: &str) -> bool {
        self.index.defines(name)
    }

    /// Whether the clients of a protocol read the type, which they do whoever is upgraded first.
    pub fn is_returned(&self, name: &str) -> bool {
        self.returned
            .get_or_init(|| returned_types(&self.index))
            .contains(name)
    }

    /// Returns the direct and indirect users of the type that `origin` defines, outermost records
    /// first. Returns `None` after [`MAX_STEPS`].
    pub fn of(&self, name: &str, origin: &Origin) -> Option<UsedBy> {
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

        // Other files can have their own copy of the type. Only equal copies share a finding.
        let digest = LazyCell::new(|| {
            let mut files = self.index.files.iter();
            let (file, _) = files.find(|(_, entry)| entry.origin == *origin)?;
            self.digest_in(file, name)
        });
        seen.remove(name);
        let mut users = Vec::from_iter(seen);
        users.retain(|&user| {
            let mut files = self.index.defining(user).iter();
            files.any(|file| self.is_top_level(file, user) && self.digest_in(file, name) == *digest)
        });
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

    fn is_top_level(&self, file: &Path, name: &str) -> bool {
        let outline = self.index.outline(file);
        outline.form.is_collection() || outline.is_union || outline.stands_for(name)
    }

    /// Returns the digest of the definition that `name` refers to in `file`.
    fn digest_in(&self, file: &Path, name: &str) -> Option<u64> {
        let digest = |file: &Path| Some(self.index.outline(file).types.get(name)?.digest);
        let visible = self.index.with_imports(file).find_map(digest);
        visible.or_else(|| digest(self.index.nearest(name, file)?))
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

fn returned_types(index: &AvroIndex) -> HashSet<String> {
    let collections = index.files.keys().filter(|file| index.is_collection(file));
    let protocols = collections.filter_map(|file| index.outline(file).header.as_ref()?.protocol());
    let messages = protocols.flat_map(|protocol| protocol.messages.values());
    let mut pending: Vec<&String> = messages.flat_map(|message| &message.returned).collect();

    let mut returned = HashSet::default();
    while let Some(name) = pending.pop() {
        if returned.insert(name.clone()) {
            let shapes = index
                .defining(name)
                .iter()
                .filter_map(|file| index.outline(file).types.get(name));
            pending.extend(shapes.flat_map(|shape| &shape.uses));
        }
    }
    returned
}

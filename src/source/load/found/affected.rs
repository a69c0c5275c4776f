//! Selects the types that can have a new break: those that the branch adds or changes, and their users.

use std::sync::Arc;

use ecow::EcoString;
use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::declaration::{Declaration, DeclarationId};
use super::index::{FileStates, RepositoryTypes};
use crate::model::{FullName, OldNew, ScannedExtension, ScannedFile};

/// What a branch does to the types of the repository.
pub struct BranchEdits {
    /// The added and changed types, as declared on the branch.
    changed: Vec<Declaration>,
    /// The added and changed extensions, each with its file.
    extensions: Vec<(Arc<str>, ScannedExtension)>,
    /// The names that have fewer copies than before. A field of such a type may now resolve to another
    /// copy.
    removed: Vec<FullName>,
    /// The types in the files that lost an import. A field of theirs may now resolve to another copy, too.
    reimporting: Vec<Declaration>,
}

/// The types that the edits of a branch affect.
pub struct AffectedTypes {
    /// The added and changed types, the copies among which a field may have switched, and the messages that a
    /// changed extension extends.
    pub changed: Vec<Declaration>,
    /// The unchanged types that use a changed one, directly or not.
    pub users: Vec<Declaration>,
    /// The simple names of the types whose `extend` blocks the history walk tracks: the changed types, and
    /// the messages that a changed extension extends.
    pub extended: HashSet<EcoString>,
}

impl BranchEdits {
    /// Compares the `files` that differ between the baseline and the branch. A type that only moved to
    /// another file does not count as changed.
    pub fn new(files: OldNew<&FileStates>) -> Self {
        let old_types = present(files.old)
            .flat_map(|(path, file)| Declaration::all_in(path, file))
            .into_group_map_by(|old| old.name().clone());
        let old_extensions: HashSet<u64> = present(files.old)
            .flat_map(|(_, file)| &file.extensions)
            .map(|extension| extension.statement.digest)
            .collect();

        let new_counts = present(files.new)
            .flat_map(|(_, file)| &file.types)
            .counts_by(|new| &new.name);
        let removed = old_types
            .iter()
            .filter(|(name, copies)| new_counts.get(name) < Some(&copies.len()));

        let mut edits = Self {
            changed: Vec::new(),
            extensions: Vec::new(),
            reimporting: Vec::new(),
            removed: removed.map(|(name, _)| name.clone()).sorted().collect(),
        };
        for (path, file) in present(files.new) {
            // If the file is invalid in the baseline, new breaks cannot be told from old ones.
            let old = files.old.get(path).and_then(Option::as_ref);
            if old.is_some_and(|old| old.has_errors) {
                continue;
            }
            if old.is_some_and(|old| {
                old.imports
                    .iter()
                    .any(|import| !file.imports.contains(import))
            }) {
                edits.reimporting.extend(Declaration::all_in(path, file));
            }
            for new in Declaration::all_in(path, file) {
                let copies = old_types.get(new.name());
                if !copies.is_some_and(|copies| is_unchanged(&new, copies)) {
                    edits.changed.push(new);
                }
            }
            for extension in &file.extensions {
                if !old_extensions.contains(&extension.statement.digest) {
                    edits.extensions.push((Arc::clone(path), extension.clone()));
                }
            }
        }
        edits
    }

    pub fn is_empty(&self) -> bool {
        self.changed.is_empty()
            && self.extensions.is_empty()
            && self.removed.is_empty()
            && self.reimporting.is_empty()
    }

    /// Finds the affected types among the `checked` ones and those that they use. `types` is the branch.
    pub fn affected(self, types: &RepositoryTypes, checked: Vec<Declaration>) -> AffectedTypes {
        let graph = UseGraph::new(types, checked);
        let mut changed = self.changed;
        for name in &self.removed {
            changed.extend(types.named(name).cloned());
        }
        for user in &self.reimporting {
            for used in &user.scanned.uses {
                let candidates = types.resolve(&used.name, &user.file, &user.name().namespace);
                if candidates.len() > 1 {
                    changed.extend(candidates.into_iter().cloned());
                }
            }
        }
        let mut extended = HashSet::default();
        for (file, extension) in &self.extensions {
            changed.extend(extended_by(types, file, extension).into_iter().cloned());
            extended.extend(extension.extended.rsplit('.').next().map(EcoString::from));
        }

        // Drop duplicates, and the types that are not in the graph because no checked type uses them.
        let mut seen = HashSet::default();
        changed
            .retain(|changed| graph.users.contains_key(&changed.id()) && seen.insert(changed.id()));
        extended.extend(changed.iter().map(|changed| changed.name().simple.clone()));

        let mut users = Vec::new();
        let mut pending = changed.iter().map(Declaration::id).collect_vec();
        while let Some(used) = pending.pop() {
            for user in &graph.users[&used] {
                if seen.insert(user.id()) {
                    pending.push(user.id());
                    users.push(user.clone());
                }
            }
        }
        AffectedTypes {
            changed,
            users,
            extended,
        }
    }
}

/// Whether a type equals its old declaration in the same file. If the type moved, compares it with the
/// first of the `old_copies`.
fn is_unchanged(new: &Declaration, old_copies: &[Declaration]) -> bool {
    let in_place = old_copies.iter().find(|old| old.file == new.file);
    let old = in_place.or(old_copies.first());
    old.is_some_and(|old| old.scanned.digest == new.scanned.digest)
}

/// The reverse dependency graph of the checked types and all types that they use.
struct UseGraph {
    /// The direct users of each type. Every type in the graph has an entry.
    users: HashMap<DeclarationId, Vec<Declaration>>,
}

impl UseGraph {
    fn new(types: &RepositoryTypes, checked: Vec<Declaration>) -> Self {
        // The fields of an extension belong to the message that it extends.
        let mut extensions: HashMap<DeclarationId, Vec<Declaration>> = HashMap::default();
        for (file, extension) in types.extensions() {
            for message in extended_by(types, file, extension) {
                let statements = extensions.entry(message.id()).or_default();
                statements.push(Declaration {
                    file: Arc::clone(file),
                    scanned: Arc::clone(&extension.statement),
                });
            }
        }

        let ids = checked.iter().map(Declaration::id);
        let mut users: HashMap<_, Vec<_>> = ids.map(|id| (id, Vec::new())).collect();
        let mut pending = checked;
        while let Some(user) = pending.pop() {
            let statements = extensions.get(&user.id()).into_iter().flatten();
            let used = statements
                .chain([&user])
                .flat_map(|statement| types.used_by(statement));
            for used in used.unique_by(|used| used.id()) {
                let known = users.entry(used.id()).or_insert_with(|| {
                    pending.push(used.clone());
                    Vec::new()
                });
                known.push(user.clone());
            }
        }
        Self { users }
    }
}

fn extended_by<'t>(
    types: &'t RepositoryTypes,
    file: &str,
    extension: &ScannedExtension,
) -> Vec<&'t Declaration> {
    let package = &extension.statement.name.namespace;
    types.resolve(&extension.extended, file, package)
}

fn present(files: &FileStates) -> impl Iterator<Item = (&Arc<str>, &ScannedFile)> {
    files
        .iter()
        .filter_map(|(path, file)| Some((path, file.as_ref()?)))
}

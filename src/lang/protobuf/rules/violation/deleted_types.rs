//! Finds the deleted types without which a restored declaration would not compile.

use std::collections::{BTreeSet, VecDeque};
use std::iter::successors;

use foldhash::HashSet;
use itertools::Itertools;

use super::context::Context;
use crate::compiler::schema::{ElementId, Pool, Target};
use crate::model::{OldNew, file_name};
use crate::wording;

/// The maximum number of types to name.
const MAX_NAMED: usize = 8;

/// The maximum number of fields to follow in one message. Every finding searches again.
const MAX_FIELDS: usize = 1_000;

impl Context<'_, '_> {
    /// Returns `restore it`, followed by the deleted types that the old declaration needs.
    pub fn restore_it(&self) -> String {
        match &self.deleted_types(self.needed_types())[..] {
            [] => "restore it".to_owned(),
            [only] => format!("restore it and {only}"),
            several => format!("restore it, {}", wording::join_with_and(several)),
        }
    }

    /// Puts restoring the deleted types of the old declaration before the `advice` to keep it.
    pub fn with_types_of_declaration(&self, advice: String) -> String {
        self.with_deleted_types(self.needed_types(), advice)
    }

    /// Puts restoring those old `types` that were deleted before the `advice` that needs them.
    pub fn with_deleted_types(&self, types: Vec<Target>, advice: String) -> String {
        match &self.deleted_types(types)[..] {
            [] => advice,
            names => format!("restore {}, then {advice}", wording::join_with_and(names)),
        }
    }

    fn needed_types(&self) -> Vec<Target> {
        let declaration = self.node.declarations.old;
        declaration.map_or_else(Vec::new, |id| types_used_by(self.pools.old, id))
    }

    /// Names the deleted `types`, the deleted types that those need in turn, and their deleted imports.
    fn deleted_types(&self, types: Vec<Target>) -> Vec<String> {
        let pool = self.pools.old;
        // The declaration and its scopes need no mention, even if they were renamed.
        let scopes = successors(self.node.declarations.old, |id| pool.enclosing(*id));
        let mut seen: HashSet<String> = scopes.map(|id| pool.full_name(id)).collect();

        let mut imports = BTreeSet::new();
        let mut names = Vec::new();
        let mut pending = VecDeque::from(types);
        while let Some(target) = pending.pop_front() {
            imports.extend(self.deleted_import(target));

            // A nested type comes back with the outermost message that was deleted.
            let scopes = successors(ElementId::from_target(target), |id| {
                pool.parent(*id).map(ElementId::Message)
            });
            let Some(deleted) = scopes.take_while(|id| self.is_deleted(*id)).last() else {
                continue;
            };
            let name = pool.full_name(deleted);
            if !seen.insert(name.clone()) {
                continue;
            }
            if names.len() == MAX_NAMED {
                names.push("the other deleted types that it needs".to_owned());
                break;
            }
            names.push(format!("`{}`", wording::cut(&name)));
            pending.extend(types_used_by(pool, deleted));
        }
        if !imports.is_empty() {
            let noun = if imports.len() == 1 {
                "import"
            } else {
                "imports"
            };
            names.push(format!("the {noun} of {}", wording::list(imports)));
        }
        names
    }

    /// Returns the import that provided an old type, if the file of the declaration no longer has it.
    fn deleted_import(&self, target: Target) -> Option<&str> {
        let files = self.pools.files(self.node.positions().both()?);
        let pool = self.pools.old;
        let home = &pool[pool.file(ElementId::from_target(target)?)].name;
        let import = files
            .old
            .imports
            .iter()
            .find(|import| import.path == *home)?;

        // After a move, the same file has another path.
        let mut kept = files
            .new
            .imports
            .iter()
            .map(|kept| file_name(&kept.written));
        (!kept.contains(&file_name(&import.written))).then_some(&import.written)
    }

    /// Whether an old type is certain to be gone. A file that is no longer imported may not be loaded.
    fn is_deleted(&self, id: ElementId) -> bool {
        let OldNew { old, new } = self.pools;
        let name = old.full_name(id);
        let exists = |name: &str| self.suggester.find_type(new, name).is_some();
        if exists(&name) || id.message().is_some_and(|id| old.is_incomplete(id)) {
            return false;
        }

        // The versions of a single file can have different names.
        let former = old.file(id);
        let own_file = self
            .node
            .positions()
            .both()
            .filter(|ids| old.file(ids.old) == former);
        let own_file = own_file.map(|ids| new.file(ids.new));
        let Some(file) = new.file_named(&old[former].name).or(own_file) else {
            return !old[former].is_from_compiler() && (self.suggester.is_file_deleted)(former);
        };

        // Members follow their types into a new package, but a service has to stay in the old one.
        let local = name.strip_prefix(&format!("{}.", old[former].package));
        let moved = format!("{}.{}", new[file].package, local.unwrap_or(&name));
        matches!(self.node.declarations.old, Some(ElementId::Service(_)))
            || !exists(moved.trim_start_matches('.'))
    }
}

/// Returns the types that a declaration refers to, including those in its nested messages.
fn types_used_by(pool: &Pool, id: ElementId) -> Vec<Target> {
    if let Some(field) = pool.field(id) {
        return vec![pool.used_type(field)];
    }
    let ElementId::Message(id) = id else {
        return pool.payloads(id).map(Target::Message).collect();
    };

    // Nested messages directly follow their parent.
    let later = pool.messages.iter().skip(id.index() + 1).map(Box::as_ref);
    let nested = later.take_while(|message| message.parent >= Some(id));
    let messages = [&pool[id]].into_iter().chain(nested).take(MAX_FIELDS);
    let fields = messages.flat_map(|message| &message.fields);
    let types = fields.map(|field| pool.used_type(field));
    types.take(MAX_FIELDS).collect()
}

//! Finds the deleted types without which a restored declaration would not compile.

use std::collections::{BTreeSet, VecDeque};
use std::iter::successors;

use foldhash::HashSet;
use itertools::Itertools;

use super::context::Context;
use crate::compiler::schema::{ElementId, Enum, EnumValue, Pool, Target};
use crate::model::{OldNew, file_name};
use crate::wording;

/// The maximum number of types to name. More are called "its types".
const MAX_NAMED: usize = 3;

/// The maximum number of deleted types to follow.
const MAX_TYPES: usize = 30;

/// The maximum number of fields to follow in one message. Every finding searches again.
const MAX_FIELDS: usize = 1_000;

/// What the proposed version needs before an old declaration compiles again.
#[derive(Default)]
struct Restoration {
    /// The deleted types and imports, as items of a list.
    deleted: Vec<String>,
    /// The enums that were only renamed, such as `` `DnsKind` for `DNSKind` ``.
    renames: Vec<String>,
    /// Whether another enum now declares a value of an enum to restore.
    has_clash: bool,
}

impl Restoration {
    /// Returns what else to do about enums, in parentheses after a space, or an empty string.
    fn remark(&self) -> String {
        let mut remarks = Vec::new();
        match self.renames.len() {
            0 => {}
            1..=MAX_NAMED => {
                remarks.push(format!("with {}", wording::join_with_and(&self.renames)));
            }
            _ => remarks.push("with the new names of its enums".to_owned()),
        }
        if self.has_clash {
            remarks.push("rename the new enum values that clash".to_owned());
        }
        if remarks.is_empty() {
            return String::new();
        }
        format!(" ({})", remarks.join("; "))
    }
}

impl Context<'_, '_> {
    /// Returns `restore it`, followed by the deleted types that the old declaration needs.
    pub fn restore_it(&self) -> String {
        let mut restoration = self.restoration(self.needed_types(), "its types");
        let old = self.node.declarations.old;
        restoration.has_clash |= old.is_some_and(|id| self.has_clash(id));

        let remark = restoration.remark();
        // A gateway cannot serve one route with two methods.
        let restore = if self.is_route_taken() {
            "restore it (without its route)"
        } else {
            "restore it"
        };
        match &restoration.deleted[..] {
            [] => format!("{restore}{remark}"),
            [only] => format!("{restore} and {only}{remark}"),
            several => format!("{restore}, {}{remark}", wording::join_with_and(several)),
        }
    }

    /// Like [`Self::with_deleted_types`], for the types that the old declaration uses.
    pub fn with_types_of_declaration(&self, advice: String) -> String {
        self.with_deleted_types(self.needed_types(), advice)
    }

    /// Prefixes `advice` with "restore `A` and `B`, then" if some of the old `types` were deleted.
    pub fn with_deleted_types(&self, types: Vec<Target>, advice: String) -> String {
        let owner = match types[..] {
            [Target::Message(only)] => format!("`{}`", wording::cut(&self.pools.old[only].name)),
            _ => format!("the old {}", self.node.noun()),
        };
        let restoration = self.restoration(types, &format!("{owner} and its types"));

        let remark = restoration.remark();
        match &restoration.deleted[..] {
            [] => advice + &remark,
            names => format!(
                "restore {}{remark}, then {advice}",
                wording::join_with_and(names)
            ),
        }
    }

    fn needed_types(&self) -> Vec<Target> {
        let declaration = self.node.declarations.old;
        declaration.map_or_else(Vec::new, |id| types_used_by(self.pools.old, id))
    }

    /// Names the deleted `types`, the deleted types that those need in turn, and their deleted imports.
    /// If there are more than [`MAX_NAMED`] types, the phrase `many` stands for them.
    fn restoration(&self, types: Vec<Target>, many: &str) -> Restoration {
        let pool = self.pools.old;
        // The declaration and its scopes need no mention, even if they were renamed.
        let scopes = successors(self.node.declarations.old, |id| pool.enclosing(*id));
        let mut seen: HashSet<String> = scopes.map(|id| pool.full_name(id)).collect();

        let mut imports = BTreeSet::new();
        let mut result = Restoration::default();
        let mut pending = VecDeque::from(types);
        while let Some(target) = pending.pop_front()
            && seen.len() < MAX_TYPES
        {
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
            let name = wording::cut(&name);
            if let Some(successor) = self.new_name_of_enum(deleted) {
                result.renames.push(format!("`{successor}` for `{name}`"));
                continue;
            }
            result.has_clash |= self.has_clash(deleted);
            result.deleted.push(format!("`{name}`"));
            pending.extend(types_used_by(pool, deleted));
        }

        if result.deleted.len() > MAX_NAMED {
            result.deleted = vec![many.to_owned()];
        }
        if !imports.is_empty() {
            let noun = if imports.len() == 1 {
                "import"
            } else {
                "imports"
            };
            result
                .deleted
                .push(format!("the {noun} of {}", wording::list(imports)));
        }
        result
    }

    /// Returns the new name of the deleted enum `id`, if another enum has all of its values.
    ///
    /// One shared value is not enough: `Size` would replace `Color` because both have `UNKNOWN`.
    pub fn new_name_of_enum(&self, id: ElementId) -> Option<String> {
        let OldNew { old, new } = self.clashing_enums(id)?;
        let is_kept = |value: &EnumValue| {
            new.value_named(&value.name)
                .is_some_and(|kept| kept.number == value.number)
        };
        old.values
            .iter()
            .all(is_kept)
            .then(|| wording::cut(&new.name))
    }

    fn has_clash(&self, id: ElementId) -> bool {
        self.clashing_enums(id).is_some()
    }

    /// Returns the deleted enum `id`, and an enum that now declares one of its values.
    ///
    /// Values belong to the scope around their enum, so restoring the old enum beside the new one would
    /// declare that value twice.
    fn clashing_enums(&self, id: ElementId) -> Option<OldNew<&Enum>> {
        let ElementId::Enum(id) = id else {
            return None;
        };
        let old = &self.pools.old[id];
        let by_value = (self.suggester.new_enums_by_value)();
        let ids = old
            .scoped_value_names()
            .filter_map(|name| by_value.get(&name));
        // An enum of the same name is in another copy of the file.
        let new = ids
            .map(|&id| &self.pools.new[id])
            .find(|new| new.name != old.name)?;
        Some(OldNew { old, new })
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
    let later = pool
        .messages
        .iter()
        .skip(id.index() + 1)
        .map(|message| &**message);
    let nested = later.take_while(|message| message.parent >= Some(id));
    let messages = [&pool[id]].into_iter().chain(nested).take(MAX_FIELDS);
    let fields = messages.flat_map(|message| &message.fields);
    let types = fields.map(|field| pool.used_type(field));
    types.take(MAX_FIELDS).collect()
}

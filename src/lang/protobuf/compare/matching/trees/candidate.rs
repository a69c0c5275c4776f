//! A minimal view of messages, enums and services for matching by name.

use crate::compiler::schema::{ElementId, EnumId, File, FileId, ServiceId};
use crate::lang::copies::{Definition, FileRole, version_of};
use crate::lang::protobuf::FileSet;
use crate::lang::protobuf::compare::equality;
use crate::lang::protobuf::compare::matching::members::{Member, Members};
use crate::model::{OldNew, to_u32};

/// The maximum number of similarly named pairs considered per comparison.
const MAX_PAIRS: usize = 2_000_000;

/// A type, service or extension that may have a counterpart in the other version.
#[derive(Clone, Copy, Debug)]
pub(super) struct Candidate<'p> {
    pub(super) id: ElementId,
    /// The full name.
    pub(super) name: &'p str,
    pub(super) files: &'p FileSet,
    pub(super) file: &'p File,
    pub(super) file_id: FileId,
    /// Whether the file is part of the input, as opposed to only imported.
    pub(super) is_own: bool,
}

impl<'p> Candidate<'p> {
    pub(super) fn all(files: &'p FileSet) -> impl Iterator<Item = Self> {
        [Self::messages, Self::enums, Self::services]
            .into_iter()
            .flat_map(|list| list(files))
    }

    /// Returns all messages except map entries, in file order.
    pub(super) fn messages(files: &'p FileSet) -> Vec<Self> {
        let pool = files.pool();
        let mut candidates = Vec::with_capacity(pool.messages.len());
        for id in pool.message_ids() {
            let message = &pool[id];
            if !message.map_entry {
                let id = ElementId::Message(id);
                candidates.extend(Self::new(files, id, &message.name, message.file));
            }
        }
        candidates
    }

    /// Returns all enums, in file order.
    pub(super) fn enums(files: &'p FileSet) -> Vec<Self> {
        let mut candidates = Vec::with_capacity(files.pool().enums.len());
        for (index, enumeration) in files.pool().enums.iter().enumerate() {
            let id = ElementId::Enum(EnumId(to_u32(index)));
            candidates.extend(Self::new(files, id, &enumeration.name, enumeration.file));
        }
        candidates
    }

    /// Returns all services, in file order.
    pub(super) fn services(files: &'p FileSet) -> Vec<Self> {
        let mut candidates = Vec::with_capacity(files.pool().services.len());
        for (index, service) in files.pool().services.iter().enumerate() {
            let id = ElementId::Service(ServiceId(to_u32(index)));
            candidates.extend(Self::new(files, id, &service.name, service.file));
        }
        candidates
    }

    /// Creates a candidate. Returns `None` if its file has errors, since the file's declarations
    /// are then incomplete, or if only a history compares it.
    pub(super) fn new(
        files: &'p FileSet,
        id: ElementId,
        name: &'p str,
        file_id: FileId,
    ) -> Option<Self> {
        let file = &files.pool()[file_id];
        let is_extension = matches!(id, ElementId::Field(..));
        if file.is_broken || (!is_extension && files.shared_types.leaves_out(&*file.name, name)) {
            return None;
        }
        Some(Self {
            id,
            name,
            files,
            file,
            file_id,
            is_own: files.is_own(file_id),
        })
    }

    pub(super) fn path(&self) -> &'p str {
        &self.file.name
    }

    pub(super) fn package(&self) -> &'p str {
        &self.file.package
    }

    /// Returns the package without its version: `shop` for `shop.v1`.
    pub(super) fn api(&self) -> &'p str {
        let package = self.package();
        let version = version_of(package).unwrap_or_default();
        package[..package.len() - version.len()].trim_end_matches('.')
    }

    /// Returns the package-relative name: `Order.Item` for `shop.Order.Item`.
    pub(super) fn name_in_package(&self) -> &'p str {
        let rest = self.name.strip_prefix(self.package()).unwrap_or(self.name);
        rest.trim_start_matches('.')
    }
}

/// Whether two declarations have the same fields or values, apart from the packages of their types.
pub(super) fn have_same_members(pair: OldNew<&Candidate<'_>>) -> bool {
    let OldNew { old, new } = pair.map(|side| {
        let pool = &**side.files.pool();
        let members = Members::of(pool, pool.owner(side.id))?;
        let describe = |member: Member<'_>| {
            let semantics = member.field.map(|field| {
                let default = field.default_value().map(ToString::to_string);
                (
                    default,
                    field.is_required,
                    field.oneof,
                    field.utf8_validated,
                )
            });
            (
                member.number,
                member.name.to_owned(),
                member.simple_type(pool),
                semantics,
            )
        };
        Some(members.iter().map(describe).collect::<Vec<_>>())
    });
    old == new
}

impl<'p> Definition for Candidate<'p> {
    type Path = &'p str;

    fn path(self) -> &'p str {
        &self.file.name
    }

    fn role(self) -> FileRole {
        if self.files.is_auxiliary(self.file_id) {
            FileRole::Auxiliary
        } else {
            FileRole::Production
        }
    }

    fn is_retired(self) -> bool {
        self.files.is_retired(self.file_id)
    }

    fn is_selected(self) -> bool {
        self.is_own
    }

    fn is_service(self) -> bool {
        matches!(self.id, ElementId::Service(_))
    }

    fn digest(self) -> u64 {
        equality::digest(self.files, self.id)
    }

    fn file_digest(self) -> u64 {
        equality::digest(self.files, ElementId::File(self.file_id))
    }
}

/// Bounds the total cost of quadratic searches over old and new declarations.
#[derive(Debug)]
pub(super) struct SearchBudget {
    pairs_left: usize,
    /// Whether a search was skipped, leaving some declarations unmatched.
    pub(super) is_exceeded: bool,
}

impl SearchBudget {
    pub(super) fn new() -> Self {
        Self {
            pairs_left: MAX_PAIRS,
            is_exceeded: false,
        }
    }

    /// Deducts the cost of searching `old_count * new_count` pairs. Returns `false` if that would
    /// exceed the budget.
    pub(super) fn try_spend(&mut self, old_count: usize, new_count: usize) -> bool {
        let pair_count = old_count.saturating_mul(new_count);
        let Some(pairs_left) = self.pairs_left.checked_sub(pair_count) else {
            self.is_exceeded = true;
            return false;
        };
        self.pairs_left = pairs_left;
        true
    }
}

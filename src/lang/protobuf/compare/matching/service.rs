//! Narrows a matching to one service, for `--root SERVICE`.
//!
//! The versions are matched as whole files first, because a move or a rename is recognized by declarations that the
//! service need not use.

use foldhash::HashSet;

use super::Matching;
use crate::compiler::schema::{ElementId, FileId, Pool, Target};
use crate::model::OldNew;

/// The declarations of one version that a client of the service depends on.
struct Reach<'p> {
    pool: &'p Pool,
    service: &'p str,
    types: HashSet<Target>,
    /// The files that declare the service and the `types`. Empty if the version lacks the service.
    files: HashSet<FileId>,
}

impl<'p> Reach<'p> {
    fn new(pool: &'p Pool, service: &'p str) -> Self {
        let copies = || pool.services.iter().filter(|copy| *copy.name == *service);
        let methods = copies().flat_map(|copy| &copy.methods);
        let payloads = methods.flat_map(|method| [method.request, method.response]);
        let types = pool.reachable_with_extensions(payloads);
        let declared = types.iter().copied().filter_map(ElementId::from_target);
        let files = declared.map(|id| pool.file(id));
        Self {
            files: files.chain(copies().map(|copy| copy.file)).collect(),
            types: HashSet::from_iter(types),
            pool,
            service,
        }
    }

    fn contains(&self, declaration: ElementId) -> bool {
        match declaration {
            ElementId::Service(id) | ElementId::Method(id, _) => {
                *self.pool[id].name == *self.service
            }
            ElementId::File(id) => self.files.contains(&id),
            _ => self.types.contains(&self.pool.owner(declaration)),
        }
    }
}

impl Matching<'_> {
    /// Keeps only the `service` with this full name, its methods, and the types that they use.
    ///
    /// The old version decides which types count: an old client knows nothing of one that only a new method uses. But a
    /// found version is loaded in part and can lack the service, so the new version then decides.
    pub fn narrow_to_service(&mut self, service: &str) {
        let OldNew { old, new } = self.pools.map(|pool| Reach::new(pool, service));
        let is_kept = |ids: OldNew<ElementId>| {
            old.contains(ids.old) || (old.files.is_empty() && new.contains(ids.new))
        };

        self.files.retain(|ids| is_kept(ids.map(ElementId::File)));
        self.services
            .retain(|ids| is_kept(ids.map(ElementId::Service)));
        self.methods.retain(|&ids| is_kept(ids));
        for pairs in [&mut self.types.declared, &mut self.types.used] {
            pairs.retain(|ids| ids.map(ElementId::from_target).both().is_some_and(is_kept));
        }
        self.removed
            .retain(|removal| old.contains(removal.declaration));
        self.added.retain(|&id| new.contains(id));
        self.ambiguities.retain(|ambiguity| {
            let mut variants = ambiguity.variants.old.iter();
            variants.any(|variant| old.contains(variant.definition))
        });
    }
}

//! Matches methods and detects renamed services.

use foldhash::HashMap;

use crate::compiler::schema::{ElementId, Pool, ServiceId};
use crate::lang::protobuf::compare::matching::Removal;
use crate::model::{OldNew, to_u32};

/// The parts of a service that are unaffected by a rename.
#[derive(PartialEq, Eq, Hash)]
struct ServiceShape<'p> {
    file: &'p str,
    methods: Vec<MethodShape<'p>>,
}

#[derive(PartialEq, Eq, Hash)]
struct MethodShape<'p> {
    name: &'p str,
    request: &'p str,
    response: &'p str,
}

impl<'p> ServiceShape<'p> {
    fn of(pool: &'p Pool, id: ServiceId) -> Self {
        let service = &pool[id];
        let methods = service.methods.iter().map(|method| MethodShape {
            name: &method.name,
            request: &pool[method.request].name,
            response: &pool[method.response].name,
        });
        Self {
            file: &pool[service.file].name,
            methods: methods.collect(),
        }
    }
}

/// Pairs each removed service with an added service that has the same file and methods.
pub(super) fn renamed(
    pools: OldNew<&Pool>,
    unmatched: &OldNew<Vec<ServiceId>>,
) -> Vec<OldNew<ServiceId>> {
    let mut new_by_shape: HashMap<ServiceShape<'_>, ServiceId> = unmatched
        .new
        .iter()
        .map(|&id| (ServiceShape::of(pools.new, id), id))
        .collect();

    let mut pairs = Vec::new();
    for &old in &unmatched.old {
        if let Some(new) = new_by_shape.remove(&ServiceShape::of(pools.old, old)) {
            pairs.push(OldNew { old, new });
        }
    }
    pairs
}

/// The matched, removed and added methods of matched services.
#[derive(Default)]
pub(super) struct MethodMatches {
    pub(super) pairs: Vec<OldNew<ElementId>>,
    pub(super) removed: Vec<Removal>,
    pub(super) added: Vec<ElementId>,
}

impl MethodMatches {
    /// Pairs a service's methods by name, since the name identifies a call on the wire.
    pub(super) fn add_service(&mut self, pools: OldNew<&Pool>, ids: OldNew<ServiceId>) {
        let services = pools.get(ids);
        let mut old_by_name: HashMap<&str, ElementId> = HashMap::default();
        for (index, method) in services.old.methods.iter().enumerate() {
            old_by_name.insert(&method.name, ElementId::Method(ids.old, to_u32(index)));
        }

        for (index, method) in services.new.methods.iter().enumerate() {
            let new = ElementId::Method(ids.new, to_u32(index));
            match old_by_name.remove(&*method.name) {
                Some(old) => self.pairs.push(OldNew { old, new }),
                None => self.added.push(new),
            }
        }

        for method in &services.old.methods {
            if let Some(&declaration) = old_by_name.get(&*method.name) {
                self.removed.push(Removal {
                    declaration,
                    container: Some(ElementId::Service(ids.new)),
                });
            }
        }
    }
}

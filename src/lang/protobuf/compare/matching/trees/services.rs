//! Matches methods and detects renamed services.

use std::iter::successors;

use foldhash::{HashMap, HashSet};

use super::candidate::Candidate;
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

/// Whether a seemingly renamed type is the request or response of a removed method, and its successor
/// that of a new one. No call connects them, and the requests of one service look alike anyway.
///
/// `payloads` has the full names of those messages. The types nested in them count too. A type that only
/// changes its package is a move, whatever uses it.
pub(super) fn are_of_different_calls(
    pair: OldNew<Candidate<'_>>,
    payloads: &OldNew<HashSet<&str>>,
) -> bool {
    let is_payload = pair.zip(payloads.as_ref()).map(|(side, payloads)| {
        let mut scopes = successors(Some(side.name), |name| Some(name.rsplit_once('.')?.0));
        scopes.any(|scope| payloads.contains(scope))
    });
    is_payload.old && is_payload.new && pair.old.name_in_package() != pair.new.name_in_package()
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

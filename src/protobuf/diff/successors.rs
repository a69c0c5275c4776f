//! Finds the messages, enums and services that only one version has, and what took the place of removed messages.

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::model::{OldNew, to_u32};
use crate::protobuf::FileSet;
use crate::protobuf::matching::Matches;
use crate::protobuf::schema::{ElementId, FileId, Kind, Pool, ServiceId};

/// A removed message or enum, with the message that seems to replace it, or else the file that lacks it.
pub type Removed = (ElementId, Option<ElementId>);

/// The declarations of the new version's own files that are in no pair, except those inside other ones. A file that had errors
/// has none, because what it declared is not known.
pub(super) fn added(files: OldNew<&FileSet>, kept: &[OldNew<ElementId>]) -> Vec<ElementId> {
    let pool = &**files.new.pool();
    let mut is_compared = vec![false; pool.files.len()];
    for id in files.new.own_files() {
        is_compared[id.0 as usize] = !pool[*id].is_broken && !files.old.is_broken(&pool[*id].name);
    }
    let services = (0..to_u32(pool.services.len())).map(|id| ElementId::Service(ServiceId(id)));
    let kept: HashSet<ElementId> = kept.iter().map(|pair| pair.new).collect();
    let all = pool
        .types()
        .filter_map(ElementId::from_target)
        .chain(pool.method_ids())
        .chain(services);
    outermost(
        pool,
        all.filter(|it| is_compared[pool.file(*it).0 as usize] && !kept.contains(it))
            .collect(),
    )
}

/// The removed messages and enums, except those inside other ones. Each comes with an added message in its file that has the same
/// fields, or else with the file, if that still exists.
pub(super) fn removed(
    files: OldNew<&FileSet>,
    matches: &Matches,
    added: &[ElementId],
) -> Vec<Removed> {
    if matches.removed.is_empty() {
        return Vec::new();
    }
    let OldNew { old, new } = files.map(|files| &**files.pool());
    let file_ids: HashMap<&str, FileId> = new
        .files
        .iter()
        .map(|file| &*file.name)
        .zip(new.file_ids())
        .collect();
    let successors: HashMap<_, _> = added
        .iter()
        .rev()
        .filter_map(|it| Some(((new.file(*it), shape(new, *it)?), *it)))
        .collect();
    let with_successor = |element: ElementId| {
        let file = match (files.old.own_files(), files.new.own_files()) {
            // Two single files may have different names.
            ([_], [only]) => Some(*only),
            _ => file_ids.get(&*old[old.file(element)].name).copied(),
        };
        let renamed = matches
            .renamed
            .map(|it| it.pair.map(ElementId::Message))
            .filter(|it| it[0] == element);
        let successor = renamed
            .map(|it| it[1])
            .or_else(|| successors.get(&(file?, shape(old, element)?)).copied());
        (element, successor.or(file.map(ElementId::File)))
    };
    outermost(old, matches.removed.clone())
        .into_iter()
        .map(with_successor)
        .collect()
}

fn outermost(pool: &Pool, mut elements: Vec<ElementId>) -> Vec<ElementId> {
    let all: HashSet<ElementId> = elements.iter().copied().collect();
    elements.retain(|element| match *element {
        ElementId::Method(service, _) => !all.contains(&ElementId::Service(service)),
        _ => pool
            .parent(*element)
            .is_none_or(|parent| !all.contains(&ElementId::Message(parent))),
    });
    elements
}

/// The number, name and type of each field, and whether it is repeated. `None` unless it is a message with fields.
fn shape(pool: &Pool, element: ElementId) -> Option<Vec<(i32, &str, Kind, bool)>> {
    let ElementId::Message(id) = element else {
        return None;
    };
    let fields = pool[id]
        .fields
        .iter()
        .map(|it| (it.number, &*it.name, it.kind, it.is_repeated));
    Some(fields.collect_vec()).filter(|it| !it.is_empty())
}

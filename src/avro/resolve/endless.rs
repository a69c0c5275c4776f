//! Finds records that always contain themselves, with no union, array or map in between. They have no finite value.

use crate::avro::schema::{Kind, Schema};

/// For each type of a schema, whether it is such a record, or contains one.
pub(super) fn types(schema: &Schema) -> Vec<bool> {
    let is_record = |id: &usize| matches!(schema.types[*id].kind, Kind::Record(_));
    let records = schema.types.iter().map(|found| match found.kind {
        Kind::Record(_) => found.kind.parts().filter(is_record).collect(),
        _ => Vec::new(),
    });
    let mut endless = nodes(&records.collect::<Vec<_>>());
    let mut open: Vec<usize> = (0..endless.len()).filter(|id| endless[*id]).collect();
    if open.is_empty() {
        return endless;
    }
    let parts: Vec<Vec<usize>> = schema.types.iter().map(|found| found.kind.parts().collect()).collect();
    let users = reverse(&parts);
    while let Some(id) = open.pop() {
        for user in &users[id] {
            if !std::mem::replace(&mut endless[*user], true) {
                open.push(*user);
            }
        }
    }
    endless
}

/// For each node of a graph, whether it lies on a cycle or leads to one.
pub(super) fn nodes(targets: &[Vec<usize>]) -> Vec<bool> {
    let users = reverse(targets);
    let mut open: Vec<usize> = targets.iter().map(Vec::len).collect();
    let mut finite: Vec<usize> = (0..targets.len()).filter(|node| open[*node] == 0).collect();
    while let Some(node) = finite.pop() {
        for user in &users[node] {
            open[*user] -= 1;
            if open[*user] == 0 {
                finite.push(*user);
            }
        }
    }
    open.iter().map(|open| *open > 0).collect()
}

fn reverse(targets: &[Vec<usize>]) -> Vec<Vec<usize>> {
    let mut users = vec![Vec::new(); targets.len()];
    for (user, targets) in targets.iter().enumerate() {
        for target in targets {
            users[*target].push(user);
        }
    }
    users
}

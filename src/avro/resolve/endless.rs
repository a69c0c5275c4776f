//! Finds records that always contain themselves, with no union, array or map in between. They have no finite value.

use std::cell::LazyCell;

use itertools::Itertools;

use crate::avro::schema::{AvroSchema, Kind};

/// For each type of a schema, whether it is such a record, or contains one.
pub(super) fn types(schema: &AvroSchema) -> Vec<bool> {
    let is_record = |id: &usize| matches!(schema.types[*id].kind, Kind::Record(_));
    let records = schema.types.iter().map(|it| {
        it.kind
            .fields()
            .iter()
            .map(|it| it.target)
            .filter(is_record)
            .collect()
    });
    let mut endless = nodes(&records.collect_vec());
    let mut open = endless.iter().positions(|it| *it).collect_vec();
    let users = LazyCell::new(|| {
        reverse(
            &schema
                .types
                .iter()
                .map(|it| it.kind.parts().collect())
                .collect_vec(),
        )
    });
    while let Some(id) = open.pop() {
        open.extend(
            users[id]
                .iter()
                .filter(|user| !std::mem::replace(&mut endless[**user], true)),
        );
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
            finite.extend((open[*user] == 0).then_some(*user));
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

//! Finds the messages that may be the root of a topic.

use foldhash::{HashMap, HashSet};

use crate::compiler::schema::{MessageId, Pool};

type Edges = HashMap<MessageId, Vec<MessageId>>;

/// Returns the messages that no message outside their own cycle uses, in linear time.
pub(super) fn outermost_messages(pool: &Pool) -> HashSet<MessageId> {
    let mut uses = Edges::default();
    let mut used_by = Edges::default();
    for id in pool.message_ids() {
        for target in pool[id]
            .fields
            .iter()
            .filter_map(|field| field.target.message())
        {
            uses.entry(id).or_default().push(target);
            used_by.entry(target).or_default().push(id);
        }
    }

    // No start is reachable from an earlier one. After a second pass in reverse, none is reachable
    // from any other, so each belongs to a different outermost cycle.
    let mut starts: Vec<_> = pool.message_ids().collect();
    for _ in 0..2 {
        let mut reached = HashSet::default();
        starts.retain(|&start| flood(&uses, start, &mut reached));
        starts.reverse();
    }

    let mut outermost = HashSet::default();
    for start in starts {
        flood(&used_by, start, &mut outermost);
    }
    outermost.retain(|&id| !pool[id].map_entry);
    outermost
}

/// Adds everything that `start` leads to. Returns `false` if it was already reached.
fn flood(edges: &Edges, start: MessageId, reached: &mut HashSet<MessageId>) -> bool {
    let is_new = !reached.contains(&start);
    let mut pending = vec![start];
    while let Some(id) = pending.pop() {
        if reached.insert(id) {
            pending.extend(edges.get(&id).into_iter().flatten());
        }
    }
    is_new
}

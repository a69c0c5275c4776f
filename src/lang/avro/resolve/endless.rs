//! Finds records that always contain themselves, with no union, array or map in between.
//!
//! Such a record has no finite value, and Avro rejects it (section 4 of the contract).
//!
//! In this file, a graph is a list that has the successors of each node, and a node is an index
//! into that list.

use itertools::Itertools;

use crate::lang::avro::schema::{AvroSchema, AvroType, TypeId};

/// Returns for each type of a schema whether it is an endless record, or contains one in any way.
///
/// A record is endless if following the types of its fields, from record to record, leads to a
/// cycle. A union, array or map breaks such a cycle, because it lets a value end.
pub(super) fn endless_types(schema: &AvroSchema) -> Vec<bool> {
    let record_graph = schema
        .types
        .iter()
        .map(|avro_type| records_in_fields(schema, avro_type))
        .collect_vec();
    let mut is_endless = leads_to_cycle(&record_graph);

    let mut pending = (0..is_endless.len())
        .filter(|&id| is_endless[id])
        .collect_vec();
    if pending.is_empty() {
        return is_endless;
    }

    // Mark every type that contains a marked one. This time, unions, arrays and maps count, too.
    let part_graph = schema
        .types
        .iter()
        .map(|avro_type| avro_type.kind.parts().collect())
        .collect_vec();
    let containers = predecessors(&part_graph);
    while let Some(id) = pending.pop() {
        for &container in &containers[id] {
            if !is_endless[container] {
                is_endless[container] = true;
                pending.push(container);
            }
        }
    }
    is_endless
}

/// Returns the records that are the type of one of this type's fields.
fn records_in_fields(schema: &AvroSchema, avro_type: &AvroType) -> Vec<TypeId> {
    let fields = avro_type.kind.fields();
    fields
        .iter()
        .map(|field| field.type_id)
        .filter(|&id| schema.types[id].kind.is_record())
        .collect()
}

/// Returns for each node of a graph whether it lies on a cycle or leads to one.
pub(super) fn leads_to_cycle(graph: &[Vec<usize>]) -> Vec<bool> {
    let predecessors = predecessors(graph);

    // A node without successors cannot lead to a cycle, so remove it, which may leave other nodes
    // without successors. The nodes that remain in the end all lead to a cycle.
    let mut successor_counts = graph.iter().map(Vec::len).collect_vec();
    let mut removable = (0..graph.len())
        .filter(|&node| successor_counts[node] == 0)
        .collect_vec();
    while let Some(node) = removable.pop() {
        for &predecessor in &predecessors[node] {
            successor_counts[predecessor] -= 1;
            if successor_counts[predecessor] == 0 {
                removable.push(predecessor);
            }
        }
    }

    successor_counts.iter().map(|&count| count > 0).collect()
}

/// Returns for each node of a graph the nodes that have an edge to it.
fn predecessors(graph: &[Vec<usize>]) -> Vec<Vec<usize>> {
    let mut predecessors = vec![Vec::new(); graph.len()];
    for (node, successors) in graph.iter().enumerate() {
        for &successor in successors {
            predecessors[successor].push(node);
        }
    }
    predecessors
}

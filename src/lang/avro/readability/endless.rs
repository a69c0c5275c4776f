//! Finds records that contain themselves with no union, array or map in between.
//!
//! These records have no finite value, and Avro rejects them (section 4 of the contract).
//!
//! Graphs in this module are adjacency lists indexed by node.

use itertools::Itertools;

use crate::lang::avro::compiler::{AvroSchema, AvroType, TypeId};

/// Flags each type that is or transitively contains an endless record.
///
/// A record is endless if a cycle is reachable through its record-typed fields. A union, array or
/// map breaks the cycle, because it lets a value terminate.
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

    // Propagate the flag to containing types, this time including unions, arrays and maps.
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

/// Returns the records used directly as field types.
fn records_in_fields(schema: &AvroSchema, avro_type: &AvroType) -> Vec<TypeId> {
    let fields = avro_type.kind.fields();
    fields
        .iter()
        .map(|field| field.type_id)
        .filter(|&id| schema.types[id].kind.is_record())
        .collect()
}

/// Flags each node from which a cycle is reachable.
pub fn leads_to_cycle(graph: &[Vec<usize>]) -> Vec<bool> {
    let predecessors = predecessors(graph);

    // Repeatedly remove nodes with no successors. Every node that remains can reach a cycle.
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

/// Reverses the edges of a graph.
fn predecessors(graph: &[Vec<usize>]) -> Vec<Vec<usize>> {
    let mut predecessors = vec![Vec::new(); graph.len()];
    for (node, successors) in graph.iter().enumerate() {
        for &successor in successors {
            predecessors[successor].push(node);
        }
    }
    predecessors
}

//! Tells the members of a union apart by their types and tags.
//!
//! This only decides where a finding points, and never whether there is one.

use std::collections::BTreeSet;

use foldhash::fast::RandomState;
use indexmap::IndexMap;
use itertools::Itertools;

use crate::lang::json_schema::model::{Graph, Id, Kinds, Reach, Test};
use crate::lang::json_schema::search::{Limited, Solver};

/// How deep the unions inside a member are searched for their types.
const MAX_DEPTH: usize = 3;

/// Returns a *guard* for each member: a schema that it implies, and that only has its type and its tags.
pub fn guards(solver: &mut Solver, members: &[Id]) -> Limited<Vec<Id>> {
    let mut guards = Vec::new();
    let mut by_slot: IndexMap<Test, Vec<_>, RandomState> = IndexMap::default();
    for (index, &member) in members.iter().enumerate() {
        let kinds = kinds_of(solver, member, MAX_DEPTH)?;
        guards.push(vec![solver.intern(Test::Type(kinds), Vec::new())?]);

        let outline = solver.outline(member, Reach::Certain)?;
        solver.budget.spend(outline.parts.len())?;
        for &part in &outline.parts {
            let slot = solver.graph[part].clone();
            if matches!(slot.test, Test::Property(_) | Test::Items(_))
                && let Some(values) = listed_values(solver, slot.children[0])?
            {
                by_slot.entry(slot.test).or_default().push((index, values));
            }
        }
    }

    for (slot, tags) in by_slot {
        if !are_distinct(&solver.graph, tags.iter().map(|(_, values)| *values)) {
            continue;
        }
        for (index, values) in tags {
            guards[index].push(solver.intern(slot.clone(), vec![values])?);
        }
    }
    guards
        .into_iter()
        .map(|parts| solver.intern(Test::All, parts))
        .collect()
}

/// Returns the kinds of values that a schema may allow.
pub fn kinds(solver: &mut Solver, schema: Id) -> Limited<Kinds> {
    kinds_of(solver, schema, MAX_DEPTH)
}

fn kinds_of(solver: &mut Solver, schema: Id, depth: usize) -> Limited<Kinds> {
    let outline = solver.outline(schema, Reach::Certain)?;
    solver.budget.spend(1 + outline.others.len())?;
    let mut kinds = outline.kinds;
    for &part in &outline.others {
        if depth > 0 && solver.graph[part].test.is_union() {
            let mut of_members = Kinds::NONE;
            for member in solver.graph[part].children.clone() {
                of_members = of_members | kinds_of(solver, member, depth - 1)?;
            }
            kinds = kinds & of_members;
        }
    }
    Ok(kinds)
}

/// Returns the `const` or `enum` of a schema.
fn listed_values(solver: &mut Solver, schema: Id) -> Limited<Option<Id>> {
    let outline = solver.outline(schema, Reach::Certain)?;
    let mut parts = outline.others.iter().copied();
    Ok(parts.find(|&part| matches!(solver.graph[part].test, Test::Values(_))))
}

/// Whether there are several different lists of values, and no value is in two of them.
fn are_distinct(graph: &Graph, lists: impl Iterator<Item = Id>) -> bool {
    let lists = lists.unique().collect_vec();
    let mut seen = BTreeSet::new();
    lists.len() > 1
        && lists.iter().all(|&list| match &graph[list].test {
            Test::Values(values) => values.iter().all(|value| seen.insert(value)),
            _ => false,
        })
}

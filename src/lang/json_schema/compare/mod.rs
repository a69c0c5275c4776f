//! Compares two documents: `breaks` decides each direction, and `edits` lists the changes.

mod place;
mod side;
mod tags;
mod definitions;
mod breaks;
mod renames;
mod edits;

use std::{panic, thread};

pub use breaks::{Problem, Refusal};
use edits::Differ;
pub use edits::{Edit, EditKind};
pub use place::{Place, TOP};
use side::Side;

use super::model::{Id, Interner, Obstacle};
use super::read::{Definition, Document};
use super::search::{Limited, Outcome, Question, Role, STACK_BYTES, Solver};
use crate::lang::text::{Budget, Undecidable};
use crate::model::{Direction, OldNew, WriterReader};

/// The work limit for each direction of a pair of files, and for its list of edits.
const STEPS: usize = 20_000_000;

/// Lets the limit grow with the size of the schemas, so that size alone is never the reason to give up.
const STEPS_PER_CONSTRAINT: usize = 200;

/// All that was found between two documents.
#[derive(Default)]
pub struct Comparison<'d> {
    pub refusals: Vec<(Direction, Refusal)>,
    pub edits: Vec<Edit>,
    /// Those of the definitions that are compared by themselves that only one version has.
    pub lone_definitions: Vec<OldNew<Option<&'d Definition>>>,
}

/// Fails if even the identities or the edits exceed the work limit, or the system has no thread for the search.
pub fn compare(documents: OldNew<&Document>) -> Result<Comparison<'_>, Obstacle> {
    thread::scope(|scope| {
        let builder = thread::Builder::new().stack_size(STACK_BYTES);
        let search = builder
            .spawn_scoped(scope, move || compare_on_large_stack(documents))
            .map_err(|error| {
                Obstacle::Failure(format!("no thread could be started: {error}").into())
            })?;
        let compared = search
            .join()
            .unwrap_or_else(|payload| panic::resume_unwind(payload));
        compared.map_err(|Undecidable| Obstacle::Limit)
    })
}

fn compare_on_large_stack(documents: OldNew<&Document>) -> Limited<Comparison<'_>> {
    let graphs = documents.map(|document| &document.graph);
    let size = graphs.old.nodes.len() + graphs.new.nodes.len();
    let budget = || Budget::of(STEPS + STEPS_PER_CONSTRAINT * size);
    let (interner, identities) = Interner::new(graphs, &mut budget())?;
    let sides = documents.zip(identities.as_ref());
    let sides = sides.map(|(document, identities)| Side {
        document,
        identities,
    });
    let mut solver = Solver::new(interner);
    let mut comparison = Comparison::default();

    solver.budget = budget();
    let mut pairs = vec![(Place::new(TOP), documents.map(|document| document.top))];
    let definitions =
        if only_defines(&mut solver, sides.old)? || only_defines(&mut solver, sides.new)? {
            definitions::pairs(documents)
        } else {
            definitions::unused_pairs(documents)
        };
    for versions in definitions {
        match versions.both() {
            Some(both) => pairs.push((
                Place::new(&both.new.name),
                both.map(|definition| definition.schema),
            )),
            None => comparison.lone_definitions.push(versions),
        }
    }
    comparison.edits = Differ::edits(&mut solver, sides, &pairs)?;

    for direction in Direction::BOTH {
        solver.budget = budget();
        let sides = WriterReader::from_versions(sides, direction);
        for (place, tops) in &pairs {
            let tops: WriterReader<Id> = WriterReader::from_versions(*tops, direction);
            let refusals = breaks::refusals(&mut solver, sides, tops, place);
            comparison
                .refusals
                .extend(refusals.into_iter().map(|refusal| (direction, refusal)));
        }
    }
    Ok(comparison)
}

/// Whether a file exists for its definitions, because its top level accepts everything.
fn only_defines(solver: &mut Solver, side: Side<'_>) -> Limited<bool> {
    let refused = Question::strict(vec![Role::Fails.on(side.identity(side.document.top))]);
    Ok(!side.document.definitions.is_empty() && solver.find(refused)? == Outcome::Empty)
}

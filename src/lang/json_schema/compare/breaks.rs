//! Finds each keyword of the reader that refuses a document of the writer.
//!
//! The verdict is that of one search over the whole document. If it finds something, this module narrows it down: it walks
//! the reader's schema breadth first, and asks for a whole document that fails just one part. So every finding has its
//! own witness, at the shortest place that reaches it.

use std::collections::VecDeque;
use std::ops::Range;
use std::rc::Rc;

use foldhash::HashSet;
use itertools::Itertools;

use super::place::Place;
use super::side::Side;
use super::tags;
use crate::lang::json_schema::model::{Id, Interner, Name, Obstacle, Outline, Reach, Test, Value};
use crate::lang::json_schema::read::Site;
use crate::lang::json_schema::search::{Limited, Outcome, Question, Role, Solver, Validity};
use crate::lang::text::Undecidable;
use crate::model::WriterReader;

/// A keyword that refuses a document, or may do so.
pub struct Refusal {
    pub place: Place,
    pub keyword: Site,
    /// The same keyword in the writer's schema for this place.
    pub counterpart: Option<Site>,
    /// The writer's schema for this place, or for the nearest one that has a schema.
    pub writer: Site,
    pub problem: Problem,
    /// A document that was validated against both versions.
    pub witness: Result<Value, Obstacle>,
}

/// What is wrong at the place of a [`Refusal`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Problem {
    Missing,
    Forbidden,
    /// The object has a property that neither version lists.
    Unlisted,
    Value,
}

/// Returns the refusals for the schemas `tops`. There are none only if that is proved.
pub fn refusals(
    solver: &mut Solver,
    sides: WriterReader<Side<'_>>,
    tops: WriterReader<Id>,
    place: &Place,
) -> Vec<Refusal> {
    let mut walk = Walk {
        solver,
        sides,
        tops: sides.zip(tops).map(|(side, top)| side.identity(top)),
        pending: VecDeque::new(),
        visited: HashSet::default(),
        refusals: Vec::new(),
    };
    let top = Visit {
        place: place.clone(),
        steps: Vec::new(),
        reader: tops.reader,
        writers: vec![tops.writer],
        nearest_writer: tops.writer,
    };
    let of_document = |witness| Refusal {
        place: place.clone(),
        keyword: sides.reader.document.site(tops.reader).clone(),
        counterpart: None,
        writer: sides.writer.document.site(tops.writer).clone(),
        problem: Problem::Value,
        witness,
    };

    let (whole, narrowed) = match walk.search_document() {
        Ok(None) => return Vec::new(),
        Ok(Some(whole)) => (whole, walk.narrow_down(top)),
        Err(Undecidable) => (Err(Obstacle::Limit), Err(Undecidable)),
    };
    let mut refusals = walk.refusals;
    let is_explained = refusals
        .iter()
        .any(|refusal| refusal.witness.is_ok() || whole.is_err());
    if !is_explained {
        refusals.push(of_document(whole));
    } else if narrowed.is_err() {
        // Accepting the breaks that were found must not hide the others.
        refusals.push(of_document(Err(Obstacle::Limit)));
    }
    if narrowed.is_err() {
        solver.forget_answers();
    }
    refusals
}

/// How a constraint on a value becomes one on the value around it.
#[derive(Clone)]
enum Step {
    Property(Name),
    /// The properties whose names meet this schema.
    Members(Id),
    Items(Range<usize>),
    /// The same value, if it meets this schema.
    Given(Id),
}

/// A schema of the reader that some document fails. Its ids are those of the documents' own graphs.
struct Visit {
    place: Place,
    steps: Vec<Step>,
    reader: Id,
    /// The schemas that the writer may have for this place.
    writers: Vec<Id>,
    nearest_writer: Id,
}

/// One way to fail a keyword.
enum Suspect {
    /// A part of the value fails this schema of the reader's own graph.
    Inside(Step, Id),
    /// The value fails this constraint of the solver.
    Here(Id),
}

type Writers = Rc<[Id]>;

struct Walk<'w> {
    solver: &'w mut Solver,
    sides: WriterReader<Side<'w>>,
    /// The identities of the compared schemas.
    tops: WriterReader<Id>,
    pending: VecDeque<Visit>,
    /// The reader's keywords that were looked into, each with the identities of the writer's schemas.
    visited: HashSet<(Id, Writers)>,
    refusals: Vec<Refusal>,
}

impl Walk<'_> {
    /// Returns `None` if it is proved that the reader accepts every document of the writer.
    fn search_document(&mut self) -> Limited<Option<Result<Value, Obstacle>>> {
        if self.tops.writer == self.tops.reader {
            return Ok(None);
        }
        match self.ask(&[], self.tops.reader)? {
            Outcome::Empty => Ok(None),
            outcome => self.validated(outcome).map(Some),
        }
    }

    fn narrow_down(&mut self, top: Visit) -> Limited<()> {
        self.pending.push_back(top);
        while let Some(visit) = self.pending.pop_front() {
            self.visit(&visit)?;
        }
        Ok(())
    }

    fn visit(&mut self, visit: &Visit) -> Limited<()> {
        let WriterReader { writer, reader } = self.sides;
        let outline = reader.outline(&[visit.reader], Reach::Certain);
        let written = writer.outline(&visit.writers, Reach::Possible);
        self.solver
            .budget
            .spend(2 * (outline.parts.len() + written.parts.len()))?;

        let writers: Writers = visit
            .writers
            .iter()
            .map(|&id| writer.identity(id))
            .collect();
        let mut keywords = Vec::from_iter(outline.parts);
        keywords.retain(|&id| {
            !matches!(reader.document.graph[id].test, Test::All | Test::Annotation)
                && !self.visited.contains(&(id, Rc::clone(&writers)))
        });
        // A keyword that the writer has too can hardly fail, so all of those are asked at once.
        let shared: HashSet<_> = written
            .parts
            .iter()
            .map(|&id| writer.identity(id))
            .collect();
        let (same, changed): (Vec<_>, Vec<_>) = keywords
            .iter()
            .partition(|&&id| shared.contains(&reader.identity(id)));
        let mut failing = Vec::new();
        for group in [changed, same] {
            let constraints: Vec<_> = group.iter().map(|&id| reader.identity(id)).collect();
            let found = self.failing(&visit.steps, &constraints)?;
            failing.extend(found.into_iter().map(|(index, _)| group[index]));
        }

        for keyword in failing {
            self.visited.insert((keyword, Rc::clone(&writers)));
            let suspects = self.suspects(keyword, &written)?;
            let mut constraints = Vec::new();
            for suspect in &suspects {
                constraints.push(match suspect {
                    Suspect::Inside(step, schema) => self.wrap(step, reader.identity(*schema))?,
                    Suspect::Here(constraint) => *constraint,
                });
            }
            for (index, outcome) in self.failing(&visit.steps, &constraints)? {
                let witness = match &suspects[index] {
                    Suspect::Inside(step, schema)
                        if reader.identity(*schema) != Interner::FALSE =>
                    {
                        self.descend(visit, &written, step, *schema)?;
                        continue;
                    }
                    _ => self.validated(outcome)?,
                };
                let refusal = self.refusal(visit, &written, keyword, &suspects[index], witness);
                self.solver.budget.spend(written.others.len() / 4)?;
                self.refusals.push(refusal);
            }
        }
        Ok(())
    }

    /// Returns the indices of the `constraints` that a document may fail. They are asked in halves, because most hold.
    fn failing(&mut self, steps: &[Step], constraints: &[Id]) -> Limited<Vec<(usize, Outcome)>> {
        let mut failing = Vec::new();
        if constraints.is_empty() {
            return Ok(failing);
        }
        let mut pending = Vec::from([Range {
            start: 0,
            end: constraints.len(),
        }]);
        while let Some(range) = pending.pop() {
            let all = self
                .solver
                .intern(Test::All, constraints[range.clone()].to_vec())?;
            match self.ask(steps, all)? {
                Outcome::Empty => {}
                outcome if range.len() == 1 => failing.push((range.start, outcome)),
                _ => {
                    let middle = range.start + range.len() / 2;
                    pending.extend([middle..range.end, range.start..middle]);
                }
            }
        }
        Ok(failing)
    }

    /// Searches for a document of the writer that fails `constraint` at the end of the `steps`.
    fn ask(&mut self, steps: &[Step], mut constraint: Id) -> Limited<Outcome> {
        for step in steps.iter().rev() {
            constraint = self.wrap(step, constraint)?;
        }
        let literals = vec![
            Role::Writes.on(self.tops.writer),
            Role::Fails.on(constraint),
        ];
        self.solver.find(Question {
            reader: self.tops.reader,
            ..Question::strict(literals)
        })
    }

    fn wrap(&mut self, step: &Step, inner: Id) -> Limited<Id> {
        match step.clone() {
            Step::Property(name) => self.solver.intern(Test::Property(name), vec![inner]),
            Step::Members(names) => self.solver.intern(Test::Members, vec![names, inner]),
            Step::Items(indices) => self.solver.intern(Test::Items(indices), vec![inner]),
            Step::Given(condition) => {
                let otherwise = self.solver.intern(Test::Not, vec![condition])?;
                self.solver.intern(Test::Any, vec![otherwise, inner])
            }
        }
    }

    fn validated(&mut self, outcome: Outcome) -> Limited<Result<Value, Obstacle>> {
        let checked = match outcome {
            Outcome::Found(value) => {
                let literals = [
                    Role::Meets.on(self.tops.writer),
                    Role::Fails.on(self.tops.reader),
                ];
                self.solver.check(&literals, value)?
            }
            other => other,
        };
        Ok(match checked {
            Outcome::Found(value) => Ok(value),
            Outcome::Doubt(obstacle) => Err(obstacle),
            Outcome::Empty => Err(Obstacle::Failure(
                "the document that was found is no witness".into(),
            )),
        })
    }

    /// Splits a keyword into parts that together mean the same.
    fn suspects(&mut self, keyword: Id, written: &Outline) -> Limited<Vec<Suspect>> {
        let reader = self.sides.reader;
        let node = &reader.document.graph[keyword];
        Ok(match (&node.test, &node.children[..]) {
            (Test::Property(name), &[schema]) => {
                vec![Suspect::Inside(Step::Property(name.clone()), schema)]
            }
            (Test::Items(indices), &[schema]) => {
                vec![Suspect::Inside(Step::Items(indices.clone()), schema)]
            }
            (Test::Members, &[names, schema]) => {
                self.map_suspects(reader.identity(names), schema, written)?
            }
            (Test::Condition, &[condition, then, otherwise]) => {
                let met = reader.identity(condition);
                let failed = self.solver.intern(Test::Not, vec![met])?;
                vec![
                    Suspect::Inside(Step::Given(met), then),
                    Suspect::Inside(Step::Given(failed), otherwise),
                ]
            }
            (Test::Any | Test::One, members) => self.union_suspects(keyword, members)?,
            _ => vec![Suspect::Here(reader.identity(keyword))],
        })
    }

    /// Gives each name that the writer lists a place of its own.
    fn map_suspects(&mut self, names: Id, schema: Id, written: &Outline) -> Limited<Vec<Suspect>> {
        let mut covered = Vec::new();
        for name in written.names.keys() {
            if self.solver.validate(names, &Value::String(name.clone()))? == Validity::Valid {
                covered.push(name);
            }
        }
        let listed = self
            .solver
            .intern(Test::names(covered.iter().copied()), Vec::new())?;
        let unlisted = self.solver.intern(Test::Not, vec![listed])?;
        let rest = self.solver.intern(Test::All, vec![names, unlisted])?;
        let steps = covered
            .into_iter()
            .cloned()
            .map(Step::Property)
            .chain([Step::Members(rest)]);
        Ok(steps.map(|step| Suspect::Inside(step, schema)).collect())
    }

    /// If a value has the type and tag of just one member, the union fails exactly if that member does.
    fn union_suspects(&mut self, union: Id, members: &[Id]) -> Limited<Vec<Suspect>> {
        let reader = self.sides.reader;
        let identities: Vec<_> = members
            .iter()
            .map(|&member| reader.identity(member))
            .collect();
        let guards = tags::guards(self.solver, &identities)?;
        let counts = guards.iter().counts();
        let distinct = guards.iter().copied().unique().collect();
        let mut unique: Vec<_> = members
            .iter()
            .copied()
            .zip(guards.iter().copied())
            .collect();
        unique.retain(|(_, guard)| counts[guard] == 1);
        let one = self.solver.intern(Test::One, distinct)?;
        let any = self
            .solver
            .intern(Test::Any, unique.iter().map(|(_, guard)| *guard).collect())?;
        let only_one = self.solver.intern(Test::All, vec![one, any])?;

        let rest = self
            .solver
            .intern(Test::Any, vec![reader.identity(union), only_one])?;
        let mut suspects = vec![Suspect::Here(rest)];
        for (member, guard) in unique {
            let condition = self.solver.intern(Test::All, vec![guard, one])?;
            suspects.push(Suspect::Inside(Step::Given(condition), member));
        }
        Ok(suspects)
    }

    fn descend(&mut self, from: &Visit, written: &Outline, step: &Step, reader: Id) -> Limited<()> {
        let graph = &self.sides.writer.document.graph;
        let (place, writers): (_, Vec<_>) = match step {
            Step::Property(name) => {
                let mut writers: Vec<_> = written.property(graph, name).collect();
                if writers.is_empty() {
                    let names = self.solver.intern(Test::names([name]), Vec::new())?;
                    writers = self.map_schemas(written, names)?;
                }
                (from.place.property(name), writers)
            }
            Step::Members(names) => (from.place.values(), self.map_schemas(written, *names)?),
            Step::Items(indices) => (
                from.place.items(indices),
                written.item(graph, indices.start).collect(),
            ),
            Step::Given(condition) => (from.place.clone(), self.writers_given(from, *condition)?),
        };

        self.solver
            .budget
            .spend(from.steps.len() + written.collections.len())?;
        let visit = Visit {
            place,
            steps: [&from.steps[..], std::slice::from_ref(step)].concat(),
            reader,
            nearest_writer: writers.first().copied().unwrap_or(from.nearest_writer),
            writers,
        };
        match step {
            Step::Given(_) => self.pending.push_front(visit),
            _ => self.pending.push_back(visit),
        }
        Ok(())
    }

    /// Returns the schemas that the writer's maps have for any of the `names`.
    fn map_schemas(&mut self, written: &Outline, names: Id) -> Limited<Vec<Id>> {
        let writer = self.sides.writer;
        let mut schemas = Vec::new();
        for [own_names, schema] in written.maps(&writer.document.graph) {
            if writer.identity(schema) != Interner::FALSE
                && self.overlap(writer.identity(own_names), names)?
            {
                schemas.push(schema);
            }
        }
        Ok(schemas)
    }

    /// Returns the writer's schemas for a place, with its unions replaced by the members that can meet `condition`.
    fn writers_given(&mut self, visit: &Visit, condition: Id) -> Limited<Vec<Id>> {
        let writer = self.sides.writer;
        let graph = &writer.document.graph;
        let outline = writer.outline(&visit.writers, Reach::Certain);
        self.solver.budget.spend(2 * outline.parts.len())?;
        let (unions, others): (Vec<Id>, Vec<Id>) = outline
            .parts
            .iter()
            .partition(|&&id| graph[id].test.is_union());
        if unions.is_empty() {
            return Ok(visit.writers.clone());
        }

        let mut writers = Vec::new();
        for &member in unions.iter().flat_map(|&union| &graph[union].children) {
            if self.overlap(writer.identity(member), condition)? {
                writers.push(member);
            }
        }
        writers.extend(others.into_iter().filter(|&id| graph[id].test != Test::All));
        Ok(writers)
    }

    fn overlap(&mut self, one: Id, other: Id) -> Limited<bool> {
        let both = Question::strict(vec![Role::Meets.on(one), Role::Meets.on(other)]);
        Ok(self.solver.find(both)? != Outcome::Empty)
    }

    fn refusal(
        &self,
        visit: &Visit,
        written: &Outline,
        keyword: Id,
        suspect: &Suspect,
        witness: Result<Value, Obstacle>,
    ) -> Refusal {
        let WriterReader { writer, reader } = self.sides.map(|side| side.document);
        let (place, problem, name) = match (suspect, &reader.graph[keyword].test) {
            (Suspect::Inside(Step::Property(name), _), _) => {
                (visit.place.property(name), Problem::Forbidden, Some(name))
            }
            (Suspect::Inside(Step::Members(_), _), _) => {
                (visit.place.clone(), Problem::Unlisted, None)
            }
            (_, Test::Required(name)) => (visit.place.property(name), Problem::Missing, Some(name)),
            _ => (visit.place.clone(), Problem::Value, None),
        };
        let keyword = reader.site(keyword).clone();
        let mut others = written.others.iter().map(|&id| writer.site(id));
        let counterpart = others.find(|site| name.is_none() && site.keyword == keyword.keyword);
        let property = name.and_then(|name| written.property(&writer.graph, name).next());
        Refusal {
            place,
            counterpart: counterpart.cloned(),
            writer: writer
                .site(property.unwrap_or(visit.nearest_writer))
                .clone(),
            keyword,
            problem,
            witness,
        }
    }
}

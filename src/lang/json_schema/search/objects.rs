//! Finds an object with only the properties that it needs.
//!
//! To fail `additionalProperties`, or to reach a size, an object needs properties whose names are not given. Each name
//! that a schema lists is tried. The other names only differ in the patterns that they match, so one of each such class is.

use foldhash::fast::RandomState;
use indexmap::IndexSet;
use itertools::chain;

use super::branch::Branch;
use super::properties::{MapRule, ObjectFacts};
use super::question::{Literal, Outcome, Parts, Question, Role};
use super::solver::{Limited, Solver};
use super::validate::Validity;
use crate::lang::json_schema::model::{
    Id, Interner, Kind, Kinds, Member, Name, Obstacle, Test, Value,
};

type Names = IndexSet<Name, RandomState>;

struct ObjectSearch {
    facts: ObjectFacts,
    least: u64,
    most: u64,
}

/// A name that a property can have.
enum Candidate {
    Name(Name),
    /// There may be such a name, but none can be given.
    Doubt(Obstacle),
}

impl Solver {
    pub(super) fn find_object(&mut self, branch: &Branch) -> Limited<Outcome> {
        let facts = self.object_facts(branch)?;
        let (least, most) = branch.sizes(&self.graph).into_inner();
        let mut search = ObjectSearch { facts, least, most };
        // Otherwise, each way to meet the demands would be tried in vain.
        if !search.facts.demands.is_empty() && self.assemble(&search)? == Outcome::Empty {
            return Ok(Outcome::Empty);
        }
        self.meet_demands(&mut search, 0)
    }

    /// Gives a name to each demand from the one at `index` on.
    fn meet_demands(&mut self, search: &mut ObjectSearch, index: usize) -> Limited<Outcome> {
        let Some(&demand) = search.facts.demands.get(index) else {
            return self.fill_object(search);
        };
        let listed = self.listed_names(&search.facts)?;
        let mut outcome = Outcome::Empty;
        for name in &listed {
            if outcome.or(self.meet_with(search, index, name)?) {
                return Ok(outcome);
            }
        }
        for candidate in self.unlisted_names(&search.facts, &listed, Some(demand))? {
            let attempt = match candidate {
                Candidate::Name(name) => self.meet_with(search, index, &name)?,
                Candidate::Doubt(obstacle) => Outcome::Doubt(obstacle),
            };
            if outcome.or(attempt) {
                break;
            }
        }
        Ok(outcome)
    }

    fn meet_with(
        &mut self,
        search: &mut ObjectSearch,
        index: usize,
        name: &Name,
    ) -> Limited<Outcome> {
        let demand = search.facts.demands[index];
        let fit = self.validate(demand.names, &Value::String(name.clone()))?;
        if fit == Validity::Invalid {
            return Ok(Outcome::Empty);
        }
        let question = self.property_question(&search.facts, name)?;
        if self.find(question.and(demand.values))? == Outcome::Empty {
            return Ok(Outcome::Empty);
        }
        if let Validity::Unknown(obstacle) = fit {
            return Ok(Outcome::Doubt(obstacle));
        }

        let count = search.facts.present.len();
        search
            .facts
            .present
            .entry(name.clone())
            .or_default()
            .push(demand.values);
        let outcome = self.nested(|solver| solver.meet_demands(search, index + 1));
        search.facts.present[name].pop();
        search.facts.present.truncate(count);
        outcome
    }

    /// Adds properties until there are enough. They do not affect each other, so any will do.
    fn fill_object(&mut self, search: &mut ObjectSearch) -> Limited<Outcome> {
        let count = search.facts.present.len();
        let is_short = |facts: &ObjectFacts| (facts.present.len() as u64) < search.least;
        if !is_short(&search.facts) || search.least > search.most {
            return self.assemble(search);
        }

        let mut listed = self.listed_names(&search.facts)?;
        let mut candidates: Vec<_> = listed.iter().rev().cloned().map(Candidate::Name).collect();
        let mut shortfall = Outcome::Empty;
        let mut is_growing = true;
        while is_short(&search.facts) {
            match candidates.pop() {
                Some(Candidate::Name(name)) => {
                    let question = self.property_question(&search.facts, &name)?;
                    match self.find(question)? {
                        Outcome::Found(_) => {
                            search.facts.present.entry(name.clone()).or_default();
                            is_growing = true;
                        }
                        outcome => drop(shortfall.or(outcome)),
                    }
                    listed.insert(name);
                }
                Some(Candidate::Doubt(obstacle)) => drop(shortfall.or(Outcome::Doubt(obstacle))),
                None if is_growing => {
                    candidates = self.unlisted_names(&search.facts, &listed, None)?;
                    is_growing = false;
                }
                None => break,
            }
        }

        let outcome = match self.assemble(search)? {
            Outcome::Found(_) if is_short(&search.facts) => shortfall,
            outcome => outcome,
        };
        search.facts.present.truncate(count);
        Ok(outcome)
    }

    /// Finds a value for each present property.
    fn assemble(&mut self, search: &ObjectSearch) -> Limited<Outcome> {
        let present = &search.facts.present;
        if search.least.max(present.len() as u64) > search.most {
            return Ok(Outcome::Empty);
        }
        // The properties that must fail a schema are the likely ones to have no value.
        let mut names: Vec<_> = present.keys().collect();
        names.sort_by_key(|name| present[*name].is_empty());

        let mut values = Parts::default();
        for name in &names {
            let question = self.property_question(&search.facts, name)?;
            if !values.push(self.find(question)?) {
                return Ok(Outcome::Empty);
            }
        }
        Ok(values.finish(|values| {
            let members = names.into_iter().cloned().zip(values);
            Value::object(
                members
                    .map(|(key, value)| Member {
                        key,
                        offset: 0,
                        value,
                    })
                    .collect(),
            )
        }))
    }

    /// Returns the names that some constraint treats on their own.
    fn listed_names(&mut self, facts: &ObjectFacts) -> Limited<Names> {
        let schemas = facts.schemas.iter().map(|(_, schema)| schema);
        let outlines = schemas.chain([&facts.unchosen, &facts.reader]);
        let listed = outlines.flat_map(|outline| outline.names.keys());
        let names: Vec<_> = chain!(facts.present.keys(), listed, &facts.absent).collect();
        self.budget.spend(2 * names.len())?;
        Ok(names.into_iter().cloned().collect())
    }

    /// Returns a name from each class of the names that are not `listed`, and for which a value may exist.
    fn unlisted_names(
        &mut self,
        facts: &ObjectFacts,
        listed: &Names,
        demand: Option<MapRule>,
    ) -> Limited<Vec<Candidate>> {
        let text = self.intern(Test::Type(Kinds::only(Kind::String)), Vec::new())?;
        let known = self.intern(Test::names(listed), Vec::new())?;
        let mut class = NameClass {
            names: vec![Role::Meets.on(text), Role::Fails.on(known)],
            values: Vec::new(),
        };
        class
            .names
            .extend(demand.map(|demand| Role::Meets.on(demand.names)));
        class.values.extend(demand.map(|demand| demand.values));

        // A later demand may have to share this property, and what the reader lists can depend on the name.
        let listing = chain(
            facts.unchosen.maps(&self.graph),
            facts.reader.maps(&self.graph),
        );
        let listing = listing
            .filter(|[_, values]| *values != Interner::FALSE)
            .map(|[names, _]| names);
        let others = facts
            .demands
            .iter()
            .map(|demand| demand.names)
            .chain(listing);
        let splits: Vec<_> = chain(
            facts
                .maps
                .iter()
                .map(|rule| (rule.names, Some(rule.values))),
            others.map(|names| (names, None)),
        )
        .collect();

        let mut candidates = Vec::new();
        let mut pending = vec![(class, &splits[..])];
        while let Some((class, splits)) = pending.pop() {
            let name = self.find(Question::strict(class.names.clone()))?;
            if name == Outcome::Empty
                || self.find(Question::strict(class.values.clone()))? == Outcome::Empty
            {
                continue;
            }
            match (splits.split_first(), name) {
                (Some((&(names, values), rest)), _) => {
                    pending.extend(class.split(names, values).map(|part| (part, rest)));
                }
                (None, Outcome::Found(Value::String(name))) => {
                    candidates.push(Candidate::Name(name));
                }
                (None, Outcome::Doubt(obstacle)) => candidates.push(Candidate::Doubt(obstacle)),
                (None, _) => {}
            }
        }
        Ok(candidates)
    }
}

/// The names that satisfy some literals, and what then applies to their values.
#[derive(Clone)]
struct NameClass {
    names: Vec<Literal>,
    values: Vec<Literal>,
}

impl NameClass {
    /// Returns the names that meet the schema `names`, to which `values` applies, and the rest.
    fn split(mut self, names: Id, values: Option<Literal>) -> [Self; 2] {
        let mut rest = self.clone();
        rest.names.push(Role::Fails.on(names));
        self.names.push(Role::Meets.on(names));
        self.values.extend(values);
        [self, rest]
    }
}

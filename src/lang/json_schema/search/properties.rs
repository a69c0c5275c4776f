//! What a branch says about each property of an object, and which names the writer may use.

use std::rc::Rc;

use foldhash::fast::RandomState;
use indexmap::{IndexMap, IndexSet};

use super::branch::Branch;
use super::question::{Literal, Question, Role};
use super::solver::{Limited, Solver};
use super::validate::Validity;
use crate::lang::json_schema::model::{Id, Interner, Name, Outline, Reach, Test, Value};

/// A constraint on the values of the properties whose names meet a schema.
#[derive(Clone, Copy)]
pub struct MapRule {
    pub names: Id,
    pub values: Literal,
}

pub struct ObjectFacts {
    /// The properties that must be present, each with the schemas that its value must fail.
    pub present: IndexMap<Name, Vec<Literal>, RandomState>,
    pub absent: IndexSet<Name, RandomState>,
    /// These hold for all properties.
    pub maps: Vec<MapRule>,
    /// Each of these holds for some property.
    pub demands: Vec<MapRule>,
    pub schemas: Vec<(Role, Rc<Outline>)>,
    /// See [`Question::unchosen`].
    pub unchosen: Rc<Outline>,
    pub reader: Rc<Outline>,
}

impl ObjectFacts {
    fn writers(&self) -> impl Iterator<Item = &Outline> {
        let followed = self
            .schemas
            .iter()
            .filter(|(role, _)| *role == Role::Writes);
        followed.map(|(_, schema)| &**schema)
    }
}

impl Solver {
    pub(super) fn object_facts(&mut self, branch: &Branch) -> Limited<ObjectFacts> {
        self.budget
            .spend(2 * branch.atoms.len() + branch.schemas.len())?;
        let mut facts = ObjectFacts {
            present: IndexMap::default(),
            absent: IndexSet::default(),
            maps: Vec::new(),
            demands: Vec::new(),
            schemas: branch.schemas.clone(),
            unchosen: self.unchosen(branch)?,
            reader: self.outline(branch.reader, Reach::Possible)?,
        };
        for &Literal { role, id } in &branch.atoms {
            let node = &self.graph[id];
            match (&node.test, &node.children[..]) {
                (Test::Required(name), _) if role.is_positive() => {
                    facts.present.entry(name.clone()).or_default();
                }
                (Test::Required(name), _) => drop(facts.absent.insert(name.clone())),
                (Test::Property(name), &[schema]) => {
                    facts
                        .present
                        .entry(name.clone())
                        .or_default()
                        .push(role.on(schema));
                }
                (Test::Members, &[names, values]) => {
                    let list = if role.is_positive() {
                        &mut facts.maps
                    } else {
                        &mut facts.demands
                    };
                    list.push(MapRule {
                        names,
                        values: role.on(values),
                    });
                }
                _ => {}
            }
        }
        Ok(facts)
    }

    /// Returns the question for the value of a property, which has no answer if the property cannot be present.
    pub(super) fn property_question(
        &mut self,
        facts: &ObjectFacts,
        name: &Name,
    ) -> Limited<Question> {
        let impossible = || Question::strict(vec![Role::Meets.on(Interner::FALSE)]);
        if facts.absent.contains(name) {
            return Ok(impossible());
        }
        self.budget.spend(4 + facts.schemas.len())?;
        let mut literals = facts.present.get(name).cloned().unwrap_or_default();
        for (role, schema) in &facts.schemas {
            literals.extend(schema.property(&self.graph, name).map(|id| role.on(id)));
        }

        let key = Value::String(name.clone());
        let mut unchosen = self.map_values(&facts.unchosen, &key)?;
        let mut written_maps = unchosen.clone();
        for rule in &facts.maps {
            match self.validate(rule.names, &key)? {
                Validity::Invalid => continue,
                Validity::Valid => literals.push(rule.values),
                // Leaving the rule out keeps a proof sound, and a witness is validated in the end.
                Validity::Unknown(_) => unchosen.push(rule.values.id),
            }
            if rule.values.role == Role::Writes {
                written_maps.push(rule.values.id);
            }
        }

        let is_in_map = written_maps
            .iter()
            .any(|id| ![Interner::TRUE, Interner::FALSE].contains(id));
        let lists_name = |schema: &Outline| schema.names.contains_key(name);
        let is_left_to_reader = facts.writers().any(|schema| schema.has_properties)
            && lists_name(&facts.reader)
            && !facts.writers().chain([&*facts.unchosen]).any(lists_name);
        if is_left_to_reader && !is_in_map {
            return Ok(impossible());
        }

        unchosen.extend(facts.unchosen.property(&self.graph, name));
        let mut reader = self.map_values(&facts.reader, &key)?;
        reader.extend(facts.reader.property(&self.graph, name));
        Ok(Question {
            literals,
            unchosen: self.intern(Test::Any, unchosen)?,
            reader: self.intern(Test::Any, reader)?,
        })
    }

    /// Returns the schemas that the maps of `outline` can have for a name.
    fn map_values(&mut self, outline: &Outline, name: &Value) -> Limited<Vec<Id>> {
        let mut schemas = Vec::new();
        self.budget.spend(outline.collections.len() / 4)?;
        for [names, values] in outline.maps(&self.graph) {
            if values != Interner::FALSE && self.validate(names, name)? != Validity::Invalid {
                schemas.push(values);
            }
        }
        Ok(schemas)
    }
}

//! Tells [`crate::lang::renames`] about the properties that only one version of an object has.

use foldhash::{HashMap, HashSet};

use super::side::Side;
use super::tags;
use crate::lang::json_schema::model::{Id, Kind, Kinds, Name, Outline, Reach, Test, Value};
use crate::lang::json_schema::search::{Limited, Solver};
use crate::lang::renames::{self, FieldFacts, RenameCandidate, RenameGuess};
use crate::model::OldNew;

/// A property that the other version lacks.
pub struct LoneProperty {
    pub name: Name,
    pub schema: Id,
    /// The nearest earlier property that both versions have, as its index in the old one.
    pub previous_pair: Option<usize>,
}

/// Pairs removed properties with added ones. `old_object` has the removed ones.
pub fn guess(
    solver: &mut Solver,
    sides: OldNew<Side<'_>>,
    old_object: &Outline,
    lone: &OldNew<Vec<LoneProperty>>,
) -> Limited<Vec<RenameGuess>> {
    if lone.old.is_empty() || lone.new.is_empty() {
        return Ok(Vec::new());
    }
    let mut described = |side, properties: &[LoneProperty]| -> Limited<(Vec<_>, Vec<_>)> {
        properties
            .iter()
            .map(|property| describe(solver, side, property))
            .collect()
    };
    let (removed, old) = described(sides.old, &lone.old)?;
    let (added, new) = described(sides.new, &lone.new)?;

    let mut uses_of_docs = HashMap::default();
    for name in old_object.names.keys() {
        let schema = old_object.property(&sides.old.document.graph, name).next();
        if let Some(doc) = schema.and_then(|schema| doc(sides.old, schema)) {
            *uses_of_docs.entry(doc).or_default() += 1;
        }
    }
    let mut facts = PropertyFacts {
        lone: OldNew { old, new },
        uses_of_docs,
    };
    Ok(renames::guess(
        OldNew {
            old: removed,
            new: added,
        },
        &mut facts,
    ))
}

fn describe(
    solver: &mut Solver,
    side: Side<'_>,
    property: &LoneProperty,
) -> Limited<(RenameCandidate, Shape)> {
    // The family stays the same if a number is widened, or the value can also be null.
    let mut kinds = tags::kinds(solver, side.identity(property.schema))? | Kinds::only(Kind::Null);
    if kinds & Kinds::NUMBERS != Kinds::NONE {
        kinds = kinds | Kinds::NUMBERS;
    }
    let candidate =
        RenameCandidate::new(&property.name, format!("{kinds:?}"), property.previous_pair);

    let graph = &side.document.graph;
    let mut outline = side.outline(&[property.schema], Reach::Possible);
    if kinds.contains(Kind::Array) && kinds != Kinds::ALL {
        outline = side.outline(&outline.item(graph, 0).collect::<Vec<_>>(), Reach::Possible);
    }
    solver.budget.spend(2 * outline.parts.len())?;
    let mut members: HashSet<_> = outline.names.keys().cloned().map(Value::String).collect();
    for &part in &outline.others {
        if let Test::Values(values) = &graph[part].test {
            solver.budget.spend(values.len())?;
            members.extend(
                values
                    .iter()
                    .filter(|value| value.kind() == Kind::String)
                    .cloned(),
            );
        }
    }
    let doc = doc(side, property.schema);
    Ok((candidate, Shape { doc, members }))
}

fn doc(side: Side<'_>, schema: Id) -> Option<Name> {
    let text = side
        .document
        .site(schema)
        .value
        .get("description")?
        .as_str()?;
    (!text.trim().is_empty()).then(|| text.clone())
}

struct Shape {
    doc: Option<Name>,
    /// The properties of an object or the symbols of an enum, which take the place of a named type in Avro.
    members: HashSet<Value>,
}

struct PropertyFacts {
    lone: OldNew<Vec<Shape>>,
    /// How many properties of the old object have each description.
    uses_of_docs: HashMap<Name, usize>,
}

impl FieldFacts for PropertyFacts {
    fn have_related_types(&mut self, positions: OldNew<usize>) -> bool {
        let old = &self.lone.old[positions.old].members;
        let new = &self.lone.new[positions.new].members;
        (old.is_empty() && new.is_empty()) || 2 * old.intersection(new).count() > old.len()
    }

    fn have_same_doc(&self, positions: OldNew<usize>) -> bool {
        let doc = &self.lone.old[positions.old].doc;
        doc.is_some() && *doc == self.lone.new[positions.new].doc
    }

    fn has_own_doc(&self, removed: usize) -> bool {
        let doc = self.lone.old[removed].doc.as_ref();
        doc.and_then(|doc| self.uses_of_docs.get(doc)) == Some(&1)
    }

    fn has_named_type(&self, removed: usize) -> bool {
        !self.lone.old[removed].members.is_empty()
    }
}

//! Lists what changed at each place, whether or not it affects which documents are valid.

use std::collections::VecDeque;

use foldhash::HashSet;
use foldhash::fast::RandomState;
use indexmap::IndexMap;
use itertools::{Itertools, chain};

use super::place::Place;
use super::renames::{self, LoneProperty};
use super::side::Side;
use super::tags;
use crate::lang::json_schema::model::{Id, Kind, Kinds, Name, Outline, Reach, Test};
use crate::lang::json_schema::read::Site;
use crate::lang::json_schema::search::{Limited, Solver};
use crate::model::OldNew;

pub struct Edit {
    pub place: Place,
    pub kind: EditKind,
    /// The keyword or property in each version that has it.
    pub sites: OldNew<Option<Site>>,
    /// The schemas that have, or would have, the keyword or property.
    pub owners: OldNew<Site>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EditKind {
    Keyword,
    /// A property was added or removed.
    Property(Name),
    /// A property became required or optional.
    Required,
    /// An optional property seems to have another name. See [`crate::lang::renames::RenameGuess::is_weak`].
    Renamed {
        names: OldNew<Name>,
        is_weak: bool,
    },
}

/// The schemas that each version has for one place.
type Schemas = OldNew<Vec<Id>>;

pub struct Differ<'d> {
    solver: &'d mut Solver,
    sides: OldNew<Side<'d>>,
    pending: VecDeque<(Place, Schemas)>,
    visited: HashSet<Schemas>,
    edits: Vec<Edit>,
}

/// Whether each member of the unions at a place has a counterpart.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Members {
    Paired,
    LeftOver,
}

/// One place, with all that certainly applies to it.
struct Compared {
    place: Place,
    outlines: OldNew<Outline>,
    owners: OldNew<Site>,
}

impl<'d> Differ<'d> {
    /// Returns the edits below the schemas `tops`, each at the shortest place that reaches it.
    pub fn edits(
        solver: &'d mut Solver,
        sides: OldNew<Side<'d>>,
        tops: &[(Place, OldNew<Id>)],
    ) -> Limited<Vec<Edit>> {
        let mut differ = Self {
            solver,
            sides,
            pending: tops
                .iter()
                .map(|(place, ids)| (place.clone(), ids.map(|id| vec![id])))
                .collect(),
            visited: HashSet::default(),
            edits: Vec::new(),
        };
        while let Some((place, schemas)) = differ.pending.pop_front() {
            if differ.visited.insert(schemas.clone()) {
                differ.compare(place, schemas)?;
            }
        }
        Ok(differ.edits)
    }

    fn compare(&mut self, place: Place, mut schemas: Schemas) -> Limited<()> {
        let sides = self.sides;
        let outlines = |schemas: &Schemas| {
            let sides = sides.zip(schemas.as_ref());
            sides.map(|(side, schemas)| side.outline(schemas, Reach::Certain))
        };
        let mut compared = Compared {
            place,
            outlines: outlines(&schemas),
            owners: self
                .sides
                .zip(schemas.as_ref())
                .map(|(side, ids)| side.document.site(ids[0]).clone()),
        };

        // If a schema becomes nullable, it is still compared with the member that it became.
        let members = self
            .sides
            .zip(compared.outlines.as_ref())
            .map(|(side, outline)| {
                let nodes = outline.others.iter().map(|&id| &side.document.graph[id]);
                let unions = nodes.filter(|node| node.test.is_union());
                unions
                    .flat_map(|union| union.children.iter().copied())
                    .collect_vec()
            });
        let count = schemas.old.len() + schemas.new.len();
        if members.old.is_empty() {
            schemas
                .new
                .extend(only_member(self.solver, self.sides.new, &members.new)?);
        } else if members.new.is_empty() {
            schemas
                .old
                .extend(only_member(self.solver, self.sides.old, &members.old)?);
        }
        if schemas.old.len() + schemas.new.len() > count {
            compared.outlines = outlines(&schemas);
        }
        self.solver
            .budget
            .spend(4 * (compared.outlines.old.parts.len() + compared.outlines.new.parts.len()))?;

        let members = self.pair_members(&compared.place, members)?;
        self.compare_properties(&compared)?;
        self.compare_keywords(&compared, members);
        Ok(())
    }

    fn compare_keywords(&mut self, compared: &Compared, members: Members) {
        let keywords = self
            .sides
            .zip(compared.outlines.as_ref())
            .map(|(side, outline)| keywords(side, outline));
        for key in chain(keywords.new.keys(), keywords.old.keys()).unique() {
            let ids = keywords
                .as_ref()
                .map(|keywords| keywords.get(key).map_or(&[][..], Vec::as_slice));
            for pair in ids.old.iter().zip_longest(ids.new) {
                let (old, new) = pair.left_and_right();
                let is_union = matches!(&*key.0, "anyOf" | "oneOf");
                if !(is_union && members == Members::Paired && old.is_some() && new.is_some()) {
                    self.compare_keyword(
                        compared,
                        OldNew {
                            old: old.copied(),
                            new: new.copied(),
                        },
                    );
                }
            }
        }
    }

    /// Compares the members of unions that are equal, or have the same type and tag.
    fn pair_members(&mut self, place: &Place, members: Schemas) -> Limited<Members> {
        let identities = self.sides.zip(members.as_ref()).map(|(side, members)| {
            members
                .iter()
                .map(|&member| side.identity(member))
                .collect_vec()
        });
        let guards = tags::guards(
            self.solver,
            &[&identities.old[..], &identities.new].concat(),
        )?;
        let guards = OldNew::from(<[_; 2]>::from(guards.split_at(members.old.len())));

        let mut left = members.map(|members| members.into_iter().map(Some).collect_vec());
        for keys in [identities.as_ref().map(Vec::as_slice), guards] {
            let unpaired = (0..keys.new.len())
                .rev()
                .filter(|&index| left.new[index].is_some());
            let mut by_key = unpaired.into_group_map_by(|&index| keys.new[index]);
            for (slot, key) in left.old.iter_mut().zip(keys.old) {
                if slot.is_some()
                    && let Some(index) = by_key.get_mut(key).and_then(Vec::pop)
                {
                    let pair = OldNew {
                        old: slot.take(),
                        new: left.new[index].take(),
                    };
                    self.pending
                        .push_front((place.clone(), pair.map(Vec::from_iter)));
                }
            }
        }
        let has_rest = chain(left.old, left.new).any(|member| member.is_some());
        Ok(if has_rest {
            Members::LeftOver
        } else {
            Members::Paired
        })
    }

    fn compare_keyword(&mut self, compared: &Compared, ids: OldNew<Option<Id>>) {
        let is_changed = match ids.both() {
            Some(ids) => {
                let inner = inner_schemas(self.sides, ids, &compared.place);
                self.pending.extend(inner);
                is_edited(self.sides, ids)
            }
            None => true,
        };
        if is_changed {
            let versions = self.sides.zip(ids);
            let sites = versions.map(|(side, id)| Some(side.document.site(id?).clone()));
            self.push(compared, compared.place.clone(), EditKind::Keyword, sites);
        }
    }

    fn compare_properties(&mut self, compared: &Compared) -> Limited<()> {
        let objects = self.sides.zip(compared.outlines.as_ref());
        let properties = objects.map(|(side, outline)| properties(side, outline));
        let required = objects.map(|(side, outline)| required(side, outline));
        for (name, old) in &properties.old {
            if let Some(new) = properties.new.get(name) {
                let schemas = OldNew {
                    old: old.clone(),
                    new: new.clone(),
                };
                self.pending
                    .push_back((compared.place.property(name), schemas));
            }
        }
        for name in chain(required.old.keys(), required.new.keys()) {
            let sites = required
                .as_ref()
                .map(|required| required.get(name).copied().cloned());
            let is_lone = properties.old.contains_key(name) != properties.new.contains_key(name);
            if sites.old.is_some() != sites.new.is_some() && !is_lone {
                self.push(
                    compared,
                    compared.place.property(name),
                    EditKind::Required,
                    sites,
                );
            }
        }

        let lone = properties
            .as_ref()
            .map(|listed| lone_properties(listed, &properties));
        self.compare_lone_properties(compared, &lone, &required)
    }

    fn compare_lone_properties(
        &mut self,
        compared: &Compared,
        lone: &OldNew<Vec<LoneProperty>>,
        required: &OldNew<ByName<&Site>>,
    ) -> Limited<()> {
        let guesses = renames::guess(self.solver, self.sides, &compared.outlines.old, lone)?;
        let mut left = lone
            .as_ref()
            .map(|lone| lone.iter().map(Some).collect_vec());
        for guess in guesses {
            let pair = lone
                .as_ref()
                .zip(guess.positions)
                .map(|(lone, index)| &lone[index]);
            // If both are required, the witnesses already tell the story.
            if required.old.contains_key(&pair.old.name)
                && required.new.contains_key(&pair.new.name)
            {
                continue;
            }
            (left.old[guess.positions.old], left.new[guess.positions.new]) = (None, None);
            let kind = EditKind::Renamed {
                names: pair.map(|property| property.name.clone()),
                is_weak: guess.is_weak,
            };
            let sites = self
                .sides
                .zip(pair)
                .map(|(side, property)| Some(side.document.site(property.schema).clone()));
            self.push(
                compared,
                compared.place.property(&pair.new.name),
                kind,
                sites,
            );
        }

        let removed = left.old.into_iter().flatten().map(OldNew::only_old);
        for pair in removed.chain(left.new.into_iter().flatten().map(OldNew::only_new)) {
            let sites = self
                .sides
                .zip(pair)
                .map(|(side, property)| Some(side.document.site(property?.schema).clone()));
            if let Some(LoneProperty { name, .. }) = pair.old.or(pair.new) {
                self.push(
                    compared,
                    compared.place.property(name),
                    EditKind::Property(name.clone()),
                    sites,
                );
            }
        }
        Ok(())
    }

    fn push(
        &mut self,
        compared: &Compared,
        place: Place,
        kind: EditKind,
        sites: OldNew<Option<Site>>,
    ) {
        let owners = compared.owners.clone();
        self.edits.push(Edit {
            place,
            kind,
            sites,
            owners,
        });
    }
}

/// A keyword and, if it has several constraints, what tells them apart.
type KeywordKey = (Name, Option<Test>);

type ByName<T> = IndexMap<Name, T, RandomState>;

/// Returns the schemas of each property, in the order of the text.
fn properties(side: Side<'_>, outline: &Outline) -> ByName<Vec<Id>> {
    let mut properties = ByName::<Vec<Id>>::default();
    for node in outline.parts.iter().map(|&id| &side.document.graph[id]) {
        if let Test::Property(name) = &node.test {
            properties
                .entry(name.clone())
                .or_default()
                .push(node.children[0]);
        }
    }
    properties
}

fn required<'d>(side: Side<'d>, outline: &Outline) -> ByName<&'d Site> {
    let required = outline
        .others
        .iter()
        .filter_map(|&id| match &side.document.graph[id].test {
            Test::Required(name) => Some((name.clone(), side.document.site(id))),
            _ => None,
        });
    required.collect()
}

/// Returns those of the properties in `listed` that not `both` versions have.
fn lone_properties(listed: &ByName<Vec<Id>>, both: &OldNew<ByName<Vec<Id>>>) -> Vec<LoneProperty> {
    let mut lone = Vec::new();
    let mut previous_pair = None;
    for (name, schemas) in listed {
        match both.old.get_index_of(name) {
            Some(index) if both.new.contains_key(name) => previous_pair = Some(index),
            _ => lone.push(LoneProperty {
                name: name.clone(),
                schema: schemas[0],
                previous_pair,
            }),
        }
    }
    lone
}

/// Groups the parts of a schema that are not about one property. Two with the same key are versions of each other.
fn keywords(side: Side<'_>, outline: &Outline) -> IndexMap<KeywordKey, Vec<Id>, RandomState> {
    let graph = &side.document.graph;
    let mut keywords = IndexMap::<_, Vec<Id>, _>::default();
    for &id in &outline.parts {
        let keyword = side.document.site(id).keyword.clone();
        let shape = match &graph[id].test {
            Test::All | Test::Property(_) | Test::Required(_) | Test::NoProperties => continue,
            Test::Members if &*keyword == "patternProperties" => {
                Some(graph[graph[id].children[0]].test.clone())
            }
            test @ (Test::Items(_) | Test::Members | Test::Condition) => Some(test.clone()),
            _ => None,
        };
        keywords.entry((keyword, shape)).or_default().push(id);
    }
    keywords
}

/// Whether both versions of a keyword give a schema to the items or values, so that its edits are at their place.
fn is_container(sides: OldNew<Side<'_>>, ids: OldNew<Id>) -> bool {
    let OldNew { old, new } = sides.zip(ids).map(|(side, id)| side.document.site(id));
    let test = &sides.new.document.graph[ids.new].test;
    matches!(test, Test::Items(_) | Test::Members)
        && &*new.keyword != "propertyNames"
        && old.value.kind() != Kind::Boolean
        && new.value.kind() != Kind::Boolean
}

/// Returns the schemas inside a keyword at `place` that are compared by themselves.
fn inner_schemas(sides: OldNew<Side<'_>>, ids: OldNew<Id>, place: &Place) -> Vec<(Place, Schemas)> {
    let nodes = sides.zip(ids).map(|(side, id)| &side.document.graph[id]);
    let child = |index: usize| nodes.map(|node| vec![node.children[index]]);
    match &nodes.new.test {
        Test::Items(indices) if is_container(sides, ids) => vec![(place.items(indices), child(0))],
        Test::Members if is_container(sides, ids) => vec![(place.values(), child(1))],
        Test::Condition => vec![(place.clone(), child(1)), (place.clone(), child(2))],
        _ => Vec::new(),
    }
}

/// Whether a keyword changed, apart from its [inner schemas](inner_schemas).
fn is_edited(sides: OldNew<Side<'_>>, ids: OldNew<Id>) -> bool {
    let versions = sides.zip(ids);
    let identities = match sides.new.document.graph[ids.new].test {
        _ if is_container(sides, ids) => return false,
        Test::Annotation | Test::Members => {
            let values = versions.map(|(side, id)| &side.document.site(id).value);
            return values.old != values.new;
        }
        Test::Condition => {
            versions.map(|(side, id)| side.identity(side.document.graph[id].children[0]))
        }
        _ => versions.map(|(side, id)| side.identity(id)),
    };
    identities.old != identities.new
}

/// Returns the only member of a union that allows more than `null`.
fn only_member(solver: &mut Solver, side: Side<'_>, members: &[Id]) -> Limited<Option<Id>> {
    let mut others = Vec::new();
    for &member in members {
        if tags::kinds(solver, side.identity(member))? != Kinds::only(Kind::Null) {
            others.push(member);
        }
    }
    Ok(others.into_iter().exactly_one().ok())
}

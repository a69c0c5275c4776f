//! Walks over pairs of types to find out what a reader can read (`docs/contributing/avro-contract.md`, section 4).
//!
//! The reader chooses a member of a union by comparing all records in it, so the walk also visits pairs that turn out not
//! to matter. Afterwards, only problems in pairs that the root types reach count.

use std::collections::{HashMap, HashSet};

use super::endless;
use super::problem::Kind as Why;
use crate::avro::defaults::{Defaults, Rule};
use crate::avro::equality::{Relation, is_alike};
use crate::avro::schema::{AvroSchema, Kind, TypeId};

/// Nested types, including those that are used by name. Avro itself overflows its stack at a similar depth.
pub(super) const MAX_DEPTH: usize = 4_000;

/// Limits the time and memory for unions of thousands of records, where all pairs are compared.
const MAX_STEPS: usize = 4_000_000;

/// How many steps a pair of records costs, whatever it contains.
const COST_OF_PAIR: usize = 20;

/// The result of a walk. The first type of each pair is the writer's, the second the reader's.
pub(super) struct Walk<'a> {
    pub(super) schemas: [&'a AvroSchema; 2],
    /// Pairs of records. The first one stands for the root types.
    pub(super) pairs: Vec<Pair>,
    /// The pairs that the root types reach.
    pub(super) reached: Vec<usize>,
    known: HashMap<[TypeId; 2], usize>,
    /// The pairs of enums whose symbols count as steps already.
    enums: HashSet<[TypeId; 2]>,
    /// Where each pair of records is used.
    pub(super) uses: Vec<(Place, usize)>,
    /// Pairs of enums, promoted types and types with properties, which may have changed silently.
    pub(super) leaves: Vec<(Place, [TypeId; 2])>,
    pub(super) faults: Vec<Fault>,
    /// Whether the walk ended early.
    pub(super) is_exceeded: bool,
    alike: Relation,
    defaults: Defaults<'a>,
    /// The types of each schema that have no finite value, or contain such a type.
    endless: [Vec<bool>; 2],
    steps: usize,
    depth: usize,
}

pub(super) struct Pair {
    pub(super) types: [TypeId; 2],
    /// Whether a union cannot choose this pair, as far as it is known.
    is_unfit: bool,
    /// Whether the reader has a new field without a default value.
    lacks_default: bool,
}

/// A record or the root in which a pair of types is used.
#[derive(Clone, Copy)]
pub(super) struct Place {
    pub(super) pair: usize,
    pub(super) fields: [Option<usize>; 2],
    /// Whether only records are in between.
    is_direct: bool,
    /// The writer's union whose member the reader has to choose a type for.
    pub(super) union: Option<TypeId>,
}

pub(super) struct Fault {
    pub(super) place: Place,
    pub(super) kind: Why,
    /// The `fixed` types, if their sizes differ.
    pub(super) resized: Option<[TypeId; 2]>,
}

const ENDLESS: Why = Why::Unresolvable("a record always contains itself");

impl Place {
    fn fault(self, kind: Why) -> Fault {
        Fault {
            place: self,
            kind,
            resized: None,
        }
    }
}

impl<'a> Walk<'a> {
    pub(super) fn new(writer: &'a AvroSchema, reader: &'a AvroSchema) -> Self {
        let schemas = [writer, reader];
        let types = schemas.map(|schema| schema.root);
        let mut walk = Self {
            schemas,
            pairs: vec![Pair {
                types,
                is_unfit: false,
                lacks_default: false,
            }],
            reached: Vec::new(),
            known: HashMap::new(),
            enums: HashSet::new(),
            uses: Vec::new(),
            leaves: Vec::new(),
            faults: Vec::new(),
            is_exceeded: false,
            alike: Relation::new(is_alike),
            defaults: Defaults::new(reader, Rule::CanBeWritten),
            endless: schemas.map(endless::types),
            steps: 0,
            depth: 0,
        };
        walk.visit(
            types,
            Place {
                pair: 0,
                fields: [None; 2],
                is_direct: true,
                union: None,
            },
        );
        walk.keep_reached();
        walk
    }

    /// Returns `false` if the reader cannot read the type at all. Problems inside it do not count.
    fn visit(&mut self, types: [TypeId; 2], place: Place) -> bool {
        self.steps += 1;
        if self.depth == MAX_DEPTH || self.steps > MAX_STEPS {
            self.is_exceeded = true;
            return true;
        }
        self.depth += 1;
        let fits = self.visit_kinds(types, place);
        self.depth -= 1;
        fits
    }

    fn visit_kinds(&mut self, types: [TypeId; 2], place: Place) -> bool {
        let [w, r] = [
            &self.schemas[0].types[types[0]],
            &self.schemas[1].types[types[1]],
        ];
        let inside = Place {
            is_direct: false,
            ..place
        };
        match (&w.kind, &r.kind) {
            (Kind::Union(members), Kind::Union(others))
                if self.alike.holds(self.schemas, types) =>
            {
                for (member, other) in members.iter().zip(others) {
                    self.visit([*member, *other], inside);
                }
                return true;
            }
            (Kind::Union(members), _) => {
                for member in members {
                    self.visit(
                        [*member, types[1]],
                        Place {
                            union: Some(types[0]),
                            ..inside
                        },
                    );
                }
                return true;
            }
            (Kind::Array(part), Kind::Array(other)) | (Kind::Map(part), Kind::Map(other)) => {
                self.visit([*part, *other], inside);
                return true;
            }
            (Kind::Record(_), Kind::Record(_)) => {
                let pair = self.compare_records(types);
                self.uses.push((place, pair));
                return !self.pairs[pair].lacks_default;
            }
            (_, Kind::Union(members)) => {
                if let Some(member) = self.choose(types[0], members) {
                    self.visit([types[0], member], inside);
                    return true;
                }
            }
            (Kind::Fixed(size), Kind::Fixed(other))
                if size != other && w.full_name() == r.full_name() =>
            {
                self.faults.push(Fault {
                    resized: Some(types),
                    ..place.fault(Why::Type)
                });
                return false;
            }
            (Kind::Fixed(_), Kind::Fixed(_)) | (Kind::Enum { .. }, Kind::Enum { .. })
                if w.short_name() == r.short_name()
                    && w.kind.fixed_size() == r.kind.fixed_size() =>
            {
                if self.enums.insert(types) {
                    self.steps += w.kind.symbols().len() + r.kind.symbols().len();
                }
                self.leaves.push((place, types));
                return true;
            }
            (Kind::Primitive(a), Kind::Primitive(b)) if a == b || a.promotes_to(*b) => {
                let may_differ = a != b || !w.properties.is_empty() || !r.properties.is_empty();
                self.leaves.extend(may_differ.then_some((place, types)));
                return true;
            }
            _ => {}
        }
        self.faults.push(place.fault(if place.union.is_some() {
            Why::UnionMember
        } else {
            Why::Type
        }));
        false
    }

    /// Chooses the member of the reader's union that reads a type.
    fn choose(&mut self, writer: TypeId, members: &[TypeId]) -> Option<TypeId> {
        let (schemas, mut similar) = (self.schemas, None);
        let w = &schemas[0].types[writer];
        for member in members
            .iter()
            .filter(|it| schemas[1].types[**it].kind.label() == w.kind.label())
        {
            let r = &schemas[1].types[*member];
            self.is_exceeded |= self.steps > MAX_STEPS;
            if self.steps > MAX_STEPS || w.full_name() == r.full_name() {
                return Some(*member);
            }
            if matches!(w.kind, Kind::Record(_)) {
                let pair = self.compare_records([writer, *member]);
                let is_better = similar.is_none() || w.short_name() == r.short_name();
                if is_better && !self.pairs[pair].is_unfit {
                    similar = Some(*member);
                }
            }
        }
        let promotes = |member: &&TypeId| match (&w.kind, &schemas[1].types[**member].kind) {
            (Kind::Primitive(a), Kind::Primitive(b)) => a.promotes_to(*b),
            _ => false,
        };
        similar.or_else(|| members.iter().find(promotes).copied())
    }

    /// Compares two records, unless that has been done or is being done. Returns the index of the pair.
    fn compare_records(&mut self, types: [TypeId; 2]) -> usize {
        if let Some(known) = self.known.get(&types) {
            return *known;
        }
        let pair = self.pairs.len();
        self.pairs.push(Pair {
            types,
            is_unfit: false,
            lacks_default: false,
        });
        self.known.insert(types, pair);
        let schemas = self.schemas;
        let [written, read] = [0, 1].map(|side| schemas[side].types[types[side]].kind.fields());
        self.steps += written.len() + read.len() + COST_OF_PAIR;
        let mut new: HashMap<&str, usize> = read
            .iter()
            .enumerate()
            .map(|(at, it)| (&*it.name, at))
            .collect();
        for (at, field) in written.iter().enumerate() {
            let other = new.remove(&*field.name);
            let place = Place {
                pair,
                fields: [Some(at), other],
                is_direct: true,
                union: None,
            };
            if let Some(other) = other {
                let fits = self.visit([field.target, read[other].target], place);
                self.pairs[pair].is_unfit |= !fits;
            } else if self.endless[0][field.target] {
                self.faults.push(place.fault(ENDLESS));
            }
        }
        for (at, field) in read
            .iter()
            .enumerate()
            .filter(|(_, field)| new.contains_key(&*field.name))
        {
            let place = Place {
                pair,
                fields: [None, Some(at)],
                is_direct: true,
                union: None,
            };
            let is_invalid = field
                .default
                .as_ref()
                .map(|default| !self.defaults.check(default, field.target));
            let kind = match is_invalid {
                // Avro stops at the first field without a default.
                Some(true) if !self.pairs[pair].lacks_default => Why::InvalidDefault,
                Some(true) | None => Why::MissingDefault,
                Some(false) if self.endless[1][field.target] => ENDLESS,
                Some(false) => continue,
            };
            self.faults.push(place.fault(kind));
            self.pairs[pair].lacks_default |= kind == Why::MissingDefault;
            self.pairs[pair].is_unfit |= kind == Why::MissingDefault;
        }
        pair
    }

    /// Keeps only what the root types reach, and adds pairs of records that always contain each other.
    fn keep_reached(&mut self) {
        let mut parts = vec![Vec::new(); self.pairs.len()];
        let mut direct = parts.clone();
        for (place, pair) in &self.uses {
            parts[place.pair].push(*pair);
            direct[place.pair].extend(place.is_direct.then_some(*pair));
        }
        let mut is_reached = vec![false; self.pairs.len()];
        let mut open = vec![0];
        while let Some(pair) = open.pop() {
            if !std::mem::replace(&mut is_reached[pair], true) {
                self.reached.push(pair);
                open.extend(&parts[pair]);
            }
        }
        let endless = endless::nodes(&direct);
        let uses = self
            .uses
            .iter()
            .filter(|(place, pair)| place.is_direct && place.pair > 0 && endless[*pair]);
        self.faults
            .extend(uses.map(|(place, _)| place.fault(ENDLESS)));
        // Avro refuses a default that cannot be written even if nothing uses its field.
        self.faults
            .retain(|fault| is_reached[fault.place.pair] || fault.kind == Why::InvalidDefault);
        self.uses.retain(|(place, _)| is_reached[place.pair]);
        self.leaves.retain(|(place, _)| is_reached[place.pair]);
    }
}

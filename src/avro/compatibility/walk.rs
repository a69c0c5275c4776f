//! Walks through two schemas side by side.
//!
//! A reader's union tries its members in turn, so the walk also compares types that turn out not to
//! matter. That is why each pair of named types keeps its own flaws, and only those that the top
//! level leads to are collected in the end.

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::IncompatibilityKind;
use crate::avro::schema::{AvroField, AvroKind, AvroSchema, AvroType, TypeId};
use crate::avro::stack::MAX_DEPTH;
use crate::model::WriterReader;

/// Limits the time and the memory for unions of thousands of types, where all pairs are compared.
const MAX_STEPS: usize = 4_000_000;

/// Limits the memory for their descriptions. One is enough for the verdict.
const MAX_MISMATCHES: usize = 10_000;

/// A place at which the reader does not fit.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Mismatch {
    pub(super) kind: IncompatibilityKind,
    /// The named types that have it, or else the types at the top level.
    pub(super) types: WriterReader<TypeId>,
    pub(super) site: MismatchSite,
    /// Whether the way to it leads through a union of the reader.
    pub(super) is_in_union: bool,
}

/// The part of two types that does not fit.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum MismatchSite {
    /// They are at the top level, and do not fit as a whole.
    Root,
    Name,
    Size,
    /// The symbol of the writer with this index.
    Symbol(usize),
    /// The field with this index, in each record that has it.
    Field(WriterReader<Option<usize>>),
}

/// Returns all mismatches, or `None` if a limit was reached. This needs a large stack.
pub(super) fn mismatches(schemas: WriterReader<&AvroSchema>) -> Option<Vec<Mismatch>> {
    let mut walk = CompatibilityWalk {
        schemas,
        flaws_by_types: HashMap::default(),
        steps: 0,
        depth: 0,
    };
    let roots = schemas.map(|schema| schema.root);
    let place = MismatchPlace {
        types: roots,
        site: MismatchSite::Root,
    };
    let flaws = walk.compare(roots, place)?;
    Some(walk.collect(flaws))
}

/// Why two types do not fit.
#[derive(Clone, Copy)]
struct Flaw {
    cause: FlawCause,
    /// Whether it is in a member of the reader's union.
    is_in_union: bool,
}

#[derive(Clone, Copy)]
enum FlawCause {
    Here(IncompatibilityKind, MismatchPlace),
    /// These named types have flaws of their own.
    Inside(WriterReader<TypeId>),
}

/// Where people have to look if the types that are being compared do not fit.
#[derive(Clone, Copy)]
struct MismatchPlace {
    types: WriterReader<TypeId>,
    site: MismatchSite,
}

impl MismatchPlace {
    fn flaw(self, kind: IncompatibilityKind) -> Flaw {
        Flaw {
            cause: FlawCause::Here(kind, self),
            is_in_union: false,
        }
    }
}

/// The state of a walk. Its methods return the flaws of two types, or `None` at a limit.
struct CompatibilityWalk<'a> {
    schemas: WriterReader<&'a AvroSchema>,
    /// The flaws of the named types that were compared. Those that are being compared have none,
    /// so that a record can contain itself.
    flaws_by_types: HashMap<WriterReader<TypeId>, Vec<Flaw>>,
    steps: usize,
    depth: usize,
}

impl CompatibilityWalk<'_> {
    fn compare(&mut self, ids: WriterReader<TypeId>, place: MismatchPlace) -> Option<Vec<Flaw>> {
        self.steps += 1;
        if self.depth == MAX_DEPTH || self.steps > MAX_STEPS {
            return None;
        }

        self.depth += 1;
        let flaws = self.compare_by_kind(ids, place);
        self.depth -= 1;
        flaws
    }

    fn compare_by_kind(
        &mut self,
        ids: WriterReader<TypeId>,
        place: MismatchPlace,
    ) -> Option<Vec<Flaw>> {
        let types = self.schemas.types(ids);
        match (&types.writer.kind, &types.reader.kind) {
            // Any member of the writer's union can be in the data.
            (AvroKind::Union(members), _) => {
                let mut flaws = Vec::new();
                for &writer in members {
                    flaws.extend(self.compare(WriterReader { writer, ..ids }, place)?);
                }
                Some(flaws)
            }
            (_, AvroKind::Union(members)) => self.compare_with_members(ids.writer, members, place),
            (&AvroKind::Array(writer), &AvroKind::Array(reader))
            | (&AvroKind::Map(writer), &AvroKind::Map(reader)) => {
                self.compare(WriterReader { writer, reader }, place)
            }
            _ if !are_same_kind(types) => Some(vec![place.flaw(IncompatibilityKind::Type)]),
            (AvroKind::Primitive(_), _) => Some(Vec::new()),
            _ => self.compare_named_types(ids),
        }
    }

    /// Looks for a member of the reader's union that fits. If there is none, the flaws are those of
    /// the first one that is like the writer's type, because that is where the edit was made.
    fn compare_with_members(
        &mut self,
        writer: TypeId,
        members: &[TypeId],
        place: MismatchPlace,
    ) -> Option<Vec<Flaw>> {
        self.steps += members.len();

        let mut first_flaws = None;
        for &reader in members {
            let ids = WriterReader { writer, reader };
            let types = self.schemas.types(ids);
            if !are_same_kind(types) || !have_same_name(types) {
                continue;
            }
            let flaws = self.compare(ids, place)?;
            if flaws.is_empty() {
                return Some(flaws);
            }
            first_flaws.get_or_insert(flaws);
        }

        let mut flaws =
            first_flaws.unwrap_or_else(|| vec![place.flaw(IncompatibilityKind::UnionMember)]);
        for flaw in &mut flaws {
            flaw.is_in_union = true;
        }
        Some(flaws)
    }

    /// Compares two records, enums or fixed types, unless that is or was done already.
    fn compare_named_types(&mut self, ids: WriterReader<TypeId>) -> Option<Vec<Flaw>> {
        if !self.flaws_by_types.contains_key(&ids) {
            self.flaws_by_types.insert(ids, Vec::new());
            let flaws = self.compare_definitions(ids)?;
            self.flaws_by_types.insert(ids, flaws);
        }

        if self.flaws_by_types[&ids].is_empty() {
            return Some(Vec::new());
        }
        Some(vec![Flaw {
            cause: FlawCause::Inside(ids),
            is_in_union: false,
        }])
    }

    fn compare_definitions(&mut self, ids: WriterReader<TypeId>) -> Option<Vec<Flaw>> {
        let types = self.schemas.types(ids);
        let kinds = types.map(|avro_type| &avro_type.kind);
        let flaw = |kind, site| MismatchPlace { types: ids, site }.flaw(kind);
        self.steps += kinds.writer.member_names().count() + kinds.reader.member_names().count();

        let mut flaws = Vec::new();
        if !have_same_name(types) {
            flaws.push(flaw(IncompatibilityKind::Name, MismatchSite::Name));
        }
        if kinds.writer.fixed_size() != kinds.reader.fixed_size() {
            flaws.push(flaw(IncompatibilityKind::Size, MismatchSite::Size));
        }
        if kinds.reader.default_symbol().is_none() {
            let known: HashSet<&str> = kinds.reader.member_names().collect();
            let symbols = kinds.writer.symbols().iter();
            for index in symbols.positions(|symbol| !known.contains(&**symbol)) {
                flaws.push(flaw(
                    IncompatibilityKind::MissingSymbol,
                    MismatchSite::Symbol(index),
                ));
            }
        }
        flaws.extend(self.compare_fields(ids)?);
        Some(flaws)
    }

    /// Finds the writer's field for each one of the reader. The writer's other fields are skipped.
    fn compare_fields(&mut self, ids: WriterReader<TypeId>) -> Option<Vec<Flaw>> {
        let fields = self.schemas.types(ids).map(|record| record.kind.fields());
        let names = fields.writer.iter().map(|field| &*field.name);
        let written: HashMap<&str, usize> = names.zip(0..).collect();

        let mut flaws = Vec::new();
        for (index, field) in fields.reader.iter().enumerate() {
            self.steps += field.aliases.len();
            let matches = matching_fields(field, &written);
            let place = MismatchPlace {
                types: ids,
                site: MismatchSite::Field(WriterReader {
                    writer: matches.first().copied(),
                    reader: Some(index),
                }),
            };

            match matches[..] {
                [] if field.default.is_some() => {}
                [] => flaws.push(place.flaw(IncompatibilityKind::MissingDefault)),
                [only] => {
                    let field_types = WriterReader {
                        writer: fields.writer[only].type_id,
                        reader: field.type_id,
                    };
                    flaws.extend(self.compare(field_types, place)?);
                }
                _ => flaws.push(place.flaw(IncompatibilityKind::AmbiguousAlias)),
            }
        }
        Some(flaws)
    }

    /// Follows the flaws at the top level to the places that cause them.
    fn collect(&self, mut pending: Vec<Flaw>) -> Vec<Mismatch> {
        let mut mismatches = Vec::new();
        let mut seen = HashSet::default();
        while let Some(Flaw { cause, is_in_union }) = pending.pop() {
            match cause {
                FlawCause::Here(kind, MismatchPlace { types, site }) => mismatches.push(Mismatch {
                    kind,
                    types,
                    site,
                    is_in_union,
                }),
                FlawCause::Inside(ids) if seen.insert((ids, is_in_union)) => {
                    for flaw in self.flaws_by_types[&ids].iter().rev() {
                        pending.push(Flaw {
                            is_in_union: is_in_union || flaw.is_in_union,
                            ..*flaw
                        });
                    }
                }
                FlawCause::Inside(_) => {}
            }
        }
        mismatches
            .into_iter()
            .unique()
            .take(MAX_MISMATCHES)
            .collect()
    }
}

/// Whether two types are of the same kind, or are primitives of which the writer's can be promoted.
fn are_same_kind(types: WriterReader<&AvroType>) -> bool {
    types.writer.kind.keyword() == types.reader.kind.keyword()
        || types.writer.promotes_to(types.reader)
}

/// Whether two types have the same short name or none, or the reader has an alias for the writer.
fn have_same_name(WriterReader { writer, reader }: WriterReader<&AvroType>) -> bool {
    let Some(names) = (WriterReader { writer, reader })
        .map(AvroType::full_name)
        .both()
    else {
        return true;
    };
    // An alias such as `.Order` gets the reader's namespace when the registry prints the schema.
    let can_be_alias = names.writer.contains('.') || !names.reader.contains('.');
    writer.short_name() == reader.short_name() || (can_be_alias && reader.has_alias(names.writer))
}

/// Returns the indices of the `written` fields that have the name or an alias of a reader's field.
fn matching_fields(field: &AvroField, written: &HashMap<&str, usize>) -> Vec<usize> {
    let aliases = field.aliases.iter().map(|alias| &**alias).unique();
    let names = std::iter::once(&*field.name).chain(aliases);
    names
        .filter_map(|name| written.get(name).copied())
        .collect()
}

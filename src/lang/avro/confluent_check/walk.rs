//! Walks two schemas side by side.
//!
//! Each member of a reader's union is tried in turn, so the walk also compares types that turn out
//! to be irrelevant. Flaws are therefore stored per pair of named types, and only those reachable
//! from the root are collected at the end.

use std::cell::OnceCell;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::mismatch::{AvroMismatch, AvroMismatchKind, IncompatiblePart, IncompatiblePlace};
use crate::lang::avro::compare::budget::AvroBudget;
use crate::lang::avro::compare::matching::AvroMatching;
use crate::lang::avro::compiler::{AvroField, AvroKind, AvroSchema, AvroType, TypeId};
use crate::lang::avro::stack::MAX_DEPTH;
use crate::model::{Direction, OldNew, WriterReader};

/// Bounds time and memory for unions of thousands of types, where every pair is compared.
const MAX_STEPS: usize = 4_000_000;

/// Bounds the size of the result. A single incompatibility is enough for the verdict.
const MAX_INCOMPATIBILITIES: usize = 10_000;

/// Returns all incompatibilities, or `None` if a limit was reached. Requires a large stack.
pub(super) fn incompatibilities(
    versions: OldNew<&AvroSchema>,
    direction: Direction,
) -> Option<Vec<AvroMismatch>> {
    let schemas = WriterReader::from_versions(versions, direction);
    let mut walk = CompatibilityWalk {
        schemas,
        direction,
        renamed_records: OnceCell::new(),
        flaws_by_types: HashMap::default(),
        steps: 0,
        depth: 0,
    };
    let roots = schemas.map(|schema| schema.root);
    let place = IncompatiblePlace {
        types: roots,
        part: IncompatiblePart::Root,
    };
    let flaws = walk.compare(roots, place)?;
    Some(walk.trace_to_causes(flaws))
}

/// A potential [`AvroMismatch`]. Holds only IDs, because most flaws are discarded.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Flaw {
    cause: FlawCause,
    /// Whether the flaw is inside a member of the reader's union.
    is_in_union: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum FlawCause {
    Here(AvroMismatchKind, IncompatiblePlace),
    /// These named types have flaws of their own.
    Inside(WriterReader<TypeId>),
}

impl IncompatiblePlace {
    fn flaw(self, kind: AvroMismatchKind) -> Flaw {
        Flaw {
            cause: FlawCause::Here(kind, self),
            is_in_union: false,
        }
    }
}

/// The state of a walk. Methods return the flaws in a pair of types, or `None` if they hit a limit.
struct CompatibilityWalk<'a> {
    schemas: WriterReader<&'a AvroSchema>,
    direction: Direction,
    /// The records that were renamed. Computed lazily, since they are only needed to explain a
    /// missing union member.
    renamed_records: OnceCell<HashSet<OldNew<TypeId>>>,
    /// Cached flaws for each pair of named types. A pair still in progress has an empty entry, so
    /// that the walk terminates on recursive records.
    flaws_by_types: HashMap<WriterReader<TypeId>, Vec<Flaw>>,
    steps: usize,
    depth: usize,
}

impl CompatibilityWalk<'_> {
    /// Compares a writer type with a reader type. A mismatch is attributed to `place`, which is the
    /// enclosing field or the root.
    fn compare(
        &mut self,
        ids: WriterReader<TypeId>,
        place: IncompatiblePlace,
    ) -> Option<Vec<Flaw>> {
        self.steps += 1;
        if self.depth == MAX_DEPTH || self.steps > MAX_STEPS {
            return None;
        }

        self.depth += 1;
        let flaws = self.compare_by_kind(ids, place);
        self.depth -= 1;
        flaws
    }

    /// Dispatches on the kinds of the two types. Returns an empty list if they are compatible.
    fn compare_by_kind(
        &mut self,
        ids: WriterReader<TypeId>,
        place: IncompatiblePlace,
    ) -> Option<Vec<Flaw>> {
        let types = self.schemas.types(ids);
        match (&types.writer.kind, &types.reader.kind) {
            // The data can contain any member of the writer's union.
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
            _ if !have_matching_kinds(types) => Some(vec![place.flaw(AvroMismatchKind::Type)]),
            (AvroKind::Primitive(_), _) => Some(Vec::new()),
            _ => self.compare_named_types(ids),
        }
    }

    /// Looks for a compatible member in the reader's union. If there is none, returns the flaws of
    /// the first member with a matching kind and name, since that is the member that was edited.
    fn compare_with_members(
        &mut self,
        writer: TypeId,
        members: &[TypeId],
        place: IncompatiblePlace,
    ) -> Option<Vec<Flaw>> {
        self.steps += members.len();

        let mut first_flaws = None;
        for &reader in members {
            let ids = WriterReader { writer, reader };
            let types = self.schemas.types(ids);
            if !have_matching_kinds(types) || !have_matching_names(types) {
                continue;
            }
            let flaws = self.compare(ids, place)?;
            if flaws.is_empty() {
                return Some(flaws);
            }
            first_flaws.get_or_insert(flaws);
        }

        let mut flaws =
            first_flaws.unwrap_or_else(|| vec![self.missing_member(writer, members, place)]);
        for flaw in &mut flaws {
            flaw.is_in_union = true;
        }
        Some(flaws)
    }

    /// Creates the flaw for a writer type that matches no member of the reader's union. The flaw
    /// points at the record's name if the record was renamed, and at the union otherwise.
    fn missing_member(&self, writer: TypeId, members: &[TypeId], place: IncompatiblePlace) -> Flaw {
        let versions = self.schemas.versions(self.direction);
        let renamed = self.renamed_records.get_or_init(|| {
            let matching = AvroMatching::new(versions, &mut AvroBudget::default());
            matching
                .renames()
                .filter(|&ids| versions.types(ids).old.kind.is_record())
                .collect()
        });
        for &reader in members {
            let types = WriterReader { writer, reader };
            if renamed.contains(&types.versions(self.direction)) {
                let part = IncompatiblePart::Name;
                return IncompatiblePlace { types, part }.flaw(AvroMismatchKind::Name);
            }
        }
        place.flaw(AvroMismatchKind::UnionMember)
    }

    /// Compares two records, enums or fixed types, visiting each pair only once.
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

    /// Compares the names, sizes, symbols and fields of two named types of the same kind. Checks
    /// that do not apply to that kind are no-ops.
    fn compare_definitions(&mut self, ids: WriterReader<TypeId>) -> Option<Vec<Flaw>> {
        let types = self.schemas.types(ids);
        let kinds = types.map(|avro_type| &avro_type.kind);
        let flaw = |kind, part| IncompatiblePlace { types: ids, part }.flaw(kind);
        self.steps += kinds.writer.member_names().count() + kinds.reader.member_names().count();

        let mut flaws = Vec::new();
        if !have_matching_names(types) {
            flaws.push(flaw(AvroMismatchKind::Name, IncompatiblePart::Name));
        }
        if kinds.writer.fixed_size() != kinds.reader.fixed_size() {
            flaws.push(flaw(AvroMismatchKind::Size, IncompatiblePart::Size));
        }
        for index in unreadable_symbols(kinds) {
            let symbol = IncompatiblePart::Symbol(index);
            flaws.push(flaw(AvroMismatchKind::MissingSymbol, symbol));
        }
        flaws.extend(self.compare_fields(ids)?);
        Some(flaws)
    }

    /// Checks that each reader field gets a value, either from exactly one writer field of a
    /// compatible type or from its default. Extra writer fields are ignored.
    fn compare_fields(&mut self, ids: WriterReader<TypeId>) -> Option<Vec<Flaw>> {
        let fields = self.schemas.types(ids).map(|record| record.kind.fields());
        let names = fields.writer.iter().map(|field| &*field.name);
        let writer_indices: HashMap<&str, usize> = names.zip(0..).collect();

        let mut flaws = Vec::new();
        for (index, field) in fields.reader.iter().enumerate() {
            self.steps += field.aliases.len();
            let matches = matching_fields(field, &writer_indices);
            let place = IncompatiblePlace {
                types: ids,
                part: IncompatiblePart::Field(WriterReader {
                    writer: matches.first().copied(),
                    reader: Some(index),
                }),
            };

            match matches[..] {
                [] if field.default.is_some() => {}
                [] => flaws.push(place.flaw(AvroMismatchKind::MissingDefault)),
                [only] => {
                    let field_types = WriterReader {
                        writer: fields.writer[only].type_id,
                        reader: field.type_id,
                    };
                    flaws.extend(self.compare(field_types, place)?);
                }
                _ => flaws.push(place.flaw(AvroMismatchKind::AmbiguousAlias)),
            }
        }
        Some(flaws)
    }

    /// Follows the top-level flaws through named types and describes each root cause. Stops at
    /// [`MAX_INCOMPATIBILITIES`].
    fn trace_to_causes(&self, top_level: Vec<Flaw>) -> Vec<AvroMismatch> {
        let direction = self.direction;
        let versions = self.schemas.versions(direction);

        let mut found = Vec::new();
        let mut pending = top_level;
        let mut seen = HashSet::default();
        while let Some(flaw) = pending.pop()
            && found.len() < MAX_INCOMPATIBILITIES
        {
            // A named type can be used in many places, so skip flaws that were already visited.
            if !seen.insert(flaw) {
                continue;
            }
            match flaw.cause {
                FlawCause::Here(kind, place) => found.push(AvroMismatch {
                    kind,
                    element: place.element(versions, direction),
                    change: place.change(versions, direction),
                    offsets: place.offsets(versions, direction),
                    is_in_union: flaw.is_in_union,
                }),
                FlawCause::Inside(ids) => {
                    // Push in reverse so that flaws are popped in order.
                    for inner in self.flaws_by_types[&ids].iter().rev() {
                        pending.push(Flaw {
                            cause: inner.cause,
                            is_in_union: flaw.is_in_union || inner.is_in_union,
                        });
                    }
                }
            }
        }
        found
    }
}

/// Returns the indices of the writer's symbols that the reader cannot read. An enum with a default
/// can read any symbol.
fn unreadable_symbols(kinds: WriterReader<&AvroKind>) -> Vec<usize> {
    if kinds.reader.default_symbol().is_some() {
        return Vec::new();
    }
    let known: HashSet<_> = kinds.reader.symbols().iter().collect();
    let symbols = kinds.writer.symbols().iter();
    symbols
        .positions(|symbol| !known.contains(symbol))
        .collect()
}

/// Whether both types are of the same kind, or the writer's primitive is promotable to the
/// reader's.
fn have_matching_kinds(types: WriterReader<&AvroType>) -> bool {
    types.writer.kind.keyword() == types.reader.kind.keyword()
        || types.writer.promotes_to(types.reader)
}

/// Whether the types are unnamed, share a short name, or are linked by a reader alias.
fn have_matching_names(types: WriterReader<&AvroType>) -> bool {
    let Some(names) = types.map(AvroType::full_name).both() else {
        return true;
    };
    let WriterReader { writer, reader } = types;

    // An alias such as `.Order` gets the reader's namespace when the registry prints the schema.
    let can_be_alias = names.writer.contains('.') || !names.reader.contains('.');
    writer.short_name() == reader.short_name() || (can_be_alias && reader.has_alias(names.writer))
}

/// Returns the indices of the writer fields that match a reader field by name or alias.
fn matching_fields(field: &AvroField, writer_indices: &HashMap<&str, usize>) -> Vec<usize> {
    let aliases = field.aliases.iter().map(|alias| &**alias).unique();
    let names = std::iter::once(&*field.name).chain(aliases);
    names
        .filter_map(|name| writer_indices.get(name).copied())
        .collect()
}

//! Walks two schemas side by side to determine readability, mirroring Avro's own check (section 4
//! of the contract).
//!
//! The reader selects a union member by comparing every record in the union, so the walk also
//! visits pairs that turn out to be irrelevant. Only pairs reachable from the root are kept.

use std::collections::{HashMap, HashSet};

use super::endless::endless_types;
use super::problem::ProblemKind;
use super::resolution::{
    ENDLESS, Fault, LeafUse, RecordPair, RecordPairId, RecordUse, Resolution, UseSite,
};
use crate::lang::avro::compiler::{
    AvroField, AvroKind, AvroSchema, DefaultChecker, DefaultCriterion, TypeId, TypeRelation,
};
use crate::lang::avro::stack::MAX_DEPTH;
use crate::model::WriterReader;

/// Bounds time and memory for unions of thousands of records, where every pair is compared.
const MAX_STEPS: usize = 4_000_000;

/// The fixed cost of comparing a pair of records.
const STEPS_PER_PAIR: usize = 20;

/// The number of union members scanned per step.
const MEMBERS_PER_STEP: usize = 16;

/// Maps each writer type to the reader type that reads it. Does not apply aliases.
pub(super) fn resolve<'a>(writer: &'a AvroSchema, reader: &'a AvroSchema) -> Resolution<'a> {
    let schemas = WriterReader { writer, reader };

    let mut resolution = AvroResolver::walk(schemas).resolution;
    resolution.finish();
    resolution
}

/// A type that a written value can have, and the type that reads it. Neither is a union.
#[derive(Clone, Copy, Debug)]
pub(in crate::lang::avro) struct ReadBranch {
    pub writer: TypeId,
    /// `None` if the value cannot be read.
    pub reader: Option<TypeId>,
}

impl ReadBranch {
    pub fn ids(self) -> Option<WriterReader<TypeId>> {
        Some(WriterReader {
            writer: self.writer,
            reader: self.reader?,
        })
    }
}

/// The state of resolving a writer schema against a reader schema.
pub(super) struct AvroResolver<'a> {
    schemas: WriterReader<&'a AvroSchema>,
    resolution: Resolution<'a>,
    /// Record pairs whose comparison is finished or in progress.
    known_pairs: HashMap<WriterReader<TypeId>, RecordPairId>,
    /// Enum pairs whose symbols have already been charged to `steps`.
    counted_enums: HashSet<WriterReader<TypeId>>,
    /// Caches which types have the same shape and short names.
    alike: TypeRelation<'a>,
    reader_defaults: DefaultChecker<'a>,
    /// Flags each type that is or contains a type with no finite value.
    is_endless: WriterReader<Vec<bool>>,
    /// The work done so far, limited by [`MAX_STEPS`].
    steps: usize,
    depth: usize,
}

impl<'a> AvroResolver<'a> {
    /// Recursively resolves the root types.
    pub(super) fn walk(schemas: WriterReader<&'a AvroSchema>) -> Self {
        let WriterReader { writer, reader } = schemas;
        let mut resolver = Self {
            schemas,
            resolution: Resolution::new(schemas),
            known_pairs: HashMap::new(),
            counted_enums: HashSet::new(),
            alike: TypeRelation::alike(writer, reader),
            reader_defaults: DefaultChecker::new(reader, DefaultCriterion::CanBeWritten),
            is_endless: schemas.map(endless_types),
            steps: 0,
            depth: 0,
        };

        let roots = schemas.map(|schema| schema.root);
        resolver.visit(roots, UseSite::top_level());
        resolver
    }

    /// Returns a branch for the writer's type, or one per member if it is a union. Returns `None`
    /// if a limit is exceeded.
    pub(super) fn branches(&mut self, ids: WriterReader<TypeId>) -> Option<Vec<ReadBranch>> {
        let types = self.schemas.types(ids);
        let members = types.reader.kind.members();
        let is_positional = self.matches_by_position(ids);

        let mut branches = Vec::new();
        for (index, writer) in self.schemas.writer.alternatives(ids.writer).enumerate() {
            let reader = if is_positional {
                members.get(index).copied()
            } else if types.reader.kind.is_union() {
                self.choose_member(writer, members)
            } else {
                Some(ids.reader)
            };
            let reader =
                reader.filter(|&reader| self.can_start_reading(WriterReader { writer, reader }));
            branches.push(ReadBranch { writer, reader });
        }
        (!self.resolution.is_incomplete).then_some(branches)
    }

    /// Whether the types match shallowly. Records always do, since faults are attributed to their
    /// fields.
    fn can_start_reading(&mut self, ids: WriterReader<TypeId>) -> bool {
        self.known_pairs.contains_key(&ids) || self.visit(ids, UseSite::top_level())
    }

    /// Whether Avro matches the members of two unions by position, which it does if they have the
    /// same shapes in the same order.
    fn matches_by_position(&mut self, ids: WriterReader<TypeId>) -> bool {
        self.schemas.types(ids).reader.kind.is_union()
            && self.alike.are_related(ids.writer, ids.reader)
    }

    /// Resolves a writer type against a reader type and records every fault.
    ///
    /// Returns whether the types match shallowly: `array<int>` matches `array<string>`, even though
    /// the items do not. Once a limit is exceeded, everything matches and the resolution is marked
    /// incomplete.
    fn visit(&mut self, ids: WriterReader<TypeId>, node: UseSite) -> bool {
        self.steps += 1;
        if self.depth == MAX_DEPTH || self.steps > MAX_STEPS {
            self.resolution.is_incomplete = true;
            return true;
        }

        self.depth += 1;
        let fits = self.visit_by_kind(ids, node);
        self.depth -= 1;
        fits
    }

    /// Dispatches on the kinds of the two types and returns whether they match shallowly. Nested
    /// faults are recorded but do not affect the result.
    fn visit_by_kind(&mut self, ids: WriterReader<TypeId>, node: UseSite) -> bool {
        let types = self.schemas.types(ids);
        match (&types.writer.kind, &types.reader.kind) {
            (AvroKind::Union(_), _) => {
                self.visit_writer_union(ids, node);
                true
            }
            (_, AvroKind::Union(members)) => self.visit_reader_union(ids.writer, members, node),
            (&AvroKind::Array(writer), &AvroKind::Array(reader))
            | (&AvroKind::Map(writer), &AvroKind::Map(reader)) => {
                self.visit(WriterReader { writer, reader }, node.nested());
                true
            }
            (AvroKind::Record(_), AvroKind::Record(_)) => self.visit_records(ids, node),
            (AvroKind::Fixed(_), AvroKind::Fixed(_)) => self.visit_fixed_types(ids, node),
            (AvroKind::Enum { .. }, AvroKind::Enum { .. }) => self.visit_enums(ids, node),
            (AvroKind::Primitive(_), AvroKind::Primitive(_)) => self.visit_primitives(ids, node),
            (AvroKind::Reference(writer), AvroKind::Reference(reader)) if writer == reader => true,
            _ => {
                self.add_fault(Fault::mismatch(node));
                false
            }
        }
    }

    /// Resolves every member of the writer's union, because any of them can be in the data.
    fn visit_writer_union(&mut self, ids: WriterReader<TypeId>, node: UseSite) {
        let types = self.schemas.types(ids);
        let members = types.map(|avro_type| avro_type.kind.members());

        if self.matches_by_position(ids) {
            for (&writer, &reader) in members.writer.iter().zip(members.reader) {
                self.visit(WriterReader { writer, reader }, node.nested());
            }
            return;
        }

        // Otherwise, resolve each member against the reader's whole type.
        let member_node = UseSite {
            writer_union: Some(ids.writer),
            ..node.nested()
        };
        for &member in members.writer {
            let member_ids = WriterReader {
                writer: member,
                reader: ids.reader,
            };
            self.visit(member_ids, member_node);
        }
    }

    /// Resolves a type against the reader union member that Avro selects. Returns `false` if there
    /// is none.
    fn visit_reader_union(&mut self, writer: TypeId, members: &[TypeId], node: UseSite) -> bool {
        let Some(reader) = self.choose_member(writer, members) else {
            self.add_fault(Fault::mismatch(node));
            return false;
        };
        self.visit(WriterReader { writer, reader }, node.nested());
        true
    }

    /// Selects the reader union member for a writer type.
    ///
    /// In order of preference:
    ///
    /// 1. the member of the same kind and, for named types, with the same full name;
    /// 2. a record with compatible fields: the last with the same short name, or else the first;
    /// 3. the first member that the type can be promoted to.
    fn choose_member(&mut self, writer: TypeId, members: &[TypeId]) -> Option<TypeId> {
        let writer_type = &self.schemas.writer.types[writer];
        let reader_types = &self.schemas.reader.types;

        self.steps += members.len() / MEMBERS_PER_STEP;

        let mut fitting_record = None;
        for &reader in members {
            let reader_type = &reader_types[reader];
            if reader_type.kind.keyword() != writer_type.kind.keyword() {
                continue;
            }
            if self.steps > MAX_STEPS {
                // Give up, but still return a member, since `None` would be reported as a fault.
                self.resolution.is_incomplete = true;
                return Some(reader);
            }
            if reader_type.full_name() == writer_type.full_name() {
                return Some(reader);
            }

            if writer_type.kind.is_record() {
                let pair = self.compare_records(WriterReader { writer, reader });
                let is_preferred = fitting_record.is_none()
                    || reader_type.short_name() == writer_type.short_name();
                if is_preferred && self.resolution.pairs[pair].fits_at_a_glance {
                    fitting_record = Some(reader);
                }
            }
        }

        fitting_record.or_else(|| {
            let mut members = members.iter().copied();
            members.find(|&reader| writer_type.promotes_to(&reader_types[reader]))
        })
    }

    /// Resolves two fixed types, which match if they have the same short name and size.
    fn visit_fixed_types(&mut self, ids: WriterReader<TypeId>, node: UseSite) -> bool {
        let WriterReader { writer, reader } = self.schemas.types(ids);
        let has_same_size = writer.kind.fixed_size() == reader.kind.fixed_size();

        if has_same_size && writer.short_name() == reader.short_name() {
            self.resolution.leaves.push(LeafUse { node, ids });
            return true;
        }

        // If the name is unchanged, blame the definition rather than the field that uses it.
        if writer.full_name() == reader.full_name() {
            self.add_fault(Fault {
                node,
                kind: ProblemKind::Type,
                resized: Some(ids),
            });
        } else {
            self.add_fault(Fault::mismatch(node));
        }
        false
    }

    /// Resolves two enums, which match if they have the same short name, regardless of symbols.
    fn visit_enums(&mut self, ids: WriterReader<TypeId>, node: UseSite) -> bool {
        let WriterReader { writer, reader } = self.schemas.types(ids);
        if writer.short_name() != reader.short_name() {
            self.add_fault(Fault::mismatch(node));
            return false;
        }

        // The enums' symbols are compared in a later stage, once per pair. Add them to `steps` now,
        // so that `MAX_STEPS` also bounds that stage.
        if self.counted_enums.insert(ids) {
            self.steps += writer.kind.symbols().len() + reader.kind.symbols().len();
        }
        self.resolution.leaves.push(LeafUse { node, ids });
        true
    }

    /// Resolves two primitives, which match if they are equal or the writer's is promotable.
    fn visit_primitives(&mut self, ids: WriterReader<TypeId>, node: UseSite) -> bool {
        let WriterReader { writer, reader } = self.schemas.types(ids);
        let is_promoted = writer.promotes_to(reader);
        if !is_promoted && writer.kind.keyword() != reader.kind.keyword() {
            self.add_fault(Fault::mismatch(node));
            return false;
        }

        // Properties include logical types, which determine how a value is interpreted.
        let has_properties = !writer.properties.is_empty() || !reader.properties.is_empty();
        if is_promoted || has_properties {
            self.resolution.leaves.push(LeafUse { node, ids });
        }
        true
    }

    /// Resolves two records, ignoring their names. Returns `false` if the reader is missing a
    /// required default. Faults in common fields are recorded but do not affect the result.
    fn visit_records(&mut self, ids: WriterReader<TypeId>, node: UseSite) -> bool {
        let pair = self.compare_records(ids);
        self.resolution.record_uses.push(RecordUse { node, pair });
        !self.resolution.pairs[pair].lacks_default
    }

    /// Compares the fields of two records, visiting each pair only once. Returns the ID of the pair
    /// that holds the result.
    fn compare_records(&mut self, ids: WriterReader<TypeId>) -> RecordPairId {
        if let Some(&pair) = self.known_pairs.get(&ids) {
            return pair;
        }

        // Register the pair first, so that the walk terminates on recursive records.
        let pair = self.resolution.pairs.len();
        self.resolution.pairs.push(RecordPair::new(ids));
        self.known_pairs.insert(ids, pair);

        self.compare_fields(pair);
        pair
    }

    /// Matches fields by name and records a fault for each field that cannot be read.
    fn compare_fields(&mut self, pair: RecordPairId) {
        let records = self.resolution.records(pair);
        let fields = records.map(|record| record.kind.fields());
        self.steps += fields.writer.len() + fields.reader.len() + STEPS_PER_PAIR;

        // Common fields are removed below, leaving the reader-only fields.
        let mut remaining_in_reader = indices_by_name(fields.reader);

        for (writer, writer_field) in fields.writer.iter().enumerate() {
            match remaining_in_reader.remove(&*writer_field.name) {
                Some(reader) => self.visit_common_field(pair, WriterReader { writer, reader }),
                None => self.visit_writer_only_field(pair, writer, writer_field),
            }
        }

        for (reader, reader_field) in fields.reader.iter().enumerate() {
            if remaining_in_reader.contains_key(&*reader_field.name) {
                self.visit_reader_only_field(pair, reader, reader_field);
            }
        }
    }

    fn visit_common_field(&mut self, pair: RecordPairId, indices: WriterReader<usize>) {
        let records = self.resolution.records(pair);
        let ids = records
            .zip(indices)
            .map(|(record, index)| record.kind.fields()[index].type_id);

        let fits = self.visit(ids, UseSite::field(pair, indices.map(Some)));
        if !fits {
            self.resolution.pairs[pair].fits_at_a_glance = false;
        }
    }

    /// Records a writer-only field. The reader skips it, which fails only if the type has no finite
    /// value.
    fn visit_writer_only_field(&mut self, pair: RecordPairId, index: usize, field: &AvroField) {
        self.resolution.pairs[pair].unmatched.writer.push(index);

        if self.is_endless.writer[field.type_id] {
            let indices = WriterReader {
                writer: Some(index),
                reader: None,
            };
            self.add_fault(Fault::new(UseSite::field(pair, indices), ENDLESS));
        }
    }

    /// Records a reader-only field. It is absent from the data, so it needs a valid default.
    fn visit_reader_only_field(&mut self, pair: RecordPairId, index: usize, field: &AvroField) {
        self.resolution.pairs[pair].unmatched.reader.push(index);

        let Some(mut kind) = self.default_problem(field) else {
            return;
        };
        let record_pair = &mut self.resolution.pairs[pair];

        // Avro stops at the first field without a default and never inspects later defaults, so
        // treat an invalid one as merely missing.
        if kind == ProblemKind::InvalidDefault && record_pair.lacks_default {
            kind = ProblemKind::MissingDefault;
        }

        if kind == ProblemKind::MissingDefault {
            record_pair.lacks_default = true;
            record_pair.fits_at_a_glance = false;
        }

        let indices = WriterReader {
            writer: None,
            reader: Some(index),
        };
        self.add_fault(Fault::new(UseSite::field(pair, indices), kind));
    }

    /// Returns the problem with a reader field's default, or `None` if the default is usable.
    fn default_problem(&mut self, field: &AvroField) -> Option<ProblemKind> {
        let Some(default) = &field.default else {
            return Some(ProblemKind::MissingDefault);
        };
        if !self.reader_defaults.is_valid(default, field.type_id) {
            return Some(ProblemKind::InvalidDefault);
        }
        if self.is_endless.reader[field.type_id] {
            return Some(ENDLESS);
        }
        None
    }

    fn add_fault(&mut self, fault: Fault) {
        self.resolution.faults.push(fault);
    }
}

pub(super) fn indices_by_name(fields: &[AvroField]) -> HashMap<&str, usize> {
    fields
        .iter()
        .enumerate()
        .map(|(index, field)| (&*field.name, index))
        .collect()
}

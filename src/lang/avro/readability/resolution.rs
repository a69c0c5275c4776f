//! The mapping from writer types to reader types, and any failures.
//!
//! [`super::read`] builds it, and later stages turn it into problems.

use super::endless;
use super::problem::{ProblemKind, ResolutionFailure};
use super::trigger::{FieldPair, Trigger, TriggerValue};
use crate::lang::avro::compiler::{AvroDeclaration, AvroField, AvroSchema, AvroType, TypeId};
use crate::model::{Change, Direction, OldNew, WriterReader};

/// An index into [`Resolution::pairs`].
pub(super) type RecordPairId = usize;

/// The synthetic entry in [`Resolution::pairs`] for the top level. If the root types are records,
/// they get a separate entry.
pub(super) const TOP_LEVEL: RecordPairId = 0;

/// The problem with a record that has no finite value.
pub(super) const ENDLESS: ProblemKind = ProblemKind::Unresolvable(ResolutionFailure::Endless);

/// The result of resolving a writer schema against a reader schema.
pub(super) struct Resolution<'a> {
    pub(super) schemas: WriterReader<&'a AvroSchema>,
    /// All pairs of records that were compared, after the entry for [`TOP_LEVEL`].
    pub(super) pairs: Vec<RecordPair>,
    /// The pairs used when reading data, including [`TOP_LEVEL`]. Excludes pairs that were only
    /// tried as union members and not selected.
    pub(super) reached: Vec<RecordPairId>,
    /// Where each pair of records is used.
    pub(super) record_uses: Vec<RecordUse>,
    /// Leaf type pairs whose values can change silently: enums, fixed types, and primitives that
    /// are promoted or have properties.
    pub(super) leaves: Vec<LeafUse>,
    /// Failures of Avro's own check.
    pub(super) faults: Vec<Fault>,
    /// Whether the walk hit a limit and stopped early.
    pub(super) is_incomplete: bool,
}

impl<'a> Resolution<'a> {
    /// Creates a resolution containing only the top-level entry.
    pub(super) fn new(schemas: WriterReader<&'a AvroSchema>) -> Self {
        let roots = schemas.map(|schema| schema.root);
        Self {
            schemas,
            pairs: vec![RecordPair::new(roots)],
            reached: Vec::new(),
            record_uses: Vec::new(),
            leaves: Vec::new(),
            faults: Vec::new(),
            is_incomplete: false,
        }
    }

    pub(super) fn records(&self, pair: RecordPairId) -> WriterReader<&'a AvroType> {
        self.schemas.types(self.pairs[pair].ids)
    }

    /// Returns the record pairs used when reading data, excluding [`TOP_LEVEL`].
    pub(super) fn reached_records(&self) -> impl Iterator<Item = RecordPairId> {
        let reached = self.reached.iter().copied();
        reached.filter(|&pair| pair != TOP_LEVEL)
    }

    /// Returns the new version's declaration at `node`: a field, or the schema itself at the top
    /// level. Returns `None` for a removed field.
    pub(super) fn new_declaration(
        &self,
        node: UseSite,
        direction: Direction,
    ) -> Option<AvroDeclaration> {
        if node.is_top_level() {
            return Some(AvroDeclaration::Schema);
        }
        Some(AvroDeclaration::Field {
            record: self.pairs[node.owner].ids.in_new_version(direction),
            index: node.field_indices.in_new_version(direction)?,
        })
    }

    /// Returns the change to the whole type of a field or the root. The `declared` schemas have no aliases applied.
    pub(super) fn type_change(
        &self,
        node: UseSite,
        declared: WriterReader<&AvroSchema>,
        direction: Direction,
    ) -> Change {
        let ids = if node.is_top_level() {
            declared.map(|schema| Some(schema.root))
        } else {
            let fields = node.fields_in(declared.types(self.pairs[node.owner].ids));
            fields.map(|field| Some(field?.type_id))
        };
        declared
            .versions(direction)
            .type_change(ids.versions(direction))
    }

    /// Returns each pair of records, enums or fixed types that a field compares, along with some primitives.
    pub(super) fn field_uses(&self, direction: Direction) -> Vec<FieldUse> {
        let records = self.record_uses.iter();
        let records = records.map(|used| (used.node, self.pairs[used.pair].ids));
        let leaves = self.leaves.iter().map(|leaf| (leaf.node, leaf.ids));
        let faults = self.faults.iter();
        let resized = faults.filter_map(|fault| Some((fault.node, fault.resized?)));

        let uses = records.chain(leaves).chain(resized);
        uses.filter_map(|(node, types)| {
            Some(FieldUse {
                records: self.pairs[node.owner].ids.versions(direction),
                indices: node.field_indices.versions(direction).both()?,
                types: types.versions(direction),
            })
        })
        .collect()
    }

    pub(super) fn trigger(&self, node: UseSite, value: TriggerValue) -> Trigger {
        let field = FieldPair {
            records: self.pairs[node.owner].ids,
            indices: node.field_indices,
        };
        Trigger {
            field: (!node.is_top_level()).then_some(field),
            value,
        }
    }

    /// Finalizes the resolution after all record pairs have been compared.
    pub(super) fn finish(&mut self) {
        self.reject_endless_pairs();
        let is_reached = self.mark_reached();
        self.drop_unreached(&is_reached);
    }

    /// Adds a fault for each field with no finite value. This happens when its type reaches a
    /// record that contains itself in both schemas, with no union, array or map in between.
    fn reject_endless_pairs(&mut self) {
        let direct_uses = self
            .record_uses
            .iter()
            .filter(|record_use| record_use.node.is_direct);

        // Maps each record pair to the pairs used directly as its field types.
        let mut inner_pairs = vec![Vec::new(); self.pairs.len()];
        for RecordUse { node, pair } in direct_uses.clone() {
            inner_pairs[node.owner].push(*pair);
        }
        let is_endless = endless::leads_to_cycle(&inner_pairs);

        for RecordUse { node, pair } in direct_uses {
            if is_endless[*pair] && !node.is_top_level() {
                self.faults.push(Fault::new(*node, ENDLESS));
            }
        }
    }

    /// Fills `reached` with the record pairs reachable from the top level. Returns a reachability
    /// flag for each entry in `pairs`.
    fn mark_reached(&mut self) -> Vec<bool> {
        // Maps each record pair to the pairs used anywhere in its fields.
        let mut inner_pairs = vec![Vec::new(); self.pairs.len()];
        for RecordUse { node, pair } in &self.record_uses {
            inner_pairs[node.owner].push(*pair);
        }

        let mut is_reached = vec![false; self.pairs.len()];
        let mut pending = vec![TOP_LEVEL];
        while let Some(pair) = pending.pop() {
            if !is_reached[pair] {
                is_reached[pair] = true;
                self.reached.push(pair);
                pending.extend(&inner_pairs[pair]);
            }
        }
        is_reached
    }

    /// Discards results for unreachable record pairs, which were only compared to select a union
    /// member.
    fn drop_unreached(&mut self, is_reached: &[bool]) {
        // Avro rejects a default that it cannot encode, even if the field's record is never read.
        self.faults.retain(|fault| {
            is_reached[fault.node.owner] || fault.kind == ProblemKind::InvalidDefault
        });
        self.record_uses
            .retain(|record_use| is_reached[record_use.node.owner]);
        self.leaves.retain(|leaf| is_reached[leaf.node.owner]);
    }
}

/// A writer record and the reader record it was compared with.
pub(super) struct RecordPair {
    pub(super) ids: WriterReader<TypeId>,
    /// Whether the records' immediate fields are compatible, ignoring nested types. Union member
    /// selection uses this test (section 4 of the contract). Starts as `true` and is cleared at the
    /// first failing field.
    pub(super) fits_at_a_glance: bool,
    /// Whether a reader-only field has no default.
    pub(super) lacks_default: bool,
    /// The indices of the fields with no counterpart in the other record.
    pub(super) unmatched: WriterReader<Vec<usize>>,
}

impl RecordPair {
    pub(super) fn new(ids: WriterReader<TypeId>) -> Self {
        Self {
            ids,
            fits_at_a_glance: true,
            lacks_default: false,
            unmatched: WriterReader::default(),
        }
    }
}

/// Where a pair of types is used: in a field of a pair of records, or at the top level.
#[derive(Clone, Copy)]
pub(super) struct UseSite {
    /// The record pair that contains the field, or [`TOP_LEVEL`].
    pub(super) owner: RecordPairId,
    /// The field's index in each record that contains it. Both are `None` at the top level.
    pub(super) field_indices: WriterReader<Option<usize>>,
    /// Whether the types are used directly, rather than inside a union, array or map.
    pub(super) is_direct: bool,
    /// The writer's union, if the reader has to choose a type for each of its members.
    pub(super) writer_union: Option<TypeId>,
}

impl UseSite {
    pub(super) fn top_level() -> Self {
        Self::field(TOP_LEVEL, WriterReader::default())
    }

    pub(super) fn field(owner: RecordPairId, field_indices: WriterReader<Option<usize>>) -> Self {
        Self {
            owner,
            field_indices,
            is_direct: true,
            writer_union: None,
        }
    }

    /// Returns the node for the contents of a union, array or map at this node.
    pub(super) fn nested(self) -> Self {
        Self {
            is_direct: false,
            ..self
        }
    }

    /// Returns whether the node is outside any record.
    pub(super) fn is_top_level(self) -> bool {
        self.owner == TOP_LEVEL
    }

    /// Looks up this node's field in the `owner` records. A side without the field is `None`.
    pub(super) fn fields_in(
        self,
        records: WriterReader<&AvroType>,
    ) -> WriterReader<Option<&AvroField>> {
        let indices = self.field_indices;
        let fields = records.map(|record| record.kind.fields());
        WriterReader {
            writer: indices.writer.map(|index| &fields.writer[index]),
            reader: indices.reader.map(|index| &fields.reader[index]),
        }
    }
}

pub(super) struct RecordUse {
    pub(super) node: UseSite,
    pub(super) pair: RecordPairId,
}

/// A use of a pair of enums, fixed types or primitives.
pub(super) struct LeafUse {
    pub(super) node: UseSite,
    pub(super) ids: WriterReader<TypeId>,
}

/// A field in which one of two types is read as the other, possibly inside a union, array or map.
#[derive(Clone, Copy, Debug)]
pub(in crate::lang::avro) struct FieldUse {
    /// The records that contain the field.
    pub records: OldNew<TypeId>,
    /// The field's index in each record.
    pub indices: OldNew<usize>,
    pub types: OldNew<TypeId>,
}

/// A failure of Avro's own check.
pub(super) struct Fault {
    pub(super) node: UseSite,
    pub(super) kind: ProblemKind,
    /// The two versions of a fixed type, if the fault is a size change.
    pub(super) resized: Option<WriterReader<TypeId>>,
}

impl Fault {
    pub(super) fn new(node: UseSite, kind: ProblemKind) -> Self {
        Self {
            node,
            kind,
            resized: None,
        }
    }

    /// Creates the fault for a type that the reader cannot read at all.
    pub(super) fn mismatch(node: UseSite) -> Self {
        match node.writer_union {
            Some(_) => Self::new(node, ProblemKind::UnionMember),
            None => Self::new(node, ProblemKind::Type),
        }
    }
}

//! Which type of the writer is read as which type of the reader, and where that fails.
//!
//! [`super::read`] works that out, and the modules after it turn it into problems.

use super::endless;
use super::problem::ProblemKind;
use super::trigger::{FieldPair, Trigger, TriggerValue};
use crate::lang::avro::schema::{AvroDeclaration, AvroField, AvroSchema, AvroType, TypeId};
use crate::model::{Direction, WriterReader};

/// An index into [`Resolution::pairs`].
pub(super) type RecordPairId = usize;

/// The entry of [`Resolution::pairs`] that stands for the top level of the schemas. It is not
/// really a pair of records: if the root types are records, they get an entry of their own.
pub(super) const TOP_LEVEL: RecordPairId = 0;

/// The problem with a record that has no finite value.
pub(super) const ENDLESS: ProblemKind =
    ProblemKind::Unresolvable("a record always contains itself");

/// The result of a walk through the schemas of a writer and a reader.
pub(super) struct Resolution<'a> {
    pub(super) schemas: WriterReader<&'a AvroSchema>,
    /// All pairs of records that were compared, after the entry for [`TOP_LEVEL`].
    pub(super) pairs: Vec<RecordPair>,
    /// The pairs that are used when data is read, including [`TOP_LEVEL`]. A pair is missing here
    /// if it was only compared to choose the member of a union, and was not chosen.
    pub(super) reached: Vec<RecordPairId>,
    /// Where each pair of records is used.
    pub(super) record_uses: Vec<RecordUse>,
    /// The pairs of types without parts whose values may change silently: enums, fixed types, and
    /// primitives that are promoted or have properties.
    pub(super) leaves: Vec<LeafUse>,
    /// What Avro's own check rejects.
    pub(super) faults: Vec<Fault>,
    /// Whether the walk exceeded a limit, and ended early.
    pub(super) is_incomplete: bool,
}

impl<'a> Resolution<'a> {
    /// Creates a resolution that only has the entry for the top level.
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

    /// Returns the two records of a pair.
    pub(super) fn records(&self, pair: RecordPairId) -> WriterReader<&'a AvroType> {
        self.schemas.types(self.pairs[pair].ids)
    }

    /// Returns the pairs of records that are used when data is read, without [`TOP_LEVEL`].
    pub(super) fn reached_records(&self) -> impl Iterator<Item = RecordPairId> {
        let reached = self.reached.iter().copied();
        reached.filter(|&pair| pair != TOP_LEVEL)
    }

    /// Returns the field of the new version at a node, or the schema at the top level. Returns
    /// `None` if only the old version has the field.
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

    /// Returns the trigger for a value at a node.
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

    /// Takes the last steps, which are only possible once all pairs of records have been compared.
    pub(super) fn finish(&mut self) {
        self.reject_endless_pairs();
        let is_reached = self.mark_reached();
        self.drop_unreached(&is_reached);
    }

    /// Adds a fault for each field whose value can never end, because its type leads to a record
    /// that contains itself in both schemas, with no union, array or map in between.
    fn reject_endless_pairs(&mut self) {
        let direct_uses = self
            .record_uses
            .iter()
            .filter(|record_use| record_use.node.is_direct);

        // For each pair of records, the pairs that are the types of its fields.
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

    /// Fills `reached` with the pairs of records that the top level uses, directly or through other
    /// records. Returns for each entry of `pairs` whether it is one of them.
    fn mark_reached(&mut self) -> Vec<bool> {
        // For each pair of records, the pairs that are used in its fields.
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

    /// Forgets what was found in the pairs of records that are never used to read data. They were
    /// only compared to choose the member of a union.
    fn drop_unreached(&mut self, is_reached: &[bool]) {
        // Avro rejects a default that cannot be written even if nothing uses its field.
        self.faults.retain(|fault| {
            is_reached[fault.node.owner] || fault.kind == ProblemKind::InvalidDefault
        });
        self.record_uses
            .retain(|record_use| is_reached[record_use.node.owner]);
        self.leaves.retain(|leaf| is_reached[leaf.node.owner]);
    }
}

/// A record of the writer, and one of the reader that it was compared with.
pub(super) struct RecordPair {
    pub(super) ids: WriterReader<TypeId>,
    /// Whether the reader's record can read the writer's, judging only by their own fields and not
    /// by what is nested in those. A union chooses among the records that fit in this way (section
    /// 4 of the contract). This starts as `true`, and is cleared at the first field that fails.
    pub(super) fits_at_a_glance: bool,
    /// Whether the reader has a field without a default that the writer lacks.
    pub(super) lacks_default: bool,
    /// The indices of the fields that the other record lacks.
    pub(super) unmatched: WriterReader<Vec<usize>>,
}

impl RecordPair {
    /// Creates a pair whose fields have not been compared yet. So far, it fits.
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
    /// The pair of records that has the field, or [`TOP_LEVEL`].
    pub(super) owner: RecordPairId,
    /// The index of the field in each record that has it. At the top level, neither has one.
    pub(super) field_indices: WriterReader<Option<usize>>,
    /// Whether the types are used as they are, rather than inside a union, array or map.
    pub(super) is_direct: bool,
    /// The writer's union, if the reader has to choose a type for each of its members.
    pub(super) writer_union: Option<TypeId>,
}

impl UseSite {
    /// Returns the node of the root types.
    pub(super) fn top_level() -> Self {
        Self::field(TOP_LEVEL, WriterReader::default())
    }

    /// Returns the node of a field's own type.
    pub(super) fn field(owner: RecordPairId, field_indices: WriterReader<Option<usize>>) -> Self {
        Self {
            owner,
            field_indices,
            is_direct: true,
            writer_union: None,
        }
    }

    /// Returns the node of the contents of a union, array or map that is used here.
    pub(super) fn nested(self) -> Self {
        Self {
            is_direct: false,
            ..self
        }
    }

    /// Returns whether the node is outside of all records.
    pub(super) fn is_top_level(self) -> bool {
        self.owner == TOP_LEVEL
    }

    /// Looks up this node's field in the two records that `owner` stands for. A side is `None` if
    /// its record lacks the field.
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

/// A use of a pair of records.
pub(super) struct RecordUse {
    pub(super) node: UseSite,
    pub(super) pair: RecordPairId,
}

/// A use of a pair of enums, fixed types or primitives.
pub(super) struct LeafUse {
    pub(super) node: UseSite,
    pub(super) ids: WriterReader<TypeId>,
}

/// A place at which Avro's own check fails.
pub(super) struct Fault {
    pub(super) node: UseSite,
    pub(super) kind: ProblemKind,
    /// The two versions of a fixed type, if the fault is that its size changed.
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

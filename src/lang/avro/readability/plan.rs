//! Records how a reader maps each writer type and field, so that individual values can be
//! converted.
//!
//! A comparison keeps only the problems it finds. A plan takes more memory, so it is only built for
//! examples.

use std::collections::VecDeque;

use foldhash::HashMap;

use super::aliases;
use super::read::{AvroResolver, ReadBranch, indices_by_name};
use super::trigger::{FieldPair, TypeIds};
use crate::lang::avro::compiler::AvroSchema;
use crate::model::WriterReader;

/// Maps the writer's types and fields to the reader's. The default plan reads nothing.
#[derive(Debug, Default)]
pub(in crate::lang::avro) struct ReadPlan {
    branches: HashMap<TypeIds, Vec<ReadBranch>>,
    records: HashMap<TypeIds, RecordPlan>,
}

/// The plan for one pair of records.
#[derive(Debug)]
pub(in crate::lang::avro) struct RecordPlan {
    /// The field closest to the root that uses these records. `None` if they are at the top level.
    pub parent: Option<FieldPair>,
    /// For each reader field, the index of the matching writer field.
    pub sources: Vec<Option<usize>>,
}

impl ReadPlan {
    /// Builds the plan for reading the writer's data. Returns `None` if aliases cannot be applied
    /// or a limit is reached.
    ///
    /// Requires a [large stack](crate::lang::avro::stack).
    pub fn new(schemas: WriterReader<&AvroSchema>) -> Option<Self> {
        let renamed = aliases::apply(schemas.writer, schemas.reader).ok()?;
        let writer = renamed.as_ref().unwrap_or(schemas.writer);
        let schemas = WriterReader { writer, ..schemas };
        let mut resolver = AvroResolver::walk(schemas);

        let mut plan = Self::default();
        let mut pending = VecDeque::from([(schemas.map(|schema| schema.root), None)]);
        while let Some((declared, parent)) = pending.pop_front() {
            if plan.branches.contains_key(&declared) {
                continue;
            }
            let branches = resolver.branches(declared)?;
            for ids in branches.iter().filter_map(|branch| branch.ids()) {
                let types = schemas.types(ids);
                if let Some(items) = types.map(|avro_type| avro_type.kind.item_type()).both() {
                    pending.push_back((items, parent));
                } else if types.writer.kind.is_record() && !plan.records.contains_key(&ids) {
                    for field in plan.add_record(schemas, ids, parent) {
                        pending.push_back((field.types(schemas).both()?, Some(field)));
                    }
                }
            }
            plan.branches.insert(declared, branches);
        }
        Some(plan)
    }

    /// Returns each type that a written value can have, paired with the type that reads it.
    /// `declared` holds the types of a field, an array or map item, or the root.
    pub fn branches(&self, declared: TypeIds) -> &[ReadBranch] {
        self.branches.get(&declared).map_or(&[], Vec::as_slice)
    }

    pub fn record(&self, records: TypeIds) -> Option<&RecordPlan> {
        self.records.get(&records)
    }

    /// Adds a pair of records and returns their common fields.
    fn add_record(
        &mut self,
        schemas: WriterReader<&AvroSchema>,
        records: TypeIds,
        parent: Option<FieldPair>,
    ) -> Vec<FieldPair> {
        let fields = schemas.types(records).map(|record| record.kind.fields());
        let writer_indices = indices_by_name(fields.writer);

        let mut sources = Vec::new();
        let mut common = Vec::new();
        for (index, field) in fields.reader.iter().enumerate() {
            let writer = writer_indices.get(&*field.name).copied();
            sources.push(writer);
            if writer.is_some() {
                let indices = WriterReader {
                    writer,
                    reader: Some(index),
                };
                common.push(FieldPair { records, indices });
            }
        }
        self.records.insert(records, RecordPlan { parent, sources });
        common
    }
}

//! Determines how one schema version reads the other by running each resolution stage in order.

use foldhash::HashSet;

use super::aliases::{self, AliasError};
use super::problem::Problem;
use super::resolution::{FieldUse, RecordPair, Resolution};
use super::{read, rejected, silent};
use crate::lang::avro::compiler::{AvroDeclaration, AvroSchema};
use crate::model::{Direction, OldNew, WriterReader};

/// How the values of a schema are encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum AvroEncoding {
    /// Avro's binary encoding.
    Binary,
    /// JSON, whose readers ignore aliases and enum defaults.
    Json,
}

/// The result of reading one version's data with the other version.
#[derive(Default)]
pub(in crate::lang::avro) struct AvroReading {
    /// Changes rejected by Avro's own check, plus harmful changes that it accepts.
    pub problems: Vec<Problem>,
    pub field_uses: Vec<FieldUse>,
    /// Writer fields that the reader skips, and reader fields that are absent from the data.
    unmatched_fields: WriterReader<HashSet<AvroDeclaration>>,
    /// Whether a limit was reached, in which case `problems` may be incomplete.
    pub is_incomplete: bool,
}

impl AvroReading {
    /// Finds all values that are not read back as written (sections 4 to 6 of the contract).
    /// `direction` determines which version is the reader.
    ///
    /// Requires a [large stack](crate::lang::avro::stack).
    pub(in crate::lang::avro) fn new(
        versions: OldNew<&AvroSchema>,
        direction: Direction,
        encoding: AvroEncoding,
    ) -> Self {
        let schemas = WriterReader::from_versions(versions, direction);
        let WriterReader { writer, reader } = schemas;
        let mut reading = Self::default();

        // Avro applies the reader's aliases to the writer before resolving.
        let renamed_writer = match aliases::apply(writer, reader) {
            Ok(renamed_writer) => renamed_writer,
            Err(AliasError::TooComplex) => {
                reading.is_incomplete = true;
                return reading;
            }
            Err(AliasError::Refused(declaration)) => {
                let problem = rejected::alias_problem(writer, &declaration, direction);
                reading.problems.push(problem);
                return reading;
            }
        };

        let resolution = read::resolve(renamed_writer.as_ref().unwrap_or(writer), reader);
        reading.problems = rejected::problems(schemas, &resolution, direction);
        reading.field_uses = resolution.field_uses(direction);
        reading.is_incomplete = resolution.is_incomplete;

        // A registry checks both encodings the same way, but real JSON readers ignore aliases.
        // Resolve again without renaming to see how they read the data.
        match encoding {
            AvroEncoding::Binary => reading.follow_values(&resolution, writer, direction),
            AvroEncoding::Json => {
                let json_reader = reader.for_json();
                reading.follow_values(&read::resolve(writer, &json_reader), writer, direction);
            }
        }
        reading
    }

    /// Returns whether the writer's field is skipped and the reader's field receives no data.
    pub(in crate::lang::avro) fn leaves_unmatched(
        &self,
        fields: WriterReader<AvroDeclaration>,
    ) -> bool {
        let WriterReader { writer, reader } = &self.unmatched_fields;
        writer.contains(&fields.writer) && reader.contains(&fields.reader)
    }

    /// Collects the unmatched fields in `resolution`, and the problems that Avro's own check
    /// misses.
    fn follow_values(
        &mut self,
        resolution: &Resolution<'_>,
        writer: &AvroSchema,
        direction: Direction,
    ) {
        let silent = silent::problems(resolution, writer, direction);
        self.problems.extend(silent.problems);
        self.is_incomplete |= resolution.is_incomplete || silent.is_incomplete;

        let WriterReader { writer, reader } = &mut self.unmatched_fields;
        for &pair in &resolution.reached {
            let RecordPair { ids, unmatched, .. } = &resolution.pairs[pair];
            for &index in &unmatched.writer {
                let record = ids.writer;
                writer.insert(AvroDeclaration::Field { record, index });
            }
            for &index in &unmatched.reader {
                let record = ids.reader;
                reader.insert(AvroDeclaration::Field { record, index });
            }
        }
    }
}

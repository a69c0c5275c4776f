//! Finds out how one version of a schema reads the other, by taking the steps of the other modules
//! in order.

use foldhash::HashSet;

use super::aliases::{self, AliasError};
use super::problem::Problem;
use super::resolution::{RecordPair, Resolution};
use super::{read, rejected, silent};
use crate::lang::avro::schema::{AvroDeclaration, AvroSchema};
use crate::model::{Direction, OldNew, WriterReader};

/// How the values of a schema are encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AvroEncoding {
    /// Avro's binary encoding.
    Binary,
    /// JSON, whose readers know nothing about aliases and the defaults of enums.
    Json,
}

/// What happens when one version reads what the other wrote.
#[derive(Default)]
pub(in crate::lang::avro) struct AvroReading {
    /// What Avro's own check rejects, and what it accepts although it does harm.
    pub problems: Vec<Problem>,
    /// The fields of the writer that the reader skips, and those of the reader that the data lacks.
    unmatched_fields: WriterReader<HashSet<AvroDeclaration>>,
    /// Whether a limit was reached, so that problems may be missing.
    pub is_incomplete: bool,
}

impl AvroReading {
    /// Finds everything that a reader does not get as it was written (sections 4 to 6 of the
    /// contract). `direction` says which of the two versions reads.
    ///
    /// This needs a [large stack](crate::lang::avro::stack).
    pub(in crate::lang::avro) fn new(
        versions: OldNew<&AvroSchema>,
        direction: Direction,
        encoding: AvroEncoding,
    ) -> Self {
        let schemas = WriterReader::from_versions(versions, direction);
        let WriterReader { writer, reader } = schemas;
        let mut reading = Self::default();

        // Avro first renames the writer's types and fields, if the reader has aliases for them.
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
        reading.is_incomplete = resolution.is_incomplete;

        // A registry checks both encodings alike. But real readers of JSON know nothing about
        // aliases, so what happens to their values has to be resolved again, without renaming.
        match encoding {
            AvroEncoding::Binary => reading.follow_values(&resolution, direction),
            AvroEncoding::Json => {
                let json_reader = reader.for_json();
                reading.follow_values(&read::resolve(writer, &json_reader), direction);
            }
        }
        reading
    }

    /// Returns whether the reader skips the writer's field, and gets no data for its own.
    pub(in crate::lang::avro) fn leaves_unmatched(
        &self,
        fields: WriterReader<AvroDeclaration>,
    ) -> bool {
        let WriterReader { writer, reader } = &self.unmatched_fields;
        writer.contains(&fields.writer) && reader.contains(&fields.reader)
    }

    /// Adds what happens to the values that are read with this resolution.
    fn follow_values(&mut self, resolution: &Resolution<'_>, direction: Direction) {
        let silent = silent::problems(resolution, direction);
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

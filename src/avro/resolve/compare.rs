//! Compares two versions of a schema in one direction, by taking the steps of the other modules in
//! order.

use std::thread;

use super::aliases::{self, AliasError};
use super::problem::Problem;
use super::{read, rejected, silent};
use crate::avro::schema::AvroSchema;
use crate::model::{Direction, OldNew, WriterReader};

/// The size of the stack for a comparison, which is enough for [`read::MAX_DEPTH`]. Only the part
/// that is used takes up memory.
const STACK_BYTES: usize = 64 * 1024 * 1024;

/// How the values of a schema are encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AvroEncoding {
    /// Avro's binary encoding.
    Binary,
    /// JSON, whose readers know nothing about aliases and the defaults of enums.
    Json,
}

/// The result of [`compare`].
#[derive(Debug, Default)]
pub struct AvroComparison {
    /// All problems. Those that Avro's own check finds come first.
    pub problems: Vec<Problem>,
    /// Whether the comparison ended early, because the schemas have too many combinations of types.
    pub is_too_complex: bool,
}

impl AvroComparison {
    /// Returns the result for schemas that could not be compared at all.
    fn too_complex() -> Self {
        Self {
            problems: Vec::new(),
            is_too_complex: true,
        }
    }
}

/// Finds everything that a reader does not get as it was written (sections 4 to 6 of the contract).
/// `direction` says which of the two versions reads.
pub fn compare(
    schemas: OldNew<&AvroSchema>,
    direction: Direction,
    encoding: AvroEncoding,
) -> AvroComparison {
    // Types can refer to each other in long chains, which the usual stack is too small for.
    let comparison = thread::scope(|scope| {
        let worker = thread::Builder::new()
            .stack_size(STACK_BYTES)
            .spawn_scoped(scope, || find_problems(schemas, direction, encoding))
            .ok()?;
        worker.join().ok()
    });

    // There is no result if the thread could not be started, or panicked.
    comparison.unwrap_or_else(AvroComparison::too_complex)
}

/// Does the work of [`compare`] on the current thread. Lists what Avro's own check rejects, and
/// then what it accepts although readers lose or misread values.
fn find_problems(
    versions: OldNew<&AvroSchema>,
    direction: Direction,
    encoding: AvroEncoding,
) -> AvroComparison {
    let schemas = WriterReader::from_versions(versions, direction);
    let WriterReader { writer, reader } = schemas;

    // Avro first renames the writer's types and fields, if the reader has aliases for them.
    let renamed_writer = match aliases::apply(writer, reader) {
        Ok(renamed_writer) => renamed_writer,
        Err(AliasError::TooComplex) => return AvroComparison::too_complex(),
        Err(AliasError::Refused(declaration)) => {
            return AvroComparison {
                problems: vec![rejected::alias_problem(writer, &declaration, direction)],
                is_too_complex: false,
            };
        }
    };

    let resolution = read::resolve(renamed_writer.as_ref().unwrap_or(writer), reader);
    let mut problems = rejected::problems(schemas, &resolution, direction);

    // A registry checks both encodings alike. But real readers of JSON know nothing about aliases,
    // so what happens to their values has to be resolved again, without renaming the writer.
    let silent_problems = match encoding {
        AvroEncoding::Binary => silent::problems(&resolution, direction),
        AvroEncoding::Json => {
            let json_reader = reader.for_json();
            silent::problems(&read::resolve(writer, &json_reader), direction)
        }
    };
    problems.extend(silent_problems);

    AvroComparison {
        problems,
        is_too_complex: resolution.is_incomplete,
    }
}

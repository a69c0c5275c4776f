//! Builds example values that demonstrate read problems.
//!
//! `write` builds a complete value of the writer's schema around the problem's trigger, and `read`
//! converts it as the reader would. `json` encodes both values, and `text` abbreviates them for
//! messages. `tests/e2e/avro/` verifies the results against Avro for Java.

mod datum;
mod logical;
mod sample;
mod write;
mod read;
mod json;
mod text;

use std::sync::{Arc, OnceLock};

use self::datum::SizeBudget;
use crate::lang::avro::compiler::AvroSchema;
use crate::lang::avro::readability::{Problem, ProblemKind, ReadPlan, Trigger};
use crate::lang::avro::stack::with_enough_stack;
use crate::model::{Direction, Evidence, Example, ExampleText, Impact, OldNew, WriterReader};

/// Two versions of a schema, plus the read plans shared by their examples.
#[derive(Debug)]
pub struct ExampleSource {
    schemas: OldNew<Arc<AvroSchema>>,
    budget: SizeBudget,
    backward: OnceLock<ReadPlan>,
    forward: OnceLock<ReadPlan>,
}

impl ExampleSource {
    pub fn new(schemas: OldNew<Arc<AvroSchema>>, problem_count: usize) -> Self {
        Self {
            schemas,
            budget: SizeBudget::for_one_of(problem_count),
            backward: OnceLock::new(),
            forward: OnceLock::new(),
        }
    }

    pub fn evidence(self: &Arc<Self>, problem: &Problem) -> Option<Box<dyn Evidence>> {
        Some(Box::new(AvroEvidence {
            source: Arc::clone(self),
            direction: problem.direction,
            kind: problem.kind,
            trigger: problem.trigger?,
        }))
    }

    fn schemas(&self, direction: Direction) -> WriterReader<&AvroSchema> {
        WriterReader::from_versions(self.schemas.as_ref().map(Arc::as_ref), direction)
    }

    fn plan(&self, direction: Direction) -> &ReadPlan {
        let cache = match direction {
            Direction::Backward => &self.backward,
            Direction::Forward => &self.forward,
        };
        cache.get_or_init(|| {
            let plan = with_enough_stack(self.schemas.as_ref().map(Arc::as_ref), || {
                ReadPlan::new(self.schemas(direction))
            });
            plan.flatten().unwrap_or_default()
        })
    }
}

#[derive(Debug)]
struct AvroEvidence {
    source: Arc<ExampleSource>,
    direction: Direction,
    kind: ProblemKind,
    trigger: Trigger,
}

impl Evidence for AvroEvidence {
    fn example(&self, impact: Impact) -> Option<Example> {
        let schemas = self.source.schemas(self.direction);
        let plan = self.source.plan(self.direction);
        let budget = self.source.budget;

        let written = write::write(schemas, plan, self.trigger, budget)?;
        let read = match impact {
            Impact::None => return None,
            Impact::Refused => None,
            Impact::Lost | Impact::Misread => {
                Some(read::read(schemas, plan, self.trigger, &written, budget)?)
            }
        };

        let text = ExampleText {
            written: text::abbreviate(schemas.writer, &written),
            read: read
                .as_ref()
                .map(|read| text::abbreviate(schemas.reader, read)),
            readers: affected_readers(self.kind),
        };
        Some(Example {
            written: json::encode(schemas.writer, &written),
            read: read.map(|read| json::encode(schemas.reader, &read)),
            text: Some(text),
        })
    }
}

/// For problems that Avro for Java tolerates, describes which readers do fail.
fn affected_readers(kind: ProblemKind) -> Option<&'static str> {
    match kind {
        ProblemKind::RenamedRecord => Some("libraries that check record names"),
        ProblemKind::UnusableDefault => Some("libraries that validate defaults"),
        _ => None,
    }
}

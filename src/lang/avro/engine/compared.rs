//! Compares each distinct pair of schemas once.
//!
//! If a file changes in one of 100 releases, up to 2,500 pairs of releases show that same change. A violation only holds
//! names and offsets, so it is valid for every pair of versions with the same two schemas.

use std::sync::{Arc, Mutex, Weak};

use foldhash::HashMap;

use super::compare::{AvroOptions, compare};
use crate::lang::avro::compiler::AvroSchema;
use crate::lang::avro::readability::AvroEncoding;
use crate::lang::avro::rules::violation::AvroNode;
use crate::model::{Direction, OldNew, Violation};
use crate::parallel::lock;

/// The number of remembered results and violations at which all are forgotten. Each takes about 1 kB.
const MAX_SIZE: usize = 50_000;

/// The results for the pairs that were compared under one set of levels.
#[derive(Default)]
pub(super) struct ComparedPairs(Mutex<Results>);

#[derive(Default)]
struct Results {
    by_key: HashMap<PairKey, Arc<PairResult>>,
    /// See [`MAX_SIZE`].
    size: usize,
}

#[derive(PartialEq, Eq, Hash)]
struct PairKey {
    /// Equal schemas have one address, because the loader shares them.
    addresses: OldNew<usize>,
    directions: Vec<Direction>,
    encoding: AvroEncoding,
}

struct PairResult {
    violations: Vec<Violation<AvroNode>>,
    /// Each name that the comparison passed to [`AvroOptions::is_in_both_versions`], with the answer. That depends on the
    /// other files of the two versions: a type that a record stops using was only removed if no file still declares it.
    answers: HashMap<String, bool>,
    /// Keeps other schemas from getting these addresses.
    _schemas: OldNew<Weak<AvroSchema>>,
}

impl ComparedPairs {
    /// Like [`compare`], unless the result is already known.
    pub(super) fn compare(
        &self,
        schemas: OldNew<&Arc<AvroSchema>>,
        options: &AvroOptions<'_>,
    ) -> Vec<Violation<AvroNode>> {
        let key = PairKey {
            addresses: schemas.map(|schema| Arc::as_ptr(schema).addr()),
            directions: options.directions.to_vec(),
            encoding: options.encoding,
        };
        let known = lock(&self.0).by_key.get(&key).cloned();
        if let Some(known) = known
            && known.holds_for(options)
        {
            return known.violations.clone();
        }

        let result = PairResult::new(schemas, options);
        let violations = result.violations.clone();
        let mut results = lock(&self.0);
        if results.size >= MAX_SIZE {
            *results = Results::default();
        }
        results.size += 1 + violations.len();
        results.by_key.insert(key, Arc::new(result));
        violations
    }
}

impl PairResult {
    fn new(schemas: OldNew<&Arc<AvroSchema>>, options: &AvroOptions<'_>) -> Self {
        let answers = Mutex::new(HashMap::default());
        let is_in_both_versions = |name: &str| {
            let answer = (options.is_in_both_versions)(name);
            lock(&answers).insert(name.to_owned(), answer);
            answer
        };
        let recording = AvroOptions {
            is_in_both_versions: &is_in_both_versions,
            ..*options
        };
        Self {
            violations: compare(schemas.map(Arc::as_ref), &recording),
            answers: std::mem::take(&mut *lock(&answers)),
            _schemas: schemas.map(Arc::downgrade),
        }
    }

    fn holds_for(&self, options: &AvroOptions<'_>) -> bool {
        let mut answers = self.answers.iter();
        answers.all(|(name, &answer)| (options.is_in_both_versions)(name) == answer)
    }
}

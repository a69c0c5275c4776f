//! Tests with random schemas and inputs. `.ci/long-tests` runs them for longer.

mod audit;
mod avro_sharing;
mod avro_shortcuts;
mod edits;
mod file;
mod formats;
mod fuzz;
mod git;
mod properties;
mod numbers;
mod reference;
mod relative;
mod sharing;
mod soundness;
mod sources;
mod versions;

pub(crate) use numbers::{Random, is_small_sample, repeat, sample};

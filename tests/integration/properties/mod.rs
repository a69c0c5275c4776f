//! Property tests with random schemas, through the public API.
//!
//! `generate` builds a random `schema` with `options`, and `edit` mutates it. `spell` prints it
//! with random formatting, and `version` writes it to disk and compiles it with `protoc`.
//! `differences`, `moves`, `accepting` and `fixable` each test one property, as do `reading`,
//! `statuses`, `planted`, `version_names`, `statements`, `avro_files` and `found_history`, which have their own generators.

mod roots;
mod schema;
mod options;
mod generate;
mod edit;
mod spell;
mod version;
mod differences;
mod layouts;
mod moves;
mod rename_order;
mod accepting;
mod fixable;
mod reading;
mod avro_files;
mod statuses;
mod planted;
mod version_names;
mod statements;
mod found_history;

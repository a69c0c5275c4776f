//! Laws that hold for all schemas, tested with random ones through the public API.
//!
//! A random `schema` is `generate`d with some `options`, and changed by an `edit`. `spell` writes
//! it down, each time in another way. A `version` is the result on disk, and what `protoc` makes of
//! it. `differences`, `moves`, `accepting` and `fixable` each test one property. So do `reading` and
//! `avro_files`, with schemas of their own.

mod schema;
mod options;
mod generate;
mod edit;
mod spell;
mod version;
mod differences;
mod moves;
mod accepting;
mod fixable;
mod reading;
mod avro_files;

//! Laws that hold for all Protobuf schemas, tested with random ones through the public API.
//!
//! A random `schema` is `generate`d with some `options`, and changed by an `edit`. `spell` writes
//! it down, each time in another way. A `version` is the result on disk, and what `protoc` makes of
//! it. `differences` and `moves` each test one law. So does `reading`, with schemas of its own.

mod schema;
mod options;
mod generate;
mod edit;
mod spell;
mod version;
mod differences;
mod moves;
mod reading;

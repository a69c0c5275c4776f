//! Finds and reads the other files that a schema needs. Users rarely have to say where these are.

mod resolver;
mod loader;
mod avro;

pub(super) use avro::avro_files;
pub(super) use loader::{InputSources, load};
pub(super) use resolver::{ImportResolver, MANY_FILES, NamedFile, is_import_path};

//! Finds and reads the other files that a schema needs. Users rarely have to say where these are.
//!
//! For Protobuf, `resolver` decides which file an import statement means, and `loader` reads all
//! files of an input. For Avro, `idl` does the same as `resolver`, and `avro` reads the files that
//! are imported, or that define the names which a schema uses.

mod tree;
mod idl;
mod avro_index;
mod context;
mod resolver;
mod loader;
mod avro;

pub(super) use avro::{avro_files, conceal_in_imports};
pub(super) use avro_index::AvroIndex;
pub(super) use context::{IndexedPath, LoadContext};
pub(super) use loader::{InputSources, load};
pub(super) use resolver::{ImportResolver, NamedFile, is_import_path};
pub(super) use tree::TreePlace;

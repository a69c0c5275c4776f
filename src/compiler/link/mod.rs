//! Links descriptors into a [`Pool`](super::schema::Pool), matching the reference runtime.
//!
//! First, `collect` and `fields` convert each descriptor to [`Declarations`]. This involves no
//! other files, so it can run in parallel. [`link`] then combines the results:
//!
//! 1. `imports` sorts the files and computes which are visible to each other.
//! 2. `symbols` builds a shared symbol table.
//! 3. `unknown` creates placeholders for types from missing imports.
//! 4. `resolve` resolves the types of fields, methods and extensions.
//! 5. `linker` moves everything into the pool.

mod error;
mod fields;
mod declarations;
mod collect;
mod imports;
mod symbols;
mod unknown;
mod resolve;
mod linker;

pub use declarations::Declarations;
pub use imports::import_root;
pub use linker::link;
pub use unknown::OPTION_FILES;

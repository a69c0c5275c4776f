//! Turns descriptors into a [`Pool`](super::schema::Pool), as the reference runtime does.
//!
//! There are two steps. First, each descriptor becomes [`Declarations`] (`collect`, `fields`). They
//! depend only on their own file, so files can be read in parallel. Then [`link`] joins them:
//!
//! 1. `imports` sorts the files, and finds out whose names each of them can use.
//! 2. `symbols` puts the names of all files into one table.
//! 3. `unknown` makes up a message for each type that a missing import may declare.
//! 4. `resolve` looks up the types of fields, methods and extensions.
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

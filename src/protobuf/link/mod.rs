//! Turns descriptors into a [`Pool`](super::schema::Pool), as the reference runtime does.
//!
//! Each descriptor becomes [`Declarations`], which depend only on its file, so files can be read in parallel. [`link`] then
//! resolves the names of types between them.

mod fields;
mod declare;
mod imports;
mod names;
mod linker;

pub use declare::Declarations;
pub use linker::{OPTION_FILES, import_root, link};

//! Pairs the definitions that share a full name, for all languages.
//!
//! A repository can define a name several times, and nothing says which copy is live. Paths are
//! therefore never ranked. For each name:
//!
//! 1. Definitions at the same path are compared. The other old ones are *gone*, and the other new
//!    ones have *appeared*.
//! 2. If some are gone and some appeared, every distinct pair is compared.
//! 3. If some are only gone, the language looks for a rename. Without one, they are removed, or
//!    compared with the remaining copies.
//! 4. If some only appeared, they are compared with the old copies.
//!
//! Production files go through all four steps first, and only their leftovers pair with other
//! files. `pairing` runs the steps. Where it cannot tell which reading is right, it returns an
//! [`Ambiguity`], which `ambiguity` settles by trying all readings. `renames` chooses among the
//! candidates of step 3.

mod ambiguity;
mod pairing;
mod renames;

pub use ambiguity::{Ambiguity, AmbiguityKind, CopyComparer};
pub use pairing::{Definition, FileRole, Pairing, gains_version, is_archived, version_of};
pub use renames::{Likeness, RenameChoice, RenameEvidence, stands_out};

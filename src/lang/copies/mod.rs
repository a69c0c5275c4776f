//! Pairs the definitions that share a full name, for all languages.
//!
//! A repository can define `shop.Order` in several files, such as one per service and a test fixture.
//! Each definition is a *copy*. Nothing says which copies programs use, so no path is preferred over
//! another. For each name:
//!
//! 1. Definitions at the same path are compared. The other old ones are *gone*, and the other new
//!    ones have *appeared*.
//! 2. If some are gone and some appeared, every distinct pair is compared.
//! 3. If some are only gone, the language looks for a rename. Without one, they are removed, or
//!    compared with the remaining copies.
//! 4. If some only appeared, they are compared with the old copies.
//!
//! Production files go through all four steps first, and only their unpaired definitions are paired
//! with *auxiliary* files: test, vendored and excluded ones. Otherwise, saving the old schema as a
//! fixture could hide a break. A definition that only survives in a *retired* file, which is excluded or part of
//! a saved release, is removed.
//!
//! `pairing` runs the steps. Where it cannot tell which old copy became which new one, it returns an
//! [`Ambiguity`], which `ambiguity` settles by comparing every possibility. `renames` chooses among the
//! candidates of step 3.

mod ambiguity;
mod pairing;
mod renames;

pub use ambiguity::{Ambiguity, AmbiguityKind, CopyComparer};
pub use pairing::{Definition, FileRole, Pairing, gains_version, version_of};
pub use renames::{Likeness, RenameChoice, RenameEvidence, stands_out};

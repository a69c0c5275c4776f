//! Looks for a value that meets some constraints and fails others, or proves that there is none.
//!
//! Every shortcut may only make a question easier to answer. So [`Outcome::Empty`] is a proof, while a value that was found
//! must be [checked](Solver::check) before it is shown.
//!
//! `find` branches on the choices of a `branch`, which `lookahead` keeps few. The other modules each build one kind of value.

mod question;
mod solver;
mod validate;
mod branch;
mod numbers;
mod strings;
mod arrays;
mod properties;
mod objects;
mod lookahead;
mod find;

pub use question::{Outcome, Question, Role};
pub use solver::{Limited, STACK_BYTES, Solver};
pub use validate::Validity;

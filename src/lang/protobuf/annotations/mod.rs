//! Interprets the options of declarations.
//!
//! `options` compares any option by value. `validation` and `http` know what specific ones mean.

pub mod options;
pub(super) mod validation;
pub(super) mod http;

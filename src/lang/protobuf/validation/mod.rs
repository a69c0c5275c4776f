//! Whether new validation rules reject what the old ones accept.
//!
//! The rules are those of protovalidate and protoc-gen-validate. They are compared by the values
//! that they accept, and nothing is guessed: new rules are only *tighter* if there is an example
//! that the old ones certainly accept and the new ones certainly reject, and only *not tighter* if
//! there certainly is none. Everything else, such as a changed CEL expression, is undecided.
//!
//! Start at [`Validator`]. `read` turns options into `constraint`s, each of which has a check of a
//! `number`, a `mask`, a `text` or a size. `compare` looks for a value that tells two versions of
//! them apart.

mod answer;
mod budget;
mod family;
mod number;
mod mask;
mod domain;
mod text;
mod constraint;
mod read;
mod compare;
mod validator;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use strum::VariantArray;

use self::answer::Inclusion;
use self::family::Family;
pub use self::validator::Validator;
use super::descriptor::options::WrittenOptions;
use crate::model::OldNew;

/// How new rules compare with the old ones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Strictness {
    /// They certainly accept all that the old ones accept.
    NotTighter,
    /// They certainly do not.
    Tighter(Proof),
    /// Neither is certain.
    Undecided,
}

/// Shows that new rules are tighter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proof {
    /// The option that rejects the example, such as `(buf.validate.field)`.
    pub option: &'static str,
    /// The rules that are gone, and the tighter ones: `max_len = 10`.
    pub rules: OldNew<BTreeSet<String>>,
    /// What only the old rules accept, in words: `"abc"`, or `a size of 4`.
    pub example: String,
}

impl Proof {
    /// Makes the proof that one new rule rejects an example.
    fn new(option: &'static str, rule: String, example: String) -> Self {
        let rules = OldNew {
            old: BTreeSet::new(),
            new: BTreeSet::from([rule]),
        };
        Self {
            option,
            rules,
            example,
        }
    }
}

impl Strictness {
    /// Returns the result for one new rule in an option.
    fn of(inclusion: Inclusion, option: &'static str, rule: &str) -> Self {
        match inclusion {
            Inclusion::Holds => Self::NotTighter,
            Inclusion::Fails(example) => {
                Self::Tighter(Proof::new(option, rule.to_owned(), example))
            }
            Inclusion::Unknown => Self::Undecided,
        }
    }

    /// Adds the result for further rules. One proof is enough, so the first example stays.
    fn add(&mut self, other: Self) {
        match (&mut *self, other) {
            (Self::Tighter(proof), Self::Tighter(further)) => {
                proof.rules.old.extend(further.rules.old);
                proof.rules.new.extend(further.rules.new);
            }
            (Self::Tighter(_), _) | (_, Self::NotTighter) => {}
            (_, other) => *self = other,
        }
    }
}

/// Whether a declaration has an option about validation. This does not parse any values.
pub fn has_rules(options: &WrittenOptions) -> bool {
    option_name(options).is_some()
}

/// Returns the name of the first option about validation that a declaration has.
pub fn option_name(options: &WrittenOptions) -> Option<&'static str> {
    if options.is_empty() {
        return None;
    }
    let mut known = Family::VARIANTS.iter().flat_map(|family| family.options());
    known.find(|name| options.contains(name))
}

//! Checks whether new validation rules reject previously valid values.
//!
//! Rules from protovalidate and protoc-gen-validate are compared by the values they accept. The
//! analysis never guesses: new rules are *tighter* only if there is a definite counterexample, and
//! *not tighter* only if there provably is none. Everything else, such as a changed CEL expression,
//! is undecided.
//!
//! The entry point is [`Validator`]. `read` parses options into `constraint`s, each of which checks
//! a `number`, `mask`, `text` or size. `compare` searches for a value that distinguishes the two
//! versions.

mod answer;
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
use self::read::{FieldRules, MessageRules};
pub use self::validator::Validator;
use crate::compiler::descriptor::options::WrittenOptions;
use crate::compiler::schema::{Field, MessageId, Pool};
use crate::model::OldNew;

/// How new rules compare with the old ones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Strictness {
    /// The new rules provably accept every previously valid value.
    NotTighter,
    /// The new rules provably reject a previously valid value.
    Tighter(Proof),
    /// The new rules could not be proved either tighter or not tighter.
    Undecided,
}

/// Evidence that the new rules are tighter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proof {
    /// The option that rejects the example, such as `(buf.validate.field)`.
    pub option: &'static str,
    /// The removed rules and the tighter new rules, such as `max_len = 10`.
    pub rules: OldNew<BTreeSet<String>>,
    /// A description of the counterexample: `"abc"` or `a size of 4`.
    pub example: String,
}

impl Proof {
    /// Creates a proof that the new `rule` rejects `example`.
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

    /// Merges in the result for additional rules, keeping the first counterexample.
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

/// Returns the fields of a message whose own messages are validated by the library that defines `option`.
pub fn validated_fields<'p>(pool: &'p Pool, message: MessageId, option: &str) -> Vec<&'p Field> {
    let rules = MessageRules::read(&pool[message]);
    let skips = |field: &Field| {
        let skipped_by = FieldRules::read(pool, &rules, field).skipped_by;
        skipped_by.is_some_and(|family| family.options().any(|known| known == option))
    };
    let fields = pool[message].fields.iter();
    fields
        .filter(|field| pool.used_type(field).message().is_some() && !skips(field))
        .collect()
}

/// Whether a declaration has a validation option. Does not parse option values.
pub fn has_rules(options: &WrittenOptions) -> bool {
    option_name(options).is_some()
}

/// Returns the name of a declaration's first validation option.
pub fn option_name(options: &WrittenOptions) -> Option<&'static str> {
    if options.is_empty() {
        return None;
    }
    let mut known = Family::VARIANTS.iter().flat_map(|family| family.options());
    known.find(|name| options.contains(name))
}

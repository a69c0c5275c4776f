//! The validator. It has a third answer, because a guess must never become a witness or a proof.

use itertools::Itertools;
use regex_syntax::hir::Hir;

use super::question::{Literal, Outcome};
use super::solver::{Limited, Solver};
use crate::lang::json_schema::model::{Format, Id, Measure, Obstacle, Reach, Test, Value};
use crate::lang::text::pattern::{self, Dialect};
use crate::lang::text::{Automaton, Certainty, Undecidable};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Validity {
    Valid,
    Invalid,
    Unknown(Obstacle),
}

impl Validity {
    fn not(self) -> Self {
        match self {
            Self::Valid => Self::Invalid,
            Self::Invalid => Self::Valid,
            unknown @ Self::Unknown(_) => unknown,
        }
    }

    fn and(self, other: Self) -> Self {
        match (self, other) {
            (Self::Valid, other) | (_, other @ Self::Invalid) | (other, _) => other,
        }
    }

    fn or(self, other: Self) -> Self {
        self.not().and(other.not()).not()
    }
}

impl From<bool> for Validity {
    fn from(is_valid: bool) -> Self {
        if is_valid { Self::Valid } else { Self::Invalid }
    }
}

impl Solver {
    /// Returns `value` if it satisfies all `literals`. The last ones come from the reader, so their doubts are named.
    pub fn check(&mut self, literals: &[Literal], value: Value) -> Limited<Outcome> {
        let validity = self.all(literals.iter().rev(), |solver, literal| {
            let validity = solver.validate(literal.id, &value)?;
            Ok(if literal.role.is_positive() {
                validity
            } else {
                validity.not()
            })
        })?;
        Ok(match validity {
            Validity::Valid => Outcome::Found(value),
            Validity::Invalid => Outcome::Empty,
            Validity::Unknown(obstacle) => Outcome::Doubt(obstacle),
        })
    }

    pub fn validate(&mut self, id: Id, value: &Value) -> Limited<Validity> {
        if !self.graph[id].test.kinds().contains(value.kind()) {
            return Ok(Validity::Valid);
        }
        self.nested(|solver| match solver.graph[id].test {
            Test::All => solver.validate_schema(id, value),
            _ if solver.graph[id].test.is_in_place() => solver.validate_combination(id, value),
            _ => solver.validate_keyword(id, value),
        })
    }

    /// Only looks at the properties that the value has, because a witness is much smaller than a schema.
    fn validate_schema(&mut self, id: Id, value: &Value) -> Limited<Validity> {
        let outline = self.outline(id, Reach::Certain)?;
        self.budget
            .spend(value.members().len() + outline.others.len() / 4)?;
        let names = value.members().iter();
        let properties = names
            .filter_map(|member| outline.names.get(&member.key))
            .flatten();
        let parts = outline.others.iter().chain(properties);
        self.all(parts, |solver, &part| solver.validate(part, value))
    }

    fn validate_combination(&mut self, id: Id, value: &Value) -> Limited<Validity> {
        let node = self.graph[id].clone();
        self.budget.spend(node.children.len() / 4)?;
        let mut validate = |child: &Id| self.validate(*child, value);
        Ok(match (node.test, &node.children[..]) {
            (Test::Not, [negated]) => validate(negated)?.not(),
            (Test::Condition, [condition, then, otherwise]) => match validate(condition)? {
                Validity::Valid => validate(then)?,
                Validity::Invalid => validate(otherwise)?,
                unknown @ Validity::Unknown(_) => {
                    let branches = [validate(then)?, validate(otherwise)?];
                    branches.into_iter().all_equal_value().unwrap_or(unknown)
                }
            },
            (Test::One, members) => {
                let (mut one, mut two) = (Validity::Invalid, Validity::Invalid);
                for member in members {
                    let validity = validate(member)?;
                    two = two.or(one.clone().and(validity.clone()));
                    one = one.or(validity);
                }
                one.and(two.not())
            }
            (_, members) => self.any(members, |solver, &member| solver.validate(member, value))?,
        })
    }

    fn validate_keyword(&mut self, id: Id, value: &Value) -> Limited<Validity> {
        let node = &self.graph[id];
        let [first, second] = [0, 1].map(|index| node.children.get(index).copied().unwrap_or(id));
        let is_valid = match (&node.test, value) {
            (Test::Type(kinds), _) => kinds.contains(value.kind()),
            (Test::Values(values), _) => values.binary_search(value).is_ok(),
            (Test::Minimum(bound), Value::Number(number)) => {
                *number > bound.number || (*number == bound.number && !bound.is_exclusive)
            }
            (Test::Maximum(bound), Value::Number(number)) => {
                *number < bound.number || (*number == bound.number && !bound.is_exclusive)
            }
            (Test::MultipleOf(step), Value::Number(number)) => number.is_multiple_of(*step),
            (&Test::AtLeast(measure, least), _) => self.size(measure, value)? >= least,
            (&Test::AtMost(measure, most), _) => self.size(measure, value)? <= most,
            (Test::Pattern(_) | Test::Format(_), Value::String(text)) => {
                return self.validate_text(id, text);
            }
            (Test::Required(name), _) => value.member(name).is_some(),
            (Test::Property(name), _) => {
                return self.all(value.get(name), |solver, value| {
                    solver.validate(first, value)
                });
            }
            (Test::Members, _) => {
                return self.all(value.members(), |solver, member| {
                    match solver.validate(first, &Value::String(member.key.clone()))? {
                        Validity::Invalid => Ok(Validity::Valid),
                        applies => Ok(applies.not().or(solver.validate(second, &member.value)?)),
                    }
                });
            }
            (Test::Items(indices), _) => {
                let items = value.items().iter().take(indices.end).skip(indices.start);
                return self.all(items, |solver, item| solver.validate(first, item));
            }
            (Test::Contains, _) => {
                return self.any(value.items(), |solver, item| solver.validate(first, item));
            }
            (Test::Unique, _) => {
                self.budget.spend(4 * value.items().len())?;
                value
                    .items()
                    .iter()
                    .sorted()
                    .tuple_windows()
                    .all(|(one, next)| one != next)
            }
            (Test::Opaque(Obstacle::Format(name), _), Value::String(text))
                if Format::example_of_unsupported(name) == Some(text) =>
            {
                true
            }
            (Test::Opaque(obstacle, _), _) => return Ok(Validity::Unknown(obstacle.clone())),
            _ => true,
        };
        Ok(is_valid.into())
    }

    fn size(&mut self, measure: Measure, value: &Value) -> Limited<u64> {
        let size = match (measure, value) {
            (Measure::Characters, Value::String(text)) => {
                self.budget.spend(text.len() / 256)?;
                text.chars().count()
            }
            _ => value.items().len() + value.members().len(),
        };
        Ok(size as u64)
    }

    fn validate_text(&mut self, id: Id, text: &str) -> Limited<Validity> {
        let is_format = match self.graph[id].test {
            Test::Format(format) if text == format.example() => return Ok(Validity::Valid),
            Test::Format(_) => true,
            _ => false,
        };
        Ok(match self.matches(id, Certainty::Possibly, text)? {
            Some(true)
                if is_format && self.matches(id, Certainty::Certainly, text)? != Some(true) =>
            {
                Validity::Unknown(self.obstacle_of_text(id))
            }
            Some(is_match) => is_match.into(),
            None => Validity::Unknown(self.obstacle_of_text(id)),
        })
    }

    /// Whether a pattern or a format matches. `None` if the pattern is not supported.
    fn matches(&mut self, id: Id, certainty: Certainty, text: &str) -> Limited<Option<bool>> {
        self.budget.spend(text.len() / 8)?;
        if !self.automata.contains_key(&(id, certainty)) {
            let pattern = self.pattern(id, certainty);
            let automaton = pattern.and_then(|pattern| Automaton::new(&pattern, &mut self.budget));
            // An empty budget must not make the pattern seem unsupported.
            self.budget.spend(1)?;
            self.automata.insert((id, certainty), automaton.ok());
        }
        let Some(Some(automaton)) = self.automata.get_mut(&(id, certainty)) else {
            return Ok(None);
        };
        let memory = automaton.memory_usage();
        let is_match = automaton.matches(text).ok();
        self.budget
            .spend(automaton.memory_usage().saturating_sub(memory) / 8)?;
        Ok(is_match)
    }

    /// Parses a pattern, or approximates a format.
    pub(super) fn pattern(&mut self, id: Id, certainty: Certainty) -> Limited<Hir> {
        match &self.graph[id].test {
            Test::Pattern(source) => pattern::parse(source, Dialect::Ecma, &mut self.budget),
            Test::Format(format) => {
                pattern::parse(&format.pattern(certainty), Dialect::Re2, &mut self.budget)
            }
            _ => Err(Undecidable),
        }
    }

    pub(super) fn obstacle_of_text(&self, id: Id) -> Obstacle {
        match &self.graph[id].test {
            Test::Pattern(source) => Obstacle::Pattern(source.clone()),
            Test::Format(format) => Obstacle::Format(<&str>::from(format).into()),
            _ => Obstacle::Limit,
        }
    }

    fn all<T>(
        &mut self,
        parts: impl IntoIterator<Item = T>,
        mut validate: impl FnMut(&mut Self, T) -> Limited<Validity>,
    ) -> Limited<Validity> {
        let mut validity = Validity::Valid;
        for part in parts {
            validity = validity.and(validate(self, part)?);
            if validity == Validity::Invalid {
                break;
            }
        }
        Ok(validity)
    }

    fn any<T>(
        &mut self,
        parts: impl IntoIterator<Item = T>,
        mut validate: impl FnMut(&mut Self, T) -> Limited<Validity>,
    ) -> Limited<Validity> {
        let none = self.all(parts, |solver, part| Ok(validate(solver, part)?.not()))?;
        Ok(none.not())
    }
}

//! The search: it fixes the kind of the value, and then branches on choices until only atoms are left.

use strum::VariantArray;

use super::branch::{Alternative, Branch};
use super::lookahead::Lookahead;
use super::question::{Literal, Outcome, Question, Role};
use super::solver::{Answer, Limited, Solver};
use crate::lang::json_schema::model::{Format, Kind, Obstacle, Test, Value};

/// If one branch ends in doubt, most others do for the same reason, and there can be millions of them.
const MAX_DOUBTS: usize = 32;

/// Up to this many combinations of the reader's choices are tried before a union of the writer is opened.
const FEW_COMBINATIONS: usize = 64;

/// A choice, and those of its alternatives that are still possible.
struct OpenChoice {
    choice: Literal,
    alternatives: Vec<Alternative>,
}

impl Solver {
    /// Answers a question.
    ///
    /// A question that is already open has no answer: if a part of a value answered it, that smaller part would be found.
    pub fn find(&mut self, question: Question) -> Limited<Outcome> {
        let question = question.normalized();
        self.budget.spend(4 + question.literals.len())?;
        match self.answers.get_mut(&question) {
            Some(Answer::Known(outcome)) => return Ok(outcome.clone()),
            Some(Answer::Open { is_assumed_empty }) => {
                *is_assumed_empty = true;
                return Ok(Outcome::Empty);
            }
            None => {}
        }

        let open = Answer::Open {
            is_assumed_empty: false,
        };
        let (index, _) = self.answers.insert_full(question.clone(), open);
        let outer_doubts = std::mem::replace(&mut self.doubts_left, MAX_DOUBTS);
        let outcome = self.nested(|solver| solver.find_of_any_kind(&question))?;
        self.doubts_left = outer_doubts;

        let was = std::mem::replace(&mut self.answers[index], Answer::Known(outcome.clone()));
        if matches!(
            was,
            Answer::Open {
                is_assumed_empty: true
            }
        ) && outcome != Outcome::Empty
        {
            // The proofs since then may rest on the wrong assumption.
            let later = self.answers.split_off(index + 1);
            self.budget.spend(2 * later.len())?;
            let found = later.into_iter();
            self.answers.extend(
                found.filter(|(_, answer)| matches!(answer, Answer::Known(Outcome::Found(_)))),
            );
        }
        Ok(outcome)
    }

    fn find_of_any_kind(&mut self, question: &Question) -> Limited<Outcome> {
        let mut outcome = Outcome::Empty;
        for &kind in Kind::VARIANTS {
            let mut branch = Branch::new(kind, question);
            if self.assume(&mut branch, &question.literals)? && outcome.or(self.solve(branch)?) {
                break;
            }
        }
        Ok(outcome)
    }

    fn solve(&mut self, mut branch: Branch) -> Limited<Outcome> {
        let open = loop {
            if let Some(outcome) = self.try_listed_values(&branch)? {
                return Ok(outcome);
            }
            let open = self.open_choices(&branch)?;
            let (forced, open): (Vec<_>, Vec<_>) = open
                .into_iter()
                .partition(|open| open.alternatives.len() < 2);
            branch.choices = open.iter().map(|open| open.choice).collect();
            if forced.is_empty() {
                break open;
            }
            for OpenChoice {
                choice,
                alternatives,
            } in forced
            {
                if alternatives.is_empty() || !self.choose(&mut branch, choice, alternatives[0])? {
                    return Ok(Outcome::Empty);
                }
            }
        };

        // Without the open choices, the question is easier, and often has no answer either.
        let relaxed = self.satisfy_atoms(&branch)?;
        let Some(next) = next_choice(&open).filter(|_| relaxed != Outcome::Empty) else {
            if matches!(relaxed, Outcome::Doubt(_)) {
                self.doubts_left = self.doubts_left.saturating_sub(1);
            }
            return Ok(relaxed);
        };

        branch.choices.retain(|choice| *choice != next.choice);
        let mut outcome = Outcome::Empty;
        for &alternative in &next.alternatives {
            self.budget.spend(branch.assumed.len())?;
            let mut chosen = branch.clone();
            if self.choose(&mut chosen, next.choice, alternative)? {
                outcome.or(self.nested(|solver| solver.solve(chosen))?);
            }
            if outcome.is_found() || (self.doubts_left == 0 && outcome != Outcome::Empty) {
                break;
            }
        }
        Ok(outcome)
    }

    fn open_choices(&mut self, branch: &Branch) -> Limited<Vec<OpenChoice>> {
        let mut open = Vec::new();
        if branch.choices.is_empty() {
            return Ok(open);
        }
        let mut lookahead = Lookahead::new(self, branch)?;
        for &choice in &branch.choices {
            match lookahead.alternatives(choice)? {
                Some(alternatives) if alternatives.is_empty() => {
                    return Ok(vec![OpenChoice {
                        choice,
                        alternatives,
                    }]);
                }
                Some(alternatives) => open.push(OpenChoice {
                    choice,
                    alternatives,
                }),
                None => {}
            }
        }
        Ok(open)
    }

    /// If the value can only be one of a list, validates each.
    fn try_listed_values(&mut self, branch: &Branch) -> Limited<Option<Outcome>> {
        let listed = branch
            .atoms
            .iter()
            .find_map(|atom| match &self.graph[atom.id].test {
                Test::Values(values) if atom.role.is_positive() => Some(values.clone()),
                _ => None,
            });
        let values = match (branch.kind, listed) {
            (Kind::Null, _) => [Value::Null].into(),
            (Kind::Boolean, _) => [false, true].map(Value::Boolean).into(),
            (_, Some(values)) => values,
            (_, None) => return Ok(None),
        };

        self.budget.spend(branch.assumed.len() + values.len() / 8)?;
        let literals: Vec<_> = branch.assumed.iter().copied().collect();
        let mut outcome = Outcome::Empty;
        for value in values.iter().filter(|value| value.kind() == branch.kind) {
            if outcome.or(self.check(&literals, value.clone())?) {
                break;
            }
        }
        Ok(Some(outcome))
    }

    fn satisfy_atoms(&mut self, branch: &Branch) -> Limited<Outcome> {
        // Leaving an opaque constraint out keeps a proof sound, but only a known example can be a witness.
        self.budget.spend(branch.assumed.len())?;
        let mut known = branch.clone();
        let mut opaque = Vec::new();
        known.atoms.retain(|atom| match &self.graph[atom.id].test {
            Test::Opaque(obstacle, _) => {
                opaque.push((atom.role, obstacle.clone()));
                false
            }
            _ => true,
        });
        for (_, obstacle) in &opaque {
            if let Obstacle::Format(name) = obstacle
                && let Some(example) = Format::example_of_unsupported(name)
                && let found @ Outcome::Found(_) =
                    self.check(&branch.atoms, Value::String(example.into()))?
            {
                return Ok(found);
            }
        }
        let outcome = match branch.kind {
            Kind::String => self.find_string(&known)?,
            Kind::Array => self.find_array(&known)?,
            Kind::Object => self.find_object(&known)?,
            _ => self.find_number(&known)?,
        };
        // The one that must fail is the reader's, and so the likely cause.
        Ok(match opaque.into_iter().max_by_key(|(role, _)| *role) {
            Some((_, obstacle)) if outcome != Outcome::Empty => Outcome::Doubt(obstacle),
            _ => outcome,
        })
    }
}

/// Picks the choice to branch on.
///
/// The reader's choices say where it fails, so they go first, and most conditions of the writer never have to be opened.
/// But a reader's union has a choice for each member. Then the writer's union is better, because its tag settles them.
fn next_choice(open: &[OpenChoice]) -> Option<&OpenChoice> {
    let size = |open: &&OpenChoice| open.alternatives.len();
    let (writer, reader): (Vec<_>, Vec<_>) = open
        .iter()
        .partition(|open| open.choice.role == Role::Writes);
    let combinations = reader.iter().map(size).fold(1, usize::saturating_mul);
    let is_reader_cheap = reader.len() == 1 || combinations <= FEW_COMBINATIONS;

    let narrowest = reader.into_iter().min_by_key(size);
    let widest = writer.into_iter().rev().max_by_key(size);
    if is_reader_cheap {
        narrowest.or(widest)
    } else {
        widest.or(narrowest)
    }
}

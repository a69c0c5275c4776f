//! Finds a string, with the automata that the validation rules of Protobuf use.

use std::ops::RangeInclusive;

use regex_syntax::hir::{Hir, Look};

use super::branch::Branch;
use super::question::Outcome;
use super::solver::{Limited, Solver};
use crate::lang::json_schema::model::{Format, Obstacle, Test, Value};
use crate::lang::text::{Certainty, Encoding, TextCondition, TextQuery, Undecidable, Witness};

/// The longest witness. It exceeds the 2^24 - 1 characters that schemas copy from database columns.
const MAX_CHARACTERS: u64 = (1 << 24) + 1;

impl Solver {
    pub(super) fn find_string(&mut self, branch: &Branch) -> Limited<Outcome> {
        let lengths = branch.sizes(&self.graph);
        let [met, failed] = self.formats(branch);
        let is_implied = |format: &Format| met.iter().any(|narrow| narrow.implies(*format));
        if lengths.is_empty() || failed.iter().any(is_implied) {
            return Ok(Outcome::Empty);
        }

        // Most questions have a simple answer, which saves building automata.
        let mut guesses: Vec<String> = met
            .iter()
            .map(|format| format.example().to_owned())
            .collect();
        if *lengths.start() <= MAX_CHARACTERS {
            let length = usize::try_from(*lengths.start()).unwrap_or_default();
            self.budget.spend(length / 64)?;
            guesses.push("a".repeat(length.max(1)));
        }
        if lengths.contains(&4) {
            let excluded = self.excluded(branch).len();
            guesses.push(format!("a{excluded}"));
        }
        for guess in guesses {
            if let found @ Outcome::Found(_) =
                self.check(&branch.atoms, Value::String(guess.into()))?
            {
                return Ok(found);
            }
        }

        let mut outcome = self.search_text(branch, Certainty::Possibly, &lengths)?;
        // For a format, only a string that is valid or invalid beyond doubt will do.
        if matches!(outcome, Outcome::Doubt(_)) && met.len() + failed.len() > 0 {
            outcome.or(self.search_text(branch, Certainty::Certainly, &lengths)?);
        }
        Ok(outcome)
    }

    /// Returns the formats that the string meets, and those that it fails.
    fn formats(&self, branch: &Branch) -> [Vec<Format>; 2] {
        let mut formats = [Vec::new(), Vec::new()];
        for atom in &branch.atoms {
            if let Test::Format(format) = self.graph[atom.id].test {
                formats[usize::from(!atom.role.is_positive())].push(format);
            }
        }
        formats
    }

    /// Returns the strings that the value must not be.
    fn excluded(&self, branch: &Branch) -> Vec<&str> {
        let mut excluded = Vec::new();
        for atom in &branch.atoms {
            if let Test::Values(values) = &self.graph[atom.id].test {
                excluded.extend(values.iter().filter_map(Value::as_str).map(|text| &**text));
            }
        }
        excluded
    }

    /// Searches the strings that satisfy the atoms with the given `certainty`, and validates the result.
    fn search_text(
        &mut self,
        branch: &Branch,
        certainty: Certainty,
        lengths: &RangeInclusive<u64>,
    ) -> Limited<Outcome> {
        let mut query = TextQuery {
            encoding: Encoding::Utf8,
            conditions: self.conditions(branch, certainty)?,
            characters: lengths.clone(),
            bytes: 0..=u64::MAX,
        };
        let mut found = query.find_readable(&mut self.budget);

        // The automaton of a large `enum` is expensive, and the first string is rarely in it.
        let excluded = self.excluded(branch);
        let is_excluded =
            |witness: &Witness| text_of(witness).is_some_and(|text| excluded.contains(&&*text));
        if found.iter().flatten().any(is_excluded) {
            let literals = excluded.iter().map(|text| Hir::literal(text.as_bytes()));
            let any = Hir::alternation(literals.collect());
            query
                .conditions
                .push(unmatched(vec![Hir::look(Look::Start), any]));
            self.budget
                .spend(excluded.iter().map(|text| text.len()).sum())?;
            found = query.find_readable(&mut self.budget);
        }
        // In Python and Java, `$` also matches before a line feed at the end.
        if found
            .iter()
            .flatten()
            .any(|witness| witness.characters().last() == Some('\n'))
        {
            query.conditions.push(unmatched(vec![Hir::literal(*b"\n")]));
            if let Ok(Some(plainer)) = query.find_readable(&mut self.budget) {
                found = Ok(Some(plainer));
            }
        }

        match found.map(|witness| witness.as_ref().map(text_of)) {
            Ok(None) => Ok(Outcome::Empty),
            Ok(Some(Some(text))) => Ok(
                match self.check(&branch.atoms, Value::String(text.into()))? {
                    // One string proves nothing about the others.
                    Outcome::Empty => Outcome::Doubt(Obstacle::Limit),
                    outcome => outcome,
                },
            ),
            // Counting up to a great length is what takes long, and the patterns may contradict each other without it.
            Err(Undecidable) if *lengths.start() > 0 => {
                let shorter = self.search_text(branch, certainty, &(0..=*lengths.end()))?;
                Ok(if shorter == Outcome::Empty {
                    shorter
                } else {
                    Outcome::Doubt(Obstacle::Limit)
                })
            }
            Ok(Some(None)) | Err(Undecidable) => Ok(Outcome::Doubt(Obstacle::Limit)),
        }
    }

    /// Leaves out the patterns that are not supported. That keeps a proof sound, and no witness can be validated.
    fn conditions(&mut self, branch: &Branch, certainty: Certainty) -> Limited<Vec<TextCondition>> {
        let mut conditions = Vec::new();
        for atom in &branch.atoms {
            let must_match = atom.role.is_positive();
            let certainty = match certainty {
                _ if must_match => certainty,
                Certainty::Certainly => Certainty::Possibly,
                Certainty::Possibly => Certainty::Certainly,
            };
            if let Ok(pattern) = self.pattern(atom.id, certainty) {
                conditions.push(TextCondition {
                    pattern,
                    must_match,
                });
            }
            self.budget.spend(1)?;
        }
        Ok(conditions)
    }
}

/// Returns the condition that a string does not end with `parts`.
fn unmatched(mut parts: Vec<Hir>) -> TextCondition {
    parts.push(Hir::look(Look::End));
    TextCondition {
        pattern: Hir::concat(parts),
        must_match: false,
    }
}

/// Returns `None` if the string is too long.
fn text_of(witness: &Witness) -> Option<String> {
    let length: u64 = witness.runs().iter().map(|run| run.count).sum();
    if length > MAX_CHARACTERS {
        return None;
    }
    String::from_utf8(witness.bytes()).ok()
}

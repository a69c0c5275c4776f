//! Finds a number, as near to zero as its constraints allow.

use super::branch::Branch;
use super::question::{Literal, Outcome, Role};
use super::solver::{Limited, Solver};
use crate::lang::json_schema::model::{Decimal, Graph, Kind, Kinds, Obstacle, Test, Value};

/// The most decimal places to try between two bounds.
const MAX_PLACES: i32 = 400;

/// What the atoms say about a number. The candidates are validated, so a bound need not be exclusive here.
#[derive(Default)]
struct NumberRange {
    least: Option<Decimal>,
    most: Option<Decimal>,
    /// The number is a multiple of each.
    steps: Vec<Decimal>,
    /// The number is a multiple of none.
    avoided: Vec<Decimal>,
}

impl NumberRange {
    fn new(graph: &Graph, branch: &Branch) -> Self {
        let mut range = Self::default();
        match branch.kind {
            Kind::Integer => range.steps.push(Decimal::ONE),
            _ => range.avoided.push(Decimal::ONE),
        }
        for atom in &branch.atoms {
            match (&graph[atom.id].test, atom.role.is_positive()) {
                (Test::Minimum(bound), true) | (Test::Maximum(bound), false) => {
                    range.least = range.least.max(Some(bound.number));
                }
                (Test::Maximum(bound), true) | (Test::Minimum(bound), false) => {
                    range.most = Some(bound.number.min(range.most.unwrap_or(bound.number)));
                }
                (Test::MultipleOf(step), true) => range.steps.push(*step),
                (Test::MultipleOf(step), false) => range.avoided.push(*step),
                _ => {}
            }
        }
        range
    }

    fn nearest_to_zero(&self) -> Decimal {
        let raised = self
            .least
            .map_or(Decimal::ZERO, |least| least.max(Decimal::ZERO));
        self.most.map_or(raised, |most| most.min(raised))
    }
}

impl Solver {
    pub(super) fn find_number(&mut self, branch: &Branch) -> Limited<Outcome> {
        let range = NumberRange::new(&self.graph, branch);
        let mut literals = branch.atoms.clone();
        let kind = Test::Type(Kinds::only(branch.kind));
        literals.push(Role::Meets.on(self.intern(kind, Vec::new())?));
        if let (Some(least), Some(most)) = (range.least, range.most)
            && least >= most
        {
            return self.check(&literals, Value::Number(least));
        }

        if let Some((&first, others)) = range.steps.split_first() {
            return match others
                .iter()
                .try_fold(first, |all, step| all.common_multiple(*step))
            {
                Some(step) => self.find_multiple(step, &range, &literals),
                None => Ok(Outcome::Doubt(Obstacle::Limit)),
            };
        }
        // There is a fraction between any two numbers, so the steps only have to be small enough.
        let steps =
            (1..MAX_PLACES).flat_map(|places| [5, 1].map(|digit| Decimal::new(digit, -places)));
        for step in steps {
            match self.find_multiple(step, &range, &literals)? {
                Outcome::Empty => {}
                outcome => return Ok(outcome),
            }
        }
        Ok(Outcome::Doubt(Obstacle::Limit))
    }

    /// Tries the multiples of `step` outward from the one that is nearest to zero.
    fn find_multiple(
        &mut self,
        step: Decimal,
        range: &NumberRange,
        literals: &[Literal],
    ) -> Limited<Outcome> {
        if range
            .avoided
            .iter()
            .any(|avoided| step.is_multiple_of(*avoided))
        {
            return Ok(Outcome::Empty);
        }
        let nearest = range.nearest_to_zero();
        let mut distance = 0;
        while let Some(start) = nearest.steps(step)
            && let Some(above) = start
                .checked_add(distance)
                .and_then(|count| step.times(count))
            && let Some(below) = start
                .checked_sub(distance)
                .and_then(|count| step.times(count))
        {
            let is_outside = range.most.is_some_and(|most| above > most)
                && range.least.is_some_and(|least| below < least);
            if is_outside {
                return Ok(Outcome::Empty);
            }
            for candidate in [above, below] {
                let outcome = self.check(literals, Value::Number(candidate))?;
                if outcome != Outcome::Empty {
                    return Ok(outcome);
                }
            }
            distance += 1;
        }

        // A bound such as 1e308 has too many digits for exact steps, which also rules out a proof.
        let mut outcome = Outcome::Doubt(Obstacle::Limit);
        for candidate in [1, 2]
            .into_iter()
            .filter_map(|factor| nearest.times(factor))
        {
            if outcome.or(self.check(literals, Value::Number(candidate))?) {
                break;
            }
        }
        Ok(outcome)
    }
}

//! Compares every version of a history with every other one, and finds the strategies that the history satisfies.

use super::{Direction, Finding, Strategy, Subject, Verdict, Version, Versions};
use crate::parallel;

/// Which versions can read which others.
#[derive(Debug)]
pub struct Matrix {
    /// The root message of a topic. `None` if all messages were compared.
    pub root: Option<String>,
    /// All versions, oldest first.
    pub versions: Vec<Version>,
    /// The result for each strategy that compares versions.
    pub standings: Vec<Standing>,
    /// For each version, the results with itself and all earlier ones, for `BACKWARD` and `FORWARD`.
    results: Vec<Vec<[Option<Verdict>; 2]>>,
}

/// Whether a history satisfies a strategy: each version is compatible with the earlier ones that the strategy selects.
#[derive(Debug)]
pub struct Standing {
    /// The strategy.
    pub strategy: Strategy,
    /// The worst result of the comparisons that it requires.
    pub verdict: Verdict,
    /// A pair of versions with this result, preferably one with affected values. `None` if the history satisfies the strategy.
    pub pair: Option<Pair>,
}

/// A version that reads what another one wrote.
#[derive(Debug)]
pub struct Pair {
    /// The index of the writer in the versions.
    pub writer: usize,
    /// The index of the reader in the versions.
    pub reader: usize,
    /// The first finding that affects values, or else the first one. `None` if one of the two could not be read.
    pub finding: Option<Finding>,
}

impl Matrix {
    /// Compares each pair of versions once.
    pub fn new(versions: &Versions<'_>) -> Self {
        let count = versions.all.len();
        let result = |later, earlier| {
            if later == earlier {
                return [versions.is_read(later).then_some(Verdict::Compatible); 2];
            }
            let check = versions.check(later, earlier, Strategy::Full);
            check.map_or([None; 2], |check| verdicts(&check).map(Some))
        };
        let all = |later| (0..=later).map(|earlier| result(later, earlier)).collect();
        let results = parallel::map((0..count).collect(), 3, all);
        let mut out = Self {
            root: versions.root.clone(),
            versions: versions.all.clone(),
            standings: Vec::new(),
            results,
        };
        let strategies = Strategy::ALL.into_iter().filter(|strategy| !strategy.directions().is_empty());
        out.standings = strategies.map(|strategy| out.standing(strategy, versions)).collect();
        out
    }

    /// Whether one version can read what another one wrote. `None` if one of the two could not be read.
    pub fn result(&self, writer: usize, reader: usize) -> Option<Verdict> {
        let [backward, forward] = self.results[writer.max(reader)][writer.min(reader)];
        if writer < reader { backward } else { forward }
    }

    /// Whether any pair has this result.
    pub fn has(&self, result: Option<Verdict>) -> bool {
        self.results.iter().flatten().flatten().any(|it| *it == result)
    }

    /// The satisfied strategies that no other satisfied strategy includes. There may be two, such as `BACKWARD_TRANSITIVE` and
    /// `FULL`.
    pub fn strictest(&self) -> Vec<Strategy> {
        let satisfied = self.standings.iter().filter(|it| it.verdict == Verdict::Compatible);
        let satisfied: Vec<Strategy> = satisfied.map(|it| it.strategy).collect();
        let is_included = |strategy| satisfied.iter().any(|it| *it != strategy && includes(*it, strategy));
        satisfied.iter().copied().filter(|strategy| !is_included(*strategy)).collect()
    }

    fn standing(&self, strategy: Strategy, versions: &Versions<'_>) -> Standing {
        let pairs = || {
            (1..self.versions.len()).flat_map(move |later| {
                let first = if strategy.is_transitive() { 0 } else { later - 1 };
                (first..later).rev().flat_map(move |earlier| {
                    strategy.directions().iter().map(move |direction| (later, earlier, *direction))
                })
            })
        };
        let verdict = |(later, earlier, direction): (usize, usize, Direction)| {
            let [backward, forward] = self.results[later][earlier];
            let result = if direction == Direction::Backward { backward } else { forward };
            result.unwrap_or(Verdict::Undecided)
        };
        let worst = pairs().map(verdict).max().unwrap_or(Verdict::Compatible);
        let failing = pairs().filter(|pair| worst != Verdict::Compatible && verdict(*pair) == worst);
        let mut failing = failing.map(|(later, earlier, direction)| {
            let (writer, reader, strategy) = match direction {
                Direction::Backward => (earlier, later, Strategy::Backward),
                Direction::Forward => (later, earlier, Strategy::Forward),
            };
            let check = versions.check(later, earlier, strategy);
            let finding = check.and_then(|check| {
                check
                    .findings
                    .into_iter()
                    .filter(|finding| finding.verdict == worst)
                    .min_by_key(Finding::is_policy)
            });
            Pair { writer, reader, finding }
        });
        let is_harmless = |pair: &Pair| pair.finding.as_ref().is_some_and(Finding::is_policy);
        let pair = failing.next().map(|first| {
            // Each pair is compared again, so not all of them are tried.
            let others = if is_harmless(&first) { self.versions.len() * 2 } else { 0 };
            failing.take(others).find(|pair| !is_harmless(pair)).unwrap_or(first)
        });
        Standing { strategy, verdict: worst, pair }
    }
}

/// The results of a check in both directions. A refusal before any comparison counts for both.
fn verdicts(check: &Subject) -> [Verdict; 2] {
    [Direction::Backward, Direction::Forward].map(|direction| {
        let comparisons = check.comparisons.iter().filter(|it| it.direction == direction);
        comparisons.map(|it| it.verdict).max().unwrap_or_else(|| check.verdict())
    })
}

/// Whether a history that satisfies one strategy always satisfies the other.
fn includes(one: Strategy, other: Strategy) -> bool {
    let has = |direction| one.directions().contains(direction);
    other.directions().iter().all(has) && (one.is_transitive() || !other.is_transitive())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compare::{Contract, Encoding};
    use crate::history::versions::samples::{history, x};

    const OPTIONAL: &str = "message M { optional int32 x = 1; }";
    const REQUIRED: &str = "message M { required int32 x = 1; }";

    /// A row for each writer, the strictest strategies, and a line for each one that is not satisfied.
    #[track_caller]
    fn check(versions: &[&str], rows: &[&str], strictest: &[&str], broken: &[&str]) {
        let inputs = history(versions);
        let topics = Versions::of_each(&inputs, &[], Contract::Pulsar, Encoding::Binary);
        let matrix = Matrix::new(&topics[0]);
        let all = 0..versions.len();
        let sign = |result: Option<Verdict>| match result {
            Some(Verdict::Compatible) => '.',
            Some(Verdict::Incompatible) => 'X',
            Some(Verdict::Undecided) => '?',
            None => '-',
        };
        let row = |writer| all.clone().map(|reader| sign(matrix.result(writer, reader))).collect::<String>();
        assert_eq!(all.clone().map(row).collect::<Vec<_>>(), rows);
        assert_eq!(matrix.strictest().into_iter().map(Strategy::name).collect::<Vec<_>>(), strictest);
        let standings = matrix.standings.iter().filter_map(|it| {
            let pair = it.pair.as_ref()?;
            Some(format!("{} {}->{}", it.strategy.name(), pair.writer + 1, pair.reader + 1))
        });
        assert_eq!(standings.collect::<Vec<_>>(), broken);
    }

    #[test]
    fn rows_are_writers_and_columns_are_readers() {
        let broken = ["BACKWARD 1->2", "BACKWARD_TRANSITIVE 1->2", "FULL 1->2", "FULL_TRANSITIVE 1->2"];
        check(&[OPTIONAL, REQUIRED], &[".X", ".."], &["FORWARD_TRANSITIVE"], &broken);
    }

    #[test]
    fn only_transitive_strategies_compare_all_versions() {
        let without = "message M {}";
        let transitive = ["BACKWARD_TRANSITIVE 1->3", "FORWARD_TRANSITIVE 3->1", "FULL_TRANSITIVE 1->3"];
        let versions = [&*x("int32"), without, &x("string")];
        check(&versions, &["..X", "...", "X.."], &["FULL"], &transitive);
    }

    #[test]
    fn what_could_not_be_read_satisfies_nothing() {
        let broken = Strategy::ALL.into_iter().filter(|it| !it.directions().is_empty()).map(|strategy| {
            let pair = if strategy.directions()[0] == Direction::Backward { "1->2" } else { "2->1" };
            format!("{} {pair}", strategy.name())
        });
        let broken: Vec<String> = broken.collect();
        check(&[OPTIONAL, "message"], &[".-", "--"], &[], &broken.iter().map(|it| &**it).collect::<Vec<_>>());
    }

    #[test]
    fn a_strategy_includes_those_that_ask_for_less() {
        assert!(includes(Strategy::FullTransitive, Strategy::Full));
        assert!(includes(Strategy::Full, Strategy::Backward));
        assert!(!includes(Strategy::Full, Strategy::BackwardTransitive));
        assert!(!includes(Strategy::BackwardTransitive, Strategy::Full));
    }
}

//! The selection of an audit: every version is compared with every earlier one, and each change belongs to the version that made it.

use foldhash::HashSet;

use super::compare::compare;
use super::merge::identity;
use super::pair::{AnyClaim, Pair};
use super::select::Question;
use super::timeline::Timeline;
use crate::model::{
    Cell, Comparison, Direction, Impact, Levels, Matrix, Obstacle, StatedClaim, Strategy, Verdict,
    WriterReader,
};
use crate::parallel;

/// How many declarations are compared for the matrix, which takes some seconds. A pair counts as at least [`LEAST_WORK`].
const MAX_WORK: usize = 200_000_000;
const LEAST_WORK: usize = 100;

const READABLE: Cell = Cell {
    verdict: Verdict::Compatible,
    impact: Some(Impact::None),
    rule: None,
};
const UNREAD: Cell = Cell {
    verdict: Verdict::Invalid,
    impact: None,
    rule: None,
};

/// The comparisons of all versions.
pub struct Audit {
    /// For each version, the pairs that the strategy asks for, with only the differences that this version made.
    pub rounds: Vec<Vec<Pair>>,
    /// The results of the same pairs, with all their differences.
    pub comparisons: Vec<Comparison>,
    /// `None` if the history is too large.
    pub matrix: Option<Matrix>,
}

/// The comparisons of one version with the later ones.
#[derive(Default)]
struct Row {
    pairs: Vec<Pair>,
    comparisons: Vec<Comparison>,
    /// For each later version, the cells for `BACKWARD` and `FORWARD`.
    cells: Vec<[Cell; 2]>,
    obstacles: Vec<(WriterReader<usize>, Vec<Obstacle>)>,
}

impl Audit {
    /// Compares the versions of a timeline.
    pub fn new(timeline: &Timeline<'_>) -> Self {
        let all = 0..timeline.schemas.len();
        let size = |at| {
            timeline
                .pool(at, None)
                .map_or(0, |pool| pool.declaration_count())
                .max(LEAST_WORK)
        };
        let has_matrix = all.clone().map(|at| size(at) * at).sum::<usize>() <= MAX_WORK;
        let mut rows = parallel::map(all.clone().collect(), 3, |old| {
            Row::new(timeline, old, has_matrix)
        });

        let gaps = gaps(timeline);
        let obstacles = rows
            .iter_mut()
            .flat_map(|row| row.obstacles.drain(..))
            .collect();
        let cell = |writer: usize, reader: usize| {
            let (old, new) = (writer.min(reader), writer.max(reader));
            let compared = match (new - old).checked_sub(1) {
                Some(later) => rows[old].cells[later][usize::from(writer > reader)],
                None if timeline.schemas[old].is_ok() => READABLE,
                None => UNREAD,
            };
            let gap = gaps[old..new].iter().find_map(|it| *it);
            gap.filter(|_| compared.verdict == Verdict::Compatible)
                .unwrap_or(compared)
        };
        let row = |writer| all.clone().map(|reader| cell(writer, reader)).collect();
        let matrix = has_matrix.then(|| Matrix {
            versions: all.clone().map(|at| timeline.version(at).clone()).collect(),
            cells: all.clone().map(row).collect(),
            obstacles,
        });
        let mut audit = Self {
            rounds: all.map(|_| Vec::new()).collect(),
            comparisons: Vec::new(),
            matrix,
        };
        for row in rows {
            row.pairs
                .into_iter()
                .for_each(|pair| audit.rounds[pair.proposed].push(pair));
            audit.comparisons.extend(row.comparisons);
        }
        // The nearest version shows best what an edit did.
        for round in &mut audit.rounds {
            round.sort_by_key(|pair| std::cmp::Reverse(pair.existing));
        }
        audit
    }
}

impl Row {
    fn new(timeline: &Timeline<'_>, old: usize, has_matrix: bool) -> Self {
        let run =
            |question: &Question| compare(timeline, question, question.select(timeline).steps);
        let key = |pair: &Pair, found: &AnyClaim| {
            let (component, edit, element) = identity(pair, found);
            (
                component,
                edit.clone(),
                element.to_owned(),
                found.changes.first().cloned(),
                timeline.level(found),
            )
        };
        let (mut row, mut known) = (Self::default(), HashSet::default());
        for new in old + 1..timeline.schemas.len() {
            let is_selected = new == old + 1 || timeline.strategy.is_transitive();
            let question = Question::between(timeline, old, new);
            let pairs = if is_selected {
                run(&question)
            } else {
                Vec::new()
            };
            let is_read = timeline.schemas[old].is_ok() && timeline.schemas[new].is_ok();
            if has_matrix {
                let both = Question {
                    strategy: Strategy::Full,
                    is_about_edits: false,
                    ..question
                };
                match question.strategy.directions() {
                    _ if !is_read => row.cells.push([UNREAD; 2]),
                    [_, _] if is_selected => row.add_cells(timeline, [old, new], &pairs),
                    _ => row.add_cells(timeline, [old, new], &run(&both)),
                }
            }
            row.comparisons
                .extend(pairs.iter().flat_map(|pair| pair.comparisons(timeline)));
            // What the version before had, too, was made earlier.
            let keys = pairs
                .iter()
                .flat_map(|pair| pair.claims.iter().map(|found| key(pair, found)))
                .collect();
            let before = if is_read {
                std::mem::replace(&mut known, keys)
            } else {
                HashSet::default()
            };
            for mut pair in pairs {
                let found = std::mem::take(&mut pair.claims).into_iter();
                let found: Vec<_> = found
                    .filter(|found| !before.contains(&key(&pair, found)))
                    .collect();
                let is_needed = !found.is_empty() || pair.gap.is_some() || pair.is_latest();
                row.pairs.extend(is_needed.then_some(Pair {
                    claims: found,
                    ..pair
                }));
            }
        }
        row
    }

    /// Adds the worst results of all steps for two versions.
    fn add_cells(&mut self, timeline: &Timeline<'_>, [old, new]: [usize; 2], pairs: &[Pair]) {
        self.cells.push(Direction::BOTH.map(|direction| {
            let cells = pairs.iter().map(|pair| pair.cell(timeline, direction));
            cells
                .max_by_key(|cell| (cell.verdict, cell.impact))
                .unwrap_or(READABLE)
        }));
        if timeline.schemas.len() - old > timeline.subject.explained_versions {
            return;
        }
        for direction in Direction::BOTH {
            let obstacle = |AnyClaim {
                                rule,
                                element,
                                changes,
                                impact,
                                ..
                            }: &AnyClaim| Obstacle {
                rule: rule.id,
                element: element.clone(),
                change: changes.first().cloned(),
                impact: *impact,
            };
            let mut edits = HashSet::default();
            let all = pairs
                .iter()
                .flat_map(|pair| pair.obstacles(timeline, direction));
            let first = all
                .filter(|it| edits.insert((&it.concern, &it.element)))
                .take(Obstacle::MAX_PER_CELL);
            self.obstacles.push((
                WriterReader::from_versions([old, new].into(), direction),
                first.map(obstacle).collect(),
            ));
        }
    }
}

/// For each version, what cannot be compared on the way to the next one, such as a submodule.
fn gaps(timeline: &Timeline<'_>) -> Vec<Option<Cell>> {
    let undecided = || {
        timeline
            .history
            .changes
            .iter()
            .filter(|it| it.levels == Levels::Undecided)
    };
    let gap = |at| undecided().find(|it| it.site.existing.as_ref() == Some(timeline.version(at)));
    let cell = |it: &StatedClaim| Cell {
        verdict: Verdict::Undecided,
        impact: None,
        rule: Some(it.rule),
    };
    (0..timeline.schemas.len())
        .map(|at| gap(at).map(cell))
        .collect()
}

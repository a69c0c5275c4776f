//! Compares one version with all later ones, and finds out which of them made each change.

use std::mem;

use foldhash::HashSet;

use super::super::compare::compare;
use super::super::merge::GroupKey;
use super::super::timeline::Timeline;
use super::matrix::MatrixRow;
use crate::check::compare::summarize;
use crate::lang::{AnyClaim, Pair};
use crate::model::{Change, Comparison, Component, Concern, Direction, Level, OldNew, Strategy};
use crate::registry::Question;

/// The comparisons of one version with the later ones.
pub struct AuditRow {
    /// The pairs that the strategy asks for, each with only what its later version changed.
    pub pairs: Vec<Pair>,
    /// The results of these pairs, with all their claims.
    pub comparisons: Vec<Comparison>,
    /// Who can read whom, if the audit has a matrix.
    pub matrix_row: Option<MatrixRow>,
}

impl AuditRow {
    /// Compares the version with the index `existing` with the later ones, and fills `matrix_row`
    /// if there is one.
    pub fn new(timeline: &Timeline<'_>, existing: usize, matrix_row: Option<MatrixRow>) -> Self {
        let mut row = Self {
            pairs: Vec::new(),
            comparisons: Vec::new(),
            matrix_row,
        };

        // The changes that the previous version already had.
        let mut known = HashSet::default();
        for proposed in existing + 1..timeline.version_count() {
            let indices = OldNew {
                old: existing,
                new: proposed,
            };
            let pairs = selected_pairs(timeline, indices);
            if let Some(matrix_row) = &mut row.matrix_row {
                add_to_matrix(matrix_row, timeline, indices, &pairs);
            }

            // A version that cannot be read has undone nothing, so what is known stays.
            let made_earlier = if timeline.are_readable(indices) {
                mem::replace(&mut known, signatures(timeline, &pairs))
            } else {
                HashSet::default()
            };
            for pair in pairs {
                row.add(timeline, pair, &made_earlier);
            }
        }
        row
    }

    /// Adds a pair, without the claims about what an earlier version changed.
    fn add(&mut self, timeline: &Timeline<'_>, mut pair: Pair, made_earlier: &HashSet<Signature>) {
        self.comparisons.extend(summarize(timeline, &pair));

        let mut claims = mem::take(&mut pair.claims);
        claims.retain(|claim| !made_earlier.contains(&Signature::new(timeline, &pair, claim)));
        claims.shrink_to_fit();

        // There may be hundreds of thousands of pairs, and most have nothing new to say.
        if !claims.is_empty() || pair.is_incomplete || pair.is_latest() {
            self.pairs.push(Pair { claims, ..pair });
        }
    }
}

/// Key for deduplicating violations across versions.
#[derive(PartialEq, Eq, Hash)]
struct Signature {
    component: Option<Component>,
    concern: Concern,
    element: Option<String>,
    first_change: Option<Change>,
    level: Level,
}

impl Signature {
    fn new(timeline: &Timeline<'_>, pair: &Pair, claim: &AnyClaim) -> Self {
        let key = GroupKey::new(pair, claim);
        Self {
            component: key.component,
            concern: key.concern.clone(),
            element: key.element.map(str::to_owned),
            first_change: claim.changes.first().cloned(),
            level: pair.level(timeline.levels(), claim),
        }
    }
}

fn signatures(timeline: &Timeline<'_>, pairs: &[Pair]) -> HashSet<Signature> {
    let mut signatures = HashSet::default();
    for pair in pairs {
        for claim in &pair.claims {
            signatures.insert(Signature::new(timeline, pair, claim));
        }
    }
    signatures
}

/// Adds who can read whom of two versions. `selected` is what the strategy asks about them.
fn add_to_matrix(
    row: &mut MatrixRow,
    timeline: &Timeline<'_>,
    indices: OldNew<usize>,
    selected: &[Pair],
) {
    if !timeline.are_readable(indices) {
        row.add_unread();
        return;
    }
    if is_selected(timeline, indices) && timeline.options.strategy.directions() == Direction::BOTH {
        row.add(timeline, indices, selected);
        return;
    }

    let question = Question {
        strategy: Strategy::Full,
        is_about_edits: false,
        ..timeline.question(indices.new).only_against(indices.old)
    };
    row.add(timeline, indices, &answer(timeline, &question));
}

/// Compares two versions as the strategy does, which may be not at all.
fn selected_pairs(timeline: &Timeline<'_>, indices: OldNew<usize>) -> Vec<Pair> {
    if !is_selected(timeline, indices) {
        return Vec::new();
    }
    answer(
        timeline,
        &timeline.question(indices.new).only_against(indices.old),
    )
}

fn answer(timeline: &Timeline<'_>, question: &Question) -> Vec<Pair> {
    compare(timeline, question).pairs
}

/// Whether the strategy compares two versions.
fn is_selected(timeline: &Timeline<'_>, indices: OldNew<usize>) -> bool {
    indices.old + 1 == indices.new || timeline.options.strategy.is_transitive()
}

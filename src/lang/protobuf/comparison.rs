//! Compares two versions of a schema: matches them, lists what differs, and lets rules claim it.

use super::claim::{Claims, ComparisonRequest, ProtobufClaim, Renames};
use super::diff::Diff;
use super::matching::MatchingGap;
use super::options::has_uncompared_options;
use super::read;
use super::rules::{self, added};
use crate::model::{Direction, Work};

/// The result of a comparison.
#[derive(Default)]
pub struct Compared {
    /// What the rules say. Claims about reading come first, in the order of the directions.
    pub claims: Vec<ProtobufClaim>,
    /// How many declarations were added that no claim is about, because `ADDED` is not wanted.
    pub unlisted_additions: usize,
    /// Whether there are methods that the old version lacks.
    pub adds_methods: bool,
    /// Whether some options were not compared, because a source and a descriptor name them in
    /// different ways.
    pub skips_options: bool,
    /// Why not all declarations could be matched, if that is so.
    pub gap: Option<MatchingGap>,
    /// The work that a broker's checker has counted, in each direction in which it has finished.
    pub work: Vec<(Direction, Work)>,
}

impl Compared {
    /// Compares the declarations of a diff, as the Protobuf specification reads them.
    pub fn new(diff: &Diff<'_>, request: ComparisonRequest<'_>) -> Self {
        let mut claims = Claims::new(request);
        for claim in read::claims(diff, &request, Renames::Recognized) {
            claims.add(claim);
        }
        Self::with_reading_claims(diff, claims)
    }

    /// Completes a comparison whose `claims` about reading are already made.
    pub fn with_reading_claims(diff: &Diff<'_>, mut claims: Claims<'_>) -> Self {
        rules::claim_edits(diff, &mut claims);

        let additions = diff
            .edits()
            .filter(|edit| added::is_plain_addition(edit, &claims));
        let matching = diff.matching;
        Self {
            unlisted_additions: additions.count(),
            adds_methods: matching.added.iter().any(|id| id.is_about_calls()),
            skips_options: has_uncompared_options(matching.pools),
            gap: matching.gap(),
            work: Vec::new(),
            claims: claims.into_vec(),
        }
    }
}

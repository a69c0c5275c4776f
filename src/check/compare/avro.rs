//! Asks the engine for Avro about two schemas.

use super::super::pair::{AnyClaim, AnySite, Pair};
use super::super::timeline::AvroVersion;
use super::job::ComparisonJob;
use crate::avro::{self, AvroEncoding, AvroSchema, Problem};
use crate::model::{Claim, Direction, OldNew, Profile, StatedClaim};
use crate::protobuf::rules::comparison_limit_exceeded;
use crate::pulsar;

/// Compares two versions.
pub fn compare(job: &ComparisonJob<'_>, versions: OldNew<&AvroVersion<'_>>) -> Pair {
    let comparer = AvroComparer {
        job,
        schemas: versions.map(|version| version.schema.as_ref()),
        encoding: versions.old.encoding,
        is_legacy: versions.old.describes_protobuf || versions.new.describes_protobuf,
    };

    // The broker looks at the other direction first.
    let mut claims = Vec::new();
    for &direction in job.directions().iter().rev() {
        claims.extend(comparer.claims(direction));
    }

    let affects_readers = claims.iter().any(|claim| claim.direction.is_some());
    let opposite = match job.directions() {
        [only] if affects_readers => comparer.claims(only.opposite()),
        _ => Vec::new(),
    };

    Pair {
        claims,
        opposite,
        may_hide_changes: job.skips_rules() || comparer.is_legacy,
        ..job.empty_pair()
    }
}

/// The two schemas of a job.
struct AvroComparer<'a> {
    job: &'a ComparisonJob<'a>,
    schemas: OldNew<&'a AvroSchema>,
    encoding: AvroEncoding,
    /// Whether a schema describes Protobuf data. Brokers do not check those, and only Avro's own
    /// check says anything about them.
    is_legacy: bool,
}

impl AvroComparer<'_> {
    /// Returns the claims about one direction, and those about edits.
    fn claims(&self, direction: Direction) -> Vec<AnyClaim> {
        let compared = avro::compare(self.schemas, direction, self.encoding);
        let asks_broker = self.job.timeline.profile == Profile::Pulsar && !self.is_legacy;

        let mut claims = Vec::new();
        for problem in compared.problems {
            let mut claim = problem.into_claim();
            if !self.is_wanted(&claim) {
                continue;
            }
            if asks_broker {
                claim.rejection = pulsar::avro_rejection(&claim);
            }
            claims.push(claim.map_site(AnySite::Avro));
        }

        if compared.is_too_complex {
            claims.push(self.too_complex(direction).into());
        }
        claims
    }

    fn is_wanted(&self, claim: &Claim<Problem>) -> bool {
        if claim.levels.is_about_reading() {
            return true;
        }
        // Across several versions, too much has changed for a guess.
        let is_plausible = self.job.is_latest() || !claim.site.kind.is_guess();
        is_plausible && !self.is_legacy && self.job.is_wanted(claim.rule)
    }

    /// Returns the claim that the schemas have too many combinations of types.
    fn too_complex(&self, direction: Direction) -> StatedClaim {
        let proposed = self.job.timeline.version(self.job.indices.new);
        let element = match self.schemas.new.name() {
            Some(name) => name.to_owned(),
            None => proposed.origin.to_string(),
        };

        let description = comparison_limit_exceeded::describe(&element);
        StatedClaim {
            direction: Some(direction),
            ..StatedClaim::stated(&comparison_limit_exceeded::RULE.rule, element, description)
        }
    }
}

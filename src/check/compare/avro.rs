//! Asks the engine for Avro about two schemas.

use super::super::pair::{AnySite, Omission, Pair};
use super::super::timeline::AvroVersion;
use super::job::ComparisonJob;
use crate::avro::{self, AvroRequest, AvroSite};
use crate::model::{Claim, OldNew, Profile};
use crate::pulsar;

/// Compares two versions, and sorts the claims into those that the strategy asks about and those
/// in the opposite direction.
pub fn compare(job: &ComparisonJob<'_>, versions: OldNew<&AvroVersion<'_>>) -> Pair {
    let schemas = versions.map(|version| version.schema.as_ref());
    let request = AvroRequest {
        directions: job.directions(),
        encoding: versions.old.encoding,
    };

    // On a legacy PROTOBUF topic, an Avro schema only describes Protobuf data. The broker does not
    // check it, and of our rules only those about reading mean anything for it.
    let is_legacy = versions.old.describes_protobuf || versions.new.describes_protobuf;
    let asks_broker = job.timeline.profile == Profile::Pulsar && !is_legacy;

    let mut pair = Pair {
        omission: if is_legacy {
            Some(Omission::Rules)
        } else {
            job.omission()
        },
        ..job.empty_pair()
    };
    for mut claim in avro::compare(schemas, &request) {
        let is_kept = claim.levels.is_about_reading() || (!is_legacy && is_wanted(job, &claim));
        if !is_kept {
            continue;
        }
        if asks_broker {
            claim.pulsar_rejection = pulsar::avro_rejection(&claim);
        }

        if claim.counts_for_any(request.directions) {
            pair.claims.push(claim.map_site(AnySite::Avro));
        } else {
            pair.opposite.push(claim.map_site(AnySite::Avro));
        }
    }
    pair
}

/// Whether the job asks for a claim that does not decide who can read whom.
fn is_wanted(job: &ComparisonJob<'_>, claim: &Claim<AvroSite>) -> bool {
    // Across several versions, too much has changed for a guess.
    let is_plausible = job.is_latest() || !claim.site.is_guess();
    is_plausible && job.is_wanted(claim.rule)
}

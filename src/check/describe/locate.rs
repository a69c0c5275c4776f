//! Finds the lines of a claim in both versions.
//!
//! Claims only know declarations. Their positions are looked up when a finding needs them, because
//! that may mean parsing a file again.

use std::sync::Arc;

use super::super::merge::{ClaimGroup, JudgedClaim};
use super::super::pair::AnySite;
use super::super::timeline::Timeline;
use super::protobuf;
use crate::model::Location;
use crate::parallel;
use crate::protobuf::schema::ElementId;

/// From how many messages on it pays to look into both versions at the same time.
const MANY_MESSAGES: usize = 1_000;

/// Looks a claim up in both versions, only to fill their caches. The first position in a file takes
/// the longest to find, and here both can be found in parallel.
pub fn warm_up(timeline: &Timeline<'_>, judged: JudgedClaim<'_>) {
    let Some(files) = timeline.files(judged.pair.proposed) else {
        return;
    };
    if files.pool().messages.len() > MANY_MESSAGES {
        parallel::join(
            || in_existing(timeline, judged),
            || in_proposed(timeline, judged),
        );
    }
}

/// Returns the position of the main claim in the proposed version, or else that of another one.
pub fn group_in_proposed(timeline: &Timeline<'_>, group: &ClaimGroup<'_>) -> Option<Location> {
    if let Some(location) = in_proposed(timeline, group.main()) {
        return Some(location);
    }
    group
        .shown_claims()
        .find_map(|judged| in_proposed(timeline, judged))
}

/// Returns the Protobuf package of a claim, if whole files are compared.
///
/// Like the name of the element, it is the new one, except for the services that old clients call.
pub fn package(timeline: &Timeline<'_>, judged: JudgedClaim<'_>) -> Option<Arc<str>> {
    let AnySite::Protobuf(site) = &judged.claim.site else {
        return None;
    };

    let declarations = protobuf::declarations(site);
    let is_called = declarations.old.is_some_and(ElementId::is_about_calls);
    let (index, declaration) = match declarations.new {
        Some(new) if !is_called => (judged.pair.proposed, new),
        _ => (judged.pair.existing?, declarations.old?),
    };

    let pool = timeline.files(index)?.pool();
    Some(Arc::clone(&pool[pool.file(declaration)].package))
}

/// Returns the position of a claim in the existing version.
pub fn in_existing(timeline: &Timeline<'_>, judged: JudgedClaim<'_>) -> Option<Location> {
    let index = judged.pair.existing?;
    let component = judged.pair.component;
    match &judged.claim.site {
        AnySite::Protobuf(site) => protobuf::locate(
            timeline,
            index,
            component,
            protobuf::declarations(site).old?,
        ),
        AnySite::Avro(site) => timeline.avro(index, component)?.locate(site.offsets.old?),
        AnySite::Stated(_) => None,
    }
}

/// Returns the position of a claim in the proposed version.
pub fn in_proposed(timeline: &Timeline<'_>, judged: JudgedClaim<'_>) -> Option<Location> {
    let index = judged.pair.proposed;
    let component = judged.pair.component;
    match &judged.claim.site {
        AnySite::Protobuf(site) => protobuf::locate(
            timeline,
            index,
            component,
            protobuf::declarations(site).new?,
        ),
        AnySite::Avro(site) => timeline.avro(index, component)?.locate(site.offsets.new?),
        AnySite::Stated(site) => site.location.clone(),
    }
}

//! Asks the engine for Protobuf about two sets of files, or two root messages.

use super::super::pair::{AnySite, Gap, Omission, Pair};
use super::super::timeline::Timeline;
use super::job::ComparisonJob;
use crate::model::{Calls, Checker, Level, OldNew, Profile, Rule};
use crate::protobuf::rules::added;
use crate::protobuf::schema::Target;
use crate::protobuf::{Compared, ComparisonRequest, Earlier, FileSet, Matching, MatchingGap};
use crate::pulsar::native_checker::{self, BrokerComparison};

/// Compares two versions.
pub fn compare(job: &ComparisonJob<'_>) -> Pair {
    let Some(BrokerComparison { compared, work }) = run_engine(job) else {
        return Pair {
            is_identical: true,
            gap: find_gap(job, &Compared::default()),
            ..job.empty_pair()
        };
    };

    let gap = find_gap(job, &compared);
    let unlisted = if counts_additions(job.timeline) && job.is_latest() {
        compared.unlisted_additions
    } else {
        0
    };
    let omission = if compared.skips_options {
        Some(Omission::Options)
    } else {
        job.omission()
    };
    let (claims, opposite) = compared
        .claims
        .into_iter()
        .map(|claim| claim.map_site(AnySite::Protobuf))
        .partition(|claim| claim.counts_for_any(job.directions()));

    Pair {
        gap,
        work,
        adds_methods: compared.adds_methods,
        claims,
        opposite,
        unlisted,
        omission,
        ..job.empty_pair()
    }
}

/// Returns what the services of the proposed version mean for the order of upgrades.
pub fn calls(timeline: &Timeline<'_>, pairs: &[Pair]) -> Calls {
    let Some(proposed) = timeline.files(timeline.last()) else {
        return Calls::None;
    };
    let services = &proposed.pool().services;
    if !services.iter().any(|service| proposed.is_own(service.file)) {
        return Calls::None;
    }

    if pairs.iter().any(|pair| pair.adds_methods) {
        Calls::New
    } else {
        Calls::Known
    }
}

/// Compares the files or the root messages of two versions. In the profile `pulsar`, the broker's
/// own checker decides who can read whom.
///
/// Returns `None` if the files are equal, or if a version has no valid Protobuf schema.
fn run_engine(job: &ComparisonJob<'_>) -> Option<BrokerComparison> {
    let timeline = job.timeline;
    let counts_additions = counts_additions(timeline);
    let is_wanted = |rule: &Rule| {
        let is_only_counted = counts_additions && *rule == added::RULE;
        !is_only_counted && job.is_wanted(rule)
    };
    let request = ComparisonRequest {
        directions: job.directions(),
        is_wanted: &is_wanted,
        earlier: &|types| earlier_versions(job, types),
    };
    let asks_broker =
        timeline.profile == Profile::Pulsar && job.question.broker.checker == Checker::Advanced;

    if let Some(files) = timeline.files_of_both(job.indices) {
        if files.old.pool() == files.new.pool() {
            return None;
        }
        let matching = Matching::of_files(files, &timeline.packages);
        if asks_broker {
            return Some(native_checker::compare_files(&matching, request).into());
        }
        return Some(Compared::new(&matching, request).into());
    }

    let roots = timeline.root_messages(job.indices, job.component)?;
    let matching = Matching::of_roots(roots.as_ref());
    if asks_broker {
        return Some(native_checker::compare_roots(&matching, request));
    }
    Some(Compared::new(&matching, request).into())
}

/// Whether additions are only counted, and do not become claims.
fn counts_additions(timeline: &Timeline<'_>) -> bool {
    timeline.subject.is_brief && timeline.highest_level(&added::RULE) == Level::Info
}

/// Returns the other versions of some types of the existing one. They show which numbers and names
/// are not free.
fn earlier_versions(job: &ComparisonJob<'_>, types: &[Target]) -> Vec<Earlier> {
    let timeline = job.timeline;
    let mut earlier = Vec::new();

    // What git remembers is the past of the latest version.
    if job.is_latest() {
        earlier.extend(timeline.history.baseline.memory.iter().cloned());
    }
    earlier.extend(timeline.earlier_versions_of(types, job.indices.old, job.component));
    earlier
}

/// Returns why a comparison says less than it should, if it does.
fn find_gap(job: &ComparisonJob<'_>, compared: &Compared) -> Option<Gap> {
    if compared.gap == Some(MatchingGap::TooManyNames) {
        return Some(Gap::TooManyNames);
    }
    let files = job.timeline.files_of_both(job.indices);
    if files.is_some_and(has_changed_broken_file) {
        return Some(Gap::BrokenFile);
    }

    // In git, both sides have the same path, so the user cannot have named the wrong file.
    let is_in_git = job.timeline.version(job.indices.old).origin.is_in_git();
    let shares_files = files.is_some_and(|files| files.new.unread_count() > 0);
    if compared.gap == Some(MatchingGap::NothingInCommon) && !is_in_git && !shares_files {
        return Some(Gap::NothingInCommon);
    }
    None
}

/// Whether a file has changed that has errors in either version.
fn has_changed_broken_file(OldNew { old, new }: OldNew<&FileSet>) -> bool {
    old.broken()
        .iter()
        .chain(new.broken())
        .any(|file| old.text(&file.name) != new.text(&file.name))
}

//! Carries out the steps of a plan: hands each pair of versions to the engine for its kind of schema.

use super::language;
use super::pair::{AnyClaim, AnySite, Gap, Pair};
use super::select::Question;
use super::timeline::{AvroVersion, Timeline};
use crate::model::{Checker, Direction, Level, Levels, OldNew, Profile, Rule, StatedClaim};
use crate::protobuf::rules::{added, comparison_limit_exceeded};
use crate::pulsar::{Action, PlannedStep};
use crate::{avro, protobuf};

/// The result of each step.
pub fn compare(timeline: &Timeline<'_>, question: &Question, steps: Vec<PlannedStep>) -> Vec<Pair> {
    let run = |PlannedStep {
                   existing,
                   component,
                   action,
               }| {
        let pair = Pair {
            existing,
            proposed: question.proposed,
            component,
            ..Pair::default()
        };
        match (action, existing) {
            (Action::Refuse(refusal), _) => {
                let existing = existing.map(|at| &**timeline.version(at));
                let claim = refusal.claim(
                    existing,
                    timeline.version(question.proposed),
                    timeline.profile,
                );
                Pair {
                    claims: vec![claim.into()],
                    ..pair
                }
            }
            (Action::Compare(strategy), Some(old)) => {
                let pair = Pair {
                    strategy: Some(strategy),
                    ..pair
                };
                let places = OldNew {
                    old,
                    new: question.proposed,
                };
                if let Some(change) = language::change(timeline, places) {
                    return Pair {
                        claims: vec![change.into()],
                        ..pair
                    };
                }
                match places.map(|at| timeline.avro(at, component)).both() {
                    Some(schemas) => of_avro(timeline, question, pair, schemas.as_ref()),
                    None => of_protobuf(timeline, question, &pair, places),
                }
            }
            (Action::Skip(strategy) | Action::Compare(strategy), _) => Pair {
                strategy: Some(strategy),
                is_identical: true,
                ..pair
            },
        }
    };
    steps.into_iter().map(run).collect()
}

/// Whether to look for a rule about JSON or about an edit. Warnings are about the step from the latest version, but errors count
/// against every version.
fn is_wanted(timeline: &Timeline<'_>, question: &Question, pair: &Pair, rule: &Rule) -> bool {
    let least = if pair.is_latest() {
        Level::Info
    } else {
        Level::Error
    };
    match rule.levels {
        Levels::Json | Levels::Loss => timeline.highest_level(rule) > Level::Off,
        _ => question.is_about_edits && timeline.highest_level(rule) >= least,
    }
}

fn of_protobuf(
    timeline: &Timeline<'_>,
    question: &Question,
    pair: &Pair,
    places: OldNew<usize>,
) -> Pair {
    let earlier = || {
        let in_git = timeline
            .history
            .memory
            .iter()
            .flatten()
            .filter(|_| pair.is_latest())
            .cloned();
        let of_version = |at| {
            let when = format!("in {}", timeline.version(at).name()).into();
            Some(protobuf::Earlier {
                pool: timeline.pool(at, pair.component)?,
                when,
            })
        };
        in_git
            .chain((0..places.old).rev().filter_map(of_version))
            .collect()
    };
    let counts_additions =
        timeline.subject.is_brief && timeline.highest_level(&added::RULE.rule) == Level::Info;
    let is_counted = |rule: &Rule| counts_additions && *rule == added::RULE.rule;
    let is_wanted = &|rule: &Rule| is_wanted(timeline, question, pair, rule) && !is_counted(rule);
    let as_broker =
        timeline.profile == Profile::Pulsar && question.broker.checker == Checker::Advanced;
    let options = protobuf::Options {
        directions: pair.directions(),
        as_broker,
        is_wanted,
        earlier: &earlier,
    };

    let files = places.map(|at| timeline.files(at)).both();
    let root = |at| {
        timeline
            .stored(at, pair.component)?
            .protobuf(timeline.profile)
            .ok()
    };
    let compared = match (files, places.map(root).both()) {
        (Some(files), _) if files.old.pool() == files.new.pool() => None,
        (Some(files), _) => Some(protobuf::compare_files(files, &timeline.packages, options)),
        (None, roots) => roots.map(|roots| protobuf::compare_roots(roots.as_ref(), options)),
    };
    let is_identical = compared.is_none();
    let compared = compared.unwrap_or_default();
    let has_changed = |name| files.is_some_and(|it| it.old.text(name) != it.new.text(name));
    let mut broken = files
        .iter()
        .flat_map(|it| it.old.broken().iter().chain(it.new.broken()));
    // In git, both sides have the same path, so the user cannot have named the wrong file.
    let is_unrelated =
        compared.has_nothing_in_common && !timeline.version(places.old).origin.is_in_git();
    let gap = match compared.is_incomplete {
        true => Some(Gap::TooManyNames),
        false if broken.any(|it| has_changed(&it.name)) => Some(Gap::BrokenFile),
        false => is_unrelated.then_some(Gap::NothingInCommon),
    };
    let found = compared
        .differences
        .into_iter()
        .map(|it| it.map_site(AnySite::Protobuf));
    let (found, opposite) =
        found.partition(|it| pair.directions().iter().any(|own| it.counts_for(*own)));
    let unlisted = if counts_additions && pair.is_latest() {
        compared.additions.len()
    } else {
        0
    };
    Pair {
        claims: found,
        opposite,
        unlisted,
        work: compared.work,
        gap,
        is_identical,
        ..*pair
    }
}

fn of_avro(
    timeline: &Timeline<'_>,
    question: &Question,
    pair: Pair,
    versions: OldNew<&AvroVersion<'_>>,
) -> Pair {
    let schemas = versions.map(|version| &*version.schema);
    let encoding = versions.old.encoding;
    // The data of these topics is Protobuf, so brokers do not check them, and only Avro's own check says anything about it.
    let is_legacy = versions.old.describes_protobuf || versions.new.describes_protobuf;
    let read = |&direction: &Direction| {
        let (compared, mut found) = (avro::compare(schemas, direction, encoding), Vec::new());
        for problem in compared.problems {
            let is_plausible = !is_legacy && (pair.is_latest() || !problem.kind.is_guess());
            let mut claim = problem.into_claim().map_site(AnySite::Avro);
            if claim.levels.is_about_reading()
                || (is_plausible && is_wanted(timeline, question, &pair, claim.rule))
            {
                if timeline.profile == Profile::Pulsar && !is_legacy {
                    claim.rejection = crate::pulsar::avro_rejection(&claim);
                }
                found.push(claim);
            }
        }
        if compared.is_too_complex {
            let element = schemas.new.name().map_or_else(
                || timeline.version(pair.proposed).origin.to_string(),
                str::to_owned,
            );
            let description = comparison_limit_exceeded::describe(&element);
            let mut claim =
                StatedClaim::stated(&comparison_limit_exceeded::RULE.rule, element, description);
            claim.direction = Some(direction);
            found.push(claim.into());
        }
        found
    };
    // The broker looks at the other direction first.
    let found: Vec<AnyClaim> = pair.directions().iter().rev().flat_map(read).collect();
    let is_broken = found.iter().any(|it| it.direction.is_some());
    let others = Direction::BOTH
        .iter()
        .filter(|it| is_broken && !pair.directions().contains(it));
    let opposite = others.flat_map(read).collect();
    Pair {
        claims: found,
        opposite,
        ..pair
    }
}

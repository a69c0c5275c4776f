//! Runs a comparison in one direction, and finds out what its violations do to values. In each pair, the writer comes first.

use std::cmp::Reverse;

use itertools::Itertools;

use super::progress::{BROKER_LIMIT, HOSTILE_LIMIT, Progress};
use super::violation::Violation;
use super::walk::{Scope, walk};
use super::{json, support};
use crate::model::{Impact, Levels, Side, Work};
use crate::parallel;
use crate::protobuf::impact::{AlreadyCompared, Impacts};
use crate::protobuf::matching::Start;
use crate::protobuf::rules::{enum_value_not_readable, root_message_changed};
use crate::protobuf::schema::{ElementId, EnumId, Pool, Schema};

/// The result of a comparison.
#[derive(Clone, Debug, Default)]
pub struct Reading {
    /// What affects the reader. For root messages, the first one is what the broker reports.
    pub violations: Vec<Violation>,
    /// `None` if the broker would not have finished the comparison.
    pub work: Option<Work>,
}

/// How much to compare in JSON.
#[derive(Clone, Copy)]
pub struct InJson<'a> {
    /// Whether the declarations of a violation are also read as JSON.
    pub matters: &'a dyn Fn(&Violation) -> bool,
    /// Whether to look for other names, and not only at the forms of changed types.
    pub with_names: bool,
}

/// Compares the root messages of two schemas and everything they reach, as the broker does.
pub fn can_read(writer: &Schema, reader: &Schema) -> Reading {
    let roots = [writer.root(), reader.root()];
    let mut progress = Progress::with_limit(BROKER_LIMIT);
    progress.violations.extend(renamed_root(writer, reader));
    for (schema, side) in [(writer, Side::Writer), (reader, Side::Reader)] {
        support::scan(schema.pool(), &[schema.root()], side, &mut progress);
    }
    progress.start_walk();
    let is_reached = progress.violations.is_empty();
    let start = Start {
        pair: roots,
        replaced: None,
    };
    let pools: [&Pool; 2] = [writer.pool(), reader.pool()];
    let AlreadyCompared { required_enums, .. } = walk(pools, &[start], Scope::Topic, &mut progress);
    // The broker reports only the first problem, so its impact includes everything inside.
    let compared = AlreadyCompared {
        required_enums,
        ..AlreadyCompared::default()
    };
    add_impacts(&mut progress.violations, &mut Impacts::new(pools, compared));
    let work = (is_reached && !progress.is_exceeded).then_some(progress.work);
    Reading {
        violations: progress.violations,
        work,
    }
}

/// The violation if the full names of the root messages differ.
pub fn renamed_root(writer: &Schema, reader: &Schema) -> Option<Violation> {
    let facts = root_message_changed::check(writer, reader)?;
    let declarations = [writer, reader].map(|schema| Some(ElementId::Message(schema.root())));
    Some(
        Violation::new(
            &root_message_changed::RULE,
            writer.root_name().to_owned(),
            facts,
        )
        .at(declarations),
    )
}

/// Compares messages and enums of two sets of files, in binary and perhaps in JSON. Unsupported
/// constructs are reported only in messages that changed.
pub fn can_read_files(
    pools: [&Pool; 2],
    starts: &[Start],
    enums: &[[EnumId; 2]],
    scope: Scope,
    in_json: Option<InJson<'_>>,
) -> Vec<Violation> {
    let mut progress = Progress::with_limit(HOSTILE_LIMIT);
    let (compared, unsupported) = parallel::join_if(
        starts.len() > 1_000,
        || walk(pools, starts, scope, &mut progress),
        || {
            if scope == Scope::Specification {
                Vec::new()
            } else {
                support::scan_changes(pools, starts)
            }
        },
    );
    let in_json = in_json.filter(|_| !progress.is_stopped());
    let mut violations = progress.violations;
    for pair in enums.iter().filter(|pair| !compared.enums.contains(*pair)) {
        let (rule, name) = (&enum_value_not_readable::RULE, &pools[1][pair[1]].name);
        let found = enum_value_not_readable::check(pools, *pair);
        violations
            .extend(found.map(|(facts, at)| Violation::new(rule, name.to_string(), facts).at(at)));
    }
    if let Some(InJson {
        matters,
        with_names: true,
    }) = in_json
    {
        let pairs = compared.messages.iter().map(|pair| (*pair, None));
        let replaced = compared
            .replaced
            .iter()
            .map(|(pair, users)| (*pair, Some(*users)));
        let pairs = pairs
            .filter(|(pair, _)| json::may_differ(pools, *pair))
            .chain(replaced)
            .sorted()
            .collect();
        violations.extend(
            json::changed_names(pools, pairs, enums)
                .into_iter()
                .filter(matters),
        );
    }
    let mut impacts = Impacts::new(pools, compared);
    // Of the differences between two types, the first one is shown. Those that affect only JSON come last.
    let mut rank = |it: &Violation| {
        Reverse((
            !it.is_json(),
            (it.rule.impact)(it.declarations, &mut impacts),
        ))
    };
    violations.sort_by_cached_key(|it| it.replaced.map(|_| rank(it)));
    add_impacts(&mut violations, &mut impacts);
    if let Some(InJson { matters, .. }) = in_json {
        let harmless = violations
            .iter_mut()
            .filter(|it| it.impact == Some(Impact::None));
        json::add_impacts(&impacts, harmless.filter(|it| matters(it)));
    }
    violations.extend(unsupported);
    violations
}

/// Finds out what each violation does to values.
fn add_impacts(violations: &mut [Violation], impacts: &mut Impacts<'_>) {
    let pools = impacts.pools;
    for violation in violations
        .iter_mut()
        .filter(|it| it.rule.rule.levels != Levels::Undecided)
    {
        let impact = match violation.replaced {
            // All differences between the types of two fields or methods are one finding.
            Some(fields @ [ElementId::Field(..), _]) => impacts
                .fields(fields.map(Some))
                .map_or(Impact::Lost, |fields| impacts.of_field(fields)),
            Some(users) => {
                let methods = pools[0]
                    .method(users[0])
                    .zip(pools[1].method(users[1]))
                    .into_iter();
                let pairs = methods.flat_map(|(old, new)| {
                    [[old.request, new.request], [old.response, new.response]]
                });
                let walked = pairs
                    .filter(|it| impacts.compared.replaced.contains(&(*it, users)))
                    .collect_vec();
                walked
                    .into_iter()
                    .map(|it| impacts.of_message(it))
                    .fold(Impact::None, Impact::max)
            }
            None => (violation.rule.impact)(violation.declarations, impacts),
        };
        violation.impact = impacts.is_complete().then_some(impact);
    }
}

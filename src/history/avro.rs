//! Compares AVRO, JSON and PROTOBUF schemas, which registries store as Avro schemas (`docs/avro.md`).

use super::collect::Collector;
use super::topic::{comparisons, not_reconstructed, version};
use super::{Comparison, Direction, Finding, Occurrence, Strategy, Verdict};
use crate::avro::{Problem, ProblemKind, can_read, unreadable_values};
use crate::compare::Contract;
use crate::rules::{
    Change, Facts, Impact, avro_default_missing, avro_type_not_readable, avro_union_not_readable,
    avro_value_not_readable, unsupported_feature,
};
use crate::source::{StoredSchema, Unreadable, version_name};

/// Compares a schema with existing ones, the newest first.
pub(super) fn compare(
    collector: &mut Collector,
    existing: &[&StoredSchema],
    proposed: &StoredSchema,
    component: Option<&'static str>,
    strategy: Strategy,
) {
    // The broker parses all schemas before it compares any.
    let mut parsed = Vec::with_capacity(existing.len());
    for schema in existing.iter().copied().chain([proposed]) {
        match schema.avro() {
            Ok(schema) => parsed.push(schema),
            Err(why) => {
                let existing = Some(schema).filter(|schema| !std::ptr::eq(*schema, proposed));
                return collector.push(Finding { component, ..not_reconstructed(schema, &why, existing) });
            }
        }
    }
    let Some(new) = parsed.pop() else { return };
    // A registry would not let users accept the change.
    let released = existing.last().filter(|latest| latest.version.is_none() && latest.is_identical(proposed));
    for (age, (existing, old)) in existing.iter().zip(parsed).rev().enumerate() {
        // The broker looks at the other direction first.
        let mut comparisons: Vec<Comparison> = comparisons(existing, component, strategy).collect();
        comparisons.reverse();
        for mut comparison in comparisons {
            let [writer, reader] = comparison.direction.existing_first([&old, &new]);
            let problems = if collector.subject.contract == Contract::Wire {
                let for_json = (existing.schema_type().is_json()).then(|| reader.for_json());
                [can_read(writer, reader), unreadable_values(writer, for_json.as_ref().unwrap_or(reader))]
                    .concat()
            } else if existing.schema_type().is_legacy() || proposed.schema_type().is_legacy() {
                collector.subject.ignores_fields = true;
                Vec::new()
            } else {
                can_read(writer, reader)
            };
            if let Some(problem) = problems.first() {
                let is_undecided = problem.kind == ProblemKind::TooComplex;
                comparison.verdict = if is_undecided { Verdict::Undecided } else { Verdict::Incompatible };
            }
            for problem in problems {
                let is_older = age > 0 && component.is_none();
                let own_help = help(&problem, existing, strategy, comparison.direction, is_older);
                let mut finding =
                    Finding { own_help, ..finding(problem, [existing, proposed], &comparison, strategy) };
                finding.released_in = released.map(|latest| version_name(&latest.label, None));
                collector.merge(finding.identity(), finding);
            }
            collector.subject.comparisons.push(comparison);
        }
    }
}

/// What to do if the rule's usual advice does not work. `is_older` says that the version is not the latest.
fn help(
    problem: &Problem,
    existing: &StoredSchema,
    strategy: Strategy,
    direction: Direction,
    is_older: bool,
) -> Option<&'static str> {
    Some(match (problem.kind, direction) {
        (ProblemKind::TooComplex, _) => "use fewer records in unions, or nest types less deeply",
        _ if problem.reason.is_some_and(|reason| reason.starts_with("aliases")) => {
            "remove the aliases, and keep the old names"
        }
        (ProblemKind::UnknownSymbol | ProblemKind::MissingDefault, Direction::Forward) if is_older => {
            "only older versions are affected: once no reader uses them, use a strategy without `_TRANSITIVE`"
        }
        (ProblemKind::MissingDefault, Direction::Forward) if strategy.is_transitive() => {
            "keep the field: a `default` would not help older versions; if readers are upgraded first, use BACKWARD_TRANSITIVE"
        }
        (ProblemKind::UnknownSymbol, Direction::Forward) if strategy.is_transitive() => {
            "upgrade readers first, and use BACKWARD_TRANSITIVE: a `default` would not help older versions"
        }
        (ProblemKind::MissingDefault, Direction::Backward) if existing.schema_type().is_json() => {
            "add a `default` that fits the type; if the field was renamed, keep the old name, which the JSON data contains"
        }
        (ProblemKind::MissingDefault, Direction::Backward) if is_older => {
            "older versions lack this field, so it needs a `default`, or its old name in `aliases`"
        }
        (ProblemKind::MissingDefault, Direction::Backward)
            if strategy.readers().old && problem.reason.is_none() =>
        {
            "add a `default` that fits the type; if the field was renamed, keep the old name, which old readers need"
        }
        (ProblemKind::UnknownSymbol, _) if existing.schema_type().is_json() => {
            "keep all symbols; to add one, upgrade readers first (BACKWARD): a `default` does not apply to JSON data"
        }
        (ProblemKind::UnknownSymbol, Direction::Forward) if existing.data().is_some() => {
            "upgrade readers first, and use BACKWARD; Pulsar does not store a version that only adds an enum's `default`"
        }
        (ProblemKind::UnreadableUnionMember, Direction::Forward) => {
            "keep the type; to add a member, upgrade readers first and use BACKWARD"
        }
        _ => return None,
    })
}

/// Why a registry rejects a union.
const UNION: &str = "an AVRO schema cannot be a union";

/// The broker's line for a schema that is not valid.
pub(super) fn invalid_line(schema: &StoredSchema, why: &Unreadable) -> String {
    match &*why.why {
        UNION => "Avro schema typed [UNION] is not supported".to_owned(),
        _ => format!("Invalid schema definition data for {} schema", schema.schema_type()),
    }
}

/// The schema whose type a proposed one has. An `.avsc` file has no type of its own, and takes that of the topic.
pub(super) fn typed<'s>(proposed: &'s StoredSchema, registered: &'s [StoredSchema]) -> &'s StoredSchema {
    registered
        .last()
        .filter(|latest| proposed.data().is_none() && latest.has_type_of(proposed))
        .unwrap_or(proposed)
}

/// Whether a registry accepts a schema as such.
pub(super) fn validate(schema: &StoredSchema, registered: &[StoredSchema]) -> Result<(), Unreadable> {
    let typed = typed(schema, registered);
    let is_avro = typed.schema_type().name() == "AVRO" && typed.data().is_some();
    if schema.avro()?.is_union() && is_avro {
        return Err(Unreadable { unsupported: false, why: UNION.to_owned() });
    }
    Ok(())
}

/// The oldest registered schema that is equal to the proposed one. The registry parses them strictly, and fails at the first
/// schema with an invalid default.
pub(super) fn find_equal<'s>(
    proposed: &'s StoredSchema,
    registered: &'s [StoredSchema],
) -> Result<Option<&'s StoredSchema>, (&'s StoredSchema, Unreadable)> {
    if registered.is_empty() {
        return Ok(None);
    }
    let parse = |schema: &'s StoredSchema| schema.parse_avro(true).map_err(|why| (schema, why));
    let new = parse(proposed)?;
    for known in registered.iter().filter(|known| known.has_type_of(typed(proposed, registered))) {
        if parse(known)?.equals(&new) {
            return Ok(Some(known));
        }
    }
    Ok(None)
}

fn finding(
    problem: Problem,
    [existing, proposed]: [&StoredSchema; 2],
    comparison: &Comparison,
    strategy: Strategy,
) -> Finding {
    let Problem { kind, element, writer, reader, reason, places } = problem;
    if kind == ProblemKind::TooComplex {
        let text = "too many combinations of types";
        let occurrence = Occurrence {
            existing: Some(version(existing)),
            text: Some(text.to_owned()),
            ..Occurrence::before_comparison(strategy.name())
        };
        return Finding::before_comparison(Some(&unsupported_feature::RULE), &element, text, occurrence);
    }
    let facts = Facts::change(&*writer, &*reader);
    let direction = comparison.direction;
    let is_whole_schema = element == reader;
    let values = direction.existing_first([writer, reader]);
    // It has the same name in both directions.
    let element =
        if is_whole_schema && kind == ProblemKind::UnreadableType { values[1].clone() } else { element };
    let [old_place, new_place] = direction.existing_first(places);
    let rule = match kind {
        ProblemKind::UnreadableType => &avro_type_not_readable::RULE,
        ProblemKind::UnreadableUnionMember => &avro_union_not_readable::RULE,
        ProblemKind::MissingDefault => &avro_default_missing::RULE,
        ProblemKind::UnknownSymbol | ProblemKind::Misread => &avro_value_not_readable::RULE,
        ProblemKind::TooComplex => &unsupported_feature::RULE,
    };
    let [was, is] = values.clone();
    let change =
        Change { element: element.clone(), existing: was, proposed: is, reason, ..Change::default() };
    let occurrence = Occurrence {
        existing: Some(version(existing)),
        direction: Some(direction),
        fingerprint: comparison.fingerprint,
        path: Some(element.clone()),
        values: Some(values),
        facts: Some(facts),
        impact: Some(if kind == ProblemKind::Misread { Impact::Misread } else { Impact::Refused }),
        text: Some(broker_line(strategy)),
        is_whole_line: true,
        location: old_place.and_then(|at| existing.avro_location(at)),
        ..Occurrence::before_comparison(strategy.name())
    };
    Finding {
        component: comparison.component,
        location: new_place.and_then(|at| proposed.avro_location(at)),
        occurrences: vec![occurrence],
        ..Finding::new(Some(rule), element, change)
    }
}

/// The first line of the broker's message, which gives no reason.
fn broker_line(strategy: Strategy) -> String {
    let start = format!("Error during schema compatibility check with strategy {}", strategy.name());
    format!("{start}: org.apache.avro.SchemaValidationException: Unable to read schema:")
}

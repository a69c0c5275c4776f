//! Avro's shortcuts change no verdict: the footprints of single schemas, and the deep types that a schema leaves out.

use std::collections::BTreeSet;

use itertools::Itertools;
use serde_json::{Value, json};

use super::{Random, is_small_sample, repeat, sample};
use crate::{
    AuditReport, Format, Impact, Level, Profile, Source, Strategy, Subject, Verdict, audit, check,
};

/// Few names, so that a removed field often comes back.
const NAMES: usize = 14;

/// Returns a field that is usually optional. It can use one of the `records`.
fn random_field(random: &mut Random, records: &[String]) -> Value {
    let used = records.get(random.below(3 * records.len() + 1));
    let used = used.map_or_else(|| *random.pick(&["int", "long", "string"]), String::as_str);
    let mut field = json!({"name": format!("f{}", random.below(NAMES)), "type": ["null", used], "default": null});
    match random.below(30) {
        0 => field["aliases"] = json!([format!("f{}", random.below(NAMES))]),
        1 => field["default"] = json!("none"),
        2 => field = json!({"name": field["name"], "type": used}),
        3 => field = json!({"name": field["name"], "type": used, "default": {}}),
        4 => field = json!({"name": field["name"], "type": [used, "null"], "default": null}),
        _ => {}
    }
    field
}

/// Adds, replaces or removes a field. The first one stays, because it links the records.
fn edit(fields: &mut Vec<Value>, random: &mut Random, records: &[String]) {
    let field = random_field(random, records);
    match fields
        .iter()
        .position(|known| known["name"] == field["name"])
    {
        Some(at) if random.below(4) == 0 => fields[at] = field,
        Some(at) => _ = fields.remove(at),
        None => fields.insert(1 + random.below(fields.len()), field),
    }
}

fn record(name: &str, fields: &[Value]) -> Value {
    json!({"type": "record", "name": name, "namespace": "mill", "fields": fields})
}

/// Returns the versions of a record that contains another one.
fn history(random: &mut Random) -> Vec<Source> {
    let mut inner = vec![json!({"name": "id", "type": "int"})];
    let mut outer = vec![json!({"name": "inner"})];
    let mut versions = Vec::new();
    for index in 0..8 {
        outer[0]["type"] = json!(["null", record("Inner", &inner)]);
        let text = record("Sack", &outer).to_string();
        versions.push(Source::text(format!("v{index}.avsc"), text));
        if random.below(2) == 0 {
            edit(&mut inner, random, &[]);
        } else {
            edit(&mut outer, random, &["mill.Inner".to_owned()]);
        }
    }
    versions
}

fn cells(report: &AuditReport) -> Vec<(Verdict, Option<Impact>)> {
    let matrix = report.histories[0].matrix.as_ref().expect("a matrix");
    let cells = matrix.cells.iter().flatten().flatten();
    cells.map(|cell| (cell.verdict, cell.impact)).collect()
}

#[test]
fn a_footprint_gives_the_cells_of_a_comparison() {
    let mut verdicts = BTreeSet::new();
    repeat(sample(600), |random| {
        let mut subject = Subject {
            strategy: Some(Strategy::Full),
            profile: Some(*random.pick(&[Profile::Standard, Profile::Wire, Profile::Confluent])),
            ..Subject::default()
        };
        subject.inputs.against = history(random);

        // A cell that lists its causes is always compared.
        let explained = audit(&Subject {
            explained_versions: usize::MAX,
            ..subject.clone()
        });
        assert_eq!(
            audit(&subject).render(Format::Json),
            explained.render(Format::Json)
        );

        subject.strategy = Some(Strategy::FullTransitive);
        let transitive = audit(&subject);
        assert_eq!(cells(&transitive), cells(&explained));
        verdicts.insert(transitive.verdict());
    });
    let has_both =
        verdicts.contains(&Verdict::Compatible) && verdicts.contains(&Verdict::Incompatible);
    assert!(is_small_sample() || has_both, "{verdicts:?}");
}

/// The fields of records that each use the one before it.
type Chain = Vec<Vec<Value>>;

fn names_before(index: usize) -> Vec<String> {
    (0..index)
        .map(|earlier| format!("mill.R{earlier}"))
        .collect()
}

fn random_chain(random: &mut Random) -> Chain {
    let link = |index: usize| {
        let used = names_before(index)
            .pop()
            .unwrap_or_else(|| "int".to_owned());
        vec![match random.below(3) {
            0 => json!({"name": "link", "type": used}),
            _ => json!({"name": "link", "type": ["null", used], "default": null}),
        }]
    };
    (0..24).map(link).collect()
}

/// Edits some records. A new field uses one of the last few records, so that the chain stays long.
fn edited(mut chain: Chain, random: &mut Random, count: usize) -> Chain {
    for _ in 0..count {
        let index = random.below(chain.len());
        let nearest = names_before(index).split_off(index.saturating_sub(2));
        edit(&mut chain[index], random, &nearest);
    }
    chain
}

fn records(chain: &Chain) -> impl Iterator<Item = Value> {
    let numbered = chain.iter().enumerate();
    numbered.map(|(index, fields)| record(&format!("R{index}"), fields))
}

fn in_separate_files(name: &str, chain: &Chain) -> Source {
    let files = records(chain).enumerate();
    Source::directory(
        name,
        files.map(|(index, record)| (format!("r{index}.avsc"), record.to_string())),
    )
}

/// All types of one file are always parsed together.
fn in_one_file(name: &str, chain: &Chain) -> Source {
    let protocol = json!({"protocol": "Mill", "types": records(chain).collect_vec()});
    Source::directory(name, [("mill.avpr", protocol.to_string())])
}

#[test]
fn deep_types_hide_no_finding() {
    let mut levels = BTreeSet::new();
    repeat(sample(150), |random| {
        let old = edited(random_chain(random), random, 20);
        let count = 1 + random.below(12);
        let new = edited(old.clone(), random, count);
        let strategy = Some(*random.pick(&[Strategy::Backward, Strategy::Full]));

        let [separate, together] = [in_separate_files, in_one_file].map(|source| {
            let report = check(&Subject {
                strategy,
                ..Subject::new(source("new", &new), vec![source("old", &old)])
            });
            let findings = report
                .findings()
                .map(|finding| (finding.element.clone(), finding.rule.id, finding.level));
            (report.verdict(), findings.sorted().collect_vec())
        });
        assert_eq!(separate, together);
        levels.extend(separate.1.into_iter().map(|(_, _, level)| level));
    });
    assert!(
        is_small_sample() || levels.contains(&Level::Error),
        "{levels:?}"
    );
}

/// Returns a chain in which each record has the `fields` for its index, and an optional link.
fn chain_with(length: usize, fields: impl Fn(usize) -> Vec<Value>) -> Chain {
    let linked = |index: usize| {
        let used = index
            .checked_sub(1)
            .map_or("int".to_owned(), |index| format!("R{index}"));
        let link = json!({"name": "link", "type": ["null", used], "default": null});
        [vec![link], fields(index)].concat()
    };
    (0..length).map(linked).collect()
}

fn failing_rules(versions: &[Chain]) -> Vec<&'static str> {
    let sources = versions.iter().enumerate();
    let mut sources = sources
        .map(|(index, chain)| in_separate_files(&format!("v{index}"), chain))
        .collect_vec();
    let report = check(&Subject::new(sources.pop().expect("a version"), sources));
    assert_ne!(report.verdict(), Verdict::Invalid);
    let errors = report
        .findings()
        .filter(|finding| finding.level == Level::Error);
    errors.map(|finding| finding.rule.id).collect()
}

/// With all of their types, these schemas would exceed the limit on imports.
#[test]
fn a_long_chain_can_gain_optional_fields() {
    let extra = json!({"name": "extra", "type": "int", "default": 0});
    let versions = [
        chain_with(460, |_| Vec::new()),
        chain_with(460, |_| vec![extra.clone()]),
    ];
    assert_eq!(failing_rules(&versions), [""; 0]);
}

#[test]
fn a_reused_name_is_compared_at_any_depth() {
    let version = |deepest: &str, has_field: bool| {
        chain_with(12, |index| match index {
            0 => vec![json!({"name": "count", "type": deepest})],
            11 if has_field => {
                vec![json!({"name": "back", "type": ["null", "R10"], "default": null})]
            }
            _ => Vec::new(),
        })
    };
    let versions = [
        version("int", true),
        version("string", false),
        version("string", true),
    ];
    assert_eq!(failing_rules(&versions), ["NAME_REUSED"]);
}

#[test]
fn a_new_schema_cannot_redefine_a_deep_type() {
    let kind = |symbol| {
        vec![json!({"name": "kind", "type": {"type": "enum", "name": "Kind", "symbols": [symbol]}})]
    };
    let chain = chain_with(12, |index| match index {
        0 => kind("FLOUR"),
        11 => kind("GRAIN"),
        _ => Vec::new(),
    });
    let old = in_separate_files("old", &chain[..11].to_vec());
    let report = check(&Subject::new(in_separate_files("new", &chain), vec![old]));
    assert_eq!(report.verdict(), Verdict::Invalid);
}

#[test]
fn a_record_that_contains_itself_is_found_at_any_depth() {
    let version = |extra: &[Value]| -> Chain {
        let link = |index: usize| json!({"name": "link", "type": format!("R{}", (index + 1) % 12)});
        (0..12)
            .map(|index| [&[link(index)], extra].concat())
            .collect()
    };
    let extra = json!({"name": "extra", "type": "int", "default": 0});
    let rules = failing_rules(&[version(&[]), version(&[extra])]);
    assert!(rules.contains(&"AVRO_TYPE_NOT_READABLE"), "{rules:?}");
}

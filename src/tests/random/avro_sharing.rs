//! An Avro history gets the same report whether or not its versions share schemas, and so comparisons.

use std::collections::BTreeSet;

use itertools::Itertools;
use serde_json::{Value, json};

use super::{Random, is_small_sample, repeat, sample};
use crate::{AuditReport, Format, Profile, Source, Strategy, Subject, audit};

const PRIMITIVES: [&str; 4] = ["int", "long", "string", "bytes"];

/// Records with a file each.
#[derive(Default)]
struct Model {
    records: Vec<Record>,
    next_name: usize,
}

struct Record {
    name: usize,
    namespace: &'static str,
    directory: &'static str,
    is_deleted: bool,
    fields: Vec<Field>,
}

struct Field {
    name: usize,
    /// An index into [`Model::records`], which can be the field's own record. Any other one stands for a primitive.
    used: usize,
    has_default: bool,
}

impl Model {
    fn field(&mut self, random: &mut Random) -> Field {
        self.next_name += 1;
        Field {
            name: self.next_name,
            used: random.below(10),
            has_default: random.below(2) == 0,
        }
    }

    fn add_record(&mut self, random: &mut Random) {
        let fields = (0..=random.below(3)).map(|_| self.field(random)).collect();
        self.records.push(Record {
            name: self.next_name,
            namespace: "mill",
            directory: "events",
            is_deleted: false,
            fields,
        });
    }

    fn edit(&mut self, random: &mut Random) {
        let (other, index) = (self.field(random), random.below(self.records.len()));
        let edited = &mut self.records[index];
        let at = random.below(edited.fields.len());
        match random.below(10) {
            0 => edited.name = other.name,
            1 => edited.namespace = random.pick::<&str>(&["mill", "shop"]),
            2 => edited.directory = random.pick::<&str>(&["events", "common"]),
            3 | 4 if index > 0 => edited.is_deleted = !edited.is_deleted,
            5 => edited.fields[at].name = other.name,
            6 | 7 => edited.fields[at].used = other.used,
            8 if edited.fields.len() > 1 => _ = edited.fields.remove(at),
            _ => edited.fields.push(other),
        }
    }

    fn field_json(&self, field: &Field) -> Value {
        let used = match self.records.get(field.used) {
            Some(used) if !used.is_deleted => format!("{}.R{}", used.namespace, used.name),
            _ => PRIMITIVES[field.used % PRIMITIVES.len()].to_owned(),
        };
        let mut json = json!({"name": format!("f{}", field.name), "type": ["null", used]});
        if field.has_default {
            json["default"] = Value::Null;
        }
        json
    }

    /// Returns a version whose files end with `padding` line breaks.
    fn source(&self, index: usize, padding: usize) -> Source {
        let file = |record: &Record| {
            let fields = record.fields.iter().map(|field| self.field_json(field));
            let json = json!({
                "type": "record",
                "name": format!("R{}", record.name),
                "namespace": record.namespace,
                "fields": fields.collect_vec(),
            });
            let path = format!("{}/r{}.avsc", record.directory, record.name);
            (path, json.to_string() + &"\n".repeat(padding))
        };
        let records = self.records.iter().filter(|record| !record.is_deleted);
        Source::directory(format!("v{index}"), records.map(file))
    }
}

/// Returns the report, apart from which versions are identical. The padding changes that.
fn json_lines(report: &AuditReport) -> Vec<String> {
    let json = report.render(Format::Json);
    let lines = json.lines().filter(|line| !line.contains("\"identical\""));
    lines.map_into().collect()
}

#[test]
fn shared_avro_results_equal_unshared_ones() {
    let mut rules = BTreeSet::new();
    repeat(sample(200), |random| {
        let mut model = Model::default();
        for _ in 0..3 + random.below(3) {
            model.add_record(random);
        }
        let mut shared = Subject {
            strategy: Some(*random.pick(&[Strategy::BackwardTransitive, Strategy::FullTransitive])),
            profile: Some(*random.pick(&[Profile::Standard, Profile::Api])),
            ..Subject::default()
        };

        // No two versions of the second history have a text in common.
        let mut unshared = shared.clone();
        for index in 0..6 {
            shared.inputs.against.push(model.source(index, 0));
            unshared.inputs.against.push(model.source(index, index));
            model.edit(random);
        }
        let [shared, unshared] = [&shared, &unshared].map(audit);
        assert_eq!(json_lines(&shared), json_lines(&unshared));
        rules.extend(shared.findings().map(|finding| finding.rule.id));
    });
    for rule in [
        "AVRO_UNION_NOT_READABLE",
        "AVRO_DEFAULT_MISSING",
        "MESSAGE_REMOVED",
    ] {
        assert!(
            is_small_sample() || rules.contains(rule),
            "{rule}: {rules:?}"
        );
    }
}

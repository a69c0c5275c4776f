//! SARIF output fits the schema of the OASIS standard, and its fingerprints are stable.
//!
//! `sarif-2.1.0.schema.json` is published by Microsoft. Its license is next to it.

use std::collections::BTreeSet;

use protoward::history::Report;
use protoward::notes::NOTE_KINDS;
use protoward::report::Format;
use protoward::rules::RULES;
use serde_json::Value;

use super::{example, refusals, written};
use crate::support::json_schema::mistakes;

fn run(report: &Report) -> Value {
    let log: Value = serde_json::from_str(&written(Format::Sarif, report)).expect("JSON");
    log["runs"][0].clone()
}

#[test]
fn it_fits_the_schema_of_the_standard() {
    let schema = serde_json::from_str(include_str!("sarif-2.1.0.schema.json")).expect("JSON");
    for report in [example(), refusals(), Report::default()] {
        let log = serde_json::from_str(&written(Format::Sarif, &report)).expect("JSON");
        assert_eq!(mistakes(&log, &schema), [""; 0]);
    }
}

#[test]
fn results_refer_to_their_rule_and_every_rule_is_listed() {
    let run = run(&example());
    let rules = run["tool"]["driver"]["rules"].as_array().expect("rules");
    for result in run["results"].as_array().expect("results") {
        let at = usize::try_from(result["ruleIndex"].as_u64().expect("an index")).expect("an index");
        assert_eq!(rules[at]["id"], result["ruleId"]);
    }
    let ids: BTreeSet<_> = rules.iter().filter_map(|rule| rule["id"].as_str()).collect();
    let known = RULES.iter().map(|rule| rule.id).chain(NOTE_KINDS.iter().map(|kind| kind.id));
    assert_eq!(ids, known.chain(["REFUSED"]).collect());
}

#[test]
fn accepted_findings_are_suppressed_and_errors_fail_the_execution() {
    let run = run(&example());
    let results = run["results"].as_array().expect("results").iter();
    let suppressed: Vec<_> = results.filter(|result| result["suppressions"].is_array()).collect();
    assert_eq!(suppressed.len(), 1);
    let reason = &suppressed[0]["suppressions"][0]["justification"];
    assert_eq!(reason, "no client reads note, 100% \"sure\" <yes>");
    assert_eq!(run["invocations"][0]["executionSuccessful"], false);
    assert_eq!(self::run(&refusals())["invocations"][0]["executionSuccessful"], true);
}

#[test]
fn fingerprints_do_not_depend_on_lines_values_or_other_findings() {
    let fingerprints = |report: &Report| -> Vec<Value> {
        let run = run(report);
        let results = run["results"].as_array().expect("results").iter();
        results.map(|result| result["partialFingerprints"]["protoward/v1"].clone()).collect()
    };
    let all = fingerprints(&example());
    assert!(all.iter().enumerate().all(|(at, print)| !all[..at].contains(print)), "they are unique");

    let mut edited = example();
    edited.subjects[0].findings.remove(0);
    for finding in &mut edited.subjects[0].findings {
        finding.location = None;
        finding.change.existing.push('x');
        finding.occurrences.truncate(1);
    }
    assert_eq!(fingerprints(&edited), all[1..]);
}

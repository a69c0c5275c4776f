//! Holds every passing report to the promise of exit code 0: nothing in it harms a reader or a caller.

use serde_json::Value;

/// Returns the rule of each finding that shows a value being lost, misread or refused, and that the user has not
/// accepted. The `pulsar` profile gives the broker's verdict instead, and so does a rollback to a topic's version.
pub(crate) fn harmful_rules(report: &Value) -> Vec<&str> {
    let is_for_broker = |finding: &Value| {
        let subject = finding["subject"]
            .as_u64()
            .and_then(|index| usize::try_from(index).ok());
        let subject = subject.map(|index| &report["subjects"][index]);
        subject.is_some_and(|subject| {
            subject["profile"] == "pulsar" || !subject["reused_version"].is_null()
        })
    };
    items(&report["findings"])
        .filter(|finding| {
            shows_harm(finding) && finding["accepted"].is_null() && !is_for_broker(finding)
        })
        .filter_map(|finding| finding["rule"].as_str())
        .collect()
}

/// A finding only has occurrences in the directions that the strategy asks for.
fn shows_harm(finding: &Value) -> bool {
    let mut impacts = items(&finding["occurrences"]).map(|occurrence| &occurrence["impact"]);
    impacts.any(|impact| matches!(impact.as_str(), Some("lost" | "misread" | "refused")))
}

fn items(array: &Value) -> impl Iterator<Item = &Value> {
    array.as_array().into_iter().flatten()
}

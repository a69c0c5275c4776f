//! Section 1: the order of decisions, for valid schemas.

use super::{Finding, Reading, Side, can_read};

/// A stored schema.
pub(crate) struct Stored {
    pub(crate) bytes: Vec<u8>,
    pub(crate) side: Side,
}

/// A finding, with the existing schema's index and the direction if applicable.
#[derive(Debug, PartialEq)]
pub(crate) struct Decision {
    pub(crate) of: Option<(usize, &'static str)>,
    pub(crate) finding: Finding,
}

/// The result of checking a proposed schema.
#[derive(Default)]
pub(crate) struct Outcome {
    /// All findings, in order.
    pub(crate) decisions: Vec<Decision>,
    /// The direction and the result of each comparison.
    pub(crate) readings: Vec<(&'static str, Reading)>,
}

/// Checks a proposed schema against the existing schemas under `strategy`.
pub(crate) fn decide(strategy: &str, existing: &[Stored], proposed: Option<&Stored>) -> Outcome {
    let reject = |rule, rest: String| {
        let finding = Finding {
            rule,
            path: String::new(),
            field: None,
            rest,
        };
        Outcome {
            decisions: vec![Decision { of: None, finding }],
            readings: Vec::new(),
        }
    };
    let (backward, forward) = match strategy {
        "ALWAYS_COMPATIBLE" => return Outcome::default(),
        "ALWAYS_INCOMPATIBLE" => {
            return reject("ALWAYS_INCOMPATIBLE", format!("strategy={strategy}"));
        }
        "BACKWARD" | "BACKWARD_TRANSITIVE" => (true, false),
        "FORWARD" | "FORWARD_TRANSITIVE" => (false, true),
        "FULL" | "FULL_TRANSITIVE" => (true, true),
        _ => return reject("UNKNOWN_STRATEGY", format!("strategy={strategy}")),
    };
    let Some(proposed) = proposed else {
        return reject("SCHEMA_RECONSTRUCTION_FAILED", "missing schema".to_owned());
    };
    let mut decisions = Vec::new();
    let mut readings = Vec::new();
    for (index, entry) in existing.iter().enumerate() {
        if entry.bytes == proposed.bytes {
            continue;
        }
        if backward {
            readings.push((index, "BACKWARD", can_read(&entry.side, &proposed.side)));
        }
        if forward {
            readings.push((index, "FORWARD", can_read(&proposed.side, &entry.side)));
        }
    }
    for (index, direction, reading) in &readings {
        let all = reading.findings.iter().cloned();
        decisions.extend(all.map(|finding| Decision {
            of: Some((*index, *direction)),
            finding,
        }));
    }
    let readings = readings
        .into_iter()
        .map(|(_, direction, reading)| (direction, reading))
        .collect();
    Outcome {
        decisions,
        readings,
    }
}

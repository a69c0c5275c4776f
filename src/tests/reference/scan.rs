//! Sections 2.2 and 4: searches a schema for constructs that the contract does not cover.

use super::budget::Budget;
use super::facts::{File, Side};
use super::{Finding, cut};

/// The state of a scan.
struct Scan<'s> {
    side: &'s str,
    files: Vec<String>,
    scopes: Vec<String>,
    enums: Vec<String>,
    budget: &'s mut Budget,
    findings: &'s mut Vec<Finding>,
}

/// Visits each message once, breadth first from the root.
pub(super) fn scan(schema: &Side, side: &str, budget: &mut Budget, findings: &mut Vec<Finding>) {
    let mut queue = vec![schema.root.clone()];
    let mut scan = Scan {
        side,
        files: Vec::new(),
        scopes: Vec::new(),
        enums: Vec::new(),
        budget,
        findings,
    };
    let mut next = 0;
    while next < queue.len() {
        for name in scan.message(schema, &queue[next].clone()) {
            if !queue.contains(&name) {
                queue.push(name);
            }
        }
        next += 1;
    }
}

impl Scan<'_> {
    /// Scans a message and returns the types of its message fields, in field number order.
    fn message(&mut self, schema: &Side, name: &str) -> Vec<String> {
        let message = schema.message(name);
        self.charge(1, name);
        self.file(&message.file, name);
        if message.extensible {
            self.found(Some("extension range or MessageSet".to_owned()), name, None);
        }
        self.scopes(&message.scopes, name);
        self.charge(message.fields.len(), name);
        let mut children = Vec::new();
        for field in &message.fields {
            let path = format!("{name}.{}", field.name);
            self.charge(1, &path);
            self.found(field.features.clone(), &path, None);
            match &field.target {
                Some(target) if schema.enums.iter().any(|known| known.name == *target) => {
                    self.enumeration(schema, target, &path);
                    if field.legacy_closed && !schema.enumeration(target).closed {
                        let detail = "Java legacy closed-enum behavior differs from enum openness";
                        self.found(Some(detail.to_owned()), &path, Some(field.number));
                    }
                }
                Some(target) => children.push(target.clone()),
                None => {}
            }
        }
        self.charge(message.oneofs.len(), name);
        for oneof in &message.oneofs {
            self.charge(oneof.members.len(), name);
        }
        let mut ordered: Vec<_> = message.oneofs.iter().collect();
        ordered.sort_by_key(|oneof| oneof.members.first().copied().unwrap_or(i32::MAX));
        ordered.sort_by_key(|oneof| oneof.members.is_empty());
        for oneof in ordered {
            self.charge(1, name);
            self.found(
                oneof.features.clone(),
                &format!("{name}.{}", oneof.name),
                None,
            );
        }
        children
    }

    fn enumeration(&mut self, schema: &Side, name: &str, path: &str) {
        if self.enums.iter().any(|met| met == name) {
            return;
        }
        self.enums.push(name.to_owned());
        let found = schema.enumeration(name);
        self.charge(1 + found.values.len(), path);
        self.file(&found.file, path);
        self.scopes(&found.scopes, path);
        self.found(found.features.clone(), path, None);
        for value in &found.values {
            self.found(value.features.clone(), path, None);
        }
    }

    fn file(&mut self, file: &File, path: &str) {
        if !self.files.contains(&file.name) {
            self.files.push(file.name.clone());
            self.charge(1, path);
            self.found(file.language.clone(), path, None);
            self.found(file.features.clone(), path, None);
        }
    }

    /// Scans scopes outwards, stopping at the first one already visited.
    fn scopes(&mut self, scopes: &[(String, Option<String>)], path: &str) {
        for (scope, features) in scopes {
            if self.scopes.contains(scope) {
                break;
            }
            self.scopes.push(scope.clone());
            self.charge(1, path);
            self.found(features.clone(), scope, None);
        }
    }

    fn charge(&mut self, amount: usize, path: &str) {
        self.budget.charge(amount, path, self.findings);
    }

    fn found(&mut self, detail: Option<String>, path: &str, field: Option<i32>) {
        if let Some(detail) = detail {
            let rest = format!("side={}, detail={}", self.side, cut(&detail, 256));
            self.findings.push(Finding {
                rule: "UNSUPPORTED_FEATURE",
                path: path.to_owned(),
                field,
                rest,
            });
        }
    }
}

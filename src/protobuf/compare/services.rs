//! Compares services: what existing callers can no longer call, or have to call differently.

use foldhash::HashMap;

use super::violation::Violation;
use crate::model::Impact;
use crate::protobuf::matching::Matches;
use crate::protobuf::rules::{
    Facts, ReadRule, method_removed, method_streaming_changed, service_removed,
};
use crate::protobuf::schema::{ElementId, Method, Pool, ServiceId};

/// Finds removed services and methods, and those whose requests or responses became a stream or stopped being one. The existing
/// version counts as the writer.
pub fn changed_services([existing, proposed]: [&Pool; 2], matches: &Matches) -> Vec<Violation> {
    let mut out = Vec::new();
    for (old, new) in matches
        .services
        .iter()
        .copied()
        .filter(|(old, _)| !existing[*old].methods.is_empty())
    {
        if let Some(new) = new {
            compare_methods([existing, proposed], [old, new], &mut out);
        }
        let (name, successor) = (&*existing[old].name, new.map(|new| &*proposed[new].name));
        if successor != Some(name) {
            let file = || {
                proposed
                    .file_named(&existing[existing[old].file].name)
                    .map(ElementId::File)
            };
            let declarations = [
                Some(ElementId::Service(old)),
                new.map(ElementId::Service).or_else(file),
            ];
            let facts = Facts::change(name, successor.unwrap_or("absent"));
            out.push(refused(&service_removed::RULE, name.to_owned(), facts).at(declarations));
        }
    }
    out
}

fn compare_methods(pools: [&Pool; 2], [old, new]: [ServiceId; 2], out: &mut Vec<Violation>) {
    let methods: HashMap<&str, (u32, &Method)> = (0..)
        .zip(&pools[1][new].methods)
        .map(|(at, method)| (&*method.name, (at, method)))
        .collect();
    for (at, method) in (0..).zip(&pools[0][old].methods) {
        let was = Some(ElementId::Method(old, at));
        let name = format!("{}.{}", pools[0][old].name, method.name);
        match methods.get(&*method.name) {
            None => {
                let (facts, now) = (
                    Facts::change("present", "absent"),
                    Some(ElementId::Service(new)),
                );
                out.push(refused(&method_removed::RULE, name, facts).at([was, now]));
            }
            Some((at, now)) => {
                let facts = method_streaming_changed::check(method, now);
                let now = Some(ElementId::Method(new, *at));
                out.extend(
                    facts.map(|it| {
                        refused(&method_streaming_changed::RULE, name, it).at([was, now])
                    }),
                );
            }
        }
    }
}

fn refused(rule: &'static ReadRule, name: String, facts: Facts) -> Violation {
    Violation {
        impact: Some(Impact::Refused),
        ..Violation::new(rule, name, facts)
    }
}

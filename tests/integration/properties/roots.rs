//! If the `pulsar` profile passes whole files, it passes each outermost message as a root.

use std::collections::BTreeSet;

use protoward::{Profile, Subject, Verdict, check};
use strum::VariantArray as _;

use super::schema::{Schema, Syntax, TypeKind, ValueType};
use super::version::{InputForm, Version, list_findings};
use crate::support::random::{is_small_sample, repeat, sample};

#[test]
fn a_pass_without_a_root_holds_for_each_outermost_message() {
    let mut checked = 0;
    repeat(sample(25), |random| {
        let schema = Schema::generate(&[*random.pick(Syntax::VARIANTS); 2], random);
        let Ok(old) = Version::new(&schema, random) else {
            return;
        };
        // The broker rejects some roots even without a change.
        let mut roots = outermost(&schema);
        roots.retain(|root| {
            check(&subject(&old, &old, Some(root))).verdict() == Verdict::Compatible
        });

        for _ in 0..8 {
            let mut edited = schema.clone();
            let edit = edited.edit(random);
            let Ok(new) = Version::new(&edited, random) else {
                continue;
            };
            if check(&subject(&new, &old, None)).verdict() != Verdict::Compatible {
                continue;
            }

            for root in &roots {
                let report = check(&subject(&new, &old, Some(root)));
                let only_unsupported = report.verdict() == Verdict::Undecided
                    && report.findings().all(|finding| {
                        !finding.fails() || finding.rule.id == "UNSUPPORTED_FEATURE"
                    });
                assert!(
                    report.verdict() == Verdict::Compatible || only_unsupported,
                    "{root} after `{edit}`: {}\nOLD\n{old}NEW\n{new}",
                    list_findings(&report)
                );
                checked += usize::from(!only_unsupported);
            }
        }
    });
    assert!(
        is_small_sample() || checked > sample(50),
        "only {checked} roots passed"
    );
}

fn subject(new: &Version, old: &Version, root: Option<&String>) -> Subject {
    let mut subject = Subject::new(
        new.source(InputForm::Sources),
        [old.source(InputForm::Sources)],
    );
    subject.profile = Some(Profile::Pulsar);
    subject.roots.extend(root.cloned());
    subject
}

/// Returns the messages that reach every message which reaches them.
fn outermost(schema: &Schema) -> Vec<String> {
    let messages = schema.types_of(TypeKind::Message);
    let is_outermost = |message: &&usize| {
        messages.iter().all(|&other| {
            !reached(schema, other).contains(message) || reached(schema, **message).contains(&other)
        })
    };
    messages
        .iter()
        .filter(is_outermost)
        .map(|&message| schema.full_name(message).trim_start_matches('.').to_owned())
        .collect()
}

fn reached(schema: &Schema, start: usize) -> BTreeSet<usize> {
    let mut reached = BTreeSet::from([start]);
    let mut pending = vec![start];
    while let Some(owner) = pending.pop() {
        for field in schema
            .fields
            .iter()
            .filter(|field| field.owner == owner && field.extension_file.is_none())
        {
            if let ValueType::Named(used) = field.value_type
                && reached.insert(used)
            {
                pending.push(used);
            }
        }
    }
    reached
}

//! Property tests on random schemas.

use std::collections::BTreeSet;

use crate::compiler::descriptor::{FieldDescriptor, FileDescriptor, Label, MessageDescriptor};
use crate::compiler::schema::Kind;
use crate::pip246::Scan;
use crate::tests::encode::{assert_read_back, encode_set};
use crate::tests::random::edits::versions;
use crate::tests::random::file::{random_file, schema_of};
use crate::tests::random::repeat;
use crate::tests::reference::compare::finding;
use crate::tests::schemas::{can_read, subject};
use crate::{Finding, Level, Profile, Strategy, Subject, check};

const CASES: usize = 200;

#[test]
fn a_schema_reads_itself() {
    repeat(CASES, |random| {
        let schema = schema_of(&random_file(random)).expect("a valid file");
        let reading = can_read(&schema, &schema);
        assert!(reading.violations.is_empty());
        let work = reading.work.expect("a comparison that ends");
        assert!(work.total > work.graph && work.total <= work.limit);
        let scan = Scan::of(schema.pool(), &[schema.root()]);
        assert_eq!((scan.graph * 2, scan.limit()), (work.graph, work.limit));
    });
}

#[test]
fn declaration_order_does_not_matter() {
    repeat(CASES, |random| {
        let files = versions(random.below(8), random);
        let by = 1 + random.below(6);
        let compare = |files: &[FileDescriptor<'_>; 2]| {
            let [old, new] = files.each_ref().map(schema_of);
            let reading = can_read(&old?, &new?);
            let found = reading
                .violations
                .iter()
                .map(|violation| format!("{:?}", finding(violation)));
            Some((found.collect::<BTreeSet<_>>(), reading.work))
        };
        assert_eq!(
            compare(&files),
            compare(&files.clone().map(|file| reordered(file, by)))
        );
    });
}

#[test]
fn names_of_fields_and_types_do_not_matter() {
    repeat(CASES, |random| {
        let file = random_file(random);
        let old = schema_of(&file).expect("a valid file");
        let new = schema_of(&renamed(file)).expect("a valid file");
        for reading in [can_read(&old, &new), can_read(&new, &old)] {
            assert!(reading.violations.is_empty());
            assert_eq!(reading.work, can_read(&old, &old).work);
        }
    });
}

#[test]
fn an_added_field_breaks_nothing() {
    repeat(CASES, |random| {
        let old = random_file(random);
        let mut new = old.clone();
        for message in &mut new.messages {
            message.fields.push(FieldDescriptor {
                name: "added".into(),
                number: 1000,
                label: Some(*random.pick(&[Label::Repeated, Label::Optional])),
                kind: Some(Kind::String),
                ..FieldDescriptor::default()
            });
        }
        let [old, new] = [old, new].map(|file| schema_of(&file).expect("a valid file"));
        assert!(can_read(&old, &new).violations.is_empty());
        assert!(can_read(&new, &old).violations.is_empty());
    });
}

#[test]
fn files_have_the_findings_of_all_topics() {
    let mut count = 0;
    // Rare cases, such as map keys becoming required, need extra iterations.
    repeat(CASES.max(500), |random| {
        let files = versions(1 + random.below(7), random);
        if files.iter().any(|file| schema_of(file).is_none()) {
            return;
        }
        let sets = files.each_ref().map(|file| encode_set([file]));
        let whole = Subject {
            profile: Some(Profile::Pulsar),
            ..subject(Strategy::Full, None, sets)
        };
        let together = findings(&whole);
        let [old_names, new_names] = files.each_ref().map(message_names);
        let topics = findings(&Subject {
            roots: old_names.intersection(&new_names).cloned().collect(),
            ..whole
        });
        assert_eq!(
            topics.difference(&together).count(),
            0,
            "{topics:?}, but {together:?}"
        );
        for (rule, element) in together.difference(&topics) {
            // The broker skips a field's enum if the field has another violation. It also pairs
            // fields by number, so it misses the key and value of a renumbered map.
            let is_renumbered = topics.contains(&("FIELD_NUMBER_CHANGED", element.clone()));
            assert!(
                *rule == "ENUM_VALUE_NOT_READABLE" || is_renumbered,
                "no topic has {rule} for {element}"
            );
        }
        count += together.len();
    });
    assert!(count > 100, "only {count} findings");
}

#[test]
fn encoded_descriptors_read_back() {
    repeat(CASES, |random| {
        assert_read_back(vec![random_file(random)]);
    });
}

/// The full names of all messages except map entries.
fn message_names(file: &FileDescriptor<'_>) -> BTreeSet<String> {
    let names = file.messages.iter().flat_map(|outer| {
        let inner = outer.messages.iter().filter(|inner| !inner.map_entry);
        let inner = inner.map(|inner| format!("law.{}.{}", outer.name, inner.name));
        inner.chain([format!("law.{}", outer.name)])
    });
    names.collect()
}

/// The rules and elements of findings that both comparisons report. For a switch, the element depends on the root
/// message. Comparisons of files report unsupported constructs only in changed messages, and they include map entries that no map
/// uses (edits can leave them behind, `protoc` cannot).
fn findings(subject: &Subject) -> BTreeSet<(&'static str, String)> {
    let is_shared = |finding: &&Finding| {
        finding.level == Level::Error
            && finding.description.difference.is_none()
            && finding.rule.id != "UNSUPPORTED_FEATURE"
            && !finding.element.contains("Entry.")
    };
    check(subject)
        .findings()
        .filter(is_shared)
        .map(|it| (it.rule.id, it.element.clone()))
        .collect()
}

/// Reorders the declarations, except for each enum's first value, which is its default.
fn reordered(mut file: FileDescriptor<'static>, by: usize) -> FileDescriptor<'static> {
    fn turn<T>(list: &mut [T], by: usize) {
        list.rotate_left(by % list.len().max(1));
    }
    turn(&mut file.messages, by);
    turn(&mut file.enums, by);
    file.messages
        .iter_mut()
        .for_each(|message| turn(&mut message.fields, by));
    file.enums
        .iter_mut()
        .for_each(|found| turn(&mut found.values[1..], by));
    file
}

/// Renames everything except the root message and enum values.
fn renamed(mut file: FileDescriptor<'static>) -> FileDescriptor<'static> {
    fn rename_fields(message: &mut MessageDescriptor<'static>) {
        for field in &mut message.fields {
            field.name = format!("renamed{}", field.number).into();
            // `.law.M1.F2Entry` becomes `.law.M1Renamed.F2Entry`.
            field.type_name = field.type_name.take().map(|name| {
                let parts = name.split('.').map(|part| match part {
                    "" | "law" | "M0" => part.to_owned(),
                    _ if part.ends_with("Entry") => part.to_owned(),
                    _ => format!("{part}Renamed"),
                });
                parts.collect::<Vec<_>>().join(".").into()
            });
        }
        message.messages.iter_mut().for_each(rename_fields);
    }
    file.messages.iter_mut().for_each(rename_fields);
    let messages = file
        .messages
        .iter_mut()
        .skip(1)
        .map(|message| &mut message.name);
    for name in messages.chain(file.enums.iter_mut().map(|found| &mut found.name)) {
        *name = format!("{name}Renamed").into();
    }
    file
}

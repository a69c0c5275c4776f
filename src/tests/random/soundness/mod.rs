//! Checks verdicts against real messages. If two schemas are compatible, the reader sees the value
//! of every shared field. If a rule is violated, some message loses a value, or the rule's page
//! explains why the change is rejected anyway.
//!
//! Messages are written by a small encoder (`writer.rs`) and read by an independent library,
//! prost-reflect (`reader.rs`).

mod datum;
mod kept;
mod reader;
mod writer;

use std::collections::BTreeMap;

use kept::Comparison;
use reader::Reader;
use writer::Writer;

use crate::compiler::descriptor::FileDescriptor;
use crate::compiler::schema;
use crate::model::Impact;
use crate::tests::random::edits::versions;
use crate::tests::random::file::ROOT;
use crate::tests::random::{Random, repeat};
use crate::tests::reference::compare::{both, finding};
use crate::tests::reference::{Finding, Side};
use crate::tests::schemas::{can_read, worst_impact};

/// Coverage counters.
#[derive(Debug, Default)]
struct Tested {
    pairs: usize,
    messages: usize,
    bytes: usize,
}

/// The result of sending messages from a writer to a reader.
#[derive(Debug)]
enum Outcome {
    /// prost-reflect does not support the reader's schema, or no valid message exists.
    Untested,
    Kept,
    /// The first value that was lost.
    Lost(String),
}

/// The schemas of a writer and a reader, and the reader's file.
struct ComparisonResult<'s> {
    writer: &'s Side,
    reader: &'s Side,
    file: &'s FileDescriptor<'static>,
    /// Whether the `wire` profile accepts the reader.
    is_safe: bool,
}

impl ComparisonResult<'_> {
    /// Sends random messages from the writer to the reader until one loses a value.
    fn send(&self, messages: usize, random: &mut Random, tested: &mut Tested) -> Outcome {
        let Some(reading) = Reader::new(self.reader, self.file) else {
            return Outcome::Untested;
        };
        let comparison = Comparison {
            writer: self.writer,
            reader: self.reader,
            reading: &reading,
        };
        let mut outcome = Outcome::Untested;
        for at in 0..messages {
            let density = [9, 5, 2, 7][at % 4];
            let mut writer = Writer {
                side: self.writer,
                random,
                density,
                room: 40,
            };
            let Some(values) = writer.message() else {
                continue;
            };
            let bytes = writer.encode(&values);
            tested.messages += 1;
            tested.bytes += bytes.len();
            outcome = match reading
                .read(&bytes)
                .and_then(|read| comparison.check(&values, &read))
            {
                Ok(()) => Outcome::Kept,
                Err(why) => Outcome::Lost(why),
            };
            if matches!(outcome, Outcome::Lost(_)) {
                break;
            }
        }
        tested.pairs += usize::from(!matches!(outcome, Outcome::Untested));
        outcome
    }
}

/// Compares an old and a new version in both directions, and calls `check` with the findings.
fn pairs(
    files: &[FileDescriptor<'static>; 2],
    mut check: impl FnMut(&ComparisonResult<'_>, Vec<Finding>),
) {
    let built = files
        .each_ref()
        .map(|file| both(std::slice::from_ref(file), "law.proto", ROOT));
    let [Some(old), Some(new)] = built else {
        return;
    };
    for (writer, reader, file) in [(&old, &new, &files[1]), (&new, &old, &files[0])] {
        // The broker assumes that all writers validate the strings in maps, as Java does.
        if map_strings(writer.0.pool()).any(|field| !field.utf8_validated)
            && map_strings(reader.0.pool()).any(|field| field.utf8_validated)
        {
            continue;
        }
        let reading = can_read(&writer.0, &reader.0);
        let is_safe = worst_impact(&writer.0, &reader.0) == Some(Impact::None);
        let pair = ComparisonResult {
            writer: &writer.1,
            reader: &reader.1,
            file,
            is_safe,
        };
        check(&pair, reading.violations.iter().map(finding).collect());
    }
}

#[test]
fn compatible_readers_see_all_values() {
    let mut tested = Tested::default();
    repeat(700, |random| {
        let files = versions(random.below(5), random);
        pairs(&files, |pair, findings| {
            assert!(
                pair.is_safe || !findings.is_empty(),
                "only the stricter profile accepts this: {files:#?}"
            );
            if pair.is_safe
                && let Outcome::Lost(why) = pair.send(8, random, &mut tested)
            {
                panic!("{why}\n{findings:#?}\n{files:#?}");
            }
        });
    });
    assert!(
        tested.pairs > 500 && tested.messages > 4_000 && tested.bytes > 200_000,
        "{tested:?}"
    );
}

#[test]
fn incompatible_readers_lose_values() {
    let mut tested = Tested::default();
    // Count the pairs that lost a value, by rule, and the policy-only findings.
    let mut lost: BTreeMap<&str, usize> = BTreeMap::new();
    let mut policy = 0;
    let mut open = Vec::new();
    repeat(1_500, |random| {
        let files = versions(1 + random.below(3), random);
        pairs(&files, |pair, findings| {
            let [finding] = &findings[..] else { return };
            // These rules concern names and unsupported constructs, not values.
            if ["FIELD_NUMBER_CHANGED", "UNSUPPORTED_FEATURE"].contains(&finding.rule) {
                return;
            }
            match pair.send(150, random, &mut tested) {
                Outcome::Untested => {}
                Outcome::Lost(_) => *lost.entry(finding.rule).or_default() += 1,
                Outcome::Kept if pair.is_safe => policy += 1,
                Outcome::Kept => open.push(format!("{finding:?}")),
            }
        });
    });
    let total: usize = lost.values().sum();
    // In a few pairs, the field is so deep that random messages never contain it.
    assert!(
        open.len() * 50 < total,
        "findings without a lost value: {open:#?}"
    );
    let all = format!("{tested:?}; lost: {lost:?}; policy: {policy}");
    assert!(tested.pairs > 200 && tested.messages > 3_000, "{all}");
    assert_eq!(lost.len(), 8, "a rule without lost values: {all}");
    assert!(policy > 0 && policy < total, "{all}");
}

fn map_strings(pool: &schema::Pool) -> impl Iterator<Item = &schema::Field> {
    let entries = pool.messages.iter().filter(|message| message.map_entry);
    entries
        .flat_map(|entry| &entry.fields)
        .filter(|field| field.kind == schema::Kind::String)
}

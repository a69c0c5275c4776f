//! Compares schemas with our version of the broker's checker and with the reference.

use super::{Finding, Reading, Side, side};
use crate::compiler::descriptor::FileDescriptor;
use crate::compiler::descriptor::decode::decode_set;
use crate::compiler::schema::Schema;
use crate::lang::protobuf::ProtobufViolation;
use crate::model::BrokerFacts;
use crate::tests::schemas::{can_read, link_root, schema};

/// A schema for both implementations. `None` if one of them cannot build it.
pub(crate) fn both(
    files: &[FileDescriptor<'_>],
    root_file: &str,
    root: &str,
) -> Option<(Schema, Side)> {
    let schema = schema(files, root_file, root)?;
    let side = side(files, root_file, schema.root_name())?;
    Some((schema, side))
}

/// Compares with both implementations.
///
/// # Panics
///
/// If their results differ.
pub(crate) fn compare(writer: &(Schema, Side), reader: &(Schema, Side)) -> Reading {
    let mut wanted = super::can_read(&writer.1, &reader.1);
    for finding in &mut wanted.findings {
        // Our paths are already truncated as in the broker's log line.
        finding.path = super::cut(&finding.path, 768);
    }
    let reading = can_read(&writer.0, &reader.0);
    let findings = reading.violations.iter().map(finding).collect();
    let work = reading
        .work
        .map(|work| [work.graph, work.total, work.limit]);
    assert_eq!(
        Reading { findings, work },
        wanted,
        "`can_read` and the reference"
    );
    wanted
}

/// Converts a violation that the broker rejects to the reference format.
pub(crate) fn finding(violation: &ProtobufViolation) -> Finding {
    let facts = violation.pulsar_rejection.as_deref().expect("a rejection");
    let rest = match facts {
        BrokerFacts {
            writer: Some(writer),
            reader: Some(reader),
            ..
        } => format!("writer={writer}, reader={reader}"),
        BrokerFacts {
            side: Some(side),
            detail: Some(detail),
            ..
        } => format!("side={side}, detail={detail}"),
        BrokerFacts {
            work: Some(work),
            limit: Some(limit),
            ..
        } => format!("work={work}, limit={limit}"),
        _ => panic!("the broker has no such line: {facts:?}"),
    };
    Finding {
        rule: violation.rule.id,
        path: facts.path.clone().unwrap_or_default(),
        field: facts.field,
        rest,
    }
}

/// Compares the last files of two descriptor sets for up to three root messages that both have. The first two bytes are the
/// length of the first set. Returns how many root messages there were.
///
/// # Panics
///
/// If the results of `can_read` and the reference differ.
pub(crate) fn compare_sets(bytes: &[u8]) -> usize {
    let Some((length, rest)) = bytes.split_first_chunk::<2>() else {
        return 0;
    };
    let (old, new) = rest.split_at(usize::from(u16::from_le_bytes(*length)).min(rest.len()));
    let (Ok(old), Ok(new)) = (decode_set(old), decode_set(new)) else {
        return 0;
    };
    let shared: Vec<String> = roots(&old)
        .into_iter()
        .filter(|root| roots(&new).contains(root))
        .collect();
    let last = |files: &[FileDescriptor<'_>], root: &str| both(files, &files.last()?.name, root);
    let pairs = shared
        .iter()
        .take(3)
        .filter_map(|root| Some((last(&old, root)?, last(&new, root)?)));
    let compared = pairs.map(|(old, new)| {
        compare(&old, &new);
        compare(&new, &old);
    });
    compared.count()
}

/// The top-level messages of the last file.
fn roots(files: &[FileDescriptor<'_>]) -> Vec<String> {
    let Some(name) = files.last().map(|file| &*file.name) else {
        return Vec::new();
    };
    let Some(pool) = link_root(files, name) else {
        return Vec::new();
    };
    let file = pool.file_named(name).expect("the root file");
    pool.top_level_messages(file)
        .map(|id| pool[id].name.to_string())
        .collect()
}

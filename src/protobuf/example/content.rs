//! Compares what was written with what was read.

use crate::model::Impact;

/// What happened to a value.
pub(super) fn observed(written: &Content, read: &Content) -> Impact {
    match (written, read) {
        _ if written == read => Impact::None,
        (Content::Message(written), Content::Message(read)) => {
            let find =
                |fields: &[(String, _)], key: &String| fields.iter().position(|(it, _)| it == key);
            let added = read.iter().any(|(key, _)| find(written, key).is_none());
            let fields = written.iter().map(|(key, values)| {
                find(read, key).map_or(Impact::Lost, |at| observed_list(values, &read[at].1))
            });
            fields
                .chain(added.then_some(Impact::Misread))
                .max()
                .unwrap_or(Impact::None)
        }
        _ => Impact::Misread,
    }
}

fn observed_list(written: &[Content], read: &[Content]) -> Impact {
    if written.len() == read.len() {
        written
            .iter()
            .zip(read)
            .map(|(written, read)| observed(written, read))
            .max()
            .unwrap_or(Impact::None)
    } else if read.iter().all(|value| written.contains(value)) && read.len() < written.len() {
        Impact::Lost
    } else {
        Impact::Misread
    }
}

/// What a message contains, however its fields are declared.
#[derive(Debug, PartialEq)]
pub(super) enum Content {
    Number(i128),
    Float(u64),
    Bytes(Vec<u8>),
    Name(String),
    Message(Vec<(String, Vec<Content>)>),
}

/// What identifies fields and enum values.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Keys {
    Names,
    Numbers,
}

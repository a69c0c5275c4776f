//! A second implementation of the contract, to compare the checker with. It follows sections 1 to 6 of the specification
//! literally, is simple rather than fast, and shares no code with the checker.
//!
//! Schemas whose meaning the specification leaves open (the same full name in two files, unusual spellings of defaults) are not
//! supported: they are [`None`].

mod budget;
pub(crate) mod compare;
pub(crate) mod defaults;
pub(crate) mod facts;
mod features;
mod names;
#[cfg(test)]
pub(crate) mod decisions;
mod scan;
#[cfg(test)]
mod vectors;
mod walk;

use budget::Budget;
pub(crate) use facts::Side;

use crate::compiler::descriptor::FileDescriptor;

/// A finding in the terms of the specification.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Finding {
    pub(crate) rule: &'static str,
    pub(crate) path: String,
    pub(crate) field: Option<i32>,
    /// The rest of the line after the path and the field, such as `writer=…, reader=…`.
    pub(crate) rest: String,
}

impl Finding {
    fn change(
        rule: &'static str,
        path: &str,
        field: Option<i32>,
        writer: &str,
        reader: &str,
    ) -> Self {
        let rest = format!("writer={}, reader={}", cut(writer, 256), cut(reader, 256));
        Self {
            rule,
            path: path.to_owned(),
            field,
            rest,
        }
    }
}

/// All findings in order. If the broker would finish the comparison, also G, the work and the limit.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Reading {
    pub(crate) findings: Vec<Finding>,
    pub(crate) work: Option<[u64; 3]>,
}

/// Builds a schema from a root file, its imports, and the root message's full name.
pub(crate) fn side(files: &[FileDescriptor<'_>], root_file: &str, root: &str) -> Option<Side> {
    facts::side(files, root_file, root)
}

/// Section 2: compares two schemas.
pub(crate) fn can_read(writer: &Side, reader: &Side) -> Reading {
    let mut findings = Vec::new();
    if writer.root != reader.root {
        let rule = "ROOT_MESSAGE_CHANGED";
        findings.push(Finding::change(
            rule,
            &writer.root,
            None,
            &writer.root,
            &reader.root,
        ));
    }
    let mut budget = Budget::new();
    scan::scan(writer, "writer", &mut budget, &mut findings);
    scan::scan(reader, "reader", &mut budget, &mut findings);
    budget.set_limit();
    let is_supported = findings.is_empty();
    walk::walk(writer, reader, &mut budget, &mut findings);
    Reading {
        findings,
        work: if is_supported { budget.figures() } else { None },
    }
}

/// Section 3: truncates long text with `...`.
fn cut(text: &str, most: usize) -> String {
    let units: Vec<u16> = text.encode_utf16().collect();
    if units.len() <= most {
        return text.to_owned();
    }
    let kept =
        char::decode_utf16(units[..most - 3].iter().copied()).map(|unit| unit.unwrap_or('?'));
    kept.collect::<String>() + "..."
}

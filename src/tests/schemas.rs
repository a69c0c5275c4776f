//! Builds in-memory inputs for comparisons and `check` from descriptors and source text.

use std::sync::{Arc, OnceLock};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use super::encode::encode_set;
use crate::compiler::descriptor::FileDescriptor;
use crate::compiler::schema::{Pool, Schema};
use crate::compiler::{Declarations, link};
use crate::lang::protobuf::{Diff, Matching, RuleOptions, RuleResults};
use crate::model::{Direction, Impact, OldNew};
use crate::pip246::{self, BrokerReading};
use crate::source::InputType;
use crate::{Source, Strategy, Subject};

/// Links a file and its imports. `None` if the reference runtime cannot build them.
pub(crate) fn link_root(files: &[FileDescriptor<'_>], root_file: &str) -> Option<Pool> {
    let declarations = files.iter().map(Declarations::from_descriptor).collect();
    let (pool, _) = link(declarations, Some(root_file));

    let file = pool.file_named(root_file)?;
    if pool[file].error.is_some() {
        return None;
    }
    Some(pool)
}

/// The schema of the message `root`. `None` if the files cannot be linked, or if that message is
/// not found in `root_file`.
pub(crate) fn schema(files: &[FileDescriptor<'_>], root_file: &str, root: &str) -> Option<Schema> {
    let pool = link_root(files, root_file)?;
    let file = pool.file_named(root_file)?;
    let root = pool.find_root_in(file, root)?;
    Some(Schema::new(Arc::new(pool), root))
}

/// The JSON that Pulsar stores as native schema data for a root file and its imports.
pub(crate) fn envelope(files: &[FileDescriptor<'_>], root_file: &str, root: &str) -> String {
    let set = STANDARD.encode(encode_set(files));
    format!(
        "{{\"fileDescriptorSet\":\"{set}\",\
         \"rootMessageTypeName\":\"{root}\",\
         \"rootFileDescriptorName\":\"{root_file}\"}}"
    )
}

/// A subject whose last version is the proposed one. The versions are called `v0`, `v1` and so on.
pub(crate) fn subject(
    strategy: Strategy,
    input_type: Option<InputType>,
    versions: impl IntoIterator<Item = impl Into<Vec<u8>>>,
) -> Subject {
    let mut sources = Vec::new();
    for (index, bytes) in versions.into_iter().enumerate() {
        sources.push(Source::text(format!("v{index}"), bytes));
    }
    let proposed = sources.pop().expect("a proposed version");

    let mut subject = Subject::new(proposed, sources);
    subject.strategy = Some(strategy);
    subject.inputs.input_type = input_type;
    subject
}

/// The strategy with exactly this name. The broker treats unknown names like `UNDEFINED`.
pub(crate) fn strategy(name: &str) -> Strategy {
    name.parse().unwrap_or(Strategy::Undefined)
}

/// Runs our emulation of the Pulsar broker's checker on a writer and reader.
pub(crate) fn can_read(writer: &Schema, reader: &Schema) -> BrokerReading {
    let matching = Matching::of_roots(OldNew {
        old: writer,
        new: reader,
    });
    pip246::walk(&matching, Direction::Backward)
}

/// The worst impact on binary data that the rules predict from the specification, or `None` if
/// unknown.
pub(crate) fn worst_impact(writer: &Schema, reader: &Schema) -> Option<Impact> {
    let matching = Matching::of_roots(OldNew {
        old: writer,
        new: reader,
    });
    let options = RuleOptions {
        directions: &[Direction::Backward],
        is_wanted: &|_| false,
        counts_additions: false,
        is_enforced: &|_| false,
        earlier: &|_| Vec::new(),
        find_reuse: &|_, _| None,
        surroundings: &|| None,
        routed_types: &OnceLock::new(),
    };

    let mut worst = Impact::None;
    for violation in RuleResults::new(&Diff::new(&matching), options).violations {
        if violation.counts_for(Direction::Backward) {
            worst = worst.max(violation.impact?);
        }
    }
    Some(worst)
}

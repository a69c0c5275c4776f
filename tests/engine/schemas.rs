//! Builds the inputs of the comparison and of `check`.

use std::sync::Arc;

use base64::Engine as _;

use super::encode::encode_set;
use crate::protobuf::descriptor::FileDescriptor;
use crate::protobuf::link::{Declarations, link};
use crate::protobuf::schema::{Pool, Schema};
use crate::source::InputType;
use crate::{Source, Strategy, Subject};

/// Links a file and its imports. `None` if the reference runtime cannot build them.
pub(crate) fn link_root(files: &[FileDescriptor<'_>], root_file: &str) -> Option<Pool> {
    let (pool, _) = link(
        files.iter().map(Declarations::from_descriptor).collect(),
        Some(root_file),
    );
    let file = pool.file_named(root_file)?;
    pool[file].error.is_none().then_some(pool)
}

/// The schema of a root message.
pub(crate) fn schema(files: &[FileDescriptor<'_>], root_file: &str, root: &str) -> Option<Schema> {
    let pool = Arc::new(link_root(files, root_file)?);
    let root = pool.find_root_in(pool.file_named(root_file)?, root)?;
    Some(Schema::new(pool, root))
}

/// Native schema data of a root file and its imports.
pub(crate) fn envelope(files: &[FileDescriptor<'_>], root_file: &str, root: &str) -> String {
    let set = base64::engine::general_purpose::STANDARD.encode(encode_set(files));
    format!(
        r#"{{"fileDescriptorSet":"{set}","rootMessageTypeName":"{root}","rootFileDescriptorName":"{root_file}"}}"#
    )
}

/// A subject whose last version is the proposed one. The versions are called `v0`, `v1` and so on.
pub(crate) fn subject(
    strategy: Strategy,
    input_type: Option<InputType>,
    versions: impl IntoIterator<Item = impl Into<Vec<u8>>>,
) -> Subject {
    let text = |(at, bytes)| Source::text(format!("v{at}"), bytes);
    let mut sources: Vec<Source> = versions.into_iter().enumerate().map(text).collect();
    let mut subject = Subject::new(sources.pop().expect("a proposed version"), sources);
    (subject.strategy, subject.inputs.input_type) = (Some(strategy), input_type);
    subject
}

/// The strategy with a name. The broker treats unknown ones like `UNDEFINED`.
pub(crate) fn strategy(name: &str) -> Strategy {
    clap::ValueEnum::from_str(name, false).unwrap_or(Strategy::Undefined)
}

//! Chooses one type of an IDL file or a protocol, where only one schema can be compared: with a
//! topic, a subject or an `.avsc` file, or because the user names a root.

use crate::source::history::{History, Input};
use crate::source::request::Inputs;

/// Whether the versions of a history cannot be compared type by type.
pub(super) fn is_one_schema(history: &History, inputs: &Inputs) -> bool {
    let is_one = |input: &Input| {
        let has_many_types = input.collection.is_some() || input.avro.is_some();
        input.content.is_ok() && !input.is_empty() && !has_many_types
    };
    inputs.live().is_some() || history.versions.iter().any(is_one)
}

/// Replaces each collection with its type that the other versions name.
pub(super) fn choose(history: &mut History) {
    let mut others = history.versions.iter().filter(|input| input.is_avro());
    let latest_other = others.rfind(|input| !input.is_avro_collection());
    let other = latest_other.cloned();

    // The version that cannot be read may be the one that names the type. Its error is enough.
    if other.is_none() && history.versions.iter().any(|input| input.content.is_err()) {
        return;
    }

    for input in &mut history.versions {
        *input = input.with_avro_root_like(other.as_ref());
    }
}

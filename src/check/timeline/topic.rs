//! Turns inputs into the versions of a topic's schema.
//!
//! A topic has one root message, while Protobuf files may declare many. So the root has to be found
//! in each version, even in those in which it had another name.

use itertools::Itertools;

use super::super::subject::Subject;
use crate::model::{ErrorKind, InputError, OldNew, Profile};
use crate::protobuf;
use crate::pulsar::StoredSchema;
use crate::source::{History, Input, Locator};

/// What a topic stores for a version, or all errors of that version.
type StoredOrErrors = Result<StoredSchema, Vec<InputError>>;

/// Whether the inputs or the options make this the history of a topic, whatever the profile is.
pub(super) fn is_implied(subject: &Subject, history: &History, root: Option<&str>) -> bool {
    let inputs = &history.versions;
    if inputs.iter().any(|input| input.stored().is_some()) {
        return true;
    }
    // A history has no schema at all if only something around the schemas changed.
    if !subject.has_root() || history.has_no_schema() {
        return false;
    }

    // Users rely on a live topic to name the root message, but one without versions cannot.
    let relies_on_topic =
        root.is_none() && matches!(subject.inputs.live(), Some(Locator::Topic(_)));
    !relies_on_topic || implied_root(inputs).is_some()
}

/// Returns what a topic would store for each input. `named_root` is the root message that the user
/// named.
pub(super) fn schemas(
    inputs: &[Input],
    named_root: Option<&str>,
    profile: Profile,
) -> impl Iterator<Item = StoredOrErrors> {
    let root = RootSearch::new(inputs, named_root);
    let latest_registered = inputs.iter().rev().find_map(Input::stored);

    inputs.iter().map(move |input| {
        let schema = root.find_in(input)?;
        if profile == Profile::Pulsar
            && let Some(error) = schema.invalid_in_pulsar()
        {
            return Err(error.into());
        }
        match latest_registered {
            Some(latest) => Ok(schema.on_topic(latest)),
            None => Ok(schema),
        }
    })
}

/// The root message to look for in each version.
struct RootSearch<'a> {
    /// Its name. Without one, each version must have only one message that can be the root.
    name: Option<String>,
    /// The version from which it is followed through renames. `None` if no version has the
    /// message that the user named: then the name is misspelled, and nothing may stand in for it.
    start: Option<&'a Input>,
}

impl<'a> RootSearch<'a> {
    fn new(inputs: &'a [Input], named_root: Option<&str>) -> Self {
        let Some(name) = named_root else {
            return Self {
                name: implied_root(inputs),
                start: inputs.last(),
            };
        };

        let latest_with_name = inputs
            .iter()
            .rfind(|input| input.files().is_some() && input.topic(Some(name)).is_ok());
        Self {
            name: Some(name.to_owned()),
            start: latest_with_name,
        }
    }

    /// Returns the schema that has this root in one version.
    fn find_in(&self, input: &Input) -> StoredOrErrors {
        let errors = match input.topic(self.name.as_deref()) {
            Ok(schema) => return Ok(schema),
            Err(errors) => errors,
        };

        let only_lacks_root = errors
            .iter()
            .all(|error| error.kind == ErrorKind::UnknownRoot);
        if only_lacks_root && let Some(schema) = self.find_under_other_name(input) {
            return Ok(schema);
        }
        Err(errors)
    }

    /// Looks for the root in a version that has no message of its name.
    fn find_under_other_name(&self, input: &Input) -> Option<StoredSchema> {
        let name = self.name.as_deref()?;
        let start = self.start?.declarations().unwrap_or_default();
        let files = OldNew {
            old: &**input.files()?,
            new: &*start,
        };

        // Without another name, the root is the version's only message, if it has only one.
        let other_name = protobuf::former_root(files, name);
        input.topic(other_name.as_deref()).ok()
    }
}

/// Returns the root message if the user names none: the only one in the proposed version, or else
/// the one that the latest registry data names. `None` if there are no Protobuf files to need it.
fn implied_root(inputs: &[Input]) -> Option<String> {
    let (proposed, existing) = inputs.split_last()?;
    let latest_files = inputs.iter().rfind(|input| input.files().is_some())?;

    if has_avro_values(proposed) {
        // Any message shows that the types differ.
        return latest_files.roots().into_iter().next();
    }
    if let Some(root) = only_root(proposed) {
        return Some(root);
    }

    let latest_with_root = existing.iter().rfind(|input| input.names_root())?;
    if has_avro_values(latest_with_root) {
        return None;
    }
    only_root(latest_with_root)
}

fn only_root(input: &Input) -> Option<String> {
    input.roots().into_iter().exactly_one().ok()
}

/// Whether an input is an Avro schema, or has one as the value of a `KEY_VALUE` schema.
fn has_avro_values(input: &Input) -> bool {
    match input.stored() {
        Some(schema) => schema.value().schema_type().is_avro(),
        None => input.avro_document().is_some(),
    }
}

//! Starts from versions that were read, of which some are directories, IDL files or protocols.

use std::mem;
use std::path::PathBuf;
use std::rc::Rc;

use super::loader::{self, AvroHistories, AvroVersions};
use crate::avro::AvroRoot;
use crate::model::{Result, StatedClaim};
use crate::source::history::{Baseline, History, Input, Observations};
use crate::source::imports::{IndexedPath, LoadContext};
use crate::source::plan::avro::{AvroContents, AvroInterest, AvroScope};
use crate::source::read::indexed_avro_file;
use crate::source::request::{Demand, Inputs};

/// Splits a history with directories or collections into one for their Protobuf sources, and one
/// for each type.
pub fn split(
    context: &LoadContext<'_>,
    demand: Demand<'_>,
    history: History,
    interest: AvroInterest,
) -> Result<Vec<History>> {
    if history.versions.iter().any(|input| input.avro.is_some()) {
        split_directories(context, demand, history, interest)
    } else {
        split_collections(context, demand, history, interest)
    }
}

/// Splits a history in which some version is a directory with Avro files.
fn split_directories(
    context: &LoadContext<'_>,
    demand: Demand<'_>,
    mut history: History,
    interest: AvroInterest,
) -> Result<Vec<History>> {
    if needs_one_root(&history, context.inputs) {
        history = with_one_root(history);
    }

    // If the user names one schema, the other types of the directories do not matter.
    let interest = match proposed(&history, interest) {
        Some(proposed) if proposed.names_root() => AvroInterest::NamedFile,
        _ => interest,
    };
    split_by_type(context, demand, history, interest)
}

/// Splits a history without such directories, if its versions are IDL files or protocols.
fn split_collections(
    context: &LoadContext<'_>,
    demand: Demand<'_>,
    history: History,
    interest: AvroInterest,
) -> Result<Vec<History>> {
    // Each root that the user named is chosen when it is checked.
    if !demand.roots.is_empty() {
        return Ok(vec![history]);
    }
    if needs_one_root(&history, context.inputs) {
        return Ok(vec![with_one_root(history)]);
    }

    let mut versions = history.versions.iter();
    if versions.all(|input| input.collection.is_none()) {
        return Ok(vec![history]);
    }
    // The types of a proposed file with errors must not count as removed.
    if proposed(&history, interest).is_some_and(|input| input.content.is_err()) {
        return Ok(vec![history]);
    }
    split_by_type(context, demand, history, interest)
}

/// Returns the proposed version. An audit has none.
fn proposed(history: &History, interest: AvroInterest) -> Option<&Input> {
    match interest {
        AvroInterest::History => None,
        AvroInterest::Changes | AvroInterest::NamedFile => history.versions.last(),
    }
}

/// Whether collections cannot be compared type by type, because they meet a single schema.
fn needs_one_root(history: &History, inputs: &Inputs) -> bool {
    let is_one_schema = |input: &Input| {
        let has_many_types = input.collection.is_some() || input.avro.is_some();
        input.content.is_ok() && !input.is_empty() && !has_many_types
    };
    inputs.live().is_some() || history.versions.iter().any(is_one_schema)
}

/// Returns a history in which each collection is its type that the other versions name.
fn with_one_root(history: History) -> History {
    let inputs = &history.versions;
    let latest_schema = inputs
        .iter()
        .rfind(|input| input.is_avro() && !input.is_avro_collection());

    // The version that cannot be read may be the one that names the type. Its error is enough.
    if latest_schema.is_none() && inputs.iter().any(|input| input.content.is_err()) {
        return history;
    }

    let name = latest_schema.and_then(|input| input.roots().pop());
    let root = AvroRoot::Like(name.as_deref());
    let versions = inputs.iter().map(|input| input.with_avro_root(root));
    History {
        versions: versions.collect(),
        ..history
    }
}

/// Makes a history of each Avro type that is compared. The first history of the result has all
/// that is left, such as Protobuf files and removed types, unless nothing is.
fn split_by_type(
    context: &LoadContext<'_>,
    demand: Demand<'_>,
    history: History,
    interest: AvroInterest,
) -> Result<Vec<History>> {
    let mut contents = Vec::new();
    for input in &history.versions {
        contents.push(contents_of(context, input, interest)?);
    }
    if let Some(versions) = read_as_one_schema(context, &history.versions, &contents) {
        return Ok(vec![History {
            versions,
            ..history
        }]);
    }

    let versions = AvroVersions {
        inputs: &history.versions,
        contents: &contents,
        are_versions_of_history: true,
    };
    let AvroHistories { histories, claims } =
        loader::load(context, versions, interest, demand.unions)?;

    let baseline = Baseline {
        commit: history.baseline.commit.clone(),
        description: history.baseline.description.clone(),
        ..Baseline::default()
    };
    let rest = remainder(history, claims);

    // Notices alone are no reason for another history. The first type can report them.
    let mut split = Vec::new();
    let mut for_first_type = Observations::default();
    if histories.is_empty() || has_more_than_avro(&rest, interest) {
        split.push(rest);
    } else {
        for_first_type.notices = rest.observations.notices;
        for_first_type.unseen = rest.observations.unseen;
    }
    for of_type in histories {
        split.push(of_type.into_history(baseline.clone(), mem::take(&mut for_first_type)));
    }
    Ok(split)
}

/// Returns a history without its Avro schemas, and with the `claims` that belong to none of them.
fn remainder(history: History, claims: Vec<StatedClaim>) -> History {
    let mut observations = history.observations;
    observations.changes.extend(claims);
    History {
        versions: history.versions.iter().map(without_avro).collect(),
        observations,
        ..history
    }
}

/// Returns what is left of a version once its Avro schemas have histories of their own.
fn without_avro(input: &Input) -> Input {
    if input.has_only_avro_files() || input.is_avro() {
        return input.emptied();
    }
    input.clone()
}

/// Finds the Avro schemas that a version consists of or contains.
fn contents_of(
    context: &LoadContext<'_>,
    input: &Input,
    interest: AvroInterest,
) -> Result<AvroContents> {
    if let Some(collection) = &input.collection {
        let IndexedPath { index, path } = context.avro_collection(collection)?;
        return Ok(AvroContents::Files(AvroScope {
            index,
            paired: PathBuf::new(),
            checked: Some(PathBuf::new()),
            collection: Some(path),
        }));
    }
    if input.is_avro() {
        let name = input.roots().pop();
        return Ok(AvroContents::Schema { name });
    }
    let Some(directory) = &input.avro else {
        return Ok(AvroContents::Nothing);
    };

    let IndexedPath { index, path } = context.avro_around(directory)?;
    // Beside a file that the user named, the directory only supplies the other versions of it.
    let checked = match interest {
        AvroInterest::NamedFile => None,
        AvroInterest::Changes | AvroInterest::History => Some(path.clone()),
    };
    Ok(AvroContents::Files(AvroScope {
        index,
        paired: path,
        checked,
        collection: None,
    }))
}

/// If each directory has only one schema, returns these as the versions, whatever their names are.
fn read_as_one_schema(
    context: &LoadContext<'_>,
    inputs: &[Input],
    contents: &[AvroContents],
) -> Option<Vec<Input>> {
    if inputs.iter().any(Input::is_avro_collection) {
        return None;
    }
    let has_named_file = inputs.iter().any(Input::is_avro);

    let mut only_files = Vec::new();
    for (input, contents) in inputs.iter().zip(contents) {
        if let (Some(_), AvroContents::Files(scope)) = (&input.avro, contents) {
            let file = only_schema_in(input, scope, context.inputs)?;
            // A list of types is compared type by type, unless it meets a file that the user named.
            let is_list = file.index.files.get(&file.path)?.names.defined.len() > 1;
            if is_list && !has_named_file {
                return None;
            }
            only_files.push(Some(file));
        } else {
            only_files.push(None);
        }
    }

    let mut versions = Vec::new();
    for (input, only_file) in inputs.iter().zip(only_files) {
        versions.push(match only_file {
            Some(file) => Input {
                commit: input.commit.clone(),
                ..indexed_avro_file(context, &file, input.version.number)
            },
            None => input.clone(),
        });
    }
    Some(versions)
}

/// Returns the Avro file of a directory, if it has no other schema, and if that file is neither an
/// IDL file or a protocol nor excluded.
fn only_schema_in(directory: &Input, scope: &AvroScope, inputs: &Inputs) -> Option<IndexedPath> {
    let [name] = &directory.avro.as_ref()?.names[..] else {
        return None;
    };
    let path = scope.paired.join(name);
    if !scope.index.files.contains_key(&path) || !directory.has_only_avro_files() {
        return None;
    }
    if scope.index.is_collection(&path) || inputs.excludes_path(name) {
        return None;
    }
    let index = Rc::clone(&scope.index);
    Some(IndexedPath { index, path })
}

/// Whether there is anything to say about a history from which the Avro schemas were taken.
fn has_more_than_avro(history: &History, interest: AvroInterest) -> bool {
    if !history.observations.changes.is_empty() || !history.observations.errors.is_empty() {
        return true;
    }
    history.versions.iter().any(|input| match input.files() {
        Some(files) => interest != AvroInterest::NamedFile && !files.own_files().is_empty(),
        None => true,
    })
}

//! Says which JSON Schemas in a directory count.
//!
//! Many repositories have JSON Schemas for their settings files, and a name does not tell those from events. So the ones in
//! `json-schemas` count. Without that setting, those whose `$schema` names a draft do, unless there are other schemas to check.

use std::path::{Path, PathBuf};

use crate::lang::avro::is_json_avro;
use crate::lang::json_schema::{
    Recognition, SchemaFile, SchemaFiles, is_json_or_yaml, list_files, recognize,
};
use crate::lang::{DirectoryInput, SearchScope, is_schema};
use crate::model::{ErrorKind, InputError, Result, Version, with_slashes};
use crate::source::arguments::{Inputs, JsonSchemaPattern, is_input_name, is_set_name, place_of};
use crate::source::context::LoadContext;
use crate::vfs::{DirectoryFile, TreePath};

/// Lists the files below `directory` whose names allow them to count, relative to it.
pub fn candidates(context: &LoadContext<'_>, directory: &TreePath) -> Result<Vec<DirectoryFile>> {
    if !may_count_in(context, directory) {
        return Ok(Vec::new());
    }
    with_matching_names(context, directory)
}

fn with_matching_names(
    context: &LoadContext<'_>,
    directory: &TreePath,
) -> Result<Vec<DirectoryFile>> {
    let tracked = directory.tree.track(&directory.path)?;
    let in_git = tracked.map(|tracked| tracked.path).unwrap_or_default();
    let checked = checked_around(context, directory).location();
    let location = directory.location();

    let mut names = list_files(directory, |file| !is_schema(file))?;
    names.retain(|name| {
        has_name(context, &location.join(name), &checked)
            && !context
                .exclusions()
                .excludes_file(&in_git.join(name), &in_git)
    });
    let file = |name: PathBuf| DirectoryFile {
        name: with_slashes(&name),
        path_in_git: None,
    };
    Ok(names.into_iter().map(file).collect())
}

/// Loads the schemas below `directory`, even if other languages keep them from counting.
pub fn load(context: &LoadContext<'_>, directory: &TreePath) -> Result<SchemaFiles> {
    let files = with_matching_names(context, directory)?;
    let input = DirectoryInput {
        version: &Version::new(directory.origin(), None).into(),
        tree: &directory.tree,
        path: &directory.path,
        root: None,
        files: files.iter().collect(),
        scope: SearchScope::Directory,
        selection: None,
    };
    SchemaFiles::load(&context.loader, &input)
}

/// Lists the schemas that count below a `directory`, reading only as many files as the caller takes.
pub fn below<'c>(
    context: &'c LoadContext<'_>,
    directory: &'c TreePath,
) -> Result<impl Iterator<Item = String> + 'c> {
    let names = candidates(context, directory)?
        .into_iter()
        .map(|file| file.name);
    Ok(names.filter(|name| has_contents(context, &directory.join(name))))
}

/// Whether `place` is a directory with a schema that counts. One that cannot be listed is reported when it is planned.
pub fn is_directory_with_any(context: &LoadContext<'_>, place: &TreePath) -> bool {
    place.is_dir() == Ok(true)
        && below(context, place).is_ok_and(|mut names| names.next().is_some())
}

/// Whether the name of a file allows it to count.
pub fn may_count(context: &LoadContext<'_>, file: &TreePath) -> bool {
    match &context.inputs.json_schemas {
        Some(patterns) if patterns.is_empty() || is_schema(&file.path) => false,
        Some(_) => has_name(
            context,
            &file.location(),
            &checked_around(context, file).location(),
        ),
        None => is_json_or_yaml(&file.path),
    }
}

/// Whether a file is a schema that counts, as far as its own version can tell.
pub fn counts(context: &LoadContext<'_>, file: &TreePath) -> bool {
    may_count(context, file) && has_contents(context, file) && may_count_in(context, file)
}

/// Whether the settings select a file, which outranks the names of its directories, such as `vendor`.
pub fn is_declared(context: &LoadContext<'_>, file: &TreePath) -> bool {
    context.inputs.json_schemas.is_some() && counts(context, file)
}

/// Whether a file may be a schema that only counts once it is declared, such as `parcel/1-0-0` or `parcel/1.0.0`.
pub fn lacks_extension(file: &Path) -> bool {
    let extension = file.extension().unwrap_or_default();
    extension.as_encoded_bytes().iter().all(u8::is_ascii_digit)
}

/// Whether any schema at or below `place` can count.
pub fn may_count_in(context: &LoadContext<'_>, place: &TreePath) -> bool {
    match &context.inputs.json_schemas {
        Some(patterns) => !patterns.is_empty(),
        None => !has_other_schemas(context, &checked_around(context, place)),
    }
}

/// Fails for a pattern that matches no schema in any of the `directories`. It is a typo, which would check nothing.
pub fn ensure_patterns_match(context: &LoadContext<'_>, directories: &[TreePath]) -> Result<()> {
    'patterns: for pattern in context.inputs.json_schemas.iter().flatten() {
        for directory in directories
            .iter()
            .filter(|directory| directory.is_dir() == Ok(true))
        {
            let (location, checked) = (
                directory.location(),
                checked_around(context, directory).location(),
            );
            let names = list_files(directory, |file| !is_schema(file))?;
            let mut matching = names
                .iter()
                .filter(|name| is_match(context, pattern, &location.join(name), &checked));
            if matching.any(|name| has_contents(context, &directory.join(name))) {
                continue 'patterns;
            }
        }
        let message = format!("the pattern `{pattern}` in `json-schemas` matches no JSON Schema");
        let help =
            "correct or delete it; a schema needs a `$schema`, or a keyword such as `properties`";
        let origin = pattern
            .location
            .as_ref()
            .map_or_else(|| Path::new(".").into(), |location| location.file.clone());
        return Err(InputError {
            location: pattern.location.clone(),
            ..InputError::new(ErrorKind::Config, &origin, message).help(help)
        });
    }
    Ok(())
}

/// Lists the files in the project whose `$schema` names a draft, for a new settings file.
pub fn suggestions(inputs: &Inputs) -> Result<Vec<String>> {
    let context = &LoadContext::new(inputs)?;
    let project = context.project();
    let mut names = list_files(&project, |file| {
        is_json_or_yaml(file) || lacks_extension(file)
    })?;
    names.retain(|name| has_contents(context, &project.join(name)));
    Ok(names.iter().map(|name| with_slashes(name)).collect())
}

/// Whether two files have the same `title`, or the same `$id`. One that cannot be read is reported when it is loaded.
pub fn name_same_schema(context: &LoadContext<'_>, files: [&TreePath; 2]) -> bool {
    let parse =
        |file: &TreePath| SchemaFile::parse(file.origin(), &file.read(context.inputs.max_size)?);
    let [Ok(one), Ok(other)] = files.map(parse) else {
        return false;
    };
    (one.title().is_some() && one.title() == other.title())
        || (!one.address().is_empty() && one.address() == other.address())
}

fn has_name(context: &LoadContext<'_>, location: &Path, checked: &Path) -> bool {
    match &context.inputs.json_schemas {
        Some(patterns) => patterns
            .iter()
            .any(|pattern| is_match(context, pattern, location, checked)),
        None => is_json_or_yaml(location),
    }
}

/// A pattern starts at the settings, or at the `checked` directory, so that it fits both sides of `check new --against old`.
fn is_match(
    context: &LoadContext<'_>,
    pattern: &JsonSchemaPattern,
    location: &Path,
    checked: &Path,
) -> bool {
    // Files in memory have no place on disk, so their paths start at the settings.
    let project = if location.is_relative() {
        PathBuf::new()
    } else {
        context.project().location()
    };
    let mut paths = [&project, checked]
        .into_iter()
        .flat_map(|start| location.strip_prefix(start));
    paths.any(|path| pattern.matches(path))
}

fn has_contents(context: &LoadContext<'_>, file: &TreePath) -> bool {
    let needed = Recognition::needed(&context.loader.options);
    let bytes = file.read(context.inputs.max_size);
    bytes.is_ok_and(|bytes| recognize(&file.origin(), &bytes, needed) >= needed)
}

/// Returns the innermost directory that the user named around `place`, or else the project, in the tree of `place`.
fn checked_around(context: &LoadContext<'_>, place: &TreePath) -> TreePath {
    let location = place.location();
    let sources = context
        .inputs
        .proposed
        .iter()
        .chain(&context.inputs.against);
    let named = sources
        .filter_map(place_of)
        .map(|path| context.workspace().disk().absolute(&path));
    let depths = named.filter_map(|named| Some(location.strip_prefix(named).ok()?.iter().count()));
    let in_project = || {
        Some(
            location
                .strip_prefix(context.project().location())
                .ok()?
                .iter()
                .count(),
        )
    };

    let path = place.tree.absolute(&place.path);
    let depth = depths.min().or_else(in_project).unwrap_or(0);
    let checked = place
        .tree
        .at(path.ancestors().nth(depth).unwrap_or(Path::new("")));
    match checked.path.parent() {
        Some(parent) if checked.is_dir() != Ok(true) => place.tree.at(parent),
        _ => checked,
    }
}

/// Whether a directory has a Protobuf or an Avro schema.
fn has_other_schemas(context: &LoadContext<'_>, directory: &TreePath) -> bool {
    struct HasOtherSchemas(bool);

    let fact = directory.fact(|| {
        let files = list_files(directory, is_input_name).unwrap_or_default();
        let is_avro = |file: &PathBuf| is_json_avro(&directory.join(file), context.inputs.max_size);
        HasOtherSchemas(
            files
                .iter()
                .any(|file| is_schema(file) || is_set_name(file))
                || files.iter().any(is_avro),
        )
    });
    fact.0
}

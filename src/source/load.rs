//! Loads the schemas that an argument names.

use std::path::Path;

use super::argument::{GitArg, split_tree, staged};
use super::file_tree::FileTree;
use super::reader::{Reader, load_directory};
use super::{Input, InputError, Loaded, Options, Proposed, git, load_git, version_name};

/// Loads a proposed schema: a file, `-`, a directory of sources, or any of them at a git revision, `git:REF:PATH`.
pub fn load_proposed(argument: &str, options: &Options<'_>) -> Result<Input, InputError> {
    let (is_tree, place) = split_tree(argument);
    match GitArg::parse(place) {
        Some(arg) => load_git::load_proposed(&arg, is_tree, options),
        None if place != "-" && git::is_left_out(place, &options.repositories) => {
            load_proposed(&staged(argument), options)
        }
        None => load(argument, options)?.only(argument),
    }
}

/// Like [`load_proposed`], but returns all versions of a registry response, each with its number in its label.
pub fn load_all(argument: &str, options: &Options<'_>) -> Vec<Result<Input, InputError>> {
    if GitArg::parse(split_tree(argument).1).is_some() {
        return vec![load_proposed(argument, options)];
    }
    let numbered = |input: Input| Input { label: version_name(&input.label, input.version), ..input };
    match load(argument, options) {
        Ok(loaded) if loaded.inputs.len() > 1 => {
            loaded.inputs.into_iter().map(|it| it.map(numbered)).collect()
        }
        loaded => vec![loaded.and_then(|loaded| loaded.only(argument))],
    }
}

/// Loads a history. A directory contains one version per numbered name; `tree:DIR` and a file are one version; a registry
/// response can contain several.
///
/// Fails if a directory cannot be listed or contains no version. If a single version cannot be loaded, its error
/// takes its place.
pub fn load_history_of(
    argument: &str,
    proposed: Proposed<'_>,
    options: &Options<'_>,
) -> Result<Loaded, InputError> {
    let (is_tree, place) = split_tree(argument);
    if let Some(arg) = GitArg::parse(place) {
        return load_git::load_history(&arg, proposed, is_tree, options);
    }
    let path = Path::new(place);
    if !is_tree && place != "-" && path.is_dir() {
        return load_directory(&Reader::new(options, FileTree::Disk), path, argument);
    }
    let mut out = Loaded::default();
    out.add(load(argument, options));
    Ok(out)
}

/// Like [`load_history_of`], without a proposed schema.
pub fn load_history(argument: &str, options: &Options<'_>) -> Result<Loaded, InputError> {
    load_history_of(argument, Proposed::default(), options)
}

/// Loads a file, standard input, or a directory of sources from disk.
fn load(argument: &str, options: &Options<'_>) -> Result<Loaded, InputError> {
    let (is_tree, place) = split_tree(argument);
    let path = Path::new(place);
    let reader = Reader::new(options, FileTree::Disk);
    match place {
        "-" if !is_tree => reader.stdin(),
        _ if is_tree || path.is_dir() => reader.tree(path, argument),
        _ => reader.file(path).map_err(|error| git::suggest_git(error, place, &options.repositories)),
    }
}

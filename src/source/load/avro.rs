//! Reads the Avro types that the plan chooses, and makes a history of each.
//!
//! [`split`] starts from versions that were read, of which some are directories. [`in_git`] starts
//! from a path and its commits, so that it also finds the types that were moved there.

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::{avro_root, protocol};
use crate::model::{ErrorKind, InputError, Location, OldNew, Origin, Result, StatedClaim, Version};
use crate::protobuf::is_test_or_third_party;
use crate::protobuf::rules::{added, message_removed};
use crate::source::history::{Content, History, Input};
use crate::source::imports::{AvroIndex, IndexedPath, LoadContext};
use crate::source::plan::FollowedPath;
use crate::source::plan::avro::{
    self, AvroContents, AvroDefinition, AvroInterest, AvroScope, AvroUnit, CollectionPair,
};
use crate::source::read::indexed_avro_file;
use crate::source::rules::file_skipped;
use crate::source::system::{is_avro, is_avro_idl, with_slashes};
use crate::source::tree::Snapshot;

/// How many types and members may be copied out of the files that define several types. Each type
/// gets those that it uses, which takes quadratic memory for a long chain.
const MAX_EXTRACTED_SIZE: usize = 5_000_000;

/// The result of pairing.
#[derive(Default)]
pub struct AvroHistories {
    /// One for each type that is compared, or is new.
    pub histories: Vec<History>,
    /// The changes that belong to none of them, such as a removed type.
    pub claims: Vec<StatedClaim>,
}

/// Pairs the types at a path in git with those in its commits, wherever they were.
pub fn in_git(
    context: &LoadContext<'_>,
    followed: &FollowedPath,
    interest: AvroInterest,
) -> Result<AvroHistories> {
    let FollowedPath { new, snapshots, .. } = followed;
    if interest == AvroInterest::Changes && !may_have_changed(context, followed)? {
        return Ok(AvroHistories::default());
    }

    let mut contents = Vec::new();
    let mut versions = Vec::new();
    for snapshot in snapshots.iter().map(Some).chain([new.snapshot.as_ref()]) {
        contents.push(AvroContents::Files(AvroScope {
            index: context.avro_in_git(&new.repository, snapshot)?,
            paired: PathBuf::new(),
            checked: Some(new.path.clone()),
            collection: None,
        }));
        let origin = match snapshot {
            Some(snapshot) => snapshot.origin(&new.path),
            None => new.repository.origin_on_disk(&new.path),
        };
        // A lower version folder beside the proposed one is as old as the latest commit.
        let commit = snapshots.get(versions.len()).or(snapshots.last());
        versions.push(Input {
            commit: commit.map(Snapshot::id),
            ..Input::empty(origin)
        });
    }

    let mut found = AvroLoader::new(context, &versions, &contents, interest).load()?;
    // The commits are no versions of the history that gets these claims.
    for claim in &mut found.claims {
        claim.site.existing = None;
    }
    Ok(found)
}

/// Whether any Avro file of the repository may differ from that in one of the commits.
fn may_have_changed(context: &LoadContext<'_>, followed: &FollowedPath) -> Result<bool> {
    // A link changes with the file that it leads to, whatever that is called.
    let sources = match &followed.new.snapshot {
        Some(snapshot) => snapshot.sources()?,
        None => followed.new.repository.sources()?,
    };
    if sources.links().iter().any(|link| is_avro(&link.path)) {
        return Ok(true);
    }
    // IDL can import a file of any name.
    if sources.files().iter().any(is_avro_idl) {
        return Ok(true);
    }

    let max_size = context.inputs.max_size;
    for old in &followed.snapshots {
        let differing = followed
            .new
            .differing_files(old, max_size, |file| is_avro(file))?;
        if !differing.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Splits a history with directories or collections into one for their Protobuf sources, and one for
/// each type. `roots` are the types that the user named.
pub fn split(
    context: &LoadContext<'_>,
    mut history: History,
    interest: AvroInterest,
    roots: &[String],
) -> Result<Vec<History>> {
    let has_directories = history.versions.iter().any(|input| input.avro.is_some());
    if !has_directories && !roots.is_empty() {
        return Ok(vec![history]);
    }
    if avro_root::is_one_schema(&history, context.inputs) {
        avro_root::choose(&mut history);
        if !has_directories {
            return Ok(vec![history]);
        }
    }

    // The types of a proposed file with errors must not count as removed.
    let proposed = match interest {
        AvroInterest::History => None,
        AvroInterest::Changes | AvroInterest::NamedFile => history.versions.last(),
    };
    let has_collections = history
        .versions
        .iter()
        .any(|input| input.collection.is_some())
        && proposed.is_none_or(|input| input.content.is_ok());
    if !has_directories && !has_collections {
        return Ok(vec![history]);
    }

    let is_one_file = has_directories && proposed.is_some_and(Input::names_root);
    let interest = if is_one_file {
        AvroInterest::NamedFile
    } else {
        interest
    };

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

    let AvroHistories {
        mut histories,
        claims,
    } = AvroLoader::new(context, &history.versions, &contents, interest).load()?;
    for of_type in &mut histories {
        of_type.compared_with.clone_from(&history.compared_with);
        of_type.base.clone_from(&history.base);
    }

    history.changes.extend(claims);
    for input in &mut history.versions {
        if input.has_only_avro_files() || input.is_avro() {
            *input = input.emptied();
        }
    }
    if histories.is_empty() || has_more_than_avro(&history, interest) {
        histories.insert(0, history);
    } else {
        histories[0].notices.extend(history.notices);
        histories[0].unseen.extend(history.unseen);
    }
    Ok(histories)
}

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

    let IndexedPath {
        index,
        path: paired,
    } = context.avro_around(directory)?;
    let checked = match interest {
        AvroInterest::NamedFile => None,
        AvroInterest::Changes | AvroInterest::History => Some(paired.clone()),
    };
    Ok(AvroContents::Files(AvroScope {
        index,
        paired,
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
        let (Some(directory), AvroContents::Files(scope)) = (&input.avro, contents) else {
            only_files.push(None);
            continue;
        };
        let [name] = &directory.names[..] else {
            return None;
        };
        let file = scope.paired.join(name);
        let is_list = scope.index.files.get(&file)?.names.defined.len() > 1;
        let is_one_schema = input.has_only_avro_files() && (has_named_file || !is_list);
        if !is_one_schema || scope.index.is_collection(&file) || context.inputs.excludes_path(name)
        {
            return None;
        }
        let index = Rc::clone(&scope.index);
        only_files.push(Some(IndexedPath { index, path: file }));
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

/// Whether there is anything to say about a history from which the Avro schemas were taken.
fn has_more_than_avro(history: &History, interest: AvroInterest) -> bool {
    if !history.changes.is_empty() || !history.errors.is_empty() {
        return true;
    }
    history.versions.iter().any(|input| match input.files() {
        Some(files) => interest != AvroInterest::NamedFile && !files.own_files().is_empty(),
        None => true,
    })
}

/// Whether a collection is new, has other imports or another list of types, or has lost a file that
/// it imports.
fn has_other_statements(pair: &CollectionPair<'_>) -> bool {
    let statements = pair.as_ref().map(|file| {
        let file = file.as_ref()?;
        let is_complete = file.index.missing_import(file.file).is_none();
        Some((file.outline.whole.digest, is_complete))
    });
    statements.old != statements.new
}

/// Reads the types that are compared.
struct AvroLoader<'a> {
    context: &'a LoadContext<'a>,
    /// The versions that have the types. There is at least one.
    versions: &'a [Input],
    contents: &'a [AvroContents],
    interest: AvroInterest,
    /// The files that were read, by the position of their version and their path in its index.
    files: HashMap<(usize, PathBuf), Input>,
    /// The total size of the types that were copied out of those.
    extracted_size: usize,
    /// The mistakes that were reported. One file can have many types, and many importers.
    mistakes: HashSet<Location>,
    /// The files for tests that were skipped.
    skipped: HashSet<Origin>,
    found: AvroHistories,
}

impl<'a> AvroLoader<'a> {
    fn new(
        context: &'a LoadContext<'a>,
        versions: &'a [Input],
        contents: &'a [AvroContents],
        interest: AvroInterest,
    ) -> Self {
        Self {
            context,
            versions,
            contents,
            interest,
            files: HashMap::default(),
            extracted_size: 0,
            skipped: HashSet::default(),
            mistakes: HashSet::default(),
            found: AvroHistories::default(),
        }
    }

    fn load(mut self) -> Result<AvroHistories> {
        let last = self.versions.len() - 1;
        let units = avro::list_units(self.contents, self.context.inputs, self.context.unions);
        let plan = avro::plan(
            &units,
            last,
            self.interest,
            &self.versions[last].version.origin,
        )?;

        for unit in plan.removed {
            let name = unit.element();
            let description = message_removed::describe_removed("schema", &name);
            let claim = StatedClaim::stated(&message_removed::RULE, name, description);
            let claim = claim.in_file(&self.origin(unit));
            self.found
                .claims
                .push(claim.against(self.version(unit.version)));
        }

        // In a check, a new type has a history of its own, which says that it is new.
        let mut new_ids = HashSet::default();
        for unit in plan.added {
            if self.interest == AvroInterest::History {
                let claim = self.added(unit).against(self.version(unit.version - 1));
                self.found.claims.push(claim);
            } else {
                new_ids.insert(unit.id);
            }
        }

        for chain in &plan.chains {
            let mut history = History::default();
            if new_ids.contains(&chain[0].id) {
                history.changes.push(self.added(chain[0]));
                history.may_be_first = true;
            }
            self.add_chain(chain, history)?;
        }

        let first_asked = match self.interest {
            AvroInterest::Changes | AvroInterest::NamedFile => last,
            AvroInterest::History => 0,
        };
        for version in first_asked..=last {
            self.add_collections(version)?;
        }
        Ok(self.found)
    }

    /// Adds what a version has changed in its IDL files and protocols, apart from their types.
    fn add_collections(&mut self, version: usize) -> Result<()> {
        let previous = version.checked_sub(1);
        let contents = OldNew {
            old: previous.map_or(&AvroContents::Nothing, |previous| &self.contents[previous]),
            new: &self.contents[version],
        };

        for pair in avro::pair_collections(contents, self.context.inputs) {
            let claims = protocol::claims(&pair)?;
            if !claims.is_empty() || has_other_statements(&pair) {
                self.add_errors(&pair, version);
            }
            if let Some(previous) = previous {
                let existing = self.version(previous);
                let claims = claims
                    .into_iter()
                    .map(|claim| claim.against(existing.clone()));
                self.found.claims.extend(claims);
            }
        }
        Ok(())
    }

    /// Reads the new version of a collection, and adds its error if it has one.
    fn add_errors(&mut self, pair: &CollectionPair<'_>, version: usize) {
        let Some(new) = &pair.new else {
            return;
        };
        let input = self.read_file(version, new.index, new.file).clone();

        if let Some(error) = input.error_of_kind(ErrorKind::InvalidSchema)
            && self.is_test_or_third_party(version, new.file, "")
        {
            self.skip(&with_slashes(new.file), error);
        } else if input.content.is_err() && !self.is_reported(&input) {
            self.found.histories.push(History {
                directories: vec![version],
                may_be_first: true,
                ..input.into()
            });
        }
    }

    /// Reports that a file is skipped because of its error, once for all of its types.
    fn skip(&mut self, file: &str, error: &InputError) {
        if self.skipped.insert(error.input.clone()) {
            let claim = file_skipped::has_errors(file, error);
            self.found.claims.push(claim);
        }
    }

    /// Whether an input has a mistake that was reported before. From now on, it counts as reported.
    fn is_reported(&mut self, input: &Input) -> bool {
        let location = input
            .errors()
            .first()
            .and_then(|error| error.location.clone());
        location.is_some_and(|location| !self.mistakes.insert(location))
    }

    /// Reads the versions of a type into its `history`, and adds that if it has something to say.
    fn add_chain(&mut self, chain: &[&AvroUnit<'_>], mut history: History) -> Result<()> {
        let Some((newest, older)) = chain.split_last() else {
            return Ok(());
        };
        let file = newest.file_name();

        let proposed = self.read_in_chain(newest, chain)?;
        if let Some(error) = proposed.error_of_kind(ErrorKind::InvalidSchema)
            && let Some(definition) = newest.definition
            && let name = newest.name.unwrap_or_default()
            && self.is_test_or_third_party(newest.version, definition.file, name)
        {
            self.skip(&file, error);
            return Ok(());
        }
        if self.is_reported(&proposed) {
            return Ok(());
        }

        for unit in older {
            let input = self.read_in_chain(unit, chain)?;
            match input.error_of_kind(ErrorKind::InvalidSchema) {
                // An old version cannot be corrected any more.
                Some(error) if self.interest != AvroInterest::History => {
                    history.changes.push(file_skipped::had_errors(&file, error));
                    history.may_be_first = true;
                }
                _ => {
                    history.versions.push(input);
                    history.directories.push(unit.version);
                }
            }
        }

        let is_asked = self.interest == AvroInterest::NamedFile || !history.changes.is_empty();
        if is_asked || !older.is_empty() || proposed.content.is_err() {
            history.versions.push(proposed);
            history.directories.push(newest.version);
            self.found.histories.push(history);
        }
        Ok(())
    }

    /// Reads one of the versions of a type. If a commit has several of them, its name alone would
    /// not tell them apart, so they get the numbers of their version folders.
    fn read_in_chain(&mut self, unit: &AvroUnit<'_>, chain: &[&AvroUnit<'_>]) -> Result<Input> {
        let mut input = self.read(unit)?;
        input.commit.clone_from(&self.versions[unit.version].commit);
        let has_folders = matches!(chain, [first, second, ..] if first.version == second.version);
        if has_folders && input.version.origin.is_in_git() {
            input.version = Arc::new(Version {
                origin: input.version.origin.clone(),
                number: unit.folder_number(),
            });
        }
        Ok(input)
    }

    /// Reads the schema that has a unit at its top level.
    fn read(&mut self, unit: &AvroUnit<'_>) -> Result<Input> {
        let Some(AvroDefinition { index, file, .. }) = unit.definition else {
            return Ok(self.versions[unit.version].clone());
        };
        let whole_file = self.read_file(unit.version, index, file).clone();

        let (Some(name), Some(document)) = (unit.name, whole_file.avro_document()) else {
            return Ok(whole_file);
        };
        if document.name() == Some(name) && !document.is_collection() {
            return Ok(whole_file);
        }
        let Some(extracted) = document.with_root(name) else {
            return Ok(whole_file);
        };

        // Finding the type takes time, too, however small it is.
        self.extracted_size += extracted.schema().map_or(0, |schema| schema.size());
        self.extracted_size += index.files[file].types.len() / 100;
        if self.extracted_size > MAX_EXTRACTED_SIZE {
            let message = "too many Avro types in one file use each other";
            let error = InputError::new(ErrorKind::TooLarge, &whole_file.version.origin, message);
            return Err(error.help("name the file, to compare it as one schema"));
        }
        let content = Content::Avro(Arc::new(extracted));
        Ok(Input::new(Arc::clone(&whole_file.version), Ok(content)))
    }

    /// Reads a whole file of the version at this position, unless that was done before.
    fn read_file(&mut self, version: usize, index: &Rc<AvroIndex>, file: &Path) -> &Input {
        let number = self.versions[version].version.number;
        let indexed = IndexedPath {
            index: Rc::clone(index),
            path: file.to_owned(),
        };
        self.files
            .entry((version, file.to_owned()))
            .or_insert_with(|| indexed_avro_file(self.context, &indexed, number))
    }

    /// Whether a file of a version is in such a directory below the one that the user asks about.
    /// `name` is the full name of a type in it, or empty.
    fn is_test_or_third_party(&self, version: usize, file: &Path, name: &str) -> bool {
        let AvroContents::Files(scope) = &self.contents[version] else {
            return false;
        };
        let checked = scope.checked.as_deref().unwrap_or(Path::new(""));
        let path = file
            .strip_prefix(checked)
            .or_else(|_| file.strip_prefix(&scope.paired));
        is_test_or_third_party(&with_slashes(path.unwrap_or(file)), name)
    }

    fn added(&self, unit: &AvroUnit<'_>) -> StatedClaim {
        let name = unit.element();
        let description = added::describe("schema", &name);
        StatedClaim::stated(&added::RULE, name, description).in_file(&self.origin(unit))
    }

    /// Returns the file that findings about a unit point to.
    fn origin(&self, unit: &AvroUnit<'_>) -> Origin {
        let Some(AvroDefinition { index, file, .. }) = unit.definition else {
            return self.versions[unit.version].version.origin.clone();
        };
        let (tree, path) = index.locate(file);
        tree.editable(&path)
    }

    fn version(&self, position: usize) -> Option<Arc<Version>> {
        let input = self.versions.get(position)?;
        Some(Arc::clone(&input.version))
    }
}

//! Reads the Avro types that the plan chooses, and makes a history of each.

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::protocol;
use crate::model::{ErrorKind, InputError, Location, OldNew, Origin, Result, StatedClaim, Version};
use crate::protobuf::is_test_or_third_party;
use crate::protobuf::rules::{added, message_removed};
use crate::source::history::{Content, History, Input};
use crate::source::imports::{AvroIndex, IndexedPath, LoadContext};
use crate::source::plan::avro::{
    self, AvroContents, AvroDefinition, AvroInterest, AvroPlan, AvroUnit, CollectionPair,
};
use crate::source::read::indexed_avro_file;
use crate::source::request::UnionFiles;
use crate::source::rules::file_skipped;
use crate::source::system::with_slashes;

/// How many types and members may be copied out of the files that define several types. Each type
/// gets those that it uses, which takes quadratic memory for a long chain.
const MAX_EXTRACTED_SIZE: usize = 5_000_000;

/// Finding a type takes time, too, however small it is. This many types in its file count as one
/// that is copied.
const SEARCHED_TYPES_PER_COPY: usize = 100;

/// Some versions, and the Avro schemas in each of them.
#[derive(Clone, Copy)]
pub(super) struct AvroVersions<'a> {
    /// Oldest first. There is at least one.
    pub(super) inputs: &'a [Input],
    /// The schemas of each input.
    pub(super) contents: &'a [AvroContents],
    /// Whether the inputs are the versions of the history that gets the claims. Only then can a
    /// claim say which of them it is about.
    pub(super) are_reported: bool,
}

/// What is compared of the Avro schemas in some versions.
#[derive(Default)]
pub struct AvroHistories {
    /// One for each type that is compared, or is new.
    pub histories: Vec<History>,
    /// The changes that belong to none of them, such as a removed type.
    pub claims: Vec<StatedClaim>,
}

/// Pairs the types of some versions, and reads those that are compared.
pub(super) fn load(
    context: &LoadContext<'_>,
    versions: AvroVersions<'_>,
    interest: AvroInterest,
    unions: UnionFiles,
) -> Result<AvroHistories> {
    let last = versions.inputs.len() - 1;
    let origin = &versions.inputs[last].version.origin;
    let units = avro::list_units(versions.contents, context.inputs, unions);
    let plan = avro::plan(&units, last, interest, origin)?;

    let mut loader = AvroLoader {
        context,
        versions,
        interest,
        files: HashMap::default(),
        extracted_size: 0,
        mistakes: HashSet::default(),
        skipped: HashSet::default(),
        found: AvroHistories::default(),
    };
    loader.add_types(&plan)?;

    let first_asked = match interest {
        AvroInterest::Changes | AvroInterest::NamedFile => last,
        AvroInterest::History => 0,
    };
    for version in first_asked..=last {
        loader.add_collections(version)?;
    }
    Ok(loader.found)
}

/// The state of [`load`].
struct AvroLoader<'a> {
    context: &'a LoadContext<'a>,
    versions: AvroVersions<'a>,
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

impl AvroLoader<'_> {
    /// Adds the types that were removed or added, and the histories of those that are compared.
    fn add_types(&mut self, plan: &AvroPlan<'_>) -> Result<()> {
        for unit in &plan.removed {
            let claim = self.removed(unit).against(self.reported(unit.version));
            self.found.claims.push(claim);
        }

        // In a check, a new type has a history of its own, which says that it is new.
        let mut new_ids = HashSet::default();
        for unit in &plan.added {
            if self.interest == AvroInterest::History {
                let claim = self.added(unit).against(self.reported(unit.version - 1));
                self.found.claims.push(claim);
            } else {
                new_ids.insert(unit.id);
            }
        }

        for chain in &plan.chains {
            let mut history = History::default();
            if new_ids.contains(&chain[0].id) {
                history.changes.push(self.added(chain[0]));
                history.may_lack_existing = true;
            }
            self.add_chain(chain, history)?;
        }
        Ok(())
    }

    /// Adds what a version has changed in its IDL files and protocols, apart from their types.
    fn add_collections(&mut self, version: usize) -> Result<()> {
        let previous = version.checked_sub(1);
        let all = self.versions.contents;
        let contents = OldNew {
            old: previous.map_or(&AvroContents::Nothing, |previous| &all[previous]),
            new: &all[version],
        };

        for pair in avro::pair_collections(contents, self.context.inputs) {
            let claims = protocol::claims(&pair)?;
            if !claims.is_empty() || has_other_statements(&pair) {
                self.add_errors(&pair, version);
            }
            if let Some(previous) = previous {
                for claim in claims {
                    let existing = self.reported(previous);
                    self.found.claims.push(claim.against(existing));
                }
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
                may_lack_existing: true,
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
                    history.may_lack_existing = true;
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
        let version = &self.versions.inputs[unit.version];
        input.commit.clone_from(&version.commit);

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
            return Ok(self.versions.inputs[unit.version].clone());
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

        self.extracted_size += extracted.schema().map_or(0, |schema| schema.size());
        self.extracted_size += index.files[file].types.len() / SEARCHED_TYPES_PER_COPY;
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
        let number = self.versions.inputs[version].version.number;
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
        let AvroContents::Files(scope) = &self.versions.contents[version] else {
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

    fn removed(&self, unit: &AvroUnit<'_>) -> StatedClaim {
        let name = unit.element();
        let description = message_removed::describe_removed("schema", &name);
        StatedClaim::stated(&message_removed::RULE, name, description).in_file(&self.origin(unit))
    }

    /// Returns the file that findings about a unit point to.
    fn origin(&self, unit: &AvroUnit<'_>) -> Origin {
        match unit.definition {
            Some(AvroDefinition { index, file, .. }) => index.editable(file),
            None => self.versions.inputs[unit.version].version.origin.clone(),
        }
    }

    /// Returns the version at this position, if a claim can be about it.
    fn reported(&self, position: usize) -> Option<Arc<Version>> {
        if !self.versions.are_reported {
            return None;
        }
        let input = self.versions.inputs.get(position)?;
        Some(Arc::clone(&input.version))
    }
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

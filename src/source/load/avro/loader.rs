//! Reads the Avro types that the plan chooses, and makes a history of each.

use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::protocol;
use crate::model::{
    ErrorKind, InputError, Location, OldNew, Origin, Result, StatedClaim, Version, with_slashes,
};
use crate::protobuf::is_test_or_third_party;
use crate::protobuf::rules::{added, message_removed};
use crate::source::history::{Baseline, Content, History, Input, LiveAnswers, Observations};
use crate::source::imports::{AvroIndex, IndexedPath, LoadContext};
use crate::source::plan::avro::{
    self, AvroContents, AvroDefinition, AvroInterest, AvroPlan, CollectionPair, VersionedType,
};
use crate::source::read::indexed_avro_file;
use crate::source::request::UnionFiles;
use crate::source::rules::file_skipped;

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
    pub(super) are_versions_of_history: bool,
}

/// What is compared of the Avro schemas in some versions.
#[derive(Default)]
pub struct AvroHistories {
    /// One for each type that is compared, or is new.
    pub histories: Vec<AvroTypeHistory>,
    /// The changes that belong to none of them, such as a removed type.
    pub claims: Vec<StatedClaim>,
}

/// The versions of one Avro type.
#[derive(Default)]
pub struct AvroTypeHistory {
    /// Oldest first.
    versions: Vec<Input>,
    /// The position of each of them among the [`AvroVersions`].
    directories: Vec<usize>,
    observations: Observations,
}

impl AvroTypeHistory {
    /// Whether all versions but the last are from git.
    pub fn has_only_commits_as_existing(&self) -> bool {
        let mut existing = self.versions.iter().rev().skip(1);
        existing.all(|input| input.version.origin.is_in_git())
    }

    /// Completes it with what is known about the directories or commits that the type was in.
    pub fn into_history(self, baseline: Baseline, about_sources: Observations) -> History {
        let mut observations = self.observations;
        observations.append(about_sources);
        History {
            versions: self.versions,
            directories: self.directories,
            observations,
            baseline,
            live: LiveAnswers::default(),
        }
    }

    fn push(&mut self, input: Input, position: usize) {
        self.versions.push(input);
        self.directories.push(position);
    }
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
    let types = avro::list_types(versions.contents, context.inputs, unions);
    let plan = avro::plan(&types, last, interest, origin)?;

    let mut loader = AvroLoader {
        context,
        versions,
        interest,
        files: HashMap::default(),
        extracted_size: 0,
        reported_mistakes: HashSet::default(),
        skipped: HashSet::default(),
        found: AvroHistories::default(),
    };
    loader.add_types(&plan)?;

    // A check only reports what the proposed version has changed.
    let first_reported = match interest {
        AvroInterest::Changes | AvroInterest::NamedFile => last,
        AvroInterest::History => 0,
    };
    for version in first_reported..=last {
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
    reported_mistakes: HashSet<Location>,
    /// The files for tests that were skipped.
    skipped: HashSet<Origin>,
    found: AvroHistories,
}

impl AvroLoader<'_> {
    /// Adds a claim for each type that was removed or added, and a history for each type whose
    /// versions are compared.
    fn add_types(&mut self, plan: &AvroPlan<'_>) -> Result<()> {
        for removed in &plan.removed {
            let last_with_it = self.version_for_claim(removed.version);
            let claim = self.claim_removal(removed).against(last_with_it);
            self.found.claims.push(claim);
        }

        // An audit lists the added types like the removed ones. In a check, each has a history of
        // its own, which says that it is new.
        let mut new_ids = HashSet::default();
        let is_audit = self.interest == AvroInterest::History;
        for added in &plan.added {
            if is_audit {
                // The types of the first version never count as added, so there is an earlier one.
                let last_without_it = self.version_for_claim(added.version - 1);
                let claim = self.claim_addition(added).against(last_without_it);
                self.found.claims.push(claim);
            } else {
                new_ids.insert(added.id);
            }
        }

        for versions in &plan.chains {
            let oldest = versions[0];
            let addition = new_ids
                .contains(&oldest.id)
                .then(|| self.claim_addition(oldest));
            self.add_history(versions, addition)?;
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
            // Such a change can make the file invalid, although none of its types has changed.
            if !claims.is_empty() || has_other_statements(&pair) {
                self.add_errors(&pair, version);
            }
            if let Some(previous) = previous {
                for claim in claims {
                    let existing = self.version_for_claim(previous);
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

        if input.content.is_ok() {
            return;
        }

        if let Some(error) = input.error_of_kind(ErrorKind::InvalidSchema)
            && self.is_test_or_third_party(version, new.file, "")
        {
            self.skip(&with_slashes(new.file), error);
            return;
        }
        if let Some(location) = location_of_mistake(&input)
            && !self.reported_mistakes.insert(location)
        {
            return;
        }

        let mut history = AvroTypeHistory::default();
        history.observations.explains_missing_versions = true;
        history.push(input, version);
        self.found.histories.push(history);
    }

    /// Reports that a file is skipped because of its error, once for all of its types.
    fn skip(&mut self, file: &str, error: &InputError) {
        if self.skipped.insert(error.input.clone()) {
            let claim = file_skipped::has_errors(file, error);
            self.found.claims.push(claim);
        }
    }

    /// Reads the `versions` of one type, oldest first, and adds them as a history. `addition` is
    /// the claim that the type is new, if it is.
    fn add_history(
        &mut self,
        versions: &[&VersionedType<'_>],
        addition: Option<StatedClaim>,
    ) -> Result<()> {
        let Some((newest, older)) = versions.split_last() else {
            return Ok(());
        };
        let file = newest.file_name();

        let proposed = self.read_version(newest, versions)?;
        if let Some(error) = proposed.error_of_kind(ErrorKind::InvalidSchema)
            && self.may_be_invalid(newest)
        {
            self.skip(&file, error);
            return Ok(());
        }
        // A mistake in a file makes all of its types unreadable, but is reported only once.
        if let Some(location) = location_of_mistake(&proposed)
            && !self.reported_mistakes.insert(location)
        {
            return Ok(());
        }

        // A valid type without older versions was only read to find mistakes in it.
        let is_named_by_user = self.interest == AvroInterest::NamedFile;
        if older.is_empty() && proposed.content.is_ok() && addition.is_none() && !is_named_by_user {
            return Ok(());
        }

        let mut history = AvroTypeHistory::default();
        history.observations.explains_missing_versions = addition.is_some();
        history.observations.changes.extend(addition);
        for old in older {
            let input = self.read_version(old, versions)?;
            match input.error_of_kind(ErrorKind::InvalidSchema) {
                // An old version cannot be corrected any more, so only an audit fails for it.
                Some(error) if self.interest != AvroInterest::History => {
                    let claim = file_skipped::had_errors(&file, error);
                    history.observations.changes.push(claim);
                    history.observations.explains_missing_versions = true;
                }
                _ => history.push(input, old.version),
            }
        }
        history.push(proposed, newest.version);
        self.found.histories.push(history);
        Ok(())
    }

    /// Whether a type is for tests or from a third party, so that a mistake in it fails no check.
    fn may_be_invalid(&self, avro_type: &VersionedType<'_>) -> bool {
        let name = avro_type.name.unwrap_or_default();
        avro_type.definition.is_some_and(|definition| {
            self.is_test_or_third_party(avro_type.version, definition.file, name)
        })
    }

    /// Reads one of `all` versions of a type. If a commit has several of them, the name of the
    /// commit would not tell them apart, so they get the numbers of their version folders.
    fn read_version(
        &mut self,
        avro_type: &VersionedType<'_>,
        all: &[&VersionedType<'_>],
    ) -> Result<Input> {
        let mut input = self.read_as_schema(avro_type)?;
        let version = &self.versions.inputs[avro_type.version];
        input.commit.clone_from(&version.commit);

        let has_folders = matches!(all, [first, second, ..] if first.version == second.version);
        if has_folders && input.version.origin.is_in_git() {
            input.version = Arc::new(Version {
                origin: input.version.origin.clone(),
                number: avro_type.folder_number(),
            });
        }
        Ok(input)
    }

    /// Reads a type as a schema of its own. Unless it is the top level of its file, it is copied
    /// out of that, with the types that it uses.
    fn read_as_schema(&mut self, avro_type: &VersionedType<'_>) -> Result<Input> {
        let Some(AvroDefinition { index, file, .. }) = avro_type.definition else {
            return Ok(self.versions.inputs[avro_type.version].clone());
        };
        let whole_file = self.read_file(avro_type.version, index, file).clone();

        // A file with errors or without a name has no type that could be copied.
        let (Some(name), Some(document)) = (avro_type.name, whole_file.avro_document()) else {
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

    /// Whether a file of a version is for tests or from a third party, judging by its path below
    /// the checked directory. `name` is the full name of a type in it, or empty.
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

    fn claim_addition(&self, avro_type: &VersionedType<'_>) -> StatedClaim {
        let name = avro_type.element();
        let description = added::describe("schema", &name);
        StatedClaim::stated(&added::RULE, name, description).in_file(&self.origin(avro_type))
    }

    fn claim_removal(&self, avro_type: &VersionedType<'_>) -> StatedClaim {
        let name = avro_type.element();
        let description = message_removed::describe_removed("schema", &name);
        StatedClaim::stated(&message_removed::RULE, name, description)
            .in_file(&self.origin(avro_type))
    }

    /// Returns the file that findings about a type point to.
    fn origin(&self, avro_type: &VersionedType<'_>) -> Origin {
        match avro_type.definition {
            Some(AvroDefinition { index, file, .. }) => index.editable(file),
            None => self.versions.inputs[avro_type.version]
                .version
                .origin
                .clone(),
        }
    }

    /// Returns the version at this position, if a claim can be about it.
    fn version_for_claim(&self, position: usize) -> Option<Arc<Version>> {
        if !self.versions.are_versions_of_history {
            return None;
        }
        let input = self.versions.inputs.get(position)?;
        Some(Arc::clone(&input.version))
    }
}

/// Returns where the first error of an unreadable version is, if it has a place.
fn location_of_mistake(input: &Input) -> Option<Location> {
    input.errors().first()?.location.clone()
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

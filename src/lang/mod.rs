//! The boundary between the pipeline and the schema languages.
//!
//! Each language loads a version's files into a [`SchemaSet`] and provides an [`Engine`] to compare
//! two sets. Violations point at a `Node`, which exposes everything the pipeline needs to apply its
//! policies. This file defines the enums that dispatch on the language.
//!
//! `loader`, `schemas` and `resolution` have the input and output of loading, and `request` and `result` those
//! of a comparison. Protobuf and Avro use `copies` for names that several files declare, `found` for commits
//! that are loaded only in part, and `moved_fields` for fields that move into or out of a nested type. JSON Schema shares
//! the parser in `json` and the guesses in `renames` with Avro, and the string search in `text` with Protobuf.

mod json;
mod text;
mod renames;
mod node;
mod result;
mod request;
mod copies;
mod found;
mod moved_fields;
mod resolution;
mod loader;
mod engine;
mod surroundings;
mod schemas;
pub mod protobuf;
pub mod avro;
pub mod json_schema;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use engine::Engine;
pub use engine::{BranchLookup, EngineOptions, InvalidFile, Mode, SavedPast};
pub use found::{FollowedType, FoundTypes, TypeAddress};
pub use loader::{
    DependencyHints, DirectoryInput, DirectoryListing, FileInput, FileOptions, ImportHints,
    ImportPathOwner, Loader, SearchScope, SharedTypes, VersionRoot, highest_importable_directory,
};
pub use node::{AnyViolation, Fixable, Usage};
pub use request::{ComparisonRequest, Focus};
pub use resolution::{Choice, Import, Resolution};
pub use result::{ComparisonResult, InheritedReuse, Removals, Rollout};
pub use schemas::{Dependency, SchemaDirectory, Schemas, SetContents};
use strum::VariantArray;

use crate::compiler;
use crate::model::rules::message_removed;
use crate::model::{
    Change, Description, FileViolation, Incomplete, InputError, OldNew, Property, Result, Rule,
    ScannedFile, Version, extensions,
};
use crate::vfs::{TreeDiff, TreePath, is_file_of_type};

/// Whether `rule` reports that a whole message, enum or service is gone.
pub fn removes_type(rule: &Rule) -> bool {
    let rules = [
        &message_removed::RULE,
        &protobuf::rules::enum_removed::RULE,
        &protobuf::rules::service_removed::RULE,
    ];
    rules.iter().any(|removal| removal.id == rule.id)
}

/// A schema language.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, strum::Display, VariantArray,
)]
pub enum Language {
    Protobuf,
    Avro,
    #[strum(to_string = "JSON Schema")]
    JsonSchema,
}

impl Language {
    pub fn all() -> impl Iterator<Item = Self> {
        Self::VARIANTS.iter().copied()
    }

    /// Detects the language of a source file from its extension.
    pub fn of(path: &Path) -> Option<Self> {
        Self::all().find(|language| language.owns(path))
    }

    /// Returns the language of a file that is known to be a schema. Only Avro can have
    /// [other extensions](avro::AvroInJson).
    pub fn of_schema(path: impl AsRef<Path>) -> Self {
        Self::of(path.as_ref()).unwrap_or(Self::Avro)
    }

    /// Whether a file has one of the language's extensions.
    pub fn owns(self, path: impl AsRef<Path>) -> bool {
        let mut suffixes = self.suffixes().iter();
        suffixes.any(|suffix| is_file_of_type(path.as_ref(), suffix))
    }

    pub fn suffixes(self) -> &'static [&'static str] {
        match self {
            Self::Protobuf => &[extensions::PROTO],
            Self::Avro => extensions::OF_AVRO,
            // Only its contents and the settings tell a JSON Schema from other JSON and YAML.
            Self::JsonSchema => &[],
        }
    }

    pub fn rules(self) -> &'static [&'static Rule] {
        match self {
            Self::Protobuf => protobuf::rules::RULES,
            Self::Avro => avro::rules::RULES,
            Self::JsonSchema => json_schema::rules::RULES,
        }
    }

    /// Summarizes a file, without loading its imports.
    pub fn scan_file(self, path: &Path, text: &[u8]) -> ScannedFile {
        match self {
            Self::Protobuf => compiler::scan_file(text),
            Self::Avro => avro::scan_file(avro::AvroForm::detect(path, text), text),
            Self::JsonSchema => ScannedFile::default(),
        }
    }

    /// Returns the package or namespace of a file, without loading its imports.
    pub fn scan_namespace(self, path: &Path, text: &[u8]) -> String {
        match self {
            Self::Protobuf => compiler::FileHeader::scan(text).package,
            Self::Avro => avro::scan_namespace(path, text),
            Self::JsonSchema => String::new(),
        }
    }

    /// Returns the full names of the top-level types of a file, without loading its imports.
    pub fn scan_type_names(self, path: &Path, text: &[u8]) -> Vec<String> {
        match self {
            Self::Protobuf => compiler::scan_type_names(text),
            Self::Avro => avro::scan_type_names(path, text),
            Self::JsonSchema => Vec::new(),
        }
    }

    /// Like [`Self::scan_type_names`], but includes the other declarations that can move to another file
    /// on their own: Protobuf extensions, nested Avro types and Avro protocols.
    pub fn scan_movable_names(self, path: &Path, text: &[u8]) -> Vec<String> {
        match self {
            Self::Protobuf => [
                self.scan_type_names(path, text),
                compiler::scan_extension_names(text),
            ]
            .concat(),
            Self::Avro => {
                let outline = avro::AvroOutline::new(avro::AvroForm::detect(path, text), text);
                let protocol = outline.protocol().map(|protocol| protocol.name.clone());
                outline.types.into_keys().chain(protocol).collect()
            }
            Self::JsonSchema => Vec::new(),
        }
    }

    /// Returns the names that the versions of a file share: its [type names](Self::scan_type_names), or that
    /// of an Avro protocol without types.
    pub fn scan_identity(self, path: &Path, text: &[u8]) -> Vec<String> {
        let names = self.scan_type_names(path, text);
        if names.is_empty() && self == Self::Avro {
            return self.scan_movable_names(path, text);
        }
        names
    }

    /// Whether a file without [type names](Self::scan_type_names) may still be a schema, because it is
    /// invalid or its top level has no name.
    pub fn may_be_unnamed_schema(self, path: &Path, text: &[u8]) -> bool {
        match self {
            Self::Protobuf => !compiler::parse("", text).errors.is_empty(),
            Self::Avro => avro::AvroOutline::new(avro::AvroForm::detect(path, text), text)
                .protocol()
                .is_none(),
            Self::JsonSchema => true,
        }
    }

    /// Returns the tokens of a schema. Unlike a [fingerprint](Self::scan_fingerprint), they are the same in every run.
    pub fn scan_tokens(text: &[u8]) -> Vec<u8> {
        // Avro's JSON and IDL have the same strings, comments and white space as Protobuf.
        compiler::scan_tokens(text)
    }

    /// Returns bytes that are equal for two files which differ only in comments and formatting. They must not be stored,
    /// because Avro's have a random key.
    pub fn scan_fingerprint(self, path: &Path, text: &[u8]) -> Vec<u8> {
        match self {
            Self::Protobuf => compiler::scan_tokens(text),
            Self::Avro => avro::scan_digests(path, text),
            Self::JsonSchema => text.to_vec(),
        }
    }

    /// Returns the error that applying fixes would introduce, if any.
    #[cfg(feature = "cli")]
    pub fn error_after_fixes(self, path: &Path, original: &[u8], edited: &[u8]) -> Option<String> {
        match self {
            Self::Protobuf => protobuf::objection(original, edited),
            Self::Avro => avro::objection(path, edited),
            Self::JsonSchema => None,
        }
    }

    /// A plural noun describing the text that fixes insert.
    #[cfg(feature = "cli")]
    pub fn fix_noun(self) -> &'static str {
        match self {
            Self::Protobuf => "`reserved` statements",
            Self::Avro => "`null` defaults",
            Self::JsonSchema => "keywords",
        }
    }

    /// Loads a single file with its imports. Fails if it is invalid.
    pub fn load_file(
        self,
        loader: &Loader,
        file: FileInput<'_>,
    ) -> Result<SchemaSet, Vec<InputError>> {
        Ok(match self {
            Self::Protobuf => SchemaSet::Protobuf(protobuf::load_file(loader, file)?),
            Self::Avro => SchemaSet::Avro(Arc::new(avro::load_file(loader, file)?)),
            Self::JsonSchema => {
                SchemaSet::JsonSchema(Arc::new(json_schema::load_file(loader, file)?))
            }
        })
    }

    /// Loads this language's files from a directory. Invalid files are included in the result.
    pub fn load_directory(
        self,
        loader: &Loader,
        directory: &DirectoryInput<'_>,
    ) -> Result<SchemaSet> {
        Ok(match self {
            Self::Protobuf => SchemaSet::Protobuf(protobuf::load_directory(loader, directory)?),
            Self::Avro => SchemaSet::Avro(Arc::new(avro::load_directory(loader, directory)?)),
            Self::JsonSchema => {
                SchemaSet::JsonSchema(Arc::new(json_schema::load_directory(loader, directory)?))
            }
        })
    }
}

/// Whether `path` has the extension of any supported language.
pub fn is_schema(path: &Path) -> bool {
    Language::of(path).is_some()
}

/// Whether a file can be imported even if git does not track it.
fn is_importable(path: &Path) -> bool {
    is_schema(path) || is_file_of_type(path, ".json")
}

/// The schemas of one version in one language. Cheap to clone.
#[derive(Clone, Debug)]
pub enum SchemaSet {
    Protobuf(Arc<protobuf::FileSet>),
    Avro(Arc<avro::AvroSet>),
    JsonSchema(Arc<json_schema::JsonSchemaSet>),
}

impl SchemaSet {
    pub fn language(&self) -> Language {
        match self {
            Self::Protobuf(_) => Language::Protobuf,
            Self::Avro(_) => Language::Avro,
            Self::JsonSchema(_) => Language::JsonSchema,
        }
    }

    pub fn contents(&self) -> &dyn SetContents {
        match self {
            Self::Protobuf(set) => &**set,
            Self::Avro(set) => &**set,
            Self::JsonSchema(set) => &**set,
        }
    }

    fn is_same(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Protobuf(one), Self::Protobuf(other)) => one.is_same(other),
            (Self::Avro(one), Self::Avro(other)) => one.is_same(other),
            (Self::JsonSchema(one), Self::JsonSchema(other)) => one.is_same(other),
            _ => false,
        }
    }
}

impl Schemas {
    pub fn protobuf(&self) -> Option<&Arc<protobuf::FileSet>> {
        let SchemaSet::Protobuf(set) = self.get(Language::Protobuf)? else {
            return None;
        };
        Some(set)
    }

    pub fn json_schema(&self) -> Option<&Arc<json_schema::JsonSchemaSet>> {
        let SchemaSet::JsonSchema(set) = self.get(Language::JsonSchema)? else {
            return None;
        };
        Some(set)
    }

    pub fn avro(&self) -> Option<&Arc<avro::AvroSet>> {
        let SchemaSet::Avro(set) = self.get(Language::Avro)? else {
            return None;
        };
        Some(set)
    }
}

/// Controls which files are loaded for one side of a check.
#[derive(Clone, Default)]
pub struct LoadSelection {
    pub scope: SearchScope,
    /// The changed files outside the checked path that take part in matching, relative to the repository.
    pub move_candidates: Vec<PathBuf>,
    pub avro_in_json: avro::AvroInJson,
    /// Files that are checked separately or not at all, relative to the directory. They can still be
    /// imported.
    pub omitted: BTreeSet<PathBuf>,
    pub shared_types: SharedTypes,
    /// The files not covered by `affected`, if the directory has already been listed.
    pub listing: Option<DirectoryListing>,
    /// The Protobuf files that the change can affect. `None` loads all files.
    pub affected: Option<protobuf::ChosenFiles>,
    /// Whether the version is an earlier commit that is only loaded for the types that the branch affects.
    pub is_found: bool,
    /// Set if a partial clone is missing potentially affected files.
    pub incomplete: Option<Incomplete>,
}

impl LoadSelection {
    /// Selects the files that a change between two directories can affect. Returns `None` if all files
    /// must be loaded. With a `diff` of the directories, unchanged files need not be read twice.
    pub fn affected(
        loader: &Loader,
        directories: OldNew<TreePath>,
        roots: OldNew<Option<&VersionRoot>>,
        mut listings: OldNew<DirectoryListing>,
        diff: Option<&TreeDiff>,
    ) -> Result<Option<OldNew<Self>>> {
        let sources = OldNew {
            old: &mut listings.old,
            new: &mut listings.new,
        }
        .map(|listing| listing.take_files(Language::Protobuf));
        let Some(affected) = protobuf::affected_files(loader, directories, roots, sources, diff)?
        else {
            return Ok(None);
        };

        let selections = affected.chosen.zip(listings).map(|(chosen, listing)| Self {
            listing: Some(listing),
            affected: Some(chosen),
            incomplete: affected.incomplete.clone(),
            ..Self::default()
        });
        Ok(Some(selections))
    }

    /// Whether `language` must be loaded at `place` even if the listing contains none of its files.
    pub fn includes(&self, language: Language, place: &TreePath) -> bool {
        let has_affected = self
            .affected
            .as_ref()
            .is_some_and(|affected| affected.directory == place.path);
        self.move_candidates
            .iter()
            .any(|file| Language::of_schema(file) == language)
            || (language == Language::Avro && self.avro_in_json.below(place).next().is_some())
            || (language == Language::Protobuf && has_affected)
    }
}

/// Per-language data shared across all versions read by a [`Loader`].
#[derive(Default)]
struct LanguageCaches {
    protobuf: protobuf::ProtobufCache,
    avro: avro::AvroCache,
}

/// The engines for one history. Registries use the fields to apply their own rules.
pub struct Engines {
    pub options: Arc<EngineOptions>,
    /// The schemas of each version. `None` if it is unreadable.
    pub versions: Vec<Option<Schemas>>,
    pub protobuf: Arc<protobuf::ProtobufEngine>,
    pub avro: avro::AvroEngine,
    pub json_schema: json_schema::JsonSchemaEngine,
}

impl Engines {
    pub fn new(options: &Arc<EngineOptions>, versions: Vec<Option<Schemas>>) -> Self {
        Self {
            options: Arc::clone(options),
            protobuf: protobuf::ProtobufEngine::for_files(options, &versions),
            avro: avro::AvroEngine::for_files(options, &versions),
            json_schema: json_schema::JsonSchemaEngine::new(options, &versions),
            versions,
        }
    }

    pub fn get(&self, language: Language) -> &dyn Engine {
        match language {
            Language::Protobuf => &self.protobuf,
            Language::Avro => &self.avro,
            Language::JsonSchema => &self.json_schema,
        }
    }

    pub fn all(&self) -> impl Iterator<Item = &dyn Engine> {
        Language::all().map(|language| self.get(language))
    }

    /// Whether a version was loaded, and has no errors outside its test and vendor files.
    pub fn has_no_errors(&self, index: usize) -> bool {
        let mut invalid = self
            .all()
            .flat_map(|engine| engine.validate(0..0, index).invalid_files);
        self.versions[index].is_some() && invalid.all(|file| file.is_test_only)
    }

    /// Returns the languages in which to compare two versions.
    ///
    /// # Errors
    ///
    /// Returns a violation if the schema switched to a different language.
    pub fn languages(&self, indices: OldNew<usize>) -> Result<Vec<Language>, FileViolation> {
        let Some(schemas) = indices.map(|index| self.versions[index].as_ref()).both() else {
            return Ok(Vec::new());
        };
        Schemas::compared_languages(schemas)
            .map_err(|languages| language_change(&self.options.versions[indices.new], languages))
    }
}

fn language_change(proposed: &Version, languages: OldNew<Language>) -> FileViolation {
    let OldNew { old, new } = languages;
    let description = Description::new(
        format!("the schema changed from {old} to {new}, so neither can read the other's data"),
        format!("keep the schema in {old}"),
    )
    .or("check that both inputs are versions of the same schema");
    let rule = &avro::rules::avro_type_not_readable::RULE;
    let mut violation = FileViolation::file_level(rule, proposed.origin.to_string(), description);
    violation
        .changes
        .push(Change::new(Property::Type, languages));
    violation
}

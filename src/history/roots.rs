//! Chooses between comparing whole files and a single root type, and finds that root.
//!
//! A topic has one root, while files can declare many types. The root must be located in every
//! version, even across renames. A service can be a root too. No topic stores one, so its versions stay whole files,
//! and the engine narrows each comparison.

use std::borrow::Cow;
use std::slice;
use std::sync::Arc;

use itertools::Itertools;

use super::sequence::{History, NewSchema};
use super::version::{LoadedVersion, no_sources};
use crate::lang::avro::{AvroFiles, AvroRoot};
use crate::lang::{EngineOptions, Engines, FoundTypes, Language, SetContents, protobuf};
use crate::model::rules::file_skipped;
use crate::model::{Broker, ErrorKind, InputError, OldNew, Profile};
use crate::registry::pulsar::{StoredSchema, Wrapper};
use crate::registry::{ComparedVersions, Locator, TopicHistory};
use crate::wording::simple_name;

/// A version as a topic would store it, or its errors.
type StoredOrErrors = Result<StoredSchema, Vec<InputError>>;

/// The settings that select a root.
#[derive(Clone, Copy)]
pub struct RootOptions<'a> {
    /// The root specified by the user.
    pub name: Option<&'a str>,
    pub profile: Option<Profile>,
    pub broker: Option<Broker>,
    /// The topic or subject in a live registry, if the check uses one.
    pub live: Option<&'a Locator>,
    /// Whether the report is the broker's log.
    pub is_for_broker_log: bool,
}

/// A history that is ready to be compared.
pub struct ResolvedHistory {
    pub versions: ComparedVersions,
    /// For each version, the errors that make it unusable.
    pub errors: Vec<Vec<InputError>>,
    /// The full name of the root in the latest usable version, or else the name that the user specified. A
    /// single Avro schema is its own root. `None` if there is no root, as when directories are compared.
    pub root: Option<String>,
}

impl ResolvedHistory {
    /// Whether a version can be compared: it was loaded, and has the root if one is needed.
    pub fn is_usable(&self, index: usize) -> bool {
        self.errors[index].is_empty()
    }

    /// Returns the full name of the root in one version of a topic.
    pub fn root_in(&self, index: usize) -> Option<String> {
        self.versions.topic()?.stored(index, None)?.root_name()
    }

    /// Returns the full name of a Protobuf type that differs between two versions of a topic, and that the
    /// comparison of their roots does not reach.
    pub fn changed_beyond_root(&self, history: &History, indices: OldNew<usize>) -> Option<String> {
        let files = indices
            .map(|index| history.versions[index].files_or_reconstructed())
            .both()?;
        let roots = indices.map(|index| self.root_in(index)).both()?;
        let changed = protobuf::changed_beyond_root(
            files.as_ref().map(AsRef::as_ref),
            roots.as_ref().map(String::as_str),
        );
        changed.map(str::to_owned)
    }
}

impl<'a> RootOptions<'a> {
    /// Returns the root if it is a service in any version. The root of a registry's schema is always a type.
    pub fn service(self, history: &History) -> Option<&'a str> {
        let inputs = history.full_versions();
        let name = self.name?;
        let is_for_registry = self.live.is_some()
            || self.profile(history) == Profile::Confluent
            || self.broker_of(history).is_some();
        let is_service = inputs.iter().any(|input| input.has_service(name));
        (is_service && !is_for_registry).then_some(name)
    }

    /// Returns the configured profile, or infers it from the options and versions.
    ///
    /// `pulsar` passes the harm that the broker overlooks, so a topic alone does not select it. Only a question that is
    /// about the broker does: an option that a live topic would not get anyway, its log, or the bare input of its checker.
    pub fn profile(self, history: &History) -> Profile {
        let implied_broker = self.is_against_topic().then_some(Broker::OF_LIVE_TOPIC);
        let mut stored = history.versions.iter().filter_map(LoadedVersion::stored);
        let asks_broker = (self.broker.is_some() && self.broker != implied_broker)
            || (self.is_for_broker_log && self.broker_of(history).is_some())
            || stored.any(|schema| schema.wrapper == Wrapper::Bare);
        match (self.profile, self.live) {
            (Some(profile), _) => profile,
            (None, Some(Locator::Subject(_))) => Profile::Confluent,
            (None, None) if history.is_from_confluent => Profile::Confluent,
            (None, _) if asks_broker => Profile::Pulsar,
            (None, _) => Profile::Standard,
        }
    }

    /// Returns the Pulsar broker that judges the versions, in addition to the profile or as the profile.
    pub fn broker_of(self, history: &History) -> Option<Broker> {
        let mut versions = history.versions.iter();
        let has_broker = self.mentions_pulsar() || versions.any(|input| input.stored().is_some());
        has_broker.then(|| self.broker.unwrap_or_default())
    }

    /// Returns `history` without the leading commits that predate the root. If a branch adds `Refund` to an
    /// existing file, `--root Refund` then checks a new schema instead of failing with an unknown root.
    pub fn since_root_exists(self, history: &History) -> History {
        let inputs = history.full_versions();
        let root = match self.name {
            None if self.broker.is_some() => implied_root(inputs),
            name => name.map(str::to_owned),
        };
        let mut usable = history.clone();
        let count = root.map_or(0, |root| versions_before(&root, inputs));
        let ([.., before], [oldest, ..]) = inputs.split_at(count) else {
            return usable;
        };

        let first = history.found_versions().len();
        usable.versions.drain(first..first + count);
        usable.provenance.why_new = Some(NewSchema::NotInGit);
        // The root may have been in a file that could not be read.
        if let Some(error) = repaired_avro_error(before, oldest) {
            let file = error.input.path();
            usable.notes.violations.push(if count + 1 == inputs.len() {
                file_skipped::baseline_had_errors(file, slice::from_ref(&error))
            } else {
                file_skipped::had_errors(file, &error).against(Some(Arc::clone(&before.version)))
            });
            usable.provenance.why_new = Some(NewSchema::Skipped);
        }
        usable
    }

    /// Whether the user specified a root even though every version already defines its own.
    pub fn is_redundant(self, history: &History) -> bool {
        let has_own_root =
            |input: &LoadedVersion| input.has_implicit_root() && !input.is_avro_collection();
        self.name.is_some() && history.full_versions().iter().all(has_own_root)
    }

    /// Whether the root is [redundant](Self::is_redundant), and is the last version's own, with or without its
    /// package.
    ///
    /// A name that only an older version has, or that fits two roots, does not count. If `Load` now wraps the
    /// former root `Sack`, then `--root Sack` asks about a record that a comparison of the two roots can miss.
    pub fn repeats_last_root(self, history: &History) -> bool {
        let inputs = history.full_versions();
        let is_named = |root: &String| [root, simple_name(root)].map(Some).contains(&self.name);
        let named = inputs.iter().filter_map(only_root).filter(is_named);
        let last = inputs.last().and_then(only_root);
        self.is_redundant(history) && last.is_some_and(|last| named.unique().eq([last]))
    }

    /// Prepares `history` for comparison: as the schemas of a Pulsar topic, each with one root, if the
    /// inputs or options imply a topic, and otherwise as whole files.
    pub fn resolve(self, history: &History, options: &Arc<EngineOptions>) -> ResolvedHistory {
        if let Some(service) = &options.service {
            return resolve_service(history, service, options);
        }
        let inputs = self.with_avro_roots(history);
        let has_broker = self.broker_of(history).is_some();
        // The broker is stricter than any profile about what is a valid schema.
        let validity = if has_broker {
            Profile::Pulsar
        } else {
            options.levels.profile
        };

        // A single Avro schema is its own root, so any Pulsar option is enough to treat it as a
        // topic's schema.
        let has_one_avro_schema = inputs.iter().any(is_one_avro_schema);
        if self.implies_topic(history) || (has_one_avro_schema && self.mentions_pulsar()) {
            let full = topic_schemas(&inputs, self.name, validity).collect_vec();
            let found = found_topic_schemas(history.found_versions(), &full);
            let (schemas, errors): (Vec<_>, _) =
                found.into_iter().chain(full).map(split_errors).unzip();
            let root = schemas[history.found_versions().len()..]
                .iter()
                .flatten()
                .next_back()
                .and_then(StoredSchema::title);
            let mut topic = TopicHistory::new(options, schemas);
            topic.may_lack_versions = history.notes.diagnostics.has_errors();
            if has_broker {
                topic = topic.with_broker();
            }
            return ResolvedHistory {
                versions: ComparedVersions::Topic(Box::new(topic)),
                errors,
                root: root.or(self.name.map(str::to_owned)),
            };
        }

        let versions = history.found_versions().iter().chain(&*inputs);
        let versions = versions.map(|input| match input.schemas() {
            Some(_) if has_one_avro_schema && input.is_empty() => {
                Err(no_sources(&input.version.origin).into())
            }
            Some(schemas) => validate_descriptor_set(input, validity).map(|()| schemas.clone()),
            None => Err(input.errors().to_vec()),
        });
        let (versions, errors) = versions.map(split_errors).unzip();
        let latest = inputs.iter().rfind(|input| input.content.is_ok());
        let root = latest
            .filter(|input| is_one_avro_schema(input))
            .and_then(only_root);
        ResolvedHistory {
            versions: ComparedVersions::Files(Box::new(Engines::new(options, versions))),
            errors,
            root: root.or(self.name.map(str::to_owned)),
        }
    }

    /// Whether the inputs or options imply a topic history, regardless of the profile.
    fn implies_topic(self, history: &History) -> bool {
        let inputs = history.full_versions();
        if inputs.iter().any(|input| input.stored().is_some()) {
            return true;
        }
        // Files only stand for a topic if an option asks for that, and if there is a schema to find a root in.
        if (self.name.is_none() && self.broker.is_none()) || history.has_no_schema() {
            return false;
        }

        // A live topic normally supplies the root message, but an empty topic cannot.
        let relies_on_topic = self.name.is_none() && self.is_against_topic();
        !relies_on_topic || implied_root(inputs).is_some()
    }

    fn mentions_pulsar(self) -> bool {
        self.profile == Some(Profile::Pulsar) || self.broker.is_some() || self.is_against_topic()
    }

    fn is_against_topic(self) -> bool {
        matches!(self.live, Some(Locator::Topic(_)))
    }

    /// Narrows multi-type Avro versions to the matching type when comparing against a single schema
    /// or a registry. Without a registry, the engine pairs up a directory's types itself.
    fn with_avro_roots(self, history: &History) -> Cow<'_, [LoadedVersion]> {
        let inputs = history.full_versions();
        let has_registry = self.live.is_some()
            || self.broker.is_some()
            || inputs.iter().any(|input| input.stored().is_some());

        if self.name.is_some() || !(has_registry || inputs.iter().any(is_single_schema)) {
            return Cow::Borrowed(inputs);
        }

        // An unreadable version may be the one that identifies the root type. Leave the inputs
        // unchanged to avoid a follow-on error.
        let latest_schema = inputs
            .iter()
            .rfind(|input| input.is_avro() && !input.is_avro_collection());
        if latest_schema.is_none() && inputs.iter().any(|input| input.content.is_err()) {
            return Cow::Borrowed(inputs);
        }

        let name = latest_schema.and_then(only_root);
        let narrow = |input: &LoadedVersion| {
            if has_registry || self.mentions_pulsar() || input.is_avro_collection() {
                input.with_avro_root(AvroRoot::Like(name.as_deref()))
            } else {
                input.clone()
            }
        };
        inputs.iter().map(narrow).collect()
    }
}

/// Prepares the Protobuf files of `history` for a comparison of one `service`.
///
/// A version that lacks the service after another had it has removed it, which is a break. One that lacks it before is an
/// error, or a check with the new name of a renamed service would pass.
fn resolve_service(
    history: &History,
    service: &str,
    options: &Arc<EngineOptions>,
) -> ResolvedHistory {
    let mut has_existed = false;
    let versions = history.versions.iter().map(|input| {
        let mut schemas = input.schemas().ok_or(input.errors())?.clone();
        validate_descriptor_set(input, options.levels.profile)?;
        has_existed |= input.found.is_none() && input.has_service(service);
        if !has_existed && input.found.is_none() {
            let message = format!("no service named `{service}`");
            let error = InputError::new(ErrorKind::UnknownRoot, &input.version.origin, message);
            return Err(error.help("if it was renamed, pass its old name").into());
        }
        schemas
            .sets
            .retain(|set| set.language() == Language::Protobuf);
        Ok(schemas)
    });
    let (versions, errors) = versions.map(split_errors).unzip();
    ResolvedHistory {
        versions: ComparedVersions::Files(Box::new(Engines::new(options, versions))),
        errors,
        root: Some(service.to_owned()),
    }
}

/// Fails if `input` is a descriptor set without a valid file, or without an import that `profile` needs.
/// Loading lets such a set through, because the broker may accept it as a topic's schema.
fn validate_descriptor_set(input: &LoadedVersion, profile: Profile) -> Result<(), Vec<InputError>> {
    let Some(files) = input.protobuf_files().filter(|files| !files.has_sources()) else {
        return Ok(());
    };
    if profile == Profile::Pulsar {
        files.require_bundled_imports(files.own_files(), &input.version.origin)?;
    }
    files.fatal_errors().map_or(Ok(()), Err)
}

/// Returns the error of an Avro file whose types are unknown in `old`, and that `new` repairs or deletes.
fn repaired_avro_error(old: &LoadedVersion, new: &LoadedVersion) -> Option<InputError> {
    let files = OldNew { old, new }.map(|input| input.schemas()?.avro()?.files());
    let OldNew { old, new } = files.both()?.map(AvroFiles::unreadable_files);
    let (_, error) = old.into_iter().find(|(file, _)| !new.contains_key(file))?;
    Some(error)
}

/// Returns the number of commits at the start of `inputs` that predate `root`.
fn versions_before(root: &str, inputs: &[LoadedVersion]) -> usize {
    let lacks_root = |input: &&LoadedVersion| {
        let errors = || input.to_stored_schema(Some(root)).err().unwrap_or_default();
        input.commit.is_some()
            && input.is_valid()
            && !input.has_service(root)
            && errors()
                .first()
                .is_some_and(|error| error.kind == ErrorKind::UnknownRoot)
    };
    let count = inputs.iter().take_while(lacks_root).count();
    match inputs.split_at(count) {
        ([.., before], [first, ..]) if is_new_in(first, before, root) => count,
        // If `Order` disappears just as the root `Purchase` appears, the root may have been renamed, so the
        // earlier commits must still be compared.
        _ => 0,
    }
}

/// Whether `root` cannot be a rename, because `new` still declares every type of `old`, or every service if it is one.
fn is_new_in(new: &LoadedVersion, old: &LoadedVersion, root: &str) -> bool {
    if new.has_service(root) {
        let files = old.protobuf_files().into_iter();
        let mut services = files.flat_map(|files| &files.pool().services);
        return services.all(|service| new.has_service(&service.name));
    }
    let names = OldNew { old, new }.map(|input| Some(input.schemas()?.declared_names().types));
    names
        .both()
        .is_some_and(|names| !names.old.is_empty() && names.old.is_subset(&names.new))
}

/// Whether `input` is one schema in either language, as opposed to a directory or a set of Avro files.
fn is_single_schema(input: &LoadedVersion) -> bool {
    input.schemas().is_some_and(|schemas| {
        let has_many_types =
            schemas.directory.is_some() || schemas.avro().is_some_and(|set| set.files().is_some());
        !input.is_empty() && !has_many_types
    })
}

fn is_one_avro_schema(input: &LoadedVersion) -> bool {
    input
        .avro_document()
        .is_some_and(|document| !document.is_collection())
}

fn split_errors<T>(result: Result<T, Vec<InputError>>) -> (Option<T>, Vec<InputError>) {
    match result {
        Ok(value) => (Some(value), Vec::new()),
        Err(errors) => (None, errors),
    }
}

/// Converts each input to the schema a topic would store. `named_root` is the root specified by the
/// user.
fn topic_schemas(
    inputs: &[LoadedVersion],
    named_root: Option<&str>,
    profile: Profile,
) -> impl Iterator<Item = StoredOrErrors> {
    let root = RootSearch::new(inputs, named_root);
    let latest_registered = inputs.iter().rev().find_map(LoadedVersion::stored);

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

/// Converts each `found` version to a topic's schema, with the same root as the `full` versions. If a found
/// version lacks that root, the result is an error: unlike [`RootSearch`], this never falls back to another
/// type.
fn found_topic_schemas(found: &[LoadedVersion], full: &[StoredOrErrors]) -> Vec<StoredOrErrors> {
    let roots = full.iter().flatten();
    let roots = roots.map(|schema| schema.root_name().unwrap_or_default());
    let roots = roots.collect_vec();

    let find_in = |input: &LoadedVersion| {
        let mut roots = roots.iter();
        let name = match &input.found {
            Some(FoundTypes::Followed(types)) => roots.find_map(|root| {
                types
                    .iter()
                    .find_map(|followed| followed.name_in_found(root))
            }),
            _ => roots.next().cloned(),
        };
        let name = name.ok_or_else(|| no_sources(&input.version.origin))?;
        input.to_stored_schema(Some(&*name).filter(|name| !name.is_empty()))
    };
    found.iter().map(find_in).collect()
}

/// The root message to look for in each version.
struct RootSearch<'a> {
    /// The name of the root. If `None`, each version must have exactly one candidate root.
    name: Option<String>,
    /// The version from which to follow renames of the root. `None` if no version declares the
    /// requested root, in which case its name is a typo and no other message may be substituted.
    start: Option<&'a LoadedVersion>,
}

impl<'a> RootSearch<'a> {
    fn new(inputs: &'a [LoadedVersion], named_root: Option<&str>) -> Self {
        let Some(name) = named_root else {
            return Self {
                name: implied_root(inputs),
                start: inputs.last(),
            };
        };

        let latest_with_name = inputs.iter().rfind(|input| {
            input.protobuf_files().is_some() && input.to_stored_schema(Some(name)).is_ok()
        });
        Self {
            name: Some(name.to_owned()),
            start: latest_with_name,
        }
    }

    /// Returns the schema for this root in `input`.
    fn find_in(&self, input: &LoadedVersion) -> StoredOrErrors {
        let errors = match input.to_stored_schema(self.name.as_deref()) {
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

    /// Finds the root in a version where it has a different name.
    fn find_under_other_name(&self, input: &LoadedVersion) -> Option<StoredSchema> {
        let name = self.name.as_deref()?;
        let start = self.start?.files_or_reconstructed().unwrap_or_default();
        let files = OldNew {
            old: &**input.protobuf_files()?,
            new: &*start,
        };

        // If no rename is found, fall back to the version's sole message.
        let other_name = protobuf::former_root(files, name);
        input.to_stored_schema(other_name.as_deref()).ok()
    }
}

/// Infers the root message: the sole candidate in the proposed version, or else the root of the
/// latest registry data. Returns `None` if there are no Protobuf files.
fn implied_root(inputs: &[LoadedVersion]) -> Option<String> {
    let (proposed, existing) = inputs.split_last()?;
    let latest_files = inputs
        .iter()
        .rfind(|input| input.protobuf_files().is_some())?;

    if has_avro_values(proposed) {
        // The schema changes from Protobuf to Avro, and any root message is enough to report that.
        return latest_files.roots().into_iter().next();
    }
    // If a file had `Order` and `Item`, and only `Item` is left, the root may have been the removed
    // `Order`. Inferring `Item` would hide that break.
    let was_ambiguous = existing
        .last()
        .is_some_and(|latest| latest.protobuf_files().is_some() && latest.roots().len() > 1);
    if let Some(root) = only_root(proposed)
        && !was_ambiguous
    {
        return Some(root);
    }

    let latest_with_root = existing.iter().rfind(|input| input.has_implicit_root())?;
    if has_avro_values(latest_with_root) {
        return None;
    }
    only_root(latest_with_root)
}

/// Returns the [implied root](implied_root) if it was picked from several proposed files, and no stored version
/// has it.
///
/// If `api.proto` imports `kiln.proto` and declares `Ack`, then `Ack` is the only candidate, although the topic
/// may hold `Kiln`. The guess stays, because the team may have moved to a wrapper. A single file is no guess,
/// because the user chose it.
pub fn guessed_root(history: &History) -> Option<String> {
    let (proposed, existing) = history.full_versions().split_last()?;
    if proposed.protobuf_files()?.own_files().len() < 2 {
        return None;
    }
    let root = implied_root(history.full_versions())?;
    let has_root =
        |input: &LoadedVersion| input.stored().is_some() && input.roots().contains(&root);
    let is_stored = existing.iter().rev().any(has_root);
    (!is_stored).then_some(root)
}

fn only_root(input: &LoadedVersion) -> Option<String> {
    input.roots().into_iter().exactly_one().ok()
}

/// Whether `input` is an Avro schema or a `KEY_VALUE` schema with an Avro value.
fn has_avro_values(input: &LoadedVersion) -> bool {
    match input.stored() {
        Some(schema) => schema.value().schema_type().is_avro(),
        None => input.avro_document().is_some(),
    }
}

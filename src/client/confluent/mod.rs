//! Fetches subjects, versions and strategies from Confluent-compatible registries.
//!
//! `compatibility` then checks whether the registry would accept a proposed schema.

mod config;
mod compatibility;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use foldhash::HashSet;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;

use self::compatibility::{NoVerdict, Registration};
use self::config::{Config, Denial, Metadata};
use super::response::{Reference, Response, inherit_context, parse_confluent_text};
use super::versions::{self, BuiltInFile};
use crate::client::http::{OptionalAnswer, RequestFailure, Server, encode};
use crate::history::{History, LoadedVersion, NewSchema, ProposedSchema};
use crate::lang::Loader;
use crate::lang::protobuf::ImportResolver;
use crate::model::rules::not_compared;
use crate::model::{
    Cause, ErrorKind, FileViolation, InputError, Origin, Result, Strategy, Version,
};
use crate::registry::confluent::LiveResponse;
use crate::registry::is_name;
use crate::{parallel, wording};

/// The maximum number of versions and references per subject.
const MAX_SCHEMAS: usize = 10_000;

/// The maximum number of pages in a list of subjects or versions.
const MAX_PAGES: usize = 1_000;

/// The maximum number of items in such a list.
const MAX_LISTED: usize = 1_000_000;

/// The number of subjects requested per page.
const PAGE_SIZE: usize = 1_000;

/// The `error_code` for a subject that does not exist. Any other 404 means that the address is
/// wrong.
const SUBJECT_NOT_FOUND: u64 = 40_401;

/// Directories built into the registry. Schemas can import their files without a reference.
const BUILT_IN_PREFIXES: [&str; 3] = ["google/protobuf/", "google/type/", "confluent/"];

/// A subject in a live registry.
pub(super) struct ConfluentSubject<'a> {
    pub(super) loader: &'a Loader,
    pub(super) server: &'a Server,
    /// The name that the user gave. Requests below `/subjects` use it, because the registry resolves it there.
    pub(super) name: &'a str,
    /// The subject that `name` is an alias of. Equals `name` until the configuration says otherwise.
    pub(super) target: &'a str,
    pub(super) origin: &'a Origin,
    /// Whether a schema is about to be registered here, so that the subject's mode can refuse it.
    pub(super) reads_mode: bool,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct SubjectVersion {
    subject: String,
    /// The version number, or `None` for the latest version.
    number: Option<u64>,
}

/// The response for a single version.
#[derive(Deserialize)]
#[serde(expecting = "an object with a schema")]
struct VersionAnswer {
    /// The subject that has the version. It differs from the requested one if that is an alias.
    subject: Option<String>,
    metadata: Option<Metadata>,
    #[serde(rename = "schema")]
    text: String,
    #[serde(rename = "schemaType")]
    language: Option<String>,
    references: Option<Vec<Reference>>,
    /// The response size in bytes.
    #[serde(skip)]
    size: usize,
}

/// Selected versions of a subject and their transitive references.
#[derive(Default)]
struct FetchedVersions {
    /// The supported schemas: first the requested versions, then their references.
    responses: Vec<Response>,
    /// One violation per schema in an unsupported language.
    unsupported: Vec<FileViolation>,
}

/// The compatibility group of each version number. See [`Config::group_of`].
type Groups = BTreeMap<u64, Option<String>>;

impl ConfluentSubject<'_> {
    /// Fetches the subject's versions and their references, and its strategy unless
    /// `chosen_strategy` is set.
    ///
    /// With a `proposed` schema, fetches only the versions required by the strategy and also
    /// records the registry's own verdict.
    pub(super) fn fetch_history(
        &self,
        chosen_strategy: Option<Strategy>,
        proposed: Option<ProposedSchema<'_>>,
    ) -> Result<History> {
        let to_error = |failure: RequestFailure| failure.into_input_error(self.origin);

        let numbers = self.fetch_version_numbers().map_err(to_error)?;
        let Some(&latest_number) = numbers.last() else {
            let mut history = self.history_of_unknown_subject();
            history.live.verdict = self.refusal_of_first_version()?;
            return Ok(history);
        };

        // A user who names the strategy needs no right to read the configuration.
        let denial = match chosen_strategy {
            Some(_) => Denial::Tolerated,
            None => Denial::Fails,
        };
        let help = "set the subject's strategy with `--strategy`";
        let mut config = Config::fetch(self.server, self.name, denial)
            .map_err(|failure| to_error(failure.with_help_if_denied(help)))?;
        // A changelog starts at the latest version, even if that is in another group.
        if proposed.is_some_and(|proposed| proposed.is_changelog) {
            config.compatibility_group = None;
        }
        let strategy = match chosen_strategy {
            Some(strategy) => strategy,
            None => config.strategy(self.server, self.name).map_err(to_error)?,
        };

        let subject = ConfluentSubject {
            target: config.alias.as_deref().unwrap_or(self.name),
            ..*self
        };
        let groups = subject.fetch_groups(&config, &numbers)?;
        let mut history = match proposed {
            Some(proposed) => {
                let registration = subject.plan_registration(&config, latest_number, &groups)?;
                subject.history_before(proposed, &registration, strategy)?
            }
            None => subject.whole_history(&groups)?,
        };
        history.live.strategy = chosen_strategy.is_none().then_some(strategy);
        if config.is_denied && proposed.is_some() {
            let note = "the registry denies access to the subject's configuration, so an alias \
                        or a compatibility group can go unnoticed";
            history.notes.diagnostics.note(note);
        }
        Ok(history)
    }

    /// Returns a refusal if the mode of a subject without versions, or of the one that it stands for, forbids a first one.
    fn refusal_of_first_version(&self) -> Result<Option<LiveResponse>> {
        if !self.reads_mode {
            return Ok(None);
        }
        let config = Config::fetch(self.server, self.name, Denial::Tolerated)
            .map_err(|failure| failure.into_input_error(self.origin))?;
        let target = config.alias.as_deref().unwrap_or(self.name);
        ConfluentSubject { target, ..*self }.refusal_by_mode()
    }

    /// Fetches the versions of all `groups`.
    fn whole_history(&self, groups: &Groups) -> Result<History> {
        let mut history =
            self.fetch_versions(self.name, &groups.keys().copied().collect(), None)?;
        for loaded in &mut history.versions {
            let number = loaded.version.number;
            loaded.group = number.and_then(|number| groups.get(&number)?.clone());
        }
        Ok(history)
    }

    /// Fetches the versions that `strategy` compares `proposed` with, and the registry's verdict.
    fn history_before(
        &self,
        proposed: ProposedSchema<'_>,
        registration: &Registration,
        strategy: Strategy,
    ) -> Result<History> {
        let numbers = if strategy.is_transitive() {
            registration.peers.clone()
        } else {
            registration.peers.last().into_iter().copied().collect()
        };
        let mut history = self.fetch_versions(self.name, &numbers, Some(proposed.input))?;
        if numbers.is_empty() {
            history.provenance.why_new = Some(NewSchema::NotRegistered);
            let note = "the schema starts a new compatibility group, so nothing was compared";
            history.notes.diagnostics.note(note);
        }

        // Only send schemas that we could parse ourselves, to subjects that we could read.
        let to_register = proposed.to_register(history.versions.last());
        if to_register.content.is_err() || (history.versions.is_empty() && !numbers.is_empty()) {
            return Ok(history);
        }
        match self.ask(&to_register, registration) {
            Ok(verdict) => history.live.verdict = Some(verdict),
            Err(NoVerdict::Failed(error)) => return Err(error),
            Err(NoVerdict::NotAsked(why)) => history
                .notes
                .diagnostics
                .note(format!("skipped the registry's compatibility check: {why}")),
        }
        Ok(history)
    }

    /// Returns a history that reports the subject as missing and suggests a similar name.
    fn history_of_unknown_subject(&self) -> History {
        // The subject list is only needed to suggest a similar name, so ignore errors.
        let subjects = matching_subjects(self.server, "*").unwrap_or_default();
        let similar = wording::nearest(self.name, subjects.iter().map(String::as_str));
        versions::of_unknown_name(self.origin, "subject", similar)
    }

    /// Fetches the subject's version numbers. Returns an empty set if the subject does not exist.
    fn fetch_version_numbers(&self) -> Result<BTreeSet<u64>, RequestFailure> {
        match list_versions(self.server, self.name) {
            Ok(numbers) if numbers.is_empty() => {
                let path = format!("/subjects/{}/versions", encode(self.name));
                Err(self.server.unexpected(&path, "the subject has no versions"))
            }
            Ok(numbers) => Ok(numbers),
            Err(RequestFailure {
                status: Some(404),
                code: Some(SUBJECT_NOT_FOUND),
                ..
            }) => Ok(BTreeSet::new()),
            Err(failure) => Err(failure),
        }
    }

    /// Finds the group of each version. Only a subject that has groups needs requests for that.
    fn fetch_groups(&self, config: &Config, numbers: &BTreeSet<u64>) -> Result<Groups> {
        if config.compatibility_group.is_none() {
            return Ok(numbers.iter().map(|&number| (number, None)).collect());
        }
        self.ensure_not_too_many(numbers.len())?;

        let max_size = self.loader.options.max_size;
        let groups = parallel::map_requests(numbers.iter().collect(), |&number| {
            let metadata = self.fetch_own_version(number)?.metadata;
            let group = config.group_of(metadata.as_ref());
            // No group's name may take more than its share of the memory.
            let size = group.as_ref().map_or(0, String::len) as u64;
            max_size.check(size * numbers.len() as u64, self.origin)?;
            Ok((number, group))
        });
        groups.into_iter().collect()
    }

    fn fetch_own_version(&self, number: u64) -> Result<VersionAnswer> {
        let path = format!("/subjects/{}/versions/{number}", encode(self.name));
        let answer = self.server.get(&path);
        answer.map_err(|failure| failure.into_input_error(self.origin))
    }

    fn ensure_not_too_many(&self, schemas: usize) -> Result<()> {
        if schemas > MAX_SCHEMAS {
            let message = format!("has more than {MAX_SCHEMAS} versions and references");
            return Err(InputError::new(ErrorKind::TooLarge, self.origin, message));
        }
        Ok(())
    }

    /// Fetches the given versions and their transitive references. Each is fetched once, so cycles
    /// terminate. Missing references are skipped.
    ///
    /// Fails if the number or total size of the schemas exceeds the limit.
    fn fetch_with_references(
        &self,
        subject: &str,
        numbers: &BTreeSet<u64>,
    ) -> Result<FetchedVersions> {
        let mut queue = Vec::new();
        for &number in numbers {
            queue.push(SubjectVersion {
                subject: subject.to_owned(),
                number: Some(number),
            });
        }
        let mut seen: HashSet<SubjectVersion> = queue.iter().cloned().collect();

        let max_size = self.loader.options.max_size;
        let mut fetched = FetchedVersions::default();
        let mut total_size = 0;
        while !queue.is_empty() {
            self.ensure_not_too_many(seen.len())?;

            let batch_size = queue.len().min(parallel::CONCURRENT_REQUESTS);
            let batch: Vec<SubjectVersion> = queue.drain(..batch_size).collect();
            let answers = parallel::map_requests(batch.iter().collect(), |version| {
                fetch_version(self.server, version, self.name)
            });

            for (version, answer) in batch.into_iter().zip(answers) {
                let answer = answer.map_err(|failure| failure.into_input_error(self.origin))?;
                let Some(answer) = answer else {
                    continue;
                };
                total_size += answer.size as u64;
                max_size.check(total_size, self.origin)?;

                match self.to_response(version, answer) {
                    Ok(response) => {
                        queue_new_references(&response, &mut seen, &mut queue);
                        fetched.responses.push(response);
                    }
                    Err(finding) => fetched.unsupported.push(finding),
                }
            }
        }
        Ok(fetched)
    }

    /// Converts a fetched version to the representation used for saved responses. Returns a
    /// violation if its language is not supported.
    fn to_response(
        &self,
        version: SubjectVersion,
        answer: VersionAnswer,
    ) -> Result<Response, FileViolation> {
        let SubjectVersion { subject, number } = version;
        let text = answer.text.into_bytes();
        let version = Arc::new(Version::new(self.origin.clone(), number));

        let language = answer.language.as_deref();
        let schema = match parse_confluent_text(language, text.clone(), &subject, version) {
            Ok(schema) => schema,
            Err(why) => {
                let message = self.server.quote(&why);
                return Err(not_compared::change(
                    Cause::Registry,
                    &subject,
                    message,
                    "accept this change",
                ));
            }
        };

        let mut references = answer.references.unwrap_or_default();
        let parent = match &answer.subject {
            Some(owner) if owner.starts_with(":.") => owner,
            _ if subject == self.name => self.target,
            _ => &subject,
        };
        inherit_context(&mut references, parent);
        Ok(Response {
            version: number,
            is_deleted: false,
            text,
            schema,
            subject: Some(subject),
            references,
            may_lack_null_defaults: false,
        })
    }

    /// Fetches and parses the given versions of `subject`. The registry's built-in imports are taken from
    /// `proposed`.
    fn fetch_versions(
        &self,
        subject: &str,
        numbers: &BTreeSet<u64>,
        proposed: Option<&LoadedVersion>,
    ) -> Result<History> {
        let FetchedVersions {
            responses,
            unsupported,
        } = self.fetch_with_references(subject, numbers)?;
        let versions = responses_with_numbers(&responses, subject, numbers);

        let resolver =
            ImportResolver::for_file(self.loader, &self.loader.workspace.disk(), None, None)?;
        let built_in = proposed.map(built_in_files).unwrap_or_default();
        let mut history =
            versions::of_subject(&versions, &responses, &built_in, self.origin, &resolver)?;
        if !unsupported.is_empty() {
            // Unsupported schemas are skipped, so the history may be empty.
            history.provenance.why_new = Some(NewSchema::NotRegistered);
            history.notes.violations.extend(unsupported);
        }
        Ok(history)
    }
}

pub(super) fn matching_subjects(
    server: &Server,
    pattern: &str,
) -> Result<BTreeSet<String>, RequestFailure> {
    let mut subjects: BTreeSet<String> = fetch_pages(server, |offset| {
        format!("/subjects?offset={offset}&limit={PAGE_SIZE}")
    })?;
    subjects.retain(|name| is_name(name) && wording::matches(pattern, name));
    Ok(subjects)
}

/// Fetches all version numbers of a subject. An operator can limit the list, which starts with the oldest.
fn list_versions(server: &Server, subject: &str) -> Result<BTreeSet<u64>, RequestFailure> {
    let path = format!("/subjects/{}/versions", encode(subject));
    fetch_pages(server, |offset| match offset {
        0 => path.clone(),
        _ => format!("{path}?offset={offset}"),
    })
}

/// Fetches a whole list. `path_at` returns the path of the page that starts at an offset.
///
/// Some registries return short pages or ignore the offset, so the list only ends when a page adds nothing.
fn fetch_pages<T: DeserializeOwned + Ord>(
    server: &Server,
    path_at: impl Fn(usize) -> String,
) -> Result<BTreeSet<T>, RequestFailure> {
    let mut items = BTreeSet::new();
    for _ in 0..MAX_PAGES {
        let offset = items.len();
        let page: Vec<T> = server.get(&path_at(offset)).map_err(|mut failure| {
            // Callers take some statuses to mean that there is no list, which the first page has disproved.
            if offset > 0 {
                failure.status = None;
            }
            failure
        })?;
        if offset + page.len() > MAX_LISTED {
            break;
        }

        items.extend(page);
        if items.len() == offset {
            return Ok(items);
        }
    }
    Err(server.unexpected(&path_at(0), "too many pages or items"))
}

/// Selects the given versions of `subject`, omitting responses fetched only as references.
fn responses_with_numbers<'r>(
    responses: &'r [Response],
    subject: &str,
    numbers: &BTreeSet<u64>,
) -> Vec<&'r Response> {
    let mut versions = Vec::new();
    for response in responses {
        if response.subject.as_deref() == Some(subject)
            && let Some(number) = response.version
            && numbers.contains(&number)
        {
            versions.push(response);
        }
    }
    versions
}

/// Fetches one version of a subject.
///
/// A missing version is an error for `checked_subject`, and `None` for a referenced subject.
fn fetch_version(
    server: &Server,
    version: &SubjectVersion,
    checked_subject: &str,
) -> Result<Option<VersionAnswer>, RequestFailure> {
    let subject = encode(&version.subject);
    let path = match version.number {
        Some(number) => format!("/subjects/{subject}/versions/{number}"),
        None => format!("/subjects/{subject}/versions/latest"),
    };

    let json: Box<RawValue> = if version.subject == checked_subject {
        server.get(&path)?
    } else {
        // Many subjects can share a reference, so cache the response.
        match server.get_shared(&path).none_if_status(&[404])? {
            Some(json) => json,
            None => return Ok(None),
        }
    };

    let mut answer: VersionAnswer = server.parse(&path, json.get().as_bytes())?;
    answer.size = json.get().len();
    Ok(Some(answer))
}

/// Adds the references of `response` to `queue` and `seen`. Skips duplicates and subject names that
/// cannot appear in a URL.
fn queue_new_references(
    response: &Response,
    seen: &mut HashSet<SubjectVersion>,
    queue: &mut Vec<SubjectVersion>,
) {
    for reference in &response.references {
        let Some(subject) = &reference.subject else {
            continue;
        };
        let version = SubjectVersion {
            subject: subject.clone(),
            number: reference.version,
        };
        if is_name(subject) && seen.insert(version.clone()) {
            queue.push(version);
        }
    }
}

/// Returns the imports of `proposed` that are built into the registry, such as
/// `google/type/date.proto`.
///
/// Built-in files aren't listed as references and cannot be fetched, so registered versions use the
/// proposed schema's copies instead.
fn built_in_files(proposed: &LoadedVersion) -> Vec<BuiltInFile> {
    let Some(files) = proposed.protobuf_files() else {
        return Vec::new();
    };

    let mut built_in = Vec::new();
    for import in files.pool().files.iter().flat_map(|file| &file.imports) {
        if is_built_in(&import.written)
            && let Some(text) = files.text(&import.path)
        {
            built_in.push(BuiltInFile {
                import: import.written.to_string(),
                text: text.into_owned(),
            });
        }
    }
    built_in
}

fn is_built_in(import: &str) -> bool {
    BUILT_IN_PREFIXES
        .iter()
        .any(|prefix| import.starts_with(prefix))
}

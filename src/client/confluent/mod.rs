//! Fetches subjects, versions and strategies from Confluent-compatible registries.
//!
//! `compatibility` then checks whether the registry would accept a proposed schema.

mod compatibility;

use std::collections::BTreeSet;
use std::sync::Arc;

use foldhash::HashSet;
use serde::Deserialize;
use serde_json::value::RawValue;

use self::compatibility::NoVerdict;
use super::response::{Reference, Response, parse_confluent_text};
use super::versions::{self, BuiltInFile};
use crate::client::http::{OptionalAnswer, RequestFailure, Server, encode};
use crate::history::{History, LoadedVersion, NewSchema, ProposedSchema};
use crate::lang::Loader;
use crate::lang::protobuf::ImportResolver;
use crate::model::rules::not_compared;
use crate::model::{
    Cause, ErrorKind, FileViolation, InputError, Origin, Result, Strategy, Version,
};
use crate::registry::is_name;
use crate::{parallel, wording};

/// The maximum number of versions and references per subject.
const MAX_SCHEMAS: usize = 10_000;

/// The maximum number of pages in a subject listing.
const MAX_PAGES: usize = 1_000;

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
    pub(super) name: &'a str,
    pub(super) origin: &'a Origin,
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
    #[serde(rename = "schema")]
    text: String,
    #[serde(rename = "schemaType")]
    language: Option<String>,
    references: Option<Vec<Reference>>,
    /// The response size in bytes.
    #[serde(skip)]
    size: usize,
}

/// The response for subject-level or global configuration.
#[derive(Deserialize)]
#[serde(
    rename_all = "camelCase",
    expecting = "an object with a compatibility level"
)]
struct ConfigAnswer {
    compatibility_level: Option<String>,
}

/// Selected versions of a subject and their transitive references.
#[derive(Default)]
struct FetchedVersions {
    /// The Protobuf and Avro schemas: first the requested versions, then their references.
    responses: Vec<Response>,
    /// One violation per schema in an unsupported language.
    unsupported: Vec<FileViolation>,
}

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

        let all_numbers = self.fetch_version_numbers().map_err(to_error)?;
        let Some(&latest_number) = all_numbers.last() else {
            return Ok(self.history_of_unknown_subject());
        };

        let registry_strategy = match chosen_strategy {
            Some(_) => None,
            None => Some(self.fetch_strategy().map_err(to_error)?),
        };
        let strategy = chosen_strategy.or(registry_strategy);
        let compares_with_all = strategy.is_some_and(Strategy::is_transitive);
        let numbers = if proposed.is_some() && !compares_with_all {
            BTreeSet::from([latest_number])
        } else {
            all_numbers.clone()
        };

        let fetched = self.fetch_with_references(self.name, &numbers)?;
        let versions = responses_with_numbers(&fetched.responses, self.name, &numbers);
        let input = proposed.map(|proposed| proposed.input);
        let mut history = self.read_versions(&versions, &fetched.responses, input)?;
        history.live.strategy = registry_strategy;
        if !fetched.unsupported.is_empty() {
            // Unsupported schemas are skipped, so the history may be empty.
            history.provenance.why_new = Some(NewSchema::NotRegistered);
            history.notes.violations.extend(fetched.unsupported);
        }

        // Only send schemas that we could parse ourselves.
        let (Some(proposed), Some(latest)) = (proposed, versions.last()) else {
            return Ok(history);
        };
        let to_register = proposed.to_register(history.versions.last());
        if to_register.content.is_err() {
            return Ok(history);
        }
        match self.ask(&to_register, latest, &all_numbers) {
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
        let path = format!("/subjects/{}/versions", encode(self.name));
        match self.server.get::<BTreeSet<u64>>(&path) {
            Ok(numbers) if numbers.is_empty() => {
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

    /// Fetches the subject's strategy, falling back to the registry default.
    fn fetch_strategy(&self) -> Result<Strategy, RequestFailure> {
        let path = format!("/config/{}?defaultToGlobal=true", encode(self.name));
        let level = self.fetch_compatibility_level(&path).map_err(|failure| {
            failure.with_help_if_denied("set the subject's strategy with `--strategy`")
        })?;

        level.parse().map_err(|_| {
            let why = format!("`{level}` is not a strategy");
            self.server.unexpected(&path, &why)
        })
    }

    /// Fetches the compatibility level (Confluent's term for a strategy) from `path`, falling back
    /// to the global configuration. Empty if neither sets a level.
    fn fetch_compatibility_level(&self, path: &str) -> Result<String, RequestFailure> {
        let of_subject: Option<ConfigAnswer> = self.server.get(path).none_if_status(&[404])?;
        if let Some(level) = of_subject.and_then(|config| config.compatibility_level) {
            return Ok(level);
        }
        let of_registry: ConfigAnswer = self.server.get_shared("/config")?;
        Ok(of_registry.compatibility_level.unwrap_or_default())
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
            if seen.len() > MAX_SCHEMAS {
                let message = format!("has more than {MAX_SCHEMAS} versions and references");
                return Err(InputError::new(ErrorKind::TooLarge, self.origin, message));
            }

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
    /// violation if it is neither Protobuf nor Avro.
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
        inherit_context(&mut references, &subject);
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

    /// Parses `versions`, resolving references in `responses`. The registry's built-in imports are
    /// taken from `proposed`.
    fn read_versions(
        &self,
        versions: &[&Response],
        responses: &[Response],
        proposed: Option<&LoadedVersion>,
    ) -> Result<History> {
        let resolver =
            ImportResolver::for_file(self.loader, &self.loader.workspace.disk(), None, None)?;
        let built_in = proposed.map(built_in_files).unwrap_or_default();
        versions::of_subject(versions, responses, &built_in, self.origin, &resolver)
    }
}

pub(super) fn matching_subjects(
    server: &Server,
    pattern: &str,
) -> Result<BTreeSet<String>, RequestFailure> {
    let mut subjects = BTreeSet::new();
    for _ in 0..MAX_PAGES {
        let offset = subjects.len();
        let path = format!("/subjects?offset={offset}&limit={PAGE_SIZE}");
        let page: Vec<String> = server.get(&path)?;
        subjects.extend(page);

        // Some registries return short pages or ignore the offset, so stop only when a page adds
        // nothing new.
        if subjects.len() == offset {
            subjects.retain(|name| is_name(name) && wording::matches(pattern, name));
            return Ok(subjects);
        }
    }
    Err(server.unexpected("/subjects", "too many pages"))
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

/// Qualifies unqualified references with the context of `parent`, as the registry does.
///
/// A context is a namespace for subjects, written as a prefix such as `:.shop:`. In the subject
/// `:.shop:orders`, a reference to `money` means `:.shop:money`.
fn inherit_context(references: &mut [Reference], parent: &str) {
    let Some(qualified) = parent.strip_prefix(":.") else {
        return;
    };
    let Some((context, _name)) = qualified.split_once(':') else {
        return;
    };

    for reference in references {
        if let Some(subject) = &mut reference.subject
            && !subject.starts_with(":.")
        {
            *subject = format!(":.{context}:{subject}");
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

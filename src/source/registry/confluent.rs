//! Registries with Confluent's interface. Their rules are not imitated: the registry is asked whether it would accept a schema.

use std::collections::BTreeSet;
use std::sync::Arc;

use clap::ValueEnum;
use foldhash::HashSet;
use itertools::Itertools;
use serde::Deserialize;
use serde_json::json;
use serde_json::value::RawValue;

use super::history;
use super::response::{Reference, Response, in_language};
use crate::avro::AvroNames;
use crate::model::{ErrorKind, FileChange, InputError, Origin, Result, Strategy, Version};
use crate::protobuf::FileSet;
use crate::protobuf::rules::not_compared;
use crate::pulsar::rules::registry_rejects;
use crate::source::context::Context;
use crate::source::file_tree::FileTree;
use crate::source::http::{OptionalAnswer, RequestFailure, Server, encode};
use crate::source::imports::ImportResolver;
use crate::source::input::{History, Input};
use crate::source::locator::is_name;
use crate::{parallel, wording};

/// How many versions and references one subject can have, and how many pages of subjects a registry.
const MAX_SCHEMAS: usize = 10_000;
const MAX_PAGES: usize = 1_000;

/// The `error_code` for a subject that does not exist. Any other 404 means that the address is wrong.
const NO_SUBJECT: u64 = 40_401;

/// Imports that the registry has built in, and does not list as references.
const BUILT_IN: [&str; 3] = ["google/protobuf/", "google/type/", "confluent/"];

/// A subject in a live registry.
pub(super) struct Subject<'a> {
    pub(super) context: &'a Context<'a>,
    pub(super) server: &'a Server,
    pub(super) name: &'a str,
    pub(super) origin: &'a Origin,
}

/// One version, as the registry returns it.
#[derive(Deserialize)]
#[serde(expecting = "an object with a schema")]
struct Schema {
    #[serde(rename = "schema")]
    text: String,
    #[serde(rename = "schemaType")]
    language: Option<String>,
    references: Option<Vec<Reference>>,
}

#[derive(Deserialize)]
#[serde(
    rename_all = "camelCase",
    expecting = "an object with a compatibility level"
)]
struct Config {
    compatibility_level: Option<String>,
}

#[derive(Deserialize)]
#[serde(expecting = "an object with a verdict")]
struct Answer {
    is_compatible: bool,
    messages: Option<Vec<String>>,
}

impl Subject<'_> {
    /// The versions with their references and, if a schema is proposed, what the registry says about it.
    pub(super) fn fetch(
        &self,
        strategy: Option<Strategy>,
        proposed: Option<&Input>,
    ) -> Result<History> {
        let fail = |failure: RequestFailure| failure.into_input_error(self.origin);
        let mut numbers = self.numbers().map_err(fail)?;
        if numbers.is_empty() {
            let all = subjects(self.server, "*").unwrap_or_default();
            let similar = wording::nearest(self.name, all.iter().map(String::as_str));
            return Ok(history::unknown(
                self.origin,
                "subject",
                similar.map(str::to_owned),
            ));
        }
        let policy = strategy
            .is_none()
            .then(|| self.policy())
            .transpose()
            .map_err(fail)?;
        if proposed.is_some() && !strategy.or(policy).is_some_and(Strategy::is_transitive) {
            numbers = numbers.pop_last().into_iter().collect();
        }

        let (all, unsupported) = self.with_references(&numbers)?;
        let own = all
            .iter()
            .filter(|it| it.subject.as_deref() == Some(self.name));
        let own = own
            .filter(|it| it.version.is_some_and(|number| numbers.contains(&number)))
            .collect_vec();
        let resolver = ImportResolver::new(self.context, &FileTree::DISK, "".as_ref())?;
        let built_in = proposed
            .and_then(Input::files)
            .map(|files| built_in(files))
            .unwrap_or_default();
        let mut out = history::of_subject(&own, &all, &built_in, self.origin, &resolver)?;
        out.may_be_first |= !unsupported.is_empty();
        out.changes.extend(unsupported);
        out.strategy = policy;
        if let (Some(proposed @ Input { content: Ok(_), .. }), Some(latest)) =
            (proposed, own.last())
        {
            let why = self.ask(proposed, latest, &mut out).map_err(fail)?;
            let notice =
                |why| format!("the registry was not asked whether it accepts the schema: {why}");
            out.notices.extend(why.map(notice));
        }
        Ok(out)
    }

    /// The numbers of all versions. There are none if the subject does not exist.
    fn numbers(&self) -> Result<BTreeSet<u64>, RequestFailure> {
        let path = format!("/subjects/{}/versions", encode(self.name));
        match self.server.get::<BTreeSet<u64>>(&path) {
            Err(RequestFailure {
                status: Some(404),
                code: Some(NO_SUBJECT),
                ..
            }) => Ok(BTreeSet::new()),
            Ok(none) if none.is_empty() => {
                Err(self.server.unexpected(&path, "the subject has no versions"))
            }
            answer => answer,
        }
    }

    /// The strategy of the subject, or else that of the registry.
    fn policy(&self) -> Result<Strategy, RequestFailure> {
        let path = format!("/config/{}?defaultToGlobal=true", encode(self.name));
        let level = || match self.server.get(&path).none_if_status(&[404])? {
            Some(Config {
                compatibility_level: Some(level),
            }) => Ok(level),
            _ => Ok(self
                .server
                .get_shared::<Config>("/config")?
                .compatibility_level
                .unwrap_or_default()),
        };
        let level = level().map_err(|it: RequestFailure| {
            it.with_help_if_denied("name the subject's strategy with `--strategy`")
        })?;
        Strategy::from_str(
            if level == "NONE" {
                "ALWAYS_COMPATIBLE"
            } else {
                &level
            },
            false,
        )
        .map_err(|_| {
            self.server
                .unexpected(&path, &format!("`{level}` is not a strategy"))
        })
    }

    /// Some versions, and then all that they reference. Those in other languages than Protobuf and Avro cannot be compared.
    fn with_references(&self, numbers: &BTreeSet<u64>) -> Result<(Vec<Response>, Vec<FileChange>)> {
        let mut open: Vec<_> = numbers
            .iter()
            .map(|number| (self.name.to_owned(), Some(*number)))
            .collect();
        let mut seen: HashSet<_> = open.iter().cloned().collect();
        let (mut all, mut unsupported, mut size) = (Vec::new(), Vec::new(), 0);
        while !open.is_empty() {
            if seen.len() > MAX_SCHEMAS {
                let message = format!("has more than {MAX_SCHEMAS} versions and references");
                return Err(InputError::new(ErrorKind::TooLarge, self.origin, message));
            }
            let batch: Vec<_> = open
                .drain(..open.len().min(parallel::CONCURRENT_REQUESTS))
                .collect();
            let (server, own) = (self.server, self.name);
            let answers = parallel::map_requests(batch, |it| (get(server, &it.0, it.1, own), it));
            for (answer, (subject, version)) in answers {
                let Some((schema, length)) =
                    answer.map_err(|it| it.into_input_error(self.origin))?
                else {
                    continue;
                };
                size += length as u64;
                self.context.inputs.max_size.check(size, self.origin)?;
                match self.response(subject, version, schema) {
                    Ok(response) => {
                        let references = response.references.iter();
                        let needed =
                            references.filter_map(|it| Some((it.subject.clone()?, it.version)));
                        open.extend(needed.filter(|it| is_name(&it.0) && seen.insert(it.clone())));
                        all.push(response);
                    }
                    Err(change) => unsupported.push(change),
                }
            }
        }
        Ok((all, unsupported))
    }

    fn response(
        &self,
        subject: String,
        number: Option<u64>,
        schema: Schema,
    ) -> Result<Response, FileChange> {
        let text = schema.text.into_bytes();
        let version = Arc::new(Version {
            origin: self.origin.clone(),
            number,
        });
        let stored = in_language(schema.language.as_deref(), text.clone(), &subject, version)
            .map_err(|why| {
                not_compared::change(&subject, self.server.quote(&why), "accept this")
            })?;
        // A reference without a context is in that of its parent.
        let context = subject
            .strip_prefix(":.")
            .and_then(|rest| rest.split_once(':'))
            .map(|(context, _)| context);
        let mut references = schema.references.unwrap_or_default();
        let names = references.iter_mut().filter_map(|it| it.subject.as_mut());
        for name in names.filter(|it| !it.starts_with(":.")) {
            *name = context.map_or_else(|| name.clone(), |context| format!(":.{context}:{name}"));
        }
        Ok(Response {
            version: number,
            deleted: false,
            text,
            stored,
            subject: Some(subject),
            references,
        })
    }

    /// Asks whether the registry accepts a schema, and adds its refusal to the history. Returns why it cannot be asked: only the latest version shows
    /// which subjects the imports stand for.
    fn ask(
        &self,
        proposed: &Input,
        latest: &Response,
        out: &mut History,
    ) -> Result<Option<&str>, RequestFailure> {
        let Some((schema_type, text, imports)) = upload(proposed) else {
            return Ok(Some("it needs one `.proto` or `.avsc` file"));
        };
        let referenced: BTreeSet<&str> = latest.references.iter().map(|it| &*it.name).collect();
        let needed = imports
            .iter()
            .map(String::as_str)
            .filter(|it| !is_built_in(it) || referenced.contains(it));
        if needed.collect::<BTreeSet<_>>() != referenced {
            return Ok(Some(
                "its imports differ from the references of the latest version",
            ));
        }
        let (schema, references) = (String::from_utf8_lossy(&text), &latest.references);
        let question =
            json!({ "schemaType": schema_type, "schema": schema, "references": references });
        let post = |latest: &str| {
            let path = format!(
                "/compatibility/subjects/{}/versions{latest}?verbose=true",
                encode(self.name)
            );
            self.server.post::<Answer>(&path, &question)
        };
        // Apicurio only has the second path.
        let reasons = match post("")
            .none_if_status(&[404, 405])
            .transpose()
            .unwrap_or_else(|| post("/latest"))
        {
            Ok(Answer {
                is_compatible: true,
                ..
            }) => return Ok(None),
            Ok(Answer { messages, .. }) => {
                self.server.quote(&messages.unwrap_or_default().join("; "))
            }
            Err(RequestFailure {
                status: Some(403), ..
            }) => return Ok(Some("the credentials do not allow that")),
            Err(RequestFailure {
                status: Some(422),
                why,
                ..
            }) if references.is_empty() => why,
            Err(RequestFailure {
                status: Some(422), ..
            }) => {
                return Ok(Some("it cannot parse it with the old references"));
            }
            Err(failure) => return Err(failure),
        };
        out.refusal = Some(registry_rejects::subject_refusal(self.name, &reasons));
        Ok(None)
    }
}

/// A schema and the size of the answer. `None` if it is a reference that does not exist.
type Fetched = Option<(Schema, usize)>;

/// Fetches a version of a subject, or the latest one.
fn get(
    server: &Server,
    subject: &str,
    version: Option<u64>,
    own: &str,
) -> Result<Fetched, RequestFailure> {
    let version = version.map_or_else(|| "latest".to_owned(), |number| number.to_string());
    let path = format!("/subjects/{}/versions/{version}", encode(subject));
    let json: Option<Box<RawValue>> = if subject == own {
        Some(server.get(&path)?)
    } else {
        server.get_shared(&path).none_if_status(&[404])?
    };
    json.map(|json| {
        Ok((
            server.parse(&path, json.get().as_bytes())?,
            json.get().len(),
        ))
    })
    .transpose()
}

/// The subjects that match a pattern.
pub(super) fn subjects(server: &Server, pattern: &str) -> Result<BTreeSet<String>, RequestFailure> {
    let mut all = BTreeSet::new();
    for _ in 0..MAX_PAGES {
        let known = all.len();
        all.extend(server.get::<Vec<String>>(&format!("/subjects?offset={known}&limit=1000"))?);
        // Some registries have shorter pages, and some ignore the offset.
        if all.len() == known {
            all.retain(|name| is_name(name) && wording::matches(pattern, name));
            return Ok(all);
        }
    }
    Err(server.unexpected("/subjects", "the list does not end"))
}

fn is_built_in(import: &str) -> bool {
    BUILT_IN.iter().any(|start| import.starts_with(start))
}

/// The proposed schema's copies of built-in files, by import path. They serve the registered versions, too.
fn built_in(files: &FileSet) -> Vec<(String, Vec<u8>)> {
    let imports = files
        .pool()
        .files
        .iter()
        .flat_map(|file| &file.imports)
        .filter(|it| is_built_in(&it.written));
    imports
        .filter_map(|it| Some((it.written.to_string(), files.text(&it.path)?.into_owned())))
        .collect()
}

/// What a client would upload: the type, the text, and the names of the files or Avro types that it needs.
fn upload(proposed: &Input) -> Option<(&'static str, Vec<u8>, Vec<String>)> {
    if let Some(schema) = proposed.stored() {
        let text = *schema.avro_texts().first()?;
        return Some(("AVRO", text.to_vec(), AvroNames::parse(text)?.missing));
    }
    let files = proposed.files()?;
    let [top] = files.top_files()[..] else {
        return None;
    };
    let file = &files.pool()[top];
    let imports = file
        .imports
        .iter()
        .map(|it| it.written.to_string())
        .collect();
    Some(("PROTOBUF", files.text(&file.name)?.into_owned(), imports))
}

//! Runs a read-only compatibility check against a live registry.
//!
//! A request contains the text of one file, plus a reference (subject and version) for each import.
//! Files on disk carry no references, so we look them up. Each must match our local copy, or the
//! verdict would apply to a different schema.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::super::response::{Reference, inherit_context};
use super::config::{Config, Metadata};
use super::{ConfluentSubject, Groups, is_built_in, list_versions};
use crate::client::http::{OptionalAnswer, RequestFailure, encode};
use crate::compiler::schema::File;
use crate::history::LoadedVersion;
use crate::lang::avro::AvroDocument;
use crate::lang::json_schema::{Document, SchemaFile};
use crate::lang::protobuf::FileSet;
use crate::model::{InputError, OldNew, Result};
use crate::registry::confluent::{self, LiveReason, LiveRejection, LiveResponse, SubjectMode};
use crate::registry::is_name;
use crate::wording;

const FORBIDDEN: u16 = 403;
const SERVER_ERROR: u16 = 500;

/// The HTTP status for a schema that the registry cannot parse.
const UNPARSABLE_SCHEMA: u16 = 422;

pub(super) enum NoVerdict {
    /// The registry was not queried, for the given reason.
    NotAsked(String),
    Failed(InputError),
}

impl From<InputError> for NoVerdict {
    fn from(error: InputError) -> Self {
        Self::Failed(error)
    }
}

/// What the registry would do with a new version of a subject.
pub(super) struct Registration {
    /// The metadata that it would inherit. A compatibility request inherits none, and without the property
    /// of the group, it finds no version to compare with and says yes.
    metadata: Metadata,
    /// The numbers of the versions in its compatibility group.
    pub(super) peers: BTreeSet<u64>,
    /// The references of the latest version.
    references: Vec<Reference>,
}

impl Registration {
    fn reference(&self, name: &str) -> Option<&Reference> {
        self.references
            .iter()
            .find(|reference| reference.name == name)
    }
}

/// The request body for registering a schema.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct SchemaUpload<'a> {
    schema_type: &'static str,
    schema: String,
    references: Vec<Reference>,
    #[serde(skip_serializing_if = "Metadata::is_empty")]
    metadata: &'a Metadata,
}

#[derive(Deserialize)]
#[serde(expecting = "an object with a mode")]
struct ModeAnswer {
    mode: SubjectMode,
}

/// The response to a compatibility request.
#[derive(Deserialize)]
#[serde(expecting = "an object with a verdict")]
struct CompatibilityAnswer {
    is_compatible: bool,
    messages: Option<Vec<String>>,
}

impl ConfluentSubject<'_> {
    pub(super) fn plan_registration(
        &self,
        config: &Config,
        latest_number: u64,
        groups: &Groups,
    ) -> Result<Registration> {
        let latest = self.fetch_own_version(latest_number)?;
        let metadata = config.inherited_metadata(latest.metadata.as_ref());
        let group = config.group_of(Some(&metadata));
        let peers = groups.iter().filter(|(_, other)| **other == group);
        Ok(Registration {
            metadata,
            peers: peers.map(|(number, _)| *number).collect(),
            references: latest.references.unwrap_or_default(),
        })
    }

    /// Returns the registry's verdict on `proposed`.
    pub(super) fn ask(
        &self,
        proposed: &LoadedVersion,
        registration: &Registration,
    ) -> Result<LiveResponse, NoVerdict> {
        match self.refusal_by_mode()? {
            Some(refusal) => Ok(self.unless_registered(refusal, proposed, registration)?),
            None => self.ask_compatibility(proposed, registration),
        }
    }

    /// Returns a refusal if the subject's mode lets no client register a new schema. The compatibility
    /// request ignores the mode. Some registries have no modes, or do not show them to everybody.
    pub(super) fn refusal_by_mode(&self) -> Result<Option<LiveResponse>> {
        if !self.reads_mode {
            return Ok(None);
        }
        let path = format!("/mode/{}?defaultToGlobal=true", encode(self.target));
        let answer = self.server.get(&path).none_if_status(&[FORBIDDEN, 404]);
        // Apicurio 3.0.7 to 3.1.7 answers without content.
        let answer: Option<Option<_>> =
            answer.map_err(|failure| failure.into_input_error(self.origin))?;
        match answer.flatten() {
            Some(ModeAnswer { mode }) if mode != SubjectMode::Readwrite => {
                let subject = self.name.to_owned();
                Ok(Some(LiveResponse::Closed { subject, mode }))
            }
            _ => Ok(None),
        }
    }

    fn ask_compatibility(
        &self,
        proposed: &LoadedVersion,
        registration: &Registration,
    ) -> Result<LiveResponse, NoVerdict> {
        let upload = self.prepare_upload(proposed, registration)?;

        let rejection = |reasons| {
            let subject = self.name.to_owned();
            LiveResponse::Rejected(LiveRejection { subject, reasons })
        };
        match self.post_compatibility(&upload) {
            Ok(answer) if answer.is_compatible => Ok(LiveResponse::Accepted),
            Ok(answer) => {
                let messages = answer.messages.iter().flatten();
                let reasons =
                    LiveReason::parse_all(messages.map(|message| self.server.quote(message)));
                Ok(self.unless_registered(rejection(reasons), proposed, registration)?)
            }
            Err(failure) if failure.status == Some(UNPARSABLE_SCHEMA) => {
                Ok(rejection(vec![LiveReason::invalid_schema(failure.why)]))
            }
            Err(failure) if failure.status == Some(FORBIDDEN) => {
                Err(NoVerdict::NotAsked("permission denied".to_owned()))
            }
            // Apicurio 2.3 stores the references of a JSON Schema, but fails on them in this request.
            Err(failure)
                if failure.status == Some(SERVER_ERROR)
                    && proposed.json_schema().is_some()
                    && !upload.references.is_empty() =>
            {
                Err(NoVerdict::NotAsked(format!(
                    "it fails on a JSON Schema with references: {}",
                    failure.why
                )))
            }
            Err(failure) => Err(failure.into_input_error(self.origin).into()),
        }
    }

    /// Returns `refusal`, unless a version equals `proposed`. Uploading a registered schema succeeds, whatever
    /// the mode or the compatibility request says.
    fn unless_registered(
        &self,
        refusal: LiveResponse,
        proposed: &LoadedVersion,
        registration: &Registration,
    ) -> Result<LiveResponse> {
        let history = self.fetch_versions(self.name, &registration.peers, Some(proposed))?;
        let same = history
            .versions
            .iter()
            .rfind(|version| version.is_same_schema(proposed));
        let number = same.and_then(|same| same.version.number);
        Ok(number.map_or(refusal, LiveResponse::Registered))
    }

    /// Builds the request a client would send to register `proposed`.
    ///
    /// Each import needs a reference to a registered version. The check is skipped if no
    /// registered version matches our copy.
    fn prepare_upload<'r>(
        &self,
        proposed: &LoadedVersion,
        registration: &'r Registration,
    ) -> Result<SchemaUpload<'r>, NoVerdict> {
        // An Avro schema can inline all of its types, so it needs no references.
        if let Some(Ok(schema)) = proposed.avro_document().map(AvroDocument::schema) {
            return Ok(SchemaUpload {
                schema_type: "AVRO",
                schema: schema.to_json(),
                references: Vec::new(),
                metadata: &registration.metadata,
            });
        }

        if let Some(document) = proposed.json_schema() {
            return Ok(SchemaUpload {
                schema_type: "JSON",
                schema: document.file().to_json(),
                references: self.json_schema_references(proposed, document, registration)?,
                metadata: &registration.metadata,
            });
        }

        let Some((file, text)) = only_source(proposed) else {
            return Err(NoVerdict::NotAsked(
                "it requires a single source file".to_owned(),
            ));
        };
        let mut references = Vec::new();
        for import in &file.imports {
            let earlier = registration.reference(&import.written);
            // Imports built into the registry need no reference, but keep the reference if the
            // latest version has it.
            if is_built_in(&import.written) {
                references.extend(earlier.cloned());
                continue;
            }
            let files = proposed.protobuf_files().filter(|_| !import.is_missing);
            let pool = files.ok_or_else(|| not_registered(&import.written))?.pool();
            let copy = FileSet::new(Arc::clone(pool), &[Arc::clone(&import.path)]);
            let is_copy = |registered: &LoadedVersion| {
                let files = registered.protobuf_files();
                files.is_some_and(|old| confluent::protobuf::are_same(OldNew { old, new: &copy }))
            };
            references.push(self.find_reference(proposed, &import.written, earlier, &is_copy)?);
        }
        Ok(SchemaUpload {
            schema_type: "PROTOBUF",
            schema: text,
            references,
            metadata: &registration.metadata,
        })
    }

    fn json_schema_references(
        &self,
        proposed: &LoadedVersion,
        document: &Document,
        registration: &Registration,
    ) -> Result<Vec<Reference>, NoVerdict> {
        // The registry might download it.
        if let Some(address) = document.missing_references().next() {
            let address = wording::cut(address);
            return Err(NoVerdict::NotAsked(format!("`{address}` was not found")));
        }
        let find = |(name, copy): (&String, &Arc<SchemaFile>)| {
            let is_copy = |registered: &LoadedVersion| {
                registered
                    .json_schema()
                    .is_some_and(|old| old.file().top == copy.top)
            };
            self.find_reference(proposed, name, registration.reference(name), &is_copy)
        };
        document.imports.iter().map(find).collect()
    }

    /// Finds the registered version that is a copy of the import with this `name`.
    ///
    /// Tries the version in `earlier`, then that subject's latest version. For a new import, the
    /// subject is the import path, which is where clients register it.
    fn find_reference(
        &self,
        proposed: &LoadedVersion,
        name: &str,
        earlier: Option<&Reference>,
        is_copy: &dyn Fn(&LoadedVersion) -> bool,
    ) -> Result<Reference, NoVerdict> {
        let mut reference = earlier.cloned().unwrap_or_else(|| Reference {
            name: name.to_owned(),
            subject: Some(name.to_owned()),
            version: None,
        });
        inherit_context(std::slice::from_mut(&mut reference), self.target);
        if self.is_registered(&reference, is_copy, proposed)? {
            return Ok(reference);
        }

        reference.version = self.fetch_latest_number(&reference)?;
        if self.is_registered(&reference, is_copy, proposed)? {
            return Ok(reference);
        }
        Err(not_registered(name))
    }

    /// Whether `reference` resolves to a version for which `is_copy` holds.
    fn is_registered(
        &self,
        reference: &Reference,
        is_copy: &dyn Fn(&LoadedVersion) -> bool,
        proposed: &LoadedVersion,
    ) -> Result<bool> {
        let (Some(subject), Some(number)) = (&reference.subject, reference.version) else {
            return Ok(false);
        };
        if !is_name(subject) {
            return Ok(false);
        }

        let history = self.fetch_versions(subject, &BTreeSet::from([number]), Some(proposed))?;
        Ok(history.versions.first().is_some_and(is_copy))
    }

    /// Fetches the latest version number of the referenced subject. Returns `None` if it doesn't
    /// exist or access is denied.
    fn fetch_latest_number(&self, reference: &Reference) -> Result<Option<u64>> {
        let Some(subject) = reference.subject.as_deref().filter(|name| is_name(name)) else {
            return Ok(None);
        };
        let numbers = list_versions(self.server, subject)
            .none_if_status(&[FORBIDDEN, 404])
            .map_err(|failure| failure.into_input_error(self.origin))?;
        Ok(numbers.and_then(|numbers| numbers.last().copied()))
    }

    /// Sends a read-only compatibility request for this subject.
    fn post_compatibility(
        &self,
        upload: &SchemaUpload<'_>,
    ) -> Result<CompatibilityAnswer, RequestFailure> {
        let request = &serde_json::json!(upload);
        let versions = format!("/compatibility/subjects/{}/versions", encode(self.name));

        let path = format!("{versions}?verbose=true");
        let answer = self.server.post(&path, request);
        if let Some(answer) = answer.none_if_status(&[404, 405])? {
            return Ok(answer);
        }

        // Apicurio doesn't support checking against all versions, so fall back to the `latest`
        // endpoint.
        let path = format!("{versions}/latest?verbose=true");
        self.server.post(&path, request)
    }
}

fn not_registered(import: &str) -> NoVerdict {
    let name = wording::cut(import);
    NoVerdict::NotAsked(format!("it does not have this version of `{name}`"))
}

/// Returns the sole top-level (unimported) `.proto` file and its text.
fn only_source(input: &LoadedVersion) -> Option<(&File, String)> {
    let files = input.protobuf_files()?;
    let [id] = files.top_files()[..] else {
        return None;
    };
    let file = &files.pool()[id];
    let text = String::from_utf8_lossy(&files.text(&file.name)?).into_owned();
    Some((file, text))
}

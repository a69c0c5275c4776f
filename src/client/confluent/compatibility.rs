//! Runs a read-only compatibility check against a live registry.
//!
//! A request contains the text of one file, plus a reference (subject and version) for each import.
//! Files on disk carry no references, so we look them up. Each must match our local copy, or the
//! verdict would apply to a different schema.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::super::response::{Reference, Response};
use super::{ConfluentSubject, inherit_context, is_built_in, responses_with_numbers};
use crate::client::http::{OptionalAnswer, RequestFailure, encode};
use crate::compiler::schema::{File, Import};
use crate::history::LoadedVersion;
use crate::lang::avro::AvroDocument;
use crate::lang::protobuf::FileSet;
use crate::model::{InputError, OldNew, Result};
use crate::registry::confluent::{self, LiveReason, LiveRejection, LiveResponse};
use crate::registry::is_name;
use crate::wording;

const FORBIDDEN: u16 = 403;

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

/// The request body for registering a schema.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct SchemaUpload {
    schema_type: &'static str,
    schema: String,
    references: Vec<Reference>,
}

/// The response to a compatibility request.
#[derive(Deserialize)]
#[serde(expecting = "an object with a verdict")]
struct CompatibilityAnswer {
    is_compatible: bool,
    messages: Option<Vec<String>>,
}

impl ConfluentSubject<'_> {
    /// Returns the registry's verdict on `proposed`. `numbers` lists every version of the subject,
    /// including `latest`.
    pub(super) fn ask(
        &self,
        proposed: &LoadedVersion,
        latest: &Response,
        numbers: &BTreeSet<u64>,
    ) -> Result<LiveResponse, NoVerdict> {
        let upload = self.prepare_upload(proposed, latest)?;

        let reasons = match self.post_compatibility(&upload) {
            Ok(answer) if answer.is_compatible => return Ok(LiveResponse::Accepted),
            Ok(answer) => {
                // The registry's compatibility check can reject a schema that is already
                // registered, even though uploading it would succeed.
                if let Some(number) = self.find_version(proposed, numbers)? {
                    return Ok(LiveResponse::Registered(number));
                }
                let messages = answer.messages.iter().flatten();
                LiveReason::parse_all(messages.map(|message| self.server.quote(message)))
            }
            Err(failure) if failure.status == Some(UNPARSABLE_SCHEMA) => {
                vec![LiveReason::invalid_schema(failure.why)]
            }
            Err(failure) if failure.status == Some(FORBIDDEN) => {
                return Err(NoVerdict::NotAsked("permission denied".to_owned()));
            }
            Err(failure) => return Err(failure.into_input_error(self.origin).into()),
        };

        Ok(LiveResponse::Rejected(LiveRejection {
            subject: self.name.to_owned(),
            reasons,
        }))
    }

    /// Searches `numbers` for a version equal to `proposed`.
    fn find_version(
        &self,
        proposed: &LoadedVersion,
        numbers: &BTreeSet<u64>,
    ) -> Result<Option<u64>> {
        let versions = self.fetch_versions(self.name, numbers, proposed)?;
        let same = versions
            .iter()
            .rfind(|version| version.is_same_schema(proposed));
        Ok(same.and_then(|same| same.version.number))
    }

    /// Builds the request a client would send to register `proposed` after `latest`.
    ///
    /// Each Protobuf import needs a reference to a registered version. The check is skipped if no
    /// registered version matches our copy.
    fn prepare_upload(
        &self,
        proposed: &LoadedVersion,
        latest: &Response,
    ) -> Result<SchemaUpload, NoVerdict> {
        // An Avro schema can inline all of its types, so it needs no references.
        if let Some(Ok(schema)) = proposed.avro_document().map(AvroDocument::schema) {
            return Ok(SchemaUpload {
                schema_type: "AVRO",
                schema: schema.to_json(),
                references: Vec::new(),
            });
        }

        let Some((file, text)) = only_source(proposed) else {
            return Err(NoVerdict::NotAsked(
                "it requires a single source file".to_owned(),
            ));
        };
        let mut references = Vec::new();
        for import in &file.imports {
            let earlier = latest
                .references
                .iter()
                .find(|reference| reference.name == *import.written);
            // Imports built into the registry need no reference, but keep the reference if the
            // latest version has it.
            if is_built_in(&import.written) {
                references.extend(earlier.cloned());
                continue;
            }
            let Some(reference) = self.find_reference(proposed, import, earlier)? else {
                let name = wording::cut(&import.written);
                return Err(NoVerdict::NotAsked(format!(
                    "it does not have this version of `{name}`"
                )));
            };
            references.push(reference);
        }
        Ok(SchemaUpload {
            schema_type: "PROTOBUF",
            schema: text,
            references,
        })
    }

    /// Finds the registered version that matches our copy of `import`.
    ///
    /// Tries the version in `earlier`, then that subject's latest version. For a new import, the
    /// subject is the import path, which is where clients register it.
    fn find_reference(
        &self,
        proposed: &LoadedVersion,
        import: &Import,
        earlier: Option<&Reference>,
    ) -> Result<Option<Reference>> {
        let Some(files) = proposed.protobuf_files() else {
            return Ok(None);
        };
        if import.is_missing {
            return Ok(None);
        }
        let copy = FileSet::new(Arc::clone(files.pool()), &[Arc::clone(&import.path)]);

        let mut reference = earlier.cloned().unwrap_or_else(|| Reference {
            name: import.written.to_string(),
            subject: Some(import.written.to_string()),
            version: None,
        });
        inherit_context(std::slice::from_mut(&mut reference), self.name);
        if self.is_registered(&reference, &copy, proposed)? {
            return Ok(Some(reference));
        }

        reference.version = self.fetch_latest_number(&reference)?;
        let is_latest = self.is_registered(&reference, &copy, proposed)?;
        Ok(is_latest.then_some(reference))
    }

    /// Whether `reference` resolves to a version equal to `copy`.
    fn is_registered(
        &self,
        reference: &Reference,
        copy: &FileSet,
        proposed: &LoadedVersion,
    ) -> Result<bool> {
        let (Some(subject), Some(number)) = (&reference.subject, reference.version) else {
            return Ok(false);
        };
        if !is_name(subject) {
            return Ok(false);
        }

        let versions = self.fetch_versions(subject, &BTreeSet::from([number]), proposed)?;
        let registered = versions.first().and_then(LoadedVersion::protobuf_files);
        Ok(registered.is_some_and(|old| confluent::protobuf::are_same(OldNew { old, new: copy })))
    }

    /// Fetches the latest version number of the referenced subject. Returns `None` if it doesn't
    /// exist or access is denied.
    fn fetch_latest_number(&self, reference: &Reference) -> Result<Option<u64>> {
        let Some(subject) = reference.subject.as_deref().filter(|name| is_name(name)) else {
            return Ok(None);
        };
        let path = format!("/subjects/{}/versions", encode(subject));
        let numbers: Option<BTreeSet<u64>> = self
            .server
            .get_shared(&path)
            .none_if_status(&[FORBIDDEN, 404])
            .map_err(|failure| failure.into_input_error(self.origin))?;
        Ok(numbers.and_then(|numbers| numbers.last().copied()))
    }

    fn fetch_versions(
        &self,
        subject: &str,
        numbers: &BTreeSet<u64>,
        proposed: &LoadedVersion,
    ) -> Result<Vec<LoadedVersion>> {
        let responses = self.fetch_with_references(subject, numbers)?.responses;
        let versions = responses_with_numbers(&responses, subject, numbers);
        let history = self.read_versions(&versions, &responses, Some(proposed))?;
        Ok(history.versions)
    }

    /// Sends a read-only compatibility request for this subject.
    fn post_compatibility(
        &self,
        upload: &SchemaUpload,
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

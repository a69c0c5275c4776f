//! Parses `protoward.toml` and validates the constraints that serde cannot express: where each key
//! is allowed, and which keys depend on each other.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;

use foldhash::HashSet;
use toml::Spanned;

use super::buf::Extended;
use super::layer::{NonBlank, SUBJECT_KEYS, Settings};
use crate::model::{
    BYTE_ORDER_MARK, ErrorKind, InputError, Location, Operation, Origin, PathPatterns,
};
use crate::source::{HistoryPattern, Inputs, JsonSchemaPattern, NameResolver, Source};
use crate::vfs::Snapshot;

pub const FILE_NAME: &str = "protoward.toml";

/// The file that `protoward init` writes.
pub const NEW_FILE: &str = include_str!("new.toml");

/// The maximum size of the file in MiB, which is enough for thousands of subjects.
const MAX_MIB: usize = 1;
const MAX_BYTES: usize = MAX_MIB * 1024 * 1024;

const NEEDS_PROPOSED: &str =
    "this subject needs `proposed`: a whole repository can only be compared with `git:REF`";
const NEEDS_REGISTER: &str = "`auto-update` has no effect without `as = \"register\"`";

/// Parses the settings file at `path` and returns its top-level layer, which contains the subjects.
/// Paths in the result are relative to the working directory.
///
/// # Errors
///
/// Returns the first error, with its location.
pub fn parse(bytes: &[u8], path: &Path, inputs: &Inputs) -> Result<Settings, InputError> {
    parse_in(None, bytes, path, inputs)
}

/// Like [`parse`], but reads the files in `extends` from `commit`, if there is one.
pub fn parse_in(
    commit: Option<&Snapshot>,
    bytes: &[u8],
    path: &Path,
    inputs: &Inputs,
) -> Result<Settings, InputError> {
    let file = SettingsText {
        origin: path.into(),
        bytes: bytes.strip_prefix(BYTE_ORDER_MARK).unwrap_or(bytes),
        directory: path.parent().unwrap_or(Path::new("")),
    };

    let mut top = file.deserialize()?;
    top.against = NameResolver::new(inputs, &[])
        .relative_to(file.directory)
        .resolve_all(&top.against)?;
    if !top.extends.is_empty() {
        Extended::new(&top, path, inputs)?.merge_into(&mut top, commit)?;
    }
    file.resolve_revisions(&mut top, inputs)?;
    file.check_top(&top)?;
    file.check_subjects(&top)?;
    file.check_allow_entries(&top)?;

    let patterns = top.histories.iter().map(|text| file.history_pattern(text));
    top.history_patterns = patterns.collect::<Result<_, _>>()?;
    if let Some(texts) = &top.json_schemas {
        let patterns = texts.iter().map(|text| file.json_schema_pattern(text));
        top.json_schema_patterns = Some(patterns.collect::<Result<_, _>>()?);
    }
    file.resolve_paths(&mut top);
    for subject in &mut top.subject {
        file.resolve_paths(subject.get_mut());
    }
    Ok(top)
}

/// Returns the `text` of a new settings file, with a comment that lists the project's JSON Schema `files`.
pub fn with_json_schemas(text: &str, files: &[String]) -> String {
    const LISTED: usize = 20;

    if files.is_empty() {
        return text.to_owned();
    }
    let mut setting = "# These files are JSON Schemas. Declare those that describe events or messages.\n# json-schemas = [\n".to_owned();
    for file in files.iter().take(LISTED) {
        // Unlike TOML, JSON never breaks a string into lines, which would end the comment.
        let quoted = serde_json::Value::from(globset::escape(file)).to_string();
        setting.extend(["#   ", &quoted, ",\n"]);
    }
    if files.len() > LISTED {
        setting.extend(["#   # and ", &(files.len() - LISTED).to_string(), " more\n"]);
    }
    with_setting(text, &format!("{setting}# ]"))
}

/// Returns the `text` of a new settings file, with `patterns` in its `histories`.
pub fn with_histories(text: &str, patterns: &[HistoryPattern]) -> String {
    if patterns.is_empty() {
        return text.to_owned();
    }
    let mut setting = "# The paths that are versions of each other, as their names and types suggest.\nhistories = [\n".to_owned();
    for pattern in patterns {
        let quoted = toml_edit::Value::from(pattern.to_string()).to_string();
        setting.extend(["  ", &quoted, ",\n"]);
    }
    with_setting(text, &format!("{setting}]"))
}

fn with_setting(text: &str, setting: &str) -> String {
    // A first paragraph of comments is about the whole file.
    let is_heading = |heading: &str| heading.lines().all(|line| line.starts_with('#'));
    match text.split_once("\n\n") {
        Some((heading, rest)) if is_heading(heading) => {
            format!("{heading}\n\n{setting}\n\n{rest}")
        }
        _ => format!("{setting}\n\n{text}"),
    }
}

/// Whether the text of a settings file has the key `extends`, even if its other keys are invalid.
pub fn has_extends(bytes: &[u8]) -> bool {
    let mut lines = bytes
        .strip_prefix(BYTE_ORDER_MARK)
        .unwrap_or(bytes)
        .split(|byte| *byte == b'\n');
    lines.any(|line| line.trim_ascii_start().starts_with(b"extends"))
}

/// The contents and location of a settings file.
struct SettingsText<'a> {
    origin: Origin,
    bytes: &'a [u8],
    /// The base directory for relative paths.
    directory: &'a Path,
}

impl SettingsText<'_> {
    /// Parses the TOML, rejecting unknown keys and invalid values.
    fn deserialize(&self) -> Result<Settings, InputError> {
        if self.bytes.len() > MAX_BYTES {
            let message = format!("larger than the maximum of {MAX_MIB} MiB");
            return Err(self.error(None, message));
        }
        let text = str::from_utf8(self.bytes).map_err(|error| {
            let offset = error.valid_up_to();
            self.error(Some(offset..offset + 1), "not valid UTF-8")
        })?;
        toml::from_str(text).map_err(|error| self.error(error.span(), error.message()))
    }

    /// Rejects top-level keys that belong in a subject or have no effect.
    fn check_top(&self, top: &Settings) -> Result<(), InputError> {
        // `Settings` has no key spans, so parse the text again for error locations.
        let table: BTreeMap<Spanned<String>, toml::Value> =
            toml::from_slice(self.bytes).unwrap_or_default();

        for key in table.keys() {
            if SUBJECT_KEYS.contains(&key.get_ref().as_str()) {
                let message = format!("`{key}` belongs in a `[[subject]]`");
                return Err(self.error(Some(key.span()), message));
            }
        }

        // `auto-update = false` only matters when a schema is registered.
        let anything_registers =
            registers(top, top) || top.subjects().any(|subject| registers(subject, top));
        if top.auto_update == Some(false) && !anything_registers {
            let key = table.keys().find(|key| key.get_ref() == "auto-update");
            return Err(self.error(key.map(Spanned::span), NEEDS_REGISTER));
        }
        Ok(())
    }

    /// Rejects a `[[subject]]` with a missing or duplicate name, or with conflicting keys.
    fn check_subjects(&self, top: &Settings) -> Result<(), InputError> {
        let mut names = HashSet::default();
        for table in &top.subject {
            let subject = table.get_ref();
            let span = Some(table.span());

            let Some(NonBlank(name)) = &subject.name else {
                return Err(self.error(span, "this subject needs a `name`"));
            };
            if !names.insert(name) {
                return Err(self.error(span, format!("duplicate subject name `{name}`")));
            }
            if !subject.subject.is_empty() {
                return Err(self.error(span, "a subject cannot contain subjects"));
            }
            let top_level_keys = [
                ("extends", !subject.extends.is_empty()),
                ("histories", !subject.histories.is_empty()),
                ("guess-histories", subject.guess_histories.is_some()),
                ("json-schemas", subject.json_schemas.is_some()),
            ];
            if let Some((key, _)) = top_level_keys.iter().find(|(_, is_set)| *is_set) {
                let message = format!("`{key}` belongs at the top level, before any table");
                return Err(self.error(span, message));
            }
            if subject.auto_update == Some(false) && !registers(subject, top) {
                return Err(self.error(span, NEEDS_REGISTER));
            }

            // A subject without `proposed` checks the whole repository. It can only be compared
            // with whole commits, such as `git:main`, and not with a single file or topic.
            let is_against_whole_commits = Source::are_bare_revisions(&subject.against);
            if subject.proposed.is_empty() && !is_against_whole_commits {
                return Err(self.error(span, NEEDS_PROPOSED));
            }
        }
        Ok(())
    }

    /// Rejects `[[allow]]` entries with an invalid path pattern, or no condition besides `rule`.
    fn check_allow_entries(&self, top: &Settings) -> Result<(), InputError> {
        let layers = std::iter::once(top).chain(top.subjects());
        for entry in layers.flat_map(|layer| &layer.allow) {
            let allow = entry.get_ref();
            for pattern in &allow.path {
                if let Err(error) = PathPatterns::validate(pattern) {
                    return Err(self.error(Some(entry.span()), error.to_string()));
                }
            }
            let patterns = [&allow.element, &allow.path, &allow.property];
            if allow.kind.is_empty()
                && allow.change.is_empty()
                && patterns.iter().all(|list| list.is_empty())
            {
                let message =
                    "this entry needs an `element`, a `path`, a `property`, a `kind` or a `change`";
                let error = self.error(Some(entry.span()), message);
                return Err(error.help("to lower a rule everywhere, use `[rules]`"));
            }
        }
        Ok(())
    }

    fn history_pattern(&self, text: &Spanned<String>) -> Result<HistoryPattern, InputError> {
        let parsed = text.get_ref().parse::<HistoryPattern>();
        let mut pattern =
            parsed.map_err(|error| self.error(Some(text.span()), error.to_string()))?;
        pattern.location = Some(self.location(text.span()));
        Ok(pattern)
    }

    fn json_schema_pattern(&self, text: &Spanned<String>) -> Result<JsonSchemaPattern, InputError> {
        let parsed = text.get_ref().parse::<JsonSchemaPattern>();
        let mut pattern =
            parsed.map_err(|error| self.error(Some(text.span()), error.to_string()))?;
        pattern.location = Some(self.location(text.span()));
        Ok(pattern)
    }

    /// Resolves the revisions in each subject's `against` that have no prefix.
    fn resolve_revisions(&self, top: &mut Settings, inputs: &Inputs) -> Result<(), InputError> {
        for table in &mut top.subject {
            let subject = table.get_mut();
            if subject.against.is_empty() {
                subject.against.clone_from(&top.against);
            }
            let resolver = NameResolver::new(inputs, &subject.proposed).relative_to(self.directory);
            subject.against = resolver.resolve_all(&subject.against)?;
            if subject.proposed.is_empty() {
                for source in &subject.against {
                    resolver.ensure_known(source)?;
                }
            }
        }
        Ok(())
    }

    /// Rebases a layer's paths from the settings file's directory to the working directory.
    fn resolve_paths(&self, layer: &mut Settings) {
        for source in layer.proposed.iter_mut().chain(&mut layer.against) {
            *source = source.under(self.directory);
        }
        if let Some(import_directories) = &mut layer.proto_path {
            for path in import_directories {
                *path = self.directory.join(&*path);
            }
        }
    }

    /// Creates a configuration error with an optional byte span.
    fn error(&self, span: Option<Range<usize>>, message: impl Into<String>) -> InputError {
        InputError {
            location: span.map(|span| self.location(span)),
            ..InputError::new(ErrorKind::Config, &self.origin, message)
        }
    }

    fn location(&self, span: Range<usize>) -> Location {
        Location::in_text(&self.origin, self.bytes, span)
    }
}

/// Whether a layer simulates registering the schema with a Pulsar broker.
///
/// This follows the `as` key in `layer`, then in `top`. Checks against a live topic register by
/// default.
fn registers(layer: &Settings, top: &Settings) -> bool {
    match layer.operation.or(top.operation) {
        Some(operation) => operation == Operation::Register,
        None => layer.against.iter().any(Source::is_topic),
    }
}

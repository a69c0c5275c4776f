//! Reads `protoward.toml`, and checks what serde cannot: which keys belong where, and which need each other.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;

use foldhash::HashSet;
use toml::Spanned;

use super::layer::{Allow, NonBlank, SUBJECT_KEYS, Settings};
use crate::check::AcceptedBreak;
use crate::model::{ErrorKind, InputError, Location, Operation, Origin};
use crate::source::Source;

/// The name of the settings file.
pub const FILE_NAME: &str = "protoward.toml";

/// The file that `protoward init` writes.
pub const NEW_FILE: &str = include_str!("new.toml");

/// The maximum size of the file, which is enough for thousands of subjects.
const MAX_BYTES: usize = 1 << 20;

/// Reads the contents of the file at a path. In the result, paths are relative to the working directory.
///
/// # Errors
///
/// The first mistake, with its position.
pub fn parse(bytes: &[u8], path: &Path) -> Result<Settings, InputError> {
    let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
    let file = File {
        origin: path.into(),
        bytes,
        base: path.parent().unwrap_or(Path::new("")),
    };
    if bytes.len() > MAX_BYTES {
        return Err(file.error(
            None,
            format!("larger than the maximum of {} MiB", MAX_BYTES >> 20),
        ));
    }
    let text = str::from_utf8(bytes).map_err(|it| {
        file.error(
            Some(it.valid_up_to()..it.valid_up_to() + 1),
            "not valid UTF-8",
        )
    })?;
    let mut top: Settings =
        toml::from_str(text).map_err(|error| file.error(error.span(), error.message()))?;
    file.check(&top)?;
    file.resolve(&mut top);
    top.subject
        .iter_mut()
        .for_each(|subject| file.resolve(subject.get_mut()));
    Ok(top)
}

struct File<'a> {
    origin: Origin,
    bytes: &'a [u8],
    base: &'a Path,
}

impl File<'_> {
    fn check(&self, top: &Settings) -> Result<(), InputError> {
        let keys: BTreeMap<Spanned<String>, toml::Value> =
            toml::from_slice(self.bytes).unwrap_or_default();
        let key = |names: &[&str]| {
            keys.keys()
                .find(|key| names.contains(&key.get_ref().as_str()))
        };
        if let Some(key) = key(&SUBJECT_KEYS) {
            return Err(self.error(
                Some(key.span()),
                format!("`{key}` belongs in a `[[subject]]`"),
            ));
        }
        let registers = |it: &Settings| {
            let default = it
                .against
                .iter()
                .any(Source::is_topic)
                .then_some(Operation::Register);
            it.operation.or(top.operation).or(default) == Some(Operation::Register)
        };
        let mut layers = top.subject.iter().map(Spanned::get_ref).chain([top]);
        if top.auto_update == Some(false) && !layers.any(registers) {
            return Err(self.error(key(&["auto-update"]).map(Spanned::span), NEEDS_REGISTER));
        }
        let mut names = HashSet::default();
        for (subject, span) in top.subject.iter().map(|it| (it.get_ref(), it.span())) {
            let is_in_git = subject
                .against
                .iter()
                .all(|it| it.bare_revision().is_some());
            let mistake = match &subject.name {
                None => "this subject needs a `name`".to_owned(),
                Some(NonBlank(name)) if !names.insert(name) => {
                    format!("there is already a subject `{name}`")
                }
                _ if !subject.subject.is_empty() => "a subject cannot contain subjects".to_owned(),
                _ if subject.auto_update == Some(false) && !registers(subject) => {
                    NEEDS_REGISTER.to_owned()
                }
                _ if subject.proposed.is_empty() && !is_in_git => NEEDS_PROPOSED.to_owned(),
                _ => continue,
            };
            return Err(self.error(Some(span), mistake));
        }
        Ok(())
    }

    /// Makes a layer independent of the file.
    fn resolve(&self, settings: &mut Settings) {
        for source in settings.proposed.iter_mut().chain(&mut settings.against) {
            *source = source.under(self.base);
        }
        for path in settings.proto_path.iter_mut().flatten() {
            *path = self.base.join(&*path);
        }
        let accepted = settings.allow.drain(..).map(|entry| {
            let location = Some(Location::in_text(&self.origin, self.bytes, entry.span()));
            let Allow {
                rule,
                element: NonBlank(element),
                from,
                to,
                details,
                reason: NonBlank(reason),
            } = entry.into_inner();
            AcceptedBreak {
                rule: rule.map(|it| it.0),
                element,
                from,
                to,
                details,
                reason,
                location,
            }
        });
        settings.accepted = accepted.collect();
    }

    fn error(&self, span: Option<Range<usize>>, message: impl Into<String>) -> InputError {
        let location = span.map(|span| Location::in_text(&self.origin, self.bytes, span));
        InputError {
            location,
            ..InputError::new(ErrorKind::Config, &self.origin, message)
        }
    }
}

const NEEDS_PROPOSED: &str =
    "this subject needs `proposed`: only `git:REF` has all schemas of the repository";
const NEEDS_REGISTER: &str = "`auto-update` has no effect without `as = \"register\"`";

//! Loads histories without a proposed version, for `audit` and `inspect`.

use std::mem;
use std::sync::Arc;

use super::accept_files;
use super::existing::ExistingReader;
use super::loaded::Loaded;
use crate::model::{Diagnostics, ErrorKind, InputError, Origin, Result};
use crate::source::context::LoadContext;
use crate::source::history::Input;
use crate::source::read::proposed;
use crate::source::request::{Inputs, LoadOptions, Source};

/// Loads the versions in [`Inputs::against`] for an audit, where `git:REF` means the whole
/// repository.
pub fn load_history(inputs: &Inputs, load_options: LoadOptions<'_>) -> Loaded {
    Loaded::with(inputs, |context, loaded| {
        let mut history =
            ExistingReader::without_proposed(context, load_options.strategy).read(&inputs.against);

        // A topic without a schema is not an error. The audit reports it as empty.
        if let [only @ Source::Registry(_)] = &inputs.against[..]
            && history.versions.is_empty()
        {
            history.versions.push(Input::empty(only.origin()));
        }

        loaded.log = mem::take(&mut history.log);
        loaded.record_files(&history.versions);
        if history.versions.is_empty() {
            loaded
                .diagnostics
                .extend(why_no_versions(inputs, &history.diagnostics));
            return Ok(());
        }

        reject_several_topics(&history.versions)?;
        loaded.histories.push(history);
        accept_files::load(context, load_options.find_rule, loaded, None)
    })
}

/// Loads a single schema, or every version in a registry response. The result is never empty.
pub fn load_all(source: &Source, inputs: &Inputs) -> Vec<Input> {
    let history = proposed::read(
        &LoadContext::with_exclusions(inputs, Arc::default()),
        source,
        None,
    );
    if history.versions.is_empty() {
        return vec![history.into_only(&source.origin())];
    }
    history.versions
}

/// Returns at least one error explaining why a history is empty.
fn why_no_versions(inputs: &Inputs, diagnostics: &Diagnostics) -> Vec<InputError> {
    if diagnostics.has_errors() {
        return diagnostics.errors().cloned().collect();
    }

    let origin = inputs.against.first().map_or(Origin::Stdin, Source::origin);
    let message = "no versions to audit";
    let mut error = InputError::new(ErrorKind::NothingToCompare, &origin, message);
    error.help = diagnostics.notes().next();
    vec![error]
}

/// Fails if version 0 appears more than once, which means that the versions come from several
/// topics.
fn reject_several_topics(versions: &[Input]) -> Result<()> {
    let mut firsts = versions
        .iter()
        .filter(|input| input.names_root() && input.version.number == Some(0))
        .map(|input| &input.version.origin);
    let (Some(one), Some(other)) = (firsts.next(), firsts.next()) else {
        return Ok(());
    };

    let message = format!("`{one}` and `{other}` both contain a version 0");
    Err(InputError::new(ErrorKind::Usage, other, message).help("audit one topic at a time"))
}

//! All versions of a history, ready to be compared with each other.

use std::slice;

use super::collect::Collector;
use super::strategy::Strategy;
use super::topic::{self, TopicCheck};
use super::{Checker, Finding, Subject, Verdict, Version, files, roots, users};
use crate::compare::{Contract, Encoding, PackageHistory};
use crate::parallel;
use crate::source::{Input, InputError, SchemaType, StoredSchema};

/// The versions of a history, oldest first. Versions that could not be read are included.
#[derive(Debug)]
pub struct Versions<'a> {
    /// All versions, read or not.
    pub all: Vec<Version>,
    /// The root message of a topic. `None` if all messages are compared.
    pub root: Option<String>,
    /// Why versions could not be read, or do not have the root message.
    pub errors: Vec<InputError>,
    /// Which changes are breaking.
    pub contract: Contract,
    encoding: Encoding,
    schemas: Schemas<'a>,
    packages: PackageHistory,
}

#[derive(Debug)]
enum Schemas<'a> {
    Files(Vec<Option<&'a Input>>),
    Topic(Vec<Option<StoredSchema>>),
}

impl<'a> Versions<'a> {
    /// The versions of each topic whose root message is named. Without a name, all messages are compared, unless registry data
    /// names its own root message.
    pub fn of_each(
        inputs: &'a [Result<Input, InputError>],
        roots: &[String],
        contract: Contract,
        encoding: Encoding,
    ) -> Vec<Self> {
        let is_topic = inputs.iter().flatten().any(Input::names_its_root);
        let all = match roots {
            [] if is_topic => vec![Self::of_topic(inputs, None)],
            [] => vec![Self::of_files(inputs)],
            roots => roots.iter().map(|root| Self::of_topic(inputs, Some(root))).collect(),
        };
        all.into_iter().map(|versions| Self { contract, encoding, ..versions }).collect()
    }

    fn of_files(inputs: &'a [Result<Input, InputError>]) -> Self {
        let unread = inputs.iter().filter_map(|input| input.as_ref().err()).flat_map(InputError::each);
        let broken = inputs.iter().flatten().filter_map(Input::files).filter_map(|files| files.error());
        let errors = unread.chain(broken.flat_map(|error| error.each().collect::<Vec<_>>())).collect();
        let schemas = inputs.iter().map(|input| input.as_ref().ok()).collect();
        Self::new(inputs, None, errors, Schemas::Files(schemas))
    }

    fn of_topic(inputs: &'a [Result<Input, InputError>], root: Option<&str>) -> Self {
        let schemas: Vec<Result<StoredSchema, InputError>> =
            parallel::map(roots::versions(inputs, root), 3, |schema| schema.and_then(reconstructed));
        let errors = schemas.iter().filter_map(|schema| schema.as_ref().err()).flat_map(InputError::each);
        let errors = errors.collect();
        let schemas: Vec<Option<StoredSchema>> = schemas.into_iter().map(Result::ok).collect();
        let latest = schemas.iter().rev().flatten().next();
        let root = latest.and_then(topic::root_name).or_else(|| root.map(str::to_owned));
        Self::new(inputs, root, errors, Schemas::Topic(schemas))
    }

    fn new(
        inputs: &[Result<Input, InputError>],
        root: Option<String>,
        errors: Vec<InputError>,
        schemas: Schemas<'a>,
    ) -> Self {
        let version = |input: &Result<Input, InputError>| match input {
            Ok(input) => Version { number: input.version, label: input.label.clone() },
            Err(error) => Version { number: None, label: error.input.clone() },
        };
        let (contract, encoding) = (Contract::default(), Encoding::default());
        let packages = PackageHistory::new(inputs.iter().flatten().filter_map(|it| Some(&**it.files()?)));
        Self {
            packages,
            all: inputs.iter().map(version).collect(),
            root,
            errors,
            contract,
            encoding,
            schemas,
        }
    }

    /// Whether a version could be read.
    pub fn is_read(&self, at: usize) -> bool {
        match &self.schemas {
            Schemas::Files(schemas) => schemas[at].is_some(),
            Schemas::Topic(schemas) => schemas[at].is_some(),
        }
    }

    /// Compares a version with an earlier one, as if it were proposed now. `None` if one of them could not be read.
    pub(super) fn check(&self, later: usize, earlier: usize, strategy: Strategy) -> Option<Subject> {
        let [existing, proposed] = [earlier, later].map(|at| &self.all[at]);
        match &self.schemas {
            Schemas::Files(schemas) => {
                let [old, new] = [schemas[earlier]?.files()?, schemas[later]?.files()?];
                let subject = Subject::new(&proposed.label, strategy.name());
                let mut collector =
                    Collector::new(Subject { contract: self.contract, encoding: self.encoding, ..subject });
                files::compare(
                    [old, new],
                    &self.packages,
                    existing,
                    Some(proposed),
                    strategy,
                    &mut collector,
                );
                let mut subject = collector.finish();
                // A changed file with errors may hide a break.
                if !subject.errors.is_empty()
                    || old
                        .broken()
                        .iter()
                        .chain(new.broken())
                        .any(|file| old.text(&file.name) != new.text(&file.name))
                {
                    subject
                        .comparisons
                        .iter_mut()
                        .for_each(|it| it.verdict = it.verdict.max(Verdict::Undecided));
                }
                Some(subject)
            }
            Schemas::Topic(schemas) => {
                let check = TopicCheck {
                    strategy: strategy.name(),
                    proposed: schemas[later].as_ref()?,
                    existing: slice::from_ref(schemas[earlier].as_ref()?),
                    registered: &[],
                    is_first: false,
                    operation: None,
                    checker: Checker::Advanced,
                    contract: self.contract,
                    auto_update: true,
                };
                let mut subject = check.run();
                subject.comparisons.iter_mut().for_each(|it| it.proposed = Some(proposed.clone()));
                let occurrences = subject.findings.iter_mut().flat_map(|finding| &mut finding.occurrences);
                occurrences.for_each(|it| it.proposed = Some(proposed.clone()));
                Some(subject)
            }
        }
    }

    /// The subject of the whole history, which describes the latest version that could be read.
    pub(super) fn subject(&self, strategy: Strategy) -> Subject {
        let mut subject = match &self.schemas {
            Schemas::Files(schemas) => {
                let latest = schemas.iter().rev().flatten().next();
                latest.map(|latest| files::check(latest, &[], strategy, self.contract, self.encoding))
            }
            Schemas::Topic(schemas) => {
                let latest = schemas.iter().rev().flatten().next();
                latest.map(|latest| Subject {
                    version: latest.version,
                    contract: self.contract,
                    ..Subject::new(&latest.label, strategy.name())
                })
            }
        }
        .unwrap_or_else(|| Subject::new("", strategy.name()));
        subject.root.clone_from(&self.root);
        subject.errors.clone_from(&self.errors);
        subject
    }

    /// Completes the findings of a version: adds the messages that use each changed element, and sorts them by position.
    pub(super) fn complete(&self, at: usize, findings: &mut [Finding]) {
        if let Schemas::Files(schemas) = &self.schemas
            && let Some(files) = schemas[at].and_then(Input::files)
        {
            users::add_users(files, findings);
            files::sort_by_location(findings);
        }
    }
}

/// Returns a stored schema if the broker can reconstruct it.
fn reconstructed(schema: StoredSchema) -> Result<StoredSchema, InputError> {
    let native = topic::components(&schema).into_iter().map(|(_, part)| part);
    let mut native = native.filter(|part| *part.schema_type() == SchemaType::PROTOBUF_NATIVE);
    match native.find_map(|part| part.reconstruct().err()) {
        Some(why) => Err(InputError::not_rebuilt(&schema, &why)),
        None => Ok(schema),
    }
}

#[cfg(test)]
pub(super) mod samples {
    use super::{Input, InputError};
    use crate::source::{InputType, Options, Stdin, load_proposed};

    /// Versions `v1`, `v2`, … of a proto2 source. Those with invalid text could not be read.
    pub(in crate::history) fn history(versions: &[&str]) -> Vec<Result<Input, InputError>> {
        let input = |(at, text): (usize, &&str)| {
            let text = format!("syntax = \"proto2\"; package p; {text}");
            let (mut bytes, input_type) = (text.as_bytes(), Some(InputType::Proto));
            let options = Options { input_type, stdin: Stdin::new(&mut bytes), ..Options::default() };
            let label = format!("v{}", at + 1);
            match load_proposed("-", &options) {
                Ok(mut input) => {
                    (input.label, input.version) = (label, Some(at as u64 + 1));
                    Ok(input)
                }
                Err(error) => Err(InputError { input: label, ..error }),
            }
        };
        versions.iter().enumerate().map(input).collect()
    }

    /// A message whose field `x` has a type.
    pub(in crate::history) fn x(kind: &str) -> String {
        format!("message M {{ optional {kind} x = 1; }}")
    }
}

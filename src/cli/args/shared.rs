//! Option groups shared by several commands. Doc comments here become help text.

use std::env;
use std::path::PathBuf;
use std::time::Duration;

use clap::builder::{PathBufValueParser, TypedValueParser};
use clap::{Args, ColorChoice, ValueHint};
use itertools::chain;

use super::values::{Denial, denial, one_of, settings_path, strategy};
use crate::check::Subject;
use crate::cli::terminal::Stream;
use crate::client::Registries;
use crate::model::rules::settings_changed;
use crate::model::{Level, Profile, Rule, Strategy, operand};
use crate::output::{Style, Verbosity};
use crate::settings::Settings;
use crate::source::JsonSchemaPattern;
use crate::source::{FILE_TYPES, InputType, Inputs, Source};
use crate::vfs::{Environment, MaxSize, Workspace};

// Help headings.
const RULES: &str = "Rules";
const INPUTS: &str = "Inputs";
pub(super) const REGISTRIES: &str = "Registries";
pub(super) const OUTPUT: &str = "Output";

/// Options for all commands that compare schemas.
#[derive(Debug, Args)]
pub struct ComparisonArgs {
    /// wire, standard, json, api, pulsar or confluent.
    #[arg(long, ignore_case = true, value_parser = one_of::<Profile>(), hide_possible_values = true)]
    #[arg(help_heading = RULES)]
    pub profile: Option<Profile>,

    /// BACKWARD, FORWARD or FULL (default).
    ///
    /// BACKWARD: new readers can read old data. FORWARD: the reverse. FULL: both. Add _TRANSITIVE
    /// to compare with all earlier versions: by default, the commits in git.
    #[arg(long, value_parser = strategy(), hide_possible_values = true, help_heading = RULES)]
    pub strategy: Option<Strategy>,

    /// Fail on a rule, `warnings` or `accepted`.
    #[arg(long, value_name = "RULE", value_parser = denial(), hide_possible_values = true)]
    #[arg(help_heading = RULES)]
    pub deny: Vec<Denial>,

    /// Check only this message or service, and its types.
    #[arg(long, value_name = "NAME", help_heading = RULES)]
    pub root: Vec<String>,

    /// Exclude packages or paths: 'acme.*.v1alpha1', drafts/, @unstable.
    #[arg(long, value_name = "PATTERN", hide_short_help = true, help_heading = INPUTS)]
    pub exclude: Vec<String>,

    /// Check these JSON Schemas in a directory: 'events/**'.
    #[arg(long, value_name = "GLOB", hide_short_help = true, help_heading = INPUTS)]
    pub json_schemas: Vec<JsonSchemaPattern>,

    #[command(flatten)]
    pub reading: InputArgs,

    /// Read settings from this file instead of protoward.toml.
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, hide_short_help = true)]
    #[arg(value_parser = PathBufValueParser::new().try_map(settings_path), help_heading = INPUTS)]
    pub config: Option<PathBuf>,

    /// Ignore protoward.toml.
    #[arg(long, conflicts_with = "config", hide_short_help = true, help_heading = INPUTS)]
    pub no_config: bool,
}

impl ComparisonArgs {
    /// Converts the options that mirror `protoward.toml` keys to the top settings layer.
    pub fn settings(&self) -> Settings {
        let mut settings = Settings {
            profile: self.profile,
            strategy: self.strategy,
            root: self.root.clone(),
            ..Settings::default()
        };

        let denied = self.denied_rules().map(|rule| (rule, Level::Error));
        settings.rules.extend(denied);

        // An empty list would override the list in the settings file.
        if !self.exclude.is_empty() {
            settings.exclude = Some(self.exclude.clone());
        }
        if !self.json_schemas.is_empty() {
            settings.json_schema_patterns = Some(self.json_schemas.clone());
        }
        if !self.reading.proto_path.is_empty() {
            settings.proto_path = Some(self.reading.proto_path.clone());
        }
        settings
    }

    /// Builds the template for all subjects from the options that have no `protoward.toml` key.
    pub fn template(&self) -> Subject {
        Subject {
            inputs: Inputs {
                options: self.to_words(),
                ..self.reading.inputs()
            },
            denies_warnings: self.deny.contains(&Denial::Warnings),
            denied_rules: self.denied_rules().collect(),
            ..Subject::default()
        }
    }

    fn denied_rules(&self) -> impl Iterator<Item = &'static Rule> {
        self.deny.iter().filter_map(|denial| match denial {
            Denial::Rule(rule) => Some(*rule),
            Denial::Warnings | Denial::Accepted => None,
        })
    }

    /// Spells these options for a suggested command, without the denials that `accept` refuses.
    pub(super) fn to_words(&self) -> Vec<String> {
        let Self {
            profile,
            strategy,
            deny,
            root,
            exclude,
            json_schemas,
            reading,
            config,
            no_config,
        } = self;
        let InputArgs {
            proto_path,
            input_type,
            max_input_size,
            registry,
            client_cert,
            timeout,
            workspace: _,
        } = reading;
        let denials = deny.iter().filter_map(|denial| match denial {
            Denial::Warnings => Some("warnings"),
            Denial::Rule(rule) if **rule != settings_changed::RULE => Some(rule.id),
            Denial::Rule(_) | Denial::Accepted => None,
        });
        let size = (*max_input_size != MaxSize::default()).then_some(max_input_size);

        chain!(
            option("--profile", profile),
            option("--strategy", strategy),
            option("--deny", denials),
            option("--root", root),
            option("--exclude", exclude),
            option("--json-schemas", json_schemas),
            option("--config", config.iter().map(|path| path.display())),
            no_config.then(|| "--no-config".to_owned()),
            option("-I", proto_path.iter().map(|path| path.display())),
            option("--input-type", input_type),
            option("--max-input-size", size),
            // A URL can contain credentials.
            option("--registry", registry.as_ref().map(|_| "URL")),
            option(
                "--client-cert",
                client_cert.iter().map(|path| path.display())
            ),
            option("--timeout", timeout)
        )
        .collect()
    }
}

/// Options for reading inputs.
#[derive(Debug, Args)]
pub struct InputArgs {
    /// Search this directory for imports first.
    #[arg(short = 'I', long, value_name = "DIR", value_hint = ValueHint::DirPath)]
    #[arg(hide_short_help = true, help_heading = INPUTS)]
    pub proto_path: Vec<PathBuf>,

    /// Skip detection: proto, descriptor-set, native, registry, avro or json-schema.
    #[arg(long, value_name = "TYPE", ignore_case = true, value_parser = one_of::<InputType>())]
    #[arg(hide_possible_values = true, hide_short_help = true, help_heading = INPUTS)]
    pub input_type: Option<InputType>,

    /// The maximum size of an input, including imports.
    #[arg(long, value_name = "SIZE", default_value_t, hide_short_help = true)]
    #[arg(help_heading = INPUTS)]
    pub max_input_size: MaxSize,

    /// Base URL [default: $PULSAR_ADMIN_URL or $SCHEMA_REGISTRY_URL].
    #[arg(long, value_name = "URL", value_hint = ValueHint::Url, hide_short_help = true)]
    #[arg(help_heading = REGISTRIES)]
    pub registry: Option<String>,

    /// A PEM file with a client certificate, its key, or both.
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, hide_short_help = true)]
    #[arg(help_heading = REGISTRIES)]
    pub client_cert: Vec<PathBuf>,

    /// Timeout for each request [default: 30].
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..=3600))]
    #[arg(hide_short_help = true, help_heading = REGISTRIES)]
    pub timeout: Option<u64>,

    #[arg(skip = new_workspace())]
    pub workspace: Workspace,
}

/// Creates a workspace for the current state of the disk.
pub fn new_workspace() -> Workspace {
    Workspace::new(&Environment::new(env::vars_os()), FILE_TYPES)
}

impl InputArgs {
    /// Returns the input options that the settings file cannot override.
    pub fn inputs(&self) -> Inputs {
        let registries = Registries {
            address: self.registry.clone(),
            client_cert: self.client_cert.clone(),
            timeout: self.timeout.map(Duration::from_secs),
            ..Registries::default()
        };
        Inputs {
            input_type: self.input_type,
            max_size: self.max_input_size,
            environment: self.workspace.repositories().environment.clone(),
            workspace: Some(self.workspace.clone()),
            registries,
            ..Inputs::default()
        }
    }

    /// Fails if there are connection options, but none of `sources` is a live registry.
    pub fn ensure_registry_is_used<'s>(
        &self,
        sources: impl IntoIterator<Item = &'s Source>,
    ) -> anyhow::Result<()> {
        let options = [
            ("--registry", self.registry.is_some()),
            ("--client-cert", !self.client_cert.is_empty()),
            ("--timeout", self.timeout.is_some()),
        ];
        if let Some((option, _)) = options.iter().find(|(_, is_given)| *is_given)
            && sources.into_iter().all(|source| source.locator().is_none())
        {
            anyhow::bail!(
                "`{option}` has no effect without a registry: name a `confluent:SUBJECT` or a `pulsar:TOPIC`"
            );
        }
        Ok(())
    }
}

/// Output destination, color and verbosity.
#[derive(Debug, Args)]
pub struct OutputArgs {
    /// Write to this file instead of standard output.
    #[arg(short = 'o', long = "output", value_name = "FILE", value_hint = ValueHint::FilePath)]
    #[arg(hide_short_help = true, help_heading = OUTPUT)]
    pub file: Option<PathBuf>,

    /// When to use colors: auto (default), always or never.
    #[arg(long, value_name = "WHEN", default_value_t, hide_short_help = true)]
    #[arg(hide_default_value = true, hide_possible_values = true, help_heading = OUTPUT)]
    pub color: ColorChoice,

    /// Print only problems.
    #[arg(short, long, conflicts_with = "verbose", help_heading = OUTPUT)]
    pub quiet: bool,

    /// List all changes, and the inputs that were read.
    #[arg(short, long, help_heading = OUTPUT)]
    pub verbose: bool,
}

impl OutputArgs {
    pub fn verbosity(&self) -> Verbosity {
        if self.quiet {
            Verbosity::Quiet
        } else if self.verbose {
            Verbosity::Verbose
        } else {
            Verbosity::Normal
        }
    }

    pub fn style(&self, stream: Stream) -> Style {
        stream.style(self.color, self.verbosity())
    }

    /// Returns the style for the main report, which goes to `--output` or standard output.
    pub fn result_style(&self) -> Style {
        match self.file {
            Some(_) => self.style(Stream::File),
            None => self.style(Stream::Stdout),
        }
    }
}

/// Spells an option once for each of its values.
pub(super) fn option(
    name: &str,
    values: impl IntoIterator<Item = impl ToString>,
) -> impl Iterator<Item = String> {
    values
        .into_iter()
        .flat_map(|value| [name.to_owned(), operand(&value.to_string())])
}

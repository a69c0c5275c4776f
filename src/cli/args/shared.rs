//! The groups of options that several commands have. The comments on arguments are the help texts.

use std::env;
use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, ColorChoice, ValueHint};

use super::values::{Denial, one_of};
use crate::check::Subject;
use crate::cli::terminal::Stream;
use crate::model::{Level, Profile, Strategy};
use crate::output::{Style, Verbosity};
use crate::settings::Settings;
use crate::source::{InputType, Inputs, Registries};
use crate::vfs::{Environment, MaxSize};

/// The options of all commands that compare.
#[derive(Debug, Args)]
pub struct ComparisonArgs {
    /// What fails, such as wire, api or confluent.
    ///
    /// wire: a value is lost, misread or refused, or a call fails. standard: also what a
    /// conservative rule rejects, such as int32 to int64 with BACKWARD. json: also a changed name
    /// or form in JSON. api: also what may change generated code, or the meaning of a number.
    /// pulsar: exactly what Pulsar's broker rejects. confluent: standard, and also what
    /// Confluent's Schema Registry refuses.
    ///
    /// The default is standard, but pulsar with --root or with schema data from Pulsar, and
    /// confluent with `confluent:SUBJECT`.
    #[arg(long, ignore_case = true, value_parser = one_of::<Profile>(), hide_possible_values = true)]
    pub profile: Option<Profile>,

    /// Required compatibility, such as FULL (default).
    ///
    /// BACKWARD: new readers can read old data. FORWARD: old readers can read new data. FULL: both.
    /// These compare with the latest version only. Add _TRANSITIVE to compare with all earlier
    /// versions, for example FULL_TRANSITIVE. ALWAYS_COMPATIBLE (or NONE) and
    /// ALWAYS_INCOMPATIBLE compare nothing. Case-insensitive; `-` and `_` are interchangeable.
    ///
    /// With a live registry, the default is the strategy of the topic or subject. Otherwise, it is
    /// BACKWARD in the profile confluent.
    #[arg(long)]
    pub strategy: Option<Strategy>,

    /// Fail on a rule, `warnings` or `accepted`.
    ///
    /// `protoward explain` lists the rules. With `accepted`, only the files that the target branch
    /// has in .protoward/ count. Can be repeated.
    #[arg(long, value_name = "RULE", value_parser = Denial::parse)]
    pub deny: Vec<Denial>,

    /// Check only this message and the types it uses.
    ///
    /// Use this for the message type of a topic. Can be repeated. By default, all messages and
    /// services are checked. Schema data from Pulsar specifies its own root message.
    #[arg(long, value_name = "MESSAGE")]
    pub root: Vec<String>,

    /// Leave out packages or paths: 'acme.*.v1alpha1'.
    ///
    /// Packages and namespaces include those below. A pattern with a `/` is a path in the repository or the
    /// checked directory: `drafts/`, `**/gen/`, with globs as in .gitignore. `@unstable` is all
    /// packages that end in a version such as `v1alpha1` or `v2beta`. Excluded types are still
    /// compared where others use them. Can be repeated.
    #[arg(long, value_name = "PATTERN", hide_short_help = true)]
    pub exclude: Vec<String>,

    #[command(flatten)]
    pub reading: InputArgs,

    /// Read settings from this file instead of protoward.toml.
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, hide_short_help = true)]
    pub config: Option<PathBuf>,

    /// Ignore protoward.toml.
    #[arg(long, conflicts_with = "config", hide_short_help = true)]
    pub no_config: bool,
}

impl ComparisonArgs {
    /// The options that `protoward.toml` has keys for, as the topmost layer of the settings.
    pub fn settings(&self) -> Settings {
        let mut settings = Settings {
            profile: self.profile,
            strategy: self.strategy,
            root: self.root.clone(),
            ..Settings::default()
        };

        for denial in &self.deny {
            if let Denial::Rule(rule) = *denial {
                settings.rules.push((rule, Level::Error));
            }
        }

        // An empty list would replace the one in the file.
        if !self.exclude.is_empty() {
            settings.exclude = Some(self.exclude.clone());
        }
        if !self.reading.proto_path.is_empty() {
            settings.proto_path = Some(self.reading.proto_path.clone());
        }
        settings
    }

    /// The options that `protoward.toml` has no keys for, as what every subject starts from.
    pub fn template(&self) -> Subject {
        Subject {
            inputs: self.reading.inputs(),
            denies_warnings: self.deny.contains(&Denial::Warnings),
            ..Subject::default()
        }
    }
}

/// How inputs are read.
#[derive(Debug, Args)]
pub struct InputArgs {
    /// Search this directory for imports first.
    ///
    /// Imports from the same repository are found without this option. Use it for files from
    /// elsewhere, and for those that a registry response imports but does not contain. Can be
    /// repeated.
    #[arg(short = 'I', long, value_name = "DIR", value_hint = ValueHint::DirPath)]
    pub proto_path: Vec<PathBuf>,

    /// Input type: proto, descriptor-set, native, registry or avro.
    ///
    /// Applies to all inputs. By default, the type is detected from the content, then the file
    /// name.
    #[arg(long, value_name = "TYPE", ignore_case = true, value_parser = one_of::<InputType>())]
    #[arg(hide_possible_values = true, hide_short_help = true)]
    pub input_type: Option<InputType>,

    /// The maximum size of an input, including imports.
    ///
    /// In bytes, or with a suffix of K, M or G. Larger inputs are rejected.
    #[arg(long, value_name = "SIZE", default_value_t, hide_short_help = true)]
    pub max_input_size: MaxSize,

    /// The address of a live registry.
    ///
    /// By default, this is PULSAR_ADMIN_URL for `pulsar:TOPIC`, and SCHEMA_REGISTRY_URL for
    /// `confluent:SUBJECT`. Credentials come from PULSAR_TOKEN, and from SCHEMA_REGISTRY_USER_INFO
    /// (key:secret) or SCHEMA_REGISTRY_TOKEN. To trust a private CA, set SSL_CERT_FILE.
    #[arg(long, value_name = "URL", value_hint = ValueHint::Url, hide_short_help = true)]
    pub registry: Option<String>,

    /// A PEM file with a client certificate for the registry, and its key.
    ///
    /// Repeat the option if they are in two files.
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, hide_short_help = true)]
    pub client_cert: Vec<PathBuf>,

    /// How long a request to a registry may take. The default is 30.
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..=3600))]
    #[arg(hide_short_help = true)]
    pub timeout: Option<u64>,
}

impl InputArgs {
    /// How to read inputs, as far as no settings can change that.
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
            environment: Environment::new(env::vars_os()),
            registries,
            ..Inputs::default()
        }
    }
}

/// Where the output goes, and how much there is.
#[derive(Debug, Args)]
pub struct OutputArgs {
    /// Write to this file instead of standard output.
    #[arg(long = "output", value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub file: Option<PathBuf>,

    /// When to use colors.
    ///
    /// `auto` uses colors in a terminal, unless NO_COLOR is set.
    #[arg(long, value_name = "WHEN", default_value_t, hide_short_help = true)]
    pub color: ColorChoice,

    /// Print only problems.
    #[arg(short, long, conflicts_with = "verbose")]
    pub quiet: bool,

    /// Also print harmless changes, and what was read.
    #[arg(short, long)]
    pub verbose: bool,
}

impl OutputArgs {
    /// How much to print.
    pub fn verbosity(&self) -> Verbosity {
        if self.quiet {
            Verbosity::Quiet
        } else if self.verbose {
            Verbosity::Verbose
        } else {
            Verbosity::Normal
        }
    }

    /// The style of text in a stream.
    pub fn style(&self, stream: Stream) -> Style {
        stream.style(self.color, self.verbosity())
    }

    /// The style of the result, which goes to `--output` or else to standard output.
    pub fn result_style(&self) -> Style {
        match self.file {
            Some(_) => self.style(Stream::File),
            None => self.style(Stream::Stdout),
        }
    }
}

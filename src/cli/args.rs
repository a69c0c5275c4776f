//! The command line as clap parses it. The comments on arguments are the help texts.

#![expect(
    clippy::doc_markdown,
    reason = "terminals would show the backticks in help texts"
)]

use std::env;
use std::path::PathBuf;
use std::sync::LazyLock;
use std::time::Duration;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{Arg, Args, ColorChoice, Parser, Subcommand, ValueHint};
use clap_complete::Shell;
use strum::EnumMessage;

use super::examples;
use super::explain::RuleToExplain;
use super::terminal::Stream;
use crate::model::{Checker, Choice, Level, Operation, Profile, Rule, Strategy};
use crate::output::{AuditFormat, Format, Style, Verbosity};
use crate::protobuf::descriptor::features::COVERED;
use crate::protobuf::syntax::PROTOC;
use crate::settings::{NonBlank, Settings};
use crate::source::{Environment, InputType, Inputs, MaxSize, Registries, RepoPaths, Source};

/// The heading of the options that only apply to Pulsar.
const PULSAR: &str = "Apache Pulsar";

/// The output of `--version`. `-V` prints only the first line.
static LONG_VERSION: LazyLock<String> = LazyLock::new(|| {
    let version = env!("CARGO_PKG_VERSION");
    let languages = COVERED.join(", ");
    format!(
        "{version}\n\
         contract:  the directional contract of Apache Pulsar's PIP-246\n\
         languages: {languages}\n\
         sources:   interpreted like protoc {PROTOC}"
    )
});

/// Finds changes to Protobuf and Avro schemas that break other programs or stored data.
///
/// Checks whether programs that use different versions of a schema can still read each other's
/// data.
#[derive(Debug, Parser)]
#[command(version, long_version = LONG_VERSION.as_str())]
#[command(max_term_width = 80, arg_required_else_help = true)]
pub struct Cli {
    #[command(subcommand)]
    pub command: Command,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    Check(CheckArgs),
    #[command(override_usage = "protoward accept [OPTIONS] [ELEMENT]... --reason <TEXT>")]
    #[command(after_long_help = examples::help("accept"))]
    #[command(mut_arg("proposed", describe_as_elements))]
    #[command(mut_arg("no_config", |argument| argument.hide(true)))]
    Accept(AcceptArgs),
    Audit(AuditArgs),
    Inspect(InspectArgs),
    /// Create a protoward.toml, from buf.yaml if there is one.
    ///
    /// buf.yaml and buf.work.yaml are looked for in this directory, or else up to three levels
    /// below it. Without them, the file has the default settings, and comments that describe
    /// others. Existing files are never changed.
    #[command(after_long_help = examples::help("init"))]
    Init {
        /// Print the file instead of writing it.
        #[arg(short = 'n', long)]
        print: bool,
    },
    /// Explain a rule, with examples.
    #[command(after_long_help = examples::help("explain"))]
    Explain {
        /// The name of a rule, or of one of `buf breaking`. Without it, all are listed.
        ///
        /// Findings show the name in brackets, for example `error[TYPE_CHANGED]`. Case-insensitive;
        /// `-` and `_` are interchangeable.
        #[arg(value_parser = RuleToExplain::parse)]
        rule: Option<RuleToExplain>,
        /// When to use colors.
        ///
        /// `auto` uses colors in a terminal, unless NO_COLOR is set. Without colors, files and
        /// pipes receive Markdown.
        #[arg(long, value_name = "WHEN", default_value_t)]
        color: ColorChoice,
    },
    /// Print a man page.
    #[command(after_long_help = examples::help("man"))]
    Man {
        /// Print the page of this command instead of the main page.
        #[arg(value_name = "COMMAND")]
        page: Option<String>,
    },
    /// Print a completion script for a shell.
    Completions {
        /// The shell.
        shell: Shell,
    },
}

/// Check schemas against earlier versions.
///
/// In a git repository, `protoward check` compares all schemas with the commit where the branch
/// left the default branch.
#[derive(Debug, Args)]
#[command(override_usage = "protoward check [OPTIONS] [PROPOSED]... [--against <HISTORY>...]")]
#[command(after_long_help = examples::help("check"))]
pub struct CheckArgs {
    /// What to check: files, directories or subjects.
    ///
    /// This can be a `.proto`, `.avsc`, `.avdl` or `.avpr` file, a directory, a descriptor set from
    /// `protoc` or `buf build`, schema data from a registry, or `-` for standard input.
    /// `git:REF:PATH` reads any of these from git. Multiple schemas are checked one by one.
    ///
    /// It can also be the name of a subject in `protoward.toml`. By default, all subjects are
    /// checked, or all schemas in the repository if there are no subjects.
    #[arg(value_hint = ValueHint::AnyPath)]
    pub proposed: Vec<Source>,

    /// Earlier versions: files, git:REF, pulsar:TOPIC, ….
    ///
    /// By default, this is the commit where the branch left the default branch. In CI, it is the
    /// commit where the pull request left its target, the one before the push, or the previous tag.
    ///
    /// In git, `git:REF` is the same path at a branch, tag or commit, and `git:REF:PATH` is another
    /// path. `git:REF...` is the commit where HEAD branched off from REF. `git:A..B` is A and every
    /// commit after it up to B that changed the path. `git:v*` is all matching tags in version
    /// order (pre-releases only if nothing else matches); `git:v1.4..v*` starts at v1.4. `git:` is
    /// the staged files.
    ///
    /// A directory contains one file or directory per version, ordered by number or date:
    /// `1.proto`, `v2/`, `order-2024-03-01.proto`. Without such names, or as `tree:DIR`, it is a
    /// single version.
    ///
    /// `pulsar:TOPIC` and `confluent:SUBJECT` are the versions in a live registry, whose strategy
    /// then applies. See --registry.
    ///
    /// List multiple versions from oldest to newest. Put PROPOSED before this option, or after
    /// `--`.
    #[arg(long, num_args = 1.., value_name = "HISTORY", value_hint = ValueHint::AnyPath)]
    pub against: Vec<Source>,

    /// Check staged files instead of the working tree.
    ///
    /// This is for pre-commit hooks: it checks what will be committed, and ignores unstaged
    /// changes.
    #[arg(long)]
    pub staged: bool,

    /// Reserve removed numbers and names, and check again.
    ///
    /// Adds `reserved` statements to the `.proto` files that are checked, and changes nothing else
    /// in them.
    #[arg(long, conflicts_with = "staged")]
    pub fix: bool,

    #[command(flatten)]
    pub comparison: ComparisonArgs,

    /// Output format: text (default), markdown, json, ….
    ///
    /// text: for people. short: one line per finding. json: for programs. markdown: for reviewers.
    /// github: annotations in GitHub Actions. gitlab: a code quality report. sarif: SARIF 2.1.0 for
    /// code scanning. junit: a test report. broker: the line that a Pulsar broker logs for each
    /// topic that it rejects.
    #[arg(long, default_value = "text", ignore_case = true, value_parser = one_of::<Format>())]
    #[arg(hide_default_value = true, hide_possible_values = true)]
    pub format: Format,

    /// Also write a report to a file: sarif=FILE.
    ///
    /// Supports the same formats as --format. Can be repeated.
    #[arg(long, value_name = "FORMAT=FILE", value_parser = ReportFile::<Format>::parse)]
    #[arg(hide_short_help = true)]
    pub report: Vec<ReportFile<Format>>,

    #[command(flatten)]
    pub output: OutputArgs,

    /// Act as a registry: test, register or consume.
    ///
    /// test: answer a compatibility request. register: a producer connects, or a schema is
    /// uploaded; a schema that is already registered is reused. consume: a consumer connects, and
    /// must be able to read the topic's data.
    #[arg(long = "as", ignore_case = true, value_parser = one_of::<Operation>(), hide_possible_values = true, help_heading = PULSAR)]
    pub operation: Option<Operation>,

    /// The broker's checker: advanced or root-name.
    ///
    /// `advanced`, the default, has all rules of PIP-246. `root-name` compares only the names of
    /// the root messages. Brokers use it unless they are configured otherwise.
    #[arg(long, ignore_case = true, value_parser = one_of::<Checker>(), help_heading = PULSAR)]
    #[arg(hide_possible_values = true, hide_short_help = true)]
    pub checker: Option<Checker>,

    /// With --as register: reject new schemas.
    #[arg(long, hide_short_help = true, help_heading = PULSAR)]
    pub no_auto_update: bool,
}

impl CheckArgs {
    /// Whether the result or one of the other reports has this format.
    pub fn writes(&self, format: Format) -> bool {
        self.format == format || self.report.iter().any(|file| file.format == format)
    }
}

/// Record that breaks are intended.
///
/// Writes a new file in .protoward/ with each error that `check` reports with the same arguments,
/// and checks again. The file accepts exactly these changes, on this branch and in the next release.
/// Reports still show them, with the reason.
#[derive(Debug, Args)]
pub struct AcceptArgs {
    /// Why the breaks are intended. Reviewers see it.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: NonBlank,

    #[command(flatten)]
    pub check: CheckArgs,
}

fn parse_reason(text: &str) -> Result<NonBlank, String> {
    NonBlank::try_from(text.to_owned()).map_err(String::from)
}

/// Rewords the help for the positional arguments of `check`, because in `accept` they mostly name
/// declarations.
fn describe_as_elements(argument: Arg) -> Arg {
    argument
        .value_name("ELEMENT")
        .help("Accept only the findings of these: shop.Order.id")
        .long_help(
            "Accept only the findings of these declarations, such as shop.Order.id. `*` matches \
             any text.\n\n\
             Warnings and undecided findings are only accepted if they are named. Files, \
             directories and subjects say what is checked.",
        )
}

/// Show how a schema evolved, and who can read whom.
///
/// Checks each version against the earlier ones, and shows the strategies that the history
/// satisfies.
#[derive(Debug, Args)]
#[command(after_long_help = examples::help("audit"))]
pub struct AuditArgs {
    /// Versions from oldest to newest, or a directory.
    ///
    /// A directory contains one file or directory per version, ordered by number or date:
    /// `1.proto`, `v2/`, `order-2024-03-01.proto`. Without such names, or as `tree:DIR`, it is a
    /// single version.
    ///
    /// In git, `git:REF:FILE` is one version. `git:A..B:PATH` is A and every commit after it up to
    /// B that changed PATH, and `git:v*:PATH` is all matching tags in version order (pre-releases
    /// only if nothing else matches). Without a path, all schemas are compared.
    ///
    /// `pulsar:TOPIC` and `confluent:SUBJECT` are the versions in a live registry. With several of
    /// them, or with a pattern such as 'pulsar:shop/prod/*', the result is a table of those that
    /// have a problem.
    #[arg(required = true, value_hint = ValueHint::AnyPath)]
    pub history: Vec<Source>,

    #[command(flatten)]
    pub comparison: ComparisonArgs,

    /// Output format.
    ///
    /// html is one page that needs no network. It shows the findings of each pair of versions.
    #[arg(long, default_value = "text", ignore_case = true, value_parser = one_of::<AuditFormat>())]
    pub format: AuditFormat,

    /// Also write a report to a file: html=FILE.
    ///
    /// Supports the same formats as --format. Can be repeated.
    #[arg(long, value_name = "FORMAT=FILE", value_parser = ReportFile::<AuditFormat>::parse)]
    pub report: Vec<ReportFile<AuditFormat>>,

    #[command(flatten)]
    pub output: OutputArgs,
}

impl AuditArgs {
    /// Whether the result or one of the other reports has this format.
    pub fn writes(&self, format: AuditFormat) -> bool {
        self.format == format || self.report.iter().any(|file| file.format == format)
    }
}

/// Show a Protobuf schema as protoward reads it.
#[derive(Debug, Args)]
#[command(after_long_help = examples::help("inspect"))]
pub struct InspectArgs {
    /// The schema to show: a file or directory.
    ///
    /// This can be a `.proto` file, a directory of them, a descriptor set from `protoc` or `buf
    /// build`, schema data from a registry, or `-` for standard input.
    #[arg(required = true, value_hint = ValueHint::AnyPath)]
    pub input: Vec<Source>,

    /// Show only this message and the types it uses.
    ///
    /// Can be repeated. By default, all messages are shown. Schema data from Pulsar specifies its
    /// own root message.
    #[arg(long, value_name = "MESSAGE")]
    pub root: Vec<String>,

    #[command(flatten)]
    pub reading: InputArgs,

    /// Output format.
    ///
    /// JSON output is the same for a `.proto` file and its descriptor set.
    #[arg(long, default_value = "text", ignore_case = true, value_parser = one_of::<InspectFormat>())]
    pub format: InspectFormat,

    #[command(flatten)]
    pub output: OutputArgs,
}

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
    /// Packages include their subpackages. A pattern with a `/` is a path in the repository or the
    /// checked directory: `drafts/`, `./template.proto`. `*` matches any text. `@unstable` is all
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

/// Parses the name of a choice. Shell completions offer the names with their documentation.
fn one_of<T: Choice + EnumMessage + Send + Sync>() -> impl TypedValueParser<Value = T> {
    let values = T::listed().map(|value| {
        let help = value
            .get_documentation()
            .map(|text| text.trim().trim_end_matches('.'));
        PossibleValue::new(value.to_string()).help(help)
    });
    PossibleValuesParser::new(values).try_map(|name| T::named(&name))
}

/// The formats of `inspect`.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray, strum::EnumMessage,
)]
#[strum(serialize_all = "kebab-case")]
pub enum InspectFormat {
    Text,
    Json,
}

impl Choice for InspectFormat {}

/// What `--deny` turns into errors.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Denial {
    Warnings,
    /// The breaks that the branch itself accepts.
    Accepted,
    Rule(&'static Rule),
}

impl Denial {
    fn parse(name: &str) -> Result<Self, String> {
        if name.eq_ignore_ascii_case("warnings") {
            return Ok(Self::Warnings);
        }
        if name.eq_ignore_ascii_case("accepted") {
            return Ok(Self::Accepted);
        }
        Rule::named(name).map(Self::Rule)
    }
}

/// A report that `--report` asks for, in a format of `check` or of `audit`.
#[derive(Clone, Debug)]
pub struct ReportFile<F> {
    pub format: F,
    pub path: PathBuf,
}

impl<F: Choice> ReportFile<F> {
    /// Parses `FORMAT=FILE`.
    fn parse(text: &str) -> Result<Self, String> {
        match text.split_once('=') {
            Some((format, path)) if !path.is_empty() => Ok(Self {
                format: F::named(format).map_err(|error| error.to_string())?,
                path: PathBuf::from(path),
            }),
            _ => Err("write FORMAT=FILE, for example json=protoward.json".to_owned()),
        }
    }
}

/// The repository around the working directory.
pub fn repository() -> RepoPaths {
    RepoPaths::here(&Environment::new(env::vars_os()))
}

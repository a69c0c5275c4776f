//! The command line as clap parses it. The comments on arguments are the help texts.

#![expect(clippy::doc_markdown, reason = "help texts are shown as they are, without Markdown")]

use std::path::PathBuf;
use std::sync::LazyLock;

use clap::builder::{PossibleValuesParser, TypedValueParser, ValueParser};
use clap::{Args, Parser, Subcommand, ValueEnum, ValueHint};
use clap_complete::Shell;

use super::examples;
use crate::compare::{Contract, Encoding};
use crate::history::{Checker, Operation};
use crate::notes;
use crate::proto::PROTOC;
use crate::report::Format;
use crate::schema::features::COVERED;
use crate::source::{InputType, MaxSize};

/// The output of `--version`. `-V` prints only the first line.
static LONG_VERSION: LazyLock<String> = LazyLock::new(|| {
    format!(
        "{}\ncontract:  the directional contract of Apache Pulsar's PIP-246\nlanguages: {}\n\
         sources:   interpreted like protoc {PROTOC}",
        env!("CARGO_PKG_VERSION"),
        COVERED.join(", "),
    )
});

/// Finds changes to Protobuf and Avro schemas that break other programs or stored data.
///
/// Checks whether programs that use different versions of a schema can still read each other's data.
#[derive(Debug, Parser)]
#[command(
    name = "protoward",
    version,
    long_version = LONG_VERSION.as_str(),
    max_term_width = 80,
    arg_required_else_help = true
)]
pub(super) struct Cli {
    #[command(subcommand)]
    pub(super) command: Command,
}

#[derive(Debug, Subcommand)]
pub(super) enum Command {
    Check(Check),
    Audit(Audit),
    Matrix(Matrix),
    Inspect(Inspect),
    Init(Init),
    Explain(Explain),
    /// Print a man page.
    #[command(after_long_help = examples::MAN)]
    Man {
        /// Print the page of this command instead of the main page.
        #[arg(value_name = "COMMAND")]
        page: Option<String>,
    },
    /// Print a completion script for a shell.
    Completions {
        /// The shell.
        #[arg(value_name = "SHELL", value_enum)]
        shell: Shell,
    },
}

/// Check schemas against earlier versions.
///
/// In a git repository, `protoward check` compares all schemas with the commit where the branch left the default branch.
#[derive(Debug, Args)]
#[command(
    override_usage = "protoward check [OPTIONS] [PROPOSED]... [--against <HISTORY>...]",
    after_long_help = examples::CHECK
)]
pub(super) struct Check {
    /// What to check: files, directories or subjects.
    ///
    /// This can be a `.proto` or `.avsc` file, a directory, a descriptor set from `protoc` or `buf build`, schema data from a
    /// registry, or `-` for standard input. `git:REF:PATH` reads any of these from git. Multiple schemas are checked one by one.
    ///
    /// It can also be the name of a subject in `protoward.toml`. By default, all subjects are checked, or all schemas in the
    /// repository if there are no subjects.
    #[arg(value_name = "PROPOSED", value_hint = ValueHint::AnyPath)]
    pub(super) proposed: Vec<String>,

    /// Earlier versions: files, a directory or git:REF.
    ///
    /// By default, this is the commit where the branch left the default branch. In CI, it is the commit where the pull request
    /// left its target, the one before the push, or the previous tag.
    ///
    /// In git, `git:REF` is the same path at a branch, tag or commit, and `git:REF:PATH` is another path. `git:REF...` is the
    /// commit where HEAD branched off from REF. `git:A..B` is A and every commit after it up to B that changed the path.
    /// `git:v*` is all matching tags in version order (pre-releases only if nothing else matches); `git:v1.4..v*` starts at v1.4.
    /// `git:` is the staged files.
    ///
    /// A directory contains one file or directory per version, in numeric order: `1.proto`, `v2.proto`, `0003-add-note.binpb`.
    /// Use `tree:DIR` if all files in DIR are a single version.
    ///
    /// List multiple versions from oldest to newest. Put PROPOSED before this option, or after `--`.
    #[arg(long, num_args = 1.., value_name = "HISTORY", value_hint = ValueHint::AnyPath)]
    pub(super) against: Vec<String>,

    /// Check staged files instead of the working tree.
    ///
    /// This is for pre-commit hooks: it checks what will be committed, and ignores unstaged changes.
    #[arg(long)]
    pub(super) staged: bool,

    /// Check only this message and the types it uses.
    ///
    /// Use this for the message type of a topic. Can be repeated. By default, all messages and services are checked. Schema
    /// data from Pulsar specifies its own root message.
    #[arg(long, value_name = "MESSAGE")]
    pub(super) root: Vec<String>,

    /// Required compatibility, such as FULL (default).
    ///
    /// BACKWARD: new readers can read old data. FORWARD: old readers can read new data. FULL: both. These compare with the
    /// latest version only. Add _TRANSITIVE to compare with all earlier versions, for example FULL_TRANSITIVE.
    /// ALWAYS_COMPATIBLE and ALWAYS_INCOMPATIBLE compare nothing. Case-insensitive; `-` and `_` are interchangeable.
    #[arg(long, value_name = "STRATEGY")]
    pub(super) strategy: Option<String>,

    /// What counts as breaking: pulsar (default) or wire.
    ///
    /// pulsar: everything that Pulsar's registry rejects. wire: only changes that affect values: readers lose them, read them as
    /// other values, or cannot parse them.
    #[arg(long, value_name = "CONTRACT", value_parser = one_of(Contract::ALL, Contract::name), ignore_case = true, hide_possible_values = true)]
    pub(super) contract: Option<Contract>,

    /// How values are encoded: binary (default) or json.
    ///
    /// json: also compare the names of fields and enum values, and the JSON forms of well-known types. New and removed names are
    /// not reported, because readers have to ignore unknown ones.
    #[arg(long, value_name = "ENCODING", value_parser = one_of(Encoding::ALL, Encoding::name), ignore_case = true, hide_possible_values = true)]
    pub(super) encoding: Option<Encoding>,

    /// Leave out packages or paths: 'acme.*.v1alpha1'.
    ///
    /// Packages include their subpackages. A pattern with a `/` is a path in the repository or the checked directory: `drafts/`,
    /// `./template.proto`. `*` matches any text. Excluded types are still compared where others use them. Can be repeated.
    #[arg(long, value_name = "PATTERN", hide_short_help = true)]
    pub(super) exclude: Vec<String>,

    /// Act as a registry: test, register or consume.
    ///
    /// test: answer a compatibility request. register: a producer connects, or a schema is uploaded; a schema that is already
    /// registered is reused. consume: a consumer connects, and must be able to read the topic's data.
    #[arg(long = "as", value_name = "OPERATION", value_parser = one_of(Operation::ALL, Operation::name), ignore_case = true, hide_possible_values = true)]
    pub(super) operation: Option<Operation>,

    /// The broker's checker: advanced (default) or root-name.
    ///
    /// `root-name` compares only the names of the root messages. Brokers use it unless they are configured otherwise.
    #[arg(long, value_name = "CHECKER", value_parser = one_of(Checker::ALL, Checker::name), ignore_case = true, hide_possible_values = true, hide_short_help = true)]
    pub(super) checker: Option<Checker>,

    /// With --as register: reject new schemas.
    #[arg(long, hide_short_help = true)]
    pub(super) no_auto_update: bool,

    #[command(flatten)]
    pub(super) inputs: Inputs,

    /// Output format: text (default), json, sarif, ….
    ///
    /// text: for people. short: one line per finding. json: for programs. github: annotations in GitHub Actions. gitlab: a code
    /// quality report. sarif: SARIF 2.1.0 for code scanning. junit: a test report. broker: the line that a Pulsar broker logs
    /// for each topic that it rejects.
    #[arg(long, value_name = "FORMAT", default_value = "text", hide_default_value = true, value_parser = one_of(Format::ALL, Format::name), ignore_case = true)]
    #[arg(hide_possible_values = true)]
    pub(super) format: Format,

    #[command(flatten)]
    pub(super) output: OutputArgs,

    /// Also write a report to a file: sarif=FILE.
    ///
    /// Supports the same formats as --format. Can be repeated.
    #[arg(long, value_name = "FORMAT=FILE", value_parser = report())]
    pub(super) report: Vec<(Format, PathBuf)>,

    /// Treat notes as errors: --deny MESSAGE_REMOVED.
    ///
    /// By default, notes do not fail the check. Use `--deny notes` to fail on every note that `protoward explain` lists. Can be
    /// repeated.
    #[arg(long, value_name = "NOTE", value_parser = denied(), ignore_case = true, hide_possible_values = true)]
    pub(super) deny: Vec<&'static str>,

    /// Check only subjects with uncommitted changes.
    ///
    /// A subject has changed if its files, their imports or its history differ from the last commit. With --staged, only staged
    /// changes count. In CI, all subjects are checked. Requires a protoward.toml.
    #[arg(long)]
    pub(super) affected: bool,

    /// Read settings from this file instead of protoward.toml.
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, hide_short_help = true)]
    pub(super) config: Option<PathBuf>,

    /// Ignore protoward.toml.
    #[arg(long, conflicts_with = "config", hide_short_help = true)]
    pub(super) no_config: bool,
}

/// Check each version in a history against earlier ones.
#[derive(Debug, Args)]
#[command(after_long_help = examples::AUDIT)]
pub(super) struct Audit {
    /// Required compatibility, such as FULL (default).
    ///
    /// BACKWARD: each version can read data from the previous one. FORWARD: each version can read data from the next one.
    /// FULL: both. Add _TRANSITIVE to compare each version with all earlier ones, for example FULL_TRANSITIVE.
    /// Case-insensitive; `-` and `_` are interchangeable.
    #[arg(long, value_name = "STRATEGY", default_value = "FULL", hide_default_value = true)]
    pub(super) strategy: String,

    #[command(flatten)]
    pub(super) history: HistoryArgs,
}

/// Show which versions can read each other's data.
///
/// Also shows the strictest strategy that the history satisfies.
#[derive(Debug, Args)]
#[command(after_long_help = examples::MATRIX)]
pub(super) struct Matrix {
    #[command(flatten)]
    pub(super) history: HistoryArgs,
}

/// Show a Protobuf schema as protoward reads it.
#[derive(Debug, Args)]
#[command(after_long_help = examples::INSPECT)]
pub(super) struct Inspect {
    /// The schema to show: a file or directory.
    ///
    /// This can be a `.proto` file, a directory of them, a descriptor set from `protoc` or `buf build`, schema data from a
    /// registry, or `-` for standard input.
    #[arg(required = true, value_name = "INPUT", value_hint = ValueHint::AnyPath)]
    pub(super) input: Vec<String>,

    /// Show only this message and the types it uses.
    ///
    /// Can be repeated. By default, all messages are shown. Schema data from Pulsar specifies its own root message.
    #[arg(long, value_name = "MESSAGE")]
    pub(super) root: Vec<String>,

    #[command(flatten)]
    pub(super) inputs: Inputs,

    /// Output format: text (default) or json.
    ///
    /// JSON output is the same for a `.proto` file and its descriptor set.
    #[arg(long, value_name = "FORMAT", default_value = "text", hide_default_value = true, value_enum)]
    #[arg(hide_possible_values = true)]
    pub(super) format: TextOrJson,

    #[command(flatten)]
    pub(super) output: OutputArgs,
}

/// Create a protoward.toml with the default settings.
///
/// Comments in the file describe other settings. Existing files are never changed.
#[derive(Debug, Args)]
#[command(after_long_help = examples::INIT)]
pub(super) struct Init {
    /// Print the file instead of writing it.
    #[arg(short = 'n', long)]
    pub(super) print: bool,
}

/// Explain a rule or a note, with examples.
#[derive(Debug, Args)]
#[command(after_long_help = examples::EXPLAIN)]
pub(super) struct Explain {
    /// The name of a rule or note. Without it, all are listed.
    ///
    /// Findings show the name in brackets, for example `error[TYPE_CHANGED]` or `note[FIELD_NOT_RESERVED]`. Case-insensitive;
    /// `-` and `_` are interchangeable.
    #[arg(value_name = "RULE")]
    pub(super) rule: Option<String>,

    /// When to use colors: auto, always or never.
    ///
    /// `auto` uses colors in a terminal, unless NO_COLOR is set. Without colors, files and pipes receive Markdown.
    #[arg(long, value_name = "WHEN", default_value = "auto", value_enum, hide_possible_values = true)]
    pub(super) color: Color,
}

/// The arguments that `audit` and `matrix` share.
#[derive(Debug, Args)]
pub(super) struct HistoryArgs {
    /// Versions from oldest to newest, or a directory.
    ///
    /// A directory contains one file or directory per version, in numeric order: `1.proto`, `v2.proto`, `0003-add-note.binpb`.
    /// Use `tree:DIR` if all files in DIR are a single version.
    ///
    /// In git, `git:REF:FILE` is one version. `git:A..B:PATH` is A and every commit after it up to B that changed PATH, and
    /// `git:v*:PATH` is all matching tags in version order (pre-releases only if nothing else matches). Without a path, all
    /// `.proto` files are compared.
    #[arg(required = true, value_name = "HISTORY", value_hint = ValueHint::AnyPath)]
    pub(super) versions: Vec<String>,

    /// Compare only this message and the types it uses.
    ///
    /// Use this for the message type of a topic. Can be repeated. By default, all messages and services are compared. Schema
    /// data from Pulsar specifies its own root message.
    #[arg(long, value_name = "MESSAGE")]
    pub(super) root: Vec<String>,

    /// What counts as breaking: pulsar (default) or wire.
    ///
    /// pulsar: everything that Pulsar's registry rejects. wire: only changes that affect values: readers lose them, read them as
    /// other values, or cannot parse them.
    #[arg(long, value_name = "CONTRACT", default_value = "pulsar", hide_default_value = true)]
    #[arg(value_parser = one_of(Contract::ALL, Contract::name), ignore_case = true, hide_possible_values = true)]
    pub(super) contract: Contract,

    /// How values are encoded: binary (default) or json.
    ///
    /// json: also compare the names of fields and enum values, and the JSON forms of well-known types. New and removed names are
    /// not reported, because readers have to ignore unknown ones.
    #[arg(long, value_name = "ENCODING", default_value = "binary", hide_default_value = true)]
    #[arg(value_parser = one_of(Encoding::ALL, Encoding::name), ignore_case = true, hide_possible_values = true)]
    pub(super) encoding: Encoding,

    /// Leave out packages or paths: 'acme.*.v1alpha1'.
    ///
    /// Packages include their subpackages. A pattern with a `/` is a path in the repository or the checked directory: `drafts/`,
    /// `./template.proto`. `*` matches any text. Excluded types are still compared where others use them. Can be repeated.
    #[arg(long, value_name = "PATTERN")]
    pub(super) exclude: Vec<String>,

    #[command(flatten)]
    pub(super) inputs: Inputs,

    /// Output format: text (default) or json.
    #[arg(long, value_name = "FORMAT", default_value = "text", hide_default_value = true, value_enum)]
    #[arg(hide_possible_values = true)]
    pub(super) format: TextOrJson,

    #[command(flatten)]
    pub(super) output: OutputArgs,
}

/// How inputs are read.
#[derive(Debug, Args)]
pub(super) struct Inputs {
    /// Search this directory for imports first.
    ///
    /// Imports from the same repository are found without this option. Use it for files from elsewhere, and for those that a registry response imports but does not contain. Can be repeated.
    #[arg(short = 'I', long, value_name = "DIR", value_hint = ValueHint::DirPath)]
    pub(super) proto_path: Vec<PathBuf>,

    /// Input type: proto, descriptor-set, native, registry or avro.
    ///
    /// Applies to all inputs. By default, the type is detected from the content, then the file name.
    #[arg(long, value_name = "TYPE", value_parser = one_of(InputType::ALL, InputType::name), ignore_case = true, hide_possible_values = true, hide_short_help = true)]
    pub(super) input_type: Option<InputType>,

    /// The maximum size of an input, including imports.
    ///
    /// In bytes, or with a suffix of K, M or G. Larger inputs are rejected.
    #[arg(long, value_name = "SIZE", default_value_t, hide_short_help = true)]
    pub(super) max_input_size: MaxSize,
}

/// Where the output goes, and how much there is.
#[derive(Debug, Args)]
pub(super) struct OutputArgs {
    /// Write to this file instead of standard output.
    #[arg(long = "output", value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub(super) file: Option<PathBuf>,

    /// When to use colors: auto, always or never.
    ///
    /// `auto` uses colors in a terminal, unless NO_COLOR is set.
    #[arg(long, value_name = "WHEN", default_value = "auto", value_enum, hide_possible_values = true)]
    #[arg(hide_short_help = true)]
    pub(super) color: Color,

    /// Print only problems.
    #[arg(short, long, conflicts_with = "verbose")]
    pub(super) quiet: bool,

    /// Also print what was read, skipped and compared.
    ///
    /// `check` also prints how to accept each breaking change.
    #[arg(short, long)]
    pub(super) verbose: bool,
}

/// The formats of commands other than `check`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum TextOrJson {
    Text,
    Json,
}

/// When to use colors.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Color {
    Auto,
    Always,
    Never,
}

/// Accepts one of these names.
fn one_of<T, const N: usize>(all: [T; N], name: fn(T) -> &'static str) -> ValueParser
where
    T: Copy + Send + Sync + 'static,
{
    let find = move |text: String| {
        all.into_iter().find(|it| name(*it).eq_ignore_ascii_case(&text)).ok_or("unknown name")
    };
    PossibleValuesParser::new(all.map(name)).try_map(find).into()
}

fn denied() -> impl TypedValueParser<Value = &'static str> {
    let find =
        |text: String| notes::deniable().find(|it| it.eq_ignore_ascii_case(&text)).ok_or("unknown note");
    PossibleValuesParser::new(notes::deniable()).try_map(find)
}

fn report() -> ValueParser {
    ValueParser::from(|text: &str| -> Result<(Format, PathBuf), String> {
        let (format, path) =
            text.split_once('=').ok_or("write FORMAT=FILE, for example sarif=protoward.sarif")?;
        let format = Format::ALL.into_iter().find(|it| it.name().eq_ignore_ascii_case(format));
        let format =
            format.ok_or_else(|| format!("the formats are {}", Format::ALL.map(Format::name).join(", ")))?;
        if path.is_empty() {
            return Err("the file is missing: write FORMAT=FILE".to_owned());
        }
        Ok((format, path.into()))
    })
}

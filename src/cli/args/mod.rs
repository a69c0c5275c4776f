//! The command line as clap parses it. The comments on arguments are the help texts.

#![expect(
    clippy::doc_markdown,
    reason = "terminals would show the backticks in help texts"
)]

mod values;
mod shared;

use std::sync::LazyLock;

use clap::{Arg, Args, ColorChoice, Parser, Subcommand, ValueHint};
use clap_complete::Shell;
pub use shared::{ComparisonArgs, InputArgs, OutputArgs};
pub use values::{Denial, InspectFormat, ReportFile};
use values::{one_of, parse_reason};

use super::examples;
use crate::lang::protobuf::descriptor::features::COVERED;
use crate::lang::protobuf::syntax::PROTOC;
use crate::model::{Checker, Operation};
use crate::output::{AuditFormat, Format};
use crate::settings::{NonBlank, Settings};
use crate::source::Source;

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
    /// buf.yaml and buf.work.yaml are looked for in this directory, or else up to five levels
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
        /// A rule, a rule of `buf breaking`, or a broker's error. Without it, all rules are listed.
        ///
        /// Findings show the name in brackets, for example `error[TYPE_CHANGED]`. Case-insensitive;
        /// `-` and `_` are interchangeable.
        rule: Vec<String>,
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
    #[arg(long)]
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
    /// The arguments that `protoward.toml` has keys for, as the topmost layer of the settings.
    pub fn settings(&self) -> Settings {
        Settings {
            proposed: self.proposed.clone(),
            against: self.against.clone(),
            operation: self.operation,
            checker: self.checker,
            auto_update: self.no_auto_update.then_some(false),
            ..self.comparison.settings()
        }
    }

    /// Whether the result or one of the other reports has this format.
    pub fn writes(&self, format: Format) -> bool {
        self.format == format || self.report.iter().any(|file| file.format == format)
    }
}

/// Record that breaks are intended.
///
/// Writes a new file in .protoward/ with each error that `check` reports with the same arguments,
/// and checks again. The file accepts exactly these changes, on this branch and in the next
/// release. Reports still show them, with the reason.
#[derive(Debug, Args)]
pub struct AcceptArgs {
    /// Why the breaks are intended. Reviewers see it.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: NonBlank,

    #[command(flatten)]
    pub check: CheckArgs,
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

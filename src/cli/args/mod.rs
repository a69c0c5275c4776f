//! Command-line arguments, parsed by clap. Doc comments here become help text.

#![expect(
    clippy::doc_markdown,
    reason = "terminals would show the backticks in help texts"
)]

mod values;
mod shared;
mod diff;

use std::sync::LazyLock;

use clap::{Arg, Args, ColorChoice, Parser, Subcommand, ValueHint};
use clap_complete::Shell;
pub use diff::DiffArgs;
use itertools::chain;
pub use shared::{ComparisonArgs, InputArgs, OutputArgs, new_workspace};
use shared::{OUTPUT, REGISTRIES, option};
pub use values::{Denial, InspectFormat, ReportFile};
use values::{command_name, explain_query, one_of, parse_reason};

use super::examples;
use crate::compiler::PROTOC;
use crate::model::{Checker, Operation};
use crate::output::{AuditFormat, Format};
use crate::settings::{NonBlank, Settings};
use crate::shell::CommandLine;
use crate::source::{Source, in_version_order};

/// The output of `--version`. `-V` prints only the first line.
static LONG_VERSION: LazyLock<String> = LazyLock::new(|| {
    let version = env!("CARGO_PKG_VERSION");

    format!(
        "{version}\n\
         contract:  the directional contract of Apache Pulsar's PIP-246\n\
         languages: proto2, proto3, editions 2023, 2024 and 2026, Avro\n\
         sources:   interpreted like protoc {PROTOC}"
    )
});

/// Finds changes to Protobuf, Avro and JSON schemas that break programs or data.
///
/// Checks whether programs that use different versions of a schema can still read each other's
/// data. The core rules are those of Apache Pulsar's PIP-246.
#[derive(Debug, Parser)]
#[command(version, long_version = LONG_VERSION.as_str())]
#[command(max_term_width = 80, arg_required_else_help = true)]
#[command(after_help = examples::OVERVIEW)]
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
    Diff(DiffArgs),
    Audit(AuditArgs),
    Inspect(InspectArgs),
    /// Create a protoward.toml, from buf.yaml if there is one.
    ///
    /// Searches for buf.yaml and buf.work.yaml in this directory, then up to five levels below it.
    /// The new file extends them, so that each check reads their modules and breaking rules.
    /// If none is found, writes the default settings with explanatory comments. Never modifies
    /// existing files.
    #[command(after_long_help = examples::help("init"))]
    Init {
        /// Print the file instead of writing it.
        #[arg(short = 'n', long)]
        print: bool,
        /// Translate the buf files once, so that the settings work without them.
        #[arg(long)]
        standalone: bool,
    },
    /// Explain a rule, with examples.
    #[command(after_long_help = examples::help("explain"))]
    Explain {
        /// A rule, a strategy, a `buf breaking` rule, or a broker error. Omit to list all rules.
        ///
        /// Findings show the rule name in brackets, for example `error[TYPE_CHANGED]`.
        /// Case-insensitive; `-` and `_` are interchangeable.
        #[arg(value_parser = explain_query(), hide_possible_values = true)]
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
        /// Print this command's page instead of the main page.
        #[arg(value_name = "COMMAND", value_parser = command_name(), hide_possible_values = true)]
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
/// In a git repository, `protoward check` compares all schemas against the merge base with the
/// default branch.
#[derive(Debug, Args)]
#[command(override_usage = "protoward check [OPTIONS] [PROPOSED]... [--against <HISTORY>...]")]
#[command(after_long_help = examples::help("check"))]
pub struct CheckArgs {
    /// Files, directories, revisions or subjects [default: all].
    #[arg(value_hint = ValueHint::AnyPath)]
    pub proposed: Vec<Source>,

    /// Earlier versions: a revision, path or registry.
    ///
    /// For example: main, 'v*', old.proto, history/, pulsar:TOPIC or confluent:SUBJECT. List
    /// several from oldest to newest.
    ///
    /// Old breaks against these versions count too. Without this option, only the breaks that the
    /// branch adds do. Commits and tags never have a registry's verdict.
    // `FilePath` also completes directories. With `AnyPath`, bash omits their slash, and splits names at spaces.
    #[arg(long, num_args = 1.., value_name = "HISTORY", value_hint = ValueHint::FilePath)]
    pub against: Vec<Source>,

    /// Check staged files instead of the working tree.
    #[arg(long)]
    pub staged: bool,

    /// Add missing reservations and null defaults.
    #[arg(long)]
    pub fix: bool,

    #[command(flatten)]
    pub comparison: ComparisonArgs,

    /// text (default), short, markdown, json, github, gitlab, sarif, junit or broker.
    #[arg(long, default_value = "text", ignore_case = true, value_parser = one_of::<Format>())]
    #[arg(hide_default_value = true, hide_possible_values = true, help_heading = OUTPUT)]
    pub format: Format,

    /// Also write a report to a file: sarif=FILE.
    #[arg(long, value_name = "FORMAT=FILE", value_parser = ReportFile::<Format>::parse)]
    #[arg(hide_short_help = true, help_heading = OUTPUT)]
    pub report: Vec<ReportFile<Format>>,

    #[command(flatten)]
    pub output: OutputArgs,

    /// Act as a Pulsar broker: test, register or consume.
    ///
    /// Needs the registered versions, such as --against pulsar:TOPIC.
    #[arg(long = "as", ignore_case = true, value_parser = one_of::<Operation>())]
    #[arg(hide_possible_values = true, hide_short_help = true, help_heading = REGISTRIES)]
    pub operation: Option<Operation>,

    /// The broker's checker: advanced (default) or root-name.
    #[arg(long, ignore_case = true, value_parser = one_of::<Checker>(), help_heading = REGISTRIES)]
    #[arg(hide_possible_values = true, hide_short_help = true)]
    pub checker: Option<Checker>,

    /// With --as register: reject new schemas.
    #[arg(long, hide_short_help = true, help_heading = REGISTRIES)]
    pub no_auto_update: bool,
}

impl CheckArgs {
    /// Converts the arguments that mirror `protoward.toml` keys to the top settings layer.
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

    /// Returns the arguments with which `accept` repeats this check, or `None` if it cannot.
    pub fn for_accept(&self) -> Option<Vec<String>> {
        if self.comparison.no_config
            || self.proposed.contains(&Source::Stdin)
            || self.against.contains(&Source::Stdin)
        {
            return None;
        }

        // In `h/v2.avsc --against h/*`, list only the compared versions. With the `./` below, the checked
        // path would no longer be dropped from the glob.
        let mut against = self.against.clone();
        if let ([proposed], None) = (&self.proposed[..], self.operation)
            && let Some(series) = in_version_order(&against)
            && let Some(end @ 1..) = series.iter().position(|version| version == proposed)
        {
            against = series[..end].to_vec();
        }

        let words = chain!(
            // `accept` would take the name of a baseline for an element.
            self.proposed.iter().map(|source| match source {
                Source::Path(path) if against.contains(source) && path.is_relative() =>
                    format!("./{source}"),
                _ => source.to_string(),
            }),
            (!against.is_empty()).then(|| "--against".to_owned()),
            against.iter().map(ToString::to_string),
            self.verdict_options()
        );
        Some(words.collect())
    }

    /// Spells a check of other `operands` with the same options.
    pub fn suggest<'a>(&self, operands: impl IntoIterator<Item = &'a str>) -> CommandLine {
        let reports = self
            .report
            .iter()
            .map(|file| format!("{}={}", file.format, file.path.display()));
        let format = (self.format != Format::Text).then_some(self.format);
        let words = chain!(
            operands.into_iter().map(str::to_owned),
            self.verdict_options(),
            self.fix.then(|| "--fix".to_owned()),
            option("--format", format),
            option("--report", reports),
            option(
                "--output",
                self.output.file.iter().map(|path| path.display())
            ),
        );
        CommandLine::protoward(["check"]).with(words)
    }

    /// Spells the options that determine the verdict.
    fn verdict_options(&self) -> impl Iterator<Item = String> {
        // After a failed `git commit -a`, only the working tree still has the changes.
        let environment = self.comparison.reading.inputs().environment;
        let is_staged = self.staged && !environment.has_temporary_index();
        chain!(
            is_staged.then(|| "--staged".to_owned()),
            self.comparison.to_words(),
            option("--as", self.operation),
            option("--checker", self.checker),
            self.no_auto_update.then(|| "--no-auto-update".to_owned()),
        )
    }

    /// Whether `--format` or any `--report` selects `format`.
    pub fn writes(&self, format: Format) -> bool {
        self.format == format || self.report.iter().any(|file| file.format == format)
    }
}

/// Accept intentional breaks.
///
/// Records the errors that `check` reports for the same arguments in a new file under .protoward/,
/// then reruns the check. Only those exact changes are accepted, on this branch and in the next
/// release. Reports still show them, along with the reason.
#[derive(Debug, Args)]
pub struct AcceptArgs {
    /// Why the breaks are intended, for reviewers.
    #[arg(long, value_name = "TEXT", value_parser = parse_reason)]
    pub reason: NonBlank,

    #[command(flatten)]
    pub check: CheckArgs,
}

/// Rewords the help for the positional arguments inherited from `check`, which usually name
/// declarations in `accept`.
fn describe_as_elements(argument: Arg) -> Arg {
    argument
        .value_name("ELEMENT")
        .help("Accept only these elements: shop.Order.id")
        .long_help(
            "Accept only findings for these declarations, such as shop.Order.id. `*` matches \
             any text.\n\n\
             Warnings and undecided findings are only accepted when named explicitly. Files, \
             directories and subjects select the inputs to check.",
        )
}

/// Check compatibility across a schema's history.
///
/// Checks each version as if it were proposed after the earlier ones, and shows which strategies
/// the history satisfies.
///
/// The grid covers the latest 25 versions, or 150 in HTML. Older versions are compared with their
/// neighbors, and with others as far as the conclusions need it. JSON, --verbose and a transitive
/// strategy need all pairs, which can take minutes for hundreds of versions.
#[derive(Debug, Args)]
#[command(after_long_help = examples::help("audit"))]
pub struct AuditArgs {
    /// Versions from oldest to newest, or a directory. By default, each declared or found history.
    ///
    /// A history directory contains one file or subdirectory per version, ordered by number or
    /// date: `1.proto`, `v2/`, `order-2024-03-01.proto`. Each history below a directory is audited
    /// separately. A tracked file stands for the commits that changed it.
    ///
    /// In git, a branch or tag is one version. `A..B` is A and every later commit up to B that
    /// changed a schema, and `v*` is all matching tags in version order. `git:v*:PATH` selects one
    /// path.
    ///
    /// `pulsar:TOPIC` and `confluent:SUBJECT` fetch the versions from a live registry. Pass
    /// several, or a pattern such as 'pulsar:shop/prod/*', to get a table of the topics or subjects
    /// with problems.
    #[arg(value_hint = ValueHint::AnyPath)]
    pub history: Vec<Source>,

    #[command(flatten)]
    pub comparison: ComparisonArgs,

    /// Output format.
    ///
    /// html produces a self-contained page with the findings for each pair of versions.
    #[arg(long, default_value = "text", ignore_case = true, value_parser = one_of::<AuditFormat>())]
    #[arg(help_heading = OUTPUT)]
    pub format: AuditFormat,

    /// Also write a report to a file: html=FILE.
    ///
    /// Supports the same formats as --format. Can be repeated.
    #[arg(long, value_name = "FORMAT=FILE", value_parser = ReportFile::<AuditFormat>::parse)]
    #[arg(help_heading = OUTPUT)]
    pub report: Vec<ReportFile<AuditFormat>>,

    #[command(flatten)]
    pub output: OutputArgs,
}

impl AuditArgs {
    /// Whether `--format` or any `--report` selects `format`.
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
    #[arg(help_heading = OUTPUT)]
    pub format: InspectFormat,

    #[command(flatten)]
    pub output: OutputArgs,
}

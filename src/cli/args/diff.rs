//! Arguments of `diff`. Doc comments here become help text.

use clap::{Args, ValueHint};

use super::shared::{ComparisonArgs, OutputArgs};
use super::values::one_of;
use crate::cli::examples;
use crate::output::changelog::ChangelogFormat;
use crate::source::Source;

/// Print a changelog of two versions.
///
/// Lists breaking changes, removals, additions and deprecations, for example for release notes.
/// Breaking changes do not affect the exit code; use `check` for that.
#[derive(Debug, Args)]
#[command(after_long_help = examples::help("diff"))]
#[command(mut_arg("deny", |argument| argument.hide(true)))]
#[command(mut_arg("quiet", |argument| argument.help("Suppress notes")))]
#[command(mut_arg("verbose", |argument| argument.help("List every declaration, without grouping")))]
pub struct DiffArgs {
    /// The old file, directory or revision, or a range: A..B.
    ///
    /// Defaults to the baseline of `check`. `REF:PATH` and `A..B:PATH` select a path in git.
    #[arg(value_hint = ValueHint::AnyPath)]
    pub old: Option<Source>,

    /// The new file, directory, revision or subject.
    ///
    /// Defaults to the working tree.
    #[arg(value_hint = ValueHint::AnyPath)]
    pub new: Option<Source>,

    /// Output format.
    #[arg(long, default_value = "text", ignore_case = true, value_parser = one_of::<ChangelogFormat>())]
    pub format: ChangelogFormat,

    #[command(flatten)]
    pub comparison: ComparisonArgs,

    #[command(flatten)]
    pub output: OutputArgs,
}

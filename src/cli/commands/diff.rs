//! `protoward diff`: prints the findings of a check as a changelog.

use std::path::Path;

use super::reports::{announce_file, ensure_no_usage_error, print_report_details};
use crate::cli::args::DiffArgs;
use crate::cli::terminal::print_note;
use crate::cli::{files, run};
use crate::model::Verdict;
use crate::output::{Format, ReportView, changelog, headline};
use crate::source::Source;

/// Runs `protoward diff`. Only invalid inputs affect the exit code.
pub fn run(args: &DiffArgs) -> anyhow::Result<Verdict> {
    let report = run::diff(args)?;
    let view = ReportView::Check(&report);
    ensure_no_usage_error(view)?;

    let output_file = args.output.file.as_deref();
    let mut input_files = report.inputs.files.clone();
    let arguments = args.old.iter().chain(&args.new);
    input_files.extend(arguments.filter_map(Source::path).map(Path::to_owned));
    files::reject_overwrite(output_file.as_slice(), &input_files)?;

    print_report_details(view, Format::Text, &args.output);
    if !args.output.quiet {
        for note in view.all_notes() {
            print_note(&note);
        }
    }
    let text = changelog::render(&report, args.format, args.output.result_style());
    files::write(output_file, &text, args.format.into())?;
    announce_file(&args.output, || headline(view));

    if report.all_errors().next().is_some() {
        return Ok(Verdict::Invalid);
    }
    Ok(Verdict::Compatible)
}

//! Resolves command-line revisions given without a `git:` prefix, before the command runs.

use anyhow::{anyhow, bail};

use super::projects::is_subject;
use crate::cli::args::{CheckArgs, Command};
use crate::model::InputError;
use crate::shell::CommandLine;
use crate::source::NameResolver;
use crate::source::name_or_head;
use crate::vfs::Revision;

/// Converts each path argument that names a git revision to a git source. Fails if a name is
/// ambiguous.
pub fn resolve_revisions(command: &mut Command) -> anyhow::Result<()> {
    match command {
        Command::Check(args) => {
            resolve_against(args)?;
            resolve_proposed(args)?;
        }
        Command::Accept(args) => resolve_against(&mut args.check)?,
        Command::Audit(args) => {
            let resolver = NameResolver::new(&args.comparison.reading.inputs(), &[]);
            args.history = resolver.resolve_all(&args.history).map_err(usage_error)?;
        }
        _ => {}
    }
    Ok(())
}

fn resolve_against(args: &mut CheckArgs) -> anyhow::Result<()> {
    let mut inputs = args.comparison.reading.inputs();
    inputs.staged = args.staged;
    let resolver = NameResolver::new(&inputs, &args.proposed);
    args.against = resolver.resolve_all(&args.against).map_err(usage_error)?;
    Ok(())
}

/// Resolves revisions among the positional arguments of `check`. Paths and subject names take
/// precedence, so that `check proto` works even if a branch is named `proto`.
fn resolve_proposed(args: &mut CheckArgs) -> anyhow::Result<()> {
    let inputs = args.comparison.reading.inputs();
    let resolver = NameResolver::new(&inputs, &[]);
    for (index, source) in args.proposed.clone().iter().enumerate() {
        if source
            .path()
            .is_none_or(|path| path.symlink_metadata().is_ok())
        {
            continue;
        }
        let in_git = resolver.resolve(source).map_err(usage_error)?;
        if in_git == *source
            || is_subject(source, &args.comparison, &inputs).map_err(usage_error)?
        {
            continue;
        }

        // `check main` would compare main with itself, and pass.
        // A merge base is left to `refusals`, because a `git:` prefix would not repair it.
        if args.against.is_empty() && !matches!(in_git.revision(), Some(Revision::MergeBase(..))) {
            let name = source.to_string();
            if let Some(Revision::Range(old, new)) = in_git.bare_revision() {
                let check = args.suggest([name_or_head(new), "--against", name_or_head(old)]);
                let diff = CommandLine::protoward(["diff", &name]);
                bail!("`{name}` is a range: run `{check}`, or `{diff}`");
            }
            let others = args.proposed.iter().filter(|other| *other != source);
            let others: Vec<String> = others.map(ToString::to_string).collect();
            let compare = args.suggest(
                others
                    .iter()
                    .map(String::as_str)
                    .chain(["--against", &name]),
            );
            let check = args.suggest([&*format!("git:{name}")]);
            bail!(
                "`{name}` is a revision: compare with it using `{compare}`, or check it using `{check}`"
            );
        }
        args.proposed[index] = in_git;
    }
    Ok(())
}

fn usage_error(error: InputError) -> anyhow::Error {
    match error.help {
        Some(help) => anyhow!("{}: {help}", error.message),
        None => anyhow!(error.message),
    }
}

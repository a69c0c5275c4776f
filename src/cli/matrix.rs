//! `protoward matrix`: shows which versions can read which others. Incompatible versions do not change the exit code.

use super::args::{Matrix as Args, TextOrJson};
use super::history::{self, History};
use super::{Streams, Terminal, usage_error};
use crate::exit::Exit;
use crate::history::matrix::Matrix;
use crate::history::{Strategy, Verdict, Versions};
use crate::report::matrix::{write, write_json};
use crate::source::InputError;

/// The time grows with the square of this number, because all pairs of versions are compared.
const MAX_VERSIONS: usize = 10_000;

pub(super) fn run(Args { history: args }: &Args, streams: &mut Streams<'_>, terminal: Terminal) -> Exit {
    let (mut history, reading) = match History::from_args(args, streams.stdin) {
        Ok(input) => input,
        Err(message) => return usage_error(&message, streams),
    };
    let count = history.versions.len();
    if count > MAX_VERSIONS {
        let message = format!("too many versions: {count}, the maximum is {MAX_VERSIONS}");
        return usage_error(&message, streams);
    }
    history.add_avro_notes(Strategy::Full);
    let versions = Versions::of_each(&history.versions, &args.root, args.contract, args.encoding);
    let matrices: Vec<Matrix> = versions.iter().map(Matrix::new).collect();
    let unread: Vec<InputError> = history.errors.iter().flat_map(InputError::each).collect();
    let mut errors: Vec<&InputError> = Vec::new();
    for error in versions.iter().flat_map(|versions| &versions.errors).chain(&unread) {
        if !errors.iter().any(|known| known.is_same(error)) {
            errors.push(error);
        }
    }
    let mut result = Vec::new();
    // Writing to memory cannot fail.
    let _ = match args.format {
        TextOrJson::Text => write(&matrices, &history.notes, args.output.style(terminal), &mut result),
        TextOrJson::Json => write_json(&matrices, &history.notes, &errors, &mut result),
    };
    let exit = exit(&matrices, !errors.is_empty());
    history::write(&result, &reading, &errors, exit, args, streams, terminal)
}

/// If nothing could be compared, errors take precedence over undecided comparisons.
fn exit(matrices: &[Matrix], has_errors: bool) -> Exit {
    let has = |verdict| matrices.iter().any(|matrix| matrix.has(Some(verdict)));
    let is_compared = has(Verdict::Compatible) || has(Verdict::Incompatible);
    match has(Verdict::Undecided) {
        true if is_compared || !has_errors => Exit::Undecided,
        _ if has_errors => Exit::Usage,
        _ => Exit::Compatible,
    }
}

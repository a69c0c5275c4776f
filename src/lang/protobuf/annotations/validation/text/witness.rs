//! Formats the strings found by a search.

use itertools::Itertools;

use crate::lang::protobuf::annotations::options::OptionValue;
use crate::lang::protobuf::annotations::validation::domain::Domain;
use crate::lang::text::{LetterRun, Witness};

/// The longest run of one character to print in full. Longer runs are printed as a count.
const MAX_REPEATED: u64 = 24;

/// Returns the encoded string, or `None` if a run is too long to expand.
pub fn short_bytes(witness: &Witness) -> Option<Vec<u8>> {
    let is_short = witness.runs().iter().all(|run| run.count <= MAX_REPEATED);
    is_short.then(|| witness.bytes())
}

/// Formats the string for an example: `"ab"`, `a string of 81 characters`, or `"ab" + 79 × "c"`.
pub fn show(witness: &Witness, domain: Domain) -> String {
    if let [run] = witness.runs()
        && run.count > MAX_REPEATED
        && run.letter.character == 'a'
    {
        return match domain {
            Domain::Bytes => format!("a value of {} bytes", run.count),
            _ => format!("a string of {} characters", run.count),
        };
    }

    let are_short = |one: &LetterRun, next: &LetterRun| one.count.max(next.count) <= MAX_REPEATED;
    let pieces = witness.runs().chunk_by(are_short);
    pieces.map(|piece| show_piece(witness, piece)).join(" + ")
}

/// Formats a piece of the string: either one long run of a repeated character or a sequence of
/// short runs.
fn show_piece(witness: &Witness, runs: &[LetterRun]) -> String {
    match runs {
        [run] if run.count > MAX_REPEATED => {
            let once = LetterRun { count: 1, ..*run };
            let quoted = OptionValue::Text(witness.encode(&[once]));
            format!("{} × {quoted}", run.count)
        }
        _ => OptionValue::Text(witness.encode(runs)).to_string(),
    }
}

//! Represents and formats the strings found by a search.

use itertools::Itertools;

use super::Encoding;
use super::alphabet::Letter;
use crate::lang::protobuf::annotations::options::OptionValue;
use crate::lang::protobuf::annotations::validation::domain::Domain;

/// The longest run of one character to print in full. Longer runs are printed as a count.
const MAX_REPEATED: u64 = 24;

/// A string found by a search. Run-length encoded, because it can be millions of characters long.
#[derive(Debug)]
pub struct Witness {
    encoding: Encoding,
    runs: Vec<LetterRun>,
}

#[derive(Debug)]
struct LetterRun {
    letter: Letter,
    count: u64,
}

impl Witness {
    pub fn new(encoding: Encoding) -> Self {
        Self {
            encoding,
            runs: Vec::new(),
        }
    }

    /// Appends `count` copies of `letter`.
    pub fn push(&mut self, letter: Letter, count: u64) {
        match self.runs.last_mut() {
            Some(last) if last.letter.character == letter.character => last.count += count,
            _ => self.runs.push(LetterRun { letter, count }),
        }
    }

    /// Iterates over the characters, once per run.
    pub fn characters(&self) -> impl Iterator<Item = char> {
        self.runs.iter().map(|run| run.letter.character)
    }

    /// Returns the number of strings that the rules cannot distinguish from this string, including
    /// the string itself.
    pub fn variant_count(&self) -> u64 {
        let mut variants: u64 = 1;
        for run in &self.runs {
            let count = u32::try_from(run.count).unwrap_or(u32::MAX);
            variants = variants.saturating_mul(run.letter.group_size.saturating_pow(count));
        }
        variants
    }

    /// Returns the encoded string, or `None` if a run is too long to expand.
    pub fn bytes(&self) -> Option<Vec<u8>> {
        if self.runs.iter().any(|run| run.count > MAX_REPEATED) {
            return None;
        }
        Some(self.encode(&self.runs))
    }

    /// Formats the string for an example: `"ab"`, `a string of 81 characters`, or `"ab" + 79 ×
    /// "c"`.
    pub fn show(&self, domain: Domain) -> String {
        if let [run] = &self.runs[..]
            && run.count > MAX_REPEATED
            && run.letter.character == 'a'
        {
            return match domain {
                Domain::Bytes => format!("a value of {} bytes", run.count),
                _ => format!("a string of {} characters", run.count),
            };
        }

        let are_short =
            |one: &LetterRun, next: &LetterRun| one.count.max(next.count) <= MAX_REPEATED;
        let pieces = self.runs.chunk_by(are_short);
        pieces.map(|piece| self.show_piece(piece)).join(" + ")
    }

    /// Formats a piece of the string: either one long run of a repeated character or a sequence of
    /// short runs.
    fn show_piece(&self, runs: &[LetterRun]) -> String {
        match runs {
            [run] if run.count > MAX_REPEATED => {
                let once = LetterRun { count: 1, ..*run };
                let quoted = OptionValue::Text(self.encode(&[once]));
                format!("{} × {quoted}", run.count)
            }
            _ => OptionValue::Text(self.encode(runs)).to_string(),
        }
    }

    fn encode(&self, runs: &[LetterRun]) -> Vec<u8> {
        let mut text = String::new();
        for run in runs {
            text.extend((0..run.count).map(|_| run.letter.character));
        }
        self.encoding.encode(text)
    }
}

//! Represents the strings found by a search.

use super::Encoding;
use super::alphabet::Letter;

/// A string found by a search. Run-length encoded, because it can be millions of characters long.
#[derive(Debug)]
pub struct Witness {
    encoding: Encoding,
    runs: Vec<LetterRun>,
}

#[derive(Debug)]
pub struct LetterRun {
    pub letter: Letter,
    pub count: u64,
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

    /// Returns the encoded string. Its [runs](Self::runs) tell whether it fits in memory.
    pub fn bytes(&self) -> Vec<u8> {
        self.encode(&self.runs)
    }

    /// Encodes a piece of the string.
    pub fn encode(&self, runs: &[LetterRun]) -> Vec<u8> {
        let mut text = String::new();
        for run in runs {
            text.extend((0..run.count).map(|_| run.letter.character));
        }
        self.encoding.encode(text)
    }

    pub fn runs(&self) -> &[LetterRun] {
        &self.runs
    }
}

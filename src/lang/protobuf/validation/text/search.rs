//! Finds a short string that matches some patterns, does not match others, and has a given size.
//!
//! The search is breadth-first, and follows the automata of all patterns at once. Two strings that
//! lead to the same states have the same future, so it ends even though there is no longest string.

use std::ops::RangeInclusive;

use foldhash::HashMap;
use regex_syntax::hir::Hir;

use super::Encoding;
use super::alphabet::{self, Letter};
use super::automaton::{Automaton, MatchState};
use super::witness::Witness;
use crate::lang::protobuf::validation::budget::{Budget, Undecidable};

/// The most bytes that a character has in UTF-8.
const MAX_WIDTH: u64 = 4;

/// The size of the largest message. No string is longer.
const MAX_BYTES: u64 = 1 << 31;

/// How many characters before the least size a leap ends. They leave room for a suffix.
const LEAP_MARGIN: u64 = 32;

/// The work of remembering a string.
const STEPS_PER_STRING: usize = 4;

/// How many bytes of a new state of an automaton make each letter one step more expensive.
const STATE_BYTES_PER_STEP: usize = 64;

/// What a string must be like.
pub struct TextQuery {
    /// How its characters become bytes.
    pub encoding: Encoding,
    /// The patterns that it must match, or must not match.
    pub conditions: Vec<TextCondition>,
    /// How many characters it may have.
    pub characters: RangeInclusive<u64>,
    /// How many bytes it may have.
    pub bytes: RangeInclusive<u64>,
}

/// A pattern, and whether it has to match.
pub struct TextCondition {
    /// It may match anywhere, unless it is anchored.
    pub pattern: Hir,
    /// If not, it must match nowhere.
    pub must_match: bool,
}

impl TextQuery {
    /// Returns the query for any string but the empty one.
    pub fn not_empty(encoding: Encoding) -> Self {
        Self {
            encoding,
            conditions: Vec::new(),
            characters: 1..=MAX_BYTES,
            bytes: 1..=MAX_BYTES,
        }
    }

    /// Returns such a string, or `None` if there certainly is none.
    pub fn find(&self, budget: &mut Budget) -> Result<Option<Witness>, Undecidable> {
        self.find_among(|_| true, budget)
    }

    /// Like [`Self::find`], but it prefers a longer string to one with odd characters.
    pub fn find_readable(&self, budget: &mut Budget) -> Result<Option<Witness>, Undecidable> {
        let Some(shortest) = self.find(budget)? else {
            return Ok(None);
        };

        let is_plain: fn(char) -> bool = |c| matches!(c, ' '..='~');
        let is_visible: fn(char) -> bool = |c| !c.is_control();
        for is_readable in [is_plain, is_visible] {
            if shortest.characters().all(is_readable) {
                break;
            }
            if let Ok(Some(readable)) = self.find_among(is_readable, budget) {
                return Ok(Some(readable));
            }
        }
        Ok(Some(shortest))
    }

    /// Like [`Self::find`], but it only tries the characters for which `is_allowed` is true.
    fn find_among(
        &self,
        is_allowed: fn(char) -> bool,
        budget: &mut Budget,
    ) -> Result<Option<Witness>, Undecidable> {
        // If no characters at all can meet both limits for the size, the answer costs no budget.
        if !self.has_possible_size(MAX_WIDTH) {
            return Ok(None);
        }
        budget.with_limit_of_one_search(|budget| self.search(is_allowed, budget))
    }

    /// Chooses one allowed character for each group that the patterns treat alike, and tries the
    /// strings that are made of these.
    fn search(
        &self,
        is_allowed: fn(char) -> bool,
        budget: &mut Budget,
    ) -> Result<Option<Witness>, Undecidable> {
        let patterns = self.conditions.iter().map(|condition| &condition.pattern);
        let mut letters = alphabet::letters(patterns.clone(), self.encoding, budget)?;
        letters.retain(|letter| is_allowed(letter.character));

        // The allowed characters may be too narrow to make enough bytes.
        let widest = letters.iter().map(|letter| letter.width).max();
        if !self.has_possible_size(widest.unwrap_or(0)) {
            return Ok(None);
        }

        let automata = patterns.map(|pattern| Automaton::new(pattern, budget));
        let search = TextSearch {
            query: self,
            automata: automata.collect::<Result<_, _>>()?,
            strings: Vec::new(),
            seen: HashMap::default(),
        };
        search.run(&letters, budget)
    }

    /// Whether some string has both an allowed number of characters and an allowed number of bytes,
    /// if each character has from one to `widest` bytes.
    fn has_possible_size(&self, widest: u64) -> bool {
        !self.characters.is_empty()
            && !self.bytes.is_empty()
            && self.characters.start() <= self.bytes.end()
            && *self.bytes.start() <= self.characters.end() * widest
    }
}

/// The two sizes of a string.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
struct TextSize {
    characters: u64,
    bytes: u64,
}

impl TextSize {
    fn fits_in(self, other: Self) -> bool {
        self.characters <= other.characters && self.bytes <= other.bytes
    }
}

/// A string that the search has reached.
struct ReachedText {
    /// How it was made. `None` for the empty string.
    origin: Option<Appended>,
    size: TextSize,
    /// The state of each automaton.
    states: Vec<MatchState>,
}

/// An earlier string, and what was added to its end.
#[derive(Clone, Copy)]
struct Appended {
    /// The index in [`TextSearch::strings`].
    parent: usize,
    letter: Letter,
    count: u64,
}

/// What decides which endings make a string acceptable, apart from the greatest sizes.
#[derive(PartialEq, Eq, Hash)]
struct Prospect {
    states: Vec<MatchState>,
    /// How much it lacks to the least sizes.
    missing: TextSize,
}

/// One search in progress.
struct TextSearch<'q> {
    query: &'q TextQuery,
    /// One for each condition.
    automata: Vec<Automaton>,
    /// The strings that were reached. This is also the queue of those to continue.
    strings: Vec<ReachedText>,
    /// The sizes of these strings. Among those with the same prospect, only smaller ones help.
    seen: HashMap<Prospect, Vec<TextSize>>,
}

impl TextSearch<'_> {
    /// Starts with the empty string, and appends each letter to each string that it has reached.
    /// Returns the first one that meets the query, or `None` if no new string is left.
    fn run(
        mut self,
        letters: &[Letter],
        budget: &mut Budget,
    ) -> Result<Option<Witness>, Undecidable> {
        let states = self.automata.iter_mut().map(Automaton::start);
        self.strings.push(ReachedText {
            origin: None,
            size: TextSize::default(),
            states: states.collect::<Result<_, _>>()?,
        });

        let mut current = 0;
        while current < self.strings.len() {
            if self.is_acceptable(current)? {
                return Ok(Some(self.witness(current)));
            }

            // Large states take long to build, and every letter is tried on each of them.
            let memory_before = self.memory_usage();
            for &letter in letters {
                self.continue_with(current, letter, budget)?;
            }
            let growth = self.memory_usage().saturating_sub(memory_before);
            budget.spend(letters.len() * (self.automata.len() + growth / STATE_BYTES_PER_STEP))?;
            current += 1;
        }
        Ok(None)
    }

    fn memory_usage(&self) -> usize {
        self.automata.iter().map(Automaton::memory_usage).sum()
    }

    fn missing(&self, size: TextSize) -> TextSize {
        let TextQuery {
            characters, bytes, ..
        } = self.query;
        TextSize {
            characters: characters.start().saturating_sub(size.characters),
            bytes: bytes.start().saturating_sub(size.bytes),
        }
    }

    fn is_acceptable(&mut self, index: usize) -> Result<bool, Undecidable> {
        let string = &self.strings[index];
        if self.missing(string.size) != TextSize::default() {
            return Ok(false);
        }
        for (number, condition) in self.query.conditions.iter().enumerate() {
            let is_match = self.automata[number].matches_at_end(string.states[number])?;
            if is_match != condition.must_match {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Adds a letter to the string with the index `parent`, unless that violates a condition.
    fn continue_with(
        &mut self,
        parent: usize,
        letter: Letter,
        budget: &mut Budget,
    ) -> Result<(), Undecidable> {
        let string = &self.strings[parent];
        let mut states = Vec::with_capacity(self.automata.len());
        for (number, condition) in self.query.conditions.iter().enumerate() {
            let state = self.automata[number].next(string.states[number], letter.character)?;
            if state == MatchState::Settled(!condition.must_match) {
                return Ok(());
            }
            states.push(state);
        }

        // The least size may be in the millions. A letter that changes no state can be repeated at
        // will, so the search also adds it many times at once, up to nearly that size.
        let missing = self.missing(string.size);
        let needed = missing.characters.max(missing.bytes.div_ceil(letter.width));
        let appended = Appended {
            parent,
            letter,
            count: 1,
        };
        if states == string.states && needed > LEAP_MARGIN + 1 {
            let leap = Appended {
                count: needed - LEAP_MARGIN,
                ..appended
            };
            self.add(leap, states.clone(), budget)?;
        }
        self.add(appended, states, budget)
    }

    /// Remembers a string, unless it is too long or an earlier one is at least as good.
    fn add(
        &mut self,
        appended: Appended,
        states: Vec<MatchState>,
        budget: &mut Budget,
    ) -> Result<(), Undecidable> {
        let before = self.strings[appended.parent].size;
        let size = TextSize {
            characters: before.characters + appended.count,
            bytes: before.bytes + appended.count * appended.letter.width,
        };
        if size.characters > *self.query.characters.end() || size.bytes > *self.query.bytes.end() {
            return Ok(());
        }

        let prospect = Prospect {
            states: states.clone(),
            missing: self.missing(size),
        };
        // An earlier string with the same prospect that is no larger can take every ending that
        // this one can take.
        let earlier_sizes = self.seen.entry(prospect).or_default();
        budget.spend(1 + earlier_sizes.len())?;
        if earlier_sizes.iter().any(|earlier| earlier.fits_in(size)) {
            return Ok(());
        }
        earlier_sizes.push(size);

        self.strings.push(ReachedText {
            origin: Some(appended),
            size,
            states,
        });
        budget.spend(STEPS_PER_STRING)
    }

    fn witness(&self, mut index: usize) -> Witness {
        let mut steps = Vec::new();
        while let Some(appended) = self.strings[index].origin {
            steps.push(appended);
            index = appended.parent;
        }

        let mut witness = Witness::new(self.query.encoding);
        for appended in steps.iter().rev() {
            witness.push(appended.letter, appended.count);
        }
        witness
    }
}

//! Finds a short string within given size limits that matches some patterns but not others.
//!
//! The search is breadth-first and runs the automata for all patterns in lockstep. Strings that
//! reach the same states accept the same suffixes, so the search terminates even though there are
//! infinitely many strings.

use std::ops::RangeInclusive;

use foldhash::HashMap;
use regex_syntax::hir::Hir;

use super::Encoding;
use super::alphabet::{self, Letter};
use super::automaton::{Automaton, MatchState};
use super::budget::{Budget, Undecidable};
use super::witness::Witness;

/// The maximum length of a UTF-8 character, in bytes.
const MAX_WIDTH: u64 = 4;

/// The maximum message size, which also bounds the length of a string.
const MAX_BYTES: u64 = 1 << 31;

/// When the search repeats a character to approach the minimum size, it stops this many characters
/// short, to leave room for a suffix.
const LEAP_MARGIN: u64 = 32;

/// The cost of recording a string that the search has reached, in budget steps.
const STEPS_PER_STRING: usize = 4;

/// The growth of the automata's state caches, in bytes, that adds one budget step to the cost of
/// each letter tried.
const STATE_BYTES_PER_STEP: usize = 64;

/// The constraints for a string search.
pub struct TextQuery {
    pub encoding: Encoding,
    pub conditions: Vec<TextCondition>,
    /// The allowed length in characters.
    pub characters: RangeInclusive<u64>,
    /// The allowed length in bytes.
    pub bytes: RangeInclusive<u64>,
}

/// A pattern, and whether it has to match.
pub struct TextCondition {
    /// The pattern, which matches anywhere in the string unless anchored.
    pub pattern: Hir,
    /// If `false`, the pattern must not match.
    pub must_match: bool,
}

impl TextQuery {
    /// Creates a query for any non-empty string.
    pub fn not_empty(encoding: Encoding) -> Self {
        Self {
            encoding,
            conditions: Vec::new(),
            characters: 1..=MAX_BYTES,
            bytes: 1..=MAX_BYTES,
        }
    }

    /// Returns a string that satisfies the query, or `None` if there provably is none.
    pub fn find(&self, budget: &mut Budget) -> Result<Option<Witness>, Undecidable> {
        self.find_among(|_| true, budget)
    }

    /// Like [`Self::find`], but prefers printable characters, even if the result is longer.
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

    /// Like [`Self::find`], but only tries characters accepted by `is_allowed`.
    fn find_among(
        &self,
        is_allowed: fn(char) -> bool,
        budget: &mut Budget,
    ) -> Result<Option<Witness>, Undecidable> {
        // Reject contradictory size limits without spending any budget.
        if !self.has_possible_size(MAX_WIDTH) {
            return Ok(None);
        }
        budget.with_limit_of_one_search(|budget| self.search(is_allowed, budget))
    }

    /// Runs the search using one allowed character from each equivalence class.
    fn search(
        &self,
        is_allowed: fn(char) -> bool,
        budget: &mut Budget,
    ) -> Result<Option<Witness>, Undecidable> {
        let patterns = self.conditions.iter().map(|condition| &condition.pattern);
        let mut letters = alphabet::letters(patterns.clone(), self.encoding, budget)?;
        letters.retain(|letter| is_allowed(letter.character));

        // The allowed characters may encode to too few bytes to reach the minimum byte length.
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

    /// Whether the character and byte limits can both be met using characters of at most `widest`
    /// bytes.
    fn has_possible_size(&self, widest: u64) -> bool {
        !self.characters.is_empty()
            && !self.bytes.is_empty()
            && self.characters.start() <= self.bytes.end()
            && *self.bytes.start() <= self.characters.end() * widest
    }
}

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
    /// The step that produced this string, or `None` for the empty string.
    origin: Option<Appended>,
    size: TextSize,
    /// The state of each automaton.
    states: Vec<MatchState>,
}

/// A search step that appends `count` copies of `letter` to an earlier string.
#[derive(Clone, Copy)]
struct Appended {
    /// The index in [`TextSearch::strings`].
    parent: usize,
    letter: Letter,
    count: u64,
}

/// The search state that determines which suffixes complete a string, ignoring maximum sizes.
#[derive(PartialEq, Eq, Hash)]
struct Prospect {
    states: Vec<MatchState>,
    /// The additional length needed to reach the minimum sizes.
    missing: TextSize,
}

struct TextSearch<'q> {
    query: &'q TextQuery,
    /// One automaton per condition.
    automata: Vec<Automaton>,
    /// The strings reached so far. Doubles as the work queue.
    strings: Vec<ReachedText>,
    /// The sizes of the strings that have reached each search state. A state is only worth
    /// revisiting with a smaller string.
    seen: HashMap<Prospect, Vec<TextSize>>,
}

impl TextSearch<'_> {
    /// Starting from the empty string, appends every letter to every string reached. Returns the
    /// first string that satisfies the query, or `None` once the search space is exhausted.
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

            // Large automaton states are slow to build, and every letter is tried on each state, so
            // include the automata's memory growth in the cost.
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

    /// Appends `letter` to the string at index `parent`, unless doing so violates a condition.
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

        // The minimum string size can be in the millions. A letter that leaves all automaton states
        // unchanged can be repeated freely, so also try appending enough copies to get just below
        // the minimum.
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

    /// Enqueues a string, unless it is too long or an earlier string is at least as good.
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
        // Skip this string if a string of equal or smaller size already reached the same search
        // state, since that string accepts all the same suffixes.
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

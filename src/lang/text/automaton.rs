//! Matches a pattern one character at a time, so that several patterns can run in lockstep.
//!
//! The automaton is a lazy DFA with a fixed memory limit.

use regex_automata::hybrid::LazyStateID;
use regex_automata::hybrid::dfa::{Cache, DFA};
use regex_automata::nfa::thompson::{self, WhichCaptures};
use regex_automata::util::start;
use regex_syntax::hir::Hir;

use super::budget::{Budget, Undecidable};

/// The memory limit for a compiled pattern and, separately, for its state cache.
const MAX_BYTES: usize = 2 << 20;

/// The number of bytes of compiled pattern that cost one step of the work budget.
const BYTES_PER_STEP: usize = 16;

/// The state of a match after consuming a prefix of the input.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum MatchState {
    /// Whether the pattern matches depends on the remaining input.
    Open(LazyStateID),
    /// Whether the pattern matches is already known, regardless of the remaining input.
    Settled(bool),
}

/// A pattern that matches anywhere in a string, unless it is anchored.
pub struct Automaton {
    dfa: DFA,
    cache: Cache,
}

impl Automaton {
    /// Compiles a pattern.
    pub fn new(pattern: &Hir, budget: &mut Budget) -> Result<Self, Undecidable> {
        let max_size = MAX_BYTES.min(budget.steps_left().saturating_mul(BYTES_PER_STEP));
        let config = thompson::Config::new()
            .which_captures(WhichCaptures::None)
            .nfa_size_limit(Some(max_size));
        let compiled = thompson::Compiler::new()
            .configure(config)
            .build_from_hir(pattern);
        let size = compiled
            .as_ref()
            .map_or(max_size, thompson::NFA::memory_usage);
        budget.spend(size / BYTES_PER_STEP)?;

        // A full cache must be an error, because clearing it would invalidate the state ids.
        let config = DFA::config()
            .cache_capacity(MAX_BYTES)
            .minimum_cache_clear_count(Some(0));
        let dfa = DFA::builder()
            .configure(config)
            .build_from_nfa(compiled.map_err(|_| Undecidable)?)
            .map_err(|_| Undecidable)?;
        let cache = dfa.create_cache();
        Ok(Self { dfa, cache })
    }

    /// Returns the state before the first character.
    pub fn start(&mut self) -> Result<MatchState, Undecidable> {
        let id = self.dfa.start_state(&mut self.cache, &start::Config::new());
        id.map(MatchState::Open).map_err(|_| Undecidable)
    }

    /// Returns the state after one more character.
    pub fn next(&mut self, state: MatchState, character: char) -> Result<MatchState, Undecidable> {
        let MatchState::Open(mut id) = state else {
            return Ok(state);
        };
        for byte in character.encode_utf8(&mut [0; 4]).bytes() {
            let next = self.dfa.next_state(&mut self.cache, id, byte);
            id = next.map_err(|_| Undecidable)?;
            if id.is_match() || id.is_dead() {
                return Ok(MatchState::Settled(id.is_match()));
            }
        }
        Ok(MatchState::Open(id))
    }

    /// Whether the pattern matches if the string ends in this state.
    pub fn matches_at_end(&mut self, state: MatchState) -> Result<bool, Undecidable> {
        match state {
            MatchState::Settled(is_match) => Ok(is_match),
            MatchState::Open(id) => {
                let last = self.dfa.next_eoi_state(&mut self.cache, id);
                Ok(last.map_err(|_| Undecidable)?.is_match())
            }
        }
    }

    /// Whether the pattern matches `text`.
    pub fn matches(&mut self, text: &str) -> Result<bool, Undecidable> {
        let mut state = self.start()?;
        for character in text.chars() {
            state = self.next(state, character)?;
        }
        self.matches_at_end(state)
    }

    /// Returns the size of the state cache, in bytes.
    pub fn memory_usage(&self) -> usize {
        self.cache.memory_usage()
    }
}

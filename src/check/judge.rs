//! How much a claim matters.
//!
//! Rules only say what a change means. The profile turns that into a level, and the settings have
//! the last word. Nothing else decides on a level.

use super::timeline::Timeline;
use crate::model::{Claim, Direction, Impact, Level, Profile, Rule};

impl Timeline<'_> {
    /// Returns the level of a claim if both directions are asked about.
    pub fn level<S>(&self, claim: &Claim<S>) -> Level {
        self.level_for(claim, &Direction::BOTH)
    }

    /// Returns the level of a claim that counts for the directions that are asked about.
    pub fn level_for<S>(&self, claim: &Claim<S>, asked: &[Direction]) -> Level {
        // An unfinished comparison is never lowered to a pass.
        if claim.is_undecided {
            return Level::Error;
        }
        self.apply_settings(claim.rule, self.level_in_profile(claim, asked))
    }

    /// Whether the profile makes a claim an error, whatever the settings say about its rule.
    pub fn is_break<S>(&self, claim: &Claim<S>, asked: &[Direction]) -> bool {
        claim.is_undecided || self.level_in_profile(claim, asked) == Level::Error
    }

    /// Returns the highest level that the claims of a rule can have.
    pub fn highest_level(&self, rule: &Rule) -> Level {
        self.apply_settings(rule, rule.levels.in_profile(self.profile))
    }

    fn level_in_profile<S>(&self, claim: &Claim<S>, asked: &[Direction]) -> Level {
        let level = claim.levels.in_profile(self.profile);
        if level != Level::Error {
            return level;
        }
        match self.profile {
            Profile::Wire if claim.impact == Some(Impact::None) => Level::Info,
            Profile::Pulsar if !is_rejected(claim, asked) => Level::Warning,
            _ => Level::Error,
        }
    }

    fn apply_settings(&self, rule: &Rule, level_in_profile: Level) -> Level {
        let level = self.subject.level_of(rule).unwrap_or(level_in_profile);
        if level == Level::Warning && self.subject.denies_warnings {
            return Level::Error;
        }
        level
    }
}

/// Whether a registry refuses a claim. Pulsar's broker knows nothing about responses, so it never
/// sees a claim that only counts because of them.
fn is_rejected<S>(claim: &Claim<S>, asked: &[Direction]) -> bool {
    claim.confluent_refusal.is_some()
        || (claim.pulsar_rejection.is_some() && claim.is_asked_directly(asked))
}

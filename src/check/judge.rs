//! How much a difference matters: the profile sets its level, and the settings may change that.

use super::timeline::Timeline;
use crate::model::{Claim, Impact, Level, Profile, Rule};

impl Timeline<'_> {
    /// The level of a difference in the profile.
    pub fn level_in_profile(&self, claim: &Claim<impl Sized>) -> Level {
        match (claim.levels.in_profile(self.profile), self.profile) {
            _ if claim.is_undecided => Level::Error,
            (Level::Error, Profile::Wire) if claim.impact == Some(Impact::None) => Level::Info,
            (Level::Error, Profile::Pulsar) if claim.rejection.is_none() => Level::Warning,
            (level, _) => level,
        }
    }

    /// The level of a difference. An unfinished comparison is never lowered to a pass.
    pub fn level(&self, claim: &Claim<impl Sized>) -> Level {
        if claim.is_undecided {
            return Level::Error;
        }
        self.configured(claim.rule, self.level_in_profile(claim))
    }

    /// Whether the profile alone makes a claim an error.
    pub fn is_break(&self, claim: &Claim<impl Sized>) -> bool {
        self.level_in_profile(claim) == Level::Error
    }

    /// The highest level that the differences of a rule can have.
    pub fn highest_level(&self, rule: &Rule) -> Level {
        self.configured(rule, rule.levels.in_profile(self.profile))
    }

    fn configured(&self, rule: &Rule, default: Level) -> Level {
        let own = self
            .subject
            .levels
            .iter()
            .rfind(|(known, _)| *known == rule);
        match own.map_or(default, |(_, level)| *level) {
            Level::Warning if self.subject.denies_warnings => Level::Error,
            level => level,
        }
    }
}

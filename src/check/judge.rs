//! How much a difference matters: the profile sets its level, and the settings may change that.

use super::timeline::Timeline;
use crate::model::{Difference, Impact, Level, Profile, Rule};

impl Timeline<'_> {
    /// The level of a difference in the profile. `is_rejected` says whether Pulsar's broker would reject it.
    pub fn level_in_profile(&self, difference: &Difference, is_rejected: bool) -> Level {
        match (difference.levels.in_profile(self.profile), self.profile) {
            _ if difference.is_undecided => Level::Error,
            (Level::Error, Profile::Wire) if difference.impact == Some(Impact::None) => Level::Info,
            (Level::Error, Profile::Pulsar) if !is_rejected => Level::Warning,
            (level, _) => level,
        }
    }

    /// The level of a difference. An unfinished comparison is never lowered to a pass.
    pub fn level(&self, difference: &Difference, is_rejected: bool) -> Level {
        if difference.is_undecided {
            return Level::Error;
        }
        self.configured(
            difference.rule,
            self.level_in_profile(difference, is_rejected),
        )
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

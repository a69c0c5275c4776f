//! Resolves the level of a violation from the profile and the settings.

use super::{Direction, Impact, Level, Profile, Rule, RuleClass, Violation};

/// The settings that determine levels.
#[derive(Clone, Debug)]
pub struct LevelPolicy {
    pub profile: Profile,
    /// Per-rule level overrides. The last entry for a rule wins.
    pub overrides: Vec<(&'static Rule, Level)>,
    /// Whether warnings are raised to errors.
    pub denies_warnings: bool,
    /// Whether the check gates a deployment, in which case no setting can override a registry
    /// rejection.
    pub gates_deployment: bool,
    /// Whether a type from a missing import leaves the check undecided if Pulsar's broker compares it.
    /// Unlike [`Self::gates_deployment`], this is false for a changelog, and for a Confluent subject.
    pub needs_compared_types: bool,
}

impl LevelPolicy {
    /// Returns the level that the user has set for a rule, if any.
    pub fn level_of(&self, rule: &Rule) -> Option<Level> {
        let (_, level) = self.overrides.iter().rfind(|(named, _)| *named == rule)?;
        Some(*level)
    }

    /// Whether the user has turned any rule off.
    pub fn turns_rules_off(&self) -> bool {
        self.overrides
            .iter()
            .any(|(rule, _)| self.level_of(rule) == Some(Level::Off))
    }

    /// Returns the level of a violation when both directions are checked.
    pub fn level<S>(&self, violation: &Violation<S>) -> Level {
        self.level_for(violation, &Direction::BOTH)
    }

    /// Returns the level of a violation when the strategy checks the `asked` directions.
    pub fn level_for<S>(&self, violation: &Violation<S>, asked: &[Direction]) -> Level {
        // No setting can lower the level of an incomplete comparison or a violation that blocks a
        // deployment.
        if violation.is_undecided || self.blocks_deployment(violation, asked) {
            return Level::Error;
        }
        self.apply_settings(violation.rule, self.level_in_profile(violation, asked))
    }

    /// Whether a violation fails the check regardless of rule levels and suppressions.
    pub fn blocks_deployment<S>(&self, violation: &Violation<S>, asked: &[Direction]) -> bool {
        self.gates_deployment && is_rejected(violation, asked)
    }

    /// Whether the profile treats a violation as an error, ignoring per-rule overrides.
    pub fn is_break<S>(&self, violation: &Violation<S>, asked: &[Direction]) -> bool {
        violation.is_undecided || self.level_in_profile(violation, asked) == Level::Error
    }

    /// Returns the level of a rule's own class, with the user's settings applied.
    ///
    /// A single violation can have another class, and so a higher level, such as one that shows harm.
    pub fn level_of_class(&self, rule: &Rule) -> Level {
        self.apply_settings(rule, rule.class.in_profile(self.profile))
    }

    /// Whether the profile or the user makes a rule an error.
    ///
    /// This ignores `denies_warnings`. Rules use the answer to decide what to report, and denying warnings
    /// must only raise the level of findings, not create new ones.
    pub fn enforces(&self, rule: &Rule) -> bool {
        let in_profile = rule.class.in_profile(self.profile);
        self.level_of(rule).unwrap_or(in_profile) == Level::Error
    }

    /// Whether a missing past leaves a check undecided, because `rule` could have found an error there.
    pub fn needs_past(&self, rule: &Rule) -> bool {
        let in_profile = RuleClass::Loss.in_profile(self.profile);
        self.level_of(rule).unwrap_or(in_profile) == Level::Error
    }

    fn level_in_profile<S>(&self, violation: &Violation<S>, asked: &[Direction]) -> Level {
        let level = violation.class.in_profile(self.profile);
        if level != Level::Error {
            return level;
        }
        match self.profile {
            _ if violation.pulsar_rejection.is_some() && is_rejected(violation, asked) => level,
            Profile::Wire if violation.impact == Some(Impact::None) => Level::Info,
            Profile::Pulsar if !is_rejected(violation, asked) => Level::Warning,
            _ => Level::Error,
        }
    }

    fn apply_settings(&self, rule: &Rule, level_in_profile: Level) -> Level {
        let level = self.level_of(rule).unwrap_or(level_in_profile);
        if level == Level::Warning && self.denies_warnings {
            return Level::Error;
        }
        level
    }
}

/// Whether a registry rejects the schema because of this violation.
///
/// An RPC response travels in the opposite direction to its request, so a forward violation in a response
/// also matters under `BACKWARD`. Pulsar's broker knows nothing about RPCs, and does not reject it.
fn is_rejected<S>(violation: &Violation<S>, asked: &[Direction]) -> bool {
    violation.confluent_rejection.is_some()
        || (violation.pulsar_rejection.is_some() && violation.is_asked_directly(asked))
}

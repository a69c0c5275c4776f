//! Suppresses findings that match an accepted break or `[[allow]]` entry, or that only affect
//! tests. Each of the three has a module, and this one applies them in order.

mod files;
mod accepted;
mod allowed;
mod exempt;

use std::path::Path;

use accepted::AcceptedBreaks;
use allowed::AllowEntries;
pub use allowed::suggest_allow_entry;
use exempt::affects_only_tests;

use super::allowed_paths::AllowedPaths;
use super::context::CheckContext;
use super::merge::{LeveledViolation, ViolationGroup};
use crate::model::rules::settings_changed;
use crate::model::{Acceptance, Level, Status, SuppressionKey};

/// The reason shown for findings in test and third-party directories.
const ONLY_FOR_TESTS: &str = "only files in test or third-party directories use it";

/// Finds the suppressions that apply to findings.
pub struct Suppressor<'a> {
    context: &'a CheckContext<'a>,
    pub accepted: AcceptedBreaks<'a>,
    allowed: AllowEntries<'a>,
}

/// The result of applying all suppressions to a finding.
pub struct SuppressionStatus<'g> {
    pub status: Status,
    /// The first unaccepted violation, if accept files cover the main violation but not all others.
    pub unaccepted: Option<LeveledViolation<'g>>,
}

impl<'a> Suppressor<'a> {
    pub fn new(context: &'a CheckContext<'a>, allowed_paths: &'a AllowedPaths) -> Self {
        Self {
            context,
            accepted: AcceptedBreaks::new(context),
            allowed: AllowEntries::new(context, allowed_paths),
        }
    }

    /// Determines whether a finding is suppressed: by accept files in `.protoward/`, by an allow
    /// entry, or because only tests use the declaration.
    pub fn status<'g>(
        &mut self,
        group: &ViolationGroup<'g>,
        suppression_key: &SuppressionKey,
    ) -> SuppressionStatus<'g> {
        let main = group.main();
        let mut suppression = SuppressionStatus {
            status: Status::Open,
            unaccepted: None,
        };
        if group.level() < Level::Warning {
            return suppression;
        }
        if main.violation.is_undecided {
            suppression.status = Status::Undecided;
        }
        if group.blocks_deployment() {
            return suppression;
        }

        // All violations must be accepted, possibly by a different accept file for each existing
        // version. The finding shows the reason given for the newest version.
        if let Some(accept_file) = self.accepted.accept_file_for(main, group) {
            let mut violations = group.errors_and_warnings();
            suppression.unaccepted =
                violations.find(|leveled| self.accepted.accept_file_for(*leveled, group).is_none());
            if suppression.unaccepted.is_none() {
                return SuppressionStatus::accepted(&accept_file.reason, Some(&accept_file.file));
            }
        }

        // The settings cannot allow changes to themselves.
        if *main.violation.rule == settings_changed::RULE {
            return suppression;
        }
        if let Some(allow_entry) = self.allowed.allow_entry_for(group, suppression_key) {
            return SuppressionStatus::accepted(&allow_entry.reason, None);
        }
        if affects_only_tests(self.context, group) {
            return SuppressionStatus::accepted(ONLY_FOR_TESTS, None);
        }
        suppression
    }
}

impl SuppressionStatus<'_> {
    fn accepted(reason: &str, file: Option<&Path>) -> Self {
        let acceptance = Acceptance {
            reason: reason.to_owned(),
            file: file.map(Path::to_owned),
        };
        Self {
            status: Status::Accepted(acceptance),
            unaccepted: None,
        }
    }
}

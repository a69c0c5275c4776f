//! Builds findings from groups of violations: their locations, messages, fixes and status.
//!
//! This is expensive, so it only runs for findings that are reported. `advice` adds a safe upgrade
//! order to the help, where there is one. `past_breaks` finds the version that introduced a break, and
//! `set_sources` the source files of a descriptor set.

mod advice;
mod past_breaks;
mod set_sources;

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::sync::Arc;

use advice::Advice;
use foldhash::HashSet;
use itertools::Itertools;
use past_breaks::PastBreaks;
use set_sources::SetSources;
pub use set_sources::note_on_partial_set;

use super::allowed_paths::AllowedPaths;
use super::context::CheckContext;
use super::merge::{LeveledViolation, ShownViolation, ViolationGroup};
use super::suppress::{SuppressionStatus, Suppressor, suggest_allow_entry};
use crate::lang::{ComparisonResult, Fixable, Mode, Usage};
use crate::model::rules::number_reused;
use crate::model::{
    ChangeKind, Description, ElementKind, Finding, Fix, FixEffect, Help, Level, Location,
    Occurrence, Origin, RuleClass, Signature, Status, UsedBy,
};
use crate::parallel;

/// Above this many messages, both versions are parsed for locations in parallel.
const MANY_MESSAGES: usize = 1_000;

/// Builds the findings of one history.
pub struct Describer<'a> {
    context: &'a CheckContext<'a>,
    suppressor: Suppressor<'a>,
    past_breaks: Arc<PastBreaks>,
    set_sources: SetSources,
}

/// Whether a finding's occurrences include example values.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Examples {
    Shown,
    Withheld,
}

impl<'a> Describer<'a> {
    pub fn new(context: &'a CheckContext<'a>, allowed_paths: &'a AllowedPaths) -> Self {
        Self {
            context,
            suppressor: Suppressor::new(context, allowed_paths),
            past_breaks: PastBreaks::new(context),
            set_sources: SetSources::default(),
        }
    }

    /// Builds one finding per violation group for version `proposed`.
    ///
    /// When comparing whole files, findings are sorted by level and then location. Otherwise, they
    /// keep the broker's order.
    pub fn findings(
        &mut self,
        proposed: usize,
        results: &[ComparisonResult],
        groups: &[ViolationGroup<'_>],
    ) -> Vec<Finding> {
        let context = self.context;
        let Some(first) = groups.first() else {
            return Vec::new();
        };
        let size = context.size(proposed);
        if size.is_some_and(|size| size.messages > MANY_MESSAGES) {
            // Warm both location caches. The first lookup in a file is the slowest.
            let node = &first.main().violation.node;
            parallel::join(|| node.old_location(), || node.new_location());
        }

        let advice = LazyCell::new(|| Advice::new(context, results));
        let mut findings = Vec::with_capacity(groups.len());
        for group in self.without_redundant_reuses(groups) {
            // Skip usages for harmless changes. The referencing files may not have been parsed.
            let main = group.main().violation;
            let usage = if main.class == RuleClass::Info {
                None
            } else {
                main.node.usage()
            };
            let alternative = match group.level() {
                Level::Error => advice.for_error(group, usage.as_ref()),
                _ => None,
            };
            findings.push(self.finding(group, usage.as_ref(), alternative));
        }

        // Only whole files have a size, and a version without any schemas counts as whole files, too.
        if size.is_some() || context.history.versions[proposed].is_empty() {
            findings.sort_by(|left, right| sort_key(left).cmp(&sort_key(right)));
        }
        findings
    }

    /// Leaves out a reuse of a number if the same element has another break, which must be fixed or has been accepted.
    ///
    /// If `int32 total = 4` is removed and `string note = 4` is added later, a transitive strategy finds both
    /// a changed type and a reused number. That is one mistake, and should be one finding. But an `[[allow]]` entry
    /// for all changes of type says nothing about this number.
    fn without_redundant_reuses<'g, 'v>(
        &mut self,
        groups: &'g [ViolationGroup<'v>],
    ) -> Vec<&'g ViolationGroup<'v>> {
        let is_reuse =
            |group: &&ViolationGroup<'_>| *group.main().violation.rule == number_reused::RULE;
        let element = |group: &'g ViolationGroup<'v>| &group.main().violation.element;

        let mut to_report: HashSet<_> = groups.iter().filter(is_reuse).map(element).collect();
        for group in groups {
            if to_report.contains(element(group)) && self.is_break_to_settle(group) {
                to_report.remove(element(group));
            }
        }
        let is_kept = |group: &&'g _| !is_reuse(group) || to_report.contains(element(group));
        groups.iter().filter(is_kept).collect()
    }

    /// Whether a group breaks an existing element, and no `[[allow]]` entry covers it.
    fn is_break_to_settle(&mut self, group: &ViolationGroup<'_>) -> bool {
        let main = group.main();
        let key = self.suppressor.accepted.suppression_key(group);
        let status = self.suppressor.status(group, &key).status;
        main.level == Level::Error
            && main.violation.rule.class == RuleClass::Break
            && ChangeKind::of(&group.changes()) != ChangeKind::Addition
            && !matches!(status, Status::Accepted(acceptance) if acceptance.file.is_none())
    }

    fn finding(
        &mut self,
        group: &ViolationGroup<'_>,
        usage: Option<&Usage>,
        alternative: Option<String>,
    ) -> Finding {
        let main = group.main();
        let suppression_key = self.suppressor.accepted.suppression_key(group);
        let SuppressionStatus { status, unaccepted } =
            self.suppressor.status(group, &suppression_key);

        // If only some of the finding's violations are accepted, point at the first unaccepted
        // violation.
        let mut location = unaccepted
            .and_then(|leveled| leveled.violation.node.new_location())
            .or_else(|| group.location());
        let copies = files_of_copies(group, location.as_ref());
        if let Some(location) = &mut location
            && let Some(source) = self.set_sources.find(self.context, main, location)
        {
            location.file = source;
        }
        let description = self.description(group, unaccepted.unwrap_or(main), alternative);

        // Omit example values if the description is for a different violation or already states the
        // consequence, since they could contradict it.
        let examples = if unaccepted.is_none() && description.consequence.is_none() {
            Examples::Shown
        } else {
            Examples::Withheld
        };
        let mut occurrences = Vec::with_capacity(group.shown.len());
        for shown in &group.shown {
            occurrences.push(self.occurrence(*shown, examples));
        }
        let fix = self.fix(group, &status);

        Finding {
            rule: main.violation.rule,
            level: main.level,
            status,
            cause: main.violation.cause,
            blocks_deployment: group.blocks_deployment(),
            element: main.violation.element.clone(),
            scope: main.violation.node.scope().map(Box::from),
            package: main.violation.node.element().namespace,
            signature: self.signature(main),
            used_types: main.violation.node.types_of_removed_call(),
            component: main.result.component,
            description,
            changes: group.changes(),
            registry_reasons: group.registry_reasons(),
            suppression_key,
            fix: fix.map(Box::new),
            copies,
            location,
            used_by: usage.map(|usage| usage.used_by.clone()),
            checked_user: main.violation.node.checked_user(),
            methods: usage.map(|usage| affected_methods(group, usage).clone()),
            occurrences,
        }
    }

    fn signature(&self, main: LeveledViolation<'_>) -> Option<Box<Signature>> {
        if !self.context.subject.is_changelog {
            return None;
        }
        main.violation.node.signature().map(Box::new)
    }

    /// Describes one violation of `group`, with help text for the whole group.
    fn description(
        &mut self,
        group: &ViolationGroup<'_>,
        leveled: LeveledViolation<'_>,
        mut alternative: Option<String>,
    ) -> Description {
        let node = &leveled.violation.node;
        let mut description = node.describe(leveled.violation);
        if let Some(edit) = node.backward_repair() {
            description = description.or(advice::with_backward_strategy(self.context, edit));
        }

        if node.only_needs_upgrade_order()
            && let Some(order) = alternative.take()
        {
            description = description.with_only_help(order);
        }

        let mut description = self.adapt_help(group, description);
        description.help.extend(alternative);
        if leveled.level >= Level::Warning && !group.blocks_deployment() {
            description
                .help
                .extend(self.suppressor.accepted.suggest_more_fields(leveled, group));
        }
        description.help.extend(suggest_allow_entry(group));
        description
    }

    /// Replaces or extends the rule's help where it would mislead. That help explains how to fix the
    /// proposed version, which is no use if an existing version is at fault or the branch is out of date.
    fn adapt_help(&self, group: &ViolationGroup<'_>, mut description: Description) -> Description {
        // If both versions have the problem, fixing the proposed version does not resolve it.
        let is_fault_of_existing = group
            .violations()
            .any(|leveled| leveled.violation.blames_existing);
        if is_fault_of_existing {
            if !group.affects_latest() {
                let help = "only older versions are affected: use a strategy without `_TRANSITIVE`";
                return description.with_only_help(help);
            }
            let is_topic = self.context.registry.is_broker();
            let action = match (group.blocks_deployment(), is_topic) {
                (true, true) => "use a new topic",
                (true, false) => "use a new subject",
                (false, true) => "accept this, or use a new topic",
                (false, false) => "accept this",
            };
            let help = format!("an existing version cannot be changed: {action}");
            return description.with_only_help(help);
        }

        let main = group.main();
        let mut violations = group.violations();
        if let Some(existing) = main.result.existing
            && violations.any(|leveled| {
                leveled
                    .violation
                    .node
                    .fixable()
                    .is_some_and(Fixable::may_be_from_other_branch)
            })
        {
            let other = self.context.version(existing).name();
            let action = format!(
                "if {other} added this after your branch diverged, merge or rebase; otherwise, {}",
                description.help.first()
            );
            description.help.replace_first(action);
            return description;
        }

        self.help_for_past_break(group, description)
    }

    /// Replaces the help for a break that an existing version introduced.
    ///
    /// If `v2` changed a type of `v1` and the proposed `v3` keeps it, the usual advice to change the type
    /// back would break `v2`. The rule's help is only kept if there is an automatic fix, which is known to be
    /// safe.
    fn help_for_past_break(
        &self,
        group: &ViolationGroup<'_>,
        description: Description,
    ) -> Description {
        let Some(search) = self.past_breaks.prepare_search(group) else {
            return description;
        };
        let mut violations = group.violations();
        let way_out = if violations.any(|leveled| leveled.violation.is_rejected_by_server()) {
            "use a strategy without `_TRANSITIVE`"
        } else {
            "accept it"
        };
        let has_fix = group.main().violation.node.fixable().is_some();

        let rule_help = description.help;
        let determine = move || {
            let Some(since) = search() else {
                return rule_help;
            };
            let mut help = if has_fix { rule_help } else { Help::default() };
            help.extend([format!("{way_out}: it was introduced in {since}")]);
            help
        };
        let help = if self.context.subject.defers_help {
            Help::deferred(determine)
        } else {
            determine()
        };
        Description {
            help,
            ..description
        }
    }

    /// Describes where and how a violation affects one existing version.
    fn occurrence(&self, shown: ShownViolation<'_>, examples: Examples) -> Occurrence {
        let context = self.context;
        let LeveledViolation {
            result, violation, ..
        } = shown.leveled;
        let evidence = match examples {
            Examples::Shown => shown.worst.node.evidence(),
            Examples::Withheld => None,
        };

        Occurrence {
            existing: result
                .existing
                .map(|index| Arc::clone(context.version(index))),
            age: result
                .existing
                .map_or(0, |index| result.proposed - index - 1),
            proposed: context.options.later_version(result.proposed),
            direction: violation.direction,
            location: violation.node.old_location(),
            changes: violation.changes.clone(),
            impact: shown.worst.impact,
            only_affects_json: shown.worst.only_affects_json,
            harms_other_version: violation.harms_other_version,
            evidence,
            fingerprint: context.fingerprint(result),
            facts: violation
                .pulsar_rejection
                .as_deref()
                .cloned()
                .unwrap_or_default(),
            broker_line: context.broker_line(result, violation),
        }
    }

    /// Returns the first available fix, even from a hidden violation: a removed field should be
    /// reserved no matter which rule reports it.
    fn fix(&self, group: &ViolationGroup<'_>, status: &Status) -> Option<Fix> {
        // The versions in an audit or a saved history are not meant to be edited.
        let is_saved = self.context.subject.inputs.invocation.replaces_baseline;
        if self.context.options.mode == Mode::Audit || is_saved {
            return None;
        }

        // An accepted finding does not need its own fix. The fix of another violation is still offered: a
        // field whose removal was accepted should be reserved anyway.
        if group.main().violation.node.fixable().is_some() && *status != Status::Open {
            return None;
        }

        // Readers still need a value that was removed from a closed enum. The help says to keep the
        // value, so do not offer to reserve it.
        let loses_enum_value = group.errors_and_warnings().any(|leveled| {
            leveled.violation.class == RuleClass::Break
                && leveled.violation.node.element().kind == Some(ElementKind::Value)
        });
        if loses_enum_value && *status == Status::Open {
            return None;
        }

        group
            .violations()
            .filter_map(|leveled| leveled.violation.node.fixable())
            .filter_map(|fixable| fixable.fix(effect_of_fix(group, fixable)))
            // Naming an excluded file, as `check proto/*` can, allows reading it, but not editing it.
            .find(|fix| !self.context.is_protected_from_fixes(&fix.location.file))
    }
}

/// Returns the other files in which the main violation's rule reports an error or warning against the same
/// version. Leaves out the file of `location`, which the finding points at.
///
/// A repository can keep one schema twice. Without these names, the author would repair one copy, and fail again.
fn files_of_copies(group: &ViolationGroup<'_>, location: Option<&Location>) -> Vec<Origin> {
    let file_of = |leveled: LeveledViolation<'_>| {
        let node = &leveled.violation.node;
        Some(node.new_location().or_else(|| node.old_location())?.file)
    };
    let main = group.main();
    let copies = group.errors_and_warnings().filter(|leveled| {
        leveled.result.existing == main.result.existing
            && leveled.violation.rule == main.violation.rule
    });
    let mut files = copies.filter_map(file_of).unique().collect_vec();
    let main_file = location
        .map(|location| &location.file)
        .or(files.first())
        .cloned();
    files.retain(|file| Some(file) != main_file.as_ref());
    files
}

/// Determines whether a fix removes the finding, which requires resolving every violation at the
/// finding's level. For example, the `api` profile rejects a removed field even if it is reserved.
fn effect_of_fix(group: &ViolationGroup<'_>, fixable: &dyn Fixable) -> FixEffect {
    let mut violations = group
        .errors_and_warnings()
        .filter(|leveled| leveled.level == group.level())
        .chain([group.main()]);
    // A reservation does not undo a removal.
    if violations.all(|leveled| {
        leveled.violation.rule.class != RuleClass::Removal
            && fixable.also_fixes(&*leveled.violation.node)
    }) {
        FixEffect::RemovesFinding
    } else {
        FixEffect::LeavesFinding
    }
}

/// Returns the methods affected by a finding. Responses are always affected, and requests only in
/// the strategy's directions.
fn affected_methods<'u>(group: &ViolationGroup<'_>, usage: &'u Usage) -> &'u UsedBy {
    let affects_requests = group.shown_violations().any(|leveled| {
        leveled
            .violation
            .is_asked_directly(leveled.result.directions())
    });
    if affects_requests {
        &usage.methods
    } else {
        &usage.responses
    }
}

/// Orders findings by descending level, and then by location.
fn sort_key(finding: &Finding) -> impl Ord {
    (Reverse(finding.level), &finding.location, &finding.element)
}

//! Translates a module's buf rules to a profile, rule levels and allow entries.
//!
//! A buf rule occurs once for `breaking`, and once for each of buf's `policies`. So an exception only counts if all of
//! them have it.
//!
//! The buf categories determine the profile. Then, for each of our counterparts of a buf rule:
//!
//! - If any matching buf rule is enabled, it must fail, unless we know that no data is affected.
//! - If all matching rules are disabled, globally or for some paths, it must pass there.
//! - If no matching rule was ever selected, it becomes a new check if it affects data or calls.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use itertools::Itertools;

use super::notes::TranslationNotes;
use super::rules::{BufRule, Counterpart};

use crate::lang::protobuf::rules::{
    field_behavior_changed, http_route_changed, http_route_shadowed, validation_tightened,
};
use crate::model::rules::{name_reused, number_reused};
use crate::model::{ChangeClass, Level, Profile, Rule, RuleClass};
use crate::vfs::buf::{BreakingSection, BufModule};
use crate::wording;

/// The category that buf uses if `use` is empty.
const DEFAULT_CATEGORY: &str = "FILE";

/// Rules that check things buf does not: options and git history.
static BEYOND_BUF: [&Rule; 6] = [
    &field_behavior_changed::RULE,
    &http_route_changed::RULE,
    &http_route_shadowed::RULE,
    &name_reused::RULE,
    &number_reused::RULE,
    &validation_tightened::RULE,
];

/// The buf rules whose change several of our rules report, or only a part of one. An exemption allows the whole class.
const CLASSES: [(&str, ChangeClass); 6] = [
    ("FILE_NO_DELETE", ChangeClass::FileDeleted),
    ("FILE_SAME_PACKAGE", ChangeClass::PackageRenamed),
    ("RPC_SAME_REQUEST_TYPE", ChangeClass::RequestReplaced),
    ("RPC_SAME_RESPONSE_TYPE", ChangeClass::ResponseReplaced),
    (
        "RPC_SAME_CLIENT_STREAMING",
        ChangeClass::RequestStreamingChanged,
    ),
    (
        "RPC_SAME_SERVER_STREAMING",
        ChangeClass::ResponseStreamingChanged,
    ),
];

/// The translated rule configuration of a module.
#[derive(Clone, PartialEq, Eq)]
pub struct Policy {
    pub profile: Profile,
    /// Overrides of the profile's levels.
    pub levels: BTreeMap<&'static Rule, Level>,
    /// Exemptions too narrow to express as a level.
    pub waivers: Vec<Waiver>,
    /// Paths for which `ignore` and `ignore_only` disable every rule.
    pub ignored: BTreeSet<PathBuf>,
}

/// An exemption for changes that buf allows. Written as an `[[allow]]` entry, in which an empty
/// list matches everything.
#[derive(Clone, PartialEq, Eq)]
pub struct Waiver {
    pub target: WaiverTarget,
    pub kinds: BTreeSet<&'static str>,
    pub properties: BTreeSet<&'static str>,
    pub paths: BTreeSet<PathBuf>,
    cause: WaiverCause,
    /// The buf rules that `cause` applies to.
    buf_rules: BTreeSet<&'static str>,
}

/// The `rule` or the `change` of an `[[allow]]` entry.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum WaiverTarget {
    Rule(&'static Rule),
    Change(ChangeClass),
}

/// Why buf allows a change.
#[derive(Clone, Copy, PartialEq, Eq)]
enum WaiverCause {
    Unused,
    Except,
    IgnoreOnly,
}

/// A buf rule and its configuration in one module.
struct ConfiguredRule<'m> {
    rule: BufRule,
    state: RuleState,
    /// The rule's `ignore_only` paths, and those in `ignore` that another check of the module does not ignore.
    ignored: BTreeSet<&'m Path>,
}

/// Whether buf applies a rule, ordered from unused to explicitly enabled.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum RuleState {
    /// Not selected by `use`.
    Unused,
    /// Selected by `use`, but disabled by `except`.
    Excepted,
    /// Enabled through a category in `use`.
    InCategory,
    /// Listed by name in `use`.
    Named,
}

/// Maps each of our rules, possibly narrowed to a `Counterpart`, to the buf rules that detect the
/// same changes.
type RulesByCounterpart<'r, 'm> = BTreeMap<Counterpart, Vec<&'r ConfiguredRule<'m>>>;

impl Policy {
    /// Translates the rules of a module, and notes where the result is stricter.
    pub fn new(module: &BufModule, notes: &mut TranslationNotes) -> Self {
        let (mut used, mut rules) = (Vec::new(), Vec::new());
        let ignored = paths_ignored_by_each_check(module);
        for check in module.checks() {
            note_unknown_names(check, notes);
            let names = used_names(check);
            let ignored_here = check.ignore.iter().filter(|path| !ignored.contains(*path));
            let ignored_here: BTreeSet<_> = ignored_here.map(PathBuf::as_path).collect();
            let all = BufRule::in_version(module.version);
            rules.extend(
                all.map(|rule| ConfiguredRule::new(rule, &names, check, ignored_here.clone())),
            );
            used.extend(names);
        }
        let by_counterpart = group_by_counterpart(&rules);

        let mut policy = Self {
            profile: profile_for(&used),
            levels: BTreeMap::new(),
            waivers: Vec::new(),
            ignored: &ignored | &paths_ignored_by_all(rules.iter()),
        };

        // Set the levels first, since only findings that are still reported need waivers.
        policy.raise_levels(&by_counterpart);
        if let Some(level) = level_of_name_reuse(&rules)
            && level != policy.level(&name_reused::RULE)
        {
            policy.levels.insert(&name_reused::RULE, level);
        }
        // buf does not read validation rules, and real projects add validated fields in changes that it passes.
        if policy.level(&validation_tightened::RULE) == Level::Warning {
            policy
                .levels
                .insert(&validation_tightened::RULE, Level::Warning);
        }
        policy.turn_off_excepted_rules(&by_counterpart);

        for (counterpart, buf_rules) in &by_counterpart {
            match policy.waiver_for(*counterpart, buf_rules) {
                // An `[[allow]]` entry needs a condition besides its rule.
                Some(waiver) if waiver.is_unconditional() => {
                    policy.levels.insert(counterpart.rule, Level::Warning);
                }
                Some(waiver) => policy.add_waiver(waiver),
                None => {}
            }
        }
        policy.add_waivers_for_classes(&rules);
        policy.note_new_checks(&by_counterpart, notes);
        policy
    }

    /// Raises each of our rules to an error if an equivalent buf rule is enabled.
    fn raise_levels(&mut self, by_counterpart: &RulesByCounterpart<'_, '_>) {
        for (Counterpart { rule, .. }, rules) in by_counterpart {
            let must_fail = match state_of(rules) {
                RuleState::Named => true,
                // A category that protects data should not enable findings about generated code.
                RuleState::InCategory => !matches!(rule.class, RuleClass::Api | RuleClass::Removal),
                RuleState::Excepted | RuleState::Unused => false,
            };
            if must_fail && self.level(rule) != Level::Error {
                self.levels.insert(rule, Level::Error);
            }
        }
    }

    /// Turns off each rule whose buf equivalents are all in `except`.
    fn turn_off_excepted_rules(&mut self, by_counterpart: &RulesByCounterpart<'_, '_>) {
        // The map is sorted, so counterparts with the same rule are adjacent.
        let entries = by_counterpart.iter();
        let groups = entries.chunk_by(|(counterpart, _)| counterpart.rule);
        for (rule, group) in &groups {
            let mut states = group.map(|(_, rules)| state_of(rules));
            if states.all(|state| state == RuleState::Excepted) {
                self.levels.insert(rule, Level::Off);
            }
        }
    }

    /// Returns a waiver for `counterpart` wherever none of `buf_rules` applies, if one is needed.
    fn waiver_for(
        &self,
        counterpart: Counterpart,
        buf_rules: &[&ConfiguredRule<'_>],
    ) -> Option<Waiver> {
        let rule = counterpart.rule;
        let level = self.level(rule);
        if level < Level::Warning {
            return None;
        }

        let state = state_of(buf_rules);
        // Warnings do not fail the check, and errors that affect data are kept as new checks.
        if state == RuleState::Unused && (level != Level::Error || hurts_data(rule)) {
            return None;
        }

        Some(Waiver {
            kinds: counterpart.kinds().collect(),
            properties: counterpart.properties().collect(),
            ..self.waiver_where_off(WaiverTarget::Rule(rule), buf_rules)?
        })
    }

    /// Allows each of the [`CLASSES`] wherever buf was told to.
    fn add_waivers_for_classes(&mut self, rules: &[ConfiguredRule<'_>]) {
        let used = || {
            rules
                .iter()
                .filter(|other| other.state != RuleState::Unused)
        };
        for (id, class) in CLASSES {
            let mut buf_rules = used().filter(|other| other.rule.id == id).collect_vec();
            if buf_rules.is_empty() {
                continue;
            }
            // buf's `PACKAGE_*` rules still report the declarations that leave their package with such a file.
            if id.starts_with("FILE_") {
                buf_rules.extend(used().filter(|other| other.rule.id.starts_with("PACKAGE_")));
            }
            self.waivers
                .extend(self.waiver_where_off(WaiverTarget::Change(class), &buf_rules));
        }
    }

    /// Returns a waiver for the paths where none of `buf_rules` applies, if any.
    fn waiver_where_off(
        &self,
        target: WaiverTarget,
        buf_rules: &[&ConfiguredRule<'_>],
    ) -> Option<Waiver> {
        let state = state_of(buf_rules);
        let everywhere = BTreeSet::new();
        let (cause, paths) = match state {
            RuleState::Excepted => (WaiverCause::Except, everywhere),
            RuleState::Unused => (WaiverCause::Unused, everywhere),
            RuleState::InCategory | RuleState::Named => {
                // Paths with no enabled rules are already excluded from the check.
                let paths = &paths_ignored_by_all(buf_rules.iter().copied()) - &self.ignored;
                if paths.is_empty() {
                    return None;
                }
                (WaiverCause::IgnoreOnly, paths)
            }
        };

        let decisive = buf_rules.iter().filter(|other| other.state == state);
        Some(Waiver {
            target,
            kinds: BTreeSet::new(),
            properties: BTreeSet::new(),
            paths,
            cause,
            buf_rules: decisive.map(|configured| configured.rule.id).collect(),
        })
    }

    /// Adds a waiver, merging it into an existing one if the result is equivalent.
    fn add_waiver(&mut self, waiver: Waiver) {
        let mut earlier = self.waivers.iter_mut();
        match earlier.find(|known| known.can_absorb(&waiver)) {
            Some(known) => {
                known.kinds.extend(waiver.kinds);
                known.properties.extend(waiver.properties);
                known.buf_rules.extend(waiver.buf_rules);
            }
            None => self.waivers.push(waiver),
        }
    }

    /// Records the rules that can fail where buf passes.
    fn note_new_checks(
        &self,
        by_counterpart: &RulesByCounterpart<'_, '_>,
        notes: &mut TranslationNotes,
    ) {
        for rule in BEYOND_BUF {
            let fails_harm = rule.can_show_harm && !self.levels.contains_key(rule);
            if fails_harm || self.level(rule) == Level::Error {
                notes.add_new_check(rule);
            }
        }

        for counterpart in BufRule::all().flat_map(|rule| rule.counterparts()) {
            let rule = counterpart.rule;
            let is_new = match by_counterpart.get(&counterpart) {
                Some(rules) => state_of(rules) == RuleState::Unused && hurts_data(rule),
                // The matching buf rule only exists in a later version of `buf.yaml`.
                None => !by_counterpart.keys().any(|known| known.rule == rule),
            };
            if is_new && self.level(rule) == Level::Error {
                notes.add_new_check(rule);
            }
        }

        if self.profile == Profile::Api {
            notes.add(
                "unlike buf, changed Google API signatures, resources and operation types fail",
            );
        } else {
            notes.add("unlike buf, type changes that can lose data fail, such as int32 to uint32");
        }
        if self.profile == Profile::Wire {
            notes.add(
                "unlike buf, JSON names must not change if a method with an HTTP route uses them",
            );
        }
    }

    fn level(&self, rule: &Rule) -> Level {
        let in_profile = rule.class.in_profile(self.profile);
        self.levels.get(rule).copied().unwrap_or(in_profile)
    }
}

impl Waiver {
    /// Returns the `reason` of the `[[allow]]` entry.
    pub fn reason(&self) -> String {
        let rules = wording::list(&self.buf_rules);
        match self.cause {
            WaiverCause::Unused => format!("buf.yaml does not use {rules}"),
            WaiverCause::Except => format!("buf.yaml lists {rules} in `except`"),
            WaiverCause::IgnoreOnly => format!("buf.yaml lists {rules} in `ignore_only`"),
        }
    }

    fn is_unconditional(&self) -> bool {
        self.kinds.is_empty() && self.properties.is_empty() && self.paths.is_empty()
    }

    /// Whether the two waivers differ only in their kinds, or only in their properties.
    fn can_absorb(&self, other: &Self) -> bool {
        self.target == other.target
            && self.cause == other.cause
            && self.paths == other.paths
            && (self.kinds == other.kinds || self.properties == other.properties)
    }
}

impl<'m> ConfiguredRule<'m> {
    fn new(
        rule: BufRule,
        used: &[&str],
        breaking: &'m BreakingSection,
        mut ignored: BTreeSet<&'m Path>,
    ) -> Self {
        let state = if !used.iter().any(|name| rule.is_meant_by(name)) {
            RuleState::Unused
        } else if breaking.except.iter().any(|name| rule.is_meant_by(name)) {
            RuleState::Excepted
        } else if used.iter().any(|name| rule.has_name(name)) {
            RuleState::Named
        } else {
            RuleState::InCategory
        };

        for (name, paths) in &breaking.ignore_only {
            if rule.is_meant_by(name) {
                ignored.extend(paths.iter().map(PathBuf::as_path));
            }
        }
        Self {
            rule,
            state,
            ignored,
        }
    }

    fn is_on(&self) -> bool {
        self.state >= RuleState::InCategory
    }

    fn ignores(&self, path: &Path) -> bool {
        path.ancestors().any(|outer| self.ignored.contains(outer))
    }
}

fn group_by_counterpart<'r, 'm>(rules: &'r [ConfiguredRule<'m>]) -> RulesByCounterpart<'r, 'm> {
    let mut groups = RulesByCounterpart::new();
    for configured in rules {
        for counterpart in configured.rule.counterparts() {
            groups.entry(counterpart).or_default().push(configured);
        }
    }
    groups
}

/// Returns the highest state among `rules`.
fn state_of(rules: &[&ConfiguredRule<'_>]) -> RuleState {
    let states = rules.iter().map(|rule| rule.state);
    states.max().unwrap_or(RuleState::Unused)
}

fn paths_ignored_by_each_check(module: &BufModule) -> BTreeSet<PathBuf> {
    let lists = module
        .checks()
        .map(|check| check.ignore.iter().cloned().collect());
    lists
        .reduce(|common, list| &common & &list)
        .unwrap_or_default()
}

/// Returns the paths that `ignore_only` exempts from every enabled rule in `rules`.
fn paths_ignored_by_all<'r, 'm: 'r>(
    rules: impl Iterator<Item = &'r ConfiguredRule<'m>>,
) -> BTreeSet<PathBuf> {
    let rules: Vec<&ConfiguredRule<'_>> = rules.filter(|rule| rule.is_on()).collect();
    let candidates = rules.iter().flat_map(|rule| &rule.ignored).unique();
    candidates
        .filter(|path| rules.iter().all(|rule| rule.ignores(path)))
        .map(|path| path.to_path_buf())
        .collect()
}

/// Returns the level of `NAME_REUSED` that makes `NOT_RESERVED` ask for the same reservations as
/// buf: names too, or only numbers, as in `WIRE`. `None` if buf asks for neither.
fn level_of_name_reuse(rules: &[ConfiguredRule<'_>]) -> Option<Level> {
    let is_on = |id: &str| {
        rules
            .iter()
            .any(|other| other.rule.id == id && other.is_on())
    };

    let mut asks_for_numbers = false;
    for removal in ["FIELD_NO_DELETE", "ENUM_VALUE_NO_DELETE"] {
        if is_on(removal) {
            continue;
        }
        if is_on(&format!("{removal}_UNLESS_NAME_RESERVED")) {
            return Some(Level::Error);
        }
        asks_for_numbers |= is_on(&format!("{removal}_UNLESS_NUMBER_RESERVED"));
    }
    asks_for_numbers.then_some(Level::Off)
}

/// Whether `rule` protects values or calls, rather than just names or generated code.
fn hurts_data(rule: &Rule) -> bool {
    rule.class.in_profile(Profile::Wire) == Level::Error
}

/// Returns the profile for the strictest category in `use`.
fn profile_for(used: &[&str]) -> Profile {
    let api_categories = ["FILE", "PACKAGE", "CSR"];
    if api_categories.iter().any(|name| used.contains(name)) {
        Profile::Api
    } else if used.contains(&"WIRE_JSON") {
        Profile::Json
    } else {
        Profile::Wire
    }
}

/// Returns the recognized names in `use`. Falls back to the default if there are none, so that a
/// misspelled category cannot weaken the check.
fn used_names(breaking: &BreakingSection) -> Vec<&str> {
    let names = breaking.used.iter().map(String::as_str).unique();
    let known: Vec<&str> = names.filter(|name| is_known(name)).collect();
    if known.is_empty() {
        return vec![DEFAULT_CATEGORY];
    }
    known
}

/// Adds a note for each unrecognized name, such as a plugin rule.
fn note_unknown_names(breaking: &BreakingSection, notes: &mut TranslationNotes) {
    let names = breaking.used.iter().chain(&breaking.except);
    for name in names.chain(breaking.ignore_only.keys()) {
        if !is_known(name) {
            notes.add(&format!(
                "`{name}` is not a known buf rule or category, and is not translated"
            ));
        }
    }
}

fn is_known(name: &str) -> bool {
    BufRule::all().any(|rule| rule.is_meant_by(name))
}

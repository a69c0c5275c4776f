//! Applies the reading rules to a diff.

use std::cmp::Reverse;
use std::collections::VecDeque;
use std::rc::Rc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::audience::Audience;
use super::messages::{EnumUse, MessageViolations, TypeUse, compare_enums, compare_messages};
use super::switches::{InnerViolations, TypeUser};
use crate::compiler::schema::{EnumId, Field, MessageId, Pool, Target};
use crate::lang::protobuf::compare::diff::{Diff, Edit, Switch, TypeDiff};
use crate::lang::protobuf::compare::impact::ImpactDepth;
use crate::lang::protobuf::compare::matching::{Coverage, Members};
use crate::lang::protobuf::rules::violation::{
    FieldPair, ProtobufViolation, Reading, Renames, RuleOptions,
};
use crate::lang::protobuf::rules::{
    comparison_limit_exceeded, method_removed, method_streaming_changed, not_compared,
    root_message_changed, service_removed,
};
use crate::model::{Direction, OldNew, WriterReader};

/// The work budget for comparing switched types, where each field or enum value costs 1. Recursive
/// messages can produce a very large number of pairs.
const MAX_WORK: usize = 20_000_000;

/// The cost of each pair of switched types, and of each violation found in them.
const WORK_PER_STEP: usize = 100;

/// Returns the violations of the reading rules in both directions, requested directions first.
pub fn violations(
    diff: &Diff<'_>,
    options: &RuleOptions<'_>,
    renames: Renames,
) -> Vec<ProtobufViolation> {
    let audience = Audience::new(diff.matching, options);
    let messages = messages_to_read(diff).collect_vec();

    let mut violations = Vec::new();
    for direction in options.asked_directions_first() {
        let mut reader = DiffReader::new(diff, direction, renames);
        reader.read(diff, &messages);

        for violation in reader.violations {
            if is_reportable(diff, &violation) {
                violations.push(audience.widen(violation, &reader.reading));
            }
        }
    }
    violations
}

/// Whether a violation should be reported. Changes to files bundled with Protobuf are ignored, but
/// incomplete comparisons are always reported.
fn is_reportable(diff: &Diff<'_>, violation: &ProtobufViolation) -> bool {
    let coverage = diff.matching.coverage(violation.node.location.positions());
    coverage > Coverage::Nothing || violation.is_undecided
}

/// Applies the reading rules in one direction.
struct DiffReader<'a> {
    reading: Reading<'a>,
    violations: Vec<ProtobufViolation>,
    /// The changed enums that have not yet been reached through a field.
    unvisited_enums: HashSet<WriterReader<EnumId>>,
    /// Caches the violations for each pair of switched types, since many fields can share a pair.
    by_switch: HashMap<WriterReader<Target>, Rc<[InnerViolations]>>,
    /// The remaining [`MAX_WORK`] budget.
    work_left: usize,
}

impl<'a> DiffReader<'a> {
    fn new(diff: &Diff<'a>, direction: Direction, renames: Renames) -> Self {
        let reading = Reading::new(diff.matching, direction, renames, ImpactDepth::OwnChanges);
        Self {
            unvisited_enums: edited_enums(diff).map(|ids| reading.roles(ids)).collect(),
            reading,
            violations: Vec::new(),
            by_switch: HashMap::default(),
            work_left: MAX_WORK,
        }
    }

    fn read(&mut self, diff: &Diff<'a>, messages: &[OldNew<MessageId>]) {
        self.violations
            .extend(root_message_changed::check(&mut self.reading));

        for &ids in messages {
            self.read_versions(self.reading.roles(ids));
        }

        for switch in &diff.switches {
            self.read_switch_in_method(switch);
        }
        self.read_remaining_enums(diff);
        for edit in &diff.other_edits {
            self.read_calls(edit);
        }
    }

    /// Checks a switch of a request or response. The switches of fields are checked with the
    /// enclosing message.
    fn read_switch_in_method(&mut self, switch: &Switch) {
        let Some(user) = TypeUser::of_method(&mut self.reading, switch) else {
            return;
        };
        let types = self.reading.roles(switch.types);
        for inner in self.inner_violations(types).iter() {
            self.violations.push(user.violation(&self.reading, inner));
        }
    }

    /// Applies the service and method rules to an edit.
    fn read_calls(&mut self, edit: &Edit) {
        let Self {
            reading,
            violations,
            ..
        } = self;
        violations.extend(service_removed::check(reading, edit));
        violations.extend(method_removed::check(reading, edit));
        violations.extend(method_streaming_changed::check(reading, edit));
    }

    /// Checks the changed enums that were not reached through a field.
    fn read_remaining_enums(&mut self, diff: &Diff<'a>) {
        if self.unvisited_enums.is_empty() {
            return;
        }
        let used = diff.pools.map(Pool::enums_of_fields);
        for ids in edited_enums(diff) {
            let enum_use = if used.old.contains(&ids.old) && used.new.contains(&ids.new) {
                EnumUse::Elsewhere
            } else {
                EnumUse::None
            };
            self.read_enums_once(self.reading.roles(ids), enum_use);
        }
    }

    /// Checks whether the reader's version of a message can read data written with the writer's
    /// version.
    fn read_versions(&mut self, ids: WriterReader<MessageId>) {
        let found = compare_messages(&mut self.reading, ids);
        self.violations.extend(found.violations);

        for TypeUse { fields, types } in found.uses {
            let versions = self.reading.versions(types);
            if self.reading.matching.are_versions(versions) {
                self.read_enums_of(&fields, types);
            } else {
                self.read_switch_in_field(&fields, types);
            }
        }
    }

    /// Checks a field that switched to a different type.
    fn read_switch_in_field(&mut self, fields: &FieldPair<'_>, types: WriterReader<Target>) {
        let inner_violations = self.inner_violations(types);
        if inner_violations.is_empty() {
            return;
        }

        let user = TypeUser::of_fields(&mut self.reading, fields);
        for inner in inner_violations.iter() {
            let violation = user.violation(&self.reading, inner);
            self.violations.push(match self.reading.renames {
                Renames::Recognized => fields.adjust_dedup_key(violation),
                Renames::Ignored => violation,
            });
        }
    }

    /// Checks a field's type if it is an enum. Messages are checked independently, but an enum
    /// needs a field for its example.
    fn read_enums_of(&mut self, fields: &FieldPair<'_>, types: WriterReader<Target>) {
        if let (Target::Enum(writer), Target::Enum(reader)) = (types.writer, types.reader) {
            self.read_enums_once(WriterReader { writer, reader }, EnumUse::Field(fields));
        }
    }

    fn read_enums_once(&mut self, ids: WriterReader<EnumId>, enum_use: EnumUse<'_>) {
        if self.unvisited_enums.remove(&ids) {
            self.violations
                .extend(compare_enums(&mut self.reading, ids, enum_use));
        }
    }

    /// Returns the violations between the two types of a switch, grouped by rule, worst first.
    fn inner_violations(&mut self, types: WriterReader<Target>) -> Rc<[InnerViolations]> {
        if let Some(known) = self.by_switch.get(&types) {
            return Rc::clone(known);
        }

        let mut inner = group_by_rule(self.compare_structure(types))
            .into_iter()
            .filter_map(InnerViolations::of_all)
            .collect_vec();
        inner.sort_by_key(|inner| Reverse(inner.impact()));

        let inner: Rc<[InnerViolations]> = inner.into();
        self.by_switch.insert(types, Rc::clone(&inner));
        inner
    }

    /// Compares two types structurally, breadth-first. Skips types paired by the matching, which
    /// are compared separately.
    fn compare_structure(&mut self, start: WriterReader<Target>) -> Vec<ProtobufViolation> {
        let mut violations = Vec::new();
        let mut seen = HashSet::from_iter([start]);
        let mut pending = VecDeque::from([start]);

        while let Some(types) = pending.pop_front() {
            if !self.spend(WORK_PER_STEP + self.member_count(types)) {
                violations.push(self.limit_violation(types));
                break;
            }

            let found = self.compare_types(types);
            self.spend(found.violations.len() * WORK_PER_STEP);
            violations.extend(found.violations);

            for TypeUse { fields, types } in found.uses {
                let versions = self.reading.versions(types);
                if self.reading.matching.accounts_for(versions) {
                    self.read_enums_of(&fields, types);
                } else if seen.insert(types) {
                    pending.push_back(types);
                }
            }
        }
        violations
    }

    /// Compares the two messages or enums of a switch.
    fn compare_types(&mut self, types: WriterReader<Target>) -> MessageViolations<'a> {
        let reading = &mut self.reading;
        let mut found = MessageViolations::default();

        if let Some(ids) = types.map(Target::enumeration).both() {
            found.violations = compare_enums(reading, ids, EnumUse::Elsewhere);
        } else if let Some(ids) = types.map(Target::message).both() {
            if !reading.pools.has_incomplete(ids) {
                return compare_messages(reading, ids);
            }
            if !reading.matching.are_versions(reading.versions(types)) {
                found
                    .violations
                    .push(not_compared::messages_violation(reading, ids));
            }
        }
        found
    }

    fn member_count(&self, types: WriterReader<Target>) -> usize {
        let members = Members::of_both(self.reading.matching.pools, self.reading.versions(types));
        members.map_or(0, |members| members.old.len() + members.new.len())
    }

    /// Deducts `work` from the budget. Returns `false` once the budget is exhausted.
    fn spend(&mut self, work: usize) -> bool {
        self.work_left = self.work_left.saturating_sub(work);
        self.work_left > 0
    }

    fn limit_violation(&self, types: WriterReader<Target>) -> ProtobufViolation {
        let name = self.reading.pools.reader.target_name(types.reader);
        comparison_limit_exceeded::violation(&self.reading, name.unwrap_or_default().to_owned())
    }
}

/// Groups violations by rule, in order of first occurrence.
fn group_by_rule(violations: Vec<ProtobufViolation>) -> Vec<Vec<ProtobufViolation>> {
    let mut groups: Vec<Vec<ProtobufViolation>> = Vec::new();
    for violation in violations {
        match groups
            .iter_mut()
            .find(|group| group[0].rule == violation.rule)
        {
            Some(group) => group.push(violation),
            None => groups.push(vec![violation]),
        }
    }
    groups
}

fn edited_enums(diff: &Diff<'_>) -> impl Iterator<Item = OldNew<EnumId>> {
    let types = diff.types.iter();
    types.filter_map(|types| types.ids.map(Target::enumeration).both())
}

/// Returns the messages that changed or use a changed enum, without duplicates.
fn messages_to_read(diff: &Diff<'_>) -> impl Iterator<Item = OldNew<MessageId>> {
    let edited = diff
        .types
        .iter()
        .filter(|types| !only_gains_or_loses_optional_fields(diff, types))
        .filter_map(|types| types.ids.map(Target::message).both());
    edited.chain(diff.enum_users.iter().copied()).unique()
}

/// Whether a message's edits only add or remove unrelated optional fields. These are the most
/// common edits, and no reading rule applies to them.
fn only_gains_or_loses_optional_fields(diff: &Diff<'_>, types: &TypeDiff<'_>) -> bool {
    let Some(message) = types.ids.new.message() else {
        return false;
    };
    // The diff omits edits to third-party messages and extensions, so an empty list of edits or an
    // extensible message may hide other changes.
    if types.edits.is_empty() || diff.pools.new[message].extensible {
        return false;
    }

    let mut removed = Vec::new();
    let mut added = Vec::new();
    for edit in &types.edits {
        if let Some(field) = edit.added().and_then(|id| diff.pools.new.field(id))
            && !field.is_required
        {
            added.push(field);
        } else if let Some(field) = edit.removed().and_then(|id| diff.pools.old.field(id))
            && !field.is_required
            && !field.is_extension()
        {
            removed.push(field);
        } else {
            return false;
        }
    }
    // If an enum changed, do not skip a message that lost fields, because edited messages are
    // preferred for the enum's example.
    removed.is_empty() || (diff.enum_users.is_empty() && !share_json_name(&removed, &added))
}

fn share_json_name(removed: &[&Field], added: &[&Field]) -> bool {
    let names: HashSet<_> = removed.iter().map(|field| field.json_name()).collect();
    added.iter().any(|field| names.contains(&field.json_name()))
}

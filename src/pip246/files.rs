//! Applies the broker's checker to whole files, as if any outermost message could be the root of a topic.

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::budget::{HOSTILE_LIMIT, WorkBudget};
use super::facts;
use super::scan::{Objection, Scanner};
use crate::compiler::schema::{ElementId, Field, File, MessageId, Pool, Target};
use crate::lang::protobuf;
use crate::lang::protobuf::rules::{enum_value_not_readable, root_message_changed};
use crate::lang::protobuf::{
    Collector, Coverage, Diff, Edit, ImpactDepth, NodePair, ProtobufViolation, Reading, Renames,
    RuleOptions, RuleResults,
};
use crate::model::{OldNew, Property, Side};

/// Compares all matched declarations and marks the violations the broker would reject. Unsupported
/// constructs are only reported in changed messages.
pub fn compare_files(diff: &Diff<'_>, options: RuleOptions<'_>) -> RuleResults {
    let matching = diff.matching;
    let mut violations = Collector::new(options);

    for violation in protobuf::readability::violations(diff, &options, Renames::Ignored) {
        if is_rejected(diff.pools, &violation) {
            let facts = facts::at_path(&violation.element, None);
            violations.add(violation.rejected(facts));
        } else {
            violations.add(violation);
        }
    }

    for node in lost_roots(diff) {
        let violation = root_message_changed::lost_possible_root(diff.pools, node);
        let facts = facts::at_path(&violation.element, None);
        violations.add(violation.rejected(facts));
    }

    let changed = changed_messages(diff);
    let one_sided = used_on_one_side(diff, &changed);
    for &direction in options.directions {
        let reading = Reading::new(
            matching,
            direction,
            Renames::Ignored,
            ImpactDepth::OwnChanges,
        );
        for violation in unsupported_in(&reading, &changed)
            .into_iter()
            .chain(unsupported_in_each(&reading, &one_sided))
        {
            violations.add(violation);
        }
    }
    RuleResults::with_reading_violations(diff, violations)
}

/// Returns the outermost messages whose full name no longer exists.
fn lost_roots(diff: &Diff<'_>) -> Vec<NodePair> {
    let displaced = displaced_messages(diff);
    if displaced.is_empty() {
        return Vec::new();
    }

    let OldNew { old, new } = diff.pools;
    let kept: HashSet<&str> = new.messages.iter().map(|message| &*message.name).collect();
    let outermost = outermost_messages(old);

    let mut lost = Vec::new();
    for &id in outermost.iter().sorted() {
        if kept.contains(&*old[id].name) {
            continue;
        }
        if let Some(&node) = displaced.get(&id) {
            lost.push(node);
            continue;
        }

        // A nested message that is lost with its parent has no edit of its own. If that parent is
        // outermost, its finding is enough.
        let parents = std::iter::successors(old[id].parent, |&parent| old[parent].parent);
        let mut unreported = parents.filter(|parent| !outermost.contains(parent));
        if let Some(parent) = unreported.find_map(|parent| displaced.get(&parent)) {
            lost.push(NodePair {
                declarations: OldNew::only_old(ElementId::Message(id)),
                containers: parent.positions(),
            });
        }
    }
    lost
}

/// Returns the old messages that were removed, renamed or moved.
fn displaced_messages(diff: &Diff<'_>) -> HashMap<MessageId, NodePair> {
    let mut displaced = HashMap::default();
    for edit in diff.edits() {
        let mut properties = edit.changes.iter().map(|change| &change.property);
        if let Some(ElementId::Message(old)) = edit.node.declarations.old
            && properties.any(|property| property.is_identity() || *property == Property::Package)
        {
            displaced.insert(old, edit.node);
        }
    }
    displaced
}

/// Returns the messages that the `changed` ones lead to in only one version.
fn used_on_one_side(diff: &Diff<'_>, changed: &[OldNew<MessageId>]) -> OldNew<Vec<MessageId>> {
    let (old, new): (Vec<_>, Vec<_>) = changed.iter().map(|ids| (ids.old, ids.new)).unzip();
    let mut reached = diff
        .pools
        .zip(OldNew { old, new })
        .map(|(pool, starts)| HashSet::from_iter(pool.nearest_types(starts, usize::MAX)));
    let on_both = diff
        .matching
        .compared_types()
        .filter(|types| reached.old.contains(&types.old) && reached.new.contains(&types.new))
        .collect_vec();
    for types in on_both {
        reached.old.remove(&types.old);
        reached.new.remove(&types.new);
    }

    diff.pools.zip(reached).map(|(pool, types)| {
        types
            .into_iter()
            .filter_map(Target::message)
            .filter(|&id| !pool.is_incomplete(id))
            .sorted()
            .collect()
    })
}

fn unsupported_in_each(
    reading: &Reading<'_>,
    messages: &OldNew<Vec<MessageId>>,
) -> Vec<ProtobufViolation> {
    let mut budget = WorkBudget::with_limit(HOSTILE_LIMIT);
    let mut violations = Vec::new();
    for side in [Side::Writer, Side::Reader] {
        let mut scanner = Scanner::new(reading.pools.of(side), &mut budget);
        for &id in reading.roles(messages.as_ref()).of(side) {
            scanner.scan_message(id);
        }
        violations.extend(
            scanner
                .objections
                .into_iter()
                .map(|objection| objection.into_violation(reading, side)),
        );
    }
    violations
}

/// Whether the broker implements the violation's rule and would reach its declaration.
fn is_rejected(pools: OldNew<&Pool>, violation: &ProtobufViolation) -> bool {
    let location = violation.node.location;
    if !violation.is_in_contract() {
        return false;
    }
    // A broken call fails the check, although the verdict of the registry ignores it.
    if location
        .declarations
        .old
        .is_some_and(ElementId::is_about_calls)
    {
        return true;
    }

    // The broker only reaches enums through fields. The violation has evidence only if such a field
    // exists.
    if *violation.rule == enum_value_not_readable::RULE {
        return violation.node.evidence.is_some();
    }

    // The broker never compares extensions. It rejects extensible messages outright.
    !is_extension(pools, location.declarations)
}

fn is_extension(pools: OldNew<&Pool>, declarations: OldNew<Option<ElementId>>) -> bool {
    let fields = pools.zip(declarations).map(|(pool, id)| pool.field(id?));
    fields.new.or(fields.old).is_some_and(Field::is_extension)
}

/// Returns the messages that changed, use a changed enum, or are in a file whose unsupported
/// constructs changed.
fn changed_messages(diff: &Diff<'_>) -> Vec<OldNew<MessageId>> {
    let edited = types_with_other_descriptors(diff);
    let enum_users: HashSet<&OldNew<MessageId>> = diff.enum_users.iter().collect();

    let mut changed = Vec::new();
    for types in diff.matching.compared_types() {
        let Some(ids) = types.map(Target::message).both() else {
            continue;
        };
        let messages = ids.map(ElementId::Message);
        let is_changed = edited.contains(&types)
            || enum_users.contains(&ids)
            || support_differs(diff.pools.files(messages));
        if is_changed && diff.matching.coverage(messages.map(Some)) > Coverage::Nothing {
            changed.push(ids);
        }
    }
    changed
}

/// Returns the types whose descriptors changed. Adding or removing an extension does not affect the
/// extended message's descriptor.
fn types_with_other_descriptors(diff: &Diff<'_>) -> HashSet<OldNew<Target>> {
    let changes_descriptor =
        |edit: &Edit| edit.kept().is_some() || !is_extension(diff.pools, edit.node.declarations);

    diff.types
        .iter()
        .filter(|types| types.edits.is_empty() || types.edits.iter().any(changes_descriptor))
        .map(|types| types.ids)
        .collect()
}

/// Whether two files differ in their unsupported syntax or features.
fn support_differs(files: OldNew<&File>) -> bool {
    let OldNew { old, new } = files;
    old.unsupported_syntax != new.unsupported_syntax
        || old.unsupported_feature != new.unsupported_feature
}

/// Reports unsupported constructs in both versions of `messages`. If the work limit is exceeded,
/// reports that and skips the remaining messages.
fn unsupported_in(reading: &Reading<'_>, messages: &[OldNew<MessageId>]) -> Vec<ProtobufViolation> {
    let mut budget = WorkBudget::with_limit(HOSTILE_LIMIT);
    let mut violations = Vec::new();

    for &versions in messages {
        for side in [Side::Writer, Side::Reader] {
            if budget.is_stopped() {
                return violations;
            }
            violations.extend(unsupported_on_side(reading, versions, side, &mut budget));
        }
    }
    violations
}

/// Scans the writer's or reader's version of a message, returning a violation for each unsupported
/// construct or exceeded work limit.
fn unsupported_on_side(
    reading: &Reading<'_>,
    versions: OldNew<MessageId>,
    side: Side,
    budget: &mut WorkBudget,
) -> Vec<ProtobufViolation> {
    let pool = reading.pools.of(side);
    let id = reading.roles(versions).of(side);
    let mut scanner = Scanner::new(pool, budget);
    scanner.scan_message(id);

    let new_name = &reading.matching.pools.new[versions.new].name;
    let mut violations = Vec::new();
    for mut objection in scanner.objections {
        // Report both versions of a moved message as one finding, under the new name.
        if let Objection::Unsupported(unsupported) = &mut objection {
            unsupported.path = renamed(&unsupported.path, &pool[id].name, new_name);
        }
        let mut violation = objection.into_violation(reading, side);
        violation.node.location.containers = versions.map(|id| Some(ElementId::Message(id)));
        violations.push(violation);
    }
    violations
}

/// Replaces the name of a message at the start of a path.
fn renamed(path: &str, name: &str, new_name: &str) -> String {
    match path.strip_prefix(name) {
        Some(member) if member.is_empty() || member.starts_with('.') => {
            format!("{new_name}{member}")
        }
        _ => path.to_owned(),
    }
}

type Edges = HashMap<MessageId, Vec<MessageId>>;

/// Returns the messages that no message outside their own cycle uses, in linear time.
fn outermost_messages(pool: &Pool) -> HashSet<MessageId> {
    let mut uses = Edges::default();
    let mut used_by = Edges::default();
    for id in pool.message_ids() {
        for target in pool[id]
            .fields
            .iter()
            .filter_map(|field| field.target.message())
        {
            uses.entry(id).or_default().push(target);
            used_by.entry(target).or_default().push(id);
        }
    }

    // No start is reachable from an earlier one. After a second pass in reverse, none is reachable
    // from any other, so each belongs to a different outermost cycle.
    let mut starts: Vec<_> = pool.message_ids().collect();
    for _ in 0..2 {
        let mut reached = HashSet::default();
        starts.retain(|&start| flood(&uses, start, &mut reached));
        starts.reverse();
    }

    let mut outermost = HashSet::default();
    for start in starts {
        flood(&used_by, start, &mut outermost);
    }
    outermost.retain(|&id| !pool[id].map_entry);
    outermost
}

/// Adds everything that `start` leads to. Returns `false` if it was already reached.
fn flood(edges: &Edges, start: MessageId, reached: &mut HashSet<MessageId>) -> bool {
    let is_new = !reached.contains(&start);
    let mut pending = vec![start];
    while let Some(id) = pending.pop() {
        if reached.insert(id) {
            pending.extend(edges.get(&id).into_iter().flatten());
        }
    }
    is_new
}

//! A message was removed or renamed.
//!
//! This rule is shared by all languages. See `model/rules/MESSAGE_REMOVED.md`.

use std::cell::LazyCell;

use foldhash::HashMap;

use super::prelude::*;
use crate::compiler::schema::FileId;
use crate::lang::protobuf::compare::diff::LocatedChange;
pub use crate::model::rules::message_removed::RULE;

/// The properties covered by the violation for a renamed type. The rename subsumes any move.
pub(super) const IDENTITY: [Property; 3] = [Property::Name, Property::Parent, Property::File];

/// Reports messages that were removed or whose simple name changed.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    let added_by_shape = LazyCell::new(|| added_by_shape(diff));
    let switches = switches_by_types(diff);

    for (edit, _) in diff.changes_of(Property::Name) {
        let Some(ElementId::Message(old)) = edit.node.declarations.old else {
            continue;
        };

        // Without a field that uses the message, we cannot tell whether it was renamed. Pointing to
        // an added message with the same shape is still helpful.
        let shape = MessageShape::of_removed(&diff.pools.old[old], edit);
        if let Some(lookalike) = shape.and_then(|shape| added_by_shape.get(&shape).copied()) {
            let mut node = edit.node;
            node.containers.new = lookalike.added();
            let explained = changes_of_rename(old, lookalike, &switches);
            violations.add_explaining(violation(diff, edit, old, node), explained);
        } else {
            violations.add(violation(diff, edit, old, edit.node));
        }
    }
}

fn violation(diff: &Diff<'_>, edit: &Edit, old: MessageId, node: NodePair) -> ProtobufViolation {
    let changes = edit.changes_among(&IDENTITY);
    let violation = Violation::about(&RULE, diff.pools, node, changes, describe)
        .named(diff.pools.old[old].name.to_string());

    if diff.matching.roots.is_some_and(|roots| roots.old == old) {
        return violation.with_dedup_key(DedupKey::Root);
    }
    violation
}

/// The type changes of fields and methods, keyed by the old and new type.
type SwitchesByTypes<'d> = HashMap<OldNew<Target>, Vec<LocatedChange<'d>>>;

fn switches_by_types<'d>(diff: &'d Diff<'_>) -> SwitchesByTypes<'d> {
    let mut by_types = SwitchesByTypes::default();
    for switch in &diff.switches {
        let changes = by_types.entry(switch.types).or_default();
        changes.push((switch.node, &switch.change));
    }
    by_types
}

/// Returns the changes explained by renaming `old` to the message added by `addition`: the addition
/// itself, and the type change of every field or method that used `old`.
fn changes_of_rename<'d>(
    old: MessageId,
    addition: &'d Edit,
    switches: &SwitchesByTypes<'d>,
) -> Vec<LocatedChange<'d>> {
    let mut changes: Vec<LocatedChange<'d>> = addition.located_changes().collect();
    if let Some(ElementId::Message(new)) = addition.added()
        && let Some(uses) = switches.get(&OldNew { old, new }.map(Target::Message))
    {
        changes.extend(uses);
    }
    changes
}

/// A message's fields, and its actual or expected file in the new version.
#[derive(PartialEq, Eq, Hash)]
struct MessageShape<'p> {
    file: FileId,
    fields: Vec<FieldShape<'p>>,
}

#[derive(PartialEq, Eq, Hash)]
struct FieldShape<'p> {
    number: i32,
    name: &'p str,
    kind: Kind,
    is_repeated: bool,
}

impl<'p> MessageShape<'p> {
    /// Returns the shape that a removed message would have after a rename. Returns `None` unless
    /// `edit` removes it from a file that still exists.
    fn of_removed(message: &'p Message, edit: &Edit) -> Option<Self> {
        match (edit.removed(), edit.node.containers.new) {
            (Some(_), Some(ElementId::File(file))) => Self::new(message, file),
            _ => None,
        }
    }

    /// Computes the shape of `message`. Returns `None` for an empty message, which would match too
    /// many other messages.
    fn new(message: &'p Message, file: FileId) -> Option<Self> {
        if message.fields.is_empty() {
            return None;
        }
        let fields = message.fields.iter().map(|field| FieldShape {
            number: field.number,
            name: &field.name,
            kind: field.kind,
            is_repeated: field.is_repeated,
        });
        Some(Self {
            file,
            fields: fields.collect(),
        })
    }
}

/// Indexes the edits that add messages by shape. The first edit for each shape wins.
fn added_by_shape<'d>(diff: &'d Diff<'_>) -> HashMap<MessageShape<'d>, &'d Edit> {
    let mut additions = HashMap::default();
    for edit in &diff.other_edits {
        if let Some(ElementId::Message(id)) = edit.added() {
            let message = &diff.pools.new[id];
            if let Some(shape) = MessageShape::new(message, message.file) {
                additions.entry(shape).or_insert(edit);
            }
        }
    }
    additions
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let name = context.element;
    let Some(ElementId::Message(successor)) = context.node.positions().new else {
        let help = context.restore_it() + " if stored data or other programs use it";
        return Description::new(format!("message `{name}` was removed"), help)
            .labels("", format!("without `{name}` now"));
    };

    let new_name = &context.pools.new[successor].name;
    Description::new(
        format!("message `{name}` was removed or renamed to `{new_name}`"),
        "keep the old name if it is stored, for example in a `google.protobuf.Any`",
    )
    .naming_successor()
}

//! Something changed, but cannot be compared.
//!
//! This rule is shared by all languages. See `model/rules/NOT_COMPARED.md`.

use itertools::Itertools;

use super::edited;
use super::prelude::*;
use crate::compiler::descriptor::WireType;
use crate::compiler::schema::File;
use crate::lang::protobuf::annotations::options::OptionMeaning;
use crate::model::Cause;
pub use crate::model::rules::not_compared::RULE;
use crate::wording;

/// Reports changes that cannot be evaluated because the field's type comes from a missing import.
pub(super) fn check_unknown_types(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for edit in diff.edits() {
        if keeps_unknown_type(diff.pools, edit) {
            for change in changes_that_depend_on_type(edit) {
                let violation = diff.violation(&RULE, edit, change, |context| {
                    let (cause, help) = explain_missing(context);
                    describe_change(context, &format!("but its type is unknown: {cause}"), help)
                });
                violations.add(violation.caused_by(Cause::MissingImport));
            }
        }
    }
}

/// Whether an edited field's type is unchanged, but unresolved in at least one version.
fn keeps_unknown_type(pools: OldNew<&Pool>, edit: &Edit) -> bool {
    let Some(fields) = edit.kept().and_then(|ids| pools.fields(ids)) else {
        return false;
    };
    let is_unknown = pools.zip(fields).map(|(pool, field)| {
        let message = field.target.message();
        message.is_some_and(|id| pool.is_incomplete(id))
    });
    (is_unknown.old || is_unknown.new) && !edit.has(&Property::Type)
}

/// Returns the changes to a field's encoding features and default.
fn changes_that_depend_on_type(edit: &Edit) -> impl Iterator<Item = &Change> {
    let features = edit
        .option_changes()
        .filter(|(_, meaning)| *meaning == OptionMeaning::Resolved)
        .map(|(change, _)| change);
    features.chain(edit.change(&Property::Default))
}

/// Reports changes that no rule handled and that are not known to be harmless. Runs last, so that
/// no change is ever dropped.
pub(super) fn check_rest(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for edit in diff.edits().filter(|edit| !edit.is_addition()) {
        for change in &edit.changes {
            if !edited::is_harmless(edit, change, violations) {
                let violation = diff.violation(&RULE, edit, change, |context| {
                    let help = "compare the versions manually, then accept the change";
                    describe_change(context, "but no rule covers this change", help)
                });
                violations.add(violation.caused_by(Cause::NoRule));
            }
        }
    }
}

/// Reports two fields if one is a varint and the other has an unresolved type, which could be an
/// enum.
pub fn check_fields(reading: &Reading<'_>, pair: &FieldPair<'_>) -> Option<ProtobufViolation> {
    let WriterReader { writer, reader } = pair.fields;
    let sides = reading.pools.zip(pair.fields);
    let may_be_enum = sides.map(|(pool, field)| match field.target {
        Target::Message(id) => pool.is_incomplete(id),
        Target::Enum(_) | Target::Scalar => field.kind.wire_type() == WireType::Varint,
    });
    // An unresolved type is represented by a placeholder message.
    let has_one_message = writer.kind.is_message() != reader.kind.is_message();
    if !(has_one_message && may_be_enum.writer && may_be_enum.reader) {
        return None;
    }

    let node = reading.node_of(pair, Aspect::Type);
    let changes = reading.changes_of(pair, &[Property::Type, Property::Default]);
    let violation = reading.violation(&RULE, node, changes, None, describe_types);
    Some(pair.adjust_dedup_key(violation.caused_by(Cause::MissingImport)))
}

/// Reports a switch between two messages when at least one of them is unresolved.
pub fn messages_violation(
    reading: &Reading<'_>,
    ids: WriterReader<MessageId>,
) -> ProtobufViolation {
    let ids = reading.versions(ids);
    let names = reading.matching.pools.get(ids).map(|message| &message.name);
    let changes = vec![Change::new(Property::UsedType, names)];
    reading
        .violation(
            &RULE,
            NodePair::of(ids.map(ElementId::Message)),
            changes,
            None,
            describe_types,
        )
        .caused_by(Cause::MissingImport)
}

/// Describes a type change in which one of the types is unresolved.
pub fn describe_types(context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = context.values();
    let subject = context.subject();
    let (cause, help) = explain_missing(context);
    Description::new(
        format!("{subject} changed from `{old}` to `{new}`, but {cause}"),
        help,
    )
}

fn describe_change(context: &Context<'_, '_>, reason: &str, help: &str) -> Description {
    let mut description = context.describe_change(help);
    description.message = format!("{}, {reason}", description.message);
    description
}

/// Names the imports that are missing from the element's file, and says what to do.
fn explain_missing(context: &Context<'_, '_>) -> (String, &'static str) {
    let files = context
        .pools
        .zip(context.node.positions())
        .map(|(pool, id)| Some(&pool[pool.file(id?)]));
    if let Some(cause) = files.new.and_then(File::describe_wrong_case) {
        return (cause, wording::FIX_THE_CASE);
    }

    let imports = files
        .new
        .into_iter()
        .chain(files.old)
        .flat_map(|file| &file.imports);
    let missing = imports
        .filter(|import| import.is_missing)
        .map(|import| &*import.written)
        .unique()
        .collect_vec();
    let cause = match missing[..] {
        [] => "an import is missing".to_owned(),
        _ => context.describe_missing(&missing),
    };
    let help = "check the type names and add any missing import directory with `-I DIR`";
    (cause, help)
}

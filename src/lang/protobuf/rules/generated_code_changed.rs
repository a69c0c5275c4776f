//! Generated code changes or dependent schemas stop compiling, but data is unaffected.
//!
//! This rule is shared by all languages. See `model/rules/GENERATED_CODE_CHANGED.md`.

use std::collections::BTreeMap;

use foldhash::HashSet;
use itertools::Itertools;

use super::prelude::*;
use super::violation::java_names;
use crate::compiler::descriptor::Visibility;
use crate::compiler::schema::FileId;
use crate::lang::protobuf::annotations::options::{self, OptionMeaning};
use crate::lang::protobuf::compare::diff::{Switch, changed_types};
pub use crate::model::rules::generated_code_changed::RULE;
use crate::model::rules::generated_code_changed::description;
use crate::wording;

const USERS: &str = "code that uses it";
const IMPORTERS: &str = "code that imports it";
const IMPORTING_SCHEMAS: &str = "a schema that imports it";

/// Reports changes that do not affect data but can break compilation of code or other schemas.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    check_dissolved_files(diff, violations);
    check_declarations(diff, violations);
    check_unknown_types(diff, violations);
    check_switches(diff, violations);
    java_names::check(diff, violations);
}

/// Reports files that were split or merged, with one violation per file instead of one per moved
/// declaration.
fn check_dissolved_files(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for (file, moves) in moves_by_dissolved_file(diff, violations) {
        // If only one declaration moved, its name is more informative than the file's.
        let [first, _, ..] = &moves[..] else {
            continue;
        };

        let node = NodePair::of(first.files.map(ElementId::File));
        let one_per_destination = moves.iter().map(|moved| moved.change).unique();
        let changes = one_per_destination.cloned().collect();
        let violation = Violation::about(&RULE, diff.pools, node, changes, describe_dissolved_file);

        let explained = moves.iter().map(|moved| (moved.node, moved.change));
        violations.add_explaining(violation.named(file.to_owned()), explained);
    }
}

/// Returns the declarations moved out of removed files, keyed by the old file name. Skips moves
/// reported by other rules.
fn moves_by_dissolved_file<'d>(
    diff: &'d Diff<'_>,
    violations: &Collector<'_>,
) -> BTreeMap<&'d str, Vec<DeclarationMove<'d>>> {
    let kept_files: HashSet<FileId> = diff.matching.files.iter().map(|ids| ids.old).collect();

    let mut moves_by_file: BTreeMap<&str, Vec<DeclarationMove<'_>>> = BTreeMap::new();
    for (edit, change) in diff.changes_of(Property::File) {
        let Some(files) = edit.kept().map(|ids| diff.pools.file_ids(ids)) else {
            continue;
        };
        if !kept_files.contains(&files.old) && !violations.reports(edit.node, change) {
            let moves = moves_by_file.entry(change.texts().old).or_default();
            moves.push(DeclarationMove {
                node: edit.node,
                change,
                files,
            });
        }
    }
    moves_by_file
}

/// Reports changes that can break compilation according to [`affected_code`].
fn check_declarations(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for edit in diff.edits() {
        for change in &edit.changes {
            if !is_left_to_other_rule(edit, change, violations)
                && let Some(affected) = affected_code(diff.pools, edit, change)
            {
                violations.add(diff.violation(&RULE, edit, change, move |context| {
                    describe(context, &affected)
                }));
            }
        }
    }
}

fn is_left_to_other_rule(edit: &Edit, change: &Change, violations: &Collector<'_>) -> bool {
    // A reported rename or package change already explains the move.
    if change.property.is_identity() && violations.reports(edit.node, change) {
        return true;
    }
    // If a field uses the enum, switching between open and closed affects data, and a reading rule
    // has already handled it.
    change.property == Property::EnumType && violations.understands(edit.node, change)
}

/// Reports fields and methods that switched to another message or enum.
fn check_switches(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for Switch { node, change, .. } in &diff.switches {
        // If the old type was removed or the two types have different members, a more specific rule
        // has already reported the switch.
        if !violations.reports(*node, change) {
            let changes = vec![change.clone()];
            violations.add(Violation::about(
                &RULE,
                diff.pools,
                *node,
                changes,
                |context| describe(context, USERS),
            ));
        }
    }
}

/// Reports each change to or from a type in a missing import. Its effect on data is unknown, but
/// generated code changes either way.
fn check_unknown_types(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for edit in diff.edits() {
        for change in &edit.changes {
            if let Some(types) = changed_types(diff.pools, edit, change)
                && diff.pools.has_unknown(types)
                && !diff.matching.are_versions(types)
            {
                violations.add(diff.violation(&RULE, edit, change, describe_unknown_type));
            }
        }
    }
}

fn describe_unknown_type(context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = context.values();
    let subject = context.subject();
    Description::new(
        format!("{subject} changed from `{old}` to `{new}`: {USERS} may stop compiling"),
        format!("keep `{old}`"),
    )
    .or("supply the missing import with `-I DIR` to check whether data is affected")
    .label_values(context.values())
}

/// A declaration that moved to a different file.
struct DeclarationMove<'d> {
    node: NodePair,
    /// The `file` change.
    change: &'d Change,
    files: OldNew<FileId>,
}

fn describe_dissolved_file(context: &mut Context<'_, '_>) -> Description {
    let subject = context.subject();
    let destinations = wording::list(context.changes.iter().map(|change| change.texts().new));
    let effect = describe_effect(IMPORTERS);
    let message = format!("the declarations of {subject} were moved to {destinations}: {effect}");
    description(message)
}

fn describe_effect(affected: &str) -> String {
    format!("{affected} may stop compiling, but data is not affected")
}

/// Describes the code that may stop compiling after a change, if any.
fn affected_code(pools: OldNew<&Pool>, edit: &Edit, change: &Change) -> Option<String> {
    let affected = match &change.property {
        Property::Option(name) => return code_that_uses_option(name),
        Property::Name => code_that_uses_name(pools.old, edit.node.declarations.old?)?,
        Property::File | Property::Parent => IMPORTERS,
        Property::Syntax | Property::Oneof | Property::EnumType => USERS,
        Property::Extensions if loses_extension_numbers(pools, edit.kept()?) => {
            "a schema that extends it"
        }
        Property::Visibility if is_local(pools.new, edit.kept()?.new) => IMPORTING_SCHEMAS,
        Property::PublicImports if loses_public_import(pools, edit.kept()?) => IMPORTING_SCHEMAS,
        _ => return None,
    };
    Some(affected.to_owned())
}

fn code_that_uses_option(name: &str) -> Option<String> {
    let code = match options::meaning(name) {
        OptionMeaning::GeneratedCode(code) => code,
        OptionMeaning::Idempotency => "client and server code",
        _ => return None,
    };
    Some(format!("{code} that uses it"))
}

/// Describes the code that depends on a declaration's name, for declarations with no dedicated
/// removal rule.
fn code_that_uses_name(pool: &Pool, declaration: ElementId) -> Option<&'static str> {
    match declaration {
        ElementId::File(_) => Some(IMPORTERS),
        ElementId::Oneof(..) => Some(USERS),
        // A service without methods has no callers.
        ElementId::Service(id) if pool[id].methods.is_empty() => Some(USERS),
        _ => None,
    }
}

fn loses_extension_numbers(pools: OldNew<&Pool>, ids: OldNew<ElementId>) -> bool {
    let Some(ids) = ids.map(ElementId::message).both() else {
        return false;
    };
    let OldNew { old, new } = pools.get(ids).map(|message| &message.extension_ranges);
    let mut ranges = old.numbers().iter();
    ranges.any(|range| !new.gaps(*range).is_empty())
}

fn is_local(pool: &Pool, declaration: ElementId) -> bool {
    match declaration {
        ElementId::Message(id) => pool[id].visibility == Visibility::Local,
        ElementId::Enum(id) => pool[id].visibility == Visibility::Local,
        _ => false,
    }
}

fn loses_public_import(pools: OldNew<&Pool>, ids: OldNew<ElementId>) -> bool {
    let OldNew { old, new } = pools.files(ids);
    let kept: HashSet<&str> = new.public_imports().collect();
    old.public_imports().any(|path| !kept.contains(path))
}

/// Describes the violation's first change and warns that `affected` may stop compiling.
fn describe(context: &Context<'_, '_>, affected: &str) -> Description {
    let Some(change) = context.changes.first() else {
        return Description::default();
    };
    let subject = context.subject();
    let effect = describe_effect(affected);

    if change.property == Property::Name && context.node.declarations.new.is_none() {
        let noun = context.node.noun();
        return description(format!("{noun} {subject} was removed: {effect}"));
    }

    let what = match &change.property {
        Property::Option(name) => format!("option `{name}`"),
        Property::Parent => "outer message".to_owned(),
        Property::PublicImports => "public imports".to_owned(),
        other => other.to_string(),
    };
    let labels = change.values.as_ref().map(|value| match value {
        Some(value) => format!("`{}`", wording::cut(value)),
        None => "none".to_owned(),
    });
    let OldNew { old, new } = &labels;
    let is_file = matches!(context.node.declarations.new, Some(ElementId::File(_)));
    let message = match change.property {
        Property::Name if is_file => format!("{old} was renamed to {new}"),
        Property::Oneof if context.node.declarations.new.is_none() => {
            format!("oneof {subject} around {old} was removed")
        }
        Property::Oneof => {
            format!("the existing fields of oneof {subject} changed from {old} to {new}")
        }
        // The subject already names that part of the method.
        Property::Request | Property::Response => format!("{subject} changed from {old} to {new}"),
        _ => format!("the {what} of {subject} changed from {old} to {new}"),
    };
    description(format!("{message}: {effect}")).label_values(labels)
}

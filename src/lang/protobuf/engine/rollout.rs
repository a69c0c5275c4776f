//! Finds the changes that restrict the upgrade order.
//!
//! This reads the diff instead of the violations, because turning a rule off does not make an order
//! safe.

use crate::compiler::schema::{ElementId, Target};
use crate::lang::protobuf::annotations::http;
use crate::lang::protobuf::compare::diff::{Diff, Edit, TypeDiff};
use crate::lang::protobuf::readability::Audience;
use crate::lang::result::{Removals, Rollout};
use crate::model::{Direction, OldNew, Property};

/// Returns the restrictions on the upgrade order for a strategy that checks `directions`.
pub fn from_diff(diff: &Diff<'_>, audience: &Audience<'_>, directions: &[Direction]) -> Rollout {
    let extended = || {
        diff.all_type_diffs()
            .filter(|types| extends_oneof(diff, types))
    };
    Rollout {
        removals: if has_removals(diff) {
            Removals::Other
        } else {
            Removals::None
        },
        loses_field_values: replaces_field(diff),
        adds_endpoints: adds_endpoints(diff),
        adds_json_names: adds_json_names(diff, audience, directions),
        extends_oneof: extended().next().is_some(),
        extends_oneof_in_response: extended().any(|types| audience.reads_in_response(types.ids)),
        ..Rollout::default()
    }
}

fn has_removals(diff: &Diff<'_>) -> bool {
    let in_types = diff.all_type_diffs().flat_map(|types| &types.edits);
    let mut removed = in_types.chain(&diff.other_edits).filter_map(Edit::removed);

    // Ignore removed files and oneofs. They only group other declarations, whose removal is listed
    // separately.
    removed.any(|id| !matches!(id, ElementId::File(_) | ElementId::Oneof(..)))
}

fn replaces_field(diff: &Diff<'_>) -> bool {
    let edits = diff.all_type_diffs().flat_map(|types| &types.edits);
    let mut renamed = edits.filter(|edit| edit.kept().is_some() && edit.has(&Property::Name));
    renamed.any(|edit| edit.has(&Property::Type) || edit.has(&Property::Label))
}

fn adds_endpoints(diff: &Diff<'_>) -> bool {
    let mut edited = diff.other_edits.iter().filter_map(Edit::kept);
    diff.matching.added.iter().any(|id| id.is_about_calls())
        || edited.any(|ids| http::adds_route(diff.pools, ids))
}

/// Whether a new field shares a oneof with an existing one.
fn extends_oneof(diff: &Diff<'_>, types: &TypeDiff<'_>) -> bool {
    let Some(ids) = types.ids.map(Target::message).both() else {
        return false;
    };
    let OldNew { old, new } = diff.pools.get(ids);
    let is_new = |number| old.field(number).is_none();
    new.declared_oneofs()
        .any(|(_, oneof)| new.numbers_in(oneof).any(is_new) && !new.numbers_in(oneof).all(is_new))
}

fn adds_json_names(diff: &Diff<'_>, audience: &Audience<'_>, directions: &[Direction]) -> bool {
    // Old readers exist under a forward strategy. Responses always have old readers, because old
    // clients read them even if servers are upgraded first.
    let has_old_readers = directions.contains(&Direction::Forward);
    diff.all_type_diffs().any(|types| {
        types.edits.iter().any(adds_member)
            && audience.reads_as_json(types.ids.old)
            && (has_old_readers || audience.reads_in_response(types.ids))
    })
}

fn adds_member(edit: &Edit) -> bool {
    matches!(
        edit.added(),
        Some(ElementId::Field(..) | ElementId::EnumValue(..))
    )
}

//! A field has a new name, and perhaps a new meaning. `FIELD_RENAMED.md` explains it to users.

use super::rule::{DiffRule, Hit};
use crate::model::{Description, Edit, OldNew, rule};
use crate::protobuf::change::{Change, Context};
use crate::protobuf::diff::{Diff, Edited};

/// The rule.
pub static RULE: DiffRule =
    DiffRule { rule: rule!(FIELD_RENAMED, Risk, "a field has a new name, and perhaps a new meaning"), find };

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let renamed = diff.edited.iter().filter(|it| !it.new.is_enum()).flat_map(Edited::renamed);
    renamed.map(|fields| Hit::new(diff, fields, describe).edit(Edit::Identity)).collect()
}

fn describe(change: &Change<'_>, _: &mut Context<'_, '_>) -> Description {
    let Some(OldNew { old, new }) = change.fields() else { return Description::default() };
    let mut message = format!("field `{}` was renamed to `{}`", old.name, change.element());
    if old.kind != new.kind {
        let [old, new] = [old, new].map(|field| field.kind.name().to_lowercase());
        message = format!("{message}, and changed from {old} to {new}");
    }
    Description::new(
        message,
        "if the meaning changed, too, use a new number: readers cannot tell the two apart",
    )
}

//! A field gained or lost presence. `PRESENCE_CHANGED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(PRESENCE_CHANGED, Risk, "a field gained or lost presence"),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let all = diff
        .edited
        .iter()
        .chain(&diff.renamed)
        .flat_map(|it| &it.changed);
    let changed = all.filter(|members| {
        members
            .map(|it| it.field)
            .both()
            .is_some_and(has_other_presence)
    });
    let presence = |it: Member<'_>| {
        if it.field.is_some_and(|it| it.has_presence) {
            "explicit"
        } else {
            "implicit"
        }
    };
    changed
        .map(|it| Hit::new(diff, it.map(|it| it.id), describe).values(it.map(presence)))
        .collect()
}

/// Lists, messages and required fields have no choice, so there it follows from another edit.
fn has_other_presence(OldNew { old, new }: OldNew<&Field>) -> bool {
    let has_choice = |it: &Field| !it.is_repeated && !it.is_required && !it.kind.is_message();
    old.has_presence != new.has_presence && has_choice(old) && has_choice(new)
}

fn describe(change: &Change<'_>, context: &mut Context<'_, '_>) -> Description {
    let is_gained = change
        .fields()
        .is_some_and(|fields| fields.new.has_presence);
    let OldNew { old, new } = &context.places;
    let (verb, writer, reader) = if is_gained {
        ("gained", old, new)
    } else {
        ("lost", new, old)
    };
    let help = format!(
        "make sure that readers treat a missing `{}` like zero, or add a new field",
        change.name()
    );
    let labels = OldNew {
        old: !is_gained,
        new: is_gained,
    };
    Description::new(format!("{} {verb} presence", change.subject()), help)
        .label_values(labels.map(|has_presence| {
            if has_presence {
                "with presence"
            } else {
                "without presence"
            }
        }))
        .consequence(format!(
            "a zero or empty value written {writer} is not set {reader}"
        ))
}

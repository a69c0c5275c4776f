//! Validation refuses values that it accepted. `VALIDATION_TIGHTENED.md` explains it to users.

use std::cell::LazyCell;

use foldhash::HashSet;

use super::prelude::*;
use crate::model::to_u32;
use crate::protobuf::options::validation::{Tighter, Validation};
use crate::wording;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        VALIDATION_TIGHTENED,
        Risk,
        "validation refuses values that it accepted"
    ),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let mut hits: Vec<Hit> = diff
        .altered_messages()
        .flat_map(|ids| in_message(diff, ids))
        .collect();
    for edited in diff.with_substitutes() {
        let ids = OldNew {
            old: edited.old.id,
            new: edited.new.id,
        };
        let OldNew {
            old: ElementId::Message(old),
            new: ElementId::Message(new),
        } = ids
        else {
            continue;
        };
        let messages = LazyCell::new(|| validation(diff, OldNew { old, new }));
        let changed = edited.changed.iter().map(|it| (Some(it.old), it.new));
        for (old, new) in changed.chain(edited.added.iter().map(|it| (None, *it))) {
            let at = OldNew {
                old: old.map_or(edited.old.id, |it| it.id),
                new: new.id,
            };
            let (old, Some(new)) = (old.and_then(|it| it.field), new.field) else {
                continue;
            };
            // If the form of the value changed, other rules say so.
            let form = |it: &Field| (it.is_repeated, it.is_map, it.kind.is_message());
            if old
                .iter()
                .chain([&new])
                .any(|it| it.options().target().is_some())
                && old.is_none_or(|it| form(it) == form(new))
            {
                hits.extend(
                    Validation::compare(messages.as_ref(), old, new).map(|it| hit(diff, at, it)),
                );
            }
        }
    }
    hits
}

fn validation<'p>(diff: &Diff<'p>, ids: OldNew<MessageId>) -> OldNew<Validation<'p>> {
    diff.pools
        .zip(ids)
        .map(|(pool, id)| Validation::of(pool, &pool[id]))
}

/// The rules of a message itself, those of its oneofs, and those of fields that it no longer exempts.
fn in_message(diff: &Diff<'_>, ids: OldNew<MessageId>) -> Vec<Hit> {
    let OldNew { old, new } = diff.pools.get(ids);
    if old.options.as_written() == new.options.as_written() && old.oneofs == new.oneofs {
        return Vec::new();
    }
    let (rules, at) = (validation(diff, ids), ids.map(ElementId::Message));
    // A oneof may be required if it has all fields of one that was.
    let required: Vec<_> = old
        .oneofs
        .iter()
        .filter(|it| rules.old.requires(it))
        .collect();
    let heirs = required.iter().filter_map(|it| {
        let mut now = old.numbers_in(it).map(|number| new.field(number)?.oneof);
        now.next()?.filter(|first| now.all(|it| it == Some(*first)))
    });
    let heirs: HashSet<u32> = heirs.collect();
    let oneofs = (0..)
        .zip(&new.oneofs)
        .filter(|(at, it)| !heirs.contains(at) && rules.new.requires(it));
    let oneofs = oneofs.map(|(oneof, it)| {
        let rules = OldNew {
            old: [].into(),
            new: ["required = true".to_owned()].into(),
        };
        let example = required
            .is_empty()
            .then(|| format!("a message without a field of `{}`", it.name));
        hit(
            diff,
            OldNew {
                new: ElementId::Oneof(ids.new, oneof),
                ..at
            },
            Tighter { rules, example },
        )
    });
    let choices = (0..)
        .zip(&old.fields)
        .filter(|(_, it)| rules.old.is_choice(it));
    let fields = choices.filter_map(|(was, field)| {
        let is = new.position(field.number)?;
        let at = ids
            .zip([was, to_u32(is)].into())
            .map(|(id, at)| ElementId::Field(id, at, Aspect::Whole));
        Some(hit(
            diff,
            at,
            Validation::compare(rules.as_ref(), Some(field), &new.fields[is])?,
        ))
    });
    oneofs
        .chain(fields)
        .chain(
            rules
                .new
                .tighter_than(&rules.old)
                .map(|it| hit(diff, at, it)),
        )
        .collect()
}

fn hit(diff: &Diff<'_>, at: OldNew<ElementId>, tighter: Tighter) -> Hit {
    let values = tighter
        .rules
        .as_ref()
        .map(|it| wording::join_or_none(it, ", "));
    Hit::new(diff, at, move |change, context| {
        describe(change, &tighter, context)
    })
    .values(values)
}

fn describe(change: &Change<'_>, tighter: &Tighter, context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = tighter.rules.as_ref().map(wording::list);
    let (what, help) = match (change.each_field(), tighter.example.is_some()) {
        (
            OldNew {
                old: None,
                new: Some(_),
            },
            is_certain,
        ) => (
            if is_certain {
                "refuses all old messages"
            } else {
                "may refuse all old messages"
            },
            "make the new field `optional`, and do not require it: otherwise, it is validated even if it is not set",
        ),
        (_, is_certain) => (
            if is_certain {
                "is tighter"
            } else {
                "may be tighter"
            },
            "keep the old rules until all clients and stored messages follow the new ones, then accept the change",
        ),
    };
    let labels = OldNew {
        old: if old.is_empty() {
            "without it".to_owned()
        } else {
            old
        },
        new,
    };
    let OldNew { old, new } = &context.places;
    let consequence = tighter
        .example
        .as_ref()
        .map(|it| format!("{} is valid {old}, but refused {new}", wording::cut(it)));
    let message = format!("the validation of {} {what}", change.subject());
    Description {
        consequence,
        ..Description::new(message, help).label_values(labels)
    }
}

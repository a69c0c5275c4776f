//! Validation refuses values that it accepted. `VALIDATION_TIGHTENED.md` explains it to users.

use super::prelude::*;
use crate::model::to_u32;
use crate::protobuf::validation::{Proof, Strictness, Validator};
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
    let mut validator = Validator::new(diff.pools);
    let mut hits = Vec::new();
    let mut report = |at, strictness| {
        if let Strictness::Tighter(proof) = strictness {
            hits.push(hit(diff, at, proof));
        }
    };
    for ids in diff.altered_messages() {
        let at = ids.map(ElementId::Message);
        report(at, validator.message(ids));
        for oneof in 0..to_u32(diff.pools.new[ids.new].oneofs.len()) {
            let new = ElementId::Oneof(ids.new, oneof);
            report(OldNew { new, ..at }, validator.oneof(ids, oneof));
        }
    }
    for edited in diff.with_substitutes() {
        let ElementId::Message(message) = edited.old.id else {
            continue;
        };
        for changed in &edited.changed {
            let at = OldNew {
                old: changed.old.id,
                new: changed.new.id,
            };
            report(at, validator.field(at));
        }
        for added in &edited.added {
            let at = OldNew {
                old: edited.old.id,
                new: added.id,
            };
            report(at, validator.added_field(message, added.id));
        }
    }
    hits
}

fn hit(diff: &Diff<'_>, at: OldNew<ElementId>, tighter: Proof) -> Hit {
    let values = tighter
        .rules
        .as_ref()
        .map(|it| wording::join_or_none(it, ", "));
    Hit::new(diff, at, move |change, context| {
        describe(change, &tighter, context)
    })
    .values(values)
}

fn describe(change: &Change<'_>, tighter: &Proof, context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = tighter.rules.as_ref().map(wording::list);
    let (what, help) = match (change.each_field(), true) {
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
    let example = wording::cut(&tighter.example);
    let consequence = Some(format!("{example} is valid {old}, but refused {new}"));
    let message = format!("the validation of {} {what}", change.subject());
    Description {
        consequence,
        ..Description::new(message, help).label_values(labels)
    }
}

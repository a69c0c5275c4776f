//! The same data gets other code. `GENERATED_CODE_CHANGED.md` explains it to users.

use std::collections::BTreeSet;

use foldhash::HashSet;
use itertools::Itertools;

use super::oneof_conflict;
use super::prelude::*;
use crate::model::to_u32;
use crate::protobuf::descriptor::options::WrittenOptions;
use crate::protobuf::schema::{Reserved, is_short_for};
use crate::wording::{self, simple_name};

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        GENERATED_CODE_CHANGED,
        Api,
        "generated code changes, but data does not"
    ),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let members = diff
        .edited
        .iter()
        .flat_map(|it| &it.changed)
        .map(|members| members.map(|it| it.id));
    let files = diff.files.iter().map(|ids| ids.map(ElementId::File));
    let mut hits: Vec<_> = diff
        .altered
        .iter()
        .copied()
        .chain(members)
        .chain(files)
        .flat_map(|at| options(diff, at))
        .collect();
    for ids in &diff.files {
        let dialects = diff.pools.get(*ids).map(|it| Some(&it.dialect));
        hits.extend(changed(
            diff,
            ids.map(ElementId::File),
            "syntax",
            dialects,
            "code that uses it",
        ));
    }
    for ids in diff.altered_messages() {
        hits.extend(oneofs(diff, ids));
        let ranges = diff
            .pools
            .zip(ids)
            .map(|(pool, id)| &pool[id].extension_ranges);
        if ranges
            .old
            .numbers()
            .iter()
            .any(|it| !ranges.new.gaps(*it).is_empty())
        {
            let text = |it: &Reserved| {
                it.numbers()
                    .iter()
                    .map(|(first, last)| format!("{first} to {last}"))
                    .join(", ")
            };
            let (at, texts) = (
                ids.map(ElementId::Message),
                ranges.map(|it| Some(text(it)).filter(|it| !it.is_empty())),
            );
            hits.extend(changed(
                diff,
                at,
                "extensions",
                texts,
                "a schema that extends it",
            ));
        }
    }
    hits.extend(replaced_or_moved(diff));
    hits
}

/// Other types of fields and methods, and types in other places. If a type or its package is gone, that is the edit.
fn replaced_or_moved(diff: &Diff<'_>) -> Vec<Hit> {
    let mut hits = Vec::new();
    let removed: HashSet<ElementId> = diff.removed.iter().map(|(removed, _)| *removed).collect();
    let is_kept = |it: Target| ElementId::from_target(it).is_some_and(|it| !removed.contains(&it));
    for (users, types) in diff.replaced.iter().filter(|(_, types)| is_kept(types.old)) {
        let names = diff.pools.names(*types);
        let is_same = is_short_for(names.old, names.new) || is_short_for(names.new, names.old);
        let hit = changed(diff, *users, "type", names.map(Some), "code that uses it")
            .filter(|_| !is_same);
        hits.extend(hit.map(|hit| {
            hit.named(diff.pools.new.full_name(users.new))
                .edit(Concern::Property(crate::model::Property::Type))
        }));
    }
    let moved = diff
        .moved
        .iter()
        .map(|at| (at, "file", diff.pools.files(*at).map(|it| Some(&*it.name))));
    let nested = diff
        .altered
        .iter()
        .filter(|_| !diff.has_root)
        .filter_map(|at| {
            let parents = diff.pools.zip(*at).map(|(pool, at)| pool.parent(at));
            let names = diff
                .pools
                .zip(parents)
                .map(|(pool, id)| id.map(|id| simple_name(&pool[id].name)));
            let is_kept = || {
                parents
                    .old
                    .is_none_or(|id| !removed.contains(&ElementId::Message(id)))
            };
            (names.old != names.new && is_kept()).then_some((at, "outer message", names))
        });
    for (at, property, values) in moved.chain(nested) {
        let OldNew { old, new } = diff.pools.files(*at);
        let hit = changed(diff, *at, property, values, "code that imports it")
            .filter(|_| old.package == new.package);
        hits.extend(hit.map(|it| it.edit(Concern::Identity)));
    }
    hits
}

/// Says that a property of a declaration changed, if it did, and whose code needs it.
fn changed(
    diff: &Diff<'_>,
    at: OldNew<ElementId>,
    property: &str,
    values: OldNew<Option<impl ToString + PartialEq>>,
    whose: &str,
) -> Option<Hit> {
    let values =
        (values.old != values.new).then(|| values.map(|it| it.map(|it| it.to_string())))?;
    let labels = values
        .as_ref()
        .map(|it| wording::join_or_none(it.iter().map(|it| format!("`{}`", wording::cut(it))), ""));
    let (property, whose) = (property.to_owned(), whose.to_owned());
    let hit = Hit::new(diff, at, move |change, _| {
        let (subject, OldNew { old, new }) = (change.subject(), &labels);
        let message = format!(
            "the {property} of {subject} changed from {old} to {new}: {whose} may stop compiling"
        );
        let help = "undo it, or tell those who generate code from it, and accept the change";
        Description::new(message + ", but data is not affected", help).label_values(labels.as_ref())
    });
    Some(hit.values(values.map(|it| wording::join_or_none(it, ""))))
}

fn options(diff: &Diff<'_>, at: OldNew<ElementId>) -> Vec<Hit> {
    let options = diff.pools.zip(at).map(|(pool, at)| pool.options(at));
    if options.old.as_written() == options.new.as_written() {
        return Vec::new();
    }
    let options = options.map(WrittenOptions::read);
    let names: BTreeSet<&str> = options
        .old
        .fields()
        .chain(options.new.fields())
        .map(|it| it.0)
        .collect();
    let hits = names.into_iter().filter_map(|name| {
        let values = options
            .as_ref()
            .map(|it| Some(it.get(name)).filter(|it| it.is_set()));
        let whose = format!("{} that uses it", language(name, values.new.is_some())?);
        let at = at.zip(values).map(|both| match both {
            (ElementId::File(id), Some(_)) => {
                crate::protobuf::options::file_option_element(id, name)
            }
            (other, _) => other,
        });
        let values = values.map(|it| it.map(|it| it.text().map_or(it.to_string(), str::to_owned)));
        let hit = changed(diff, at, &format!("option `{name}`"), values, &whose)?;
        Some(
            Hit {
                details: vec![name.to_owned()],
                ..hit
            }
            .edit(Concern::Rule("option")),
        )
    });
    hits.collect()
}

/// Whose code a change of an option can break.
fn language(option: &str, is_set: bool) -> Option<&'static str> {
    Some(
        match option
            .trim_start_matches("features.(pb.")
            .split(['_', ')'])
            .next()?
        {
            // These are about data, and have rules of their own.
            _ if option.ends_with("utf8_validation") || option.ends_with("legacy_closed_enum") => {
                return None;
            }
            "go" => "Go code",
            "java" => "Java and Kotlin code",
            "cc" | "cpp" | "ctype" => "C++ code",
            "optimize" => "C++ and Java code",
            "no" if is_set => "C++ and Java code",
            "py" => "Python code",
            "objc" => "Objective-C code",
            "csharp" => "C# code",
            "swift" => "Swift code",
            "php" => "PHP code",
            "ruby" => "Ruby code",
            "jstype" => "JavaScript and TypeScript code",
            "idempotency" => "client and server code",
            _ => return None,
        },
    )
}

/// One hit for each oneof that fields joined or left, or that was renamed. If a field got or lost presence by it, that is the edit.
fn oneofs(diff: &Diff<'_>, ids: OldNew<MessageId>) -> Vec<Hit> {
    let OldNew { old, new } = diff.pools.get(ids);
    let mut seen = HashSet::default();
    let fields = new
        .fields
        .iter()
        .enumerate()
        .take_while(|_| old.oneofs.len() + new.oneofs.len() > 0);
    let hits = fields.filter_map(|(is, field)| {
        let was = old
            .position(field.number)
            .filter(|was| old.fields[*was].has_presence == field.has_presence)?;
        let names = OldNew {
            old: oneof_of(old, was),
            new: oneof_of(new, is),
        };
        let oneof = names
            .new
            .or(names.old)
            .filter(|it| names.old != names.new && seen.insert(*it))?;
        let at = ids
            .zip([was, is].into())
            .map(|(id, at)| ElementId::Field(id, to_u32(at), Aspect::Whole));
        let hit = changed(diff, at, "oneof", names, "code that uses it")?;
        Some(
            hit.named(format!("{}.{oneof}", new.name))
                .edit(Concern::Rule(oneof_conflict::RULE.rule.id)),
        )
    });
    hits.collect()
}

fn oneof_of(message: &Message, field: usize) -> Option<&str> {
    let oneof = &message.oneofs[message.fields[field].oneof? as usize];
    (!oneof.synthetic).then_some(&oneof.name)
}

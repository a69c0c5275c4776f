//! The same data gets other code, or other schemas stop compiling.
//!
//! `GENERATED_CODE_CHANGED.md` explains it to users.

use std::collections::BTreeMap;

use foldhash::HashSet;
use itertools::Itertools;

use super::prelude::*;
use crate::protobuf::options::{self, OptionMeaning};
use crate::protobuf::schema::{FileId, Visibility};
use crate::wording;

/// The rule.
pub static RULE: Rule = rule!(
    GENERATED_CODE_CHANGED,
    Api,
    "generated code changes, but data does not"
);

const HELP: &str = "undo it, or tell those who generate code from it, and accept the change";

const USERS: &str = "code that uses it";
const IMPORTERS: &str = "code that imports it";
const IMPORTING_SCHEMAS: &str = "a schema that imports it";

pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    check_dissolved_files(diff, claims);

    for edit in diff.edits() {
        for change in &edit.changes {
            // A new name or package explains why something is elsewhere, too.
            if change.property.is_identity() && claims.reports(edit.site, change) {
                continue;
            }
            // For an enum that a field uses, it is the data that is affected.
            if change.property == Property::EnumType && claims.understands(edit.site, change) {
                continue;
            }
            if let Some(affected) = affected_code(diff.pools, edit, change) {
                let describe = move |context: &mut Context<'_, '_>| describe(context, &affected);
                claims.add(diff.claim(&RULE, edit, change, describe));
            }
        }
    }

    for replacement in &diff.replacements {
        // If the old type is gone, or the new one has other members, that says it all.
        if claims.reports(replacement.site, &replacement.change) {
            continue;
        }
        let changes = vec![replacement.change.clone()];
        let describe = |context: &mut Context<'_, '_>| describe(context, USERS);
        claims.add(Claim::about(
            &RULE,
            diff.pools,
            replacement.site,
            changes,
            describe,
        ));
    }
}

/// Makes one claim for each file whose declarations went to other files, without any of these being
/// a version of it: it was split, or merged into another one.
fn check_dissolved_files(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    let kept_files: HashSet<FileId> = diff.matching.files.iter().map(|ids| ids.old).collect();

    let mut moves_by_file: BTreeMap<&str, Vec<DeclarationMove<'_>>> = BTreeMap::new();
    for (edit, change) in diff.changes_of(Property::File) {
        let Some(files) = edit.kept().map(|ids| diff.pools.file_ids(ids)) else {
            continue;
        };
        if !kept_files.contains(&files.old) && !claims.reports(edit.site, change) {
            let moves = moves_by_file.entry(change.texts().old).or_default();
            moves.push(DeclarationMove {
                site: edit.site,
                change,
                files,
            });
        }
    }

    for (file, moves) in moves_by_file {
        // For a single declaration, its name says more than that of the file.
        let [first, _, ..] = &moves[..] else {
            continue;
        };
        let site = Site::of(first.files.map(ElementId::File));
        let changes = moves
            .iter()
            .map(|moved| moved.change)
            .unique()
            .cloned()
            .collect();
        let claim = Claim::about(&RULE, diff.pools, site, changes, describe_dissolved_file);
        let covered = moves.iter().map(|moved| (moved.site, moved.change));
        claims.add_covering(claim.named(file.to_owned()), covered);
    }
}

/// A declaration that is in another file now.
struct DeclarationMove<'d> {
    site: Site,
    /// Its change of `file`.
    change: &'d Change,
    files: OldNew<FileId>,
}

fn describe_dissolved_file(context: &mut Context<'_, '_>) -> Description {
    let subject = context.subject();
    let destinations = wording::list(context.changes.iter().map(|change| change.texts().new));
    let effect = describe_effect(IMPORTERS);
    let message = format!("the declarations of {subject} were moved to {destinations}: {effect}");
    Description::new(message, HELP)
}

fn describe_effect(affected: &str) -> String {
    format!("{affected} may stop compiling, but data is not affected")
}

/// Returns what may stop compiling after a change, or `None` if nothing does.
fn affected_code(pools: OldNew<&Pool>, edit: &Edit, change: &Change) -> Option<String> {
    let affected = match &change.property {
        Property::Option(name) => return code_that_uses_option(name),
        Property::Name => code_that_uses_name(pools.old, edit.site.declarations.old?)?,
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

/// Returns what needs the name of a declaration that has no rule of its own for losing it.
fn code_that_uses_name(pool: &Pool, declaration: ElementId) -> Option<&'static str> {
    match declaration {
        ElementId::File(_) => Some(IMPORTERS),
        ElementId::Oneof(..) => Some(USERS),
        // Nobody can have called it.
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

fn describe(context: &Context<'_, '_>, affected: &str) -> Description {
    let Some(change) = context.changes.first() else {
        return Description::default();
    };
    let subject = context.subject();
    let effect = describe_effect(affected);

    if change.property == Property::Name && context.site.declarations.new.is_none() {
        let noun = context.site.noun();
        return Description::new(format!("{noun} {subject} was removed: {effect}"), HELP);
    }

    let what = match &change.property {
        Property::Option(name) => format!("option `{name}`"),
        Property::Parent => "outer message".to_owned(),
        Property::PublicImports => "public imports".to_owned(),
        Property::Oneof => "fields".to_owned(),
        other => other.to_string(),
    };
    let labels = change.values.as_ref().map(|value| match value {
        Some(value) => format!("`{}`", wording::cut(value)),
        None => "none".to_owned(),
    });
    let OldNew { old, new } = &labels;
    let message = format!("the {what} of {subject} changed from {old} to {new}: {effect}");
    Description::new(message, HELP).label_values(labels)
}

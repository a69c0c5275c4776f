//! Messages are in a package with a different name.
//!
//! `PACKAGE_RENAMED.md` explains it to users.

use std::collections::BTreeMap;

use super::prelude::*;
use crate::protobuf::diff::SitedChange;

/// The rule.
pub static RULE: Rule = rule!(
    PACKAGE_RENAMED,
    Risk,
    "messages are in a package with a different name"
);

/// Makes one claim for each pair of packages, at its first message or enum.
pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    let mut edits_by_packages: BTreeMap<PackageRename<'_>, Vec<&Edit>> = BTreeMap::new();
    for (edit, change) in diff.changes_of(Property::Package) {
        let OldNew { old, new } = change.texts();
        let edits = edits_by_packages
            .entry(PackageRename { old, new })
            .or_default();
        edits.push(edit);
    }

    for (rename, edits) in edits_by_packages {
        let Some(first) = edits.iter().find(|edit| !is_of_file(edit)) else {
            continue;
        };
        let changes = first.changes_among(&[Property::Package]);
        let claim = Claim::about(&RULE, diff.pools, first.site, changes, describe);
        let covered = edits.iter().flat_map(|edit| consequences(edit));
        claims.add_covering(claim.named(rename.new.to_owned()), covered);
    }
}

/// The two names of a package.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct PackageRename<'d> {
    old: &'d str,
    new: &'d str,
}

fn is_of_file(edit: &Edit) -> bool {
    matches!(edit.site.declarations.new, Some(ElementId::File(_)))
}

/// Returns the changes of an edit that come with a new package. Files usually move to its
/// directory.
fn consequences(edit: &Edit) -> impl Iterator<Item = SitedChange<'_>> {
    let changes = edit.sited_changes();
    changes.filter(|(_, change)| match change.property {
        Property::Package | Property::File => true,
        Property::Name => is_of_file(edit),
        _ => false,
    })
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let help = "keep the package if these messages are in a schema registry, \
                or are sent in a `google.protobuf.Any`";
    Description {
        help: help.to_owned(),
        ..describe_names("messages", "package", context.values())
    }
}

/// Says that `types` were moved to another `scope`: a package or a namespace.
pub fn describe_names(types: &str, scope: &str, names: OldNew<&str>) -> Description {
    let OldNew { old, new } = names.map(|name| {
        if name.is_empty() {
            format!("no {scope}")
        } else {
            format!("{scope} `{name}`")
        }
    });
    Description::new(
        format!("{types} were moved from {old} to {new}"),
        format!("keep the {scope} if generated classes or the names of subjects depend on it"),
    )
}

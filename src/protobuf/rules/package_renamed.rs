//! Messages are in a package with a different name.
//!
//! `PACKAGE_RENAMED.md` explains it to users.

use std::collections::BTreeMap;

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    PACKAGE_RENAMED,
    Risk,
    "messages are in a package with a different name"
);

/// Makes one claim for each pair of packages, at its first message or enum.
pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    let mut edits_by_packages: BTreeMap<[&str; 2], Vec<&Edit>> = BTreeMap::new();
    for (edit, change) in diff.changes_of(Property::Package) {
        let OldNew { old, new } = change.texts();
        let edits = edits_by_packages.entry([old, new]).or_default();
        edits.push(edit);
    }

    for ([_, new_package], edits) in edits_by_packages {
        let is_file = |edit: &Edit| matches!(edit.site.declarations.new, Some(ElementId::File(_)));
        let Some(first) = edits.iter().find(|edit| !is_file(edit)) else {
            continue;
        };

        // Files usually move to the directory of their new package.
        let consequences = edits.iter().flat_map(|edit| {
            edit.sited_changes()
                .filter(|(_, change)| match change.property {
                    Property::Package | Property::File => true,
                    Property::Name => is_file(edit),
                    _ => false,
                })
        });
        let changes = first.changes_among(&[Property::Package]);
        let claim = Claim::about(&RULE, diff.pools, first.site, changes, describe);
        claims.add_covering(claim.named(new_package.to_owned()), consequences);
    }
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
